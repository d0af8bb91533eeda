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

package checks

import (
	"bytes"
	"encoding/json"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
)

// hadGap gives apps/job a term with a gap in its renewals, which may have ended it.
func hadGap(reason string, gap, ago time.Duration, lost bool) func(*Facts) {
	since := metav1.NewMicroTime(now.Add(-ago))
	term := v1alpha1.LeaseTerm{Holder: "n1", Gaps: &[]v1alpha1.RenewalGap{{Since: since, Duration: metav1.Duration{Duration: gap}, Reason: reason}}}
	if lost {
		term.Ended, term.EndReason = &since, reason
	}
	return func(f *Facts) {
		f.Histories.Terms = map[types.NamespacedName][]v1alpha1.LeaseTerm{{Namespace: "apps", Name: "job"}: {term}}
	}
}

// stalledWithLongLease has an adopted lease of 60 s, whose API server was unavailable for 25 s an hour ago.
func stalledWithLongLease(endedTerm bool, changes ...podChange) func(*Facts) {
	return all(adoptedWith(changes...), hadGap(v1alpha1.EndAPIServerUnavailable, 25*time.Second, time.Hour, endedTerm), func(f *Facts) { lastsFor(60)(f.Leases.List[0]) })
}

// exitedInStall lets a container exit during that stall. The electing one has run for the given time, so it may be another.
func exitedInStall(electingFor time.Duration) podChange {
	return eachPod(func(p *corev1.Pod) {
		status := &p.Status.ContainerStatuses[0]
		status.State.Running.StartedAt = metav1.NewTime(now.Add(-electingFor))
		status.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{FinishedAt: metav1.NewTime(now.Add(20*time.Second - time.Hour))}
	})
}

// podChange changes one of the Pods, which are by name.
type podChange func(map[string]*corev1.Pod)

// adoptedWith makes apps/job an adopted lease with leader web-1 and standby web-2.
func adoptedWith(changes ...podChange) func(*Facts) {
	names, pods := []string{"web-1", "web-2"}, map[string]*corev1.Pod{}
	started := metav1.NewTime(now.Add(-2 * time.Hour))
	for _, name := range names {
		pods[name] = &corev1.Pod{
			APIVersion: "v1", Kind: "Pod",
			Namespace: "apps", Name: name, UID: types.UID(name), CreationTimestamp: started, Labels: map[string]string{"app": "web"},
			Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "main", Image: "web:1.0.0"}}},
			Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{
				{Name: "main", ContainerID: "c://1", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: started}}},
			}},
		}
	}
	for _, change := range changes {
		change(pods)
	}
	var dump bytes.Buffer
	for _, name := range names {
		if err := json.NewEncoder(&dump).Encode(pods[name]); err != nil {
			panic(err)
		}
	}
	c, err := snapshot.Read(&dump)
	if err != nil {
		panic(err)
	}
	return all(adoptedBy("web-1_x", time.Second, true), func(f *Facts) { f.View = viewOf(c) })
}

// namingFlagged names the one of two containers that has a flag. The Pods' annotation names the confirmed one.
func namingFlagged(confirmed string) func(*Facts) {
	return all(adoptedWith(func(pods map[string]*corev1.Pod) {
		for _, pod := range pods {
			pod.Annotations = map[string]string{v1alpha1.ContainerAnnotation: confirmed}
			pod.Spec.Containers[0].Args = []string{"--leader-elect"}
			pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: "other"})
		}
	}), onLease(v1alpha1.AdoptContainerAnnotation, "main"), onLease(v1alpha1.SelectorContainerAnnotation, "main"))
}

func ready(pod string) podChange {
	return func(pods map[string]*corev1.Pod) {
		pods[pod].Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	}
}

func unreadyFor(pod string, d time.Duration) podChange {
	return func(pods map[string]*corev1.Pod) {
		pods[pod].Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(now.Add(-d))}}
	}
}

func ofRevision(pod, revision string, age time.Duration) podChange {
	return func(pods map[string]*corev1.Pod) {
		pods[pod].CreationTimestamp = metav1.NewTime(now.Add(-age))
		pods[pod].OwnerReferences = []metav1.OwnerReference{{Kind: "ReplicaSet", Name: "web-" + revision, Controller: new(true)}}
	}
}

func eachPod(change func(*corev1.Pod)) podChange {
	return func(pods map[string]*corev1.Pod) {
		for _, pod := range pods {
			change(pod)
		}
	}
}

// vacantWith makes apps/job an adopted lease that was released an hour ago.
func vacantWith(change func(*corev1.Pod)) func(*Facts) {
	return all(adoptedWith(eachPod(change)), func(f *Facts) {
		l := f.Leases.List[0]
		l.Spec.HolderIdentity, l.Spec.RenewTime = new(""), l.Spec.AcquireTime
	})
}

func waiting(reason string, age time.Duration) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.CreationTimestamp = metav1.NewTime(now.Add(-age))
		p.Status.ContainerStatuses[0].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
	}
}

// stopped leaves apps/job with an expired claim, and candidates that do not answer.
func stopped(f *Facts) {
	replaceLease("n1", time.Minute)(f)
	for i := range f.Candidates.List {
		f.Candidates.List[i].PingTime = now.Add(-30 * time.Second)
	}
}

// inPods shows that the candidates of apps/job have run in Pods, of which these remain.
func inPods(remaining ...string) func(*Facts) {
	return func(f *Facts) {
		workloads := &leadership.Workloads{LastTerms: map[string]v1alpha1.LeaseTerm{"job": {Holder: "n1", Pod: "n1"}}}
		for _, name := range remaining {
			workloads.Pods = append(workloads.Pods, &corev1.Pod{Namespace: "apps", Name: name})
		}
		f.Workloads = map[string]*leadership.Workloads{"apps": workloads}
	}
}

func slowUpdate(f *Facts) {
	f.Updates = []Update{{Lease: types.NamespacedName{Namespace: "apps", Name: "job"}, Took: SlowWrite}}
}
