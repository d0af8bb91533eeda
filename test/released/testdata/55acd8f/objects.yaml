apiVersion: v1
items:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-30T00:25:50Z","until":"2026-12-30T01:25:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/last-change: '{"from":"cart-1_238ab109-d9c3-4a17-8ba9-22d1d7d06be8","why":"HolderExited","when":"2026-12-30T00:25:49Z","term":2,"leaderless":"2.59s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"cart-1","host":"n5","version":"1.0.0/1.0.0","at":"2026-12-30T00:25:50Z","count":1,"streak":1}]}'
      lease-coordinator.dev/selector: app=cart
      lease-coordinator.dev/strategy: lease-coordinator.dev/Rollout
    creationTimestamp: "2026-12-30T00:25:20Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: cart
    namespace: default
    resourceVersion: "742"
    uid: bb5cb7c3-0b37-436f-857c-e06581178dd2
  spec:
    acquireTime: "2026-12-30T00:25:49.554860Z"
    holderIdentity: cart-2_74233fad-4d45-4fca-9ee4-7d40ad05cb96
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2026-12-30T00:26:15.772675Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-30T00:25:50Z","until":"2026-12-30T01:25:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "664"
      lease-coordinator.dev/last-change: '{"from":"n2-a","why":"Expired","when":"2026-12-30T00:26:03Z","leaderless":"15.001s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n2-a","host":"n2","version":"1.36.0/1.36.0","at":"2026-12-30T00:26:04Z","count":1,"streak":1}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-30T00:25:17Z"
    name: crashed
    namespace: default
    resourceVersion: "751"
    uid: 56e58bd8-58ea-43e4-8369-bb65dff2f57c
  spec:
    acquireTime: "2026-12-30T00:26:03.372121Z"
    holderIdentity: n1-a
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: "2026-12-30T00:26:17.387423Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-30T00:25:50Z","until":"2026-12-30T01:25:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "565"
      lease-coordinator.dev/last-change: '{"from":"n3-a","why":"Requested","by":"admin","when":"2026-12-30T00:25:50Z"}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-30T00:25:17Z"
    name: drained
    namespace: default
    resourceVersion: "747"
    uid: bbf64a6d-0d54-4e3c-a294-bfbb22f97730
  spec:
    acquireTime: "2026-12-30T00:25:50.778639Z"
    holderIdentity: n4-a
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2026-12-30T00:26:16.820647Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-30T00:25:50Z","until":"2026-12-30T01:25:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "525"
      lease-coordinator.dev/last-change: '{"from":"n7-a","why":"HolderExited","when":"2026-12-30T00:25:48Z","leaderless":"1.488s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n7-a","host":"n7","version":"1.36.0/1.36.0","at":"2026-12-30T00:25:49Z","count":1,"streak":1}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-30T00:25:19Z"
    name: exited
    namespace: default
    resourceVersion: "748"
    uid: b3a3d231-b031-41f6-b8f0-8694ef99ed52
  spec:
    acquireTime: "2026-12-30T00:25:48.940563Z"
    holderIdentity: n8-a
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2026-12-30T00:26:16.974177Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/fencing-token: "264"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2026-12-30T00:25:19Z"}'
      lease-coordinator.dev/once: '{"schema-42":{"attempts":1,"token":"264","exitCode":0,"at":"2026-12-30T00:25:19Z"}}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-30T00:25:19Z"
    name: migrate
    namespace: default
    resourceVersion: "278"
    uid: 4904bb18-f6bd-4c73-9358-519e05ea70af
  spec:
    acquireTime: "2026-12-30T00:25:19.572895Z"
    holderIdentity: ""
    leaseDurationSeconds: 1
    leaseTransitions: 1
    renewTime: "2026-12-30T00:25:20.337145Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-30T00:25:50Z","until":"2026-12-30T01:25:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2026-12-30T00:25:21Z","term":1,"estimated":true}'
      lease-coordinator.dev/selector: app=misspelt
      lease-coordinator.dev/selector-container: mian
      lease-coordinator.dev/strategy: lease-coordinator.dev/Rollout
      lease-coordinator.dev/successors: misspelt-1,misspelt-2
    creationTimestamp: "2026-12-30T00:25:21Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: misspelt
    namespace: default
    resourceVersion: "746"
    uid: c2b556ba-45e6-4edf-af45-afef68ef6086
  spec:
    acquireTime: "2026-12-30T00:25:21.617014Z"
    holderIdentity: misspelt-1_02bd4a51-ecfe-4630-b258-0d8f5097662b
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2026-12-30T00:26:16.263038Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-30T00:25:50Z","until":"2026-12-30T01:25:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/adopt: app=op
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2026-12-30T00:25:22Z","term":1,"estimated":true}'
      lease-coordinator.dev/selector: app=op
      lease-coordinator.dev/strategy: OldestEmulationVersion
      lease-coordinator.dev/successors: op-1,op-2
    creationTimestamp: "2026-12-30T00:25:22Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: op
    namespace: default
    resourceVersion: "750"
    uid: edabeaea-1d1c-4e2d-92c5-248b519a8604
  spec:
    acquireTime: "2026-12-30T00:25:22.504097Z"
    holderIdentity: op-1_ca37dd35-e291-4bd8-bf8b-4c57be2bb75f
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2026-12-30T00:26:17.206594Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-30T00:25:50Z","until":"2026-12-30T01:25:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "236"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2026-12-30T00:25:17Z"}'
      lease-coordinator.dev/paused: "true"
      lease-coordinator.dev/strategy: lease-coordinator.dev/Sticky
    creationTimestamp: "2026-12-30T00:25:17Z"
    name: paused
    namespace: default
    resourceVersion: "744"
    uid: 04632a0f-76ad-4760-9816-ea318bab37fc
  spec:
    acquireTime: "2026-12-30T00:25:17.741088Z"
    holderIdentity: n11-a
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2026-12-30T00:26:15.902992Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-30T00:25:50Z","until":"2026-12-30T01:25:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2026-12-30T00:25:23Z","term":1,"estimated":true}'
      lease-coordinator.dev/selector: app=plane
      lease-coordinator.dev/selector-container: main
      lease-coordinator.dev/strategy: lease-coordinator.dev/OldestMinorVersion
      lease-coordinator.dev/successors: plane-1,plane-2
    creationTimestamp: "2026-12-30T00:25:23Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: plane
    namespace: default
    resourceVersion: "745"
    uid: 2a617b67-2d1c-42ef-9c7d-b3b508868a8c
  spec:
    acquireTime: "2026-12-30T00:25:23.428345Z"
    holderIdentity: plane-1_9ddc0a26-5b4f-42bf-b92f-fd448cb9dab6
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2026-12-30T00:26:15.991429Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-30T00:25:50Z","until":"2026-12-30T01:25:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/last-change: '{"from":"shop-1_1dd5285f-8267-4169-b415-0f283cb6db7f","why":"HolderExited","when":"2026-12-30T00:25:50Z","term":2,"leaderless":"1.928s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"shop-1","host":"n5","version":"1.0.0/1.0.0","at":"2026-12-30T00:25:52Z","count":1,"streak":1}]}'
      lease-coordinator.dev/selector: app=shop
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-30T00:25:24Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: shop
    namespace: default
    resourceVersion: "749"
    uid: 802d3bb9-db05-41cc-9ccb-cabdbe358924
  spec:
    acquireTime: "2026-12-30T00:25:50.753555Z"
    holderIdentity: shop-2_cd694be2-79f7-4bd1-aa61-67e2f7b0ed80
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2026-12-30T00:26:17.088739Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-30T00:25:50Z","until":"2026-12-30T01:25:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/selector: app=another
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-30T00:25:33Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: stalled
    namespace: default
    resourceVersion: "752"
    uid: 2b3b423e-c98b-47bc-9cc0-cd621168bd91
  spec:
    acquireTime: "2026-12-30T00:25:33.024949Z"
    holderIdentity: stalled-1_87960e3a-a784-4a2b-bfc9-5f485ebf4e77
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2026-12-30T00:26:17.376644Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-30T00:25:50Z","until":"2026-12-30T01:25:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "237"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2026-12-30T00:25:17Z"}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-30T00:25:17Z"
    name: tuned
    namespace: default
    resourceVersion: "743"
    uid: 29bcac10-54dc-458c-945d-dfd9a81275c7
  spec:
    acquireTime: "2026-12-30T00:25:17.727480Z"
    holderIdentity: n12-a
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2026-12-30T00:26:15.865334Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/settings: '{"holder":"lease-coordinator_vm_e71dbad1-40ba-4368-b00c-e94a8ca6b5bc","configuration":{"leaderElection":{"resourceNamespace":"lease-coordinator-system","resourceName":"lease-coordinator"},"inTree":"yield","election":{"electionDuration":"5s","candidateTTL":"30m0s"},"strategies":["*"],"watchPods":true,"cordonTaints":["karpenter.sh/disrupted","karpenter.sh/disruption","ToBeDeletedByClusterAutoscaler"]},"leaseStrategyFlags":["default/paused=Sticky"]}'
    creationTimestamp: "2026-12-30T00:25:16Z"
    name: lease-coordinator
    namespace: lease-coordinator-system
    resourceVersion: "753"
    uid: 53fb3543-136b-4f3d-bf5b-f877daa16972
  spec:
    acquireTime: "2026-12-30T00:25:16.887911Z"
    holderIdentity: lease-coordinator_vm_e71dbad1-40ba-4368-b00c-e94a8ca6b5bc
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2026-12-30T00:26:17.481708Z"
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 82413364-e78a-4fc1-976a-cc22d152628b
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-30T00:25:17Z"
    generation: 5
    labels:
      kubernetes.io/hostname: n1
    name: n1-a
    namespace: default
    resourceVersion: "636"
    uid: cb4be0a4-3a18-4f3e-9acf-e5e046431cd0
  spec:
    binaryVersion: 1.37.0
    emulationVersion: 1.37.0
    leaseName: crashed
    pingTime: "2026-12-30T00:25:58.344035Z"
    renewTime: "2026-12-30T00:25:58.407040Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 8a8acab9-dacd-473a-a1bc-72023959256c
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-30T00:25:17Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n11
    name: n11-a
    namespace: default
    resourceVersion: "231"
    uid: cd1e9b1c-f82f-4015-8f27-108de4fb82cb
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: paused
    renewTime: "2026-12-30T00:25:17.707496Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 5b1fcbc8-4ab4-4a79-858b-70451b613adb
      lease-coordinator.dev/priority: "100"
      lease-coordinator.dev/priority-until: "2026-12-30T02:25:51Z"
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-30T00:25:17Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n12
    name: n12-a
    namespace: default
    resourceVersion: "596"
    uid: 03b022d3-6c79-414b-acbe-2e92759562bd
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: tuned
    renewTime: "2026-12-30T00:25:17.626827Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 1cd59e93-a26d-41c4-8104-1d1a8ec23e27
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-30T00:25:40Z"
    generation: 2
    labels:
      kubernetes.io/hostname: n2
    name: n2-a
    namespace: default
    resourceVersion: "634"
    uid: cd101317-00f0-41eb-b594-a2176ec542b9
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: crashed
    pingTime: "2026-12-30T00:25:58.299813Z"
    renewTime: "2026-12-30T00:25:40.218583Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/ineligible: its disk is slow
      lease-coordinator.dev/ineligible-until: "2026-12-30T02:25:52Z"
      lease-coordinator.dev/instance: 1bcc976c-7ff9-4182-822a-384f39f4854d
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-30T00:25:17Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n3
    name: n3-a
    namespace: default
    resourceVersion: "600"
    uid: d35c9de5-7faa-4735-ad78-cf125cae95ad
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: drained
    pingTime: "2026-12-30T00:25:50.712741Z"
    renewTime: "2026-12-30T00:25:50.867182Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 2a0cf068-69d2-4f66-8448-959cd3810856
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-30T00:25:40Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n4
    name: n4-a
    namespace: default
    resourceVersion: "559"
    uid: 0c357543-278b-4b68-b7b4-f2eac6bc621c
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: drained
    pingTime: "2026-12-30T00:25:50.570110Z"
    renewTime: "2026-12-30T00:25:50.694582Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 3a868b51-0017-4056-b682-6cc414ef1683
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-30T00:25:19Z"
    generation: 2
    labels:
      kubernetes.io/hostname: n7
    name: n7-a
    namespace: default
    resourceVersion: "527"
    uid: 818a64ad-5547-4fcd-8218-6d37ef182eb9
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: exited
    pingTime: "2026-12-30T00:25:48.830050Z"
    renewTime: "2026-12-30T00:25:19.113062Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 73d017e1-eb5d-421c-a291-05cf9db5c718
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-30T00:25:40Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n8
    name: n8-a
    namespace: default
    resourceVersion: "524"
    uid: 4effba5b-eeff-4757-adb5-0603bd4c5e61
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: exited
    pingTime: "2026-12-30T00:25:48.818387Z"
    renewTime: "2026-12-30T00:25:48.920160Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-30T00:25:31Z"
    generation: 2
    name: cart
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: cart
      uid: bb5cb7c3-0b37-436f-857c-e06581178dd2
    resourceVersion: "542"
    uid: c2d190fa-6f3f-497d-8e3e-9da7944fc155
  status:
    leader: cart-2_74233fad-4d45-4fca-9ee4-7d40ad05cb96
    since: "2026-12-30T00:25:49.554860Z"
    terms:
    - acquired: "2026-12-30T00:25:49.554860Z"
      from: cart-1_238ab109-d9c3-4a17-8ba9-22d1d7d06be8
      holder: cart-2_74233fad-4d45-4fca-9ee4-7d40ad05cb96
      leaderless: 2.59s
      leaderlessEstimated: true
      node: n6
      pod: cart-2
      reason: HolderExited
      strategy: lease-coordinator.dev/Rollout
      version: 2.0.0
    - acquired: "2026-12-30T00:25:20.689331Z"
      endMessage: container main exited with code 137
      endReason: Exited
      ended: "2026-12-30T00:25:46.964860Z"
      holder: cart-1_238ab109-d9c3-4a17-8ba9-22d1d7d06be8
      leaderless: 0s
      leaderlessEstimated: true
      node: n5
      pod: cart-1
      reason: Acquired
      strategy: lease-coordinator.dev/Rollout
      version: 1.0.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-30T00:25:18Z"
    generation: 3
    name: crashed
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: crashed
      uid: 56e58bd8-58ea-43e4-8369-bb65dff2f57c
    resourceVersion: "666"
    uid: 68d88aad-71e2-45c0-9ada-1a7274f9d0c1
  status:
    leader: n1-a
    since: "2026-12-30T00:26:03.372121Z"
    terms:
    - acquired: "2026-12-30T00:26:03.372121Z"
      from: n2-a
      holder: n1-a
      leaderless: 15.011s
      leaderlessEstimated: true
      node: n1
      reason: Expired
      sentence: the claim of n2-a has expired
      strategy: OldestEmulationVersion
      token: "664"
      version: 1.37.0
    - acquired: "2026-12-30T00:25:40.320656Z"
      endMessage: 'it stopped renewing while other leaders went on; the cause is unknown:
        check its Pod''s log, its credentials and roles, and its CPU; the failover
        waited for the Lease to expire, since the holder does not name its Pod'
      endReason: StoppedRenewing
      ended: "2026-12-30T00:25:48.371121Z"
      from: n1-a
      holder: n2-a
      leaderless: 59ms
      node: n2
      reason: HandedOver
      sentence: n2-a ranks above n1-a
      strategy: OldestEmulationVersion
      token: "466"
      version: 1.36.0
    - acquired: "2026-12-30T00:25:17.814077Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2026-12-30T00:25:40.320656Z"
      holder: n1-a
      leaderless: 12ms
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "243"
      version: 1.37.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-30T00:25:18Z"
    generation: 2
    name: drained
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: drained
      uid: bbf64a6d-0d54-4e3c-a294-bfbb22f97730
    resourceVersion: "582"
    uid: 579fb7ac-ae12-4c6e-9594-c10a25fb78cf
  status:
    leader: n4-a
    since: "2026-12-30T00:25:50.778639Z"
    terms:
    - acquired: "2026-12-30T00:25:50.778639Z"
      by: admin
      byReason: upgrade
      from: n3-a
      holder: n4-a
      leaderless: 77ms
      node: n4
      reason: Requested
      sentence: requested by admin (upgrade)
      strategy: OldestEmulationVersion
      token: "565"
      version: 1.36.0
    - acquired: "2026-12-30T00:25:17.727773Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2026-12-30T00:25:50.778639Z"
      holder: n3-a
      leaderless: 35ms
      node: n3
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "239"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-30T00:25:19Z"
    generation: 2
    name: exited
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: exited
      uid: b3a3d231-b031-41f6-b8f0-8694ef99ed52
    resourceVersion: "529"
    uid: ebc15d46-5e51-4b2c-91b9-a8d486d78f4c
  status:
    leader: n8-a
    since: "2026-12-30T00:25:48.940563Z"
    terms:
    - acquired: "2026-12-30T00:25:48.940563Z"
      from: n7-a
      holder: n8-a
      leaderless: 1.502s
      leaderlessEstimated: true
      node: n8
      reason: HolderExited
      sentence: the container of n7-a has exited
      strategy: OldestEmulationVersion
      token: "525"
      version: 1.36.0
    - acquired: "2026-12-30T00:25:19.243182Z"
      endMessage: container main exited with code 137
      endReason: Exited
      ended: "2026-12-30T00:25:47.452563Z"
      holder: n7-a
      leaderless: 50ms
      node: n7
      pod: n7-a
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "258"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-30T00:25:19Z"
    generation: 1
    name: migrate
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: migrate
      uid: 4904bb18-f6bd-4c73-9358-519e05ea70af
    resourceVersion: "266"
    uid: a62363c2-f910-46e6-8ca3-9feb0ad23f96
  status:
    leader: n5-a
    since: "2026-12-30T00:25:19.572895Z"
    terms:
    - acquired: "2026-12-30T00:25:19.572895Z"
      holder: n5-a
      leaderless: 29ms
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "264"
      version: 0.0.1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-30T00:25:32Z"
    generation: 1
    name: misspelt
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: misspelt
      uid: c2b556ba-45e6-4edf-af45-afef68ef6086
    resourceVersion: "384"
    uid: 4185a980-33e6-434f-a0fd-7bc42d378f07
  status:
    leader: misspelt-1_02bd4a51-ecfe-4630-b258-0d8f5097662b
    since: "2026-12-30T00:25:21.617014Z"
    terms:
    - acquired: "2026-12-30T00:25:21.617014Z"
      holder: misspelt-1_02bd4a51-ecfe-4630-b258-0d8f5097662b
      leaderless: 0s
      leaderlessEstimated: true
      node: n5
      pod: misspelt-1
      reason: Acquired
      strategy: lease-coordinator.dev/Rollout
      version: 1.0.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-30T00:25:39Z"
    generation: 1
    name: op
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: op
      uid: edabeaea-1d1c-4e2d-92c5-248b519a8604
    resourceVersion: "451"
    uid: 38717fb1-fa81-47db-855b-21e22b75c03c
  status:
    leader: op-1_ca37dd35-e291-4bd8-bf8b-4c57be2bb75f
    since: "2026-12-30T00:25:22.504097Z"
    terms:
    - acquired: "2026-12-30T00:25:22.504097Z"
      holder: op-1_ca37dd35-e291-4bd8-bf8b-4c57be2bb75f
      leaderless: 0s
      leaderlessEstimated: true
      node: n5
      pod: op-1
      reason: Acquired
      strategy: OldestEmulationVersion
      version: 1.0.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-30T00:25:18Z"
    generation: 1
    name: paused
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: paused
      uid: 04632a0f-76ad-4760-9816-ea318bab37fc
    resourceVersion: "249"
    uid: 0dbb3dbb-ae69-4f5d-bf5f-498a871d972b
  status:
    leader: n11-a
    since: "2026-12-30T00:25:17.741088Z"
    terms:
    - acquired: "2026-12-30T00:25:17.741088Z"
      holder: n11-a
      leaderless: 38ms
      node: n11
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: lease-coordinator.dev/Sticky
      token: "236"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-30T00:25:31Z"
    generation: 1
    name: plane
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: plane
      uid: 2a617b67-2d1c-42ef-9c7d-b3b508868a8c
    resourceVersion: "380"
    uid: 79f637a9-88ae-4052-bb2a-92f81ee58db1
  status:
    leader: plane-1_9ddc0a26-5b4f-42bf-b92f-fd448cb9dab6
    since: "2026-12-30T00:25:23.428345Z"
    terms:
    - acquired: "2026-12-30T00:25:23.428345Z"
      holder: plane-1_9ddc0a26-5b4f-42bf-b92f-fd448cb9dab6
      leaderless: 0s
      leaderlessEstimated: true
      node: n5
      pod: plane-1
      reason: Acquired
      strategy: lease-coordinator.dev/OldestMinorVersion
      version: 1.0.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-30T00:25:37Z"
    generation: 2
    name: shop
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: shop
      uid: 802d3bb9-db05-41cc-9ccb-cabdbe358924
    resourceVersion: "586"
    uid: 7eeae5c0-22ca-4352-9c4e-ba01e79b8f6d
  status:
    leader: shop-2_cd694be2-79f7-4bd1-aa61-67e2f7b0ed80
    since: "2026-12-30T00:25:50.753555Z"
    terms:
    - acquired: "2026-12-30T00:25:50.753555Z"
      from: shop-1_1dd5285f-8267-4169-b415-0f283cb6db7f
      holder: shop-2_cd694be2-79f7-4bd1-aa61-67e2f7b0ed80
      leaderless: 1.928s
      leaderlessEstimated: true
      node: n6
      pod: shop-2
      reason: HolderExited
      strategy: OldestEmulationVersion
      version: 1.0.0
    - acquired: "2026-12-30T00:25:24.690732Z"
      endMessage: it shut down without releasing the lease
      endReason: ShutDown
      ended: "2026-12-30T00:25:48.825555Z"
      holder: shop-1_1dd5285f-8267-4169-b415-0f283cb6db7f
      leaderless: 0s
      leaderlessEstimated: true
      node: n5
      pod: shop-1
      reason: Acquired
      strategy: OldestEmulationVersion
      version: 1.0.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-30T00:25:17Z"
    generation: 1
    name: tuned
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: tuned
      uid: 29bcac10-54dc-458c-945d-dfd9a81275c7
    resourceVersion: "248"
    uid: 9ba0f3c7-3f7f-4cb1-84d7-e73e2ea1fd22
  status:
    leader: n12-a
    since: "2026-12-30T00:25:17.727480Z"
    terms:
    - acquired: "2026-12-30T00:25:17.727480Z"
      holder: n12-a
      leaderless: 22ms
      node: n12
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "237"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"lease-coordinator.dev/v1alpha1","kind":"LeasePolicy","metadata":{"annotations":{},"name":"cart","namespace":"default"},"spec":{"leases":["cart"],"pods":{"selector":{"matchLabels":{"app":"cart"}}},"strategy":"Rollout"}}
    creationTimestamp: "2026-12-30T00:25:31Z"
    generation: 1
    name: cart
    namespace: default
    resourceVersion: "545"
    uid: 509e5fda-4a12-4fc1-8541-c2da5bb056d2
  spec:
    leases:
    - cart
    pods:
      selector:
        matchLabels:
          app: cart
    strategy: Rollout
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T00:25:31Z"
      message: Lease cart is coordinated by strategy lease-coordinator.dev/Rollout.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2026-12-30T00:25:31Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: cart-2
    leases:
    - fastFailover: true
      leader: cart-2
      name: cart
      node: n6
      pod: cart-2
      reason: Coordinated
      standbys: 0
      strategy: lease-coordinator.dev/Rollout
      version: 2.0.0
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"lease-coordinator.dev/v1alpha1","kind":"LeasePolicy","metadata":{"annotations":{},"name":"misspelt","namespace":"default"},"spec":{"ignoreCordons":true,"leases":["misspelt"],"pods":{"container":"mian","selector":{"matchLabels":{"app":"misspelt"}}},"strategy":"Rollout"}}
    creationTimestamp: "2026-12-30T00:25:31Z"
    generation: 1
    name: misspelt
    namespace: default
    resourceVersion: "377"
    uid: c570f528-ed73-4a7e-96ff-ba4901eaed52
  spec:
    ignoreCordons: true
    leases:
    - misspelt
    pods:
      container: mian
      selector:
        matchLabels:
          app: misspelt
    strategy: Rollout
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T00:25:31Z"
      message: 'Lease misspelt: No Pod of selector app=misspelt in namespace default
        has a long-running container "mian", so failover is not fast. Set spec.pods.container
        to one of: main.'
      observedGeneration: 1
      reason: ContainerNotFound
      status: "False"
      type: Ready
    - lastTransitionTime: "2026-12-30T00:25:31Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: misspelt-1
    leases:
    - fastFailover: false
      fastFailoverMessage: 'No proof of death: Pod misspelt-1 has no container "mian".'
      fastFailoverReason: ContainerNotFound
      leader: misspelt-1
      message: 'No Pod of selector app=misspelt in namespace default has a long-running
        container "mian", so failover is not fast. Set spec.pods.container to one
        of: main.'
      name: misspelt
      node: n5
      pod: misspelt-1
      reason: ContainerNotFound
      standbys: 1
      strategy: lease-coordinator.dev/Rollout
      version: 1.0.0
    observedGeneration: 1
    readyLeases: 0/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"lease-coordinator.dev/v1alpha1","kind":"LeasePolicy","metadata":{"annotations":{},"name":"plane","namespace":"default"},"spec":{"ignoreCordons":false,"leases":["plane"],"pods":{"container":"main","selector":{"matchLabels":{"app":"plane"}}},"strategy":"OldestMinorVersion"}}
    creationTimestamp: "2026-12-30T00:25:31Z"
    generation: 1
    name: plane
    namespace: default
    resourceVersion: "386"
    uid: 916e1e2c-5ccc-4bdb-992a-c77c01c46ba9
  spec:
    ignoreCordons: false
    leases:
    - plane
    pods:
      container: main
      selector:
        matchLabels:
          app: plane
    strategy: OldestMinorVersion
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T00:25:32Z"
      message: Lease plane is coordinated by strategy lease-coordinator.dev/OldestMinorVersion.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2026-12-30T00:25:32Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: plane-1
    leases:
    - fastFailover: true
      leader: plane-1
      name: plane
      node: n5
      pod: plane-1
      reason: Coordinated
      standbys: 1
      strategy: lease-coordinator.dev/OldestMinorVersion
      version: 1.0.0
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2026-12-30T00:25:37Z"
    generation: 1
    name: shop
    namespace: default
    resourceVersion: "587"
    uid: dd1113c0-4250-49ce-81c8-c56d03d46442
  spec:
    ignoreCordons: true
    leases:
    - shop
    pods:
      selector:
        matchLabels:
          app: shop
    strategy: OldestEmulationVersion
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T00:25:38Z"
      message: Lease shop is coordinated by strategy OldestEmulationVersion.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2026-12-30T00:25:51Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: shop-2
    leases:
    - fastFailover: true
      leader: shop-2
      name: shop
      node: n6
      pod: shop-2
      reason: Coordinated
      standbys: 0
      strategy: OldestEmulationVersion
      version: 1.0.0
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"lease-coordinator.dev/v1alpha1","kind":"LeasePolicy","metadata":{"annotations":{},"name":"stalled","namespace":"default"},"spec":{"ignoreCordons":true,"leases":["stalled"],"pods":{"selector":{"matchLabels":{"app":"another"}}},"strategy":"Rollout"}}
    creationTimestamp: "2026-12-30T00:25:33Z"
    generation: 1
    name: stalled
    namespace: default
    resourceVersion: "456"
    uid: 0a0fbdb6-f45d-45d1-b8e4-f7877b68691b
  spec:
    ignoreCordons: true
    leases:
    - stalled
    pods:
      selector:
        matchLabels:
          app: another
    strategy: Rollout
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T00:25:33Z"
      message: 'Lease stalled: No Pod matches selector app=another in namespace default,
        although "stalled-1_87960e3a-a784-4a2b-bfc9-5f485ebf4e77" holds the Lease.'
      observedGeneration: 1
      reason: NoMatchingPods
      status: "False"
      type: Ready
    - lastTransitionTime: "2026-12-30T00:25:33Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    - lastTransitionTime: "2026-12-30T00:25:39Z"
      message: 'Lease stalled: No Pod matches selector app=another in namespace default,
        although "stalled-1_87960e3a-a784-4a2b-bfc9-5f485ebf4e77" holds the Lease.'
      observedGeneration: 1
      reason: NoMatchingPods
      status: "True"
      type: Stalled
    leaders: stalled-1_87960e3a-a784-4a2b-bfc9-5f485ebf4e77
    leases:
    - fastFailover: false
      leader: stalled-1_87960e3a-a784-4a2b-bfc9-5f485ebf4e77
      message: No Pod matches selector app=another in namespace default, although
        "stalled-1_87960e3a-a784-4a2b-bfc9-5f485ebf4e77" holds the Lease.
      name: stalled
      reason: NoMatchingPods
      standbys: 0
    observedGeneration: 1
    readyLeases: 0/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"lease-coordinator.dev/v1alpha1","kind":"LeasePolicy","metadata":{"annotations":{},"name":"tuned","namespace":"default"},"spec":{"ignoreCordons":true,"leases":["tuned","tuned-*"],"minTerm":"20m","preemption":"Never","strategy":"NewestBinaryVersion"}}
    creationTimestamp: "2026-12-30T00:25:32Z"
    generation: 1
    name: tuned
    namespace: default
    resourceVersion: "388"
    uid: 8d3236d4-46f8-40e9-8981-3774cde2f9cf
  spec:
    ignoreCordons: true
    leases:
    - tuned
    - tuned-*
    minTerm: 20m
    preemption: Never
    strategy: NewestBinaryVersion
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T00:25:32Z"
      message: No Lease in namespace default matches ["tuned-*"]. Check spec.leases,
        unless the controller has yet to start.
      observedGeneration: 1
      reason: LeaseNotFound
      status: "True"
      type: Ready
    - lastTransitionTime: "2026-12-30T00:25:32Z"
      message: No Lease in namespace default matches ["tuned-*"].
      observedGeneration: 1
      reason: NoLeader
      status: "False"
      type: HasLeader
    leaders: n12-a
    leases:
    - fastFailover: false
      fastFailoverMessage: 'No proof of death: the holder does not name its Pod.'
      fastFailoverReason: PodNotNamed
      leader: n12-a
      name: tuned
      node: n12
      reason: Coordinated
      standbys: 0
      strategy: lease-coordinator.dev/NewestBinaryVersion
      version: 1.36.0
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"lease-coordinator.dev/v1alpha1","kind":"LeasePolicy","metadata":{"annotations":{},"name":"unknown","namespace":"default"},"spec":{"leases":["unknown"],"strategy":"example.com/Unknown"}}
    creationTimestamp: "2026-12-30T00:25:33Z"
    generation: 1
    name: unknown
    namespace: default
    resourceVersion: "410"
    uid: cb05c40a-8924-4346-940c-ecdddef0f2db
  spec:
    leases:
    - unknown
    strategy: example.com/Unknown
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T00:25:34Z"
      message: The coordinator has no strategy "example.com/Unknown", so spec.strategy
        is ignored. It has ["OldestEmulationVersion" "lease-coordinator.dev/NewestBinaryVersion"
        "lease-coordinator.dev/OldestMinorVersion" "lease-coordinator.dev/Rollout"
        "lease-coordinator.dev/Spread" "lease-coordinator.dev/Sticky"].
      observedGeneration: 1
      reason: UnknownStrategy
      status: "False"
      type: Ready
    - lastTransitionTime: "2026-12-30T00:25:34Z"
      message: There is no leader for lease unknown.
      observedGeneration: 1
      reason: NoLeader
      status: "False"
      type: HasLeader
    leases:
    - fastFailover: false
      message: The coordinator has no strategy "example.com/Unknown", so spec.strategy
        is ignored. It has ["OldestEmulationVersion" "lease-coordinator.dev/NewestBinaryVersion"
        "lease-coordinator.dev/OldestMinorVersion" "lease-coordinator.dev/Rollout"
        "lease-coordinator.dev/Spread" "lease-coordinator.dev/Sticky"].
      name: unknown
      reason: UnknownStrategy
      standbys: 0
    observedGeneration: 1
    readyLeases: 0/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"lease-coordinator.dev/v1alpha1","kind":"LeasePolicy","metadata":{"annotations":{},"name":"waiting","namespace":"default"},"spec":{"leases":["missing"],"pods":{"container":"main","namespace":"kube-system","selector":{"matchExpressions":[{"key":"app","operator":"In","values":["a","b"]}]}}}}
    creationTimestamp: "2026-12-30T00:25:34Z"
    generation: 1
    name: waiting
    namespace: default
    resourceVersion: "412"
    uid: 7ad74775-3276-46e7-9140-fc9c0119eaf5
  spec:
    leases:
    - missing
    pods:
      container: main
      namespace: kube-system
      selector:
        matchExpressions:
        - key: app
          operator: In
          values:
          - a
          - b
  status:
    conditions:
    - lastTransitionTime: "2026-12-30T00:25:34Z"
      message: No Lease in namespace default matches ["missing"]. Check spec.leases,
        unless the controller has yet to start.
      observedGeneration: 1
      reason: LeaseNotFound
      status: "True"
      type: Ready
    - lastTransitionTime: "2026-12-30T00:25:34Z"
      message: No Lease in namespace default matches ["missing"].
      observedGeneration: 1
      reason: NoLeader
      status: "False"
      type: HasLeader
    leases:
    - fastFailover: false
      message: The Lease does not exist. The policy takes effect when it is created.
      name: missing
      reason: LeaseNotFound
      standbys: 0
    observedGeneration: 1
    readyLeases: 0/1
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-30T00:25:20Z"
    generation: 1
    labels:
      app: cart
    name: cart-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: cart-100
      uid: cart-1.0.0
    resourceVersion: "532"
    uid: 64ed56df-ffea-42c8-8ef0-0c60343976c9
  spec:
    containers:
    - image: example.com/cart:1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n5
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
    containerStatuses:
    - containerID: containerd://cart-1-main-0
      image: x
      imageID: x
      lastState: {}
      name: main
      ready: false
      restartCount: 0
      state:
        terminated:
          containerID: containerd://cart-1-main-0
          exitCode: 137
          finishedAt: "2026-12-30T00:25:48Z"
          reason: Error
          startedAt: "2026-12-30T00:25:20Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-30T00:25:26Z"
    generation: 1
    labels:
      app: cart
    name: cart-2
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: cart-200
      uid: cart-2.0.0
    resourceVersion: "326"
    uid: f5467276-3198-425a-b192-3aa2ec693996
  spec:
    containers:
    - image: example.com/cart:2.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n6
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
    containerStatuses:
    - containerID: containerd://cart-2-main-0
      image: x
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-30T00:25:26Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-30T00:25:21Z"
    generation: 1
    labels:
      app: misspelt
    name: misspelt-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: misspelt-100
      uid: misspelt-1.0.0
    resourceVersion: "285"
    uid: 4bb325e3-4c6d-40b5-8afd-3eb45381faa0
  spec:
    containers:
    - image: example.com/misspelt:1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n5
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
    containerStatuses:
    - containerID: containerd://misspelt-1-main-0
      image: x
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-30T00:25:21Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-30T00:25:27Z"
    generation: 1
    labels:
      app: misspelt
    name: misspelt-2
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: misspelt-100
      uid: misspelt-1.0.0
    resourceVersion: "332"
    uid: a6bce834-3e96-479b-9868-6d98656538b2
  spec:
    containers:
    - image: example.com/misspelt:1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n6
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
    containerStatuses:
    - containerID: containerd://misspelt-2-main-0
      image: x
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-30T00:25:27Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-30T00:25:18Z"
    generation: 1
    labels:
      app: exited
      lease-coordinator.dev/candidate: "true"
    name: n7-a
    namespace: default
    resourceVersion: "521"
    uid: 1b4e4ff6-80fe-4776-9a60-4351864628ed
  spec:
    containers:
    - image: example.com/exited:1.36.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n7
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
    containerStatuses:
    - containerID: containerd://n7-a-main-0
      image: x
      imageID: x
      lastState: {}
      name: main
      ready: false
      restartCount: 0
      state:
        terminated:
          containerID: containerd://n7-a-main-0
          exitCode: 137
          finishedAt: "2026-12-30T00:25:48Z"
          reason: Error
          startedAt: "2026-12-30T00:25:18Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-30T00:25:22Z"
    generation: 1
    labels:
      app: op
    name: op-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: op-100
      uid: op-1.0.0
    resourceVersion: "293"
    uid: 5e57cdae-a79f-4cc8-b23e-2d7b1316a347
  spec:
    containers:
    - image: example.com/op:1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n5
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
    containerStatuses:
    - containerID: containerd://op-1-main-0
      image: x
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-30T00:25:22Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-30T00:25:28Z"
    generation: 1
    labels:
      app: op
    name: op-2
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: op-100
      uid: op-1.0.0
    resourceVersion: "341"
    uid: 4e08542f-11a2-497f-b981-22028aa20308
  spec:
    containers:
    - image: example.com/op:1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n6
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
    containerStatuses:
    - containerID: containerd://op-2-main-0
      image: x
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-30T00:25:28Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-30T00:25:22Z"
    generation: 1
    labels:
      app: plane
    name: plane-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: plane-100
      uid: plane-1.0.0
    resourceVersion: "299"
    uid: 9c23cb44-40aa-41cf-91a2-537fdc7a374f
  spec:
    containers:
    - image: example.com/plane:1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n5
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
    containerStatuses:
    - containerID: containerd://plane-1-main-0
      image: x
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-30T00:25:22Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-30T00:25:29Z"
    generation: 1
    labels:
      app: plane
    name: plane-2
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: plane-100
      uid: plane-1.0.0
    resourceVersion: "350"
    uid: 88a35418-c057-47d5-88f9-82653a5f7ad9
  spec:
    containers:
    - image: example.com/plane:1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n6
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
    containerStatuses:
    - containerID: containerd://plane-2-main-0
      image: x
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-30T00:25:29Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-30T00:25:24Z"
    generation: 1
    labels:
      app: shop
    name: shop-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: shop-100
      uid: shop-1.0.0
    resourceVersion: "549"
    uid: ebdfed50-31b0-4eee-b4ff-723cc1dcc308
  spec:
    containers:
    - image: example.com/shop:1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n5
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
    containerStatuses:
    - containerID: containerd://shop-1-main-0
      image: x
      imageID: x
      lastState: {}
      name: main
      ready: false
      restartCount: 0
      state:
        terminated:
          containerID: containerd://shop-1-main-0
          exitCode: 0
          finishedAt: "2026-12-30T00:25:49Z"
          reason: Completed
          startedAt: "2026-12-30T00:25:24Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-30T00:25:30Z"
    generation: 1
    labels:
      app: shop
    name: shop-2
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: shop-100
      uid: shop-1.0.0
    resourceVersion: "354"
    uid: ed53e61f-da45-4029-b01f-e4343f668dd7
  spec:
    containers:
    - image: example.com/shop:1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n6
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
    containerStatuses:
    - containerID: containerd://shop-2-main-0
      image: x
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-30T00:25:30Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-30T00:25:32Z"
    generation: 1
    labels:
      app: stalled
    name: stalled-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: stalled-100
      uid: stalled-1.0.0
    resourceVersion: "392"
    uid: 040bfd99-596e-4cad-9cd1-39b43823d574
  spec:
    containers:
    - image: example.com/stalled:1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n5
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
    containerStatuses:
    - containerID: containerd://stalled-1-main-0
      image: x
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-30T00:25:32Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2026-12-30T00:25:16Z"
    name: n1
    resourceVersion: "218"
    uid: a4c9e7e5-b720-4f67-b01d-83322cb81432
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
    creationTimestamp: "2026-12-30T00:25:16Z"
    name: n2
    resourceVersion: "219"
    uid: eea3009e-a079-47a7-8e38-52a8faa2e5e5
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
    creationTimestamp: "2026-12-30T00:25:16Z"
    name: n3
    resourceVersion: "220"
    uid: 64d364c2-bc46-40e9-b7bc-a1d50275830d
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
    creationTimestamp: "2026-12-30T00:25:16Z"
    name: n4
    resourceVersion: "221"
    uid: 53d63416-08ce-45ed-a2f3-68707a8237bf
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
    creationTimestamp: "2026-12-30T00:25:16Z"
    name: n5
    resourceVersion: "222"
    uid: 20c92654-bedf-4b3d-b498-417d989b4217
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
    creationTimestamp: "2026-12-30T00:25:16Z"
    name: n6
    resourceVersion: "223"
    uid: b0d05932-29be-424f-b807-a53fbebdb53b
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
    creationTimestamp: "2026-12-30T00:25:16Z"
    name: n7
    resourceVersion: "224"
    uid: 72fcb509-0939-4bc8-a219-8d49c3c8ddff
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
    creationTimestamp: "2026-12-30T00:25:16Z"
    name: n8
    resourceVersion: "225"
    uid: dc20deba-ee97-4a5c-8808-672af53973d8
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
