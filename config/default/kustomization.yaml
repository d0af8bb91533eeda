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

apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../crd
- ../manager
- ../policy/candidates
- ../rbac
components:
- ../critical
# Adopted leases, fast failover and cordons, for which the coordinator reads Pods and nodes:
# - ../pods
# With ../pods, adopts every controller that uses plain leader election, now and later:
# - ../adopt
# With ../pods, moves the control plane's leaders off a node whose kube-apiserver announces its stop:
# - ../apiserver-shutdown
# With ../pods, moves them off a node that Cluster API or kOps is about to remove:
# - ../guard
# Restricts the coordinator's network access. Check your API server's port first:
# - ../network-policy
# Reserves seats in kube-apiserver for elections:
# - ../flow-control
# For clusters with the Prometheus operator, one of:
# - ../prometheus
# - ../prometheus/pod-monitor
labels:
- pairs:
    app.kubernetes.io/name: lease-coordinator
    app.kubernetes.io/part-of: lease-coordinator
    app.kubernetes.io/managed-by: kustomize
