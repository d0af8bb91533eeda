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
apiVersion: v1
kind: ServiceAccount
metadata:
  name: example-watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: example-watch
rules:
# For the controller's own election.
- apiGroups: ["coordination.k8s.io"]
  resources: ["leases"]
  verbs: ["get", "create", "update"]
# For --watch.
- apiGroups: ["coordination.k8s.io"]
  resources: ["leases"]
  resourceNames: ["example-watch"]
  verbs: ["list", "watch"]
# For --service.
- apiGroups: ["discovery.k8s.io"]
  resources: ["endpointslices"]
  resourceNames: ["example-watch-ipv4"]
  verbs: ["get", "patch"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: example-watch
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: example-watch
subjects:
- kind: ServiceAccount
  name: example-watch
