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

// Continuity says whether a candidate may have missed writes before it observed a version of the Lease. Unlike a coordinator, a candidate
// also learns about the Lease from its own reads and writes, which can skip versions.
type Continuity uint8

// The values of Sighting.
const (
	// MayHaveSkipped: writes may have been missed, so a Lease that shows no new claim may still hide a renewal.
	MayHaveSkipped Continuity = iota
	// PresumedVacant is like MayHaveSkipped, but assumes that a Lease that was never observed with a holder has had no holder.
	PresumedVacant
	// Consecutive: no write was missed.
	Consecutive
)

// mayHideClaim reports whether a renewal may have come before the event, without the event showing it.
func (s Continuity) mayHideClaim(event Event) bool {
	switch event {
	case Unchanged:
		return s == MayHaveSkipped
	case Unexplained:
		return s != Consecutive
	}
	return false
}

// CandidateTracker tracks the claims on one lease on behalf of one candidate. Times are readings of the candidate's monotonic clock. A
// CandidateTracker can be copied.
type CandidateTracker struct {
	Tracker Tracker
	// Watching is false until the Lease is first observed, and again after Restart.
	Watching bool
	// Expiry is when the last claim that the Lease showed expires, and the lease becomes vacant. Claims that may have been missed do not
	// move Expiry: they only postpone NotBefore.
	Expiry time.Duration
	// AppointeeNotBefore replaces NotBefore for the candidate that the Lease names. An appointment by the in-tree coordinator blocks the
	// other candidates, but not the appointee.
	AppointeeNotBefore time.Duration

	// gapEnd is when the shortest safety wait after the last gap in the observations ends.
	gapEnd time.Duration
}

// NewCandidateTracker returns a tracker that assumes that every claim lasts at least leaseDuration, the candidate's own lease duration.
func NewCandidateTracker(leaseDuration, now time.Duration) CandidateTracker {
	return CandidateTracker{Tracker: Tracker{MinClaim: leaseDuration, IgnoresOverrun: true}, Expiry: now}
}

// See records a new version of the Lease, and reports whether that version began, extended or ended a claim.
func (t *CandidateTracker) See(lease Lease, continuity Continuity, now time.Duration) (claimChanged bool) {
	event := t.Tracker.Classify(lease, timeAt(now))
	formerHolder := t.Tracker.Last.Holder
	formerNotBefore := t.NotBefore()
	if !t.Watching {
		t.Watching = true
		t.Expiry = max(t.Expiry, now)
		if lease.Holder != "" && !t.Tracker.Held.Exists {
			event = Found
		}
	}

	renewsInheritedTerm := event == Renewed && t.ClaimInherited() && !t.Tracker.Held.Appointment()
	t.Tracker.Record(event, lease, timeAt(now))
	if renewsInheritedTerm {
		// Peers that saw an earlier renewal still wait out the gap. A newcomer that forgot it would lead first, whatever its rank.
		t.Tracker.extendClaim(timeAt(now), t.gapEnd-now)
	}
	hasGap := continuity.mayHideClaim(event)
	if hasGap {
		t.recordGap(now)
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
		// An appointee does not work before it renews, so an appointment may expire sooner than MinClaim.
		expiry = now + lease.Claim()
	case event == Unexplained:
		expiry = max(expiry, t.Expiry)
	}
	return min(expiry, t.Tracker.Claim.End().Sub(timeAt(0)))
}

// Restart makes the next observation count as the first one. It assumes that any process may have renewed the lease until now.
func (t *CandidateTracker) Restart(now time.Duration) {
	t.Watching = false
	t.recordGap(now)
}

func (t *CandidateTracker) recordGap(now time.Duration) {
	t.Tracker.RecordGap(timeAt(now))
	t.gapEnd = now + DefaultClaim
}

// NotBefore returns the earliest time at which the candidate may take the lease.
func (t *CandidateTracker) NotBefore() time.Duration { return t.Tracker.NotBefore().Sub(timeAt(0)) }

// Wait returns the assumed duration of a claim that the tracker may have missed.
func (t *CandidateTracker) Wait() time.Duration { return t.Tracker.Wait() }

// ClaimInherited reports whether the claim was already there when the Lease was first seen.
func (t *CandidateTracker) ClaimInherited() bool { return t.Tracker.Basis == Found }

// AdmitsInTree reports whether the appointee of the in-tree coordinator may start its term. Call it before the tracker records the
// appointment. The in-tree coordinator relies on the clocks of other machines, so if this candidate saw the previous claim begin, it waits
// for that claim to expire.
func (t *CandidateTracker) AdmitsInTree(appointment Lease, now time.Duration) bool {
	if now >= t.AppointeeNotBefore {
		return true
	}
	isNewHolder := appointment.Holder != t.Tracker.Last.Holder
	return isNewHolder && (t.ClaimInherited() || now >= t.Expiry+t.Tracker.overrun())
}

// timeAt converts a monotonic clock reading to the time.Time that a Tracker expects.
func timeAt(now time.Duration) time.Time { return time.Time{}.Add(now) }
