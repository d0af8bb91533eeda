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

// Package v1alpha1 holds what the coordinator, its candidates and other programs must agree on: the names this project
// writes into the Kubernetes API, and the LeaseCandidate of servers that have none of their own (config/crd). It imports
// only API types and API machinery, so that anything can import it.
//
// Its LeaseCandidate has the fields and the validation of coordination.k8s.io/v1beta1, except that it
//
//   - needs a name that is a DNS-1123 subdomain;
//   - is not created by a PUT, and takes no strategic merge patch;
//   - can be listed by the field spec.leaseName, since Kubernetes 1.31;
//   - accepts a pre-release that emulates a later one of the same version, and pre-release numbers beyond 64 bits, which the
//     coordinator reports as unreadable;
//   - rejects a time with an hour of one digit.
//
// +kubebuilder:object:generate=true
// +groupName=lease-coordinator.dev
package v1alpha1
