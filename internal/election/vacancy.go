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
	"cmp"
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// vacancy is an election that is due, or is about to be (rule 9). Its names are "" for no candidate.
type vacancy struct {
	// reason and detail are those of its decisions.
	reason Reason
	detail string
	// failed is an appointee that did not take up. It comes after all others but the one that is leaving.
	failed string
	// leaving is a holder that has released the lease or exited. It comes last.
	leaving string
	// overdue has had enough time to show itself, so the election does not wait for its answer.
	overdue string
}

// elect appoints the winner of a vacancy, or finds out who is alive.
func (e *evaluation) elect(v vacancy) Decision {
	d := e.chooseWinner(v)
	d.vacant = true
	if d.Reason == v.reason {
		d.Detail = v.detail
	}
	return d
}

func (e *evaluation) chooseWinner(v vacancy) Decision {
	if ping := e.contenders(v, e.Now); len(ping) > 0 {
		return Decision{Action: Ping, Reason: v.reason, Candidate: e.holder, Pings: ping, Undecided: true}
	}
	var silentHolder *Verdict
	groups := e.succession(v, e.Now)
	for _, c := range slices.Concat(groups[:]...) {
		switch state := e.state(c, e.Now); {
		case state == StateWaiting && c.Name == v.overdue:
			silentHolder = c
		case state == StateWaiting:
			return e.awaitAck(c)
		case state != StateAlive:
		case silentHolder != nil && e.interrupted() && emulatesOlder(silentHolder, c):
			// An outage may have kept it from renewing, and the version rule is worth the time that an answer takes.
			return e.awaitAck(silentHolder)
		default:
			return e.appoint(c, v.reason)
		}
	}
	return e.nobodyAlive()
}

func (e *evaluation) electAfterRelease() Decision {
	// The Lease still names the holder if its release was doubted.
	v := vacancy{reason: ReasonReleased, leaving: cmp.Or(e.holder, e.Observed.ReleasedBy()), overdue: e.holder}
	if v.leaving == "" {
		v.detail = "nobody holds the lease"
	}
	return e.elect(v)
}

// awaitVacancy waits for the claim to expire, for the reason that d gives.
func (e *evaluation) awaitVacancy(d Decision) Decision {
	return e.prepareElection(d, vacancy{reason: d.Reason})
}

// prepareElection pings the candidates that might win shortly before the claim expires, so that the winner is known in time. Until
// then d stands.
func (e *evaluation) prepareElection(d Decision, v vacancy) Decision {
	end := e.status.NotBefore
	if start := preparationStart(e.status, e.Settings); e.Now.Before(start) {
		d.noLaterThan(start)
		return d
	}
	d.noLaterThan(end)
	d.Undecided = true
	if ping := e.contenders(v, end); len(ping) > 0 {
		return Decision{Action: Ping, Reason: v.reason, Candidate: d.Candidate, Pings: ping, Undecided: true, RevisitAt: d.RevisitAt}
	}
	return d
}

// preparationStart returns when the last third of a claim begins, or its last election duration if that is shorter.
func preparationStart(status protocol.Status, settings *policy.Settings) time.Time {
	return status.NotBefore.Add(-min(status.NotBefore.Sub(status.Since)/3, settings.ElectionDuration))
}

// The groups of a succession. Each is considered only if no candidate in those before it is alive.
const (
	inGoodStanding = iota
	failedOrDoubted
	leaving
	groupCount
)

// succession returns the candidates that may be appointed at that time, best first within each group. An operator may ask for any of them.
func (e *evaluation) succession(v vacancy, at time.Time) (groups [groupCount][]*Verdict) {
	for c := range e.ranking.admitted {
		group := inGoodStanding
		switch {
		case e.benched(c, at):
			continue
		case c.Requested:
		case c.Name == v.leaving:
			group = leaving
		case c.Name == v.failed, e.doubted(c, at):
			group = failedOrDoubted
		}
		groups[group] = append(groups[group], c)
	}
	return groups
}

// contenders returns the candidates to ping in order to know who wins at that time: all that rank above the first that
// will then be alive.
func (e *evaluation) contenders(v vacancy, at time.Time) []string {
	var ping []string
	for _, group := range e.succession(v, at) {
		mayAnswer := false
		for _, c := range group {
			state := e.state(c, at)
			if state == StateAlive {
				return ping
			}
			if state == StateRegistered {
				ping = append(ping, c.Name)
			}
			// The holder has had time to renew. If there is no other to wait for, the next group is pinged along with it.
			mayAnswer = mayAnswer || state != StateSuspect && c.Name != e.holder
		}
		if mayAnswer {
			return ping
		}
	}
	return ping
}

func (e *evaluation) awaitAck(c *Verdict) Decision {
	return Decision{Action: None, Reason: ReasonAwaitingAcks, Candidate: c.Name, Undecided: true, RevisitAt: e.answerDue(c.Observed)}
}

// interrupted reports whether the coordinator has been unable to act since the last renewal, so that the holder may have been, too.
func (s *Snapshot) interrupted() bool {
	return s.Observed.Basis != protocol.Exited && s.Observed.interruptedSince(s.Observed.Claim.Seen)
}

// nobodyAlive keeps pinging, with back-off, so that a lease whose candidates were all cut off for a while gets a leader
// when they are back. As long as anybody else can lead, suspects are left alone (rule 12).
func (e *evaluation) nobodyAlive() Decision {
	d := waiting(ReasonNobodyAlive)
	for c := range e.ranking.admitted {
		if until := e.Observed.benchedUntil(c.Name); e.Now.Before(until) {
			if d.Detail == "" {
				d.Candidate, d.Detail = c.Name, "does not renew the Lease when it is appointed, and gets another chance at "+protocol.Timestamp(until)
			}
			d.noLaterThan(until)
			continue
		}
		next := c.Observed.Pinged.Add(rePingDelay(e.Settings, c.Observed))
		if c.Observed.failures > 0 {
			next = c.Observed.retryAt()
		}
		if next.IsZero() {
			// Its ping is being retried.
			continue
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
