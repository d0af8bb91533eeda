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

# kubeadm: --patches. Makes kube-controller-manager register a LeaseCandidate and lead only while it is named.
# docs/tasks/upgrade-runbook.md has the price of the retry period.
- op: add
  path: /spec/containers/0/command/-
  value: --feature-gates=CoordinatedLeaderElection=true
- op: add
  path: /spec/containers/0/command/-
  value: --leader-elect-retry-period=500ms
