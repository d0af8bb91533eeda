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

package release

import "time"

const (
	// headStart is how long a vacant lease is left to other releases after a failed trial. It outlasts an election.
	headStart = 10 * time.Second
	// requestPeriod is the time between two requests for the lease, if a coordinator refuses them.
	requestPeriod = 5 * time.Second
)

// action is what a standby does whose release has not passed.
type action uint8

const (
	// stand: be a candidate, and wait.
	stand action = iota
	// standAside: be no candidate, because the release is on trial elsewhere, or has failed.
	standAside
	// request: ask the coordinator for the lease.
	request
	// giveUp: stop asking, and let the rollout go on.
	giveUp
)

// view is what a standby sees at one moment.
type view struct {
	now, nextTrial time.Time
	// leader is "" while the lease is vacant.
	leader string
	// requested is set while any request for a hand-off is open.
	requested bool
	canLead   bool
}

// standby is what a standby remembers from one view to the next. Its zero value has seen nothing.
type standby struct {
	leader string
	// since is when leader was first seen, and askingSince when the lease was first wanted from it.
	since, askingSince time.Time
	askedAt            time.Time
}

// next returns what to do. patience is how long a leader may take to yield.
func (s *standby) next(v view, patience time.Duration) action {
	leaderIsNew := s.since.IsZero() || v.leader != s.leader
	if leaderIsNew {
		*s = standby{leader: v.leader, since: v.now}
	}
	paused := v.now.Before(v.nextTrial)
	vacant := v.leader == ""
	// A new leader may be about to record a trial of this release.
	if paused || vacant || leaderIsNew || !v.canLead {
		s.askingSince = time.Time{}
		nobodyElseLeads := vacant && v.now.Sub(s.since) >= headStart
		if paused && !nobodyElseLeads {
			return standAside
		}
		return stand
	}
	if s.askingSince.IsZero() {
		s.askingSince = v.now
	}
	switch {
	case v.now.Sub(s.askingSince) >= patience:
		return giveUp
	case v.requested, v.now.Sub(s.askedAt) < requestPeriod:
		return stand
	}
	s.askedAt = v.now
	return request
}
