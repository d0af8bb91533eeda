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
)

// A release is believed at once, unless a suspect may have written it (rule 18).
//
// client-go 0.34 to 0.37 decides to release by what it saw last, and then empties the Lease as it is now. So a holder that lost the lease
// without releasing it can wipe out its successor's claim. Doubt is about that process, and ends with it.

// suspect is such a holder. The zero value is none.
type suspect struct {
	name string
	// leaseDuration is its own. An attempt to release ends at its renew deadline, which is shorter.
	leaseDuration time.Duration
	// releaseDeadline is when it must have given up and released, if it is awake.
	releaseDeadline time.Time
	// isSilent is set while it leaves a ping unanswered. It may be paused, and release whenever it wakes.
	isSilent bool
}

func (s suspect) mayRelease(now time.Time) bool { return s.isSilent || now.Before(s.releaseDeadline) }

// Suspect returns the last former holder that may still release the lease; "" if there is none.
func (t *Tracker) Suspect(now time.Time) string {
	if !t.suspect.mayRelease(now) {
		return ""
	}
	return t.suspect.name
}

// SeeSilence asks whether the suspect has left a ping unanswered. Call it whenever that may have changed.
func (t *Tracker) SeeSilence(isSilent func(name string) bool, now time.Time) {
	if s := &t.suspect; s.mayRelease(now) {
		if s.isSilent {
			s.releaseDeadline = now.Add(s.leaseDuration)
		}
		s.isSilent = isSilent(s.name)
	}
}

// updateSuspect records who loses the lease by an event that has not been recorded yet, and who turns out to have it.
func (t *Tracker) updateSuspect(event Event, lease Lease, now time.Time) {
	formerHolder := t.Held.worker()
	// A holder that is appointed again counts until it renews, since it may never take up.
	replaced := event == Appointed && !lease.HandedOver || (event == Acquired || event == Renewed) && lease.worker() != formerHolder
	neverLed := t.Basis == Appointed
	stopped := t.Basis == Exited || t.Basis == Doubted || t.Basis == Probed
	if replaced && formerHolder != "" && formerHolder != t.Punctual && !neverLed && !stopped {
		duration := max(cmp.Or(t.HolderDuration, DefaultClaim), t.Claim.Duration)
		t.suspect = suspect{name: formerHolder, leaseDuration: duration, releaseDeadline: now.Add(duration)}
	}
	if event == Renewed && lease.Holder == t.suspect.name {
		t.suspect = suspect{}
	}
}

// mayBeStale reports whether a suspect may have written the release. The library's release names its term, and is a compare-and-swap on
// its own claim. client-go's overwrites acquireTime.
func (t *Tracker) mayBeStale(release Lease, now time.Time) bool {
	identifiesTerm := release.ReleasedByLibrary() && release.Token == t.Held.Token && release.Acquired == t.Held.Acquired
	return !identifiesTerm && t.Suspect(now) != ""
}

// minProbeDuration is the least time that a holder is given to renew a restored Lease.
const minProbeDuration = 2 * time.Second

// startProbe shortens a doubted claim to two renewal intervals once the Lease is restored. A holder that still works renews by then, and one
// that does not has written the release itself.
func (t *CoordinatorTracker) startProbe(now time.Time) {
	interval := max(t.effectivePace().longestInterval(), t.HolderRetryPeriod)
	restored := t.Basis == Doubted && t.Last.sameClaim(t.Held)
	// A holder that was told to yield does not renew, and the library's own release would not have been doubted.
	wouldRenew := t.Last.Renewal() && t.Last.Preferred == "" && t.Last.Holder != t.Punctual
	if probe := max(2*interval, minProbeDuration); restored && wouldRenew && interval > 0 && now.Add(probe).Before(t.NotBefore()) {
		t.Basis = Probed
		t.Claim.Seen = now
		t.Claim.Duration = probe
	}
}
