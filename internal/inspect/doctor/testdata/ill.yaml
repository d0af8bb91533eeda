findings:
- check: server
  follows: ""
  found: kube-apiserver v1.37.2 (6 answers; 3 kube-apiservers known); the minimum
    is 1.30
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: gate
  follows: A kube-apiserver with the gate off drops spec.preferredHolder whenever
    it updates a Lease. Planned changes of leader then take one lease duration longer,
    or have to start over.
  found: 'mixed: 4 answers kept spec.strategy and spec.preferredHolder, 2 dropped
    them'
  impact: A kube-apiserver with the gate off drops spec.preferredHolder whenever it
    updates a Lease. Planned changes of leader then take one lease duration longer,
    or have to start over.
  mend: None needed while you turn the gate on or off, one node after another. Otherwise
    give all kube-apiservers the same `--feature-gates=CoordinatedLeaderElection=...`.
  object: ""
  outcome: gate-mixed
  remedy: None needed while you turn the gate on or off, one node after another. Otherwise
    give all kube-apiservers the same `--feature-gates=CoordinatedLeaderElection=...`.
  severity: note
- check: candidate-api
  follows: ""
  found: 'served: coordination.k8s.io/v1beta1'
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: candidate-api-lifetime
  follows: kube-apiserver v1.39 and later will not serve that API version. After that
    upgrade, current leaders keep leading, but candidates that depend on the removed
    version can no longer register.
  found: coordination.k8s.io/v1beta1 is served up to v1.38, as Kubernetes has announced;
    this is v1.37
  impact: kube-apiserver v1.39 and later will not serve that API version. After that
    upgrade, current leaders keep leading, but candidates that depend on the removed
    version can no longer register.
  mend: Before upgrading to v1.39, install the CRDs (Helm value `crds.enabled=true`)
    and deploy candidates that use them. Alternatively, switch the components back
    to plain leader election.
  object: ""
  outcome: candidate-api-limited
  remedy: Before upgrading to v1.39, install the CRDs (Helm value `crds.enabled=true`)
    and deploy candidates that use them. Alternatively, switch the components back
    to plain leader election.
  severity: note
- check: crd
  follows: ""
  found: not installed
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: in-tree
  follows: kube-apiserver cannot take over coordination if lease-coordinator stops.
  found: nobody holds the lock
  impact: kube-apiserver cannot take over coordination if lease-coordinator stops.
  mend: Search kube-apiserver's log for the word leaderelection. Check that kube-apiserver
    runs with `--runtime-config=coordination.k8s.io/v1beta1=true`.
  object: Lease kube-system/leader-election-controller
  outcome: in-tree-silent
  remedy: Search kube-apiserver's log for the word leaderelection. Check that kube-apiserver
    runs with `--runtime-config=coordination.k8s.io/v1beta1=true`.
  severity: warning
- check: coordinator
  follows: ""
  found: 'active: lease-coordinator_n1_1f seen to renew'
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: coordinators
  follows: ""
  found: 1 active coordinator
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: coordinator-version
  follows: ""
  found: 1 Pod of registry.example.com/lease-coordinator:v1.0.0
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: policy
  follows: ""
  found: 'in effect: lease-coordinator-candidates, lease-coordinator-leases'
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: certificates
  follows: ""
  found: no coordinator warns of an expiry
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: static-pods
  follows: ""
  found: no coordinator runs as a static Pod
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: shutdown-delay
  follows: ""
  found: not needed without --drain-on-apiserver-shutdown
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: guard
  follows: ""
  found: none is installed
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: rights
  follows: The coordinator keeps doing the work that does not need this permission.
    Its endpoint /readyz/coordinating reports the problem.
  found: system:serviceaccount:lease-coordinator-system:lease-coordinator may not
    patch leasecandidates.coordination.k8s.io in all namespaces
  impact: The coordinator keeps doing the work that does not need this permission.
    Its endpoint /readyz/coordinating reports the problem.
  mend: 'Restore the roles of this release: run `helm upgrade` with its chart, or
    apply its install.yaml. For static Pods, apply the roles as in https://github.com/lease-coordinator/coordinator/blob/main/docs/tasks/feature-gates.md.
    If you maintain your own roles, add the permission to them. No restart is needed.
    If the coordinator runs as another user than the one that doctor names, pass that
    user to doctor with `--coordinator-user`.'
  object: ""
  outcome: rights-missing
  remedy: 'Restore the roles of this release: run `helm upgrade` with its chart, or
    apply its install.yaml. For static Pods, apply the roles as in https://github.com/lease-coordinator/coordinator/blob/main/docs/tasks/feature-gates.md.
    If you maintain your own roles, add the permission to them. No restart is needed.
    If the coordinator runs as another user than the one that doctor names, pass that
    user to doctor with `--coordinator-user`.'
  severity: error
