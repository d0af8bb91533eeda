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

# The coordinator acts on a LeasePolicy with its own permissions, so the policy's author must have them too: to write the Leases, and to
# list the Pods if they are in another namespace.
#
# It is installed with the roles, and not only with config/pods: a policy that was stored unchecked would take effect later.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: lease-coordinator-tenant-policies
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - apiGroups: ["lease-coordinator.dev"]
      apiVersions: ["*"]
      operations: ["CREATE", "UPDATE"]
      resources: ["leasepolicies"]
      scope: Namespaced
  matchConditions:
  - name: spec-set-or-changed
    expression: request.operation == 'CREATE' || object.spec != oldObject.spec
  # Standing adoption may write no Lease. The check is for the whole cluster, so no role in a namespace can pass it.
  - name: not-by-standing-adoption
    expression: "!authorizer.group('lease-coordinator.dev').resource('leasepolicies').check('adopt').allowed()"
  variables:
  # One expression can afford two checks, so a policy for several Leases needs the permission for all of the namespace.
  - name: lease
    expression: "size(object.spec.leases) == 1 && object.spec.leases[0].matches('^[-a-z0-9.]+$') ? object.spec.leases[0] : ''"
  - name: leases
    expression: authorizer.group('coordination.k8s.io').resource('leases').namespace(request.namespace).name(variables.lease)
  - name: podsNamespace
    expression: object.spec.?pods.?namespace.orValue(request.namespace)
  validations:
  - expression: variables.leases.check('update').allowed() || variables.leases.check('patch').allowed()
    reason: Forbidden
    messageExpression: >-
      'user "' + request.userInfo.username + '" may neither update nor patch ' +
      (variables.lease == '' ? 'all Leases' : 'Lease "' + variables.lease + '"') + ' in namespace "' + request.namespace +
      '", and so may not write this LeasePolicy'
  - expression: >-
      variables.podsNamespace == request.namespace ||
      authorizer.group('').resource('pods').namespace(variables.podsNamespace).check('list').allowed()
    reason: Forbidden
    messageExpression: >-
      'user "' + request.userInfo.username + '" may not list Pods in namespace "' + variables.podsNamespace +
      '", and so may not name them in spec.pods'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: lease-coordinator-tenant-policies
spec:
  policyName: lease-coordinator-tenant-policies
  validationActions: ["Deny"]
