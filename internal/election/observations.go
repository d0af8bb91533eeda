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
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Observations is what one coordinator has seen of one lease over time, by its own clock. Standbys record it too, so
// that taking over costs no wait. The zero value, with Since set, has seen nothing. Not safe for concurrent use.
type Observations struct {
	// Since is when the coordinator began to watch.
	Since time.Time
	// Acting is when the coordinator became active after having stood by for longer than a usual claim; zero if it did
	// not.
	Acting time.Time
	// Interrupted is when the coordinator was last unable to act on the lease: it stood by, or the API server did not answer.
	Interrupted time.Time
	// Listing is set until the first list of Leases has been shown.
	Listing bool
	// Tracker outlives the Lease object: deleting a Lease does not stop its holder.
	protocol.Tracker
	certainty certainty
	// Last is the lease as it was last seen to exist; nil if it never was.
	Last *coordinationv1.Lease
	// held is the object of Tracker.Held. It is restored when somebody else overwrites the lease.
	held *coordinationv1.Lease
	// restores counts how often that has happened since.
	restores int
	// HolderSince is when the present holder was first seen.
	HolderSince time.Time
	// Appointment is the last one, while it is not taken up.
	Appointment *Appointment
	// releasedBy is who released the lease, while nobody holds it.
	releasedBy string
	// lastReleaser and lastRelease are who did so last and when, also once another holds it.
	lastReleaser string
	lastRelease  time.Time
	// preferred is the preferredHolder that this coordinator has written and not removed.
	preferred string
	// yieldsBy is when a holder that was told to yield should have let its claim run out, and a successor should have
	// been appointed; zero while the holder is not told to yield.
	yieldsBy time.Time
	// requestedSince is when the operator's request was first seen; zero while there is none.
	requestedSince time.Time
	// drainedSince is when the drains that the Lease has now were first seen.
	drainedSince time.Time
	// displaced are the former holders that may still release the lease, oldest first.
	displaced []displaced
	// ignoredUntil is until when the holder is left alone because it ignored preferredHolder.
	ignoredUntil time.Time
	// pingingSince is when candidates were first pinged for the pending decision; zero if there is none. See Decided.
	pingingSince time.Time
	// plain is nil unless the lease has been steered.
	plain *plainTerms

	record
}

// Appointment is an appointment that has not been taken up.
type Appointment struct {
	Holder string
	// RenewTime is the stamp of the appointment. The holder takes it up by moving that.
	RenewTime time.Time
	// Count is how many times in a row this candidate was appointed without taking up.
	Count int
	// Foreign is set if the former holder or another coordinator wrote it.
	Foreign bool
}

// seeEndOfTerm records by when the holder has to yield. Another preferred holder, or a revocation, gives it no more
// time.
func (o *Observations) seeEndOfTerm(previous *coordinationv1.Lease, now time.Time) {
	told := protocol.PreferredOf(o.Last) != ""
	sameTerm := protocol.HolderOf(o.Last) == protocol.HolderOf(previous) || protocol.HolderOf(o.Last) == v1alpha1.RevokedHolder
	switch {
	case !told:
		o.yieldsBy = time.Time{}
	case o.yieldsBy.IsZero() || !sameTerm:
		o.yieldsBy = latest(now, o.NotBefore()).Add(DefaultElectionDuration)
	}
}

