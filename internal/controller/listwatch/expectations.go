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

package listwatch

import (
	"time"
)

const (
	// minPatience is how long a watch may stay silent after it should have delivered something. Patience grows up to maxPatience while
	// restarts do not help, so that an API server whose watches are merely late is not asked again and again.
	minPatience, maxPatience = 5 * time.Second, time.Minute
	// bookmarkPeriod is the longest time between two bookmarks: kube-apiserver's minute, and an allowance for its coarse timer.
	bookmarkPeriod = time.Minute + 10*time.Second
	// An event within deadWatchProofWindow of a restart shows that the previous watch request was dead, and not just slow.
	deadWatchProofWindow = 2 * time.Second
)

// evidence is a reason to believe that a silent watch is dead, and not idle. The values appear in the log.
type evidence string

const (
	missedVersion        evidence = "a read or write returned a version that the watch has not delivered"
	missedUpdate         evidence = "the watch has not delivered an update that its last object announced"
	missedBookmark       evidence = "the watch has stopped delivering bookmarks"
	missedTimeout        evidence = "the API server has not ended the watch at its timeout"
	otherRequestsStalled evidence = "other requests to the API server have stalled"
)

// expectations tracks when a watch's next event is due, to tell a dead watch from an idle one. TCP and HTTP/2 cannot, because a proxy may
// lose one side of a stream and keep the other open. Callers pass in the current time. It is not safe for concurrent use.
type expectations struct {
	patience time.Duration
	// deliveredVersion is the resourceVersion up to which the Store has seen all changes.
	deliveredVersion uint64
	// knownVersion is the highest version that the watch has to deliver. behindSince is when it came to exceed deliveredVersion.
	knownVersion uint64
	behindSince  time.Time
	// heardAt is when the watch last opened, or delivered an event or a bookmark.
	heardAt time.Time
	// When the current request's next update, next bookmark and timeout are due. Zero means that none is expected.
	updateDue, bookmarkDue, timeoutDue time.Time
	// scheduledRestartAt is when to restart the watch because other requests have stalled, or zero. Any delivery cancels the restart.
	scheduledRestartAt time.Time
}

// recordList records a list's resourceVersion. It forgets the versions known before, since an etcd restore can make versions go back.
func (e *expectations) recordList(version uint64) {
	e.deliveredVersion = version
	e.knownVersion = 0
}

// recordOpen records that the API server has accepted a watch request that should time out at timeoutDue.
func (e *expectations) recordOpen(timeoutDue, now time.Time) {
	e.heardAt = now
	e.timeoutDue = timeoutDue
	e.updateDue = time.Time{}
	e.bookmarkDue = time.Time{}
	e.scheduledRestartAt = time.Time{}
}

// recordBookmark records that the watch has reached a version.
func (e *expectations) recordBookmark(version uint64, now time.Time) {
	e.deliveredVersion = version
	e.heardAt = now
	// Bookmarks begin once kube-apiserver has passed the requested resourceVersion. Any delivery proves that it has.
	e.bookmarkDue = now.Add(bookmarkPeriod)
	e.scheduledRestartAt = time.Time{}
}

// recordEvent records a change of an object. updateWithin is how soon the object is to change again, or 0 if that is unknown.
func (e *expectations) recordEvent(version uint64, updateWithin time.Duration, now time.Time) {
	e.recordBookmark(version, now)
	e.updateDue = time.Time{}
	if updateWithin > 0 {
		e.updateDue = now.Add(updateWithin)
	}
}

// expectVersion records that an object which the watch selects has this version.
func (e *expectations) expectVersion(version uint64, now time.Time) {
	if !e.isBehind() {
		e.behindSince = now
	}
	e.knownVersion = max(e.knownVersion, version)
}

func (e *expectations) isBehind() bool { return e.knownVersion > e.deliveredVersion }

// scheduleRestartIfSilent schedules a restart, unless the watch has opened or delivered anything after silentSince, or a restart is already scheduled.
func (e *expectations) scheduleRestartIfSilent(silentSince, restartAt time.Time) {
	if !e.heardAt.After(silentSince) && e.scheduledRestartAt.IsZero() {
		e.scheduledRestartAt = restartAt
	}
}

// deadline returns when to give up the open request if it stays silent, and why. Each delivery postpones the deadline, so a watch that
// lags but makes progress is never given up.
func (e *expectations) deadline() (deadline time.Time, reason evidence) {
	deadline, reason = e.scheduledRestartAt, otherRequestsStalled
	consider := func(due time.Time, missed evidence) {
		if due.IsZero() {
			return
		}
		if due.Before(e.heardAt) {
			due = e.heardAt
		}
		if overdue := due.Add(e.patience); deadline.IsZero() || overdue.Before(deadline) {
			deadline, reason = overdue, missed
		}
	}
	if e.isBehind() {
		consider(e.behindSince, missedVersion)
	}
	consider(e.updateDue, missedUpdate)
	consider(e.bookmarkDue, missedBookmark)
	consider(e.timeoutDue, missedTimeout)
	return deadline, reason
}

// abandonedRequest says when and why a watch request was given up.
type abandonedRequest struct {
	at     time.Time
	reason evidence
	// restartWasScheduled is true if a restart of all silent watches, including this one, was already scheduled.
	restartWasScheduled bool
}

// giveUp records that the open request is given up. Each piece of evidence causes only one restart.
func (e *expectations) giveUp(reason evidence, now time.Time) *abandonedRequest {
	if reason == missedVersion {
		e.patience = min(2*e.patience, maxPatience)
	}
	e.knownVersion = 0
	return &abandonedRequest{at: now, reason: reason, restartWasScheduled: !e.scheduledRestartAt.IsZero()}
}

// resetPatience is called when a restart has helped, or a request has lasted until its timeout without needing one.
func (e *expectations) resetPatience() { e.patience = minPatience }
