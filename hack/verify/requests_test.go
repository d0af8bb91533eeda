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

package main

import "testing"

func TestContainersThatAQuotaRefuses(t *testing.T) {
	const stream = `
- {op: remove, path: /spec}
---
kind: Deployment
spec:
  template:
    spec:
      initContainers: [{name: install, image: i}]
      containers:
      - {name: complete, image: i, resources: {requests: {cpu: 1m, memory: 1Mi}}}
      - {name: patch}
      - {name: only-cpu, image: i, resources: {requests: {cpu: 1m}}}
---
kind: Pod
spec:
  containers: [{name: only-memory, image: i, resources: {requests: {memory: 1Mi}}}]
`
	expect(t, missingRequests(block{text: stream}), "container install", "container only-cpu", "container only-memory")
}
