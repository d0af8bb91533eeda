# Copyright The lease-coordinator Authors.
#
# Licensed under the Apache License, Version 2.0 (the "License");
# you may not use this file except in compliance with the License.
# You may obtain a copy of the License at
#
#     http://www.apache.org/licenses/LICENSE-2.0
#
# Unless required by applicable law or agreed to in writing, software
# distributed under the License is distributed on an "AS IS" BASIS,
# WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
# See the License for the specific language governing permissions and
# limitations under the License.
# Without a selector: the leader's sidecar puts its address into the EndpointSlice, and takes it out at the end of its term.
apiVersion: v1
kind: Service
metadata:
  name: example-watch
spec:
  ports:
  - port: 80
    targetPort: 8080
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: example-watch-ipv4
  labels:
    kubernetes.io/service-name: example-watch
    endpointslice.kubernetes.io/managed-by: candidate.lease-coordinator.dev
addressType: IPv4
# Nothing is said of endpoints, so that applying this again removes none.
