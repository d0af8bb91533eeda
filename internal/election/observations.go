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
	"iter"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Observations is what one coordinator has seen of one lease over time, by its own clock. Standbys record it too, so
// that taking over costs no wait. The zero value, with Since set, has seen nothing. Not safe for concurrent use.
type Observations struct {
	// Since is when the coordinator began to watch.
	Since time.Time
	// Acting is when the coordinator became active after having stood by for longer than a usual claim; zero if it did
	// not.
	Acting time.Time
	// Interrupted is when the coordinator was last unable to act on the lease: it stood by, the API server did not answer, or
	// its watch had not caught up.
	Interrupted time.Time
	// Listing is set until the first list of Leases has been shown.
	Listing bool
	// CoordinatorTracker outlives the Lease object: deleting a Lease does not stop its holder.
	protocol.CoordinatorTracker
	// Last is the lease as it was last seen to exist; nil if it never was.
	Last *coordinationv1.Lease
	// held is the object of Tracker.Held. It is restored when another client overwrites the lease.
	held *coordinationv1.Lease
	// restores counts how often that has happened since.
	restores int
	// preferred is the preferredHolder that this coordinator has written and not removed.
	preferred string
	// published is the strategy that the Lease had after this coordinator's last write, and publishedAt the time of that write.
	published   coordinationv1.CoordinatedLeaseStrategy
	publishedAt time.Time
	// yieldsBy is when a holder that was told to yield should have let its claim run out, and a successor should have
	// been appointed; zero while the holder is not told to yield.
	yieldsBy time.Time
	// requestedSince is when the operator's request was first seen; zero while there is none.
	requestedSince time.Time
	// requestGraceEnds is the end of its requestGrace; zero if it has none.
	requestGraceEnds time.Time
	// acquiredAtRequest is the Lease's acquireTime when the request was first seen.
	acquiredAtRequest protocol.Stamp
	// drainedSince is when the drains that the Lease has now were first seen.
	drainedSince time.Time
	// ignoredUntil is until when the holder is left alone because it ignored preferredHolder.
	ignoredUntil time.Time
	// pingingSince is when candidates were first pinged for the pending decision; zero if there is none. See Decided.
	pingingSince time.Time
	electors     electors
	origins      origins

	// recordText is the annotation from which the record was read.
	recordText string
	record
}

// SeeLease records the lease as it is now, whoever wrote it (rule 18).
func (o *Observations) SeeLease(lease *coordinationv1.Lease, now time.Time) {
	o.seeElectors(lease, now)
	before := o.Tracker
	read := protocol.Read(lease)
	o.origins.seeLease(read)
	event := o.See(read, o.Listing || now.Before(o.Since.Add(usualWatchLag)), now)
	if event == protocol.Renewed && before.Claim.Seen.Before(o.Interrupted) {
		// However late it is seen, the first renewal after an outage may have been written before the outage ended.
		o.Interrupted = now
	}
	o.follow(event, &before, lease, now)
}

// SeeCandidates records what the LeaseCandidates of the lease say about its holder and about former ones. Call it whenever they or the
// holder have changed.
func (o *Observations) SeeCandidates(all iter.Seq[Candidate], now time.Time) {
	o.forgetReplaced(all)
	for c := range all {
		if c.Name == o.Claim.Holder && o.Appointment == nil {
			o.origins.see(c.Name, c.Candidate)
		}
		switch {
		case c.Name == o.Claim.Holder && c.ObeysAnnotations:
			o.Punctual = c.Name
		case c.Name == o.Punctual && !c.ObeysAnnotations:
			o.Punctual = ""
		}
	}
	o.SeeSilence(func(name string) bool {
		for c := range all {
			if c.Name == name && c.mayBePaused() {
				return true
			}
		}
		return false
	}, now)
}

// mayBePaused reports whether a process of client-go has left a ping unanswered, and no newer one has registered on its host.
func (c Candidate) mayBePaused() bool {
	return !c.ObeysAnnotations && c.PingTime.After(c.Renewed) && c.Observed.succeeded.IsZero()
}

// Wrote records that the decision was carried out. after is the lease as the server returned it.
func (o *Observations) Wrote(d Decision, after *coordinationv1.Lease, now time.Time) {
	o.pingingSince = time.Time{}
	o.published, o.publishedAt = strategyOf(after), now
	switch d.Action {
	case Prefer:
		o.preferred = d.Candidate
	case ClearPreferred, Appoint:
		// The holder itself may be appointed again, which removes what it was told.
		o.preferred = ""
	case Restore:
		o.restores++
	}
	o.seeElectors(after, now)
	before := o.Tracker
	switch l := protocol.Read(after); d.Action {
	case Appoint:
		o.follow(o.Appointed(l, now), &before, after, now)
	case Revoke:
		o.follow(o.Revoked(l, now), &before, after, now)
		o.electors.revoked = now
	case Vacate:
		o.follow(o.Vacated(l, now), &before, after, now)
		o.electors.cleared = now
	default:
		o.SeeLease(after, now)
	}
}

// follow updates what depends on an event that the tracker has recorded. before is the tracker as it was until then.
func (o *Observations) follow(event protocol.Event, before *protocol.Tracker, lease *coordinationv1.Lease, now time.Time) {
	l, previous := o.Tracker.Last, o.Last
	o.Last = lease
	if event != protocol.Unchanged && event != protocol.Unexplained && event != protocol.Doubted {
		o.restores = 0
	}
	renewedSameTerm := event == protocol.Renewed && l.Token == before.Held.Token
	removedPreferred := o.preferred != "" && l.Preferred == "" && protocol.PreferredOf(previous) != ""
	switch {
	case event == protocol.Released:
	case o.Claim.Holder != before.Claim.Holder:
		o.preferred, o.ignoredUntil = "", time.Time{}
	case renewedSameTerm && removedPreferred && l.Holder != o.Punctual:
		// This elector knows nothing of the end of a term.
		o.preferred, o.ignoredUntil = "", now.Add(ignoredHoldOff)
	}
	// An unexplained Lease may be a backup, unless it counts more terms.
	if o.Held == l || l.Transitions > o.Held.Transitions {
		o.seeRecord(&l, now)
	}
	if o.Held == l {
		o.held = lease
	}
	o.seeEndOfTerm(previous, now)
	o.seeRequest(previous, now)
	o.seeDrains(previous, now)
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
		o.requestedSince, o.requestGraceEnds = time.Time{}, time.Time{}
	case o.requestedSince.IsZero(), previous.Annotations[v1alpha1.HandoffToAnnotation] != to:
		o.requestedSince, o.requestGraceEnds = now, now.Add(requestGrace)
		o.acquiredAtRequest = protocol.Read(o.Last).Acquired
	}
}

// interruptedSince reports whether the coordinator has been unable to act since it saw something at that time. What happened before an
// outage may only be seen just after it.
func (o *Observations) interruptedSince(seen time.Time) bool {
	return !o.Interrupted.IsZero() && o.Interrupted.Add(usualWatchLag).After(seen)
}

// delayOf returns how long after its timestamp a write was seen, if the coordinator had only just started, or had been interrupted. It
// returns 0 for a write that was seen in time: the difference is then that of two clocks.
func (o *Observations) delayOf(written protocol.Stamp, seen time.Time) time.Duration {
	mayBeLate := seen.Before(o.Since.Add(usualWatchLag)) || o.interruptedSince(seen)
	if delay := seen.Sub(written.Time()); written != 0 && mayBeLate && delay > usualWatchLag {
		return delay
	}
	return 0
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
