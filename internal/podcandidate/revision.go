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

package podcandidate

import (
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// templateKey identifies one revision of a workload's Pod template. workload is zero for Pods that have no controller, and for static Pods.
type templateKey struct {
	workload podinfo.WorkloadID
	revision string
}

func templateOf(pod *corev1.Pod) templateKey {
	workload := podinfo.WorkloadOf(pod)
	switch {
	case workload == podinfo.WorkloadID{}:
		var images []string
		for _, c := range pod.Spec.Containers {
			images = append(images, c.Image)
		}
		return templateKey{revision: strings.Join(images, " ")}
	case workload.HasControllerPerRevision():
		return templateKey{workload: workload, revision: metav1.GetControllerOfNoCopy(pod).Name}
	}
	return templateKey{workload: workload, revision: pod.Labels[appsv1.ControllerRevisionHashLabelKey]}
}

// revisionsOf returns the revision of each Pod. Terminating Pods do not count: a rollout may have been undone.
func revisionsOf(pods []*corev1.Pod) []strategy.Revision {
	templates := make([]templateKey, len(pods))
	newestByTemplate := map[templateKey]time.Time{}
	newestByWorkload := map[podinfo.WorkloadID]time.Time{}
	for i, pod := range pods {
		t := templateOf(pod)
		created := pod.CreationTimestamp.Time
		templates[i] = t
		if pod.DeletionTimestamp != nil {
			continue
		}
		if created.After(newestByTemplate[t]) {
			newestByTemplate[t] = created
		}
		if t.workload != (podinfo.WorkloadID{}) && created.After(newestByWorkload[t.workload]) {
			newestByWorkload[t.workload] = created
		}
	}
	revisions := make([]strategy.Revision, len(pods))
	for i, t := range templates {
		revisions[i].RolledOut = newestByTemplate[t]
		if youngest := newestByWorkload[t.workload]; youngest.After(newestByTemplate[t]) {
			revisions[i].Superseded = youngest
		}
	}
	return revisions
}

// SameRevision reports whether two Pods were made from one template.
func SameRevision(a, b *corev1.Pod) bool { return templateOf(a) == templateOf(b) }

// YoungerSiblings returns the Pods of the same workload that were created after pod and are not terminating, oldest first.
func YoungerSiblings(pod *corev1.Pod, pods []*corev1.Pod) []*corev1.Pod {
	workload := podinfo.WorkloadOf(pod)
	siblings := slices.DeleteFunc(slices.Clone(pods), func(p *corev1.Pod) bool {
		isYounger := p.CreationTimestamp.After(pod.CreationTimestamp.Time)
		return workload == podinfo.WorkloadID{} || podinfo.WorkloadOf(p) != workload || !isYounger || p.DeletionTimestamp != nil
	})
	slices.SortStableFunc(siblings, func(a, b *corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	return siblings
}
