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

// Package ledger is a coordinator without its I/O. It keeps what is known about all leases and their candidates, has
// internal/election decide, and says which requests to make, also after conflicts and errors. Its user records what the
// watches show, and after each call does what Ready returns. The controller, the simulation and plan are such users.
//
// A Ledger is pure: it reads no clock, makes no request and starts no goroutine. The time is an argument of each call
// and must not go back. Neither it nor its tasks are safe for concurrent use.
// A restart may forget everything in it.
//
// It guarantees:
//   - Old news changes nothing, in whatever order the watch, reads and the responses to writes arrive.
//   - What the watch shows of a lease during a write is put aside until the outcome is known, and then recorded in
//     order.
//   - A lease is written only if it is still as it was decided on.
//   - What is gone is forgotten as soon as no claim on it is running.
package ledger
