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

package election

import (
	"time"

	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// longestRest is how far ahead RestAfter looks for a deadline.
const longestRest = time.Hour

// RevisitIfRenewed returns when the next decision on a lease is due if its holder renews for that long. rests is false if one is due now.
func RevisitIfRenewed(s Snapshot, renewing time.Duration) (at time.Time, rests bool) {
	observed := *s.Observed
	observed.Claim.Duration += renewing
	s.Observed = &observed
	d := Decide(&s)
	return d.RevisitAt, d.Rests()
}

// Rest stands for a decision to leave a lease alone, which Decide would only repeat while the holder renews (rule 9).
type Rest struct {
	// until is the first deadline that no renewal postpones.
	until   time.Time
	adopted bool
	// window is that of an adopted lease's reservation, which follows the pace of the renewals.
	window time.Duration
}

// RestAfter returns the rest that begins with a decision, if one does. s is the lease just after that decision.
func RestAfter(s *Snapshot, d Decision) (_ Rest, begins bool) {
	r := Rest{until: s.Now.Add(longestRest), adopted: s.Adoption != nil, window: d.Reservation.Window}
	// Any other time shows that the decision waits for something else than the holder's next renewal.
	if !r.RevisitAt(s.Observed, s.Settings, s.Now).Equal(d.RevisitAt) {
		return Rest{}, false
	}
	r.until, begins = RevisitIfRenewed(*s, longestRest)
	return r, begins && !r.until.Before(d.RevisitAt) && standsAt(*s, d, r.until.Add(-1))
}

// standsAt reports whether a decision is still the same at a later time, if the holder renews until then. Not every rule that reads the
// clock has a deadline: the end of a doubt about a standby has none.
func standsAt(s Snapshot, d Decision, later time.Time) bool {
	observed := *s.Observed
	observed.Claim.Seen = later
	s.Now, s.Observed = later, &observed
	then := Decide(&s)
	return then.Rests() && then.Reason == d.Reason && then.Detail == d.Detail
}

// RevisitAt returns the RevisitAt of the decision that Decide would repeat now, if nothing but renewals has happened since the rest began.
// It returns zero if Decide may decide otherwise.
func (r Rest) RevisitAt(o *Observations, settings *policy.Settings, now time.Time) time.Time {
	status := o.Status(o.Tracker.Last, protocol.Unseen{}, now)
	if r.adopted {
		status = o.PlainStatus(o.Tracker.Last, now)
	}
	at := earliest(preparationStart(status, settings), r.until)
	windowFits := !r.adopted || protocol.WindowFor(o.Pace, r.window) == r.window
	if status.Phase != protocol.PhaseHeld || !windowFits || !now.Before(at) {
		return time.Time{}
	}
	return at
}
