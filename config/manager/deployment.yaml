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

apiVersion: apps/v1
kind: Deployment
metadata:
  name: lease-coordinator
  namespace: lease-coordinator-system
spec:
  # One decides and the other observes. Since the standby has watched all leases, it can take over without waiting for
  # every claim to expire again.
  replicas: 2
  # A new replica sees a few renewals before an old one goes. Proof of death may need to know how often a leader renews.
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: lease-coordinator
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: lease-coordinator
      annotations:
        kubectl.kubernetes.io/default-container: coordinator
    spec:
      serviceAccountName: lease-coordinator
      # The lock is released on exit; nothing else has to finish.
      terminationGracePeriodSeconds: 10
      # In different zones, if there are several.
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: lease-coordinator
      affinity:
        # Preferred, not required, so that both run even if there is only one node.
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: lease-coordinator
        # On control-plane nodes, beside the components that it coordinates, if that is allowed.
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 50
            preference:
              matchExpressions:
              - key: node-role.kubernetes.io/control-plane
                operator: Exists
      tolerations:
      - key: node-role.kubernetes.io/control-plane
        operator: Exists
        effect: NoSchedule
      # No user or group: the image names its own, and OpenShift admits only those that it assigns.
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: coordinator
        # A placeholder. A release's install.yaml names the published image; an overlay or `make deploy IMG=...` sets your own.
        image: lease-coordinator:latest
        # Flags take precedence over the file, so a setting that is a flag here cannot be changed there.
        args:
        - --config=/etc/lease-coordinator/config.yaml
        env:
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              # The default. Left out of an atomic field, it would look like drift to GitOps tools.
              apiVersion: v1
              fieldPath: metadata.namespace
        ports:
        - name: metrics
          containerPort: 8443
          protocol: TCP
        - name: probes
          containerPort: 8081
          protocol: TCP
        # The probes are about this process, not about leadership: a standby is alive and ready. They are patient, since a
        # restart does not help on a slow node, and a replica that hangs loses its lock without one.
        startupProbe:
          httpGet:
            path: /healthz/ping
            port: probes
          periodSeconds: 2
          timeoutSeconds: 15
          failureThreshold: 150
        livenessProbe:
          httpGet:
            path: /healthz
            port: probes
          periodSeconds: 20
          timeoutSeconds: 15
          failureThreshold: 5
        readinessProbe:
          httpGet:
            path: /readyz
            port: probes
          initialDelaySeconds: 2
          periodSeconds: 10
          timeoutSeconds: 15
        resources:
          requests:
            cpu: 10m
            memory: 64Mi
          limits:
            # There is no CPU limit, since throttling during an election costs more than it saves. The memory limit is
            # twice the target for 10,000 leases: after a reconnect, a complete list is held in addition to the cache.
            memory: 512Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
        volumeMounts:
        - name: config
          # Mount the folder. A file mounted by subPath would never change.
          mountPath: /etc/lease-coordinator
          readOnly: true
      volumes:
      - name: config
        configMap:
          name: lease-coordinator
