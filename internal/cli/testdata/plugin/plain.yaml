apiVersion: v1
kind: List
items:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata: {namespace: shop, name: web}
  spec: {holderIdentity: web-1, leaseDurationSeconds: 15, leaseTransitions: 4, acquireTime: "2026-03-02T09:00:00Z", renewTime: "2026-03-02T10:00:00Z"}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata: {namespace: kube-system, name: apiserver-x, labels: {apiserver.kubernetes.io/identity: kube-apiserver}}
- apiVersion: v1
  kind: Pod
  metadata: {namespace: shop, name: web-1, labels: {app: web}, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: u, controller: true}]}
  spec: {nodeName: n1, containers: [{name: web, image: "web:1.1.0"}]}
  status: {containerStatuses: [{name: web, state: {running: {startedAt: "2026-03-02T08:00:00Z"}}}]}
- apiVersion: v1
  kind: Pod
  metadata: {namespace: shop, name: web-10, labels: {app: web}}
  spec: {nodeName: n10, containers: [{name: web, image: "web:1.10.0"}]}
  status: {containerStatuses: [{name: web, state: {running: {startedAt: "2026-03-02T08:00:00Z"}}}]}
