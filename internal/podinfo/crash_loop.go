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
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

const (
	// steadyRun is the least time for which a restarted container must run to show that its crash loop is over.
	steadyRun = time.Minute
	// backOffReset is how long a container must run before the kubelet forgets its earlier crashes.
	backOffReset = 10 * time.Minute
	// BriefRun is shorter than a leader takes to start and be revoked.
	BriefRun = 10 * time.Second
)

// CrashLoop is what a container's status says about repeated exits. The zero value means that there are none.
type CrashLoop struct {
	// Exit is the last one; nil if the kubelet has reported none.
	Exit *corev1.ContainerStateTerminated
	// IsTight is set if the container has restarted repeatedly, and its last run was brief.
	IsTight bool
	exists  bool
	// endsAt is when the present run will have been steady; zero if the container does not run.
	endsAt time.Time
}

// CrashLoopOf returns the crash loop of a container.
func CrashLoopOf(s corev1.ContainerStatus) CrashLoop {
	loop := CrashLoop{Exit: cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated)}
	var lastRun time.Duration
	if loop.Exit != nil && !loop.Exit.StartedAt.IsZero() {
		lastRun = loop.Exit.FinishedAt.Sub(loop.Exit.StartedAt.Time)
	}
	isBackingOff := s.State.Waiting != nil && s.State.Waiting.Reason == "CrashLoopBackOff"
	hasFailedAgain := s.RestartCount > 0 && s.State.Terminated != nil && s.State.Terminated.ExitCode != 0
	keepsRestarting := s.RestartCount > 1 && lastRun < backOffReset
	loop.exists = isBackingOff || hasFailedAgain || keepsRestarting
	loop.IsTight = keepsRestarting && loop.Exit != nil && loop.Exit.FinishedAt.Sub(loop.Exit.StartedAt.Time) < BriefRun
	if run := s.State.Running; run != nil && !run.StartedAt.IsZero() {
		loop.endsAt = run.StartedAt.Add(max(steadyRun, 2*lastRun))
	}
	return loop
}

// LastsAt reports whether the container is in its crash loop at that time.
func (l CrashLoop) LastsAt(now time.Time) bool {
	return l.exists && (l.endsAt.IsZero() || now.Before(l.endsAt))
}

// IsCrashLooping reports whether one of the Pod's containers is in a crash loop that leaves it no time to work: it is down, or its runs
// are brief.
func IsCrashLooping(pod *corev1.Pod, now time.Time) bool {
	loops := func(s corev1.ContainerStatus) bool {
		loop := CrashLoopOf(s)
		return loop.LastsAt(now) && (loop.IsTight || s.State.Running == nil)
	}
	return slices.ContainsFunc(pod.Status.ContainerStatuses, loops) ||
		slices.ContainsFunc(pod.Status.InitContainerStatuses, func(s corev1.ContainerStatus) bool { return !HasCompleted(s) && loops(s) })
}
