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

import "time"

// Dispute is how far an observer has got with a release that a displaced holder may have written long after it lost the lease.
type Dispute uint8

// States of a dispute.
const (
	// Undisputed: there is no such release.
	Undisputed Dispute = iota
	// Disputed: the Lease is empty, so its holder cannot renew it. The claim stands.
	Disputed
	// Probing: the Lease is restored. A holder that is at work renews it now, and one that does not has released it.
	Probing
)

// minProbe is the least time that a holder is given to renew a restored Lease.
const minProbe = 2 * time.Second

// dispute records a release that the observer does not believe.
func (t *Tracker) dispute(release Lease, now time.Time) {
	claim, stoppedRenewing := t.Claim, t.Held.Preferred != ""
	t.Record(Unexplained, release, now)
	t.Dispute = Disputed
	if stoppedRenewing {
		// So no renewal was missed.
		t.Claim = claim
	}
}

// followDispute shortens the claim to two renewal intervals once the Lease is restored, so that an ordinary exit costs no more.
func (t *Tracker) followDispute(event Event, l Lease, now time.Time) {
	canRenew := l.sameClaim(t.Held) && l.Preferred == ""
	// The library's own release is never disputed, so its claim stands in full.
	mayHaveReleased := t.Held.Holder != t.Punctual
	worthProbing := mayHaveReleased && t.pace().interval() > 0
	switch {
	case event != Unchanged:
		t.Dispute = Undisputed
	case t.Dispute == Disputed && canRenew && worthProbing:
		t.Dispute = Probing
		t.Claim.Seen, t.Claim.Duration = now, min(max(2*t.pace().interval(), minProbe), t.Wait())
	case t.Dispute == Probing && !canRenew:
		t.Dispute = Disputed
		t.Gap(now)
	}
}
