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

# Reserves a vacant, adopted Lease for the successors that the coordinator has written on it, for 5 s. If the Lease states a second turn, it
# is then reserved for those Pods for as long again.
#
# It fails open. It needs no coordinator, and the window is closed at both ends, so an elector is refused for at most the turns and 0.5 s,
# whatever its clock says. A turn lasts 5 s, or as long as the Lease states for electors that poll less often. Together, the turns last
# no longer than the electors' lease duration.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: lease-coordinator-steering
spec:
  failurePolicy: Ignore
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector:
      matchLabels:
        lease-coordinator.dev/steered: "true"
    resourceRules:
    - apiGroups: ["coordination.k8s.io"]
      apiVersions: ["v1"]
      operations: ["UPDATE"]
      resources: ["leases"]
      scope: Namespaced
  matchConditions:
  - name: an-acquisition
    expression: >-
      !(object.spec.?holderIdentity.orValue('') in ['', 'lease-coordinator.dev/revoked']) &&
      object.spec.?holderIdentity != oldObject.spec.?holderIdentity &&
      object.spec.?renewTime.hasValue() && oldObject.spec.?renewTime.hasValue()
  - name: reserved
    expression: >-
      oldObject.metadata.?annotations[?'lease-coordinator.dev/successors'].orValue('') != '' &&
      oldObject.metadata.?annotations[?'lease-coordinator.dev/paused'].orValue('') != 'true'
  variables:
  - name: claim
    expression: "oldObject.spec.?holderIdentity.orValue('') == '' ? 0 : oldObject.spec.?leaseDurationSeconds.orValue(0)"
  - name: vacantFor
    expression: timestamp(object.spec.renewTime) - timestamp(oldObject.spec.renewTime) - duration(string(variables.claim) + 's')
  - name: stated
    expression: oldObject.metadata.annotations[?'lease-coordinator.dev/reservation-seconds'].orValue('')
  - name: turn
    expression: "[5, string(variables.stated).matches('^[0-9]{1,4}$') ? int(variables.stated) : 0].max()"
  - name: secondTurn
    expression: oldObject.metadata.annotations[?'lease-coordinator.dev/second-turn'].orValue('')
  - name: window
    expression: >-
      [5, int([int(variables.turn) * (variables.secondTurn == '' ? 1 : 2), int(object.spec.?leaseDurationSeconds.orValue(0))].min())].max()
  - name: successors
    expression: >-
      string(variables.secondTurn == '' || variables.vacantFor < duration(string(variables.turn) + 's') - duration('200ms')
        ? oldObject.metadata.annotations['lease-coordinator.dev/successors'] : variables.secondTurn).split(',')
  # A Pod's token names it. Without one, the longest host counts that begins the identity; those with a "!" are refused.
  - name: pod
    expression: request.userInfo.?extra[?'authentication.kubernetes.io/pod-name'].orValue([])
  - name: identity
    expression: object.spec.holderIdentity.lowerAscii().replace('.', '-')
  - name: fitting
    expression: >-
      variables.successors.filter(s, [s.replace('!', '').replace('.', '-')].exists(host,
      variables.identity.startsWith(host) && !variables.identity.substring(host.size()).matches('^[a-z0-9]')))
  - name: isSuccessor
    expression: >-
      variables.pod.size() > 0 ? variables.pod[0] in variables.successors :
      variables.fitting.exists(s, !s.startsWith('!') && variables.fitting.all(other, !other.startsWith('!') || other.size() <= s.size()))
  validations:
  - expression: >-
      variables.vacantFor < duration('-500ms') || variables.vacantFor >= duration(string(variables.window) + 's') || variables.isSuccessor
    reason: Forbidden
    message: the lease is reserved for a better candidate for a moment; this is expected, and the elector will retry
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: lease-coordinator-steering
spec:
  policyName: lease-coordinator-steering
  validationActions: ["Deny"]
---
# Only users who may list the Pods of another namespace may have the coordinator read them for a lease. The annotation
# adopt-namespace counts only with the UID of this binding, so none that was stored unchecked does. config/rbac/tenants checks
# LeasePolicies as well, for the time before this is installed.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: lease-coordinator-adoption
spec:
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
    - apiGroups: ["lease-coordinator.dev"]
      apiVersions: ["*"]
      operations: ["CREATE", "UPDATE"]
      resources: ["leasepolicies"]
      scope: Namespaced
  matchConditions:
  - name: pods-of-a-namespace-named-or-changed
    expression: >-
      request.kind.kind == 'Lease'
        ? object.metadata.?annotations[?'lease-coordinator.dev/adopt-namespace'].hasValue() &&
          (request.operation == 'CREATE' ||
           ['lease-coordinator.dev/adopt', 'lease-coordinator.dev/adopt-namespace', 'lease-coordinator.dev/adopt-container'].exists(k,
             object.metadata.?annotations[?k] != oldObject.metadata.?annotations[?k]))
        : dyn(object).spec.?pods.?namespace.hasValue() && (request.operation == 'CREATE' || object.spec != oldObject.spec)
  variables:
  - name: podsNamespace
    expression: >-
      request.kind.kind == 'Lease'
        ? object.metadata.annotations['lease-coordinator.dev/adopt-namespace'].split(' ')[0]
        : string(dyn(object).spec.pods.namespace)
  validations:
  - expression: >-
      variables.podsNamespace in ['', request.namespace] ||
      authorizer.group('').resource('pods').namespace(variables.podsNamespace).check('list').allowed()
    reason: Forbidden
    messageExpression: >-
      'user "' + request.userInfo.username + '" may not list Pods in namespace "' + variables.podsNamespace + '", and so may not name them'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: lease-coordinator-adoption
spec:
  policyName: lease-coordinator-adoption
  validationActions: ["Deny"]
