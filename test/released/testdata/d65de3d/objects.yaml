apiVersion: v1
items:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T03:45:22Z","until":"2027-01-04T04:45:22Z","reason":"a
        new disk"}'
      lease-coordinator.dev/last-change: '{"from":"absent-1_c0e44626-cd2c-4169-a8b8-d6cbf81e34a4","why":"TermEnded","when":"2027-01-04T03:45:54Z","term":2,"leaderless":"5.169s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"absent-2","host":"default-n2","version":"1.0.0/1.0.0","at":"2027-01-04T03:45:55Z","count":1,"cause":"notTakenUp","streak":1}],"absences":[{"pod":"absent-2","started":"2027-01-04T03:45:09Z","at":"2027-01-04T03:45:55Z"}]}'
      lease-coordinator.dev/selector: app=absent
      lease-coordinator.dev/strategy: lease-coordinator.dev/OldestMinorVersion
      lease-coordinator.dev/successors: absent-1,absent-2,absent-3
    creationTimestamp: "2027-01-04T03:45:09Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: absent
    namespace: default
    resourceVersion: "1124"
    uid: 9357314d-7c0c-4d8c-bb73-bb73bef647fc
  spec:
    acquireTime: "2027-01-04T03:45:54.827041Z"
    holderIdentity: absent-3_83c9b915-e624-4d32-b3b3-ab4e1db5e6e0
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-04T03:47:21.532866Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T03:45:22Z","until":"2027-01-04T04:45:22Z","reason":"a
        new disk"}'
      lease-coordinator.dev/fencing-token: "532"
      lease-coordinator.dev/last-change: '{"from":"n1-crashed","why":"Expired","when":"2027-01-04T03:45:36Z","leaderless":"15.001s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n1-crashed","host":"n1","version":"1.2.0/1.2.0","at":"2027-01-04T03:45:37Z","count":1,"streak":1}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-04T03:45:04Z"
    name: crashed
    namespace: default
    resourceVersion: "1125"
    uid: ebace73c-1bba-4b3f-9659-48d795aca24c
  spec:
    acquireTime: "2027-01-04T03:45:36.102916Z"
    holderIdentity: n2-crashed
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2027-01-04T03:47:22.158380Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T03:45:22Z","until":"2027-01-04T04:45:22Z","reason":"a
        new disk"}'
      lease-coordinator.dev/fencing-token: "450"
      lease-coordinator.dev/last-change: '{"from":"n1-drained","why":"Requested","by":"admin","when":"2027-01-04T03:45:23Z"}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-04T03:45:04Z"
    name: drained
    namespace: default
    resourceVersion: "1123"
    uid: 980e80aa-b58b-4859-a928-1e00aa427d6a
  spec:
    acquireTime: "2027-01-04T03:45:23.257305Z"
    holderIdentity: n2-drained
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2027-01-04T03:47:21.324222Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T03:45:22Z","until":"2027-01-04T04:45:22Z","reason":"a
        new disk"}'
      lease-coordinator.dev/last-change: '{"from":"op-1_8d6d6b50-c2f0-4cdf-b990-886e1c899e23","why":"HolderExited","when":"2027-01-04T03:45:56Z","term":2,"leaderless":"3.249s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"op-1","host":"default-n1","version":"1.0.0/1.0.0","at":"2027-01-04T03:45:57Z","count":1,"streak":1}]}'
      lease-coordinator.dev/selector: app=op
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-04T03:45:06Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: op
    namespace: default
    resourceVersion: "1118"
    uid: cdeddb32-5d20-4b9a-9ead-53efc5ff10a0
  spec:
    acquireTime: "2027-01-04T03:45:56.360919Z"
    holderIdentity: op-1_b214895a-1308-49ac-a5ee-866b59a55015
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-04T03:47:20.948956Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T03:45:22Z","until":"2027-01-04T04:45:22Z","reason":"a
        new disk"}'
      lease-coordinator.dev/fencing-token: "249"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2027-01-04T03:45:04Z"}'
      lease-coordinator.dev/paused: "true"
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-04T03:45:04Z"
    name: paused
    namespace: default
    resourceVersion: "1121"
    uid: def08ba8-ad6c-4abb-89ea-d9cee32499a0
  spec:
    acquireTime: "2027-01-04T03:45:04.924097Z"
    holderIdentity: n1-paused
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-04T03:47:21.190628Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T03:45:22Z","until":"2027-01-04T04:45:22Z","reason":"a
        new disk"}'
      lease-coordinator.dev/fencing-token: "1100"
      lease-coordinator.dev/handoff-allow-skew: "true"
      lease-coordinator.dev/handoff-hold-until: "2027-01-04T03:52:18Z"
      lease-coordinator.dev/last-change: '{"from":"n1-released","why":"Requested","when":"2027-01-04T03:47:18Z"}'
      lease-coordinator.dev/releases: '{"passed":"r1","releases":[{"release":"r1","state":"Passed","worked":true,"trusted":true,"failedPods":["baea5d8c"]},{"release":"r2","state":"OnTrial","failedPods":["352f6772"],"runs":[{"holder":"n2-released","pod":"352f6772","since":"2027-01-04T03:47:18.649Z","starting":true}],"failures":1,"failure":{"cause":"NotReady","at":"2027-01-04T03:45:36.177Z","seconds":10,"pauseSeconds":100}}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-04T03:45:05Z"
    name: released
    namespace: default
    resourceVersion: "1117"
    uid: 8c20ea11-3856-472a-a7ec-f0bfcdcc3262
  spec:
    acquireTime: "2027-01-04T03:47:18.600578Z"
    holderIdentity: n2-released
    leaseDurationSeconds: 15
    leaseTransitions: 4
    renewTime: "2027-01-04T03:47:20.627642Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T03:45:22Z","until":"2027-01-04T04:45:22Z","reason":"a
        new disk"}'
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2027-01-04T03:45:10Z","term":1,"estimated":true}'
      lease-coordinator.dev/selector: app=sidecar
      lease-coordinator.dev/selector-container: operator
      lease-coordinator.dev/strategy: OldestEmulationVersion
      lease-coordinator.dev/successors: sidecar-1,sidecar-3
    creationTimestamp: "2027-01-04T03:45:10Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: sidecar
    namespace: default
    resourceVersion: "1122"
    uid: 772ed9ee-8978-4772-979f-ea813f4e09a9
  spec:
    acquireTime: "2027-01-04T03:45:10.387098Z"
    holderIdentity: sidecar-1_0040951c-dda0-4575-831e-75ed9d7300c9
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2027-01-04T03:47:21.216983Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T03:45:22Z","until":"2027-01-04T04:45:22Z","reason":"a
        new disk"}'
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2027-01-04T03:45:11Z","term":1,"estimated":true}'
      lease-coordinator.dev/selector: app=versioned
      lease-coordinator.dev/strategy: lease-coordinator.dev/Rollout
      lease-coordinator.dev/successors: versioned-1,versioned-3
    creationTimestamp: "2027-01-04T03:45:11Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: versioned
    namespace: default
    resourceVersion: "1126"
    uid: 3eeddbc7-3ccf-400f-82a7-0ad821cf12be
  spec:
    acquireTime: "2027-01-04T03:45:11.440858Z"
    holderIdentity: versioned-1_520ba6bd-e013-4c08-a6ef-449bdde194da
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2027-01-04T03:47:22.245991Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T03:45:22Z","until":"2027-01-04T04:45:22Z","reason":"a
        new disk"}'
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2027-01-04T03:45:07Z","term":1,"estimated":true}'
      lease-coordinator.dev/selector: app=vip
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-04T03:45:07Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: vip
    namespace: default
    resourceVersion: "1119"
    uid: 4100f4ba-fba8-4a80-af39-e19d67724a6d
  spec:
    acquireTime: "2027-01-04T03:45:07.944106Z"
    holderIdentity: vip-1_2a51e92f-cec3-4eed-ac78-5309076887bc
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2027-01-04T03:47:21.051055Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-04T03:44:56Z"
    labels:
      apiserver.kubernetes.io/identity: kube-apiserver
      kubernetes.io/hostname: vm
    name: apiserver-wlv32tlttr4jl3gtroqexyxapa
    namespace: kube-system
    resourceVersion: "1114"
    uid: 3f44b055-24d3-4b16-87e3-078bf6c989b9
  spec:
    holderIdentity: apiserver-wlv32tlttr4jl3gtroqexyxapa_fd308b56-ca88-4716-9451-c9ef862059a5
    leaseDurationSeconds: 3600
    renewTime: "2027-01-04T03:47:19.751247Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/settings: '{"holder":"lease-coordinator_vm_f0cf4f5d-6a64-42bf-b919-48c1fec0600b","configuration":{"leaderElection":{"resourceNamespace":"lease-coordinator-system","resourceName":"lease-coordinator"},"inTree":"yield","election":{"electionDuration":"5s","candidateTTL":"30m0s"},"strategies":["*"],"watchPods":true,"cordonTaints":["karpenter.sh/disrupted","karpenter.sh/disruption","ToBeDeletedByClusterAutoscaler"]}}'
    creationTimestamp: "2027-01-04T03:45:04Z"
    name: lease-coordinator
    namespace: lease-coordinator-system
    resourceVersion: "1120"
    uid: e45ad86a-f1bc-4085-bc4f-9e05a02aa1c6
  spec:
    acquireTime: "2027-01-04T03:45:04.189327Z"
    holderIdentity: lease-coordinator_vm_f0cf4f5d-6a64-42bf-b919-48c1fec0600b
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2027-01-04T03:47:21.069049Z"
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: cc1515b4-83c3-4427-a5d1-e253a1301393
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-04T03:45:04Z"
    generation: 2
    labels:
      kubernetes.io/hostname: n1
    name: n1-crashed
    namespace: default
    resourceVersion: "507"
    uid: 8b63ab8a-0481-45d2-9859-0ad367f54f7e
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: crashed
    pingTime: "2027-01-04T03:45:31.077301Z"
    renewTime: "2027-01-04T03:45:04.925247Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 4f4a4247-fdaf-4e0f-bf2e-1bc70f47e910
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-04T03:45:04Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n1
    name: n1-drained
    namespace: default
    resourceVersion: "453"
    uid: cd786461-90d5-4e24-91c3-cf1f071bcb9c
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: drained
    pingTime: "2027-01-04T03:45:23.226856Z"
    renewTime: "2027-01-04T03:45:23.288366Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 0b306137-4900-4521-b2ff-1a6453bbdbd8
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-04T03:45:04Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n1
    name: n1-paused
    namespace: default
    resourceVersion: "244"
    uid: 88d1ea28-8974-41a8-b90e-e9bd94cd1f37
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: paused
    renewTime: "2027-01-04T03:45:04.845963Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 73e9dd9d-8b47-451b-83e2-c41dfc5fc5a5
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-04T03:45:05Z"
    generation: 7
    labels:
      kubernetes.io/hostname: n1
    name: n1-released
    namespace: default
    resourceVersion: "1106"
    uid: 3814bb50-062a-4d50-b14a-8759ce4ece82
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: released
    pingTime: "2027-01-04T03:47:18.623170Z"
    renewTime: "2027-01-04T03:47:18.688737Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 430079c9-403a-4106-a2e6-1989006d5d36
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-04T03:45:06Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n2
    name: n2-crashed
    namespace: default
    resourceVersion: "510"
    uid: 0ce6118a-3899-4959-8833-468cee4735d6
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: crashed
    pingTime: "2027-01-04T03:45:31.071236Z"
    renewTime: "2027-01-04T03:45:31.137211Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 3264f4a9-26f7-4563-9e50-f56ddcfddd15
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-04T03:45:06Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n2
    name: n2-drained
    namespace: default
    resourceVersion: "443"
    uid: 0af41603-d1dc-45c7-99bc-a60898311ceb
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: drained
    pingTime: "2027-01-04T03:45:23.045724Z"
    renewTime: "2027-01-04T03:45:23.136710Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 683d39c1-5d71-41c5-917a-9d9b61c904d5
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-04T03:45:06Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n2
    name: n2-paused
    namespace: default
    resourceVersion: "270"
    uid: c4f9b6ac-2369-4d45-b205-e4a0f67322c3
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: paused
    renewTime: "2027-01-04T03:45:06.155629Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: e3f69a1e-4f1b-4efb-b35e-2f7f7c8db6ea
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-04T03:47:17Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n2
    name: n2-released
    namespace: default
    resourceVersion: "1094"
    uid: cd7736b3-7085-47a9-886b-5591cf8ad9bd
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: released
    renewTime: "2027-01-04T03:47:17.531154Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-04T03:45:18Z"
    generation: 3
    name: absent
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: absent
      uid: 9357314d-7c0c-4d8c-bb73-bb73bef647fc
    resourceVersion: "652"
    uid: 8667653f-59cf-4e04-8170-e5579a93a8d0
  status:
    leader: absent-3_83c9b915-e624-4d32-b3b3-ab4e1db5e6e0
    since: "2027-01-04T03:45:54.827041Z"
    terms:
    - acquired: "2027-01-04T03:45:54.827041Z"
      from: absent-1_c0e44626-cd2c-4169-a8b8-d6cbf81e34a4
      holder: absent-3_83c9b915-e624-4d32-b3b3-ab4e1db5e6e0
      leaderless: 5.169s
      leaderlessEstimated: true
      node: default-n3
      pod: absent-3
      reason: TermEnded
      strategy: lease-coordinator.dev/OldestMinorVersion
      version: 1.0.0
    - acquired: "2027-01-04T03:45:09.315418Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-04T03:45:49.762139Z"
      holder: absent-1_c0e44626-cd2c-4169-a8b8-d6cbf81e34a4
      leaderless: 0s
      leaderlessEstimated: true
      node: default-n1
      pod: absent-1
      reason: Acquired
      strategy: lease-coordinator.dev/OldestMinorVersion
      version: 1.0.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-04T03:45:05Z"
    generation: 2
    name: crashed
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: crashed
      uid: ebace73c-1bba-4b3f-9659-48d795aca24c
    resourceVersion: "535"
    uid: 7aeaa61d-e892-411f-bbb3-168d848792a4
  status:
    leader: n2-crashed
    since: "2027-01-04T03:45:36.102916Z"
    terms:
    - acquired: "2027-01-04T03:45:36.102916Z"
      from: n1-crashed
      holder: n2-crashed
      leaderless: 15.011s
      leaderlessEstimated: true
      node: n2
      reason: Expired
      sentence: the claim of n1-crashed has expired
      strategy: OldestEmulationVersion
      token: "532"
      version: 1.2.0
    - acquired: "2027-01-04T03:45:04.951645Z"
      endMessage: 'it stopped renewing while other leaders went on; the cause is unknown:
        check its Pod''s log, its credentials and roles, its CPU, and API Priority
        and Fairness (see config/flow-control); the failover waited for the Lease
        to expire, since the holder does not name its Pod'
      endReason: StoppedRenewing
      ended: "2027-01-04T03:45:21.101916Z"
      holder: n1-crashed
      leaderless: 36ms
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "250"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-04T03:45:05Z"
    generation: 2
    name: drained
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: drained
      uid: 980e80aa-b58b-4859-a928-1e00aa427d6a
    resourceVersion: "458"
    uid: 671296f6-8679-4799-87c1-81ba95b2ea17
  status:
    leader: n2-drained
    since: "2027-01-04T03:45:23.257305Z"
    terms:
    - acquired: "2027-01-04T03:45:23.257305Z"
      by: admin
      byReason: a new disk
      from: n1-drained
      holder: n2-drained
      leaderless: 19ms
      node: n2
      reason: Requested
      sentence: requested by admin (a new disk)
      strategy: OldestEmulationVersion
      token: "450"
      version: 1.2.0
    - acquired: "2027-01-04T03:45:04.988113Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-04T03:45:23.257305Z"
      holder: n1-drained
      leaderless: 0s
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "253"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-04T03:45:16Z"
    generation: 2
    name: op
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: op
      uid: cdeddb32-5d20-4b9a-9ead-53efc5ff10a0
    resourceVersion: "669"
    uid: 77debf2b-9a3a-4e13-b7ec-ab53b204e457
  status:
    leader: op-1_b214895a-1308-49ac-a5ee-866b59a55015
    since: "2027-01-04T03:45:56.360919Z"
    terms:
    - acquired: "2027-01-04T03:45:56.360919Z"
      from: op-1_8d6d6b50-c2f0-4cdf-b990-886e1c899e23
      holder: op-1_b214895a-1308-49ac-a5ee-866b59a55015
      leaderless: 3.249s
      leaderlessEstimated: true
      node: default-n1
      pod: op-1
      reason: HolderExited
      strategy: OldestEmulationVersion
      version: 1.0.0
    - acquired: "2027-01-04T03:45:06.816061Z"
      endMessage: container main exited with code 137
      endReason: Exited
      ended: "2027-01-04T03:45:53.111919Z"
      holder: op-1_8d6d6b50-c2f0-4cdf-b990-886e1c899e23
      leaderless: 0s
      leaderlessEstimated: true
      node: default-n1
      pod: op-1
      reason: Acquired
      strategy: OldestEmulationVersion
      version: 1.0.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-04T03:45:05Z"
    generation: 1
    name: paused
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: paused
      uid: def08ba8-ad6c-4abb-89ea-d9cee32499a0
    resourceVersion: "257"
    uid: 260aac10-1bad-4af3-b9a7-127e9a1c32ea
  status:
    leader: n1-paused
    since: "2027-01-04T03:45:04.924097Z"
    terms:
    - acquired: "2027-01-04T03:45:04.924097Z"
      holder: n1-paused
      leaderless: 56ms
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "249"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-04T03:45:05Z"
    generation: 4
    name: released
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: released
      uid: 8c20ea11-3856-472a-a7ec-f0bfcdcc3262
    resourceVersion: "1105"
    uid: f7d642b9-7a24-4371-803a-51c0a6c1949b
  status:
    leader: n2-released
    since: "2027-01-04T03:47:18.600578Z"
    terms:
    - acquired: "2027-01-04T03:47:18.600578Z"
      byReason: trial of release r2
      from: n1-released
      holder: n2-released
      leaderless: 16ms
      node: n2
      reason: Requested
      sentence: requested (trial of release r2)
      strategy: OldestEmulationVersion
      token: "1100"
      version: 1.2.0
    - acquired: "2027-01-04T03:45:38.621871Z"
      byReason: the leader's command of release r2 does not serve
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-04T03:47:18.600578Z"
      from: n2-released
      holder: n1-released
      leaderless: 23ms
      node: n1
      reason: Requested
      sentence: requested (the leader's command of release r2 does not serve)
      strategy: OldestEmulationVersion
      token: "556"
      version: 1.2.0
    - acquired: "2027-01-04T03:45:26.130649Z"
      byReason: trial of release r2
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-04T03:45:38.621871Z"
      from: n1-released
      holder: n2-released
      leaderless: 34ms
      node: n2
      reason: Requested
      sentence: requested (trial of release r2)
      strategy: OldestEmulationVersion
      token: "476"
      version: 1.2.0
    - acquired: "2027-01-04T03:45:05.573130Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-04T03:45:26.130649Z"
      holder: n1-released
      leaderless: 13ms
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "264"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-04T03:45:20Z"
    generation: 1
    name: sidecar
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: sidecar
      uid: 772ed9ee-8978-4772-979f-ea813f4e09a9
    resourceVersion: "401"
    uid: cbcae54f-20cc-4c72-a01c-790b79457764
  status:
    leader: sidecar-1_0040951c-dda0-4575-831e-75ed9d7300c9
    since: "2027-01-04T03:45:10.387098Z"
    terms:
    - acquired: "2027-01-04T03:45:10.387098Z"
      holder: sidecar-1_0040951c-dda0-4575-831e-75ed9d7300c9
      leaderless: 0s
      leaderlessEstimated: true
      node: default-n1
      pod: sidecar-1
      reason: Acquired
      strategy: OldestEmulationVersion
      version: 1.0.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-04T03:45:21Z"
    generation: 1
    name: versioned
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: versioned
      uid: 3eeddbc7-3ccf-400f-82a7-0ad821cf12be
    resourceVersion: "416"
    uid: 45c5f16a-175d-4907-9900-171827412011
  status:
    leader: versioned-1_520ba6bd-e013-4c08-a6ef-449bdde194da
    since: "2027-01-04T03:45:11.440858Z"
    terms:
    - acquired: "2027-01-04T03:45:11.440858Z"
      holder: versioned-1_520ba6bd-e013-4c08-a6ef-449bdde194da
      leaderless: 0s
      leaderlessEstimated: true
      node: default-n1
      pod: versioned-1
      reason: Acquired
      strategy: lease-coordinator.dev/Rollout
      version: 1.0.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-04T03:45:17Z"
    generation: 1
    name: vip
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: vip
      uid: 4100f4ba-fba8-4a80-af39-e19d67724a6d
    resourceVersion: "376"
    uid: ea850727-3c3e-412c-bc9e-575262501b34
  status:
    leader: vip-1_2a51e92f-cec3-4eed-ac78-5309076887bc
    since: "2027-01-04T03:45:07.944106Z"
    terms:
    - acquired: "2027-01-04T03:45:07.944106Z"
      holder: vip-1_2a51e92f-cec3-4eed-ac78-5309076887bc
      leaderless: 0s
      leaderlessEstimated: true
      node: default-n1
      pod: vip-1
      reason: Acquired
      strategy: OldestEmulationVersion
      version: 1.0.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2027-01-04T03:45:18Z"
    generation: 1
    name: absent
    namespace: default
    resourceVersion: "661"
    uid: e309948e-1402-4a39-8377-b77a4cf5885d
  spec:
    ignoreCordons: true
    leases:
    - absent
    pods:
      selector:
        matchLabels:
          app: absent
    strategy: OldestMinorVersion
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T03:45:18Z"
      message: Lease absent is coordinated by strategy lease-coordinator.dev/OldestMinorVersion.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-04T03:45:55Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: absent-3
    leases:
    - fastFailover: true
      leader: absent-3
      name: absent
      node: default-n3
      pod: absent-3
      reason: Coordinated
      standbys: 1
      strategy: lease-coordinator.dev/OldestMinorVersion
      version: 1.0.0
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2027-01-04T03:45:16Z"
    generation: 1
    name: op
    namespace: default
    resourceVersion: "736"
    uid: c8863041-5167-414c-bffe-0bd6e1967331
  spec:
    ignoreCordons: true
    leases:
    - op
    pods:
      selector:
        matchLabels:
          app: op
    strategy: OldestEmulationVersion
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T03:45:16Z"
      message: Lease op is coordinated by strategy OldestEmulationVersion.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-04T03:45:56Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: op-1
    leases:
    - fastFailover: true
      leader: op-1
      name: op
      node: default-n1
      pod: op-1
      reason: Coordinated
      standbys: 0
      strategy: OldestEmulationVersion
      version: 1.0.0
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2027-01-04T03:45:19Z"
    generation: 1
    name: sidecar
    namespace: default
    resourceVersion: "406"
    uid: ff50f270-7101-4627-8ffb-d353f3f6fa5e
  spec:
    ignoreCordons: true
    leases:
    - sidecar
    pods:
      container: operator
      selector:
        matchLabels:
          app: sidecar
    strategy: OldestEmulationVersion
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T03:45:20Z"
      message: Lease sidecar is coordinated by strategy OldestEmulationVersion.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-04T03:45:20Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: sidecar-1
    leases:
    - fastFailover: true
      leader: sidecar-1
      name: sidecar
      node: default-n1
      pod: sidecar-1
      reason: Coordinated
      standbys: 1
      strategy: OldestEmulationVersion
      version: 1.0.0
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2027-01-04T03:45:21Z"
    generation: 1
    name: versioned
    namespace: default
    resourceVersion: "420"
    uid: b8d60ccd-a5da-4fdc-aeb8-8427ac67adf2
  spec:
    ignoreCordons: true
    leases:
    - versioned
    pods:
      selector:
        matchLabels:
          app: versioned
    strategy: Rollout
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T03:45:21Z"
      message: Lease versioned is coordinated by strategy lease-coordinator.dev/Rollout.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-04T03:45:21Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: versioned-1
    leases:
    - fastFailover: true
      leader: versioned-1
      name: versioned
      node: default-n1
      pod: versioned-1
      reason: Coordinated
      standbys: 1
      strategy: lease-coordinator.dev/Rollout
      version: 1.0.0
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2027-01-04T03:45:17Z"
    generation: 2
    name: vip
    namespace: default
    resourceVersion: "735"
    uid: d0455797-1b55-4116-83af-ae103090888c
  spec:
    fastFailover: false
    followAnnouncedStops: true
    ignoreCordons: true
    leases:
    - vip
    pods:
      selector:
        matchLabels:
          app: vip
    strategy: OldestEmulationVersion
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T03:45:17Z"
      message: 'Lease vip: It is coordinated. spec.followAnnouncedStops has no effect:
        the coordinator runs without --drain-on-apiserver-shutdown, and the coordinator
        sees no guard Pod.'
      observedGeneration: 2
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-04T03:45:17Z"
      message: Every lease has a leader.
      observedGeneration: 2
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: vip-1
    leases:
    - announcedStopsMessage: 'spec.followAnnouncedStops has no effect: the coordinator
        runs without --drain-on-apiserver-shutdown, and the coordinator sees no guard
        Pod.'
      fastFailover: false
      fastFailoverMessage: 'No proof of death: the LeasePolicy turns fast failover
        off with spec.fastFailover.'
      fastFailoverReason: DisabledByPolicy
      leader: vip-1
      message: 'It is coordinated. spec.followAnnouncedStops has no effect: the coordinator
        runs without --drain-on-apiserver-shutdown, and the coordinator sees no guard
        Pod.'
      name: vip
      node: default-n1
      pod: vip-1
      reason: Coordinated
      standbys: 0
      strategy: OldestEmulationVersion
      version: 1.0.0
    observedGeneration: 2
    readyLeases: 1/1
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T03:45:08Z"
    generation: 1
    labels:
      app: absent
      pod-template-hash: 5d7f
    name: absent-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: absent-5d7f
      uid: 17ca9c83-7f0c-4fe0-8624-50688a0eb6f4
    resourceVersion: "628"
    uid: 9e763e58-dbb8-4546-a277-d852460db68c
  spec:
    containers:
    - image: op:v1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: default-n1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:50Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:50Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-30020r
      image: op:v1.0.0
      imageID: x
      lastState:
        terminated:
          containerID: containerd://main-30020
          exitCode: 1
          finishedAt: "2027-01-04T03:45:49Z"
          reason: Error
          startedAt: "2027-01-04T03:45:09Z"
      name: main
      ready: true
      restartCount: 1
      state:
        running:
          startedAt: "2027-01-04T03:45:50Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T03:45:09Z"
    generation: 1
    labels:
      app: absent
      pod-template-hash: 5d7f
    name: absent-2
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: absent-5d7f
      uid: 17ca9c83-7f0c-4fe0-8624-50688a0eb6f4
    resourceVersion: "308"
    uid: b16b9019-1b1f-42eb-90b2-9db8f00e41c3
  spec:
    containers:
    - image: op:v1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: default-n2
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:09Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:09Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-14146
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T03:45:09Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T03:45:09Z"
    generation: 1
    labels:
      app: absent
      pod-template-hash: 5d7f
    name: absent-3
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: absent-5d7f
      uid: 17ca9c83-7f0c-4fe0-8624-50688a0eb6f4
    resourceVersion: "310"
    uid: b6eaf4c0-2afd-4fe0-a294-8845fa076212
  spec:
    containers:
    - image: op:v1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: default-n3
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:09Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:09Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-23822
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T03:45:09Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T03:45:06Z"
    generation: 1
    labels:
      app: op
      pod-template-hash: 5d7f
    name: op-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: op-5d7f
      uid: 7569d608-a256-4a12-83bd-ad4a4125c601
    resourceVersion: "665"
    uid: 009e0588-becd-4b51-986e-b8c669f73ca4
  spec:
    containers:
    - image: op:v1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: default-n1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:56Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:56Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-8599r
      image: op:v1.0.0
      imageID: x
      lastState:
        terminated:
          containerID: containerd://main-8599
          exitCode: 137
          finishedAt: "2027-01-04T03:45:55Z"
          reason: Error
          startedAt: "2027-01-04T03:45:06Z"
      name: main
      ready: true
      restartCount: 1
      state:
        running:
          startedAt: "2027-01-04T03:45:56Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T03:45:07Z"
    generation: 1
    labels:
      app: op
      pod-template-hash: 5d7f
    name: op-2
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: op-5d7f
      uid: 7569d608-a256-4a12-83bd-ad4a4125c601
    resourceVersion: "285"
    uid: 7c9f579e-f959-4add-ae4c-54f7545a7c47
  spec:
    containers:
    - image: op:v1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: default-n2
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:07Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:07Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-11561
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T03:45:07Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T03:45:10Z"
    generation: 1
    labels:
      app: sidecar
      pod-template-hash: 5d7f
    name: sidecar-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: sidecar-5d7f
      uid: 9b176bdd-4619-4685-952a-e8cb7da25a6b
    resourceVersion: "316"
    uid: e00268a3-1864-4a37-8719-5f9309877622
  spec:
    containers:
    - args:
      - --leader-election-id=sidecar
      command:
      - /manager
      image: op:v1.0.0
      imagePullPolicy: IfNotPresent
      name: operator
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    - image: fluent-bit:4.0.0
      imagePullPolicy: IfNotPresent
      name: logs
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: default-n1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:10Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:10Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://operator-20198
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: operator
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T03:45:10Z"
    - containerID: containerd://logs-20198
      image: fluent-bit:4.0.0
      imageID: x
      lastState: {}
      name: logs
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T03:45:10Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T03:45:10Z"
    generation: 1
    labels:
      app: sidecar
      pod-template-hash: 5d7f
    name: sidecar-3
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: sidecar-5d7f
      uid: 9b176bdd-4619-4685-952a-e8cb7da25a6b
    resourceVersion: "321"
    uid: 836f9e9f-6bfc-4d27-9345-82693f355b73
  spec:
    containers:
    - args:
      - --leader-election-id=sidecar
      command:
      - /manager
      image: op:v1.0.0
      imagePullPolicy: IfNotPresent
      name: operator
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    - image: fluent-bit:4.0.0
      imagePullPolicy: IfNotPresent
      name: logs
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: default-n3
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:10Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:10Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://operator-29036
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: operator
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T03:45:10Z"
    - containerID: containerd://logs-29036
      image: fluent-bit:4.0.0
      imageID: x
      lastState: {}
      name: logs
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T03:45:10Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T03:45:11Z"
    generation: 1
    labels:
      app: versioned
      pod-template-hash: 5d7f
      version: v1
    name: versioned-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: versioned-v1-5d7f
      uid: 41ea8906-215f-46d9-b2fa-759cd78c14cf
    resourceVersion: "329"
    uid: 2db3f8a0-e20d-44a6-9b3b-edb6ae8b05c1
  spec:
    containers:
    - image: op:v1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: default-n1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:11Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:11Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-16552
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T03:45:11Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T03:45:11Z"
    generation: 1
    labels:
      app: versioned
      pod-template-hash: 5d7f
      version: v1
    name: versioned-3
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: versioned-v1-5d7f
      uid: 41ea8906-215f-46d9-b2fa-759cd78c14cf
    resourceVersion: "334"
    uid: a66460fc-b654-4841-b700-c31e0dcee7fe
  spec:
    containers:
    - image: op:v1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: default-n3
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:11Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:11Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-25949
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T03:45:11Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T03:45:07Z"
    generation: 1
    labels:
      app: vip
      pod-template-hash: 5d7f
    name: vip-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: vip-5d7f
      uid: 9ebfc5bb-da68-44b2-91df-db8a899ff6de
    resourceVersion: "290"
    uid: 15bcc57a-3eac-45a0-b29f-105dd0756a69
  spec:
    containers:
    - image: op:v1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: default-n1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:07Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:07Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-15913
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T03:45:07Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T03:45:08Z"
    generation: 1
    labels:
      app: vip
      pod-template-hash: 5d7f
    name: vip-2
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: vip-5d7f
      uid: 9ebfc5bb-da68-44b2-91df-db8a899ff6de
    resourceVersion: "295"
    uid: 861af48a-e91b-4404-a668-7b77338efb24
  spec:
    containers:
    - image: op:v1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: default-n2
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:08Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T03:45:08Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-18275
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T03:45:08Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2027-01-04T03:45:04Z"
    name: default-n1
    resourceVersion: "236"
    uid: 9082c07d-cb55-4f2d-83c3-624f84a94bc5
  spec:
    taints:
    - effect: NoSchedule
      key: node.kubernetes.io/not-ready
  status:
    conditions:
    - lastHeartbeatTime: null
      lastTransitionTime: null
      status: "True"
      type: Ready
    daemonEndpoints:
      kubeletEndpoint:
        Port: 0
    nodeInfo:
      architecture: ""
      bootID: ""
      containerRuntimeVersion: ""
      kernelVersion: ""
      kubeProxyVersion: ""
      kubeletVersion: ""
      machineID: ""
      operatingSystem: ""
      osImage: ""
      systemUUID: ""
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2027-01-04T03:45:04Z"
    name: default-n2
    resourceVersion: "727"
    uid: 20b233e3-c20d-4565-a04c-885620859fef
  spec:
    taints:
    - effect: NoSchedule
      key: node.kubernetes.io/not-ready
  status:
    conditions:
    - lastHeartbeatTime: null
      lastTransitionTime: null
      status: Unknown
      type: Ready
    daemonEndpoints:
      kubeletEndpoint:
        Port: 0
    nodeInfo:
      architecture: ""
      bootID: ""
      containerRuntimeVersion: ""
      kernelVersion: ""
      kubeProxyVersion: ""
      kubeletVersion: ""
      machineID: ""
      operatingSystem: ""
      osImage: ""
      systemUUID: ""
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2027-01-04T03:45:04Z"
    name: default-n3
    resourceVersion: "241"
    uid: e8348519-242f-4db4-baca-908e25be4d2d
  spec:
    taints:
    - effect: NoSchedule
      key: node.kubernetes.io/not-ready
  status:
    conditions:
    - lastHeartbeatTime: null
      lastTransitionTime: null
      status: "True"
      type: Ready
    daemonEndpoints:
      kubeletEndpoint:
        Port: 0
    nodeInfo:
      architecture: ""
      bootID: ""
      containerRuntimeVersion: ""
      kernelVersion: ""
      kubeProxyVersion: ""
      kubeletVersion: ""
      machineID: ""
      operatingSystem: ""
      osImage: ""
      systemUUID: ""
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2027-01-04T03:45:04Z"
    name: n1
    resourceVersion: "242"
    uid: 8a8158cb-8ade-49d0-a9bb-c8c22c6c42ee
  spec:
    taints:
    - effect: NoSchedule
      key: node.kubernetes.io/not-ready
  status:
    conditions:
    - lastHeartbeatTime: null
      lastTransitionTime: null
      status: "True"
      type: Ready
    daemonEndpoints:
      kubeletEndpoint:
        Port: 0
    nodeInfo:
      architecture: ""
      bootID: ""
      containerRuntimeVersion: ""
      kernelVersion: ""
      kubeProxyVersion: ""
      kubeletVersion: ""
      machineID: ""
      operatingSystem: ""
      osImage: ""
      systemUUID: ""
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2027-01-04T03:45:04Z"
    name: n2
    resourceVersion: "243"
    uid: fef41281-593d-4ca5-9f76-cfb76aed29d3
  spec:
    taints:
    - effect: NoSchedule
      key: node.kubernetes.io/not-ready
  status:
    conditions:
    - lastHeartbeatTime: null
      lastTransitionTime: null
      status: "True"
      type: Ready
    daemonEndpoints:
      kubeletEndpoint:
        Port: 0
    nodeInfo:
      architecture: ""
      bootID: ""
      containerRuntimeVersion: ""
      kernelVersion: ""
      kubeProxyVersion: ""
      kubeletVersion: ""
      machineID: ""
      operatingSystem: ""
      osImage: ""
      systemUUID: ""
kind: List
metadata:
  resourceVersion: ""
