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

# The rules of config/rbac and config/pods for a user instead of a ServiceAccount: a static Pod has none. The bindings have names
# of their own, so that a Deployment and static Pods can be in one cluster while you move from one to the other.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../rbac
components:
- ../../pods
labels:
- pairs:
    app.kubernetes.io/name: lease-coordinator
    app.kubernetes.io/part-of: lease-coordinator
    app.kubernetes.io/managed-by: kustomize
patches:
- target:
    kind: ServiceAccount
  patch: |-
    apiVersion: v1
    kind: ServiceAccount
    metadata:
      name: lease-coordinator
      namespace: lease-coordinator-system
    $patch: delete
# The static Pod's lock is the in-tree coordinator's.
- target:
    kind: Role
    name: lease-coordinator-lock
  patch: |-
    apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: lease-coordinator-lock
      namespace: lease-coordinator-system
    $patch: delete
- target:
    kind: RoleBinding
    name: lease-coordinator-lock
  patch: |-
    apiVersion: rbac.authorization.k8s.io/v1
    kind: RoleBinding
    metadata:
      name: lease-coordinator-lock
      namespace: lease-coordinator-system
    $patch: delete
- target:
    kind: ClusterRoleBinding|RoleBinding
  patch: |-
    - op: replace
      path: /subjects
      value:
      - apiGroup: rbac.authorization.k8s.io
        kind: User
        name: lease-coordinator
- target:
    kind: ClusterRoleBinding
    name: lease-coordinator
  options:
    allowNameChange: true
  patch: |-
    - op: replace
      path: /metadata/name
      value: lease-coordinator-static-pod
- target:
    kind: ClusterRoleBinding
    name: lease-coordinator-metrics-auth
  options:
    allowNameChange: true
  patch: |-
    - op: replace
      path: /metadata/name
      value: lease-coordinator-static-pod-metrics-auth
- target:
    kind: ClusterRoleBinding
    name: lease-coordinator-pods
  options:
    allowNameChange: true
  patch: |-
    - op: replace
      path: /metadata/name
      value: lease-coordinator-static-pod-pods
- target:
    kind: RoleBinding
    name: lease-coordinator-in-tree-lock
  options:
    allowNameChange: true
  patch: |-
    - op: replace
      path: /metadata/name
      value: lease-coordinator-static-pod-in-tree-lock
