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
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Evidence is what the plugin has read about an adopted lease's Pods and policy. Each field may be nil. No Pod in it has finished.
type Evidence struct {
	// Holder is the Pod that the Lease names, even if its claim has expired. Only a lease that NeedsHolderPod has one.
	Holder *corev1.Pod
	// UnselectedLeader is the Pod of the present leader, if the selector misses it. Unlike Holder, it is looked for only by its name, and only
	// in the Lease's namespace.
	UnselectedLeader *corev1.Pod
	// Selected are the Pods that the adoption's selector matches.
	Selected []*corev1.Pod
	// Policy applies to the lease.
	Policy *v1alpha1.LeasePolicy
}

// Mismatch says why the holder is none of the selected Pods.
type Mismatch int

const (
	// NoMismatch means that the holder is a selected Pod, or that it does not matter: the lease is not adopted, or is only observed for
	// another reason.
	NoMismatch Mismatch = iota
	// HolderLeft means that the holder seems to have gone, although the Lease still names it.
	HolderLeft
	// HeldByOtherWorkload means that the leader belongs to one workload, and the selected Pods all belong to others.
	HeldByOtherWorkload
	// HolderUnmatched means that the holder still seems to run, and nothing else explains it.
	HolderUnmatched
)

// Verdict says whether an adoption's selector misses the holder. Its zero value means that nothing says so.
//
// It has two independent parts. Mismatch is what to tell the user, and may be a suspicion. Stale is proof, on which a command may act.
type Verdict struct {
	// Mismatch goes by the election and by Evidence.UnselectedLeader. Workloads is set if it is HeldByOtherWorkload.
	Mismatch  Mismatch
	Workloads *WorkloadMismatch
	// Stale goes by Evidence.Holder or the policy's status, and is nil without proof. The status can outlast the holder.
	Stale *Adoption
}

// Judge returns the verdict on any lease, adopted or not.
func Judge(x *election.Explanation, e Evidence) Verdict {
	verdict := Verdict{Workloads: findWorkloadMismatch(e.UnselectedLeader, e.Selected), Stale: e.staleAdoption(x)}
	switch {
	case verdict.Workloads != nil:
		verdict.Mismatch = HeldByOtherWorkload
	case !x.MissesHolder:
	case e.showsThatHolderLeft(x):
		verdict.Mismatch = HolderLeft
	default:
		verdict.Mismatch = HolderUnmatched
	}
	return verdict
}

// NeedsHolderPod reports whether an adopted Lease names a holder that is none of the selected Pods, so that Evidence.Holder is worth a
// search. That is no verdict, because a Lease also names a leader whose Pod has just been deleted.
func NeedsHolderPod(x *election.Explanation) bool {
	if x.Adoption == nil || x.Adoption.Selector == "" || x.Identity == "" || x.Identity == v1alpha1.RevokedHolder {
		return false
	}
	name := x.NameOf(x.Identity)
	return !slices.ContainsFunc(x.Ranking, func(c election.Standing) bool { return c.Name == name })
}

func (e Evidence) showsThatHolderLeft(x *election.Explanation) bool {
	if e.UnselectedLeader != nil {
		return e.UnselectedLeader.DeletionTimestamp != nil
	}
	// A ready policy means that the coordinator has seen no renewal by the holder since the holder's Pod disappeared.
	return isReady(e.Policy) || !protocol.Read(x.Lease).IsRenewedAt(x.Now)
}

func isReady(policy *v1alpha1.LeasePolicy) bool {
	if policy == nil {
		return false
	}
	ready := meta.FindStatusCondition(policy.Status.Conditions, v1alpha1.LeasePolicyReady)
	return ready != nil && ready.Status == metav1.ConditionTrue && ready.ObservedGeneration == policy.Generation
}

// staleAdoption returns the adoption if the selector misses the holder's Pod, or if the policy's status says so. Otherwise it returns nil.
func (e Evidence) staleAdoption(x *election.Explanation) *Adoption {
	if !NeedsHolderPod(x) {
		return nil
	}
	adoption := &Adoption{Lease: x.Key, Selector: x.Adoption.Selector, Identity: x.Identity}
	if e.Policy != nil && e.Policy.Spec.Pods != nil {
		adoption.Policy = e.Policy
	}
	switch {
	case e.Holder != nil && e.Holder.DeletionTimestamp == nil && !Selects(x.Adoption.PodSelection, x.Key.Namespace, e.Holder):
		adoption.Holder = e.Holder
	case adoption.Policy == nil || !reportsMissedHolder(e.Policy, x.Key.Name):
		return nil
	default:
		adoption.namesakes = namesakesOfHolder(x)
	}
	return adoption
}

func namesakesOfHolder(x *election.Explanation) (names []string) {
	var candidates []*strategy.Candidate
	for _, standing := range x.Ranking {
		candidates = append(candidates, standing.Candidate.Candidate)
	}
	holders, _ := podcandidate.HolderOf(x.Identity, candidates)
	for _, holder := range holders {
		names = append(names, holder.Name)
	}
	return names
}

// Selects reports whether the selection matches one of the Pods. Its namespace defaults to leaseNamespace. An invalid selector matches none.
func Selects(selection protocol.PodSelection, leaseNamespace string, pods ...*corev1.Pod) bool {
	selector, err := protocol.ParseSelector(selection.Selector)
	return err == nil && slices.ContainsFunc(pods, func(pod *corev1.Pod) bool {
		return pod.Namespace == cmp.Or(selection.Namespace, leaseNamespace) && selector.Matches(labels.Set(pod.Labels))
	})
}

// reportsMissedHolder reports whether the coordinator has seen the lease renewed by a holder outside the policy's Pods. It gives the same
// reasons for an idle lease, but the policy is then ready.
func reportsMissedHolder(policy *v1alpha1.LeasePolicy, lease string) bool {
	missesHolder := func(l v1alpha1.LeaseStatus) bool {
		return l.Name == lease && l.Leader != "" && (l.Reason == v1alpha1.PolicyNoMatchingPods || l.Reason == v1alpha1.PolicyHolderNotMatched)
	}
	return policy.Status.ObservedGeneration == policy.Generation && meta.IsStatusConditionFalse(policy.Status.Conditions, v1alpha1.LeasePolicyReady) &&
		slices.ContainsFunc(policy.Status.Leases, missesHolder)
}
