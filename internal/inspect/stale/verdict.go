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

// Evidence is what is known about an adopted lease, besides its election. Each field may be nil. No Pod in it has finished.
type Evidence struct {
	// Holder is the Pod that the Lease names, even if the claim has expired. It is looked for only if NeedsHolderPod, also by its node
	// and in the adoption's namespace. Verdict.Stale needs only Holder and Policy.
	Holder *corev1.Pod
	// Outsider is the Pod of a present leader that is none of the Selected. It is usually Holder, but is looked for only by its name, and
	// in the Lease's namespace. Verdict.Mismatch goes by it, and not by Holder.
	Outsider *corev1.Pod
	Selected []*corev1.Pod
	// Policy applies to the lease.
	Policy *v1alpha1.LeasePolicy
}

// Mismatch says why the holder is none of the selected Pods.
type Mismatch int

const (
	// NoMismatch means that the election does not complain about the holder. It has matched it, or the lease is not adopted, or is left
	// to plain election for a weightier reason.
	NoMismatch Mismatch = iota
	// HolderLeft means that the holder seems to have gone, and to have left its claim behind.
	HolderLeft
	// HeldByRival means that the leader belongs to another workload than all selected Pods.
	HeldByRival
	// HolderUnmatched means that the holder still seems to run, and nothing else explains it.
	HolderUnmatched
)

// Verdict says whether an adoption's selector misses the holder. Its zero value means that nothing says so.
type Verdict struct {
	// Mismatch is about the present, and may be a mere suspicion. Rival is set if it is HeldByRival.
	Mismatch Mismatch
	Rival    *Rival
	// Stale is set if a Pod or the policy's status proves that the selector has missed the holder. Only then may a command act on it. The
	// proof can outlast the holder, so it goes with any Mismatch.
	Stale *Adoption
}

// Judge returns the verdict on any lease, adopted or not.
func Judge(x *election.Explanation, e Evidence) Verdict {
	verdict := Verdict{Rival: rivalOf(e.Outsider, e.Selected), Stale: e.staleAdoption(x)}
	switch {
	case verdict.Rival != nil:
		verdict.Mismatch = HeldByRival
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
	if e.Outsider != nil {
		return e.Outsider.DeletionTimestamp != nil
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

// staleAdoption goes by the holder's Pod, or else by the policy's status. It returns nil if neither is proof.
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

// Selects reports whether the selection of a Lease in that namespace has one of the Pods. An invalid selector has none.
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
