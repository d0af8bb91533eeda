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

package checks

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

// vacantBeside makes apps/job an adopted lease whose leader left half an hour ago. Its Pod web-1 is two hours old, and holds apps/job-v2,
// which is as old as given.
func vacantBeside(age time.Duration, changes ...podChange) func(*Facts) {
	leaderLeft := func(f *Facts) {
		f.Leases.List[0].Spec.HolderIdentity = new("web-0_x")
		f.Leases.List[0].Spec.RenewTime = new(metav1.NewMicroTime(now.Add(-time.Hour / 2)))
	}
	return all(adoptedWith(changes...), leaderLeft, otherLease("job-v2", "web-1_y", time.Second), leaseCreated(1, age))
}

func leaseCreated(index int, ago time.Duration) func(*Facts) {
	return func(f *Facts) { f.Leases.List[index].CreationTimestamp = metav1.NewTime(now.Add(-ago)) }
}

func TestMovedOnlyToALeaseOfALaterRelease(t *testing.T) {
	const day, lastRenewal = 24 * time.Hour, time.Hour / 2
	podCreated := func(ago time.Duration) podChange {
		return func(pods map[string]*corev1.Pod) { pods["web-1"].CreationTimestamp = metav1.NewTime(now.Add(-ago)) }
	}
	brokenSidecar := func(reason string) podChange {
		return func(pods map[string]*corev1.Pod) {
			status := &pods["web-1"].Status
			status.ContainerStatuses = append(status.ContainerStatuses,
				corev1.ContainerStatus{Name: "attacher", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}})
		}
	}
	restartedSidecar := func(pods map[string]*corev1.Pod) {
		status := &pods["web-1"].Status
		status.ContainerStatuses = append(status.ContainerStatuses,
			corev1.ContainerStatus{Name: "attacher", RestartCount: 3, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}})
	}
	healthySidecar := func(pods map[string]*corev1.Pod) {
		status := &pods["web-1"].Status
		status.ContainerStatuses = append(status.ContainerStatuses, corev1.ContainerStatus{Name: "proxy", State: status.ContainerStatuses[0].State})
	}
	retriedInit := func(pods map[string]*corev1.Pod) {
		pods["web-1"].Status.InitContainerStatuses = []corev1.ContainerStatus{
			{Name: "migrate", RestartCount: 3, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}},
		}
	}
	restarts := func(count int32, lastRun, thisRun time.Duration) podChange {
		return func(pods map[string]*corev1.Pod) {
			at := metav1.NewTime(now.Add(-thisRun))
			s := &pods["web-1"].Status.ContainerStatuses[0]
			s.RestartCount = count
			s.State.Running = &corev1.ContainerStateRunning{StartedAt: at}
			s.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1, StartedAt: metav1.NewTime(at.Add(-lastRun)), FinishedAt: at}
		}
	}
	const brief = 30 * time.Second
	for _, test := range []struct {
		name                string
		vacantAge, otherAge time.Duration
		pods                []podChange
		want                *Outcome
	}{
		{"the old Pods stopped first", day, lastRenewal - time.Minute, nil, leaseMoved},
		{"both Leases were in use during the rollout", day, lastRenewal + podinfo.LongestStart, nil, leaseMoved},
		{"both Leases were in use for longer", day, lastRenewal + podinfo.LongestStart + time.Second, nil, leaseVacant},
		{"the Pods were replaced again after the move", day, lastRenewal, []podChange{podCreated(10 * time.Minute)}, leaseMoved},
		{"the second release followed the first at once", lastRenewal + time.Minute, lastRenewal, []podChange{podCreated(lastRenewal)}, leaseMoved},
		{"the only container has restarted", day, lastRenewal, []podChange{restarts(3, brief, brief)}, leaseMoved},
		{"an init container was retried", day, lastRenewal, []podChange{retriedInit}, leaseMoved},
		{"one of two containers has restarted once", day, lastRenewal, []podChange{healthySidecar, restarts(1, brief, brief)}, leaseMoved},
		{"one of two containers restarts rarely", day, lastRenewal, []podChange{healthySidecar, restarts(3, time.Hour, brief)}, leaseMoved},
		{"one of two containers has recovered", day, lastRenewal, []podChange{healthySidecar, restarts(3, brief, time.Minute)}, leaseMoved},
		{"one of two containers crashes slowly", day, lastRenewal, []podChange{healthySidecar, restarts(4, 4*brief, 3*brief)}, leaseVacant},
		{"one of two containers keeps crashing", day, lastRenewal, []podChange{healthySidecar, restarts(3, brief, brief)}, leaseVacant},
		{"the Pods have always had two elections", day, day, nil, leaseVacant},
		{"two elections began just before a rollout", lastRenewal + time.Minute, lastRenewal + 50*time.Second, []podChange{podCreated(lastRenewal)}, leaseVacant},
		{"two elections began in this Pod", lastRenewal + time.Minute, lastRenewal + 50*time.Second, nil, leaseVacant},
		{"a release adds an election, and crashes in the first", day, lastRenewal, []podChange{brokenSidecar("CrashLoopBackOff")}, leaseVacant},
		{"a release adds an election, and the first runs between crashes", day, lastRenewal, []podChange{restartedSidecar}, leaseVacant},
		{"a release adds an election, and lacks an image", day, lastRenewal, []podChange{brokenSidecar("ImagePullBackOff")}, leaseVacant},
	} {
		t.Run(test.name, func(t *testing.T) {
			facts := healthy()
			all(vacantBeside(test.otherAge, test.pods...), leaseCreated(0, test.vacantAge))(facts)
			found := slices.DeleteFunc(Examine(facts), func(f Finding) bool { return f.Check != "leaders" })
			if len(found) != 1 || found[0].Outcome != test.want.ID {
				t.Errorf("found %+v, want %s", found, test.want.ID)
			}
		})
	}
}

func TestOnlyTheNamedContainerHidesAMove(t *testing.T) {
	crashingSidecar := func(pods map[string]*corev1.Pod) {
		pod := pods["web-1"]
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: "sidecar"})
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses,
			corev1.ContainerStatus{Name: "sidecar", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}})
	}
	for container, want := range map[string]*Outcome{"main": leaseMoved, "sidecar": leaseVacant} {
		facts := healthy()
		all(vacantBeside(time.Hour/2, crashingSidecar), leaseCreated(0, 24*time.Hour),
			onLease(v1alpha1.AdoptContainerAnnotation, container), onLease(v1alpha1.SelectorContainerAnnotation, container))(facts)
		if got := problemsOf(facts, "leaders"); !slices.Equal(got, []string{string(want.Severity) + " " + want.ID}) {
			t.Errorf("%s: found %q, want %s", container, got, want.ID)
		}
	}
}
