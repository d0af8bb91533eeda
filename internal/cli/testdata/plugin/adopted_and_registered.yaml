apiVersion: v1
kind: List
items:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    namespace: shop
    name: web
    labels: {lease-coordinator.dev/steered: "true"}
    annotations: {lease-coordinator.dev/adopt: app=web, lease-coordinator.dev/selector: app=web}
  spec: {holderIdentity: web-1, leaseDurationSeconds: 15, acquireTime: "2026-03-02T09:00:00Z", renewTime: "2026-03-02T10:00:00Z"}
- apiVersion: v1
  kind: Pod
  metadata: {namespace: shop, name: web-1, labels: {app: web}}
  spec: {nodeName: n1, containers: [{name: web, image: "web:1.1.0"}]}
  status: {containerStatuses: [{name: web, state: {running: {startedAt: "2026-03-02T08:00:00Z"}}}]}
- apiVersion: v1
  kind: Pod
  metadata: {namespace: shop, name: web-2, labels: {app: web}}
  spec: {nodeName: n2, containers: [{name: web, image: "web:1.1.0"}]}
  status: {containerStatuses: [{name: web, state: {running: {startedAt: "2026-03-02T08:00:00Z"}}}]}
- apiVersion: v1
  kind: Pod
  metadata: {namespace: shop, name: web-3, labels: {app: web}}
  spec: {nodeName: n3, containers: [{name: web, image: "web:1.1.0"}]}
  status: {containerStatuses: [{name: web, state: {running: {startedAt: "2026-03-02T08:00:00Z"}}}]}
- apiVersion: coordination.k8s.io/v1beta1
  kind: LeaseCandidate
  metadata: {namespace: shop, name: other}
  spec: {leaseName: web, binaryVersion: 1.0.0, emulationVersion: 1.0.0, strategy: OldestEmulationVersion, renewTime: "2026-03-02T10:00:00.000000Z"}
