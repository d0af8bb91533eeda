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
	"strings"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	wrapped "github.com/lease-coordinator/coordinator/internal/candidacy/trial"
	"github.com/lease-coordinator/coordinator/internal/election/turns"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

const (
	// requestTime is how long a request is open that does not say until when.
	requestTime = 5 * time.Minute
	// requestHold is how long the new holder stays if the request does not say that. Otherwise a candidate with more
	// merit would take over at once.
	requestHold = 5 * time.Minute
	// requestGrace is how long a request stays open although no candidate can fulfil it. Candidates come by other watches than the
	// Lease, so the request may overtake the registration or the change that its author has waited for.
	requestGrace = time.Second
)

// readRequest returns what an operator asks for in the annotations of the Lease (rule 26). From is who leads until then,
// whether the request says so or not.
func (e *evaluation) readRequest() protocol.Request {
	if e.Lease == nil {
		return protocol.Request{}
	}
	r := protocol.RequestOf(e.Lease.Annotations)
	r.From = cmp.Or(e.electorate.nameOf(r.From), e.lastHolder())
	return r
}

// applyRequest marks the candidates that an open request asks for. If any candidate will do, drained ones are not asked for, and doubted
// ones only to relieve a drained holder that no other can.
func (e *evaluation) applyRequest() {
	if e.request.To == "" {
		return
	}
	oldest, holder := e.oldest(), e.candidate(e.lastHolder())
	relieves := e.relievesFailedRelease()
	var doubted []*Verdict
	for i := range e.ranking.verdicts {
		switch v := &e.ranking.verdicts[i]; {
		case v.Inadmissible != "" || !e.asksFor(v, oldest):
		case e.request.To == v.Name, relieves:
			v.Requested = true
		case v.Drained(), e.returned(v):
		case !e.Observed.doubted(v.Candidate, e.Now):
			v.Requested = true
		default:
			doubted = append(doubted, v)
		}
	}
	if slices.ContainsFunc(e.ranking.verdicts, func(v Verdict) bool { return v.Requested && e.present(&v) }) {
		return
	}
	for _, v := range doubted {
		v.Requested = e.drainOverridesProbation(v, holder)
	}
}

// requestDeadline returns when the request lapses, or the hold that follows it ends; zero if there is neither.
func (e *evaluation) requestDeadline() time.Time {
	if e.request.To == "" {
		return e.request.HoldUntil
	}
	return e.requestLapses()
}

// requestLapses returns when the request lapses. A hand-off that has begun is given the time that it takes.
func (e *evaluation) requestLapses() time.Time {
	until := e.request.Until
	if until.IsZero() {
		until = e.Observed.requestedSince.Add(requestTime)
	}
	return latest(until, e.Observed.yieldsBy)
}

// asksFor reports whether an open request admits the candidate. One that is newer than the version rule allows is asked for
// only if the request says that it may be.
func (e *evaluation) asksFor(c, oldest *Verdict) bool {
	r, last := &e.request, e.lastHolder()
	open := (last == "" || last == r.From) && e.Now.Before(e.requestLapses())
	tooNew := !r.AllowSkew && oldest != nil && emulatesOlder(oldest, c)
	return r.FulfilledBy(c.Name) && open && !tooNew
}

// relievesFailedRelease reports whether the leader that is to yield runs a wrapped program that has failed, or is overdue. Any candidate
// is better than that one, even on a cordoned node or on probation.
func (e *evaluation) relievesFailedRelease() bool {
	releases := wrapped.ReleasesOf(e.Lease.Annotations)
	release, run := releases.On(e.request.From)
	// A leader that yields removes its run from the record before it lets go of the lease.
	hasStopped := len(releases) > 0 && release.Name == "" && e.lease.Preferred != ""
	// The wrapper's request names no requester, and allows skew.
	askedByWrapper := e.request.By == "" && e.request.AllowSkew
	return release.State == wrapped.Failed || run.Overdue || askedByWrapper && hasStopped
}

