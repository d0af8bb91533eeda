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

# Two shards, for a cluster with more leases than one coordinator can follow: each coordinates its part of the namespaces, and has a lock,
# an active coordinator and a standby of its own. For more of them, make a folder for each, and change the number in all of these files.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../crd
- ../../rbac
- ../../policy/candidates
- 1-of-2
- 2-of-2
patches:
- target:
    kind: Role
    name: lease-coordinator-lock
  patch: |-
    - op: replace
      path: /rules/0/resourceNames
      value:
      - lease-coordinator-1-of-2
      - lease-coordinator-2-of-2
