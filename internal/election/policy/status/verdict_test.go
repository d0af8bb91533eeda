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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

func TestWhyOnlyObserved(t *testing.T) {
	const cause = "its holder keeps renewing"
	registry, err := strategy.NewRegistry(strategy.BuiltIn()...)
	if err != nil {
		t.Fatal(err)
	}
	for reason, setCause := range map[string]func(*election.Explanation){
		v1alpha1.PolicyOnlyObserved:   func(e *election.Explanation) { e.ObservedOnly = cause },
		v1alpha1.PolicyPodsNotWatched: func(e *election.Explanation) { e.Adoption.Problem = cause },
	} {
		selection := protocol.PodSelection{Selector: "app=web"}
		standby := &strategy.Candidate{Name: "web-1", Pod: &strategy.Pod{}}
		lease := &election.Explanation{
			Adoption: &election.Adoption{PodSelection: selection},
			Lease: &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{
				HolderIdentity: new("web-0"), LeaseDurationSeconds: new(int32(60)), RenewTime: new(metav1.NowMicro()),
			}},
			Ranking: []election.Standing{{Verdict: election.Verdict{Candidate: &election.Candidate{Candidate: standby}}}},
		}
		lease.Resolved.Pods.Value = selection
		setCause(lease)
		written := Of(&policy.Policy{Pods: selection}, Input{
			Leases: slices.Values([]*election.Explanation{lease}), Settings: &policy.Settings{Strategies: registry}, WatchesPods: true,
		}).Leases[0]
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
