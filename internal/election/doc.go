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
// # The life of a term
//
//	           appoint                 first own renewal             prefer
//	vacant ------------> appointed ----------------------> leading ----------> end of term
//	  ^                      | not taken up                   | renewals stop       | claim runs out, or
//	  |<---------------------+                                |                     | the holder releases
//	  |<------------------------------------------------------+---------------------+
//
// Where the API server drops the field that tells a holder of its end of term, and the holder does not read
// annotations, the coordinator revokes the lease: it takes it in its own name, and the lease is vacant when the
// former holder's claim has run out.
//
// docs/concepts/protocol.md has the rules by number, what they guarantee (I1 to I9), and what they do not.
package election
