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

package kubelet

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Exit is how a container has ended.
type Exit struct {
	Code   int32
	Reason string
}

// The ordinary exits.
var (
	Completed = Exit{0, "Completed"}
	Failed    = Exit{1, "Error"}
	Killed    = Exit{137, "Error"}
	OOMKilled = Exit{137, "OOMKilled"}
)

// Runtime is a container runtime. They differ in what they know after a reboot.
type Runtime uint8

// The values of Runtime.
const (
	Containerd Runtime = iota
	// CRIO wipes its containers.
	CRIO
)

// markLost changes the status of a container that ran until a reboot.
func (r Runtime) markLost(s *corev1.ContainerStatus, now time.Time) {
	if MarkExited(s, Exit{255, "Unknown"}, now); r == CRIO {
		s.State.Terminated = &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "ContainerStatusUnknown"}
		markWaiting(s, "ContainerCreating")
	}
}

// stamp rounds down to seconds, as the API does.
func stamp(t time.Time) metav1.Time { return metav1.NewTime(t.Truncate(time.Second)) }

// pending returns a copy of the Pod before any container has started.
func pending(object *corev1.Pod) *corev1.Pod {
	pod := object.DeepCopy()
	pod.Status = corev1.PodStatus{Phase: corev1.PodPending}
	waiting := func(c corev1.Container) corev1.ContainerStatus {
		return corev1.ContainerStatus{Name: c.Name, Image: c.Image, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}}}
	}
	for _, c := range pod.Spec.Containers {
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, waiting(c))
	}
	for _, c := range pod.Spec.InitContainers {
		pod.Status.InitContainerStatuses = append(pod.Status.InitContainerStatuses, waiting(c))
	}
	return pod
}

// statuses yields those of all containers.
func statuses(pod *corev1.Pod) iter.Seq[*corev1.ContainerStatus] {
	return func(yield func(*corev1.ContainerStatus) bool) {
		for _, all := range [][]corev1.ContainerStatus{pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses} {
			for i := range all {
				if !yield(&all[i]) {
					return
				}
			}
		}
	}
}

// statusOf panics if the Pod has no such container, which is a mistake in a test.
func statusOf(pod *corev1.Pod, container string) *corev1.ContainerStatus {
	for s := range statuses(pod) {
		if s.Name == container {
			return s
		}
	}
	panic("Pod " + pod.Name + " has no container " + container)
}

func running(pod *corev1.Pod) iter.Seq[*corev1.ContainerStatus] {
	return func(yield func(*corev1.ContainerStatus) bool) {
		for s := range statuses(pod) {
			if s.State.Running != nil && !yield(s) {
				return
			}
		}
	}
}

func anyRuns(pod *corev1.Pod) bool {
	for range running(pod) {
		return true
	}
	return false
}

func finished(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

// MarkStarted changes the status of one of the Pod's containers to that of a new container. Use Pod.Start, except for a false report.
func MarkStarted(pod *corev1.Pod, s *corev1.ContainerStatus, at time.Time) {
	if s.ContainerID != "" {
		s.RestartCount++
	}
	if s.State.Terminated != nil {
		s.LastTerminationState = s.State
	}
	s.ContainerID = fmt.Sprintf("model://%s-%s-%d", pod.UID, s.Name, s.RestartCount)
	s.State, s.Ready, s.Started = corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: stamp(at)}}, true, new(true)
}

// MarkExited changes a status to that of a container that has exited. Use Pod.Exit, except for a false report.
func MarkExited(s *corev1.ContainerStatus, how Exit, at time.Time) {
	started := cmp.Or(s.State.Running, &corev1.ContainerStateRunning{}).StartedAt
	s.State, s.Ready, s.Started = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
		ExitCode: how.Code, Reason: how.Reason, ContainerID: s.ContainerID, StartedAt: started, FinishedAt: stamp(at),
	}}, false, new(false)
}

func markDeleted(pod *corev1.Pod, now time.Time) {
	pod.DeletionTimestamp, pod.DeletionGracePeriodSeconds = new(stamp(now.Add(GracePeriod))), new(int64(GracePeriod/time.Second))
}

func markWaiting(s *corev1.ContainerStatus, reason string) {
	s.LastTerminationState, s.State = s.State, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
}

func markFinished(pod *corev1.Pod) {
	pod.Status.Phase = corev1.PodSucceeded
	for _, s := range pod.Status.ContainerStatuses {
		if exit := s.State.Terminated; exit == nil || exit.ExitCode != 0 {
			pod.Status.Phase = corev1.PodFailed
		}
	}
}

// readiness returns what the conditions Ready and ContainersReady should say.
func readiness(pod *corev1.Pod) (_ corev1.ConditionStatus, reason string) {
	switch {
	case pod.Status.Phase == corev1.PodSucceeded:
		return corev1.ConditionFalse, "PodCompleted"
	case pod.Status.Phase == corev1.PodFailed:
		return corev1.ConditionFalse, "PodFailed"
	case slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return !s.Ready }):
		return corev1.ConditionFalse, "ContainersNotReady"
	}
	for i, c := range pod.Spec.InitContainers {
		if isSidecar(c) && !pod.Status.InitContainerStatuses[i].Ready {
			return corev1.ConditionFalse, "ContainersNotReady"
		}
	}
	return corev1.ConditionTrue, ""
}

func hasCondition(pod *corev1.Pod, kind corev1.PodConditionType, status corev1.ConditionStatus, reason string) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == kind && c.Status == status && c.Reason == reason })
}

// setCondition keeps the time of a condition whose status stays the same.
func setCondition(pod *corev1.Pod, kind corev1.PodConditionType, status corev1.ConditionStatus, reason string, now time.Time) {
	next := corev1.PodCondition{Type: kind, Status: status, Reason: reason, LastTransitionTime: stamp(now)}
	i := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == kind })
	if i < 0 {
		pod.Status.Conditions = append(pod.Status.Conditions, next)
		return
	}
	if known := pod.Status.Conditions[i]; known.Status == status {
		next.LastTransitionTime = known.LastTransitionTime
	}
	pod.Status.Conditions[i] = next
}
