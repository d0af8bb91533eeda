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

# Keeps users from leading, with the coordinator's help, by a Lease that they may not write themselves.
# docs/concepts/trust-model.md says what this covers and what it does not.
#
# This is a separate kustomization, not a component: it patches nothing, is just as useful with the in-tree coordinator,
# and is installed by a cluster administrator, even where the coordinator is restricted to namespaces.
#
#   kubectl apply -k config/policy
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- candidates
- leases
