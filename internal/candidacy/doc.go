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

// Package candidacy is the candidate's core: the state machine of one candidate for one lease. It is pure: facts go in
// (the lease and the candidate's own object as they were seen, what became of a write, the work has stopped, the
// clock), effects come out (write this, start the work, cancel it, end the process, wake me then). It owns no client,
// clock, goroutine or random source. Package pkg/candidate gathers the facts and carries out the effects.
//
// The machine is always in one role. role.go has a step function for each, and is the place to start reading.
//
//	                        verifying
//	                          ^   |  it has created the Lease, and waits out a claim
//	              appointed   |   v      own claim is written
//	following ------------->  takingUp ------------------------> leading
//	  |   ^                   |   ^                                 | end of term, resignation, loss
//	  |   |          leaving  |   |  stays after all                v
//	  |   |                   v   |       the work has stopped
//	  |   +---------------- handingOver <----------------------- draining
//	  v     transferred,          ^                                 | the work does not stop in time
//	done    released or lost      +----------------------------- overdue
//
// A follower that takes a vacant lease by itself leads as soon as that write has succeeded. Every role without work goes back
// to following when the lease is lost, and ends in done after Shutdown.
//
// Fitness reads the machine, and says whether the candidate can lead at all.
//
// Guarantees, whatever is delivered late, twice or never:
//
//   - The work runs only within a claim made by a successful write of this process. By this process's own clock, the
//     claim begins when that write had certainly not been carried out yet: when it was sent, or when a read was sent
//     that did not show it. If the work has not stopped when the claim runs out, the process ends.
//   - Anybody may write anything into the lease, bring back an earlier state, or delete it. A claim ends only when its
//     holder releases it or it runs out. A candidate that was named by anybody but a coordinator or the holder waits
//     until no other claim can be running. A leader corrects what others have written over its term.
//   - The lease is handed over or released only when the work has stopped.
//   - Starts and stops of the work alternate. Each start has a term of its own, or continues the interrupted one.
//   - Every write is a compare-and-swap. A creation only compares the absence of the lease, and somebody may be leading
//     whose lease was deleted unseen. So a candidate that creates the lease in order to lead first waits out a claim.
//   - Tokens grow from term to term.
//
// model_test.go explores all of that in every order of events. It assumes that no two live processes share an identity,
// that all monotonic clocks run at the same rate, that a write reported as a conflict was not carried out, that reads
// do not come from a cache, and that coordinators appoint nobody under a running claim and use the version that an
// appointment is based on as its token.
//
// This is not fencing: what the work sent before it stopped may arrive later. Receivers that must not be fooled check
// the fencing token.
package candidacy
