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

# An object that has a fencing token is never left with a lower one, or with none, whoever writes. kube-apiserver compares with the
# stored object in the very transaction that replaces it, so nothing can come in between.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: fencing-marks.example-operator.example-operator
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [""]
      apiVersions: ["*"]
      operations: ["UPDATE"]
      resources: ["configmaps", "configmaps/status"]
    objectSelector: {"matchLabels":{"operator.example.com/stamp":"true"}}
  matchConditions:
  - name: an-object-with-a-token
    expression: oldObject.metadata.?annotations[?'lease-coordinator.dev/fencing-token'].orValue('').matches('^[1-9][0-9]{0,38}$')
  variables:
  - name: highest
    expression: oldObject.metadata.annotations['lease-coordinator.dev/fencing-token']
  - name: token
    expression: object.metadata.?annotations[?'lease-coordinator.dev/fencing-token'].orValue('')
  validations:
  # As numbers of any length: by their digits, if there are as many of them.
  - expression: >-
      variables.token.matches('^[1-9][0-9]{0,38}$') &&
      (variables.token.size() > variables.highest.size() ||
        variables.token.size() == variables.highest.size() && variables.token >= variables.highest)
    reason: Forbidden
    messageExpression: >-
      'the object has been written with fencing token "' + variables.highest + '", and would be left with "' + variables.token + '"'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: fencing-marks.example-operator.example-operator
spec:
  policyName: fencing-marks.example-operator.example-operator
  validationActions: ["Deny"]
---
# The application leaves no object with a fencing token below that of the Lease, or with none, even if nobody has written the object
# since the present term began. A request that shows no token of its own must come from the holder's Pod.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: fencing-tokens.example-operator.example-operator
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: coordination.k8s.io/v1
    kind: Lease
  matchConstraints:
    resourceRules:
    - apiGroups: [""]
      apiVersions: ["*"]
      operations: ["CREATE", "UPDATE", "DELETE"]
      resources: ["configmaps", "configmaps/*"]
    objectSelector: {"matchLabels":{"operator.example.com/stamp":"true"}}
  matchConditions:
  - name: by-the-application
    expression: request.userInfo.username == 'system:serviceaccount:example-operator:example-operator'
  variables:
  - name: current
    expression: params.metadata.?annotations[?'lease-coordinator.dev/fencing-token'].orValue('')
  - name: before
    expression: "oldObject == null ? '' : oldObject.metadata.?annotations[?'lease-coordinator.dev/fencing-token'].orValue('')"
  # A deletion has no object, and a subresource ignores annotations.
  - name: writesObject
    expression: request.operation != 'DELETE' && request.?subResource.orValue('') == ''
  - name: token
    expression: "variables.writesObject ? object.metadata.?annotations[?'lease-coordinator.dev/fencing-token'].orValue('') : variables.before"
  - name: isLater
    expression: >-
      variables.token.matches('^[1-9][0-9]{0,38}$') && (variables.token.size() > variables.current.size() ||
        variables.token.size() == variables.current.size() && variables.token > variables.current)
  # A patch that leaves the token out looks like one that repeats it. Only a value that has changed is the sender's own.
  - name: showsToken
    expression: >-
      variables.writesObject && (variables.token != variables.before ||
        object.metadata.?annotations[?'lease-coordinator.dev/fencing-write'].orValue('').startsWith(variables.token + '-') &&
        object.metadata.annotations['lease-coordinator.dev/fencing-write'] != oldObject.metadata.?annotations[?'lease-coordinator.dev/fencing-write'].orValue(''))
  # "<identity> <Pod> <UID>", and perhaps a container.
  - name: said
    expression: params.metadata.?annotations[?'lease-coordinator.dev/holder-pod'].orValue('').split(' ')
  # The UID of the holder's Pod. Only the holder writes the annotation, so until it has taken up, an earlier one's may be there.
  - name: holder
    expression: >-
      variables.said.size() in [3, 4] && variables.said[0] == params.spec.?holderIdentity.orValue('') &&
      params.spec.?acquireTime.hasValue() && params.spec.?acquireTime != params.spec.?renewTime ? variables.said[2] : ''
  validations:
  - expression: >-
      !variables.writesObject || variables.current.matches('^[1-9][0-9]{0,38}$') && (variables.token == variables.current || variables.isLater)
    reason: Forbidden
    messageExpression: >-
      'lease "example-operator/example-operator" is led with fencing token "' + variables.current + '", and the object would be left with "' + variables.token + '"'
  # An object with a later token than the Lease's shows that kube-apiserver has yet to learn of a new holder.
  - expression: >-
      variables.showsToken || !variables.isLater && variables.holder != '' &&
      variables.holder in request.userInfo.?extra[?'authentication.kubernetes.io/pod-uid'].orValue([])
    reason: Forbidden
    messageExpression: >-
      'lease "example-operator/example-operator" is not held in the Pod that this comes from, and the request changes neither annotation lease-coordinator.dev/fencing-token nor lease-coordinator.dev/fencing-write'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: fencing-tokens.example-operator.example-operator
