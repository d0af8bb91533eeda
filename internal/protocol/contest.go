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

package protocol

import (
	"cmp"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Contested reports whether a release may be a former holder's. client-go decides to release by what it saw last, and then
// empties the current Lease: for one lease duration after it was replaced, it may wipe out its successor.
func (t *Tracker) Contested(now time.Time) bool { return now.Before(t.ContestedUntil) }

// formerLeaseDuration returns that of a holder that is being replaced. The claim of a revocation has its overrun added.
func (t *Tracker) formerLeaseDuration() time.Duration {
	if t.Held.Holder == v1alpha1.RevokedHolder && t.HolderDuration > 0 {
		return t.HolderDuration
	}
	return max(t.Claim.Duration, t.HolderDuration)
}

// beginsWithLongerDuration reports whether l is a holder's first claim, and states a longer lease duration than its predecessor's.
func (t *Tracker) beginsWithLongerDuration(event Event, l Lease) bool {
	first := event == Acquired || event == Renewed && t.Basis != Renewed
	longer := t.HolderDuration > 0 && l.Duration > t.HolderDuration
	return first && longer && l.statesHolderDuration()
}

func (t *Tracker) contest(until time.Time) {
	if until.After(t.ContestedUntil) {
		t.ContestedUntil = until
	}
}

// catchUpTime returns how long a watch that has shown an overdue renewal is given to show the rest: one interval. While that is unknown,
// every renewal counts as overdue, so its stamp has to show that it is from the time of the contest.
func (t *Tracker) catchUpTime(renewal Lease) time.Duration {
	pace := t.paceWith(renewal)
	interval := cmp.Or(t.pace().interval(), pace.interval())
	if interval == 0 && t.Contested(t.Claim.Seen.Add(pace.Last)) {
		return DefaultRetryPeriod
	}
	return interval
}

// restOfFirstClaim returns what is left of the first lease duration of the term, by the Lease's stamps.
func (l Lease) restOfFirstClaim() time.Duration {
	if l.Duration > MistypedClaim {
		return 0
	}
	led := max(0, l.Renewed.time().Sub(l.Acquired.time()))
	return max(0, l.Claim()-led)
}

// uncontested reports whether a plain elector's own stamps show that it had no predecessor within that time.
func (l Lease) uncontested(within time.Duration) bool {
	plain := l.Token == "" && l.Acquired != 0
	return plain && (l.Transitions == 0 || int64(l.Renewed-l.Acquired) > within.Microseconds())
}

// releasedByHolder reports whether l is a release, in one write, that no former holder can have written.
func (t *Tracker) releasedByHolder(l Lease, now time.Time) bool {
	inOneWrite := l.Releases(t.Held) && l.Releases(t.Last) && t.Last.Holder == t.Held.Holder
	return inOneWrite && (l.keepsTerm(t.Held) || !t.Contested(t.writtenNoSoonerThan(now)))
}

// writtenNoSoonerThan returns when a change that is seen now may have been written. If renewals have stopped showing, the watch may be
// late, and the change as old as the last of them.
func (t *Tracker) writtenNoSoonerThan(now time.Time) time.Time {
	if t.RenewalOverdue(now) {
		return t.Claim.Seen
	}
	return now
}
