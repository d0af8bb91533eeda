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

// Package announced knows which kube-apiservers have announced their stop, and which drains follow. A component that talks to its own
// node's kube-apiserver would lose its lease with that server. The package is pure; rule 27 writes the drains and moves the leaders.
//
// With a shutdown delay, a kube-apiserver leaves the EndpointSlice default/kubernetes and serves on. An address also leaves after a crash
// or while etcd is slow, and a watch may report it late. So a departure is only a reason to ask the servers, and their answers decide.
//
// A tool that removes a machine stops no kube-apiserver first, but it drains the node and waits for the evicted Pods. So the eviction of a
// guard Pod, which takes a hand-off's time to terminate, announces a stop too.
package announced
