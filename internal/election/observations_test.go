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
	"slices"
	"strconv"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

var (
	t0  = time.Date(2030, time.January, 1, 0, 0, 0, 0, time.UTC)
	key = types.NamespacedName{Namespace: "default", Name: "lease"}
)

// at returns the time that many seconds after t0.
func at(seconds float64) time.Time { return t0.Add(time.Duration(seconds * float64(time.Second))) }

var version = 100

// leaseOf returns a lease as its holder writes it when it renews.
func leaseOf(holder string, acquired, renewed time.Time, seconds int32) *coordinationv1.Lease {
	version++
	return &coordinationv1.Lease{
		Namespace: key.Namespace, Name: key.Name, ResourceVersion: strconv.Itoa(version),
		Spec: coordinationv1.LeaseSpec{
			HolderIdentity:       &holder,
			LeaseDurationSeconds: &seconds,
			AcquireTime:          new(metav1.NewMicroTime(acquired)),
			RenewTime:            new(metav1.NewMicroTime(renewed)),
		},
	}
}

func preferring(l *coordinationv1.Lease, preferred string) *coordinationv1.Lease {
	l = l.DeepCopy()
	l.Spec.PreferredHolder = &preferred
	version++
	l.ResourceVersion = strconv.Itoa(version)
	return l
}

func TestClaimRunsFromFirstSight(t *testing.T) {
	var o Observations
	// The stamp is an hour old, or an hour ahead: neither matters.
	for _, stamp := range []time.Time{t0.Add(-time.Hour), t0.Add(time.Hour)} {
		o = Observations{}
		l := leaseOf("a", stamp.Add(-time.Minute), stamp, 15)
		o.SeeLease(l, at(0))
		o.SeeLease(l, at(10))
		if got, want := o.Claim.End(), at(15); !got.Equal(want) {
			t.Errorf("stamp %s: the claim ends at %s, want %s", stamp, got, want)
		}
		o.SeeLease(leaseOf("a", stamp.Add(-time.Minute), stamp.Add(2*time.Second), 15), at(12))
		if got, want := o.Claim.End(), at(27); !got.Equal(want) {
			t.Errorf("stamp %s, renewed: the claim ends at %s, want %s", stamp, got, want)
		}
		if !o.HolderSince.Equal(at(0)) {
			t.Errorf("the holder is seen since %s", o.HolderSince)
		}
	}
}

// Somebody puts a Lease back to when another one held it, while the coordinator misses events. The clock of that one was ahead, so its
// stamp looks newer, but leaseTransitions tell. The last holder may have renewed until just now.
func TestEarlierStateAfterMissedEvents(t *testing.T) {
	var o Observations
	last := leaseOf("a", at(-60), at(0), 15)
	last.Spec.LeaseTransitions = new(int32(7))
	o.SeeLease(last, at(0))
	earlier := leaseOf("b", at(3000), at(3600), 5)
	earlier.Spec.LeaseTransitions = new(int32(6))
	o.SeeLease(earlier, at(16))
	if got, want := o.Claim.End(), at(16+15); got.Before(want) {
		t.Errorf("somebody else may be named at %s, not before %s", got, want)
	}
}

func TestClaimDurations(t *testing.T) {
	tests := []struct {
		name   string
		change func(*coordinationv1.LeaseSpec)
		want   time.Duration
	}{
		{"as stated", func(*coordinationv1.LeaseSpec) {}, 30 * time.Second},
		{"never renewed", func(s *coordinationv1.LeaseSpec) { s.RenewTime = nil }, protocol.DefaultClaim},
		{"no duration", func(s *coordinationv1.LeaseSpec) { s.LeaseDurationSeconds = nil }, protocol.DefaultClaim},
		{"zero", func(s *coordinationv1.LeaseSpec) { s.LeaseDurationSeconds = new(int32(0)) }, protocol.DefaultClaim},
		{"negative", func(s *coordinationv1.LeaseSpec) { s.LeaseDurationSeconds = new(int32(-5)) }, protocol.DefaultClaim},
		{"one second", func(s *coordinationv1.LeaseSpec) { s.LeaseDurationSeconds = new(int32(1)) }, time.Second},
		{"the longest", func(s *coordinationv1.LeaseSpec) { s.LeaseDurationSeconds = new(int32(1<<31 - 1)) }, (1<<31 - 1) * time.Second},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var o Observations
			l := leaseOf("a", at(-60), at(0), 30)
			tt.change(&l.Spec)
			o.SeeLease(l, at(0))
			if o.Claim.Duration != tt.want {
				t.Errorf("got %s, want %s", o.Claim.Duration, tt.want)
			}
		})
	}
}

