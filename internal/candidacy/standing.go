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

// standing classifies the Lease from the point of view of this process. Any client with write access may have changed the Lease, so its
// content is trusted only if a coordinator, the holder or this process wrote it.
type standing uint8

const (
	// unseen means that the Lease has not been observed yet.
	unseen standing = iota
	// unheld means that the Lease is missing, or has no holder.
	unheld
	// ours means that this process is the legitimate holder.
	ours
	// theirs means that the holder is another process, perhaps with the same identity, which may be working or about to start.
	theirs
	// misstated means that this process is working in a valid term, but another client has cleared or rolled back the Lease.
	misstated
)

// classifyLease returns the standing of a newly observed Lease. m.view must still hold the previous Lease.
func (m *Machine) classifyLease(lease *protocol.Lease, now time.Duration) standing {
	switch {
	case !lease.Exists:
		return unheld
	case lease.Holder == m.config.Identity && m.isOwnLease(lease, now):
		return ours
	case m.role.works() && m.claim.valid(now) && m.misstatesTerm(lease, now):
		return misstated
	case lease.Holder == "":
		return unheld
	}
	return theirs
}

// isOwnLease reports whether a Lease that names this candidate was written by this process, or for it by a coordinator or the previous
// holder. If another client wrote the Lease, or restored an earlier copy, another process may be working.
func (m *Machine) isOwnLease(lease *protocol.Lease, now time.Duration) bool {
	previous := &m.view.lease
	previousWasTrusted := m.Holds() || m.view.appointedWith != "" || m.claims.ClaimInherited()
	wasAppointed := m.named() && previous.Appointment() && previousWasTrusted
	switch {
	case m.claim.wrote(lease.Renewed, lease.Token, now):
		return true
	case !lease.Appointment():
		return false
	case !m.view.known():
		// A process registers only after it has observed the Lease. If this process has not registered, another process was meant.
		return m.registration.ownership == renewedByUs
	case m.named() && lease.Renewed == previous.Renewed:
		// This is the same appointment as before, at a later resourceVersion.
		mayHaveBeenReplaced := m.write.conflicts > 0 && putBack(lease, previous)
		return m.Holds() && now < m.claims.Expiry && !mayHaveBeenReplaced
	case lease.InTree():
		return lease.Renewed > m.history.renewed && (m.Holds() || m.claims.AdmitsInTree(*lease, now))
	case lease.Taken && lease.Duration >= m.config.LeaseDuration:
		// An ordinary client-go elector with the same identity has acquired the Lease, and left an appointment's token in place. An appointment
		// by a coordinator that writes no last-change annotation looks similar, but has a shorter lease duration.
		return false
	case wasAppointed && lease.Token == previous.Token:
		// The coordinator has repeated the appointment, because this process has not renewed the Lease yet.
		return lease.Renewed > previous.Renewed
	case previous.Exists:
		// An appointment's token is the resourceVersion that it replaced, so a restored older appointment has a lower token.
		return lease.TokenNumber() >= previous.Version
	}
	return lease.TokenNumber() > m.history.token
}

// putBack reports whether the Lease has a newer resourceVersion than previous, but the same content. If the appointed process could not
// renew the Lease meanwhile, it cannot rule out that another candidate was the holder in between.
func putBack(lease, previous *protocol.Lease) bool {
	expected := *previous
	expected.Version = lease.Version
	expected.HolderPod = lease.HolderPod
	return lease.Version > previous.Version && *lease == expected
}

// misstatesTerm reports whether the Lease wrongly contradicts the term in which this process is working: the Lease has no holder or was
// rolled back, and the writer was not a client that may end the term. The leader restores such a Lease, since any candidate that trusted it
// would start to work.
func (m *Machine) misstatesTerm(lease *protocol.Lease, now time.Duration) bool {
	previous := &m.view.lease
	namesUs := lease.Holder == m.config.Identity
	sameToken := lease.Token == m.term.Token
	token := protocol.Number(lease.Token)
	ownToken := protocol.Number(m.term.Token)
	switch {
	case lease.Holder == "":
		return true
	case lease.Renewed == previous.Renewed && m.claim.wrote(lease.Renewed, m.term.Token, now):
		// The renewTime is still the one that this process wrote. A client that takes or revokes a lease changes the renewTime.
		return true
	case namesUs && sameToken && lease.Appointment():
		// The Lease was rolled back to the appointment that began this term.
		return true
	case token > ownToken || lease.Renewed >= m.history.renewed:
		return false
	case namesUs:
		return true
	case lease.Holder == previous.Holder && lease.Renewed != previous.Renewed:
		// The holder in the rolled-back Lease has renewed it, and so may be working.
		return false
	}
	earlierToken := lease.Token != "" && token < ownToken
	fewerTransitions := lease.Transitions != 0 && lease.Transitions < m.term.Transitions
	return earlierToken || fewerTransitions
}
