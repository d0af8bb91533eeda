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

// onLease returns the next read or write of the lease, if one is due.
func (m *Machine) onLease(at Instant) Effect {
	now := at.Mono
	if m.claiming() && now >= m.checkAt() {
		return m.read(now)
	}
	if m.flight.open || now < m.retryAt {
		return nil
	}
	if m.mustRead {
		return m.read(now)
	}
	switch {
	case !m.known:
		return nil
	case m.working:
		// After EndProcess, the lease must become free for others.
		if !m.ended && m.keeps(now) && (now >= m.renewAt() || m.conflicts > 0) {
			if !m.mine {
				m.rightedAt = now
			}
			return m.write(Renew, m.kept(at), at)
		}
	case m.holds() && m.doubtful && now < m.doubtUntil:
		if now >= m.renewAt() {
			return m.write(Renew, m.renewed(at), at)
		}
	case m.holds() && m.leaving():
		return m.handOver(at)
	case m.holds():
		next, continued := m.renewed(at), m.term.Token != "" && m.lease.Token == m.term.Token && !m.doubtful
		if m.lease.Acquired == 0 || !continued && (!m.lease.Appointment() || m.lease.TokenNumber() < m.token) {
			// A term that nobody has numbered. The in-tree coordinator writes no acquireTime, and leaves the token and
			// transitions of the previous term. A write of ours that seemed lost may be older than our last term. And
			// if the lease was created in doubt, somebody else may have had the same token.
			next.Acquired, next.Token = m.lease.Renewed, m.lease.NextToken()
			if m.doubtful {
				next.Transitions = protocol.NextTransitions(m.transitions)
			}
		}
		if !continued {
			next.Transitions = max(next.Transitions, m.transitions)
		}
		if next.Token == "" {
			next.Token = m.lease.NextToken()
		}
		return m.write(TakeUp, next, at)
	case m.mayClaim() && now >= m.claimAt():
		if waits, e := m.awaitTurn(at); waits {
			return e
		}
		if !m.lease.Exists && m.seenAt < m.claimAt() {
			// A creation is no compare-and-swap on what was seen; at least it was seen just before.
			return m.read(now)
		}
		next := m.lease.Appoint(m.config.Identity, m.fresh(at.Wall), m.config.LeaseDuration, m.transitions)
		if m.lease.Holder == m.config.Identity && m.lastHolder != m.config.Identity {
			// The lease names this process, but the term before was another's.
			next.Transitions = protocol.NextTransitions(next.Transitions)
		}
		// Equal stamps would make it an appointment, for a twin to take up.
		next.Renewed = m.fresh(next.Acquired + 1)
		return m.write(SelfClaim, next, at)
	case !m.working && now >= m.pollAt():
		return m.read(now)
	}
	return nil
}

func (m *Machine) read(now time.Duration) Effect {
	if m.reading || now < m.readAt {
		return nil
	}
	m.reading, m.asked, m.floor = true, now, 0
	if m.known {
		m.floor = m.lease.Version
	}
	return ReadLease{}
}

// claiming reports whether a write is under way that makes a claim on an existing lease.
func (m *Machine) claiming() bool {
	return m.flight.open && m.flight.base.Exists && m.flight.next.Holder == m.config.Identity
}

// checkAt is when to check whether such a write has been carried out, since it takes long. If it has not, the server is
// only slow, and the claim has not begun yet.
func (m *Machine) checkAt() time.Duration {
	return max(m.flight.sent, m.asked) + m.config.RetryPeriod/4
}

// keeps reports whether this process, which is working, should renew its claim or correct what the lease says about it.
func (m *Machine) keeps(now time.Duration) bool {
	return m.holds() || (m.misstated || !m.lease.Exists) && m.claimRuns(now)
}

// renewAt is when to write the lease next. A correction must come before anybody who takes the lease for vacant can
// take it. Its rate is limited, since somebody may empty the lease again and again.
func (m *Machine) renewAt() time.Duration {
	if m.working && !m.mine {
		return m.rightedAt + m.config.RetryPeriod/4
	}
	return m.wroteAt + m.config.RetryPeriod
}

// kept returns the lease with a fresh claim for the current term, whatever it says now.
func (m *Machine) kept(at Instant) protocol.Lease {
	next := m.renewed(at)
	if !m.mine {
		next.Holder, next.Preferred, next.Coordinated = m.config.Identity, "", m.coordinated
	} else if m.lease.TokenNumber() > protocol.Number(m.term.Token) {
		// This process was appointed again while the work of its last term is ending. The numbers of that term no longer count.
		return next
	}
	// The lease may have lost them, or have somebody else's.
	next.Acquired, next.Token, next.Transitions = m.acquired, m.term.Token, m.term.Transitions
	return next
}

