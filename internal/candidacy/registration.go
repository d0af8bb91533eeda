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

// Registration is the candidate's own LeaseCandidate as last seen.
type Registration struct {
	// Known is false until the API server has answered. Unserved is set if it serves no LeaseCandidates, so that only
	// the fallback can make a leader.
	Known, Exists, Unserved bool
	// Kind distinguishes the kinds of LeaseCandidate, whose versions and renewals cannot be compared.
	Kind          string
	Version       uint64
	Ping, Renewed protocol.Stamp
	// Current is set if versions, strategy, labels and owner are as configured. Twin is the mark of another process
	// that created the object, if it left one.
	Current bool
	Twin    string
	// Resigned is set if the candidate has marked itself as resigning, and Ineligible if somebody else has marked it: for
	// that long from now, or for good if IneligibleFor is 0.
	Resigned, Ineligible bool
	IneligibleFor        time.Duration
	// LeftBecause is set if the object was left behind.
	LeftBecause protocol.Resignation
}

// stands reports whether coordinators know the candidate.
func (r *Registration) stands() bool { return r.Exists && r.LeftBecause == "" }

// supersedes reports whether r is at least as new as another state of the same kind of object.
func (r *Registration) supersedes(known *Registration) bool {
	if r.Version == known.Version {
		// At the same version, an object existed before it was gone.
		return known.Exists || !r.Exists
	}
	return r.Version > known.Version
}

// registration keeps the candidate's own LeaseCandidate. At most one write of it is in flight.
type registration struct {
	object          Registration
	ineligibleUntil time.Duration
	ownership       ownership
	// renewedAt is when this process last renewed the object.
	renewedAt time.Duration
	probe     twinProbe

	// inFlight is "" for no write, and retryAt the earliest time for the next.
	inFlight RegistrationWrite
	retryAt  time.Duration
	// withdrawal is the zero value while the candidate wants to lead.
	withdrawal withdrawal
}

// withdrawal counts the attempts to leave the object behind for one reason, or to delete it if there is no reason.
type withdrawal struct {
	why   protocol.Resignation
	tries int
}

// ownership is how far this process has made the object, and with it the identity, its own.
type ownership uint8

const (
	// neverRenewed: another live process may be using the identity.
	neverRenewed ownership = iota
	// renewedEarlier: the identity is this process's own, but it has yet to renew the object that is there now.
	renewedEarlier
	// renewedByUs: this process has renewed this object.
	renewedByUs
)

// twinProbe asks the process that created the object whether it is alive.
type twinProbe struct {
	// twin is the process that was last pinged, and ping the pingTime that it has to answer; 0 once its time is up.
	twin string
	ping protocol.Stamp
}

func (r *registration) see(object Registration, now time.Duration) {
	sameKind := r.served() && r.object.Kind == object.Kind
	switch {
	case !sameKind:
		r.needRenewal()
	case !object.Unserved && !object.supersedes(&r.object):
		return
	}
	object.Known = true
	r.object, r.ineligibleUntil = object, now+object.IneligibleFor
}

// beginAnew forgets the object's version, since the API server's versions have gone back.
func (r *registration) beginAnew() {
	r.object.Version = 0
	r.needRenewal()
}

func (r *registration) needRenewal() {
	if r.ownership == renewedByUs {
		r.ownership = renewedEarlier
	}
}

func (r *registration) served() bool { return r.object.Known && !r.object.Unserved }

func (r *registration) ready(now time.Duration) bool {
	return r.served() && r.inFlight == "" && now >= r.retryAt
}

func (r *registration) ineligibleForGood() bool {
	return r.object.Ineligible && r.object.IneligibleFor == 0
}

// gone reports whether the candidate has no object, as far as it knows.
func (r *registration) gone() bool { return r.object.Unserved || !r.object.Exists || r.contested() }

// withdrawn reports whether the object is gone or left behind, or could not be written. Until then, a coordinator that knows nothing of
// resignations would appoint the candidate again right after it has released the lease.
func (r *registration) withdrawn() bool {
	return r.gone() || !r.object.stands() || r.isAnothers() || r.withdrawal.tries > 1
}

// isAnothers reports whether the object that this process would leave behind belongs to another process. That process would take it back.
func (r *registration) isAnothers() bool { return r.withdrawal.why != "" && r.object.Twin != "" }

// finished reports whether a candidate that withdraws has no write left to make or to wait for.
func (r *registration) finished() bool {
	isLeft := r.withdrawal.why != "" && r.object.LeftBecause == r.withdrawal.why
	return r.inFlight == "" && (r.gone() || isLeft || r.isAnothers() || r.withdrawal.tries >= maxTries)
}

// foreign reports whether another process created the object, and this one has not taken it over.
func (r *registration) foreign() bool { return r.object.Twin != "" && r.ownership == neverRenewed }

// contested reports whether that other process may still want the identity.
func (r *registration) contested() bool {
	silent := r.probe.twin == r.object.Twin && r.probe.ping == 0
	return r.foreign() && r.object.stands() && !silent
}

// twinLives reports whether that other process has answered.
func (r *registration) twinLives() bool {
	answered := r.probe.twin == r.object.Twin && r.object.Renewed > r.probe.ping
	return r.contested() && r.inFlight == "" && answered
}

