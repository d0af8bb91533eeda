findings:
- check: server
  found: kube-apiserver v1.37.2 (6 answers; 3 kube-apiservers known); the minimum
    is 1.30
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: gate
  found: 'mixed: 4 answers kept spec.strategy and spec.preferredHolder, 2 dropped
    them'
  impact: A kube-apiserver with the gate off drops spec.preferredHolder whenever it
    updates a Lease. Planned changes of leader then take one lease duration longer,
    or have to start over.
  object: ""
  outcome: gate-mixed
  remedy: None needed while you turn the gate on or off, one node after another. Otherwise
    give all kube-apiservers the same `--feature-gates=CoordinatedLeaderElection=...`.
  severity: note
- check: candidate-api
  found: 'served: coordination.k8s.io/v1beta1'
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: candidate-api-lifetime
  found: coordination.k8s.io/v1beta1 is served up to v1.38, as Kubernetes has announced;
    this is v1.37
  impact: kube-apiserver v1.39 and later will not serve that API version. After that
    upgrade, current leaders keep leading, but candidates that depend on the removed
    version can no longer register.
  object: ""
  outcome: candidate-api-limited
  remedy: Before upgrading to v1.39, install the CRDs (Helm value `crds.enabled=true`)
    and deploy candidates that use them. Alternatively, switch the components back
    to plain leader election.
  severity: note
- check: crd
  found: not installed
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: in-tree
  found: nobody holds the lock
  impact: kube-apiserver cannot take over coordination if lease-coordinator stops.
  object: Lease kube-system/leader-election-controller
  outcome: in-tree-silent
  remedy: Search kube-apiserver's log for the word leaderelection. Check that kube-apiserver
    runs with `--runtime-config=coordination.k8s.io/v1beta1=true`.
  severity: warning
- check: coordinator
  found: 'active: lease-coordinator_n1_1f seen to renew'
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: coordinators
  found: 1 active coordinator
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: coordinator-version
  found: 1 Pod of registry.example.com/lease-coordinator:v1.0.0
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: policy
  found: 'in effect: lease-coordinator-candidates, lease-coordinator-leases'
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: certificates
  found: no coordinator warns of an expiry
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: static-pods
  found: no coordinator runs as a static Pod
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: shutdown-delay
  found: not needed without --drain-on-apiserver-shutdown
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: guard
  found: none is installed
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: rights
  found: system:serviceaccount:lease-coordinator-system:lease-coordinator may not
    patch leasecandidates.coordination.k8s.io in all namespaces
  impact: The coordinator keeps doing the work that does not need this permission.
    Its endpoint /readyz/coordinating reports the problem.
  object: ""
  outcome: rights-missing
  remedy: 'Restore the roles of this release: run `helm upgrade` with its chart (with
    Helm 4, add `--server-side=true --force-conflicts`), or apply its install.yaml.
    For static Pods, apply the roles as in https://github.com/lease-coordinator/coordinator/blob/main/docs/tasks/feature-gates.md.
    If you maintain your own roles, add the permission to them. No restart is needed.
    If the coordinator runs as another user than the one that doctor names, pass that
    user to doctor with `--coordinator-user`.'
  severity: error
- check: your-rights
  found: you have all the permissions that this needs
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: elections
  found: 2 leases with 4 candidates
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: lease-names
  found: "named by evil\e[2J\tname: a lowercase RFC 1123 subdomain must consist of
    lower case alphanumeric characters, '-' or '.', and must start and end with an
    alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')"
  impact: The API server refuses the Lease, so no candidate ever leads.
  object: Lease apps/Upper_Case
  outcome: lease-name-invalid
  remedy: "Correct the lease's name in the candidates' configuration. Then delete
    their LeaseCandidates, because spec.leaseName cannot be changed: `kubectl -n apps
    delete leasecandidates.coordination.k8s.io 'evil\e[2J' name`."
  severity: error
- check: leaders
  found: 2 leases
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: strategies
  found: 'n1, n2: OldestEmulationVersion; n3: lease-coordinator.dev/Sticky'
  impact: The lease keeps its strategy until they agree. If the coordinator has none
    of their strategies, it appoints no leader.
  object: Lease apps/job
  outcome: strategy-conflict
  remedy: 'None needed while a rollout changes the strategy. Otherwise configure the
    same strategy for all candidates of that version. Until then, override their choice:
    `kubectl -n apps annotate lease job lease-coordinator.dev/strategy-override=STRATEGY`.
    The coordinator''s flag `--lease-strategy` also overrides it.'
  severity: warning
- check: shared-leases
  found: 2 leases
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: holders
  found: 2 leases
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: timing
  found: 2 leases
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: lease-annotations
  found: 2 leases
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: adoptions
  found: 0 adopted leases
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: lease-policies
  found: 0 of 0 ready
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: placement
  found: 2 leases
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: take-ups
  found: 2 leases
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: decisions
  found: 2 leases
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: renewals
  found: 2 leases
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: readiness
  found: 2 leases
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: candidates
  found: 4 candidates
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: clocks
  found: 0 clocks compared; the largest offset seen is 0s
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: priorities
  found: priority 5 counted until 2026-03-01T00:00:00Z
  impact: The priority no longer applies, although the annotation is still there.
  object: LeaseCandidate apps/n3
  outcome: priority-over
  remedy: 'Remove it: `kubectl lease-coordinator priority apps/n3 --clear`.'
  severity: warning
- check: candidate-annotations
  found: 4 candidates
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: fencing
  found: no policy compares requests with a Lease
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: routing
  found: no Service or leader label is known to be wrong
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: releases
  found: 2 leases
  impact: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
now: "2026-03-02T10:00:00Z"
server: https://10.0.0.1:6443
summary:
  error: 2
  note: 2
  ok: 31
  unchecked: 0
  warning: 3
version: v1.0.0