// pollAt is when a candidate that follows reads the lease. The watch may be broken if it has shown nothing for so long:
// a holder would have renewed by then.
func (m *Machine) pollAt() time.Duration {
	return m.seenAt + max(m.lease.Claim()*2/3, m.config.RetryPeriod)
}

// renewed returns the lease with a fresh claim. Two renewals never carry the same stamp, whatever the wall clock does.
func (m *Machine) renewed(at Instant) protocol.Lease {
	next := m.lease
	next.Exists, next.Renewed, next.Duration = true, m.fresh(at.Wall), m.config.LeaseDuration
	return next
}

func (m *Machine) fresh(wall protocol.Stamp) protocol.Stamp {
	used := func(o ownStamp) bool { return o.at == wall }
	for wall == 0 || wall == m.lease.Renewed || wall == m.lease.Acquired || wall == m.acquired || slices.ContainsFunc(m.stamps[:], used) {
		wall++
	}
	return wall
}

// handOver gives the lease away, now that the work has stopped.
func (m *Machine) handOver(at Instant) Effect {
	if m.endOfTerm() {
		takeUp := protocol.TakeUp(m.config.LeaseDuration)
		return m.write(Transfer, m.lease.Appoint(m.lease.Preferred, m.fresh(at.Wall), takeUp, m.transitions), at)
	}
	if m.awaitsSuccessor(at.Mono) || !m.withdrawn() {
		return nil
	}
	return m.write(Release, m.lease.Release(m.fresh(at.Wall)), at)
}

// awaitsSuccessor reports whether a coordinator is likely to name a successor soon.
func (m *Machine) awaitsSuccessor(now time.Duration) bool {
	return m.expectsCoordinator() && m.claimed && now < m.idleSince+m.config.HandOffWait
}

func (m *Machine) expectsCoordinator() bool { return m.coordinated && !m.lease.SelfClaimed }

// mayClaim reports whether the candidate would take the lease by itself if it were vacant for long enough.
func (m *Machine) mayClaim() bool {
	if m.working || m.resigning() || m.holds() || m.registration.Ineligible && m.registration.IneligibleFor == 0 {
		return false
	}
	return m.named() || m.config.FallbackAfter >= 0 && !m.lease.Paused
}

// named reports whether the lease names this candidate, although another process renewed it: most likely a former one
// of the same name.
func (m *Machine) named() bool { return m.lease.Exists && m.lease.Holder == m.config.Identity }

// claimAt is when the candidate takes the lease by itself.
func (m *Machine) claimAt() time.Duration {
	at := m.vacantFor()
	if m.registration.Ineligible {
		return max(at, m.ineligibleUntil)
	}
	return at
}

// vacantFor is when the lease has been vacant for long enough for that.
func (m *Machine) vacantFor() time.Duration {
	switch {
	case m.named() && m.lease.Appointment() && !m.inherited():
		// Whoever wrote it, no claim of another process is running by then.
		return m.othersUntil
	case m.config.TakeTurns:
		return m.turnAt()
	case m.named():
		// The in-tree coordinator does not appoint a candidate that the lease already names, and pings it for ever. A
		// coordinator that prefers another one has had time to appoint it.
		return max(m.claimEnd+protocol.MinTakeUp, m.notBefore())
	}
	// A coordinator appoints nobody while nobody stands.
	return max(max(m.claimEnd, m.stoodAt)+m.config.FallbackAfter, m.notBefore())
}

func (m *Machine) write(why Write, next protocol.Lease, at Instant) Effect {
	if next.Holder == m.config.Identity {
		next.HolderPod = m.config.Pod.Of(next.Holder)
		if m.stamps[m.nextStamp].at == m.lease.Renewed {
			// However often writing fails, the last renewal stays this process' own.
			m.nextStamp = (m.nextStamp + 1) % ownStamps
		}
		m.stamps[m.nextStamp] = ownStamp{next.Renewed, next.Token, at.Mono, at.Mono, !m.lease.Exists}
		m.nextStamp = (m.nextStamp + 1) % ownStamps
	}
	m.flight.open, m.flight.why, m.flight.base, m.flight.next = true, why, m.lease, next
	m.flight.sent, m.flight.since = at.Mono, at.Mono
	return WriteLease{Why: why, Base: m.lease, Next: next}
}
