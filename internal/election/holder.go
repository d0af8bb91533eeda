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
)

// held decides about a lease whose holder leads: it stays unless a live candidate has more merit (rules 5 to 7).
func (e *evaluation) held() Decision {
	holder := e.candidate(e.holder)
	if d, tooEarly := e.electorate.premature(holder); tooEarly {
		return d
	}
	if holder == nil {
		return e.leaveToNonCandidate()
	}
	if d, over := e.concludeRequest(); over {
		return d
	}
	rivals := e.rivalsOf(holder)
	if rivals.first() == "" {
		return e.keep(settled(ReasonOptimal))
	}
	if rivals.allHeldOff() {
		return e.keep(*rivals.passedOver)
	}
	if d, protected := e.protect(holder, e.candidate(rivals.first())); protected {
		return e.keep(d)
	}
	switch {
	case rivals.best != nil:
		return e.electorate.endTerm(holder, rivals.best)
	case len(rivals.unanswered) > 0:
		return e.pingRivals(rivals)
	}
	return e.keep(*rivals.passedOver)
}

// yielding decides about a lease whose holder was told to yield. It must never wait for a successor that cannot take over (rule 8).
func (e *evaluation) yielding() Decision {
	holder, preferred := e.candidate(e.holder), e.candidate(e.lease.Preferred)
	if holder == nil {
		return e.leaveToNonCandidate()
	}
	if d, over := e.concludeRequest(); over {
		return d
	}
	switch {
	case preferred == holder:
		// client-go steps down on any preferredHolder, its own name included.
		return e.letContinue("is the holder itself")
	case !e.mayPreempt(preferred, holder):
		return e.letContinue("must wait: the lease now forbids preemption")
	case !e.mayStillTakeOver(preferred, holder), !e.obeysPreferred(holder):
		return e.changeSuccessor(holder, preferred)
	}
	rivals := e.rivalsOf(preferred)
	switch {
	case rivals.best != nil && (!e.preemptionForbidden() || operatorPrefers(rivals.best, holder)):
		return e.electorate.endTerm(holder, rivals.best)
	case len(rivals.unanswered) > 0:
		return e.pingRivals(rivals)
	}
	d := Decision{Action: None, Reason: ReasonEndOfTerm, Candidate: preferred.Name, Undecided: rivals.awaited()}
	if until := protocol.WorkStopsBy(e.Lease); !until.IsZero() {
		d.Detail = "the work of " + holder.Name + " has stopped, which it waits for until " + protocol.Timestamp(until)
	} else if holder.ObeysAnnotations {
		d.Detail = "its work has stopped"
	}
	return e.awaitVacancy(d)
}

// successorWait is short, because the holder comes closer to giving up meanwhile.
const successorWait = 500 * time.Millisecond

// changeSuccessor replaces a preferred candidate that cannot take over, or else lets the holder continue. client-go would then renew, and
// count its whole renew deadline again, so the other candidates first get a moment to answer.
func (e *evaluation) changeSuccessor(holder, preferred *Verdict) Decision {
	rivals := e.rivalsOf(holder)
	switch next := e.candidate(rivals.first()); {
	case next == nil, !e.mayPreempt(next, holder):
	case rivals.best != nil:
		return e.electorate.endTerm(holder, rivals.best)
	case holder.ObeysAnnotations, !e.obeysPreferred(holder):
	case len(rivals.unanswered) > 0:
		return e.pingRivals(rivals)
	case rivals.awaited() && e.Now.Before(next.Observed.awaitedSince.Add(successorWait)):
		d := *rivals.passedOver
		d.RevisitAt = next.Observed.awaitedSince.Add(successorWait)
		return e.comparedWithHolder(d)
	}
	return e.letContinue(e.gone(preferred))
}

// revoked waits until the holder from which the lease was taken has stopped (rule 8).
func (e *evaluation) revoked() Decision {
	return e.awaitVacancy(Decision{Action: None, Reason: ReasonEndOfTerm, Candidate: e.lease.Preferred})
}

// replace returns the decision to end the holder's term by that action.
func (e *evaluation) replace(action Action, holder, next *Verdict) Decision {
	return e.comparedWithHolder(Decision{
		Action: action, Reason: ReasonBetterCandidate, Candidate: next.Name,
		interrupts: holder.Inadmissible == "",
		byStrategy: next.Priority == holder.Priority && !operatorPrefers(next, holder),
	})
}

