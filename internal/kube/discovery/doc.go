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

// Package discovery reads what several parts of this project need to know about an API server, so that they all do it in the
// same way: which versions of a resource are served (Discovery), what time it is there (Clock), all objects of a kind
// however many there are (List), and what somebody may do (Reviews).
//
// Guarantees:
//   - It stores nothing in a cluster: besides reading, it creates access reviews.
//   - "No" and "I do not know" are different: what is not served or not allowed is an answer, a request that fails is an error.
//   - It creates no clients. Deadlines and retries are up to the client that it is given.
//   - It imports no modules except client-go and its dependencies, so that pkg/candidate can use it at no cost to its importers.
//
// It knows nothing about Leases and candidates. internal/kube/leaseapi says what the answers mean for them.
package discovery
