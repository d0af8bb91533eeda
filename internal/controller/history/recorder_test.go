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
	"fmt"
	"slices"
	"strconv"
	"testing"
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
	"github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

var leaseKey = types.NamespacedName{Namespace: "ns", Name: "l"}

// fixture is an active recorder, and the record of one lease that it reads.
type fixture struct {
	*testing.T
	*Recorder
	terms   term.Record
	server  term.Server
	tracker protocol.CoordinatorTracker
	lease   *coordinationv1.Lease
	now     time.Time

	version, writes, reads int
	standsBy               bool
	// refusal is the error of each write. Reads are forbidden in the namespace "closed".
	refusal error
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{T: t}
	write := func(do func() error) error {
		if f.writes++; f.refusal != nil {
			return f.refusal
		}
		return do()
	}
	api := interceptor.NewClient(fake.NewClientBuilder().WithScheme(leaseapi.NewScheme()).Build(), interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
			if f.reads++; key.Namespace == "closed" {
				return apierrors.NewForbidden(v1alpha1.Resource("leasehistories"), key.Name, nil)
			}
			return c.Get(ctx, key, o)
		},
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, _ ...client.CreateOption) error {
			return write(func() error { return c.Create(ctx, o) })
		},
		Update: func(ctx context.Context, c client.WithWatch, o client.Object, _ ...client.UpdateOption) error {
			return write(func() error { return c.Update(ctx, o) })
		},
	})
	f.Recorder = &Recorder{Client: api, Active: func() bool { return !f.standsBy }, Terms: f.known}
	return f
}

func (f *fixture) known(key types.NamespacedName) (term.Summary, *election.Explanation) {
	x := &election.Explanation{Key: key, Now: f.now, Lease: f.lease.DeepCopy(), NotBefore: f.tracker.Claim.End()}
	x.Lease.Namespace, x.Lease.Name = key.Namespace, key.Name
	for _, name := range []string{"a", "b"} {
		standing := election.Standing{
			Candidate: &election.Candidate{Candidate: &strategy.Candidate{Name: name, Node: "node-" + name, Binary: strategy.ParseVersion("1.37.0")}}}
		x.Ranking = append(x.Ranking, standing)
	}
	return f.terms.Summary(&f.tracker, &f.server, f.now), x
}

// see shows each Lease at its renewTime.
func (f *fixture) see(leases ...*coordinationv1.Lease) {
	for _, l := range leases {
		f.version++
		l.UID, l.ResourceVersion = "u", strconv.Itoa(1000+f.version)
		f.lease, f.now = l, l.Spec.RenewTime.Time
		f.tracker.See(protocol.Read(l), false, f.now)
		f.terms.See(term.Sighting{Lease: l, Tracker: &f.tracker, HasCandidates: true}, &f.server, f.now)
	}
}

// record runs the recorder, which has to write that often. It returns the history, and when the recorder wants to run again.
func (f *fixture) record(writes int) ([]v1alpha1.LeaseTerm, time.Duration) {
	f.Helper()
	f.writes = 0
	result, err := f.Reconcile(f.Context(), reconcile.Request{NamespacedName: leaseKey})
	terms, readErr := Read(f.Context(), f.Client, leaseKey)
	if err := errors.Join(err, readErr); err != nil {
		f.Fatal(err)
	}
	if f.writes != writes {
		f.Errorf("%d writes, want %d", f.writes, writes)
	}
	return terms, result.RequeueAfter
}

// shows runs the recorder, which has to write once, and compares the history with one line for each term.
func (f *fixture) shows(want ...string) {
	f.Helper()
	terms, _ := f.record(1)
	var got []string
	for _, t := range terms {
		got = append(got, fmt.Sprintf("%s: %s; %s", t.Holder, Sentence(t), t.EndReason))
	}
	if !slices.Equal(got, want) {
		f.Errorf("the history is %q, want %q", got, want)
	}
}

var start = time.Date(2030, 1, 2, 3, 4, 0, 0, time.UTC)

