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

package election

import (
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// TestOnlyItsHolderEndsAClaim: a is at work, and renewed at 0; at 5 the Lease says something else. Whoever wrote that,
// it ends the claim of a only where a wrote it, or somebody who took the lease, or was named, as the protocol has it.
func TestOnlyItsHolderEndsAClaim(t *testing.T) {
	held := leaseOf("a", at(-600), at(0), 15)
	held.UID, held.Spec.LeaseTransitions = "u", new(int32(7))
	type spec = coordinationv1.LeaseSpec
	micro := func(seconds float64) *metav1.MicroTime { return new(metav1.NewMicroTime(at(seconds))) }
	tests := []struct {
		name string
		// change is what somebody does with the Lease of a. now says that it is another object.
		change func(*coordinationv1.Lease)
		// holder has the claim then, until end; "" for nobody.
		holder string
		end    float64
	}{
		// By right.
		{"a renews", func(l *coordinationv1.Lease) { l.Spec.RenewTime = micro(5) }, "a", 20},
		{"a releases, as client-go does", func(l *coordinationv1.Lease) {
			l.Spec = spec{HolderIdentity: new(""), LeaseDurationSeconds: new(int32(1)), AcquireTime: micro(5), RenewTime: micro(5), LeaseTransitions: new(int32(7))}
		}, "", 0},
		{"a releases, as the library does", func(l *coordinationv1.Lease) {
			l.Spec.HolderIdentity, l.Spec.LeaseDurationSeconds, l.Spec.RenewTime = new(""), new(int32(1)), micro(5)
		}, "", 0},
		{"a plain elector that goes by a shorter duration takes it", func(l *coordinationv1.Lease) {
			l.Spec = spec{HolderIdentity: new("b"), LeaseDurationSeconds: new(int32(15)), AcquireTime: micro(5), RenewTime: micro(5), LeaseTransitions: new(int32(8))}
		}, "b", 20},
		{"the same, seen after its first renewal", func(l *coordinationv1.Lease) {
			l.Spec = spec{HolderIdentity: new("b"), LeaseDurationSeconds: new(int32(15)), AcquireTime: micro(3), RenewTime: micro(5), LeaseTransitions: new(int32(8))}
		}, "b", 20},
		{"the in-tree coordinator appoints b", func(l *coordinationv1.Lease) {
			l.Spec.HolderIdentity, l.Spec.LeaseDurationSeconds, l.Spec.RenewTime = new("b"), new(int32(5)), micro(5)
		}, "b", 20},
		{"another coordinator revokes", func(l *coordinationv1.Lease) {
			l.Spec.HolderIdentity, l.Spec.RenewTime = new(v1alpha1.RevokedHolder), micro(5)
		}, v1alpha1.RevokedHolder, 20},
		{"a plain elector makes it anew after a deletion", func(l *coordinationv1.Lease) {
			l.UID = "v"
			l.Spec = spec{HolderIdentity: new("b"), LeaseDurationSeconds: new(int32(15)), AcquireTime: micro(5), RenewTime: micro(5), LeaseTransitions: new(int32(0))}
		}, "b", 20},

		// By somebody's hand.
		{"emptied", func(l *coordinationv1.Lease) { l.Spec.HolderIdentity = new("") }, "a", 20},
		{"without a holder", func(l *coordinationv1.Lease) { l.Spec.HolderIdentity = nil }, "a", 20},
		{"without a spec", func(l *coordinationv1.Lease) { l.Spec = spec{} }, "a", 20},
		{"emptied after an unseen renewal", func(l *coordinationv1.Lease) { l.Spec.HolderIdentity, l.Spec.RenewTime = nil, micro(4) }, "a", 20},
		{"released by somebody who held it, unseen", func(l *coordinationv1.Lease) {
			l.Spec = spec{HolderIdentity: new(""), LeaseDurationSeconds: new(int32(1)), AcquireTime: micro(5), RenewTime: micro(5), LeaseTransitions: new(int32(8))}
		}, "a", 20},
		{"an earlier release, from a backup", func(l *coordinationv1.Lease) {
			l.Spec = spec{HolderIdentity: new(""), LeaseDurationSeconds: new(int32(1)), AcquireTime: micro(-900), RenewTime: micro(-900), LeaseTransitions: new(int32(3))}
		}, "a", 20},
		{"an earlier release, from a backup, of a Lease of which nobody counts the transitions", func(l *coordinationv1.Lease) {
			l.Spec = spec{HolderIdentity: new(""), LeaseDurationSeconds: new(int32(1)), AcquireTime: micro(-900), RenewTime: micro(-900), LeaseTransitions: new(int32(7))}
		}, "a", 20},
		{"b named", func(l *coordinationv1.Lease) { l.Spec.HolderIdentity = new("b") }, "a", 20},
		{"b named with a fresh renewTime", func(l *coordinationv1.Lease) { l.Spec.HolderIdentity, l.Spec.RenewTime = new("b"), micro(5) }, "a", 20},
		{"the time when b held it, from a backup", func(l *coordinationv1.Lease) {
			l.Spec = spec{HolderIdentity: new("b"), LeaseDurationSeconds: new(int32(15)), AcquireTime: micro(-2000), RenewTime: micro(-900), LeaseTransitions: new(int32(6))}
		}, "a", 20},
		{"the time when a held it, from a backup", func(l *coordinationv1.Lease) { l.Spec.RenewTime = micro(-300) }, "a", 20},
		{"a shorter duration", func(l *coordinationv1.Lease) { l.Spec.LeaseDurationSeconds = new(int32(1)) }, "a", 20},
		{"a shorter duration with a fresh renewTime", func(l *coordinationv1.Lease) {
			l.Spec.LeaseDurationSeconds, l.Spec.RenewTime = new(int32(1)), micro(5)
		}, "a", 20},
		{"a longer duration", func(l *coordinationv1.Lease) { l.Spec.LeaseDurationSeconds = new(int32(3600)) }, "a", 20},
		{"no renewTime", func(l *coordinationv1.Lease) { l.Spec.RenewTime = nil }, "a", 20},
		{"other transitions", func(l *coordinationv1.Lease) { l.Spec.LeaseTransitions = new(int32(0)) }, "a", 15},
		{"made anew without a holder", func(l *coordinationv1.Lease) { l.UID, l.Spec = "v", spec{} }, "a", 20},
		{"made anew by the in-tree coordinator, which names nobody", func(l *coordinationv1.Lease) {
			l.UID, l.Spec = "v", spec{Strategy: new(v1alpha1.OldestEmulationVersion), RenewTime: micro(5), LeaseDurationSeconds: new(int32(5))}
		}, "a", 20},
		{"made anew by a creation that was in progress for long", func(l *coordinationv1.Lease) {
			l.UID = "v"
			l.Spec = spec{HolderIdentity: new("b"), LeaseDurationSeconds: new(int32(5)), AcquireTime: micro(-700), RenewTime: micro(-700), LeaseTransitions: new(int32(7))}
		}, "a", 20},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var o Observations
			o.SeeLease(held, at(0))
			l := held.DeepCopy()
			tt.change(l)
			if l.UID != held.UID {
				o.SeeDeleted(false, at(4))
			}
			o.SeeLease(l, at(5))
			var end time.Time
			if tt.holder != "" {
				end = at(tt.end)
			}
			if o.Claim.Holder != tt.holder || !o.Claim.End().Equal(end) {
				t.Errorf("%q has the claim until %s, want %q until %s", o.Claim.Holder, o.Claim.End(), tt.holder, end)
			}
			// However often the same is written again, a dead holder's claim runs out.
			for now := 6.0; now < 34; now++ {
				o.SeeLease(l, at(now))
			}
			if protocol.HolderOf(l) != "a" && tt.holder == "a" && o.Claim.End().After(at(5+15)) {
				t.Errorf("overwritten again and again, the claim of a, who is dead, ends at %s", o.Claim.End())
			}
		})
	}
}