- check: your-rights
  follows: ""
  found: you have all the permissions that this needs
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: elections
  follows: ""
  found: 2 leases with 4 candidates
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: lease-names
  follows: The API server refuses the Lease, so no candidate ever leads.
  found: "named by evil\e[2J\tname: a lowercase RFC 1123 subdomain must consist of
    lower case alphanumeric characters, '-' or '.', and must start and end with an
    alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')"
  impact: The API server refuses the Lease, so no candidate ever leads.
  mend: "Correct the lease's name in the candidates' configuration. Then delete their
    LeaseCandidates, because spec.leaseName cannot be changed: `kubectl -n apps delete
    leasecandidates.coordination.k8s.io evil\e[2J\tname`."
  object: Lease apps/Upper_Case
  outcome: lease-name-invalid
  remedy: "Correct the lease's name in the candidates' configuration. Then delete
    their LeaseCandidates, because spec.leaseName cannot be changed: `kubectl -n apps
    delete leasecandidates.coordination.k8s.io evil\e[2J\tname`."
  severity: error
- check: leaders
  follows: ""
  found: 2 leases
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: strategies
  follows: The lease keeps its strategy until they agree. If the coordinator has none
    of their strategies, it appoints no leader.
  found: 'n1, n2: OldestEmulationVersion; n3: lease-coordinator.dev/Sticky'
  impact: The lease keeps its strategy until they agree. If the coordinator has none
    of their strategies, it appoints no leader.
  mend: 'None needed while a rollout changes the strategy. Otherwise configure the
    same strategy for all candidates of that version. Until then, override their choice:
    `kubectl -n apps annotate lease job lease-coordinator.dev/strategy-override=STRATEGY`.
    The coordinator''s flag `--lease-strategy` also overrides it.'
  object: Lease apps/job
  outcome: strategy-conflict
  remedy: 'None needed while a rollout changes the strategy. Otherwise configure the
    same strategy for all candidates of that version. Until then, override their choice:
    `kubectl -n apps annotate lease job lease-coordinator.dev/strategy-override=STRATEGY`.
    The coordinator''s flag `--lease-strategy` also overrides it.'
  severity: warning
- check: shared-leases
  follows: ""
  found: 2 leases
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: holders
  follows: ""
  found: 2 leases
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: timing
  follows: ""
  found: 2 leases
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: lease-annotations
  follows: ""
  found: 2 leases
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: adoptions
  follows: ""
  found: 0 adopted leases
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: lease-policies
  follows: ""
  found: 0 of 0 ready
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: placement
  follows: ""
  found: 2 leases
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: take-ups
  follows: ""
  found: 2 leases
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: decisions
  follows: ""
  found: 2 leases
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: renewals
  follows: ""
  found: 2 leases
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: readiness
  follows: ""
  found: 2 leases
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: candidates
  follows: ""
  found: 4 candidates
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: clocks
  follows: ""
  found: 0 clocks compared; the largest offset seen is 0s
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: priorities
  follows: The priority no longer applies, although the annotation is still there.
  found: priority 5 counted until 2026-03-01T00:00:00Z
  impact: The priority no longer applies, although the annotation is still there.
  mend: 'Remove it: `kubectl lease-coordinator priority apps/n3 --clear`.'
  object: LeaseCandidate apps/n3
  outcome: priority-over
  remedy: 'Remove it: `kubectl lease-coordinator priority apps/n3 --clear`.'
  severity: warning
- check: candidate-annotations
  follows: ""
  found: 4 candidates
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: fencing
  follows: ""
  found: no policy compares requests with a Lease
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: routing
  follows: ""
  found: no Service or leader label is known to be wrong
  impact: ""
  mend: ""
  object: ""
  outcome: ""
  remedy: ""
  severity: ok
- check: releases
  follows: ""
  found: 2 leases
  impact: ""
  mend: ""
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
