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

# A Pod speaks only for itself. Holders say in which Pod they run, by the annotation lease-coordinator.dev/holder-pod of their
# Lease, and candidates by the owner of their LeaseCandidate. Traffic may follow that, and whoever wants to know whether a
# process is gone may go by it. So a requester whose token is bound to a Pod may set only the UID of that Pod.
#
# kube-apiserver knows the Pod from the token. It is in all tokens that a kubelet gives to containers, and in no others:
# users, kubeconfig files and the garbage collector are not concerned.
#
# What was there before may stay, since other writers carry it along, and anything may be removed.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: lease-coordinator-pods
spec:
  # As in candidates.yaml.
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    # As in leases.yaml.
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
    # See candidates.yaml.
    - apiGroups: ["coordination.k8s.io", "lease-coordinator.dev"]
      apiVersions: ["*"]
      operations: ["CREATE", "UPDATE"]
      resources: ["leases", "leasecandidates"]
      scope: Namespaced
  matchConditions:
  - name: a-requester-in-a-pod
    expression: request.userInfo.?extra[?'authentication.kubernetes.io/pod-uid'].hasValue()
  variables:
  - name: uid
    expression: request.userInfo.extra['authentication.kubernetes.io/pod-uid'][0]
  - name: said
    expression: "request.resource.resource == 'leases' ? object.metadata.?annotations[?'lease-coordinator.dev/holder-pod'] : optional.none()"
  - name: owners
    expression: >-
      request.resource.resource == 'leasecandidates'
        ? object.metadata.?ownerReferences.orValue([]).filter(o, o.kind == 'Pod').map(o, o.uid) : []
  - name: formerOwners
    expression: "request.operation == 'CREATE' ? [] : oldObject.metadata.?ownerReferences.orValue([]).map(o, o.uid)"
  validations:
  # "<identity> <Pod> <UID>", and perhaps a container.
  - expression: >-
      !variables.said.hasValue() ||
      request.operation != 'CREATE' && variables.said == oldObject.metadata.?annotations[?'lease-coordinator.dev/holder-pod'] ||
      variables.said.value().split(' ', 4).size() > 2 && variables.said.value().split(' ', 4)[2] == variables.uid
    reason: Forbidden
    messageExpression: >-
      'lease "' + request.namespace + '/' + object.metadata.name + '": a process in the Pod with UID "' + variables.uid +
      '" may set annotation lease-coordinator.dev/holder-pod only to that Pod'
  - expression: variables.owners.all(o, o == variables.uid || o in variables.formerOwners)
    reason: Forbidden
    messageExpression: >-
      'candidate "' + request.namespace + '/' + object.metadata.name + '": a process in the Pod with UID "' + variables.uid +
      '" may make only that Pod its owner'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: lease-coordinator-pods
spec:
  policyName: lease-coordinator-pods
  validationActions: ["Deny"]
