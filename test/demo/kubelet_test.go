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

package main

import (
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/test/framework"
)

// A report of an exit is proof of death, so each must be that of a process that has ended, in the Pod that it ran in.
func TestStatusFollowsProcesses(t *testing.T) {
	var timeline framework.Timeline
	happens := func(kind framework.EventKind, pid int, lease, version string) {
		timeline.Events = append(timeline.Events, framework.Event{
			Time: time.Unix(int64(len(timeline.Events)+1), 0), Kind: kind,
			Process: framework.ProcessInfo{Kind: framework.SchedulerKind, Node: "n1", Lease: "kube-system/" + lease, Emulation: version, PID: pid},
		})
	}
	describe := func(s corev1.ContainerState) string {
		switch {
		case s.Running != nil:
			return fmt.Sprint("since ", s.Running.StartedAt.Unix())
		case s.Terminated != nil:
			return fmt.Sprint(s.Terminated.StartedAt.Unix(), " to ", s.Terminated.FinishedAt.Unix())
		}
		return "none"
	}
	expect := func(version string, want ...string) {
		t.Helper()
		s := statusOf("app:v"+version+".0", containersOn("n1", timeline)["kube-scheduler-n1"])[0]
		if got := []string{describe(s.State), describe(s.LastTerminationState)}; !slices.Equal(got, want) {
			t.Errorf("the state and the last state of %s are %q, want %q", version, got, want)
		}
	}

	happens(framework.ProcessStarted, 1, "kube-scheduler", "1.33")
	happens(framework.ProcessStarted, 2, "plain-kube-scheduler", "1.33")
	happens(framework.ProcessExited, 2, "plain-kube-scheduler", "1.33")
	expect("1.33", "since 1", "none")
	happens(framework.ProcessExited, 1, "kube-scheduler", "1.33")
	happens(framework.ProcessStarted, 3, "kube-scheduler", "1.33")
	expect("1.33", "since 5", "1 to 4")
	happens(framework.ProcessExited, 3, "kube-scheduler", "1.33")
	happens(framework.ProcessStarted, 4, "kube-scheduler", "1.34")
	expect("1.33", "5 to 6", "1 to 4")
	expect("1.34", "since 7", "none")
	happens(framework.ProcessExited, 4, "kube-scheduler", "1.34")
	happens(framework.ProcessStarted, 5, "kube-scheduler", "1.33")
	expect("1.33", "since 9", "none")
}
