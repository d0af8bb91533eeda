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

package term

import (
	"strconv"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// write shows the subject's Lease as its holder or a coordinator has written it at that time.
func (w *world) write(sent time.Time, edit func(*coordinationv1.Lease)) {
	w.version++
	l := w.subject
	object := &coordinationv1.Lease{
		ResourceVersion: strconv.Itoa(w.version),
		Spec: coordinationv1.LeaseSpec{
			HolderIdentity: new(l.holder), LeaseDurationSeconds: new(int32(15)),
			AcquireTime: &metav1.MicroTime{Time: at(l.acquired).Add(-time.Millisecond)}, RenewTime: &metav1.MicroTime{Time: sent},
		},
	}
	if edit != nil {
		edit(object)
	}
	l.tracker.See(protocol.Read(object), false, sent)
	l.See(Sighting{Lease: object, Tracker: &l.tracker, HasCandidates: true}, &w.server, sent)
}

// On a busy node, client-go's second renewal comes 300 ms after its first, and the third a retry period and a slow request later.
func TestFirstRenewalsAreNoGap(t *testing.T) {
	for third, gaps := range map[time.Duration]int{3 * time.Second: 0, 8 * time.Second: 1} {
		w := &world{now: 100, subject: &lease{holder: "a", acquired: 100}}
		for _, after := range []time.Duration{0, 300 * time.Millisecond, third} {
			w.write(at(100).Add(after), nil)
		}
		if got := w.losses(w.subject); len(got) != gaps {
			t.Errorf("with a third renewal after %s: %+v", third, got)
		}
	}
}

// Another coordinator has ended the term, and a candidate other than the preferred one takes over.
func TestStandbyKnowsTheDrainThatEndedATerm(t *testing.T) {
	for node, want := range map[string]string{"a": "a is replaced because it is drained (a new disk)", "c": ""} {
		w := newWorld()
		w.write(at(w.now), func(l *coordinationv1.Lease) {
			l.Annotations = map[string]string{protocol.DrainAnnotation(node): `{"node":"` + node + `","reason":"a new disk"}`}
			l.Spec.PreferredHolder = new("c")
		})
		w.now += 15
		w.subject.Appointed(Choice{Candidate: "b"})
		w.passOn("b", w.subject)
		terms := w.subject.Summary(&w.subject.tracker, &w.server, at(w.now)).Terms
		if got := terms[len(terms)-1].Choice; got.Sentence != want || got.AboutFormer != (want != "") {
			t.Errorf("with a drain of %s: %+v", node, got)
		}
	}
}

func TestHistoryNamesThePodThatWasFoundLater(t *testing.T) {
	w := newWorld()
	merge := func(stored []v1alpha1.LeaseTerm) []v1alpha1.LeaseTerm {
		unchanged := func(t v1alpha1.LeaseTerm, _ Choice) v1alpha1.LeaseTerm { return t }
		return w.subject.Summary(&w.subject.tracker, &w.server, at(w.now)).Merge(stored, time.Time{}, unchanged)
	}
	stored := merge(nil)
	w.report(mirror("old", 1))
	if got := merge(stored); len(got) != 1 || got[0].Pod != "kube-scheduler-n1" {
		t.Errorf("terms: %+v", got)
	}
}

// An elector that renews every 29 s leads long before its first renewal. A Pod that a coordinator has named does not.
func TestAdoptedTermBeginsWithItsAcquisition(t *testing.T) {
	for duration, wantTerms := range map[int32]int{30: 2, int32(protocol.DefaultWindow / time.Second): 1} {
		w := newWorld()
		w.subject.holder = "b"
		w.write(at(120), func(l *coordinationv1.Lease) {
			l.Labels = map[string]string{v1alpha1.SteeredLabel: "true"}
			l.Spec.AcquireTime = l.Spec.RenewTime
			l.Spec.LeaseDurationSeconds = &duration
		})
		if got := w.subject.Summary(&w.subject.tracker, &w.server, at(121)).Terms; len(got) != wantTerms {
			t.Errorf("with a duration of %d s: %d terms, want %d", duration, len(got), wantTerms)
		}
	}
}

func TestGapThatNobodySawIsUnknown(t *testing.T) {
	for _, unseen := range []bool{false, true} {
		lease := &coordinationv1.Lease{}
		protocol.Lease{Holder: "b", Acquired: 100e6, Renewed: 102e6, Duration: 15 * time.Second}.Apply(lease)
		change := protocol.Change{From: "a", When: metav1.NewTime(at(100)), Leaderless: metav1.Duration{Duration: time.Minute}, Unseen: unseen}
		change.Notes("b", protocol.Request{}).Annotate(lease)
		if got, _ := Shown(lease); got.From != "a" || (got.Leaderless == nil) != unseen {
			t.Errorf("unseen: %t; got %+v", unseen, got)
		}
	}
}

// A candidate that takes the lease itself notes no gap, so only a coordinator that watches knows the gap.
func TestGapOfASelfClaim(t *testing.T) {
	w := newWorld()
	w.write(at(100), nil)
	w.write(at(102), nil)
	w.subject.holder, w.subject.acquired = "next", 120
	var claimed *coordinationv1.Lease
	w.write(at(120), func(l *coordinationv1.Lease) {
		protocol.Change{From: w.subject.tracker.Last.Holder, Why: protocol.ChangeSelfClaimed, When: metav1.Time(*l.Spec.AcquireTime), Estimated: true}.Notes("next", protocol.Request{}).Annotate(l)
		claimed = l
	})
	if got, _ := Shown(claimed); got.Reason != protocol.ChangeSelfClaimed || got.Leaderless != nil {
		t.Errorf("the Lease alone shows %+v", got)
	}
	w.now = 121
	if got := w.store(nil, time.Time{})[0]; got.Leaderless == nil || got.Leaderless.Duration != 18*time.Second {
		t.Errorf("the history has %+v", got)
	}
}
