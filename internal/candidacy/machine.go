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
	"fmt"
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Config is a candidate's configuration.
type Config struct {
	// Identity is the candidate's name, and its holder identity. No two processes may share it. Spare replaces it if
	// another live process turns out to use it; "" for none.
	Identity, Spare string
	// Pod is where the process runs.
	Pod protocol.Pod
	// LeaseDuration is how long a claim lasts without renewal, RenewDeadline how long the work continues without one,
	// and RetryPeriod the time between renewals. LeaseDuration > RenewDeadline > 1.2 x RetryPeriod.
	LeaseDuration, RenewDeadline, RetryPeriod time.Duration
	// DrainLimit is how long the work may take to stop. It never outlasts the claim.
	DrainLimit time.Duration
	// HandOffWait is how long a candidate that resigns and has stopped its work waits for a coordinator to name its
	// successor. Then it releases the lease.
	HandOffWait time.Duration
	// SuccessorWait is how long a leader that shuts down works on until its successor is named, so that nobody leads for
	// only two writes.
	SuccessorWait time.Duration
	// FallbackAfter is how long a lease must be vacant before the candidate takes it by itself, whether or not a
	// coordinator pings. Negative: never.
	FallbackAfter time.Duration
	// TakeTurns replaces FallbackAfter: a vacant lease goes to a coordinator if one acts, and else to the best candidate.
	TakeTurns bool
	// SkipInitialWait takes a missing or empty Lease for vacant until a holder has been seen.
	SkipInitialWait bool
	// RegistrationPeriod is the longest time between renewals of the candidate's own object.
	RegistrationPeriod time.Duration
}

// maxTries is how many times a candidate that shuts down tries to delete its object, or to find out the outcome of its
// last write.
const maxTries = 4

// Machine is one candidacy. It is a plain value: a copy is independent of the original. Not safe for concurrent use.
type Machine struct {
	config Config

	// lease is the lease as last seen, if known.
	lease protocol.Lease
	known bool
	// mine is set if the lease rightly names this process, and misstated if it wrongly contradicts this process's term.
	mine, misstated bool
	claims          protocol.Tracker
	// claimEnd is when the claim that the lease last showed expires; FallbackAfter counts from then. othersUntil is the
	// tracker's end of all claims, but for an appointment by the in-tree coordinator, which is none.
	claimEnd, othersUntil time.Duration
	// transitions, token and newest are the highest leaseTransitions, fencing token and renewTime ever seen. They
	// outlive the object. A change of hands after lastHolder counts as one transition.
	transitions int32
	lastHolder  string
	token       uint64
	newest      protocol.Stamp
	// coordinated is set if a coordinator has written the lease under its current holder.
	coordinated bool
	// stamps are the last renewTimes that this process wrote, or tried to.
	stamps    [ownStamps]ownStamp
	nextStamp int

	// flight is the last write to the lease, which is under way if open. It was sent at sent. Its claim begins at
	// since, when it had certainly not been carried out yet.
	flight struct {
		why         Write
		base        protocol.Lease
		next        protocol.Lease
		sent, since time.Duration
		open        bool
	}
	// gave is set if the lease may have been given away since it was last seen.
	gave bool
	// reading is set while the lease is being read, and mustRead if it has to be read before the next write. readAt is
	// the earliest time for a read. asked is when the last one was sent, and floor the version known then.
	reading, mustRead bool
	readAt, asked     time.Duration
	floor             uint64
	// seenAt is when the lease was last read, or seen to change.
	seenAt time.Duration
	// retryAt is when the lease may be written again after a failure; conflicts and failures count those in a row.
	retryAt             time.Duration
	conflicts, failures int

	// working is set from the start of the work until it has stopped, and cancelled once it was told to stop. idleSince
	// is since when this process has held the lease without working.
	working, cancelled bool
	cancelledAt        time.Duration
	idleSince          time.Duration
	term               Term
	// acquired is the acquireTime of the term, in case the lease has to be restored.
	acquired protocol.Stamp
	// doubtful is set while this process holds a lease that it created without knowing what was before. Until
	// doubtUntil it neither works nor hands over.
	doubtful   bool
	doubtUntil time.Duration
	// renewedAt is when the last claim that was successfully written begins, and wroteAt when it was written. claimed
	// is set unless it was given up since.
	renewedAt, wroteAt time.Duration
	claimed            bool
	// rightedAt is when this process last corrected what the lease says about its term.
	rightedAt time.Duration
	// ended is set while work continues that should have ended the process. Meanwhile, and for some time after that,
	// the candidate rests.
	ended, resting bool
	restUntil      time.Duration

	ownObject
	turn    turn
	contact contact

	nominated, aside, unhealthy, shutdown, done bool
	shutdownAt                                  time.Duration
	// stoodAt is since when the candidate has wanted to lead again.
	stoodAt time.Duration
}

