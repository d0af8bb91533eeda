apiVersion: v1
kind: List
items:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      lease-coordinator.dev/fencing-token: "2007"
      lease-coordinator.dev/last-change: '{"from":"cp-2_22000000-0000-4000-8000-000000000000","why":"Requested","by":"alice","when":"2026-03-02T09:59:00Z","leaderless":"2.3s"}'
    name: kube-scheduler
    namespace: kube-system
    resourceVersion: "2010"
    uid: 00000000-0000-4000-8000-000000002000
  spec:
    acquireTime: "2026-03-02T09:59:00.000000Z"
    holderIdentity: cp-1_21000000-0000-4000-8000-000000000000
    leaseDurationSeconds: 15
    leaseTransitions: 5
    renewTime: "2026-03-02T10:00:00.000000Z"
    strategy: OldestEmulationVersion
- apiVersion: coordination.k8s.io/v1beta1
  kind: LeaseCandidate
  metadata:
    creationTimestamp: "2026-03-02T08:01:00Z"
    name: cp-1_21000000-0000-4000-8000-000000000000
    namespace: kube-system
    resourceVersion: "2001"
    uid: 00000000-0000-4000-8000-000000002001
  spec:
    binaryVersion: 1.37.0
    emulationVersion: 1.37.0
    leaseName: kube-scheduler
    renewTime: "2026-03-02T09:58:00.000000Z"
    strategy: OldestEmulationVersion
- apiVersion: coordination.k8s.io/v1beta1
  kind: LeaseCandidate
  metadata:
    creationTimestamp: "2026-03-02T08:02:00Z"
    name: cp-2_22000000-0000-4000-8000-000000000000
    namespace: kube-system
    resourceVersion: "2002"
    uid: 00000000-0000-4000-8000-000000002002
  spec:
    binaryVersion: 1.37.0
    emulationVersion: 1.37.0
    leaseName: kube-scheduler
    renewTime: "2026-03-02T09:58:00.000000Z"
    strategy: OldestEmulationVersion
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata:
    name: kube-scheduler
    namespace: kube-system
  status:
    terms:
    - acquired: "2026-03-02T09:00:00.000000Z"
      from: cp-1_21000000-0000-4000-8000-000000000000
      holder: cp-2_22000000-0000-4000-8000-000000000000
      leaderless: 15.2s
      node: cp-2
      reason: Expired
      sentence: the claim of cp-1_21000000-0000-4000-8000-000000000000 has expired
      strategy: OldestEmulationVersion
      token: "1890"
      version: 1.37.0
    - acquired: "2026-03-02T08:10:00.000000Z"
      ended: "2026-03-02T08:59:44.800000Z"
      holder: cp-1_21000000-0000-4000-8000-000000000000
      node: cp-1
      strategy: OldestEmulationVersion
      unobserved: true
      version: 1.37.0
    - acquired: "2026-03-02T08:02:00.000000Z"
      holder: cp-3_23000000-0000-4000-8000-000000000000
      leaderless: 0s
      node: cp-3
      reason: NoLease
      sentence: there is no Lease
      strategy: OldestEmulationVersion
      token: "1012"
      version: 1.37.0
