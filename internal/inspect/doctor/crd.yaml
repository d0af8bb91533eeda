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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: leasecandidates.lease-coordinator.dev
spec:
  group: lease-coordinator.dev
  names:
    categories:
    - lease-coordinator
    kind: LeaseCandidate
    listKind: LeaseCandidateList
    plural: leasecandidates
    shortNames:
    - lcand
    singular: leasecandidate
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: Name of the Lease
      jsonPath: .spec.leaseName
      name: Lease
      type: string
    - description: Version of the program
      jsonPath: .spec.binaryVersion
      name: Binary-Version
      type: string
    - description: Version that the program emulates
      jsonPath: .spec.emulationVersion
      name: Emulation-Version
      type: string
    - description: How the candidate wants the leader to be chosen
      jsonPath: .spec.strategy
      name: Strategy
      type: string
    - description: When the candidate last showed that it is alive
      jsonPath: .spec.renewTime
      name: Renewed
      type: date
    - description: When the candidate was created
      jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          LeaseCandidate is a candidate for the leadership of a Lease in its namespace, on API servers that do not serve
          coordination.k8s.io LeaseCandidates. Its name is the holder identity of the process behind it. Unlike theirs, it must be a
          DNS-1123 subdomain, like the name of every custom resource.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: spec is what the candidate says about itself.
            properties:
              binaryVersion:
                description: binaryVersion is the version of the program, a semantic
                  version without leading `v`.
                type: string
                x-kubernetes-validations:
                - message: must be specified
                  reason: FieldValueRequired
                  rule: self != ''
                - message: must be a valid semantic version
                  rule: self == '' || self.matches('^(0|[1-9][0-9]*)([.](0|[1-9][0-9]*)){2}(-[-0-9A-Za-z.]+)?([+][-0-9A-Za-z.]+)?$')
                - message: must be a valid semantic version
                  rule: '!self.matches(''[.+]([.+]|$)|^[^-+]*-([^+]*[.])?(|0[0-9]+|[0-9]{21,})([.+]|$)'')'
                - message: must be a valid semantic version
                  rule: '!self.matches(''^([0-9]+[.]){2}[0-9]'') || [self.findAll(''[0-9]+'',
                    3)].all(n, [0, 1, 2].all(i, uint(n[i]) >= 0u))'
              emulationVersion:
                description: |-
                  emulationVersion is the version that the program emulates, a semantic version without leading `v`. It must not be greater
                  than binaryVersion, and is required when strategy is "OldestEmulationVersion".
                type: string
                x-kubernetes-validations:
                - message: must be a valid semantic version
                  rule: self == '' || self.matches('^(0|[1-9][0-9]*)([.](0|[1-9][0-9]*)){2}(-[-0-9A-Za-z.]+)?([+][-0-9A-Za-z.]+)?$')
                - message: must be a valid semantic version
                  rule: '!self.matches(''[.+]([.+]|$)|^[^-+]*-([^+]*[.])?(|0[0-9]+|[0-9]{21,})([.+]|$)'')'
                - message: must be a valid semantic version
                  rule: '!self.matches(''^([0-9]+[.]){2}[0-9]'') || [self.findAll(''[0-9]+'',
                    3)].all(n, [0, 1, 2].all(i, uint(n[i]) >= 0u))'
              leaseName:
                description: leaseName is the name of the Lease, in the same namespace,
                  that this candidate is for. It cannot be changed.
                type: string
                x-kubernetes-validations:
                - message: must be specified
                  reason: FieldValueRequired
                  rule: self != ''
                - message: field is immutable
                  rule: self == oldSelf
              pingTime:
                description: |-
                  pingTime is when the coordinator last asked the candidate to renew. The candidate answers by moving renewTime.
                  It is an RFC 3339 time with six digits after the second.
                format: date-time
                pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.,][0-9]{6}(Z|[+-]([01][0-9]|2[0-4]):([0-5][0-9]|60))$
                type: string
              renewTime:
                description: renewTime is when the candidate last showed that it is
                  alive, an RFC 3339 time with six digits after the second.
                format: date-time
                pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.,][0-9]{6}(Z|[+-]([01][0-9]|2[0-4]):([0-5][0-9]|60))$
                type: string
              strategy:
                description: |-
                  strategy is how the leader is to be chosen. If the candidates of a Lease differ, those with the highest binaryVersion
                  decide. A name without a prefix is Kubernetes' own: "OldestEmulationVersion". Others begin with a domain, like
                  "lease-coordinator.dev/Sticky".
                maxLength: 317
                type: string
                x-kubernetes-validations:
                - message: must be specified
                  reason: FieldValueRequired
                  rule: self != ''
                - message: 'supported values without a prefix: "OldestEmulationVersion"'
                  rule: self == '' || self == 'OldestEmulationVersion' || self.contains('/')
                - message: must be a name with an optional DNS subdomain prefix and
                    one '/'
                  rule: '!self.matches(''/.*/'')'
                - message: prefix part must be non-empty
                  rule: '!self.startsWith(''/'')'
                - message: name part must be non-empty
                  rule: '!self.endsWith(''/'')'
                - message: prefix part must be no more than 253 characters
                  rule: '!self.matches(''[^/]{254}/'')'
                - message: name part must be no more than 63 characters
                  rule: '!self.matches(''/[^/]{64}'')'
                - message: prefix part must be a lowercase RFC 1123 subdomain
                  rule: '!self.contains(''/'') || self.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?/'')'
                - message: name part must consist of alphanumeric characters, '-',
                    '_' or '.', and must start and end with an alphanumeric character
                  rule: '!self.contains(''/'') || self.matches(''/([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$'')'
            required:
            - binaryVersion
            - leaseName
            - strategy
            type: object
            x-kubernetes-validations:
            - fieldPath: .binaryVersion
              message: must be greater than or equal to `emulationVersion`
              rule: '!has(self.emulationVersion) || [self.binaryVersion.findAll(''[0-9]+'',
                3)].all(b, [self.emulationVersion.findAll(''[0-9]+'', 3)].all(e, size(b)
                < 3 || size(e) < 3 || (uint(b[0]) != uint(e[0]) ? uint(b[0]) > uint(e[0])
                : uint(b[1]) != uint(e[1]) ? uint(b[1]) > uint(e[1]) : uint(b[2])
                != uint(e[2]) ? uint(b[2]) > uint(e[2]) : !self.binaryVersion.matches(''^[^+]*-'')
                || self.emulationVersion.matches(''^[^+]*-''))))'
            - fieldPath: .emulationVersion
              message: must be specified when `strategy` is 'OldestEmulationVersion'
              reason: FieldValueRequired
              rule: self.strategy != 'OldestEmulationVersion' || has(self.emulationVersion)
                && !self.emulationVersion.matches('^(0[.]0[.]0([+].*)?)?$')
        required:
        - spec
        type: object
    selectableFields:
    - jsonPath: .spec.leaseName
    served: true
    storage: true
    subresources: {}
