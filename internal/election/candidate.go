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

// CandidateObservations is what one coordinator has seen of one candidate over time, by its own clock.
type CandidateObservations struct {
	// Seen is when this LeaseCandidate, identified by its UID, was first seen.
	Seen time.Time
	// Initial is set if it was already there when the coordinator began to watch.
	Initial bool
	// Moved is when the candidate was last seen to renew, or seen to be created; zero if neither was seen.
	Moved time.Time
	// Pinged is when it was pinged, if it has not renewed since. For a ping that is not delivered yet, it is the time
	// of the first attempt.
	Pinged time.Time
	// Unanswered counts the pings since it last moved.
	Unanswered int
	// pingedBefore is when the ping before the last was sent, if it has not renewed since.
	pingedBefore time.Time
	// failures is how many attempts in a row to deliver the last ping have failed, and failed is when the last one did;
	// zero while the ping is being retried.
	failures int
	failed   time.Time
	// Successor is the candidate that was registered after this one on the same host; "" if there is none, or if this
	// one has renewed since that was seen. See Succession.
	Successor string
	// succeeded is when that was seen.
	succeeded time.Time
	// asked is when a ping by any coordinator was first seen, if the candidate has not renewed since.
	asked time.Time
	// PrioritySince is when it was first seen with its current priority; meaningless without one.
	PrioritySince time.Time

	// aliveSince is when its process last started, or answered after a break.
	aliveSince time.Time

	uid, instance string
	// stamp is its last signOfLife.
	stamp    time.Time
	priority int32
}

// signOfLife returns the stamp that moves when a candidate shows that it runs: its renewal, or the start of a Pod's container.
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

// See records the candidate as it is now. initial says that it comes from the list with which the coordinator began to
// watch: such a candidate may have died long ago.
func (o CandidateObservations) See(c *strategy.Candidate, now time.Time, initial bool) CandidateObservations {
	asked := now
	instance := c.Annotations[v1alpha1.InstanceAnnotation]
	stamp := signOfLife(c)
	if o.uid == c.UID && stamp.Equal(o.stamp) && !o.asked.IsZero() {
		asked = o.asked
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
		// Its container is not running. That report may be taken back, which is no new start.
	case !stamp.Equal(o.stamp):
		answeredLate := !o.asked.IsZero() && now.Sub(o.asked) > promptAnswer
		if instance != o.instance || answeredLate {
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
	o.instance = instance
	o.asked = time.Time{}
	if c.PingTime.After(c.Renewed) {
		o.asked = asked
	}
	if c.Priority != o.priority {
		o.priority = c.Priority
		o.PrioritySince = now
	}
	return o
}

// justCreated reports whether the creation of a new candidate is a sign of life. If it was only found after missed
// events, it may have died since. A wrong clock only costs a ping here.
func justCreated(c *strategy.Candidate, now time.Time) bool {
	recent := func(t time.Time) bool { return now.Sub(t).Abs() <= clockTolerance }
	return recent(signOfLife(c)) && (c.Created.IsZero() || recent(c.Created))
}

// lastSign returns when the candidate last gave a sign of life, or was first seen.
func (o CandidateObservations) lastSign() time.Time {
	if o.Moved.IsZero() {
		return o.Seen
	}
	return o.Moved
}
