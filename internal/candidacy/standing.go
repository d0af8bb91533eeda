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

// standing is what the lease means for this process. Any client that may write Leases may have written it, so it is believed
// only if a coordinator, its holder or this process did.
type standing uint8

const (
	// unseen: the lease has not been seen yet.
	unseen standing = iota
	// unheld: it is missing, or has no holder.
	unheld
	// ours: it rightly names this process.
	ours
	// theirs: it names another process, perhaps of the same name, which may be working or about to.
	theirs
	// misstated: it wrongly contradicts the term in which this process is working.
	misstated
)

// judge returns the standing of a lease that follows the one last seen.
func (m *Machine) judge(l *protocol.Lease, now time.Duration) standing {
	switch {
	case !l.Exists:
		return unheld
	case l.Holder == m.config.Identity && m.entitled(l, now):
		return ours
	case m.role.works() && m.claim.valid(now) && m.misstates(l, now):
		return misstated
	case l.Holder == "":
		return unheld
	}
	return theirs
}

// entitled reports whether a lease that names this candidate was written by this process, or for it by a coordinator or the
// previous holder. If another client wrote it, or if an earlier lease has come back, another process may be working.
func (m *Machine) entitled(l *protocol.Lease, now time.Duration) bool {
	before := &m.view.lease
	believedBefore := m.Holds() || m.view.appointedWith != "" || m.claims.Inherited()
	wasAppointed := m.named() && before.Appointment() && believedBefore
	switch {
	case m.claim.wrote(l.Renewed, l.Token, now):
		return true
	case !l.Appointment():
		return false
	case !m.view.known():
		// A process registers only after it has seen the lease. If it has not registered, another one was meant.
		return m.registration.ownership == renewedByUs
	case m.named() && l.Renewed == before.Renewed:
		// The same appointment, in a later version.
		mayHaveBeenReplaced := m.write.conflicts > 0 && putBack(l, before)
		return m.Holds() && now < m.claims.Expiry && !mayHaveBeenReplaced
	case l.InTree():
		return l.Renewed > m.history.renewed && (m.Holds() || m.claims.AdmitsInTree(*l, now))
	case l.Taken && l.Duration >= m.config.LeaseDuration:
		// A plain elector of the same name has acquired it, and has kept the token of an appointment. A coordinator that
		// notes no change differs by its take-up limit.
		return false
	case wasAppointed && l.Token == before.Token:
		// Appointed again, since it has not taken up.
		return l.Renewed > before.Renewed
	case before.Exists:
		// The token is the version that the appointment was based on. An earlier appointment was based on an earlier one.
		return l.TokenNumber() >= before.Version
	}
	return l.TokenNumber() > m.history.token
}

// putBack reports whether a lease that was written since says exactly what it said before. A process that it names, and
// that was kept from taking it up, cannot know that nobody else was named in between.
func putBack(l, before *protocol.Lease) bool {
	then := *before
	then.Version = l.Version
	then.HolderPod = l.HolderPod
	return l.Version > before.Version && *l == then
}

// misstates reports whether the lease wrongly contradicts the term in which this process is working: it has no holder, or is
// back in an earlier state, and no client that may end the term wrote that. The leader corrects it, since any candidate that
// believed it would begin to work.
func (m *Machine) misstates(l *protocol.Lease, now time.Duration) bool {
	before := &m.view.lease
	namesUs := l.Holder == m.config.Identity
	sameToken := l.Token == m.term.Token
	token := protocol.Number(l.Token)
	ownToken := protocol.Number(m.term.Token)
	switch {
	case l.Holder == "":
		return true
	case l.Renewed == before.Renewed && m.claim.wrote(l.Renewed, m.term.Token, now):
		// A client that takes or revokes a lease moves its renewTime.
		return true
	case namesUs && sameToken && l.Appointment():
		// The appointment that this term began with.
		return true
	case token > ownToken || l.Renewed >= m.history.renewed:
		return false
	case namesUs:
		return true
	case l.Holder == before.Holder && l.Renewed != before.Renewed:
		// The process that it names has believed it.
		return false
	}
	earlierToken := l.Token != "" && token < ownToken
	fewerTransitions := l.Transitions != 0 && l.Transitions < m.term.Transitions
	return earlierToken || fewerTransitions
}
