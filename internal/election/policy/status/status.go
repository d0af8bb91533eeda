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
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// maxStatusText is how many bytes a text in the status of a LeasePolicy may have.
const maxStatusText = 1024

// Input is what the status of a policy depends on.
type Input struct {
	// Leases explains those that the policy names or matches, in order of their names.
	Leases   iter.Seq[*election.Explanation]
	Settings *policy.Settings
	// WatchesPods is set if the coordinator runs with config/pods.
	WatchesPods bool
	// PodsOutdated reports whether the Pods of the lease that Leases has just yielded may have changed unseen. Without it, none have.
	PodsOutdated func(types.NamespacedName) bool
	// Stored is the status so far. A condition keeps its time unless it changes, and then gets Now.
	Stored v1alpha1.LeasePolicyStatus
	Now    time.Time
}

// Of returns the status of the policy. It has no time or count that a renewal would change.
func Of(p *policy.Policy, in Input) v1alpha1.LeasePolicyStatus {
	var all []judgedLease
	var leaders []string
	coordinated := 0
	for x := range in.Leases {
		v := judge(p, x, in)
		lease := judgedLease{leaseStatus(x, v, in), v.grade}
		all = append(all, lease)
		if v.grade == gradeCoordinated {
			coordinated++
		}
		if lease.Leader != "" {
			leaders = append(leaders, lease.Leader)
		}
	}
	missing := unmatched(p, all)
	hasLeader := leadership(p, all, missing)
	slices.SortStableFunc(all, func(a, b judgedLease) int { return cmp.Compare(a.grade, b.grade) })

	status := v1alpha1.LeasePolicyStatus{
		ObservedGeneration: p.Generation,
		Conditions:         slices.Clone(in.Stored.Conditions),
		ReadyLeases:        fmt.Sprintf("%d/%d", coordinated, len(all)),
		Leaders:            clip(firstOf(slices.Compact(slices.Sorted(slices.Values(leaders))))),
	}
	for _, lease := range all[:min(len(all), v1alpha1.MaxLeaseStatuses)] {
		status.Leases = append(status.Leases, lease.LeaseStatus)
	}
	slices.SortFunc(status.Leases, func(a, b v1alpha1.LeaseStatus) int { return cmp.Compare(a.Name, b.Name) })

	ready := readiness(p, all, missing, in.Settings)
	conditions := []metav1.Condition{ready.condition(), hasLeader}
	if ready.grade == gradeStalled {
		conditions = append(conditions, metav1.Condition{
			Type: v1alpha1.LeasePolicyStalled, Status: metav1.ConditionTrue, Reason: ready.reason, Message: ready.message,
		})
	} else {
		meta.RemoveStatusCondition(&status.Conditions, v1alpha1.LeasePolicyStalled)
	}
	for _, condition := range conditions {
		condition.ObservedGeneration, condition.LastTransitionTime, condition.Message = p.Generation, metav1.NewTime(in.Now), clip(condition.Message)
		meta.SetStatusCondition(&status.Conditions, condition)
	}
	return status
}

type judgedLease struct {
	v1alpha1.LeaseStatus
	grade grade
}

func (l judgedLease) summary() string { return fmt.Sprintf("Lease %s: %s", l.Name, l.Message) }

// unmatched returns the names and patterns of the policy that no existing Lease has.
func unmatched(p *policy.Policy, leases []judgedLease) []strategy.Pattern {
	return slices.DeleteFunc(slices.Clone(p.Leases), func(pattern strategy.Pattern) bool {
		return slices.ContainsFunc(leases, func(l judgedLease) bool { return l.Reason != v1alpha1.PolicyLeaseNotFound && pattern.Matches(l.Name) })
	})
}

// readiness sums the leases up. They are in order of their grades.
func readiness(p *policy.Policy, leases []judgedLease, missing []strategy.Pattern, settings *policy.Settings) verdict {
	unready := slices.IndexFunc(leases, func(l judgedLease) bool { return l.grade >= gradeIdle })
	if unready < 0 {
		unready = len(leases)
	}
	switch unknown := unknownStrategy(p, settings); {
	case p.Invalid != "":
		return stalled(v1alpha1.PolicyInvalid, "The policy has no effect: "+p.Invalid)
	case unknown != "":
		return broken(v1alpha1.PolicyUnknownStrategy, unknown)
	case unready == 0 && (len(missing) > 0 || len(leases) == 0):
		// Of all that leaves a policy ready, only this may be a typo that no later holder reveals.
		return idle(v1alpha1.PolicyLeaseNotFound, noLease(p, missing)+" Check spec.leases, unless the controller has yet to start.")
	}
	first := leases[0]
	v := verdict{first.grade, first.Reason, first.summary()}
	switch {
	case unready > 1:
		v.message = fmt.Sprintf("%d leases are not ready. %s", unready, v.message)
	case first.grade != gradeCoordinated:
	case len(leases) == 1:
		v.message = fmt.Sprintf("Lease %s is coordinated by strategy %s.", first.Name, first.Strategy)
	default:
		v.message = fmt.Sprintf("All %d leases are coordinated.", len(leases))
	}
	return v
}

func noLease(p *policy.Policy, missing []strategy.Pattern) string {
	return fmt.Sprintf("No Lease in namespace %s matches %q.", p.Key.Namespace, missing)
}

// leadership returns the condition HasLeader.
func leadership(p *policy.Policy, leases []judgedLease, missing []strategy.Pattern) metav1.Condition {
	var leaderless []string
	for _, l := range leases {
		if l.Leader == "" {
			leaderless = append(leaderless, l.Name)
		}
	}
	c := metav1.Condition{Type: v1alpha1.LeasePolicyHasLeader, Status: metav1.ConditionFalse, Reason: v1alpha1.PolicyNoLeader}
	switch {
	case p.Invalid != "":
		c.Status = metav1.ConditionUnknown
		c.Reason = v1alpha1.PolicyInvalid
		c.Message = "The policy has no effect."
	case len(missing) > 0:
		c.Message = noLease(p, missing)
	case len(leaderless) > 0:
		c.Message = fmt.Sprintf("There is no leader for lease %s.", firstOf(leaderless))
	default:
		c.Status = metav1.ConditionTrue
		c.Reason = v1alpha1.PolicyLeaderElected
		c.Message = "Every lease has a leader."
	}
	return c
}

func leaseStatus(x *election.Explanation, v verdict, in Input) v1alpha1.LeaseStatus {
	status := v1alpha1.LeaseStatus{Name: x.Key.Name, Strategy: string(x.Strategy), Leader: x.Leader(), Standbys: int32(x.Standbys()), VersionSkew: x.Skew()}
	status.Reason = v.reason
	status.Message = v.message
	if leader := x.Leading(); leader != nil {
		status.Node = leader.Node
		status.Pod = x.Failover.Pod
		if leader.Pod != nil {
			status.Pod = leader.Name
		}
		if !leader.Binary.Unreleased() {
			status.Version = leader.Binary.Text
		}
		if status.FastFailover = x.Failover.Fast(); !status.FastFailover {
			status.FastFailoverReason = string(x.Failover.Obstacle())
			status.FastFailoverMessage = sentence(x.Failover.Sentence())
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
