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
	"cmp"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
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
	// peersTimeout is how long a list of the other candidates is waited for, and repeated if it fails.
	peersTimeout = time.Second
)

// Peer is a candidate for the same lease that may lead, this one included.
type Peer struct {
	Name              string
	Priority          int32
	Drained           bool
	Strategy          coordinationv1.CoordinatedLeaseStrategy
	Binary, Emulation *version.Version
	Created, Pinged   protocol.Stamp
}

// turn is this candidate's place at one vacancy. The zero value is that it has none yet.
type turn struct {
	begun bool
	// version is that of the lease when the turn began.
	version uint64
	// at is when the candidate takes the lease. Until it is ranked, that is after all who know their rank.
	at     time.Duration
	ranked bool
	// listAt is when to repeat a list of peers that has failed; 0 if none is due.
	listAt time.Duration
	// afterOutage is set if the turn began while the candidate was recovering from an outage.
	afterOutage bool
}

// PeersRead records the response to ReadPeers; nil if it failed. Peers without this candidate count as a failure.
func (m *Machine) PeersRead(of ReadPeers, peers []Peer, at Instant) []Effect {
	t, now := &m.turn, at.Mono
	if !t.begun || t.ranked || t.version != of.Version {
		return m.advance(at)
	}
	self := slices.IndexFunc(peers, func(p Peer) bool { return p.Name == m.config.Identity })
	if self < 0 {
		t.listAt = now + rankStep
		return m.advance(at)
	}
	t.ranked, t.listAt = true, 0
	m.noteOverdueRead(now)
	m.answered(now)
	t.at = now + pingDelay(peers, at.Wall) + m.rankDelay(peers, peers[self])
	return m.advance(at)
}

// pingDelay returns how long to leave the lease to a coordinator that is pinging.
func pingDelay(peers []Peer, now protocol.Stamp) (delay time.Duration) {
	for _, p := range peers {
		if age := time.Duration(now-p.Pinged) * time.Microsecond; age > -grace && age < pingGrace {
			delay = max(delay, pingGrace-age)
		}
	}
	return delay
}

// rankDelay returns how long to leave the lease to better candidates. The last holder is one of them: it may have lost
// only its connection, or have restarted.
func (m *Machine) rankDelay(peers []Peer, self Peer) (delay time.Duration) {
	var better []Peer
	for _, p := range peers {
		sameRank := func(other Peer) bool { return comparePeers(other, p, self.Strategy) == 0 }
		switch order := comparePeers(p, self, self.Strategy); {
		case order == 0 && p.Created > self.Created && p.Name != m.lastHolder:
			delay = ageStep
		case order < 0 && !slices.ContainsFunc(better, sameRank):
			better = append(better, p)
		}
	}
	return delay + time.Duration(min(len(better), maxSteps))*rankStep + m.outageDelay(len(better))
}

// outageDelay returns how long to wait for that many better ranks to reconnect.
func (m *Machine) outageDelay(ranks int) time.Duration {
	if m.contact.state != recovering {
		return 0
	}
	return time.Duration(min(ranks, maxOutageSteps)) * m.config.reconnectTime()
}

// comparePeers is negative if a goes first. Only a coordinator knows other strategies, so they go by the version rule.
func comparePeers(a, b Peer, strategy coordinationv1.CoordinatedLeaseStrategy) int {
	first := func(a, b bool) int {
		switch {
		case a == b:
			return 0
		case a:
			return -1
		}
		return 1
	}
	older := func(a, b *version.Version) int { return first(a.LessThan(b), b.LessThan(a)) }
	priority, drain := cmp.Compare(b.Priority, a.Priority), first(!a.Drained, !b.Drained)
	if strategy == v1alpha1.NewestBinaryVersion {
		return cmp.Or(priority, drain, older(b.Binary, a.Binary))
	}
	return cmp.Or(priority, older(a.Emulation, b.Emulation), drain, older(a.Binary, b.Binary))
}

// grace returns a coordinator's head start.
func (m *Machine) grace() time.Duration {
	if m.lease.SelfClaimed || m.registration.Unserved && !m.lease.Coordinated {
		return shortGrace
	}
	return grace
}

// turnAt is when to take the first step towards a vacant lease.
func (m *Machine) turnAt() time.Duration {
	at := max(m.claimEnd, m.stoodAt) + m.grace()
	if !m.lease.Exists {
		// The wait for a leader whose Lease was deleted counts from the creation of an empty one.
		return at
	}
	return max(at, m.notBefore())
}

// awaitTurn reports whether the candidate has to wait before it takes a vacant lease, and what it does meanwhile.
func (m *Machine) awaitTurn(at Instant) (waits bool, e Effect) {
	t, now := &m.turn, at.Mono
	m.noteOverdueRead(now)
	switch {
	case m.named():
		return false, nil
	case m.config.TakeTurns && !m.lease.Exists:
		// Taking it is then a compare-and-swap, and a coordinator can still appoint somebody.
		return true, m.write(CreateEmpty, protocol.Lease{Exists: true, Duration: m.config.LeaseDuration, Transitions: m.transitions}, at)
	case !t.begun:
		return m.beginTurn(at)
	case now < t.at && t.listAt != 0 && now >= t.listAt:
		t.listAt = 0
		return true, ReadPeers{t.version}
	case now < t.at:
		return true, nil
	case !t.ranked && m.seenAt < t.at:
		// If the list has failed because the API server is away, this read fails too, and the turn begins anew afterwards.
		return true, m.read(now)
	}
	return false, nil
}

// beginTurn puts the candidate last, until a list of its peers shows its rank.
func (m *Machine) beginTurn(at Instant) (waits bool, e Effect) {
	now := at.Mono
	// A kube-apiserver that has just started may deny that it serves LeaseCandidates.
	hasPeers := m.registration.Exists || m.established && m.contact.state != connected
	last := turn{begun: true, version: m.lease.Version, at: now + m.outageDelay(maxOutageSteps), afterOutage: m.contact.state == recovering}
	switch {
	case m.config.TakeTurns && hasPeers:
		m.turn = last
		m.turn.at += peersTimeout
		return true, ReadPeers{last.version}
	case !m.config.TakeTurns && m.contact.state != connected:
		m.turn = last
		m.turn.at = min(last.at, now+m.config.FallbackAfter)
		return m.awaitTurn(at)
	}
	return false, nil
}

// takesForVacant reports whether a lease without a holder, of which no holder was ever seen, is taken to hide no claim. A
// restart could not be as fast as with plain election if the release of the last process were not believed.
func (m *Machine) takesForVacant(l *protocol.Lease) bool {
	return m.lastHolder == "" && l.Holder == "" && (m.config.SkipInitialWait || m.config.TakeTurns && !m.known && l.ReleasedByLibrary())
}
