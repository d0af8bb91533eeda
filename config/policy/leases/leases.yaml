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

# Only users who may write a Lease may set this project's annotations on it, and nobody may choose its fencing token.
#
# Whoever may update or patch a Lease may name the holder, so annotations give them no additional power, with one
# exception. Whoever may do neither can set annotations only by creating the Lease. Hence:
#
#   - users who may only create Leases cannot pause one, or choose its strategy or successor, before others use it.
#   - the fencing token outlives the term of whoever writes it: if it were far too high, receivers would refuse every
#     later leader forever. So a token can only be set to the resourceVersion that the write is based on, which is how
#     tokens are defined. It can be removed.
#   - an operator's hand-off request stays behind in events and in the Lease, so it must not name somebody else as the one
#     who asks. It need not name anybody.
#
# Nobody is exempt; for tokens, not even system:masters. Who passes, and why: our coordinator and pkg/candidate may
# patch the Lease, and set tokens in this way. client-go's electors and the in-tree coordinator do not change the
# annotations. Operators who use kubectl annotate may patch.
#
# What is not checked, whoever does it: deletion, and every write that changes none of our annotations, such as renewals.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: lease-coordinator-leases
spec:
  # As in candidates.yaml. For a Lease without our annotations, no expression could fail.
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    # Leases there are never coordinated, and the policy should not slow down the kubelets' heartbeats.
    namespaceSelector:
      matchExpressions:
      - key: kubernetes.io/metadata.name
        operator: NotIn
        values: ["kube-node-lease"]
    objectSelector: {}
    resourceRules:
    - apiGroups: ["coordination.k8s.io"]
      apiVersions: ["v1"]
      operations: ["CREATE", "UPDATE"]
      resources: ["leases"]
      scope: Namespaced
    # See candidates.yaml.
    - apiGroups: ["coordination.k8s.io"]
      apiVersions: ["*"]
      operations: ["CREATE", "UPDATE"]
      resources: ["leases"]
      scope: Namespaced
  matchConditions:
  - name: annotations-of-ours-set-changed-or-removed
    expression: >-
      object.metadata.?annotations.orValue({}).exists(k, k.startsWith('lease-coordinator.dev/') &&
        (request.operation == 'CREATE' || oldObject.metadata.?annotations[?k] != object.metadata.?annotations[?k])) ||
      request.operation != 'CREATE' &&
      oldObject.metadata.?annotations.orValue({}).exists(k, k.startsWith('lease-coordinator.dev/') &&
        !object.metadata.?annotations[?k].hasValue())
  variables:
  - name: lease
    expression: authorizer.group('coordination.k8s.io').resource('leases').namespace(request.namespace).name(object.metadata.name)
  - name: token
    expression: object.metadata.?annotations[?'lease-coordinator.dev/fencing-token']
  # The coordinator completes a request, and removes it, but changes none of these to another value.
  - name: requests
    expression: >-
      ['lease-coordinator.dev/handoff-to', 'lease-coordinator.dev/handoff-by', 'lease-coordinator.dev/handoff-reason',
       'lease-coordinator.dev/handoff-until', 'lease-coordinator.dev/handoff-allow-skew'].exists(k,
        object.metadata.?annotations[?k].hasValue() &&
        (request.operation == 'CREATE' || oldObject.metadata.?annotations[?k] != object.metadata.?annotations[?k]))
  validations:
  - expression: variables.lease.check('update').allowed() || variables.lease.check('patch').allowed()
    reason: Forbidden
    messageExpression: >-
      'user "' + request.userInfo.username + '" may neither update nor patch lease "' + request.namespace + '/' +
      object.metadata.name + '" (coordination.k8s.io), and so may not set annotations of lease-coordinator.dev on it'
  # Whoever creates the Lease, even after a deletion, takes the token from a list, or restores the former one. The
  # policy cannot know either, so any number is allowed.
  - expression: >-
      !variables.token.hasValue() ||
      (request.operation == 'CREATE'
        ? variables.token.value().matches('^[1-9][0-9]{0,19}$')
        : variables.token == oldObject.metadata.?annotations[?'lease-coordinator.dev/fencing-token'] ||
          variables.token.value() == oldObject.metadata.resourceVersion)
    reason: Invalid
    messageExpression: >-
      'lease "' + request.namespace + '/' + object.metadata.name +
      '": annotation lease-coordinator.dev/fencing-token may be removed, or set to ' +
      (request.operation == 'CREATE' ? 'a resourceVersion'
        : 'the resourceVersion that is changed, "' + oldObject.metadata.resourceVersion + '"') +
      ', and nothing else; not to "' + object.metadata.annotations['lease-coordinator.dev/fencing-token'] + '"'
  - expression: >-
      !variables.requests ||
      object.metadata.?annotations[?'lease-coordinator.dev/handoff-by'].orValue(request.userInfo.username) == request.userInfo.username
    reason: Forbidden
    messageExpression: >-
      'lease "' + request.namespace + '/' + object.metadata.name + '": annotation lease-coordinator.dev/handoff-by must be "' +
      request.userInfo.username + '", who asks for the hand-off, or be removed; not "' +
      object.metadata.annotations['lease-coordinator.dev/handoff-by'] + '"'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: lease-coordinator-leases
spec:
  policyName: lease-coordinator-leases
  validationActions: ["Deny"]
