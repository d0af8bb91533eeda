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

# Only users who may write a Lease may have a candidate for it: a coordinator, in-tree or ours, names candidates as
# holders, which has the same effect as if they had written the Lease themselves.
#
# "May write" means one of two verbs. update and patch can both name a holder, so either is enough: client-go's electors
# use update, pkg/candidate uses patch (docs/tasks/library.md). create is not enough, since it can neither take nor renew an
# existing Lease. The Lease need not exist. The authorizer decides, by RBAC, webhooks and whatever else the API server
# is configured with.
#
# Nobody is exempt. Who passes, and why:
#
#   - our coordinator writes pingTime. It may patch Leases wherever it coordinates: config/rbac.
#   - the in-tree coordinator writes pingTime as system:apiserver. That is in system:masters, which may do anything.
#     With kubeadm, so is whoever has super-admin.conf.
#   - kube-controller-manager and kube-scheduler may update their Leases in kube-system by Kubernetes' own bootstrap roles.
#
# What is not checked, whoever does it:
#
#   - deletion, by kubectl, the garbage collectors or with the namespace. It only takes away a candidacy, and requires
#     the right to delete LeaseCandidates.
#   - changes of other metadata alone: owner references, finalizers and managed fields, which the garbage collector and
#     the namespace controller may have to change. No election depends on them.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: lease-coordinator-candidates
spec:
  # The policy calls nothing that could be down. Only an expression could fail, on an unforeseen object. Refusing that
  # costs one candidate, while admitting it would open the very hole that this policy closes.
  failurePolicy: Fail
  matchConstraints:
    # Applies even if the request uses another version that the server has for the same objects.
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    # The known versions by name, so that the server checks the types of all expressions against them.
    - apiGroups: ["coordination.k8s.io"]
      apiVersions: ["v1beta1", "v1alpha2"]
      operations: ["CREATE", "UPDATE"]
      resources: ["leasecandidates"]
      scope: Namespaced
    - apiGroups: ["lease-coordinator.dev"]
      apiVersions: ["v1alpha1"]
      operations: ["CREATE", "UPDATE"]
      resources: ["leasecandidates"]
      scope: Namespaced
    # And all others, so that a server that replaces these versions with a new one does not open a hole.
    - apiGroups: ["coordination.k8s.io", "lease-coordinator.dev"]
      apiVersions: ["*"]
      operations: ["CREATE", "UPDATE"]
      resources: ["leasecandidates"]
      scope: Namespaced
  matchConditions:
  # Everything that a coordinator or a strategy may use: a priority is an annotation, and a zone is a label.
  - name: a-candidate-that-elections-see
    expression: >-
      request.operation == 'CREATE' ||
      object.spec != oldObject.spec ||
      object.metadata.?annotations.orValue({}) != oldObject.metadata.?annotations.orValue({}) ||
      object.metadata.?labels.orValue({}) != oldObject.metadata.?labels.orValue({})
  variables:
  # Candidates count only for Leases of their own namespace, and cannot be moved to another Lease.
  - name: lease
    expression: authorizer.group('coordination.k8s.io').resource('leases').namespace(request.namespace).name(object.spec.leaseName)
  validations:
  - expression: variables.lease.check('update').allowed() || variables.lease.check('patch').allowed()
    reason: Forbidden
    messageExpression: >-
      'user "' + request.userInfo.username + '" may neither update nor patch lease "' + request.namespace + '/' +
      object.spec.leaseName + '" (coordination.k8s.io), and so may not have or change a candidate for it'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: lease-coordinator-candidates
spec:
  policyName: lease-coordinator-candidates
  validationActions: ["Deny"]
