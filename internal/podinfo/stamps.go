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

// maxStartLag is how long a process may already have run at its container's startedAt. containerd records startedAt after it starts the
// process.
const maxStartLag = 2 * time.Second

// statusesOf returns the statuses of the named containers.
func statusesOf(pod *corev1.Pod, containers []string) []corev1.ContainerStatus {
	statuses := slices.Concat(pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses, pod.Status.EphemeralContainerStatuses)
	return slices.DeleteFunc(statuses, func(s corev1.ContainerStatus) bool { return !slices.Contains(containers, s.Name) })
}

func isRunning(s corev1.ContainerStatus) bool { return s.State.Running != nil }

// startedBy reports whether the state has a startedAt that is not later than t.
func startedBy(state corev1.ContainerState, t time.Time) bool {
	return state.Running != nil && !state.Running.StartedAt.After(t) || state.Terminated != nil && !state.Terminated.StartedAt.After(t)
}

// finishedAfter reports whether the state has a finishedAt that is later than t.
func finishedAfter(state corev1.ContainerState, t time.Time) bool {
	return state.Terminated != nil && state.Terminated.FinishedAt.After(t)
}

// mayHaveStartedBy reports whether the process of the latest container may have started by t. The kubelet starts a container only after the
// previous container has exited.
func mayHaveStartedBy(s corev1.ContainerStatus, t time.Time) bool {
	return startedBy(s.State, t.Add(maxStartLag)) && !finishedAfter(s.LastTerminationState, t)
}

// reportedAfter reports whether the Pod's status is certain to describe a moment after t: it contains a later timestamp, or the Pod has
// finished.
func reportedAfter(pod *corev1.Pod, statuses []corev1.ContainerStatus, t time.Time) bool {
	hasLaterContainerTime := slices.ContainsFunc(statuses, func(s corev1.ContainerStatus) bool {
		return isRunning(s) && !startedBy(s.State, t) || finishedAfter(s.State, t) || finishedAfter(s.LastTerminationState, t)
	})
	// The kubelet updates this condition when it notices an exit, before it restarts the container.
	hasLaterConditionTime := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return ContainersUnready(c) && c.LastTransitionTime.After(t)
	})
	return Finished(pod) || hasLaterContainerTime || hasLaterConditionTime
}
