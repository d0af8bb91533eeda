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

// Package stale recognizes an adoption whose selector misses the Lease's holder, as after an upgrade that has replaced the workload, and
// says how to mend it. It reads and changes nothing itself.
//
// Of is the plugin's answer. The coordinator does not see a Pod that the selector misses, so it goes by what it has observed of the Lease;
// see election.Explanation.MissesHolder. Of takes that from the policy's status.
package stale

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Adoption is an adoption that no longer fits. Its lease is as good as a plain one.
type Adoption struct {
	Lease types.NamespacedName
	// Selector is the one that misses the holder, whose holderIdentity is Identity.
	Selector, Identity string
	// Holder is the holder's Pod; nil if it is not known.
	Holder *corev1.Pod
	// Policy adopts the lease. It is nil if an annotation or the coordinator's configuration does, or if the policy could not be read.
	Policy *v1alpha1.LeasePolicy
	// namesakes are the selected Pods that could be the holder, if those are several. The selector may then be right.
	namesakes []string
}

// MayBe reports whether the Lease of an adopted lease names a holder that is none of the selected Pods. That alone does not make the adoption
// stale, because a Lease also names a leader whose Pod has just been deleted.
func MayBe(x *election.Explanation) bool {
	if x.Adoption == nil || x.Adoption.Selector == "" || x.Identity == "" || x.Identity == v1alpha1.RevokedHolder {
		return false
	}
	name := x.NameOf(x.Identity)
	return !slices.ContainsFunc(x.Ranking, func(c election.Standing) bool { return c.Name == name })
}

// Of returns the lease's adoption if it is stale, and otherwise nil. The evidence is the holder's Pod, which the selector does not match, or
// else the status of the policy that applies to the lease. Both may be nil.
func Of(x *election.Explanation, holder *corev1.Pod, policy *v1alpha1.LeasePolicy) *Adoption {
	if !MayBe(x) {
		return nil
	}
	adoption := &Adoption{Lease: x.Key, Selector: x.Adoption.Selector, Identity: x.Identity}
	if policy != nil && policy.Spec.Pods != nil {
		adoption.Policy = policy
	}
	switch {
	case holder != nil && holder.DeletionTimestamp == nil && !Selects(x.Adoption.PodSelection, x.Key.Namespace, holder):
		adoption.Holder = holder
	case adoption.Policy == nil || !reportsMissedHolder(policy, x.Key.Name):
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

// Problem says what is wrong, as a clause without a full stop.
func (a *Adoption) Problem() string {
	subject := fmt.Sprintf("%s is adopted, but not coordinated", a.Lease)
	if a.Policy != nil {
		subject = fmt.Sprintf("LeasePolicy %s/%s is not ready", a.Policy.Namespace, a.Policy.Name)
	}
	if a.Holder == nil {
		return fmt.Sprintf("%s: holder %q of Lease %s cannot be matched to one Pod of selector %s", subject, a.Identity, a.Lease.Name, a.Selector)
	}
	return fmt.Sprintf("%s: selector %s misses Pod %s/%s, which holds Lease %s", subject, a.Selector, a.Holder.Namespace, a.Holder.Name, a.Lease.Name)
}

// Remedy says how to mend the adoption, as sentences without the last full stop. plugin is the command by which the user runs the plugin.
func (a *Adoption) Remedy(plugin string) string {
	if len(a.namesakes) > 1 {
		return fmt.Sprintf("Pods %s could all be that holder. If they share that identity, several can lead at once, under any election. Keep the replicas apart with podAntiAffinity",
			strings.Join(a.namesakes, ", "))
	}
	command := fmt.Sprintf("%s adopt %s --selector SELECTOR", plugin, a.Lease)
	if a.Holder != nil && a.Holder.Namespace != a.Lease.Namespace {
		command += " --pods-namespace " + a.Holder.Namespace
	}
	if a.Holder != nil && podinfo.WorkloadArgument(a.Holder) != "" {
		command = fmt.Sprintf("%s adopt -n %s %s", plugin, a.Holder.Namespace, podinfo.WorkloadArgument(a.Holder))
	}
	if manager := ManagerOf(a.Policy); manager != "" {
		return fmt.Sprintf("Change spec.pods of the policy in %s. `%s --dry-run -o yaml` prints the new value", manager, command)
	}
	return fmt.Sprintf("To mend it, run `%s`", command)
}
