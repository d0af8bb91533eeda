assumed: 'assuming default settings for the coordinator (pass its own as flags, or
  with --config): the dump has no Lease of an active coordinator'
leaders:
- emulationVersion: 1.37.0
  leader: s-n2
  lease: kube-system/kube-scheduler
  sentence: 'leader s-n2 stays: no live candidate ranks above it'
  version: 1.37.0
now: "2026-03-02T10:00:00.000000Z"
skews: []
steps:
- at: "2026-03-02T10:00:00.000000Z"
  changes: []
  count: 0
  leaderless: []
  settled: true
  step: ""
  waiting: []
- at: "2026-03-02T10:02:00.000000Z"
  changes:
  - afterSeconds: 17
    emulationVersion: 1.37.0
    from: s-n1
    leaderlessSeconds: 19
    lease: kube-system/kube-scheduler
    to: s-n2
    version: 1.37.0
    why: 'appoint s-n2: the claim of s-n1 has expired'
  count: 1
  leaderless: []
  settled: true
  step: n1=1.38.0
  waiting: []
total: 1