// led returns a Lease whose holder was named at that second, and how; "" for somebody who did not say it.
func led(second int, holder, from, why string) *coordinationv1.Lease {
	acquired := metav1.NewMicroTime(start.Add(time.Duration(second) * time.Second))
	renewed := metav1.NewMicroTime(acquired.Add(time.Second))
	l := &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{
		HolderIdentity: &holder, LeaseDurationSeconds: new(int32(15)), AcquireTime: &acquired, RenewTime: &renewed, Strategy: new(v1alpha1.Sticky),
	}}
	l.Annotations = map[string]string{v1alpha1.FencingTokenAnnotation: fmt.Sprint(100 + second)}
	if why != "" {
		change := protocol.Change{From: from, Why: why, When: metav1.Time(acquired), Leaderless: metav1.Duration{Duration: 3 * time.Second}}
		change.Notes(holder, protocol.Request{}).Annotate(l)
	}
	return l
}

func stamp(second int) *metav1.MicroTime {
	return new(metav1.NewMicroTime(start.Add(time.Duration(second) * time.Second)))
}

// renewed returns the Lease with another renewTime.
func renewed(l *coordinationv1.Lease, second int) *coordinationv1.Lease {
	l = l.DeepCopy()
	l.Spec.RenewTime = stamp(second)
	return l
}

// One object is written for each term, with what only the coordinator knows, and none if that is refused.
func TestRecorder(t *testing.T) {
	f := newFixture(t)
	f.see(led(0, "a", "", "NoLease"))
	f.record(1)
	f.record(0)

	requested := led(60, "b", "a", protocol.ChangeRequested)
	f.see(renewed(requested, 60))
	f.terms.Appointed(term.Choice{Candidate: "b", Sentence: "a has released", ByReason: "new kernel"})
	f.record(0)
	f.see(requested)
	terms, _ := f.record(1)
	if b := terms[0]; len(terms) != 2 || b.Node != "node-b" || b.Version != "1.37.0" || b.ByReason != "new kernel" || b.Sentence != "a has released" {
		t.Errorf("the history is %+v", terms)
	}

	// Terms that pass while nothing can be written are not lost.
	f.see(led(120, "a", "b", "Expired"))
	f.refusal = errors.New("busy")
	f.record(1)
	f.see(led(180, "b", "a", "Expired"))
	f.refusal = apierrors.NewForbidden(v1alpha1.Resource("leasehistories"), "l", nil)
	f.record(1)
	f.refusal, f.standsBy = nil, true
	f.record(0)
	f.standsBy = false
	if terms, _ := f.record(1); len(terms) != 4 || terms[1].EndReason == "" || terms[2].EndReason == "" {
		t.Errorf("the history is %+v", terms)
	}
	f.CatchUp()
	f.record(0)
}

func TestRefusalConcernsOneNamespace(t *testing.T) {
	f := newFixture(t)
	f.see(led(0, "a", "", "NoLease"))
	for range 2 {
		result, err := f.Reconcile(t.Context(), reconcile.Request{Namespace: "closed", Name: "l"})
		if err != nil || result.RequeueAfter != pause || f.reads != 1 {
			t.Errorf("after %d requests: %+v, %v", f.reads, result, err)
		}
	}
	f.record(1)
}

func TestLeaderlessUntilTakeUp(t *testing.T) {
	for seen, want := range map[bool]time.Duration{true: 4 * time.Second, false: 3 * time.Second} {
		f, taken := newFixture(t), led(0, "b", "a", "Released")
		if seen {
			f.see(renewed(taken, 0))
		}
		f.see(taken)
		if terms, _ := f.record(1); terms[0].Leaderless.Duration != want || terms[0].LeaderlessEstimated == seen {
			t.Errorf("appointment seen: %t; terms %+v; want leaderless for %s", seen, terms, want)
		}
	}
}

