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

// Package status computes the status of a LeasePolicy from the explanations of its leases. It is pure.
package status

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// maxStatusText is how many bytes a text in the status of a LeasePolicy may have.
const maxStatusText = 1024

// Input is what the status of a policy depends on.
type Input struct {
	// Leases explains those that the policy names or matches, in order of their names.
	Leases   iter.Seq[*election.Explanation]
	Settings *election.Settings
	// WatchesPods is set if the coordinator runs with config/pods.
	WatchesPods bool
	// Stored is the status so far. Its condition keeps its time unless it changes, and then gets Now.
	Stored v1alpha1.LeasePolicyStatus
	Now    time.Time
}

// Of returns the status of the policy. It has no time or count that a renewal would change.
func Of(p *policy.Policy, in Input) v1alpha1.LeasePolicyStatus {
	var ready, unready []v1alpha1.LeaseStatus
	var leaders []string
	for x := range in.Leases {
		lease := leaseStatus(p, x, in)
		if lease.Reason == v1alpha1.PolicyCoordinated {
			ready = append(ready, lease)
		} else {
			unready = append(unready, lease)
		}
		if lease.Leader != "" {
			leaders = append(leaders, lease.Leader)
		}
	}
	// What is wrong for certain comes before what is not known yet.
	slices.SortStableFunc(unready, func(a, b v1alpha1.LeaseStatus) int { return cmp.Compare(pendingLast(a), pendingLast(b)) })

	all := slices.Concat(unready, ready)
	status := v1alpha1.LeasePolicyStatus{
		Conditions:  slices.Clone(in.Stored.Conditions),
		ReadyLeases: fmt.Sprintf("%d/%d", len(ready), len(all)),
		Leaders:     clip(firstOf(slices.Compact(slices.Sorted(slices.Values(leaders))))),
		Leases:      all[:min(len(all), v1alpha1.MaxLeaseStatuses)],
	}
	slices.SortFunc(status.Leases, func(a, b v1alpha1.LeaseStatus) int { return cmp.Compare(a.Name, b.Name) })

	condition := metav1.Condition{Type: v1alpha1.LeasePolicyReady, Status: metav1.ConditionFalse, ObservedGeneration: p.Generation, LastTransitionTime: metav1.NewTime(in.Now)}
	condition.Reason, condition.Message = readiness(p, ready, unready, in.Settings)
	switch condition.Reason {
	case v1alpha1.PolicyCoordinated:
		condition.Status = metav1.ConditionTrue
	case v1alpha1.PolicyPending:
		condition.Status = metav1.ConditionUnknown
	}
	condition.Message = clip(condition.Message)
	meta.SetStatusCondition(&status.Conditions, condition)
	return status
}

func pendingLast(lease v1alpha1.LeaseStatus) int {
	if lease.Reason == v1alpha1.PolicyPending {
		return 1
	}
	return 0
}

// readiness returns the reason and the message of the condition Ready.
func readiness(p *policy.Policy, ready, unready []v1alpha1.LeaseStatus, settings *election.Settings) (reason, message string) {
	switch unknown := unknownStrategy(p, settings); {
	case p.Invalid != "":
		return v1alpha1.PolicyInvalid, "The policy has no effect: " + p.Invalid
	case unknown != "":
		return v1alpha1.PolicyUnknownStrategy, unknown
	case len(unready) == 1:
		return unready[0].Reason, fmt.Sprintf("Lease %s: %s", unready[0].Name, unready[0].Message)
	case len(unready) > 1:
		return unready[0].Reason, fmt.Sprintf("%d leases are not ready. Lease %s: %s", len(unready), unready[0].Name, unready[0].Message)
	case len(ready) == 0:
		return v1alpha1.PolicyLeaseNotFound, fmt.Sprintf("No Lease in namespace %s matches %q.", p.Key.Namespace, p.Leases)
	case len(ready) == 1:
		return v1alpha1.PolicyCoordinated, fmt.Sprintf("Lease %s is coordinated by strategy %s.", ready[0].Name, ready[0].Strategy)
	}
	return v1alpha1.PolicyCoordinated, fmt.Sprintf("All %d leases are coordinated.", len(ready))
}

