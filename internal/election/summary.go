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
	"cmp"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Commands, metrics and statuses all use the methods in this file, so that they agree.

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

// LiveCandidates counts the candidates that may lead, and are not known to be silent.
func (x *Explanation) LiveCandidates() (n int) {
	for i := range x.Ranking {
		if c := &x.Ranking[i]; !c.Superseded && c.State != StateInadmissible && c.State != StateSuspect {
			n++
		}
	}
	return n
}

// VacantSince returns when the last leader stopped, according to the timestamps in the Lease. After a crash, that is the time of the last
// renewal. It returns zero while the lease has a leader, or if the Lease has no such timestamp.
func (x *Explanation) VacantSince() time.Time {
	if x.Lease == nil || x.Leader() != "" {
		return time.Time{}
	}
	if protocol.HolderOf(x.Lease) == v1alpha1.RevokedHolder {
		// A revoked leader keeps working until its claim expires.
		return earliest(x.NotBefore, x.Now)
	}
	if change, found := protocol.LastChange(x.Lease); found && protocol.Read(x.Lease).Appointment() {
		return x.Lease.Spec.AcquireTime.Add(-change.Leaderless.Duration)
	}
	return renewTimeOf(x.Lease)
}

// WhyDrained says whether the candidate is drained or cordoned, as the rest of a sentence that begins with the candidate's name.
func (c *Verdict) WhyDrained() string {
	if c.Drain >= strategy.Drained {
		return protocol.IsDrained(c.DrainReason)
	}
	return "is on a cordoned node"
}

// WhyInadmissible says why the candidate cannot lead, as the rest of a sentence that begins with the candidate's name. For a barred
// candidate, it adds the command that lifts the bar.
func (c *Verdict) WhyInadmissible(now time.Time) string {
	if c.IsBarredAt(now) && c.Annotations[v1alpha1.IneligibleAnnotation] != "" {
		return c.Inadmissible + "; 'unbar " + c.Name + "' lifts that"
	}
	return c.Inadmissible
}

// Outranks reports whether c ranks strictly higher than other. Winning a tie-break does not count.
func (c *Standing) Outranks(other *Standing) bool { return outranks(&c.Verdict, &other.Verdict) }

// IsUnrelatedTo reports whether c is another operator's Pod, which the selector matches too. It returns false if leader is nil.
func (c *Standing) IsUnrelatedTo(leader *Standing) bool {
	arePods := leader != nil && leader.Pod != nil && c.Pod != nil
	return arePods && c.Pod.IsUnrelatedTo(leader.Pod)
}

// MayBeIdle reports whether the candidate is a Pod whose term was revoked, and whose container has not restarted since. Some electors never
// compete again after they lose the lease.
func (x *Explanation) MayBeIdle(c *Standing) bool {
	last, found := protocol.LastChange(x.Lease)
	revoked := found && (last.Why == string(ReasonTermEnded) || last.Why == protocol.ChangeRequested)
	if !revoked || c.Pod == nil || c.Pod.State != strategy.PodRunning || c.Name == x.Leader() || x.NameOf(last.From) != c.Name {
		return false
	}
	return c.Pod.Started.Before(last.When.Add(-last.Leaderless.Duration - x.Claim.Duration))
}

// HandOffTime returns the longest time that a successful hand-off takes, according to the timings in the Lease. It returns 0 if there is no
// leader, or if the leader hands over by itself.
func (x *Explanation) HandOffTime() time.Duration {
	if leader := x.Leading(); leader == nil || leader.ObeysAnnotations {
		return 0
	}
	return (x.Claim.Duration + x.SuccessionTime(x.Claim.Duration)).Round(time.Second)
}

// SuccessionTime returns the longest time that a successful hand-off takes after a claim of that duration has ended: the leader stops
// within one retry period, and the successor polls.
func (x *Explanation) SuccessionTime(leaseDuration time.Duration) time.Duration {
	pollInterval := protocol.ReservationOf(x.Lease).Window
	if x.Adoption == nil || pollInterval == protocol.DefaultWindow {
		// The Lease may not reveal a long retry period. Retry periods are rarely more than a quarter of the lease duration.
		pollInterval = max(pollInterval, leaseDuration*11/20)
	}
	return pollInterval*3/2 + time.Second
}

// IsAdopted reports whether Pods compete for the lease by plain election.
func (x *Explanation) IsAdopted() bool { return x.Adoption != nil && x.Adoption.Selector != "" }

// PodNamespace returns the namespace of the replicas' Pods.
func (x *Explanation) PodNamespace() string {
	if x.IsAdopted() {
		return cmp.Or(x.Adoption.Namespace, x.Key.Namespace)
	}
	return x.Key.Namespace
}
