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
)

func TestFailure(t *testing.T) {
	now := time.Unix(10_000, 0)
	exited := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 2, Reason: "Error"}}
	waiting := func(reason string) corev1.ContainerState {
		return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
	}
	running := func(d time.Duration) corev1.ContainerState {
		return corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(now.Add(-d))}}
	}
	const crashes = "container c crashes with exit code 2 (Error, 3 restarts)"
	for name, test := range map[string]struct {
		status corev1.ContainerStatus
		want   string
	}{
		"backs off":               {corev1.ContainerStatus{State: waiting("CrashLoopBackOff"), LastTerminationState: exited, RestartCount: 3}, crashes},
		"between two runs":        {corev1.ContainerStatus{State: exited, LastTerminationState: exited, RestartCount: 3}, crashes},
		"just restarted again":    {corev1.ContainerStatus{State: running(time.Second), LastTerminationState: exited, RestartCount: 3}, crashes},
		"has no image":            {corev1.ContainerStatus{State: waiting("ImagePullBackOff")}, "container c cannot start (ImagePullBackOff)"},
		"is being created":        {corev1.ContainerStatus{State: waiting("ContainerCreating")}, ""},
		"restarted once":          {corev1.ContainerStatus{State: running(time.Second), LastTerminationState: exited, RestartCount: 1}, ""},
		"has recovered":           {corev1.ContainerStatus{State: running(time.Second), LastTerminationState: exited, RestartCount: 3, Ready: true}, ""},
		"crashed a long time ago": {corev1.ContainerStatus{State: running(time.Hour), LastTerminationState: exited, RestartCount: 3}, ""},
	} {
		test.status.Name = "c"
		pod := &corev1.Pod{Status: corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{test.status}}}
		if got := Failure(pod, now); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
		if pod.DeletionTimestamp = new(metav1.NewTime(now)); Failure(pod, now) != "" {
			t.Errorf("%s: a deleted Pod fails", name)
		}
	}
}
