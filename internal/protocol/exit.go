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

package protocol

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Witness ties a term to the container that renews it, to recognise proof of its death (rule 29). The zero value knows none.
//
// A process cannot know its container's ID, and a status may be late. So the ID is the one that was reported as running during a
// renewal, and the report of its exit must enclose the term's renewals. Those are compared with the kubelet's stamps alone, which
// come from the same clock.
type Witness struct {
	holderPod, token, containerID string
	// since is the first renewal that was seen while the container was reported as running.
	since Stamp
}

// Exited takes the last renewal and the Pod that it names, whenever either changes, and reports whether the holder is proven dead.
func (w *Witness) Exited(l Lease, pod *corev1.Pod) bool {
	status := workingContainer(l.Pod(), pod)
	if status == nil || w.holderPod != l.HolderPod || w.token != l.Token {
		*w = Witness{}
	}
	if status == nil {
		return false
	}
	if w.provenBy(status.State.Terminated, l) || w.provenBy(status.LastTerminationState.Terminated, l) {
		return true
	}
	if status.State.Running != nil && status.ContainerID != w.containerID {
		*w = Witness{l.HolderPod, l.Token, status.ContainerID, l.Renewed}
	}
	return false
}

func (w *Witness) provenBy(exit *corev1.ContainerStateTerminated, l Lease) bool {
	// What the kubelet makes up has no ID, and a runtime that has lost a container gives another reason.
	if exit == nil || exit.ContainerID == "" || exit.ContainerID != w.containerID || !slices.Contains([]string{"Completed", "Error", "OOMKilled"}, exit.Reason) {
		return false
	}
	// The kubelet's stamps are rounded down to seconds.
	first, last := time.UnixMicro(int64(w.since)), time.UnixMicro(int64(l.Renewed))
	return first.Before(exit.FinishedAt.Time) && last.After(exit.StartedAt.Time) && last.Before(exit.FinishedAt.Add(time.Second))
}

// workingContainer returns the status of the container with which all of the holder's work ends; nil if there is none.
func workingContainer(holder Pod, pod *corev1.Pod) *corev1.ContainerStatus {
	spec := &pod.Spec
	if holder.UID != string(pod.UID) || pod.Labels[v1alpha1.CandidateLabel] != "true" || spec.HostPID || ptr.Deref(spec.ShareProcessNamespace, false) {
		return nil
	}
	// One of several may hold the lease for another, so the Pod has to say that it does not.
	name := pod.Annotations[v1alpha1.ContainerAnnotation]
	if len(spec.Containers) == 1 && !slices.ContainsFunc(spec.InitContainers, func(c corev1.Container) bool { return c.RestartPolicy != nil }) {
		name = spec.Containers[0].Name
	}
	i := slices.IndexFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.Name == name })
	if i < 0 || holder.Container != "" && holder.Container != name {
		return nil
	}
	return &pod.Status.ContainerStatuses[i]
}
