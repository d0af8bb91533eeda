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

package podinfo

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// renewalAt is a renewal by a holder in Pod web that states that container.
func renewalAt(seconds int64, container string) protocol.Lease {
	return protocol.Lease{Exists: true, Holder: "a", Token: "1", Acquired: 1, Renewed: protocol.Stamp(seconds*1e6 + 500), HolderPod: protocol.Pod{Name: "web", UID: "uid", Container: container}.Of("a")}
}

// podWith is Pod web, whose container main has that status.
func podWith(status corev1.ContainerStatus) *corev1.Pod {
	status.Name = "main"
	return &corev1.Pod{
		UID: "uid", Labels: map[string]string{v1alpha1.CandidateLabel: "true"},
		Spec:   corev1.PodSpec{Containers: []corev1.Container{{Name: "main"}}},
		Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{status}},
	}
}

func TestHolderContainer(t *testing.T) {
	type edits = []func(*corev1.Pod)
	statesMain := []corev1.EnvVar{{Name: protocol.ContainerVariable, Value: "main"}}
	second := func(p *corev1.Pod) {
		p.Spec.Containers = append(p.Spec.Containers, corev1.Container{Name: "reports"})
		p.Status.ContainerStatuses = append(p.Status.ContainerStatuses, corev1.ContainerStatus{Name: "reports"})
	}
	sidecar := func(p *corev1.Pod) {
		p.Spec.InitContainers = []corev1.Container{{Name: "proxy", RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}}
	}
	setup := func(p *corev1.Pod) { p.Spec.InitContainers = []corev1.Container{{Name: "setup", Env: statesMain}} }
	debugged := func(p *corev1.Pod) {
		p.Spec.EphemeralContainers = []corev1.EphemeralContainer{{Name: "debug"}}
	}
	annotated := func(name string) func(*corev1.Pod) {
		return func(p *corev1.Pod) { p.Annotations = map[string]string{v1alpha1.ContainerAnnotation: name} }
	}
	variableIn := func(i int) func(*corev1.Pod) { return func(p *corev1.Pod) { p.Spec.Containers[i].Env = statesMain } }
	for _, tt := range []struct {
		name, stated string
		edits        edits
		want         protocol.NoProof
	}{
		{"the only container", "", nil, ""},
		{"the only container, stated", "main", nil, ""},
		{"the only container, and an unrelated variable", "backups", nil, ""},
		{"the only container, and a variable that is no name", "My Blobs", nil, ""},
		{"the only container after an init container", "", edits{setup}, ""},
		{"an init container with copied variables", "main", edits{setup}, ""},
		{"stated and annotated", "main", edits{second, annotated("main"), variableIn(0)}, ""},
		{"stated and annotated beside a sidecar", "main", edits{sidecar, annotated("main")}, ""},
		{"stated beside a debug container", "main", edits{debugged}, ""},
		{"annotated, but not stated", "", edits{second, annotated("main")}, ContainerAmbiguous},
		{"annotated, and an unrelated variable", "backups", edits{second, annotated("main")}, ContainerAmbiguous},
		{"two containers state the same name", "main", edits{second, annotated("main"), variableIn(0), variableIn(1)}, ContainerAmbiguous},
		{"not stated beside a sidecar", "", edits{sidecar, annotated("main")}, ContainerAmbiguous},
		{"not stated beside a debug container", "", edits{debugged}, ContainerAmbiguous},
		{"stated, but not annotated", "main", edits{second}, ContainerNotAnnotated},
		{"another container is annotated", "reports", edits{second, annotated("main")}, ContainerNotAnnotated},
		{"in an init container", "setup", edits{setup}, ContainerNotReported},
		{"in a sidecar", "proxy", edits{sidecar, annotated("proxy")}, ContainerNotReported},
		{"in a debug container", "debug", edits{debugged}, ContainerNotReported},
		{"without the label", "", edits{func(p *corev1.Pod) { p.Labels = nil }}, PodNotLabelled},
		{"another Pod of that name", "", edits{func(p *corev1.Pod) { p.UID = "other" }}, PodUIDDiffers},
		{"with hostPID", "", edits{func(p *corev1.Pod) { p.Spec.HostPID = true }}, ProcessesShared},
		{"with shared processes", "", edits{func(p *corev1.Pod) { p.Spec.ShareProcessNamespace = new(true) }}, ProcessesShared},
	} {
		t.Run(tt.name, func(t *testing.T) {
			pod := podWith(corev1.ContainerStatus{})
			for _, edit := range tt.edits {
				edit(pod)
			}
			var want *corev1.ContainerStatus
			if tt.want == "" {
				want = &pod.Status.ContainerStatuses[0]
			}
			if status, got := HolderContainer(renewalAt(10, tt.stated), pod); got != tt.want || status != want {
				t.Errorf("got %v and %q, want %v and %q", status, got, want, tt.want)
			}
		})
	}
}

