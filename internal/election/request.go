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
	"fmt"
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

const (
	// requestTime is how long a request is open that does not say until when.
	requestTime = 5 * time.Minute
	// requestHold is how long the new holder stays if the request does not say that. Otherwise a candidate with more
	// merit would take over at once.
	requestHold = 5 * time.Minute
)

// request returns what an operator asks for in the annotations of the Lease (rule 26). From is who leads until then,
// whether the request says so or not.
func (s *Snapshot) request() protocol.Request {
	if s.Lease == nil {
		return protocol.Request{}
	}
	r := protocol.RequestOf(s.Lease.Annotations)
	r.From = cmp.Or(s.podOf(r.From), s.lastHolder())
	return r
}

// lastHolder returns who leads or, if nobody does, who did last; "" if that is not known.
func (s *Snapshot) lastHolder() string {
	if holder := protocol.HolderOf(s.Lease); holder != v1alpha1.RevokedHolder {
		return cmp.Or(holder, s.Observed.releasedBy)
	}
	return s.revokedHolder()
}

// requestLapses returns when the request lapses. A hand-off that has begun is given the time that it takes.
func (e *evaluation) requestLapses() time.Time {
	until := e.request.Until
	if until.IsZero() {
		until = e.Observed.requestedSince.Add(requestTime)
	}
	return latest(until, e.Observed.yieldsBy)
}

// asksFor reports whether an open request ranks the candidate above all others. If anybody will do, only those that are
// neither drained nor doubted are asked for. A candidate that is newer than the version rule allows is asked for only if the request says
// that it may be.
func (e *evaluation) asksFor(c, oldest *Verdict) bool {
	r := &e.request
	switch last := e.lastHolder(); {
	case !r.FulfilledBy(c.Name), last != "" && last != r.From, !e.Now.Before(e.requestLapses()), !r.AllowSkew && oldest != nil && emulatesOlder(oldest, c):
		return false
	}
	return r.To == c.Name || !c.Drained && !e.Observed.doubted(c.Candidate, e.Now) && !e.returned(c)
}

// returned reports whether the candidate is what the leader that is to yield has come back as: kube-controller-manager exits when
// it loses its lease, and registers under a new name before another has taken over.
func (e *evaluation) returned(c *Verdict) bool {
	host := strategy.HostOf(e.request.From)
	if from := e.candidate(e.request.From); from != nil {
		host = from.Node
	}
	return c.Node != "" && c.Node == host && !c.Observed.Initial && c.Observed.Seen.After(e.Observed.requestedSince)
}

// emulatesOlder reports whether a emulates an older version than b, if the strategy goes by that.
func emulatesOlder(a, b *Verdict) bool {
	return len(a.Keys) > 0 && len(b.Keys) > 0 && a.Keys[0].Name == strategy.EmulationVersion && strategy.Compare(a.Keys[:1], b.Keys[:1]) < 0
}

// oldest returns the candidate that emulates the oldest version of all that may lead and answer; nil if there is none.
func (e *evaluation) oldest() *Verdict {
	var oldest *Verdict
	for i := range e.ranking.verdicts {
		v := &e.ranking.verdicts[i]
		if v.Inadmissible == "" && !v.skewAllowed && e.state(v, e.Now) != StateSuspect && (oldest == nil || emulatesOlder(v, oldest)) {
			oldest = v
		}
	}
	return oldest
}

// requestOver implements the end of rule 26, while somebody leads: the request is fulfilled, has lapsed, or cannot be
// fulfilled. An open one only ranks its target first, and the other rules do the rest.
func (e *evaluation) requestOver() (Decision, outcome) {
	r := &e.request
	switch {
	case r.To == "" && r.HoldUntil.IsZero():
		return Decision{}, goOn
	case r.To == "" && e.Now.Before(r.HoldUntil):
		return Decision{RevisitAt: r.HoldUntil}, goOn
	case r.To == "":
		return e.endRequest(ReasonRequestOver, e.holder+" was to stay until "+protocol.Timestamp(r.HoldUntil)), decided
	case r.FulfilledBy(e.holder) && protocol.PreferredOf(e.Lease) == "":
		return e.endRequest(ReasonRequestOver, e.holder+" leads"), decided
	case r.FulfilledBy(e.holder):
		// It is first told that it need not yield.
		return Decision{}, goOn
	case !e.Now.Before(e.requestLapses()):
		return e.endRequest(ReasonRequestLapsed, e.holder+" still leads, and the request was open until "+protocol.Timestamp(e.requestLapses())), decided
	}
	if why := e.requestRefused(); why != "" {
		return e.endRequest(ReasonRequestRefused, why), decided
	}
	return Decision{RevisitAt: e.requestLapses()}, goOn
}

