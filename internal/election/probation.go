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
)

// The durations of probation (rule 23).
const (
	// A probation lasts probationBase, and doubles with each failure up to probationMax. That leaves one minute for the crashed leader's
	// claim and the hand-off, so that the version rule holds again within five minutes.
	probationBase = 30 * time.Second
	probationMax  = 4 * time.Minute

	// longProbationBase and longProbationMax apply to a process that fails repeatedly without restarting. For such a process, staying alive
	// is no evidence of recovery.
	longProbationBase = 10 * time.Minute
	longProbationMax  = 2 * time.Hour

	// A term clears the failures of the leader's origin if it lasts fullTerm and ends cleanly, or if it lasts longTerm.
	fullTerm = time.Minute
	longTerm = 30 * time.Minute
)

// probation is the period for which a candidate must stay alive, after a failed term, before a healthy leader yields to it.
type probation struct {
	failure
	// until is when the probation ends. It is zero or in the past if the candidate is not on probation.
	until time.Time
	// extended is true for the long probation of a process that fails without restarting.
	extended bool
}

func (o *Observations) probationOf(c *Candidate) probation {
	i := slices.IndexFunc(o.Failures, func(f failure) bool { return f.includes(c.Candidate) })
	if i < 0 {
		return probation{}
	}
	f := o.Failures[i]
	aliveSince := c.Observed.aliveSince
	sameProcess := f.Candidate == c.Name && !aliveSince.After(f.At)
	failsWhileAlive := f.Streak > 1 && (f.Cause == notTakenUp || f.Cause == reversed)
	if sameProcess && failsWhileAlive {
		return probation{f, f.At.Add(backoff(longProbationBase, longProbationMax, f.Streak-2)), true}
	}
	return probation{f, latest(f.At, aliveSince).Add(backoff(probationBase, probationMax, f.Count-1)), false}
}

// why describes the probation for users, as the rest of a sentence that begins with the candidate's name.
func (p probation) why() string {
	switch p.Cause {
	case notTakenUp:
		return "is on probation after an appointment was not taken up"
	case stoppedEarly:
		return "is on probation after a failed hand-off"
	case reversed:
		return "is on probation after a hand-off was reversed"
	}
	return "is on probation after it lost the lease"
}

// doubted reports whether the candidate's probation gives other candidates precedence for a lease that is vacant at the given time. Filling
// a vacancy interrupts no leader, so a process that has restarted after a single failure keeps its rank.
func (o *Observations) doubted(c *Candidate, at time.Time) bool {
	p := o.probationOf(c)
	return at.Before(p.until) && (p.Candidate == c.Name || p.Count > 1)
}

// doubted reports whether other candidates take precedence over c for a lease that is vacant at the given time. A drained candidate takes
// precedence only if c has failed since the drain began.
func (e *evaluation) doubted(c *Verdict, at time.Time) bool {
	mustWait := func(v *Verdict) bool { return e.Observed.doubted(v.Candidate, at) || at.Before(e.returnsAt(v)) }
	if !mustWait(c) {
		return false
	}
	alternative := slices.IndexFunc(e.ranking.best(), func(v Verdict) bool { return !mustWait(&v) && e.state(&v, at) != StateSuspect })
	return alternative < 0 || !e.drainOverridesProbation(c, &e.ranking.verdicts[alternative])
}

// pingOnProbation keeps pinging the candidates that would lead if they were not on probation. A late answer is the only sign that a process
// has restarted under the same name.
func (e *evaluation) pingOnProbation() Decision {
	d := waiting(ReasonProbation)
	holder := e.candidate(e.holder)
	if holder == nil || !e.ranking.ordered() {
		return d
	}
	for c := range e.ranking.admitted {
		p := e.Observed.probationOf(c.Candidate)
		mustStayAlive := !p.extended && e.Now.Before(p.until)
		if !mustStayAlive || !outranks(c, holder) || !c.Observed.Pinged.IsZero() {
			continue
		}
		if nextPingAt := c.Observed.lastSign().Add(probationPingPeriod); e.Now.Before(nextPingAt) {
			d.noLaterThan(nextPingAt)
		} else {
			d.Action = Ping
			d.Pings = append(d.Pings, c.Name)
			d.Detail = cmp.Or(d.Detail, heldOff(c, p.why(), p.until))
		}
	}
	return d
}

// benched reports whether the candidate must not be appointed at the given time, because it has missed too many appointments.
func (e *evaluation) benched(c *Verdict, at time.Time) bool {
	return at.Before(e.Observed.benchedUntil(c.Name))
}

// missed returns how many consecutive appointments the candidate did not take up, and when the last miss was detected.
func (o *Observations) missed(candidate string) (count int, last time.Time) {
	for _, f := range o.Failures {
		if f.Candidate == candidate && f.Cause == notTakenUp {
			count = f.Streak
			last = f.At
		}
	}
	if a := o.Appointment; a != nil && a.Holder == candidate {
		count = count + 1
		last = o.Claim.End()
	}
	return count, last
}

// benchedUntil returns the time until which the candidate must not be appointed, even if no other candidate is available (rule 11). The
// time is zero or in the past if the candidate may be appointed.
func (o *Observations) benchedUntil(candidate string) time.Time {
	count, last := o.missed(candidate)
	if count < MaxAppointments {
		return time.Time{}
	}
	return last.Add(backoff(benchBase, benchMax, count-MaxAppointments))
}
