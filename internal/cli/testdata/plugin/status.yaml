# A coordinator with two Pods, and one lease with a drained node.
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: lease-coordinator
  namespace: lease-coordinator-system
  annotations:
    lease-coordinator.dev/settings: '{"holder":"lease-coordinator_lease-coordinator-6d5f7c9b8-x2x9q_0b5e7c1e-55aa-4c0e-9d0e-2f6a1c3d4e5f","version":"v0.1.0","configuration":{"inTree":"yield","watchPods":true}}'
spec: {holderIdentity: lease-coordinator_lease-coordinator-6d5f7c9b8-x2x9q_0b5e7c1e-55aa-4c0e-9d0e-2f6a1c3d4e5f, leaseDurationSeconds: 15, renewTime: "2026-03-02T10:00:00.000000Z"}
---
apiVersion: v1
kind: Pod
metadata: {name: lease-coordinator-6d5f7c9b8-x2x9q, namespace: lease-coordinator-system, labels: {app.kubernetes.io/name: lease-coordinator}}
status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
---
apiVersion: v1
kind: Pod
metadata: {name: lease-coordinator-6d5f7c9b8-k7w4d, namespace: lease-coordinator-system, labels: {app.kubernetes.io/name: lease-coordinator}}
status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: orders
  namespace: shop
  annotations:
    lease-coordinator.dev/strategy: OldestEmulationVersion
    drain.lease-coordinator.dev/node-3: '{"node":"node-3","until":"2026-03-02T11:00:00Z"}'
spec: {holderIdentity: orders-1, leaseDurationSeconds: 15, acquireTime: "2026-03-02T09:00:00.000000Z", renewTime: "2026-03-02T10:00:00.000000Z"}
---
apiVersion: lease-coordinator.dev/v1alpha1
kind: LeaseCandidate
metadata: {name: orders-1, namespace: shop}
spec: {leaseName: orders, binaryVersion: 1.0.0, emulationVersion: 1.0.0, strategy: OldestEmulationVersion, renewTime: "2026-03-02T10:00:00.000000Z"}
