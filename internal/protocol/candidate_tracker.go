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

import "time"

// Sighting says what a candidate may have missed before it saw a state of the Lease. Unlike a coordinator, it also learns of
// the Lease from reads and writes, which skip versions.
type Sighting uint8

// Sightings.
const (
	// MayHaveSkipped: writes may have been missed, so a change that shows no claim may hide one.
	MayHaveSkipped Sighting = iota
	// PresumedVacant is MayHaveSkipped, except that a Lease that never showed a holder is taken to have had none.
	PresumedVacant
	// Consecutive: no write was missed.
	Consecutive
)

// mayHideClaim reports whether a renewal may have come before the event, without the event showing it.
func (s Sighting) mayHideClaim(event Event) bool {
	switch event {
	case Unchanged:
		return s == MayHaveSkipped
	case Unexplained:
		return s != Consecutive
	}
	return false
}

// CandidateTracker follows the claims on one lease for one of its candidates. Times are readings of the candidate's monotonic
// clock. It is a plain value.
type CandidateTracker struct {
	Tracker Tracker
	// Watching is false until the first sighting, and again after Restart.
	Watching bool
	// Expiry is when the claim that the Lease last stated expires, and the vacancy begins. Claims that may have been missed
	// do not count: they only postpone NotBefore.
	Expiry time.Duration
	// AppointeeNotBefore is NotBefore for the candidate that the Lease names, whom its own appointment by the in-tree
	// coordinator does not block.
	AppointeeNotBefore time.Duration
}

// NewCandidateTracker returns a tracker that takes every holder to rely on at least the candidate's own lease duration.
func NewCandidateTracker(leaseDuration, now time.Duration) CandidateTracker {
	return CandidateTracker{Tracker: Tracker{MinClaim: leaseDuration, IgnoresOverrun: true}, Expiry: now}
}

// See records that the Lease is now l, and reports whether that has begun, extended or ended a claim.
func (t *CandidateTracker) See(lease Lease, continuity Sighting, now time.Duration) (claimChanged bool) {
	event := t.Tracker.Classify(lease, timeAt(now))
	formerHolder := t.Tracker.Last.Holder
	formerNotBefore := t.NotBefore()
	if !t.Watching {
		t.Watching, t.Expiry = true, max(t.Expiry, now)
		if lease.Holder != "" && !t.Tracker.Held.Exists {
			event = Found
		}
	}

	t.Tracker.Record(event, lease, timeAt(now))
	hasGap := continuity.mayHideClaim(event)
	if hasGap {
		t.Tracker.Gap(timeAt(now))
	}

	t.Expiry = t.expiryAfter(event, lease, now)
	switch isInTreeAppointment := event == Acquired && lease.InTree(); {
	case !isInTreeAppointment:
		t.AppointeeNotBefore = t.NotBefore()
	case lease.Holder != formerHolder:
		t.AppointeeNotBefore = formerNotBefore
	}
	return hasGap || event != Unchanged
}

func (t *CandidateTracker) expiryAfter(event Event, lease Lease, now time.Duration) time.Duration {
	expiry := now + max(lease.Claim(), t.Tracker.MinClaim)
	switch {
	case event == Released:
		return now
	case event == Unchanged || lease.Holder == "":
		expiry = t.Expiry
	case lease.Appointment() && event != Found:
		// Nobody works by an appointment, so its take-up limit may be shorter than a claim.
		expiry = now + lease.Claim()
	case event == Unexplained:
		expiry = max(expiry, t.Expiry)
	}
	return min(expiry, t.Tracker.Claim.End().Sub(timeAt(0)))
}

// Restart makes the next sighting count as the first. Anybody may have renewed the lease until now.
func (t *CandidateTracker) Restart(now time.Duration) {
	t.Watching = false
	t.Tracker.Gap(timeAt(now))
}

// NotBefore returns the earliest time at which the candidate may take the lease.
func (t *CandidateTracker) NotBefore() time.Duration { return t.Tracker.NotBefore().Sub(timeAt(0)) }

// Wait returns how long a claim is taken to last that was not seen.
func (t *CandidateTracker) Wait() time.Duration { return t.Tracker.Wait() }

// Inherited reports whether the claim was already there when the Lease was first seen.
func (t *CandidateTracker) Inherited() bool { return t.Tracker.Basis == Found }

// AdmitsInTree reports whether the appointee of the in-tree coordinator may take up, before See is given that appointment.
// That coordinator relies on other machines' clocks, so a claim that this candidate has seen begin is waited out.
func (t *CandidateTracker) AdmitsInTree(appointment Lease, now time.Duration) bool {
	if now >= t.AppointeeNotBefore {
		return true
	}
	isNewHolder := appointment.Holder != t.Tracker.Last.Holder
	return isNewHolder && (t.Inherited() || now >= t.Expiry+t.Tracker.overrun())
}

// timeAt returns a monotonic reading as a Tracker takes it.
func timeAt(now time.Duration) time.Time { return time.Time{}.Add(now) }
