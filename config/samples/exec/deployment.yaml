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
  name: example-exec
spec:
  replicas: 3
  selector:
    matchLabels: {app.kubernetes.io/name: example-exec}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: example-exec
        # This label and the annotation are for fast failover.
        lease-coordinator.dev/candidate: "true"
      annotations: {lease-coordinator.dev/container: work}
    spec:
      serviceAccountName: example-exec
      securityContext:
        runAsNonRoot: true
        # Remove these two lines on OpenShift, which assigns a user, or if your image has a numeric USER.
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      volumes: [{name: program, emptyDir: {}}]
      initContainers:
      # Your own image can COPY /candidate from this image instead.
      - name: install
        image: lease-candidate
        args: [install, /program/candidate]
        volumeMounts: [{name: program, mountPath: /program}]
        resources:
          requests: {cpu: 10m, memory: 32Mi}
          limits: {cpu: 200m, memory: 128Mi}
        securityContext: &restricted
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
      containers:
      - name: work
        image: traefik/whoami:v1.11 # Your image, and after "--" your command.
        command: [/program/candidate, exec, --election=example-exec, "--release=$(RELEASE)", "--http=:4040", --startup-limit=30s,
          "--liveness-check=http://$(POD_IP):8080/healthz", "--readiness-check=tcp://$(POD_IP):8080", --, /whoami, --port=8080]
        livenessProbe: {httpGet: {path: /healthz, port: 4040}, periodSeconds: 5, timeoutSeconds: 5}
        # A standby must become unready as soon as its release has failed.
        readinessProbe: {httpGet: {path: /readyz, port: 4040}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 1}
        env:
        - {name: RELEASE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['pod-template-hash']"}}}
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
        - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: CONTAINER_NAME, value: work}
        volumeMounts: [{name: program, mountPath: /program}]
        resources:
          requests: {cpu: 10m, memory: 32Mi}
        securityContext: *restricted
