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

package generated

import (
	"fmt"
	"maps"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// age is how long the replicas have run, and their leaders have led.
const age = 20 * time.Minute

// processID is the random part of an identity. One is enough, since the rest differs.
const processID = "0c96e43a-f02d-48a6-8328-bfc970084689"

// predecessor led before each leader. Its Pod is gone.
var predecessor = replica{name: "former"}

// election is one Lease of a workload.
type election struct {
	workload
	lease, container string
	leader           replica
	// down is set if no replica has competed for a long time.
	down bool
	// plain is set if no coordinator has ever handled the Lease.
	plain bool
}

// elections returns the elections that the workload's Pods are meant to run, one in each container.
func (c Cluster) elections(w workload) []election {
	switch {
	case c.Situation == TwoLeases:
		return []election{w.abandoned(), {workload: w, lease: w.name + "-second", container: "second", leader: c.replicas()[1]}}
	case c.isRenamed():
		return []election{{workload: w, lease: w.name + "-renamed", container: "main", leader: c.leader(), plain: true}}
	}
	return []election{{workload: w, lease: w.name, container: "main", leader: c.leader(), plain: c.Kind == Plain}}
}

// abandoned returns an election whose last leader's Pod is gone.
func (w workload) abandoned() election {
	return election{workload: w, lease: w.name, container: "main", leader: replica{name: "gone", version: "1.3.0"}, down: true}
}

func (c Cluster) isRenamed() bool {
	return c.Situation == Renamed || c.Situation == RenamedAndRestarted
}

func (w workload) pod(r replica) string {
	if w.static {
		return w.name + "-" + controlPlaneNode(r.name)
	}
	return w.name + "-" + r.name
}

// identity returns the replica's holderIdentity, which is also the name of its LeaseCandidate.
func (c Cluster) identity(e election, r replica) string {
	switch {
	case c.Strategies == ControlPlane:
		return componentIdentity(e.workload, r)
	case c.Kind.registers():
		return e.pod(r)
	}
	return e.pod(r) + "_" + processID
}

func (c Cluster) meta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: c.Namespace(), Name: name, Labels: map[string]string{}, Annotations: map[string]string{}}
}

func (c Cluster) node(r replica) *corev1.Node {
	return &corev1.Node{
		Name: c.Node(r.name), Labels: map[string]string{corev1.LabelTopologyZone: r.zone},
		Spec:   corev1.NodeSpec{Unschedulable: c.isCordoned(r)},
		Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}},
	}
}

func (r replica) revision() string { return "v" + strings.ReplaceAll(r.version, ".", "") }

// replicaSet returns the owner of a replica's Pod, from which adopt takes the selector.
func (c Cluster) replicaSet(w workload, r replica) *appsv1.ReplicaSet {
	labels := map[string]string{"app": w.name, "pod-template-hash": r.revision()}
	return &appsv1.ReplicaSet{ObjectMeta: c.meta(w.name + "-" + r.revision()), Spec: appsv1.ReplicaSetSpec{
		Replicas: new(int32(len(c.replicasOf(w)))),
		Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{Containers: c.containers(w, r)}},
	}}
}

func (c Cluster) containers(w workload, r replica) (containers []corev1.Container) {
	for _, e := range c.elections(w) {
		container := corev1.Container{Name: e.container, Image: "app:v" + r.version}
		if c.Strategies == ControlPlane {
			container.Image = w.name + ":v" + r.version
			container.Command = []string{w.name, "--leader-elect=true"}
		}
		containers = append(containers, container)
	}
	return containers
}

