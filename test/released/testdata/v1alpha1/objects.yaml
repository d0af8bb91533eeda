---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  annotations:
    lease-coordinator.dev/fencing-token: "245"
    lease-coordinator.dev/holder-pod: n1-a n1-a 0d1f4b0e-6c1c-4a4e-9d5d-0e8f7a0a3c11
      app
    lease-coordinator.dev/last-change: '{"from":"n2-a","why":"Expired","when":"2026-12-25T04:46:16Z","leaderless":"15.001s"}'
    lease-coordinator.dev/record: '{"handOffs":[{"at":"2026-12-25T04:46:00Z","to":"n2-a"}],"losses":[{"candidate":"n2-a","host":"n2","version":"1.36.0/1.36.0","at":"2026-12-25T04:46:17Z","count":1}]}'
    lease-coordinator.dev/strategy: OldestEmulationVersion
  creationTimestamp: "2026-12-25T04:45:56Z"
  name: crashed
  namespace: default
  resourceVersion: "318"
  uid: 5d087947-9261-4650-8bdb-13e08e60cbfb
spec:
  acquireTime: "2026-12-25T04:46:16.184715Z"
  holderIdentity: n1-a
  leaseDurationSeconds: 15
  leaseTransitions: 3
  renewTime: "2026-12-25T04:46:22.192680Z"
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  annotations:
    lease-coordinator.dev/fencing-token: "248"
    lease-coordinator.dev/handoff-allow-skew: "true"
    lease-coordinator.dev/handoff-hold-until: "2026-12-25T05:46:02Z"
    lease-coordinator.dev/holder-pod: n4-a n4-a 0d1f4b0e-6c1c-4a4e-9d5d-0e8f7a0a3c11
      app
    lease-coordinator.dev/last-change: '{"from":"n3-a","why":"Requested","by":"admin","when":"2026-12-25T04:46:02Z"}'
    lease-coordinator.dev/record: '{"handOffs":[{"at":"2026-12-25T04:46:03Z","to":"n4-a"}]}'
    lease-coordinator.dev/strategy: OldestEmulationVersion
  creationTimestamp: "2026-12-25T04:45:56Z"
  name: drained
  namespace: default
  resourceVersion: "320"
  uid: 85c07ed3-7439-4290-a4bf-8c1ee85add4f
spec:
  acquireTime: "2026-12-25T04:46:02.440230Z"
  holderIdentity: n4-a
  leaseDurationSeconds: 15
  leaseTransitions: 2
  renewTime: "2026-12-25T04:46:22.455433Z"
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  annotations:
    lease-coordinator.dev/fencing-token: "264"
    lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2026-12-25T04:46:02Z"}'
    lease-coordinator.dev/once: '{"v1":{"attempts":1,"token":"264","exitCode":0,"at":"2026-12-25T04:46:02Z"}}'
    lease-coordinator.dev/strategy: OldestEmulationVersion
  creationTimestamp: "2026-12-25T04:46:02Z"
  name: migrate
  namespace: default
  resourceVersion: "276"
  uid: f33150f8-01d4-4664-8dbc-3544bf555784
spec:
  acquireTime: "2026-12-25T04:46:02.726267Z"
  holderIdentity: ""
  leaseDurationSeconds: 1
  leaseTransitions: 1
  renewTime: "2026-12-25T04:46:03.302903Z"
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  annotations:
    lease-coordinator.dev/fencing-token: "255"
    lease-coordinator.dev/holder-pod: n6-a n6-a 0d1f4b0e-6c1c-4a4e-9d5d-0e8f7a0a3c11
      app
    lease-coordinator.dev/last-change: '{"from":"n5-a","why":"HandedOver","when":"2026-12-25T04:46:02Z"}'
    lease-coordinator.dev/paused: "true"
    lease-coordinator.dev/preemption: never
    lease-coordinator.dev/record: '{"handOffs":[{"at":"2026-12-25T04:46:03Z","to":"n6-a"}]}'
    lease-coordinator.dev/strategy: OldestEmulationVersion
    lease-coordinator.dev/strategy-override: lease-coordinator.dev/Sticky
  creationTimestamp: "2026-12-25T04:45:56Z"
  name: paused
  namespace: default
  resourceVersion: "321"
  uid: 093a223c-c5ac-475a-83cc-50731fd7f198
spec:
  acquireTime: "2026-12-25T04:46:02.556372Z"
  holderIdentity: n6-a
  leaseDurationSeconds: 15
  leaseTransitions: 2
  renewTime: "2026-12-25T04:46:22.572262Z"
---
apiVersion: lease-coordinator.dev/v1alpha1
kind: LeaseCandidate
metadata:
  annotations:
    lease-coordinator.dev/instance: ad591c34-a675-4f1c-b797-ec2b44a094fb
    lease-coordinator.dev/signal: annotations
  creationTimestamp: "2026-12-25T04:45:56Z"
  generation: 5
  labels:
    kubernetes.io/hostname: n1
  name: n1-a
  namespace: default
  resourceVersion: "292"
  uid: 5b42b877-ba89-405e-abc8-b4a5a84fa654
