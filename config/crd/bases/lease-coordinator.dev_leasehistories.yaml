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
  name: leasehistories.lease-coordinator.dev
spec:
  group: lease-coordinator.dev
  names:
    categories:
    - lease-coordinator
    kind: LeaseHistory
    listKind: LeaseHistoryList
    plural: leasehistories
    shortNames:
    - lhist
    singular: leasehistory
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: Who leads; empty while the lease has no leader
      jsonPath: .status.leader
      name: Leader
      type: string
    - description: When its term began, or the last one ended
      jsonPath: .status.since
      name: Since
      type: date
    - description: Who led before
      jsonPath: .status.terms[0].from
      name: From
      type: string
    - description: For how long nobody led in between
      jsonPath: .status.terms[0].leaderless
      name: Leaderless
      type: string
    - description: Why the leader changed
      jsonPath: .status.terms[0].reason
      name: Reason
      type: string
    - description: Who asked for that
      jsonPath: .status.terms[0].by
      name: By
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          LeaseHistory says who has led the Lease of the same name, which owns it. A coordinator writes one line for each term, if it may, and
          never reads it: no election depends on it.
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
          status:
            description: status is what was seen.
            properties:
              leader:
                description: leader is the holder of the present term. It is missing
                  while the lease has no leader.
                type: string
              since:
                description: since is when the present term began or, while the lease
                  has no leader, when the last one ended.
                format: date-time
                type: string
              terms:
                description: terms are the most recent ones, newest first.
                items:
                  description: LeaseTerm is one term of a leader.
                  properties:
                    acquired:
                      description: 'acquired is when the term began: when its holder
                        was named, or took the lease.'
                      format: date-time
                      type: string
                    by:
                      description: by is who asked for the change, if an operator
                        did, and byReason what for.
                      type: string
                    byReason:
                      type: string
                    endMessage:
                      description: endMessage says it for people. It also says why
                        the failover had to wait for the Lease to expire, if it did.
                      type: string
                    endReason:
                      description: endReason is why the term ended, in one word, as
                        far as a coordinator has seen.
                      type: string
                    endUnseen:
                      description: endUnseen is true if endReason is Unknown because
                        no coordinator watched the term end. The end may have been
                        planned.
                      type: boolean
                    ended:
                      description: ended is when it ended. After a crash, that is
                        the last renewal. It is missing in the present term, and where
                        no coordinator saw the end.
                      format: date-time
                      type: string
                    exit:
                      description: exit is set if the kubelet reported that the holder's
                        container exited while it led, and the lease was not released.
                      properties:
                        afterRenewal:
                          description: afterRenewal is how long the container ran
                            after the last renewal, to within a second.
                          type: string
                        leaseDuration:
                          description: leaseDuration is the holder's.
                          type: string
                        resumable:
                          description: resumable is true if the next container has
                            the same identity, and so need not wait for the Lease
                            to expire.
                          type: boolean
                        retryPeriod:
                          description: retryPeriod is how often the holder renewed;
                            0 if that is not known.
                          type: string
                      required:
                      - afterRenewal
                      - leaseDuration
                      - retryPeriod
                      type: object
                    from:
                      description: from is who held the lease before.
                      type: string
                    gaps:
                      description: gaps are the longest times in which the holder
                        did not renew, oldest first. The last one may have ended the
                        term.
                      items:
                        description: RenewalGap is a time in which a leader missed
                          renewals.
                        properties:
                          duration:
                            description: duration is how long it took until the holder
                              renewed, or could have.
                            type: string
                          reason:
                            description: reason has the values of endReason, or is
                              Unseen if no coordinator saw whether the holder renewed
                              in that time.
                            type: string
                          since:
                            description: since is the last renewal before it.
                            format: date-time
                            type: string
                        required:
                        - duration
                        - reason
                        - since
                        type: object
                      maxItems: 4
                      type: array
                      x-kubernetes-list-type: atomic
                    holder:
                      description: holder is the holder identity of who leads.
                      type: string
                    idle:
                      description: idle is the part of leaderless in which no replica
                        wanted the lease, as while its workload was scaled to zero.
                      type: string
                    leaderless:
                      description: |-
                        leaderless is for how long nobody had led until the holder took up the lease. After a crash, that counts from the last
                        renewal.
                      type: string
                    leaderlessAtMost:
                      description: leaderlessAtMost is an upper bound of leaderless.
                        It is set only if that rests on a guess at the renew deadline
                        of the former leader.
                      type: string
                    leaderlessEstimated:
                      description: leaderlessEstimated is set if nobody saw when the
                        former leader stopped, or when the holder took up.
                      type: boolean
                    node:
                      description: node is the node or host that it runs on, if that
                        is known.
                      type: string
                    pod:
                      description: pod is the Pod that it runs in, if it has said
                        so.
                      type: string
                    reason:
                      description: reason is why the holder changed, in one word.
                        It is missing if the holder acquired the lease by plain election.
                      type: string
                    sentence:
                      description: sentence says it for people.
                      type: string
                    strategy:
                      description: strategy is the one by which the holder was chosen.
                      type: string
                    token:
                      description: token is the fencing token of the term.
                      type: string
                    unobserved:
                      description: unobserved is set if there may have been terms
                        between this one and the one that is listed before it.
                      type: boolean
                    version:
                      description: version is the version of the program.
                      type: string
                  required:
                  - holder
                  type: object
                maxItems: 50
                type: array
                x-kubernetes-list-type: atomic
            type: object
        type: object
    served: true
    storage: true
    subresources: {}
