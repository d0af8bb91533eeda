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
#
# - changelog: "A cordon moves the leader again."
#   differences:
#   - '\S+/cordon/working admin explain( -f)?: \[canary\]\.action: None -> Ping'
#
# The landing fails if a pattern of differences matches nothing. Those under rare match only in the stories of the periodic list.
#
# A story is called story/SEED/KIND/LABELS/POD/NEIGHBOUR/ELECTION/ADOPTION/EVENTS.

- changelog: "A container's name no longer shortens a leader's claim, so a wrong one cannot cause two leaders."
  differences:
  - '\S*/two-leases/\S+ .*explain.*\.proofOfDeath\.container: \w+ -> absent'
  - 'story/\S*/two-leases/\S+ .*\.pods\.container: \w+ -> absent'
  - 'story/\S*/two-leases/\S+ .* (adopt|explain).*: names \[(alpha|beta)\]: .*'
- changelog: "A cordon no longer moves an adopted workload's leader, unless its policy has `ignoreCordons: false`."
  differences:
  - 'adopted/(cordon|last-old-cordoned)/\w+ admin (doctor|explain|explain -f|list|plan -f): .*'
- changelog: "`adopt LEASE` now chooses the same strategy as `adopt WORKLOAD`"
  differences:
  - 'story/.*strategy: OldestEmulationVersion -> Rollout'
  - 'story/\S+/by-lease/\S+ diverged admin .*'
- changelog: "A command that writes takes only the Leases that a workload's own Pods hold."
  differences:
  - 'story/\S+ (later|diverged) admin (adopt|unadopt) (WORKLOAD|NEIGHBOUR): .*'
  - 'story/\S+/by-workload/same-lease,\S+ (adoption admin adopt|diverged admin list): .*'
- changelog: "No command finds a Lease by a selector that lacks the workload's version label."
  differences:
  - 'story/\S+/crossplane/\S+ (later|diverged) tenant explain WORKLOAD: .*'
- changelog: "`adopt --all -o yaml` also prints the policies that exist already."
  differences:
  - '.* adopt --all: (\.items|names \[).*'
  - 'story/\S+ diverged admin adopt --all: more requests for .*'
- changelog: "`drain` exits with 3 if a lease with a candidate on the node has no leader and none is coming"
  differences:
  - 'adopted/(two-leases|renamed|renamed-and-restarted)/\w+ \w+ drain: exit code: 0 -> 3'
  - 'story/\S+vanished\S* (later|diverged) admin drain: (exit code: 0 -> 3|names .*: present -> absent)'
- changelog: "`handoff` and `drain` exit with 3 if they can see that no coordinator is active."
  differences:
  - '\S+/no-coordinator/\w+ admin (drain|handoff \S+): exit code: 0 -> 3'
- changelog: "In JSON output, read `impact`, `remedy` and `revisitAt` instead of `follows`, `mend` and `lookAgainAt`."
  differences:
  - '.* explain[^:]*: \S*\.lookAgainAt: \S+ -> absent'
- changelog: "`spec.strategy` follows a change while the leader stays, by the new action `UpdateStrategy`."
  differences:
  - '.* explain( -f)?: \S*\.action: None -> UpdateStrategy'
- changelog: "`handoff` and `drain` keep their forecast and their refusal meanwhile."
  differences:
  - 'story/\S+scaled-to-zero later admin handoff LEASE: exit code: 0 -> 3'
- changelog: "`list -o wide` ends with the column `STRATEGY`"
  differences:
  - '.* list: \S+\.strategy: absent -> \S*'
  - '.* list -f wide: table 1 column 1[345]: absent -> (OTHER-VERSIONS|DRAINED|STRATEGY)'
