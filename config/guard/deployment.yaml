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

# Not a DaemonSet, since drains skip those Pods.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: lease-coordinator-guard
  # The coordinator ignores guards in any other namespace, where a tenant could create one.
  namespace: kube-system
spec:
  # The number of control-plane nodes, without a machine that an upgrade adds for a while.
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: lease-coordinator-guard
  strategy:
    rollingUpdate:
      # No node is free for a further Pod.
      maxSurge: 0
      # Otherwise a rollout would wait for a cordoned node.
      maxUnavailable: 100%
  template:
    metadata:
      labels:
        # Not the coordinator's name, by which its Service, monitors and disruption budget select Pods.
        app.kubernetes.io/name: lease-coordinator-guard
        lease-coordinator.dev/guard: "true"
    spec:
      # There is no priority class: `kops validate cluster` fails while a critical Pod is pending.
      automountServiceAccountToken: false
      enableServiceLinks: false
      # A leader is moved only if it can step down in this time. It is 5 s more than the sleep: kOps waits that long after a drain.
      terminationGracePeriodSeconds: 20
      # Empty, so that an overlay's JSON patch can add to it.
      nodeSelector: {}
      # Never tolerate a cordon: the replacement of an evicted guard would return to its node, and Cluster API's drain would never end.
      tolerations:
      - key: node-role.kubernetes.io/control-plane
        operator: Exists
        effect: NoSchedule
      affinity:
        # The label is empty with kubeadm and kOps, and "true" with RKE2.
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: node-role.kubernetes.io/control-plane
                operator: Exists
        # Required, so that the replacement of an evicted guard waits for the next machine instead of joining another guard.
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                lease-coordinator.dev/guard: "true"
      securityContext:
        runAsNonRoot: true
        runAsUser: 65535
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: guard
        # It does nothing, and exits on SIGTERM.
        image: registry.k8s.io/pause:3.10
        lifecycle:
          preStop:
            # Long enough for a hand-off, and over before Cluster API looks at its drain again, after 20 s.
            sleep:
              seconds: 15
        resources:
          requests:
            cpu: 1m
            memory: 16Mi
          limits:
            memory: 32Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