// TestMistypedDurationCanBeCorrected: a coordinator that starts finds a dead holder's lease that is valid for decades.
func TestMistypedDurationCanBeCorrected(t *testing.T) {
	var o Observations
	l := leaseOf("a", at(-60), at(0), 1_500_000_000)
	o.SeeLease(l, at(0))
	for _, seconds := range []int32{15, 20, 1_500_000_000} {
		corrected := l.DeepCopy()
		corrected.Spec.LeaseDurationSeconds = &seconds
		o.SeeLease(corrected, at(100))
		if got, want := o.Claim.End(), at(115); !got.Equal(want) {
			t.Errorf("corrected to %d s, the claim ends at %s, want %s", seconds, got, want)
		}
	}
}

// TestHolderDuration: the take-up limit goes by what holders write, not by what coordinators do.
func TestHolderDuration(t *testing.T) {
	var o Observations
	o.SeeLease(leaseOf("a", at(0), at(0), 5), at(0)) // another coordinator's appointment
	if o.HolderDuration != 0 {
		t.Errorf("after an appointment: %s", o.HolderDuration)
	}
	o.SeeLease(leaseOf("a", at(0), at(2), 137), at(2))
	if o.HolderDuration != 137*time.Second {
		t.Errorf("after a renewal: %s", o.HolderDuration)
	}
	o.SeeLease(leaseOf(v1alpha1.RevokedHolder, at(0), at(4), 15), at(4))
	o.SeeLease(leaseOf("", at(6), at(6), 1), at(6))
	o.SeeLease(leaseOf("b", at(7), at(7), 46), at(7))
	if o.HolderDuration != 137*time.Second {
		t.Errorf("after revocation, release and appointment: %s", o.HolderDuration)
	}
}

// TestLateRenewalAfterAnOutage: a holder is blamed for an expiry only if it has renewed well after the watch caught up.
func TestLateRenewalAfterAnOutage(t *testing.T) {
	var o Observations
	o.SeeLease(leaseOf("a", at(0), at(2), 15), at(2))
	o.Interrupted = at(60)
	o.SeeLease(leaseOf("a", at(0), at(4), 15), at(80))
	if !o.interruptedSince(o.Claim.Seen) {
		t.Error("a renewal from before the outage counts as one after it")
	}
	o.SeeLease(leaseOf("a", at(0), at(86), 15), at(86))
	if o.interruptedSince(o.Claim.Seen) {
		t.Error("the outage still excuses the holder after its next renewal")
	}
}

// A holder that dies just after a coordinator has become active gets no probation either. That doubt lasts for 5 s.
func TestExcuseAfterAnInterruptionEnds(t *testing.T) {
	o := Observations{Interrupted: at(60)}
	if !o.interruptedSince(at(64)) || o.interruptedSince(at(65)) {
		t.Error("want an excuse for a last renewal 4 s after the interruption, and none for one after 5 s")
	}
}

// TestLeaseWithoutAcquireTime: the in-tree coordinator appoints that way, and client-go's electors renew what they find
// that way. Only their own duration is one that a holder wrote, and only they have taken up (rule 22).
func TestLeaseWithoutAcquireTime(t *testing.T) {
	lease := func(renewed time.Time, seconds int32) *coordinationv1.Lease {
		l := leaseOf("a", renewed, renewed, seconds)
		l.Spec.AcquireTime = nil
		return l
	}
	candidates := []*strategy.Candidate{candidateOf("a", "1.30.0", 0).Candidate}
	for _, tt := range []struct {
		name      string
		lease     *coordinationv1.Lease
		appointed bool
		duration  time.Duration
	}{
		{"an appointment", lease(at(0), 5), true, 0},
		{"a renewal", lease(at(0), 15), false, 15 * time.Second},
	} {
		t.Run(tt.name, func(t *testing.T) {
			o, _ := FromStamps(tt.lease, candidates, at(1))
			if (o.Appointment != nil) != tt.appointed || o.HolderDuration != tt.duration {
				t.Errorf("appointment %+v, holder's duration %s", o.Appointment, o.HolderDuration)
			}
		})
	}
}

