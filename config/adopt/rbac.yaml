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
  name: lease-coordinator-adopter
  namespace: lease-coordinator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: lease-coordinator-adopter
rules:
- apiGroups: ["lease-coordinator.dev"]
  resources: ["leasepolicies"]
  # "adopt" lets it write policies for Leases that it may not write itself; see config/rbac/tenants/admission.yaml.
  verbs: ["adopt", "create", "delete", "list", "patch"]
- apiGroups: [""]
  resources: ["events"]
  verbs: ["create"]
- apiGroups: ["coordination.k8s.io"]
  resources: ["leases"]
  verbs: ["get", "list"]
- apiGroups: ["coordination.k8s.io", "lease-coordinator.dev"]
  resources: ["leasecandidates"]
  verbs: ["list"]
- apiGroups: [""]
  resources: ["namespaces", "nodes", "pods"]
  verbs: ["list"]
- apiGroups: ["admissionregistration.k8s.io"]
  resources: ["validatingadmissionpolicybindings"]
  resourceNames: ["lease-coordinator-steering"]
  verbs: ["get"]
# The owners of Pods, for their selectors. To adopt the Pods of another kind, add it here.
- apiGroups: ["apps"]
  resources: ["daemonsets", "deployments", "replicasets", "statefulsets"]
  verbs: ["get", "list"]
- apiGroups: [""]
  resources: ["replicationcontrollers"]
  verbs: ["get"]
- apiGroups: ["apps.kruise.io"]
  resources: ["clonesets", "daemonsets", "statefulsets"]
  verbs: ["get"]
- apiGroups: ["apps.openshift.io"]
  resources: ["deploymentconfigs"]
  verbs: ["get"]
- apiGroups: ["argoproj.io"]
  resources: ["rollouts"]
  verbs: ["get"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: lease-coordinator-adopter
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: lease-coordinator-adopter
subjects:
- kind: ServiceAccount
  name: lease-coordinator-adopter
  namespace: lease-coordinator-system
