# Of the application, only the Pod in which the holder of the Lease runs may write. It need not know anything of this. kube-apiserver
# knows the Pod from the token of the service account.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: fencing-pods.123.null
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
      resources: ["endpoints", "endpoints/*"]
      scope: Namespaced
    - apiGroups: [""]
      apiVersions: ["*"]
      operations: ["CREATE", "UPDATE", "DELETE"]
      resources: ["namespaces", "namespaces/*"]
    namespaceSelector:
      matchExpressions:
      - key: kubernetes.io/metadata.name
        operator: In
        values: ["true"]
  matchConditions:
  - name: by-the-application
    expression: request.userInfo.username.startsWith('system:serviceaccount:123:')
  variables:
  # "<identity> <Pod> <UID>", and perhaps a container.
  - name: said
    expression: params.metadata.?annotations[?'lease-coordinator.dev/holder-pod'].orValue('').split(' ')
  # The UID of the holder's Pod. Only the holder writes the annotation, so until it has taken up, an earlier one's may be there.
  - name: holder
    expression: >-
      variables.said.size() in [3, 4] && variables.said[0] == params.spec.?holderIdentity.orValue('') &&
      params.spec.?acquireTime.hasValue() && params.spec.?acquireTime != params.spec.?renewTime ? variables.said[2] : ''
  validations:
  - expression: variables.holder != '' && variables.holder in request.userInfo.?extra[?'authentication.kubernetes.io/pod-uid'].orValue([])
    reason: Forbidden
    messageExpression: >-
      'lease "123/null" is held in ' +
      (variables.holder == '' ? 'no known Pod' : 'the Pod with UID "' + variables.holder + '", which this does not come from')
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: fencing-pods.123.null
spec:
  policyName: fencing-pods.123.null
  validationActions: ["Deny"]
  matchResources:
    resourceRules:
    - apiGroups: ["*"]
      apiVersions: ["*"]
      operations: ["CREATE", "UPDATE"]
      resources: ["*/*"]
  paramRef:
    namespace: "123"
    name: "null"
    # While the Lease does not exist, nobody can create or change these objects. With Allow, everybody could, former leaders included.
    parameterNotFoundAction: Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: fencing-pods-deletes.123.null
spec:
  policyName: fencing-pods.123.null
  validationActions: ["Deny"]
  matchResources:
    resourceRules:
    - apiGroups: ["*"]
      apiVersions: ["*"]
      operations: ["DELETE"]
      resources: ["*/*"]
  paramRef:
    namespace: "123"
    name: "null"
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
