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
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// CoordinatorTracker is a Tracker for an observer that also writes the Lease for others. It says which phase the lease is in; see
// Status. The zero value has seen nothing.
type CoordinatorTracker struct {
	Tracker
	// Appointment is the last one, while it is not taken up.
	Appointment *Appointment
	// HolderSince is when the present holder was first seen.
	HolderSince time.Time
	// LastTerm is that of the last holder that the Lease stopped naming.
	LastTerm Term
	// LastRelease is the last one that was believed.
	LastRelease Release

	certainty holderCertainty
}

// Appointment is an appointment that has not been taken up.
type Appointment struct {
	Holder string
	// Count is how many times in a row this candidate was appointed without taking up.
	Count int
	// Foreign is set if the former holder or another coordinator wrote it.
	Foreign bool
}

// Term is a holder's time in office, as the Lease has shown it. Plain electors write nothing else about it.
type Term struct {
	Holder string
	// Cause is how it ended: CauseReleased, CauseTermEnded, CauseExited or CauseExpired.
	Cause Cause
	// Began and Renewed are when the holder was first and last seen to lead, Stopped when it has probably stopped working, and Ended
	// when the Lease no longer named it.
	Began, Renewed, Stopped, Ended time.Time
	// Stamp is its last renewTime, by the clock of its node.
	Stamp Stamp
	// Duration is its lease duration, which may differ from its successor's.
	Duration time.Duration
}

// Release says which holder released a lease, and when that was seen.
type Release struct {
	By string
	At time.Time
}

// holderCertainty says whether Claim.Holder is known to be the only one that may be working.
type holderCertainty uint8

const (
	holderCertain holderCertainty = iota
	// pendingDeletion: a read found no Lease, and the watch may still show everything up to the deletion.
	pendingDeletion
	holderUncertain
)

// Certain reports whether Claim.Holder is the only process that may be working. Only then may a Lease be restored for it.
func (t *CoordinatorTracker) Certain() bool { return t.certainty == holderCertain }

// ReleasedBy returns who has released the lease; "" if it has had another holder since, or none did.
func (t *CoordinatorTracker) ReleasedBy() string {
	if t.Claim.Holder != "" {
		return ""
	}
	return t.LastRelease.By
}

// See records that the Lease is now l, whoever wrote it, and returns what that means (rule 18). justStarted says that the coordinator has
// only just begun to watch.
func (t *CoordinatorTracker) See(lease Lease, justStarted bool, now time.Time) Event {
	event := t.Classify(lease, now)
	previous := t.Tracker
	if justStarted && !t.Held.Exists && lease.Holder != "" {
		event = Found
	}
	if event == Unexplained && t.mayHaveChangedHands(lease, now) {
		t.certainty = holderUncertain
	}
	t.Record(event, lease, now)
	t.startProbe(now)
	t.updateAfterEvent(event, &previous, now)
	return event
}

// SeeDeleted records that the Lease no longer exists. The claim on it continues. missed says that events may have been
// missed before the deletion.
func (t *CoordinatorTracker) SeeDeleted(mayHaveMissedEvents bool, now time.Time) {
	t.Tracker.See(Lease{}, now)
	switch {
	case mayHaveMissedEvents:
		t.Gap(now)
		t.certainty = holderUncertain
		t.Appointment = nil
	case t.certainty == pendingDeletion:
		t.certainty = holderCertain
	}
}

// SeeMissing records that a read has found no Lease. Unlike after a new list, the watch may still show all that led up to the deletion.
func (t *CoordinatorTracker) SeeMissing(now time.Time) {
	newCertainty := max(t.certainty, pendingDeletion)
	t.SeeDeleted(true, now)
	t.certainty = newCertainty
}

// Appointed records the observer's own appointment.
func (t *CoordinatorTracker) Appointed(lease Lease, now time.Time) Event {
	appointment := Appointment{Holder: lease.Holder, Count: 1}
	previous := t.Tracker
	if last := t.Appointment; last != nil && last.Holder == lease.Holder {
		appointment.Count += last.Count
	}
	t.Record(Appointed, lease, now)
	t.updateAfterEvent(Appointed, &previous, now)
	t.Appointment = &appointment
	return Appointed
}

// Vacated records that the observer has removed a holder whose claim had ended.
func (t *CoordinatorTracker) Vacated(lease Lease, now time.Time) Event {
	previous := t.Tracker
	t.Record(Released, lease, now)
	t.updateAfterEvent(Released, &previous, now)
	return Released
}

