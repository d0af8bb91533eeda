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

// A release is accepted immediately, unless a suspect may have written it (rule 18).
//
// client-go 0.34 to 0.37 decides whether to release from the last Lease that it observed, and then clears the current Lease. So a former
// holder that lost the lease without releasing it can erase its successor's claim. Releases are doubted only while that former holder may
// still write one.

// suspect is a former holder that lost the lease without releasing it, and may still write a release. The zero value means no suspect.
type suspect struct {
	name string
	// leaseDuration is the suspect's lease duration. It bounds an attempt to release, which times out at the shorter renew deadline.
	leaseDuration time.Duration
	// releaseDeadline is the latest time at which the suspect can write a release, unless its process is paused.
	releaseDeadline time.Time
	// isSilent is set while the suspect has not answered a ping. Its process may be paused, and may write a release whenever it resumes.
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

// SeeSilence uses the callback to record whether the suspect has an unanswered ping. Call it whenever the answer may have changed.
func (t *Tracker) SeeSilence(isSilent func(name string) bool, now time.Time) {
	if s := &t.suspect; s.mayRelease(now) {
		if s.isSilent {
			s.releaseDeadline = now.Add(s.leaseDuration)
		}
		s.isSilent = isSilent(s.name)
	}
}

// updateSuspect makes a holder that the event replaces the suspect, and clears the suspect when it renews the lease again. Call it before
// the event is recorded.
func (t *Tracker) updateSuspect(event Event, lease Lease, now time.Time) {
	formerHolder := t.Held.worker()
	// A holder that is appointed again stays a suspect until it renews, because it may never start the new term.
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

// mayBeStale reports whether a suspect may have written the release. A release by pkg/candidate is never stale: it keeps the term's token
// and acquireTime, and is a compare-and-swap on the holder's own claim. A release by client-go overwrites acquireTime.
func (t *Tracker) mayBeStale(release Lease, now time.Time) bool {
	identifiesTerm := release.ReleasedByLibrary() && release.Token == t.Held.Token && release.Acquired == t.Held.Acquired
	return !identifiesTerm && t.Suspect(now) != ""
}

// minProbeDuration is the least time that a holder is given to renew a restored Lease.
const minProbeDuration = 2 * time.Second

// startProbe shortens the claim to two renewal intervals once the Lease is restored after a doubted release. A holder that is still working
// renews within that time. If no renewal comes, the holder wrote the release itself.
func (t *CoordinatorTracker) startProbe(now time.Time) {
	interval := max(t.effectivePace().longestInterval(), t.HolderRetryPeriod)
	restored := t.Basis == Doubted && t.Last.sameClaim(t.Held)
	// A holder that was told to yield does not renew. A holder that uses pkg/candidate needs no probe: its release is never doubted.
	wouldRenew := t.Last.Renewal() && t.Last.Preferred == "" && t.Last.Holder != t.Punctual
	if probe := max(2*interval, minProbeDuration); restored && wouldRenew && interval > 0 && now.Add(probe).Before(t.NotBefore()) {
		t.Basis = Probed
		t.Claim.Seen = now
		t.Claim.Duration = probe
	}
}
