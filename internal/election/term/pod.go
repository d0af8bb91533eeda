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

package term

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

// holderPod is what is known of the holder's Pod throughout its term.
type holderPod struct {
	// last is the Pod as it was last seen; nil if it never was. Read-only.
	last *corev1.Pod
	// disposal is the reason for its deletion, which began at disposed; "" if there is none.
	disposal string
	disposed time.Time
	// refilled is set once its workload has made up for it with a Pod of the same revision.
	refilled bool
}

// podEvidence is what has shown since the last renewal that the holder's process is gone.
type podEvidence struct {
	// exit is that of the container which wrote the last renewal, and container its name; nil if none was reported.
	exit      *corev1.ContainerStateTerminated
	container string
	nodeLost  bool
	// replaced is set if another version has registered in its place.
	replaced bool
	mirrorEvidence
}

// Pod returns the holder's Pod as it was last seen; nil if it never was. Read-only.
func (t *Term) Pod() *corev1.Pod { return t.pod.last }

// SeePod records a report on the holder's Pod.
func (t *Term) SeePod(pod *corev1.Pod) {
	t.pod.last = pod
	renewed := t.Stamp.Time()
	// What begins after the holder has stopped renewing is not the cause.
	if reason, began := disposalOf(pod); reason != "" && began.Before(renewed.Add(t.due())) && t.pod.disposal != v1alpha1.EndRolledOut {
		t.pod.disposal = reason
		t.pod.disposed = began
	}
	for _, s := range t.holderContainers(pod) {
		for _, exit := range []*corev1.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated} {
			ranAtRenewal := exit != nil && !exit.StartedAt.After(renewed) && exit.FinishedAt.Add(time.Second).After(renewed)
			if ranAtRenewal && t.exit == nil && !t.resumedBefore(exit.FinishedAt.Time) {
				t.exit = exit
				t.container = s.Name
			}
		}
		// A node that has reported the exit was still there.
		t.nodeLost = t.nodeLost || t.exit == nil && s.Ready && slices.ContainsFunc(pod.Status.Conditions, podinfo.ByNodeController)
	}
}

func (t *Term) holderContainers(pod *corev1.Pod) []corev1.ContainerStatus {
	return slices.DeleteFunc(slices.Concat(pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses), func(s corev1.ContainerStatus) bool {
		return len(t.Outlook.Containers) > 0 && !slices.Contains(t.Outlook.Containers, s.Name)
	})
}

// SeePodGone records that the holder's Pod no longer exists.
func (t *Term) SeePodGone(now time.Time) {
	if t.pod.disposal == "" && now.Before(t.Renewed.Add(t.due())) {
		t.pod.disposal, t.pod.disposed = v1alpha1.EndPodDeleted, t.Stamp.Time()
	}
}

// SeeOtherPods records whether one of them shows that a rollout has replaced the holder's Pod. It may start that one before or after it
// deletes the old one.
func (t *Term) SeeOtherPods(pods []*corev1.Pod) {
	own := t.pod.last
	switch {
	case own == nil:
	case podinfo.IsStatic(own):
		if i := slices.IndexFunc(pods, func(p *corev1.Pod) bool { return p.Name == own.Name && p.UID != own.UID }); i >= 0 {
			t.seeNextMirror(pods[i])
		}
	case t.pod.disposal == v1alpha1.EndPodDeleted && !t.pod.refilled:
		for _, sibling := range podcandidate.YoungerSiblings(own, pods) {
			if !podcandidate.SameRevision(own, sibling) {
				t.pod.disposal = v1alpha1.EndRolledOut
				return
			}
			if t.pod.refilled = sibling.CreationTimestamp.Add(time.Second).After(t.pod.disposed); t.pod.refilled {
				return
			}
		}
	}
}

// disposalOf returns why the Pod is being stopped, and since when; "" if it is not.
func disposalOf(pod *corev1.Pod) (reason string, began time.Time) {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue {
			return v1alpha1.EndEvicted, c.LastTransitionTime.Time
		}
	}
	if pod.DeletionTimestamp == nil {
		return "", began
	}
	if began = pod.DeletionTimestamp.Time; pod.DeletionGracePeriodSeconds != nil {
		began = began.Add(-time.Duration(*pod.DeletionGracePeriodSeconds) * time.Second)
	}
	return v1alpha1.EndPodDeleted, began
}
