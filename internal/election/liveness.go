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

	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// State is what is known of a candidate's process.
type State string

// States of a candidate.
const (
	// StateAlive: the candidate has registered, renewed its LeaseCandidate or answered a ping within the last
	// `--election-duration`. An older answer still counts if the coordinator has not yet made the decision for which it sent the
	// ping.
	StateAlive State = "Alive"
	// StateRegistered: the candidate has not been pinged for a while. The coordinator will ping it before choosing it as the next
	// leader.
	StateRegistered State = "Registered"
	// StateWaiting: the candidate was pinged, and still has time to answer.
	StateWaiting State = "Waiting"
	// StateSuspect: the candidate was pinged, and did not answer in time.
	StateSuspect State = "Suspect"
	// StateInadmissible: the candidate is left out of the election, for example because its LeaseCandidate has expired or an
	// operator has barred it.
	StateInadmissible State = "Inadmissible"
)

// States lists all states of a candidate.
func States() []State {
	return []State{StateAlive, StateRegistered, StateWaiting, StateSuspect, StateInadmissible}
}

// state returns the state that an admissible candidate will have at that time if it gives no further sign of life.
func (e *evaluation) state(c *Verdict, at time.Time) State {
	o := c.Observed
	recent := at.Sub(o.Moved) <= e.Settings.ElectionDuration || e.Observed.Answered(o)
	switch {
	case c.Absent != "":
		return StateSuspect
	case o.Pinged.IsZero() && !o.Moved.IsZero() && recent:
		return StateAlive
	case o.Pinged.IsZero():
		return StateRegistered
	case e.MissedPing(o):
		return StateSuspect
	case !o.failed.IsZero() && !e.Now.Before(o.retryAt()):
		return StateRegistered
	}
	return StateWaiting
}

// present reports whether a candidate, which may be nil, is admissible and has left no ping unanswered.
func (e *evaluation) present(c *Verdict) bool {
	return c != nil && c.Inadmissible == "" && e.state(c, e.Now) != StateSuspect
}

// pingSilent pings every registered candidate, admissible or not, that has been silent for half its TTL (rule 14). The
// dead are then noticed before their TTL ends, and the living are not taken for dead. While a lease was paused, TTLs
// may have ended; those candidates count again once they answer. Suspects have been pinged already, and are pinged
// again only while nobody could lead.
func (e *evaluation) pingSilent() Decision {
	d := waiting(ReasonCandidateDead)
	for i := range e.ranking.verdicts {
		v := &e.ranking.verdicts[i]
		if due := e.pingDue(v); due.IsZero() || e.Now.Before(due) {
			continue
		}
		d.Action, d.Pings = Ping, append(d.Pings, v.Name)
		if e.fresh(v.Candidate) {
			d.Reason = ReasonCandidateTTL
		}
	}
	return d
}

// pingDue returns when rule 14 pings the candidate; zero for never.
func (e *evaluation) pingDue(v *Verdict) time.Time {
	o := v.Observed
	switch {
	case v.Superseded:
		// Its process is pinged through its other registration.
		return time.Time{}
	case v.IsLeftBehind():
		// Its process answers no ping, and renews the object by itself when it stands again.
		return time.Time{}
	case o.Pinged.IsZero():
		return o.lastSign().Add(e.Settings.CandidateTTL / 2)
	case o.failures > 0:
		// The last ping was not delivered.
		due := o.retryAt()
		needed := e.ranking.admissible == 0 || e.status.Phase == protocol.PhaseVacant
		if !due.IsZero() && !needed {
			due = o.failed.Add(rePingMax)
		}
		return due
	case e.ranking.admissible == 0 && e.onlyStale(v) && !e.collectable(v):
		// If it is up to us to collect the dead, rule 16 pings them, and stops at some point. So do these pings.
		if due := o.Pinged.Add(rePingDelay(e.Settings, o)); due.Before(o.lastSign().Add(2 * e.Settings.CandidateTTL)) {
			return due
		}
	}
	return time.Time{}
}

// onlyStale reports whether an answer to a ping would make the candidate admissible again.
func (e *evaluation) onlyStale(v *Verdict) bool {
	return v.IneligibleAt(e.Now) == "" && !e.fresh(v.Candidate)
}

// rePingDelay returns how long to wait before a suspect is pinged again (rule 12).
func rePingDelay(settings *policy.Settings, o CandidateObservations) time.Duration {
	return backoff(settings.ElectionDuration, rePingMax, o.Unanswered-1)
}

// pingSuccessor pings the first candidate in the order of succession, other than the holder, unless it has given a sign
// of life since another candidate joined (rule 15). A process that restarts leaves a registration behind under its
// former name, often one that ranks high. Pinging it now keeps it from delaying the next election. The next in order is
// pinged only if the first does not answer, so that a join costs about one ping however many candidates there are.
func (e *evaluation) pingSuccessor() Decision {
	d := waiting(ReasonCandidateJoined)
	// A hand-off pings its successor itself. An earlier ping could call it off after a client-go holder has already given up.
	if !e.ranking.ordered() || e.status.Phase == protocol.PhaseYielding {
		return d
	}
	var joined time.Time
	for c := range e.ranking.admitted {
		if !c.Observed.Initial {
			joined = latest(joined, c.Observed.Seen)
		}
	}
	for c := range e.ranking.admitted {
		state := e.state(c, e.Now)
		if c.Name == e.holder || e.benched(c, e.Now) || state == StateSuspect {
			continue
		}
		if state != StateWaiting && c.Observed.lastSign().Before(joined) {
			d.Action, d.Pings = Ping, []string{c.Name}
		}
		break
	}
	return d
}
