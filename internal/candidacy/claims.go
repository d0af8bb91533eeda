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

// ownStamps is how many of its last renewals a candidate remembers, to distinguish them from those of another process
// with the same identity.
const ownStamps = 8

// ownStamp is a renewTime that this process wrote, or tried to.
type ownStamp struct {
	at protocol.Stamp
	// token is the fencing token that was written with it, since clocks may agree to the microsecond.
	token string
	// sent is when it was sent, and since when its claim begins, if it was carried out.
	sent, since time.Duration
	// created is set if the lease was created with it. A creation is a compare-and-swap on absence only: if it is
	// carried out late, others may have led in between, and their lease may have been deleted, too.
	created bool
}

// see records the lease as it is, unless something newer is known. Anybody who may write Leases may have written it. It
// is believed only if a coordinator, its holder or this process wrote it: a claim ends only when its holder releases it
// or it runs out.
func (m *Machine) see(l protocol.Lease, now time.Duration) { m.seeAfter(0, l, now) }

// seeAfter is see for a lease that is known to follow the previous version directly; 0 if that is not known.
func (m *Machine) seeAfter(previous uint64, l protocol.Lease, now time.Duration) {
	// At the same version, an object existed before it was gone.
	if m.known && (l.Version < m.lease.Version || l.Version == m.lease.Version && (l.Exists || !m.lease.Exists)) {
		return
	}
	m.answered(now)
	m.contact.leaseChanged(now)
	if m.gave {
		m.disclaim()
	}
	m.mine, m.misstated = m.entitled(&l, now), m.misstates(&l, now)
	m.observe(&l, m.known && m.lease.Exists && l.Exists && previous == m.lease.Version, now)
	m.count(&l)
	m.lease, m.known, m.mustRead, m.seenAt = l, true, false, now
	if m.lost() {
		m.disclaim()
	}
	if l.Exists {
		m.coordinated = l.Coordinated || m.coordinated && (m.misstated || l.Holder == m.config.Identity)
	}
	for _, o := range m.stamps {
		if m.working && m.mine && o.at == l.Renewed && l.Token == m.term.Token && l.Acquired == m.acquired {
			// A write whose response is late or was lost.
			m.claimed, m.renewedAt, m.wroteAt = true, max(m.renewedAt, o.since), max(m.wroteAt, o.sent)
		}
	}
	m.doubtful = m.doubtful && m.holds() && !l.Appointment()
	if !m.flight.open || m.flight.next.Renewed != l.Renewed {
		m.settleCreated(now)
	}
}

// observe records until when others may work. consecutive is set if no write before l can have been missed.
func (m *Machine) observe(l *protocol.Lease, consecutive bool, now time.Duration) {
	event, formerEnd := m.claims.Classify(*l, clock(now)), m.notBefore()
	if !m.known {
		if m.claimEnd = max(m.claimEnd, now); l.Holder != "" && !m.claims.Held.Exists {
			event = protocol.Found
		}
	}
	m.claims.Record(event, *l, clock(now))
	// A candidate also reads past its watch, so a write that shows no claim may hide one. So may a Lease that is still missing,
	// if the read was overdue.
	changed := !m.known || l.Exists || m.lease.Exists || now > m.pollAt()+m.config.RenewDeadline
	mayHideClaim := event == protocol.Unexplained || event == protocol.Unchanged && changed && !m.takesForVacant(l)
	mayHideClaim = mayHideClaim && !consecutive
	if mayHideClaim {
		m.claims.Gap(clock(now))
	}
	if mayHideClaim || event != protocol.Unchanged {
		m.turn = turn{}
	}
	switch {
	case event == protocol.Released:
		m.claimEnd = now
	case event == protocol.Unchanged || l.Holder == "":
		m.claimEnd = min(m.claimEnd, m.claims.Claim.End().Sub(clock(0)))
	case event == protocol.Unexplained && !l.Appointment():
		m.claimEnd = min(max(m.claimEnd, now+max(l.Claim(), m.config.LeaseDuration)), m.claims.Claim.End().Sub(clock(0)))
	case event == protocol.Found || !l.Appointment():
		m.claimEnd = min(now+max(l.Claim(), m.config.LeaseDuration), m.claims.Claim.End().Sub(clock(0)))
	default:
		m.claimEnd = min(now+l.Claim(), m.claims.Claim.End().Sub(clock(0)))
	}
	switch {
	case event != protocol.Acquired || !l.InTree():
		m.othersUntil = m.notBefore()
	case l.Holder != m.lease.Holder:
		m.othersUntil = formerEnd
	}
}

// clock returns a monotonic reading as the tracker takes it.
func clock(now time.Duration) time.Time { return time.Time{}.Add(now) }

// notBefore is when no claim can be running any more.
func (m *Machine) notBefore() time.Duration { return m.claims.NotBefore().Sub(clock(0)) }

// inherited reports whether the claim was there when the lease was first seen.
func (m *Machine) inherited() bool { return m.claims.Basis == protocol.Found }

// count records the numbers that must grow from term to term, whatever happens to the object.
func (m *Machine) count(l *protocol.Lease) {
	if !l.Exists {
		return
	}
	if l.Holder != "" && l.Holder != m.lastHolder && (l.Acquired == 0 || l.Acquired != m.lease.Acquired) {
		// The in-tree coordinator does not count, and one of ours that restarted while there was no lease begins at 1.
		if m.lastHolder != "" {
			m.transitions = protocol.NextTransitions(m.transitions)
		}
		m.lastHolder = l.Holder
	}
	m.transitions = max(m.transitions, l.Transitions)
	m.token = max(m.token, l.TokenNumber())
	m.newest = max(m.newest, l.Renewed)
}

