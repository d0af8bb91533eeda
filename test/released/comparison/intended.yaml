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

- changelog: "`adopt` keeps [a version label](adoption.md#generated-selectors) in a selector, except Crossplane's revision."
  differences:
  - 'story/\S+/(mesh|helm)/\S+ (adoption|later) admin adopt[^:]*: \S+( \S+)?\.pods\.selector\.matchLabels\.(app\.kubernetes\.io/)?version: absent -> \S+'
  # The two selectors select other Pods. The part later shows that a stored selector keeps its meaning.
  - 'story/\S+/(mesh|helm)/\S+/\S*(replaced|same-lease|own-lease)\S* diverged .*'
  - 'story/\S+/(mesh|helm)/\S+ diverged admin (adopt|unadopt) [^:]*: \S+( \S+)?\.pods\.selector\.matchLabels\.(app\.kubernetes\.io/)?version: absent -> \S+'
  - 'story/\S+/(mesh|helm)/\S+ diverged admin explain LEASE: \S+\.selector: \S+ -> \S+version=\S+'
  # Only a Crossplane provider is searched for under a wider selector, and its Pods are listed before its Leases.
  - 'story/\S+ \w+ \w+ (adopt|\w+ WORKLOAD|unadopt NEIGHBOUR): fewer requests for leases: .*'
  - 'story/\S+/(mesh|helm|crossplane)/\S+ \w+ \w+ (\w+ WORKLOAD|unadopt NEIGHBOUR): fewer requests for pods: .*'
  - 'story/\S+/crossplane/\S+ \w+ \w+ (adopt|\w+ WORKLOAD|unadopt NEIGHBOUR): more requests for pods: .*'
  # unadopt of the second version leaves the first one's policy alone.
  - 'story/\S+/(mesh|helm)/\S+/(own-lease,(vanished|scaled-to-zero)|(vanished|scaled-to-zero),own-lease) later admin unadopt \w+: (policy \[\S+/widget-(other-)?lock\]\S+: absent -> \S+|names \[widget-(other-)?lock\]: present -> absent|fewer requests .*)'
  # The first version's policy is still there, and is considered.
  - 'story/\S+/(mesh|helm)/\S+/(own-lease,(vanished|scaled-to-zero)|(vanished|scaled-to-zero),own-lease) later admin unadopt WORKLOAD: more requests for pods: .*'

- changelog: "A missing `acquireTime` only makes `adopt --all` skip a Lease."
  differences:
  - 'story/\S+/no-acquire-time/\S+ \w+ admin (drain|list|adopt LEASE): names \[\S+-lock\]: absent -> present'
  - 'story/\S+/no-acquire-time/\S+ \w+ admin (list|explain LEASE): \S+\.plain\.(adopt: absent -> present|whyNotAdopt: present -> absent)'
  - 'story/\S+/no-acquire-time/\S+ \w+ admin doctor: \S+ adoptions/(adopted-doubtful: warning -> absent|adopted-without-acquire-time: absent -> note)'
  - 'story/\S+/no-acquire-time/\S+ \w+ admin doctor: exit code( for \S+)?: 3 -> 0'
  rare:
  # Naming the workload adopts those of its Leases that are not adopted yet.
  - 'story/\S+/no-acquire-time/\S+ \w+ admin adopt WORKLOAD: (\.items\[widget-\S+: absent -> \S+|names \[beta\]: absent -> present)'
  # doctor has its note only where no container is named.
  - 'story/\S+/extender/\w+/no-acquire-time/\S+ diverged admin doctor: names \[widget-lock\]: absent -> present'

- changelog: "The note `adopted-container-disputed` marks a name that [the Lease's field manager speaks against](adoption.md#the-named-container)"
  differences:
  # adopt no longer chooses the extender, beta, and suggests alpha.
  - 'story/\S+/extender/\S+ \w+ admin (un)?adopt[^:]*: \S+( \S+)?\.pods\.container: beta -> absent'
  - 'story/\S+/extender/\S+ \w+ admin (adopt[^:]*|doctor): names \[alpha\S*\]: absent -> present'
  - 'story/\S+/extender/\S+ diverged admin doctor: (\S+ adoptions/adopted-container-guessed: warning -> absent|names \[beta\]: present -> absent)'
  # Where the release has chosen it, its exit alone proves no death.
  - 'story/\S+/extender/\S+ later admin doctor: (\S+ adoptions/adopted-container-disputed: absent -> note|names \[(beta|\S+-lock)\]: absent -> present)'
  - 'story/\S+/extender/\S+ \w+ admin explain LEASE: (\S+\.proofOfDeath\.container: beta -> absent|names \[beta\]: present -> absent)'
  rare:
  - 'story/\S+/extender/\S+ \w+ tenant explain WORKLOAD: names \[beta\]: present -> absent'

- changelog: "`doctor` reports `adopted-selector-shared`, and exits with 3, if a selector matches"
  differences:
  - 'story/\S+/(stranger/|green/|\S*own-lease)\S* \w+ admin doctor: (\S+ adoptions/adopted-selector-shared: absent -> warning|exit code( for \S+)?: 0 -> 3)'
  # adopt warns too.
  - 'story/\S+/(stranger/|green/|\S*own-lease)\S* \w+ admin (doctor|adopt[^:]*): names \[\S+-lock\]: absent -> present'
  rare:
  # It takes the place of this warning, whose remedy is for workloads that share a Lease.
  - 'story/\S+/green/\S+/\S*replaced\S* \w+ admin doctor: \S+ shared-leases/lease-shared: warning -> absent'

