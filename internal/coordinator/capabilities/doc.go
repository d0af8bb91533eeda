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

// Package capabilities finds out what an API server supports of Leases and LeaseCandidates, and whether the coordinator has the
// rights to use it, both before the work begins and regularly afterwards.
//
// Guarantees:
//   - The coordinator works as soon as the API server allows it, and adapts to what that supports. Installing a kind of
//     LeaseCandidate, switching a feature gate or granting a right requires no restart.
//   - A single answer that differs from those before changes nothing, since API servers behind one address may disagree.
//   - Whatever keeps the coordinator from its work is known at any time, in words that say what to do about it.
//   - It stores nothing in the cluster.
//
// It does not coordinate. A Worker does that, and is told what was found.
package capabilities
