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
)

// Claim is a holder's right to its lease.
type Claim struct {
	// Holder is whose claim it is; "" if there is none, or if nobody knows whose it is (see unsure).
	Holder    string
	RenewTime time.Time
	// Seen is when this holder and renewTime were first seen, by our clock.
	Seen time.Time
	// Duration is how long the claim holds after that.
	Duration time.Duration
	// unsure is set if the holder may have changed unseen since. Holder is then only the last one known.
	unsure bool
	// untilShown is set if it is unsure only until the watch shows how the lease was deleted.
	untilShown bool
	// found is set if the lease had not been seen before.
	found bool
	// extended is set once the claim was extended because its holder may have renewed it unseen. That happens only
	// once.
	extended bool
}

// End is when the claim has run out.
func (c Claim) End() time.Time { return c.Seen.Add(c.Duration) }

// maxRestores is how many times in a row a lease is restored for a holder that does not renew it. Whoever overwrites
// the lease may do so every time, as may an admission webhook.
const maxRestores = 3

// SeeDeleted records that the lease no longer exists. The claim on it continues. missed says that events may have been
// missed before the deletion: its holder may have taken up, renewed or changed until now.
func (o *Observations) SeeDeleted(now time.Time, missed bool) {
	o.correct(protocol.DefaultClaim, now)
	if !missed {
		o.Claim.unsure = o.Claim.unsure && !o.Claim.untilShown
		return
	}
	o.Claim.untilShown = o.Claim.untilShown || !o.Claim.unsure
	o.Claim.unsure = true
	o.Appointment = nil
	o.Claim.Seen = now
	o.Claim.Duration = max(o.Claim.Duration, o.HolderDuration, protocol.DefaultClaim)
}

// SeeLease records the lease as it is now, whoever wrote it (rule 18).
func (o *Observations) SeeLease(lease *coordinationv1.Lease, now time.Time) {
	l := protocol.Read(lease)
	if o.Last == nil && l.Holder != "" {
		o.foundAt = now
	}
	if o.byRight(&l, now) {
		o.see(lease, now)
	} else {
		o.seeOverwritten(lease, now)
	}
}

// byRight reports whether the lease's holder was written by somebody entitled to do so: the holder itself, or whoever
// took the lease or was appointed according to the protocol. Only they can begin or end a claim. Their writes can be
// recognised: renewTime moves, and leaseTransitions continues from its last value. Edits, applied manifests and
// restored backups look different.
func (o *Observations) byRight(l *protocol.Lease, now time.Time) bool {
	claim := o.Claim
	switch {
	case o.Last == nil, l.Holder != "" && l.Holder == claim.Holder, l.Holder == v1alpha1.RevokedHolder:
		return true
	case claim.Holder == "" && !claim.unsure, l.Holder != "" && !now.Before(claim.End()):
		// No claim is known to be running.
		return true
	case o.held == nil:
		// The lease was deleted unseen, and nobody knows who held it.
		return l.Holder != ""
	}
	last, held := protocol.Read(o.Last), protocol.Read(o.held)
	switch {
	case l.Holder != "" && l.Holder == last.Holder && l.UID == last.UID && l.Renewed != last.Renewed:
		// The new holder has begun to renew, so it is already working. Restoring the lease for the old one would not
		// change that.
		return true
	case l.Holder != "" && l.Holder == o.preferred && l.UID == held.UID && l.Renewal() && l.Renewed > held.Renewed:
		// The previous holder was told to yield to this one, and did so unseen. This one is already working, whatever
		// has been edited since.
		return true
	case l.TokenNumber() != 0 && l.TokenNumber() < held.TokenNumber():
		// Tokens never go back, so this is an earlier state.
		return false
	case l.Holder == "":
		// A release older than the last renewal comes from a backup. leaseTransitions does not always show that: it
		// stays 0 on a Lease that the in-tree coordinator coordinates.
		return last.Holder == claim.Holder && l.Releases(held) && !o.contested(now)
	case l.Renewed == 0 || l.Renewed == held.Renewed:
		return false
	case l.Transitions > o.transitions:
		return true
	case l.UID == held.UID:
		// Written by the in-tree coordinator, and perhaps renewed since, or else in the way in which a lease is taken.
		return l.Transitions == held.Transitions && (l.Appointment() || l.Acquired == 0 || l.Duration == protocol.InTreeTakeUp)
	}
	// A plain elector recreates a missing lease for itself. The in-tree coordinator does so for others, but without
	// waiting for a claim to run out, so that does not count.
	return l.Transitions == 0 && l.Acquired == l.Renewed
}

// contested reports whether a release may come from a former holder that has just lost the lease. A holder that was there when this
// coordinator began to watch may have taken over a moment before.
func (o *Observations) contested(now time.Time) bool {
	found := o.foundAt.Before(o.Since.Add(DefaultElectionDuration)) && now.Before(o.foundAt.Add(protocol.DefaultClaim))
	return found || now.Before(o.contestedUntil)
}

// inherited reports whether the claim was there when this coordinator began to watch, and its holder has not renewed since.
func (o *Observations) inherited() bool {
	return o.Claim.found && o.Claim.Seen.Before(o.Since.Add(DefaultElectionDuration)) && o.Appointment == nil
}

