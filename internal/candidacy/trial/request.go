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

package trial

import (
	"strings"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// PollPeriod is how often a replica must read the Lease and decide, until a decision is settled.
const PollPeriod = time.Second

const (
	// trialDelay precedes a request for the lease: the candidate must have registered, and a new leader must have recorded its own trial.
	// standbyDelay applies if the release's standbys must have polled first, to withdraw or to answer a doubt.
	trialDelay, standbyDelay = PollPeriod / 2, PollPeriod * 3 / 2
	// A request that was refused is repeated after a pause that doubles from PollPeriod, up to maxRequestDoublings times.
	maxRequestDoublings = 6
	// answerTime is how long a coordinator may take to ping the candidates, and to act on a request. failoverTime applies instead if a
	// coordinator is known to have handled the lease, because one of its standbys may have to take over first.
	answerTime, failoverTime = 7 * time.Second, 30 * time.Second
)

// Delivery is what became of a request that a decision wanted to write.
type Delivery uint8

const (
	// NotSent means that there was no request, or that its write failed for a reason that will pass.
	NotSent Delivery = iota
	// Written means that the Lease has taken the request.
	Written
	// Denied means that the API server has refused the write.
	Denied
)

// occasion is what a replica's requests are about. They begin anew whenever it changes.
type occasion struct {
	purpose  purpose
	leader   string
	failures int
	paused   bool
}

// request follows a replica's attempts to change the leader.
type request struct {
	occasion
	// dueAt is when the next attempt may be made. attempts counts those so far, and last is what became of the latest.
	dueAt    time.Time
	attempts int
	last     Delivery
	// unansweredSince is since when no coordinator has shown that it acts on requests, or zero.
	unansweredSince time.Time
}

func (r request) after(wanted purpose, release Release, o Observation) request {
	switch now := (occasion{wanted, o.Leader, release.Failures, o.Paused}); {
	case r.occasion != now:
		delay := trialDelay
		if wanted == toStepDown || release.State == Doubted {
			delay = standbyDelay
		}
		r = request{occasion: now, dueAt: o.Now.Add(delay)}
	case o.Sent != NotSent:
		r.dueAt = o.Now.Add(PollPeriod << min(r.attempts, maxRequestDoublings))
		r.attempts++
		r.last = o.Sent
	}
	// A coordinator refuses every request for a lease that it does not handle, which is no better than its absence.
	unanswered := o.Request.To != "" || r.last == Written && !o.Coordinated
	switch {
	case o.HandingOff, !unanswered:
		r.unansweredSince = time.Time{}
	case r.unansweredSince.IsZero():
		r.unansweredSince = o.Now
	}
	return r
}

// noCoordinatorActs reports whether a request has gone unanswered for longer than a coordinator would take.
func (e *evaluation) noCoordinatorActs() bool { return e.hasNoCoordinatorActedFor(0) }

// hasNoCoordinatorActedFor reports whether noCoordinatorActs has held for that long.
func (e *evaluation) hasNoCoordinatorActedFor(d time.Duration) bool {
	patience := answerTime
	if e.Coordinated {
		patience = failoverTime
	}
	return !e.request.unansweredSince.IsZero() && e.Now.Sub(e.request.unansweredSince) >= patience+d
}

// wasRefused reports whether the coordinator has removed this replica's request without a hand-off, or the API server has denied it.
func (e *evaluation) wasRefused() bool {
	return e.request.last != NotSent && e.Request.To == "" && !e.HandingOff
}

// trouble continues the sentence that says what the replica waits for. It has no API error, since any client may read it in a probe.
func (e *evaluation) trouble() string {
	switch {
	case e.request.purpose != forTrial:
	case e.request.last == Denied:
		return "; the API server denies its request, and the log says why"
	case e.wasRefused(), e.request.attempts > 1:
		return "; the coordinator has refused its request, and the Lease's events say why"
	}
	return ""
}

// The reasons of a replica's requests begin like this, in every release.
const trialReason, stepDownReason = "trial of release ", "the leader's command of release "

// Made reports whether a replica has made the request, to begin or to end a trial.
func Made(r protocol.Request) bool {
	return r.To != "" && (strings.HasPrefix(r.Reason, trialReason) || strings.HasPrefix(r.Reason, stepDownReason))
}

// requestChanges returns the annotations that make this replica's request, or withdraw one that it no longer wants, or nil.
func (e *evaluation) requestChanges() protocol.Notes {
	var to, reason string
	switch e.request.purpose {
	case forTrial:
		to, reason = e.Identity, trialReason+e.Release
	case toStepDown:
		to, reason = v1alpha1.HandoffToAnyone, stepDownReason+e.Release+" does not serve"
	}
	switch beingFulfilled := e.CanLead && (e.HandingOff || e.Leader == ""); {
	case e.asked.To != "" && e.asked.To != to && !beingFulfilled:
		return e.Request.Withdrawn()
	case e.mustNameItself():
		return protocol.Notes{v1alpha1.PreferredHolderAnnotation: e.Identity}
	case e.Request.To != "", to == "", e.HandingOff, e.Now.Before(e.request.dueAt):
		return nil
	}
	e.asked = protocol.Request{To: to, From: e.Leader}
	// It names no requester, because config/policy admits only the user name that the API server has for this client. It allows skew,
	// because the version rule would otherwise keep an older release in the lead.
	changes := e.Request.Withdrawn()
	changes[v1alpha1.HandoffToAnnotation] = to
	changes[v1alpha1.HandoffFromAnnotation] = e.Leader
	changes[v1alpha1.HandoffReasonAnnotation] = reason
	changes[v1alpha1.HandoffAllowSkewAnnotation] = v1alpha1.HandoffAllowSkewTrue
	return changes
}

// mustNameItself reports whether this standby tells the leader to yield to it, because no coordinator does. Otherwise a good release that
// has failed once could never pass again, and a leader whose release has failed could never give way.
func (e *evaluation) mustNameItself() bool {
	var delay time.Duration
	if e.release.State == Failed && e.leadersRelease.State == Failed {
		// A release that works goes first, or two failed ones would take turns. Its standbys see the request up to a poll later.
		delay = standbyDelay
	}
	nobodyAnswers := e.hasNoCoordinatorActedFor(delay) && e.Request.To != "" && !e.Paused
	return nobodyAnswers && (e.request.purpose == forTrial || e.canReplaceLeader())
}
