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
	// headStart is how long a release that failed its trial leaves a vacant lease to other releases. It is longer than an election.
	headStart = 10 * time.Second
	// requestPeriod is the time between two hand-off requests, if a coordinator refuses them.
	requestPeriod = 5 * time.Second
)

// action is the next step of a standby whose release has not passed.
type action uint8

const (
	// compete means to take part in the election, and wait.
	compete action = iota
	// withdraw means to leave the election, because the release is on trial on another replica, or has failed.
	withdraw
	// requestHandoff means to ask the coordinator for the lease.
	requestHandoff
	// giveUp means to stop asking for the lease, and to let the rollout continue.
	giveUp
)

// observation is the input from which a standby chooses its next action.
type observation struct {
	now, nextTrialAt time.Time
	// leader is "" while the lease is vacant.
	leader string
	// handoffRequested is true while the Lease has an open hand-off request from any client.
	handoffRequested bool
	canLead          bool
}

// standbyState is what a standby remembers between observations. The zero value is the initial state.
type standbyState struct {
	leader string
	// leaderSince is when leader was first observed. requestingSince is when this replica began to wait for a hand-off from leader.
	leaderSince, requestingSince time.Time
	lastRequestAt                time.Time
}

// nextAction returns the standby's next action. handoffWait is how long a leader may take to yield.
func (s *standbyState) nextAction(observed observation, handoffWait time.Duration) action {
	leaderIsNew := s.leaderSince.IsZero() || observed.leader != s.leader
	if leaderIsNew {
		*s = standbyState{leader: observed.leader, leaderSince: observed.now}
	}
	backingOff := observed.now.Before(observed.nextTrialAt)
	vacant := observed.leader == ""
	// Do not ask a new leader to yield at once: it may be about to record a trial of this release.
	if backingOff || vacant || leaderIsNew || !observed.canLead {
		s.requestingSince = time.Time{}
		headStartOver := vacant && observed.now.Sub(s.leaderSince) >= headStart
		if backingOff && !headStartOver {
			return withdraw
		}
		return compete
	}
	if s.requestingSince.IsZero() {
		s.requestingSince = observed.now
	}
	switch {
	case observed.now.Sub(s.requestingSince) >= handoffWait:
		return giveUp
	case observed.handoffRequested, observed.now.Sub(s.lastRequestAt) < requestPeriod:
		return compete
	}
	s.lastRequestAt = observed.now
	return requestHandoff
}
