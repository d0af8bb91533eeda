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

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// CandidateObservations holds what this coordinator has observed about one candidate. Its times are by the coordinator's clock.
type CandidateObservations struct {
	// Seen is when this LeaseCandidate, identified by its UID, was first seen.
	Seen time.Time
	// Initial is true if the candidate already existed when the coordinator began to watch.
	Initial bool
	// Moved is when the coordinator last saw the candidate renew or be created. It is zero if neither was seen.
	Moved time.Time
	// Pinged is when the last ping was sent or, while it is undelivered, first attempted. It is zero once the candidate renews.
	Pinged time.Time
	// awaitedSince is when the candidate's time to answer began. It is meaningless while Pinged is zero.
	awaitedSince time.Time
	// Unanswered counts the pings since the candidate last renewed.
	Unanswered int
	// pingedBefore is when the second-to-last ping was sent, or zero if the candidate has renewed since.
	pingedBefore time.Time
	// failures counts the consecutive failed attempts to deliver the last ping. failed is when the latest attempt failed, or zero while the
	// ping is being retried.
	failures int
	failed   time.Time
	// Successor is the name of the candidate that registered later on the same host. It is "" if there is none, or if this candidate has
	// renewed since. See Succession.
	Successor string
	// succeeded is when the Successor was first seen.
	succeeded time.Time
	// asked is when a ping by any coordinator was first seen, if the candidate has not renewed since.
	asked time.Time
	// PrioritySince is when the candidate was first seen with its current priority. It is meaningless for a candidate without a priority.
	PrioritySince time.Time

	// aliveSince is when the candidate's process last started, or answered a ping late.
	aliveSince time.Time
	// lastStart is strategy.Pod.LastStart, and restartSeen when that last changed.
	lastStart, restartSeen time.Time

	uid, instance string
	// stamp is the last timestamp that signOfLife returned for the candidate.
	stamp    time.Time
	priority int32
}

// signOfLife returns the timestamp that shows a candidate to be alive: its renewTime or, for a Pod, its container's start time.
func signOfLife(c *strategy.Candidate) time.Time {
	if c.Kind == strategy.Adopted {
		return c.Pod.Started
	}
	return c.Renewed
}

// IsNew reports whether this LeaseCandidate was not seen before.
func (o CandidateObservations) IsNew(c *strategy.Candidate) bool {
	return o.Seen.IsZero() || o.uid != c.UID
}

// See returns the observations updated with the current state of the candidate. initial is true if the candidate comes from the watch's
// initial list, in which case it may have died long ago.
func (o CandidateObservations) See(c *strategy.Candidate, now time.Time, initial bool) CandidateObservations {
	pingSeenAt := now
	instance := c.Annotations[v1alpha1.InstanceAnnotation]
	stamp := signOfLife(c)
	if o.uid == c.UID && stamp.Equal(o.stamp) && !o.asked.IsZero() {
		pingSeenAt = o.asked
	}
	switch {
	case o.IsNew(c):
		o = CandidateObservations{Seen: now, Initial: initial, uid: c.UID, stamp: stamp, aliveSince: now}
		if initial {
			o.aliveSince = earliest(c.Created, now)
		}
		if !initial && justCreated(c, now) {
			o.Moved = now
		}
	case c.Pod != nil && stamp.IsZero():
		// The container is not running. Keep the old timestamp, so that a retracted exit report does not look like a restart.
	case !stamp.Equal(o.stamp):
		answeredLate := !o.asked.IsZero() && now.Sub(o.asked) > promptAnswer
		hasReturned := c.Pod == nil && o.stamp.IsZero()
		if instance != o.instance || answeredLate || hasReturned {
			o.aliveSince = now
		}
		o.Moved = now
		o.stamp = stamp
		o.Pinged = time.Time{}
		o.pingedBefore = time.Time{}
		o.Unanswered = 0
		o.failures = 0
		o.failed = time.Time{}
		o.Successor = ""
		o.succeeded = time.Time{}
	}
	if c.Pod != nil && c.Pod.LastStart.After(o.lastStart) {
		o.lastStart, o.restartSeen = c.Pod.LastStart, now
	}
	o.instance = instance
	o.asked = time.Time{}
	if c.PingTime.After(c.Renewed) {
		o.asked = pingSeenAt
	}
	if c.Priority != o.priority {
		o.priority = c.Priority
		o.PrioritySince = now
	}
	return o
}

// justCreated reports whether a new candidate was created recently enough to count as alive. A candidate that was found only after missed
// watch events may have died since. Clock skew costs no more than an extra ping here.
func justCreated(c *strategy.Candidate, now time.Time) bool {
	isRecent := func(t time.Time) bool { return now.Sub(t).Abs() <= clockTolerance }
	return isRecent(signOfLife(c)) && (c.Created.IsZero() || isRecent(c.Created))
}

// lastSign returns when the candidate last gave a sign of life, or was first seen.
func (o CandidateObservations) lastSign() time.Time {
	if o.Moved.IsZero() {
		return o.Seen
	}
	return o.Moved
}
