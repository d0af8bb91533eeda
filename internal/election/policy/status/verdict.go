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
	// gradeStalled makes deployment tools fail at once, so it depends only on the spec and the Lease. Any other problem may be fixed by a
	// rollout in progress, whether of the workload, the coordinator or another policy.
	gradeStalled grade = iota
	// gradeBroken means that the policy does not work. Deployment tools wait, and fail at their timeout.
	gradeBroken
	// gradePending means that the coordinator does not know yet whether the policy works.
	gradePending
	// gradeIdle means that the policy is correct, but the coordinator has nothing to do, for example because the lease is paused.
	gradeIdle
	gradeCoordinated
)

// verdict says whether a policy works and why, for one lease or for all of its leases.
type verdict struct {
	grade           grade
	reason, message string
	// onlyObservedCause is the value for the field of that name in v1alpha1.LeaseStatus.
	onlyObservedCause string
}

func stalledVerdict(reason, message string) verdict {
	return verdict{grade: gradeStalled, reason: reason, message: message}
}

func brokenVerdict(reason, message string) verdict {
	return verdict{grade: gradeBroken, reason: reason, message: message}
}

func pendingVerdict(message string) verdict {
	return verdict{grade: gradePending, reason: v1alpha1.PolicyPending, message: message}
}

func idleVerdict(reason, message string) verdict {
	return verdict{grade: gradeIdle, reason: reason, message: message}
}

// onlyObservedVerdict returns the verdict on an adopted lease that the coordinator cannot steer, for the given cause.
func onlyObservedVerdict(reason, cause string) verdict {
	return verdict{grade: gradeBroken, reason: reason, message: "It is only observed: " + cause + ".", onlyObservedCause: cause}
}