// New returns a machine that has seen nothing yet.
func New(config Config, at Instant) Machine {
	return Machine{config: config, claims: protocol.Tracker{MinClaim: config.LeaseDuration, TrustStamps: true}, claimEnd: at.Mono, rightedAt: at.Mono - config.RetryPeriod}
}

// SeeLease records the lease as a watch shows it when it starts: writes before it may have been missed. It may be late or
// repeated: older versions are ignored.
func (m *Machine) SeeLease(l protocol.Lease, at Instant) []Effect { return m.SeeLeaseAfter(0, l, at) }

// SeeLeaseAfter is SeeLease for an event of a watch that last showed the previous version, so that no write lies between
// the two. Such a write hides no claim: annotating a Lease again and again delays no election.
func (m *Machine) SeeLeaseAfter(previous uint64, l protocol.Lease, at Instant) []Effect {
	if m.known && l.Version < m.lease.Version && !m.working {
		// The watch is late, or the server was restored to an earlier state. Reading the lease will tell.
		m.seenAt = at.Mono - m.lease.Claim() - m.config.RetryPeriod
	}
	m.seeAfter(previous, l, at.Mono)
	return m.advance(at)
}

// LeaseRead records the response to ReadLease, or that there was none (failed).
func (m *Machine) LeaseRead(l protocol.Lease, failed bool, at Instant) []Effect {
	m.noteOverdueRead(at.Mono)
	m.reading = false
	var effects []Effect
	if failed {
		m.contact = contact{state: cutOff}
		m.failures++
		m.readAt = at.Mono + m.config.RetryPeriod
		if m.working || m.holds() {
			m.readAt = at.Mono + m.config.RetryPeriod/4
		}
	} else {
		m.mustRead = false
		m.answered(at.Mono)
		if l.Version < m.floor {
			m.beginAnew(at.Mono)
			effects = []Effect{BeginAnew{}}
		}
		if m.flight.open && l.Exists && l.Version == m.flight.base.Version {
			m.notYet(m.asked)
		}
		m.see(l, at.Mono)
		m.seenAt = at.Mono
	}
	return append(effects, m.advance(at)...)
}

// beginAnew makes the next sighting of the lease count as the first. Versions only go back if the API server's storage
// was restored to an earlier state. The previous leader may still be leading, and what this process knows about its own
// claim remains true.
func (m *Machine) beginAnew(now time.Duration) {
	m.known, m.token, m.turn = false, 0, turn{}
	m.claims.Gap(clock(now))
	m.registration.Version, m.registered = 0, false
}

// notYet records that the write under way had not been carried out at that moment, so that nobody can count its claim
// from an earlier one.
func (m *Machine) notYet(at time.Duration) {
	m.flight.since = max(m.flight.since, at)
	for i := range m.stamps {
		if o := &m.stamps[i]; o.at == m.flight.next.Renewed {
			o.since = m.flight.since
		}
	}
}