// keep leaves the holder in office for the reason that d gives, and prepares an election if it does not renew.
func (e *evaluation) keep(d Decision) Decision {
	return e.prepareElection(e.comparedWithHolder(d), vacancy{reason: ReasonExpiring})
}

// leaveToNonCandidate implements rule 5.
func (e *evaluation) leaveToNonCandidate() Decision {
	return e.refuseRequest(e.keep(settled(ReasonHolderNotCoordinated)))
}

// letContinue takes back the end of the term. why completes a sentence about the preferred candidate.
func (e *evaluation) letContinue(why string) Decision {
	return Decision{Action: ClearPreferred, Reason: ReasonPreferredGone, Candidate: e.lease.Preferred, Detail: why}
}

// protect returns why the holder keeps the lease for now, although that candidate has more merit. The operator's settings do not hold up
// the operator's own request or drain.
func (e *evaluation) protect(holder, better *Verdict) (d Decision, protected bool) {
	minTermEnds, ignoredUntil := e.Observed.HolderSince.Add(e.resolved.MinTerm.Value), e.Observed.ignoredUntil
	urgent := e.operatorEndsTerm(better, holder) && !e.Now.Before(ignoredUntil)
	switch {
	case !urgent && e.preemptionForbidden():
		d = settled(ReasonPreemptionNever)
	case !urgent && e.Now.Before(minTermEnds):
		d = waiting(ReasonMinTerm)
		d.RevisitAt, d.Detail = minTermEnds, "its minimum term ends at "+protocol.Timestamp(minTermEnds)
	case e.Now.Before(ignoredUntil):
		d = waiting(ReasonHoldOff)
		d.RevisitAt, d.Detail = ignoredUntil, "it kept renewing after it was told to yield, and is left alone until "+protocol.Timestamp(ignoredUntil)
	case e.Now.Before(e.cordonsSettle(holder, better)):
		d = waiting(ReasonAwaitingCordons)
		d.RevisitAt, d.Detail = e.cordonsSettle(holder, better), "more nodes may be about to be cordoned"
	case !e.Observed.KnowsOverrun():
		// Waiting for a few renewals is quicker than assuming the worst, and the lease has a leader meanwhile.
		d = waiting(ReasonAwaitingRenewals)
		d.Detail = "the coordinator needs a few more renewals to learn how long the leader takes to stop"
	default:
		return Decision{}, false
	}
	d.Candidate = better.Name
	return d, true
}

func (e *evaluation) preemptionForbidden() bool {
	return e.resolved.NeverPreempt.Value
}

// mayPreempt reports whether the lease's own setting lets c, which may be nil, end the holder's term.
func (e *evaluation) mayPreempt(c, holder *Verdict) bool {
	return !e.preemptionForbidden() || e.operatorEndsTerm(c, holder)
}

// operatorEndsTerm reports whether a request or a drain is a reason to replace the holder by c, which may be nil. If the holder's drain
// could be carried out, the version rule may still put a candidate first that is drained itself.
func (e *evaluation) operatorEndsTerm(c, holder *Verdict) bool {
	if c == nil || operatorPrefers(c, holder) {
		return c != nil
	}
	for other := range e.ranking.admitted {
		if holder.Drained() && !other.Drained() && outranks(other, holder) && e.state(other, e.Now) != StateSuspect {
			return true
		}
	}
	return false
}

// mayStillTakeOver reports whether the preferred candidate, which may be nil, is still worth waiting for. Shortly before the claim
// expires it is pinged again.
func (e *evaluation) mayStillTakeOver(preferred, holder *Verdict) bool {
	return e.present(preferred) && outranks(preferred, holder) && !e.benched(preferred, e.Now)
}

// gone says what became of a candidate that was preferred or appointed.
func (e *evaluation) gone(c *Verdict) string {
	switch {
	case c == nil:
		return "is no longer a candidate"
	case c.Inadmissible != "":
		return c.Inadmissible
	case c.Absent != "":
		return c.Absent
	case e.state(c, e.Now) == StateSuspect:
		return "does not answer pings"
	case e.benched(c, e.Now):
		return "does not renew the Lease when it is appointed"
	}
	if holder := e.candidate(e.holder); holder != nil && outranks(c, holder) {
		return "cannot take over, because the holder can no longer be told to yield"
	}
	return "no longer ranks above the holder"
}
