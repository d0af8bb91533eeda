apiVersion: v1
items:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/fencing-token: "487"
      lease-coordinator.dev/last-change: '{"why":"NotTakenUp","when":"2026-12-28T23:19:20Z","leaderless":"15.641s"}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n9-a","host":"n9-a","version":"1.36.0/1.36.0","at":"2026-12-28T23:19:21Z","count":2,"cause":"notTakenUp","streak":2}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-28T23:19:05Z"
    name: absent
    namespace: default
    resourceVersion: "733"
    uid: 91c3e6fa-ddfa-434d-8cfe-c0455ee9f457
  spec:
    acquireTime: "2026-12-28T23:19:20.329152Z"
    holderIdentity: n10-a
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2026-12-28T23:19:50.345452Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-28T23:19:02Z","until":"2026-12-29T00:19:02Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/last-change: '{"from":"cart-1_f26d4033-7132-456f-8b59-3a02164689c9","why":"TermEnded","when":"2026-12-28T23:19:44Z","term":2,"leaderless":"8.453s","estimated":true}'
      lease-coordinator.dev/record: '{"trial":{"candidate":"cart-2","host":"n-cart-2","version":"2.0.0/2.0.0","at":"2026-12-28T23:19:26Z"}}'
      lease-coordinator.dev/selector: app=cart
      lease-coordinator.dev/strategy: lease-coordinator.dev/Rollout
    creationTimestamp: "2026-12-28T23:18:51Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: cart
    namespace: default
    resourceVersion: "734"
    uid: 6be1c6cc-1844-4e10-8518-4aa606d5ea83
  spec:
    acquireTime: "2026-12-28T23:19:44.351705Z"
    holderIdentity: cart-2_3cd78540-668d-4f87-a130-3eb043ad7303
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2026-12-28T23:19:50.432449Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-28T23:19:02Z","until":"2026-12-29T00:19:02Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "424"
      lease-coordinator.dev/last-change: '{"from":"n2-a","why":"Expired","when":"2026-12-28T23:19:18Z","leaderless":"15.001s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n2-a","host":"n2","version":"1.36.0/1.36.0","at":"2026-12-28T23:19:19Z","count":1,"streak":1}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-28T23:18:51Z"
    name: crashed
    namespace: default
    resourceVersion: "735"
    uid: 34152484-d094-4fc9-90e6-166ffe005944
  spec:
    acquireTime: "2026-12-28T23:19:18.725480Z"
    holderIdentity: n1-a
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: "2026-12-28T23:19:50.754670Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-28T23:19:02Z","until":"2026-12-29T00:19:02Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "400"
      lease-coordinator.dev/last-change: '{"from":"n3-a","why":"Requested","by":"admin","when":"2026-12-28T23:19:02Z"}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-28T23:18:51Z"
    name: drained
    namespace: default
    resourceVersion: "737"
    uid: 852f3b01-d2a7-4c96-aaf9-767767ff6e97
  spec:
    acquireTime: "2026-12-28T23:19:02.871635Z"
    holderIdentity: n4-a
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2026-12-28T23:19:50.935677Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-28T23:19:02Z","until":"2026-12-29T00:19:02Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "432"
      lease-coordinator.dev/last-change: '{"from":"n7-a","why":"HolderExited","when":"2026-12-28T23:19:05Z","leaderless":"1.751s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n7-a","host":"n7","version":"1.36.0/1.36.0","at":"2026-12-28T23:19:06Z","count":1,"streak":1}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-28T23:18:52Z"
    name: exited
    namespace: default
    resourceVersion: "732"
    uid: 2517c07f-3c49-4cad-8ac0-cb3716269cf9
  spec:
    acquireTime: "2026-12-28T23:19:05.983689Z"
    holderIdentity: n8-a
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2026-12-28T23:19:50.017858Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/fencing-token: "360"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2026-12-28T23:18:58Z"}'
      lease-coordinator.dev/once: '{"v1":{"attempts":1,"token":"360","exitCode":0,"at":"2026-12-28T23:18:58Z"}}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-28T23:18:58Z"
    name: migrate
    namespace: default
    resourceVersion: "371"
    uid: 3b9c0d6d-25de-4aa2-8f98-10a58daafb38
  spec:
    acquireTime: "2026-12-28T23:18:58.355991Z"
    holderIdentity: ""
    leaseDurationSeconds: 1
    leaseTransitions: 1
    renewTime: "2026-12-28T23:18:59.039469Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-28T23:19:02Z","until":"2026-12-29T00:19:02Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/adopt: app=op
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2026-12-28T23:18:50Z","term":1,"estimated":true}'
      lease-coordinator.dev/selector: app=op
      lease-coordinator.dev/strategy: OldestEmulationVersion
      lease-coordinator.dev/successors: web-1,web-2
    creationTimestamp: "2026-12-28T23:18:50Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: op
    namespace: default
    resourceVersion: "730"
    uid: 03cc164d-3661-404c-8809-7d6b69152b61
  spec:
    acquireTime: "2026-12-28T23:18:50.927990Z"
    holderIdentity: web-1_e1b8c529-ef8b-4bac-9b27-ef1103b4c90a
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2026-12-28T23:19:49.785415Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-28T23:19:02Z","until":"2026-12-29T00:19:02Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "421"
      lease-coordinator.dev/ignore-cordons: "true"
      lease-coordinator.dev/last-change: '{"from":"n5-a","why":"HandedOver","when":"2026-12-28T23:19:03Z"}'
      lease-coordinator.dev/paused: "true"
      lease-coordinator.dev/preemption: never
      lease-coordinator.dev/record: '{"trial":{"candidate":"n6-a","host":"n6","version":"1.36.0/1.36.0","at":"2026-12-28T23:19:04Z"}}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
      lease-coordinator.dev/strategy-override: lease-coordinator.dev/Sticky
    creationTimestamp: "2026-12-28T23:18:51Z"
    name: paused
    namespace: default
    resourceVersion: "729"
    uid: 828c20dd-8c89-4ff5-bfbc-cc0fcde74cbe
  spec:
    acquireTime: "2026-12-28T23:19:03.696337Z"
    holderIdentity: n6-a
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2026-12-28T23:19:49.744247Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-28T23:19:02Z","until":"2026-12-29T00:19:02Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/last-change: '{"from":"shop-1_984d2fc9-a9f9-4572-974f-0893aae76135","why":"HolderExited","when":"2026-12-28T23:19:08Z","term":2,"leaderless":"3.455s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"shop-1","host":"n-shop-1","version":"1.2.3/1.2.0","at":"2026-12-28T23:19:09Z","count":1,"streak":1}]}'
      lease-coordinator.dev/selector: app=shop
      lease-coordinator.dev/selector-container: main
      lease-coordinator.dev/strategy: lease-coordinator.dev/Rollout
    creationTimestamp: "2026-12-28T23:18:51Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: shop
    namespace: default
    resourceVersion: "738"
    uid: 696acd85-a0ee-4174-81c9-3621fb7503a8
  spec:
    acquireTime: "2026-12-28T23:19:08.936924Z"
    holderIdentity: shop-2_acdf770b-10ce-414d-abb9-290fd9760b9e
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2026-12-28T23:19:51.327456Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-28T23:19:02Z","until":"2026-12-29T00:19:02Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "275"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2026-12-28T23:18:51Z","leaderless":"1ms"}'
      lease-coordinator.dev/strategy: lease-coordinator.dev/NewestBinaryVersion
    creationTimestamp: "2026-12-28T23:18:51Z"
    name: tuned
    namespace: default
    resourceVersion: "731"
    uid: 32e79b47-c788-4cf7-bf76-6322ced9acf6
  spec:
    acquireTime: "2026-12-28T23:18:51.628841Z"
    holderIdentity: n11-a
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2026-12-28T23:19:49.793099Z"
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: af5f3bf7-12c7-4cac-aa60-b19b3c26151f
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-28T23:18:51Z"
    generation: 5
    labels:
      kubernetes.io/hostname: n1
    name: n1-a
    namespace: default
    resourceVersion: "507"
    uid: 7d51c6b2-7db1-43e2-b7a6-b33eab4e3827
  spec:
    binaryVersion: 1.37.0
    emulationVersion: 1.37.0
    leaseName: crashed
    pingTime: "2026-12-28T23:19:13.613390Z"
    renewTime: "2026-12-28T23:19:13.776649Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 36f8184e-7818-408f-b73d-dcaa49a3dc9b
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-28T23:19:14Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n10
    name: n10-a
    namespace: default
    resourceVersion: "524"
    uid: 8ade60c7-abe7-47f3-a5b4-7973d9e4aaa8
  spec:
    binaryVersion: 1.37.0
    emulationVersion: 1.37.0
    leaseName: absent
    pingTime: "2026-12-28T23:19:16.960784Z"
    renewTime: "2026-12-28T23:19:17.008358Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: c10d2765-7ea6-46aa-8c2e-4612ddd45a8f
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-28T23:18:51Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n11
    name: n11-a
    namespace: default
    resourceVersion: "272"
    uid: 03aa77ba-b19d-42e2-8522-54fe94077153
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: tuned
    renewTime: "2026-12-28T23:18:51.536317Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 52cc2eb3-947d-4369-a129-ce9549be73db
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-28T23:18:55Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n12
    name: n12-a
    namespace: default
    resourceVersion: "316"
    uid: c4e52867-6a9e-422f-87ba-6c35e3849513
  spec:
    binaryVersion: 1.37.0
    emulationVersion: 1.37.0
    leaseName: tuned
    renewTime: "2026-12-28T23:18:55.420022Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: aee94f5f-7ab0-4cfc-890c-e08f4ade14af
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-28T23:18:55Z"
    generation: 2
    labels:
      kubernetes.io/hostname: n2
    name: n2-a
    namespace: default
    resourceVersion: "506"
    uid: 4932889f-8095-414c-9804-4661aa5de4a2
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: crashed
    pingTime: "2026-12-28T23:19:13.545065Z"
    renewTime: "2026-12-28T23:18:55.416307Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: b36f527f-df56-4bbf-9294-501362ad891c
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-28T23:18:51Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n3
    name: n3-a
    namespace: default
    resourceVersion: "411"
    uid: 10658375-da5d-43d7-9449-5a0543a3fd32
  spec:
    binaryVersion: 1.36.0-rc.1+k3s1
    emulationVersion: 1.36.0-rc.1+k3s1
    leaseName: drained
    pingTime: "2026-12-28T23:19:02.683092Z"
    renewTime: "2026-12-28T23:19:02.974626Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 8e0e0e68-0411-42d7-b54b-bde57bc63b1f
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-28T23:18:55Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n4
    name: n4-a
    namespace: default
    resourceVersion: "397"
    uid: cc2a084e-0610-474d-89ee-c219a1f79db8
  spec:
    binaryVersion: 1.37.0
    emulationVersion: 1.37.0
    leaseName: drained
    pingTime: "2026-12-28T23:19:02.619558Z"
    renewTime: "2026-12-28T23:19:02.802641Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/ineligible: barred by admin
      lease-coordinator.dev/ineligible-until: "2026-12-29T01:19:04Z"
      lease-coordinator.dev/instance: 93015546-002c-4d9b-a75b-678704d870d1
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-28T23:18:51Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n5
    name: n5-a
    namespace: default
    resourceVersion: "431"
    uid: 6fcdaf16-b30b-4cd1-b885-a03a65d95dcc
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: paused
    pingTime: "2026-12-28T23:19:03.570938Z"
    renewTime: "2026-12-28T23:19:03.775301Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 1ad99da7-4b11-450a-a18e-8901e6f82974
      lease-coordinator.dev/priority: "7"
      lease-coordinator.dev/priority-until: "2026-12-29T01:19:03Z"
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-28T23:18:55Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n6
    name: n6-a
    namespace: default
    resourceVersion: "420"
    uid: 116e08b2-db67-42c8-844c-7142067df964
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: paused
    pingTime: "2026-12-28T23:19:03.438817Z"
    renewTime: "2026-12-28T23:19:03.636411Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 6c0bd92a-d7e3-43c6-965c-82cd660e955c
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-28T23:18:52Z"
    generation: 2
    labels:
      kubernetes.io/hostname: n7
    name: n7-a
    namespace: default
    resourceVersion: "455"
    uid: 9bbd8b9f-c045-4871-8327-435a85ab29e8
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: exited
    pingTime: "2026-12-28T23:19:05.966169Z"
    renewTime: "2026-12-28T23:18:52.137444Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 2b9bf53c-cbd6-42a8-b391-7518d9755333
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-28T23:18:55Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n8
    name: n8-a
    namespace: default
    resourceVersion: "452"
    uid: 661d8026-d2a2-4426-931e-d3f97b2e5a9c
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: exited
    pingTime: "2026-12-28T23:19:05.836883Z"
    renewTime: "2026-12-28T23:19:05.949464Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    creationTimestamp: "2026-12-28T23:19:05Z"
    generation: 34
    name: n9-a
    namespace: default
    resourceVersion: "736"
    uid: 2f8465da-7864-424b-914f-f2ac069e695a
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: absent
    renewTime: "2026-12-28T23:19:50.530560Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-28T23:19:20Z"
    generation: 1
    name: absent
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: absent
      uid: 91c3e6fa-ddfa-434d-8cfe-c0455ee9f457
    resourceVersion: "550"
    uid: d4fad1df-bff5-4636-9d78-90c409097c56
  status:
    leader: n10-a
    since: "2026-12-28T23:19:20.329152Z"
    terms:
    - acquired: "2026-12-28T23:19:20.329152Z"
      holder: n10-a
      leaderless: 15.65s
      node: n10
      reason: NotTakenUp
      sentence: n9-a was appointed but did not renew the Lease in time
      strategy: OldestEmulationVersion
      token: "487"
      version: 1.37.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-28T23:18:57Z"
    generation: 2
    name: cart
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: cart
      uid: 6be1c6cc-1844-4e10-8518-4aa606d5ea83
    resourceVersion: "693"
    uid: abdd1188-3636-4b3c-88b0-8b2c8fef7491
  status:
    leader: cart-2_3cd78540-668d-4f87-a130-3eb043ad7303
    since: "2026-12-28T23:19:44.351705Z"
    terms:
    - acquired: "2026-12-28T23:19:44.351705Z"
      from: cart-1_f26d4033-7132-456f-8b59-3a02164689c9
      holder: cart-2_3cd78540-668d-4f87-a130-3eb043ad7303
      leaderless: 8.479s
      leaderlessEstimated: true
      node: n-cart-2
      pod: cart-2
      reason: TermEnded
      sentence: cart-1 is replaced because it is on a cordoned node
      strategy: lease-coordinator.dev/Rollout
      version: 2.0.0
    - acquired: "2026-12-28T23:18:51.061655Z"
      ended: "2026-12-28T23:19:35.898705Z"
      holder: cart-1_f26d4033-7132-456f-8b59-3a02164689c9
      leaderless: 0s
      leaderlessEstimated: true
      node: n-cart-1
      pod: cart-1
      reason: Acquired
      strategy: lease-coordinator.dev/Rollout
      version: 2.0.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-28T23:18:51Z"
    generation: 3
    name: crashed
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: crashed
      uid: 34152484-d094-4fc9-90e6-166ffe005944
    resourceVersion: "537"
    uid: 322ec444-2ee1-4a2b-ab5b-8f5d93d483a7
  status:
    leader: n1-a
    since: "2026-12-28T23:19:18.725480Z"
    terms:
    - acquired: "2026-12-28T23:19:18.725480Z"
      from: n2-a
      holder: n1-a
      leaderless: 15.008s
      leaderlessEstimated: true
      node: n1
      reason: Expired
      sentence: the claim of n2-a has expired
      strategy: OldestEmulationVersion
      token: "424"
      version: 1.37.0
    - acquired: "2026-12-28T23:18:55.671669Z"
      ended: "2026-12-28T23:19:03.724480Z"
      from: n1-a
      holder: n2-a
      leaderless: 22ms
      node: n2
      reason: HandedOver
      sentence: n2-a ranks above n1-a
      strategy: OldestEmulationVersion
      token: "317"
      version: 1.36.0
    - acquired: "2026-12-28T23:18:51.516591Z"
      ended: "2026-12-28T23:18:55.671669Z"
      holder: n1-a
      leaderless: 6ms
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "267"
      version: 1.37.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-28T23:18:51Z"
    generation: 2
    name: drained
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: drained
      uid: 852f3b01-d2a7-4c96-aaf9-767767ff6e97
    resourceVersion: "412"
    uid: c477f579-91d3-4d8e-b962-4c9e16021753
  status:
    leader: n4-a
    since: "2026-12-28T23:19:02.871635Z"
    terms:
    - acquired: "2026-12-28T23:19:02.871635Z"
      by: admin
      byReason: upgrade
      from: n3-a
      holder: n4-a
      leaderless: 30ms
      node: n4
      reason: Requested
      sentence: requested by admin (upgrade)
      strategy: OldestEmulationVersion
      token: "400"
      version: 1.37.0
    - acquired: "2026-12-28T23:18:51.668489Z"
      ended: "2026-12-28T23:19:02.871635Z"
      holder: n3-a
      leaderless: 115ms
      node: n3
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "274"
      version: 1.36.0-rc.1+k3s1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-28T23:18:52Z"
    generation: 2
    name: exited
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: exited
      uid: 2517c07f-3c49-4cad-8ac0-cb3716269cf9
    resourceVersion: "456"
    uid: 2156d9bd-9c5b-4f05-b0fd-3107fad4c39d
  status:
    leader: n8-a
    since: "2026-12-28T23:19:05.983689Z"
    terms:
    - acquired: "2026-12-28T23:19:05.983689Z"
      from: n7-a
      holder: n8-a
      leaderless: 1.773s
      leaderlessEstimated: true
      node: n8
      reason: HolderExited
      sentence: the container of n7-a has exited
      strategy: OldestEmulationVersion
      token: "432"
      version: 1.36.0
    - acquired: "2026-12-28T23:18:52.168356Z"
      ended: "2026-12-28T23:19:04.232689Z"
      holder: n7-a
      leaderless: 18ms
      node: n7
      pod: n7-a
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "292"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-28T23:18:58Z"
    generation: 1
    name: migrate
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: migrate
      uid: 3b9c0d6d-25de-4aa2-8f98-10a58daafb38
    resourceVersion: "363"
    uid: 3391def2-78b2-467c-9a50-745469fd0088
  status:
    leader: job
    since: "2026-12-28T23:18:58.355991Z"
    terms:
    - acquired: "2026-12-28T23:18:58.355991Z"
      holder: job
      leaderless: 9ms
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "360"
      version: 0.0.1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-28T23:18:56Z"
    generation: 1
    name: op
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: op
      uid: 03cc164d-3661-404c-8809-7d6b69152b61
    resourceVersion: "332"
    uid: 7f1e56dd-5bc7-4d7f-a589-38f2d028fb10
  status:
    leader: web-1_e1b8c529-ef8b-4bac-9b27-ef1103b4c90a
    since: "2026-12-28T23:18:50.927990Z"
    terms:
    - acquired: "2026-12-28T23:18:50.927990Z"
      holder: web-1_e1b8c529-ef8b-4bac-9b27-ef1103b4c90a
      leaderless: 0s
      leaderlessEstimated: true
      node: n-web-1
      pod: web-1
      reason: Acquired
      strategy: OldestEmulationVersion
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-28T23:18:51Z"
    generation: 2
    name: paused
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: paused
      uid: 828c20dd-8c89-4ff5-bfbc-cc0fcde74cbe
    resourceVersion: "428"
    uid: 80e07b3f-d864-4250-bba4-2c62f189a69a
  status:
    leader: n6-a
    since: "2026-12-28T23:19:03.696337Z"
    terms:
    - acquired: "2026-12-28T23:19:03.696337Z"
      from: n5-a
      holder: n6-a
      leaderless: 22ms
      node: n6
      reason: HandedOver
      sentence: n6-a has priority 7 until 2026-12-29T01:19:03Z
      strategy: OldestEmulationVersion
      token: "421"
      version: 1.36.0
    - acquired: "2026-12-28T23:18:51.668042Z"
      ended: "2026-12-28T23:19:03.696337Z"
      holder: n5-a
      leaderless: 120ms
      node: n5
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "276"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-28T23:18:56Z"
    generation: 2
    name: shop
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: shop
      uid: 696acd85-a0ee-4174-81c9-3621fb7503a8
    resourceVersion: "477"
    uid: 981eee55-2229-4949-bf19-95ff1b16f410
  status:
    leader: shop-2_acdf770b-10ce-414d-abb9-290fd9760b9e
    since: "2026-12-28T23:19:08.936924Z"
    terms:
    - acquired: "2026-12-28T23:19:08.936924Z"
      from: shop-1_984d2fc9-a9f9-4572-974f-0893aae76135
      holder: shop-2_acdf770b-10ce-414d-abb9-290fd9760b9e
      leaderless: 3.49s
      leaderlessEstimated: true
      node: n-shop-2
      pod: shop-2
      reason: HolderExited
      strategy: lease-coordinator.dev/Rollout
      version: 1.2.3
    - acquired: "2026-12-28T23:18:50.967714Z"
      ended: "2026-12-28T23:19:05.481924Z"
      holder: shop-1_984d2fc9-a9f9-4572-974f-0893aae76135
      leaderless: 0s
      leaderlessEstimated: true
      node: n-shop-1
      pod: shop-1
      reason: Acquired
      strategy: lease-coordinator.dev/Rollout
      version: 1.2.3
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-28T23:18:51Z"
    generation: 1
    name: tuned
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: tuned
      uid: 32e79b47-c788-4cf7-bf76-6322ced9acf6
    resourceVersion: "290"
    uid: 34557114-7bae-40fc-9c1d-d4b00bf85faf
  status:
    leader: n11-a
    since: "2026-12-28T23:18:51.628841Z"
    terms:
    - acquired: "2026-12-28T23:18:51.628841Z"
      holder: n11-a
      leaderless: 87ms
      node: n11
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: lease-coordinator.dev/NewestBinaryVersion
      token: "275"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2026-12-28T23:18:57Z"
    generation: 1
    name: cart
    namespace: default
    resourceVersion: "696"
    uid: 64d6b98e-0f1d-44cf-b340-3e9e44b005c2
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
    - lastTransitionTime: "2026-12-28T23:18:58Z"
      message: Lease cart is coordinated by strategy lease-coordinator.dev/Rollout.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    leaders: cart-2
    leases:
    - fastFailover: true
      leader: cart-2
      name: cart
      node: n-cart-2
      pod: cart-2
      reason: Coordinated
      standbys: 0
      strategy: lease-coordinator.dev/Rollout
      version: 2.0.0
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2026-12-28T23:18:56Z"
    generation: 1
    name: shop
    namespace: default
    resourceVersion: "479"
    uid: 70ffe758-bf05-4516-9e19-76f05b5eb27e
  spec:
    leases:
    - shop
    pods:
      container: main
      selector:
        matchLabels:
          app: shop
    strategy: Rollout
  status:
    conditions:
    - lastTransitionTime: "2026-12-28T23:18:57Z"
      message: Lease shop is coordinated by strategy lease-coordinator.dev/Rollout.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    leaders: shop-2
    leases:
    - fastFailover: true
      leader: shop-2
      name: shop
      node: n-shop-2
      pod: shop-2
      reason: Coordinated
      standbys: 0
      strategy: lease-coordinator.dev/Rollout
      version: 1.2.3
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2026-12-28T23:18:41Z"
    generation: 1
    name: tuned
    namespace: default
    resourceVersion: "327"
    uid: bcd1db28-ee50-4b0f-90a9-7d709608f317
  spec:
    ignoreCordons: true
    leases:
    - tuned
    - tuned-*
    minTerm: 10m
    preemption: Never
    strategy: NewestBinaryVersion
  status:
    conditions:
    - lastTransitionTime: "2026-12-28T23:18:51Z"
      message: Lease tuned is coordinated by strategy lease-coordinator.dev/NewestBinaryVersion.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    leaders: n11-a
    leases:
    - fastFailover: false
      fastFailoverMessage: 'No proof of death: the holder does not name its Pod.'
      leader: n11-a
      name: tuned
      node: n11
      reason: Coordinated
      standbys: 1
      strategy: lease-coordinator.dev/NewestBinaryVersion
      version: 1.36.0
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2026-12-28T23:18:41Z"
    generation: 1
    name: waiting
    namespace: default
    resourceVersion: "232"
    uid: 6a535e1f-b7fc-4e05-87e1-3d1bcff97685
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
    - lastTransitionTime: "2026-12-28T23:18:42Z"
      message: 'Lease missing: The Lease does not exist. The policy takes effect when
        it is created.'
      observedGeneration: 1
      reason: LeaseNotFound
      status: "False"
      type: Ready
    leases:
    - fastFailover: false
      message: The Lease does not exist. The policy takes effect when it is created.
      name: missing
      reason: LeaseNotFound
      standbys: 0
    readyLeases: 0/1
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-28T23:18:45Z"
    generation: 1
    labels:
      app: cart
    name: cart-1
    namespace: default
    resourceVersion: "698"
    uid: 4b77d923-3556-44e2-ba9c-81f540dab510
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
    nodeName: n-cart-1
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
          finishedAt: "2026-12-28T23:19:44Z"
          reason: Error
          startedAt: "2026-12-28T23:18:45Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-28T23:18:46Z"
    generation: 1
    labels:
      app: cart
    name: cart-2
    namespace: default
    resourceVersion: "250"
    uid: 25e2bd51-f0ba-4bda-93bb-9ab0255e55f6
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
    nodeName: n-cart-2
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
          startedAt: "2026-12-28T23:18:46Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-28T23:18:47Z"
    generation: 1
    labels:
      app: exited
      lease-coordinator.dev/candidate: "true"
    name: n7-a
    namespace: default
    resourceVersion: "450"
    uid: 50ebbef8-c2a6-4e35-ab0b-c64053e665d8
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
    nodeName: n-n7-a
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
          finishedAt: "2026-12-28T23:19:05Z"
          reason: Error
          startedAt: "2026-12-28T23:18:47Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-28T23:18:43Z"
    generation: 1
    labels:
      app: shop
    name: shop-1
    namespace: default
    resourceVersion: "458"
    uid: 55605f94-0c22-48ef-b9e2-644cf535cdb4
  spec:
    containers:
    - image: example.com/shop:1.2.3
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n-shop-1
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
          exitCode: 137
          finishedAt: "2026-12-28T23:19:05Z"
          reason: Error
          startedAt: "2026-12-28T23:18:43Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-28T23:18:44Z"
    generation: 1
    labels:
      app: shop
    name: shop-2
    namespace: default
    resourceVersion: "242"
    uid: 1edb9597-98c3-4cf7-99a1-7fb957f0c9ae
  spec:
    containers:
    - image: example.com/shop:1.2.3
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n-shop-2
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
          startedAt: "2026-12-28T23:18:44Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-28T23:18:41Z"
    generation: 1
    labels:
      app: op
    name: web-1
    namespace: default
    resourceVersion: "233"
    uid: 653c60ed-86ae-4693-8b6e-a9a1f02338db
  spec:
    containers:
    - image: example.com/op:1.36.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n-web-1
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
    - containerID: containerd://web-1-main-0
      image: x
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-28T23:18:42Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-28T23:18:42Z"
    generation: 1
    labels:
      app: op
    name: web-2
    namespace: default
    resourceVersion: "236"
    uid: 4492e348-2408-41b9-8db2-335429c77d96
  spec:
    containers:
    - image: example.com/op:1.37.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n-web-2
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
    - containerID: containerd://web-2-main-0
      image: x
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-28T23:18:43Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2026-12-28T23:18:48Z"
    name: n-cart-1
    resourceVersion: "443"
    uid: b9312383-0ddf-45af-93ad-304fe16e7a0e
  spec:
    taints:
    - effect: NoSchedule
      key: node.kubernetes.io/not-ready
    unschedulable: true
  status:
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
