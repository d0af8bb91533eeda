apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {namespace: kube-system, name: cloud-provider}
spec: {holderIdentity: ip-172-16-0-9_0b5e7c1e-1111-4222-8333-444455556666, leaseDurationSeconds: 15, acquireTime: "2026-03-02T09:00:00Z", renewTime: "2026-03-02T10:00:00Z"}
