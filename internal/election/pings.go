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

import "time"

// Decided records a decision that was made on these observations. An answer to a ping counts from the first ping for a
// decision until that decision is carried out, or nothing is left to decide. If answers expired earlier, a coordinator
// with many leases or slow writes would find them expired each time it gets to a lease, and would ping everybody again
// for ever. An answer does not count for the next decision.
//
// Call it for each decision, and with the zero Decision when this coordinator stops deciding.
func (o *Observations) Decided(d Decision, now time.Time) {
	switch d.Action {
	case Appoint, Prefer, ClearPreferred, Revoke, Restore, Offer, EndRequest, UpdateDrains, UpdateStrategy:
		// The write may still fail; see Wrote.
		return
	}
	switch {
	case !d.Undecided:
		o.pingingSince = time.Time{}
	case d.Action == Ping && o.pingingSince.IsZero():
		o.pingingSince = now
	}
}

// Ping records that a ping is about to be sent, so that no answer can be older. Whether it was delivered is known
// later. Only the first unanswered ping starts the time to answer, so a suspect that is pinged again stays one.
func (o CandidateObservations) Ping(now time.Time) CandidateObservations {
	if o.failures > 0 {
		o.failed = time.Time{}
		return o
	}
	if o.Pinged.IsZero() {
		o.awaitedSince = now
	}
	o.pingedBefore, o.Pinged = latest(o.pingedBefore, o.Pinged), now
	o.Unanswered++
	return o
}

// PingFor is Ping for a decision with that reason. If nobody is alive, suspects get a new time to answer: they may all come back at
// once, and then the best should win, not the quickest (rule 12).
func (o CandidateObservations) PingFor(reason Reason, now time.Time) CandidateObservations {
	o = o.Ping(now)
	if reason == ReasonNobodyAlive {
		o.awaitedSince = o.Pinged
	}
	return o
}

// answerDue returns when the candidate's time to answer ends; zero if it has left no ping unanswered.
func (s *Snapshot) answerDue(o CandidateObservations) time.Time {
	if o.Pinged.IsZero() {
		return time.Time{}
	}
	return o.awaitedSince.Add(s.Settings.ElectionDuration)
}

// MissedPing reports whether the candidate's time to answer a ping has ended without an answer.
func (s *Snapshot) MissedPing(o CandidateObservations) bool {
	due := s.answerDue(o)
	return !due.IsZero() && !s.Now.Before(due)
}

// PingFailed records that the last ping was not delivered, whether the API server refused it or did not answer. To
// everybody else that is a ping without an answer, so nobody waits for it any longer. Meanwhile it is retried with
// back-off. first is set for the first failure in a row.
func (o CandidateObservations) PingFailed(now time.Time) (_ CandidateObservations, first bool) {
	if o.Pinged.IsZero() {
		// The candidate has renewed meanwhile.
		return o, false
	}
	o.failures, o.failed = o.failures+1, now
	return o, o.failures == 1
}

// PingDelivered records that the last ping was delivered. If it had to be retried, it counts as sent now.
func (o CandidateObservations) PingDelivered(now time.Time) CandidateObservations {
	if o.failures == 0 {
		return o
	}
	if o.awaitedSince.Equal(o.Pinged) {
		o.awaitedSince = now
	}
	o.Pinged, o.failures, o.failed = now, 0, time.Time{}
	return o
}

// PingForgotten takes back a ping that was not delivered, so that it is sent anew and the candidate has its time to answer.
func (o CandidateObservations) PingForgotten() CandidateObservations {
	if o.failures > 0 {
		o.Pinged, o.Unanswered = time.Time{}, 0
		o.failures, o.failed = 0, time.Time{}
	}
	return o
}

// DeletionFailed records that the LeaseCandidate could not be deleted. The same cause may have blocked its answer, so it gets one more ping.
func (o CandidateObservations) DeletionFailed() CandidateObservations {
	o.pingedBefore = time.Time{}
	return o
}

// Undelivered reports whether the last ping has failed and has not been delivered since.
func (o CandidateObservations) Undelivered() bool { return o.failures > 0 }

// retryAt returns when to retry a ping that was not delivered; zero if it was, or if it is being retried.
func (o CandidateObservations) retryAt() time.Time {
	if o.failed.IsZero() {
		return time.Time{}
	}
	return o.failed.Add(backoff(pingRetryBase, pingRetryMax, o.failures-1))
}

// Pinging reports whether candidates are being pinged for a pending decision.
func (o *Observations) Pinging() bool { return !o.pingingSince.IsZero() }

// Answered reports whether the candidate has given a sign of life since candidates were first pinged for the pending
// decision.
func (o *Observations) Answered(c CandidateObservations) bool {
	return o.Pinging() && !c.Moved.Before(o.pingingSince)
}

// PingTime returns the pingTime to write for a candidate: its renewTime plus the time since that was seen. client-go's
// candidates ack if the stored pingTime is later than renewTime, and again as long as that is the case. A pingTime by
// our clock would keep a candidate whose clock is behind renewing in a loop until its clock has caught up, and would
// never reach one whose clock is ahead.
//
// A candidate that never renewed has no renewTime to go by. The result always differs from the current pingTime, and
// the API server admits it however odd the renewTime is.
func PingTime(c Candidate, now time.Time) time.Time {
	if c.Renewed.IsZero() {
		return now.Truncate(time.Microsecond)
	}
	t := c.Renewed.Add(max(now.Sub(c.Observed.lastSign()), time.Microsecond)).Truncate(time.Microsecond)
	t = earliest(latest(t, firstStamp), lastStamp)
	switch {
	case !t.Equal(c.PingTime):
	case t.Equal(lastStamp):
		t = t.Add(-time.Microsecond)
	default:
		t = t.Add(time.Microsecond)
	}
	return t
}

// firstStamp and lastStamp bound what is written as a stamp: years of four digits in any time zone, from 1970 on.
var (
	firstStamp = time.Unix(0, 0)
	lastStamp  = time.Date(9999, time.December, 31, 23, 59, 59, 999_999_000, time.UTC)
)
