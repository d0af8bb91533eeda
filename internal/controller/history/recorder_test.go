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

package history

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// TestRecorder: one object is written for each term, with what only the coordinator knows, and none if that is refused.
func TestRecorder(t *testing.T) {
	key := types.NamespacedName{Namespace: "ns", Name: "l"}
	var refuse error
	var leases client.Reader
	writes, active := 0, true
	write := func(do func() error) error {
		if writes++; refuse != nil {
			return refuse
		}
		return do()
	}
	api := interceptor.NewClient(fake.NewClientBuilder().WithScheme(leaseapi.NewScheme()).Build(), interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			return write(func() error { return c.Create(ctx, o, opts...) })
		},
		Update: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.UpdateOption) error {
			return write(func() error { return c.Update(ctx, o, opts...) })
		},
	})
	see := func(l *coordinationv1.Lease) {
		t.Helper()
		l.Namespace, l.Name, l.UID = key.Namespace, key.Name, "u"
		leases = fake.NewClientBuilder().WithScheme(leaseapi.NewScheme()).WithObjects(l).Build()
	}
	see(led(0, "a", "", "NoLease"))
	r := &Recorder{Client: api, Active: func() bool { return active }, Explain: func(types.NamespacedName) *election.Explanation {
		x := &election.Explanation{}
		for _, name := range []string{"a", "b"} {
			standing := election.Standing{}
			standing.Candidate = &election.Candidate{Candidate: &strategy.Candidate{Name: name, Node: "node-" + name, Binary: strategy.ParseVersion("1.37.0")}}
			x.Ranking = append(x.Ranking, standing)
		}
		return x
	}}
	record := func(want int) []v1alpha1.LeaseTerm {
		t.Helper()
		writes, r.Lease = 0, readingFrom(leases)
		if _, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: key}); err != nil {
			t.Fatal(err)
		}
		terms, err := Read(t.Context(), api, key)
		if err != nil {
			t.Fatal(err)
		}
		if writes != want {
			t.Errorf("%d writes, want %d", writes, want)
		}
		return terms
	}
	record(1)
	record(0)

	see(led(60, "b", "a", protocol.ChangeRequested))
	r.Heard(key, election.Decision{Action: election.Appoint, Candidate: "b", Reason: election.ReasonReleased}, map[string]string{
		v1alpha1.HandoffToAnnotation: "b", v1alpha1.HandoffReasonAnnotation: "new kernel",
	})
	terms := record(1)
	if len(terms) != 2 || terms[0].Holder != "b" || terms[0].Node != "node-b" || terms[0].Version != "1.37.0" || terms[0].ByReason != "new kernel" ||
		!strings.Contains(terms[0].Sentence, "released") {
		t.Errorf("the history is %+v", terms)
	}

	see(led(120, "a", "b", "Expired"))
	refuse = errors.New("busy")
	record(1)
	refuse = apierrors.NewForbidden(v1alpha1.Resource("leasehistories"), "l", nil)
	record(1)
	refuse, active = nil, false
	record(0)
	active = true
	if terms := record(1); len(terms) != 3 {
		t.Errorf("the history is %+v", terms)
	}
}

// recorderOn returns an active recorder, for which each namespace has the Lease "l".
func recorderOn(funcs interceptor.Funcs, l *coordinationv1.Lease, namespaces ...string) *Recorder {
	objects := fake.NewClientBuilder().WithScheme(leaseapi.NewScheme())
	for _, namespace := range namespaces {
		l.Namespace, l.Name = namespace, "l"
		objects.WithObjects(l.DeepCopy())
	}
	api := objects.Build()
	return &Recorder{Client: interceptor.NewClient(api, funcs), Lease: readingFrom(api), Active: func() bool { return true },
		Explain: func(types.NamespacedName) *election.Explanation { return &election.Explanation{} }}
}

