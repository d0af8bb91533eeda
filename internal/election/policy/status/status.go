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
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// maxStatusText is the maximum length, in bytes, of a string in the status of a LeasePolicy.
const maxStatusText = 1024

// Input is what the status of a policy depends on.
type Input struct {
	// Leases yields an explanation for each lease that the policy names or matches, ordered by name.
	Leases   iter.Seq[*election.Explanation]
	Settings *policy.Settings
	// WatchesPods is set if the coordinator watches Pods, as it does when installed with config/pods.
	WatchesPods bool
	// DryRun is set if the coordinator carries out no decision.
	DryRun bool
	// PodsOutdated reports whether the coordinator's view of a lease's Pods may be stale. It is called for the lease that Leases has just
	// yielded. If it is nil, the view is current.
	PodsOutdated func(types.NamespacedName) bool
	// Stored is the policy's current status. A condition keeps its lastTransitionTime unless its status changes, and then gets Now.
	Stored v1alpha1.LeasePolicyStatus
	Now    time.Time
}

// Of returns the status of the policy. The status contains no time or count that a renewal would change.
func Of(p *policy.Policy, in Input) v1alpha1.LeasePolicyStatus {
	var leases []gradedLease
	var leaders []string
	coordinatedCount := 0
	for explanation := range in.Leases {
		v := leaseVerdict(p, explanation, in)
		lease := gradedLease{leaseStatus(p, explanation, v), v.grade, leadership.Of(explanation, nil)}
		leases = append(leases, lease)
		if v.grade == gradeCoordinated {
			coordinatedCount++
		}
		if lease.Leader != "" {
			leaders = append(leaders, lease.Leader)
		}
	}
	unmatched := unmatchedPatterns(p, leases)
	leaderCondition := hasLeaderCondition(p, leases, unmatched)
	slices.SortStableFunc(leases, func(a, b gradedLease) int { return cmp.Compare(a.grade, b.grade) })

	status := v1alpha1.LeasePolicyStatus{
		ObservedGeneration: p.Generation,
		Conditions:         slices.Clone(in.Stored.Conditions),
		ReadyLeases:        fmt.Sprintf("%d/%d", coordinatedCount, len(leases)),
		Leaders:            protocol.Shorten(summarizeNames(slices.Compact(slices.Sorted(slices.Values(leaders)))), maxStatusText),
	}
	for _, lease := range leases[:min(len(leases), v1alpha1.MaxLeaseStatuses)] {
		status.Leases = append(status.Leases, lease.LeaseStatus)
	}
	slices.SortFunc(status.Leases, func(a, b v1alpha1.LeaseStatus) int { return cmp.Compare(a.Name, b.Name) })

	ready := policyVerdict(p, leases, unmatched, in.Settings)
	conditions := []metav1.Condition{ready.readyCondition(), leaderCondition}
	if ready.grade == gradeStalled {
		conditions = append(conditions, metav1.Condition{
			Type: v1alpha1.LeasePolicyStalled, Status: metav1.ConditionTrue, Reason: ready.reason, Message: ready.message,
		})
	} else {
		meta.RemoveStatusCondition(&status.Conditions, v1alpha1.LeasePolicyStalled)
	}
	for _, condition := range conditions {
		condition.ObservedGeneration = p.Generation
		condition.LastTransitionTime = metav1.NewTime(in.Now)
		condition.Message = protocol.Shorten(condition.Message, maxStatusText)
		meta.SetStatusCondition(&status.Conditions, condition)
	}
	return status
}

type gradedLease struct {
	v1alpha1.LeaseStatus
	grade      grade
	leadership leadership.Verdict
}

func (l gradedLease) summary() string { return fmt.Sprintf("Lease %s: %s", l.Name, l.Message) }

// unmatchedPatterns returns the entries of the policy's spec.leases that match no existing Lease.
func unmatchedPatterns(p *policy.Policy, leases []gradedLease) []strategy.Pattern {
	return slices.DeleteFunc(slices.Clone(p.Leases), func(pattern strategy.Pattern) bool {
		return slices.ContainsFunc(leases, func(l gradedLease) bool { return l.Reason != v1alpha1.PolicyLeaseNotFound && pattern.Matches(l.Name) })
	})
}

