// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//     http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.

// Package election is the coordinator's core: every rule by which a holder of a Lease is named, and nothing
// else. It is pure. Decide maps a Snapshot to a Decision; the clock is an argument, writes are data. The same
// code runs in the controller, in the simulation and wherever a decision is to be explained.
//
// Read decide.go first. Decide ranks the candidates, leaves alone what is out of scope, and calls one function for the phase that
// protocol.CoordinatorTracker says the lease is in:
//
//	held, yielding, revoked   holder.go       does a live candidate have more merit than the holder?
//	vacant                    vacancy.go      who wins the election?
//	appointed                 appointment.go  does the appointee take up?
//	overwritten               overwritten.go  is the Lease restored?
//
// Registered candidates and the Pods of an adopted lease differ only behind the interface electorate. Decision.Write turns a decision
// into a Lease.
//
// docs/contributing/rules.md has the rules by number, and what they guarantee (I1 to I9).
package election
