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
- changelog: "`VERSION` is now always printed, and `OTHER-VERSIONS` and `DRAINED` are the last columns"
  differences:
  - '\S+/(drain|last-old-cordoned|mixed-versions|patch-release|released-in-upgrade)/\S+ \S+ list (table|-f wide): table 1 column \d+: (DRAINED|OTHER-VERSIONS|NEXT) -> (ELECTION|OTHER-VERSIONS|NEXT)'

- changelog: "Under a custom strategy that prefers something else before a version, such as the sample `CanaryFirst`, a cordon moves the leader again"
  differences:
  - '\S+/(cordon|last-old-cordoned)/working admin explain( -f)?: \[(canary|near-newest)\]\.(action: None -> Ping|reason: Optimal -> (BetterCandidate|AwaitingExit)|subject:  -> \S+-b, \S+-c|(ranking\S+|revisitAt|lookAgainAt): .*)'
  - '\S+/(cordon|last-old-cordoned)/working admin plan -f: \S+\[(canary|near-newest)\].*'
  - '\S+/(cordon|last-old-cordoned)/working admin plan -f: \.(total|better\.\S+|skews\.length|steps\[\d\]\.(at|count|changes\.length)): .*'
  - 'client-go/cordon/working admin doctor: (\[(canary|near-newest)\] placement/leader-drained: warning -> absent|exit code( for \[(canary|near-newest)\])?: 3 -> 0)'

- changelog: "A custom strategy that fails for every candidate no longer moves a healthy leader. The next strategy in order of precedence fills a vacancy"
  differences:
  - '\S+/failing admin explain( -f)?: \[fails-for-all(-second)?\]\.(ranking\S+|revisitAt|lookAgainAt): .*'
  - '\S+/mixed-versions/failing admin explain( -f)?: \[fails-for-all\]\.(action: (Ping -> None|None -> Steer)|reason: (BetterCandidate -> Optimal|Optimal -> Reserved)|subject: \S+-b -> )'
  - '\S+/mixed-versions/failing admin (list: \[fails-for-all\]\[0\]\.warnings\[1\]: present|doctor: \[fails-for-all\] placement/leader-changing: note) -> absent'
  - '\S+/released-in-upgrade/failing admin explain( -f)?: \[fails-for-all\]\.(action: None -> Steer|reason: AwaitingAcquisition -> Reserved|subject: .* -> \S+-a, \S+-c, \S+-b)'
  - '\S+/released-in-upgrade/failing admin list: \[fails-for-all\]\[0\]\.otherVersions\S+: .*'
  - '\S+/failing admin plan -f: \S+\[fails-for-all(-second)?\].*'
  - '\S+/failing admin plan -f: \.(total|better\.\S+|skews\.length|steps\[\d\]\.(at|count|changes\.length)): .*'

- changelog: "A `prefer` expression that fails for only the oldest replicas no longer lets a newer one take over, if its strategy keeps the version rule."
  differences:
  - '\S+/(mixed-versions|released-in-upgrade)/failing admin explain( -f)?: \[fails-for-b\]\.(subject: .* -> fails-for-b-b(, .*)?|ranking\S+: .*)'
  - '\S+/(mixed-versions|released-in-upgrade)/failing admin list: \[fails-for-b\]\[0\]\.(others: (1 -> 2|2 -> 3)|otherVersions\S+: .*)'
  - '\S+/(mixed-versions|released-in-upgrade)/failing admin doctor: exit code for \[fails-for-b\]: 0 -> 3'
  - '\S+/mixed-versions/failing admin plan -f: \S+\[fails-for-b\]\S+[sS]econds: .*'
  - '\S+/released-in-upgrade/failing admin plan -f: \S+\[fails-for-b\].*'

- changelog: "A custom strategy that the plugin cannot read is unknown, not another coordinator's."
  differences:
  - '(adopted|wrapped)/(\S+ tenant|no-coordinator/\S+ admin) explain( -f)?: \[(active-passive|biggest|canary|near|near-newest|no-spot|fails-for-\w+)(-second)?\]\.proofOfDeath\.(available: false -> true|fastFailover: false -> true|reason: ObservedOnly -> absent)'
  - '\S+/released-in-upgrade/\S+ tenant explain( -f)?: \[(active-passive|biggest|canary|near|near-newest|no-spot|fails-for-\w+)(-second)?\]\.(action: Ping -> None|reason: \w+ -> StrategyNotRead)'