- changelog: "Naming a workload no longer includes a Lease that such a neighbour holds, unless both run one image."
  differences:
  - 'story/\S+/stranger/\S+ \w+ \w+ (adopt|\w+ WORKLOAD): (names \[gadget-\S+\]: present -> absent|(\.items|policy )\[\S*gadget-\S+: \S+ -> absent|fewer requests .*)'
  - 'story/\S+/stranger/\S+ later admin unadopt WORKLOAD: (policy \[\S+/gadget-\S+: absent -> \S+|more requests for (nodes|pods): .*)'
  - 'story/\S+/stranger/\S+ \w+ admin unadopt NEIGHBOUR: (names \[widget-\S+\]: present -> absent|policy \[\S+/widget-\S+: absent -> \S+|fewer requests .*)'
  # The workload holds one Lease, not two.
  - 'story/\S+/stranger/\S+ \w+ tenant explain WORKLOAD: (exit code: 2 -> 0|names \[alpha\S*\]: absent -> present)'
  # A workload without Pods holds none, so other namespaces are searched. Its own adopted Leases remain, and once those are gone, none does.
  - 'story/\S+/stranger/\S+/\S*(vanished|scaled-to-zero)\S* later \w+ \w+ WORKLOAD: (more requests for leases: .*|names \[widget-\S+\]: absent -> present)'
  - 'story/\S+/stranger/\S+/\S*(vanished|scaled-to-zero)\S* later admin unadopt WORKLOAD: exit code: 0 -> 1'
  # Whose a ReplicaSet of another name is takes a request.
  - 'story/\d+/deployment/\S+/(stranger/|green/|canary/|\S*-lease)\S* \w+ \w+ (adopt|\w+ WORKLOAD|unadopt NEIGHBOUR): more requests for replicasets: .*'
  # Only the release has adopted the neighbour's Leases along with the workload's.
  - 'story/\S+/stranger/\S+/by-workload/\S+ diverged admin (adopt --all|list|doctor|unadopt \w+): .*'
  # The release succeeded only with the neighbour's Leases. The workload's own have no Pod.
  - 'story/\S+/stranger/\S+/\S*(vanished|scaled-to-zero)\S* \w+ admin adopt WORKLOAD: (exit code: 0 -> 3|\.(apiVersion|kind): \S+ -> absent|names \[(alpha|beta|widget-\S+)\]: present -> absent)'
  rare:
  # The same, where none of the workload's Pods has the stored container.
  - 'story/\S+/stranger/\S+/\S*renamed\S* \w+ admin adopt WORKLOAD: (exit code: 0 -> 3|\.(apiVersion|kind): \S+ -> absent|names \[(alpha|beta|widget-\S+)\]: present -> absent)'
  - 'story/\S+/stranger/\S+ diverged admin unadopt WORKLOAD: (policy \[\S+/gadget-\S+: absent -> \S+|more requests for (nodes|pods): .*)'
  - 'story/\S+/stranger/in-kube-system/by-workload/\S+ diverged admin drain: names \[gadget-\S+\]: present -> absent'
  - 'story/\S+/stranger/\S+/\S*(vanished|scaled-to-zero)\S* \w+ tenant explain WORKLOAD: (names \[alpha\]: present -> absent|names \[widget-\S+\]: absent -> present|more requests for (leases|pods): .*)'
  # Without Pods, the workload has no Lease if the stored selector also matches a second version, or if the Lease is in another namespace.
  - 'story/\S+/(mesh|helm)/\S+/stranger/\S+/((same|own)-lease,(vanished|scaled-to-zero)|(vanished|scaled-to-zero),(same|own)-lease) later (admin adopt|tenant explain) WORKLOAD: exit code: [02] -> 1'
  - 'story/\S+/stranger/in-kube-system/\S+/\S*(vanished|scaled-to-zero)\S* \w+ admin adopt WORKLOAD: exit code: 0 -> 1'
  # unadopt of the neighbour has left the workload's policies alone, or has taken those of its vacant Leases along.
  - 'story/\S+/stranger/\S+/\S*(vanished|scaled-to-zero)\S* later admin unadopt WORKLOAD: more requests for leasepolicies: .*'
  - 'story/\S+/(mesh|helm)/\S+/stranger/\S+/(replaced,(vanished|scaled-to-zero)|(vanished|scaled-to-zero),replaced) later admin unadopt WORKLOAD: policy \[\S+/widget-\S+: absent -> \S+'
  - 'story/\S+/stranger/\S+/\S*(vanished|scaled-to-zero)\S* diverged admin unadopt WORKLOAD: exit code: 0 -> 1'

- changelog: "Another workload's Pod with another image is no replica"
  differences:
  - 'story/\S+/stranger/\S+ (later|diverged) admin drain: exit code: 3 -> 0'
  rare:
  # The neighbour's older version no longer hides that the hand-off to a second version would begin a skew.
  - 'story/\S+/stranger/\S+/\S*same-lease\S* \w+ admin handoff LEASE: exit code: 0 -> 3'

- changelog: "`adopt` takes a StatefulSet's Pod of another namespace for the holder only after a renewal"
  differences:
  - 'story/\d+/statefulset/\S+/(in-kube-system|namesake)/\S+ \w+ admin adopt[^:]*: more requests for (leases|pods): .*'
  - 'story/\d+/statefulset/\S+/namesake/\S+/\S*vanished\S* later admin adopt (--all|LEASE): names \[widget-(other-)?lock\]: present -> absent'
  rare:
  # The release bound the Lease to the namesake's Pods.
  - 'story/\d+/statefulset/\S+/namesake/in-kube-system/\S+/\S*vanished\S* later admin adopt LEASE: (exit code: 0 -> 3|\.\S+: \S+ -> absent|names \[(alpha|beta)\]: present -> absent)'
  - 'story/\d+/statefulset/\S+/namesake/\S+/\S*vanished\S* later admin adopt WORKLOAD: names \[widget-lock\]: present -> absent'