// seeRequest records since when an operator has asked for a hand-off. Another target is another request.
func (o *Observations) seeRequest(previous *coordinationv1.Lease, now time.Time) {
	to := o.Last.Annotations[v1alpha1.HandoffToAnnotation]
	switch {
	case to == "":
		o.requestedSince = time.Time{}
	case o.requestedSince.IsZero(), previous.Annotations[v1alpha1.HandoffToAnnotation] != to:
		o.requestedSince = now
	}
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// Wrote records that the decision was carried out. after is the lease as the server returned it.
func (o *Observations) Wrote(d Decision, after *coordinationv1.Lease, now time.Time) {
	o.pingingSince = time.Time{}
	before := o.Tracker
	switch d.Action {
	case Appoint:
		count := 1
		if a := o.Appointment; a != nil && a.Holder == d.Candidate {
			count = a.Count + 1
		}
		// The holder itself may be appointed again, which removes what it was told.
		o.preferred = ""
		o.Record(protocol.Appointed, protocol.Read(after), now)
		o.follow(protocol.Appointed, &before, after, now)
		o.Appointment.Count, o.Appointment.Foreign = count, false
		return
	case Vacate:
		o.seePlain(after, now)
		o.Record(protocol.Released, protocol.Read(after), now)
		o.follow(protocol.Released, &before, after, now)
		return
	case Revoke:
		o.seePlain(after, now)
		o.Revoked(protocol.Read(after), now)
		o.follow(protocol.Acquired, &before, after, now)
		return
	case Prefer:
		o.preferred = d.Candidate
	case ClearPreferred:
		o.preferred = ""
	case Restore:
		o.restores++
	}
	o.SeeLease(after, now)
}

// CandidateObservations is what one coordinator has seen of one candidate over time, by its own clock.
type CandidateObservations struct {
	// Seen is when this LeaseCandidate, identified by its UID, was first seen.
	Seen time.Time
	// Initial is set if it was already there when the coordinator began to watch.
	Initial bool
	// Moved is when the candidate was last seen to renew, or seen to be created; zero if neither was seen.
	Moved time.Time
	// Pinged is when it was pinged, if it has not renewed since. For a ping that is not delivered yet, it is the time
	// of the first attempt.
	Pinged time.Time
	// Unanswered counts the pings since it last moved.
	Unanswered int
	// pingedBefore is when the ping before the last was sent, if it has not renewed since.
	pingedBefore time.Time
	// failures is how many attempts in a row to deliver the last ping have failed, and failed is when the last one did;
	// zero while the ping is being retried.
	failures int
	failed   time.Time
	// Successor is the candidate that was registered after this one on the same host; "" if there is none, or if this
	// one has renewed since that was seen. See Succession.
	Successor string
	// succeeded is when that was seen.
	succeeded time.Time
	// asked is when a ping by any coordinator was first seen, if the candidate has not renewed since.
	asked time.Time
	// PrioritySince is when it was first seen with its current priority; meaningless without one.
	PrioritySince time.Time

	// aliveSince is when its process last started, or answered after a break.
	aliveSince time.Time

	uid, instance string
	renewed       time.Time
	priority      int32
}

// IsNew reports whether this LeaseCandidate was not seen before.
func (o CandidateObservations) IsNew(c *strategy.Candidate) bool {
	return o.Seen.IsZero() || o.uid != c.UID
}

// See records the candidate as it is now. initial says that it comes from the list with which the coordinator began to
// watch: such a candidate may have died long ago.
func (o CandidateObservations) See(c *strategy.Candidate, now time.Time, initial bool) CandidateObservations {
	asked, instance := now, c.Annotations[v1alpha1.InstanceAnnotation]
	if o.uid == c.UID && c.Renewed.Equal(o.renewed) && !o.asked.IsZero() {
		asked = o.asked
	}
	switch {
	case o.IsNew(c):
		o = CandidateObservations{Seen: now, Initial: initial, uid: c.UID, renewed: c.Renewed, aliveSince: now}
		if initial {
			o.aliveSince = earliest(c.Created, now)
		}
		if !initial && justCreated(c, now) {
			o.Moved = now
		}
	case !c.Renewed.Equal(o.renewed):
		if instance != o.instance || !o.asked.IsZero() && now.Sub(o.asked) > DefaultElectionDuration {
			o.aliveSince = now
		}
		o.Moved, o.renewed = now, c.Renewed
		o.Pinged, o.pingedBefore, o.Unanswered = time.Time{}, time.Time{}, 0
		o.failures, o.failed = 0, time.Time{}
		o.Successor, o.succeeded = "", time.Time{}
	}
	o.instance = instance
	if o.asked = asked; !c.PingTime.After(c.Renewed) {
		o.asked = time.Time{}
	}
	if c.Priority != o.priority {
		o.priority, o.PrioritySince = c.Priority, now
	}
	return o
}

// justCreated reports whether the creation of a new candidate is a sign of life. If it was only found after missed
// events, it may have died since. A wrong clock only costs a ping here.
func justCreated(c *strategy.Candidate, now time.Time) bool {
	recent := func(t time.Time) bool { return now.Sub(t).Abs() <= DefaultElectionDuration }
	return recent(c.Renewed) && (c.Created.IsZero() || recent(c.Created))
}

// lastSign returns when the candidate last gave a sign of life, or was first seen.
func (o CandidateObservations) lastSign() time.Time {
	if o.Moved.IsZero() {
		return o.Seen
	}
	return o.Moved
}
