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

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestDoubtWithoutAcquireTime(t *testing.T) {
	for _, test := range []struct {
		name, lease string
		spec        coordinationv1.LeaseSpec
		want        bool
	}{
		{"it was acquired", "op", coordinationv1.LeaseSpec{AcquireTime: new(metav1.NowMicro())}, false},
		{"it was never acquired", "op", coordinationv1.LeaseSpec{}, true},
		{"a coordinator has appointed its holder", "op", coordinationv1.LeaseSpec{Strategy: new(coordinationv1.OldestEmulationVersion)}, false},
		{"the control plane's may have been appointed", cloudControllerManager, coordinationv1.LeaseSpec{}, false},
	} {
		lease := &coordinationv1.Lease{Name: test.lease, Spec: test.spec}
		if got := DoubtAbout(lease, &corev1.Pod{}, NoAcquireTime); (got != nil) != test.want {
			t.Errorf("%s: got %v", test.name, got)
		}
	}
}

func TestDoubtAboutAnInitContainer(t *testing.T) {
	created := time.Date(2026, 3, 2, 8, 0, 0, 0, time.UTC)
	second := func(n int) metav1.Time { return metav1.NewTime(created.Add(time.Duration(n) * time.Second)) }
	for _, test := range []struct {
		name string
		// The init container runs from second 10 to second 12.
		renewed     time.Duration
		mainStarted metav1.Time
		want        bool
	}{
		{"renewed while it ran", 11 * time.Second, second(13), true},
		{"renewed in its last second", 12900 * time.Millisecond, second(13), true},
		{"the main container started in that second", 12900 * time.Millisecond, second(12), false},
		{"the main container has restarted since it renewed", 13 * time.Second, second(60), false},
		{"renewed by an earlier Pod of that name", 9900 * time.Millisecond, second(13), false},
	} {
		lease := &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{RenewTime: new(metav1.NewMicroTime(created.Add(test.renewed)))}}
		pod := &corev1.Pod{Status: corev1.PodStatus{
			InitContainerStatuses: []corev1.ContainerStatus{{Name: "migrate", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{StartedAt: second(10), FinishedAt: second(12)}}}},
			ContainerStatuses:     []corev1.ContainerStatus{{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: test.mainStarted}}}},
		}}
		if got := DoubtAbout(lease, pod, LeftBehind); (got != nil) != test.want {
			t.Errorf("%s: got %v", test.name, got)
		}
	}
}

func TestLockIsNoElection(t *testing.T) {
	duration, renewed := new(int32(15)), new(metav1.NowMicro())
	for name, spec := range map[string]coordinationv1.LeaseSpec{
		"election":    {LeaseDurationSeconds: duration, RenewTime: renewed},
		"no duration": {RenewTime: renewed},
		"no renewal":  {LeaseDurationSeconds: duration},
		"neither":     {},
	} {
		lease := &coordinationv1.Lease{Name: "migration", Spec: spec}
		if doubt := DoubtAbout(lease, &corev1.Pod{Name: "web-a"}, NoElection); (doubt == nil) != (name == "election") {
			t.Errorf("%s: got %v", name, doubt)
		}
	}
}
