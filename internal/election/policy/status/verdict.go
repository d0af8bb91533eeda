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

package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// grade says how well a policy works for a lease. Worse grades are lower.
type grade uint8

const (
	// gradeStalled fails a deploy at once, so it rests only on the spec and the Lease. Whatever else is amiss, a rollout that is under
	// way may mend it: one of the workload, of the coordinator or of another policy.
	gradeStalled grade = iota
	// gradeBroken keeps a deploy waiting, and fails it if it lasts.
	gradeBroken
	// gradePending is not known yet.
	gradePending
	// gradeIdle leaves the coordinator nothing to do, through no fault of the policy.
	gradeIdle
	gradeCoordinated
)

// verdict is how a policy works, for one lease or for all.
type verdict struct {
	grade           grade
	reason, message string
}

func stalled(reason, message string) verdict { return verdict{gradeStalled, reason, message} }
func broken(reason, message string) verdict  { return verdict{gradeBroken, reason, message} }
func pending(message string) verdict         { return verdict{gradePending, v1alpha1.PolicyPending, message} }
func idle(reason, message string) verdict    { return verdict{gradeIdle, reason, message} }

// condition returns the condition Ready.
func (v verdict) condition() metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.LeasePolicyReady, Status: metav1.ConditionTrue, Reason: v.reason, Message: v.message}
	switch v.grade {
	case gradeStalled, gradeBroken:
		c.Status = metav1.ConditionFalse
	case gradePending:
		c.Status = metav1.ConditionUnknown
	case gradeIdle, gradeCoordinated:
	}
	return c
}

// judge returns the first thing that keeps the policy from working for a lease, in the order in which they have to be fixed.
func judge(p *policy.Policy, x *election.Explanation, in Input) verdict {
	registered := x.Adoption == nil && len(x.Ranking) > 0
	adopts := !registered && x.Resolved.Pods.Value.Selector != ""
	switch unknown, overridden := unknownStrategy(p, in.Settings), overriddenBy(p, x.Resolved); {
	case unknown != "":
		return broken(v1alpha1.PolicyUnknownStrategy, unknown)
	case isNoElection(x):
		return stalled(v1alpha1.PolicyOnlyObserved, "It is a heartbeat or a coordinator's lock, and is never coordinated.")
	case overridden != "":
		return broken(v1alpha1.PolicyOverridden, overridden)
	case adopts && !in.WatchesPods:
		return broken(v1alpha1.PolicyPodsNotWatched, "The coordinator does not watch Pods. Install it with config/pods, or with the chart's pods.enabled=true.")
	case x.Lease == nil:
		return idle(v1alpha1.PolicyLeaseNotFound, "The Lease does not exist. The policy takes effect when it is created.")
	case adopts:
		return judgeAdopted(x, in.PodsOutdated != nil && in.PodsOutdated(x.Key))
	case registered:
		return judgeElection(x)
	case x.Leader() == "" || wasAppointed(x):
		return idle(v1alpha1.PolicyNoCandidates, noCandidates)
	}
	return unknownHolder(x, v1alpha1.PolicyNoCandidates, noCandidates)
}

func isNoElection(x *election.Explanation) bool {
	return x.Decision.Reason == election.ReasonExcluded || x.Lease != nil && !protocol.IsElection(x.Lease)
}

const noCandidates = "No candidate is registered for it. If it uses plain leader election, name its Pods in spec.pods."

// wasAppointed reports whether the holder was a registered candidate when its term began. Its LeaseCandidate may go with its Pod,
// before its claim expires.
func wasAppointed(x *election.Explanation) bool {
	change, ok := protocol.LastChange(x.Lease)
	return ok && change.Term == 0
}

// unknownHolder judges a holder that the policy does not cover. That is a mistake only if the holder is alive.
func unknownHolder(x *election.Explanation, reason, message string) verdict {
	if x.Unconfirmed {
		return pending(fmt.Sprintf("The coordinator does not know yet whether holder %q is still running. %s", x.Identity, message))
	}
	return broken(reason, message)
}

