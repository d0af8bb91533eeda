apiVersion: v1
items:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T15:49:06Z","until":"2027-01-04T16:49:06Z","reason":"a
        new disk"}'
      lease-coordinator.dev/last-change: '{"from":"absent-1_171b8076-9061-4b69-ad02-2ab78a3a3977","why":"TermEnded","when":"2027-01-04T15:49:23Z","term":2,"leaderless":"6.235s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"absent-2","host":"default-n2","version":"1.0.0/1.0.0","at":"2027-01-04T15:49:24Z","count":1,"cause":"notTakenUp","streak":1}],"absences":[{"pod":"absent-2","started":"2027-01-04T15:48:57Z","at":"2027-01-04T15:49:24Z"}]}'
      lease-coordinator.dev/selector: app=absent
      lease-coordinator.dev/strategy: lease-coordinator.dev/OldestMinorVersion
      lease-coordinator.dev/successors: absent-1,absent-2,absent-3
    creationTimestamp: "2027-01-04T15:48:57Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: absent
    namespace: default
    resourceVersion: "845"
    uid: 6a1e5412-dbeb-4640-bf9e-aa2796146c61
  spec:
    acquireTime: "2027-01-04T15:49:23.479868Z"
    holderIdentity: absent-3_8e030122-d1a2-4711-94a8-0667f44ed4ff
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-04T15:50:07.616558Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T15:49:06Z","until":"2027-01-04T16:49:06Z","reason":"a
        new disk"}'
      lease-coordinator.dev/fencing-token: "550"
      lease-coordinator.dev/last-change: '{"from":"n1-crashed","why":"Expired","when":"2027-01-04T15:49:20Z","leaderless":"15.001s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n1-crashed","host":"n1","version":"1.2.0/1.2.0","at":"2027-01-04T15:49:21Z","count":1,"streak":1}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-04T15:48:51Z"
    name: crashed
    namespace: default
    resourceVersion: "837"
    uid: 08e9473e-671a-49cb-a72e-d6f065c2ca31
  spec:
    acquireTime: "2027-01-04T15:49:20.666702Z"
    holderIdentity: n2-crashed
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2027-01-04T15:50:06.685030Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T15:49:06Z","until":"2027-01-04T16:49:06Z","reason":"a
        new disk"}'
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2027-01-04T15:48:58Z","term":1,"estimated":true}'
      lease-coordinator.dev/selector: app=disputed
      lease-coordinator.dev/selector-container: extender
      lease-coordinator.dev/strategy: lease-coordinator.dev/Rollout
      lease-coordinator.dev/successors: disputed-a,disputed-b
    creationTimestamp: "2027-01-04T15:48:58Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: disputed
    namespace: default
    resourceVersion: "838"
    uid: c3c40749-fb0a-4a05-9238-a70e5c88b049
  spec:
    acquireTime: "2027-01-04T15:48:58.503970Z"
    holderIdentity: disputed-a_de65010a-a950-4df8-bd99-fdf3cc0bd27b
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2027-01-04T15:50:06.685274Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T15:49:06Z","until":"2027-01-04T16:49:06Z","reason":"a
        new disk"}'
      lease-coordinator.dev/fencing-token: "449"
      lease-coordinator.dev/last-change: '{"from":"n1-drained","why":"Requested","by":"admin","when":"2027-01-04T15:49:06Z"}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-04T15:48:51Z"
    name: drained
    namespace: default
    resourceVersion: "840"
    uid: cf9c8cf3-5436-4611-a98d-98e2b099c1a6
  spec:
    acquireTime: "2027-01-04T15:49:06.788289Z"
    holderIdentity: n2-drained
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2027-01-04T15:50:06.810819Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T15:49:06Z","until":"2027-01-04T16:49:06Z","reason":"a
        new disk"}'
      lease-coordinator.dev/last-change: '{"from":"op-1_6d4cc2f5-eb8c-486e-938c-54b74cb7fc7b","why":"HolderExited","when":"2027-01-04T15:49:24Z","term":2,"leaderless":"2.523s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"op-1","host":"default-n1","version":"1.0.0/1.0.0","at":"2027-01-04T15:49:25Z","count":1,"streak":1}]}'
      lease-coordinator.dev/selector: app=op
      lease-coordinator.dev/strategy: OldestEmulationVersion
      lease-coordinator.dev/successors: op-1,op-2
    creationTimestamp: "2027-01-04T15:48:56Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: op
    namespace: default
    resourceVersion: "839"
    uid: 7139b952-18bd-4041-8bcd-e9ddd104d823
  spec:
    acquireTime: "2027-01-04T15:49:24.670515Z"
    holderIdentity: op-1_84d3004a-7068-459c-9f3f-f089a1a85252
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-04T15:50:06.790230Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T15:49:06Z","until":"2027-01-04T16:49:06Z","reason":"a
        new disk"}'
      lease-coordinator.dev/fencing-token: "252"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2027-01-04T15:48:51Z","leaderless":"1ms"}'
      lease-coordinator.dev/paused: "true"
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-04T15:48:51Z"
    name: paused
    namespace: default
    resourceVersion: "846"
    uid: 0c801699-d914-45c0-95ca-64d048a6ed61
  spec:
    acquireTime: "2027-01-04T15:48:51.624640Z"
    holderIdentity: n1-paused
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-04T15:50:07.677917Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T15:49:06Z","until":"2027-01-04T16:49:06Z","reason":"a
        new disk"}'
      lease-coordinator.dev/fencing-token: "575"
      lease-coordinator.dev/handoff-allow-skew: "true"
      lease-coordinator.dev/handoff-hold-until: "2027-01-04T15:54:23Z"
      lease-coordinator.dev/last-change: '{"from":"n2-released","why":"Requested","when":"2027-01-04T15:49:23Z"}'
      lease-coordinator.dev/releases: '{"passed":"r1","trials":[{"release":"r2","attempts":1,"at":"2027-01-04T15:49:21.043Z"}],"releases":[{"release":"r1","state":"Passed","worked":true,"trusted":true,"failedPods":["2ad64e35"],"runs":[{"holder":"n1-released","pod":"2ad64e35","since":"2027-01-04T15:49:23.365Z"}]},{"release":"r2","state":"Failed","failedPods":["2ad64e35"],"failures":1,"failure":{"cause":"NotReady","at":"2027-01-04T15:49:21.043Z","seconds":12,"pauseSeconds":120}}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-04T15:48:51Z"
    name: released
    namespace: default
    resourceVersion: "843"
    uid: 8d878806-b35f-4f20-a500-7e44df447d8c
  spec:
    acquireTime: "2027-01-04T15:49:23.347781Z"
    holderIdentity: n1-released
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: "2027-01-04T15:50:07.365290Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T15:49:06Z","until":"2027-01-04T16:49:06Z","reason":"a
        new disk"}'
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2027-01-04T15:48:57Z","term":1,"estimated":true}'
      lease-coordinator.dev/selector: app=sidecar
      lease-coordinator.dev/selector-container: operator
      lease-coordinator.dev/strategy: OldestEmulationVersion
      lease-coordinator.dev/successors: sidecar-a,sidecar-b
    creationTimestamp: "2027-01-04T15:48:57Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: sidecar
    namespace: default
    resourceVersion: "847"
    uid: 951a51c0-6bae-4273-98a6-873a8681ed64
  spec:
    acquireTime: "2027-01-04T15:48:57.989903Z"
    holderIdentity: sidecar-a_175480ac-50fc-48eb-a74a-8fc940478c89
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2027-01-04T15:50:08.173927Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T15:49:06Z","until":"2027-01-04T16:49:06Z","reason":"a
        new disk"}'
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2027-01-04T15:48:58Z","term":1,"estimated":true}'
      lease-coordinator.dev/selector: app=versioned,version=v1
      lease-coordinator.dev/strategy: lease-coordinator.dev/Rollout
      lease-coordinator.dev/successors: versioned-1,versioned-3
    creationTimestamp: "2027-01-04T15:48:58Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: versioned
    namespace: default
    resourceVersion: "842"
    uid: 64dac4e0-708c-43ec-9cb1-e6ae28a0ff71
  spec:
    acquireTime: "2027-01-04T15:48:58.975708Z"
    holderIdentity: versioned-1_d807a04f-b686-437e-921b-1297aa090daa
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2027-01-04T15:50:07.169505Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-04T15:49:06Z","until":"2027-01-04T16:49:06Z","reason":"a
        new disk"}'
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2027-01-04T15:48:56Z","term":1,"estimated":true}'
      lease-coordinator.dev/selector: app=vip
      lease-coordinator.dev/strategy: OldestEmulationVersion
      lease-coordinator.dev/successors: vip-1,vip-2
    creationTimestamp: "2027-01-04T15:48:56Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: vip
    namespace: default
    resourceVersion: "841"
    uid: 8b2cb222-bb27-4b16-a009-f1a91968387c
  spec:
    acquireTime: "2027-01-04T15:48:56.649516Z"
    holderIdentity: vip-1_fd3084ff-6cfc-4b8f-b69e-8776ebf51f28
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2027-01-04T15:50:06.855277Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-04T15:48:46Z"
    labels:
      apiserver.kubernetes.io/identity: kube-apiserver
      kubernetes.io/hostname: vm
    name: apiserver-wlv32tlttr4jl3gtroqexyxapa
    namespace: kube-system
    resourceVersion: "848"
    uid: 63ace8a7-8b3c-4559-a195-059c65993e72
  spec:
    holderIdentity: apiserver-wlv32tlttr4jl3gtroqexyxapa_f42cd1fd-0eec-4aa1-8083-80de8893508c
    leaseDurationSeconds: 3600
    renewTime: "2027-01-04T15:50:08.567006Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/settings: '{"holder":"lease-coordinator_vm_204f3650-e8d2-4f33-a282-7efbef9037ac","configuration":{"leaderElection":{"resourceNamespace":"lease-coordinator-system","resourceName":"lease-coordinator"},"inTree":"yield","election":{"electionDuration":"5s","candidateTTL":"30m0s"},"strategies":["*"],"watchPods":true,"cordonTaints":["karpenter.sh/disrupted","karpenter.sh/disruption","ToBeDeletedByClusterAutoscaler"]}}'
    creationTimestamp: "2027-01-04T15:48:51Z"
    name: lease-coordinator
    namespace: lease-coordinator-system
    resourceVersion: "844"
    uid: f5b58c1d-2fa0-4e94-b8ac-1510d23057a6
  spec:
    acquireTime: "2027-01-04T15:48:51.183456Z"
    holderIdentity: lease-coordinator_vm_204f3650-e8d2-4f33-a282-7efbef9037ac
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2027-01-04T15:50:07.392533Z"
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 3b5fe961-5412-4ae6-a0d8-0360f6e8e7d2
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-04T15:48:51Z"
    generation: 2
    labels:
      kubernetes.io/hostname: n1
    name: n1-crashed
    namespace: default
    resourceVersion: "518"
    uid: c60760b0-902f-4850-a2ba-aa05dcefaf59
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: crashed
    pingTime: "2027-01-04T15:49:15.654320Z"
    renewTime: "2027-01-04T15:48:51.616143Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 36fdc4f6-b7e2-43e6-bb80-dc981966a265
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-04T15:48:51Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n1
    name: n1-drained
    namespace: default
    resourceVersion: "453"
    uid: aed79150-a18e-4fb6-b41f-cf1db0063281
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: drained
    pingTime: "2027-01-04T15:49:06.781295Z"
    renewTime: "2027-01-04T15:49:06.807500Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: f50052b0-da1e-40fd-abd7-22cfc3bc91a5
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-04T15:48:51Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n1
    name: n1-paused
    namespace: default
    resourceVersion: "245"
    uid: 96966ce8-b498-4741-aa39-0cc9d2e88abc
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: paused
    renewTime: "2027-01-04T15:48:51.611480Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 8c144dbe-641d-4622-9cd8-dbf20afa11df
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-04T15:48:51Z"
    generation: 5
    labels:
      kubernetes.io/hostname: n1
    name: n1-released
    namespace: default
    resourceVersion: "573"
    uid: 5e94ead9-69b9-41f3-8543-cc0f33cc0b7f
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: released
    pingTime: "2027-01-04T15:49:23.314113Z"
    renewTime: "2027-01-04T15:49:23.329796Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 4ec75990-ec69-429e-9251-3057b269894a
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-04T15:48:55Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n2
    name: n2-crashed
    namespace: default
    resourceVersion: "520"
    uid: eccb400c-9d34-417a-8bdb-3398cf934399
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: crashed
    pingTime: "2027-01-04T15:49:15.663190Z"
    renewTime: "2027-01-04T15:49:15.676774Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 6fa612a8-5d13-404b-9a70-dfa0af327963
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-04T15:48:55Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n2
    name: n2-drained
    namespace: default
    resourceVersion: "447"
    uid: c66d3a71-5949-4612-b7e5-47687073a717
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: drained
    pingTime: "2027-01-04T15:49:06.743576Z"
    renewTime: "2027-01-04T15:49:06.772630Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 2f3c9bd3-78eb-46cb-8659-f07ac15bd1be
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-04T15:48:55Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n2
    name: n2-paused
    namespace: default
    resourceVersion: "282"
    uid: 81f4ec1b-6d6a-4a5d-be70-7a424950dcdf
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: paused
    renewTime: "2027-01-04T15:48:55.903994Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-04T15:49:05Z"
    generation: 3
    name: absent
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: absent
      uid: 6a1e5412-dbeb-4640-bf9e-aa2796146c61
    resourceVersion: "585"
    uid: 53bc18d0-36a7-4c4a-abb6-13af4420d7d9
  status:
    leader: absent-3_8e030122-d1a2-4711-94a8-0667f44ed4ff
    since: "2027-01-04T15:49:23.479868Z"
    terms:
    - acquired: "2027-01-04T15:49:23.479868Z"
      from: absent-1_171b8076-9061-4b69-ad02-2ab78a3a3977
      holder: absent-3_8e030122-d1a2-4711-94a8-0667f44ed4ff
      leaderless: 6.235s
      leaderlessEstimated: true
      node: default-n3
      pod: absent-3
      reason: TermEnded
      strategy: lease-coordinator.dev/OldestMinorVersion
      version: 1.0.0
    - acquired: "2027-01-04T15:48:57.231847Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-04T15:49:17.343183Z"
      holder: absent-1_171b8076-9061-4b69-ad02-2ab78a3a3977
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
    creationTimestamp: "2027-01-04T15:48:51Z"
    generation: 2
    name: crashed
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: crashed
      uid: 08e9473e-671a-49cb-a72e-d6f065c2ca31
    resourceVersion: "552"
    uid: 234ecb65-de6c-4d82-84ea-a77f7485d0a2
  status:
    leader: n2-crashed
    since: "2027-01-04T15:49:20.666702Z"
    terms:
    - acquired: "2027-01-04T15:49:20.666702Z"
      from: n1-crashed
      holder: n2-crashed
      leaderless: 15.007s
      leaderlessEstimated: true
      node: n2
      reason: Expired
      sentence: the claim of n1-crashed has expired
      strategy: OldestEmulationVersion
      token: "550"
      version: 1.2.0
    - acquired: "2027-01-04T15:48:51.628482Z"
      endMessage: 'it stopped renewing while other leaders went on; the cause is unknown:
        check its Pod''s log, its credentials and roles, its CPU, and API Priority
        and Fairness (see config/flow-control); the failover waited for the Lease
        to expire, since the holder does not name its Pod'
      endReason: StoppedRenewing
      ended: "2027-01-04T15:49:05.665702Z"
      holder: n1-crashed
      leaderless: 0s
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "254"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-04T15:48:59Z"
    generation: 1
    name: disputed
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: disputed
      uid: c3c40749-fb0a-4a05-9238-a70e5c88b049
    resourceVersion: "342"
    uid: 455f03a7-ab53-4fe9-b34a-02585fd227c0
  status:
    leader: disputed-a_de65010a-a950-4df8-bd99-fdf3cc0bd27b
    since: "2027-01-04T15:48:58.503970Z"
    terms:
    - acquired: "2027-01-04T15:48:58.503970Z"
      holder: disputed-a_de65010a-a950-4df8-bd99-fdf3cc0bd27b
      leaderless: 0s
      leaderlessEstimated: true
      node: default-n1
      pod: disputed-a
      reason: Acquired
      strategy: lease-coordinator.dev/Rollout
      version: 2.10.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-04T15:48:51Z"
    generation: 2
    name: drained
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: drained
      uid: cf9c8cf3-5436-4611-a98d-98e2b099c1a6
    resourceVersion: "454"
    uid: 7dd09978-b321-4731-872f-e4ab5cd5cf4f
  status:
    leader: n2-drained
    since: "2027-01-04T15:49:06.788289Z"
    terms:
    - acquired: "2027-01-04T15:49:06.788289Z"
      by: admin
      byReason: a new disk
      from: n1-drained
      holder: n2-drained
      leaderless: 7ms
      node: n2
      reason: Requested
      sentence: requested by admin (a new disk)
      strategy: OldestEmulationVersion
      token: "449"
      version: 1.2.0
    - acquired: "2027-01-04T15:48:51.624043Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-04T15:49:06.788289Z"
      holder: n1-drained
      leaderless: 14ms
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "249"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-04T15:49:02Z"
    generation: 2
    name: op
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: op
      uid: 7139b952-18bd-4041-8bcd-e9ddd104d823
    resourceVersion: "601"
    uid: 6005d449-80b0-4202-9ced-174965802d7b
  status:
    leader: op-1_84d3004a-7068-459c-9f3f-f089a1a85252
    since: "2027-01-04T15:49:24.670515Z"
    terms:
    - acquired: "2027-01-04T15:49:24.670515Z"
      from: op-1_6d4cc2f5-eb8c-486e-938c-54b74cb7fc7b
      holder: op-1_84d3004a-7068-459c-9f3f-f089a1a85252
      leaderless: 2.523s
      leaderlessEstimated: true
      node: default-n1
      pod: op-1
      reason: HolderExited
      strategy: OldestEmulationVersion
      version: 1.0.0
    - acquired: "2027-01-04T15:48:56.080614Z"
      endMessage: container main exited with code 137
      endReason: Exited
      ended: "2027-01-04T15:49:22.147515Z"
      holder: op-1_6d4cc2f5-eb8c-486e-938c-54b74cb7fc7b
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
    creationTimestamp: "2027-01-04T15:48:51Z"
    generation: 1
    name: paused
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: paused
      uid: 0c801699-d914-45c0-95ca-64d048a6ed61
    resourceVersion: "257"
    uid: 923115b3-1ea1-4bc8-884d-77e6ff7bd367
  status:
    leader: n1-paused
    since: "2027-01-04T15:48:51.624640Z"
    terms:
    - acquired: "2027-01-04T15:48:51.624640Z"
      holder: n1-paused
      leaderless: 17ms
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "252"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-04T15:48:51Z"
    generation: 3
    name: released
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: released
      uid: 8d878806-b35f-4f20-a500-7e44df447d8c
    resourceVersion: "577"
    uid: 5faec7f6-358a-42de-b07e-a36f8b869ce6
  status:
    leader: n1-released
    since: "2027-01-04T15:49:23.347781Z"
    terms:
    - acquired: "2027-01-04T15:49:23.347781Z"
      byReason: the leader's command of release r2 does not serve
      from: n2-released
      holder: n1-released
      leaderless: 6ms
      node: n1
      reason: Requested
      sentence: requested (the leader's command of release r2 does not serve)
      strategy: OldestEmulationVersion
      token: "575"
      version: 1.2.0
    - acquired: "2027-01-04T15:49:09.025376Z"
      byReason: trial of release r2
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-04T15:49:23.347781Z"
      from: n1-released
      holder: n2-released
      leaderless: 10ms
      node: n2
      reason: Requested
      sentence: requested (trial of release r2)
      strategy: OldestEmulationVersion
      token: "481"
      version: 1.2.0
    - acquired: "2027-01-04T15:48:51.896708Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-04T15:49:09.025376Z"
      holder: n1-released
      leaderless: 4ms
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "264"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-04T15:49:04Z"
    generation: 1
    name: sidecar
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: sidecar
      uid: 951a51c0-6bae-4273-98a6-873a8681ed64
    resourceVersion: "396"
    uid: 60d4b507-81a8-4af3-a0e6-a81d408aca22
  status:
    leader: sidecar-a_175480ac-50fc-48eb-a74a-8fc940478c89
    since: "2027-01-04T15:48:57.989903Z"
    terms:
    - acquired: "2027-01-04T15:48:57.989903Z"
      holder: sidecar-a_175480ac-50fc-48eb-a74a-8fc940478c89
      leaderless: 0s
      leaderlessEstimated: true
      node: default-n1
      pod: sidecar-a
      reason: Acquired
      strategy: OldestEmulationVersion
      version: 1.0.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-04T15:49:06Z"
    generation: 1
    name: versioned
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: versioned
      uid: 64dac4e0-708c-43ec-9cb1-e6ae28a0ff71
    resourceVersion: "419"
    uid: fe31d40f-e158-4197-b685-3d7c5a864540
  status:
    leader: versioned-1_d807a04f-b686-437e-921b-1297aa090daa
    since: "2027-01-04T15:48:58.975708Z"
    terms:
    - acquired: "2027-01-04T15:48:58.975708Z"
      holder: versioned-1_d807a04f-b686-437e-921b-1297aa090daa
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
    creationTimestamp: "2027-01-04T15:49:03Z"
    generation: 1
    name: vip
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: vip
      uid: 8b2cb222-bb27-4b16-a009-f1a91968387c
    resourceVersion: "383"
    uid: 6a391392-324b-4dd7-bc60-3460a8426df3
  status:
    leader: vip-1_fd3084ff-6cfc-4b8f-b69e-8776ebf51f28
    since: "2027-01-04T15:48:56.649516Z"
    terms:
    - acquired: "2027-01-04T15:48:56.649516Z"
      holder: vip-1_fd3084ff-6cfc-4b8f-b69e-8776ebf51f28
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
    creationTimestamp: "2027-01-04T15:49:04Z"
    generation: 1
    name: absent
    namespace: default
    resourceVersion: "592"
    uid: 03c3cae7-8047-4cb7-ae9e-b3528c583fc7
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
    - lastTransitionTime: "2027-01-04T15:49:05Z"
      message: Lease absent is coordinated by strategy lease-coordinator.dev/OldestMinorVersion.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-04T15:49:24Z"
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
    creationTimestamp: "2027-01-04T15:48:58Z"
    generation: 1
    name: disputed
    namespace: default
    resourceVersion: "359"
    uid: e98ab6bb-106a-43ea-a85e-aad33fa4c673
  spec:
    leases:
    - disputed
    pods:
      container: extender
      selector:
        matchLabels:
          app: disputed
    strategy: Rollout
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T15:48:59Z"
      message: Lease disputed is coordinated by strategy lease-coordinator.dev/Rollout.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-04T15:48:59Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: disputed-a
    leases:
    - fastFailover: false
      fastFailoverMessage: On proof of death, but only when containers extender, kube-scheduler
        of Pod disputed-a all exit, since container extender is named, but the Lease's
        field manager "kube-scheduler" points to container kube-scheduler; run `kubectl
        lease-coordinator adopt default/disputed --container kube-scheduler`, or confirm
        the name with the Pod annotation lease-coordinator.dev/container=extender.
      fastFailoverReason: ContainerDisputed
      leader: disputed-a
      name: disputed
      node: default-n1
      pod: disputed-a
      reason: Coordinated
      standbys: 1
      strategy: lease-coordinator.dev/Rollout
      version: 2.10.0
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2027-01-04T15:49:02Z"
    generation: 1
    name: op
    namespace: default
    resourceVersion: "606"
    uid: 8ef50cf0-929a-4f0c-a84a-c73eb01e9ced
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
    - lastTransitionTime: "2027-01-04T15:49:02Z"
      message: Lease op is coordinated by strategy OldestEmulationVersion.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-04T15:49:25Z"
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
      standbys: 1
      strategy: OldestEmulationVersion
      version: 1.0.0
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2027-01-04T15:49:04Z"
    generation: 1
    name: sidecar
    namespace: default
    resourceVersion: "400"
    uid: c5b9d0b4-fb56-48d8-b741-bc742dae2141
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
    - lastTransitionTime: "2027-01-04T15:49:04Z"
      message: Lease sidecar is coordinated by strategy OldestEmulationVersion.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-04T15:49:04Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: sidecar-a
    leases:
    - fastFailover: true
      leader: sidecar-a
      name: sidecar
      node: default-n1
      pod: sidecar-a
      reason: Coordinated
      standbys: 1
      strategy: OldestEmulationVersion
      version: 1.0.0
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2027-01-04T15:49:05Z"
    generation: 1
    name: versioned
    namespace: default
    resourceVersion: "424"
    uid: 5a8f2f0d-0244-4377-b297-a9fac0d08879
  spec:
    ignoreCordons: true
    leases:
    - versioned
    pods:
      selector:
        matchLabels:
          app: versioned
          version: v1
    strategy: Rollout
  status:
    conditions:
    - lastTransitionTime: "2027-01-04T15:49:06Z"
      message: Lease versioned is coordinated by strategy lease-coordinator.dev/Rollout.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-04T15:49:06Z"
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
    creationTimestamp: "2027-01-04T15:49:03Z"
    generation: 2
    name: vip
    namespace: default
    resourceVersion: "467"
    uid: 6b967080-1e17-4d3d-8790-fc735c4ae4d2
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
    - lastTransitionTime: "2027-01-04T15:49:03Z"
      message: 'Lease vip: It is coordinated. spec.followAnnouncedStops has no effect:
        the coordinator runs without --drain-on-apiserver-shutdown, and the coordinator
        sees no guard Pod.'
      observedGeneration: 2
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-04T15:49:03Z"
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
      standbys: 1
      strategy: OldestEmulationVersion
      version: 1.0.0
    observedGeneration: 2
    readyLeases: 1/1
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T15:48:57Z"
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
      uid: 3c002f8d-9806-483a-901f-ea32a1a1383e
    resourceVersion: "538"
    uid: c1b61e28-de9a-4545-b34e-c428b1506399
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
      lastTransitionTime: "2027-01-04T15:49:18Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T15:49:18Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-6168r
      image: op:v1.0.0
      imageID: x
      lastState:
        terminated:
          containerID: containerd://main-6168
          exitCode: 1
          finishedAt: "2027-01-04T15:49:17Z"
          reason: Error
          startedAt: "2027-01-04T15:48:57Z"
      name: main
      ready: true
      restartCount: 1
      state:
        running:
          startedAt: "2027-01-04T15:49:18Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T15:48:57Z"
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
      uid: 3c002f8d-9806-483a-901f-ea32a1a1383e
    resourceVersion: "308"
    uid: 8cd01e03-6190-4604-8e90-9459c0bcd9d5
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
      lastTransitionTime: "2027-01-04T15:48:57Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T15:48:57Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-28267
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T15:48:57Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T15:48:57Z"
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
      uid: 3c002f8d-9806-483a-901f-ea32a1a1383e
    resourceVersion: "313"
    uid: dba69fe8-b2b4-4f7f-b9e0-568fe67ce107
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
      lastTransitionTime: "2027-01-04T15:48:57Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T15:48:57Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-11145
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T15:48:57Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T15:48:58Z"
    generation: 1
    labels:
      app: disputed
      pod-template-hash: 5d7f
    name: disputed-a
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: disputed-5d7f
      uid: 58d1a6ed-2a12-4290-ba35-a4b7de896ca8
    resourceVersion: "327"
    uid: 24e9e9fb-ecab-4c92-bc96-b550bd7c27b4
  spec:
    containers:
    - command:
      - kube-scheduler
      - --config=/etc/scheduler.yaml
      image: kube-scheduler:v1.34.3
      imagePullPolicy: IfNotPresent
      name: kube-scheduler
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    - command:
      - scheduler
      - --leader-elect=true
      - --leader-elect-resource-name=disputed
      image: extender:v2.10.0
      imagePullPolicy: IfNotPresent
      name: extender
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
      lastTransitionTime: "2027-01-04T15:48:58Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T15:48:58Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://kube-scheduler-32019
      image: kube-scheduler:v1.34.3
      imageID: x
      lastState: {}
      name: kube-scheduler
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T15:48:58Z"
    - containerID: containerd://extender-32019
      image: extender:v2.10.0
      imageID: x
      lastState: {}
      name: extender
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T15:48:58Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T15:48:58Z"
    generation: 1
    labels:
      app: disputed
      pod-template-hash: 5d7f
    name: disputed-b
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: disputed-5d7f
      uid: 58d1a6ed-2a12-4290-ba35-a4b7de896ca8
    resourceVersion: "329"
    uid: abb56646-7854-46e8-8173-897aea2a86db
  spec:
    containers:
    - command:
      - kube-scheduler
      - --config=/etc/scheduler.yaml
      image: kube-scheduler:v1.34.3
      imagePullPolicy: IfNotPresent
      name: kube-scheduler
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    - command:
      - scheduler
      - --leader-elect=true
      - --leader-elect-resource-name=disputed
      image: extender:v2.10.0
      imagePullPolicy: IfNotPresent
      name: extender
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
      lastTransitionTime: "2027-01-04T15:48:58Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T15:48:58Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://kube-scheduler-20485
      image: kube-scheduler:v1.34.3
      imageID: x
      lastState: {}
      name: kube-scheduler
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T15:48:58Z"
    - containerID: containerd://extender-20485
      image: extender:v2.10.0
      imageID: x
      lastState: {}
      name: extender
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T15:48:58Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T15:48:56Z"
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
      uid: 5b24f1b3-4595-4dfa-82e5-38926cb7743d
    resourceVersion: "596"
    uid: 8523c150-0273-49f7-8cc0-265db2e4f29d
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
      lastTransitionTime: "2027-01-04T15:49:24Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T15:49:24Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-28920r
      image: op:v1.0.0
      imageID: x
      lastState:
        terminated:
          containerID: containerd://main-28920
          exitCode: 137
          finishedAt: "2027-01-04T15:49:23Z"
          reason: Error
          startedAt: "2027-01-04T15:48:56Z"
      name: main
      ready: true
      restartCount: 1
      state:
        running:
          startedAt: "2027-01-04T15:49:24Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T15:48:56Z"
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
      uid: 5b24f1b3-4595-4dfa-82e5-38926cb7743d
    resourceVersion: "289"
    uid: 130438c8-ae61-4a86-860c-3512111241d6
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
      lastTransitionTime: "2027-01-04T15:48:56Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T15:48:56Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-6723
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T15:48:56Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T15:48:57Z"
    generation: 1
    labels:
      app: sidecar
      pod-template-hash: 5d7f
    name: sidecar-a
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: sidecar-5d7f
      uid: 613b45f0-6318-4c8b-90cd-67111e825c2d
    resourceVersion: "318"
    uid: d11686a3-6677-42e6-ab2e-7b5160e7c08b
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
      lastTransitionTime: "2027-01-04T15:48:57Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T15:48:57Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://operator-12825
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: operator
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T15:48:57Z"
    - containerID: containerd://logs-12825
      image: fluent-bit:4.0.0
      imageID: x
      lastState: {}
      name: logs
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T15:48:57Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T15:48:57Z"
    generation: 1
    labels:
      app: sidecar
      pod-template-hash: 5d7f
    name: sidecar-b
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: sidecar-5d7f
      uid: 613b45f0-6318-4c8b-90cd-67111e825c2d
    resourceVersion: "320"
    uid: d11d9030-687c-422e-a667-6900ac796287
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
      lastTransitionTime: "2027-01-04T15:48:57Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T15:48:57Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://operator-26910
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: operator
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T15:48:57Z"
    - containerID: containerd://logs-26910
      image: fluent-bit:4.0.0
      imageID: x
      lastState: {}
      name: logs
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T15:48:57Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T15:48:58Z"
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
      name: versioned-5d7f
      uid: 877c596e-49d5-4a91-8e19-9ab6c680f727
    resourceVersion: "337"
    uid: b129da20-fa0f-4b9f-962d-67fb7945c8ec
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
      lastTransitionTime: "2027-01-04T15:48:58Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T15:48:58Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-32220
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T15:48:58Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T15:48:59Z"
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
      name: versioned-5d7f
      uid: 877c596e-49d5-4a91-8e19-9ab6c680f727
    resourceVersion: "349"
    uid: dc1e036c-f861-4245-ac30-ad48134df468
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
      lastTransitionTime: "2027-01-04T15:48:59Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T15:48:59Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-11927
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T15:48:59Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T15:48:56Z"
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
      uid: 8d4d83a7-45ff-43ad-bac9-ac5da819776d
    resourceVersion: "293"
    uid: 922fe348-61a7-4798-abbb-735fcaee779f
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
      lastTransitionTime: "2027-01-04T15:48:56Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T15:48:56Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-14875
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T15:48:56Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-04T15:48:56Z"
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
      uid: 8d4d83a7-45ff-43ad-bac9-ac5da819776d
    resourceVersion: "299"
    uid: 61d3f638-8eb9-49b3-a6d3-86bb28d6f915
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
      lastTransitionTime: "2027-01-04T15:48:56Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-04T15:48:56Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-2809
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-04T15:48:56Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2027-01-04T15:48:50Z"
    name: default-n1
    resourceVersion: "236"
    uid: 8be59bc4-620c-4d90-b96c-71d19e6d159d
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
    creationTimestamp: "2027-01-04T15:48:50Z"
    name: default-n2
    resourceVersion: "237"
    uid: b6156732-ae62-4ee6-a968-10f396dda5fa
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
    creationTimestamp: "2027-01-04T15:48:51Z"
    name: default-n3
    resourceVersion: "238"
    uid: 29b00812-59e6-41a2-8d6d-cf973b009125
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
    creationTimestamp: "2027-01-04T15:48:51Z"
    name: n1
    resourceVersion: "242"
    uid: 66f70b48-e9b1-483d-bf5e-5dc43d8698b8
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
    creationTimestamp: "2027-01-04T15:48:51Z"
    name: n2
    resourceVersion: "243"
    uid: 968e913c-422e-4d7d-abb4-a7a33cf6edd2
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
