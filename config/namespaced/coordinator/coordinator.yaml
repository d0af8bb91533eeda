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
# The in-tree coordinator works for the whole cluster, so this one cannot take its place.
inTree: yield
# The Deployment's probes use this port.
health:
  bindAddress: :8081
# Authenticating readers of metrics requires TokenReviews, which only a ClusterRole can allow. So metrics are not served
# to the network: plain HTTP would show them, and /debug/leases, to every Pod that no NetworkPolicy keeps out, and not
# every network plugin enforces these. On loopback, whoever may use kubectl port-forward can read them. ../metrics
# serves them as config/default does, once an administrator has allowed the reviews.
metrics:
  bindAddress: 127.0.0.1:8443
  secure: false
strategies:
- "*"