func TestRevocationEndsWhenTheClaimBeforeItWouldHave(t *testing.T) {
	o := Observations{}
	o.SeeLease(leaseOf("a", at(-60), at(-6), 15), at(-6))
	o.SeeLease(leaseOf("a", at(-60), at(-4), 15), at(-4))
	o.SeeLease(leaseOf("a", at(-60), at(-2), 15), at(-2))
	before := leaseOf("a", at(-60), at(0), 15)
	o.SeeLease(before, at(0))
	d := Decision{Action: Revoke, Reason: ReasonBetterCandidate, Candidate: "b"}
	s := &Snapshot{Now: at(7), Key: key, Lease: before, Observed: &o}
	after := d.Write(s, before.ResourceVersion)
	if protocol.HolderOf(after) != v1alpha1.RevokedHolder || protocol.PreferredOf(after) != "b" || *after.Spec.LeaseDurationSeconds != 18-7 {
		t.Errorf("revoked: %+v", after.Spec)
	}
	if !after.Spec.RenewTime.Time.Equal(at(7)) {
		t.Error("other electors would take the revoked lease for an expired one")
	}
	o.Wrote(d, after, at(7))
	o.SeeLease(after, at(8)) // the watch shows it, too
	if got, want := o.NotBefore(), at(15+2+1); !got.Equal(want) {
		t.Errorf("the claim ends at %s, want %s", got, want)
	}

	// A standby, or the next coordinator, knows only the revocation.
	var standby Observations
	standby.SeeLease(after, at(8))
	if got, want := standby.NotBefore(), at(8+11); !got.Equal(want) {
		t.Errorf("for a standby, the claim ends at %s, want %s", got, want)
	}
}

func TestIgnoredPreferredHolder(t *testing.T) {
	base := leaseOf("a", at(-60), at(0), 15)
	told := preferring(base, "b")
	tests := []struct {
		name  string
		after *coordinationv1.Lease
		want  bool
	}{
		{"renewed and wiped", leaseOf("a", at(-60), at(2), 15), true},
		{"renewed and kept", preferring(leaseOf("a", at(-60), at(2), 15), "b"), false},
		{"somebody else holds it", leaseOf("c", at(2), at(2), 15), false},
		{"released", leaseOf("", at(2), at(2), 1), false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var o Observations
			o.SeeLease(base, at(0))
			o.Wrote(Decision{Action: Prefer, Candidate: "b"}, told, at(1))
			o.SeeLease(tt.after, at(2))
			if got := at(2).Before(o.ignoredUntil); got != tt.want {
				t.Errorf("held back: %t, want %t", got, tt.want)
			}
		})
	}
	t.Run("taken back by us", func(t *testing.T) {
		var o Observations
		o.SeeLease(base, at(0))
		o.Wrote(Decision{Action: Prefer, Candidate: "b"}, told, at(1))
		o.Wrote(Decision{Action: ClearPreferred, Candidate: "b"}, base, at(2))
		o.SeeLease(leaseOf("a", at(-60), at(3), 15), at(3))
		if !o.ignoredUntil.IsZero() {
			t.Error("the holder is held back for what we did")
		}
	})
}

// An appointee that has renewed unseen is working, even if somebody has put its stamp back: its Lease has the holder's own
// duration, not the take-up limit.
func TestTakenUpUnseen(t *testing.T) {
	appointment := leaseOf("a", at(0), at(0), 5)
	for _, test := range []struct {
		duration int32
		want     time.Time
	}{{5, at(5)}, {15, at(4 + 15)}} {
		var o Observations
		o.Wrote(Decision{Action: Appoint, Candidate: "a"}, appointment, at(0))
		o.SeeLease(leaseOf("a", at(0), at(0), test.duration), at(4))
		if got := o.Claim.End(); !got.Equal(test.want) {
			t.Errorf("with %d s, the claim ends at %s, want %s", test.duration, got, test.want)
		}
		if waiting := o.Appointment != nil; waiting != (test.duration == 5) {
			t.Errorf("with %d s, the appointee is awaited: %t", test.duration, waiting)
		}
	}
}

// Whoever empties a lease hides what was missed before: the holder may have yielded, or have been replaced.
func TestEmptiedAfterMissedEvents(t *testing.T) {
	for name, test := range map[string]struct {
		told    bool
		emptied float64
		unsure  bool
	}{
		"during its term":            {emptied: 5},
		"after it was told to yield": {told: true, emptied: 5, unsure: true},
		"after its claim":            {emptied: 20, unsure: true},
	} {
		t.Run(name, func(t *testing.T) {
			var o Observations
			held := leaseOf("a", at(-60), at(0), 15)
			o.SeeLease(held, at(0))
			if test.told {
				told := held.DeepCopy()
				told.Spec.PreferredHolder = new("b")
				o.Wrote(Decision{Action: Prefer, Candidate: "b"}, told, at(1))
			}
			emptied := held.DeepCopy()
			emptied.Spec = coordinationv1.LeaseSpec{}
			o.SeeLease(emptied, at(test.emptied))
			if o.Claim.Holder != "a" || (!o.Certain()) != test.unsure {
				t.Errorf("the claim is that of %q, unsure: %t", o.Claim.Holder, !o.Certain())
			}
		})
	}
}

