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

# With the verb create as well, which cannot be limited to names, the leader creates a missing slice.
# On OpenShift, addresses of Pods also require the verb create on endpointslices/restricted.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: web-route
rules:
- apiGroups:
  - discovery.k8s.io
  resources:
  - endpointslices
  resourceNames:
  - web-ipv4
  - web-ipv6
  verbs:
  - get
  - patch
