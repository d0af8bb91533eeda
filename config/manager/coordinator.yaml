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

# docs/reference/configuration.md describes every field. Changes here, or to the ConfigMap in the cluster, take effect without a
# restart, except for the fields marked so there.
apiVersion: config.lease-coordinator.dev/v1alpha1
kind: CoordinatorConfiguration
# Take the place of the coordinator inside kube-apiserver, so that a strategy also applies to leases with the feature gate. Needs a restart:
# inTree: replace
# The Deployment's probes and Service use these ports.
health:
  bindAddress: :8081
metrics:
  bindAddress: :8443
strategies:
- "*"
# The strategy of every lease that has no setting of its own:
# strategy: OldestMinorVersion
# Strategies for certain leases, whatever their candidates ask for:
# leaseStrategies:
# - lease: default/my-controller
#   strategy: lease-coordinator.dev/NewestBinaryVersion