// LeaseWritten records the outcome of a WriteLease. after is the lease as the server returned it, if it succeeded.
func (m *Machine) LeaseWritten(outcome Outcome, after protocol.Lease, at Instant) []Effect {
	f := m.flight
	m.flight.open = false
	var effects []Effect
	switch outcome {
	case Succeeded:
		m.conflicts, m.failures, m.retryAt = 0, 0, 0
		m.see(after, at.Mono)
		if m.lease.Renewed == f.next.Renewed {
			m.settleCreated(at.Mono)
		} else {
			m.settle(f.next.Renewed, true)
		}
		switch f.why {
		case TakeUp, Renew, SelfClaim:
			m.claimed, m.renewedAt, m.wroteAt = !m.lost(), max(m.renewedAt, f.since), f.sent
		case Transfer, Release:
			m.handedOver(outcome, &f.base)
		}
		if f.why == TakeUp || f.why == SelfClaim {
			effects = m.takenUp(f.next, at)
		}
	case Conflicted:
		// It was not carried out. If its stamp is there nevertheless, a twin wrote it at the same moment.
		m.settle(f.next.Renewed, false)
		m.mine = m.mine && m.lease.Renewed != f.next.Renewed
		m.mine = m.mine && !(m.lease.Appointment() && putBack(&m.lease, &f.base))
		if m.lease.Version <= f.base.Version {
			m.mustRead = true
		}
		if m.conflicts++; m.conflicts > 3 {
			m.retryAt = at.Mono + m.config.RetryPeriod/4
		}
	case Failed:
		if m.lease.Exists && m.lease.Renewed == f.next.Renewed {
			m.settleCreated(at.Mono)
		}
		if f.why == Transfer || f.why == Release {
			m.handedOver(outcome, &f.base)
		}
		m.turn = turn{}
		m.failures++
		m.mustRead = true
		m.retryAt = at.Mono + m.config.RetryPeriod/4
	}
	return append(effects, m.advance(at)...)
}

// takenUp starts the work after this process has written its own claim, unless the lease has changed since.
func (m *Machine) takenUp(written protocol.Lease, at Instant) []Effect {
	if m.working || !m.holds() || m.lease.Renewed != written.Renewed || m.lease.Token != written.Token {
		return nil
	}
	if m.doubtful && at.Mono < m.doubtUntil {
		return nil
	}
	m.doubtful = false
	if m.leaving() || at.Mono >= m.renewDeadline() {
		m.idleSince = at.Mono
		return nil
	}
	m.working, m.cancelled = true, false
	m.term = Term{Token: m.lease.Token, Transitions: m.lease.Transitions}
	m.acquired = m.lease.Acquired
	return []Effect{StartWork{m.term}}
}

// WorkStopped records that the work has ended, whether or not it was told to.
func (m *Machine) WorkStopped(at Instant) []Effect {
	if !m.working {
		return m.advance(at)
	}
	if !m.cancelled {
		// It ended on its own, and a leader that does not work helps nobody.
		m.shutdown = true
	}
	if m.ended {
		m.restUntil = at.Mono + m.config.LeaseDuration
	}
	m.working, m.cancelled, m.ended, m.idleSince = false, false, false, at.Mono
	return m.advance(at)
}

// Shutdown ends the candidacy: the work stops, the lease is handed over, and the object is deleted. Then follows Done.
func (m *Machine) Shutdown(at Instant) []Effect {
	m.shutdown, m.shutdownAt, m.failures = true, at.Mono, 0
	return m.advance(at)
}

// Health records whether the process is fit to lead. While it is not, the candidate withdraws.
func (m *Machine) Health(healthy bool, at Instant) []Effect {
	m.unhealthy = !healthy
	return m.advance(at)
}

// Stand records whether the candidate wants to lead. While it does not, it withdraws, as when it is not healthy.
func (m *Machine) Stand(stands bool, at Instant) []Effect {
	if stands && m.aside {
		m.stoodAt = at.Mono
	}
	m.aside = !stands
	return m.advance(at)
}

// Stands reports whether the candidate wants to lead.
func (m *Machine) Stands() bool { return !m.aside }

