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

// Phase is the state of a lease. docs/contributing/architecture.md draws the transitions.
type Phase uint8

// The values of Phase. In every phase but PhaseVacant, there is a claim that has not expired.
const (
	// PhaseVacant: no process can be working, so a holder may be named.
	PhaseVacant Phase = iota
	// PhaseAppointed: a holder was appointed, and has not renewed the lease yet.
	PhaseAppointed
	// PhaseHeld: the holder leads.
	PhaseHeld
	// PhaseYielding: the holder was told to yield by preferredHolder, and may still be working.
	PhaseYielding
	// PhaseRevoked: the Lease was taken from its holder, which may still be working.
	PhaseRevoked
	// PhaseOverwritten: the Lease was edited or deleted, and no longer shows its holder's claim. The holder did not release the lease.
	PhaseOverwritten
	// PhaseProbing: the Lease was restored after a release that a former holder may have written. The holder has not renewed it yet.
	PhaseProbing
	// PhaseExiting: the holder's container has exited, and the claim ends unless another container renews it; see ProvenIfSilent.
	PhaseExiting
	// PhaseUnknown: a process may be working, and the observer does not know which.
	PhaseUnknown
)

// Cause is how a lease came to be vacant or overwritten.
type Cause uint8

// The values of Cause.
const (
	NoCause Cause = iota
	// CauseDeleted: there is no Lease.
	CauseDeleted
	// CauseEdited: a client that is neither holder nor coordinator wrote the Lease.
	CauseEdited
	// CauseContested: the Lease was released, perhaps by a former holder.
	CauseContested
	// CauseReleased: the holder released the lease, or it never had one.
	CauseReleased
	// CauseExpired: the holder stopped renewing.
	CauseExpired
	// CauseTermEnded: the claim of a holder expired after it was told to yield.
	CauseTermEnded
	// CauseNotTakenUp: an appointment expired.
	CauseNotTakenUp
	// CauseExited: the holder is proven dead.
	CauseExited
)

// Status is the state of a lease at one time, as one observer knows it.
type Status struct {
	Phase Phase
	// Cause is set in PhaseVacant and PhaseOverwritten.
	Cause Cause
	// Holder is the identity that has the claim, or that last had the claim and did not release it; "" if no holder is known.
	Holder string
	// Since is when the claim was last extended, and NotBefore the earliest time at which another holder may be named.
	Since, NotBefore time.Time
}

func (s Status) withPhase(phase Phase, cause Cause) Status {
	s.Phase = phase
	s.Cause = cause
	return s
}

// Unseen holds the times at which a holder may have existed that the observer never saw. Each time is zero unless the lease already had
// candidates at that time.
type Unseen struct {
	// Watching is when the observer began to watch. The Lease may have been deleted or emptied just before.
	Watching time.Time
	// Active is when the observer became the active coordinator. The previous coordinator may have created a Lease that was deleted
	// unobserved.
	Active time.Time
}

// Status returns the state of a lease whose holders a coordinator appoints. lease is the latest observed version.
func (t *CoordinatorTracker) Status(lease Lease, unseen Unseen, now time.Time) Status {
	t = t.withLease(lease, now)
	s := Status{Holder: t.Claim.Holder, Since: t.Claim.Seen, NotBefore: t.NotBefore()}
	expired := !now.Before(s.NotBefore)
	appointedBySelf := t.Appointment != nil && !t.Appointment.Foreign
	switch {
	case lease.Holder == "" && t.Claim.Seen.IsZero(), !lease.Exists && expired && !appointedBySelf:
		return t.unclaimedStatus(s, lease, unseen, now)
	case !lease.Exists && appointedBySelf:
		// The appointee has not started working, so there is no claim to wait for.
		return Status{Phase: PhaseVacant, Cause: CauseDeleted}
	case expired:
		return s.withPhase(PhaseVacant, t.causeOfExpiry(lease))
	case t.isOverwritten(lease):
		return t.overwrittenStatus(s, lease)
	case t.Appointment != nil:
		return s.withPhase(PhaseAppointed, NoCause)
	case t.Basis == Probed:
		return s.withPhase(PhaseProbing, NoCause)
	case t.Basis == Exited:
		return s.withPhase(PhaseExiting, NoCause)
	case lease.Holder == v1alpha1.RevokedHolder:
		return s.withPhase(PhaseRevoked, NoCause)
	case lease.Preferred != "":
		return s.withPhase(PhaseYielding, NoCause)
	}
	return s.withPhase(PhaseHeld, NoCause)
}