// returned reports whether the candidate is what the leader that is to yield has come back as: kube-controller-manager exits when
// it loses its lease, and registers under a new name before another has taken over.
func (e *evaluation) returned(c *Verdict) bool {
	host := strategy.HostOf(e.request.From)
	if from := e.candidate(e.request.From); from != nil {
		host = from.Node
	}
	joinedSince := !c.Observed.Initial && c.Observed.Seen.After(e.Observed.requestedSince)
	return c.IsOn(host) && joinedSince
}

// oldest returns the candidate that emulates the oldest version of all that may lead and answer; nil if there is none.
func (e *evaluation) oldest() *Verdict {
	var oldest *Verdict
	for i := range e.ranking.verdicts {
		v := &e.ranking.verdicts[i]
		// Otherwise a sidecar's crash would let a newer version lead.
		mayCompete := v.Inadmissible == "" && v.Availability == turns.ContainerDown
		counts := (e.present(v) || mayCompete) && v.Drain != strategy.DrainedWithSkew
		if counts && (oldest == nil || emulatesOlder(v, oldest)) {
			oldest = v
		}
	}
	return oldest
}

// concludeRequest implements the end of rule 26, while the lease has a leader: the request is fulfilled, has lapsed, or cannot be
// fulfilled. An open one only ranks its target first, and the other rules do the rest.
func (e *evaluation) concludeRequest() (d Decision, over bool) {
	r := &e.request
	switch {
	case r.To == "" && (r.HoldUntil.IsZero() || e.Now.Before(r.HoldUntil)):
		return Decision{}, false
	case r.To == "":
		return e.endRequest(ReasonRequestOver, e.holder+" was to stay until "+protocol.Timestamp(r.HoldUntil)), true
	case r.FulfilledBy(e.holder) && e.status.Phase == protocol.PhaseYielding:
		// It is first told that it need not yield.
		return Decision{}, false
	case r.FulfilledBy(e.holder):
		return e.endRequest(ReasonRequestOver, e.holder+" leads"), true
	case !e.Now.Before(e.requestLapses()):
		return e.endRequest(ReasonRequestLapsed, e.holder+" still leads, and the request was open until "+protocol.Timestamp(e.requestLapses())), true
	}
	if why := e.requestRefused(); why != "" {
		return e.endRequest(ReasonRequestRefused, why), true
	}
	return Decision{}, false
}

// refuseRequest turns a decision to leave the lease alone into the refusal of the operator's request, if there is one. Without admissible
// candidates, a request waits.
func (e *evaluation) refuseRequest(d Decision) Decision {
	if d.Action != None || e.request.To == "" || e.ranking.admissible == 0 {
		return d
	}
	d.Holder = e.holder
	return e.endRequest(ReasonRequestRefused, d.Why())
}

func (e *evaluation) endRequest(why Reason, detail string) Decision {
	return Decision{Action: EndRequest, Reason: why, Detail: detail, Request: e.requestText()}
}

// requestRefused returns why nobody can take over as the request asks; "" if somebody can, or if it is too early to tell.
func (e *evaluation) requestRefused() string {
	r, c := &e.request, e.candidate(e.request.To)
	mayLead := func(c *Verdict) bool {
		return c.Requested && e.present(c) && !e.benched(c, e.Now)
	}
	switch {
	case r.From != e.holder:
		return e.holder + " leads, not " + r.From
	case wrapped.Made(*r) && e.Observed.acquiredAtRequest != e.lease.Acquired:
		// A wrapper's request is about one term. The wrapper asks again if it still wants another leader.
		return e.holder + " has begun a new term since the request"
	case e.Now.Before(e.Observed.ignoredUntil):
		return e.holder + " does not yield when it is told to"
	case e.Now.Before(e.Observed.requestGraceEnds):
	case r.To == v1alpha1.HandoffToAnyone:
		if !slices.ContainsFunc(e.ranking.best(), func(v Verdict) bool { return mayLead(&v) }) {
			return "no other candidate can take over" + e.obstacles()
		}
	case c == nil:
		return r.To + " is not a candidate"
	case c.Inadmissible == "" && !c.Requested:
		return c.Name + " " + newerThan(c, e.oldest())
	case !mayLead(c):
		return c.Name + " " + e.obstacle(c)
	}
	return ""
}

