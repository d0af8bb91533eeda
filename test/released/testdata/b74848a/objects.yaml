apiVersion: v1
items:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-01T04:03:05Z","until":"2027-01-01T05:03:05Z","reason":"a
        new disk"}'
      lease-coordinator.dev/fencing-token: "392"
      lease-coordinator.dev/last-change: '{"from":"n1-crashed","why":"Expired","when":"2027-01-01T04:03:18Z","leaderless":"15.001s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n1-crashed","host":"n1","version":"1.2.0/1.2.0","at":"2027-01-01T04:03:19Z","count":1,"streak":1}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-01T04:02:45Z"
    name: crashed
    namespace: default
    resourceVersion: "439"
    uid: beaab503-20af-4f4f-843c-8dd5572c0868
  spec:
    acquireTime: "2027-01-01T04:03:18.984255Z"
    holderIdentity: n2-crashed
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2027-01-01T04:03:32.996610Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-01T04:03:05Z","until":"2027-01-01T05:03:05Z","reason":"a
        new disk"}'
      lease-coordinator.dev/fencing-token: "338"
      lease-coordinator.dev/last-change: '{"from":"n1-drained","why":"Requested","by":"admin","when":"2027-01-01T04:03:05Z"}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-01T04:02:45Z"
    name: drained
    namespace: default
    resourceVersion: "440"
    uid: e3908527-c84a-48c3-980b-d7a643433ad0
  spec:
    acquireTime: "2027-01-01T04:03:05.376352Z"
    holderIdentity: n2-drained
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2027-01-01T04:03:33.456584Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-01T04:03:05Z","until":"2027-01-01T05:03:05Z","reason":"a
        new disk"}'
      lease-coordinator.dev/last-change: '{"from":"op-1_808df70c-fc03-4d44-bfb5-686837788d50","why":"HolderExited","when":"2027-01-01T04:03:06Z","term":2,"leaderless":"2.133s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"op-1","host":"default-n1","version":"1.0.0/1.0.0","at":"2027-01-01T04:03:07Z","count":1,"streak":1}]}'
      lease-coordinator.dev/selector: app=op
      lease-coordinator.dev/strategy: OldestEmulationVersion
      lease-coordinator.dev/successors: op-1,op-2
    creationTimestamp: "2027-01-01T04:02:49Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: op
    namespace: default
    resourceVersion: "443"
    uid: 9d97b6af-08f8-46e1-b977-5f6e38997012
  spec:
    acquireTime: "2027-01-01T04:03:06.192261Z"
    holderIdentity: op-1_6659eb8b-9f57-4b35-aefb-9b37f983cdfd
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-01T04:03:34.355987Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-01T04:03:05Z","until":"2027-01-01T05:03:05Z","reason":"a
        new disk"}'
      lease-coordinator.dev/fencing-token: "231"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2027-01-01T04:02:45Z","leaderless":"7ms"}'
      lease-coordinator.dev/paused: "true"
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-01T04:02:45Z"
    name: paused
    namespace: default
    resourceVersion: "442"
    uid: 83863e43-58ef-43ea-ae03-ff09e9a84e8b
  spec:
    acquireTime: "2027-01-01T04:02:45.933593Z"
    holderIdentity: n1-paused
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-01T04:03:34.048938Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n1-drained: '{"node":"n1-drained","since":"2027-01-01T04:03:05Z","until":"2027-01-01T05:03:05Z","reason":"a
        new disk"}'
      lease-coordinator.dev/fencing-token: "244"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2027-01-01T04:02:46Z"}'
      lease-coordinator.dev/releases: '{"passed":"r1","releases":[{"release":"r1","state":"Passed","failedPods":["0357bb20"],"runs":[{"holder":"n1-released","pod":"0357bb20","since":"2027-01-01T04:02:46.951Z"}]}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-01T04:02:46Z"
    name: released
    namespace: default
    resourceVersion: "438"
    uid: c6b9673e-2692-4287-abf2-18e4c14a6535
  spec:
    acquireTime: "2027-01-01T04:02:46.929397Z"
    holderIdentity: n1-released
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-01T04:03:32.957664Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/settings: '{"holder":"lease-coordinator_vm_68aa965f-5d19-417f-b1ff-c06c2fbf9da3","configuration":{"leaderElection":{"resourceNamespace":"lease-coordinator-system","resourceName":"lease-coordinator"},"inTree":"yield","election":{"electionDuration":"5s","candidateTTL":"30m0s"},"strategies":["*"],"watchPods":true,"cordonTaints":["karpenter.sh/disrupted","karpenter.sh/disruption","ToBeDeletedByClusterAutoscaler"]}}'
    creationTimestamp: "2027-01-01T04:02:45Z"
    name: lease-coordinator
    namespace: lease-coordinator-system
    resourceVersion: "441"
    uid: 65ac8139-f1ab-4de6-9e2f-9d554ffa1573
  spec:
    acquireTime: "2027-01-01T04:02:45.262004Z"
    holderIdentity: lease-coordinator_vm_68aa965f-5d19-417f-b1ff-c06c2fbf9da3
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2027-01-01T04:03:33.550741Z"
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 0fcc60df-0ef3-459c-995d-e0256f42fbbd
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-01T04:02:45Z"
    generation: 2
    labels:
      kubernetes.io/hostname: n1
    name: n1-crashed
    namespace: default
    resourceVersion: "375"
    uid: f24f2a18-5eb2-4aaa-8151-9653ab7846bf
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: crashed
    pingTime: "2027-01-01T04:03:13.962515Z"
    renewTime: "2027-01-01T04:02:45.904989Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: dc3c4108-31b4-48e6-bbfd-424a3dfd73be
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-01T04:02:45Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n1
    name: n1-drained
    namespace: default
    resourceVersion: "344"
    uid: 9ee83c6c-4a2a-4b8a-9090-231a0e0263b8
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: drained
    pingTime: "2027-01-01T04:03:05.389797Z"
    renewTime: "2027-01-01T04:03:05.477638Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 584a2a45-612d-4400-9648-4c26e6fae29a
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-01T04:02:45Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n1
    name: n1-paused
    namespace: default
    resourceVersion: "223"
    uid: 6ba0111a-194e-4966-a2b1-6af8209fdec1
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: paused
    renewTime: "2027-01-01T04:02:45.899028Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 226b6b3d-e5e9-42d2-b8b1-8fdb65932a64
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-01T04:02:46Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n1
    name: n1-released
    namespace: default
    resourceVersion: "242"
    uid: 38425740-0862-4a37-b698-a998ecd15a54
  spec:
    binaryVersion: 0.0.1
    emulationVersion: 0.0.1
    leaseName: released
    renewTime: "2027-01-01T04:02:46.920095Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: ea84a3b8-134c-4404-8e65-538733aa0572
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-01T04:02:46Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n2
    name: n2-crashed
    namespace: default
    resourceVersion: "377"
    uid: 271e2377-8466-4d2c-a345-1f83b3e93583
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: crashed
    pingTime: "2027-01-01T04:03:13.950692Z"
    renewTime: "2027-01-01T04:03:14.010108Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: ec93e107-1516-4dc0-90c0-62ea851545c7
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-01T04:02:46Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n2
    name: n2-drained
    namespace: default
    resourceVersion: "332"
    uid: e5312c19-e777-4675-978f-2f09f655ba69
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: drained
    pingTime: "2027-01-01T04:03:05.207562Z"
    renewTime: "2027-01-01T04:03:05.317180Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 15bdb3f1-02f1-4f12-8422-000d9837ac79
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-01T04:02:46Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n2
    name: n2-paused
    namespace: default
    resourceVersion: "241"
    uid: 04889417-4a04-4b87-8f2f-b624d1d012c5
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: paused
    renewTime: "2027-01-01T04:02:46.565548Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 16ad95d3-1438-4a58-b973-899c08c63667
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-01T04:02:52Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n2
    name: n2-released
    namespace: default
    resourceVersion: "276"
    uid: f6870197-4b49-447d-9ab9-d6464048d642
  spec:
    binaryVersion: 0.0.1
    emulationVersion: 0.0.1
    leaseName: released
    renewTime: "2027-01-01T04:02:52.634115Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-01T04:02:46Z"
    generation: 2
    name: crashed
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: crashed
      uid: beaab503-20af-4f4f-843c-8dd5572c0868
    resourceVersion: "394"
    uid: 0a3f48b6-bd0a-45ba-9429-b07f6a524d68
  status:
    leader: n2-crashed
    since: "2027-01-01T04:03:18.984255Z"
    terms:
    - acquired: "2027-01-01T04:03:18.984255Z"
      from: n1-crashed
      holder: n2-crashed
      leaderless: 15.021s
      leaderlessEstimated: true
      node: n2
      reason: Expired
      sentence: the claim of n1-crashed has expired
      strategy: OldestEmulationVersion
      token: "392"
      version: 1.2.0
    - acquired: "2027-01-01T04:02:45.933458Z"
      endMessage: 'it stopped renewing while other leaders went on; the cause is unknown:
        check its Pod''s log, its credentials and roles, its CPU, and API Priority
        and Fairness (see config/flow-control); the failover waited for the Lease
        to expire, since the holder does not name its Pod'
      endReason: StoppedRenewing
      ended: "2027-01-01T04:03:03.983255Z"
      holder: n1-crashed
      leaderless: 21ms
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "229"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-01T04:02:46Z"
    generation: 2
    name: drained
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: drained
      uid: e3908527-c84a-48c3-980b-d7a643433ad0
    resourceVersion: "346"
    uid: 850fc75c-934e-4ee0-a3e0-e3cf0b932a65
  status:
    leader: n2-drained
    since: "2027-01-01T04:03:05.376352Z"
    terms:
    - acquired: "2027-01-01T04:03:05.376352Z"
      by: admin
      byReason: a new disk
      from: n1-drained
      holder: n2-drained
      leaderless: 59ms
      node: n2
      reason: Requested
      sentence: requested by admin (a new disk)
      strategy: OldestEmulationVersion
      token: "338"
      version: 1.2.0
    - acquired: "2027-01-01T04:02:45.933093Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-01T04:03:05.376352Z"
      holder: n1-drained
      leaderless: 0s
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "227"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-01T04:02:56Z"
    generation: 2
    name: op
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: op
      uid: 9d97b6af-08f8-46e1-b977-5f6e38997012
    resourceVersion: "353"
    uid: d080c277-f590-4c6d-944a-979b5210d60f
  status:
    leader: op-1_6659eb8b-9f57-4b35-aefb-9b37f983cdfd
    since: "2027-01-01T04:03:06.192261Z"
    terms:
    - acquired: "2027-01-01T04:03:06.192261Z"
      from: op-1_808df70c-fc03-4d44-bfb5-686837788d50
      holder: op-1_6659eb8b-9f57-4b35-aefb-9b37f983cdfd
      leaderless: 2.133s
      leaderlessEstimated: true
      node: default-n1
      pod: op-1
      reason: HolderExited
      strategy: OldestEmulationVersion
      version: 1.0.0
    - acquired: "2027-01-01T04:02:49.953434Z"
      endMessage: container main exited with code 137
      endReason: Exited
      ended: "2027-01-01T04:03:04.059261Z"
      holder: op-1_808df70c-fc03-4d44-bfb5-686837788d50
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
    creationTimestamp: "2027-01-01T04:02:46Z"
    generation: 1
    name: paused
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: paused
      uid: 83863e43-58ef-43ea-ae03-ff09e9a84e8b
    resourceVersion: "235"
    uid: e5114cda-bde6-4ff2-b955-a96ea8c3d491
  status:
    leader: n1-paused
    since: "2027-01-01T04:02:45.933593Z"
    terms:
    - acquired: "2027-01-01T04:02:45.933593Z"
      holder: n1-paused
      leaderless: 20ms
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "231"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-01T04:02:46Z"
    generation: 1
    name: released
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: released
      uid: c6b9673e-2692-4287-abf2-18e4c14a6535
    resourceVersion: "246"
    uid: 33e2e3cf-348f-4401-bd0b-7b4cfea425b6
  status:
    leader: n1-released
    since: "2027-01-01T04:02:46.929397Z"
    terms:
    - acquired: "2027-01-01T04:02:46.929397Z"
      holder: n1-released
      leaderless: 0s
      node: n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "244"
      version: 0.0.1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2027-01-01T04:02:55Z"
    generation: 1
    name: op
    namespace: default
    resourceVersion: "355"
    uid: 90454bba-bca6-479b-8878-6b94790ece8b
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
    - lastTransitionTime: "2027-01-01T04:02:56Z"
      message: Lease op is coordinated by strategy OldestEmulationVersion.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-01T04:03:06Z"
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
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-01T04:02:49Z"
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
      uid: f63e6cc2-44ea-4609-8999-ad4ae84aa01b
    resourceVersion: "349"
    uid: 83069d97-08d5-44e8-b707-9490de38b44b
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
    - containerID: containerd://main-5700r
      image: op:v1.0.0
      imageID: x
      lastState:
        terminated:
          containerID: containerd://main-5700
          exitCode: 137
          finishedAt: "2027-01-01T04:03:04Z"
          reason: Error
          startedAt: "2027-01-01T04:02:49Z"
      name: main
      ready: true
      restartCount: 1
      state:
        running:
          startedAt: "2027-01-01T04:03:06Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-01T04:02:50Z"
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
      uid: f63e6cc2-44ea-4609-8999-ad4ae84aa01b
    resourceVersion: "267"
    uid: e198e3d7-eb2e-4b6f-9b5c-f4a27e0d954a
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
    - containerID: containerd://main-608
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-01T04:02:50Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2027-01-01T04:02:44Z"
    name: default-n1
    resourceVersion: "213"
    uid: bcb15b24-6cf2-45d9-99d1-b159d78dc315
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
    creationTimestamp: "2027-01-01T04:02:44Z"
    name: default-n2
    resourceVersion: "214"
    uid: cecf595e-157b-43e1-b102-3bd0618c549a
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
    creationTimestamp: "2027-01-01T04:02:44Z"
    name: default-n3
    resourceVersion: "215"
    uid: 79f770e3-95e8-47cb-b0ec-8f185c72b3b4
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
    creationTimestamp: "2027-01-01T04:02:45Z"
    name: n1
    resourceVersion: "219"
    uid: c108cc89-1f36-4695-80e1-22889356577f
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
    creationTimestamp: "2027-01-01T04:02:45Z"
    name: n2
    resourceVersion: "220"
    uid: 80d92a0a-6f3f-4655-954d-d53969221011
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
