apiVersion: config.lease-coordinator.dev/v1alpha1
kind: CoordinatorConfiguration
clientConnection:
  kubeconfig: /etc/kubernetes/lease-coordinator.conf
  qps: 50
  burst: 100
leaderElection:
  leaderElect: true
  resourceNamespace: lease-coordinator-system
  resourceName: lease-coordinator
  leaseDuration: 15s
  renewDeadline: 10s
  retryPeriod: 2s
namespaces: []
shard: ""
inTree: yield
dryRun: false
watchPods: true
drainOnAPIServerShutdown: true
ignoreCordons: false
cordonTaints: [karpenter.sh/disrupted, karpenter.sh/disruption, ToBeDeletedByClusterAutoscaler]
adoptedLeases:
- lease: kube-system/cert-manager-controller
  selector: app=cert-manager
  podsNamespace: cert-manager
  container: cert-manager-controller
- lease: shop/orders
  selector: app=orders
election:
  electionDuration: 5s
  candidateTTL: 30m
  takeUpTimeout: 0s
  minTerm: 10m
strategies:
- "*"
- -Sticky
leaseStrategies:
- lease: kube-system/kube-scheduler
  strategy: OldestEmulationVersion
- lease: team-*/*
  strategy: example.com/PreferZone
customStrategies:
- name: example.com/PreferZone
  eligible: "!('spot' in candidate.labels)"
  prefer:
  - "candidate.zone == 'eu-central-1a' ? 0 : 1"
metrics:
  bindAddress: :8443
  secure: true
health:
  bindAddress: :8081
logging:
  format: json
  verbosity: 1