// seeOverwritten records a lease whose holder was written by somebody not entitled to do so. The claim on it continues.
func (o *Observations) seeOverwritten(lease *coordinationv1.Lease, now time.Time) {
	l, held, previous := protocol.Read(lease), protocol.Read(o.held), o.Last
	o.Last = lease
	o.transitions = max(o.transitions, l.Transitions)
	o.correct(protocol.DefaultClaim, now)
	o.Claim.untilShown = false
	// API servers may list late, so what was found may be the edit that somebody has just undone. And if events were missed, a holder
	// that was told to yield may have done so, and one whose claim has run out may have been replaced.
	if o.inherited() || o.preferred != "" || !now.Before(o.Claim.End()) {
		o.Claim.unsure = true
	}
	if held.Exists && l.Renewed != held.Renewed && !o.Claim.extended {
		// If events were missed, the holder may have taken up, renewed or changed before that.
		o.Claim.extended = true
		o.Claim.unsure = o.Claim.unsure || l.Renewed != 0 && l.Transitions > held.Transitions
		o.Claim.Seen, o.Claim.Duration = now, max(o.Claim.Duration, o.HolderDuration, protocol.DefaultClaim)
		o.Appointment = nil
	}
	o.seeEndOfTerm(previous, now)
	o.seeRequest(previous, now)
}

// see records a lease whose holder was written by somebody entitled to do so.
func (o *Observations) see(lease *coordinationv1.Lease, now time.Time) {
	l, renewed := protocol.Read(lease), renewTimeOf(lease)
	holder, duration := l.Holder, l.Claim()
	previous := o.Last
	// The appointment stated the take-up limit, and its holder states its own duration. So it has taken up unseen, even
	// if somebody has put back its stamp since.
	takenUp := o.Appointment != nil && previous != nil && l.Duration != protocol.Read(previous).Duration
	// Our appointment waited for all former claims, and what is left of its time means nothing once its holder renews by itself.
	begins := o.Appointment != nil && holder == o.Appointment.Holder && l.Renewal()
	if a := o.Appointment; a != nil && (holder != a.Holder || !renewed.Equal(a.RenewTime) || takenUp) {
		o.Appointment = nil
	}
	o.Last = lease
	o.transitions = max(o.transitions, l.Transitions)
	moved := holder != o.Claim.Holder || !renewed.Equal(o.Claim.RenewTime) || takenUp
	switch {
	case holder == "":
		if o.Claim.Holder != "" {
			o.releasedBy, o.lastReleaser, o.lastRelease = o.Claim.Holder, o.Claim.Holder, now
		}
		o.Claim, o.held = Claim{}, nil
	case moved:
		if last := protocol.Read(o.held); holder == o.Claim.Holder && l.Renewal() && last.Renewal() && last.Duration <= protocol.MistypedClaim {
			// Holders do not change their duration, so somebody may have shortened it after a renewal that was not seen. If
			// the holder does so after all, its next renewal counts.
			duration = max(duration, last.Duration)
		}
		given := now.Before(o.Claim.End()) && o.preferred == holder && handedOver(previous, &l)
		if !given && !begins && o.Claim.Duration <= protocol.MistypedClaim {
			// The former holder may still rely on its own claim, however short the new one is.
			duration = max(duration, o.Claim.End().Sub(now))
		}
		if holder != o.Claim.Holder {
			if earlier := l.Transitions < o.transitions || previous != nil && l.TokenNumber() < protocol.Number(protocol.Read(previous).Token); earlier || !renewed.After(o.Claim.RenewTime) {
				// This may be an earlier state, whatever the clocks of the holders say. If events were missed, somebody may have
				// renewed since.
				duration = max(duration, protocol.DefaultClaim)
			}
			if o.Claim.Holder != "" && !given {
				// It may have led before, and been appointed anew for a shorter time.
				o.contestedUntil = latest(o.contestedUntil, now.Add(max(o.Claim.Duration, o.HolderDuration)))
			}
			o.HolderSince = now
			o.releasedBy = ""
			o.preferred, o.ignoredUntil = "", time.Time{}
		} else if o.preferred != "" && protocol.PreferredOf(lease) == "" && previous != nil && protocol.PreferredOf(previous) != "" {
			// It renewed and removed preferredHolder: this elector knows nothing of the end of a term.
			o.preferred, o.ignoredUntil = "", now.Add(ignoredHoldOff)
		}
		o.Claim = Claim{Holder: holder, RenewTime: renewed, Seen: now, Duration: duration, found: previous == nil}
	default:
		o.correct(duration, now)
	}
	if holder != "" {
		if moved {
			o.restores = 0
		}
		o.held = lease
	}
	if moved && holder != v1alpha1.RevokedHolder && l.Renewal() && l.Duration > 0 && l.Duration <= protocol.MistypedClaim {
		o.HolderDuration = l.Duration
	}
	o.seeEndOfTerm(previous, now)
	o.seeRequest(previous, now)
	o.seeRecord(previous, &l, now)
}

// correct shortens a claim whose duration was mistyped, now that the lease states another one or none.
func (o *Observations) correct(stated time.Duration, now time.Time) {
	if corrected, ok := protocol.Corrected(o.Claim.Duration, stated); ok {
		o.Claim.Duration = now.Add(corrected).Sub(o.Claim.Seen)
	}
}

// handedOver reports whether the previous holder has itself appointed its successor. Candidates of the library do so
// once they were told to yield and their work has stopped, so their claim is over. Call it only for a successor that
// this coordinator preferred, and while the former claim is running: then no coordinator can have appointed it. A
// standby cannot tell, since the active coordinator may have seen the claim run out a little earlier.
func handedOver(before *coordinationv1.Lease, after *protocol.Lease) bool {
	return before != nil && protocol.PreferredOf(before) != "" && protocol.PreferredOf(before) == after.Holder && after.Appointment() &&
		before.ResourceVersion != "" && after.Token == before.ResourceVersion
}
