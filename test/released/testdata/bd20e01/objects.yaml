apiVersion: v1
items:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-02T03:02:55Z","until":"2027-01-02T04:02:55Z","reason":"a
        new disk"}'
      lease-coordinator.dev/last-change: '{"from":"absent-1_d766262b-41c4-47bc-8b98-77ade5553086","why":"Released","when":"2027-01-02T03:03:40Z","term":2,"leaderless":"5.837s"}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"absent-2","host":"default-n2","version":"1.0.0/1.0.0","at":"2027-01-02T03:03:41Z","count":1,"cause":"notTakenUp","streak":1},{"candidate":"absent-3","host":"default-n3","version":"1.0.0/1.0.0","at":"2027-01-02T03:03:41Z","count":1,"cause":"notTakenUp","streak":1}],"absences":[{"pod":"absent-2","started":"2027-01-02T03:02:39Z","at":"2027-01-02T03:03:41Z"},{"pod":"absent-3","started":"2027-01-02T03:02:42Z","at":"2027-01-02T03:03:41Z"}]}'
      lease-coordinator.dev/selector: app=absent
      lease-coordinator.dev/strategy: lease-coordinator.dev/OldestMinorVersion
    creationTimestamp: "2027-01-02T03:02:38Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: absent
    namespace: default
    resourceVersion: "732"
    uid: 7aa167ad-c359-4dd0-bd0b-17a1838af75a
  spec:
    acquireTime: "2027-01-02T03:03:40.771145Z"
    holderIdentity: absent-1_d41b311e-a900-4159-99c8-294753420502
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-02T03:03:47.100072Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-02T03:02:55Z","until":"2027-01-02T04:02:55Z","reason":"a
        new disk"}'
      lease-coordinator.dev/fencing-token: "546"
      lease-coordinator.dev/last-change: '{"from":"n1-crashed","why":"Expired","when":"2027-01-02T03:03:08Z","leaderless":"15.01s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n1-crashed","host":"n1","version":"1.2.0/1.2.0","at":"2027-01-02T03:03:09Z","count":1,"streak":1}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-02T03:02:09Z"
    name: crashed
    namespace: default
    resourceVersion: "731"
    uid: 4eb07738-d5c9-49b9-978f-a4c0098cb0e9
  spec:
    acquireTime: "2027-01-02T03:03:08.821127Z"
    holderIdentity: n2-crashed
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2027-01-02T03:03:46.857661Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-02T03:02:55Z","until":"2027-01-02T04:02:55Z","reason":"a
        new disk"}'
      lease-coordinator.dev/fencing-token: "473"
      lease-coordinator.dev/last-change: '{"from":"n1-drained","why":"Requested","by":"admin","when":"2027-01-02T03:02:56Z"}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-02T03:02:10Z"
    name: drained
    namespace: default
    resourceVersion: "735"
    uid: 45b1fe47-9e1a-4d22-8564-9c7832ff8093
  spec:
    acquireTime: "2027-01-02T03:02:56.001674Z"
    holderIdentity: n2-drained
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2027-01-02T03:03:48.170601Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-02T03:02:55Z","until":"2027-01-02T04:02:55Z","reason":"a
        new disk"}'
      lease-coordinator.dev/last-change: '{"from":"op-1_1d678e7f-e216-4e02-83b6-fc685f5cb2a8","why":"HolderExited","when":"2027-01-02T03:02:56Z","term":2,"leaderless":"3.987s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"op-1","host":"default-n1","version":"1.0.0/1.0.0","at":"2027-01-02T03:02:57Z","count":1,"streak":1}]}'
      lease-coordinator.dev/selector: app=op
      lease-coordinator.dev/strategy: OldestEmulationVersion
      lease-coordinator.dev/successors: op-1,op-2
    creationTimestamp: "2027-01-02T03:02:21Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: op
    namespace: default
    resourceVersion: "733"
    uid: a7264e58-c046-451a-a7bc-f195c9f501e5
  spec:
    acquireTime: "2027-01-02T03:02:56.178538Z"
    holderIdentity: op-2_16de9e25-e7df-4b54-b22f-32c1945fd072
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-02T03:03:47.698346Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-02T03:02:55Z","until":"2027-01-02T04:02:55Z","reason":"a
        new disk"}'
      lease-coordinator.dev/fencing-token: "240"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2027-01-02T03:02:12Z"}'
      lease-coordinator.dev/paused: "true"
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-02T03:02:12Z"
    name: paused
    namespace: default
    resourceVersion: "736"
    uid: 6df0121a-add8-4d94-9dd3-eb901476f5ad
  spec:
    acquireTime: "2027-01-02T03:02:12.201859Z"
    holderIdentity: n1-paused
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-02T03:03:48.360823Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-02T03:02:55Z","until":"2027-01-02T04:02:55Z","reason":"a
        new disk"}'
      lease-coordinator.dev/fencing-token: "560"
      lease-coordinator.dev/handoff-allow-skew: "true"
      lease-coordinator.dev/handoff-hold-until: "2027-01-02T03:08:09Z"
      lease-coordinator.dev/last-change: '{"from":"n3-released","why":"Requested","when":"2027-01-02T03:03:09Z"}'
      lease-coordinator.dev/releases: '{"passed":"r1","trials":[{"release":"r2","attempts":1,"at":"2027-01-02T03:03:06.386Z"}],"releases":[{"release":"r1","state":"Passed","worked":true,"trusted":true,"failedPods":["b5937fd3"],"runs":[{"holder":"n1-released","pod":"b5937fd3","since":"2027-01-02T03:03:09.98Z"}]},{"release":"r2","state":"Failed","failedPods":["7a2d02d3"],"failures":1,"failure":{"cause":"NotReady","at":"2027-01-02T03:03:06.386Z","seconds":10,"pauseSeconds":100}}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-02T03:02:14Z"
    name: released
    namespace: default
    resourceVersion: "734"
    uid: d120cb63-efec-4745-8461-b3f5841c837d
  spec:
    acquireTime: "2027-01-02T03:03:09.851056Z"
    holderIdentity: n1-released
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: "2027-01-02T03:03:47.968212Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-02T03:02:55Z","until":"2027-01-02T04:02:55Z","reason":"a
        new disk"}'
      lease-coordinator.dev/handoff-hold-until: "2027-01-02T03:07:58Z"
      lease-coordinator.dev/last-change: '{"from":"vip-1_684bbf52-6287-43e0-8b70-6b3cc12d4057","why":"Requested","by":"admin","when":"2027-01-02T03:03:33Z","term":2,"leaderless":"14.672s","estimated":true}'
      lease-coordinator.dev/selector: app=vip
      lease-coordinator.dev/strategy: OldestEmulationVersion
      lease-coordinator.dev/successors: vip-1,vip-2
    creationTimestamp: "2027-01-02T03:02:29Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: vip
    namespace: default
    resourceVersion: "729"
    uid: ceeb95ac-7b7c-4767-9af9-649b80d9c5ce
  spec:
    acquireTime: "2027-01-02T03:03:33.805884Z"
    holderIdentity: vip-2_c8bb8eb4-3243-46e0-8df8-6f38defff36f
    leaseDurationSeconds: 30
    leaseTransitions: 1
    renewTime: "2027-01-02T03:03:46.366639Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/settings: '{"holder":"lease-coordinator_vm_359cb496-00c1-43bf-86e0-096b1e5bb65d","configuration":{"leaderElection":{"resourceNamespace":"lease-coordinator-system","resourceName":"lease-coordinator"},"inTree":"yield","election":{"electionDuration":"5s","candidateTTL":"30m0s"},"strategies":["*"],"watchPods":true,"cordonTaints":["karpenter.sh/disrupted","karpenter.sh/disruption","ToBeDeletedByClusterAutoscaler"]}}'
    creationTimestamp: "2027-01-02T03:02:08Z"
    name: lease-coordinator
    namespace: lease-coordinator-system
    resourceVersion: "730"
    uid: 56d51615-863c-4f5e-8a08-a642e9fd638d
  spec:
    acquireTime: "2027-01-02T03:02:08.556807Z"
    holderIdentity: lease-coordinator_vm_359cb496-00c1-43bf-86e0-096b1e5bb65d
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2027-01-02T03:03:46.606533Z"
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 29f5d8af-201e-4530-8790-55f738c5d3f6
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-02T03:02:09Z"
    generation: 2
    labels:
      kubernetes.io/hostname: n1
    name: n1-crashed
    namespace: default
    resourceVersion: "526"
    uid: 6f8ee5c1-640c-4ba3-9abe-4b1b0a656c79
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: crashed
    pingTime: "2027-01-02T03:03:03.729388Z"
    renewTime: "2027-01-02T03:02:09.540647Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 9be267b4-aea3-44f6-8032-f1769a3f6513
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-02T03:02:10Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n1
    name: n1-drained
    namespace: default
    resourceVersion: "490"
    uid: e21493c9-24d8-4555-b3f0-c3f29ffbca7e
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: drained
    pingTime: "2027-01-02T03:02:56.107136Z"
    renewTime: "2027-01-02T03:02:56.466923Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 4c1790b1-1e36-4e56-8628-ead19572736e
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-02T03:02:12Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n1
    name: n1-paused
    namespace: default
    resourceVersion: "237"
    uid: c1e7c16d-b20d-41f5-b01a-da40db1bf1fc
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: paused
    renewTime: "2027-01-02T03:02:12.133869Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 00b7b380-ae67-44b3-8f82-cccf8f2acfb3
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-02T03:02:14Z"
    generation: 5
    labels:
      kubernetes.io/hostname: n1
    name: n1-released
    namespace: default
    resourceVersion: "556"
    uid: 500cea8d-c9b9-4070-bdd8-b5b3beebd5f1
  spec:
    binaryVersion: 0.0.1
    emulationVersion: 0.0.1
    leaseName: released
    pingTime: "2027-01-02T03:03:09.247837Z"
    renewTime: "2027-01-02T03:03:09.655866Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 592723e2-2e0e-4907-9040-13d3f9edd333
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-02T03:02:10Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n2
    name: n2-crashed
    namespace: default
    resourceVersion: "528"
    uid: 0e82560f-348a-4abe-99cd-f78192aad293
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: crashed
    pingTime: "2027-01-02T03:03:03.791651Z"
    renewTime: "2027-01-02T03:03:03.882943Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 4039e3d1-826d-43a6-b1cb-089f050dfaa1
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-02T03:02:12Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n2
    name: n2-drained
    namespace: default
    resourceVersion: "468"
    uid: 8497d09c-94c6-4f7e-8195-d12e487143f2
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: drained
    pingTime: "2027-01-02T03:02:55.549021Z"
    renewTime: "2027-01-02T03:02:55.719557Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 767d324b-0b31-48eb-a5f1-c36364bea138
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-02T03:02:13Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n2
    name: n2-paused
    namespace: default
    resourceVersion: "247"
    uid: deace855-9ace-49dc-b656-cf9056badc2d
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: paused
    renewTime: "2027-01-02T03:02:13.451333Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 43994cf9-9a17-464f-a80e-9f4ee3eb0c52
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-02T03:02:18Z"
    generation: 5
    labels:
      kubernetes.io/hostname: n2
    name: n2-released
    namespace: default
    resourceVersion: "557"
    uid: e4589346-f234-4057-b2ea-1607a36f44f7
  spec:
    binaryVersion: 0.0.1
    emulationVersion: 0.0.1
    leaseName: released
    pingTime: "2027-01-02T03:03:09.518930Z"
    renewTime: "2027-01-02T03:03:09.700897Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-02T03:02:48Z"
    generation: 3
    name: absent
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: absent
      uid: 7aa167ad-c359-4dd0-bd0b-17a1838af75a
    resourceVersion: "704"
    uid: 5d2feb14-8419-4a1f-938e-a1986cc987a2
  status:
    leader: absent-1_d41b311e-a900-4159-99c8-294753420502
    since: "2027-01-02T03:03:40.771145Z"
    terms:
    - acquired: "2027-01-02T03:03:40.771145Z"
      from: absent-1_d766262b-41c4-47bc-8b98-77ade5553086
      holder: absent-1_d41b311e-a900-4159-99c8-294753420502
      leaderless: 5.837s
      node: default-n1
      pod: absent-1
      reason: Released
      strategy: lease-coordinator.dev/OldestMinorVersion
      version: 1.0.0
    - acquired: "2027-01-02T03:02:37.974985Z"
      endMessage: it released the lease
      endReason: Released
      ended: "2027-01-02T03:03:35.019075Z"
      holder: absent-1_d766262b-41c4-47bc-8b98-77ade5553086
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
    creationTimestamp: "2027-01-02T03:02:09Z"
    generation: 2
    name: crashed
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: crashed
      uid: 4eb07738-d5c9-49b9-978f-a4c0098cb0e9
    resourceVersion: "549"
    uid: e60927f4-cab3-4df3-9edb-7227bd65e920
  status:
    leader: n2-crashed
    since: "2027-01-02T03:03:08.821127Z"
    terms:
    - acquired: "2027-01-02T03:03:08.821127Z"
      from: n1-crashed
      holder: n2-crashed
      leaderless: 15.036s
      leaderlessEstimated: true
      node: n2
      reason: Expired
      sentence: the claim of n1-crashed has expired
      strategy: OldestEmulationVersion
      token: "546"
      version: 1.2.0
    - acquired: "2027-01-02T03:02:09.627803Z"
      endMessage: 'it stopped renewing while other leaders went on; the cause is unknown:
        check its Pod''s log, its credentials and roles, its CPU, and API Priority
        and Fairness (see config/flow-control); the failover waited for the Lease
        to expire, since the holder does not name its Pod'
      endReason: StoppedRenewing
      ended: "2027-01-02T03:02:53.811127Z"
      holder: n1-crashed
      leaderless: 32ms
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "224"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-02T03:02:11Z"
    generation: 2
    name: drained
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: drained
      uid: 45b1fe47-9e1a-4d22-8564-9c7832ff8093
    resourceVersion: "491"
    uid: 69d79c35-8c6b-4b2e-8aaf-4730d1b6b400
  status:
    leader: n2-drained
    since: "2027-01-02T03:02:56.001674Z"
    terms:
    - acquired: "2027-01-02T03:02:56.001674Z"
      by: admin
      byReason: a new disk
      from: n1-drained
      holder: n2-drained
      leaderless: 102ms
      node: n2
      reason: Requested
      sentence: requested by admin (a new disk)
      strategy: OldestEmulationVersion
      token: "473"
      version: 1.2.0
    - acquired: "2027-01-02T03:02:10.898922Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-02T03:02:56.001674Z"
      holder: n1-drained
      leaderless: 23ms
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "232"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-02T03:02:45Z"
    generation: 2
    name: op
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: op
      uid: a7264e58-c046-451a-a7bc-f195c9f501e5
    resourceVersion: "498"
    uid: 1b6677a5-4570-4e17-baa0-45bef64135fb
  status:
    leader: op-2_16de9e25-e7df-4b54-b22f-32c1945fd072
    since: "2027-01-02T03:02:56.178538Z"
    terms:
    - acquired: "2027-01-02T03:02:56.178538Z"
      from: op-1_1d678e7f-e216-4e02-83b6-fc685f5cb2a8
      holder: op-2_16de9e25-e7df-4b54-b22f-32c1945fd072
      leaderless: 3.987s
      leaderlessEstimated: true
      node: default-n2
      pod: op-2
      reason: HolderExited
      strategy: OldestEmulationVersion
      version: 1.0.0
    - acquired: "2027-01-02T03:02:21.580544Z"
      endMessage: container main exited with code 137
      endReason: Exited
      ended: "2027-01-02T03:02:52.191538Z"
      holder: op-1_1d678e7f-e216-4e02-83b6-fc685f5cb2a8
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
    creationTimestamp: "2027-01-02T03:02:12Z"
    generation: 1
    name: paused
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: paused
      uid: 6df0121a-add8-4d94-9dd3-eb901476f5ad
    resourceVersion: "242"
    uid: 4f1a4d72-fcd2-4e5b-8060-58e46e0e7cb7
  status:
    leader: n1-paused
    since: "2027-01-02T03:02:12.201859Z"
    terms:
    - acquired: "2027-01-02T03:02:12.201859Z"
      holder: n1-paused
      leaderless: 7ms
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "240"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-02T03:02:14Z"
    generation: 3
    name: released
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: released
      uid: d120cb63-efec-4745-8461-b3f5841c837d
    resourceVersion: "564"
    uid: 47085019-82a2-441a-aa8b-e55f59a583c3
  status:
    leader: n1-released
    since: "2027-01-02T03:03:09.851056Z"
    terms:
    - acquired: "2027-01-02T03:03:09.851056Z"
      byReason: the leader's command of release r2 does not serve
      from: n3-released
      holder: n1-released
      leaderless: 50ms
      node: n1
      reason: Requested
      sentence: requested (the leader's command of release r2 does not serve)
      strategy: OldestEmulationVersion
      token: "560"
      version: 0.0.1
    - acquired: "2027-01-02T03:02:56.120959Z"
      byReason: trial of release r2
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-02T03:03:09.851056Z"
      from: n1-released
      holder: n3-released
      leaderless: 203ms
      node: n3
      reason: Requested
      sentence: requested (trial of release r2)
      strategy: OldestEmulationVersion
      token: "475"
      version: 0.0.1
    - acquired: "2027-01-02T03:02:14.867036Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-02T03:02:56.120959Z"
      holder: n1-released
      leaderless: 16ms
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "253"
      version: 0.0.1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-02T03:02:47Z"
    generation: 3
    name: vip
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: vip
      uid: ceeb95ac-7b7c-4767-9af9-649b80d9c5ce
    resourceVersion: "660"
    uid: c0ee5794-3b0f-4c19-876e-5f7fc1ac1dc3
  status:
    leader: vip-2_c8bb8eb4-3243-46e0-8df8-6f38defff36f
    since: "2027-01-02T03:03:33.805884Z"
    terms:
    - acquired: "2027-01-02T03:03:33.805884Z"
      by: admin
      from: vip-1_684bbf52-6287-43e0-8b70-6b3cc12d4057
      holder: vip-2_c8bb8eb4-3243-46e0-8df8-6f38defff36f
      leaderless: 14.672s
      leaderlessAtMost: 36.772s
      leaderlessEstimated: true
      node: default-n2
      pod: vip-2
      reason: Requested
      sentence: requested by admin
      strategy: OldestEmulationVersion
      version: 1.0.0
    - acquired: "2027-01-02T03:02:29.753603Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-02T03:03:31.408876Z"
      holder: vip-1_684bbf52-6287-43e0-8b70-6b3cc12d4057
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
    creationTimestamp: "2027-01-02T03:02:47Z"
    generation: 1
    name: absent
    namespace: default
    resourceVersion: "707"
    uid: 651f1bef-60c2-45ac-add4-bdc0d009d9ed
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
    - lastTransitionTime: "2027-01-02T03:02:48Z"
      message: Lease absent is coordinated by strategy lease-coordinator.dev/OldestMinorVersion.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-02T03:03:41Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: absent-1
    leases:
    - fastFailover: true
      leader: absent-1
      name: absent
      node: default-n1
      pod: absent-1
      reason: Coordinated
      standbys: 0
      strategy: lease-coordinator.dev/OldestMinorVersion
      version: 1.0.0
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2027-01-02T03:02:44Z"
    generation: 1
    name: op
    namespace: default
    resourceVersion: "504"
    uid: 32c8b23b-244f-4f76-8f2e-2b1da73cf5b4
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
    - lastTransitionTime: "2027-01-02T03:02:45Z"
      message: Lease op is coordinated by strategy OldestEmulationVersion.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-02T03:02:56Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: op-2
    leases:
    - fastFailover: true
      leader: op-2
      name: op
      node: default-n2
      pod: op-2
      reason: Coordinated
      standbys: 1
      strategy: OldestEmulationVersion
      version: 1.0.0
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2027-01-02T03:02:46Z"
    generation: 2
    name: vip
    namespace: default
    resourceVersion: "665"
    uid: 55d6598a-7f0a-462e-aff3-ed15a1b89ae9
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
    - lastTransitionTime: "2027-01-02T03:02:47Z"
      message: 'Lease vip: It is coordinated. spec.followAnnouncedStops has no effect:
        the coordinator runs without --drain-on-apiserver-shutdown, and the coordinator
        sees no guard Pod.'
      observedGeneration: 2
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-02T03:03:34Z"
      message: Every lease has a leader.
      observedGeneration: 2
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: vip-2
    leases:
    - announcedStopsMessage: 'spec.followAnnouncedStops has no effect: the coordinator
        runs without --drain-on-apiserver-shutdown, and the coordinator sees no guard
        Pod.'
      fastFailover: false
      fastFailoverMessage: 'No proof of death: the LeasePolicy turns fast failover
        off with spec.fastFailover.'
      fastFailoverReason: DisabledByPolicy
      leader: vip-2
      message: 'It is coordinated. spec.followAnnouncedStops has no effect: the coordinator
        runs without --drain-on-apiserver-shutdown, and the coordinator sees no guard
        Pod.'
      name: vip
      node: default-n2
      pod: vip-2
      reason: Coordinated
      standbys: 1
      strategy: OldestEmulationVersion
      version: 1.0.0
    observedGeneration: 2
    readyLeases: 1/1
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-02T03:02:35Z"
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
      uid: 30c42e57-fd6e-4277-9e1f-92d281611d9c
    resourceVersion: "682"
    uid: 957554ed-2b74-4b36-985a-92c2739ed6f6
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
    containerStatuses:
    - containerID: containerd://main-17945r
      image: op:v1.0.0
      imageID: x
      lastState:
        terminated:
          containerID: containerd://main-17945
          exitCode: 0
          finishedAt: "2027-01-02T03:03:35Z"
          reason: Completed
          startedAt: "2027-01-02T03:02:35Z"
      name: main
      ready: true
      restartCount: 1
      state:
        running:
          startedAt: "2027-01-02T03:03:37Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-02T03:02:39Z"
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
      uid: 30c42e57-fd6e-4277-9e1f-92d281611d9c
    resourceVersion: "363"
    uid: 16d6c6bf-0b52-4978-ab6d-10d6723650eb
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
    containerStatuses:
    - containerID: containerd://main-25130
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-02T03:02:39Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-02T03:02:42Z"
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
      uid: 30c42e57-fd6e-4277-9e1f-92d281611d9c
    resourceVersion: "376"
    uid: 5e1387ad-eb34-4b26-beed-219ea109afce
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
    containerStatuses:
    - containerID: containerd://main-23736
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-02T03:02:42Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-02T03:02:20Z"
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
      uid: 09769348-14e1-43fc-ac3b-a47b76353aab
    resourceVersion: "500"
    uid: 7820a1bf-4f2a-4a19-9cf9-500355f2ab1d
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
    containerStatuses:
    - containerID: containerd://main-23042r
      image: op:v1.0.0
      imageID: x
      lastState:
        terminated:
          containerID: containerd://main-23042
          exitCode: 137
          finishedAt: "2027-01-02T03:02:54Z"
          reason: Error
          startedAt: "2027-01-02T03:02:20Z"
      name: main
      ready: true
      restartCount: 1
      state:
        running:
          startedAt: "2027-01-02T03:02:55Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-02T03:02:23Z"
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
      uid: 09769348-14e1-43fc-ac3b-a47b76353aab
    resourceVersion: "293"
    uid: c335eb36-d378-4ab3-a856-e61f621ff92a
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
    containerStatuses:
    - containerID: containerd://main-29634
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-02T03:02:23Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-02T03:02:28Z"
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
      uid: 9f69d813-85e8-417b-ada4-1f5da7035701
    resourceVersion: "311"
    uid: 9abe84b1-eac8-4a96-9547-4ad32bb25ae7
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
    containerStatuses:
    - containerID: containerd://main-19902
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-02T03:02:28Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-02T03:02:31Z"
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
      uid: 9f69d813-85e8-417b-ada4-1f5da7035701
    resourceVersion: "325"
    uid: 60075b26-41b5-43ad-b4aa-7d43d5c250da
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
    containerStatuses:
    - containerID: containerd://main-23313
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-02T03:02:31Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2027-01-02T03:02:07Z"
    name: default-n1
    resourceVersion: "214"
    uid: 08ebe84f-c9d6-4f54-a3ad-0ddb990d404a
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
    creationTimestamp: "2027-01-02T03:02:07Z"
    name: default-n2
    resourceVersion: "215"
    uid: b3814dec-7cb8-4f4d-a334-95e4437b7516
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
    creationTimestamp: "2027-01-02T03:02:07Z"
    name: default-n3
    resourceVersion: "216"
    uid: be6a1bfa-e50b-4ce0-916e-58cba0013524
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
    creationTimestamp: "2027-01-02T03:02:09Z"
    name: n1
    resourceVersion: "220"
    uid: a24630c9-df28-49d9-8b30-a5f77966943b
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
    creationTimestamp: "2027-01-02T03:02:09Z"
    name: n2
    resourceVersion: "221"
    uid: 771db7c3-31d7-450a-a57e-720464489d95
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