// podOf returns the Pod of a replica, with the status that its kubelet reports.
func (c Cluster) podOf(w workload, r replica, now time.Time) *corev1.Pod {
	revision := r.revision()
	pod := &corev1.Pod{ObjectMeta: c.meta(w.pod(r)), Spec: corev1.PodSpec{NodeName: c.Node(r.name), TerminationGracePeriodSeconds: new(int64(0))}}
	pod.UID = types.UID(processID)
	pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: w.name + "-" + revision, UID: types.UID(revision), Controller: new(true)}}
	maps.Copy(pod.Labels, r.labels)
	pod.Labels["app"] = w.name
	pod.Labels["pod-template-hash"] = revision
	if c.Kind == Wrapped {
		pod.Labels[v1alpha1.CandidateLabel] = "true"
	}
	pod.Spec.Containers = c.containers(w, r)
	pod.Spec.HostNetwork = c.Strategies == ControlPlane
	if w.static {
		makeMirror(pod, w)
	}
	model := kubelet.New(pod)
	started := now.Add(-age - time.Minute)
	for _, e := range c.elections(w) {
		model.Start(e.container, started)
		if e.down {
			model.Exit(e.container, kubelet.Killed, started.Add(time.Second))
		}
	}
	model.Relist(true, started.Add(2*time.Second))
	if c.hasRestarted(r) {
		model.Exit("main", kubelet.Killed, started.Add(10*time.Second))
		model.Start("main", started.Add(11*time.Second))
		model.Relist(true, started.Add(12*time.Second))
	}
	if c.hasCrashed(r) {
		model.Exit("main", kubelet.Killed, now)
	}
	return model.Relist(true, now).DeepCopy()
}

func (c Cluster) hasCrashed(r replica) bool {
	return c.Situation == Crashed && r.name == c.leader().name
}

func (c Cluster) hasRestarted(r replica) bool {
	return (c.Situation == Restarted || c.Situation == RenamedAndRestarted) && r.name == c.leader().name
}

// candidate returns the LeaseCandidate of a replica that registers.
func (c Cluster) candidate(e election, r replica, now time.Time) client.Object {
	meta := c.meta(c.identity(e, r))
	maps.Copy(meta.Labels, r.labels)
	renewed := new(metav1.NewMicroTime(now))
	if c.Kind == ClientGo {
		meta.Labels[corev1.LabelHostname] = c.Node(r.name)
		emulation := r.version[:strings.LastIndexByte(r.version, '.')] + ".0"
		return &coordinationv1beta1.LeaseCandidate{ObjectMeta: meta, Spec: coordinationv1beta1.LeaseCandidateSpec{
			LeaseName: e.lease, BinaryVersion: r.version, EmulationVersion: emulation, Strategy: v1alpha1.OldestEmulationVersion, RenewTime: renewed,
		}}
	}
	meta.Annotations[v1alpha1.InstanceAnnotation] = processID
	meta.Annotations[v1alpha1.SignalAnnotation] = v1alpha1.SignalByAnnotations
	return &v1alpha1.LeaseCandidate{ObjectMeta: meta, Spec: v1alpha1.LeaseCandidateSpec{
		LeaseName: e.lease, BinaryVersion: r.version, EmulationVersion: r.version, Strategy: v1alpha1.OldestEmulationVersion, RenewTime: renewed,
	}}
}

func heldBy(holder string, acquired, renewed time.Time, duration time.Duration) coordinationv1.LeaseSpec {
	return coordinationv1.LeaseSpec{
		HolderIdentity: &holder, LeaseDurationSeconds: new(int32(duration / time.Second)), LeaseTransitions: new(int32(2)),
		AcquireTime: new(metav1.NewMicroTime(acquired)), RenewTime: new(metav1.NewMicroTime(renewed)),
	}
}

// effectiveStrategy is the one that a coordinator writes to the Lease and the status.
func (w workload) effectiveStrategy() string {
	if w.override != "" {
		return w.override
	}
	return w.strategy
}

