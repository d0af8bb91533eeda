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

package election

import (
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// runOut implements rule 9 once the holder's claim has run out.
func (e *evaluation) runOut() (Decision, outcome) {
	switch {
	case e.Now.Before(e.claim.End()):
		return Decision{}, goOn
	case e.Observed.Basis == protocol.Exited:
		return e.elect(ReasonHolderExited), decided
	case protocol.PreferredOf(e.Lease) != "", e.holder == v1alpha1.RevokedHolder:
		return e.elect(ReasonTermEnded), decided
	}
	return e.elect(ReasonExpired), decided
}

// beforeVacancy is the first half of rule 9: shortly before the claim runs out, it pings the candidates that might win,
// so that the winner is known in time. Until then d stands.
func (e *evaluation) beforeVacancy(claim protocol.Claim, d Decision) Decision {
	end := claim.End()
	start := end.Add(-min(claim.Duration/3, e.Settings.ElectionDuration))
	if e.Now.Before(start) {
		d.noLaterThan(start)
		return d
	}
	d.noLaterThan(end)
	d.Undecided = true
	why := d.Reason
	if why == ReasonAwaitingTakeUp {
		why = ReasonNotTakenUp
	}
	if ping := e.contenders(end, why); len(ping) > 0 {
		if !d.Reason.known().awaitsEnd {
			d.Reason = ReasonExpiring
		}
		return Decision{Action: Ping, Reason: d.Reason, Candidate: d.Candidate, Pings: ping, Undecided: true, RevisitAt: d.RevisitAt}
	}
	return d
}

// succession returns the candidates that may be appointed at that time, best first, in three groups. Each is considered
// only if nobody in those before it is alive. The second has an appointee that did not take up, and candidates that are doubted
// (rule 23); the third has a holder that has just released the lease, since it is stopping or does not want it. An
// operator may ask for any of them.
func (e *evaluation) succession(why Reason, at time.Time) [3][]*Verdict {
	var groups [3][]*Verdict
	missed := why.known().missedTakeUp
	for i := range e.ranking.best() {
		c := &e.ranking.verdicts[i]
		if at.Before(e.Observed.benchedUntil(c.Name)) {
			continue
		}
		group := 0
		switch {
		case c.Requested:
		case why == ReasonReleased && c.Name == e.releaser(), why == ReasonHolderExited && c.Name == e.holder:
			group = 2
		case missed && c.Name == e.holder, e.doubted(c, at):
			group = 1
		}
		groups[group] = append(groups[group], c)
	}
	return groups
}

// releaser returns who has released the lease; "" if nobody has.
func (e *evaluation) releaser() string {
	if e.Observed.Dispute == protocol.Probing {
		return e.holder
	}
	return e.Observed.releasedBy
}

// contenders returns the candidates to ping in order to know who wins at that time: all that rank above the first that
// will then be alive.
func (e *evaluation) contenders(at time.Time, why Reason) []string {
	var ping []string
	for _, group := range e.succession(why, at) {
		open := false
		for _, c := range group {
			// The holder has had time to renew. If there is nobody else to wait for, the next group is pinged along
			// with it.
			others := c.Name != e.holder
			switch e.state(c, at) {
			case StateAlive:
				return ping
			case StateRegistered:
				ping = append(ping, c.Name)
				open = open || others
			case StateWaiting:
				open = open || others
			case StateSuspect:
			}
		}
		if open {
			return ping
		}
	}
	return ping
}

// elect appoints the winner of a vacancy, or finds out who is alive (rule 9).
func (e *evaluation) elect(why Reason) Decision {
	if ping := e.contenders(e.Now, why); len(ping) > 0 {
		return Decision{Action: Ping, Reason: why, Candidate: e.holder, Pings: ping, Undecided: true}
	}
	var silentHolder *Verdict
	for _, group := range e.succession(why, e.Now) {
		for _, c := range group {
			switch e.state(c, e.Now) {
			case StateAlive:
				if silentHolder != nil && e.interrupted() && emulatesOlder(silentHolder, c) {
					// An outage may have kept it from renewing, and the version rule is worth the time that an answer takes.
					return e.awaitAck(silentHolder)
				}
				return e.appoint(c.Candidate, why)
			case StateWaiting:
				if c.Name != e.holder || !why.known().hadItsTime && e.Observed.Dispute != protocol.Probing {
					return e.awaitAck(c)
				}
				// It has had enough time to show itself.
				silentHolder = c
			case StateSuspect, StateRegistered:
			}
		}
	}
	return e.nobodyAlive()
}

func (e *evaluation) awaitAck(c *Verdict) Decision {
	return Decision{Action: None, Reason: ReasonAwaitingAcks, Candidate: c.Name, Undecided: true, RevisitAt: c.Observed.Pinged.Add(e.Settings.ElectionDuration)}
}

// interrupted reports whether the coordinator has been unable to act since the last renewal, so that the holder may have been, too.
func (s *Snapshot) interrupted() bool {
	return s.Observed.Basis != protocol.Exited && s.Observed.Interrupted.After(s.Observed.Claim.Seen)
}

// nobodyAlive keeps pinging, with back-off, so that a lease whose candidates were all cut off for a while gets a leader
// when they are back. As long as anybody else can lead, suspects are left alone (rule 12).
func (e *evaluation) nobodyAlive() Decision {
	d := Decision{Action: None, Reason: ReasonNobodyAlive}
	for i := range e.ranking.best() {
		c := &e.ranking.verdicts[i]
		if until := e.Observed.benchedUntil(c.Name); e.Now.Before(until) {
			if d.Detail == "" {
				d.Candidate, d.Detail = c.Name, "does not take up, and is appointed again at "+protocol.Timestamp(until)
			}
			d.noLaterThan(until)
			continue
		}
		next := c.Observed.Pinged.Add(rePingDelay(e.Settings, c.Observed))
		if c.Observed.failures > 0 {
			if next = c.Observed.retryAt(); next.IsZero() {
				continue
			}
		}
		if e.Now.Before(next) {
			d.noLaterThan(next)
			continue
		}
		d.Pings = append(d.Pings, c.Name)
	}
	if len(d.Pings) > 0 {
		d.Action, d.Undecided = Ping, true
	}
	return d
}
