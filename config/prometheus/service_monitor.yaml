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

apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: lease-coordinator
  namespace: lease-coordinator-system
  labels:
    app.kubernetes.io/name: lease-coordinator
spec:
  endpoints:
  - port: metrics
    path: /metrics
    scheme: https
    # The label namespace is the Lease's, not the Service's.
    honorLabels: true
    # The scraper's own token; bind ClusterRole lease-coordinator-metrics-reader to its service account.
    # OpenShift's user monitoring and Grafana Alloy refuse a monitor that names a file. Use pod-monitor/ there.
    bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
    tlsConfig:
      # The coordinator serves with a certificate that it makes itself at every start. What keeps others from
      # reading the metrics is the token, not the certificate.
      insecureSkipVerify: true
  selector:
    matchLabels:
      app.kubernetes.io/name: lease-coordinator
      app.kubernetes.io/component: metrics
