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
	// latest is the last observed state of the Pod; nil if the Pod was never observed. Read-only.
	latest *corev1.Pod
	// deletionReason is the end reason that says why the Pod is being deleted; "" if it is not. deletedAt is when the deletion began.
	deletionReason string
	deletedAt      time.Time
	// recreated is set once the workload has replaced the deleted Pod with a Pod of the same revision.
	recreated bool
}

// podEvidence is the evidence, observed since the last renewal, that the holder's process is gone.
type podEvidence struct {
	// exit is the termination of the container that was running at the last renewal; nil if none was reported. container is its name.
	exit      *corev1.ContainerStateTerminated
	container string
	nodeLost  bool
	// replacedByOtherVersion is set if a candidate of another version has registered on the holder's node in place of the holder.
	replacedByOtherVersion bool
	mirrorEvidence
}

// Pod returns the last observed state of the holder's Pod; nil if the Pod was never observed. Read-only.
func (t *Term) Pod() *corev1.Pod { return t.pod.latest }

// ObservePod records a new state of the holder's Pod.
func (t *Term) ObservePod(pod *corev1.Pod) {
	t.pod.latest = pod
	renewedAt := t.Stamp.Time()
	// A deletion that began after the holder had stopped renewing is not the cause of the loss.
	reason, beganAt := podDeletion(pod)
	deletedWhileRenewing := reason != "" && beganAt.Before(renewedAt.Add(t.maxRenewalInterval()))
	if deletedWhileRenewing && t.pod.deletionReason != v1alpha1.EndRolledOut {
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
		// If the kubelet reported the exit, the node was still alive at that time.
		t.nodeLost = t.nodeLost || t.exit == nil && s.Ready && slices.ContainsFunc(pod.Status.Conditions, podinfo.IsSetByNodeController)
	}
}

func (t *Term) holderContainers(pod *corev1.Pod) []corev1.ContainerStatus {
	return slices.DeleteFunc(slices.Concat(pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses), func(s corev1.ContainerStatus) bool {
		return len(t.Outlook.Containers) > 0 && !slices.Contains(t.Outlook.Containers, s.Name)
	})
}

// ObservePodGone records that the holder's Pod no longer exists.
func (t *Term) ObservePodGone(now time.Time) {
	if t.pod.deletionReason == "" && now.Before(t.Renewed.Add(t.maxRenewalInterval())) {
		t.pod.deletionReason = v1alpha1.EndPodDeleted
		t.pod.deletedAt = t.Stamp.Time()
	}
}

// ObserveOtherPods records whether any of the Pods shows that a rollout has replaced the holder's Pod. A rollout may start the new Pod before
// or after it deletes the old Pod.
func (t *Term) ObserveOtherPods(pods []*corev1.Pod) {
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
			t.pod.recreated = sibling.CreationTimestamp.Add(time.Second).After(t.pod.deletedAt)
			if t.pod.recreated {
				return
			}
		}
	}
}

// podDeletion returns why the Pod is being evicted or deleted, and when that began; "" if neither is happening.
func podDeletion(pod *corev1.Pod) (reason string, beganAt time.Time) {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue {
			return v1alpha1.EndEvicted, c.LastTransitionTime.Time
		}
	}
	if pod.DeletionTimestamp == nil {
		return "", beganAt
	}
	beganAt = pod.DeletionTimestamp.Time
	if pod.DeletionGracePeriodSeconds != nil {
		beganAt = beganAt.Add(-time.Duration(*pod.DeletionGracePeriodSeconds) * time.Second)
	}
	return v1alpha1.EndPodDeleted, beganAt
}