// Another coordinator appoints b, which does not take up, and a plain elector acquires the lease. It keeps the token of the appointment,
// which this coordinator has not seen. It is at work at once, so it must not be replaced as an appointee may be.
func TestAcquisitionAfterAnUnseenAppointment(t *testing.T) {
	s := steady(t, 2)
	s.Lease.ResourceVersion = "7"
	s.Observed = &Observations{Since: at(-3600)}
	s.Observed.SeeLease(s.Lease, at(0))
	s.Now = at(20)
	unseen := Decision{Action: Appoint, Reason: ReasonExpired, Candidate: "b", TakeUp: 5 * time.Second}.Write(s, "7")

	s.Now, s.Lease = at(30), leaseOf("plain", at(30), at(30), 15)
	s.Lease.ResourceVersion, s.Lease.Annotations, s.Lease.Spec.LeaseTransitions = "9", unseen.Annotations, new(int32(2))
	s.Observed.SeeLease(s.Lease, s.Now)
	s.Candidates = []Candidate{candidateOf("n2", "1.31.0", 30)}
	wantDecision(t, s, None, ReasonHolderNotCoordinated)
}

// TestHeirSeenLate: the holder has made way for whom this coordinator preferred while the watch was broken, and
// somebody has edited the Lease since. Whoever works by now is not taken from it again.
func TestHeirSeenLate(t *testing.T) {
	held := leaseOf("a", at(-600), at(0), 15)
	held.UID, held.Spec.LeaseTransitions = "u", new(int32(7))
	told := held.DeepCopy()
	told.Spec.PreferredHolder = new("b")
	var o Observations
	o.SeeLease(held, at(0))
	o.Wrote(Decision{Action: Prefer, Candidate: "b"}, told, at(1))
	heir := leaseOf("b", at(3), at(9), 15)
	heir.UID = "u"
	o.SeeLease(heir, at(10))
	if o.Certain() || !o.Claim.End().Equal(at(25)) {
		t.Errorf("the lease may be restored for a, or is vacant too early: %+v", o.Claim)
	}
	heir = heir.DeepCopy()
	heir.Spec.RenewTime.Time = at(11)
	if o.SeeLease(heir, at(12)); o.Claim.Holder != "b" {
		t.Errorf("%q has the claim, want b", o.Claim.Holder)
	}
}

