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

version: 2
updates:
- package-ecosystem: gomod
  # hack/controlplane pins whole releases of Kubernetes; its README says how they move. The periodic stage tools names
  # the versions that it must take over from the root.
  directories: [/, /hack/alerts, /hack/kind, /hack/kstatus, /hack/release, /hack/tools]
  schedule: {interval: weekly}
  groups:
    kubernetes:
      patterns: [k8s.io/*, sigs.k8s.io/*]
    others:
      patterns: ["*"]
- package-ecosystem: github-actions
  directory: /
  schedule: {interval: weekly}
- package-ecosystem: docker
  directory: /
  schedule: {interval: weekly}
