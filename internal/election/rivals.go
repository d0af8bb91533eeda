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

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// rivals are the candidates that have more merit than a holder or an appointee.
type rivals struct {
	// best is the first of them that is alive, unless one that ranks above it has yet to answer.
	best *Verdict
	// unanswered are those to ping before anything can be decided.
	unanswered []string
	// passedOver says, if neither is set, why the first one that may take over later does not do so now; nil if there
	// is none.
	passedOver *Decision
}

// rivalsOf returns the rivals of v. Those on probation count if v is drained, and no other can take over.
func (e *evaluation) rivalsOf(v *Verdict) rivals {
	r := e.findRivals(v, false)
	if v.Drained() && r.allHeldOff() {
		return e.findRivals(v, true)
	}
	return r
}

// findRivals goes through the candidates, best first, as far as needed.
func (e *evaluation) findRivals(v *Verdict, lastResort bool) rivals {
	var r rivals
	for c := range e.ranking.admitted {
		if !outranks(c, v) {
			break
		}
		// A suspect is passed over without being held off.
		state := e.state(c, e.Now)
		if state == StateSuspect || e.benched(c, e.Now) {
			continue
		}
		exited := e.exitingUntil(c)
		mayBeGone := c.Observed.Moved.Before(exited)
		if mayBeGone && state == StateAlive {
			if e.Now.Before(exited) {
				continue
			}
			state = StateRegistered
		}
		if d, mustWait := e.reasonToWait(c, v, lastResort); mustWait {
			if r.passedOver == nil && !mayBeGone {
				r.passedOver = &d
			}
			continue
		}
		switch state {
		case StateRegistered:
			r.unanswered = append(r.unanswered, c.Name)
			continue
		case StateWaiting:
			r.passedOver = &Decision{Action: None, Reason: ReasonBetterPinged, Candidate: c.Name, Undecided: true}
		case StateAlive:
			if len(r.unanswered) == 0 {
				r.best = c
			}
		}
		break
	}
	return r
}

// exitingUntil returns until when the answers of a candidate do not show that it stays. A program on client-go releases its lease
// when it exits, and answers pings until it is gone.
func (e *evaluation) exitingUntil(c *Verdict) time.Time {
	if c.Name != e.Observed.LastRelease.By || c.ObeysAnnotations || c.Name == e.request.To {
		return time.Time{}
	}
	return e.Observed.LastRelease.At.Add(e.Settings.ElectionDuration)
}

// pingRivals pings those that have to answer before anything can be decided.
func (e *evaluation) pingRivals(r rivals) Decision {
	return e.comparedWithHolder(Decision{Action: Ping, Reason: ReasonBetterCandidate, Pings: r.unanswered, Undecided: true})
}

// first returns the name of the rival that is next in line; "" if there is none.
func (r rivals) first() string {
	switch {
	case r.best != nil:
		return r.best.Name
	case len(r.unanswered) > 0:
		return r.unanswered[0]
	case r.passedOver != nil:
		return r.passedOver.Candidate
	}
	return ""
}

// allHeldOff reports whether there are rivals, and each has to wait; see reasonToWait.
func (r rivals) allHeldOff() bool {
	mayTakeOver := r.best != nil || len(r.unanswered) > 0
	return !mayTakeOver && r.passedOver != nil && !r.awaited()
}

// awaited reports whether one of them was pinged and may still answer.
func (r rivals) awaited() bool {
	return r.passedOver != nil && r.passedOver.Reason == ReasonBetterPinged
}

// outranks reports whether c has more merit than v. An inadmissible holder has less than any candidate.
func outranks(c, v *Verdict) bool {
	if c.Name == v.Name || c.Inadmissible != "" {
		return false
	}
	return v.Inadmissible != "" || merit(c, v) < 0
}

// reasonToWait returns why c must not take the lease from v yet, if that is so.
func (e *evaluation) reasonToWait(c, v *Verdict, lastResort bool) (d Decision, mustWait bool) {
	if e.onlyFallbackPrefers(c, v) {
		d = settled(ReasonOptimal).because("a fallback for a failing strategy replaces no healthy leader")
		d.Candidate = c.Name
		return d, true
	}
	if until, why := e.holdOffFrom(c, v, lastResort); e.Now.Before(until) {
		return Decision{
			Action: None, Reason: ReasonHoldOff, Candidate: c.Name, RevisitAt: until, Detail: heldOff(c, why, until),
			KeptByRequest: until.Equal(e.holdUntil(c, v)),
		}, true
	}
	return e.awaitReadiness(c, v, lastResort)
}

// readinessPatience is how long a Pod of another version is given to become ready without leading. If a program is ready only while it
// leads, its rollout would otherwise never end. It is half of a Deployment's default progress deadline.
const readinessPatience = rolloutDeadline / 2

// awaitReadiness keeps a leader that must exit to yield from yielding to a candidate whose Pod is not ready, unless an operator asks for
// that. The leader may take a server along, which that Pod cannot replace yet.
func (e *evaluation) awaitReadiness(c, v *Verdict, lastResort bool) (d Decision, mustWait bool) {
	operatorAsks := c.Requested || lastResort && v.Drain >= strategy.Drained
	// Programs on client-go exit when they lose the lease.
	staysUp := v.ObeysAnnotations && !v.ExitsToYield
	if c.UnreadySince.IsZero() || staysUp || operatorAsks || v.Inadmissible != "" || e.status.Phase == protocol.PhaseAppointed {
		return d, false
	}
	d = waiting(ReasonAwaitingReadiness).because("the Pod of " + c.Name + " is not ready")
	d.Candidate = c.Name
	if versionOf(c.Candidate.Candidate) == versionOf(v.Candidate.Candidate) {
		return d, true
	}
	d.RevisitAt = c.UnreadySince.Add(readinessPatience)
	return d, e.Now.Before(d.RevisitAt)
}

// holdOffFrom returns until when c must not take the lease from v, and why. A healthy leader is protected better than
// an appointee that does not work yet. A leader that must not lead, or that an operator wants replaced, yields to any candidate
// that is known to run.
func (e *evaluation) holdOffFrom(c, v *Verdict, lastResort bool) (until time.Time, why string) {
	if reported := e.electorate.exitReportedBy(c); e.Now.Before(reported) {
		return reported, "has just released the lease, so it may have exited"
	}
	chosenDespiteCordon := v.Drain == strategy.Cordoned && v.Cordoned.Before(e.Observed.HolderSince) && e.Now.Before(e.holdUntil(c, v))
	requested, relievesDrained := c.Requested && !v.Requested, lastResort && e.drainOverridesProbation(c, v) && !chosenDespiteCordon
	if v.Inadmissible != "" || requested || relievesDrained {
		return time.Time{}, ""
	}
	leads := v.Name == e.holder && e.status.Phase != protocol.PhaseAppointed
	if leads || e.Observed.doubted(c.Candidate, e.Now) {
		p := e.Observed.probationOf(c.Candidate)
		until, why = p.until, p.why()
	}
	if back := e.returnsAt(c); !v.Drained() && c.Priority <= v.Priority && back.After(until) {
		until, why = back, "has just lost the lease, so it may be about to be upgraded"
	}
	if held := e.holdUntil(c, v); held.After(until) {
		return held, "has to wait because an operator has asked for " + v.Name
	}
	return until, why
}

func heldOff(c *Verdict, why string, until time.Time) string {
	return c.Name + " " + why + ", and is held off until " + protocol.Timestamp(until)
}
