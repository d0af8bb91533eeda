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
	// toStepDown means that the leader wants any other candidate to lead. Its own standbys have withdrawn.
	toStepDown
)

func (e *evaluation) purpose() purpose {
	canAsk := e.CanLead && e.Leader != "" && !e.leads()
	switch {
	case e.shouldStepDown():
		return toStepDown
	case canAsk && !e.release.State.Works() && e.mayTry():
		return forTrial
	}
	return none
}

// isCandidate reports whether the candidate takes part in the election.
func (e *evaluation) isCandidate() bool {
	switch {
	case e.leads(), e.Leader == "":
		// Any release is better than no leader.
		return true
	case e.release.State.Works() && e.release.RunsOn(e.Leader):
		withdrawsForRival := e.leadersRun.Overdue && e.hasRival()
		return !withdrawsForRival
	case e.release.State.Works():
		// If this Pod missed its startup limit, it withdraws during another release's trial, so that a different Pod leads next.
		return e.leadersRelease.State != OnTrial || !e.Run.missedLimit(e.Limit, e.Now)
	}
	return e.mayTry()
}

func (e *evaluation) leads() bool { return e.Leader == e.Identity || e.Run.running() }

// shouldStepDown reports whether this replica runs the command, and should give way.
func (e *evaluation) shouldStepDown() bool {
	switch {
	case e.release.State == Proven:
		return e.isOverdue() && !e.hasExtraTime() && e.hasRival()
	case !e.Run.running(), e.release.State != Failed:
		return false
	case e.Run.passes():
		keepsCrashing := e.release.Failure.AfterPassing && e.isPausing()
		return keepsCrashing
	}
	return !e.hasExtraTime()
}

// hasExtraTime reports whether this replica's command has missed its startup limit, but may keep the lease for now. Two slow releases would
// otherwise interrupt each other for ever, so during an outage each start gets up to twice as long as the longest one so far.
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

// canReplaceLeader reports whether this standby could serve in place of a leader of another release that has failed, or is overdue.
func (e *evaluation) canReplaceLeader() bool {
	leaderIsInTrouble := e.leadersRelease.State == Failed || e.leadersRun.Overdue
	couldServe := e.release.State.Works() && e.CanLead && !e.leads()
	return leaderIsInTrouble && couldServe && !e.release.RunsOn(e.Leader)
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

// leaderHasHadTimeToStart reports whether the leader has passed its check, or has had long enough to do so. A failed release waits for this
// before its next trial, so that a working release can serve in between.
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
