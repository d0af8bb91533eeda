action: None
assumed: 'assuming default settings for the coordinator (pass its own as flags, or
  with --config): the dump has no Lease of an active coordinator'
holder: n1
lease: kube-system/kube-controller-manager
now: "2026-03-02T10:00:00.000000Z"
preferredHolder: ""
proofOfDeath:
  available: false
  fastFailover: false
  reason: PodNotNamed
  sentence: 'no proof of death: the holder does not name its Pod'
ranking:
- admissible: true
  keys:
  - name: emulationVersion
    value: 1.36.0
  - name: binaryVersion
    value: 1.37.0
  name: n1
  reason: leads
  state: Registered
- admissible: true
  keys:
  - name: emulationVersion
    value: 1.37.0
  - name: binaryVersion
    value: 1.37.0
  name: n2
  reason: 'ranks below n1: emulationVersion is 1.37.0, not 1.36.0'
  state: Registered
- admissible: true
  keys:
  - name: emulationVersion
    value: 1.37.0
  - name: binaryVersion
    value: 1.37.0
  name: n3
  reason: 'ranks below n1: emulationVersion is 1.37.0, not 1.36.0'
  state: Registered
reason: Optimal
revisitAt: "2026-03-02T10:00:12.000000Z"
sentence: 'leader n1 stays: no live candidate ranks above it'
strategy: OldestEmulationVersion
strategySource: Candidates
subject: ""
warnings: []
---
action: None
assumed: 'assuming default settings for the coordinator (pass its own as flags, or
  with --config): the dump has no Lease of an active coordinator'
holder: n2
lease: kube-system/kube-scheduler
now: "2026-03-02T10:00:00.000000Z"
preferredHolder: ""
proofOfDeath:
  available: false
  fastFailover: false
  reason: PodNotNamed
  sentence: 'no proof of death: the holder does not name its Pod'
ranking:
- admissible: true
  keys:
  - name: emulationVersion
    value: 1.36.0
  - name: binaryVersion
    value: 1.37.0
  name: s1
  reason: ranks first among those that may lead; n2 leads until 2026-03-02T10:00:17Z,
    and longer if it renews
  state: Registered
- admissible: true
  keys:
  - name: emulationVersion
    value: 1.37.0
  - name: binaryVersion
    value: 1.37.0
  name: s2
  reason: 'ranks below s1: emulationVersion is 1.37.0, not 1.36.0; n2 leads until
    2026-03-02T10:00:17Z, and longer if it renews'
  state: Registered
- admissible: true
  keys:
  - name: emulationVersion
    value: 1.37.0
  - name: binaryVersion
    value: 1.37.0
  name: s3
  reason: 'ranks below s1: emulationVersion is 1.37.0, not 1.36.0; n2 leads until
    2026-03-02T10:00:17Z, and longer if it renews'
  state: Registered
reason: HolderNotCoordinated
revisitAt: "2026-03-02T10:00:12.000000Z"
sentence: leader n2 is not a candidate and is left alone until it stops renewing
strategy: OldestEmulationVersion
strategySource: Candidates
subject: ""
warnings: []
---
action: None
assumed: 'assuming default settings for the coordinator (pass its own as flags, or
  with --config): the dump has no Lease of an active coordinator'
holder: m1
lease: other/kube-scheduler
now: "2026-03-02T10:00:00.000000Z"
preferredHolder: ""
proofOfDeath:
  available: false
  fastFailover: false
  reason: PodNotNamed
  sentence: 'no proof of death: the holder does not name its Pod'
ranking:
- admissible: true
  keys:
  - name: emulationVersion
    value: 1.36.0
  - name: binaryVersion
    value: 1.36.0
  name: m1
  reason: leads
  state: Registered
reason: Optimal
revisitAt: "2026-03-02T10:00:12.000000Z"
sentence: 'leader m1 stays: no live candidate ranks above it'
strategy: OldestEmulationVersion
strategySource: Candidates
subject: ""
warnings: []
