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
	// probationBase doubles with each failure, up to probationMax. That leaves a minute for the crashed leader's claim and the
	// hand-off, so that the version rule holds again within five.
	probationBase = 30 * time.Second
	probationMax  = 4 * time.Minute

	// longProbationBase and longProbationMax are for a process that fails again although it has stayed alive, so that staying
	// alive proves nothing.
	longProbationBase = 10 * time.Minute
	longProbationMax  = 2 * time.Hour

	// fullTerm is how long a leader must have been in office for a clean end to clear the failures of its origin. After
	// longTerm, any end does.
	fullTerm = time.Minute
	longTerm = 30 * time.Minute
)

// probation is the time that a candidate must stay alive because a term of its origin has failed.
type probation struct {
	failure
	// until is zero or in the past if a healthy leader may yield to the candidate.
	until time.Time
	long  bool
}

func (o *Observations) probationOf(c *Candidate) probation {
	i := slices.IndexFunc(o.Failures, func(f failure) bool { return f.includes(c.Candidate) })
	if i < 0 {
		return probation{}
	}
	f := o.Failures[i]
	alive := c.Observed.aliveSince
	sameProcess := f.Candidate == c.Name && !alive.After(f.At)
	failsWhileAlive := f.Streak > 1 && (f.Cause == notTakenUp || f.Cause == reversed)
	if sameProcess && failsWhileAlive {
		return probation{f, f.At.Add(backoff(longProbationBase, longProbationMax, f.Streak-2)), true}
	}
	return probation{f, latest(f.At, alive).Add(backoff(probationBase, probationMax, f.Count-1)), false}
}

// why completes a sentence that begins with the candidate's name.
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

// doubted reports whether others take precedence over the candidate for a lease that is vacant at that time. No leader is
// interrupted then, so a process that has restarted after a single failure keeps its rank.
func (o *Observations) doubted(c *Candidate, at time.Time) bool {
	p := o.probationOf(c)
	return at.Before(p.until) && (p.Candidate == c.Name || p.Count > 1)
}

// doubted reports whether a vacancy at that time goes to others first, unless it would go to a drained candidate.
func (e *evaluation) doubted(c *Verdict, at time.Time) bool {
	waits := func(v *Verdict) bool { return e.Observed.doubted(v.Candidate, at) || at.Before(e.returnsAt(v)) }
	if !waits(c) {
		return false
	}
	instead := slices.IndexFunc(e.ranking.best(), func(v Verdict) bool { return !waits(&v) && e.state(&v, at) != StateSuspect })
	return instead < 0 || !e.drainOverridesProbation(c, &e.ranking.verdicts[instead])
}

// pingOnProbation keeps pinging the candidates that only probation keeps from leading. A process that restarts under the same
// name shows its break by nothing but a late answer.
func (e *evaluation) pingOnProbation() Decision {
	d := waiting(ReasonProbation)
	holder := e.candidate(e.holder)
	if holder == nil || !e.ranking.ordered() {
		return d
	}
	for c := range e.ranking.admitted {
		p := e.Observed.probationOf(c.Candidate)
		mustStayAlive := !p.long && e.Now.Before(p.until)
		if !mustStayAlive || !outranks(c, holder) || !c.Observed.Pinged.IsZero() {
			continue
		}
		if due := c.Observed.lastSign().Add(probationPingPeriod); e.Now.Before(due) {
			d.noLaterThan(due)
		} else {
			d.Action, d.Pings, d.Detail = Ping, append(d.Pings, c.Name), cmp.Or(d.Detail, heldOff(c, p.why(), p.until))
		}
	}
	return d
}

// benched reports whether the candidate must not be appointed at that time; see Observations.benchedUntil.
func (e *evaluation) benched(c *Verdict, at time.Time) bool {
	return at.Before(e.Observed.benchedUntil(c.Name))
}

// missed returns how many times in a row the candidate did not take up an appointment, and when that was last found.
func (o *Observations) missed(candidate string) (times int, last time.Time) {
	for _, f := range o.Failures {
		if f.Candidate == candidate && f.Cause == notTakenUp {
			times = f.Streak
			last = f.At
		}
	}
	if a := o.Appointment; a != nil && a.Holder == candidate {
		times = times + 1
		last = o.Claim.End()
	}
	return times, last
}

// benchedUntil returns until when the candidate must not be appointed, even if nobody else is available; zero or in the
// past if it may be (rule 11).
func (o *Observations) benchedUntil(candidate string) time.Time {
	times, last := o.missed(candidate)
	if times < MaxAppointments {
		return time.Time{}
	}
	return last.Add(backoff(benchBase, benchMax, times-MaxAppointments))
}
