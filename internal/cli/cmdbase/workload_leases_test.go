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

package cmdbase

import (
	"cmp"
	"slices"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// describedLease is a Lease, and what was gathered about it.
type describedLease struct {
	// namespace defaults to the workload's. selector and podsNamespace are those of its adoption.
	namespace, holder, selector, podsNamespace string
	isHolderConfirmed                          bool
	want                                       reason
}

func TestJudgeLeases(t *testing.T) {
	const (
		provider        = "pkg.crossplane.io/provider=aws"
		withoutRevision = provider + ",version=v2"
		exact           = provider + ",pkg.crossplane.io/revision=r2,version=v2"
	)
	podCalled := func(name string) []*corev1.Pod {
		return []*corev1.Pod{{Namespace: "shop", Name: name, OwnerReferences: []metav1.OwnerReference{{Controller: new(name != "bare")}}}}
	}
	selector, err := labels.Parse(exact)
	if err != nil {
		t.Fatal(err)
	}
	workload := &NamedWorkload{namespace: "shop", selector: selector, ownPods: append(podCalled("own"), podCalled("bare")...), otherReplicas: podCalled("canary"), unrelatedPods: podCalled("neighbour")}
	held := describedLease{holder: "own", want: heldByOwnPod}
	heldElsewhere := describedLease{namespace: "system", holder: "own", isHolderConfirmed: true, want: heldByOwnPod}
	ofRevisions := describedLease{selector: withoutRevision, want: adoptedWithoutRevision}
	notNeeded := func(l describedLease) describedLease {
		l.want = fallbackNotNeeded
		return l
	}
	for name, leases := range map[string][]describedLease{
		"its own Pod holds one":                          {held},
		"a holder counts, whatever the adoption selects": {{holder: "own", selector: "app=other", want: heldByOwnPod}},
		"a canary holds one":                             {{holder: "canary", selector: exact, want: heldByOtherReplica}},
		"a Pod without a controller holds one":           {{holder: "bare", want: heldByOtherReplica}},
		"an unknown Pod holds one":                       {{holder: "someone", want: unconnected}},
		"a vacant one has its selector":                  {held, {selector: exact, want: adoptedWithSelector}},
		"the holder's Pod is gone":                       {{holder: "deleted", selector: exact, want: adoptedWithSelector}},
		"another operator holds one with its selector":   {{holder: "neighbour", selector: exact, want: heldByUnrelatedPod}},
		"or with a wider one":                            {{holder: "neighbour", selector: provider, want: heldByUnrelatedPod}},
		"its selector is for Pods elsewhere":             {{selector: exact, podsNamespace: "staging", want: unconnected}},
		"a Lease elsewhere has its selector":             {{namespace: "staging", selector: exact, want: unconnected}},
		"a selector lacks another label":                 {{selector: "version=v2", want: unconnected}},
		"a selector is invalid":                          {{selector: "=", want: unconnected}},

		"it holds one elsewhere":                   {heldElsewhere},
		"a namesake may hold that":                 {{namespace: "system", holder: "own", want: holderMayBeNamesake}},
		"it also holds one at home":                {held, notNeeded(heldElsewhere)},
		"it also has a vacant one at home":         {notNeeded(heldElsewhere), {selector: exact, want: adoptedWithSelector}},
		"or one without the revision":              {notNeeded(heldElsewhere), ofRevisions},
		"one without the revision is never hidden": {held, ofRevisions},
	} {
		t.Run(name, func(t *testing.T) {
			facts := &leaseFacts{workload: workload, isHolderConfirmed: map[*coordinationv1.Lease]bool{}}
			var want []verdict
			for _, l := range leases {
				lease := &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{HolderIdentity: &l.holder},
					Namespace:   cmp.Or(l.namespace, workload.namespace),
					Annotations: map[string]string{v1alpha1.SelectorAnnotation: l.selector, v1alpha1.SelectorNamespaceAnnotation: l.podsNamespace}}
				facts.elections = append(facts.elections, lease)
				facts.isHolderConfirmed[lease] = l.isHolderConfirmed
				want = append(want, verdict{lease, l.want})
			}
			if got := judgeLeases(facts); !slices.Equal(got, want) {
				t.Errorf("got %v, want %v", got, want)
			}
		})
	}
}