func TestDeletionKeepsTheClaim(t *testing.T) {
	t.Run("seen", func(t *testing.T) {
		var o Observations
		o.SeeLease(leaseOf("a", at(-60), at(0), 15), at(0))
		o.SeeDeleted(false, at(5))
		if got, want := o.Claim.End(), at(15); !got.Equal(want) || !o.Certain() {
			t.Errorf("the claim ends at %s, want %s; unsure: %t", got, want, !o.Certain())
		}
	})
	t.Run("missed", func(t *testing.T) {
		var o Observations
		o.SeeLease(leaseOf("a", at(-60), at(0), 15), at(0))
		o.SeeDeleted(true, at(5))
		if got, want := o.Claim.End(), at(20); !got.Equal(want) || o.Certain() {
			t.Errorf("the claim ends at %s, want %s; unsure: %t", got, want, !o.Certain())
		}
	})
	t.Run("missed, then seen", func(t *testing.T) {
		var o Observations
		o.SeeLease(leaseOf("a", at(-60), at(0), 15), at(0))
		o.SeeMissing(at(5))
		o.SeeDeleted(false, at(6))
		if !o.Certain() {
			t.Error("unsure, although the watch has shown everything up to the deletion")
		}
	})
	t.Run("missed by the watch, then put back and deleted again", func(t *testing.T) {
		var o Observations
		o.SeeLease(leaseOf("a", at(-60), at(0), 15), at(0))
		o.SeeDeleted(true, at(40))
		o.SeeLease(leaseOf("a", at(-60), at(0), 15), at(41))
		o.SeeDeleted(false, at(42))
		if o.Certain() {
			t.Error("sure of the last known holder, although the watch has a gap")
		}
	})
	t.Run("missed, then overwritten, then seen", func(t *testing.T) {
		var o Observations
		o.SeeLease(leaseOf("a", at(-60), at(0), 15), at(0))
		o.SeeMissing(at(5))
		o.SeeLease(&coordinationv1.Lease{}, at(6))
		o.SeeDeleted(false, at(7))
		if o.Certain() {
			t.Error("sure of the last known holder, although others may have led since")
		}
	})
	t.Run("missed, while nobody was known to hold it", func(t *testing.T) {
		var o Observations
		o.SeeLease(leaseOf("", at(0), at(0), 1), at(0))
		o.SeeDeleted(true, at(100))
		if got, want := o.Claim.End(), at(115); !got.Equal(want) {
			t.Errorf("somebody's claim ends at %s, want %s", got, want)
		}
	})
	t.Run("missed, while an appointment was not taken up", func(t *testing.T) {
		var o Observations
		appointAgain(&o, nil, "a", ReasonNoLease, at(0))
		o.SeeDeleted(true, at(3))
		if o.Appointment != nil {
			t.Error("it may have been taken up, unseen")
		}
	})
}

