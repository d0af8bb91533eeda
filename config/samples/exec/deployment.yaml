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
    matchLabels:
      app.kubernetes.io/name: example-exec
  template:
    metadata:
      labels:
        app.kubernetes.io/name: example-exec
        # With the annotation and the variables below, a crashed leader is replaced as soon as the kubelet reports its exit.
        lease-coordinator.dev/candidate: "true"
      annotations:
        lease-coordinator.dev/container: work
    spec:
      serviceAccountName: example-exec
      securityContext:
        runAsNonRoot: true
        # Only because the image of "work" would run as root. Remove both lines on OpenShift, which assigns a user, or if your
        # image has a numeric USER.
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      initContainers:
      # Not needed if your own image has the program: COPY --from=.../lease-candidate /candidate /usr/local/bin/
      - name: install
        image: lease-candidate
        args: ["install", "/program/candidate"]
        volumeMounts:
        - name: program
          mountPath: /program
        securityContext: &restricted
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: ["ALL"]
      containers:
      - name: work
        image: busybox:1.37 # yours
        command: ["/program/candidate", "exec", "--election=example-exec", "--release=$(RELEASE)", "--http=:4040", "--", "sh", "/scripts/work.sh"]
        env: # Says who leads and where, and lets the LeaseCandidate go with its Pod.
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
        - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: CONTAINER_NAME, value: work}
        - {name: RELEASE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['pod-template-hash']"}}}
        # A standby is ready once the script of its release has worked on a leader, so a broken release stops its rollout.
        livenessProbe: {httpGet: {path: /healthz, port: 4040}, periodSeconds: 5, timeoutSeconds: 5}
        readinessProbe: {httpGet: {path: /readyz, port: 4040}, periodSeconds: 5, timeoutSeconds: 5}
        volumeMounts:
        - name: program
          mountPath: /program
        - name: scripts
          mountPath: /scripts
        resources:
          requests:
            cpu: 10m
            memory: 32Mi
        securityContext: *restricted
      volumes:
      - name: program
        emptyDir: {}
      - name: scripts
        configMap:
          name: example-exec-script