// mostObstacles bounds the candidates that a refusal names.
const mostObstacles = 3

// obstacles continues the refusal of a request for any candidate: why each of the best standbys cannot take over.
func (e *evaluation) obstacles() string {
	var all []string
	for i := range e.ranking.verdicts {
		if c := &e.ranking.verdicts[i]; c.Name != e.holder && !c.Superseded {
			all = append(all, c.Name+" "+e.obstacle(c))
		}
	}
	if more := len(all) - mostObstacles; more > 0 {
		all = append(all[:mostObstacles], fmt.Sprintf("'explain' lists %d more", more))
	}
	if len(all) == 0 {
		return ": " + e.holder + " is the only one"
	}
	return ": " + strings.Join(all, ". ")
}

// obstacle completes a sentence about a candidate that cannot fulfil the request, with the way round it if there is one.
func (e *evaluation) obstacle(c *Verdict) string {
	byName := "; 'handoff --to=" + c.Name + "' chooses it anyway"
	switch oldest, p := e.oldest(), e.Observed.probationOf(c.Candidate); {
	case c.Inadmissible != "":
		return c.WhyInadmissible(e.Now)
	case !e.present(c), e.benched(c, e.Now):
		return e.gone(c)
	case !e.request.AllowSkew && oldest != nil && emulatesOlder(oldest, c):
		return newerThan(c, oldest)
	case c.Drained():
		return c.WhyDrained() + byName
	case e.Observed.doubted(c.Candidate, e.Now):
		return p.why() + ", until " + protocol.Timestamp(p.until) + byName
	}
	return "has started on the leader's node since the request" + byName
}

func newerThan(c, older *Verdict) string {
	if c.Emulation.Unreleased() {
		return fmt.Sprintf("has no version, so it may be newer than %s of %s; --allow-skew permits that", older.Emulation.Text, older.Name)
	}
	return fmt.Sprintf("emulates %s, which is newer than %s of %s; --allow-skew permits that", c.Emulation.Text, older.Emulation.Text, older.Name)
}

// requestText says, for people, whose request it is.
func (e *evaluation) requestText() string {
	if e.request.By == "" && e.request.Reason != "" {
		// A wrapper's request for a trial has this form.
		return "requested (" + e.request.Reason + ")"
	}
	text := "requested by " + cmp.Or(e.request.By, "an operator")
	if e.request.Reason != "" {
		text += " (" + e.request.Reason + ")"
	}
	return text
}

// holdUntil returns until when v stays although c has more merit, because an operator has asked for that. It never keeps a
// leader that is newer than the version rule allows, nor one against what an operator has asked for since.
func (e *evaluation) holdUntil(c, v *Verdict) time.Time {
	r := &e.request
	tooNew := emulatesOlder(c, v) && !r.AllowSkew
	drainedSinceThen := v.Drain >= strategy.Drained && e.Observed.drainedSince.After(e.Observed.HolderSince)
	priorityWasSeenToChange := c.Observed.PrioritySince.After(c.Observed.Seen)
	preferredSinceThen := c.Priority > v.Priority && priorityWasSeenToChange && c.Observed.PrioritySince.After(e.Observed.HolderSince)
	if r.To != "" || v.Name != e.holder || tooNew || drainedSinceThen || preferredSinceThen {
		return time.Time{}
	}
	return r.HoldUntil
}

// requestAfter returns how the request changes when the decision is carried out. Whoever is told to yield may name its
// successor itself, and must find everything in the Lease.
func (e *evaluation) requestAfter(d Decision) protocol.Notes {
	r, notes := e.request, protocol.Notes{}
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
		notes[v1alpha1.HandoffHoldUntilAnnotation] = protocol.Timestamp(e.Now.Add(requestHold))
	}
	return notes
}
