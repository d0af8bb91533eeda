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

// Candidates take turns at a vacant lease unless they have a fixed Config.FallbackAfter. These durations only decide who
// gets it: every write still waits for the end of all claims.
const (
	// grace is a coordinator's head start, and shortGrace that of one which did not show up for the last election. In that time a
	// leader also corrects a release that somebody has forged, so it applies even where there can be no coordinator.
	grace, shortGrace = time.Second, 100 * time.Millisecond
	// pingGrace is how long a coordinator has after it has pinged: it waits 5 s for an answer.
	pingGrace = 6 * time.Second
	// rankStep is the head start of each better rank, up to maxSteps, and ageStep that of the youngest among equals, which a
	// rolling update replaces last.
	rankStep, ageStep = 250 * time.Millisecond, 50 * time.Millisecond
	maxSteps          = 8
	// maxOutageSteps is how many better ranks get time to reconnect after an outage. They may all be dead.
	maxOutageSteps = 2
	// peersTimeout is how long a candidate waits for its registration, and then for a list of the others, which it repeats if it fails.
	peersTimeout = time.Second
)

// turn is this candidate's place at one vacancy. It ends when a claim changes.
type turn struct {
	state turnState
	// version is that of the lease when the turn began.
	version uint64
	// at is when the candidate takes the lease.
	at time.Duration
	// postponedAt replaces it if a better candidate comes back after an outage.
	postponedAt time.Duration
	// listAt is when to repeat the list of peers; 0 if none is due.
	listAt time.Duration
}

type turnState uint8

const (
	noTurn turnState = iota
	// unranked: the candidate goes after all that know their rank. The turn begins anew when an outage ends.
	unranked
	// unrankedAfterOutage: the same, but it does not begin anew, or a slow API server would keep the lease vacant.
	unrankedAfterOutage
	// ranked: a list of the peers has shown the candidate's rank.
	ranked
	// awaitingBetter: the same after an outage, while the list is repeated to see whether a better candidate comes back.
	awaitingBetter
)

func (t *turn) awaitsRank() bool { return t.state == unranked || t.state == unrankedAfterOutage }

// mayClaim reports whether a follower would take the lease by itself if it were vacant for long enough.
func (m *Machine) mayClaim(now time.Duration) bool {
	switch {
	case m.role != following, !m.view.known():
		return false
	case m.resigning(now), m.registration.ineligibleForGood():
		return false
	case m.named():
		// Most likely it names a former process of the same name.
		return true
	}
	return m.config.FallbackAfter >= 0 && !m.view.lease.Paused
}

// claimAt is when a follower begins to contend for the lease.
func (m *Machine) claimAt() time.Duration {
	if m.registration.object.Ineligible {
		return max(m.vacantLongEnoughAt(), m.registration.ineligibleUntil)
	}
	return m.vacantLongEnoughAt()
}

// vacantLongEnoughAt is when no claim can be valid any more, and a coordinator has had its chance.
func (m *Machine) vacantLongEnoughAt() time.Duration {
	lease := &m.view.lease
	// A coordinator appoints nobody while nobody stands.
	vacantSince := max(m.claims.Expiry, m.intent.stoodAt)
	switch {
	case m.named() && lease.Appointment() && !m.claims.Inherited():
		// Whoever wrote it, no claim of another process is valid by then.
		return m.claims.AppointeeNotBefore
	case m.config.TakeTurns && !lease.Exists:
		// The wait for a leader whose Lease was deleted counts from the creation of an empty one.
		return vacantSince + m.coordinatorGrace()
	case m.config.TakeTurns:
		return max(vacantSince+m.coordinatorGrace(), m.claims.NotBefore(), m.registeredBy())
	case m.named():
		// The in-tree coordinator does not appoint a candidate that the lease already names, and pings it for ever. A
		// coordinator that prefers another one has had time to appoint it.
		return max(m.claims.Expiry+protocol.MinTakeUp, m.claims.NotBefore())
	}
	return max(vacantSince+m.config.FallbackAfter, m.claims.NotBefore())
}

// registeredBy is until when the candidate waits for its own LeaseCandidate, without which it has no rank; 0 if it expects none.
func (m *Machine) registeredBy() time.Duration {
	if object := &m.registration.object; object.Exists || object.Unserved {
		return 0
	}
	return m.intent.stoodAt + peersTimeout
}

// coordinatorGrace returns a coordinator's head start.
func (m *Machine) coordinatorGrace() time.Duration {
	lease := &m.view.lease
	if lease.SelfClaimed || m.registration.object.Unserved && !lease.Coordinated {
		return shortGrace
	}
	return grace
}