func TestRefusalConcernsOneNamespace(t *testing.T) {
	refusals := 0
	r := recorderOn(interceptor.Funcs{Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
		if key.Namespace == "closed" {
			refusals++
			return apierrors.NewForbidden(v1alpha1.Resource("leasehistories"), key.Name, nil)
		}
		return c.Get(ctx, key, o)
	}}, led(0, "a", "", "NoLease"), "closed", "open")
	for _, namespace := range []string{"closed", "closed", "open"} {
		result, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: types.NamespacedName{Namespace: namespace, Name: "l"}})
		if err != nil || (result.RequeueAfter > 0) != (namespace == "closed") {
			t.Errorf("%s: %+v, %v", namespace, result, err)
		}
	}
	if terms, err := Read(t.Context(), r.Client, types.NamespacedName{Namespace: "open", Name: "l"}); len(terms) != 1 || refusals != 1 {
		t.Errorf("%d refused requests, and the other namespace has %v, %v", refusals, terms, err)
	}
}

func TestLeaderlessUntilTakeUp(t *testing.T) {
	for _, seen := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			taken := led(0, "b", "a", "Released")
			taken.Spec.Strategy = new(v1alpha1.Sticky)
			r := recorderOn(interceptor.Funcs{}, taken, "ns")
			change, _ := protocol.LastChange(taken)
			want := change.Leaderless.Duration
			appointed := taken.DeepCopy()
			if appointed.Spec.RenewTime = appointed.Spec.AcquireTime; seen {
				r.Saw(nil, appointed)
				want += 700 * time.Millisecond
			}
			<-time.After(700 * time.Millisecond)
			r.Saw(appointed, taken)
			key := client.ObjectKeyFromObject(taken)
			if _, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: key}); err != nil {
				t.Fatal(err)
			}
			terms, err := Read(t.Context(), r.Client, key)
			if len(terms) != 1 || terms[0].Leaderless.Duration != want || terms[0].LeaderlessEstimated == seen {
				t.Errorf("appointment seen: %t; terms %+v, %v; want leaderless for %s", seen, terms, err, want)
			}
		})
	}
}

// An outage is written down once it has lasted, and taken back if the same term goes on.
func TestOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lease, writes := led(0, "a", "", "NoLease"), 0
		r := recorderOn(interceptor.Funcs{Update: func(ctx context.Context, c client.WithWatch, o client.Object, _ ...client.UpdateOption) error {
			writes++
			return c.Update(ctx, o)
		}}, lease, "ns")
		key := client.ObjectKeyFromObject(lease)
		lease = r.Lease(key)
		claimEnds := time.Now().Add(15 * time.Second)
		r.Explain = func(types.NamespacedName) *election.Explanation {
			return &election.Explanation{Key: key, Now: time.Now(), Lease: lease, NotBefore: claimEnds, Adoption: &election.Adoption{}}
		}
		// The decision never changes, as for a paused lease, so the recorder has to say when it wants to run again.
		step := func(what, leader string, since *metav1.MicroTime, wantWrites int) time.Duration {
			t.Helper()
			result, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: key})
			var h v1alpha1.LeaseHistory
			if err := errors.Join(err, r.Client.Get(t.Context(), key, &h)); err != nil {
				t.Fatal(err)
			}
			if s := h.Status; s.Leader != leader || !s.Since.Equal(since) || len(s.Terms) != 1 || s.Terms[0].Ended.IsZero() != (leader != "") || writes != wantWrites {
				t.Errorf("%s: %+v after %d updates", what, s, writes)
			}
			return result.RequeueAfter
		}
		<-time.After(step("led", "a", lease.Spec.AcquireTime, 0))
		<-time.After(step("just expired", "a", lease.Spec.AcquireTime, 0))
		<-time.After(step("vacant", "", lease.Spec.RenewTime, 1))
		step("still vacant", "", lease.Spec.RenewTime, 1)
		r.CatchUp()
		step("another coordinator", "", lease.Spec.RenewTime, 1)
		claimEnds = time.Now().Add(15 * time.Second)
		step("renewed", "a", lease.Spec.AcquireTime, 2)
	})
}

func readingFrom(api client.Reader) func(types.NamespacedName) *coordinationv1.Lease {
	return func(key types.NamespacedName) *coordinationv1.Lease {
		if l := new(coordinationv1.Lease); api.Get(context.Background(), key, l) == nil {
			return l
		}
		return nil
	}
}
