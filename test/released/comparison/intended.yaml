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

- changelog: "A missing `acquireTime` only makes `adopt --all` skip a Lease."
  differences:
  - 'story/\S+/no-acquire-time/\S+ \w+ admin (drain|list|adopt LEASE): names \[\S+-lock\]: absent -> present'
  - 'story/\S+/no-acquire-time/\S+ \w+ admin (list|explain LEASE): \S+\.plain\.(adopt: absent -> present|whyNotAdopt: present -> absent)'
  - 'story/\S+/no-acquire-time/\S+ \w+ admin doctor: \S+ adoptions/(adopted-doubtful: warning -> absent|adopted-without-acquire-time: absent -> note)'
  - 'story/\S+/no-acquire-time/\S+ \w+ admin doctor: exit code( for \S+)?: 3 -> 0'

- changelog: "The note `adopted-container-disputed` marks a name that [the Lease's field manager speaks against](adoption.md#the-named-container)"
  differences:
  # adopt no longer chooses the extender, beta, and suggests alpha.
  - 'story/\S+/extender/\S+ \w+ admin (un)?adopt[^:]*: \S+( \S+)?\.pods\.container: beta -> absent'
  - 'story/\S+/extender/\S+ \w+ admin (adopt[^:]*|doctor): names \[alpha\S*\]: absent -> present'
  - 'story/\S+/extender/\S+ diverged admin doctor: (\S+ adoptions/adopted-container-guessed: warning -> absent|names \[beta\]: present -> absent)'
  # Where the release has chosen it, its exit alone proves no death.
  - 'story/\S+/extender/\S+ later admin doctor: (\S+ adoptions/adopted-container-disputed: absent -> note|names \[(beta|\S+-lock)\]: absent -> present)'
  - 'story/\S+/extender/\S+ \w+ admin explain LEASE: (\S+\.proofOfDeath\.container: beta -> absent|names \[beta\]: present -> absent)'

- changelog: "`doctor` reports `adopted-selector-shared`, and exits with 3, if a selector matches"
  differences:
  - 'story/\S+/(stranger/|green/|\S*own-lease)\S* \w+ admin doctor: (\S+ adoptions/adopted-selector-shared: absent -> warning|exit code( for \S+)?: 0 -> 3)'
  # adopt warns too.
  - 'story/\S+/(stranger/|green/|\S*own-lease)\S* \w+ admin (doctor|adopt[^:]*): names \[\S+-lock\]: absent -> present'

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

- changelog: "Another workload's Pod with another image is no replica"
  differences:
  - 'story/\S+/stranger/\S+ (later|diverged) admin drain: exit code: 3 -> 0'

- changelog: "`adopt` takes a StatefulSet's Pod of another namespace for the holder only after a renewal"
  differences:
  - 'story/\d+/statefulset/\S+/(in-kube-system|namesake)/\S+ \w+ admin adopt[^:]*: more requests for (leases|pods): .*'
  - 'story/\d+/statefulset/\S+/namesake/\S+/\S*vanished\S* later admin adopt (--all|LEASE): names \[widget-(other-)?lock\]: present -> absent'
