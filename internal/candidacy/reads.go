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

// reader is the state of the reads of the lease, of which at most one is in flight.
type reader struct {
	inFlight bool
	// required is set if the lease has to be read before the next write, since the last write did not show what it is now.
	required bool
	// The last read was sent at sentAt, when the lease was known to have at least that version. The first is the list that begins the watch.
	sentAt     time.Duration
	minVersion uint64
	// retryAt is the earliest time for the next read.
	retryAt time.Duration
	contact contact
}

// noteIfOverdue counts a read that has been in flight for longer than the limit as an outage.
func (r *reader) noteIfOverdue(limit, now time.Duration) {
	if r.inFlight && now > r.sentAt+limit {
		r.contact = contact{state: cutOff}
	}
}

// contact is how well this process has reached the API server lately. An outage cuts off the other candidates too, and
// they come back at different moments. Without a head start for the better ones, the first one back would lead.
type contact struct {
	state contactState
	// backAt is when the API server answered again, while recovering.
	backAt time.Duration
}

type contactState uint8

const (
	connected contactState = iota
	// cutOff: a read has failed or is overdue.
	cutOff
	// recovering: the API server answers again, but the lease has not changed since the others can see it too.
	recovering
)

// leaseChanged ends the recovery if the other candidates have seen this change at the same moment.
func (c *contact) leaseChanged(reconnectTime, now time.Duration) {
	if c.state == recovering && now >= c.backAt+reconnectTime {
		*c = contact{}
	}
}

// noteIfStartedInOutage counts a late first sighting of the lease as the end of an outage. Until then, only the watch has tried to read.
func (m *Machine) noteIfStartedInOutage(now time.Duration) {
	if m.config.TakeTurns && now > m.read.sentAt+m.config.RetryPeriod {
		m.read.contact = contact{state: cutOff}
	}
}

// noteAnswer records that the API server has answered a read, or has shown a new version of the lease.
func (m *Machine) noteAnswer(now time.Duration) {
	if m.read.contact.state != cutOff {
		return
	}
	m.read.contact = contact{state: recovering, backAt: now}
	if m.turn.state == unranked {
		m.turn = turn{}
	}
}

// readLease reads the lease, unless a read is in flight or has just failed.
func (m *Machine) readLease(now time.Duration) Effect {
	if m.read.inFlight || now < m.read.retryAt {
		return nil
	}
	m.read.inFlight, m.read.sentAt, m.read.minVersion = true, now, m.view.lease.Version
	return ReadLease{}
}

// readIfUnsure reads the lease, in any role, to find out what has become of a write.
func (m *Machine) readIfUnsure(now time.Duration) Effect {
	writeIsSlow := m.write.claimsFor(m.config.Identity) && now >= m.checkWriteAt()
	blocksNextWrite := m.read.required && m.write.ready(now)
	if writeIsSlow || blocksNextWrite {
		return m.readLease(now)
	}
	return nil
}

// checkWriteAt is when to check whether a slow write of a claim has been carried out. If it has not, the server is only slow,
// and the claim has not started yet.
func (m *Machine) checkWriteAt() time.Duration {
	return max(m.write.sentAt, m.read.sentAt) + m.config.shortRetry()
}

// LeaseRead records the response to ReadLease, or that there was none (failed).
func (m *Machine) LeaseRead(l protocol.Lease, failed bool, at Instant) []Effect {
	now := at.Mono
	m.read.noteIfOverdue(m.config.RetryPeriod, now)
	m.read.inFlight = false
	if failed {
		m.readFailed(now)
		return m.advance(at)
	}

	var out effects
	m.read.required = false
	m.noteAnswer(now)
	if l.Version < m.read.minVersion {
		m.beginAnew(now)
		out.add(BeginAnew{})
	}
	if m.write.pendingOn(&l) {
		// No observer can count the claim from before this read was sent.
		m.write.claimStart = max(m.write.claimStart, m.read.sentAt)
		m.claim.stamps.postpone(m.write.request.Next.Renewed, m.write.claimStart)
	}
	m.see(l, now)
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
