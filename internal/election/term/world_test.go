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
	"strconv"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// world is what a coordinator sees of a few leases, in whole seconds. Each is held by "a", whose last renewal is at second 100.
type world struct {
	server  Server
	now     int64
	version int
	// subject is the lease that the tests ask about, and lock the coordinator's own.
	subject, second, lock *lease
}

type lease struct {
	Record
	tracker     protocol.CoordinatorTracker
	holder      string
	acquired    int64
	transitions int32
}

func at(second int64) time.Time { return time.Unix(second, 0) }

func newWorld() *world {
	w := &world{now: 80, subject: &lease{holder: "a"}, second: &lease{holder: "a"}, lock: &lease{holder: "a"}}
	w.renewUntil(100, w.all()...)
	return w
}

func (w *world) all() []*lease { return []*lease{w.subject, w.second, w.lock} }

// show shows a write that was sent at that second.
func (w *world) show(l *lease, sent int64, duration int32) Changes {
	w.version++
	object := &coordinationv1.Lease{
		ResourceVersion: strconv.Itoa(w.version),
		Spec: coordinationv1.LeaseSpec{
			HolderIdentity: new(l.holder), LeaseDurationSeconds: &duration, LeaseTransitions: new(l.transitions),
			AcquireTime: &metav1.MicroTime{Time: at(l.acquired + 1).Add(-time.Second - time.Millisecond)}, RenewTime: &metav1.MicroTime{Time: at(sent)},
		},
	}
	l.tracker.See(protocol.Read(object), false, at(w.now))
	return l.See(Sighting{Lease: object, Tracker: &l.tracker, HasCandidates: l != w.lock}, &w.server, at(w.now))
}

// renewUntil has only those leases renewed, every 2 s.
func (w *world) renewUntil(end int64, leases ...*lease) {
	for w.now < end {
		w.now += 2
		for _, l := range leases {
			w.show(l, w.now, 15)
		}
	}
}

// hangUntil has every request of the coordinator time out, and nobody renew.
func (w *world) hangUntil(end int64) {
	for w.now += 7; w.now < end; w.now += 7 {
		w.server.RecordFailure(at(w.now))
	}
	w.now = end
}

// passOn has another holder take each of the leases.
func (w *world) passOn(holder string, leases ...*lease) {
	for _, l := range leases {
		l.holder, l.acquired = holder, w.now
		w.show(l, w.now, 15)
	}
}

func (w *world) losses(l *lease) []Loss { return l.Summary(&l.tracker, &w.server, at(w.now)).Losses }

// report shows the subject's terms a Pod of their holder.
func (w *world) report(pods ...*corev1.Pod) {
	for t := range w.subject.OpenTerms(at(w.now)) {
		for _, pod := range pods {
			t.ObservePod(pod)
		}
		return
	}
}

func exited(second int64, code int32, reason string) *corev1.Pod {
	exit := &corev1.ContainerStateTerminated{ExitCode: code, Reason: reason, StartedAt: metav1.Unix(1, 0), FinishedAt: metav1.Unix(second, 0)}
	return &corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: "main", State: corev1.ContainerState{Terminated: exit}}}}}
}

// replica returns a Pod of a Deployment.
func replica(revision string, created int64) *corev1.Pod {
	return &corev1.Pod{
		CreationTimestamp: metav1.Unix(created, 0),
		OwnerReferences:   []metav1.OwnerReference{{Kind: "ReplicaSet", Name: "op-" + revision, Controller: new(true)}}}
}

func deleted(second int64, conditions ...corev1.PodCondition) *corev1.Pod {
	pod := replica("r1", 1)
	pod.DeletionTimestamp, pod.DeletionGracePeriodSeconds, pod.Status.Conditions = new(metav1.Unix(second+30, 0)), new(int64(30)), conditions
	return pod
}

func mirror(uid types.UID, started int64) *corev1.Pod {
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Unix(started, 0)}}
	return &corev1.Pod{
		Name: "kube-scheduler-n1", UID: uid, Annotations: map[string]string{corev1.MirrorPodAnnotationKey: string(uid)},
		Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: "main", State: running}}},
	}
}
