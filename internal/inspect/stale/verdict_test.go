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

package stale

import (
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
)

func TestJudge(t *testing.T) {
	now := time.Date(2026, 3, 2, 10, 0, 0, 0, time.UTC)
	podOf := func(workload string) *corev1.Pod {
		return &corev1.Pod{
			Namespace: "shop", Name: workload + "-0", Labels: map[string]string{"app": workload},
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "StatefulSet", Name: workload, Controller: new(true)}}}
	}
	selected, unselected, deleted, relabelled := podOf("old"), podOf("new"), podOf("new"), podOf("old")
	deleted.DeletionTimestamp = &metav1.Time{Time: now}
	relabelled.Labels = nil
	policyWith := func(ready metav1.ConditionStatus, observedGeneration int64) *v1alpha1.LeasePolicy {
		p := &v1alpha1.LeasePolicy{Generation: 2, Spec: v1alpha1.LeasePolicySpec{Pods: &v1alpha1.LeasePolicyPods{}}}
		p.Status.ObservedGeneration = observedGeneration
		p.Status.Conditions = []metav1.Condition{{Type: v1alpha1.LeasePolicyReady, Status: ready, ObservedGeneration: observedGeneration}}
		p.Status.Leases = []v1alpha1.LeaseStatus{{Name: "web", Leader: "new-0_x", Reason: v1alpha1.PolicyHolderNotMatched}}
		return p
	}
	ready, unready := policyWith(metav1.ConditionTrue, 2), policyWith(metav1.ConditionFalse, 2)
	for name, c := range map[string]struct {
		evidence Evidence
		// sinceRenewal is measured against a lease duration of 16 s.
		sinceRenewal time.Duration
		// edit changes an election whose holder is unmatched.
		edit    func(*election.Explanation)
		want    Mismatch
		isStale bool
	}{
		"a renewal alone is no proof":     {sinceRenewal: 8 * time.Second, want: HolderUnmatched},
		"renewals have ended":             {sinceRenewal: 9 * time.Second, want: HolderLeft},
		"the policy is ready":             {evidence: Evidence{Policy: ready}, want: HolderLeft},
		"the policy was ready":            {evidence: Evidence{Policy: policyWith(metav1.ConditionTrue, 1)}, want: HolderUnmatched},
		"the policy reports the miss":     {evidence: Evidence{Policy: unready}, want: HolderUnmatched, isStale: true},
		"the policy has changed since":    {evidence: Evidence{Policy: policyWith(metav1.ConditionFalse, 1)}, want: HolderUnmatched},
		"the report outlasts the holder":  {evidence: Evidence{Policy: unready}, sinceRenewal: time.Minute, want: HolderLeft, isStale: true},
		"the Pod is being deleted":        {evidence: Evidence{Holder: deleted, UnselectedLeader: deleted}, want: HolderLeft},
		"a Pod outweighs a ready policy":  {evidence: Evidence{Holder: unselected, UnselectedLeader: unselected, Policy: ready}, want: HolderUnmatched, isStale: true},
		"a replica has lost its label":    {evidence: Evidence{Holder: relabelled, UnselectedLeader: relabelled, Selected: []*corev1.Pod{selected}}, want: HolderUnmatched, isStale: true},
		"another workload has taken over": {evidence: Evidence{Holder: unselected, UnselectedLeader: unselected, Selected: []*corev1.Pod{selected}}, want: HeldByOtherWorkload, isStale: true},
		"the selector matches the Pod":    {evidence: Evidence{Holder: selected}, want: HolderUnmatched},
		"the Lease is revoked": {evidence: Evidence{Policy: unready}, edit: func(x *election.Explanation) {
			x.Identity, x.MissesHolder = v1alpha1.RevokedHolder, false
		}},
		"the lease is not adopted": {evidence: Evidence{Holder: unselected}, edit: func(x *election.Explanation) {
			x.Adoption, x.MissesHolder = nil, false
		}},
	} {
		t.Run(name, func(t *testing.T) {
			x := &election.Explanation{
				Key: types.NamespacedName{Namespace: "shop", Name: "web"}, Now: now, Identity: "new-0_x", MissesHolder: true,
				Adoption: &election.Adoption{Selector: "app=old"},
				Lease: &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{
					HolderIdentity: new("new-0_x"), LeaseDurationSeconds: new(int32(16)), RenewTime: &metav1.MicroTime{Time: now.Add(-c.sinceRenewal)},
				}},
			}
			if c.edit != nil {
				c.edit(x)
			}
			got := Judge(x, c.evidence)
			if got.Mismatch != c.want || (got.Stale != nil) != c.isStale || (got.Workloads != nil) != (c.want == HeldByOtherWorkload) {
				t.Errorf("got %+v, want mismatch %d and stale: %t", got, c.want, c.isStale)
			}
		})
	}
}
