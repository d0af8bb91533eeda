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
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Unless Config.FallbackAfter sets a fixed wait, candidates try to take a vacant lease in the order of their rank. These durations only
// decide which candidate wins. Safety does not depend on them: every write still waits until all claims have expired.
const (
	// coordinatorHeadStart is how long candidates leave a vacant lease to a coordinator. shortHeadStart applies if no coordinator took part
	// in the last election. It is not zero, because a leader needs that time to correct a forged release.
	coordinatorHeadStart, shortHeadStart = time.Second, 100 * time.Millisecond
	// pingHeadStart is how long candidates wait after a coordinator's ping. The coordinator waits 5 s for answers.
	pingHeadStart = 6 * time.Second
	// rankStep is the head start of each better rank, for up to maxRankSteps ranks. ageStep is the head start of the youngest among equal
	// candidates, which a rolling update replaces last.
	rankStep, ageStep = 250 * time.Millisecond, 50 * time.Millisecond
	maxRankSteps      = 8
	// maxOutageSteps is how many better ranks get time to reconnect after an outage. It is small because those peers may all be dead.
	maxOutageSteps = 2
	// peersTimeout is how long a candidate waits for its own registration, and then for a list of its peers, including retries.
	peersTimeout = time.Second
)

// turn schedules this candidate's attempt to take the lease during one vacancy. It is reset when the claim on the Lease changes.
type turn struct {
	state turnState
	// version is the Lease's resourceVersion when the turn began.
	version uint64
	// at is when the candidate takes the lease.
	at time.Duration
	// postponedAt is the later time to use instead of at if a better candidate reconnects after an outage.
	postponedAt time.Duration
	// listAt is when to list the peers again, or 0 if no list is due.
	listAt time.Duration
}

type turnState uint8

const (
	noTurn turnState = iota
	// unranked means that the rank is unknown, so the candidate goes last. The turn restarts when an outage ends.
	unranked
	// unrankedAfterOutage is like unranked, but the turn does not restart again, or a slow API server would keep the lease vacant.
	unrankedAfterOutage
	// ranked means that the candidate has computed its rank from a list of the peers.
	ranked
	// awaitingBetterPeer is like ranked, but after an outage: the candidate keeps listing its peers in case a better peer reconnects.
	awaitingBetterPeer
)

func (t *turn) awaitsRank() bool { return t.state == unranked || t.state == unrankedAfterOutage }

// mayClaim reports whether a standby would take the lease without an appointment if the lease were vacant for long enough.
func (m *Machine) mayClaim(now time.Duration) bool {
	switch {
	case m.role != following, !m.view.known():
		return false
	case m.resigning(now), m.registration.ineligibleForGood():
		return false
	case m.named():
		// The Lease most likely names an earlier process with the same identity.
		return true
	}
	return m.config.FallbackAfter >= 0 && !m.view.lease.Paused
}

// claimAt returns when a standby begins to compete for the lease.
func (m *Machine) claimAt() time.Duration {
	if m.registration.object.Ineligible {
		return max(m.vacancyWaitEnd(), m.registration.ineligibleUntil)
	}
	return m.vacancyWaitEnd()
}

// vacancyWaitEnd returns when all claims have expired, and a coordinator has had time to appoint a candidate.
func (m *Machine) vacancyWaitEnd() time.Duration {
	lease := &m.view.lease
	// A coordinator cannot appoint this candidate before it is eligible, so the wait starts no earlier than that.
	vacantSince := max(m.claims.Expiry, m.intent.eligibleSince)
	switch {
	case m.named() && lease.Appointment() && !m.claims.ClaimInherited():
		// By then, no other process has a valid claim, whichever client wrote the appointment.
		return m.claims.AppointeeNotBefore
	case m.config.TakeTurns && !lease.Exists:
		// The candidate first creates an empty Lease. The wait for the leader of a deleted Lease starts only then.
		return vacantSince + m.headStart()
	case m.config.TakeTurns:
		return max(vacantSince+m.headStart(), m.claims.NotBefore(), m.registrationDeadline())
	case m.named():
		// kube-apiserver's coordinator never appoints a candidate that the Lease already names, and pings it forever. So wait only until a
		// coordinator that prefers another candidate has had time to appoint that candidate.
		return max(m.claims.Expiry+protocol.MinTakeUp, m.claims.NotBefore())
	}
	return max(vacantSince+m.config.FallbackAfter, m.claims.NotBefore())
}

// registrationDeadline returns until when the candidate waits for its LeaseCandidate, which it needs for a rank. It returns 0 if the
// LeaseCandidate stands, or if the API server serves none.
func (m *Machine) registrationDeadline() time.Duration {
	if object := &m.registration.object; object.stands() || object.Unserved {
		return 0
	}
	return m.intent.eligibleSince + peersTimeout
}

// headStart returns how long the candidate leaves a vacant lease to a coordinator.
func (m *Machine) headStart() time.Duration {
	lease := &m.view.lease
	if lease.SelfClaimed || m.registration.object.Unserved && !lease.Coordinated {
		return shortHeadStart
	}
	return coordinatorHeadStart
}

