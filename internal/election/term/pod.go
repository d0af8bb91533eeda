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
	// latest is the Pod as it was latest seen; nil if it never was. Read-only.
	latest *corev1.Pod
	// deletionReason is the reason for its deletion, which began at disposed; "" if there is none.
	deletionReason string
	deletedAt      time.Time
	// recreated is set once its workload has made up for it with a Pod of the same revision.
	recreated bool
}

// podEvidence is what has shown since the last renewal that the holder's process is gone.
type podEvidence struct {
	// exit is that of the container which wrote the last renewal, and container its name; nil if none was reported.
	exit      *corev1.ContainerStateTerminated
	container string
	nodeLost  bool
	// replacedByOtherVersion is set if another version has registered in its place.
	replacedByOtherVersion bool
	mirrorEvidence
}

// Pod returns the holder's Pod as it was last seen; nil if it never was. Read-only.
func (t *Term) Pod() *corev1.Pod { return t.pod.latest }

// SeePod records a report on the holder's Pod.
func (t *Term) SeePod(pod *corev1.Pod) {
	t.pod.latest = pod
	renewedAt := t.Stamp.Time()
	// What begins after the holder has stopped renewing is not the cause.
	if reason, beganAt := podDeletion(pod); reason != "" && beganAt.Before(renewedAt.Add(t.maxRenewalInterval())) && t.pod.deletionReason != v1alpha1.EndRolledOut {
		t.pod.deletionReason = reason
		t.pod.deletedAt = beganAt
	}
	for _, s := range t.holderContainers(pod) {
		for _, exit := range []*corev1.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated} {
			ranAtRenewal := exit != nil && !exit.StartedAt.After(renewedAt) && exit.FinishedAt.Add(time.Second).After(renewedAt)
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
	if t.pod.deletionReason == "" && now.Before(t.Renewed.Add(t.maxRenewalInterval())) {
		t.pod.deletionReason, t.pod.deletedAt = v1alpha1.EndPodDeleted, t.Stamp.Time()
	}
}

// SeeOtherPods records whether one of them shows that a rollout has replaced the holder's Pod. It may start that one before or after it
// deletes the old one.
func (t *Term) SeeOtherPods(pods []*corev1.Pod) {
	leaderPod := t.pod.latest
	switch {
	case leaderPod == nil:
	case podinfo.IsStatic(leaderPod):
		if i := slices.IndexFunc(pods, func(p *corev1.Pod) bool { return p.Name == leaderPod.Name && p.UID != leaderPod.UID }); i >= 0 {
			t.observeNewMirrorPod(pods[i])
		}
	case t.pod.deletionReason == v1alpha1.EndPodDeleted && !t.pod.recreated:
		for _, sibling := range podcandidate.YoungerSiblings(leaderPod, pods) {
			if !podcandidate.SameRevision(leaderPod, sibling) {
				t.pod.deletionReason = v1alpha1.EndRolledOut
				return
			}
			if t.pod.recreated = sibling.CreationTimestamp.Add(time.Second).After(t.pod.deletedAt); t.pod.recreated {
				return
			}
		}
	}
}

// podDeletion returns why the Pod is being stopped, and since when; "" if it is not.
func podDeletion(pod *corev1.Pod) (reason string, beganAt time.Time) {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue {
			return v1alpha1.EndEvicted, c.LastTransitionTime.Time
		}
	}
	if pod.DeletionTimestamp == nil {
		return "", beganAt
	}
	if beganAt = pod.DeletionTimestamp.Time; pod.DeletionGracePeriodSeconds != nil {
		beganAt = beganAt.Add(-time.Duration(*pod.DeletionGracePeriodSeconds) * time.Second)
	}
	return v1alpha1.EndPodDeleted, beganAt
}