// Tick only records that time has passed.
func (m *Machine) Tick(at Instant) []Effect { return m.advance(at) }

// Leading returns the term of the work, and until when its claim lasts. ok is false if there is no work, or if it was
// told to stop.
func (m *Machine) Leading() (until time.Duration, term Term, ok bool) {
	if !m.working {
		return 0, Term{}, false
	}
	return m.claimUntil(), m.term, !m.cancelled
}

// Holds reports whether this process holds the lease, as opposed to another of the same name.
func (m *Machine) Holds() bool { return m.holds() }

// Unreleased returns how long others have to wait for the claim of this process although it is not working; 0 if they
// do not.
func (m *Machine) Unreleased(now time.Duration) time.Duration {
	if !m.claimRuns(now) || !m.holds() && !m.gave {
		return 0
	}
	return m.claimUntil() - now
}

// Following returns the lease as last seen, and whether it was seen at all.
func (m *Machine) Following() (protocol.Lease, bool) { return m.lease, m.known }

// InitialWait returns how long the candidate still waits for a leader whose Lease may have been deleted or emptied before it began.
func (m *Machine) InitialWait(now time.Duration) time.Duration {
	if m.lastHolder != "" || !m.mayClaim() {
		return 0
	}
	return max(0, m.notBefore()-now)
}

// ClaimEnd returns when the claim last seen on the lease runs out.
func (m *Machine) ClaimEnd() time.Duration { return m.claimEnd }

// advance decides what follows from everything that is known.
func (m *Machine) advance(at Instant) []Effect {
	if m.done {
		return nil
	}
	if m.twinLives() {
		return m.meetTwin(at)
	}
	var effects []Effect
	now := at.Mono
	m.resting = m.ended || now < m.restUntil
	if m.working && !m.cancelled {
		if why := m.stopReason(now); why != "" {
			m.cancelled, m.cancelledAt = true, now
			effects = append(effects, CancelWork{why, m.ending()})
		}
	}
	if m.working && !m.ended && now >= m.workLimit() {
		m.ended, m.resting = true, true
		effects = append(effects, EndProcess{fmt.Sprintf("the work has not stopped %s after it was asked to", now-m.cancelledAt)})
	}
	nominated := m.known && m.lease.Exists && m.lease.Preferred == m.config.Identity && m.lease.Holder != m.config.Identity &&
		!m.resigning()
	if nominated && !m.nominated {
		effects = append(effects, Nominate{})
	}
	m.nominated = nominated
	if e := m.onLease(at); e != nil {
		effects = append(effects, e)
	}
	if e := m.onRegistration(at); e != nil {
		effects = append(effects, e)
	}
	if m.shutdown && !m.working {
		withdrawn := m.withdrawnAll(now)
		if m.done = withdrawn || now >= m.endBy(); m.done {
			effects = append(effects, Done{TimedOut: !withdrawn})
		}
	}
	return effects
}

// endBy is when a candidate that shuts down, and whose work has stopped, gives up waiting.
func (m *Machine) endBy() time.Duration {
	return max(m.shutdownAt, m.idleSince) + m.config.RenewDeadline
}

// withdrawnAll reports whether a candidate that shuts down has withdrawn everything, or has tried often enough.
func (m *Machine) withdrawnAll(now time.Duration) bool {
	if m.flight.open || m.registrationFlight != "" {
		return false
	}
	if !m.gone() && m.deleteTries < maxTries {
		return false
	}
	if m.holds() && m.doubtful {
		return true
	}
	if m.mustRead || m.holds() {
		// A claim that has run out needs no release. While it runs, the next leader would have to wait for it.
		return m.failures >= maxTries && !m.claimRuns(now)
	}
	return true
}

