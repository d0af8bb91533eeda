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

# Reserves a vacant, adopted Lease for the successors that the coordinator has written on it, for 5 s.
#
# It fails open. It needs no coordinator, and the window is closed at both ends, so an elector is refused for at most 5.5 s whatever
# its clock says. client-go then tries again within 4.4 s.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: lease-coordinator-steering
spec:
  failurePolicy: Ignore
  matchConstraints:
    objectSelector:
      matchLabels:
        lease-coordinator.dev/steered: "true"
    resourceRules:
    - apiGroups: ["coordination.k8s.io"]
      apiVersions: ["v1"]
      operations: ["UPDATE"]
      resources: ["leases"]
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
  validations:
  - expression: >-
      object.spec.holderIdentity.split('_')[0] in oldObject.metadata.annotations['lease-coordinator.dev/successors'].split(',') ||
      variables.vacantFor < duration('-500ms') || variables.vacantFor >= duration('5s')
    reason: Forbidden
    message: the lease is reserved for a better candidate for 5 seconds; this is expected, and the elector will retry
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: lease-coordinator-steering
spec:
  policyName: lease-coordinator-steering
  validationActions: ["Deny"]
