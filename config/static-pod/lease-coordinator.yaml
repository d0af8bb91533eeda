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

# For /etc/kubernetes/manifests of every control-plane host; docs/tasks/feature-gates.md says how.
apiVersion: v1
kind: Pod
metadata:
  name: lease-coordinator
  namespace: kube-system
  labels:
    app.kubernetes.io/name: lease-coordinator
    component: lease-coordinator
    tier: control-plane
spec:
  hostNetwork: true
  # The kubelet goes by the number, which no admission controller fills in for a static Pod.
  priority: 2000001000
  priorityClassName: system-node-critical
  securityContext:
    runAsNonRoot: true
    # The owner of the kubeconfig. The kubelet runs a static Pod without asking admission.
    runAsUser: 65532
    runAsGroup: 65532
    seccompProfile:
      type: RuntimeDefault
  terminationGracePeriodSeconds: 10
  containers:
  - name: coordinator
    image: lease-coordinator:latest
    imagePullPolicy: IfNotPresent
    args:
    - --kubeconfig=/etc/kubernetes/lease-coordinator.conf
    # Takes the in-tree coordinator's place: its own lock is used, so exactly one of them is ever active, and
    # kube-apiserver's takes over when all of ours are gone.
    - --in-tree=replace
    # Moves leaders off a cordoned node, and replaces a leader that has exited without waiting for its lease to expire.
    - --watch-pods
    # If this node is lost along with the leaders on it, another coordinator is active before their leases expire.
    - --leader-elect-lease-duration=6s
    - --leader-elect-renew-deadline=4s
    - --leader-elect-retry-period=500ms
    # Loopback and free ports: this Pod shares the host's network.
    - --health-probe-bind-address=127.0.0.1:10271
    - --metrics-bind-address=127.0.0.1:10272
    # Patient, since a restart does not help on a slow node.
    startupProbe:
      httpGet:
        host: 127.0.0.1
        path: /healthz/ping
        port: 10271
      periodSeconds: 2
      timeoutSeconds: 15
      failureThreshold: 150
    livenessProbe:
      httpGet:
        host: 127.0.0.1
        path: /healthz
        port: 10271
      periodSeconds: 5
      timeoutSeconds: 15
      failureThreshold: 4
    readinessProbe:
      httpGet:
        host: 127.0.0.1
        path: /readyz
        port: 10271
      periodSeconds: 10
      timeoutSeconds: 15
    resources:
      requests:
        cpu: 10m
        memory: 64Mi
      limits:
        # As in config/manager/deployment.yaml.
        memory: 512Mi
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities:
        drop:
        - ALL
    volumeMounts:
    - name: kubeconfig
      mountPath: /etc/kubernetes/lease-coordinator.conf
      readOnly: true
  volumes:
  - name: kubeconfig
    hostPath:
      path: /etc/kubernetes/lease-coordinator.conf
      type: File
