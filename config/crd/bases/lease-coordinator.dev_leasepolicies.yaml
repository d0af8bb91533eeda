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
  name: leasepolicies.lease-coordinator.dev
spec:
  group: lease-coordinator.dev
  names:
    categories:
    - lease-coordinator
    kind: LeasePolicy
    listKind: LeasePolicyList
    plural: leasepolicies
    shortNames:
    - lpol
    singular: leasepolicy
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: Whether the policy is valid and in force
      jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - description: Why it is, or is not
      jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - description: How many of its leases are being coordinated
      jsonPath: .status.readyLeases
      name: Leases
      type: string
    - description: Who leads
      jsonPath: .status.leaders
      name: Leader
      type: string
    - description: The node of the first lease's leader
      jsonPath: .status.leases[0].node
      name: Node
      priority: 1
      type: string
    - description: The version of the first lease's leader
      jsonPath: .status.leases[0].version
      name: Version
      priority: 1
      type: string
    - description: How many others could lead the first lease
      jsonPath: .status.leases[0].standbys
      name: Standbys
      priority: 1
      type: integer
    - description: Whether the first lease's leader is replaced as soon as its container
        exits
      jsonPath: .status.leases[0].fastFailover
      name: Fast-Failover
      priority: 1
      type: boolean
    - description: The reason as a sentence
      jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          LeasePolicy configures how Leases in its namespace are coordinated, and its status reports whether that works. It may be created before
          the Leases exist. Deleting the policy reverts its effects.

          The coordinator's flags and configuration file take precedence over a policy. A policy takes precedence over the annotations of a Lease,
          and over the strategy that candidates request. If several policies match a Lease, only the most specific match applies, and the oldest
          policy wins a tie.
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
            description: spec selects the Leases, and says how they are coordinated.
            properties:
              fastFailover:
                description: |-
                  fastFailover replaces a leader as soon as the kubelet reports that its container has exited. Set it to false if the leader's work can
                  outlive its process, or if you do not trust those reports. A leader that does not release the Lease is then replaced only when its
                  claim has expired, also in a hand-off. Only with followAnnouncedStops does one report still count: that a leader which was made to
                  step down has exited with code 0. Default true.
                type: boolean
              followAnnouncedStops:
                description: |-
                  followAnnouncedStops moves leadership off a node whose kube-apiserver announces its stop, or whose guard Pod is evicted. That ends the
                  leader's term regardless of minTerm, preemption and ignoreCordons, and its successor may have a newer version. It needs a coordinator
                  with --drain-on-apiserver-shutdown, or the guard. The leases of kube-controller-manager and kube-scheduler follow regardless of this
                  field. Default false.
                type: boolean
              ignoreCordons:
                description: |-
                  ignoreCordons keeps leadership on a node that is cordoned. If it is not set, a leader moves only if it is a static Pod, a
                  component of the control plane, or a registered candidate that can yield without exiting and is no wrapper or sidecar.
                type: boolean
              leases:
                description: |-
                  leases are names of Leases in the policy's namespace, or patterns: "*" matches any characters, "?" matches one character, and "[a-f]"
                  matches one character of a set.
                items:
                  maxLength: 253
                  type: string
                  x-kubernetes-validations:
                  - message: must be the name of a Lease in this namespace, or a pattern
                      with *, ? and [a-f]
                    rule: self.matches(r'^([-a-z0-9.*?]|\[\^?([a-z0-9.](-[a-z0-9])?)+\])+$')
                maxItems: 64
                minItems: 1
                type: array
                x-kubernetes-list-type: set
              minTerm:
                description: minTerm is how long a healthy leader leads before a better
                  candidate may replace it, such as "10m". Default 0.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a duration between 0s and 8760h, such as 90s or
                    1h30m
                  rule: self.matches(r'^(0|([0-9]+([.][0-9]+)?(ns|us|µs|ms|s|m|h))+)$')
                    && duration(self) <= duration('8760h')
              pods:
                description: |-
                  pods selects the Pods that compete for the Leases by plain leader election, so that the coordinator adopts the Leases. The coordinator
                  must be installed with config/pods. Omit this field for Leases whose candidates register themselves.
                properties:
                  container:
                    description: |-
                      container names the container that holds the Lease, so that its health and version count for the Pod. A term ends early only when all
                      containers of the Pod have exited. Well-known proxies need not, if this is the only other container.
                    maxLength: 63
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    type: string
                  namespace:
                    description: |-
                      namespace is the namespace of the Pods, by default the policy's namespace. To name another namespace, you need permission to list Pods
                      there.
                    maxLength: 63
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    type: string
                  selector:
                    description: selector must match all Pods that compete, of every
                      revision.
                    properties:
                      matchExpressions:
                        description: matchExpressions is a list of label selector
                          requirements. The requirements are ANDed.
                        items:
                          description: |-
                            A label selector requirement is a selector that contains values, a key, and an operator that
                            relates the key and values.
                          properties:
                            key:
                              description: key is the label key that the selector
                                applies to.
                              type: string
                            operator:
                              description: |-
                                operator represents a key's relationship to a set of values.
                                Valid operators are In, NotIn, Exists and DoesNotExist.
                              type: string
                            values:
                              description: |-
                                values is an array of string values. If the operator is In or NotIn,
                                the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                the values array must be empty. This array is replaced during a strategic
                                merge patch.
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          required:
                          - key
                          - operator
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      matchLabels:
                        additionalProperties:
                          type: string
                        description: |-
                          matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                          map is equivalent to an element of matchExpressions, whose key field is "key", the
                          operator is "In", and the values array contains only "value". The requirements are ANDed.
                        type: object
                    type: object
                    x-kubernetes-map-type: atomic
                    x-kubernetes-validations:
                    - message: must not be empty
                      rule: '(has(self.matchLabels) ? size(self.matchLabels) : 0)
                        + (has(self.matchExpressions) ? size(self.matchExpressions)
                        : 0) > 0'
                    - message: must have at most 16 labels and expressions
                      rule: '(has(self.matchLabels) ? size(self.matchLabels) : 0)
                        + (has(self.matchExpressions) ? size(self.matchExpressions)
                        : 0) <= 16'
                    - message: an expression needs the operator In or NotIn with 1
                        to 64 values, or Exists or DoesNotExist with none
                      rule: '!has(self.matchExpressions) || self.matchExpressions.all(e,
                        has(e.values) && size(e.values) > 0 ? e.operator in [''In'',
                        ''NotIn''] && size(e.values) <= 64 : e.operator in [''Exists'',
                        ''DoesNotExist''])'
                required:
                - selector
                type: object
              preemption:
                description: |-
                  preemption says whether a healthy leader is replaced by a candidate that ranks above it. An operator's hand-off or drain replaces the
                  leader regardless of this field. Default Allowed.
                enum:
                - Allowed
                - Never
                type: string
              strategy:
                description: |-
                  strategy ranks the candidates. It is a built-in strategy, such as OldestEmulationVersion, OldestMinorVersion, NewestBinaryVersion,
                  Rollout, Spread or Sticky, or the full name of a custom strategy. By default, adopted static Pods get OldestEmulationVersion, other
                  adopted Pods get Rollout, and registered candidates get the strategy that they ask for.
                maxLength: 317
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: must be the name of a strategy, such as Rollout or example.com/Nearest
                  rule: self.matches(r'^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$')
            required:
            - leases
            type: object
          status:
            description: status is written by the active coordinator whenever it changes.
              A renewal of a Lease does not change it.
            properties:
              conditions:
                description: |-
                  conditions has three types. Ready is true if the policy is valid and in force, even while its leases are idle or paused.
                  HasLeader is true if every lease of the policy has a leader. Stalled is present only while the spec has to be corrected.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              leaders:
                description: leaders names the leader, or the first of several, such
                  as "web-0 and 2 more".
                maxLength: 1024
                type: string
              leases:
                description: |-
                  leases lists the Leases that the policy matches or names, sorted by name. If there are more than 100, the list is truncated, and
                  coordinated Leases are omitted first.
                items:
                  description: LeaseStatus is the state of one Lease of a policy.
                  properties:
                    announcedStops:
                      description: |-
                        announcedStops says what moves the leader off a node that is about to stop: APIServerShutdown, GuardEviction, or both with a comma
                        between them. It is set only for a coordinated Lease, and only if spec.followAnnouncedStops is true.
                      maxLength: 1024
                      type: string
                    announcedStopsMessage:
                      description: announcedStopsMessage is a human-readable explanation
                        of why announcedStops is empty although spec.followAnnouncedStops
                        is true.
                      maxLength: 1024
                      type: string
                    fastFailover:
                      description: fastFailover is true if the leader is replaced
                        as soon as its container exits, and not only when the Lease
                        expires.
                      type: boolean
                    fastFailoverMessage:
                      description: fastFailoverMessage is a human-readable explanation
                        of why fastFailover is false.
                      maxLength: 1024
                      type: string
                    fastFailoverReason:
                      description: fastFailoverReason is a CamelCase reason why fastFailover
                        is false.
                      maxLength: 64
                      type: string
                    leader:
                      description: leader is the name of the leading candidate or
                        Pod, or else the holder's identity. It is omitted while the
                        Lease has no leader.
                      maxLength: 1024
                      type: string
                    message:
                      description: message is a human-readable explanation of why
                        the Lease is not coordinated.
                      maxLength: 1024
                      type: string
                    name:
                      description: name is the name of the Lease.
                      maxLength: 253
                      type: string
                    node:
                      description: node is the leader's node, if that is known.
                      maxLength: 1024
                      type: string
                    onlyObservedCause:
                      description: |-
                        onlyObservedCause is the part of message that says why the coordinator only observes an adopted Lease, if the cause lies in
                        its Pods or its elector.
                      maxLength: 1024
                      type: string
                    pod:
                      description: pod is the leader's Pod, if that is known.
                      maxLength: 1024
                      type: string
                    reason:
                      description: reason is Coordinated, or else a CamelCase reason
                        why the coordinator does not currently choose the leader of
                        this Lease.
                      maxLength: 64
                      type: string
                    standbys:
                      description: standbys is how many other candidates could lead.
                      format: int32
                      minimum: 0
                      type: integer
                    strategy:
                      description: strategy is the strategy that is in effect for
                        the Lease.
                      maxLength: 1024
                      type: string
                    version:
                      description: version is the leader's version, if it has one.
                      maxLength: 1024
                      type: string
                    versionSkew:
                      description: versionSkew is a warning that is set if the leader
                        is newer than a standby, although the strategy prefers the
                        oldest version.
                      maxLength: 1024
                      type: string
                  required:
                  - name
                  type: object
                maxItems: 100
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status describes.
                format: int64
                minimum: 0
                type: integer
              readyLeases:
                description: readyLeases is how many of the policy's leases have the
                  reason Coordinated, such as "2/3".
                maxLength: 32
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
