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

package candidacy

import (
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// view is the lease as last seen.
type view struct {
	lease    protocol.Lease
	standing standing
	// seenAt is when the lease was last read, or seen to change.
	seenAt time.Duration
	// coordinated is set if a coordinator has written the lease under its current holder.
	coordinated bool
	// appointedWith is the token of an appointment that this process has believed, while the lease shows nothing but that one.
	appointedWith string
}

func (v *view) known() bool { return v.standing != unseen }

// supersededBy reports whether l is newer than what is known.
func (v *view) supersededBy(l *protocol.Lease) bool {
	if !v.known() {
		return true
	}
	if l.Version == v.lease.Version {
		// At the same version, an object existed before it was gone.
		return v.lease.Exists && !l.Exists
	}
	return l.Version > v.lease.Version
}

// noteAppointment follows a new sighting of the lease.
func (v *view) noteAppointment() {
	switch {
	case v.lease.Appointment() && v.standing == ours:
		v.appointedWith = v.lease.Token
	case !v.lease.Appointment(), v.lease.Token != v.appointedWith:
		v.appointedWith = ""
	}
}

// disown records that the lease, if it names this process, turns out to mean another one.
func (v *view) disown() {
	if v.standing == ours {
		v.standing = theirs
	}
}

func (v *view) expectsCoordinator() bool { return v.coordinated && !v.lease.SelfClaimed }

// named reports whether the lease names this candidate. That may mean another process of the same name.
func (m *Machine) named() bool {
	return m.view.lease.Exists && m.view.lease.Holder == m.config.Identity
}

// history has the numbers that must grow from term to term, whatever happens to the Lease.
type history struct {
	// transitions, token and renewed are the highest leaseTransitions, fencing token and renewTime ever seen.
	transitions int32
	token       uint64
	renewed     protocol.Stamp
	// A change of holder after lastHolder counts as one transition.
	lastHolder string
}

func (h *history) record(l, before *protocol.Lease) {
	if !l.Exists {
		return
	}
	newHolder := l.Holder != "" && l.Holder != h.lastHolder
	newTerm := l.Acquired == 0 || l.Acquired != before.Acquired
	if newHolder && newTerm {
		// The in-tree coordinator does not count, and one of ours that restarted while there was no lease begins at 1.
		if h.lastHolder != "" {
			h.transitions = protocol.NextTransitions(h.transitions)
		}
		h.lastHolder = l.Holder
	}
	h.transitions = max(h.transitions, l.Transitions)
	h.token = max(h.token, l.TokenNumber())
	h.renewed = max(h.renewed, l.Renewed)
}

// SeeLease records the lease as a watch shows it when it starts: writes before it may have been missed. It may be late or
// repeated: older versions are ignored.
func (m *Machine) SeeLease(l protocol.Lease, at Instant) []Effect { return m.SeeLeaseAfter(0, l, at) }

// SeeLeaseAfter is SeeLease for an event of a watch that last showed the previous version, so that no write lies between
// the two. Such a write hides no claim: annotating a Lease again and again delays no election.
func (m *Machine) SeeLeaseAfter(previous uint64, l protocol.Lease, at Instant) []Effect {
	if l.Version < m.view.lease.Version && !m.role.works() {
		// The watch is late, or the server was restored to an earlier state. Polling at once will tell.
		m.view.seenAt = at.Mono - m.view.lease.Claim() - m.config.RetryPeriod
	}
	m.seeAfter(previous, l, at.Mono)
	return m.advance(at)
}

// see records the lease as a response has it.
func (m *Machine) see(l protocol.Lease, now time.Duration) { m.seeAfter(0, l, now) }

// seeAfter records the lease, unless something newer is known. previous is the version directly before it; 0 if unknown.
func (m *Machine) seeAfter(previous uint64, l protocol.Lease, now time.Duration) {
	if !m.view.supersededBy(&l) {
		return
	}
	if !m.view.known() {
		m.intent.stoodAt = now
		m.noteIfStartedInOutage(now)
	}
	m.noteAnswer(now)
	m.read.contact.leaseChanged(m.config.reconnectTime(), now)
	m.read.required = false
	if m.claim.mayBeGivenAway {
		m.claim.giveUp()
	}

	// These compare the lease with what was known before it.
	standing := m.judge(&l, now)
	claimChanged := m.claims.See(l, m.sighting(previous, &l, now), now)
	m.history.record(&l, &m.view.lease)

	m.view.lease = l
	m.view.standing = standing
	m.view.seenAt = now
	m.view.noteAppointment()
	if l.Exists {
		sameTenure := standing == misstated || m.named()
		m.view.coordinated = l.Coordinated || m.view.coordinated && sameTenure
	}
	if claimChanged {
		m.turn = turn{}
	}
	m.reconcileClaim(now)
}

// sighting says what may have been missed between the last state of the lease and l.
func (m *Machine) sighting(previous uint64, l *protocol.Lease, now time.Duration) protocol.Sighting {
	before := &m.view.lease
	followsDirectly := before.Exists && l.Exists && previous == before.Version
	// If the poll was overdue, a Lease may have come and gone, and its leader may still be working.
	stillMissing := !before.Exists && !l.Exists && now <= m.pollAt()+m.config.RenewDeadline
	switch {
	case m.view.known() && (followsDirectly || stillMissing):
		return protocol.Consecutive
	case m.presumesVacant(l):
		return protocol.PresumedVacant
	}
	return protocol.MayHaveSkipped
}

// presumesVacant reports whether a lease without a holder, of which no holder was ever seen, is taken to hide no claim.
func (m *Machine) presumesVacant(l *protocol.Lease) bool {
	if l.Holder != "" || m.history.lastHolder != "" {
		return false
	}
	// A restart could not be as fast as with plain election if the release of the last process were not believed.
	foundReleased := !m.view.known() && l.ReleasedByLibrary()
	return m.config.SkipInitialWait || m.config.TakeTurns && foundReleased
}

// reconcileClaim brings this process's own claim in line with the lease that it has just seen.
func (m *Machine) reconcileClaim(now time.Duration) {
	lease := &m.view.lease
	if m.view.standing == theirs {
		m.claim.giveUp()
	}
	ofThisTerm := lease.Token == m.term.Token && lease.Acquired == m.term.acquired
	keepsWork := m.role.works() && m.Holds() && ofThisTerm
	if own := m.claim.stamps.find(lease.Renewed); own != nil && keepsWork {
		// The response to this write may be late or lost.
		m.claim.extend(own.timing)
	}
	if !m.Holds() || lease.Appointment() {
		m.claim.endDoubt()
	}
	if !m.write.carries(lease.Renewed) {
		m.noteCreation(now)
	}
}

// noteCreation puts the claim in doubt if this process has created the Lease. A creation compares only the Lease's absence,
// so others may have led in between, and their Lease may have been deleted unseen. Only a claim of this process that is still
// valid rules that out.
func (m *Machine) noteCreation(now time.Duration) {
	if !m.named() {
		return
	}
	created := m.claim.stamps.confirm(m.view.lease.Renewed)
	if created && !m.claim.valid(now) {
		m.claim.doubtUntil = now + m.claims.Wait()
	}
}

// beginAnew makes the next sighting of the lease count as the first. Versions only go back if the API server's storage
// was restored to an earlier state. The previous leader may still be leading, and what this process knows about its own
// claim remains true.
func (m *Machine) beginAnew(now time.Duration) {
	m.view.standing = unseen
	m.view.appointedWith = ""
	m.history.token = 0
	m.turn = turn{}
	m.claims.Restart(now)
	m.registration.beginAnew()
}
