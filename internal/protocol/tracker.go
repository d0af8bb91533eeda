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

package protocol

import (
	"cmp"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Claim is the right to work under a lease, as one observer knows it.
type Claim struct {
	// Holder is the last one known to have it; "" for nobody.
	Holder string
	// Seen is when it was last extended, by the observer's monotonic clock, and Duration how long it lasts from then.
	Seen     time.Time
	Duration time.Duration
}

// End is when the claim expires.
func (c Claim) End() time.Time { return c.Seen.Add(c.Duration) }

// Event is what a change of a Lease means for the claim on it: a row of the table of rule 18.
type Event uint8

// Events.
const (
	// Unchanged: holder, renewTime and duration are as before, or the Lease was deleted.
	Unchanged Event = iota
	// Found: the Lease had a holder when the observer began to watch.
	Found
	// Renewed: the holder has moved renewTime forward.
	Renewed
	// Acquired: a new term has begun, and the Lease does not prove that the last one is over.
	Acquired
	// Appointed: a coordinator or the holder has named a holder, based on the very version that was seen last.
	Appointed
	// Released: the holder has given up its claim.
	Released
	// Unexplained is everything else: edits, applied manifests, backups.
	Unexplained
	// Exited is no change of the Lease: a Witness has proven the holder dead.
	Exited
)

// Tracker follows the claim on one lease, for coordinators and candidates alike. It is a plain value, and the zero value has
// seen nothing.
//
// Why there are never two leaders: a process works only within one lease duration of a renewal of its own, and whoever names
// a holder does so after Claim.End, by compare-and-swap on the version that it saw last. A later renewal makes that write
// fail. An earlier one is over by Claim.End, because
//
//   - one that was seen has extended the claim by its duration, from a moment after it was written, or its writer is dead;
//   - one that was missed was followed by something that was seen: by a later renewal, an acquisition or something
//     unexplained, each of which extends the claim too, or by a release or an appointment, whose writer knew that the work
//     had stopped.
//
// The argument assumes that no missed renewal stated more than Wait, and that missed renewals were not hidden by writing back
// an exact copy of an earlier state. An observer that must expect the latter calls Gap. The three exceptions are Contested,
// correctMistyped and the cap in doubt.
type Tracker struct {
	// MinClaim is the least that a holder is taken to rely on, whatever the Lease states. Optional.
	MinClaim time.Duration
	// TrustStamps lets a found holder's own stamps show that its release will not be contested. Candidates set it, since they must
	// be as fast as the plain electors that they replace.
	TrustStamps bool
	// Punctual is an identity that is known to stop working before its claim expires, as the library does. Optional.
	Punctual string
	// AssumedInterval stands in for the interval between renewals, for an observer that only explains. Optional.
	AssumedInterval time.Duration

	Claim Claim
	// Basis is the last event other than Unchanged.
	Basis Event
	// Held is the last state that was explained, and Last the last one seen.
	Held, Last Lease
	// HolderDuration is the duration of the last renewal, and HolderRetryPeriod an estimate of the last holder's retry period. Both
	// outlast the term, and are 0 if unknown.
	HolderDuration, HolderRetryPeriod time.Duration
	// Pace is how often the holder renews.
	Pace Pace
	// ToldToYield is set if the holder has been told to yield since its last renewal, even if that was taken back.
	ToldToYield bool
	// Transitions is the highest leaseTransitions seen.
	Transitions int32
	// ContestedUntil and DoubtedSince belong to the exceptions.
	ContestedUntil, DoubtedSince time.Time
	Dispute                      Dispute

	// doubtedStamp is the renewTime of the last unexplained state that may have been a renewal.
	doubtedStamp Stamp
	// revokedRenewal is set if the last event is the observer's own revocation of a renewal.
	revokedRenewal bool
	// justTakenUp is set if the claim rests on nothing but an appointee's first renewal.
	justTakenUp bool
}

// Classify returns what it means that the Lease is now l.
func (t *Tracker) Classify(l Lease, now time.Time) Event {
	held, last := t.Held, t.Last
	switch {
	case l.appointedOn(last):
		return Appointed
	case !l.Exists, l.sameClaim(held), l.sameClaim(last), l.staysVacant(held):
		return Unchanged
	case l.renews(last), l.renews(held):
		return Renewed
	case t.releasedByHolder(l, now):
		return Released
	case l.Holder != "" && (!held.Exists || t.beginsTerm(l)), l.repeatsInTree(last):
		return Acquired
	}
	return Unexplained
}

// beginsTerm reports whether l has the marks that one of the known electors leaves when it takes a lease.
func (t *Tracker) beginsTerm(l Lease) bool {
	held := t.Held
	switch {
	case l.Renewed == 0, l.Renewed == held.Renewed, l.predates(held):
		return false
	case l.Transitions > t.Transitions, l.TokenNumber() > held.TokenNumber():
		return true
	case l.UID != held.UID:
		// A plain elector recreates a missing Lease for itself.
		return l.Transitions == 0 && l.Acquired == l.Renewed
	}
	// Neither the in-tree coordinator nor a revocation counts a transition.
	movesOn := l.Holder != held.Holder || l.Renewed > held.Renewed
	byInTree := l.Acquired == 0 || l.Duration == InTreeTakeUp
	byCoordinator := l.Appointment() || byInTree || l.Holder == v1alpha1.RevokedHolder
	return l.Transitions == held.Transitions && movesOn && byCoordinator
}

// See records that the Lease is now l, and returns what that means. Versions must be given in order; some may be missing.
func (t *Tracker) See(l Lease, now time.Time) Event {
	event := t.Classify(l, now)
	t.Record(event, l, now)
	return event
}

// Record is See for an observer that knows the event: it has written l itself, or has only just begun to watch.
func (t *Tracker) Record(event Event, l Lease, now time.Time) {
	t.correctMistyped(l, now)
	asHeld := l.sameClaim(t.Held) || l.staysVacant(t.Held)
	explained := event != Unexplained && (event != Unchanged || asHeld)
	replacesHolder := l.Holder != "" && t.Held.Holder != "" && l.Holder != t.Held.Holder
	handedOver := event == Appointed && l.HandedOver
	if explained && replacesHolder && !handedOver {
		t.contest(now.Add(t.formerLeaseDuration()))
	}
	if t.Contested(now) && t.beginsWithLongerDuration(event, l) {
		// The candidates' timings differ, so an earlier holder may take longer to release than the last one.
		t.contest(now.Add(l.Duration))
	}
	switch event {
	case Unchanged:
	case Found:
		// Its duration may just have been shortened, and its holder may just have taken over.
		t.extend(now, max(l.Claim(), cmp.Or(t.MinClaim, DefaultClaim)))
		t.contest(now.Add(max(l.restOfFirstClaim(), cmp.Or(t.MinClaim, DefaultClaim))))
	case Renewed, Acquired:
		if t.RenewalOverdue(now) && t.Contested(t.Claim.Seen) {
			// The watch may be catching up, and show a release from the time of the contest next.
			t.contest(now.Add(t.catchUpTime(l)))
		}
		foundHolderRenews := event == Renewed && t.Basis == Found
		if foundHolderRenews && t.TrustStamps && l.uncontested(t.Wait()) {
			t.ContestedUntil = time.Time{}
		}
		if event == Renewed && t.claimStandsInFor(l) {
			t.Claim = Claim{}
		}
		// A shorter duration counts once the holder repeats it: it may be an edit.
		t.extend(now, max(l.Claim(), t.HolderDuration))
		t.justTakenUp = event == Renewed && t.Basis == Appointed
	case Appointed:
		t.Claim = Claim{}
		t.extend(now, l.Claim())
	case Released:
		t.Claim = Claim{}
	case Unexplained:
		t.doubt(l, now)
	}
	t.followDispute(event, l, now)
	if explained {
		t.hold(l, event)
	}
	// The holder obeys an edited Lease too.
	t.ToldToYield = t.ToldToYield || l.Preferred != "" && l.Holder == t.Claim.Holder
	t.Basis, t.Last, t.Transitions = cmp.Or(event, t.Basis), l, max(t.Transitions, l.Transitions)
}

// claimStandsInFor reports whether the claim was only an estimate of the holder's own, which the renewal replaces. An appointee is given
// its predecessor's lease duration until it repeats its own.
func (t *Tracker) claimStandsInFor(renewal Lease) bool {
	repeatsFirst := t.justTakenUp && renewal.Duration == t.Held.Duration
	return t.Basis == Appointed || t.Basis == Found || repeatsFirst
}

// hold makes l the last state that was explained.
func (t *Tracker) hold(l Lease, event Event) {
	if event != Unchanged {
		t.Pace, t.ToldToYield, t.revokedRenewal = t.paceWith(l), false, false
		if l.statesHolderDuration() {
			t.HolderDuration = l.Duration
		}
	}
	t.Held, t.Claim.Holder = l, l.Holder
	if t.Pace.interval() > 0 {
		t.HolderRetryPeriod = min(t.Pace.retryPeriod(), t.longestRetryPeriod())
	}
}

// statesHolderDuration reports whether the duration is one that the holder itself wrote, and meant.
func (l Lease) statesHolderDuration() bool {
	plausible := l.Duration > 0 && l.Duration <= MistypedClaim
	return l.Renewal() && plausible
}

// Exit ends the claim of a holder that is proven dead, unless that may also stand for somebody else's.
func (t *Tracker) Exit(now time.Time) bool {
	restsOnRenewal := t.Basis == Renewed || t.Basis == Acquired && t.revokedRenewal
	recentlyDoubted := now.Before(t.DoubtedSince.Add(2 * t.Wait()))
	running := t.Last.Exists && now.Before(t.NotBefore())
	if !restsOnRenewal || !running || recentlyDoubted {
		return false
	}
	t.Basis, t.Claim.Duration = Exited, now.Sub(t.Claim.Seen)
	return true
}

// Gap records that anybody may have renewed the lease until now, unseen.
func (t *Tracker) Gap(now time.Time) { t.extend(now, t.Wait()) }

// Wait is how long a claim is taken to last that was not seen.
func (t *Tracker) Wait() time.Duration {
	return max(DefaultClaim, t.MinClaim, t.HolderDuration, t.Claim.Duration)
}

func (t *Tracker) extend(now time.Time, d time.Duration) {
	t.Claim.Seen, t.Claim.Duration = now, max(d, t.MinClaim, t.Claim.End().Sub(now))
	t.justTakenUp = false
}

// doubt treats an unexplained change as a gap. A series of them does so only for one Wait, or whoever overwrites the Lease
// again and again would keep it without a leader. What may be a renewal always counts.
func (t *Tracker) doubt(l Lease, now time.Time) {
	if t.Basis != Unexplained || !now.Before(t.Claim.End()) {
		t.DoubtedSince = now
	}
	if t.mayBeRenewal(l) {
		t.doubtedStamp = l.Renewed
	} else if now.Sub(t.DoubtedSince) >= t.Wait() {
		return
	}
	if t.Held.Preferred != "" && l.Releases(t.Held) {
		// The holder can only have renewed if its term went on. So the two waits run side by side, and do not add up.
		t.extend(now, t.Wait()+t.observedOverrun()-t.overrun())
		return
	}
	t.Gap(now)
	if l.Holder != "" && l.Renewed != t.Held.Renewed && l.Duration <= MistypedClaim {
		t.extend(now, l.Claim())
	}
}

// mayBeRenewal reports whether l names a holder with a new stamp. After an edit or a restore of etcd, the stamp or the token of a real
// renewal may seem to go back.
func (t *Tracker) mayBeRenewal(l Lease) bool {
	// A later term is stamped by another clock, which may show the same time.
	differsFromHeld := l.Renewed != t.Held.Renewed || l.TokenNumber() > t.Held.TokenNumber()
	stampedAnew := l.Renewed != 0 && differsFromHeld && l.Renewed != t.doubtedStamp
	return l.Holder != "" && stampedAnew
}

// correctMistyped lets anybody shorten a claim that is longer than any holder means it to be.
func (t *Tracker) correctMistyped(l Lease, now time.Time) {
	stated := DefaultClaim
	if l.Holder == t.Claim.Holder {
		stated = max(stated, l.Claim())
	}
	if t.Claim.Duration > max(MistypedClaim, stated) {
		t.Claim.Seen, t.Claim.Duration = now, max(stated, t.MinClaim)
	}
}

// appointedOn reports whether l is an appointment that was based on that very version. A plain elector that acquires the lease after an
// appointment keeps its token, so the token alone does not show it.
func (l Lease) appointedOn(before Lease) bool {
	basedOnIt := l.Token != before.Token && l.TokenNumber() != 0 && l.TokenNumber() == before.Version
	return l.Appointment() && !l.Taken && basedOnIt
}

// sameClaim reports whether two states of a Lease make the same claim.
func (l Lease) sameClaim(other Lease) bool {
	same := l.Holder == other.Holder && l.Renewed == other.Renewed && l.Duration == other.Duration
	return l.Exists && other.Exists && same
}

func (l Lease) staysVacant(before Lease) bool {
	bothEmpty := l.Holder == "" && before.Holder == ""
	termInBetween := before.Exists && (l.Transitions > before.Transitions || l.TokenNumber() > before.TokenNumber())
	return l.Exists && bothEmpty && !termInBetween
}

func (l Lease) renews(before Lease) bool {
	// An appointment was stamped by another's clock.
	moved := l.Renewed > before.Renewed || before.Appointment() && l.Renewed != before.Renewed
	sameTerm := l.Holder == before.Holder && !l.predates(before)
	return l.Renewal() && sameTerm && moved
}

// repeatsInTree reports whether the same holder has a later stamp in what looks like another appointment by the in-tree coordinator. So do
// the renewals of a holder whose lease duration is that of such an appointment.
func (l Lease) repeatsInTree(before Lease) bool {
	return l.InTree() && before.InTree() && l.sameHolderLater(before)
}

func (l Lease) sameHolderLater(before Lease) bool {
	return l.Holder == before.Holder && l.Renewed > before.Renewed
}

// predates reports whether l is of an earlier term, since tokens only grow. If the other has lost its token, leaseTransitions tells.
func (l Lease) predates(other Lease) bool {
	switch {
	case l.TokenNumber() == 0:
		return false
	case other.TokenNumber() == 0:
		return l.UID == other.UID && l.Transitions < other.Transitions
	}
	return l.TokenNumber() < other.TokenNumber()
}

// keepsTerm reports whether a release names the term that it ends, by its token and acquireTime. The library's does, and is a
// compare-and-swap on its own claim. client-go's overwrites acquireTime.
func (l Lease) keepsTerm(held Lease) bool {
	return l.ReleasedByLibrary() && l.Token == held.Token && l.Acquired == held.Acquired
}
