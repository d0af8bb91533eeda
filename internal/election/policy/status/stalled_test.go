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
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Each case begins with a live holder outside the selected Pods, and with the condition Stalled that an older coordinator stored for that.
func TestOnlyTheSpecAndTheLeaseStall(t *testing.T) {
	type facts struct {
		policy   *policy.Policy
		lease    *election.Explanation
		outdated bool
	}
	withPod := func(f *facts, pod *strategy.Pod) {
		f.lease.Ranking = []election.Standing{{Candidate: &election.Candidate{Candidate: &strategy.Candidate{Pod: pod}}}}
	}
	for name, test := range map[string]struct {
		change          func(*facts)
		ready           metav1.ConditionStatus
		reason          string
		stalled, blames bool
	}{
		"no Pod matches": {change: func(*facts) {}, ready: metav1.ConditionFalse, reason: v1alpha1.PolicyNoMatchingPods, blames: true},
		"other Pods match": {
			change: func(f *facts) { withPod(f, &strategy.Pod{}) }, ready: metav1.ConditionFalse, reason: v1alpha1.PolicyHolderNotMatched, blames: true,
		},
		"the spec is invalid": {
			change: func(f *facts) { f.policy.Invalid = "spec.leases" }, ready: metav1.ConditionFalse, reason: v1alpha1.PolicyInvalid, stalled: true,
		},
		"the Lease is a coordinator's lock": {
			change: func(f *facts) { f.lease.Lease.Spec.HolderIdentity = new(v1alpha1.CoordinatorIdentityPrefix + "a") },
			ready:  metav1.ConditionFalse, reason: v1alpha1.PolicyOnlyObserved, stalled: true,
		},
		"the Pods are not listed": {change: func(f *facts) { f.lease.Adoption = nil }, ready: metav1.ConditionUnknown, reason: v1alpha1.PolicyPending},
		"the Pods are outdated":   {change: func(f *facts) { f.outdated = true }, ready: metav1.ConditionUnknown, reason: v1alpha1.PolicyPending},
		"outdated Pods lack the container": {change: func(f *facts) {
			f.outdated = true
			f.lease.MissesHolder = false
			withPod(f, &strategy.Pod{OtherContainers: []string{"old"}})
		}, ready: metav1.ConditionUnknown, reason: v1alpha1.PolicyPending},
		"the Pods are outdated, and nobody leads": {change: func(f *facts) {
			f.outdated = true
			f.lease.NotBefore = f.lease.Now
		}, ready: metav1.ConditionTrue, reason: v1alpha1.PolicyNoCandidates},
	} {
		t.Run(name, func(t *testing.T) {
			now, selection := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC), protocol.PodSelection{Selector: "app=web"}
			f := facts{policy: &policy.Policy{Generation: 2, Pods: selection}, lease: &election.Explanation{
				Now: now, NotBefore: now.Add(time.Minute), Adoption: &election.Adoption{PodSelection: selection}, MissesHolder: true,
				Lease: &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{
					HolderIdentity: new("web-0"), LeaseDurationSeconds: new(int32(60)), RenewTime: new(metav1.NewMicroTime(now)),
				}},
			}}
			f.lease.Resolved.Pods.Value = selection
			test.change(&f)
			registry, err := strategy.NewRegistry(strategy.BuiltIn()...)
			if err != nil {
				t.Fatal(err)
			}
			got := Of(f.policy, Input{
				Leases: slices.Values([]*election.Explanation{f.lease}), Settings: &policy.Settings{Strategies: registry}, WatchesPods: true, Now: now,
				PodsOutdated: func(types.NamespacedName) bool { return f.outdated },
				Stored: v1alpha1.LeasePolicyStatus{Conditions: []metav1.Condition{
					{Type: v1alpha1.LeasePolicyStalled, Status: metav1.ConditionTrue, Reason: v1alpha1.PolicyNoMatchingPods, ObservedGeneration: 2},
				}},
			}).Conditions
			ready := meta.FindStatusCondition(got, v1alpha1.LeasePolicyReady)
			if ready.Status != test.ready || ready.Reason != test.reason || strings.Contains(ready.Message, selection.Selector) != test.blames {
				t.Errorf("got %+v", ready)
			}
			if c := meta.FindStatusCondition(got, v1alpha1.LeasePolicyStalled); (c != nil) != test.stalled || c != nil && c.Reason != test.reason {
				t.Errorf("Stalled is %+v", c)
			}
		})
	}
}
