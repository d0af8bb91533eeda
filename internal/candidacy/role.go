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

// role is the state of the candidate's state machine. The package comment has the diagram.
type role uint8

const (
	// following means that this process does not hold the lease.
	following role = iota
	// takingUp means that this process holds the lease, and must renew it once before the work may start.
	takingUp
	// verifying means that this process created the Lease, and waits until any claim on an earlier, deleted Lease has expired.
	verifying
	// leading means that the work runs.
	leading
	// draining means that the work was cancelled, and has not stopped yet.
	draining
	// overdue means that the work did not stop in time, and the process was asked to exit.
	overdue
	// handingOver means that this process holds the lease without working, and is about to transfer or release it.
	handingOver
	// done means that the candidacy is over.
	done
)

// works reports whether the leader's work has started and has not stopped yet.
func (r role) works() bool { return r == leading || r == draining || r == overdue }

// step returns the next role, and the effect to execute or nil. Three transitions are made elsewhere: startWork enters leading, WorkStopped
// enters handingOver, and finishShutdown enters done.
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
		// An overdue leader does not renew, so that the lease expires and another candidate can lead.
	}
	return m.role, nil
}

// stepFollowing waits for an appointment, and takes a vacant lease if no candidate is appointed.
func (m *Machine) stepFollowing(at Instant) (role, Effect) {
	now := at.Mono
	switch {
	case m.Holds():
		return takingUp, nil
	case !m.mayWrite(now):
		return following, nil
	case m.mayClaim(now) && now >= m.claimAt():
		return following, m.tryToClaim(at)
	case now >= m.pollAt():
		return following, m.readLease(now)
	}
	return following, nil
}

// stepTakingUp writes this process's first renewal of the term. LeaseWritten starts the work when that write has succeeded.
func (m *Machine) stepTakingUp(at Instant) (role, Effect) {
	now := at.Mono
	switch {
	case !m.Holds():
		return following, nil
	case m.claim.inDoubt(now):
		return verifying, nil
	case m.mustGiveUpLease(now):
		return handingOver, nil
	case m.mayWrite(now):
		return takingUp, m.writeLease(TakeUp, m.takenUpLease(at), at)
	}
	return takingUp, nil
}

// stepVerifying renews the lease, but neither starts the work nor hands the lease over, since another leader may still be working.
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
	if cause := m.stopReason(at.Mono); cause != "" {
		m.term.cancelledAt = at.Mono
		return draining, CancelWork{Why: cause, End: m.classifyEnding()}
	}
	return leading, m.keepClaim(at)
}

// stepDraining renews the claim while the work stops, and ends the process if the work takes too long to stop.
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
	case !m.mustGiveUpLease(now):
		return takingUp, nil
	case !m.mayWrite(now):
		return handingOver, nil
	case m.endOfTerm():
		takeUpLimit := protocol.TakeUp(m.config.LeaseDuration, m.config.RetryPeriod)
		next := lease.Appoint(lease.Preferred, m.freshStamp(at.Wall), takeUpLimit, m.history.transitions)
		return handingOver, m.writeLease(Transfer, next, at)
	case m.awaitsSuccessor(now), !m.registration.withdrawn():
		return handingOver, nil
	}
	return handingOver, m.writeLease(Release, lease.Release(m.freshStamp(at.Wall)), at)
}

// keepClaim renews the claim when a renewal is due. If another client has overwritten or deleted the Lease, keepClaim restores it.
func (m *Machine) keepClaim(at Instant) Effect {
	now := at.Mono
	renewalDue := now >= m.renewAt() || m.write.conflicts > 0
	if !renewalDue || !m.mayWrite(now) {
		return nil
	}
	needsCorrection := m.view.standing == misstated || !m.view.lease.Exists
	switch {
	case m.Holds():
		return m.writeLease(Renew, m.keptLease(at), at)
	case needsCorrection && m.claim.valid(now):
		m.claim.correctedAt = now
		return m.writeLease(Renew, m.correctedLease(at), at)
	}
	return nil
}

// renewAt returns when to write the Lease next. A correction is due sooner than a renewal, so that it comes before another candidate takes
// the seemingly vacant lease. Corrections are rate-limited, since a client may clear the Lease repeatedly.
func (m *Machine) renewAt() time.Duration {
	if m.role.works() && !m.Holds() {
		return m.claim.correctedAt + m.config.shortRetry()
	}
	return m.claim.sentAt + m.config.RetryPeriod
}

// pollAt returns when a standby reads the Lease directly. A holder would have renewed by then, so a silent watch may be broken.
func (m *Machine) pollAt() time.Duration {
	return m.view.seenAt + max(m.view.lease.Claim()*2/3, m.config.RetryPeriod)
}
