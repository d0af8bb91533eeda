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

- changelog: "To see `adopted-selector-shared`, pass `--problems-only=false`. It is a note, so `doctor` does not exit with 3 for it."
  differences:
  - 'story/\S+/(stranger/|green/|\S*own-lease)\S* \w+ admin doctor: (\S+ adoptions/adopted-selector-shared: warning -> note|exit code( for \S+)?: 3 -> 0)'

- changelog: "Naming a workload takes fewer requests"
  differences:
  - 'story/\S+ \w+ \w+ (adopt|\w+ WORKLOAD|unadopt NEIGHBOUR): fewer requests for (replicasets|leases|pods): .*'

- changelog: "With `--pods-namespace` or a shared selector, [name the Lease](adoption.md#naming-a-workload), as `adopt` now advises."
  differences:
  # The holder's Pod is gone, so adopt prints a command for the Lease, or says why the workload includes it.
  - 'story/\S+/\S*(vanished|scaled-to-zero)\S* \w+ admin adopt( LEASE| WORKLOAD)?: names \[widget-(other-)?lock\]: absent -> present'
  rare:
  # The holder could be a Pod of either namespace, so adopt's refusal prints the command for the Lease.
  - 'story/\S+/namesake/in-kube-system/\S+ \w+ admin adopt( LEASE| WORKLOAD)?: names \[widget-lock\]: absent -> present'
