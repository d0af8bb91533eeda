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
  name: example-sidecar
spec:
  replicas: 3
  # A program that exits at its start can be ready for a moment. That must not count, or a broken release replaces the working Pods.
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: example-sidecar
  template:
    metadata:
      labels:
        app.kubernetes.io/name: example-sidecar
        # No label for fast failover: the sidecar's exit does not prove that the work has stopped.
    spec:
      serviceAccountName: example-sidecar
      securityContext:
        runAsNonRoot: true
        # Only because the image of "work" would run as root. Remove both lines on OpenShift, which assigns a user, or if your
        # image has a numeric USER.
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      initContainers:
      - name: candidate
        image: lease-candidate
        # Makes it a sidecar, which is told to end after all other containers have ended: the lease moves when the work has stopped.
        restartPolicy: Always
        args: ["sidecar", "--election=example-sidecar", "--lead-on-request", "--http=:4040", "--service=example-sidecar:8080"]
        env: # Says who leads and where, and lets the LeaseCandidate go with its Pod.
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
        - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: POD_IPS, valueFrom: {fieldRef: {fieldPath: status.podIPs}}}
        - {name: CONTAINER_NAME, value: candidate}
        # Stops the rollout of a release that cannot lead. Other Pods can read this port, but cannot lead or resign through it.
        readinessProbe: {httpGet: {path: /readyz, port: 4040}, periodSeconds: 5, timeoutSeconds: 5}
        resources:
          requests:
            cpu: 10m
            memory: 32Mi
          limits:
            memory: 64Mi
        securityContext: &restricted
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: ["ALL"]
      containers:
      - name: work
        image: python:3.13-alpine # yours
        command: ["python3", "/scripts/lead.py"]
        env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        # No probe asks who leads: a standby is as ready as the leader, or else no rolling update would end.
        volumeMounts:
        - name: scripts
          mountPath: /scripts
        resources:
          requests:
            cpu: 10m
            memory: 32Mi
        securityContext: *restricted
      volumes:
      - name: scripts
        configMap:
          name: example-sidecar-script
