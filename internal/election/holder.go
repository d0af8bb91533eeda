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
	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// revoked waits until the claim of a holder whose lease was revoked has run out (rule 8).
func (e *evaluation) revoked() (Decision, outcome) {
	if e.holder != v1alpha1.RevokedHolder {
		return Decision{}, goOn
	}
	return e.beforeVacancy(*e.claim, Decision{Action: None, Reason: ReasonEndOfTerm, Candidate: protocol.PreferredOf(e.Lease)}), decided
}

// heldByStranger implements rule 5.
func (e *evaluation) heldByStranger() (Decision, outcome) {
	if e.candidate(e.holder) != nil {
		return Decision{}, goOn
	}
	return e.beforeVacancy(*e.claim, Decision{Action: None, Reason: ReasonHolderNotCoordinated}), decided
}

// toldToYield decides once the holder was told to yield. A lease must never wait for a successor that cannot take over
// (rule 8).
func (e *evaluation) toldToYield() (Decision, outcome) {
	preferred := protocol.PreferredOf(e.Lease)
	if preferred == "" {
		return Decision{}, goOn
	}
	holder, p := e.candidate(e.holder), e.candidate(preferred)
	letGoOn := Decision{Action: ClearPreferred, Reason: ReasonPreferredGone, Candidate: preferred}
	switch {
	case preferred == e.holder:
		// client-go steps down on any preferredHolder, its own name included.
		letGoOn.Detail = "is the holder itself"
		return letGoOn, decided
	case e.preemptionForbidden() && (p == nil || !operatorPrefers(p, holder)):
		letGoOn.Detail = "must wait: the lease now forbids preemption"
		return letGoOn, decided
	case p == nil, !e.mayStillTakeOver(p, holder), !e.obeysPreferred(holder):
		if rivals := e.rivalsOf(holder); rivals.best != nil {
			return e.endTerm(rivals.best, holder), decided
		}
		letGoOn.Detail = e.gone(p)
		return letGoOn, decided
	}
	rivals := e.rivalsOf(p)
	switch {
	case rivals.best != nil:
		return e.endTerm(rivals.best, holder), decided
	case len(rivals.unanswered) > 0:
		return rivals.ping(), decided
	}
	return e.beforeVacancy(*e.claim, Decision{Action: None, Reason: ReasonEndOfTerm, Candidate: preferred, Undecided: rivals.awaited()}), decided
}

// surpassed implements rule 7: somebody has more merit than the holder.
func (e *evaluation) surpassed() (Decision, outcome) {
	holder := e.candidate(e.holder)
	rivals := e.rivalsOf(holder)
	var better string
	switch {
	case rivals.best != nil:
		better = rivals.best.Name
	case len(rivals.unanswered) > 0:
		better = rivals.unanswered[0]
	case rivals.passedOver == nil:
		return Decision{}, goOn
	case rivals.passedOver.Reason == ReasonHoldOff:
		return e.beforeVacancy(*e.claim, *rivals.passedOver), decided
	default:
		better = rivals.passedOver.Candidate
	}
	if kept, outcome := e.keptFrom(better); outcome == decided {
		return e.beforeVacancy(*e.claim, kept), decided
	}
	switch {
	case rivals.best != nil:
		return e.endTerm(rivals.best, holder), decided
	case len(rivals.unanswered) > 0:
		return rivals.ping(), decided
	}
	return e.beforeVacancy(*e.claim, *rivals.passedOver), decided
}

// unsurpassed implements rule 6.
func (e *evaluation) unsurpassed() (Decision, outcome) {
	return e.beforeVacancy(*e.claim, Decision{Action: None, Reason: ReasonOptimal}), decided
}

// keptFrom returns why the holder keeps the lease although that candidate has more merit; goOn if it does not. An
// operator's request or drain is not kept waiting.
func (e *evaluation) keptFrom(better string) (Decision, outcome) {
	d := Decision{Action: None, Candidate: better}
	ignores := e.Now.Before(e.Observed.ignoredUntil)
	urgent := operatorPrefers(e.candidate(better), e.candidate(e.holder)) && !ignores
	switch termEnds := e.Observed.HolderSince.Add(e.Settings.MinTerm); {
	case !urgent && e.preemptionForbidden():
		d.Reason = ReasonPreemptionNever
	case !urgent && e.Now.Before(termEnds):
		d.Reason, d.RevisitAt = ReasonMinTerm, termEnds
		d.Detail = "its minimum term ends at " + protocol.Timestamp(termEnds)
	case ignores:
		d.Reason, d.RevisitAt = ReasonHoldOff, e.Observed.ignoredUntil
		d.Detail = "it kept renewing after it was told to yield, and is left alone until " + protocol.Timestamp(e.Observed.ignoredUntil)
	case !e.Observed.KnowsOverrun():
		// Waiting for two renewals is quicker than assuming the worst, and the lease has a leader meanwhile.
		d.Reason, d.Detail = ReasonAwaitingRenewals, "its next renewals will show how long it takes to stop"
	default:
		return Decision{}, goOn
	}
	return d, decided
}

func (e *evaluation) preemptionForbidden() bool {
	return e.Lease.Annotations[v1alpha1.PreemptionAnnotation] == v1alpha1.PreemptionNever
}

// mayStillTakeOver reports whether the preferred candidate is still worth waiting for: it ranks above the holder and
// has not left a ping unanswered. Shortly before the claim runs out it is pinged again.
func (e *evaluation) mayStillTakeOver(p, holder *Verdict) bool {
	return e.outranks(p, holder) && e.state(p, e.Now) != StateSuspect && !e.Now.Before(e.Observed.benchedUntil(p.Name))
}

// obeysPreferred reports whether preferredHolder can tell the holder to yield.
func (e *evaluation) obeysPreferred(holder *Verdict) bool {
	return e.FieldsKept || holder.ObeysAnnotations
}

// endTerm tells the holder to yield to best, in a way that the holder obeys.
func (e *evaluation) endTerm(best, holder *Verdict) Decision {
	action := Prefer
	if !e.obeysPreferred(holder) {
		action = Revoke
	}
	return Decision{Action: action, Reason: ReasonBetterCandidate, Candidate: best.Name, interrupts: holder.Inadmissible == "",
		byStrategy: best.Priority == holder.Priority && !operatorPrefers(best, holder)}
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
	case e.Now.Before(e.Observed.benchedUntil(c.Name)):
		return "does not take up its appointments"
	}
	if holder := e.candidate(e.holder); holder != nil && c.Name != e.holder && e.outranks(c, holder) {
		return "can no longer be signalled to the holder"
	}
	return "no longer ranks above the holder"
}
