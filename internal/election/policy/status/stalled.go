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
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
)

const (
	// podsPatience is how long a workload that was applied with the policy has to create its first Pod.
	podsPatience = 5 * time.Second
	// rolloutPatience is how long a rollout may go without a new Pod: a Deployment's default progress deadline.
	rolloutPatience = 10 * time.Minute
)

// stalls says, for each reason of a Ready that is false, whether only a change of the policy can help a lease.
var stalls = map[string]func(*policy.Policy, *election.Explanation, Input) bool{
	v1alpha1.PolicyInvalid:          always,
	v1alpha1.PolicyNoMatchingPods:   selectorIsWrong,
	v1alpha1.PolicyHolderNotMatched: selectorIsWrong,
	v1alpha1.PolicyOnlyObserved:     namesNoElection,
	// A rollout of the workload may add the container, or register candidates.
	v1alpha1.PolicyContainerNotFound: never,
	v1alpha1.PolicyNoCandidates:      never,
	// A rollout of the coordinator, new permissions or the deletion of another policy may be under way.
	v1alpha1.PolicyUnknownStrategy: never,
	v1alpha1.PolicyPodsNotWatched:  never,
	v1alpha1.PolicyOverridden:      never,
}

// stallsOn reports whether the verdict is one that only a change of the policy can help. x is nil for an invalid policy.
func (v verdict) stallsOn(p *policy.Policy, x *election.Explanation, in Input) bool {
	rule := stalls[v.reason]
	return v.grade == gradeBroken && rule != nil && rule(p, x, in)
}

func always(*policy.Policy, *election.Explanation, Input) bool { return true }
func never(*policy.Policy, *election.Explanation, Input) bool  { return false }

// namesNoElection leaves out the other causes of OnlyObserved, which lie with the electors or with kube-apiserver.
func namesNoElection(_ *policy.Policy, x *election.Explanation, _ Input) bool { return isNoElection(x) }

// selectorIsWrong reports whether the holder lives on outside the selected Pods, and nothing suggests that they are about to replace it.
func selectorIsWrong(p *policy.Policy, x *election.Explanation, in Input) bool {
	if !x.MissesHolder {
		// Its rivals are registered candidates, as in a rollout that moves a controller to the library.
		return false
	}
	var since time.Time
	if in.MissedSince != nil {
		since = in.MissedSince(x.Key)
	}
	if slices.ContainsFunc(x.Ranking, func(c election.Standing) bool { return mayReplaceHolder(c, x, since) }) {
		return false
	}
	// A coordinator that has just started need not find it out again.
	stored := meta.FindStatusCondition(in.Stored.Conditions, v1alpha1.LeasePolicyStalled)
	wasStalled := stored != nil && stored.ObservedGeneration == p.Generation
	// Only a renewal tells a live holder from one that has left its claim behind.
	return wasStalled || x.Claim.Seen.After(since.Add(podsPatience))
}

// mayReplaceHolder reports whether a selected Pod may be part of a rollout that has yet to reach the holder. The times are of several
// clocks, which is good enough to choose between failing a deploy now and at its timeout.
func mayReplaceHolder(c election.Standing, x *election.Explanation, missedSince time.Time) bool {
	if c.Pod == nil {
		return false
	}
	created, acquired := c.Pod.Revision.RolledOut, x.Lease.Spec.AcquireTime
	isNewer := created.After(missedSince) || acquired == nil || created.After(acquired.Time)
	// A static Pod runs before its mirror exists.
	return c.Pod.Static || isNewer && x.Now.Sub(created) < rolloutPatience
}
