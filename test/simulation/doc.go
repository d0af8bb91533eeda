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

// Package simulation runs whole elections in virtual time, for tests only. It is deterministic: a World is driven by
// one goroutine and an event queue, reads no clock and takes its randomness from the caller, so the same seed gives the
// same run, event by event.
//
// The code that runs here is the code that ships: a coordinator's ledger with internal/election, the encoding of
// objects by internal/kube/leaseapi, and internal/candidacy, the machine of the library's candidates. What differs from
// production is HTTP and whatever makes requests: the informers, the controller's queue and the order of its requests,
// and the library's loop. The World has short replacements for them. It also models:
//
//   - an API server with resourceVersions, compare-and-swap, watches that lag or break, one-second creation stamps and
//     microsecond renewals. Whether it keeps spec.strategy and spec.preferredHolder may change at any time. It may be
//     slow to admit writes to one object, or refuse them, and it may be restored from a backup, so that its versions go
//     back;
//   - coordinators, which compete for a lock, send one write at a time for each lease, and read again what has changed;
//   - candidates of client-go v0.37, coordinated and plain, with all their flaws, and of the library, for one or more
//     leases;
//   - somebody who edits Leases by hand, in every way (see edits);
//   - crashes, pauses, partitions (also of requests, responses or watches alone), slow and lost responses, and wrong
//     clocks, which also run at different rates.
//
// Invariants are asserted inside the World, at every write and every start of work, against what the model knows to be
// true, not against what a coordinator believes.
//
// # What the model does not show
//
// Only at the start of a process is its clock set. No Lease is deleted or edited while plain electors wait for it: they take a
// missing or empty Lease, whoever is working. The same goes for a Lease whose holder has a claim of more than 15 s,
// which a coordinator that has just started does not know about. API servers differ only in how late they list
// and show Leases.
//
// # What no coordinator can prevent
//
// Some overlaps of two leaders are counted, but are not the coordinator's fault. Somebody else causes one kind:
//
//   - A hand, or a server that goes back to an earlier state, names a candidate while another one leads. So may a
//     coordinator that has not listed the Leases since the server went back to what it takes for the present. One that
//     sees this restores the Lease within milliseconds. But client-go's candidate takes up at its next poll, in 0
//     to 4.4 s, and the library's may do so at once if the Lease is as that candidate itself once left it. If that
//     happens first, the former leader works until it notices, which takes client-go's up to its renew deadline.
//     Whatever follows during that time counts as part of the same overlap, for instance if one of the two is told to
//     yield and names a third. After that there is one leader again.
//
// client-go causes the others. The coordinator must not name anybody meanwhile:
//
//   - An elector that was paused for longer than its claim keeps working for up to its renew deadline when it wakes.
//   - An elector that learns of its own renewal late counts from then. With the defaults it may work beyond its claim
//     if that is more than 3 s after the server applied the renewal (2 s until the next attempt and 10 s until it gives
//     up, of 15 s). So responses take at most MaxResponse here.
//   - A plain elector whose renewal was applied but timed out writes the same stamp again in the same attempt. That
//     changes nothing on the server, but the elector believes that it has just renewed.
//   - A release is based on what the elector observed last, but applies to the current Lease: a former holder may wipe
//     out its successor. The coordinator doubts such a release for a while; a plain elector takes the lease at once.
//   - Records are compared with their times truncated to seconds. If a renewal has the same truncated time as the
//     previous one, it goes unnoticed.
package simulation