// policyVerdict combines the verdicts on the leases into the verdict on the whole policy. leases must be sorted worst grade first.
func policyVerdict(p *policy.Policy, leases []gradedLease, unmatched []strategy.Pattern, settings *policy.Settings) verdict {
	unreadyCount := slices.IndexFunc(leases, func(l gradedLease) bool { return l.grade >= gradeIdle })
	if unreadyCount < 0 {
		unreadyCount = len(leases)
	}
	switch unknownMessage := unknownStrategyMessage(p, settings); {
	case p.Invalid != "":
		return stalledVerdict(v1alpha1.PolicyInvalid, "The policy has no effect: "+p.Invalid)
	case unknownMessage != "":
		return brokenVerdict(v1alpha1.PolicyUnknownStrategy, unknownMessage)
	case unreadyCount == 0 && (len(unmatched) > 0 || len(leases) == 0):
		// Report a missing Lease before any other idle state: it may be due to a typo, which no later holder would reveal.
		return idleVerdict(v1alpha1.PolicyLeaseNotFound, noLeaseMessage(p, unmatched)+" Check spec.leases, unless the controller has yet to start.")
	}
	worst := leases[0]
	if i := slices.IndexFunc(leases, func(l gradedLease) bool { return l.Message != "" }); i >= 0 && worst.grade == gradeCoordinated {
		worst = leases[i]
	}
	v := verdict{grade: worst.grade, reason: worst.Reason, message: worst.summary()}
	switch {
	case unreadyCount > 1:
		v.message = fmt.Sprintf("%d leases are not ready. %s", unreadyCount, v.message)
	case worst.grade != gradeCoordinated, worst.Message != "":
	case len(leases) == 1:
		v.message = fmt.Sprintf("Lease %s is coordinated by strategy %s.", worst.Name, worst.Strategy)
	default:
		v.message = fmt.Sprintf("All %d leases are coordinated.", len(leases))
	}
	return v
}

func noLeaseMessage(p *policy.Policy, unmatched []strategy.Pattern) string {
	return fmt.Sprintf("No Lease in namespace %s matches %q.", p.Key.Namespace, unmatched)
}

// hasLeaderCondition returns the policy's HasLeader condition.
func hasLeaderCondition(p *policy.Policy, leases []gradedLease, unmatched []strategy.Pattern) metav1.Condition {
	leaderless := func(states ...leadership.State) (names []string) {
		for _, l := range leases {
			if l.leadership.Leader == "" && slices.Contains(states, l.leadership.State) {
				names = append(names, l.Name)
			}
		}
		return names
	}
	vacant, moving, idle := leaderless(leadership.Vacant, leadership.Unknown), leaderless(leadership.Moving), leaderless(leadership.Idle)
	condition := metav1.Condition{Type: v1alpha1.LeasePolicyHasLeader, Status: metav1.ConditionFalse, Reason: v1alpha1.PolicyNoLeader}
	switch {
	case p.Invalid != "":
		condition.Status = metav1.ConditionUnknown
		condition.Reason = v1alpha1.PolicyInvalid
		condition.Message = "The policy has no effect."
	case len(unmatched) > 0:
		condition.Message = noLeaseMessage(p, unmatched)
	case len(vacant) > 0:
		condition.Message = fmt.Sprintf("There is no leader for lease %s.", summarizeNames(vacant))
	case len(moving) > 0:
		condition.Reason = v1alpha1.PolicyLeaderChanging
		condition.Message = fmt.Sprintf("A leader is being elected for lease %s.", summarizeNames(moving))
	case len(idle) > 0:
		condition.Reason = v1alpha1.PolicyIdle
		condition.Message = fmt.Sprintf("No replica wants lease %s.", summarizeNames(idle))
	default:
		condition.Status = metav1.ConditionTrue
		condition.Reason = v1alpha1.PolicyLeaderElected
		condition.Message = "Every lease has a leader."
	}
	return condition
}

func leaseStatus(p *policy.Policy, explanation *election.Explanation, v verdict) v1alpha1.LeaseStatus {
	status := v1alpha1.LeaseStatus{
		Name: explanation.Key.Name, Strategy: string(explanation.StrategyInForce()), Leader: explanation.Leader(),
		Standbys: int32(explanation.Standbys()), VersionSkew: explanation.Skew(),
	}
	status.Reason = v.reason
	status.Message = v.message
	status.OnlyObservedCause = v.onlyObservedCause
	if leader := explanation.Leading(); leader != nil {
		status.Node = leader.Node
		status.Pod = explanation.Failover.Pod
		if leader.Pod != nil {
			status.Pod = leader.Name
		}
		if !leader.Binary.Unreleased() {
			status.Version = leader.Binary.Text
		}
		status.FastFailover = explanation.Failover.HasFastFailover()
		if !status.FastFailover {
			status.FastFailoverReason = string(explanation.Failover.Obstacle())
			status.FastFailoverMessage = toSentence(explanation.Failover.Sentence())
		}
	}
	if v.grade == gradeCoordinated && p.AsksForAnnouncedStops() {
		status.AnnouncedStops = strings.Join(explanation.Stops.Followed, ",")
		status.AnnouncedStopsMessage = unfollowedStopsMessage(p, explanation)
	}
	// Other clients supply most of these strings, and the API server would reject the whole status if any string were too long.
	for _, text := range []*string{
		&status.Message, &status.OnlyObservedCause, &status.Strategy, &status.Leader, &status.Pod, &status.Node, &status.Version,
		&status.VersionSkew, &status.FastFailoverMessage,
	} {
		*text = protocol.Shorten(*text, maxStatusText)
	}
	return status
}

// toSentence capitalizes a phrase and appends a period. The phrase must begin with an ordinary word, not with an object's name.
func toSentence(phrase string) string { return strings.ToUpper(phrase[:1]) + phrase[1:] + "." }

// summarizeNames returns the first name and the number of other names, such as "a" or "a and 2 more".
func summarizeNames(names []string) string {
	return protocol.JoinFirst(names, ", ", 1)
}