// unknownStrategy returns a sentence if the coordinator does not have the policy's strategy.
func unknownStrategy(p *policy.Policy, settings *policy.Settings) string {
	if p.Strategy == settings.IfKnown(p.Strategy) {
		return ""
	}
	return fmt.Sprintf("The coordinator has no strategy %q, so spec.strategy is ignored. It has %q.", p.Strategy, settings.Strategies.Names())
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

const onlyObserved = "It is only observed: "

// WhyOnlyObserved returns the election.Explanation.ObservedOnly that the status of a lease reports; "" if it reports none.
func WhyOnlyObserved(s v1alpha1.LeaseStatus) string {
	why, found := strings.CutPrefix(s.Message, onlyObserved)
	if !found {
		return ""
	}
	return strings.TrimSuffix(why, ".")
}

const outdatedPods = "The coordinator's watch of Pods is interrupted, so it does not know which Pods there are now."

// judgeAdopted judges a lease whose candidates are Pods. If they are outdated, it concludes nothing from what they lack.
func judgeAdopted(x *election.Explanation, outdated bool) verdict {
	pods := x.Resolved.Pods.Value
	where := fmt.Sprintf("selector %s in namespace %s", pods.Selector, cmp.Or(pods.Namespace, x.Key.Namespace))
	noPod := fmt.Sprintf("No Pod matches %s.", where)
	missed := x.MissesHolder && x.Leader() != ""
	others := otherContainers(x)
	lacksPod := x.MissesHolder || len(x.Ranking) == 0 || len(others) > 0
	switch {
	case x.Adoption == nil || x.Adoption.PodSelection != pods:
		return pending("The coordinator has not listed its Pods yet.")
	case outdated && lacksPod && x.Leader() == "":
		return idle(v1alpha1.PolicyNoCandidates, "It has no leader. "+outdatedPods)
	case outdated && lacksPod:
		return pending(outdatedPods)
	case x.Adoption.Problem != "":
		return broken(v1alpha1.PolicyPodsNotWatched, sentence(onlyObserved+x.Adoption.Problem))
	case !protocol.Read(x.Lease).Expires():
		// It is a plain lock that a pattern matches, or was created for an elector that has yet to start.
		return idle(v1alpha1.PolicyOnlyObserved, sentence(x.Decision.Why()))
	case missed && len(x.Ranking) == 0:
		return unknownHolder(x, v1alpha1.PolicyNoMatchingPods, fmt.Sprintf("No Pod matches %s, although %q holds the Lease.", where, x.Identity))
	case missed:
		return unknownHolder(x, v1alpha1.PolicyHolderNotMatched, fmt.Sprintf("Holder %q cannot be matched to one of the Pods of %s.", x.Leader(), where))
	case len(others) > 0:
		return broken(v1alpha1.PolicyContainerNotFound, fmt.Sprintf("No Pod of %s has a long-running container %q, so failover is not fast. Set spec.pods.container to one of: %s.",
			where, pods.Container, strings.Join(others, ", ")))
	case len(x.Ranking) == 0:
		return idle(v1alpha1.PolicyNoMatchingPods, noPod)
	case x.MissesHolder:
		return idle(v1alpha1.PolicyHolderNotMatched, fmt.Sprintf("It has no leader. Its last holder could not be matched to one of the Pods of %s.", where))
	case x.ObservedOnly != "":
		return broken(v1alpha1.PolicyOnlyObserved, sentence(onlyObserved+x.ObservedOnly))
	}
	v := judgeElection(x)
	if v.grade == gradeCoordinated && !protocol.Steered(x.Lease) {
		return pending("The coordinator has not marked the Lease as adopted yet.")
	}
	return v
}

// otherContainers returns the names to choose from, if no replica has the container that is named. One that has it is enough, so
// that a rollout may rename the container.
func otherContainers(x *election.Explanation) (names []string) {
	for _, c := range x.Ranking {
		switch {
		case c.Pod == nil || c.Pod.OneOff:
		case len(c.Pod.OtherContainers) == 0:
			return nil
		default:
			names = append(names, c.Pod.OtherContainers...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// judgeElection judges a lease that has candidates or Pods.
func judgeElection(x *election.Explanation) verdict {
	switch x.Decision.Reason {
	case election.ReasonPaused:
		return idle(v1alpha1.PolicyOnlyObserved, sentence(x.Decision.Why()))
	case election.ReasonInTree, election.ReasonUnsteerable, election.ReasonStrategyConflict:
		return broken(v1alpha1.PolicyOnlyObserved, sentence(x.Decision.Why()))
	case election.ReasonForeignStrategy:
		return broken(v1alpha1.PolicyUnknownStrategy, fmt.Sprintf("The coordinator has no strategy %q. Name another in spec.strategy.", x.Strategy))
	case election.ReasonNoAdmissibleCandidate:
		return idle(v1alpha1.PolicyNoCandidates, sentence(x.Decision.Why()))
	case election.ReasonHolderNotCoordinated:
		if x.Adoption == nil && !wasAppointed(x) {
			return unknownHolder(x, v1alpha1.PolicyHolderNotMatched, fmt.Sprintf("Holder %q is none of the registered candidates.", x.Identity))
		}
	}
	return verdict{grade: gradeCoordinated, reason: v1alpha1.PolicyCoordinated}
}
