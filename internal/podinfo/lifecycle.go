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
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// LongestStart is how long a new Pod may take to be scheduled, to pull its image and to become ready.
const LongestStart = 5 * time.Minute

// HasLeft reports whether a Pod is being deleted, or has succeeded or failed.
func HasLeft(pod *corev1.Pod) bool { return pod.DeletionTimestamp != nil || Finished(pod) }

// IsStarting reports whether a recently created Pod is not running and ready yet, and has not failed so far.
func IsStarting(pod *corev1.Pod, now time.Time) bool {
	isRunning := slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.State.Running != nil })
	isUnready := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionFalse || ContainersUnready(c)
	})
	return (!isRunning || isUnready) && !HasLeft(pod) && !HasFailed(pod) && now.Sub(pod.CreationTimestamp.Time) < LongestStart
}

// HasFailed reports whether one of the Pod's containers has restarted, has exited with an error, or cannot be started.
func HasFailed(pod *corev1.Pod) bool {
	return slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), func(s corev1.ContainerStatus) bool {
		return IsFailing(s) || s.RestartCount > 0
	})
}

// HasFailingContainer is like HasFailed, but ignores a container that runs again.
func HasFailingContainer(pod *corev1.Pod) bool {
	return slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), IsFailing)
}

// IsFailing reports whether a container has exited with an error, is backing off, or cannot be started.
func IsFailing(s corev1.ContainerStatus) bool {
	cannotStart := s.State.Waiting != nil && !slices.Contains([]string{"", "ContainerCreating", "PodInitializing"}, s.State.Waiting.Reason)
	return cannotStart || s.State.Terminated != nil && s.State.Terminated.ExitCode != 0
}

// HasCompleted reports whether a container has exited without an error.
func HasCompleted(s corev1.ContainerStatus) bool { return s.State.Terminated != nil && !IsFailing(s) }

// IsReady reports whether the Pod's condition Ready is true.
func IsReady(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue })
}