// unknownStrategy returns a sentence if the coordinator does not have the policy's strategy.
func unknownStrategy(p *policy.Policy, settings *election.Settings) string {
	if p.Strategy == settings.OfLeases().IfKnown(p.Strategy) {
		return ""
	}
	return fmt.Sprintf("The coordinator has no strategy %q, so spec.strategy is ignored. It has %q.", p.Strategy, settings.Strategies.Names())
}

func leaseStatus(p *policy.Policy, x *election.Explanation, in Input) v1alpha1.LeaseStatus {
	status := v1alpha1.LeaseStatus{Name: x.Key.Name, Strategy: string(x.Strategy), Leader: x.Leader(), Standbys: int32(x.Standbys()), VersionSkew: x.Skew()}
	status.Reason, status.Message = leaseReadiness(p, x, in)
	if leader := x.Leading(); leader != nil {
		status.Node, status.Pod = leader.Node, x.Failover.Pod
		if leader.Pod != nil {
			status.Pod = leader.Name
		}
		if !leader.Binary.Unreleased() {
			status.Version = leader.Binary.Text
		}
		if status.FastFailover = x.Failover.Fast(); !status.FastFailover {
			status.FastFailoverReason, status.FastFailoverMessage = string(x.Failover.Obstacle()), sentence(x.Failover.Sentence())
		}
	}
	// Most of these are written by other clients, and the API server would refuse the whole status for one that is too long.
	for _, text := range []*string{
		&status.Message, &status.Strategy, &status.Leader, &status.Pod, &status.Node, &status.Version, &status.VersionSkew, &status.FastFailoverMessage,
	} {
		*text = clip(*text)
	}
	return status
}

// leaseReadiness returns the first thing that keeps the policy from working for a lease, in the order in which they have to be fixed.
func leaseReadiness(p *policy.Policy, x *election.Explanation, in Input) (reason, message string) {
	registered := x.Adoption == nil && len(x.Ranking) > 0
	adopts := !registered && x.Resolved.Pods.Value.Selector != ""
	switch unknown, overridden := unknownStrategy(p, in.Settings), overriddenBy(p, x.Resolved); {
	case unknown != "":
		return v1alpha1.PolicyUnknownStrategy, unknown
	case x.Decision.Reason == election.ReasonExcluded, x.Lease != nil && !protocol.IsElection(x.Lease):
		return v1alpha1.PolicyOnlyObserved, "It is a heartbeat or a coordinator's lock, and is never coordinated."
	case overridden != "":
		return v1alpha1.PolicyOverridden, overridden
	case adopts && !in.WatchesPods:
		return v1alpha1.PolicyPodsNotWatched, "The coordinator does not watch Pods. Install it with config/pods, or with the chart's pods.enabled=true."
	case x.Lease == nil:
		return v1alpha1.PolicyLeaseNotFound, "The Lease does not exist. The policy takes effect when it is created."
	case adopts:
		return adoptedReadiness(x)
	case !registered:
		return v1alpha1.PolicyNoCandidates, "No candidate is registered for it. If it uses plain leader election, name its Pods in spec.pods."
	}
	return electionReadiness(x)
}