spec:
  binaryVersion: 1.37.0
  emulationVersion: 1.37.0
  leaseName: crashed
  pingTime: "2026-12-25T04:46:11.170413Z"
  renewTime: "2026-12-25T04:46:11.200512Z"
  strategy: OldestEmulationVersion
---
apiVersion: lease-coordinator.dev/v1alpha1
kind: LeaseCandidate
metadata:
  annotations:
    lease-coordinator.dev/instance: 46349027-ea5e-4e7a-a6cd-a1b5d3d0255e
    lease-coordinator.dev/signal: annotations
  creationTimestamp: "2026-12-25T04:45:59Z"
  generation: 4
  labels:
    kubernetes.io/hostname: n2
  name: n2-a
  namespace: default
  resourceVersion: "315"
  uid: 2dfee1a9-9d32-4d24-8d1d-5855c2fbf42b
spec:
  binaryVersion: 1.36.0
  emulationVersion: 1.36.0
  leaseName: crashed
  pingTime: "2026-12-25T04:46:11.179785Z"
  renewTime: "2026-12-25T04:46:20.825571Z"
  strategy: OldestEmulationVersion
---
apiVersion: lease-coordinator.dev/v1alpha1
kind: LeaseCandidate
metadata:
  annotations:
    lease-coordinator.dev/ineligible: 'drained by admin: upgrade'
    lease-coordinator.dev/ineligible-until: "2026-12-25T05:46:02Z"
    lease-coordinator.dev/instance: f0d6be12-8cba-4af9-8464-c9fdf9c86267
    lease-coordinator.dev/signal: annotations
  creationTimestamp: "2026-12-25T04:45:56Z"
  generation: 1
  labels:
    kubernetes.io/hostname: n3
  name: n3-a
  namespace: default
  resourceVersion: "249"
  uid: 06015059-7147-4dd7-a863-8feb56363f9a
spec:
  binaryVersion: 1.36.0-rc.1+k3s1
  emulationVersion: 1.36.0-rc.1+k3s1
  leaseName: drained
  renewTime: "2026-12-25T04:45:54.752694Z"
  strategy: OldestEmulationVersion
---
apiVersion: lease-coordinator.dev/v1alpha1
kind: LeaseCandidate
metadata:
  annotations:
    lease-coordinator.dev/instance: 53a757a9-9558-4177-a22c-6ee2361da621
    lease-coordinator.dev/signal: annotations
  creationTimestamp: "2026-12-25T04:45:59Z"
  generation: 1
  labels:
    kubernetes.io/hostname: n4
  name: n4-a
  namespace: default
  resourceVersion: "237"
  uid: e8dadf61-3043-41d3-abed-bd832ee498c6
spec:
  binaryVersion: 1.37.0
  emulationVersion: 1.37.0
  leaseName: drained
  renewTime: "2026-12-25T04:45:59.171045Z"
  strategy: OldestEmulationVersion
---
apiVersion: lease-coordinator.dev/v1alpha1
kind: LeaseCandidate
metadata:
  annotations:
    lease-coordinator.dev/instance: 18d23102-3a66-4957-8a3e-2b564082d6b5
    lease-coordinator.dev/signal: annotations
  creationTimestamp: "2026-12-25T04:45:56Z"
  generation: 3
  labels:
    kubernetes.io/hostname: n5
  name: n5-a
  namespace: default
  resourceVersion: "260"
  uid: bde1674a-40b5-4fea-a78b-524209d2287f
spec:
  binaryVersion: 1.36.0
  emulationVersion: 1.36.0
  leaseName: paused
  pingTime: "2026-12-25T04:46:00.556868Z"
  renewTime: "2026-12-25T04:46:02.574924Z"
  strategy: OldestEmulationVersion
---
apiVersion: lease-coordinator.dev/v1alpha1
kind: LeaseCandidate
metadata:
  annotations:
    lease-coordinator.dev/instance: 3d58ee32-e03b-4382-8547-f30b9dc85355
    lease-coordinator.dev/priority: "7"
    lease-coordinator.dev/priority-until: "2026-12-25T06:46:02Z"
    lease-coordinator.dev/signal: annotations
  creationTimestamp: "2026-12-25T04:45:59Z"
  generation: 1
  labels:
    kubernetes.io/hostname: n6
  name: n6-a
  namespace: default
  resourceVersion: "254"
  uid: f94da41a-389c-4998-a252-3875bbce85cf
spec:
  binaryVersion: 1.36.0
  emulationVersion: 1.36.0
  leaseName: paused
  renewTime: "2026-12-25T04:45:59.200824Z"
  strategy: OldestEmulationVersion
