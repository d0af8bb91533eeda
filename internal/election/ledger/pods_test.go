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

package ledger

import (
	"fmt"
	"slices"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Registered components are found by the label of whichever tool has made their static Pods. If they have none, the search comes to rest.
func TestPodsOfRegisteredComponents(t *testing.T) {
	key := types.NamespacedName{Namespace: metav1.NamespaceSystem, Name: "kube-scheduler"}
	for labelled, want := range map[string]string{
		"component=kube-scheduler": "component=kube-scheduler", "k8s-app=kube-scheduler": "k8s-app=kube-scheduler", "": "k8s-app=kube-scheduler",
	} {
		f := newFixture(t)
		c := f.candidate("cp-1", "1.37.0")
		c.Namespace, c.LeaseName = key.Namespace, key.Name
		f.SeeCandidate(c, false, f.clock)
		var watched protocol.PodSelection
		for range 3 {
			var pods []*corev1.Pod
			if watched = f.Adoptions(f.settings)[key]; watched.Selector == labelled {
				pods = append(pods, &corev1.Pod{Name: "kube-scheduler-cp-1"})
			}
			f.SeePods(key, election.Adoption{PodSelection: watched}, pods, f.clock)
		}
		if watched.Selector != want {
			t.Errorf("with Pods of %q, the coordinator watches %q, want %q", labelled, watched.Selector, want)
		}
	}
}

// No election waits for the write that adopts a lease. Every later write may be what a failover waits for.
func TestOnlyTheAdoptionCanWait(t *testing.T) {
	f := newFixture(t)
	selection := protocol.PodSelection{Selector: "app=a"}
	f.settings.Adopted = map[types.NamespacedName]protocol.PodSelection{leaseKey: selection}
	f.leads("a")
	// Only the holder of a lease that the Pods are known to compete for is cleared.
	acquired := f.lease("a")
	acquired.Annotations = map[string]string{v1alpha1.LastChangeAnnotation: `{"why":"Acquired"}`}
	f.SeeLease(acquired, f.clock)
	f.SeePods(leaseKey, election.Adoption{PodSelection: selection}, nil, f.clock)
	for _, step := range []struct {
		action election.Action
		urgent bool
	}{{election.Steer, false}, {election.Vacate, true}} {
		w := f.writes(step.action, "")
		if f.done(w, nil); w.task.Urgent != step.urgent {
			t.Errorf("%s: urgent is %t, want %t", step.action, w.task.Urgent, step.urgent)
		}
		f.elapse(2 * protocol.DefaultClaim)
	}
}

// Neither a refusal nor a time without mirror Pods ends the search for the rest of the term.
func TestSearchForStaticPodsGoesOn(t *testing.T) {
	key := types.NamespacedName{Namespace: metav1.NamespaceSystem, Name: "kube-scheduler"}
	kubeadm, kOps := ControlPlanePods(key)[0], ControlPlanePods(key)[1]
	f := newFixture(t)
	c := f.candidate("cp-1", "1.37.0")
	c.Namespace, c.LeaseName = key.Namespace, key.Name
	f.SeeCandidate(c, false, f.clock)
	renewals := 0
	watchesAfter := func(d time.Duration, want protocol.PodSelection) {
		t.Helper()
		f.elapse(d)
		renewals++
		f.SeeLease(&coordinationv1.Lease{
			Namespace: key.Namespace, Name: key.Name, ResourceVersion: fmt.Sprint(renewals),
			Spec: coordinationv1.LeaseSpec{HolderIdentity: &c.Name, RenewTime: &metav1.MicroTime{Time: f.clock}},
		}, f.clock)
		if got := f.Adoptions(f.settings)[key]; got != want {
			t.Fatalf("at renewal %d, the coordinator watches %q, want %q", renewals, got.Selector, want.Selector)
		}
	}
	f.SeePods(key, election.Adoption{PodSelection: kubeadm, Problem: "forbidden"}, nil, f.clock)
	watchesAfter(time.Hour, kubeadm)
	f.SeePods(key, election.Adoption{PodSelection: kubeadm}, nil, f.clock)
	watchesAfter(0, kOps)
	f.SeePods(key, election.Adoption{PodSelection: kOps}, nil, f.clock)
	watchesAfter(emptySelectionTimeout-time.Second, kOps)
	watchesAfter(time.Second, kubeadm)
}

// The order of decisions does not depend on the order of a map.
func TestLeasesThatAreNoLongerAdoptedAreEnqueuedInOrder(t *testing.T) {
	f := newFixture(t)
	var want []types.NamespacedName
	for i := range 50 {
		key := types.NamespacedName{Namespace: "ns", Name: fmt.Sprintf("lease-%02d", i)}
		f.SeePods(key, election.Adoption{Selector: "app=a"}, nil, f.clock)
		want = append(want, key)
	}
	if got := f.after(func() { f.Adoptions(f.settings) }).keys; !slices.Equal(got, want) {
		t.Errorf("enqueued %v, want %v", got, want)
	}
}