func running(id string, last corev1.ContainerState) corev1.ContainerStatus {
	return corev1.ContainerStatus{ContainerID: id, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}, LastTerminationState: last}
}

func exitOf(id string, started, finished int64, code int32, reason string) corev1.ContainerState {
	return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
		ContainerID: id, ExitCode: code, Reason: reason, StartedAt: metav1.NewTime(time.Unix(started, 0)), FinishedAt: metav1.NewTime(time.Unix(finished, 0)),
	}}
}

func TestOnlyObservedExitsAreProof(t *testing.T) {
	for _, tt := range []struct {
		name, id string
		code     int32
		reason   string
		proof    bool
	}{
		{"success", "c1", 0, "Completed", true},
		{"a failure", "c1", 1, "Error", true},
		{"the highest ordinary code", "c1", 254, "Error", true},
		{"out of memory", "c1", 137, "OOMKilled", true},
		{"CRI-O cannot ask its runtime, or containerd cannot clean up after a shim", "c1", 255, "Error", false},
		{"the same, after a child ran out of memory", "c1", 255, "OOMKilled", false},
		{"CRI-O has no exit code", "c1", -1, "Error", false},
		{"containerd finds no task after its restart", "c1", 255, "Unknown", false},
		{"Docker has no time of exit", "c1", 128, "ContainerCannotRun", false},
		{"the kubelet cannot find the container", "", 137, "ContainerStatusUnknown", false},
		{"the kubelet restarts all containers", "", 137, "RestartingAllContainers", false},
		{"the kubelet assumes success", "", 0, "Completed", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			exit := exitOf(tt.id, 5, 12, tt.code, tt.reason)
			for _, report := range []corev1.ContainerStatus{{State: exit}, running("c2", exit)} {
				var w Witness
				w.See(renewalAt(10, ""), podWith(running("c1", corev1.ContainerState{})))
				if got := w.See(renewalAt(12, ""), podWith(report)) == protocol.Proven; got != tt.proof {
					t.Errorf("proof by %v: %t", &report, got)
				}
			}
		})
	}
}

// After a made-up exit the holder runs on, and the kubelet starts other containers beside it. Their exits are real.
func TestExitsBesideALostContainer(t *testing.T) {
	madeUp, second, third := exitOf("c1", 5, 12, 255, "Error"), exitOf("c2", 14, 18, 1, "Error"), exitOf("c3", 20, 24, 1, "Error")
	reports := []corev1.ContainerStatus{
		running("c1", corev1.ContainerState{}), {State: madeUp}, running("c2", madeUp), running("c2", madeUp),
		{State: second, LastTerminationState: madeUp}, running("c3", second), running("c3", second), {State: third, LastTerminationState: second},
	}
	var fromTheStart, fromSecondContainer Witness
	for i, report := range reports {
		renewal := renewalAt(int64(10+2*i), "")
		// One that has not seen the lost container run needs a missed renewal, and the holder misses none.
		if fromTheStart.See(renewal, podWith(report)) != protocol.Unproven || i >= 2 && fromSecondContainer.See(renewal, podWith(report)) == protocol.Proven {
			t.Errorf("report %d is taken for proof", i)
		}
	}
}

// The holder renews at 50 s, while a late watch still shows a container that ran until 60 s.
func TestRestartWithAClockThatWasSetBack(t *testing.T) {
	for restartedAt, want := range map[int64]bool{45: false, 50: false, 55: true, 60: true} {
		var w Witness
		renewal := renewalAt(50, "")
		w.See(renewal, podWith(running("1", corev1.ContainerState{})))
		restarted := running("2", exitOf("1", 10, 60, 1, "Error"))
		restarted.State.Running.StartedAt = metav1.Unix(restartedAt, 0)
		if got := w.See(renewal, podWith(restarted)) == protocol.Proven; got != want {
			t.Errorf("the next container started at %d s: proven dead %t, want %t", restartedAt, got, want)
		}
	}
}

func TestExitAfterAReboot(t *testing.T) {
	var w Witness
	reboot := exitOf("c1", 1, 5, 255, "Unknown")
	w.See(renewalAt(10, ""), podWith(running("c2", reboot)))
	if got := w.See(renewalAt(12, ""), podWith(running("c3", exitOf("c2", 6, 13, 1, "Error")))); got != protocol.ProvenIfSilent {
		t.Errorf("got %v, want a proof that needs a missed renewal", got)
	}
}

// containerd takes startedAt after it has started the process, which may lead by then.
func TestHolderThatLeadsBeforeItsStartedAt(t *testing.T) {
	for started, want := range map[int64]protocol.Proof{11: protocol.Proven, 13: protocol.Unproven} {
		var w Witness
		w.See(renewalAt(10, ""), podWith(running("c1", corev1.ContainerState{})))
		if got := w.See(renewalAt(20, ""), podWith(corev1.ContainerStatus{State: exitOf("c1", started, 21, 1, "Error")})); got != want {
			t.Errorf("started at %d s: got %v, want %v", started, got, want)
		}
	}
}