// An appointee that has failed before has long to take up. Once it has, its claim lasts as long as it says itself, or nobody would replace
// it for minutes.
func TestTakenUpClaim(t *testing.T) {
	o := &Observations{}
	appointment := leaseOf("a", at(0), at(0), 108)
	appointment.ResourceVersion = "7"
	o.Wrote(Decision{Action: Appoint, Candidate: "a", TakeUp: 108 * time.Second}, appointment, at(0))
	if end := o.Claim.End(); !end.Equal(at(108)) {
		t.Errorf("the appointee has until %s to take up", end)
	}
	o.SeeLease(leaseOf("a", at(0), at(3), 15), at(3))
	if end := o.Claim.End(); !end.Equal(at(18)) {
		t.Errorf("its claim ends at %s, not 15 s after its renewal", end)
	}
}

// API servers may list late. So a coordinator that has just begun to watch may be shown first what somebody has edited, and then what
// another coordinator has made of that. It does not bring back the edit.
func TestFoundLeaseIsNotRestored(t *testing.T) {
	for _, test := range []struct {
		name string
		// found is when the lease was first seen, and renewed whether its holder was seen to renew it afterwards.
		found    float64
		renewed  bool
		restored bool
	}{
		{"found at the start, and not seen to be renewed", 1, false, false},
		{"found at the start, and renewed since", 1, true, true},
		{"made later on", 60, false, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			held, overwritten := leaseOf("a", at(-600), at(test.found-1), 15), leaseOf("b", at(-600), at(test.found-1), 15)
			s := steady(t, 0)
			s.Candidates = []Candidate{candidateOf("a", "1.36", test.found), candidateOf("b", "1.36", test.found)}
			s.Observed = &Observations{Since: at(0)}
			s.Observed.SeeLease(held, at(test.found))
			if test.renewed {
				held = leaseOf("a", at(-600), at(test.found+1), 15)
				s.Observed.SeeLease(held, at(test.found+1))
				overwritten.Spec.RenewTime = held.Spec.RenewTime
			}
			s.Now, s.Lease = at(test.found+2), overwritten
			s.Observed.SeeLease(overwritten, s.Now)
			if d := Decide(s); (d.Action == Restore) != test.restored {
				t.Error(d.Sentence())
			}
		})
	}
}

// client-go sends a release for as long as its renew deadline, whatever has happened since. So it may come from an appointee's earlier term.
func TestReleaseOfAnEarlierTerm(t *testing.T) {
	o := &Observations{Since: at(-3600)}
	o.SeeLease(leaseOf("a", at(-600), at(0), 15), at(0))
	o.SeeLease(leaseOf("a", at(-600), at(2), 15), at(2))
	o.Wrote(Decision{Action: Appoint, Candidate: "a", TakeUp: 5 * time.Second}, leaseOf("a", at(20), at(20), 5), at(20))
	o.Wrote(Decision{Action: Appoint, Candidate: "b", TakeUp: 5 * time.Second}, leaseOf("b", at(21), at(21), 5), at(21))
	o.SeeLease(leaseOf("b", at(21), at(22), 15), at(22))
	o.SeeLease(leaseOf("", at(21), at(30), 1), at(30))
	if o.Claim.Holder != "b" {
		t.Errorf("the release of a ended the claim of b: %+v", o.Claim)
	}
}