// maintain returns the write that keeps the object there, up to date and renewed; nil if none is due.
func (r *registration) maintain(period time.Duration, at Instant) Effect {
	object := &r.object
	switch {
	case !object.Exists:
		return r.send(Create, at)
	case r.contested():
		r.inFlight, r.probe = PingTwin, twinProbe{twin: object.Twin, ping: max(object.Renewed, object.Ping) + 1}
		return WriteRegistration{Why: PingTwin, Renewed: r.probe.ping}
	case !object.Current, object.Resigned, !object.stands(), r.foreign():
		return r.send(Update, at)
	case object.Ping > object.Renewed, r.ownership != renewedByUs, at.Mono >= r.renewedAt+period:
		return r.send(Ack, at)
	}
	return nil
}

// withdraw deletes the object, or leaves it behind. While the candidate needs a successor, it only marks it, so that a coordinator chooses one.
func (r *registration) withdraw(needsSuccessor bool, at Instant) Effect {
	switch {
	case r.finished():
		return nil
	case !needsSuccessor && r.withdrawal.why == "":
		r.withdrawal.tries++
		return r.send(Delete, at)
	case !needsSuccessor:
		r.withdrawal.tries++
		return r.send(Leave, at)
	case !r.object.Resigned:
		return r.send(Resign, at)
	}
	return nil
}

func (r *registration) send(why RegistrationWrite, at Instant) Effect {
	r.inFlight = why
	// The in-tree coordinator wants renewTime past pingTime, whatever this machine's clock says.
	return WriteRegistration{Why: why, Renewed: max(at.Wall, r.object.Renewed+1, r.object.Ping+1), Resignation: r.withdrawal.why}
}

// succeeded records the response to the write in flight. A twin that it has pinged has answerTime to answer.
func (r *registration) succeeded(after Registration, answerTime, now time.Duration) {
	why := r.inFlight
	r.inFlight, r.retryAt = "", 0
	switch why {
	case Create, Update, Ack:
		r.see(after, now)
		r.ownership, r.renewedAt = renewedByUs, now
		if !after.stands() {
			r.needRenewal()
		}
	case PingTwin:
		r.see(after, now)
		r.retryAt = now + answerTime
	case Resign, Leave:
		r.see(after, now)
	case Delete:
		// The server does not say at which version it was deleted.
		r.object = Registration{Known: true, Kind: r.object.Kind, Version: max(r.object.Version, after.Version)}
	}
}

// failed ends the write in flight. The watch will show what is there now: perhaps the object of a twin that has answered
// after all.
func (r *registration) failed(retryAt time.Duration) {
	r.inFlight, r.probe, r.retryAt = "", twinProbe{}, retryAt
}

// SeeRegistration records the candidate's own object as the watch shows it.
func (m *Machine) SeeRegistration(r Registration, at Instant) []Effect {
	m.registration.see(r, at.Mono)
	return m.advance(at)
}

// RegistrationWritten records the outcome of a WriteRegistration. after is the object as the server returned it.
func (m *Machine) RegistrationWritten(outcome Outcome, after Registration, at Instant) []Effect {
	if outcome == Succeeded {
		m.registration.succeeded(after, m.config.RetryPeriod, at.Mono)
	} else {
		m.registration.failed(at.Mono + m.config.shortRetry())
	}
	return m.advance(at)
}

// writeRegistration returns the next write of the candidate's own object, in any role; nil if none is due.
func (m *Machine) writeRegistration(at Instant) Effect {
	r, now := &m.registration, at.Mono
	if why := m.resignation(now); why != r.withdrawal.why || !m.resigning(now) {
		r.withdrawal = withdrawal{why: why}
	}
	if !r.ready(now) {
		return nil
	}
	// A twin's time to answer ends at retryAt.
	r.probe.ping = 0
	switch {
	case m.intent.unhealthy && !m.intent.shutdown && !r.object.Exists:
		// The object shows that a replica wants to lead and cannot, also if it never has, and for longer than the TTL.
		return r.send(Create, at)
	case m.resigning(now):
		return r.withdraw(m.needsSuccessor(now), at)
	case !m.view.known():
		// A candidate that does not see the lease cannot lead. If the lease already names it, a former process was meant.
		return nil
	}
	return r.maintain(m.config.RegistrationPeriod, at)
}

// needsSuccessor reports whether a candidate that resigns may still transfer the lease to another.
func (m *Machine) needsSuccessor(now time.Duration) bool {
	if m.role.works() {
		return true
	}
	return m.Holds() && (m.endOfTerm() || m.awaitsSuccessor(now))
}

// meetTwin continues under the spare identity, as if the candidate had just been started. If it has written the lease
// under its current identity, it keeps that: the lease distinguishes the two processes.
func (m *Machine) meetTwin(at Instant) []Effect {
	m.registration.probe.ping = 0
	if m.config.Spare != "" && !m.write.everSent {
		config, intent, view := m.config, m.intent, m.view
		config.Identity, config.Spare = config.Spare, ""
		*m = New(config, at)
		m.intent = intent
		if view.known() {
			m.see(view.lease, at.Mono)
		}
	}
	return append([]Effect{MeetTwin{m.config.Identity}}, m.advance(at)...)
}
