apiVersion: v1
items:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/default-n3: '{"node":"default-n3","since":"2027-01-08T06:45:21Z","until":"2027-01-08T07:45:21Z","reason":"maintenance"}'
      lease-coordinator.dev/last-change: '{"from":"came-back-a","why":"HolderExited","when":"2027-01-08T06:44:02Z","term":2,"leaderless":"2.011s","estimated":true}'
      lease-coordinator.dev/matched-pod: came-back-a came-back-a
      lease-coordinator.dev/record: '{"observeOnly":"OutlivesContainer","allowsForStartLag":true}'
      lease-coordinator.dev/selector: app=came-back
      lease-coordinator.dev/selector-container: proxy
      lease-coordinator.dev/strategy: lease-coordinator.dev/Rollout
    creationTimestamp: "2027-01-08T06:44:02Z"
    labels:
      lease-coordinator.dev/steered: "true"
    managedFields:
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:lease-coordinator.dev/last-change: {}
            f:lease-coordinator.dev/matched-pod: {}
            f:lease-coordinator.dev/record: {}
            f:lease-coordinator.dev/selector: {}
            f:lease-coordinator.dev/selector-container: {}
            f:lease-coordinator.dev/strategy: {}
          f:labels:
            .: {}
            f:lease-coordinator.dev/steered: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-08T06:44:46Z"
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:drain.lease-coordinator.dev/default-n3: {}
      manager: lease-coordinator-drain
      operation: Update
      time: "2027-01-08T06:45:21Z"
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:acquireTime: {}
          f:holderIdentity: {}
          f:leaseDurationSeconds: {}
          f:leaseTransitions: {}
          f:renewTime: {}
      manager: kong
      operation: Update
      time: "2027-01-08T06:45:24Z"
    name: came-back
    namespace: default
    resourceVersion: "762"
    uid: 0f1d3ad7-76ce-422d-86dc-205801915b95
  spec:
    acquireTime: "2027-01-08T06:44:02.724297Z"
    holderIdentity: came-back-a
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-08T06:45:24.957621Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/default-n3: '{"node":"default-n3","since":"2027-01-08T06:45:21Z","until":"2027-01-08T07:45:21Z","reason":"maintenance"}'
      lease-coordinator.dev/fencing-token: "634"
      lease-coordinator.dev/last-change: '{"from":"n1-crashed","why":"Expired","when":"2027-01-08T06:44:59Z","leaderless":"15.001s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n1-crashed","host":"default-n1","version":"1.36.0/1.36.0","at":"2027-01-08T06:45:00Z","count":1,"streak":1}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-08T06:44:00Z"
    name: crashed
    namespace: default
    resourceVersion: "765"
    uid: 56f33fab-7f7d-4626-b2dd-d03370b33e92
  spec:
    acquireTime: "2027-01-08T06:44:59.821847Z"
    holderIdentity: n2-crashed
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2027-01-08T06:45:25.833993Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/default-n3: '{"node":"default-n3","since":"2027-01-08T06:45:21Z","until":"2027-01-08T07:45:21Z","reason":"maintenance"}'
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2027-01-08T06:44:01Z","term":1,"estimated":true}'
      lease-coordinator.dev/selector: app=disputed
      lease-coordinator.dev/selector-container: extender
      lease-coordinator.dev/strategy: lease-coordinator.dev/Rollout
      lease-coordinator.dev/successors: disputed-a,disputed-b
    creationTimestamp: "2027-01-08T06:44:01Z"
    labels:
      lease-coordinator.dev/steered: "true"
    managedFields:
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:lease-coordinator.dev/last-change: {}
            f:lease-coordinator.dev/selector: {}
            f:lease-coordinator.dev/selector-container: {}
            f:lease-coordinator.dev/strategy: {}
            f:lease-coordinator.dev/successors: {}
          f:labels:
            .: {}
            f:lease-coordinator.dev/steered: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-08T06:45:21Z"
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:drain.lease-coordinator.dev/default-n3: {}
      manager: lease-coordinator-drain
      operation: Update
      time: "2027-01-08T06:45:21Z"
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:acquireTime: {}
          f:holderIdentity: {}
          f:leaseDurationSeconds: {}
          f:leaseTransitions: {}
          f:renewTime: {}
      manager: kube-scheduler
      operation: Update
      time: "2027-01-08T06:45:25Z"
    name: disputed
    namespace: default
    resourceVersion: "766"
    uid: 0da76d73-dbca-40ef-bf6b-ae99714e4308
  spec:
    acquireTime: "2027-01-08T06:44:01.666918Z"
    holderIdentity: disputed-a_0a34d665-1215-4d45-a4dd-b8ad1d0eff35
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2027-01-08T06:45:25.888899Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/default-n3: '{"node":"default-n3","since":"2027-01-08T06:45:21Z","until":"2027-01-08T07:45:21Z","reason":"maintenance"}'
      lease-coordinator.dev/fencing-token: "740"
      lease-coordinator.dev/last-change: '{"from":"n3-drained","why":"Requested","by":"admin","when":"2027-01-08T06:45:21Z"}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-08T06:44:00Z"
    name: drained
    namespace: default
    resourceVersion: "764"
    uid: 14016b1d-303c-426f-9d04-1f1dc9a5a982
  spec:
    acquireTime: "2027-01-08T06:45:21.737474Z"
    holderIdentity: n1-drained
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: "2027-01-08T06:45:25.744432Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/fencing-token: "269"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2027-01-08T06:44:00Z"}'
      lease-coordinator.dev/once: '{"schema-7":{"attempts":1,"token":"269","exitCode":0,"at":"2027-01-08T06:44:00Z"}}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-08T06:44:00Z"
    name: once
    namespace: default
    resourceVersion: "288"
    uid: 3c4d9f81-11ab-407f-b32d-e5ce5a34fcaf
  spec:
    acquireTime: "2027-01-08T06:44:00.955987Z"
    holderIdentity: ""
    leaseDurationSeconds: 1
    leaseTransitions: 1
    renewTime: "2027-01-08T06:44:01.484780Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/default-n3: '{"node":"default-n3","since":"2027-01-08T06:45:21Z","until":"2027-01-08T07:45:21Z","reason":"maintenance"}'
      lease-coordinator.dev/last-change: '{"from":"op-a_a61fe708-e962-438a-8b9b-533cb4061ab7","why":"HolderExited","when":"2027-01-08T06:44:30Z","term":2,"leaderless":"1.434s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"op-a","host":"default-n1","version":"1.0.0/1.0.0","at":"2027-01-08T06:44:31Z","count":1,"streak":1}]}'
      lease-coordinator.dev/selector: app=op
      lease-coordinator.dev/selector-container: operator
      lease-coordinator.dev/strategy: lease-coordinator.dev/Rollout
      lease-coordinator.dev/successors: op-a,op-b
    creationTimestamp: "2027-01-08T06:44:01Z"
    labels:
      lease-coordinator.dev/steered: "true"
    managedFields:
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:lease-coordinator.dev/last-change: {}
            f:lease-coordinator.dev/record: {}
            f:lease-coordinator.dev/selector: {}
            f:lease-coordinator.dev/selector-container: {}
            f:lease-coordinator.dev/strategy: {}
            f:lease-coordinator.dev/successors: {}
          f:labels:
            .: {}
            f:lease-coordinator.dev/steered: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-08T06:45:21Z"
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:drain.lease-coordinator.dev/default-n3: {}
      manager: lease-coordinator-drain
      operation: Update
      time: "2027-01-08T06:45:21Z"
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:acquireTime: {}
          f:holderIdentity: {}
          f:leaseDurationSeconds: {}
          f:leaseTransitions: {}
          f:renewTime: {}
      manager: manager
      operation: Update
      time: "2027-01-08T06:45:26Z"
    name: op
    namespace: default
    resourceVersion: "769"
    uid: be79f00d-8f92-4de3-a480-cbb123dd45d0
  spec:
    acquireTime: "2027-01-08T06:44:30.638127Z"
    holderIdentity: op-a_d03b8685-0593-4ff2-baf9-2a81cfcc221d
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-08T06:45:26.818548Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/default-n3: '{"node":"default-n3","since":"2027-01-08T06:45:21Z","until":"2027-01-08T07:45:21Z","reason":"maintenance"}'
      lease-coordinator.dev/fencing-token: "249"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2027-01-08T06:44:00Z"}'
      lease-coordinator.dev/paused: "true"
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-08T06:44:00Z"
    name: paused
    namespace: default
    resourceVersion: "768"
    uid: a658c1db-c563-4b69-86d1-ea09fbb205cf
  spec:
    acquireTime: "2027-01-08T06:44:00.772647Z"
    holderIdentity: n1-paused
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-08T06:45:26.810263Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/fencing-token: "263"
      lease-coordinator.dev/last-change: '{"why":"NoLease","when":"2027-01-08T06:44:00Z"}'
      lease-coordinator.dev/releases: '{"trials":[{"release":"v2","attempts":1,"at":"2027-01-08T06:44:02.947Z"}],"releases":[{"release":"v2","state":"Failed","failedPods":["230a8fe4"],"failures":1,"failure":{"cause":"Exited","exitCode":1,"at":"2027-01-08T06:44:02.947Z","seconds":2,"pauseSeconds":10}}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2027-01-08T06:44:00Z"
    name: released
    namespace: default
    resourceVersion: "348"
    uid: 61e1543a-d404-4731-9c3b-56ef13bdcfae
  spec:
    acquireTime: "2027-01-08T06:44:00.921128Z"
    holderIdentity: ""
    leaseDurationSeconds: 1
    leaseTransitions: 1
    renewTime: "2027-01-08T06:44:03.451047Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/default-n3: '{"node":"default-n3","since":"2027-01-08T06:45:21Z","until":"2027-01-08T07:45:21Z","reason":"maintenance"}'
      lease-coordinator.dev/last-change: '{"from":"survived-a_bca30324-f706-4cd9-bf84-2024fa660713","why":"HolderExited","when":"2027-01-08T06:44:32Z","term":2,"leaderless":"1.968s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"survived-a","host":"default-n1","version":"3.9.0/3.9.0","at":"2027-01-08T06:44:33Z","count":1,"streak":1}]}'
      lease-coordinator.dev/selector: app=survived
      lease-coordinator.dev/selector-container: proxy
      lease-coordinator.dev/strategy: lease-coordinator.dev/Rollout
      lease-coordinator.dev/successors: survived-a,survived-b
    creationTimestamp: "2027-01-08T06:44:02Z"
    labels:
      lease-coordinator.dev/steered: "true"
    managedFields:
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            .: {}
            f:lease-coordinator.dev/last-change: {}
            f:lease-coordinator.dev/record: {}
            f:lease-coordinator.dev/selector: {}
            f:lease-coordinator.dev/selector-container: {}
            f:lease-coordinator.dev/strategy: {}
            f:lease-coordinator.dev/successors: {}
          f:labels:
            .: {}
            f:lease-coordinator.dev/steered: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-08T06:45:21Z"
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:annotations:
            f:drain.lease-coordinator.dev/default-n3: {}
      manager: lease-coordinator-drain
      operation: Update
      time: "2027-01-08T06:45:21Z"
    - apiVersion: coordination.k8s.io/v1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:acquireTime: {}
          f:holderIdentity: {}
          f:leaseDurationSeconds: {}
          f:leaseTransitions: {}
          f:renewTime: {}
      manager: kong
      operation: Update
      time: "2027-01-08T06:45:26Z"
    name: survived
    namespace: default
    resourceVersion: "767"
    uid: c038cc4f-ba5f-46c3-a9d4-0dd4d36d7b74
  spec:
    acquireTime: "2027-01-08T06:44:32.234478Z"
    holderIdentity: survived-b_5b164b65-27c3-4a7d-92aa-6e78d8f96e8d
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-08T06:45:26.396105Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-08T06:43:56Z"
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
      time: "2027-01-08T06:45:18Z"
    name: apiserver-wlv32tlttr4jl3gtroqexyxapa
    namespace: kube-system
    resourceVersion: "715"
    uid: 91239c1d-915b-425e-8441-5d0d92079dd8
  spec:
    holderIdentity: apiserver-wlv32tlttr4jl3gtroqexyxapa_a20b6a99-3841-4b51-9f84-6ad8e6a768a4
    leaseDurationSeconds: 3600
    renewTime: "2027-01-08T06:45:18.807581Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/settings: '{"holder":"lease-coordinator_vm_cf1b1d28-481d-44b0-bf00-05c26f187d83","configuration":{"leaderElection":{"resourceNamespace":"lease-coordinator-system","resourceName":"lease-coordinator"},"inTree":"yield","election":{"electionDuration":"5s","candidateTTL":"30m0s"},"strategies":["*"],"watchPods":true,"cordonTaints":["karpenter.sh/disrupted","karpenter.sh/disruption","ToBeDeletedByClusterAutoscaler"]}}'
    creationTimestamp: "2027-01-08T06:43:59Z"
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
      time: "2027-01-08T06:45:25Z"
    name: lease-coordinator
    namespace: lease-coordinator-system
    resourceVersion: "763"
    uid: 67f151d8-4c48-42c7-b91c-498e5fc00727
  spec:
    acquireTime: "2027-01-08T06:43:59.493231Z"
    holderIdentity: lease-coordinator_vm_cf1b1d28-481d-44b0-bf00-05c26f187d83
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2027-01-08T06:45:25.730610Z"
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: aa42abd5-4195-46c8-a726-eb2cb1ecc3c4
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-08T06:44:00Z"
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
      time: "2027-01-08T06:44:00Z"
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:pingTime: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-08T06:44:54Z"
    name: n1-crashed
    namespace: default
    resourceVersion: "613"
    uid: 33be5d1e-cfe2-44a5-ba1c-85ea22cb20b7
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: crashed
    pingTime: "2027-01-08T06:44:54.815251Z"
    renewTime: "2027-01-08T06:44:00.770855Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: e18c4cd2-6b10-4fcc-b47c-3d9707275df6
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-08T06:44:00Z"
    generation: 5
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
      time: "2027-01-08T06:45:21Z"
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
      time: "2027-01-08T06:45:21Z"
    name: n1-drained
    namespace: default
    resourceVersion: "738"
    uid: a0deb098-12ca-4215-a634-5cae10db3b06
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: drained
    pingTime: "2027-01-08T06:45:21.702639Z"
    renewTime: "2027-01-08T06:45:21.723191Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: a2acc202-0ca7-4d4e-8f46-9cf196d1a42f
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-08T06:44:00Z"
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
      time: "2027-01-08T06:44:00Z"
    name: n1-paused
    namespace: default
    resourceVersion: "243"
    uid: fe867bc5-4724-4e9e-9066-3deac8aa7d72
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: paused
    renewTime: "2027-01-08T06:44:00.762543Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 323d83fa-49a0-4805-a09e-7c38d7d99b36
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-08T06:44:26Z"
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
      time: "2027-01-08T06:44:54Z"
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
      time: "2027-01-08T06:44:54Z"
    name: n2-crashed
    namespace: default
    resourceVersion: "615"
    uid: d35736ec-d657-41f9-b9d4-9b47848c94fd
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: crashed
    pingTime: "2027-01-08T06:44:54.807838Z"
    renewTime: "2027-01-08T06:44:54.834723Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 173cccbf-f629-44b7-8007-116a966d9f2a
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-08T06:44:26Z"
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
      time: "2027-01-08T06:44:26Z"
    name: n2-paused
    namespace: default
    resourceVersion: "446"
    uid: 77af0192-664a-4133-ab7b-6b34658a0562
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: paused
    renewTime: "2027-01-08T06:44:26.595128Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 64330bff-e401-4509-943d-90b8123abaaf
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2027-01-08T06:44:26Z"
    generation: 3
    labels:
      kubernetes.io/hostname: default-n3
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          f:pingTime: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-08T06:44:46Z"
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
      time: "2027-01-08T06:44:46Z"
    name: n3-drained
    namespace: default
    resourceVersion: "572"
    uid: 5d8caccf-a1f6-445b-9819-61e3bfa5e59d
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: drained
    pingTime: "2027-01-08T06:44:46.540372Z"
    renewTime: "2027-01-08T06:44:46.559350Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-08T06:44:03Z"
    generation: 1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"0f1d3ad7-76ce-422d-86dc-205801915b95"}: {}
        f:status:
          .: {}
          f:leader: {}
          f:since: {}
          f:terms: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-08T06:44:03Z"
    name: came-back
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: came-back
      uid: 0f1d3ad7-76ce-422d-86dc-205801915b95
    resourceVersion: "344"
    uid: d0550311-f9ae-4816-a321-a3126299ee3b
  status:
    leader: came-back-a
    since: "2027-01-08T06:44:02.724297Z"
    terms:
    - acquired: "2027-01-08T06:44:02.724297Z"
      holder: came-back-a
      leaderless: 0s
      leaderlessEstimated: true
      node: default-n1
      pod: came-back-a
      reason: Acquired
      strategy: lease-coordinator.dev/Rollout
      version: 3.9.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-08T06:44:00Z"
    generation: 2
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"56f33fab-7f7d-4626-b2dd-d03370b33e92"}: {}
        f:status:
          .: {}
          f:leader: {}
          f:since: {}
          f:terms: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-08T06:44:59Z"
    name: crashed
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: crashed
      uid: 56f33fab-7f7d-4626-b2dd-d03370b33e92
    resourceVersion: "636"
    uid: b98260c9-ff16-41de-842a-77563470a217
  status:
    leader: n2-crashed
    since: "2027-01-08T06:44:59.821847Z"
    terms:
    - acquired: "2027-01-08T06:44:59.821847Z"
      from: n1-crashed
      holder: n2-crashed
      leaderless: 15.004s
      leaderlessEstimated: true
      node: default-n2
      reason: Expired
      sentence: the claim of n1-crashed has expired
      strategy: OldestEmulationVersion
      token: "634"
      version: 1.36.0
    - acquired: "2027-01-08T06:44:00.779034Z"
      endMessage: 'it stopped renewing while other leaders went on; the cause is unknown:
        check its Pod''s log, its credentials and roles, its CPU, and API Priority
        and Fairness (see config/flow-control); the failover waited for the Lease
        to expire, since the holder does not name its Pod'
      endReason: StoppedRenewing
      ended: "2027-01-08T06:44:44.820847Z"
      holder: n1-crashed
      leaderless: 7ms
      node: default-n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "252"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-08T06:44:02Z"
    generation: 1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"0da76d73-dbca-40ef-bf6b-ae99714e4308"}: {}
        f:status:
          .: {}
          f:leader: {}
          f:since: {}
          f:terms: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-08T06:44:02Z"
    name: disputed
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: disputed
      uid: 0da76d73-dbca-40ef-bf6b-ae99714e4308
    resourceVersion: "314"
    uid: 6dac666a-4f6f-45be-bd0e-9e802368c393
  status:
    leader: disputed-a_0a34d665-1215-4d45-a4dd-b8ad1d0eff35
    since: "2027-01-08T06:44:01.666918Z"
    terms:
    - acquired: "2027-01-08T06:44:01.666918Z"
      holder: disputed-a_0a34d665-1215-4d45-a4dd-b8ad1d0eff35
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
    creationTimestamp: "2027-01-08T06:44:00Z"
    generation: 3
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"14016b1d-303c-426f-9d04-1f1dc9a5a982"}: {}
        f:status:
          .: {}
          f:leader: {}
          f:since: {}
          f:terms: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-08T06:45:21Z"
    name: drained
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: drained
      uid: 14016b1d-303c-426f-9d04-1f1dc9a5a982
    resourceVersion: "743"
    uid: 59f13e85-c2e6-449c-8359-38a815c9f1a0
  status:
    leader: n1-drained
    since: "2027-01-08T06:45:21.737474Z"
    terms:
    - acquired: "2027-01-08T06:45:21.737474Z"
      by: admin
      byReason: maintenance
      from: n3-drained
      holder: n1-drained
      leaderless: 6ms
      node: default-n1
      reason: Requested
      sentence: requested by admin (maintenance)
      strategy: OldestEmulationVersion
      token: "740"
      version: 1.36.0
    - acquired: "2027-01-08T06:44:46.573054Z"
      by: admin
      byReason: maintenance
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-08T06:45:21.737474Z"
      from: n1-drained
      holder: n3-drained
      leaderless: 5ms
      node: default-n3
      reason: Requested
      sentence: requested by admin (maintenance)
      strategy: OldestEmulationVersion
      token: "574"
      version: 1.36.0
    - acquired: "2027-01-08T06:44:00.772913Z"
      endMessage: the coordinator ended its term
      endReason: EndedByCoordinator
      ended: "2027-01-08T06:44:46.573054Z"
      holder: n1-drained
      leaderless: 6ms
      node: default-n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "248"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-08T06:44:01Z"
    generation: 1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"3c4d9f81-11ab-407f-b32d-e5ce5a34fcaf"}: {}
        f:status:
          .: {}
          f:leader: {}
          f:since: {}
          f:terms: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-08T06:44:01Z"
    name: once
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: once
      uid: 3c4d9f81-11ab-407f-b32d-e5ce5a34fcaf
    resourceVersion: "281"
    uid: 8224edb6-3d51-4883-bcc4-5c54ebdf47bd
  status:
    leader: n1-once
    since: "2027-01-08T06:44:00.955987Z"
    terms:
    - acquired: "2027-01-08T06:44:00.955987Z"
      holder: n1-once
      leaderless: 2ms
      node: default-n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "269"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-08T06:44:01Z"
    generation: 2
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"be79f00d-8f92-4de3-a480-cbb123dd45d0"}: {}
        f:status:
          .: {}
          f:leader: {}
          f:since: {}
          f:terms: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-08T06:44:30Z"
    name: op
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: op
      uid: be79f00d-8f92-4de3-a480-cbb123dd45d0
    resourceVersion: "473"
    uid: 16df06b5-05a7-4a44-b148-17de8942abb5
  status:
    leader: op-a_d03b8685-0593-4ff2-baf9-2a81cfcc221d
    since: "2027-01-08T06:44:30.638127Z"
    terms:
    - acquired: "2027-01-08T06:44:30.638127Z"
      from: op-a_a61fe708-e962-438a-8b9b-533cb4061ab7
      holder: op-a_d03b8685-0593-4ff2-baf9-2a81cfcc221d
      leaderless: 1.434s
      leaderlessEstimated: true
      node: default-n1
      pod: op-a
      reason: HolderExited
      strategy: lease-coordinator.dev/Rollout
      version: 1.0.0
    - acquired: "2027-01-08T06:44:01.137988Z"
      endMessage: container operator exited with code 137
      endReason: Exited
      ended: "2027-01-08T06:44:29.204127Z"
      holder: op-a_a61fe708-e962-438a-8b9b-533cb4061ab7
      leaderless: 0s
      leaderlessEstimated: true
      node: default-n1
      pod: op-a
      reason: Acquired
      strategy: lease-coordinator.dev/Rollout
      version: 1.0.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-08T06:44:00Z"
    generation: 1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"a658c1db-c563-4b69-86d1-ea09fbb205cf"}: {}
        f:status:
          .: {}
          f:leader: {}
          f:since: {}
          f:terms: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-08T06:44:00Z"
    name: paused
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: paused
      uid: a658c1db-c563-4b69-86d1-ea09fbb205cf
    resourceVersion: "255"
    uid: 3732dc84-bf53-4228-9bcd-a3b82e4a90d9
  status:
    leader: n1-paused
    since: "2027-01-08T06:44:00.772647Z"
    terms:
    - acquired: "2027-01-08T06:44:00.772647Z"
      holder: n1-paused
      leaderless: 9ms
      node: default-n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "249"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-08T06:44:00Z"
    generation: 1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"61e1543a-d404-4731-9c3b-56ef13bdcfae"}: {}
        f:status:
          .: {}
          f:leader: {}
          f:since: {}
          f:terms: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-08T06:44:00Z"
    name: released
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: released
      uid: 61e1543a-d404-4731-9c3b-56ef13bdcfae
    resourceVersion: "266"
    uid: b31c28dd-2e45-4ced-98b4-1a48052f059c
  status:
    leader: n1-released
    since: "2027-01-08T06:44:00.921128Z"
    terms:
    - acquired: "2027-01-08T06:44:00.921128Z"
      holder: n1-released
      leaderless: 5ms
      node: default-n1
      reason: NoLease
      sentence: the Lease did not exist yet
      strategy: OldestEmulationVersion
      token: "263"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2027-01-08T06:44:02Z"
    generation: 2
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:ownerReferences:
            .: {}
            k:{"uid":"c038cc4f-ba5f-46c3-a9d4-0dd4d36d7b74"}: {}
        f:status:
          .: {}
          f:leader: {}
          f:since: {}
          f:terms: {}
      manager: lease-coordinator
      operation: Update
      time: "2027-01-08T06:44:32Z"
    name: survived
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: survived
      uid: c038cc4f-ba5f-46c3-a9d4-0dd4d36d7b74
    resourceVersion: "490"
    uid: 4bf1c0bb-b943-43f6-9cd3-b5afd366c00b
  status:
    leader: survived-b_5b164b65-27c3-4a7d-92aa-6e78d8f96e8d
    since: "2027-01-08T06:44:32.234478Z"
    terms:
    - acquired: "2027-01-08T06:44:32.234478Z"
      from: survived-a_bca30324-f706-4cd9-bf84-2024fa660713
      holder: survived-b_5b164b65-27c3-4a7d-92aa-6e78d8f96e8d
      leaderless: 1.968s
      leaderlessEstimated: true
      node: default-n2
      pod: survived-b
      reason: HolderExited
      strategy: lease-coordinator.dev/Rollout
      version: 3.9.0
    - acquired: "2027-01-08T06:44:02.194164Z"
      endMessage: container proxy exited with code 2
      endReason: Exited
      ended: "2027-01-08T06:44:30.266478Z"
      holder: survived-a_bca30324-f706-4cd9-bf84-2024fa660713
      leaderless: 0s
      leaderlessEstimated: true
      node: default-n1
      pod: survived-a
      reason: Acquired
      strategy: lease-coordinator.dev/Rollout
      version: 3.9.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2027-01-08T06:44:03Z"
    generation: 1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          .: {}
          f:leases:
            .: {}
            v:"came-back": {}
          f:pods:
            .: {}
            f:container: {}
            f:selector: {}
          f:strategy: {}
      manager: curl
      operation: Update
      time: "2027-01-08T06:44:03Z"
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
            k:{"name":"came-back"}:
              .: {}
              f:fastFailover: {}
              f:fastFailoverMessage: {}
              f:fastFailoverReason: {}
              f:leader: {}
              f:message: {}
              f:name: {}
              f:node: {}
              f:onlyObservedCause: {}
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
      time: "2027-01-08T06:44:46Z"
    name: came-back
    namespace: default
    resourceVersion: "584"
    uid: 51a38a26-4a7d-4518-a106-3285d9f8dcfc
  spec:
    leases:
    - came-back
    pods:
      container: proxy
      selector:
        matchLabels:
          app: came-back
    strategy: Rollout
  status:
    conditions:
    - lastTransitionTime: "2027-01-08T06:44:43Z"
      message: 'Lease came-back: It is only observed: its holder came back after the
        container that it was thought to run in had exited.'
      observedGeneration: 1
      reason: OnlyObserved
      status: "False"
      type: Ready
    - lastTransitionTime: "2027-01-08T06:44:35Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: came-back-a
    leases:
    - fastFailover: false
      fastFailoverMessage: 'No proof of death: the coordinator only observes the lease.'
      fastFailoverReason: ObservedOnly
      leader: came-back-a
      message: 'It is only observed: its holder came back after the container that
        it was thought to run in had exited.'
      name: came-back
      node: default-n1
      onlyObservedCause: its holder came back after the container that it was thought
        to run in had exited
      pod: came-back-a
      reason: OnlyObserved
      standbys: 1
      strategy: lease-coordinator.dev/Rollout
      version: 3.9.0
    observedGeneration: 1
    readyLeases: 0/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2027-01-08T06:44:01Z"
    generation: 1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          .: {}
          f:leases:
            .: {}
            v:"disputed": {}
          f:pods:
            .: {}
            f:container: {}
            f:selector: {}
          f:strategy: {}
      manager: curl
      operation: Update
      time: "2027-01-08T06:44:01Z"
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
            k:{"name":"disputed"}:
              .: {}
              f:fastFailover: {}
              f:fastFailoverMessage: {}
              f:fastFailoverReason: {}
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
      time: "2027-01-08T06:44:04Z"
    name: disputed
    namespace: default
    resourceVersion: "352"
    uid: 0d811028-7d5c-4fe0-9124-bf8f3f7a76b9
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
    - lastTransitionTime: "2027-01-08T06:44:02Z"
      message: Lease disputed is coordinated by strategy lease-coordinator.dev/Rollout.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-08T06:44:02Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: disputed-a
    leases:
    - fastFailover: false
      fastFailoverMessage: 'On proof of death, but only when containers extender,
        kube-scheduler of Pod disputed-a all exit, since container extender is named,
        but the Lease''s field manager "kube-scheduler" points to container kube-scheduler;
        look in the containers'' logs for the one that holds the Lease: if it is the
        named one, confirm that with the Pod annotation lease-coordinator.dev/container=extender,
        and otherwise run `kubectl lease-coordinator adopt default/disputed --container
        kube-scheduler`.'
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
    creationTimestamp: "2027-01-08T06:44:01Z"
    generation: 1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          .: {}
          f:leases:
            .: {}
            v:"op": {}
          f:pods:
            .: {}
            f:container: {}
            f:selector: {}
          f:strategy: {}
      manager: curl
      operation: Update
      time: "2027-01-08T06:44:01Z"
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
      time: "2027-01-08T06:44:31Z"
    name: op
    namespace: default
    resourceVersion: "479"
    uid: 143710c6-972f-45e3-8f8f-f6aaccbe4cd8
  spec:
    leases:
    - op
    pods:
      container: operator
      selector:
        matchLabels:
          app: op
    strategy: Rollout
  status:
    conditions:
    - lastTransitionTime: "2027-01-08T06:44:01Z"
      message: Lease op is coordinated by strategy lease-coordinator.dev/Rollout.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-08T06:44:31Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: op-a
    leases:
    - fastFailover: true
      leader: op-a
      name: op
      node: default-n1
      pod: op-a
      reason: Coordinated
      standbys: 1
      strategy: lease-coordinator.dev/Rollout
      version: 1.0.0
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata:
    creationTimestamp: "2027-01-08T06:44:02Z"
    generation: 1
    managedFields:
    - apiVersion: lease-coordinator.dev/v1alpha1
      fieldsType: FieldsV1
      fieldsV1:
        f:spec:
          .: {}
          f:leases:
            .: {}
            v:"survived": {}
          f:pods:
            .: {}
            f:container: {}
            f:selector: {}
          f:strategy: {}
      manager: curl
      operation: Update
      time: "2027-01-08T06:44:02Z"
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
            k:{"name":"survived"}:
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
      time: "2027-01-08T06:44:43Z"
    name: survived
    namespace: default
    resourceVersion: "555"
    uid: c6d57586-b507-4aa4-9c35-5aef26edad4c
  spec:
    leases:
    - survived
    pods:
      container: proxy
      selector:
        matchLabels:
          app: survived
    strategy: Rollout
  status:
    conditions:
    - lastTransitionTime: "2027-01-08T06:44:03Z"
      message: Lease survived is coordinated by strategy lease-coordinator.dev/Rollout.
      observedGeneration: 1
      reason: Coordinated
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-08T06:44:32Z"
      message: Every lease has a leader.
      observedGeneration: 1
      reason: LeaderElected
      status: "True"
      type: HasLeader
    leaders: survived-b
    leases:
    - fastFailover: true
      leader: survived-b
      name: survived
      node: default-n2
      pod: survived-b
      reason: Coordinated
      standbys: 1
      strategy: lease-coordinator.dev/Rollout
      version: 3.9.0
    observedGeneration: 1
    readyLeases: 1/1
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-08T06:44:02Z"
    generation: 1
    labels:
      app: came-back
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
            k:{"uid":"c67c4e45-3af4-4e00-98c9-494d91f0e0ae"}: {}
        f:spec:
          f:containers:
            k:{"name":"ingress-controller"}:
              .: {}
              f:image: {}
              f:imagePullPolicy: {}
              f:name: {}
              f:resources: {}
              f:terminationMessagePath: {}
              f:terminationMessagePolicy: {}
            k:{"name":"proxy"}:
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
      time: "2027-01-08T06:44:02Z"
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
      time: "2027-01-08T06:44:46Z"
    name: came-back-a
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: came-back-5d7f
      uid: c67c4e45-3af4-4e00-98c9-494d91f0e0ae
    resourceVersion: "565"
    uid: 57cc1825-e633-4238-9056-6c2014d0aca8
  spec:
    containers:
    - image: ingress:3.5.0
      imagePullPolicy: IfNotPresent
      name: ingress-controller
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    - image: gateway:3.9.0
      imagePullPolicy: IfNotPresent
      name: proxy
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
      lastTransitionTime: "2027-01-08T06:44:46Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-08T06:44:46Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://ingress-controller-13637
      image: ingress:3.5.0
      imageID: x
      lastState: {}
      name: ingress-controller
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-08T06:44:02Z"
    - containerID: containerd://proxy-13637r
      image: gateway:3.9.0
      imageID: x
      lastState:
        terminated:
          containerID: containerd://proxy-13637
          exitCode: 2
          finishedAt: "2027-01-08T06:44:34Z"
          reason: Error
          startedAt: "2027-01-08T06:44:02Z"
      name: proxy
      ready: true
      restartCount: 1
      state:
        running:
          startedAt: "2027-01-08T06:44:46Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-08T06:44:02Z"
    generation: 1
    labels:
      app: came-back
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
            k:{"uid":"c67c4e45-3af4-4e00-98c9-494d91f0e0ae"}: {}
        f:spec:
          f:containers:
            k:{"name":"ingress-controller"}:
              .: {}
              f:image: {}
              f:imagePullPolicy: {}
              f:name: {}
              f:resources: {}
              f:terminationMessagePath: {}
              f:terminationMessagePolicy: {}
            k:{"name":"proxy"}:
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
      time: "2027-01-08T06:44:02Z"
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
      time: "2027-01-08T06:44:02Z"
    name: came-back-b
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: came-back-5d7f
      uid: c67c4e45-3af4-4e00-98c9-494d91f0e0ae
    resourceVersion: "324"
    uid: cb8d5ebd-965e-4057-908a-eb27a8a3de26
  spec:
    containers:
    - image: ingress:3.5.0
      imagePullPolicy: IfNotPresent
      name: ingress-controller
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    - image: gateway:3.9.0
      imagePullPolicy: IfNotPresent
      name: proxy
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
      lastTransitionTime: "2027-01-08T06:44:02Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-08T06:44:02Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://ingress-controller-7601
      image: ingress:3.5.0
      imageID: x
      lastState: {}
      name: ingress-controller
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-08T06:44:02Z"
    - containerID: containerd://proxy-7601
      image: gateway:3.9.0
      imageID: x
      lastState: {}
      name: proxy
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-08T06:44:02Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-08T06:44:01Z"
    generation: 1
    labels:
      app: disputed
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
            k:{"uid":"ba2acd99-9243-493b-b0f5-87317482f28c"}: {}
        f:spec:
          f:containers:
            k:{"name":"extender"}:
              .: {}
              f:command: {}
              f:image: {}
              f:imagePullPolicy: {}
              f:name: {}
              f:resources: {}
              f:terminationMessagePath: {}
              f:terminationMessagePolicy: {}
            k:{"name":"kube-scheduler"}:
              .: {}
              f:command: {}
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
      time: "2027-01-08T06:44:01Z"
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
      time: "2027-01-08T06:44:01Z"
    name: disputed-a
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: disputed-5d7f
      uid: ba2acd99-9243-493b-b0f5-87317482f28c
    resourceVersion: "292"
    uid: eff16466-72ed-4d83-83d3-a5a6700f8389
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
      lastTransitionTime: "2027-01-08T06:44:01Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-08T06:44:01Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://kube-scheduler-24537
      image: kube-scheduler:v1.34.3
      imageID: x
      lastState: {}
      name: kube-scheduler
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-08T06:44:01Z"
    - containerID: containerd://extender-24537
      image: extender:v2.10.0
      imageID: x
      lastState: {}
      name: extender
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-08T06:44:01Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-08T06:44:01Z"
    generation: 1
    labels:
      app: disputed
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
            k:{"uid":"ba2acd99-9243-493b-b0f5-87317482f28c"}: {}
        f:spec:
          f:containers:
            k:{"name":"extender"}:
              .: {}
              f:command: {}
              f:image: {}
              f:imagePullPolicy: {}
              f:name: {}
              f:resources: {}
              f:terminationMessagePath: {}
              f:terminationMessagePolicy: {}
            k:{"name":"kube-scheduler"}:
              .: {}
              f:command: {}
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
      time: "2027-01-08T06:44:01Z"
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
      time: "2027-01-08T06:44:01Z"
    name: disputed-b
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: disputed-5d7f
      uid: ba2acd99-9243-493b-b0f5-87317482f28c
    resourceVersion: "294"
    uid: d0812806-9a3d-420c-9834-162eab052fcd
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
      lastTransitionTime: "2027-01-08T06:44:01Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-08T06:44:01Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://kube-scheduler-457
      image: kube-scheduler:v1.34.3
      imageID: x
      lastState: {}
      name: kube-scheduler
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-08T06:44:01Z"
    - containerID: containerd://extender-457
      image: extender:v2.10.0
      imageID: x
      lastState: {}
      name: extender
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-08T06:44:01Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-08T06:44:01Z"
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
            k:{"uid":"db610702-b040-4e0a-94d8-6334015e4f3a"}: {}
        f:spec:
          f:containers:
            k:{"name":"logs"}:
              .: {}
              f:image: {}
              f:imagePullPolicy: {}
              f:name: {}
              f:resources: {}
              f:terminationMessagePath: {}
              f:terminationMessagePolicy: {}
            k:{"name":"operator"}:
              .: {}
              f:args: {}
              f:command: {}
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
      time: "2027-01-08T06:44:01Z"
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
      time: "2027-01-08T06:44:30Z"
    name: op-a
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: op-5d7f
      uid: db610702-b040-4e0a-94d8-6334015e4f3a
    resourceVersion: "469"
    uid: 9482f389-af07-4cf1-85e4-afb5a194a4f7
  spec:
    containers:
    - args:
      - --leader-election-id=op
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
      lastTransitionTime: "2027-01-08T06:44:30Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-08T06:44:30Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://operator-24867r
      image: op:v1.0.0
      imageID: x
      lastState:
        terminated:
          containerID: containerd://operator-24867
          exitCode: 137
          finishedAt: "2027-01-08T06:44:29Z"
          reason: Error
          startedAt: "2027-01-08T06:44:01Z"
      name: operator
      ready: true
      restartCount: 1
      state:
        running:
          startedAt: "2027-01-08T06:44:30Z"
    - containerID: containerd://logs-24867
      image: fluent-bit:4.0.0
      imageID: x
      lastState: {}
      name: logs
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-08T06:44:01Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-08T06:44:01Z"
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
            k:{"uid":"db610702-b040-4e0a-94d8-6334015e4f3a"}: {}
        f:spec:
          f:containers:
            k:{"name":"logs"}:
              .: {}
              f:image: {}
              f:imagePullPolicy: {}
              f:name: {}
              f:resources: {}
              f:terminationMessagePath: {}
              f:terminationMessagePolicy: {}
            k:{"name":"operator"}:
              .: {}
              f:args: {}
              f:command: {}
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
      time: "2027-01-08T06:44:01Z"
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
      time: "2027-01-08T06:44:01Z"
    name: op-b
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: op-5d7f
      uid: db610702-b040-4e0a-94d8-6334015e4f3a
    resourceVersion: "282"
    uid: bf1d23d5-0194-4713-aaad-fdce0655ee6a
  spec:
    containers:
    - args:
      - --leader-election-id=op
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
      lastTransitionTime: "2027-01-08T06:44:01Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-08T06:44:01Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://operator-23546
      image: op:v1.0.0
      imageID: x
      lastState: {}
      name: operator
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-08T06:44:01Z"
    - containerID: containerd://logs-23546
      image: fluent-bit:4.0.0
      imageID: x
      lastState: {}
      name: logs
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-08T06:44:01Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-08T06:44:02Z"
    generation: 1
    labels:
      app: survived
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
            k:{"uid":"8d3c524f-d030-4654-8138-9c780c4bf067"}: {}
        f:spec:
          f:containers:
            k:{"name":"ingress-controller"}:
              .: {}
              f:image: {}
              f:imagePullPolicy: {}
              f:name: {}
              f:resources: {}
              f:terminationMessagePath: {}
              f:terminationMessagePolicy: {}
            k:{"name":"proxy"}:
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
      time: "2027-01-08T06:44:02Z"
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
      time: "2027-01-08T06:44:43Z"
    name: survived-a
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: survived-5d7f
      uid: 8d3c524f-d030-4654-8138-9c780c4bf067
    resourceVersion: "552"
    uid: 78440ae7-5362-4bb2-8ad2-596d111b289a
  spec:
    containers:
    - image: ingress:3.5.0
      imagePullPolicy: IfNotPresent
      name: ingress-controller
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    - image: gateway:3.9.0
      imagePullPolicy: IfNotPresent
      name: proxy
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
      lastTransitionTime: "2027-01-08T06:44:43Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-08T06:44:43Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://ingress-controller-25838r
      image: ingress:3.5.0
      imageID: x
      lastState:
        terminated:
          containerID: containerd://ingress-controller-25838
          exitCode: 1
          finishedAt: "2027-01-08T06:44:42Z"
          reason: Error
          startedAt: "2027-01-08T06:44:02Z"
      name: ingress-controller
      ready: true
      restartCount: 1
      state:
        running:
          startedAt: "2027-01-08T06:44:43Z"
    - containerID: containerd://proxy-25838r
      image: gateway:3.9.0
      imageID: x
      lastState:
        terminated:
          containerID: containerd://proxy-25838
          exitCode: 2
          finishedAt: "2027-01-08T06:44:31Z"
          reason: Error
          startedAt: "2027-01-08T06:44:02Z"
      name: proxy
      ready: true
      restartCount: 1
      state:
        running:
          startedAt: "2027-01-08T06:44:32Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-08T06:44:02Z"
    generation: 1
    labels:
      app: survived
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
            k:{"uid":"8d3c524f-d030-4654-8138-9c780c4bf067"}: {}
        f:spec:
          f:containers:
            k:{"name":"ingress-controller"}:
              .: {}
              f:image: {}
              f:imagePullPolicy: {}
              f:name: {}
              f:resources: {}
              f:terminationMessagePath: {}
              f:terminationMessagePolicy: {}
            k:{"name":"proxy"}:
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
      time: "2027-01-08T06:44:02Z"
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
      time: "2027-01-08T06:44:02Z"
    name: survived-b
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: survived-5d7f
      uid: 8d3c524f-d030-4654-8138-9c780c4bf067
    resourceVersion: "309"
    uid: 434c8705-85b1-4cac-8eef-6018a38c2024
  spec:
    containers:
    - image: ingress:3.5.0
      imagePullPolicy: IfNotPresent
      name: ingress-controller
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    - image: gateway:3.9.0
      imagePullPolicy: IfNotPresent
      name: proxy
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
      lastTransitionTime: "2027-01-08T06:44:02Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-08T06:44:02Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://ingress-controller-14013
      image: ingress:3.5.0
      imageID: x
      lastState: {}
      name: ingress-controller
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-08T06:44:02Z"
    - containerID: containerd://proxy-14013
      image: gateway:3.9.0
      imageID: x
      lastState: {}
      name: proxy
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-08T06:44:02Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2027-01-08T06:44:00Z"
    name: default-n1
    resourceVersion: "239"
    uid: 283f63b8-73d0-4e34-90cd-0a04e5dfb5b3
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
    creationTimestamp: "2027-01-08T06:44:00Z"
    name: default-n2
    resourceVersion: "240"
    uid: a16f500e-efc4-4363-85c1-3964b2eb3485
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
    creationTimestamp: "2027-01-08T06:44:00Z"
    name: default-n3
    resourceVersion: "241"
    uid: 70cd04aa-22b0-40ae-93b3-2e370b753b91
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
    creationTimestamp: "2027-01-08T06:43:59Z"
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
      time: "2027-01-08T06:43:59Z"
    name: lease-coordinator-adoption
    resourceVersion: "234"
    uid: 07682efa-a6e6-4532-ab67-f5e3ef0f7b34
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
    creationTimestamp: "2027-01-08T06:43:59Z"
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
      time: "2027-01-08T06:43:59Z"
    name: lease-coordinator-steering
    resourceVersion: "233"
    uid: 464ce0ef-c2fe-4b32-99cc-9f12aedc55b9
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
    creationTimestamp: "2027-01-08T06:43:59Z"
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
      time: "2027-01-08T06:43:59Z"
    name: lease-coordinator-tenant-policies
    resourceVersion: "232"
    uid: 589f1a14-7b87-40cc-b06f-d359e34fea7f
  spec:
    policyName: lease-coordinator-tenant-policies
    validationActions:
    - Deny
kind: List
metadata:
  resourceVersion: ""
