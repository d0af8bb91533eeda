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
  name: example-watch
spec:
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: example-watch
  template:
    metadata:
      labels:
        app.kubernetes.io/name: example-watch
    spec:
      serviceAccountName: example-watch
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      initContainers:
      - name: candidate
        image: lease-candidate
        # Makes it a sidecar, which is told to end after all other containers have ended.
        restartPolicy: Always
        args: ["sidecar", "--election=example-watch", "--watch", "--http=:4040", "--service=example-watch:8080"]
        env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
        - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: POD_IPS, valueFrom: {fieldRef: {fieldPath: status.podIPs}}}
        # Stops the rollout of a release that cannot read the Lease, or route traffic.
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
      - name: controller
        image: registry.example.com/controller:v1 # Yours. It elects on the Lease example-watch, and listens on port 8080.
        args: ["--leader-elect"]
        resources:
          requests:
            cpu: 10m
            memory: 32Mi
        securityContext: *restricted
