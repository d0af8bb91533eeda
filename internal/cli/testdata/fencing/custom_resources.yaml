# Of the application, only the Pod in which the holder of the Lease runs may write. It need not know anything of this. kube-apiserver
# knows the Pod from the token of the service account.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: fencing-pods.shop.importer.397e6371
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: coordination.k8s.io/v1
    kind: Lease
  matchConstraints:
    resourceRules:
    - apiGroups: ["shop.example.com"]
      apiVersions: ["*"]
      operations: ["CREATE", "UPDATE", "DELETE"]
      resources: ["orders", "orders/*"]
    - apiGroups: ["shop.example.com"]
      apiVersions: ["*"]
      operations: ["CREATE", "UPDATE", "DELETE"]
      resources: ["bills", "bills/*"]
  matchConditions:
  - name: by-the-application
    expression: request.userInfo.username == 'system:serviceaccount:shop:importer'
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
      'lease "shop/importer" ' + (
      variables.byName && variables.identity == '' ? 'has no holder' :
      variables.byName && variables.pod == '' ? 'is held in a Pod, and this request names none' :
      variables.byName ? 'is held by "' + variables.identity + '", not by Pod "' + variables.pod + '"' :
      variables.holder == '' ? 'is held in no known Pod' :
      'is held in the Pod with UID "' + variables.holder + '", which this does not come from')
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: fencing-pods.shop.importer.397e6371
spec:
  policyName: fencing-pods.shop.importer.397e6371
  validationActions: ["Deny"]
  matchResources:
    resourceRules:
    - apiGroups: ["*"]
      apiVersions: ["*"]
      operations: ["CREATE", "UPDATE"]
      resources: ["*/*"]
  paramRef:
    namespace: "shop"
    name: "importer"
    # While the Lease does not exist, nobody can create or change these objects. With Allow, everybody could, former leaders included.
    parameterNotFoundAction: Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: fencing-pods-deletes.shop.importer.397e6371
spec:
  policyName: fencing-pods.shop.importer.397e6371
  validationActions: ["Deny"]
  matchResources:
    resourceRules:
    - apiGroups: ["*"]
      apiVersions: ["*"]
      operations: ["DELETE"]
      resources: ["*/*"]
  paramRef:
    namespace: "shop"
    name: "importer"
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
