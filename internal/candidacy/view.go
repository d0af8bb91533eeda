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

// view holds the last observed Lease, and what this process has concluded from it.
type view struct {
	lease    protocol.Lease
	standing standing
	// seenAt is when the Lease was last read, or when its last change was observed.
	seenAt time.Duration
	// coordinated is true if a coordinator has written the Lease since the current holder acquired it.
	coordinated bool
	// appointedWith is the token of an appointment that this process has accepted. It is cleared when the Lease no longer contains that
	// appointment.
	appointedWith string
}

func (v *view) known() bool { return v.standing != unseen }

// supersededBy reports whether observed is newer than the Lease in the view.
func (v *view) supersededBy(observed *protocol.Lease) bool {
	if !v.known() {
		return true
	}
	if observed.Version == v.lease.Version {
		// At the same resourceVersion, the deletion of an object is newer than the object.
		return v.lease.Exists && !observed.Exists
	}
	return observed.Version > v.lease.Version
}

// updateAppointmentToken updates appointedWith after a new Lease was observed.
func (v *view) updateAppointmentToken() {
	switch {
	case v.lease.Appointment() && v.standing == ours:
		v.appointedWith = v.lease.Token
	case !v.lease.Appointment(), v.lease.Token != v.appointedWith:
		v.appointedWith = ""
	}
}

// disown records that the holder is another process, even though the Lease names this candidate's identity.
func (v *view) disown() {
	if v.standing == ours {
		v.standing = theirs
	}
}

func (v *view) expectsCoordinator() bool { return v.coordinated && !v.lease.SelfClaimed }

// named reports whether the Lease's holderIdentity is this candidate's identity. Another process may have the same identity.
func (m *Machine) named() bool {
	return m.view.lease.Exists && m.view.lease.Holder == m.config.Identity
}

// history holds the values that must increase from term to term, even if the Lease is overwritten or deleted.
type history struct {
	// transitions, token and renewed are the highest leaseTransitions, fencing token and renewTime ever seen.
	transitions int32
	token       uint64
	renewed     protocol.Stamp
	// lastHolder is the most recent holder. A change to another holder counts as one transition.
	lastHolder string
}

func (h *history) record(observed, lastSeen *protocol.Lease) {
	if !observed.Exists {
		return
	}
	newHolder := observed.Holder != "" && observed.Holder != h.lastHolder
	newTerm := observed.Acquired == 0 || observed.Acquired != lastSeen.Acquired
	if newHolder && newTerm {
		// Count the transition here: kube-apiserver's coordinator does not count transitions, and lease-coordinator starts again at 1 if it
		// restarted while the Lease was missing.
		if h.lastHolder != "" {
			h.transitions = protocol.NextTransitions(h.transitions)
		}
		h.lastHolder = observed.Holder
	}
	h.transitions = max(h.transitions, observed.Transitions)
	h.token = max(h.token, observed.TokenNumber())
	h.renewed = max(h.renewed, observed.Renewed)
}

// SeeLease records the Lease with which a watch starts, so earlier writes may have been missed. A call may be late or repeated: older
// versions are ignored.
func (m *Machine) SeeLease(observed protocol.Lease, at Instant) []Effect {
	return m.SeeLeaseAfter(0, observed, at)
}

// SeeLeaseAfter is like SeeLease for a watch event that directly follows previousVersion. No write was missed, so none can hide a claim. A
// client that keeps annotating the Lease therefore delays no election.
func (m *Machine) SeeLeaseAfter(previousVersion uint64, observed protocol.Lease, at Instant) []Effect {
	if observed.Version < m.view.lease.Version && !m.role.works() {
		// Either the watch is late, or the API server's storage was restored from a backup. Read the Lease at once to find out which.
		m.view.seenAt = at.Mono - m.view.lease.Claim() - m.config.RetryPeriod
	}
	m.observeAfter(previousVersion, observed, at.Mono)
	return m.advance(at)
}

// see records a Lease that the API server returned for a read or a write.
func (m *Machine) see(observed protocol.Lease, now time.Duration) { m.observeAfter(0, observed, now) }

