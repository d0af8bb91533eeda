# Copyright The lease-coordinator Authors.
#
# Licensed under the Apache License, Version 2.0 (the "License");
# you may not use this file except in compliance with the License.
# You may obtain a copy of the License at
#
#     http://www.apache.org/licenses/LICENSE-2.0
#
# Unless required by applicable law or agreed to in writing, software
# distributed under the License is distributed on an "AS IS" BASIS,
# WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
# See the License for the specific language governing permissions and
# limitations under the License.

# The differences from the last release that are meant. Each entry quotes the changelog, and has regular expressions for whole lines that
# TestSameAnswersAsTheLastRelease prints. Keep them narrow: whatever they match is no longer compared. Empty the list at each release.
- changelog: "`VERSION` is now always printed, and `OTHER-VERSIONS` and `DRAINED` are the last columns."
  differences:
  - '\S+/(drain|last-old-cordoned|mixed-versions|patch-release)/\S+ \S+ list (table|-f wide): table 1 column \d+: (DRAINED|OTHER-VERSIONS|NEXT) -> (ELECTION|OTHER-VERSIONS|NEXT)'

- changelog: Under a custom strategy that prefers something else before a version, such as the sample `CanaryFirst`, a cordon moves the leader again.
  differences:
  - '\S+/(cordon|last-old-cordoned)/working admin (explain|explain -f|plan -f|doctor): .*\[(canary|near-newest)\].*'
  - '\S+/(cordon|last-old-cordoned)/working admin plan -f: \.(total|better\.\S+|steps\[\d\]\.(at|count|changes\.length)): .*'
  - 'client-go/cordon/working admin doctor: exit code: 3 -> 0'

- changelog: A custom strategy that fails for every candidate no longer moves a healthy leader. The next strategy in order of precedence fills a vacancy.
  differences:
  - '\S+/failing admin (explain|explain -f): \[fails-for-all(-second)?\]\.ranking.*'
  - '\S+/(cordon|last-old-cordoned|mixed-versions|patch-release)/failing admin (explain|explain -f|list|doctor): .*\[fails-for-all\].*'
  - '\S+/failing admin plan -f: .*\[fails-for-all(-second)?\].*'
  - '\S+/failing admin plan -f: \.(total|better\.\S+|skews\.length|steps\[\d\]\.(at|count|changes\.length)): .*'

- changelog: A `prefer` expression that fails for only the oldest replicas no longer lets a newer one take over, if its strategy keeps the version rule.
  differences:
  - '\S+/mixed-versions/failing admin (explain|explain -f|list|doctor): .*\[fails-for-b\].*'

- changelog: A custom strategy that the plugin cannot read is unknown, not another coordinator's.
  differences:
  - '(adopted|wrapped)/(\S+ tenant|no-coordinator/\S+ admin) explain( -f)?: \[(active-passive|biggest|canary|near|near-newest|no-spot|fails-for-\w+)(-second)?\]\.proofOfDeath\.(available: false -> true|fastFailover: false -> true|reason: ObservedOnly -> absent)'
  - '\S+ tenant doctor: exit code for \[(active-passive|biggest|canary|near|near-newest|no-spot|fails-for-\w+)(-second)?\]: [03] -> 1'
  - '\S+/(mixed-versions|patch-release)/working tenant doctor: \[(active-passive|biggest|canary|near|near-newest|no-spot)\] placement/leader-too-new: warning -> absent'

- changelog: "`explain`, `list`, `plan` and `doctor` rank candidates by the nodes and zones that the coordinator knows. They read labelled Pods"
  differences:
  - 'wrapped/\S+ \S+ list: \[\S+\]\[0\]\.node:  -> \S+'
  - 'wrapped/\S+ \S+ explain( -f)?: \[oldest-minor(-second)?\]\.ranking\[\d\]\.keys\[3\]\.value: true -> false'
  - 'wrapped/(drain/\S+ tenant|last-old-cordoned/\S+ admin) doctor: exit code( for \S+)?: [01] -> 3'

- changelog: "`plan`, `drain` and `handoff` see no version skew between patch releases under a strategy that disregards them."
  differences:
  - 'wrapped/patch-release/working \S+ plan -f: \.(skews\[oldest-minor\]|better\.)\S+: .* -> absent'

- changelog: "`doctor` reports an error again, not the warning `lease-moved`, if one of a Pod's two elections is down."
  differences:
  - 'adopted/two-leases/\S+ \S+ doctor: (\[\S+\] leaders/lease-moved: warning -> absent|exit code( for \S+)?: 3 -> 4)'

- changelog: "`doctor` only notes a strategy's pattern that matches no coordinated lease yet, and exits with 0."
  differences:
  - 'adopted/unused-pattern/working admin doctor: (\[\] strategies/strategy-without-lease: warning -> absent|exit code( for \[\])?: 3 -> 0)'