// leaseOf returns the Lease of an election. holderPod is the UID of the leader's Pod, or "" if it has none.
func (c Cluster) leaseOf(e election, holderPod types.UID, acquired, now time.Time, duration time.Duration) (*coordinationv1.Lease, error) {
	holder := c.identity(e, e.leader)
	lease := &coordinationv1.Lease{ObjectMeta: c.meta(e.lease), Spec: heldBy(holder, acquired, now, duration)}
	if e.down {
		lease.Spec = heldBy(holder, acquired, now.Add(-age/2), 15*time.Second)
	}
	if e.plain {
		return lease, nil
	}
	change := protocol.Change{From: c.identity(e, predecessor), Why: "Released", When: metav1.NewTime(acquired), Leaderless: metav1.Duration{Duration: time.Second}}
	lease.Annotations[v1alpha1.StrategyAnnotation] = e.effectiveStrategy()
	switch c.Kind {
	case Adopted:
		change.Term = int64(*lease.Spec.LeaseTransitions) + 1
		lease.Labels[v1alpha1.SteeredLabel] = "true"
		lease.Annotations[v1alpha1.SelectorAnnotation] = "app=" + e.name
		lease.Annotations[v1alpha1.SelectorContainerAnnotation] = e.container
	case Wrapped:
		if holderPod != "" {
			lease.Annotations[v1alpha1.HolderPodAnnotation] = protocol.Pod{Name: e.pod(e.leader), UID: string(holderPod), Container: e.container}.Of(holder)
		}
		fallthrough
	case ClientGo:
		lease.Annotations[v1alpha1.FencingTokenAnnotation] = "2"
	}
	change.Notes(e.pod(e.leader), protocol.Request{}).Annotate(lease)
	if c.Situation == ReleasedInUpgrade {
		lease.Spec = heldBy("", now, now, time.Second)
	}
	if c.Situation != Drain {
		return lease, nil
	}
	drain := protocol.Drain{Node: c.Node("a"), Since: now.Truncate(time.Second), Until: now.Add(time.Hour).Truncate(time.Second)}
	text, err := drain.Text()
	if err != nil {
		return nil, fmt.Errorf("draining %s: %w", drain.Node, err)
	}
	lease.Annotations[protocol.DrainAnnotation(drain.Node)] = text
	return lease, nil
}

// policy returns the LeasePolicy of an election, with the status that a coordinator wrote before the situation arose.
func (c Cluster) policy(e election, acquired time.Time) *v1alpha1.LeasePolicy {
	policy := &v1alpha1.LeasePolicy{ObjectMeta: c.meta(e.lease), Spec: v1alpha1.LeasePolicySpec{Leases: []string{e.lease}, Strategy: e.strategy}}
	if c.Kind == Adopted {
		policy.Spec.Pods = &v1alpha1.LeasePolicyPods{Selector: metav1.LabelSelector{MatchLabels: map[string]string{"app": e.name}}, Container: e.container}
	}
	status := v1alpha1.LeaseStatus{Name: e.lease, Reason: v1alpha1.PolicyCoordinated, Strategy: e.effectiveStrategy()}
	hasLeader := metav1.Condition{Type: v1alpha1.LeasePolicyHasLeader, Status: metav1.ConditionFalse, Reason: v1alpha1.PolicyNoLeader}
	if !e.down {
		hasLeader.Status = metav1.ConditionTrue
		hasLeader.Reason = v1alpha1.PolicyLeaderElected
		status.Leader = e.pod(e.leader)
		status.Node = c.Node(e.leader.name)
		status.Version = e.leader.version
		status.Standbys = int32(len(c.replicasOf(e.workload)) - 1)
		if c.Kind != ClientGo {
			status.Pod = e.pod(e.leader)
			status.FastFailover = true
		}
	}
	policy.Status = v1alpha1.LeasePolicyStatus{ObservedGeneration: 1, ReadyLeases: "1/1", Leaders: status.Leader, Leases: []v1alpha1.LeaseStatus{status}}
	for _, condition := range []metav1.Condition{{Type: v1alpha1.LeasePolicyReady, Status: metav1.ConditionTrue, Reason: v1alpha1.PolicyCoordinated}, hasLeader} {
		condition.ObservedGeneration = 1
		condition.LastTransitionTime = metav1.NewTime(acquired)
		policy.Status.Conditions = append(policy.Status.Conditions, condition)
	}
	return policy
}

// history returns the LeaseHistory of an election. The leader took over from its predecessor, which had released the lease.
func (c Cluster) history(e election, acquired time.Time) *v1alpha1.LeaseHistory {
	at := func(before time.Duration) *metav1.MicroTime { return new(metav1.NewMicroTime(acquired.Add(-before))) }
	holder, former := c.identity(e, e.leader), c.identity(e, predecessor)
	terms := []v1alpha1.LeaseTerm{
		{Holder: holder, Version: e.leader.version, Acquired: at(0), From: former, Reason: "Released", Leaderless: &metav1.Duration{Duration: time.Second}},
		{Holder: former, Acquired: at(time.Hour), Ended: at(time.Second), Reason: "NoLease", EndReason: v1alpha1.EndReleased},
	}
	return &v1alpha1.LeaseHistory{ObjectMeta: c.meta(e.lease), Status: v1alpha1.LeaseHistoryStatus{Leader: holder, Since: at(0), Terms: terms}}
}