// contend returns a follower's next request towards taking a vacant lease; nil while it waits for its turn.
func (m *Machine) contend(at Instant) Effect {
	now := at.Mono
	lease := &m.view.lease
	m.read.noteIfOverdue(m.config.RetryPeriod, now)
	if m.named() {
		return m.writeLease(SelfClaim, m.selfClaimed(at), at)
	}
	if m.config.TakeTurns && !lease.Exists {
		// Taking it is then a compare-and-swap, and a coordinator can still appoint a candidate.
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
		// If the list has failed because the API server is away, this read fails too, and the turn begins anew afterwards.
		return m.readLease(now)
	case !lease.Exists && m.view.seenAt < m.claimAt():
		// A creation is no compare-and-swap on what was seen; at least it was seen just before.
		return m.readLease(now)
	}
	return m.writeLease(SelfClaim, m.selfClaimed(at), at)
}

// newTurn puts the candidate last, until a list of its peers shows its rank. It needs no turn if it has nobody to wait for.
func (m *Machine) newTurn(now time.Duration) turn {
	last := turn{state: unranked, version: m.view.lease.Version, at: now + m.outageDelay(maxOutageSteps)}
	if m.read.contact.state == recovering {
		last.state = unrankedAfterOutage
	}
	switch {
	case m.listsPeers():
		last.at += peersTimeout
		return last
	case !m.config.TakeTurns && m.read.contact.state != connected:
		last.at = min(last.at, now+m.config.FallbackAfter)
		return last
	}
	return turn{}
}

// listsPeers reports whether the candidate finds out its rank before it takes the lease.
func (m *Machine) listsPeers() bool {
	object := &m.registration.object
	// A kube-apiserver that has just started may deny that it serves LeaseCandidates.
	served := !object.Unserved || m.read.contact.state != connected
	expectsRegistration := m.registration.ownership != neverRenewed && served
	return m.config.TakeTurns && (object.Exists || expectsRegistration)
}

// outageDelay returns how long to wait for that many better ranks to reconnect.
func (m *Machine) outageDelay(ranks int) time.Duration {
	if m.read.contact.state != recovering {
		return 0
	}
	return time.Duration(min(ranks, maxOutageSteps)) * m.config.reconnectTime()
}

// PeersRead records the response to ReadPeers; nil if it failed. Peers without this candidate count as a failure.
func (m *Machine) PeersRead(of ReadPeers, peers []Peer, at Instant) []Effect {
	now := at.Mono
	self := slices.IndexFunc(peers, func(p Peer) bool { return p.Name == m.config.Identity })
	switch {
	case m.turn.state == noTurn, m.turn.state == ranked, m.turn.version != of.Version:
		// The list belongs to an earlier turn.
	case m.turn.awaitsRank() && self < 0:
		m.turn.listAt = now + rankStep
	case m.turn.awaitsRank():
		m.read.noteIfOverdue(m.config.RetryPeriod, now)
		m.noteAnswer(now)
		m.turn = m.rankedTurn(of.Version, peers, peers[self], at)
	case self >= 0 && betterActiveSince(m.view.lease.Renewed, peers, peers[self]):
		m.turn = turn{state: ranked, version: of.Version, at: m.turn.postponedAt}
	default:
		m.turn.listAgain(m.config.RetryPeriod, now)
	}
	return m.advance(at)
}

// rankedTurn returns the turn that the candidate's rank gives it.
func (m *Machine) rankedTurn(version uint64, peers []Peer, self Peer, at Instant) turn {
	rank := rankAmong(peers, self, m.history.lastHolder)
	outageDelay := m.outageDelay(rank.better)
	delay := rank.delay() + outageDelay
	t := turn{state: ranked, version: version, at: at.Mono + pingDelay(peers, at.Wall) + delay}
	// Most programs exit when an outage costs them the lease, and a new process first watches the Lease for a lease duration.
	postponedAt := m.read.contact.backAt + m.config.LeaseDuration + delay
	if outageDelay > 0 && postponedAt > t.at {
		t.state = awaitingBetter
		t.postponedAt = postponedAt
		t.listAgain(m.config.RetryPeriod, at.Mono)
	}
	return t
}

// listAgain repeats the list after that pause, and for the last time just before the turn.
func (t *turn) listAgain(pause, now time.Duration) {
	if last := t.at - rankStep; now < last {
		t.listAt = min(now+pause, last)
	}
}
