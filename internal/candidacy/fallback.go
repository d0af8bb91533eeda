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
	// peersTimeout is how long the other candidates are waited for.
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

// turn is this candidate's place at one vacancy.
type turn struct {
	// of is the version of the vacant lease, and at when the candidate takes it.
	of uint64
	at time.Duration
}

// PeersRead records the response to ReadPeers; nil if it failed.
func (m *Machine) PeersRead(of ReadPeers, peers []Peer, at Instant) []Effect {
	if m.turn.of == of.Version {
		m.turn.at = at.Mono + m.delay(peers, at.Wall)
	}
	return m.advance(at)
}

// delay returns how long to leave the lease to a coordinator that is pinging, and then to better candidates.
func (m *Machine) delay(peers []Peer, now protocol.Stamp) (delay time.Duration) {
	i := slices.IndexFunc(peers, func(p Peer) bool { return p.Name == m.config.Identity })
	if i < 0 {
		return 0
	}
	self, younger := peers[i], time.Duration(0)
	var better []Peer
	for _, p := range peers {
		if age := time.Duration(now-p.Pinged) * time.Microsecond; age > -grace && age < pingGrace {
			delay = max(delay, pingGrace-age)
		}
		switch order := comparePeers(p, self, self.Strategy); {
		case p.Name == m.lastHolder:
		case order == 0 && p.Created > self.Created:
			younger = ageStep
		case order < 0 && !slices.ContainsFunc(better, func(b Peer) bool { return comparePeers(b, p, self.Strategy) == 0 }):
			better = append(better, p)
		}
	}
	return delay + time.Duration(min(len(better), maxSteps))*rankStep + younger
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

// turnAt is when to take the next step towards a vacant lease.
func (m *Machine) turnAt() time.Duration {
	if !m.lease.Exists {
		// The wait for a leader whose Lease was deleted counts from the creation of an empty one.
		return max(m.claimEnd, m.stoodAt) + m.grace()
	}
	at := max(max(m.claimEnd, m.stoodAt)+m.grace(), m.notBefore())
	if m.turn.of == m.lease.Version {
		return max(at, m.turn.at)
	}
	return at
}

// prepareTurn returns what has to happen before the candidate takes a vacant lease; nil if nothing.
func (m *Machine) prepareTurn(at Instant) Effect {
	switch {
	case !m.config.TakeTurns:
		return nil
	case !m.lease.Exists:
		// Taking it is then a compare-and-swap, and a coordinator can still appoint somebody.
		return m.write(CreateEmpty, protocol.Lease{Exists: true, Duration: m.config.LeaseDuration, Transitions: m.transitions}, at)
	case m.turn.of != m.lease.Version && m.registration.Exists && !m.named():
		m.turn = turn{m.lease.Version, at.Mono + peersTimeout}
		return ReadPeers{m.lease.Version}
	}
	return nil
}

// takesForVacant reports whether a lease without a holder, of which no holder was ever seen, is taken to hide no claim. A
// restart could not be as fast as with plain election if the release of the last process were not believed.
func (m *Machine) takesForVacant(l *protocol.Lease) bool {
	return m.lastHolder == "" && l.Holder == "" && (m.config.SkipInitialWait || m.config.TakeTurns && !m.known && l.ReleasedByLibrary())
}