// readyCondition returns the verdict as the policy's Ready condition.
func (v verdict) readyCondition() metav1.Condition {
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

// leaseVerdict returns the verdict on one lease. Of several problems, it reports the problem that must be fixed first.
func leaseVerdict(p *policy.Policy, explanation *election.Explanation, in Input) verdict {
	v := coordinationVerdict(p, explanation, in)
	switch overridden := cmp.Or(overriddenSetting(p, explanation.Resolved), overriddenStops(p, explanation)); {
	case in.DryRun && (v.grade == gradeCoordinated || v == notMarkedYet):
		return idleVerdict(v1alpha1.PolicyDryRun, "The coordinator is in a dry run, so it only records the changes of leader.")
	case v.grade != gradeCoordinated:
	case overridden != "":
		v.reason, v.message = v1alpha1.PolicyOverridden, "It is coordinated. "+overridden
	case explanation.Decision.StrategyFailure != "":
		v.message = toSentence(explanation.Decision.StrategyFailure)
	case unfollowedStopsMessage(p, explanation) != "":
		v.message = "It is coordinated. " + unfollowedStopsMessage(p, explanation)
	}
	return v
}

// overriddenStops returns a message if the lease follows announced stops although the policy says that it should not; otherwise "".
func overriddenStops(p *policy.Policy, explanation *election.Explanation) string {
	if p.FollowAnnouncedStops == nil || *p.FollowAnnouncedStops || len(explanation.Stops.Followed) == 0 {
		return ""
	}
	return "The coordinator has this lease of the control plane follow announced stops, which takes precedence over spec.followAnnouncedStops."
}

// unfollowedStopsMessage says why the lease follows no announced stop although the policy asks for that; otherwise it returns "".
func unfollowedStopsMessage(p *policy.Policy, explanation *election.Explanation) string {
	stops := explanation.Stops
	if !p.AsksForAnnouncedStops() || len(stops.Followed) > 0 || len(stops.Obstacles) == 0 {
		return ""
	}
	return "spec.followAnnouncedStops has no effect: " + strings.Join(stops.Obstacles, ", and ") + "."
}

// coordinationVerdict says whether the policy is in force for the lease.
func coordinationVerdict(p *policy.Policy, explanation *election.Explanation, in Input) verdict {
	hasRegisteredCandidates := explanation.Adoption == nil && len(explanation.Ranking) > 0
	adoptsPods := !hasRegisteredCandidates && explanation.Resolved.Pods.Value.Selector != ""
	unknownMessage := unknownStrategyMessage(p, in.Settings)
	overriddenMessage := overrideMessage(p, explanation.Resolved)
	switch {
	case p.KeepsUnadopted && (overriddenMessage != "" || unknownMessage == "" && !hasRegisteredCandidates && !adoptsPods):
		return idleVerdict(v1alpha1.PolicyNoCandidates, "The policy only keeps standing adoption off the lease. To end that, delete the policy.")
	case unknownMessage != "":
		return brokenVerdict(v1alpha1.PolicyUnknownStrategy, unknownMessage)
	case isNeverCoordinated(explanation):
		return stalledVerdict(v1alpha1.PolicyOnlyObserved, "It is a heartbeat or a coordinator's lock, and is never coordinated.")
	case overriddenMessage != "":
		return brokenVerdict(v1alpha1.PolicyOverridden, overriddenMessage)
	case adoptsPods && !in.WatchesPods:
		return brokenVerdict(v1alpha1.PolicyPodsNotWatched,
			"The coordinator does not watch Pods. Install it with config/pods, or with the chart's pods.enabled=true.")
	case explanation.Lease == nil:
		return idleVerdict(v1alpha1.PolicyLeaseNotFound, "The Lease does not exist. The policy takes effect when it is created.")
	case adoptsPods:
		return adoptedLeaseVerdict(explanation, in.PodsOutdated != nil && in.PodsOutdated(explanation.Key))
	case hasRegisteredCandidates:
		return electionVerdict(explanation)
	case explanation.Leader() == "" || wasAppointed(explanation):
		return idleVerdict(v1alpha1.PolicyNoCandidates, noCandidatesMessage)
	}
	return unknownHolderVerdict(explanation, v1alpha1.PolicyNoCandidates, noCandidatesMessage)
}

func isNeverCoordinated(explanation *election.Explanation) bool {
	return explanation.Decision.Reason == election.ReasonExcluded || explanation.Lease != nil && !protocol.IsElection(explanation.Lease)
}

const noCandidatesMessage = "No candidate is registered for it. If it uses plain leader election, name its Pods in spec.pods."

// wasAppointed reports whether the holder was a registered candidate when its term began. The holder's LeaseCandidate may have been deleted
// with its Pod while the Lease has not expired yet.
func wasAppointed(explanation *election.Explanation) bool {
	change, ok := protocol.LastChange(explanation.Lease)
	return ok && change.Term == 0
}

// unknownHolderVerdict returns the verdict on a lease whose holder is neither a selected Pod nor a registered candidate. That is a
// misconfiguration only if the holder is still running.
func unknownHolderVerdict(explanation *election.Explanation, reason, message string) verdict {
	if explanation.Unconfirmed {
		return pendingVerdict(fmt.Sprintf("The coordinator does not know yet whether holder %q is still running. %s", explanation.Identity, message))
	}
	return brokenVerdict(reason, message)
}

// unknownStrategyMessage returns a message if the coordinator lacks the policy's strategy, and "" otherwise.
func unknownStrategyMessage(p *policy.Policy, settings *policy.Settings) string {
	if p.Strategy == settings.IfKnown(p.Strategy) {
		return ""
	}
	return fmt.Sprintf("The coordinator has no strategy %q, so spec.strategy is ignored. It has %q.", p.Strategy, settings.Strategies.Names())
}

// overrideMessage returns a message that says what takes precedence over the policy; "" if nothing does.
func overrideMessage(p *policy.Policy, resolved policy.Resolved) string {
	switch {
	case resolved.Policy != nil && resolved.Policy.Key != p.Key:
		return fmt.Sprintf("LeasePolicy %s takes precedence, because it matches more specifically or is older.", resolved.Policy.Key.Name)
	case p.Pods.Selector != "" && p.Pods != resolved.Pods.Value:
		return fmt.Sprintf("adoptedLeases in the coordinator's configuration file takes precedence over spec.pods, with selector %s.",
			resolved.Pods.Value.Selector)
	case p.Pods.Selector == "":
		return overriddenSetting(p, resolved)
	}
	// Its adoption is in force, whichever of its settings are.
	return ""
}

// overriddenSetting returns a message that says which of the coordinator's settings takes precedence over the policy's; "" if none does.
func overriddenSetting(p *policy.Policy, resolved policy.Resolved) string {
	switch {
	case p.Strategy != "" && p.Strategy != resolved.Strategy.Value && resolved.Strategy.Source == strategy.SourceFlag:
		return fmt.Sprintf("The coordinator's --lease-strategy takes precedence over spec.strategy, with %s.", resolved.Strategy.Value)
	case p.Strategy != "" && p.Strategy != resolved.Strategy.Value:
		return fmt.Sprintf("leaseStrategies in the coordinator's configuration file takes precedence over spec.strategy, with %s.", resolved.Strategy.Value)
	case p.MinTerm != nil && *p.MinTerm != resolved.MinTerm.Value:
		return fmt.Sprintf("The coordinator's minimum term of %s takes precedence over spec.minTerm.", resolved.MinTerm.Value)
	case p.IgnoreCordons != nil && *p.IgnoreCordons != resolved.IgnoreCordons.Value:
		return "The coordinator ignores all cordons, which takes precedence over spec.ignoreCordons."
	}
	return ""
}

// OnlyObservedCause returns the election.Explanation.ObservedOnly that the status of a lease reports; "" if it reports none.
func OnlyObservedCause(status v1alpha1.LeaseStatus) string {
	if status.Reason != v1alpha1.PolicyOnlyObserved && status.Reason != v1alpha1.PolicyPodsNotWatched {
		return ""
	}
	return cmp.Or(status.OnlyObservedCause, causeInReleasedMessage(status.Message))
}

// causeInReleasedMessage reads the cause from a status without onlyObservedCause: an earlier release wrote the status, or an older CRD
// pruned the field.
func causeInReleasedMessage(message string) string {
	// Released coordinators have stored this text, so it must never change.
	const releasedPrefix = "It is only observed: "
	cause, found := strings.CutPrefix(message, releasedPrefix)
	if !found {
		return ""
	}
	return strings.TrimSuffix(cause, ".")
}

var notMarkedYet = pendingVerdict("The coordinator has not marked the Lease as adopted yet.")

const outdatedPodsMessage = "The coordinator's watch of Pods is interrupted, so it does not know which Pods there are now."

// adoptedLeaseVerdict returns the verdict on a lease whose candidates are Pods. If the coordinator's view of the Pods is outdated, a
// missing Pod or container is not reported as a problem.
func adoptedLeaseVerdict(explanation *election.Explanation, podsOutdated bool) verdict {
	pods := explanation.Resolved.Pods.Value
	selectorText := fmt.Sprintf("selector %s in namespace %s", pods.Selector, cmp.Or(pods.Namespace, explanation.Key.Namespace))
	noPodMessage := fmt.Sprintf("No Pod matches %s.", selectorText)
	leaderUnmatched := explanation.MissesHolder && explanation.Leader() != ""
	containerNames := availableContainers(explanation)
	lacksPod := explanation.MissesHolder || len(explanation.Ranking) == 0 || len(containerNames) > 0
	switch {
	case explanation.Adoption == nil || explanation.Adoption.PodSelection != pods:
		return pendingVerdict("The coordinator has not listed its Pods yet.")
	case podsOutdated && lacksPod && explanation.Leader() == "":
		return idleVerdict(v1alpha1.PolicyNoCandidates, "It has no leader. "+outdatedPodsMessage)
	case podsOutdated && lacksPod:
		return pendingVerdict(outdatedPodsMessage)
	case explanation.Adoption.Problem != "":
		return onlyObservedVerdict(v1alpha1.PolicyPodsNotWatched, explanation.Adoption.Problem)
	case !protocol.Read(explanation.Lease).Expires():
		// The Lease never expires: it is a simple lock that a pattern happens to match, or was created for an elector that has not started yet.
		return idleVerdict(v1alpha1.PolicyOnlyObserved, toSentence(explanation.Decision.Why()))
	case leaderUnmatched && len(explanation.Ranking) == 0:
		return unknownHolderVerdict(explanation, v1alpha1.PolicyNoMatchingPods,
			fmt.Sprintf("No Pod matches %s, although %q holds the Lease.", selectorText, explanation.Identity))
	case leaderUnmatched:
		return unknownHolderVerdict(explanation, v1alpha1.PolicyHolderNotMatched,
			fmt.Sprintf("Holder %q cannot be matched to one of the Pods of %s.", explanation.Leader(), selectorText))
	case len(containerNames) > 0:
		return brokenVerdict(v1alpha1.PolicyContainerNotFound,
			fmt.Sprintf("No Pod of %s has a long-running container %q, so failover is not fast. Set spec.pods.container to one of: %s.",
				selectorText, pods.Container, strings.Join(containerNames, ", ")))
	case len(explanation.Ranking) == 0:
		return idleVerdict(v1alpha1.PolicyNoMatchingPods, noPodMessage)
	case explanation.MissesHolder:
		return idleVerdict(v1alpha1.PolicyHolderNotMatched,
			fmt.Sprintf("It has no leader. Its last holder could not be matched to one of the Pods of %s.", selectorText))
	case explanation.ObservedOnly != "":
		v := onlyObservedVerdict(v1alpha1.PolicyOnlyObserved, explanation.ObservedOnly)
		// No change of the policy would help, and plain election works, so a deploy must not wait.
		if explanation.CannotGain || explanation.IgnoredRevocation {
			v.grade = gradeIdle
		}
		return v
	}
	v := electionVerdict(explanation)
	if v.grade == gradeCoordinated && !protocol.Steered(explanation.Lease) {
		return notMarkedYet
	}
	return v
}

// availableContainers returns the names of the replicas' containers if no replica has the container that the policy names. It returns nil
// if at least one replica has that container, so that a rollout may rename the container.
func availableContainers(explanation *election.Explanation) (names []string) {
	for _, c := range explanation.Ranking {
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

// electionVerdict returns the verdict on a lease that has candidates or Pods, from the coordinator's current decision.
func electionVerdict(explanation *election.Explanation) verdict {
	switch explanation.Decision.Reason {
	case election.ReasonPaused:
		return idleVerdict(v1alpha1.PolicyOnlyObserved, toSentence(explanation.Decision.Why()))
	case election.ReasonInTree, election.ReasonUnsteerable, election.ReasonStrategyConflict:
		return brokenVerdict(v1alpha1.PolicyOnlyObserved, toSentence(explanation.Decision.Why()))
	case election.ReasonForeignStrategy:
		return brokenVerdict(v1alpha1.PolicyUnknownStrategy,
			fmt.Sprintf("The coordinator has no strategy %q. Name another in spec.strategy.", explanation.Strategy))
	case election.ReasonNoAdmissibleCandidate:
		return idleVerdict(v1alpha1.PolicyNoCandidates, toSentence(explanation.Decision.Why()))
	case election.ReasonHolderNotCoordinated:
		if explanation.Adoption == nil && !wasAppointed(explanation) {
			return unknownHolderVerdict(explanation, v1alpha1.PolicyHolderNotMatched,
				fmt.Sprintf("Holder %q is none of the registered candidates.", explanation.Identity))
		}
	}
	return verdict{grade: gradeCoordinated, reason: v1alpha1.PolicyCoordinated}
}