// entitled reports whether the lease names this process because a coordinator, the previous holder or this process
// wrote it. If somebody else did, or if an earlier lease has come back, another process may be working.
func (m *Machine) entitled(l *protocol.Lease, now time.Duration) bool {
	before := &m.lease
	again := before.Exists && before.Holder == l.Holder
	switch {
	case !l.Exists || l.Holder != m.config.Identity:
		return false
	case m.own(l, now):
		return true
	case !l.Appointment():
		return false
	case !m.known:
		// A process registers only after it has seen the lease. If it has not registered, another one was meant.
		return m.registered
	case again && l.Renewed == before.Renewed:
		return m.mine && now < m.claimEnd && (m.conflicts == 0 || !putBack(l, before))
	case l.InTree():
		// The in-tree coordinator relies on the clocks of others. A claim that this process has seen begin is waited
		// out.
		overrun := m.claims.NotBefore().Sub(m.claims.Claim.End())
		return l.Renewed > m.newest && (m.mine || now >= m.othersUntil || !again && (m.inherited() || now >= m.claimEnd+overrun))
	case l.Taken && l.Duration >= m.config.LeaseDuration:
		// A plain elector of the same name has acquired it, and has kept the token of an appointment. A coordinator that
		// notes no change differs by its take-up limit.
		return false
	case again && (m.mine || m.inherited()) && before.Appointment() && l.Token == before.Token:
		// Appointed again, since it has not taken up.
		return l.Renewed > before.Renewed
	case before.Exists:
		// The token is the version that the appointment was based on. An earlier appointment was based on an earlier
		// one.
		return l.TokenNumber() >= before.Version
	}
	return l.TokenNumber() > m.token
}

// putBack reports whether a lease that was written since says exactly what it said before. A process that it names, and
// that was kept from taking it up, cannot know that nobody else was named in between.
func putBack(l, before *protocol.Lease) bool {
	then := *before
	then.Version, then.HolderPod = l.Version, l.HolderPod
	return l.Version > before.Version && *l == then
}

// misstates reports whether the lease wrongly contradicts this process's term while that is running: it has no holder,
// or is back in an earlier state, and nobody who may end the term wrote that. The holder corrects it, since it knows
// better, and whoever else believed it would begin to work.
func (m *Machine) misstates(l *protocol.Lease, now time.Duration) bool {
	if !m.working || !m.claimRuns(now) || !l.Exists || l.Holder == m.config.Identity && m.own(l, now) {
		// What this process wrote itself is right, however far ahead an earlier renewTime was.
		return false
	}
	before := &m.lease
	token, term := protocol.Number(l.Token), protocol.Number(m.term.Token)
	switch {
	case l.Holder == "":
		return true
	case l.Renewed == before.Renewed && m.own(&protocol.Lease{Renewed: l.Renewed, Token: m.term.Token}, now):
		// Whoever takes or revokes a lease moves its renewTime.
		return l.Holder != m.config.Identity || l.Token != m.term.Token
	case l.Holder == m.config.Identity && l.Appointment() && l.Token == m.term.Token:
		// The appointment that this term began with.
		return true
	case token > term || l.Renewed >= m.newest:
		return false
	case l.Holder == m.config.Identity:
		return true
	case before.Holder == l.Holder && before.Renewed != l.Renewed:
		// The process that it names has believed it.
		return false
	}
	return l.Token != "" && token < term || l.Transitions != 0 && l.Transitions < m.term.Transitions
}

// lost reports whether somebody else may be working or about to, according to the lease as last seen.
func (m *Machine) lost() bool {
	return m.lease.Exists && m.lease.Holder != "" && !m.mine && !m.misstated
}

// disclaim gives up this process's claim, whatever the lease may say later.
func (m *Machine) disclaim() {
	m.claimed, m.gave, m.stamps = false, false, [ownStamps]ownStamp{}
}

// handedOver records that a write that gives the lease away has been carried out, or may have been.
func (m *Machine) handedOver(outcome Outcome, base *protocol.Lease) {
	if outcome == Failed && m.lease.Version == base.Version {
		m.gave = true
		return
	}
	m.mine = m.mine && m.lease.Token != base.Token
	m.disclaim()
}

// settleCreated decides what the lease is worth if this process created it. While this process's previous claim is
// running, nobody else can have led. Otherwise somebody may have, and may still do so, whose lease was deleted unseen:
// a creation is not a compare-and-swap on what was seen before. That claim is waited out.
func (m *Machine) settleCreated(now time.Duration) {
	for _, o := range m.stamps {
		if m.lease.Exists && m.lease.Holder == m.config.Identity && o.created && o.at == m.lease.Renewed {
			m.settle(o.at, true)
			if !m.claimRuns(now) {
				m.doubtful, m.doubtUntil = true, now+m.claims.Wait()
			}
		}
	}
}

// settle records whether the stamp is this process's own.
func (m *Machine) settle(s protocol.Stamp, own bool) {
	for i := range m.stamps {
		if o := &m.stamps[i]; o.at == s {
			o.created = false
			if !own {
				o.at = 0
			}
		}
	}
}

// own reports whether this process renewed the lease last, under a claim that may still be running.
func (m *Machine) own(l *protocol.Lease, now time.Duration) bool {
	return slices.ContainsFunc(m.stamps[:], func(o ownStamp) bool {
		return o.at != 0 && o.at == l.Renewed && o.token == l.Token && now < o.since+m.config.LeaseDuration
	})
}

// claimRuns reports whether this process's claim is running.
func (m *Machine) claimRuns(now time.Duration) bool { return m.claimed && now < m.claimUntil() }
