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

// reader tracks the reads of the Lease. At most one read is in flight.
type reader struct {
	inFlight bool
	// required is true if the Lease must be read before the next write, because the last write failed or conflicted.
	required bool
	// sentAt is when the last read was sent, and minVersion is the Lease's resourceVersion that was known then. The list that starts the
	// watch counts as the first read.
	sentAt     time.Duration
	minVersion uint64
	// retryAt is the earliest time for the next read.
	retryAt time.Duration
	contact contact
}

// recordOutageIfOverdue records an outage if a read has been in flight for longer than limit.
func (r *reader) recordOutageIfOverdue(limit, now time.Duration) {
	if r.inFlight && now > r.sentAt+limit {
		r.contact = contact{state: cutOff}
	}
}

// contact tracks whether this process can reach the API server. After an outage, the candidates reconnect at different times. Better
// candidates then get a longer head start, or else the first candidate to reconnect would lead.
type contact struct {
	state contactState
	// backAt is when the API server first answered after the outage. It is set only in the state recovering.
	backAt time.Duration
}

type contactState uint8

const (
	connected contactState = iota
	// cutOff means that a read has failed or is overdue.
	cutOff
	// recovering means that the API server answers again, but the Lease has not changed since all candidates had time to reconnect.
	recovering
)

// leaseChanged ends the recovery if all candidates have had time to reconnect, and so observe this change at the same moment.
func (c *contact) leaseChanged(reconnectTime, now time.Duration) {
	if c.state == recovering && now >= c.backAt+reconnectTime {
		*c = contact{}
	}
}

// recordOutageAtStart records an outage if the first observation of the Lease is late. Before that observation, only the watch reads the
// Lease, and the machine does not learn of its failures.
func (m *Machine) recordOutageAtStart(now time.Duration) {
	if m.config.TakeTurns && now > m.read.sentAt+m.config.RetryPeriod {
		m.read.contact = contact{state: cutOff}
	}
}

// recordResponse ends an outage, because the API server has answered a read or sent a new version of the Lease.
func (m *Machine) recordResponse(now time.Duration) {
	if m.read.contact.state != cutOff {
		return
	}
	m.read.contact = contact{state: recovering, backAt: now}
	if m.turn.state == unranked {
		m.turn = turn{}
	}
}

// readLease returns a ReadLease effect, or nil if a read is in flight or has just failed.
func (m *Machine) readLease(now time.Duration) Effect {
	if m.read.inFlight || now < m.read.retryAt {
		return nil
	}
	m.read.inFlight = true
	m.read.sentAt = now
	m.read.minVersion = m.view.lease.Version
	return ReadLease{}
}

// readIfUnsure reads the Lease, in any role, if the outcome of a write is unknown.
func (m *Machine) readIfUnsure(now time.Duration) Effect {
	writeIsSlow := m.write.claimsFor(m.config.Identity) && now >= m.checkWriteAt()
	blocksNextWrite := m.read.required && m.write.ready(now)
	if writeIsSlow || blocksNextWrite {
		return m.readLease(now)
	}
	return nil
}

// checkWriteAt returns when to read the Lease to check whether a slow write of a claim has been applied. If the write has not been applied,
// the API server is merely slow, and the claim has not started yet.
func (m *Machine) checkWriteAt() time.Duration {
	return max(m.write.sentAt, m.read.sentAt) + m.config.shortRetry()
}

// LeaseRead records the response to ReadLease. failed is true if the request failed.
func (m *Machine) LeaseRead(lease protocol.Lease, failed bool, at Instant) []Effect {
	now := at.Mono
	m.read.recordOutageIfOverdue(m.config.RetryPeriod, now)
	m.read.inFlight = false
	if failed {
		m.readFailed(now)
		return m.advance(at)
	}

	var out effects
	m.read.required = false
	m.recordResponse(now)
	if lease.Version < m.read.minVersion {
		m.beginAnew(now)
		out.add(BeginAnew{})
	}
	if m.write.pendingOn(&lease) {
		// The write had not been applied when this read was sent, so no other candidate can time the claim from an earlier moment.
		m.write.claimStart = max(m.write.claimStart, m.read.sentAt)
		m.claim.stamps.postponeClaimStart(m.write.request.Next.Renewed, m.write.claimStart)
	}
	m.see(lease, now)
	m.view.seenAt = now
	return append(out, m.advance(at)...)
}

func (m *Machine) readFailed(now time.Duration) {
	pause := m.config.RetryPeriod
	if m.role.works() || m.Holds() {
		pause = m.config.shortRetry()
	}
	m.read.retryAt = now + pause
	m.read.contact = contact{state: cutOff}
	m.failures++
}
