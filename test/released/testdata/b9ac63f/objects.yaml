apiVersion: v1
items:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/default-n3: '{"node":"default-n3","since":"2027-01-09T10:32:22Z","until":"2027-01-09T11:32:22Z","reason":"maintenance"}'
      lease-coordinator.dev/fencing-token: "508"
      lease-coordinator.dev/last-change: '{"from":"n1-crashed","why":"Expired","when":"2027-01-09T10:32:35Z","leaderless":"15.001s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n1-crashed","host":"default-n1","version":"1.2.0/1.2.0","at":"2027-01-09T10:32:36Z","count":1,"streak":1}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-09T10:31:48Z"
    name: crashed
    namespace: default
    resourceVersion: "568"
    uid: 47eda38f-9b3d-4bba-9083-cb8fba00ce64
  spec:
    acquireTime: "2027-01-09T10:32:35.992201Z"
    holderIdentity: n2-crashed
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2027-01-09T10:32:54.002498Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/default-n3: '{"node":"default-n3","since":"2027-01-09T10:32:22Z","until":"2027-01-09T11:32:22Z","reason":"maintenance"}'
      lease-coordinator.dev/fencing-token: "260"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2027-01-09T10:31:48Z"}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-09T10:31:48Z"
    name: drained
    namespace: default
    resourceVersion: "565"
    uid: ef99e8e3-2b30-4376-8c94-58d842c7cce1
  spec:
    acquireTime: "2027-01-09T10:31:48.965239Z"
    holderIdentity: n1-drained
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-09T10:32:53.048575Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/fencing-token: "390"
      lease-coordinator.dev/last-change: '{"from":"n1-failed","why":"Released","when":"2027-01-09T10:32:15Z"}'
      lease-coordinator.dev/once: '{"late":{"attempts":2,"token":"390","exitCode":1,"at":"2027-01-09T10:32:15Z"}}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-09T10:31:49Z"
    name: failed
    namespace: default
    resourceVersion: "402"
    uid: 69df879e-cfe4-4861-9f9e-c2db3662c5b4
  spec:
    acquireTime: "2027-01-09T10:32:15.716899Z"
    holderIdentity: ""
    leaseDurationSeconds: 1
    leaseTransitions: 2
    renewTime: "2027-01-09T10:32:16.316527Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/fencing-token: "265"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2027-01-09T10:31:48Z"}'
      lease-coordinator.dev/once: '{"done":{"attempts":1,"token":"265","exitCode":0,"at":"2027-01-09T10:31:49Z"}}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-09T10:31:49Z"
    name: once
    namespace: default
    resourceVersion: "299"
    uid: 2d4cb94a-49e8-471e-8425-e74e56d17e5b
  spec:
    acquireTime: "2027-01-09T10:31:48.993439Z"
    holderIdentity: ""
    leaseDurationSeconds: 1
    leaseTransitions: 1
    renewTime: "2027-01-09T10:31:49.650051Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/default-n3: '{"node":"default-n3","since":"2027-01-09T10:32:22Z","until":"2027-01-09T11:32:22Z","reason":"maintenance"}'
      lease-coordinator.dev/last-change: '{"from":"op-r0a_746337fd-de64-4c55-976a-2bdedba4f776","why":"HolderExited","when":"2027-01-09T10:32:23Z","term":2,"leaderless":"1.465s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"op-r0a","host":"default-n1","version":"1.0.0/1.0.0","at":"2027-01-09T10:32:24Z","count":1,"streak":1}]}'
      lease-coordinator.dev/selector: app=op
      lease-coordinator.dev/strategy: lease-coordinator.dev/Rollout
      lease-coordinator.dev/successors: op-r0a,op-r0b
    creationTimestamp: "2027-01-09T10:31:49Z"
    labels:
      lease-coordinator.dev/steered: "true"
    managedFields:
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:drain.lease-coordinator.dev/default-n3: {}
      manager: lease-coordinator-drain
      operation: Update
      time: "2027-01-09T10:32:22Z"
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:lease-coordinator.dev/last-change: {}
            f:lease-coordinator.dev/record: {}
            f:lease-coordinator.dev/selector: {}
            f:lease-coordinator.dev/strategy: {}
            f:lease-coordinator.dev/successors: {}
          f:labels:
            .: {}
            f:lease-coordinator.dev/steered: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-09T10:32:23Z"
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:acquireTime: {}
          f:holderIdentity: {}
          f:leaseDurationSeconds: {}
          f:leaseTransitions: {}
          f:renewTime: {}
      manager: elector
      operation: Update
      time: "2027-01-09T10:32:53Z"
    name: op
    namespace: default
    resourceVersion: "566"
    uid: 87ab0a47-a973-4913-91cf-18fb6105b627
  spec:
    acquireTime: "2027-01-09T10:32:23.490512Z"
    holderIdentity: op-r0a_82169031-fe97-4927-84e2-ed2f2023e085
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-09T10:32:53.680898Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/default-n3: '{"node":"default-n3","since":"2027-01-09T10:32:22Z","until":"2027-01-09T11:32:22Z","reason":"maintenance"}'
      lease-coordinator.dev/fencing-token: "253"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2027-01-09T10:31:48Z"}'
      lease-coordinator.dev/paused: "true"
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-09T10:31:48Z"
    name: paused
    namespace: default
    resourceVersion: "564"
    uid: 823c68e6-c602-47d5-a44e-95c589976c1b
  spec:
    acquireTime: "2027-01-09T10:31:48.930410Z"
    holderIdentity: n1-paused
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-09T10:32:53.002618Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/default-n3: '{"node":"default-n3","since":"2027-01-09T10:32:22Z","until":"2027-01-09T11:32:22Z","reason":"maintenance"}'
      lease-coordinator.dev/fencing-token: "428"
      lease-coordinator.dev/last-change: '{"from":"n2-released","why":"HandedOver","when":"2027-01-09T10:32:18Z"}'
      lease-coordinator.dev/releases: '{"releases":[{"release":"v1","state":"Passed","worked":true,"trusted":true,"failedPods":["3301813a"],"runs":[{"holder":"n1-released","pod":"3301813a","since":"2027-01-09T10:32:18.416Z"}]},{"release":"v2","state":"Failed","failedPods":["6589da22"],"failures":1,"failure":{"cause":"Exited","exitCode":1,"at":"2027-01-09T10:32:18.35Z","seconds":0,"pauseSeconds":10}}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-09T10:31:49Z"
    name: released
    namespace: default
    resourceVersion: "563"
    uid: 37fc8ea3-1265-4f95-9531-7418aee009ba
  spec:
    acquireTime: "2027-01-09T10:32:18.401688Z"
    holderIdentity: n1-released
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: "2027-01-09T10:32:52.424571Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-09T10:31:37Z"
    labels:
      apiserver.kubernetes.io/identity: kube-apiserver
      kubernetes.io/hostname: vm
    managedFields:
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            .: {}
            f:apiserver.kubernetes.io/identity: {}
            f:kubernetes.io/hostname: {}
        f:spec:
          f:holderIdentity: {}
          f:leaseDurationSeconds: {}
          f:renewTime: {}
      manager: kube-apiserver
      operation: Update
      time: "2027-01-09T10:32:49Z"
    name: apiserver-wlv32tlttr4jl3gtroqexyxapa
    namespace: kube-system
    resourceVersion: "553"
    uid: 3346e904-cc6b-4e25-bd99-8820e31b3afe
  spec:
    holderIdentity: apiserver-wlv32tlttr4jl3gtroqexyxapa_a109aa48-0942-407e-8b96-8d48dcfdf971
    leaseDurationSeconds: 3600
    renewTime: "2027-01-09T10:32:49.071846Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/settings: '{"holder":"lease-coordinator_vm_e42ced38-a35e-40b3-9bb3-52d5cfab65a1","version":"v0.0.0-dev","configuration":{"leaderElection":{"resourceNamespace":"lease-coordinator-system","resourceName":"lease-coordinator"},"inTree":"yield","election":{"electionDuration":"5s","candidateTTL":"30m0s"},"strategies":["*"],"watchPods":true,"cordonTaints":["karpenter.sh/disrupted","karpenter.sh/disruption","ToBeDeletedByClusterAutoscaler"]}}'
    creationTimestamp: "2027-01-09T10:31:43Z"
    managedFields:
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:lease-coordinator.dev/settings: {}
        f:spec:
          f:acquireTime: {}
          f:holderIdentity: {}
          f:leaseDurationSeconds: {}
          f:leaseTransitions: {}
          f:renewTime: {}
      manager: coordinator
      operation: Update
      time: "2027-01-09T10:32:53Z"
    name: lease-coordinator
    namespace: lease-coordinator-system
    resourceVersion: "567"
    uid: df791049-aa30-48c0-9727-542cdcf4420a
  spec:
    acquireTime: "2027-01-09T10:31:43.435913Z"
    holderIdentity: lease-coordinator_vm_e42ced38-a35e-40b3-9bb3-52d5cfab65a1
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2027-01-09T10:32:53.784044Z"
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 2ed8b9ac-b414-4db6-9b46-7872e6e86b3e
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-09T10:31:48Z"
    generation: 2
    labels:
      kubernetes.io/hostname: default-n1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:lease-coordinator.dev/instance: {}
            f:lease-coordinator.dev/signal: {}
          f:labels:
            .: {}
            f:kubernetes.io/hostname: {}
        f:spec:
          .: {}
          f:binaryVersion: {}
          f:emulationVersion: {}
          f:leaseName: {}
          f:renewTime: {}
          f:strategy: {}
      manager: lease-coordinator-candidate
      operation: Update
      time: "2027-01-09T10:31:48Z"
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:pingTime: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-09T10:32:30Z"
    name: n1-crashed
    namespace: default
    resourceVersion: "492"
    uid: a5301d95-d6c0-4664-8960-c213ca17816f
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: crashed
    pingTime: "2027-01-09T10:32:30.920399Z"
    renewTime: "2027-01-09T10:31:48.845398Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 6b27e97d-b777-42ea-a776-366e3acc9022
      lease-coordinator.dev/priority: "5"
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-09T10:31:48Z"
    generation: 1
    labels:
      kubernetes.io/hostname: default-n1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:lease-coordinator.dev/instance: {}
            f:lease-coordinator.dev/signal: {}
          f:labels:
            .: {}
            f:kubernetes.io/hostname: {}
        f:spec:
          .: {}
          f:binaryVersion: {}
          f:emulationVersion: {}
          f:leaseName: {}
          f:renewTime: {}
          f:strategy: {}
      manager: lease-coordinator-candidate
      operation: Update
      time: "2027-01-09T10:31:48Z"
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:lease-coordinator.dev/priority: {}
      manager: lease-coordinator-priority
      operation: Update
      time: "2027-01-09T10:32:23Z"
    name: n1-drained
    namespace: default
    resourceVersion: "467"
    uid: ed1225dd-9bd2-4c46-abb3-42bd30f17a96
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: drained
    renewTime: "2027-01-09T10:31:48.937400Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 8944f09f-3260-4c51-8847-a032966dd802
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-09T10:31:48Z"
    generation: 1
    labels:
      kubernetes.io/hostname: default-n1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:lease-coordinator.dev/instance: {}
            f:lease-coordinator.dev/signal: {}
          f:labels:
            .: {}
            f:kubernetes.io/hostname: {}
        f:spec:
          .: {}
          f:binaryVersion: {}
          f:emulationVersion: {}
          f:leaseName: {}
          f:renewTime: {}
          f:strategy: {}
      manager: lease-coordinator-candidate
      operation: Update
      time: "2027-01-09T10:31:48Z"
    name: n1-paused
    namespace: default
    resourceVersion: "249"
    uid: 694fdf06-13c3-4cfc-a2ef-cf31da685a06
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: paused
    renewTime: "2027-01-09T10:31:48.907162Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 60e7ff64-ddca-4cac-a4fc-ef73c77c11c1
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-09T10:31:49Z"
    generation: 3
    labels:
      kubernetes.io/hostname: default-n1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:pingTime: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-09T10:32:18Z"
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:lease-coordinator.dev/instance: {}
            f:lease-coordinator.dev/signal: {}
          f:labels:
            .: {}
            f:kubernetes.io/hostname: {}
        f:spec:
          .: {}
          f:binaryVersion: {}
          f:emulationVersion: {}
          f:leaseName: {}
          f:renewTime: {}
          f:strategy: {}
      manager: lease-coordinator-candidate
      operation: Update
      time: "2027-01-09T10:32:18Z"
    name: n1-released
    namespace: default
    resourceVersion: "421"
    uid: 40912839-c9b6-4e18-991a-990282aef05f
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: released
    pingTime: "2027-01-09T10:32:18.308756Z"
    renewTime: "2027-01-09T10:32:18.343754Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 50a8aee6-69d4-45e1-a54d-6e6167f83710
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-09T10:32:15Z"
    generation: 3
    labels:
      kubernetes.io/hostname: default-n2
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:pingTime: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-09T10:32:30Z"
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:lease-coordinator.dev/instance: {}
            f:lease-coordinator.dev/signal: {}
          f:labels:
            .: {}
            f:kubernetes.io/hostname: {}
        f:spec:
          .: {}
          f:binaryVersion: {}
          f:emulationVersion: {}
          f:leaseName: {}
          f:renewTime: {}
          f:strategy: {}
      manager: lease-coordinator-candidate
      operation: Update
      time: "2027-01-09T10:32:31Z"
    name: n2-crashed
    namespace: default
    resourceVersion: "494"
    uid: 5daa27af-01e1-4eb3-acb1-af9c261ba072
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: crashed
    pingTime: "2027-01-09T10:32:30.961967Z"
    renewTime: "2027-01-09T10:32:31.001302Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/ineligible: its disk is bad
      lease-coordinator.dev/instance: f91e0bb6-00ad-4b73-87eb-c3f49780097a
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-09T10:32:15Z"
    generation: 1
    labels:
      kubernetes.io/hostname: default-n2
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:lease-coordinator.dev/instance: {}
            f:lease-coordinator.dev/signal: {}
          f:labels:
            .: {}
            f:kubernetes.io/hostname: {}
        f:spec:
          .: {}
          f:binaryVersion: {}
          f:emulationVersion: {}
          f:leaseName: {}
          f:renewTime: {}
          f:strategy: {}
      manager: lease-coordinator-candidate
      operation: Update
      time: "2027-01-09T10:32:15Z"
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:lease-coordinator.dev/ineligible: {}
      manager: lease-coordinator-bar
      operation: Update
      time: "2027-01-09T10:32:23Z"
    name: n2-paused
    namespace: default
    resourceVersion: "463"
    uid: 4d078d37-9a0f-4334-a3e9-45571de68284
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: paused
    renewTime: "2027-01-09T10:32:15.649478Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 32118d01-ca6d-49b2-a51c-92b62d8120f9
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-09T10:32:15Z"
    generation: 1
    labels:
      kubernetes.io/hostname: default-n3
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:lease-coordinator.dev/instance: {}
            f:lease-coordinator.dev/signal: {}
          f:labels:
            .: {}
            f:kubernetes.io/hostname: {}
        f:spec:
          .: {}
          f:binaryVersion: {}
          f:emulationVersion: {}
          f:leaseName: {}
          f:renewTime: {}
          f:strategy: {}
      manager: lease-coordinator-candidate
      operation: Update
      time: "2027-01-09T10:32:15Z"
    name: n3-drained
    namespace: default
    resourceVersion: "388"
    uid: cca50fd3-8bee-4cb8-b020-b83c91f0a60b
  spec:
    binaryVersion: 1.2.0
    emulationVersion: 1.2.0
    leaseName: drained
    renewTime: "2027-01-09T10:32:15.670759Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-09T10:31:49Z"
    generation: 2
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"47eda38f-9b3d-4bba-9083-cb8fba00ce64"}: {}
        f:status:
          .: {}
          f:leader: {}
          f:since: {}
          f:terms: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-09T10:32:36Z"
    name: crashed
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: crashed
      uid: 47eda38f-9b3d-4bba-9083-cb8fba00ce64
    resourceVersion: "510"
    uid: 242b6958-b9ac-4ab4-a00c-236bd25ea263
  status:
    leader: n2-crashed
    since: "2027-01-09T10:32:35.992201Z"
    terms:
    - acquired: "2027-01-09T10:32:35.992201Z"
      from: n1-crashed
      holder: n2-crashed
      leaderless: 15.008s
      leaderlessEstimated: true
      node: default-n2
      reason: Expired
      sentence: the claim of n1-crashed has expired
      strategy: OldestEmulationVersion
      token: "508"
      version: 1.2.0
    - acquired: "2027-01-09T10:31:48.917965Z"
      endMessage: 'it stopped renewing while other leaders went on; the cause is unknown:
        check its Pod''s log, its credentials and roles, its CPU, and API Priority
        and Fairness (see config/flow-control); the failover waited for the Lease
        to expire, since the holder does not name its Pod'
      endReason: StoppedRenewing
      ended: "2027-01-09T10:32:20.991201Z"
      holder: n1-crashed
      leaderless: 13ms
      node: default-n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "254"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-09T10:31:49Z"
    generation: 1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"ef99e8e3-2b30-4376-8c94-58d842c7cce1"}: {}
        f:status:
          .: {}
          f:leader: {}
          f:since: {}
          f:terms: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-09T10:31:49Z"
    name: drained
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: drained
      uid: ef99e8e3-2b30-4376-8c94-58d842c7cce1
    resourceVersion: "276"
    uid: 3cb7e9e6-ac04-44e2-a751-121d4c212c7e
  status:
    leader: n1-drained
    since: "2027-01-09T10:31:48.965239Z"
    terms:
    - acquired: "2027-01-09T10:31:48.965239Z"
      holder: n1-drained
      leaderless: 17ms
      node: default-n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "260"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-09T10:31:49Z"
    generation: 3
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"69df879e-cfe4-4861-9f9e-c2db3662c5b4"}: {}
        f:status:
          .: {}
          f:leader: {}
          f:since: {}
          f:terms: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-09T10:32:15Z"
    name: failed
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: failed
      uid: 69df879e-cfe4-4861-9f9e-c2db3662c5b4
    resourceVersion: "393"
    uid: c84ada83-22fe-49a3-be1e-5369331abd80
  status:
    leader: n2-failed
    since: "2027-01-09T10:32:15.716899Z"
    terms:
    - acquired: "2027-01-09T10:32:15.716899Z"
      from: n1-failed
      holder: n2-failed
      leaderless: 2ms
      node: default-n2
      reason: Released
      sentence: the lease was released
      strategy: OldestEmulationVersion
      token: "390"
      version: 1.2.0
    - acquired: "2027-01-09T10:31:49.013735Z"
      endMessage: it released the lease
      endReason: Released
      ended: "2027-01-09T10:31:49.619655Z"
      holder: n1-failed
      leaderless: 10ms
      node: default-n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "263"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-09T10:31:49Z"
    generation: 1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"2d4cb94a-49e8-471e-8425-e74e56d17e5b"}: {}
        f:status:
          .: {}
          f:leader: {}
          f:since: {}
          f:terms: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-09T10:31:49Z"
    name: once
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: once
      uid: 2d4cb94a-49e8-471e-8425-e74e56d17e5b
    resourceVersion: "283"
    uid: cea7b132-b5f2-4992-87bb-2cb9c5e32d5c
  status:
    leader: n1-once
    since: "2027-01-09T10:31:48.993439Z"
    terms:
    - acquired: "2027-01-09T10:31:48.993439Z"
      holder: n1-once
      leaderless: 20ms
      node: default-n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "265"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-09T10:32:16Z"
    generation: 2
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"87ab0a47-a973-4913-91cf-18fb6105b627"}: {}
        f:status:
          .: {}
          f:leader: {}
          f:since: {}
          f:terms: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-09T10:32:23Z"
    name: op
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: op
      uid: 87ab0a47-a973-4913-91cf-18fb6105b627
    resourceVersion: "470"
    uid: f877bdca-141b-4077-a07a-09abdd723dda
  status:
    leader: op-r0a_82169031-fe97-4927-84e2-ed2f2023e085
    since: "2027-01-09T10:32:23.490512Z"
    terms:
    - acquired: "2027-01-09T10:32:23.490512Z"
      from: op-r0a_746337fd-de64-4c55-976a-2bdedba4f776
      holder: op-r0a_82169031-fe97-4927-84e2-ed2f2023e085
      leaderless: 1.465s
      leaderlessEstimated: true
      node: default-n1
      pod: op-r0a
      reason: HolderExited
      strategy: lease-coordinator.dev/Rollout
      version: 1.0.0
    - acquired: "2027-01-09T10:31:49.887228Z"
      endMessage: container main exited with code 137
      endReason: Exited
      ended: "2027-01-09T10:32:22.025512Z"
      exit:
        afterRenewal: 500ms
        leaseDuration: 15s
        retryPeriod: 2s
      holder: op-r0a_746337fd-de64-4c55-976a-2bdedba4f776
      leaderless: 0s
      leaderlessEstimated: true
      node: default-n1
      pod: op-r0a
      reason: Acquired
      strategy: lease-coordinator.dev/Rollout
      version: 1.0.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-09T10:31:49Z"
    generation: 1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"823c68e6-c602-47d5-a44e-95c589976c1b"}: {}
        f:status:
          .: {}
          f:leader: {}
          f:since: {}
          f:terms: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-09T10:31:49Z"
    name: paused
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: paused
      uid: 823c68e6-c602-47d5-a44e-95c589976c1b
    resourceVersion: "271"
    uid: 4b55e0db-0f29-4319-be6f-95b9ff1006ad
  status:
    leader: n1-paused
    since: "2027-01-09T10:31:48.930410Z"
    terms:
    - acquired: "2027-01-09T10:31:48.930410Z"
      holder: n1-paused
      leaderless: 22ms
      node: default-n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "253"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-09T10:31:49Z"
    generation: 3
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"37fc8ea3-1265-4f95-9531-7418aee009ba"}: {}
        f:status:
          .: {}
          f:leader: {}
          f:since: {}
          f:terms: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-09T10:32:18Z"
    name: released
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: released
      uid: 37fc8ea3-1265-4f95-9531-7418aee009ba
    resourceVersion: "432"
    uid: f1350f5c-2abe-4b63-90c3-39ade7802460
  status:
    leader: n1-released
    since: "2027-01-09T10:32:18.401688Z"
    terms:
    - acquired: "2027-01-09T10:32:18.401688Z"
      from: n2-released
      holder: n1-released
      leaderless: 12ms
      node: default-n1
      reason: HandedOver
      sentence: n2-released is replaced because it is stepping down
      strategy: OldestEmulationVersion
      token: "428"
      version: 1.2.0
    - acquired: "2027-01-09T10:32:18.296678Z"
      byReason: trial of release v2
      endMessage: it released the lease
      endReason: Released
      ended: "2027-01-09T10:32:18.401688Z"
      from: n1-released
      holder: n2-released
      leaderless: 7ms
      node: default-n2
      reason: Requested
      sentence: requested (trial of release v2)
      strategy: OldestEmulationVersion
      token: "418"
      version: 1.2.0
    - acquired: "2027-01-09T10:31:49.374437Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-09T10:32:18.296678Z"
      holder: n1-released
      leaderless: 16ms
      node: default-n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "289"
      version: 1.2.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2027-01-09T10:32:16Z"
    generation: 1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          .: {}
          f:ignoreCordons: {}
          f:leases:
            .: {}
            v:"op": {}
          f:pods:
            .: {}
            f:selector: {}
          f:strategy: {}
      manager: lease-coordinator-adopt
      operation: Update
      time: "2027-01-09T10:32:16Z"
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          .: {}
          f:conditions:
            .: {}
            k:{"type":"HasLeader"}:
              .: {}
              f:lastTransitionTime: {}
              f:message: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
            k:{"type":"Ready"}:
              .: {}
              f:lastTransitionTime: {}
              f:message: {}
              f:observedGeneration: {}
              f:reason: {}
              f:status: {}
              f:type: {}
          f:leaders: {}
          f:leases:
            .: {}
            k:{"name":"op"}:
              .: {}
              f:fastFailover: {}
              f:leader: {}
              f:name: {}
              f:node: {}
              f:pod: {}
              f:reason: {}
              f:standbys: {}
              f:strategy: {}
              f:version: {}
          f:observedGeneration: {}
          f:readyLeases: {}
      manager: lease-coordinator
      operation: Update
      subresource: status
      time: "2027-01-09T10:32:23Z"
    name: op
    namespace: default
    resourceVersion: "473"
    uid: 76d64a16-84e9-45aa-9341-f851b4b9f0ba
  spec:
    ignoreCordons: true
    leases:
    - op
    pods:
      selector:
        matchLabels:
          app: op
    strategy: Rollout
  status:
    conditions:
    - lastTransitionTime: "2027-01-09T10:32:17Z"
      message: Lease op is coordinated by strategy lease-coordinator.dev/Rollout.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-09T10:32:23Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: op-r0a
    leases:
    - fastFailover: true
      leader: op-r0a
      name: op
      node: default-n1
      pod: op-r0a
      reason: Coordinated
      standbys: 1
      strategy: lease-coordinator.dev/Rollout
      version: 1.0.0
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-09T10:31:49Z"
    generation: 1
    labels:
      app: op
      pod-template-hash: 5d7f
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            .: {}
            f:app: {}
            f:pod-template-hash: {}
          f:ownerReferences:
            .: {}
            k:{"uid":"689f77d6-182d-4d1b-8ac3-6e67b85aff81"}: {}
        f:spec:
          f:containers:
            k:{"name":"main"}:
              .: {}
              f:image: {}
              f:imagePullPolicy: {}
              f:name: {}
              f:resources: {}
              f:terminationMessagePath: {}
              f:terminationMessagePolicy: {}
          f:dnsPolicy: {}
          f:enableServiceLinks: {}
          f:nodeName: {}
          f:restartPolicy: {}
          f:schedulerName: {}
          f:securityContext: {}
          f:terminationGracePeriodSeconds: {}
      manager: curl
      operation: Update
      time: "2027-01-09T10:31:49Z"
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:conditions:
            .: {}
            k:{"type":"ContainersReady"}:
              .: {}
              f:lastProbeTime: {}
              f:lastTransitionTime: {}
              f:status: {}
              f:type: {}
            k:{"type":"Ready"}:
              .: {}
              f:lastProbeTime: {}
              f:lastTransitionTime: {}
              f:status: {}
              f:type: {}
          f:containerStatuses: {}
          f:phase: {}
      manager: curl
      operation: Update
      subresource: status
      time: "2027-01-09T10:32:23Z"
    name: op-r0a
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: op-5d7f
      uid: 689f77d6-182d-4d1b-8ac3-6e67b85aff81
    resourceVersion: "464"
    uid: a9465a30-f29d-4b13-b035-7d98c97882d0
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
      lastTransitionTime: "2027-01-09T10:32:23Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T10:32:23Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-14533r
      image: op:v1.0.0
      imageID: x
      lastState:
        terminated:
          containerID: containerd://main-14533
          exitCode: 137
          finishedAt: "2027-01-09T10:32:22Z"
          reason: Error
          startedAt: "2027-01-09T10:31:49Z"
      name: main
      ready: true
      restartCount: 1
      state:
        running:
          startedAt: "2027-01-09T10:32:23Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-09T10:31:50Z"
    generation: 1
    labels:
      app: op
      pod-template-hash: 5d7f
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            .: {}
            f:app: {}
            f:pod-template-hash: {}
          f:ownerReferences:
            .: {}
            k:{"uid":"689f77d6-182d-4d1b-8ac3-6e67b85aff81"}: {}
        f:spec:
          f:containers:
            k:{"name":"main"}:
              .: {}
              f:image: {}
              f:imagePullPolicy: {}
              f:name: {}
              f:resources: {}
              f:terminationMessagePath: {}
              f:terminationMessagePolicy: {}
          f:dnsPolicy: {}
          f:enableServiceLinks: {}
          f:nodeName: {}
          f:restartPolicy: {}
          f:schedulerName: {}
          f:securityContext: {}
          f:terminationGracePeriodSeconds: {}
      manager: curl
      operation: Update
      time: "2027-01-09T10:31:50Z"
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:status:
          f:conditions:
            .: {}
            k:{"type":"ContainersReady"}:
              .: {}
              f:lastProbeTime: {}
              f:lastTransitionTime: {}
              f:status: {}
              f:type: {}
            k:{"type":"Ready"}:
              .: {}
              f:lastProbeTime: {}
              f:lastTransitionTime: {}
              f:status: {}
              f:type: {}
          f:containerStatuses: {}
          f:phase: {}
      manager: curl
      operation: Update
      subresource: status
      time: "2027-01-09T10:31:50Z"
    name: op-r0b
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: op-5d7f
      uid: 689f77d6-182d-4d1b-8ac3-6e67b85aff81
    resourceVersion: "305"
    uid: d02ae1fc-017e-48e6-8a59-652530063fa3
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
      lastTransitionTime: "2027-01-09T10:31:50Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T10:31:50Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://main-14314
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: main
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-09T10:31:50Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2027-01-09T10:31:48Z"
    name: default-n1
    resourceVersion: "245"
    uid: 8c3c91e3-2577-42bc-b1f8-fb50bb562ddd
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
    creationTimestamp: "2027-01-09T10:31:48Z"
    name: default-n2
    resourceVersion: "246"
    uid: e7cd4eb4-2cef-4ef3-91a6-4c3e44edcbf4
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
    creationTimestamp: "2027-01-09T10:31:48Z"
    name: default-n3
    resourceVersion: "247"
    uid: 4a4825b0-739a-490e-b362-3239e72687f4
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
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicyBinding
  metadata:
    annotations:
      meta.helm.sh/release-name: lease-coordinator
      meta.helm.sh/release-namespace: lease-coordinator-system
    creationTimestamp: "2027-01-09T10:31:42Z"
    generation: 1
    labels:
      app.kubernetes.io/managed-by: Helm
    managedFields:
    - apiVersion: admissionregistration.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:meta.helm.sh/release-name: {}
            f:meta.helm.sh/release-namespace: {}
          f:labels:
            f:app.kubernetes.io/managed-by: {}
        f:spec:
          f:policyName: {}
          f:validationActions:
            v:"Deny": {}
      manager: helm
      operation: Apply
      time: "2027-01-09T10:31:42Z"
    name: lease-coordinator-adoption
    resourceVersion: "235"
    uid: 50893f61-16b7-4156-b019-8a7206235a0e
  spec:
    policyName: lease-coordinator-adoption
    validationActions:
    - Deny
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicyBinding
  metadata:
    annotations:
      meta.helm.sh/release-name: lease-coordinator
      meta.helm.sh/release-namespace: lease-coordinator-system
    creationTimestamp: "2027-01-09T10:31:42Z"
    generation: 1
    labels:
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: lease-coordinator
      app.kubernetes.io/part-of: lease-coordinator
    managedFields:
    - apiVersion: admissionregistration.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:meta.helm.sh/release-name: {}
            f:meta.helm.sh/release-namespace: {}
          f:labels:
            f:app.kubernetes.io/managed-by: {}
            f:app.kubernetes.io/name: {}
            f:app.kubernetes.io/part-of: {}
        f:spec:
          f:policyName: {}
          f:validationActions:
            v:"Deny": {}
      manager: helm
      operation: Apply
      time: "2027-01-09T10:31:42Z"
    name: lease-coordinator-candidates
    resourceVersion: "237"
    uid: c9e41af1-1184-499b-bd0a-3cd9faae9704
  spec:
    policyName: lease-coordinator-candidates
    validationActions:
    - Deny
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicyBinding
  metadata:
    annotations:
      meta.helm.sh/release-name: lease-coordinator
      meta.helm.sh/release-namespace: lease-coordinator-system
    creationTimestamp: "2027-01-09T10:31:42Z"
    generation: 1
    labels:
      app.kubernetes.io/managed-by: Helm
    managedFields:
    - apiVersion: admissionregistration.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:meta.helm.sh/release-name: {}
            f:meta.helm.sh/release-namespace: {}
          f:labels:
            f:app.kubernetes.io/managed-by: {}
        f:spec:
          f:policyName: {}
          f:validationActions:
            v:"Deny": {}
      manager: helm
      operation: Apply
      time: "2027-01-09T10:31:42Z"
    name: lease-coordinator-steering
    resourceVersion: "234"
    uid: baad8be7-022e-49aa-b594-83dfd6932020
  spec:
    policyName: lease-coordinator-steering
    validationActions:
    - Deny
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicyBinding
  metadata:
    annotations:
      helm.sh/resource-policy: keep
      meta.helm.sh/release-name: lease-coordinator
      meta.helm.sh/release-namespace: lease-coordinator-system
    creationTimestamp: "2027-01-09T10:31:42Z"
    generation: 1
    labels:
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: lease-coordinator
      app.kubernetes.io/part-of: lease-coordinator
    managedFields:
    - apiVersion: admissionregistration.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:helm.sh/resource-policy: {}
            f:meta.helm.sh/release-name: {}
            f:meta.helm.sh/release-namespace: {}
          f:labels:
            f:app.kubernetes.io/managed-by: {}
            f:app.kubernetes.io/name: {}
            f:app.kubernetes.io/part-of: {}
        f:spec:
          f:policyName: {}
          f:validationActions:
            v:"Deny": {}
      manager: helm
      operation: Apply
      time: "2027-01-09T10:31:42Z"
    name: lease-coordinator-tenant-policies
    resourceVersion: "236"
    uid: dd108245-ac9f-47de-99ff-a3350b3b3a91
  spec:
    policyName: lease-coordinator-tenant-policies
    validationActions:
    - Deny
kind: List
metadata:
  resourceVersion: ""
