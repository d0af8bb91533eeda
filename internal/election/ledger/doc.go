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

// Package ledger keeps what one coordinator knows over time about all leases, their candidates and its own writes. Its
// user records what a watch shows, asks for a decision about a lease, and records the outcome. Only this package
// gathers the input of internal/election. The controller, the simulation, and the commands explain and plan all run it.
//
// A Ledger is pure: it reads no clock, makes no request and starts no goroutine. The time is an argument of each call
// and must not go back. It is not safe for concurrent use. A restart may forget everything in it.
//
// It guarantees:
//   - Old news changes nothing, in whatever order the watch, reads and the responses to writes arrive.
//   - What the watch shows of a lease during a write is put aside until the outcome is known, and then recorded in
//     order.
//   - A lease is written only if it is still as it was decided on.
//   - What is gone is forgotten as soon as no claim on it is running.
//
// Its user decides whether a request is made, when it is retried, and who hears of it.
package ledger
