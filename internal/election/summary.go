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

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Commands, metrics and statuses all take these answers from here, so that they agree.

// Standbys counts the candidates that could take over from the leader: those that are live, and neither drained nor cordoned.
func (x *Explanation) Standbys() int {
	n := 0
	leader := x.Leader()
	for i := range x.Ranking {
		if c := &x.Ranking[i]; c.Name != leader && !c.Drained() && x.Live(c) {
			n++
		}
	}
	return n
}

// VacantSince returns when the last leader stopped, by the timestamps in the Lease. After a crash that is its last renewal. It is
// zero while the lease has a leader, and if the Lease does not say.
func (x *Explanation) VacantSince() time.Time {
	if x.Lease == nil || x.Leader() != "" {
		return time.Time{}
	}
	if protocol.HolderOf(x.Lease) == v1alpha1.RevokedHolder {
		// A revoked leader works on until its claim expires.
		return earliest(x.NotBefore, x.Now)
	}
	if change, noted := protocol.LastChange(x.Lease); noted && protocol.Read(x.Lease).Appointment() {
		return x.Lease.Spec.AcquireTime.Add(-change.Leaderless.Duration)
	}
	return renewTimeOf(x.Lease)
}

// WhyDrained completes a sentence about a drained candidate.
func (c *Verdict) WhyDrained() string {
	if c.Drain >= strategy.Drained {
		return "is drained"
	}
	return "is on a cordoned node"
}

// WhyInadmissible completes a sentence about an inadmissible candidate, with the command that lifts a bar.
func (c *Verdict) WhyInadmissible(now time.Time) string {
	if why := c.IneligibleAt(now); why != "" && why != protocol.Resigning && c.Annotations[v1alpha1.IneligibleAnnotation] != "" {
		return c.Inadmissible + "; 'unbar " + c.Name + "' lifts that"
	}
	return c.Inadmissible
}

// Outranks reports whether the candidate has more merit than the other, and not merely the better place in a tie.
func (c *Standing) Outranks(other *Standing) bool { return outranks(&c.Verdict, &other.Verdict) }

// MayBeIdle reports whether the candidate is a Pod whose term was revoked, and whose container has not restarted since. Some electors
// never compete again.
func (x *Explanation) MayBeIdle(c *Standing) bool {
	last, noted := protocol.LastChange(x.Lease)
	revoked := noted && (last.Why == string(ReasonTermEnded) || last.Why == protocol.ChangeRequested)
	if !revoked || c.Pod == nil || c.Pod.State != strategy.PodRunning || c.Name == x.Leader() || x.NameOf(last.From) != c.Name {
		return false
	}
	return c.Pod.Started.Before(last.When.Add(-last.Leaderless.Duration - x.Claim.Duration))
}

// HandOffTime returns how long a hand-off takes at most if it goes as planned, by the timings that the Lease shows. It is 0 for a leader
// that hands over by itself.
func (x *Explanation) HandOffTime() time.Duration {
	if leader := x.Leading(); leader == nil || leader.ObeysAnnotations {
		return 0
	}
	// The leader's claim expires, it stops within one more retry period, and the next one polls.
	poll := protocol.ReservationOf(x.Lease).Window
	if x.Adoption == nil || poll == protocol.DefaultWindow {
		// The Lease may not show a long retry period. Those are rarely more than a quarter of the lease duration.
		poll = max(poll, x.Claim.Duration*11/20)
	}
	return (x.Claim.Duration + poll*3/2 + time.Second).Round(time.Second)
}
