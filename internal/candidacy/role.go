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

// role is what the candidate is doing. The package comment has the diagram.
type role uint8

const (
	// following: this process does not hold the lease.
	following role = iota
	// takingUp: it holds the lease, and has to renew it before the work may start.
	takingUp
	// verifying: it has created the Lease, and waits out the claim of a leader whose Lease may have been deleted unseen.
	verifying
	// leading: the work runs.
	leading
	// draining: the work was told to stop, and has not stopped yet.
	draining
	// overdue: the work has not stopped in time, and the process was told to end.
	overdue
	// handingOver: this process holds the lease without working, and gives it away.
	handingOver
	// done: the candidacy is over.
	done
)

// works reports whether the work has started and not stopped.
func (r role) works() bool { return r == leading || r == draining || r == overdue }

// step returns the next role, and what to do; nil for nothing. Three transitions are made elsewhere: startWork begins leading,
// WorkStopped begins handingOver, and finishShutdown begins done.
func (m *Machine) step(at Instant) (role, Effect) {
	switch m.role {
	case following:
		return m.stepFollowing(at)
	case takingUp:
		return m.stepTakingUp(at)
	case verifying:
		return m.stepVerifying(at)
	case leading:
		return m.stepLeading(at)
	case draining:
		return m.stepDraining(at)
	case handingOver:
		return m.stepHandingOver(at)
	case overdue, done:
		// An overdue leader does not renew: the lease must become free for others.
	}
	return m.role, nil
}

// stepFollowing waits to be appointed, and takes a vacant lease if nobody is.
func (m *Machine) stepFollowing(at Instant) (role, Effect) {
	now := at.Mono
	switch {
	case m.Holds():
		return takingUp, nil
	case !m.mayWrite(now):
		return following, nil
	case m.mayClaim(now) && now >= m.claimAt():
		return following, m.contend(at)
	case now >= m.pollAt():
		return following, m.readLease(now)
	}
	return following, nil
}

// stepTakingUp writes this process's own claim. LeaseWritten starts the work when that has succeeded.
func (m *Machine) stepTakingUp(at Instant) (role, Effect) {
	now := at.Mono
	switch {
	case !m.Holds():
		return following, nil
	case m.claim.inDoubt(now):
		return verifying, nil
	case m.leaving(now):
		return handingOver, nil
	case m.mayWrite(now):
		return takingUp, m.writeLease(TakeUp, m.takenUp(at), at)
	}
	return takingUp, nil
}

// stepVerifying keeps the lease, but neither works nor hands over, since another leader may still be working.
func (m *Machine) stepVerifying(at Instant) (role, Effect) {
	now := at.Mono
	switch {
	case !m.Holds():
		return following, nil
	case !m.claim.inDoubt(now):
		return takingUp, nil
	case m.mayWrite(now) && now >= m.renewAt():
		return verifying, m.writeLease(Renew, m.renewed(at), at)
	}
	return verifying, nil
}

// stepLeading keeps the claim until the work has to stop.
func (m *Machine) stepLeading(at Instant) (role, Effect) {
	if why := m.stopReason(at.Mono); why != "" {
		m.term.cancelledAt = at.Mono
		return draining, CancelWork{Why: why, End: m.ending()}
	}
	return leading, m.keepClaim(at)
}

// stepDraining keeps the claim while the work stops, and ends the process if that takes too long.
func (m *Machine) stepDraining(at Instant) (role, Effect) {
	if at.Mono >= m.workLimit() {
		return overdue, EndProcess{Why: fmt.Sprintf("the work has not stopped %s after it was asked to", at.Mono-m.term.cancelledAt)}
	}
	return draining, m.keepClaim(at)
}

// stepHandingOver transfers the lease to the preferred holder, or else releases it.
func (m *Machine) stepHandingOver(at Instant) (role, Effect) {
	now := at.Mono
	lease := &m.view.lease
	switch {
	case !m.Holds():
		return following, nil
	case m.claim.inDoubt(now):
		return verifying, nil
	case !m.leaving(now):
		return takingUp, nil
	case !m.mayWrite(now):
		return handingOver, nil
	case m.endOfTerm():
		takeUp := protocol.TakeUp(m.config.LeaseDuration, m.config.RetryPeriod)
		next := lease.Appoint(lease.Preferred, m.freshStamp(at.Wall), takeUp, m.history.transitions)
		return handingOver, m.writeLease(Transfer, next, at)
	case m.awaitsSuccessor(now), !m.registration.withdrawn():
		return handingOver, nil
	}
	return handingOver, m.writeLease(Release, lease.Release(m.freshStamp(at.Wall)), at)
}

// keepClaim renews the claim of the work when that is due, or corrects what the lease says about it.
func (m *Machine) keepClaim(at Instant) Effect {
	now := at.Mono
	due := now >= m.renewAt() || m.write.conflicts > 0
	if !due || !m.mayWrite(now) {
		return nil
	}
	needsCorrection := m.view.standing == misstated || !m.view.lease.Exists
	switch {
	case m.Holds():
		return m.writeLease(Renew, m.kept(at), at)
	case needsCorrection && m.claim.valid(now):
		m.claim.correctedAt = now
		return m.writeLease(Renew, m.corrected(at), at)
	}
	return nil
}

// renewAt is when to write the lease next. A correction must come before anybody who takes the lease for vacant can
// take it. Its rate is limited, since somebody may empty the lease again and again.
func (m *Machine) renewAt() time.Duration {
	if m.role.works() && !m.Holds() {
		return m.claim.correctedAt + m.config.shortRetry()
	}
	return m.claim.sentAt + m.config.RetryPeriod
}

// pollAt is when a follower reads the lease. The watch may be broken if it has shown nothing for so long: a holder would
// have renewed by then.
func (m *Machine) pollAt() time.Duration {
	return m.view.seenAt + max(m.view.lease.Claim()*2/3, m.config.RetryPeriod)
}