// An outage is written down once it has lasted, and taken back if the same term goes on.
func TestOutage(t *testing.T) {
	f, lease := newFixture(t), led(0, "a", "", "NoLease")
	f.see(lease)
	// The decision never changes, as for a paused lease, so the recorder has to say when it wants to run again.
	step := func(what string, ended *metav1.MicroTime, writes int) {
		t.Helper()
		terms, wait := f.record(writes)
		if f.now = f.now.Add(wait); len(terms) != 1 || !terms[0].Ended.Equal(ended) {
			t.Errorf("%s: %+v", what, terms)
		}
	}
	step("led", nil, 1)
	step("just expired", nil, 0)
	step("vacant", lease.Spec.RenewTime, 1)
	step("still vacant", lease.Spec.RenewTime, 0)
	f.CatchUp()
	step("another coordinator", lease.Spec.RenewTime, 0)
	f.see(renewed(lease, 100))
	step("renewed", nil, 1)
}

// The in-tree coordinator writes no acquireTime, and protobuf shows that as a zero time.
func TestTermsOfTheInTreeCoordinator(t *testing.T) {
	f := newFixture(t)
	appoints := func(second int, holder string) {
		taken := led(second, holder, "", "")
		taken.Spec.AcquireTime, taken.Annotations = &metav1.MicroTime{}, nil
		appointment := renewed(taken, second)
		appointment.Spec.LeaseDurationSeconds = new(int32(5))
		f.see(appointment, taken)
	}
	const why = ": appointed by the in-tree coordinator; "
	appoints(0, "a")
	f.shows("a" + why)
	appoints(60, "b")
	appoints(120, "a")
	f.shows("a"+why, "b"+why+v1alpha1.EndUnknown, "a"+why+v1alpha1.EndUnknown)

	// The plugin, and a coordinator that has restarted, find the last term.
	terms, _ := f.record(0)
	_, x := f.known(leaseKey)
	if added := len(UpToDate(terms, f.lease, x)) > len(terms); added || !terms[0].Acquired.Equal(stamp(120)) || terms[0].Unobserved {
		t.Errorf("added: %t; the history is %+v", added, terms)
	}
}

// fabric8's elector releases with a new acquireTime, and leaves its name in the Lease.
func TestReleaseThatKeepsTheName(t *testing.T) {
	f := newFixture(t)
	acquires := func(second int, holder, from, why string, transitions int32) *coordinationv1.Lease {
		l := led(second, holder, "", "")
		l.Labels, l.Spec.LeaseTransitions = map[string]string{v1alpha1.SteeredLabel: "true"}, &transitions
		protocol.Change{From: from, Why: why, When: metav1.Time(*stamp(second)), Term: int64(transitions) + 1}.Notes(holder, protocol.Request{}).Annotate(l)
		return l
	}
	first := acquires(0, "a", "", protocol.ChangeAcquired, 0)
	release := renewed(first, 3)
	release.Spec.AcquireTime, release.Spec.LeaseDurationSeconds = &metav1.MicroTime{Time: stamp(3).Add(-time.Microsecond)}, new(int32(1))
	f.see(first, release, acquires(5, "b", "a", protocol.ChangeAcquired, 1))
	f.shows("b: acquired by plain election; ", "a: acquired by plain election; "+v1alpha1.EndReleased)
}

// The coordinator notes nothing on a Lease that it only observes, or whose elector writes no acquireTime.
func TestTermsThatAreNeverNoted(t *testing.T) {
	for _, dated := range []bool{true, false} {
		f := newFixture(t)
		for i, holder := range []string{"a", "b", "a"} {
			l := led(60*i, holder, "", "")
			l.Labels = map[string]string{v1alpha1.SteeredLabel: "true"}
			if !dated {
				l.Spec.AcquireTime = nil
			}
			f.see(l)
			_, wait := f.record(0)
			f.now = f.now.Add(wait)
			terms, _ := f.record(1)
			if len(terms) != i+1 || statusOf(terms).Leader != holder || i > 0 && terms[1].Ended.IsZero() {
				t.Fatalf("dated: %t: %s leads, and the history is %+v", dated, holder, terms)
			}
		}
	}
}

func TestNoteThatComesLate(t *testing.T) {
	f := newFixture(t)
	f.see(led(0, "a", "", ""))
	f.record(1)
	f.see(renewed(led(0, "a", "", protocol.ChangeRequested), 3))
	if terms, _ := f.record(1); len(terms) != 1 || terms[0].Reason != protocol.ChangeRequested {
		t.Errorf("the history is %+v", terms)
	}
}