spec:
  policyName: fencing-tokens.example-operator.example-operator
  validationActions: ["Deny"]
  matchResources:
    resourceRules:
    - apiGroups: ["*"]
      apiVersions: ["*"]
      operations: ["CREATE", "UPDATE"]
      resources: ["*/*"]
  paramRef:
    namespace: "example-operator"
    name: "example-operator"
    # While the Lease does not exist, nobody can create or change these objects. With Allow, everybody could, former leaders included.
    parameterNotFoundAction: Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: fencing-tokens-deletes.example-operator.example-operator
spec:
  policyName: fencing-tokens.example-operator.example-operator
  validationActions: ["Deny"]
  matchResources:
    resourceRules:
    - apiGroups: ["*"]
      apiVersions: ["*"]
      operations: ["DELETE"]
      resources: ["*/*"]
  paramRef:
    namespace: "example-operator"
    name: "example-operator"
    # A namespace is deleted with its Leases, and could never go if their absence kept other objects in it.
    parameterNotFoundAction: Allow
---
# Of the application, only the Pod in which the holder of the Lease runs may write. It need not know anything of this. kube-apiserver
# knows the Pod from the token of the service account.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: fencing-pods.example-operator.example-operator
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: coordination.k8s.io/v1
    kind: Lease
  matchConstraints:
    resourceRules:
    - apiGroups: [""]
      apiVersions: ["*"]
      operations: ["CREATE", "UPDATE", "DELETE"]
      resources: ["configmaps", "configmaps/*"]
    objectSelector: {"matchLabels":{"operator.example.com/stamp":"true"}}
  matchConditions:
  - name: by-the-application
    expression: request.userInfo.username == 'system:serviceaccount:example-operator:example-operator'
  variables:
  # "<identity> <Pod> <UID>", and perhaps a container.
  - name: said
    expression: params.metadata.?annotations[?'lease-coordinator.dev/holder-pod'].orValue('').split(' ')
  # The UID of the holder's Pod. Only the holder writes the annotation, so until it has taken up, an earlier one's may be there.
  - name: holder
    expression: >-
      variables.said.size() in [3, 4] && variables.said[0] == params.spec.?holderIdentity.orValue('') &&
      params.spec.?acquireTime.hasValue() && params.spec.?acquireTime != params.spec.?renewTime ? variables.said[2] : ''
  # An unmodified controller records no Pod, so the name in its identity has to do.
  - name: byName
    expression: >-
      variables.holder == '' &&
      (params.metadata.?labels[?'lease-coordinator.dev/steered'].orValue('') != '' ||
        params.metadata.?annotations[?'lease-coordinator.dev/fencing-token'].orValue('') == '')
  - name: identity
    expression: params.spec.?holderIdentity.orValue('')
  - name: pod
    expression: request.userInfo.?extra[?'authentication.kubernetes.io/pod-name'].orValue([''])[0]
  - name: node
    expression: request.userInfo.?extra[?'authentication.kubernetes.io/node-name'].orValue([''])[0]
  # What follows in the identity after each name of the requester that begins it: the Pod's, the Pod's as a host name, the node's, and
  # the node's without its domain. Case is ignored, and dots and dashes are alike.
  - name: rests
    expression: >-
      [string(variables.pod), variables.pod.find('^.{0,62}[a-z0-9]'), string(variables.node), variables.node.split('.')[0]]
      .filter(name, name != '' && variables.identity.lowerAscii().replace('.', '-').startsWith(name.replace('.', '-')))
      .map(name, variables.identity.substring(name.size()))
  # "<identity> <Pod>", from the coordinator.
  - name: matched
    expression: params.metadata.?annotations[?'lease-coordinator.dev/matched-pod'].orValue('')
  # Whether the requester's Pod leads. The first case that applies decides:
  # 1. A revoked leader may finish its work, since no other Pod can lead yet.
  # 2. The identity is NAME or NAME_SUFFIX.
  # 3. The coordinator has matched the identity to a Pod.
  # 4. The name is followed by a domain, or by a separator. "web-1-b_SUFFIX" names a longer host than "web-1".
  - name: named
    expression: >-
      variables.identity == 'lease-coordinator.dev/revoked' ?
        variables.pod == params.metadata.?annotations[?'lease-coordinator.dev/revoked-holder'].orValue('') :
      variables.rests.exists(rest, rest == '' || rest.startsWith('_')) ? true :
      variables.matched.startsWith(variables.identity + ' ') ? variables.matched == variables.identity + ' ' + variables.pod :
      variables.rests.exists(rest, rest.matches('^([.]|[^a-zA-Z0-9][^_]*$)'))
  validations:
  - expression: >-
      variables.byName ? variables.pod != '' && variables.identity != '' && variables.named :
      variables.holder != '' && variables.holder in request.userInfo.?extra[?'authentication.kubernetes.io/pod-uid'].orValue([])
    reason: Forbidden
    messageExpression: >-
      'lease "example-operator/example-operator" ' + (
      variables.byName && variables.identity == '' ? 'has no holder' :
      variables.byName && variables.pod == '' ? 'is held in a Pod, and this request names none' :
      variables.byName ? 'is held by "' + variables.identity + '", not by Pod "' + variables.pod + '"' :
      variables.holder == '' ? 'is held in no known Pod' :
      'is held in the Pod with UID "' + variables.holder + '", which this does not come from')
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: fencing-pods.example-operator.example-operator
spec:
  policyName: fencing-pods.example-operator.example-operator
  validationActions: ["Deny"]
  matchResources:
    resourceRules:
    - apiGroups: ["*"]
      apiVersions: ["*"]
      operations: ["CREATE", "UPDATE"]
      resources: ["*/*"]
  paramRef:
    namespace: "example-operator"
    name: "example-operator"
    # While the Lease does not exist, nobody can create or change these objects. With Allow, everybody could, former leaders included.
    parameterNotFoundAction: Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: fencing-pods-deletes.example-operator.example-operator
spec:
  policyName: fencing-pods.example-operator.example-operator
  validationActions: ["Deny"]
  matchResources:
    resourceRules:
    - apiGroups: ["*"]
      apiVersions: ["*"]
      operations: ["DELETE"]
      resources: ["*/*"]
  paramRef:
    namespace: "example-operator"
    name: "example-operator"
    # A namespace is deleted with its Leases, and could never go if their absence kept other objects in it.
    parameterNotFoundAction: Allow
---
# kube-apiserver has a fault: when the last binding is gone whose policy refers to Leases, it stops following them, and goes by what they
# were from then on, until it is restarted. So there has to be one always. This one concerns nothing. Leave it when you delete the others.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: fencing-leases
spec:
  paramKind:
    apiVersion: coordination.k8s.io/v1
    kind: Lease
  matchConstraints:
    resourceRules:
    - apiGroups: ["lease-coordinator.dev"]
      apiVersions: ["v1alpha1"]
      operations: ["CREATE"]
      resources: ["nothing"]
  validations:
  - expression: "true"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: fencing-leases
spec:
  policyName: fencing-leases
  validationActions: ["Deny"]
