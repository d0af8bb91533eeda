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
  name: lease-coordinator-adopter
  namespace: lease-coordinator-system
  labels:
    # status and doctor find the Deployment by this label.
    lease-coordinator.dev/adopter: "true"
spec:
  # No election waits for it.
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: lease-coordinator-adopter
  strategy:
    # Otherwise an old Pod would hide a new one that fails, and go on with the old flags.
    type: Recreate
  template:
    metadata:
      labels:
        # Not the coordinator's name, by which its Service, monitors and disruption budget select Pods.
        app.kubernetes.io/name: lease-coordinator-adopter
    spec:
      serviceAccountName: lease-coordinator-adopter
      terminationGracePeriodSeconds: 5
      tolerations:
      - key: node-role.kubernetes.io/control-plane
        operator: Exists
        effect: NoSchedule
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: adopter
        image: lease-coordinator:latest
        # Add --namespaces, --exclude-namespaces or --control-plane here.
        args:
        - adopter
        ports:
        - name: probes
          containerPort: 8081
          protocol: TCP
        # Ready while its looks at the cluster succeed. Every request has a deadline, so a restart would mend nothing.
        readinessProbe:
          httpGet:
            path: /readyz
            port: probes
          periodSeconds: 5
          timeoutSeconds: 5
          failureThreshold: 3
        resources:
          requests:
            cpu: 10m
            memory: 64Mi
          limits:
            # A look may list all Pods of the cluster.
            memory: 512Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
