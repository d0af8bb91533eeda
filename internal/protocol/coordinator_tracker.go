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

// CoordinatorTracker is a Tracker for a coordinator, which also writes the Lease on behalf of candidates. Its Status method returns the
// phase of the lease. The zero value has observed nothing.
type CoordinatorTracker struct {
	Tracker
	// Appointment is the latest appointment; nil once the appointee has renewed the lease.
	Appointment *Appointment
	// HolderSince is when the present holder was first seen.
	HolderSince time.Time
	// LastTerm is the most recent term that has ended.
	LastTerm Term
	// LastRelease is the most recent release that the tracker accepted as genuine.
	LastRelease Release

	certainty holderCertainty
}

// Appointment describes a holder that was appointed and has not renewed the lease yet.
type Appointment struct {
	Holder string
	// Count is how many times in a row this candidate was appointed without renewing the lease.
	Count int
	// Foreign is set if the former holder or another coordinator wrote the appointment.
	Foreign bool
}

// Term is the period in which one holder led, as observed on the Lease. Plain electors leave no other record of their terms.
type Term struct {
	Holder string
	// Cause is why the term ended: CauseReleased, CauseTermEnded, CauseExited or CauseExpired.
	Cause Cause
	// Began and Renewed are when the holder was first and last observed as the leader. Stopped estimates when the holder stopped working.
	// Ended is when the Lease stopped naming the holder.
	Began, Renewed, Stopped, Ended time.Time
	// ExitSeen is when the holder was proven dead after a revocation; zero if it was not.
	ExitSeen time.Time
	// Stamp is the holder's last renewTime, by the clock of the holder's node.
	Stamp Stamp
	// Duration is the holder's lease duration. The next holder may use a different duration.
	Duration time.Duration
}

// Release says which holder released a lease, and when that was seen.
type Release struct {
	By string
	At time.Time
}

// holderCertainty says whether Claim.Holder is known to be the only process that may be working as the leader.
type holderCertainty uint8

const (
	holderCertain holderCertainty = iota
	// pendingDeletion: a read found no Lease, but the watch may still deliver every event up to the deletion.
	pendingDeletion
	holderUncertain
)

// Certain reports whether Claim.Holder is the only process that may be working. The coordinator restores a Lease for its holder only in
// that case.
func (t *CoordinatorTracker) Certain() bool { return t.certainty == holderCertain }

// ReleasedBy returns the holder that released the lease; "" if no holder released it, or if the lease has had another holder since.
func (t *CoordinatorTracker) ReleasedBy() string {
	if t.Claim.Holder != "" {
		return ""
	}
	return t.LastRelease.By
}

// See records a version of the Lease that any client may have written, and returns its classification (rule 18). justStarted is set if the
// coordinator has only just begun to watch.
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

// SeeDeleted records that the Lease was deleted. The holder's claim remains valid. mayHaveMissedEvents is set if the watch may have skipped
// events before the deletion.
func (t *CoordinatorTracker) SeeDeleted(mayHaveMissedEvents bool, now time.Time) {
	t.Tracker.See(Lease{}, now)
	switch {
	case mayHaveMissedEvents:
		t.RecordGap(now)
		t.certainty = holderUncertain
		t.Appointment = nil
	case t.certainty == pendingDeletion:
		t.certainty = holderCertain
	}
}

// SeeMissing records that a read found no Lease. Unlike after a relist, the watch may still deliver every event up to the deletion.
func (t *CoordinatorTracker) SeeMissing(now time.Time) {
	newCertainty := max(t.certainty, pendingDeletion)
	t.SeeDeleted(true, now)
	t.certainty = newCertainty
}

// Appointed records an appointment that this coordinator wrote.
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

// Vacated records that this coordinator removed a holder whose claim had ended.
func (t *CoordinatorTracker) Vacated(lease Lease, now time.Time) Event {
	previous := t.Tracker
	t.Record(Released, lease, now)
	t.updateAfterEvent(Released, &previous, now)
	return Released
}