// observeAfter records the Lease, unless a newer Lease is known. previousVersion is the version directly before it, or 0 if unknown.
func (m *Machine) observeAfter(previousVersion uint64, observed protocol.Lease, now time.Duration) {
	if !m.view.supersededBy(&observed) {
		return
	}
	if !m.view.known() {
		m.intent.eligibleSince = now
		m.recordOutageAtStart(now)
	}
	m.recordResponse(now)
	m.read.contact.leaseChanged(m.config.reconnectTime(), now)
	m.read.required = false
	if m.claim.mayBeGivenAway {
		m.claim.giveUp()
	}

	// These calls compare the new Lease with the previous Lease, so they must run before m.view is updated.
	standing := m.classifyLease(&observed, now)
	claimChanged := m.claims.See(observed, m.classifyObservation(previousVersion, &observed, now), now)
	m.history.record(&observed, &m.view.lease)

	m.view.lease = observed
	m.view.standing = standing
	m.view.seenAt = now
	m.view.updateAppointmentToken()
	if observed.Exists {
		sameHolder := standing == misstated || m.named()
		m.view.coordinated = observed.Coordinated || m.view.coordinated && sameHolder
	}
	if claimChanged {
		m.turn = turn{}
	}
	m.reconcileClaim(now)
}

// classifyObservation returns whether writes may have been missed between the last observed Lease and the new Lease.
func (m *Machine) classifyObservation(previousVersion uint64, observed *protocol.Lease, now time.Duration) protocol.Continuity {
	lastSeen := &m.view.lease
	followsDirectly := lastSeen.Exists && observed.Exists && previousVersion == lastSeen.Version
	// If the poll was overdue, a Lease may have been created and deleted meanwhile, and its leader may still be working.
	stillMissing := !lastSeen.Exists && !observed.Exists && now <= m.pollAt()+m.config.RenewDeadline
	switch {
	case m.view.known() && (followsDirectly || stillMissing):
		return protocol.Consecutive
	case m.presumesVacant(observed):
		return protocol.PresumedVacant
	}
	return protocol.MayHaveSkipped
}

// presumesVacant reports whether the candidate may assume that no leader is working, if it has never observed a holder of the Lease.
func (m *Machine) presumesVacant(observed *protocol.Lease) bool {
	if observed.Holder != "" || m.history.lastHolder != "" {
		return false
	}
	// Trust the release by the previous process. Otherwise a restart would be slower than with plain election.
	releasedAtStart := !m.view.known() && observed.ReleasedByLibrary()
	return m.config.SkipInitialWait || m.config.TakeTurns && releasedAtStart
}

// reconcileClaim updates this process's claim from the Lease that was just observed.
func (m *Machine) reconcileClaim(now time.Duration) {
	lease := &m.view.lease
	if m.view.standing == theirs {
		m.claim.giveUp()
	}
	isCurrentTerm := lease.Token == m.term.Token && lease.Acquired == m.term.acquired
	workContinues := m.role.works() && m.Holds() && isCurrentTerm
	if ownWrite := m.claim.stamps.find(lease.Renewed); ownWrite != nil && workContinues {
		// Extend the claim now, because the response to this process's write may be late or lost.
		m.claim.extend(ownWrite.timing)
	}
	if !m.Holds() || lease.Appointment() {
		m.claim.endDoubt()
	}
	if !m.write.carries(lease.Renewed) {
		m.noteCreation(now)
	}
}

// noteCreation delays the work if this process has created the Lease. A create request checks only that the Lease is absent, so another
// leader may have had a Lease that was deleted unobserved. The delay is skipped only if this process still has a valid claim.
func (m *Machine) noteCreation(now time.Duration) {
	if !m.named() {
		return
	}
	created := m.claim.stamps.confirm(m.view.lease.Renewed)
	if created && !m.claim.valid(now) {
		m.claim.doubtUntil = now + m.claims.Wait()
	}
}

// beginAnew makes the next observation of the Lease count as the first. It is called when resourceVersions go back, which happens only if
// the API server's storage was restored from a backup. The previous leader may still be working, and this process keeps its own claim.
func (m *Machine) beginAnew(now time.Duration) {
	m.view.standing = unseen
	m.view.appointedWith = ""
	m.history.token = 0
	m.turn = turn{}
	m.claims.Restart(now)
	m.registration.beginAnew()
}
