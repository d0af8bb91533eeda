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
// production is HTTP and whatever makes requests: the informers, the controller's queue,
// and the library's loop. The World has short replacements for them. It also models:
//
//   - an API server with resourceVersions, compare-and-swap, watches that are late or break, one-second creation stamps and
//     microsecond renewals. Whether it keeps spec.strategy and spec.preferredHolder may change at any time. It may be
//     slow to admit writes to one object, or refuse them. It may be away for everyone, and it may be restored from a
//     backup, so that its versions go back;
//   - coordinators, which compete for a lock again and again, send one write at a time for each lease, and read again what has changed;
//   - candidates of client-go v0.37, coordinated and plain, with all their flaws, and of the library, for one or more
//     leases, and the electors of the official Java and .NET clients and of a Rust crate;
//   - Deployments, StatefulSets, sidecars, the kubelets of test/support/kubelet, whose reports may be late or wrong, nodes that reboot or are lost, and the admission policy of adopted leases;
//   - the kube-apiserver of each node, as far as it announces its stop;
//   - somebody who edits Leases by hand, in every way (see edits);
//   - crashes, pauses, partitions (also of requests, responses or watches alone), slow and lost responses, and wrong
//     clocks, which also run at different rates.
//
// Invariants are asserted inside the World, at every write and every start of work, against what the model knows to be
// true, not against what a coordinator believes. Options.Bounded adds the documented bounds on how long a lease may be without a
// leader, or with the wrong one. Only who is on probation is taken from what coordinators have recorded on the Lease.
//
// # What the model does not show
//
// Only at the start of a process does its clock jump. Every selector
// matches all Pods, which are in the Lease's namespace. No Lease is deleted or edited while plain electors wait for it: they take a
// missing or empty Lease, whoever is working. The same goes for a Lease whose holder has a claim of more than 15 s,
// which a coordinator that has just started does not know about. API servers differ only in how late they list
// and show Leases. A standby coordinator polls its lock as a plain elector does, and a blind one does not step aside.
//
// # Two tiers
//
// Inside the fault model of docs/concepts/protocol.md, any overlap is a violation. With Options.Outside, overlaps are only a Cost.
package simulation
