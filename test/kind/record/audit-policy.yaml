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

# The requests that only a leader makes with success.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived, ResponseStarted]
rules:
- level: Metadata
  users: [system:kube-controller-manager, system:kube-scheduler]
  verbs: [update]
  resources:
  - {group: coordination.k8s.io, resources: [leases]}
# kube-controller-manager's controllers have service accounts, and a connection of their own.
- level: Metadata
  userGroups: [system:serviceaccounts:kube-system]
  verbs: [get, list, create, update, patch, delete]