// Revoked records the observer's own revocation. That was a compare-and-swap on the last renewal, so the claim still counts from then.
func (t *CoordinatorTracker) Revoked(lease Lease, now time.Time) Event {
	previous := t.Tracker
	t.Record(Acquired, lease, now)
	t.Claim.Seen, t.Claim.Duration = previous.Claim.Seen, previous.NotBeforeIfRevoked().Sub(previous.Claim.Seen)
	if previous.Basis == Renewed {
		t.Basis = Revoked
	}
	t.updateAfterEvent(Acquired, &previous, now)
	return Acquired
}

// mayHaveChangedHands reports whether an unexplained state may hide a new holder.
func (t *CoordinatorTracker) mayHaveChangedHands(lease Lease, now time.Time) bool {
	// API servers may list late.
	noChangeSeenYet := t.Basis == Found
	handedOver := t.Held.Preferred != "" && t.Held.Holder != v1alpha1.RevokedHolder && lease.Holder != t.Claim.Holder
	expired := !now.Before(t.Claim.End())
	renewTimeChanged := lease.Renewed != t.Held.Renewed
	countedTransition := renewTimeChanged && lease.Transitions > t.Held.Transitions
	// If a restore of etcd has lost an appointment, the vacancy is filled again under the same numbers.
	sameVacancy := t.Held.Appointment() && lease.Transitions == t.Held.Transitions
	vacancyRefilled := sameVacancy && renewTimeChanged && (lease.Renewal() || lease.Holder == v1alpha1.RevokedHolder)
	recreatedUnseen := t.Last.Exists && lease.UID != t.Last.UID
	mayHaveMissedTerms := !t.Certain() || noChangeSeenYet || recreatedUnseen
	showsNewTerm := countedTransition || vacancyRefilled
	couldBeAcquired := handedOver || expired
	return mayHaveMissedTerms || showsNewTerm || couldBeAcquired
}

// updateAfterEvent updates what depends on an event that has just been recorded. before is the tracker as it was until then.
func (t *CoordinatorTracker) updateAfterEvent(event Event, previous *Tracker, now time.Time) {
	if formerHolder := previous.Last.Holder; formerHolder != "" && formerHolder != v1alpha1.RevokedHolder && formerHolder != t.Last.Holder {
		t.LastTerm = previous.endTerm(t.HolderSince, t.Last.Holder, now)
	}
	switch event {
	case Unchanged:
	case Unexplained, Doubted:
		t.Appointment = nil
	case Appointed:
		t.Appointment = &Appointment{Holder: t.Last.Holder, Count: 1, Foreign: true}
		t.certainty = holderCertain
	default:
		t.Appointment = nil
		t.certainty = holderCertain
	}
	switch {
	case event == Released:
		t.LastRelease = Release{By: previous.Claim.Holder, At: now}
	case t.Claim.Holder != previous.Claim.Holder:
		t.HolderSince = now
	}
}

// endTerm returns the term of the last holder, now that the Lease names the next.
func (t *Tracker) endTerm(began time.Time, nextHolder string, now time.Time) Term {
	term := Term{
		Holder: t.Last.Holder, Cause: CauseExpired, Stamp: t.Last.Renewed, Duration: t.Last.Claim(),
		Began: began, Renewed: t.Claim.Seen, Stopped: t.Claim.Seen, Ended: now,
	}
	switch {
	case nextHolder == v1alpha1.RevokedHolder:
		term.Cause, term.Stopped = CauseTermEnded, term.Renewed.Add(UsuallyWorksFor(term.Duration, Pace{}))
	case t.Basis == Exited:
		term.Cause = CauseExited
	case nextHolder == "" && now.Before(t.Claim.End()):
		term.Cause = CauseReleased
		term.Stopped = now
	}
	return term
}

// UsuallyWorksFor estimates how long client-go works after its last renewal: one retry period and the renew deadline. Where they are
// not known, they are taken to have the default proportions, 2 s and 10 s of 15 s. It is for figures, never for safety.
func UsuallyWorksFor(leaseDuration time.Duration, pace Pace) time.Duration {
	// An interval includes the time of a request.
	if retryPeriod := pace.longestInterval().Round(100 * time.Millisecond); retryPeriod > 0 {
		return retryPeriod + leaseDuration*2/3
	}
	return leaseDuration * 4 / 5
}