func (e *evaluation) endRequest(why Reason, detail string) Decision {
	return Decision{Action: EndRequest, Reason: why, Detail: detail, Request: e.requestText()}
}

// requestRefused returns why nobody can take over as the request asks; "" if somebody can.
func (e *evaluation) requestRefused() string {
	r, c := &e.request, e.candidate(e.request.To)
	mayLead := func(c *Verdict) bool {
		return c.Requested && e.state(c, e.Now) != StateSuspect && !e.Now.Before(e.Observed.benchedUntil(c.Name))
	}
	switch {
	case r.From != e.holder:
		return e.holder + " leads, not " + r.From
	case e.Now.Before(e.Observed.ignoredUntil):
		return e.holder + " does not yield when it is told to"
	case r.To == v1alpha1.HandoffToAnyone:
		if !slices.ContainsFunc(e.ranking.best(), func(v Verdict) bool { return mayLead(&v) }) {
			return "nobody else may take over"
		}
	case c == nil:
		return r.To + " is not a candidate"
	case c.Inadmissible == "" && !c.Requested:
		older := e.oldest()
		return fmt.Sprintf("%s emulates %s, which is newer than %s of %s; annotation %s=%s allows that",
			c.Name, c.Keys[0].Text(), older.Keys[0].Text(), older.Name, v1alpha1.HandoffAllowSkewAnnotation, v1alpha1.HandoffAllowSkewTrue)
	case !mayLead(c):
		return c.Name + " " + e.gone(c)
	}
	return ""
}

// requestText says, for people, whose request it is.
func (e *evaluation) requestText() string {
	text := "requested by " + cmp.Or(e.request.By, "an operator")
	if e.request.Reason != "" {
		text += " (" + e.request.Reason + ")"
	}
	return text
}

// held returns until when v stays although c has more merit, because an operator has asked for that. It never keeps a
// leader that is newer than the version rule allows.
func (e *evaluation) held(c, v *Verdict) time.Time {
	r := &e.request
	if r.To != "" || v.Name != e.holder || emulatesOlder(c, v) && !r.AllowSkew {
		return time.Time{}
	}
	return r.HoldUntil
}

// requestAfter returns how the request changes when the decision is carried out. Whoever is told to yield may name its
// successor itself, and must find everything in the Lease.
func (d Decision) requestAfter(s *Snapshot) protocol.Notes {
	r, notes := s.request(), protocol.Notes{}
	switch d.Action {
	case EndRequest:
		if d.Reason != ReasonRequestOver || r.To == "" {
			return r.Withdrawn()
		}
		notes = r.Fulfilled()
	case Appoint, Prefer, Revoke:
		if !r.FulfilledBy(d.Candidate) {
			return nil
		}
		if d.Action != Appoint && r.To == v1alpha1.HandoffToAnyone {
			notes[v1alpha1.HandoffFromAnnotation] = r.From
		}
	default:
		return nil
	}
	if r.HoldUntil.IsZero() {
		notes[v1alpha1.HandoffHoldUntilAnnotation] = protocol.Timestamp(s.Now.Add(requestHold))
	}
	return notes
}

// change returns how the candidate that the decision appoints comes to lead.
func (d Decision) change(s *Snapshot) protocol.Change {
	c := protocol.Change{From: cmp.Or(d.Holder, s.Observed.releasedBy), Why: string(d.Reason)}
	c.Leaderless.Duration = s.VacantFor
	if s.Observed.Claim.Holder != "" {
		// Nobody has released the lease, so it does not show when the work stopped.
		c.Leaderless.Duration, c.Estimated = s.Now.Sub(s.Observed.Claim.Seen), true
		if d.Reason == ReasonTermEnded {
			c.Leaderless.Duration -= worksOn(cmp.Or(s.Observed.HolderDuration, s.Observed.Claim.Duration))
		}
	}
	if last, ok := protocol.LastChange(s.Lease); ok && s.Observed.Appointment != nil {
		// The last appointee has not led.
		c.From, c.Estimated = last.From, last.Estimated
		c.Leaderless.Duration = last.Leaderless.Duration + s.Now.Sub(last.When.Time)
		if d.sameTerm(s) {
			c.Why, c.By = last.Why, last.By
		}
	}
	c.When.Time = s.Now
	return c
}