// tryToClaim returns a standby's next request towards taking a vacant lease, or nil while the standby waits for its turn.
func (m *Machine) tryToClaim(at Instant) Effect {
	now := at.Mono
	lease := &m.view.lease
	m.read.recordOutageIfOverdue(m.config.RetryPeriod, now)
	if m.named() {
		return m.writeLease(SelfClaim, m.selfClaimedLease(at), at)
	}
	if m.config.TakeTurns && !lease.Exists {
		// Once an empty Lease exists, taking it is a compare-and-swap, and a coordinator can still appoint a candidate.
		return m.writeLease(CreateEmpty, protocol.Lease{Exists: true, Duration: m.config.LeaseDuration, Transitions: m.history.transitions}, at)
	}

	if m.turn.state == noTurn {
		m.turn = m.newTurn(now)
		if m.listsPeers() {
			return ReadPeers{m.turn.version}
		}
	}
	listDue := m.turn.listAt != 0 && now >= m.turn.listAt
	switch {
	case now < m.turn.at && listDue:
		m.turn.listAt = 0
		return ReadPeers{m.turn.version}
	case now < m.turn.at:
		return nil
	case m.turn.awaitsRank() && m.view.seenAt < m.turn.at:
		// If the list of peers failed because of an outage, this read fails too, and the turn restarts after the outage.
		return m.readLease(now)
	case !lease.Exists && m.view.seenAt < m.claimAt():
		// A create request has no resourceVersion to compare, so confirm just before it that the Lease is still missing.
		return m.readLease(now)
	}
	return m.writeLease(SelfClaim, m.selfClaimedLease(at), at)
}

// newTurn schedules the candidate last, until a list of its peers gives its rank. It returns the zero turn if there is no need to wait.
func (m *Machine) newTurn(now time.Duration) turn {
	lastTurn := turn{state: unranked, version: m.view.lease.Version, at: now + m.outageDelay(maxOutageSteps)}
	if m.read.contact.state == recovering {
		lastTurn.state = unrankedAfterOutage
	}
	switch {
	case m.listsPeers():
		lastTurn.at += peersTimeout
		return lastTurn
	case !m.config.TakeTurns && m.read.contact.state != connected:
		lastTurn.at = min(lastTurn.at, now+m.config.FallbackAfter)
		return lastTurn
	}
	return turn{}
}

// listsPeers reports whether the candidate lists its peers to compute its rank before it takes the lease.
func (m *Machine) listsPeers() bool {
	object := &m.registration.object
	// A kube-apiserver that has just started may wrongly report that it serves no LeaseCandidates.
	served := !object.Unserved || m.read.contact.state != connected
	expectsRegistration := m.registration.ownership != neverRenewed && served
	return m.config.TakeTurns && (object.stands() || expectsRegistration)
}

// outageDelay returns how long to wait after an outage for the given number of better ranks to reconnect.
func (m *Machine) outageDelay(betterRanks int) time.Duration {
	if m.read.contact.state != recovering {
		return 0
	}
	return time.Duration(min(betterRanks, maxOutageSteps)) * m.config.reconnectTime()
}

// PeersRead records the response to ReadPeers. peers is nil if the request failed. A list without this candidate counts as a failure.
func (m *Machine) PeersRead(request ReadPeers, peers []Peer, at Instant) []Effect {
	now := at.Mono
	selfIndex := slices.IndexFunc(peers, func(p Peer) bool { return p.Name == m.config.Identity })
	switch {
	case m.turn.state == noTurn, m.turn.state == ranked, m.turn.version != request.Version:
		// The list belongs to an earlier turn.
	case m.turn.awaitsRank() && selfIndex < 0:
		m.turn.listAt = now + rankStep
	case m.turn.awaitsRank():
		m.read.recordOutageIfOverdue(m.config.RetryPeriod, now)
		m.recordResponse(now)
		m.turn = m.rankedTurn(request.Version, peers, peers[selfIndex], at)
	case selfIndex >= 0 && betterActiveSince(m.view.lease.Renewed, peers, peers[selfIndex]):
		m.turn = turn{state: ranked, version: request.Version, at: m.turn.postponedAt}
	default:
		m.turn.scheduleRelist(m.config.RetryPeriod, now)
	}
	return m.advance(at)
}

// rankedTurn schedules the candidate's turn according to its rank among the peers.
func (m *Machine) rankedTurn(version uint64, peers []Peer, self Peer, at Instant) turn {
	rank := rankAmong(peers, self, m.history.lastHolder)
	outageDelay := m.outageDelay(rank.betterRanks)
	delay := rank.delay() + outageDelay
	t := turn{state: ranked, version: version, at: at.Mono + pingDelay(peers, at.Wall) + delay}
	// Most programs exit when they lose the lease in an outage, and the restarted process first watches the Lease for a lease duration.
	postponedClaimAt := m.read.contact.backAt + m.config.LeaseDuration + delay
	if outageDelay > 0 && postponedClaimAt > t.at {
		t.state = awaitingBetterPeer
		t.postponedAt = postponedClaimAt
		t.scheduleRelist(m.config.RetryPeriod, at.Mono)
	}
	return t
}

// scheduleRelist schedules the next list of peers after pause, but no later than just before the candidate takes the lease.
func (t *turn) scheduleRelist(pause, now time.Duration) {
	if lastListAt := t.at - rankStep; now < lastListAt {
		t.listAt = min(now+pause, lastListAt)
	}
}
