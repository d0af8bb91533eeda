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
	"slices"
	"time"
)

// An overdue proven leader gives way only to a rival: another release that works, and has a replica that can lead. A release stays
// recorded after its Pods are gone. So the leader clears Worked in the other releases, and their live replicas confirm it by setting it again.

// confirmationLifetime is how long a confirmation counts, since its replica may be gone by then.
const confirmationLifetime = 10 * time.Second

func (e *evaluation) isRival(r Release) bool {
	return r.Name != e.Release && r.State.Works() && r.Worked
}

// hasRival reports whether another working release has a live replica. The answer holds only while
// this replica's release is proven, and its leader is overdue.
func (e *evaluation) hasRival() bool { return slices.ContainsFunc(e.Releases, e.isRival) }

// resetRivalConfirmations clears the confirmations that are too old for an overdue proven leader, and reports whether there were any.
func (e *evaluation) resetRivalConfirmations() bool {
	if !e.hasRival() {
		e.lastUnrivalledAt = e.Now
		return false
	}
	hasJustMissedLimit := !e.leadersRun.Overdue
	// The leader's own standbys must not return while its successor is chosen.
	isSteppingDown := e.asked.To != "" || e.HandingOff
	confirmationsHaveExpired := e.Now.Sub(e.lastUnrivalledAt) >= confirmationLifetime && !isSteppingDown
	isDue := e.release.State == Proven && e.isOverdue() && (hasJustMissedLimit || confirmationsHaveExpired)
	if !isDue {
		return false
	}
	e.Releases, e.lastUnrivalledAt = slices.Clone(e.Releases), e.Now
	for i, r := range e.Releases {
		if e.isRival(r) {
			e.Releases[i].Worked = false
		}
	}
	return true
}

// mustConfirmRelease reports whether this standby must write its release, to show that it is a rival.
func (e *evaluation) mustConfirmRelease() bool {
	isUnconfirmed := e.leadersRelease.State == Proven && e.stored.State.Works() && !e.Releases.Get(e.Release).Worked
	return isUnconfirmed && e.canReplaceLeader()
}
