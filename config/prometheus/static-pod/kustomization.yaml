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

# The alerts and a PodMonitor for the static Pods, whose manifest must have --metrics-bind-address=:10272. It needs the Prometheus
# operator's CRDs, and config/static-pod/rbac.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: kube-system
components:
- ../pod-monitor
patches:
# The static Pod declares no port.
- target:
    kind: PodMonitor
  patch: |-
    - op: remove
      path: /spec/podMetricsEndpoints/0/port
    - op: add
      path: /spec/podMetricsEndpoints/0/relabelings
      value:
      - sourceLabels: [__meta_kubernetes_pod_ip]
        regex: ([^:]+)
        targetLabel: __address__
        replacement: $1:10272
      - sourceLabels: [__meta_kubernetes_pod_ip]
        regex: (.*:.*)
        targetLabel: __address__
        replacement: "[$1]:10272"
# A Deployment may have a binding of its own.
- target:
    kind: ClusterRoleBinding
  options:
    allowNameChange: true
  patch: |-
    - op: replace
      path: /metadata/name
      value: lease-coordinator-static-pod-metrics-reader
