// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//     http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.

package e2e

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

func TestStatus(t *testing.T) {
	t.Parallel()
	f := newField(t, clusterForPolicies(t))
	f.deployed("web")
	lease := f.heldLease("web", "web-r1-a"+aUUID)
	f.prints(0, "is adopted", "adopt", "-n", f.ns, "web", "--yes")
	f.prints(0, "Leases: 1 coordinated: 1 Led Strategies: 1 lease-coordinator.dev/Rollout Health: Healthy", "status")
	f.prints(0, "Coordinator Version: ", "version")
	f.prints(0, `"coordinatorVersion": "v`, "version", "-o=json")
	f.prints(0, "", "pause", "-n", f.ns, "web", "--yes")
	f.prints(0, "Paused: "+f.ns+"/web", "status")

	// The new Pod of an upgrade crashes.
	pod := framework.NewPod(f.ns, "lease-coordinator-new", "1.0.0")
	pod.Labels = map[string]string{"app.kubernetes.io/name": "lease-coordinator"}
	f.createAll(pod)
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{{
		Name: "main", RestartCount: 3, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}},
		LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 2}},
	}}}
	f.must(f.cluster.Client().Status().Update(f.ctx, pod))
	f.prints(0, "Pods: 0 of 1 ready Failing: "+f.ns+"/lease-coordinator-new: container main crashes with exit code 2", "status")
	if found := f.findingsAbout("Pod " + f.ns + "/" + pod.Name)["coordinator-pod-crashing"]; !strings.Contains(found.Remedy, "kubectl -n "+f.ns+" logs "+pod.Name) {
		t.Errorf("doctor finds %+v", found)
	}

	f.patch(lease, `{"spec": {"holderIdentity": ""}}`)
	f.eventually("the election to be overdue", func() bool { code, _ := f.node.Leasectl(f.ctx, "status"); return code == 4 })
	f.prints(4, "No leader: "+f.ns+"/web", "status", "--wait=1s")
	f.prints(4, `namespace "shpo" does not exist`, "status", "-n", "shpo")
	f.prints(3, `namespace "shpo" does not exist`, "undrain", "-n", "shpo", quietNode, "--yes")
	f.prints(0, "0 coordinated in namespace default", "status", "-n", "default")
	f.must(f.coordinator.Stop(f.ctx))
	f.prints(4, "Coordinator: none is active", "status", "-n", "default")
	f.prints(0, "Coordinator Version: none", "version")
}
