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
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/announced"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// statusOfAdopted returns the status of a policy that adopts one lease, which has a leader and a standby.
func statusOfAdopted(t *testing.T, change func(*election.Explanation)) v1alpha1.LeasePolicyStatus {
	t.Helper()
	return statusUnder(t, policy.Policy{}, change)
}

// statusUnder is statusOfAdopted for a policy with further fields.
func statusUnder(t *testing.T, p policy.Policy, change func(*election.Explanation)) v1alpha1.LeasePolicyStatus {
	t.Helper()
	registry, err := strategy.NewRegistry(strategy.BuiltIn()...)
	if err != nil {
		t.Fatal(err)
	}
	selection := protocol.PodSelection{Selector: "app=web"}
	standby := &strategy.Candidate{Name: "web-1", Pod: &strategy.Pod{}}
	lease := &election.Explanation{
		Adoption: &election.Adoption{PodSelection: selection},
		Lease: &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{
			HolderIdentity: new("web-0"), LeaseDurationSeconds: new(int32(60)), RenewTime: new(metav1.NowMicro()),
		}},
		Ranking: []election.Standing{{Candidate: &election.Candidate{Candidate: standby}}},
	}
	lease.Resolved.Pods.Value = selection
	change(lease)
	p.Pods = selection
	return Of(&p, Input{
		Leases: slices.Values([]*election.Explanation{lease}), Settings: &policy.Settings{Strategies: registry}, WatchesPods: true,
	})
}

func TestReadyWhileOnlyObserved(t *testing.T) {
	for name, test := range map[string]struct {
		ignoredRevocation, cannotGain bool
		want                          metav1.ConditionStatus
	}{
		"the elector has ignored a revocation": {ignoredRevocation: true, want: metav1.ConditionTrue},
		"the elector gains nothing":            {cannotGain: true, want: metav1.ConditionTrue},
		"the policy names the wrong Pods":      {want: metav1.ConditionFalse},
	} {
		status := statusOfAdopted(t, func(e *election.Explanation) {
			e.ObservedOnly = "a cause"
			e.IgnoredRevocation = test.ignoredRevocation
			e.CannotGain = test.cannotGain
		})
		if ready := meta.FindStatusCondition(status.Conditions, v1alpha1.LeasePolicyReady); ready.Status != test.want || ready.Reason != v1alpha1.PolicyOnlyObserved {
			t.Errorf("%s: got %+v, want %s", name, ready, test.want)
		}
	}
}

func TestWhyOnlyObserved(t *testing.T) {
	const cause = "its holder keeps renewing"
	for reason, setCause := range map[string]func(*election.Explanation){
		v1alpha1.PolicyOnlyObserved:   func(e *election.Explanation) { e.ObservedOnly = cause },
		v1alpha1.PolicyPodsNotWatched: func(e *election.Explanation) { e.Adoption.Problem = cause },
	} {
		written := statusOfAdopted(t, setCause).Leases[0]
		for name, test := range map[string]struct {
			change func(*v1alpha1.LeaseStatus)
			want   string
		}{
			"reworded":               {func(s *v1alpha1.LeaseStatus) { s.Message = "Other words." }, cause},
			"pruned by an older CRD": {func(s *v1alpha1.LeaseStatus) { s.OnlyObservedCause = "" }, cause},
			"written by a release": {func(s *v1alpha1.LeaseStatus) {
				*s = v1alpha1.LeaseStatus{Reason: reason, Message: "It is only observed: its holder keeps renewing."}
			}, cause},
			"paused, without a cause": {func(s *v1alpha1.LeaseStatus) { *s = v1alpha1.LeaseStatus{Reason: reason, Message: "It is paused."} }, ""},
			"the field is left over":  {func(s *v1alpha1.LeaseStatus) { s.Reason = v1alpha1.PolicyCoordinated }, ""},
		} {
			stored := written
			test.change(&stored)
			if got := OnlyObservedCause(stored); got != test.want || written.Reason != reason {
				t.Errorf("%s, %s: got %q from %+v, want %q", reason, name, got, stored, test.want)
			}
		}
	}
}

func TestAnnouncedStopsInTheStatus(t *testing.T) {
	const noEffect = "spec.followAnnouncedStops has no effect: no flag, and no guard."
	guard := []string{v1alpha1.StopByGuardEviction}
	followed, unfollowed := announced.Coverage{Followed: guard, Obstacles: []string{"no flag"}}, announced.Coverage{Obstacles: []string{"no flag", "no guard"}}
	for name, test := range map[string]struct {
		field    *bool
		coverage announced.Coverage
		want     v1alpha1.LeaseStatus
	}{
		"the field is not set":  {nil, announced.Coverage{}, v1alpha1.LeaseStatus{Reason: v1alpha1.PolicyCoordinated}},
		"one kind is enough":    {new(true), followed, v1alpha1.LeaseStatus{Reason: v1alpha1.PolicyCoordinated, AnnouncedStops: guard[0]}},
		"false, and it is kept": {new(false), unfollowed, v1alpha1.LeaseStatus{Reason: v1alpha1.PolicyCoordinated}},
		"no kind is followed": {new(true), unfollowed, v1alpha1.LeaseStatus{
			Reason: v1alpha1.PolicyCoordinated, Message: "It is coordinated. " + noEffect, AnnouncedStopsMessage: noEffect,
		}},
		"false, for the control plane": {new(false), followed, v1alpha1.LeaseStatus{
			Reason:  v1alpha1.PolicyOverridden,
			Message: "It is coordinated. The coordinator has this lease of the control plane follow announced stops, which takes precedence over spec.followAnnouncedStops.",
		}},
	} {
		status := statusUnder(t, policy.Policy{FollowAnnouncedStops: test.field}, func(e *election.Explanation) {
			e.Lease.Labels = map[string]string{v1alpha1.SteeredLabel: "true"}
			e.Stops = test.coverage
		})
		test.want.Standbys = status.Leases[0].Standbys
		if status.Leases[0] != test.want || !meta.IsStatusConditionTrue(status.Conditions, v1alpha1.LeasePolicyReady) {
			t.Errorf("%s: got %+v, want a ready policy with %+v", name, status, test.want)
		}
	}
}
