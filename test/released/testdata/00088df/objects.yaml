apiVersion: v1
items:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-29T14:03:50Z","until":"2026-12-29T15:03:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "782"
      lease-coordinator.dev/last-change: '{"from":"n10-a","why":"NotTakenUp","when":"2026-12-29T14:04:09Z","leaderless":"5.014s"}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n9-a","host":"n9-a","version":"1.36.0/1.36.0","at":"2026-12-29T14:04:10Z","count":2,"cause":"notTakenUp","streak":2}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-29T14:03:28Z"
    name: absent
    namespace: default
    resourceVersion: "1044"
    uid: 5b76449a-8dab-4ece-bf6b-892a5effd5c7
  spec:
    acquireTime: "2026-12-29T14:04:09.014061Z"
    holderIdentity: n10-a
    leaseDurationSeconds: 15
    leaseTransitions: 4
    renewTime: "2026-12-29T14:04:43.027936Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-29T14:03:50Z","until":"2026-12-29T15:03:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/last-change: '{"from":"cart-1_af6dabce-0849-4a76-8e58-3c11f1f021e7","why":"TermEnded","when":"2026-12-29T14:04:19Z","term":2,"leaderless":"704ms","estimated":true}'
      lease-coordinator.dev/record: '{"trial":{"candidate":"cart-2","host":"n6","version":"2.0.0/2.0.0","at":"2026-12-29T14:04:08Z"}}'
      lease-coordinator.dev/selector: app=cart
      lease-coordinator.dev/strategy: lease-coordinator.dev/Rollout
      lease-coordinator.dev/successors: cart-1,cart-2
    creationTimestamp: "2026-12-29T14:03:25Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: cart
    namespace: default
    resourceVersion: "1052"
    uid: 279424e3-e7f8-4e62-85d2-537b7a123294
  spec:
    acquireTime: "2026-12-29T14:04:19.900818Z"
    holderIdentity: cart-2_35c2be3e-c387-4f7a-8522-b8560e8b6d27
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2026-12-29T14:04:44.071549Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-29T14:03:50Z","until":"2026-12-29T15:03:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "719"
      lease-coordinator.dev/last-change: '{"from":"n2-a","why":"Expired","when":"2026-12-29T14:04:01Z","leaderless":"15.001s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n2-a","host":"n2","version":"1.36.0/1.36.0","at":"2026-12-29T14:04:02Z","count":1,"streak":1}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-29T14:03:23Z"
    name: crashed
    namespace: default
    resourceVersion: "1048"
    uid: f344173c-c35e-4039-a9aa-f9b771aa56b3
  spec:
    acquireTime: "2026-12-29T14:04:01.477382Z"
    holderIdentity: n1-a
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: "2026-12-29T14:04:43.494916Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-29T14:03:50Z","until":"2026-12-29T15:03:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "620"
      lease-coordinator.dev/last-change: '{"from":"n3-a","why":"Requested","by":"admin","when":"2026-12-29T14:03:50Z"}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-29T14:03:23Z"
    name: drained
    namespace: default
    resourceVersion: "1040"
    uid: 7dc46ea7-5266-4fd4-9cb3-04bbcbe4b15b
  spec:
    acquireTime: "2026-12-29T14:03:50.623142Z"
    holderIdentity: n4-a
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2026-12-29T14:04:42.668975Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-29T14:03:50Z","until":"2026-12-29T15:03:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "549"
      lease-coordinator.dev/last-change: '{"from":"n7-a","why":"HolderExited","when":"2026-12-29T14:03:47Z","leaderless":"1.275s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n7-a","host":"n7","version":"1.36.0/1.36.0","at":"2026-12-29T14:03:48Z","count":1,"streak":1}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-29T14:03:24Z"
    name: exited
    namespace: default
    resourceVersion: "1049"
    uid: 3911933d-c50b-4be7-a9c8-75fb56609cd7
  spec:
    acquireTime: "2026-12-29T14:03:47.573942Z"
    holderIdentity: n8-a
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2026-12-29T14:04:43.610971Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-29T14:03:50Z","until":"2026-12-29T15:03:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2026-12-29T14:03:22Z","term":1,"estimated":true}'
      lease-coordinator.dev/record: '{"observeOnly":"IgnoresVacancy"}'
      lease-coordinator.dev/selector: app=legacy
      lease-coordinator.dev/selector-container: main
      lease-coordinator.dev/strategy: lease-coordinator.dev/Rollout
    creationTimestamp: "2026-12-29T14:03:22Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: legacy
    namespace: default
    resourceVersion: "1045"
    uid: 0dcb3695-0255-4525-8155-3babf609c735
  spec:
    acquireTime: "2026-12-29T14:04:31.041397Z"
    holderIdentity: legacy-2_b92c3b9f-6362-4803-8db9-ce18b5ad4052
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2026-12-29T14:04:43.121725Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/fencing-token: "264"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2026-12-29T14:03:23Z"}'
      lease-coordinator.dev/once: '{"v1":{"attempts":1,"token":"264","exitCode":0,"at":"2026-12-29T14:03:24Z"}}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-29T14:03:23Z"
    name: migrate
    namespace: default
    resourceVersion: "299"
    uid: 9d10a600-8010-49b1-857e-cc583ad66452
  spec:
    acquireTime: "2026-12-29T14:03:23.973665Z"
    holderIdentity: ""
    leaseDurationSeconds: 1
    leaseTransitions: 1
    renewTime: "2026-12-29T14:03:24.661663Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-29T14:03:50Z","until":"2026-12-29T15:03:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2026-12-29T14:03:26Z","term":1,"estimated":true}'
      lease-coordinator.dev/selector: app=misspelt
      lease-coordinator.dev/selector-container: mian
      lease-coordinator.dev/strategy: lease-coordinator.dev/Rollout
      lease-coordinator.dev/successors: misspelt-1,misspelt-2
    creationTimestamp: "2026-12-29T14:03:26Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: misspelt
    namespace: default
    resourceVersion: "1046"
    uid: ac325ef4-bcd8-467c-9588-78965cfc6807
  spec:
    acquireTime: "2026-12-29T14:03:26.909313Z"
    holderIdentity: misspelt-1_9ed27091-e91d-4553-8493-962006642cdc
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2026-12-29T14:04:43.234317Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-29T14:03:50Z","until":"2026-12-29T15:03:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/adopt: app=op
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2026-12-29T14:03:25Z","term":1,"estimated":true}'
      lease-coordinator.dev/selector: app=op
      lease-coordinator.dev/strategy: OldestEmulationVersion
      lease-coordinator.dev/successors: op-1,op-2
    creationTimestamp: "2026-12-29T14:03:25Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: op
    namespace: default
    resourceVersion: "1053"
    uid: a310afa9-be1e-4ad8-a703-0651052c29a7
  spec:
    acquireTime: "2026-12-29T14:03:25.667715Z"
    holderIdentity: op-1_f94743c3-ac04-4b8a-af7d-d0f10f8d22c0
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2026-12-29T14:04:44.073496Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-29T14:03:50Z","until":"2026-12-29T15:03:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "585"
      lease-coordinator.dev/ignore-cordons: "true"
      lease-coordinator.dev/last-change: '{"from":"n5-a","why":"HandedOver","when":"2026-12-29T14:03:49Z"}'
      lease-coordinator.dev/paused: "true"
      lease-coordinator.dev/preemption: never
      lease-coordinator.dev/record: '{"trial":{"candidate":"n6-a","host":"n6","version":"1.36.0/1.36.0","at":"2026-12-29T14:03:50Z"}}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
      lease-coordinator.dev/strategy-override: lease-coordinator.dev/Sticky
    creationTimestamp: "2026-12-29T14:03:23Z"
    name: paused
    namespace: default
    resourceVersion: "1050"
    uid: 66b0e6b6-dab0-49f9-98be-6e2f385b7d3c
  spec:
    acquireTime: "2026-12-29T14:03:49.725379Z"
    holderIdentity: n6-a
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2026-12-29T14:04:43.747237Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-29T14:03:50Z","until":"2026-12-29T15:03:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2026-12-29T14:03:26Z","term":1,"estimated":true}'
      lease-coordinator.dev/selector: app=plane
      lease-coordinator.dev/selector-container: main
      lease-coordinator.dev/strategy: lease-coordinator.dev/OldestMinorVersion
      lease-coordinator.dev/successors: plane-1,plane-2
    creationTimestamp: "2026-12-29T14:03:26Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: plane
    namespace: default
    resourceVersion: "1041"
    uid: 00e3b7aa-951e-494c-9afe-3b9dc28ec53c
  spec:
    acquireTime: "2026-12-29T14:03:26.263962Z"
    holderIdentity: plane-1_bbbc4dc5-205c-4b51-a7e0-0c4cf6a932e8
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2026-12-29T14:04:42.761660Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-29T14:03:50Z","until":"2026-12-29T15:03:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/last-change: '{"from":"shop-1_11fc6072-3b10-4c8e-95d7-974e2f6f7fe7","why":"HolderExited","when":"2026-12-29T14:03:48Z","term":2,"leaderless":"2.153s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"shop-1","host":"n1","version":"1.2.3/1.2.0","at":"2026-12-29T14:03:49Z","count":1,"streak":1}]}'
      lease-coordinator.dev/selector: app=shop
      lease-coordinator.dev/selector-container: main
      lease-coordinator.dev/strategy: lease-coordinator.dev/Rollout
      lease-coordinator.dev/successors: shop-1,shop-2
    creationTimestamp: "2026-12-29T14:03:24Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: shop
    namespace: default
    resourceVersion: "1043"
    uid: 495889ab-85b4-478a-b51f-74ce9decd499
  spec:
    acquireTime: "2026-12-29T14:03:48.732310Z"
    holderIdentity: shop-2_35aa6a15-95f0-43ba-84a0-ce20e902b863
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2026-12-29T14:04:42.982917Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-29T14:03:50Z","until":"2026-12-29T15:03:50Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "257"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2026-12-29T14:03:23Z"}'
      lease-coordinator.dev/strategy: lease-coordinator.dev/NewestBinaryVersion
    creationTimestamp: "2026-12-29T14:03:23Z"
    name: tuned
    namespace: default
    resourceVersion: "1051"
    uid: 0805ce02-2ef9-4933-8e5e-2c4d48a88784
  spec:
    acquireTime: "2026-12-29T14:03:23.927807Z"
    holderIdentity: n11-a
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2026-12-29T14:04:44.005158Z"
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: a9015cc6-c6f2-43e8-9bb5-0ee04992f410
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-29T14:03:23Z"
    generation: 5
    labels:
      kubernetes.io/hostname: n1
    name: n1-a
    namespace: default
    resourceVersion: "683"
    uid: 420b90ea-9875-49c9-8626-e2b05e581844
  spec:
    binaryVersion: 1.37.0
    emulationVersion: 1.37.0
    leaseName: crashed
    pingTime: "2026-12-29T14:03:56.473357Z"
    renewTime: "2026-12-29T14:03:56.494581Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 1cad764f-8cc2-4f64-bbae-ffdd41709e89
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-29T14:03:28Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n10
    name: n10-a
    namespace: default
    resourceVersion: "768"
    uid: 26307e5e-8560-459c-a422-28c6a7b1c7e8
  spec:
    binaryVersion: 1.37.0
    emulationVersion: 1.37.0
    leaseName: absent
    pingTime: "2026-12-29T14:04:07.342695Z"
    renewTime: "2026-12-29T14:04:07.369660Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 4d8df755-d651-45ac-a49c-9f12805055f4
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-29T14:03:23Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n11
    name: n11-a
    namespace: default
    resourceVersion: "247"
    uid: 19bb6b0e-8136-405a-b3c0-1d9cd09f44f8
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: tuned
    renewTime: "2026-12-29T14:03:23.912098Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: c645cb75-5a02-4ff0-9912-a9d966cdbdd1
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-29T14:03:28Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n12
    name: n12-a
    namespace: default
    resourceVersion: "387"
    uid: 170738f6-e34f-43f1-8797-386c02479ec1
  spec:
    binaryVersion: 1.37.0
    emulationVersion: 1.37.0
    leaseName: tuned
    renewTime: "2026-12-29T14:03:28.184499Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 8b48ad2f-7d55-410e-aa88-d0f1c05fcb0d
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-29T14:03:28Z"
    generation: 2
    labels:
      kubernetes.io/hostname: n2
    name: n2-a
    namespace: default
    resourceVersion: "681"
    uid: bd27d5ff-7bbb-49f1-9625-02332be76783
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: crashed
    pingTime: "2026-12-29T14:03:56.455334Z"
    renewTime: "2026-12-29T14:03:28.185070Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 576d7c58-cdb5-480c-b23c-ed53efcf67c1
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-29T14:03:23Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n3
    name: n3-a
    namespace: default
    resourceVersion: "625"
    uid: d6464e79-ed25-435a-bff0-ddd7bc2d82b9
  spec:
    binaryVersion: 1.36.0-rc.1+k3s1
    emulationVersion: 1.36.0-rc.1+k3s1
    leaseName: drained
    pingTime: "2026-12-29T14:03:50.621370Z"
    renewTime: "2026-12-29T14:03:50.660318Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 79630d39-e645-45a7-b000-a0854c71c3bd
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-29T14:03:28Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n4
    name: n4-a
    namespace: default
    resourceVersion: "613"
    uid: f60d94e6-75ed-4597-a6df-f9f31e4c30ea
  spec:
    binaryVersion: 1.37.0
    emulationVersion: 1.37.0
    leaseName: drained
    pingTime: "2026-12-29T14:03:50.533481Z"
    renewTime: "2026-12-29T14:03:50.571644Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/ineligible: slow disk
      lease-coordinator.dev/ineligible-until: "2026-12-29T16:03:49Z"
      lease-coordinator.dev/instance: c1780398-aace-446f-922c-42f57fac98d3
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-29T14:03:23Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n5
    name: n5-a
    namespace: default
    resourceVersion: "592"
    uid: 4ba88c63-8269-45ae-b48c-985c0f222f05
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: paused
    pingTime: "2026-12-29T14:03:49.689143Z"
    renewTime: "2026-12-29T14:03:49.759062Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: c193502b-273a-4aac-bb12-498ba54803bc
      lease-coordinator.dev/priority: "100"
      lease-coordinator.dev/priority-until: "2026-12-29T16:03:47Z"
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-29T14:03:28Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n6
    name: n6-a
    namespace: default
    resourceVersion: "583"
    uid: f7385b0c-4021-45dc-aa8e-a91474e77a3b
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: paused
    pingTime: "2026-12-29T14:03:49.657724Z"
    renewTime: "2026-12-29T14:03:49.696365Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: d4fd0bcd-f3dc-4565-a661-5f2e6f41352c
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-29T14:03:24Z"
    generation: 2
    labels:
      kubernetes.io/hostname: n7
    name: n7-a
    namespace: default
    resourceVersion: "551"
    uid: 48644767-3801-4c18-bca3-57e106e3f7d3
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: exited
    pingTime: "2026-12-29T14:03:47.585453Z"
    renewTime: "2026-12-29T14:03:24.233557Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 5d7c9ff5-a92a-453e-9d9c-73d38f74fb59
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-29T14:03:28Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n8
    name: n8-a
    namespace: default
    resourceVersion: "548"
    uid: 0d7498ae-8018-46ec-9d85-8e1caabd85d5
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: exited
    pingTime: "2026-12-29T14:03:47.499509Z"
    renewTime: "2026-12-29T14:03:47.540367Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    creationTimestamp: "2026-12-29T14:03:28Z"
    generation: 74
    name: n9-a
    namespace: default
    resourceVersion: "1054"
    uid: 23f33356-78f0-4614-93e8-09a0b43d1e92
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: absent
    renewTime: "2026-12-29T14:04:44.470048Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-29T14:03:33Z"
    generation: 3
    name: absent
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: absent
      uid: 5b76449a-8dab-4ece-bf6b-892a5effd5c7
    resourceVersion: "784"
    uid: 1830e08e-72df-4380-9821-facf06277b31
  status:
    leader: n10-a
    since: "2026-12-29T14:04:09.014061Z"
    terms:
    - acquired: "2026-12-29T14:04:09.014061Z"
      from: n10-a
      holder: n10-a
      leaderless: 5.023s
      node: n10
      reason: NotTakenUp
      sentence: n9-a was appointed but did not renew the Lease in time
      strategy: OldestEmulationVersion
      token: "782"
      version: 1.37.0
    - acquired: "2026-12-29T14:03:33.325972Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2026-12-29T14:04:04.007237Z"
      holder: n10-a
      leaderless: 5.329s
      node: n10
      reason: NotTakenUp
      sentence: n9-a was appointed but did not renew the Lease in time
      strategy: OldestEmulationVersion
      token: "437"
      version: 1.37.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-29T14:03:27Z"
    generation: 2
    name: cart
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: cart
      uid: 279424e3-e7f8-4e62-85d2-537b7a123294
    resourceVersion: "865"
    uid: a80801cb-aa77-44b9-b508-799a8f5f06a1
  status:
    leader: cart-2_35c2be3e-c387-4f7a-8522-b8560e8b6d27
    since: "2026-12-29T14:04:19.900818Z"
    terms:
    - acquired: "2026-12-29T14:04:19.900818Z"
      from: cart-1_af6dabce-0849-4a76-8e58-3c11f1f021e7
      holder: cart-2_35c2be3e-c387-4f7a-8522-b8560e8b6d27
      leaderless: 756ms
      leaderlessEstimated: true
      node: n6
      pod: cart-2
      reason: TermEnded
      sentence: cart-1 is replaced because it is on a cordoned node
      strategy: lease-coordinator.dev/Rollout
      version: 2.0.0
    - acquired: "2026-12-29T14:03:25.024576Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2026-12-29T14:04:19.196818Z"
      holder: cart-1_af6dabce-0849-4a76-8e58-3c11f1f021e7
      leaderless: 0s
      leaderlessEstimated: true
      node: n5
      pod: cart-1
      reason: Acquired
      strategy: lease-coordinator.dev/Rollout
      version: 2.0.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-29T14:03:24Z"
    generation: 4
    name: crashed
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: crashed
      uid: f344173c-c35e-4039-a9aa-f9b771aa56b3
    resourceVersion: "721"
    uid: cce7b06c-1613-4efb-9279-54145be9a6c8
  status:
    leader: n1-a
    since: "2026-12-29T14:04:01.477382Z"
    terms:
    - acquired: "2026-12-29T14:04:01.477382Z"
      from: n2-a
      holder: n1-a
      leaderless: 15.007s
      leaderlessEstimated: true
      node: n1
      reason: Expired
      sentence: the claim of n2-a has expired
      strategy: OldestEmulationVersion
      token: "719"
      version: 1.37.0
    - acquired: "2026-12-29T14:03:28.218021Z"
      endMessage: only this leader stopped renewing, while the API server answered;
        the failover waited for the Lease to expire, since the holder does not name
        its Pod
      endReason: StoppedRenewing
      ended: "2026-12-29T14:03:46.476382Z"
      from: n1-a
      gaps:
      - duration: 6.2s
        reason: StoppedRenewing
        since: "2026-12-29T14:03:36.236376Z"
      holder: n2-a
      leaderless: 11ms
      node: n2
      reason: HandedOver
      sentence: n2-a ranks above n1-a
      strategy: OldestEmulationVersion
      token: "390"
      version: 1.36.0
    - acquired: "2026-12-29T14:03:23.930508Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2026-12-29T14:03:28.218021Z"
      holder: n1-a
      leaderless: 7ms
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "256"
      version: 1.37.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-29T14:03:24Z"
    generation: 2
    name: drained
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: drained
      uid: 7dc46ea7-5266-4fd4-9cb3-04bbcbe4b15b
    resourceVersion: "629"
    uid: 33cbef03-49c4-4570-885f-eb8b8cb90b6c
  status:
    leader: n4-a
    since: "2026-12-29T14:03:50.623142Z"
    terms:
    - acquired: "2026-12-29T14:03:50.623142Z"
      by: admin
      byReason: upgrade
      from: n3-a
      holder: n4-a
      leaderless: 29ms
      node: n4
      reason: Requested
      sentence: requested by admin (upgrade)
      strategy: OldestEmulationVersion
      token: "620"
      version: 1.37.0
    - acquired: "2026-12-29T14:03:23.927606Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2026-12-29T14:03:50.623142Z"
      holder: n3-a
      leaderless: 81ms
      node: n3
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "259"
      version: 1.36.0-rc.1+k3s1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-29T14:03:24Z"
    generation: 2
    name: exited
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: exited
      uid: 3911933d-c50b-4be7-a9c8-75fb56609cd7
    resourceVersion: "552"
    uid: 8c9ad1e4-8c2e-4cba-a910-1308f15a9d52
  status:
    leader: n8-a
    since: "2026-12-29T14:03:47.573942Z"
    terms:
    - acquired: "2026-12-29T14:03:47.573942Z"
      from: n7-a
      holder: n8-a
      leaderless: 1.295s
      leaderlessEstimated: true
      node: n8
      reason: HolderExited
      sentence: the container of n7-a has exited
      strategy: OldestEmulationVersion
      token: "549"
      version: 1.36.0
    - acquired: "2026-12-29T14:03:24.245274Z"
      endMessage: container main exited with code 137
      endReason: Exited
      ended: "2026-12-29T14:03:46.298942Z"
      holder: n7-a
      leaderless: 16ms
      node: n7
      pod: n7-a
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "286"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-29T14:03:23Z"
    generation: 2
    name: legacy
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: legacy
      uid: 0dcb3695-0255-4525-8155-3babf609c735
    resourceVersion: "664"
    uid: 4ecf8123-9d1e-4c0d-ba77-9d7d9899c5a3
  status:
    since: "2026-12-29T14:03:50.355982Z"
    terms:
    - acquired: "2026-12-29T14:03:22.069072Z"
      endMessage: only this leader stopped renewing, while the API server answered,
        and then container main exited with code 1
      endReason: StoppedRenewing
      ended: "2026-12-29T14:03:50.355982Z"
      holder: legacy-1_dbbadfeb-5464-4949-9532-0ab358e4f064
      leaderless: 0s
      leaderlessEstimated: true
      node: n1
      pod: legacy-1
      reason: Acquired
      strategy: lease-coordinator.dev/Rollout
      version: 1.0.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-29T14:03:24Z"
    generation: 1
    name: migrate
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: migrate
      uid: 9d10a600-8010-49b1-857e-cc583ad66452
    resourceVersion: "284"
    uid: f2fa5b21-7083-4c3e-ab71-cb068e7df223
  status:
    leader: n13-a
    since: "2026-12-29T14:03:23.973665Z"
    terms:
    - acquired: "2026-12-29T14:03:23.973665Z"
      holder: n13-a
      leaderless: 0s
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "264"
      version: 0.0.1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-29T14:03:27Z"
    generation: 1
    name: misspelt
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: misspelt
      uid: ac325ef4-bcd8-467c-9588-78965cfc6807
    resourceVersion: "360"
    uid: a9111ea1-2b04-41bb-9f9e-0f0dcdd03e80
  status:
    leader: misspelt-1_9ed27091-e91d-4553-8493-962006642cdc
    since: "2026-12-29T14:03:26.909313Z"
    terms:
    - acquired: "2026-12-29T14:03:26.909313Z"
      holder: misspelt-1_9ed27091-e91d-4553-8493-962006642cdc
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
    creationTimestamp: "2026-12-29T14:03:27Z"
    generation: 1
    name: op
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: op
      uid: a310afa9-be1e-4ad8-a703-0651052c29a7
    resourceVersion: "361"
    uid: 4167554f-2598-4b51-b54d-fda7cb62648b
  status:
    leader: op-1_f94743c3-ac04-4b8a-af7d-d0f10f8d22c0
    since: "2026-12-29T14:03:25.667715Z"
    terms:
    - acquired: "2026-12-29T14:03:25.667715Z"
      holder: op-1_f94743c3-ac04-4b8a-af7d-d0f10f8d22c0
      leaderless: 0s
      leaderlessEstimated: true
      node: n1
      pod: op-1
      reason: Acquired
      strategy: OldestEmulationVersion
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-29T14:03:24Z"
    generation: 2
    name: paused
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: paused
      uid: 66b0e6b6-dab0-49f9-98be-6e2f385b7d3c
    resourceVersion: "589"
    uid: f430bee6-bbc6-42d4-99bc-63822c5fcf51
  status:
    leader: n6-a
    since: "2026-12-29T14:03:49.725379Z"
    terms:
    - acquired: "2026-12-29T14:03:49.725379Z"
      from: n5-a
      holder: n6-a
      leaderless: 17ms
      node: n6
      reason: HandedOver
      sentence: n5-a is replaced because it is on a cordoned node
      strategy: OldestEmulationVersion
      token: "585"
      version: 1.36.0
    - acquired: "2026-12-29T14:03:23.973810Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2026-12-29T14:03:49.725379Z"
      holder: n5-a
      leaderless: 0s
      node: n5
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "263"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-29T14:03:27Z"
    generation: 2
    name: plane
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: plane
      uid: 00e3b7aa-951e-494c-9afe-3b9dc28ec53c
    resourceVersion: "507"
    uid: 1fb26717-5713-4d9e-85e5-7b914a8bd846
  status:
    leader: plane-1_bbbc4dc5-205c-4b51-a7e0-0c4cf6a932e8
    since: "2026-12-29T14:03:26.263962Z"
    terms:
    - acquired: "2026-12-29T14:03:26.263962Z"
      gaps:
      - duration: 6.1s
        reason: StoppedRenewing
        since: "2026-12-29T14:03:36.323142Z"
      holder: plane-1_bbbc4dc5-205c-4b51-a7e0-0c4cf6a932e8
      leaderless: 0s
      leaderlessEstimated: true
      node: n1
      pod: plane-1
      reason: Acquired
      strategy: lease-coordinator.dev/OldestMinorVersion
      version: 1.36.2
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-29T14:03:27Z"
    generation: 2
    name: shop
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: shop
      uid: 495889ab-85b4-478a-b51f-74ce9decd499
    resourceVersion: "574"
    uid: 8a5a59b2-3085-4e38-b85b-7cb7914f4f8a
  status:
    leader: shop-2_35aa6a15-95f0-43ba-84a0-ce20e902b863
    since: "2026-12-29T14:03:48.732310Z"
    terms:
    - acquired: "2026-12-29T14:03:48.732310Z"
      from: shop-1_11fc6072-3b10-4c8e-95d7-974e2f6f7fe7
      holder: shop-2_35aa6a15-95f0-43ba-84a0-ce20e902b863
      leaderless: 2.163s
      leaderlessEstimated: true
      node: n2
      pod: shop-2
      reason: HolderExited
      strategy: lease-coordinator.dev/Rollout
      version: 1.2.3
    - acquired: "2026-12-29T14:03:24.467787Z"
      endMessage: container main exited with code 137
      endReason: Exited
      ended: "2026-12-29T14:03:46.579310Z"
      holder: shop-1_11fc6072-3b10-4c8e-95d7-974e2f6f7fe7
      leaderless: 0s
      leaderlessEstimated: true
      node: n1
      pod: shop-1
      reason: Acquired
      strategy: lease-coordinator.dev/Rollout
      version: 1.2.3
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-29T14:03:24Z"
    generation: 1
    name: tuned
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: tuned
      uid: 0805ce02-2ef9-4933-8e5e-2c4d48a88784
    resourceVersion: "269"
    uid: a21c290b-214e-4446-b5ff-97f9e37a9484
  status:
    leader: n11-a
    since: "2026-12-29T14:03:23.927807Z"
    terms:
    - acquired: "2026-12-29T14:03:23.927807Z"
      holder: n11-a
      leaderless: 6ms
      node: n11
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: lease-coordinator.dev/NewestBinaryVersion
      token: "257"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2026-12-29T14:03:27Z"
    generation: 1
    name: cart
    namespace: default
    resourceVersion: "869"
    uid: ae1f2461-de2c-4121-b144-98833a78c21d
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
    - lastTransitionTime: "2026-12-29T14:03:27Z"
      message: Lease cart is coordinated by strategy lease-coordinator.dev/Rollout.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2026-12-29T14:04:20Z"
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
    creationTimestamp: "2026-12-29T14:03:22Z"
    generation: 1
    name: legacy
    namespace: default
    resourceVersion: "956"
    uid: a74fefb2-acc3-4af4-94e4-b8ddc72d0e07
  spec:
    ignoreCordons: true
    leases:
    - legacy
    pods:
      container: main
      selector:
        matchLabels:
          app: legacy
    strategy: Rollout
  status:
    conditions:
    - lastTransitionTime: "2026-12-29T14:04:31Z"
      message: 'Lease legacy: It is only observed: its electors left the lease vacant
        for a whole lease duration after the holder was cleared.'
      observedGeneration: 1
      reason: OnlyObserved
      status: "False"
      type: Ready
    - lastTransitionTime: "2026-12-29T14:04:31Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: legacy-2
    leases:
    - fastFailover: false
      fastFailoverMessage: 'No proof of death: the coordinator only observes the lease.'
      fastFailoverReason: ObservedOnly
      leader: legacy-2
      message: 'It is only observed: its electors left the lease vacant for a whole
        lease duration after the holder was cleared.'
      name: legacy
      node: n1
      pod: legacy-2
      reason: OnlyObserved
      standbys: 1
      strategy: lease-coordinator.dev/Rollout
      version: 1.0.0
    observedGeneration: 1
    readyLeases: 0/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2026-12-29T14:03:27Z"
    generation: 1
    name: misspelt
    namespace: default
    resourceVersion: "376"
    uid: ac8b4723-f3ea-41b5-89ef-410bc7267975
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
    - lastTransitionTime: "2026-12-29T14:03:27Z"
      message: 'Lease misspelt: No Pod of selector app=misspelt in namespace default
        has a long-running container "mian", so failover is not fast. Set spec.pods.container
        to one of: main.'
      observedGeneration: 1
      reason: ContainerNotFound
      status: "False"
      type: Ready
    - lastTransitionTime: "2026-12-29T14:03:27Z"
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
    creationTimestamp: "2026-12-29T14:03:27Z"
    generation: 1
    name: plane
    namespace: default
    resourceVersion: "375"
    uid: ef52bff7-4dc6-4ca4-a66e-d847a5b1cc6e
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
    - lastTransitionTime: "2026-12-29T14:03:27Z"
      message: Lease plane is coordinated by strategy lease-coordinator.dev/OldestMinorVersion.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2026-12-29T14:03:27Z"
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
      node: n1
      pod: plane-1
      reason: Coordinated
      standbys: 1
      strategy: lease-coordinator.dev/OldestMinorVersion
      version: 1.36.2
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2026-12-29T14:03:27Z"
    generation: 1
    name: shop
    namespace: default
    resourceVersion: "644"
    uid: 608a55af-9b87-48eb-9037-31f0044ed6d9
  spec:
    ignoreCordons: true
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
    - lastTransitionTime: "2026-12-29T14:03:27Z"
      message: Lease shop is coordinated by strategy lease-coordinator.dev/Rollout.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2026-12-29T14:03:49Z"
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
      node: n2
      pod: shop-2
      reason: Coordinated
      standbys: 1
      strategy: lease-coordinator.dev/Rollout
      version: 1.2.3
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2026-12-29T14:03:23Z"
    generation: 2
    name: tuned
    namespace: default
    resourceVersion: "643"
    uid: d0a26774-dda0-427b-87d6-bebae1197f62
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
    - lastTransitionTime: "2026-12-29T14:03:23Z"
      message: No Lease in namespace default matches ["tuned-*"]. Check spec.leases,
        unless the controller has yet to start.
      observedGeneration: 2
      reason: LeaseNotFound
      status: "True"
      type: Ready
    - lastTransitionTime: "2026-12-29T14:03:23Z"
      message: No Lease in namespace default matches ["tuned-*"].
      observedGeneration: 2
      reason: NoLeader
      status: "False"
      type: HasLeader
    leaders: n11-a
    leases:
    - fastFailover: false
      fastFailoverMessage: 'No proof of death: the holder does not name its Pod.'
      fastFailoverReason: PodNotNamed
      leader: n11-a
      name: tuned
      node: n11
      reason: Coordinated
      standbys: 1
      strategy: lease-coordinator.dev/NewestBinaryVersion
      version: 1.36.0
    observedGeneration: 2
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2026-12-29T14:03:23Z"
    generation: 1
    name: waiting
    namespace: default
    resourceVersion: "246"
    uid: 65001b81-8a1c-4c23-a564-ff64ebb9ec5b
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
    - lastTransitionTime: "2026-12-29T14:03:23Z"
      message: No Lease in namespace default matches ["missing"]. Check spec.leases,
        unless the controller has yet to start.
      observedGeneration: 1
      reason: LeaseNotFound
      status: "True"
      type: Ready
    - lastTransitionTime: "2026-12-29T14:03:23Z"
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
    creationTimestamp: "2026-12-29T14:03:24Z"
    generation: 1
    labels:
      app: cart
      pod-template-hash: 5d7f
    name: cart-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: cart-5d7f
      uid: 823d79b7-d241-4c4c-9274-1c764b7ad10b
    resourceVersion: "884"
    uid: 2c13011b-e7f2-4a69-aa44-70d87b16a5d1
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
    - containerID: containerd://main-13394r
      image: example.com/cart:2.0.0
      imageID: x
      lastState:
        terminated:
          containerID: containerd://main-13394
          exitCode: 1
          finishedAt: "2026-12-29T14:04:19Z"
          reason: Error
          startedAt: "2026-12-29T14:03:24Z"
      name: main
      ready: true
      restartCount: 1
      state:
        running:
          startedAt: "2026-12-29T14:04:22Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-29T14:03:25Z"
    generation: 1
    labels:
      app: cart
      pod-template-hash: 5d7f
    name: cart-2
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: cart-5d7f
      uid: 823d79b7-d241-4c4c-9274-1c764b7ad10b
    resourceVersion: "309"
    uid: 72eb0c40-9d0f-4c4f-bfd4-ae6b0aeddb39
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
    - containerID: containerd://main-20269
      image: example.com/cart:2.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-29T14:03:25Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-29T14:03:21Z"
    generation: 1
    labels:
      app: legacy
      pod-template-hash: 5d7f
    name: legacy-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: legacy-5d7f
      uid: 7a30d561-ba79-4e31-b585-8d215a28b847
    resourceVersion: "647"
    uid: 4db30335-7dfa-45d3-a40a-43d32cd2f475
  spec:
    containers:
    - image: example.com/legacy:1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n1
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
    - containerID: containerd://main-24520r
      image: example.com/legacy:1.0.0
      imageID: x
      lastState:
        terminated:
          containerID: containerd://main-24520
          exitCode: 1
          finishedAt: "2026-12-29T14:03:50Z"
          reason: Error
          startedAt: "2026-12-29T14:03:21Z"
      name: main
      ready: true
      restartCount: 1
      state:
        running:
          startedAt: "2026-12-29T14:03:51Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-29T14:03:22Z"
    generation: 1
    labels:
      app: legacy
      pod-template-hash: 5d7f
    name: legacy-2
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: legacy-5d7f
      uid: 7a30d561-ba79-4e31-b585-8d215a28b847
    resourceVersion: "234"
    uid: 42129ee7-f401-4927-b844-e3e10c0ea1e1
  spec:
    containers:
    - image: example.com/legacy:1.0.0
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n1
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
    - containerID: containerd://main-19722
      image: example.com/legacy:1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-29T14:03:22Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-29T14:03:26Z"
    generation: 1
    labels:
      app: misspelt
      pod-template-hash: 5d7f
    name: misspelt-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: misspelt-5d7f
      uid: 41330a43-659b-44f4-baff-bf785150b868
    resourceVersion: "337"
    uid: e3602a74-8a64-4e89-bbcb-f2fb99c8a6ee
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
    - containerID: containerd://main-6274
      image: example.com/misspelt:1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-29T14:03:26Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-29T14:03:27Z"
    generation: 1
    labels:
      app: misspelt
      pod-template-hash: 5d7f
    name: misspelt-2
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: misspelt-5d7f
      uid: 41330a43-659b-44f4-baff-bf785150b868
    resourceVersion: "343"
    uid: 856f5b82-b13e-4582-9b61-c78b9459f49f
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
    - containerID: containerd://main-20842
      image: example.com/misspelt:1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-29T14:03:27Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-29T14:03:23Z"
    generation: 1
    labels:
      app: exited
      lease-coordinator.dev/candidate: "true"
    name: n7-a
    namespace: default
    resourceVersion: "546"
    uid: fa306f33-a71e-4cf4-b331-2e03cfd4c3be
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
    - containerID: containerd://main-13770
      image: example.com/exited:1.36.0
      imageID: x
      lastState: {}
      name: main
      ready: false
      restartCount: 0
      state:
        terminated:
          containerID: containerd://main-13770
          exitCode: 137
          finishedAt: "2026-12-29T14:03:47Z"
          reason: Error
          startedAt: "2026-12-29T14:03:23Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-29T14:03:25Z"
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
      uid: d2f139ba-830f-4e5f-a649-4c0a2159e9d4
    resourceVersion: "313"
    uid: 99043f5f-39f2-4c7b-9843-fe21536e477b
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
    nodeName: n1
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
    - containerID: containerd://main-5647
      image: example.com/op:1.36.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-29T14:03:25Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-29T14:03:26Z"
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
      uid: d2f139ba-830f-4e5f-a649-4c0a2159e9d4
    resourceVersion: "321"
    uid: bd263628-95f0-42c6-89d1-8ab5bb2533c3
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
    nodeName: n2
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
    - containerID: containerd://main-12465
      image: example.com/op:1.37.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-29T14:03:26Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-29T14:03:26Z"
    generation: 1
    labels:
      app: plane
      pod-template-hash: 5d7f
    name: plane-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: plane-5d7f
      uid: 1fa42293-ef09-4eec-bb27-fe53990d6ba4
    resourceVersion: "326"
    uid: ed1784d7-b058-40cd-8535-a897d245b6ed
  spec:
    containers:
    - image: example.com/plane:1.36.2
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n1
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
    - containerID: containerd://main-8357
      image: example.com/plane:1.36.2
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-29T14:03:26Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-29T14:03:26Z"
    generation: 1
    labels:
      app: plane
      pod-template-hash: 5d7f
    name: plane-2
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: plane-5d7f
      uid: 1fa42293-ef09-4eec-bb27-fe53990d6ba4
    resourceVersion: "333"
    uid: f12d7539-4c34-4071-8347-173083fa04e3
  spec:
    containers:
    - image: example.com/plane:1.36.1
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n2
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
    - containerID: containerd://main-521
      image: example.com/plane:1.36.1
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-29T14:03:26Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-29T14:03:24Z"
    generation: 1
    labels:
      app: shop
      pod-template-hash: 5d7f
    name: shop-1
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: shop-5d7f
      uid: f75a200b-d167-4f52-8d12-08a84b329c70
    resourceVersion: "638"
    uid: 6a35075e-723d-41fd-a065-1837db3b02d4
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
    nodeName: n1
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
    - containerID: containerd://main-19628r
      image: example.com/shop:1.2.3
      imageID: x
      lastState:
        terminated:
          containerID: containerd://main-19628
          exitCode: 137
          finishedAt: "2026-12-29T14:03:47Z"
          reason: Error
          startedAt: "2026-12-29T14:03:24Z"
      name: main
      ready: true
      restartCount: 1
      state:
        running:
          startedAt: "2026-12-29T14:03:50Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-29T14:03:24Z"
    generation: 1
    labels:
      app: shop
      pod-template-hash: 5d7f
    name: shop-2
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: shop-5d7f
      uid: f75a200b-d167-4f52-8d12-08a84b329c70
    resourceVersion: "301"
    uid: 7e14b5db-c31b-4a7d-bf66-2d84688f887f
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
    nodeName: n2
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
    - containerID: containerd://main-19861
      image: example.com/shop:1.2.3
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2026-12-29T14:03:24Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2026-12-29T14:03:20Z"
    name: n1
    resourceVersion: "213"
    uid: 54778c8e-5183-41b0-92c2-d81d9ada2de6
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
    creationTimestamp: "2026-12-29T14:03:20Z"
    name: n2
    resourceVersion: "214"
    uid: 369034dc-5b59-4886-b77c-43c4a7bb274c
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
    creationTimestamp: "2026-12-29T14:03:20Z"
    name: n3
    resourceVersion: "215"
    uid: 3d5ce7ab-2a34-4cb8-8104-e4e03e49885e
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
    creationTimestamp: "2026-12-29T14:03:20Z"
    name: n4
    resourceVersion: "217"
    uid: a33f011d-94de-4afe-a5a2-cfc4b5fbd843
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
    creationTimestamp: "2026-12-29T14:03:20Z"
    name: n5
    resourceVersion: "554"
    uid: f73cece8-7473-44cc-8daf-a8f73201a77a
  spec:
    taints:
    - effect: NoSchedule
      key: node.kubernetes.io/not-ready
    unschedulable: true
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
    creationTimestamp: "2026-12-29T14:03:20Z"
    name: n6
    resourceVersion: "221"
    uid: 3a924ae5-deaf-48d4-93cc-3d010cf0c82c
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
    creationTimestamp: "2026-12-29T14:03:20Z"
    name: n7
    resourceVersion: "222"
    uid: 37974195-ca48-4f3a-b07c-7cf4290e0067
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
    creationTimestamp: "2026-12-29T14:03:20Z"
    name: n8
    resourceVersion: "223"
    uid: ad14d67c-2b84-40d7-b29a-ffd3cfdacba5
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