func TestCandidateObservations(t *testing.T) {
	for _, tt := range []struct {
		name             string
		created, renewed time.Time
		alive            bool
	}{
		{"just now", at(-1), at(-0.5), true},
		{"just now, by a stamp without a creation time", time.Time{}, at(-0.5), true},
		{"an election duration ago", at(-5), at(-5), true},
		{"longer ago", at(-5).Add(-1), at(-0.5), false},
		{"with an old stamp", at(-1), at(-5).Add(-1), false},
		{"with a stamp from the future", at(-1), at(3600), false},
		{"without a stamp", at(-1), time.Time{}, false},
	} {
		c := &strategy.Candidate{Name: "a", UID: "1", Created: tt.created, Renewed: tt.renewed}
		o := CandidateObservations{}.See(c, at(0), false)
		if alive := o.Moved.Equal(at(0)); o.Initial || alive != tt.alive {
			t.Errorf("seen created, %s: %+v", tt.name, o)
		}
	}
	c := &strategy.Candidate{Name: "a", UID: "1", Renewed: at(-100)}
	o := CandidateObservations{}.See(c, at(0), true)
	if !o.Initial || !o.Moved.IsZero() || !o.Seen.Equal(at(0)) {
		t.Errorf("found there: %+v", o)
	}
	o = o.Ping(at(1)).Ping(at(2)).See(c, at(3), false)
	if !o.Pinged.Equal(at(2)) || o.Unanswered != 2 || !o.Moved.IsZero() {
		t.Errorf("pinged twice: %+v", o)
	}
	acked := *c
	acked.Renewed = at(-99) // its clock is behind; it moved all the same
	o = o.See(&acked, at(4), false)
	if !o.Pinged.IsZero() || o.Unanswered != 0 || !o.Moved.Equal(at(4)) {
		t.Errorf("acked: %+v", o)
	}
	back := *c
	back.Renewed = at(-200)
	o = o.Ping(at(5)).See(&back, at(6), false)
	if !o.Pinged.IsZero() || !o.Moved.Equal(at(6)) {
		t.Errorf("acked after its clock was set back: %+v", o)
	}
	again := back
	again.UID, again.Renewed = "2", at(8)
	o = o.Ping(at(7)).See(&again, at(8), false)
	if !o.Seen.Equal(at(8)) || !o.Pinged.IsZero() || !o.Moved.Equal(at(8)) {
		t.Errorf("created anew: %+v", o)
	}
	never := &strategy.Candidate{Name: "b", UID: "3"}
	if o = (CandidateObservations{}).See(never, at(0), false); !o.Moved.IsZero() {
		t.Errorf("created without a renewTime: %+v", o)
	}
}

func TestPingTime(t *testing.T) {
	tests := []struct {
		name     string
		renewed  time.Time
		observed CandidateObservations
		now      time.Time
		want     time.Time
	}{
		{"clocks agree", at(0), CandidateObservations{Seen: at(0), Moved: at(0)}, at(10), at(10)},
		{"its clock is an hour behind", at(-3600), CandidateObservations{Seen: at(0), Moved: at(0)}, at(10), at(-3590)},
		{"its clock is an hour ahead", at(3600), CandidateObservations{Seen: at(0), Moved: at(0)}, at(10), at(3610)},
		{"never seen to move", at(-3600), CandidateObservations{Seen: at(5)}, at(10), at(-3595)},
		{"at once", at(0), CandidateObservations{Seen: at(0), Moved: at(0)}, at(0), at(0).Add(time.Microsecond)},
		{"after nanoseconds", at(0), CandidateObservations{Seen: at(0), Moved: at(0)}, at(0).Add(999), at(0).Add(time.Microsecond)},
		{"it renewed in the year 1", time.Date(1, 1, 1, 0, 0, 0, 1, time.UTC), CandidateObservations{Seen: at(0)}, at(10), firstStamp},
		{"it renewed just before the last moment", lastStamp.Add(-time.Second), CandidateObservations{Seen: at(0)}, at(10), lastStamp},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := Candidate{Candidate: &strategy.Candidate{Renewed: tt.renewed}, Observed: tt.observed}
			got := PingTime(c, tt.now)
			if !got.Equal(tt.want) {
				t.Errorf("got %s, want %s", got, tt.want)
			}
			if !got.Truncate(time.Microsecond).After(tt.renewed) {
				t.Error("client-go does not answer a pingTime that is not after its renewTime")
			}
		})
	}
}

// a lost the lease a minute ago. What its LeaseCandidate showed then decides whether it may still release.
func TestSuspectByItsLeaseCandidate(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*Candidate)
		want   bool
	}{
		"a ping is unanswered":           {func(*Candidate) {}, true},
		"it has answered":                {func(c *Candidate) { c.Renewed = at(11) }, false},
		"it uses the library":            {func(c *Candidate) { c.ObeysAnnotations = true }, false},
		"a newer process is on its host": {func(c *Candidate) { c.Observed = c.Observed.Succeeded(&strategy.Candidate{Name: "a2"}, at(12)) }, false},
		"it has none":                    {func(c *Candidate) { c.Name = "other" }, false},
	} {
		var o Observations
		o.SeeLease(leaseOf("a", at(-60), at(0), 15), at(0))
		o.SeeLease(leaseOf("b", at(15), at(15), 15), at(15))
		a := Candidate{Candidate: &strategy.Candidate{Name: "a", Renewed: at(-60), PingTime: at(10)}}
		test.change(&a)
		if o.SeeCandidates(slices.Values([]Candidate{a}), at(15)); (o.Suspect(at(75)) != "") != test.want {
			t.Errorf("%s: the suspect is %q", name, o.Suspect(at(75)))
		}
	}
}
