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

package stale

import (
	"fmt"
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/shell"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// SharedSelector is the finding that an adoption's selector also matches a Pod of another workload, which holds a Lease of its own. That
// is only a guess that the selector is too wide, since a canary can compete for both Leases.
type SharedSelector struct {
	Pod *corev1.Pod
	// OwnLease is the Lease that Pod holds.
	OwnLease types.NamespacedName
	// narrower is a selector of the holder's workload alone; "" if no label gives one.
	narrower string
	adopted  *election.Explanation
}

// FindSharedSelector returns the finding for the adopted lease x, or nil. holder is nil if its Pod is unknown. pods and leases may be a whole cluster's.
func FindSharedSelector(x *election.Explanation, holder *corev1.Pod, pods []*corev1.Pod, leases []*coordinationv1.Lease) *SharedSelector {
	var own, others []*corev1.Pod
	for _, pod := range pods {
		switch {
		case holder == nil || !Selects(x.Adoption.PodSelection, x.Key.Namespace, pod) || pod.DeletionTimestamp != nil:
		case podinfo.WorkloadOf(pod) == podinfo.WorkloadOf(holder):
			own = append(own, pod)
		default:
			others = append(others, pod)
		}
	}
	if len(others) == 0 {
		return nil
	}
	for _, lease := range leases {
		key, state := types.NamespacedName{Namespace: lease.Namespace, Name: lease.Name}, protocol.Read(lease)
		isNearby := key != x.Key && (key.Namespace == x.Key.Namespace || key.Namespace == holder.Namespace)
		if !isNearby || x.Now.After(state.Renewed.Time().Add(state.Duration)) {
			continue
		}
		holders, _ := podinfo.EvidentHolders(lease, state.Holder, slices.Concat(own, others))
		if len(holders) == 1 && slices.Contains(others, holders[0]) && podinfo.DoubtAbout(lease, holders[0], podinfo.NotContested) == nil {
			shared := &SharedSelector{Pod: holders[0], OwnLease: key, adopted: x}
			if term := podinfo.DistinguishingTerm(own, others); term != "" {
				shared.narrower = x.Adoption.Selector + "," + term
			}
			return shared
		}
	}
	return nil
}

// Problem says what is wrong, as a clause without a full stop.
func (s *SharedSelector) Problem() string {
	return fmt.Sprintf("selector %s also matches Pod %s, which belongs to another workload and holds Lease %s", s.adopted.Adoption.Selector, s.Pod.Name, s.OwnLease)
}

// Remedy says what to do, as sentences without the last full stop. plugin is the command by which the user runs the plugin.
func (s *SharedSelector) Remedy(plugin string) string {
	const condition = "A canary, or another Pod that competes for this Lease too, is no reason to narrow the selector. For any other Pod, "
	if s.narrower == "" {
		return condition + "give the holder's Pods a label of their own and select them by it, or run `" + shell.Command(plugin, "unadopt", s.adopted.Key.String()) + "`"
	}
	return condition + "narrow it: `" + shell.Command(plugin, "adopt", s.adopted.Key.String(), "--selector", s.narrower) + "`"
}

// WorkloadMismatch is the finding that the leader belongs to one workload, and the selected Pods all belong to others.
type WorkloadMismatch struct {
	Leader *corev1.Pod
	// Selected is the workload of the first selected Pod.
	Selected podinfo.WorkloadID
}

// findWorkloadMismatch returns the finding, or nil. leader may be nil. A Pod without a workload gives no finding, since it could be anyone's.
func findWorkloadMismatch(leader *corev1.Pod, selected []*corev1.Pod) *WorkloadMismatch {
	if leader == nil || len(selected) == 0 {
		return nil
	}
	own, none := podinfo.WorkloadOf(leader), podinfo.WorkloadID{}
	mayShareWorkload := func(pod *corev1.Pod) bool { return podinfo.WorkloadOf(pod) == own || podinfo.WorkloadOf(pod) == none }
	if own == none || slices.ContainsFunc(selected, mayShareWorkload) {
		return nil
	}
	return &WorkloadMismatch{Leader: leader, Selected: podinfo.WorkloadOf(selected[0])}
}

// Problem is a clause about the Lease, without a full stop.
func (m *WorkloadMismatch) Problem() string {
	return fmt.Sprintf("Pod %s of workload %s holds it, but its selector is about the Pods of %s", m.Leader.Name, podinfo.WorkloadOf(m.Leader).Name, m.Selected.Name)
}

// SplitReplicas sorts the Pods of other workloads into those that are replicas of one of the own Pods, and the unrelated rest. It compares
// them without their proxies, which unrelated operators have in common.
func SplitReplicas(own, others []*corev1.Pod) (replicas, unrelated []*corev1.Pod) {
	describe := func(pod *corev1.Pod) *strategy.Pod {
		// The copy has no status, so FromPods does not leave out a Pod that has finished.
		return podcandidate.FromPods([]*corev1.Pod{podinfo.WithoutProxies(pod)}, "", "")[0].Pod
	}
	var described []*strategy.Pod
	for _, pod := range slices.DeleteFunc(slices.Clone(own), podinfo.Finished) {
		described = append(described, describe(pod))
	}
	for _, pod := range others {
		if slices.ContainsFunc(described, describe(pod).IsReplicaOf) {
			replicas = append(replicas, pod)
		} else {
			unrelated = append(unrelated, pod)
		}
	}
	return replicas, unrelated
}
