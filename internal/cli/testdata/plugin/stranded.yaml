# The Lease of finished.yaml, but a candidate waits for it.
apiVersion: v1
kind: List
items:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata: {name: migration, namespace: default, resourceVersion: "12"}
  spec: {holderIdentity: "", leaseDurationSeconds: 1, renewTime: "2026-03-02T08:01:00.000000Z"}
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeaseHistory
  metadata: {name: migration, namespace: default}
  status:
    terms:
    - {holder: job-0, acquired: "2026-03-02T08:00:00.000000Z", ended: "2026-03-02T08:01:00.000000Z", endReason: Released, reason: NoLease, leaderless: 0s}
- apiVersion: coordination.k8s.io/v1beta1
  kind: LeaseCandidate
  metadata: {name: job-1, namespace: default, creationTimestamp: "2026-03-02T08:00:30Z"}
  spec: {leaseName: migration, binaryVersion: 1.0.0, emulationVersion: 1.0.0, strategy: OldestEmulationVersion, renewTime: "2026-03-02T09:00:30.000000Z"}