// Revoked records a revocation that this coordinator wrote. The write was a compare-and-swap on the last renewal, so the claim ends as
// NotBeforeIfRevoked says.
func (t *CoordinatorTracker) Revoked(lease Lease, now time.Time) Event {
	previous := t.Tracker
	t.Record(Acquired, lease, now)
	t.Claim.Seen = previous.Claim.Seen
	t.Claim.Duration = previous.NotBeforeIfRevoked(now).Sub(previous.Claim.Seen)
	if previous.Basis == Renewed {
		t.Basis = Revoked
	}
	t.updateAfterEvent(Acquired, &previous, now)
	return Acquired
}

// Exit is Tracker.Exit. It also records when a revoked holder was proven dead.
func (t *CoordinatorTracker) Exit(proof Proof, now time.Time) bool {
	exited := t.Tracker.Exit(proof, now)
	if exited && t.Last.Holder == v1alpha1.RevokedHolder && t.LastTerm.Cause == CauseTermEnded && t.LastTerm.ExitSeen.IsZero() {
		t.LastTerm.ExitSeen = now
	}
	return exited
}

// mayHaveChangedHands reports whether another process may have acquired the lease unobserved before this Unexplained version.
func (t *CoordinatorTracker) mayHaveChangedHands(lease Lease, now time.Time) bool {
	// The initial list may have come from an API server with a stale cache.
	noChangeSeenYet := t.Basis == Found
	handedOver := t.Held.Preferred != "" && t.Held.Holder != v1alpha1.RevokedHolder && lease.Holder != t.Claim.Holder
	expired := !now.Before(t.Claim.End())
	renewTimeChanged := lease.Renewed != t.Held.Renewed
	countedTransition := renewTimeChanged && lease.Transitions > t.Held.Transitions
	// If an etcd restore lost an appointment, the next holder gets the same leaseTransitions as the lost appointee.
	sameVacancy := t.Held.Appointment() && lease.Transitions == t.Held.Transitions
	vacancyRefilled := sameVacancy && renewTimeChanged && (lease.Renewal() || lease.Holder == v1alpha1.RevokedHolder)
	recreatedUnseen := t.Last.Exists && lease.UID != t.Last.UID
	mayHaveMissedTerms := !t.Certain() || noChangeSeenYet || recreatedUnseen
	showsNewTerm := countedTransition || vacancyRefilled
	couldBeAcquired := handedOver || expired
	return mayHaveMissedTerms || showsNewTerm || couldBeAcquired
}

// updateAfterEvent updates the fields that CoordinatorTracker adds to Tracker. previous is the Tracker before it recorded the event.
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

// endTerm returns the finished term of the last holder. nextHolder is the holder that the Lease names now, and may be "".
func (t *Tracker) endTerm(began time.Time, nextHolder string, now time.Time) Term {
	term := Term{
		Holder: t.Last.Holder, Cause: CauseExpired, Stamp: t.Last.Renewed, Duration: t.Last.Claim(),
		Began: began, Renewed: t.Claim.Seen, Stopped: t.Claim.Seen, Ended: now,
	}
	switch {
	case nextHolder == v1alpha1.RevokedHolder:
		term.Cause = CauseTermEnded
		term.Stopped = term.Renewed.Add(TypicalWorkAfterRenewal(term.Duration, t.Pace))
	case t.Basis == Exited:
		term.Cause = CauseExited
	case nextHolder == "" && now.Before(t.Claim.End()):
		term.Cause = CauseReleased
		term.Stopped = now
	}
	return term
}

// TypicalWorkAfterRenewal estimates how long client-go keeps working after its last renewal: one retry period plus the renew deadline. Unknown
// timings are assumed to have the default proportions, 2 s and 10 s of a 15 s lease. Use the result for reporting, never for safety.
func TypicalWorkAfterRenewal(leaseDuration time.Duration, pace Pace) time.Duration {
	// Round off the request latency, which is part of each measured interval.
	if retryPeriod := pace.longestInterval().Round(100 * time.Millisecond); retryPeriod > 0 {
		return retryPeriod + leaseDuration*2/3
	}
	return leaseDuration * 4 / 5
}
