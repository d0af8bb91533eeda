apiVersion: v1
items:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/fencing-token: "321"
      lease-coordinator.dev/holder-pod: n10-a n10-a 0d1f4b0e-6c1c-4a4e-9d5d-0e8f7a0a3c11
        main
      lease-coordinator.dev/last-change: '{"why":"NotTakenUp","when":"2026-12-26T13:25:45Z","leaderless":"15.75s"}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n9-a","host":"n9-a","version":"1.36.0/1.36.0","at":"2026-12-26T13:25:46Z","count":2,"cause":"notTakenUp","streak":2}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-26T13:25:30Z"
    name: absent
    namespace: default
    resourceVersion: "390"
    uid: af98ab15-09a9-467d-9c6d-d7fd77a03723
  spec:
    acquireTime: "2026-12-26T13:25:45.380419Z"
    holderIdentity: n10-a
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2026-12-26T13:25:49.385672Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-26T13:25:29Z","until":"2026-12-26T14:25:29Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "268"
      lease-coordinator.dev/holder-pod: n1-a n1-a 0d1f4b0e-6c1c-4a4e-9d5d-0e8f7a0a3c11
        main
      lease-coordinator.dev/last-change: '{"from":"n2-a","why":"Expired","when":"2026-12-26T13:25:42Z","leaderless":"15.001s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n2-a","host":"n2","version":"1.36.0/1.36.0","at":"2026-12-26T13:25:43Z","count":1,"streak":1}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-26T13:25:22Z"
    name: crashed
    namespace: default
    resourceVersion: "386"
    uid: c9d3eee1-2fea-4fca-94ae-5d2c9b674572
  spec:
    acquireTime: "2026-12-26T13:25:42.454384Z"
    holderIdentity: n1-a
    leaseDurationSeconds: 15
    leaseTransitions: 3
    renewTime: "2026-12-26T13:25:48.463514Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-26T13:25:29Z","until":"2026-12-26T14:25:29Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "270"
      lease-coordinator.dev/holder-pod: n4-a n4-a 0d1f4b0e-6c1c-4a4e-9d5d-0e8f7a0a3c11
        main
      lease-coordinator.dev/last-change: '{"from":"n3-a","why":"Requested","by":"admin","when":"2026-12-26T13:25:29Z"}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-26T13:25:22Z"
    name: drained
    namespace: default
    resourceVersion: "389"
    uid: 003851d8-0e9a-47fe-bb90-e21b647eaf13
  spec:
    acquireTime: "2026-12-26T13:25:29.143740Z"
    holderIdentity: n4-a
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2026-12-26T13:25:49.172172Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-26T13:25:29Z","until":"2026-12-26T14:25:29Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "343"
      lease-coordinator.dev/holder-pod: n8-a n8-a 0d1f4b0e-6c1c-4a4e-9d5d-0e8f7a0a3c11
        main
      lease-coordinator.dev/last-change: '{"from":"n7-a","why":"HolderExited","when":"2026-12-26T13:25:42Z","leaderless":"1.659s","estimated":true}'
      lease-coordinator.dev/record: '{"losses":[{"candidate":"n7-a","host":"n7","version":"1.36.0/1.36.0","at":"2026-12-26T13:25:43Z","count":1,"streak":1}]}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
    creationTimestamp: "2026-12-26T13:25:23Z"
    name: exited
    namespace: default
    resourceVersion: "388"
    uid: f014e1f3-c323-4f27-a570-3969e8be306f
  spec:
    acquireTime: "2026-12-26T13:25:42.866582Z"
    holderIdentity: n8-a
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2026-12-26T13:25:48.873893Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/fencing-token: "238"
      lease-coordinator.dev/last-change: '{"why":"SelfClaimed","when":"2026-12-26T13:25:25Z","estimated":true}'
      lease-coordinator.dev/once: '{"v1":{"attempts":1,"token":"238","exitCode":0,"at":"2026-12-26T13:25:25Z"}}'
    creationTimestamp: "2026-12-26T13:25:25Z"
    name: migrate
    namespace: default
    resourceVersion: "255"
    uid: 66ed843f-fa07-4807-9a97-84d0148e5007
  spec:
    acquireTime: "2026-12-26T13:25:25.338799Z"
    holderIdentity: ""
    leaseDurationSeconds: 1
    leaseTransitions: 1
    renewTime: "2026-12-26T13:25:25.595507Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-26T13:25:29Z","until":"2026-12-26T14:25:29Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/adopt: app=op
      lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2026-12-26T13:25:22Z","estimated":true}'
      lease-coordinator.dev/selector: app=op
      lease-coordinator.dev/strategy: OldestEmulationVersion
      lease-coordinator.dev/successors: web-1,web-2
    creationTimestamp: "2026-12-26T13:25:22Z"
    labels:
      lease-coordinator.dev/steered: "true"
    name: op
    namespace: default
    resourceVersion: "387"
    uid: b8119295-0aaa-4eab-abc5-e50324c6990e
  spec:
    acquireTime: "2026-12-26T13:25:22.170916Z"
    holderIdentity: web-1_ca438c11-ab39-4c37-b2b4-92ce96481770
    leaseDurationSeconds: 15
    leaseTransitions: 0
    renewTime: "2026-12-26T13:25:48.756775Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      drain.lease-coordinator.dev/n3: '{"node":"n3","since":"2026-12-26T13:25:29Z","until":"2026-12-26T14:25:29Z","reason":"upgrade","allowSkew":true}'
      lease-coordinator.dev/fencing-token: "285"
      lease-coordinator.dev/holder-pod: n6-a n6-a 0d1f4b0e-6c1c-4a4e-9d5d-0e8f7a0a3c11
        main
      lease-coordinator.dev/last-change: '{"from":"n5-a","why":"HandedOver","when":"2026-12-26T13:25:29Z"}'
      lease-coordinator.dev/paused: "true"
      lease-coordinator.dev/preemption: never
      lease-coordinator.dev/record: '{"trial":{"candidate":"n6-a","host":"n6","version":"1.36.0/1.36.0","at":"2026-12-26T13:25:30Z"}}'
      lease-coordinator.dev/strategy: OldestEmulationVersion
      lease-coordinator.dev/strategy-override: lease-coordinator.dev/Sticky
    creationTimestamp: "2026-12-26T13:25:22Z"
    name: paused
    namespace: default
    resourceVersion: "391"
    uid: d1c3e8f4-de50-421b-b286-872e161a5339
  spec:
    acquireTime: "2026-12-26T13:25:29.406296Z"
    holderIdentity: n6-a
    leaseDurationSeconds: 15
    leaseTransitions: 2
    renewTime: "2026-12-26T13:25:49.441951Z"
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 02bde4d4-ba13-4747-a9e7-2cec91332b2c
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-26T13:25:22Z"
    generation: 5
    labels:
      kubernetes.io/hostname: n1
    name: n1-a
    namespace: default
    resourceVersion: "334"
    uid: 8b9e0962-d772-47ab-abb4-4335004dee77
  spec:
    binaryVersion: 1.37.0
    emulationVersion: 1.37.0
    leaseName: crashed
    pingTime: "2026-12-26T13:25:37.410924Z"
    renewTime: "2026-12-26T13:25:37.486878Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 34fdc00d-eb64-4a01-b025-f1c23b25b3b5
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-26T13:25:42Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n10
    name: n10-a
    namespace: default
    resourceVersion: "352"
    uid: d9dad2e0-3cc4-4584-951c-fd3ec52d4340
  spec:
    binaryVersion: 1.37.0
    emulationVersion: 1.37.0
    leaseName: absent
    renewTime: "2026-12-26T13:25:42.786421Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: a3775353-d576-413e-bbb1-771d6d641ad8
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-26T13:25:25Z"
    generation: 2
    labels:
      kubernetes.io/hostname: n2
    name: n2-a
    namespace: default
    resourceVersion: "332"
    uid: 4b95274c-87b9-427a-8a2a-dc1a40afca61
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: crashed
    pingTime: "2026-12-26T13:25:37.356466Z"
    renewTime: "2026-12-26T13:25:25.231199Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 7c0192e0-657f-41fd-93f3-604e3db2a67d
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-26T13:25:22Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n3
    name: n3-a
    namespace: default
    resourceVersion: "277"
    uid: d43ab0ae-ebfd-4d52-93ab-df21a332da7d
  spec:
    binaryVersion: 1.36.0-rc.1+k3s1
    emulationVersion: 1.36.0-rc.1+k3s1
    leaseName: drained
    pingTime: "2026-12-26T13:25:29.133278Z"
    renewTime: "2026-12-26T13:25:29.191134Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: a325ba27-b741-4503-a43d-509f79b6e656
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-26T13:25:25Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n4
    name: n4-a
    namespace: default
    resourceVersion: "236"
    uid: 3ef2a0b5-7923-4a3e-9a82-8a785dd8689c
  spec:
    binaryVersion: 1.37.0
    emulationVersion: 1.37.0
    leaseName: drained
    renewTime: "2026-12-26T13:25:25.245533Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/ineligible: barred by admin
      lease-coordinator.dev/ineligible-until: "2026-12-26T15:25:29Z"
      lease-coordinator.dev/instance: 3106a883-c3e8-4ae0-9b54-63c78257ae2a
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-26T13:25:22Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n5
    name: n5-a
    namespace: default
    resourceVersion: "297"
    uid: 1eb9d40c-be28-413c-81b4-e63a710e6b50
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: paused
    pingTime: "2026-12-26T13:25:29.303416Z"
    renewTime: "2026-12-26T13:25:29.511599Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 89018685-8c95-48d2-852e-ee9d8119a55c
      lease-coordinator.dev/priority: "7"
      lease-coordinator.dev/priority-until: "2026-12-26T15:25:29Z"
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-26T13:25:25Z"
    generation: 1
    labels:
      kubernetes.io/hostname: n6
    name: n6-a
    namespace: default
    resourceVersion: "284"
    uid: c44ea0d7-1f26-4dba-9e18-ca5d3392f292
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: paused
    renewTime: "2026-12-26T13:25:25.244578Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 631a86cb-ede9-413a-a3cf-db01e6a0d38f
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-26T13:25:23Z"
    generation: 2
    labels:
      kubernetes.io/hostname: n7
    name: n7-a
    namespace: default
    resourceVersion: "357"
    uid: 1befc420-6d6a-42ae-878a-5c29f2b5c0a5
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: exited
    pingTime: "2026-12-26T13:25:42.850777Z"
    renewTime: "2026-12-26T13:25:23.221860Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    annotations:
      lease-coordinator.dev/instance: 67dab720-3a99-421f-9067-a564c7e10c79
      lease-coordinator.dev/signal: annotations
    creationTimestamp: "2026-12-26T13:25:25Z"
    generation: 3
    labels:
      kubernetes.io/hostname: n8
    name: n8-a
    namespace: default
    resourceVersion: "355"
    uid: 437961f5-774a-47d6-be6f-ea366efccd7f
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: exited
    pingTime: "2026-12-26T13:25:42.761643Z"
    renewTime: "2026-12-26T13:25:42.855565Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseCandidate
  metadata:
    creationTimestamp: "2026-12-26T13:25:30Z"
    generation: 10
    name: n9-a
    namespace: default
    resourceVersion: "385"
    uid: 537b3bd1-78e7-4f2e-ba09-ad3fb6d382c0
  spec:
    binaryVersion: 1.36.0
    emulationVersion: 1.36.0
    leaseName: absent
    renewTime: "2026-12-26T13:25:48.123330Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-26T13:25:45Z"
    generation: 1
    name: absent
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: absent
      uid: af98ab15-09a9-467d-9c6d-d7fd77a03723
    resourceVersion: "371"
    uid: ff6c112a-6445-40de-83a5-78cee64e053d
  status:
    terms:
    - acquired: "2026-12-26T13:25:45.380419Z"
      holder: n10-a
      leaderless: 15.756s
      node: n10
      pod: n10-a
      reason: NotTakenUp
      sentence: n9-a did not take up its appointment in time
      strategy: OldestEmulationVersion
      token: "321"
      version: 1.37.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-26T13:25:25Z"
    generation: 2
    name: crashed
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: crashed
      uid: c9d3eee1-2fea-4fca-94ae-5d2c9b674572
    resourceVersion: "349"
    uid: b47860d9-8c8f-4e80-99e1-e86dda39bc31
  status:
    terms:
    - acquired: "2026-12-26T13:25:42.454384Z"
      from: n2-a
      holder: n1-a
      leaderless: 15.019s
      leaderlessEstimated: true
      node: n1
      pod: n1-a
      reason: Expired
      sentence: the claim of n2-a has expired
      strategy: OldestEmulationVersion
      token: "268"
      version: 1.37.0
    - acquired: "2026-12-26T13:25:25.412257Z"
      ended: "2026-12-26T13:25:27.453384Z"
      from: n1-a
      holder: n2-a
      leaderless: 34ms
      node: n2
      pod: n2-a
      reason: HandedOver
      sentence: n2-a ranks above n1-a
      strategy: OldestEmulationVersion
      token: "244"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-26T13:25:29Z"
    generation: 1
    name: drained
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: drained
      uid: 003851d8-0e9a-47fe-bb90-e21b647eaf13
    resourceVersion: "280"
    uid: 0f82c1ab-cc45-4024-bdd2-20189ec24acf
  status:
    terms:
    - acquired: "2026-12-26T13:25:29.143740Z"
      by: admin
      byReason: upgrade
      from: n3-a
      holder: n4-a
      leaderless: 12ms
      node: n4
      pod: n4-a
      reason: Requested
      sentence: requested by admin (upgrade)
      strategy: OldestEmulationVersion
      token: "270"
      version: 1.37.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-26T13:25:42Z"
    generation: 1
    name: exited
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: exited
      uid: f014e1f3-c323-4f27-a570-3969e8be306f
    resourceVersion: "359"
    uid: 3f630e8d-6680-4088-99fd-ce44a8462f3a
  status:
    terms:
    - acquired: "2026-12-26T13:25:42.866582Z"
      from: n7-a
      holder: n8-a
      leaderless: 1.669s
      leaderlessEstimated: true
      node: n8
      pod: n8-a
      reason: HolderExited
      sentence: the container of n7-a has exited
      strategy: OldestEmulationVersion
      token: "343"
      version: 1.36.0
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    creationTimestamp: "2026-12-26T13:25:29Z"
    generation: 1
    name: op
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: op
      uid: b8119295-0aaa-4eab-abc5-e50324c6990e
    resourceVersion: "294"
    uid: f11ce904-f02f-4478-b679-587d53f39bf2
  status:
    terms:
    - acquired: "2026-12-26T13:25:22.170916Z"
      holder: web-1_ca438c11-ab39-4c37-b2b4-92ce96481770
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
    creationTimestamp: "2026-12-26T13:25:29Z"
    generation: 1
    name: paused
    namespace: default
    ownerReferences:
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      name: paused
      uid: d1c3e8f4-de50-421b-b286-872e161a5339
    resourceVersion: "290"
    uid: 7e75ed94-c8cc-4130-b91a-ef9658028c92
  status:
    terms:
    - acquired: "2026-12-26T13:25:29.406296Z"
      from: n5-a
      holder: n6-a
      leaderless: 8ms
      node: n6
      pod: n6-a
      reason: HandedOver
      sentence: n6-a has priority 7 until 2026-12-26T15:25:29Z
      strategy: OldestEmulationVersion
      token: "285"
      version: 1.36.0
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-26T13:25:22Z"
    generation: 1
    labels:
      lease-coordinator.dev/candidate: "true"
    name: n7-a
    namespace: default
    resourceVersion: "353"
    uid: 7d5bc2b5-b517-49ee-9e30-f95c73db515a
  spec:
    containers:
    - image: x
      imagePullPolicy: Always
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
          finishedAt: "2026-12-26T13:25:42Z"
          reason: Error
          startedAt: "2026-12-26T13:25:22Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-26T13:25:21Z"
    generation: 1
    labels:
      app: op
    name: web-1
    namespace: default
    resourceVersion: "210"
    uid: aa6f0eb9-f36d-4e53-8e1f-dbb849af72e8
  spec:
    containers:
    - image: example.com/web:1.36.0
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
          startedAt: "2026-12-26T13:25:21Z"
    phase: Running
    qosClass: BestEffort
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-12-26T13:25:24Z"
    generation: 1
    labels:
      app: op
    name: web-2
    namespace: default
    resourceVersion: "234"
    uid: 697a91c7-af3b-4865-9df3-a7e843bc1f95
  spec:
    containers:
    - image: example.com/web:1.37.0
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
          startedAt: "2026-12-26T13:25:24Z"
    phase: Running
    qosClass: BestEffort
kind: List
metadata:
  resourceVersion: ""
