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

- changelog: "Read `status`, `list` or `explain` instead."
  differences:
  - '\S+ (later )?(admin|tenant) doctor: \[\S*\] (gate/gate-off|leaders/lease-electing|leaders/lease-idle|placement/leader-changing): note -> absent'
  - 'story/\S+ later admin doctor: names \[\S+-lock\]: present -> absent'
- changelog: "a lease without a leader is `Vacant` only in an outage"
  differences:
  - '(client-go|wrapped)/\S+ (admin|tenant) list: \[\S+\]\[\w+\]\.state: Vacant -> Moving'
  - 'story/\S+ later admin list: \[\S+\]\[\w+\]\.state: Vacant -> Idle'
  rare:
  - 'story/\S+ later admin list: \[\S+\]\[\w+\]\.state: Vacant -> Moving'
- changelog: "`list` and `doctor` read the workloads, Pods and histories of its namespace."
  differences:
  - '\S+ (later )?(admin|tenant) list( table)?: more requests for (daemonsets|deployments|leasehistories|pods|replicasets|statefulsets): .*'
  - '\S+ (later )?(admin|tenant) doctor: (more requests for leasehistories|fewer requests for pods): .*'
- changelog: "`drain` exits with 3 if a policy's selector misses a leader on the node."
  differences:
  - 'story/\S+ later admin drain: (exit code: 0 -> 3|names \[\S+-lock\]: present -> absent)'
- changelog: "list the Deployments of standing adoption"
  differences:
  - '\S+ (later |adoption |diverged )?(admin|tenant) (doctor|adopt( --all)?|unadopt (WORKLOAD|NEIGHBOUR)): more requests for deployments: .*'
- changelog: "`explain` says `AwaitingAcquisition` instead of `Reserved`"
  differences:
  - 'adopted/released-in-upgrade/\S+ (admin|tenant) explain( -f)?: \[\S+\]\.(action: Steer -> None|reason: Reserved -> AwaitingAcquisition|revisitAt: null -> \S+)'