---
apiVersion: lease-coordinator.dev/v1alpha1
kind: LeaseHistory
metadata:
  creationTimestamp: "2026-12-25T04:45:56Z"
  generation: 3
  name: crashed
  namespace: default
  ownerReferences:
  - apiVersion: coordination.k8s.io/v1
    kind: Lease
    name: crashed
    uid: 5d087947-9261-4650-8bdb-13e08e60cbfb
  resourceVersion: "302"
  uid: 3a4d5043-e034-40b7-9ce1-eaaff2aef950
status:
  terms:
  - acquired: "2026-12-25T04:46:16.184715Z"
    from: n2-a
    holder: n1-a
    leaderless: 15.001s
    node: n1
    pod: n1-a
    reason: Expired
    sentence: the claim of n2-a has run out
    strategy: OldestEmulationVersion
    token: "245"
    version: 1.37.0
  - acquired: "2026-12-25T04:45:59.173113Z"
    ended: "2026-12-25T04:46:01.183715Z"
    from: n1-a
    holder: n2-a
    leaderless: 0s
    node: n2
    pod: n2-a
    reason: HandedOver
    sentence: n2-a ranks above n1-a
    strategy: OldestEmulationVersion
    token: "233"
    version: 1.36.0
  - acquired: "2026-12-25T04:45:56.750451Z"
    ended: "2026-12-25T04:45:59.173113Z"
    holder: n1-a
    leaderless: 0s
    node: n1
    pod: n1-a
    reason: NoLease
    sentence: there is no lease yet
    strategy: OldestEmulationVersion
    token: "212"
    version: 1.37.0
---
apiVersion: lease-coordinator.dev/v1alpha1
kind: LeaseHistory
metadata:
  creationTimestamp: "2026-12-25T04:45:56Z"
  generation: 2
  name: drained
  namespace: default
  ownerReferences:
  - apiVersion: coordination.k8s.io/v1
    kind: Lease
    name: drained
    uid: 85c07ed3-7439-4290-a4bf-8c1ee85add4f
  resourceVersion: "252"
  uid: 8f1b1f15-ec1e-4c0a-b8ff-0b140b7a863e
status:
  terms:
  - acquired: "2026-12-25T04:46:02.440230Z"
    by: admin
    byReason: upgrade
    from: n3-a
    holder: n4-a
    leaderless: 0s
    node: n4
    pod: n4-a
    reason: Requested
    sentence: requested by admin (upgrade)
    strategy: OldestEmulationVersion
    token: "248"
    version: 1.37.0
  - acquired: "2026-12-25T04:45:56.759907Z"
    ended: "2026-12-25T04:46:02.440230Z"
    holder: n3-a
    leaderless: 0s
    node: n3
    pod: n3-a
    reason: NoLease
    sentence: there is no lease yet
    strategy: OldestEmulationVersion
    token: "213"
    version: 1.36.0-rc.1+k3s1
---
apiVersion: lease-coordinator.dev/v1alpha1
kind: LeaseHistory
metadata:
  creationTimestamp: "2026-12-25T04:46:02Z"
  generation: 1
  name: migrate
  namespace: default
  ownerReferences:
  - apiVersion: coordination.k8s.io/v1
    kind: Lease
    name: migrate
    uid: f33150f8-01d4-4664-8dbc-3544bf555784
  resourceVersion: "269"
  uid: 842872f6-d7a5-4fb6-adff-fe1249600a46
status:
  terms:
  - acquired: "2026-12-25T04:46:02.726267Z"
    holder: job
    leaderless: 0s
    node: n1
    reason: NoLease
    sentence: there is no lease yet
    strategy: OldestEmulationVersion
    token: "264"
    version: 0.0.1
---
apiVersion: lease-coordinator.dev/v1alpha1
kind: LeaseHistory
metadata:
  creationTimestamp: "2026-12-25T04:45:56Z"
  generation: 2
  name: paused
  namespace: default
  ownerReferences:
  - apiVersion: coordination.k8s.io/v1
    kind: Lease
    name: paused
    uid: 093a223c-c5ac-475a-83cc-50731fd7f198
  resourceVersion: "259"
  uid: ca33b184-32fc-4995-96c4-4c4d59133390
status:
  terms:
  - acquired: "2026-12-25T04:46:02.556372Z"
    from: n5-a
    holder: n6-a
    leaderless: 0s
    node: n6
    pod: n6-a
    reason: HandedOver
    sentence: n6-a has priority 7 until 2026-12-25T06:46:02Z
    strategy: OldestEmulationVersion
    token: "255"
    version: 1.36.0
  - acquired: "2026-12-25T04:45:56.757501Z"
    ended: "2026-12-25T04:46:02.556372Z"
    holder: n5-a
    leaderless: 0s
    node: n5
    pod: n5-a
    reason: NoLease
    sentence: there is no lease yet
    strategy: OldestEmulationVersion
    token: "214"
    version: 1.36.0