// stopReason says why the work has to stop; "" if it may continue.
func (m *Machine) stopReason(now time.Duration) string {
	l := &m.lease
	switch {
	case now >= m.renewDeadline():
		return "the lease was not renewed within the renew deadline"
	case m.misstated || !l.Exists:
	case l.Holder != m.config.Identity:
		return fmt.Sprintf("the lease is held by %q", l.Holder)
	case !m.mine:
		return "another process renews the lease under the same identity"
	case l.Token != m.term.Token:
		return "another term has begun"
	}
	switch {
	case m.shutdown && !m.worksOn(now):
		return "the candidate shuts down"
	case m.aside:
		return "the candidate withdraws"
	case m.unhealthy:
		return "the candidate is not healthy"
	case m.endOfTerm():
		return fmt.Sprintf("end of term in favour of %q", m.lease.Preferred)
	}
	return ""
}

// worksOn reports whether a leader that shuts down still waits for its successor to be named.
func (m *Machine) worksOn(now time.Duration) bool {
	return m.expectsCoordinator() && m.registration.Exists && !m.endOfTerm() && now < m.shutdownAt+m.config.SuccessorWait
}

// ending classifies an end of leadership that happens now.
func (m *Machine) ending() Ending {
	switch {
	case m.shutdown, m.aside:
		return Resigned
	case m.endOfTerm():
		return Yielded
	}
	return Lost
}

// resigning reports whether the candidate does not want to lead, and leaving whether it has to give up the lease for
// that or another reason.
func (m *Machine) resigning() bool { return m.shutdown || m.aside || m.unhealthy || m.resting }
func (m *Machine) leaving() bool   { return m.resigning() || m.endOfTerm() }

// endOfTerm reports whether this candidate is the holder and was told to yield to another.
func (m *Machine) endOfTerm() bool {
	return m.lease.Exists && m.lease.Holder == m.config.Identity && !m.misstated && m.lease.Preferred != "" && m.lease.Preferred != m.config.Identity
}

// holds reports whether this process held the lease when it was last seen: it was appointed, or has renewed the lease
// itself.
func (m *Machine) holds() bool { return m.known && m.mine }

func (m *Machine) claimUntil() time.Duration    { return m.renewedAt + m.config.LeaseDuration }
func (m *Machine) renewDeadline() time.Duration { return m.renewedAt + m.config.RenewDeadline }

// workLimit is when the work must have stopped.
func (m *Machine) workLimit() time.Duration {
	if m.cancelled && m.lost() {
		// A longer drain is only for a holder.
		return min(m.claimUntil(), m.cancelledAt+min(m.config.DrainLimit, m.config.LeaseDuration-m.config.RenewDeadline))
	}
	if m.cancelled {
		return min(m.claimUntil(), m.cancelledAt+m.config.DrainLimit)
	}
	return m.claimUntil()
}

// Wake returns when to call Tick if nothing else happens before. ok is false for never.
func (m *Machine) Wake(now time.Duration) (at time.Duration, ok bool) {
	if m.done {
		return 0, false
	}
	consider := func(t time.Duration) {
		if t > now && (!ok || t < at) {
			at, ok = t, true
		}
	}
	if m.working {
		consider(m.renewDeadline())
		consider(m.workLimit())
		consider(m.renewAt())
	}
	if m.claiming() && !m.reading {
		consider(m.checkAt())
	}
	consider(m.restUntil)
	consider(m.retryAt)
	consider(m.readAt)
	if m.doubtful {
		consider(m.doubtUntil)
		consider(m.renewAt())
	}
	if m.holds() && !m.working {
		consider(m.idleSince + m.config.HandOffWait)
	}
	if m.shutdown {
		consider(m.shutdownAt + m.config.SuccessorWait)
		consider(m.endBy())
		consider(m.claimUntil())
	}
	if m.known && m.mayClaim() {
		consider(m.claimAt())
		consider(m.turn.at)
		consider(m.turn.listAt)
	}
	if m.known && !m.working {
		consider(m.pollAt())
	}
	consider(m.registrationRetryAt)
	if m.registration.Exists {
		consider(m.registrationAt + m.config.RegistrationPeriod)
	}
	return at, ok
}