// overriddenBy returns a sentence on what takes precedence over the policy; "" if nothing does.
func overriddenBy(p *policy.Policy, r policy.Resolved) string {
	switch {
	case r.Policy != nil && r.Policy.Key != p.Key:
		return fmt.Sprintf("LeasePolicy %s takes precedence, because it matches more specifically or is older.", r.Policy.Key.Name)
	case p.Pods.Selector != "" && p.Pods != r.Pods.Value:
		return fmt.Sprintf("adoptedLeases in the coordinator's configuration file takes precedence over spec.pods, with selector %s.", r.Pods.Value.Selector)
	case p.Strategy != "" && p.Strategy != r.Strategy.Value && r.Strategy.Source == strategy.SourceFlag:
		return fmt.Sprintf("The coordinator's --lease-strategy takes precedence over spec.strategy, with %s.", r.Strategy.Value)
	case p.Strategy != "" && p.Strategy != r.Strategy.Value:
		return fmt.Sprintf("leaseStrategies in the coordinator's configuration file takes precedence over spec.strategy, with %s.", r.Strategy.Value)
	case p.MinTerm != nil && *p.MinTerm != r.MinTerm.Value:
		return fmt.Sprintf("The coordinator's minimum term of %s takes precedence over spec.minTerm.", r.MinTerm.Value)
	case p.IgnoreCordons != nil && *p.IgnoreCordons != r.IgnoreCordons.Value:
		return "The coordinator ignores all cordons, which takes precedence over spec.ignoreCordons."
	}
	return ""
}

func adoptedReadiness(x *election.Explanation) (reason, message string) {
	pods := x.Resolved.Pods.Value
	where := fmt.Sprintf("selector %s in namespace %s", pods.Selector, cmp.Or(pods.Namespace, x.Key.Namespace))
	switch {
	case x.Adoption == nil || x.Adoption.PodSelection != pods:
		return v1alpha1.PolicyPending, "The coordinator has not listed its Pods yet."
	case x.Adoption.Problem != "":
		return v1alpha1.PolicyPodsNotWatched, sentence("it is only observed: " + x.Adoption.Problem)
	case len(x.Ranking) == 0:
		return v1alpha1.PolicyNoMatchingPods, fmt.Sprintf("No Pod matches %s.", where)
	case x.Leader() != "" && x.Leading() == nil:
		return v1alpha1.PolicyHolderNotMatched, fmt.Sprintf("Holder %q cannot be matched to one of the Pods of %s.", x.Leader(), where)
	}
	if x.ObservedOnly != "" {
		return v1alpha1.PolicyOnlyObserved, sentence("it is only observed: " + x.ObservedOnly)
	}
	if reason, message = electionReadiness(x); reason == v1alpha1.PolicyCoordinated && !protocol.Steered(x.Lease) {
		return v1alpha1.PolicyPending, "The coordinator has not marked the Lease as adopted yet."
	}
	return reason, message
}

// electionReadiness judges a lease that has candidates or Pods.
func electionReadiness(x *election.Explanation) (reason, message string) {
	switch x.Decision.Reason {
	case election.ReasonPaused, election.ReasonInTree, election.ReasonUnsteerable, election.ReasonStrategyConflict:
		return v1alpha1.PolicyOnlyObserved, sentence(x.Decision.Why())
	case election.ReasonForeignStrategy:
		return v1alpha1.PolicyUnknownStrategy, fmt.Sprintf("The coordinator has no strategy %q. Name another in spec.strategy.", x.Strategy)
	case election.ReasonNoAdmissibleCandidate:
		return v1alpha1.PolicyNoCandidates, sentence(x.Decision.Why())
	case election.ReasonHolderNotCoordinated:
		return v1alpha1.PolicyHolderNotMatched, fmt.Sprintf("Holder %q is none of the registered candidates.", x.Identity)
	}
	return v1alpha1.PolicyCoordinated, ""
}

// sentence makes one of a phrase that begins with an ordinary word.
func sentence(phrase string) string { return strings.ToUpper(phrase[:1]) + phrase[1:] + "." }

// firstOf returns "a", or "a and 2 more".
func firstOf(names []string) string {
	if len(names) > 1 {
		return fmt.Sprintf("%s and %d more", names[0], len(names)-1)
	}
	return strings.Join(names, "")
}

// clip shortens a text to what a status may hold.
func clip(text string) string {
	if len(text) <= maxStatusText {
		return text
	}
	return strings.ToValidUTF8(text[:maxStatusText-len("...")], "") + "..."
}
