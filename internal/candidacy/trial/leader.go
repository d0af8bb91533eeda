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

import "time"

// purpose is why a replica wants a change of leader.
type purpose uint8

const (
	none purpose = iota
	// forTrial means that a standby wants the lease, to try its release.
	forTrial
	// forRelief means that the leader of a failed release wants any other candidate to lead. Its own standbys have withdrawn.
	forRelief
	// forTakeover means that a standby wants the lease from the stuck leader of another, proven release. That leader cannot ask for relief,
	// because its own standbys remain candidates, for an operator to choose.
	forTakeover
)

func (e *evaluation) purpose() purpose {
	canAsk := e.CanLead && e.Leader != "" && !e.leads()
	works := e.release.State.Works()
	switch {
	case e.needsRelief():
		return forRelief
	case canAsk && works && e.mayTakeOver():
		return forTakeover
	case canAsk && !works && e.mayTry():
		return forTrial
	}
	return none
}

// stands reports whether the candidate takes part in the election.
func (e *evaluation) stands() bool {
	switch {
	case e.leads(), e.Leader == "":
		// Any release is better than no leader.
		return true
	case e.release.State.Works():
		// If a trial has interrupted this Pod's overdue start, another Pod should follow it.
		return e.leadersRelease.State != OnTrial || !e.Run.missedLimit(e.Limit, e.Now)
	}
	return e.mayTry()
}

func (e *evaluation) leads() bool { return e.Leader == e.Identity || e.Run.running() }

// needsRelief reports whether this replica runs the command of a failed release, and should give way.
func (e *evaluation) needsRelief() bool {
	switch {
	case !e.Run.running(), e.release.State != Failed:
		return false
	case e.Run.passes():
		keepsCrashing := e.release.Failure.AfterPassing && e.isPausing()
		return keepsCrashing
	}
	return !e.hasExtraTime()
}

// hasExtraTime reports whether this replica's command is overdue, but need not give way yet. Two releases that start slowly would stop each
// other for ever, so each start of an outage gets twice as long as the longest before it.
func (e *evaluation) hasExtraTime() bool {
	var allowed time.Duration
	switch {
	case e.release.State == Proven:
		allowed = 2 * e.longestStart
	case e.release.Worked:
		allowed = min(2*e.longestStart, maxPause)
	}
	return e.isOverdue() && e.Now.Sub(e.Run.Began) < allowed
}

// mayTakeOver reports whether the leader runs another release, which is proven, and has used up its time to start.
func (e *evaluation) mayTakeOver() bool {
	return !e.release.RunsOn(e.Leader) && e.leadersRelease.State == Proven && e.leadersRun.isStuck()
}

// mayTry reports whether this standby may interrupt the leader, to try its release.
func (e *evaluation) mayTry() bool {
	isDue := !e.isPausing() && !e.Releases.IsRetired(e.release, e.Leader)
	isRetry := e.release.State == Failed && e.release.Pause() > 0
	switch {
	case !isDue, e.release.RunsOn(e.Leader), e.leadersRelease.State == OnTrial:
		return false
	case isRetry && e.leadersRelease.State.Works():
		return e.leaderHasHadTimeToStart()
	}
	return true
}

// isPausing reports whether the release has failed, and this replica may not try it again yet.
func (e *evaluation) isPausing() bool {
	return e.release.State == Failed && !e.isNewPod && e.Now.Sub(e.pauseBegan) < e.Releases.pauseOf(e.release, e.Leader)
}

// leaderHasHadTimeToStart lets a release that works come to serve between two trials of this replica's failed release.
func (e *evaluation) leaderHasHadTimeToStart() bool {
	if !e.leadersRun.Overdue {
		return e.leadersRun.passes()
	}
	patience := min(2*e.longestStart, maxPause)
	if !e.release.Worked {
		patience = max(patience, 2*e.Limit)
	}
	return e.isNewPod || e.Now.Sub(e.leadersRun.Since) >= patience
}