- changelog: "`doctor` says \"not checked\" instead of ranking by another strategy, and exits with at least 1."
  differences:
  - '\S+ tenant doctor: exit code for \[(active-passive|biggest|canary|near|near-newest|no-spot|fails-for-\w+)(-second)?\]: [03] -> 1'
  - '\S+/(mixed-versions|patch-release)/working tenant doctor: \[(active-passive|biggest|canary|near|near-newest|no-spot|fails-for-\w+)(-second)?\] placement/leader-too-new: warning -> absent'

- changelog: "`plan` leaves the lease out, and exits with 1 if no other is left."
  differences:
  - 'adopted/released-in-upgrade/working tenant plan -f: \S+\[(active-passive|biggest|canary|near|near-newest|no-spot|fails-for-\w+)(-second)?\]\S+: .* -> absent'
  - 'adopted/released-in-upgrade/working tenant plan -f: \.steps\[\d\]\.leaderless(\.length: 6 -> 0|\[\d\]: \S+ -> absent)'
  - 'adopted/released-in-upgrade/failing tenant plan -f: (exit code: 0 -> 1|.* -> absent)'

- changelog: "`explain`, `list`, `plan` and `doctor` rank candidates by the nodes and zones that the coordinator knows. They read labelled Pods, and disregard Nodes under `--ignore-cordons` or without `--watch-pods`."
  differences:
  - 'wrapped/\S+ \S+ list: \[\S+\]\[0\]\.node:  -> \S+'
  - 'wrapped/\S+ \S+ explain( -f)?: \[oldest-minor(-second)?\]\.ranking\[\d\]\.keys\[3\]\.value: true -> false'
  - 'wrapped/released-in-upgrade/working admin explain: \[(near|near-newest)\]\.ranking\[0\]\.keys\[0\]\.value: 1 -> 0'
  - '\S+/(cordons-ignored|pods-not-watched)/working admin explain( -f)?: \[(near|near-newest|spread)\]\.(action: (Ping|Steer) -> None|reason: (BetterCandidate|Reserved) -> Optimal|subject: .* -> |(ranking\S+|revisitAt|lookAgainAt): .*)'
  - '\S+/(cordons-ignored|pods-not-watched)/working admin plan -f: \S+\[(near|near-newest)\].*'
  - '\S+/(cordons-ignored|pods-not-watched)/working admin plan -f: \.(total|better\.\S+|skews\.length|steps\[\d\]\.(at|count|changes\.length)): .*'

- changelog: "It now sees a wrapped leader on a drained or cordoned node, and exits with 3 for that as for any other leader."
  differences:
  - 'wrapped/drain/\S+ tenant doctor: exit code( for \S+)?: [01] -> 3'
  - 'wrapped/last-old-cordoned/working admin doctor: exit code( for \[(oldest-emulation|oldest-minor|spread)\])?: 0 -> 3'

- changelog: "`doctor` warns, and exits with 3, if a strategy ranks by a node or zone that the coordinator cannot see"
  differences:
  - '\S+/(cordons-ignored|pods-not-watched)/working admin doctor: exit code( for \[(near|near-newest)\])?: 0 -> 3'

- changelog: "`plan`, `drain` and `handoff` see no version skew between patch releases under a strategy that disregards them."
  differences:
  - 'wrapped/patch-release/working \S+ plan -f: \.(skews\[oldest-minor\]|better\.)\S+: .* -> absent'

- changelog: "`doctor` reports an error again, not the warning `lease-moved`, if one of a Pod's two elections is down."
  differences:
  - 'adopted/two-leases/\S+ \S+ doctor: (\[\S+\] leaders/lease-moved: warning -> absent|exit code( for \S+)?: 3 -> 4)'

- changelog: "`doctor` only notes a strategy's pattern that matches no coordinated lease yet, and exits with 0."
  differences:
  - 'adopted/unused-pattern/working admin doctor: (\[\] strategies/strategy-without-lease: warning -> absent|exit code( for \[\])?: 3 -> 0)'
