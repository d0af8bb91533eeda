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
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

func TestOnlyALiveHolderProvesASelectorWrong(t *testing.T) {
	applied := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	podOf := func(age time.Duration) *strategy.Pod {
		return &strategy.Pod{Revision: strategy.Revision{RolledOut: applied.Add(-age)}}
	}
	const proof = podsPatience + 1
	for name, test := range map[string]struct {
		// acquired, renewed and now count from when the policy was applied.
		acquired, renewed, now time.Duration
		pod                    *strategy.Pod
		// stalledAt is the generation of the stored condition; 0 if there is none.
		stalledAt int64
		want      bool
	}{
		"the holder may be dead":                {now: time.Minute},
		"the workload may yet create a Pod":     {renewed: podsPatience},
		"the holder lives on":                   {renewed: proof, want: true},
		"the coordinator has restarted":         {stalledAt: 2, want: true},
		"the spec has changed since":            {stalledAt: 1},
		"the Pods are older than the term":      {renewed: proof, pod: podOf(time.Minute), want: true},
		"a rollout began before the policy":     {acquired: -time.Hour, renewed: proof, pod: podOf(time.Minute)},
		"an old Pod took over during a rollout": {acquired: 2 * time.Second, renewed: proof, pod: podOf(-time.Second)},
		"a rollout is slow":                     {acquired: -time.Hour, renewed: proof, now: rolloutPatience - 1, pod: podOf(0)},
		"a rollout is over":                     {acquired: -time.Hour, renewed: proof, now: rolloutPatience, pod: podOf(0), want: true},
		"a rollout begins after the stall":      {stalledAt: 2, pod: podOf(-time.Second)},
		"a mirror Pod may be missing":           {renewed: proof, pod: &strategy.Pod{Static: true}},
	} {
		x := &election.Explanation{Now: applied.Add(max(test.now, test.renewed)), MissesHolder: true, Lease: &coordinationv1.Lease{}}
		x.Lease.Spec.AcquireTime, x.Claim.Seen = new(metav1.NewMicroTime(applied.Add(test.acquired))), applied.Add(test.renewed)
		if test.pod != nil {
			x.Ranking = []election.Standing{{Verdict: election.Verdict{Candidate: &election.Candidate{Candidate: &strategy.Candidate{Pod: test.pod}}}}}
		}
		in := Input{MissedSince: func(types.NamespacedName) time.Time { return applied }}
		if test.stalledAt != 0 {
			in.Stored.Conditions = []metav1.Condition{{Type: v1alpha1.LeasePolicyStalled, ObservedGeneration: test.stalledAt}}
		}
		if got := selectorIsWrong(&policy.Policy{Generation: 2}, x, in); got != test.want {
			t.Errorf("%s: stalled is %t", name, got)
		}
	}
}

func TestWhichReasonsStall(t *testing.T) {
	// Whether the reason stalls an ordinary lease, one with a live holder outside its Pods, and one that is no election.
	type outcome [3]bool
	leases := [3]*election.Explanation{
		{}, {MissesHolder: true, Claim: protocol.Claim{Seen: time.Unix(1, 0)}}, {Decision: election.Decision{Reason: election.ReasonExcluded}},
	}
	for reason, want := range map[string]outcome{
		v1alpha1.PolicyInvalid:           {true, true, true},
		v1alpha1.PolicyNoMatchingPods:    {false, true, false},
		v1alpha1.PolicyHolderNotMatched:  {false, true, false},
		v1alpha1.PolicyOnlyObserved:      {false, false, true},
		v1alpha1.PolicyContainerNotFound: {},
		v1alpha1.PolicyNoCandidates:      {},
		v1alpha1.PolicyUnknownStrategy:   {},
		v1alpha1.PolicyPodsNotWatched:    {},
		v1alpha1.PolicyOverridden:        {},
		v1alpha1.PolicyLeaseNotFound:     {},
		v1alpha1.PolicyPending:           {},
		v1alpha1.PolicyCoordinated:       {},
	} {
		for i, x := range leases {
			if got := broken(reason, "").stallsOn(&policy.Policy{}, x, Input{}); got != want[i] {
				t.Errorf("%s, lease %d: stalled is %t", reason, i, got)
			}
			if idle(reason, "").stallsOn(&policy.Policy{}, x, Input{}) {
				t.Errorf("%s, lease %d: a ready policy is stalled", reason, i)
			}
		}
	}
}