// PlainStatus returns the state of a lease that plain electors acquire. Plain electors trust the Lease regardless of which client wrote it,
// and do not wait for an overrun. So the phase is always vacant, held, exiting or revoked.
func (t *CoordinatorTracker) PlainStatus(lease Lease, now time.Time) Status {
	t = t.withLease(lease, now)
	s := Status{Holder: lease.Holder, Since: t.Claim.Seen, NotBefore: t.Claim.End()}
	expired := !now.Before(s.NotBefore)
	revoked := lease.Holder == v1alpha1.RevokedHolder
	switch {
	case lease.Holder == "":
		return s.withPhase(PhaseVacant, CauseReleased)
	case expired && t.Basis == Unexplained:
		return s.withPhase(PhaseVacant, CauseEdited)
	case expired && revoked:
		return s.withPhase(PhaseVacant, CauseTermEnded)
	case expired && t.Basis == Exited:
		return s.withPhase(PhaseVacant, CauseExited)
	case expired:
		return s.withPhase(PhaseVacant, CauseExpired)
	case revoked:
		return s.withPhase(PhaseRevoked, NoCause)
	case t.Basis == Exited:
		return s.withPhase(PhaseExiting, NoCause)
	}
	return s.withPhase(PhaseHeld, NoCause)
}

// withLease returns t if t has already observed this version of the Lease, and otherwise a copy that has. This keeps a Status from
// describing an older version.
func (t *CoordinatorTracker) withLease(lease Lease, now time.Time) *CoordinatorTracker {
	alreadySeen := t.Last.Exists && lease.Holder == t.Last.Holder && lease.Renewed == t.Last.Renewed
	if alreadySeen || !lease.Exists {
		return t
	}
	updated := *t
	updated.See(lease, false, now)
	return &updated
}

// isOverwritten reports whether the Lease no longer shows the claim that the tracker knows of.
func (t *CoordinatorTracker) isOverwritten(lease Lease) bool {
	return !lease.Exists || !t.Certain() || lease.Holder != t.Claim.Holder
}

func (t *CoordinatorTracker) overwrittenStatus(s Status, lease Lease) Status {
	switch {
	case !t.Certain() || s.Holder == "":
		return s.withPhase(PhaseUnknown, NoCause)
	case !lease.Exists:
		return s.withPhase(PhaseOverwritten, CauseDeleted)
	case t.Basis == Doubted:
		return s.withPhase(PhaseOverwritten, CauseContested)
	}
	return s.withPhase(PhaseOverwritten, CauseEdited)
}

func (t *CoordinatorTracker) causeOfExpiry(lease Lease) Cause {
	switch {
	case t.Basis == Doubted, t.Basis == Probed:
		// No renewal followed the doubted release, so the holder itself wrote that release.
		return CauseReleased
	case t.isOverwritten(lease):
		return CauseExpired
	case t.Appointment != nil:
		return CauseNotTakenUp
	case lease.Preferred != "", lease.Holder == v1alpha1.RevokedHolder:
		return CauseTermEnded
	case t.Basis == Exited:
		return CauseExited
	}
	return CauseExpired
}

// unclaimedStatus returns the status of a lease on which no claim is known (rule 13).
func (t *CoordinatorTracker) unclaimedStatus(s Status, lease Lease, unseen Unseen, now time.Time) Status {
	switch {
	case !lease.Exists && !unseen.Active.IsZero():
		s.Since = unseen.Active
		s.NotBefore = unseen.Active.Add(DefaultClaim)
	case t.ReleasedBy() == "" && !unseen.Watching.IsZero():
		s.Since = unseen.Watching
		s.NotBefore = unseen.Watching.Add(max(DefaultClaim, lease.Claim()))
	}
	switch {
	case now.Before(s.NotBefore):
		return s.withPhase(PhaseUnknown, NoCause)
	case !lease.Exists:
		return s.withPhase(PhaseVacant, CauseDeleted)
	}
	return s.withPhase(PhaseVacant, CauseReleased)
}
