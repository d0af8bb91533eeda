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

// purpose is why a replica wants a change of leader.
type purpose uint8

const (
	none purpose = iota
	// forTrial means that a standby wants the lease, to try its release.
	forTrial
	// forRelief means that a leader whose release has failed wants another release to lead.
	forRelief
)

// answer is what has come of a replica's requests.
type answer uint8

const (
	pending answer = iota
	// refused means that the coordinator has removed the request without a hand-off, or that the API server has denied it.
	refused
	// absent means that no coordinator acts on requests for this lease.
	absent
)

// request follows a replica's attempts to change the leader. It begins anew with each purpose, leader and failure.
type request struct {
	purpose  purpose
	leader   string
	failures int
	// dueAt is when the next attempt may be made. attempts counts those so far, and last is what became of the latest.
	dueAt    time.Time
	attempts int
	last     Delivery
	// unansweredSince is since when no coordinator has shown that it acts on requests, or zero.
	unansweredSince time.Time
	answer          answer
}

func (r request) after(wanted purpose, release Release, o Observation) request {
	switch {
	case r.purpose != wanted, r.leader != o.Leader, r.failures != release.Failures:
		delay := trialDelay
		if wanted == forRelief || release.State == Doubted {
			delay = standbyDelay
		}
		r = request{purpose: wanted, leader: o.Leader, failures: release.Failures, dueAt: o.Now.Add(delay)}
	case o.Sent != NotSent:
		r.dueAt = o.Now.Add(PollPeriod << min(r.attempts, maxRequestDoublings))
		r.attempts++
		r.last = o.Sent
	}
	open := o.Request.To != ""
	// A coordinator refuses every request for a lease that it does not handle, which is no better than its absence.
	ignored := open || r.last == Written && !o.Coordinated
	switch {
	case o.HandingOff, !ignored:
		r.unansweredSince = time.Time{}
	case r.unansweredSince.IsZero():
		r.unansweredSince = o.Now
	}
	patience := answerTime
	if o.Coordinated {
		patience = failoverTime
	}
	switch {
	case !r.unansweredSince.IsZero() && o.Now.Sub(r.unansweredSince) >= patience:
		r.answer = absent
	case r.last != NotSent && !open && !o.HandingOff:
		r.answer = refused
	default:
		r.answer = pending
	}
	return r
}

// trouble continues the sentence that says what the replica waits for. It has no API error, since any client may read it in a probe.
func (r request) trouble() string {
	switch {
	case r.last == Denied:
		return "; the API server denies its request, and the log says why"
	case r.answer == refused, r.attempts > 1:
		return "; the coordinator has refused its request, and the Lease's events say why"
	}
	return ""
}

// requestChanges returns the annotations that make this replica's request, or withdraw one that it no longer wants, or nil.
func (e *evaluation) requestChanges() protocol.Notes {
	var to, reason string
	switch e.request.purpose {
	case forTrial:
		to, reason = e.Identity, "trial of release "+e.Release
	case forRelief:
		to, reason = v1alpha1.HandoffToAnyone, "release "+e.Release+" has failed"
	}
	changes := e.Request.Withdrawn()
	switch beingFulfilled := e.CanLead && (e.HandingOff || e.Leader == ""); {
	case e.asked.To != "" && e.asked.To != to && !beingFulfilled:
		return changes
	case e.Request.To != "", to == "", e.HandingOff, e.Now.Before(e.request.dueAt):
		return nil
	}
	// It names no requester, because config/policy admits only the user name that the API server has for this client. It allows skew,
	// because the version rule would otherwise keep an older release in the lead.
	e.asked = protocol.Request{To: to, From: e.Leader}
	changes[v1alpha1.HandoffToAnnotation], changes[v1alpha1.HandoffFromAnnotation] = to, e.Leader
	changes[v1alpha1.HandoffReasonAnnotation], changes[v1alpha1.HandoffAllowSkewAnnotation] = reason, v1alpha1.HandoffAllowSkewTrue
	return changes
}
