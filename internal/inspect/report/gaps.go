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

package report

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/inspect/downtime"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// gap is a time in which a lease had no leader.
type gap struct {
	end time.Time
	// cause is the former term's end reason; "" if the leader has not changed.
	cause string
	// length and plain are 0 if isUnknown is set. plain is the length under plain election.
	length, plain time.Duration
	// idle is the time beside length in which no replica wanted the lease. saving is what adoption would have taken off length.
	idle, saving time.Duration
	isUnknown    bool
}

// unaided returns a gap that plain election would have had too.
func unaided(end time.Time, length time.Duration) gap {
	return gap{end: end, length: max(length, 0), plain: max(length, 0)}
}

// gaps returns all gaps that the history shows.
func (h History) gaps(now time.Time) (gaps []gap) {
	if h.HasUnknownVacancy {
		gaps = append(gaps, gap{end: now, isUnknown: true})
	}
	if !h.VacantSince.IsZero() {
		gaps = append(gaps, unaided(now, now.Sub(h.VacantSince)))
	}
	// A term without a date began before the next one did.
	began := now
	for i, t := range h.Terms {
		if !t.Acquired.IsZero() {
			began = t.Acquired.Time
		}
		for _, missed := range term.Survived(t) {
			if g := h.interruption(missed); g.length > 0 || g.isUnknown {
				gaps = append(gaps, g)
			}
		}
		isInterruption := func(missed v1alpha1.RenewalGap) bool { return h.interruption(missed).length > 0 }
		if all := t.RenewalGaps(); len(all) == v1alpha1.MaxRenewalGaps && !slices.ContainsFunc(all, func(g v1alpha1.RenewalGap) bool { return !isInterruption(g) }) {
			// The history has no room for further ones.
			gaps = append(gaps, gap{end: all[len(all)-1].Since.Time, isUnknown: true})
		}
		switch {
		case i+1 < len(h.Terms):
			gaps = append(gaps, h.change(h.Terms[i+1], t, began))
		case t.From != "":
			gaps = append(gaps, h.change(v1alpha1.LeaseTerm{Holder: t.From}, t, began))
		}
	}
	return gaps
}

// workAfterRenewal returns for how long a leader goes on working when it cannot renew. Only the default timings imply a renew deadline.
func (h History) workAfterRenewal() time.Duration {
	if duration := cmp.Or(h.LeaseDuration, protocol.DefaultLeaseDuration); !protocol.ImpliesRenewDeadline(duration) {
		return duration
	}
	return protocol.DefaultLeaseDuration * 2 / 3
}

// interruption returns the part of a gap in a leader's renewals in which it did not work.
func (h History) interruption(missed v1alpha1.RenewalGap) gap {
	length := missed.Duration.Duration
	end := missed.Since.Add(length)
	switch missed.Reason {
	case v1alpha1.GapUnseen:
		return gap{end: end, isUnknown: true}
	case v1alpha1.EndExited, v1alpha1.EndOOMKilled, v1alpha1.EndShutDown:
	case v1alpha1.EndAPIServerUnavailable:
		length -= h.workAfterRenewal()
	default:
		// The leader was down or cut off. A shorter silence may have been no interruption at all.
		if length <= h.workAfterRenewal() {
			length = 0
		}
	}
	return unaided(end, length)
}

// change returns the gap between two terms.
func (h History) change(former, next v1alpha1.LeaseTerm, at time.Time) gap {
	cause := causeOf(former, next)
	// Stored histories have 0 for a self-claim whose gap was not measured.
	if next.Leaderless == nil || next.Unobserved || next.Reason == protocol.ChangeSelfClaimed && next.Leaderless.Duration == 0 {
		return gap{end: at, cause: cause, isUnknown: true}
	}
	exit := cmp.Or(former.Exit, &v1alpha1.TermExit{
		LeaseDuration: metav1.Duration{Duration: h.LeaseDuration}, Resumable: former.Holder == former.Pod || former.Holder == former.Node,
	})
	idle := ptr.Deref(next.Idle, metav1.Duration{}).Duration
	length := next.Leaderless.Duration - idle - exit.AfterRenewal.Duration
	if ending := former.RenewalGaps()[len(term.Survived(former)):]; len(ending) > 0 && !next.LeaderlessEstimated && !term.Planned(cause) {
		// The leader released the lease long after its work had stopped.
		length += h.interruption(ending[0]).length
	} else if cause == v1alpha1.EndAPIServerUnavailable && next.Reason != string(election.ReasonReleased) {
		// The history counts from the last renewal.
		length -= min(h.workAfterRenewal(), cmp.Or(h.LeaseDuration, protocol.DefaultLeaseDuration)*2/3)
	}
	g := unaided(at, length)
	g.cause, g.idle = cause, idle
	crash := downtime.Crash{LeaseDuration: exit.LeaseDuration.Duration, RetryPeriod: exit.RetryPeriod.Duration}
	switch {
	case idle > 0:
		// The next replica came when the Lease was free in any case.
	case cause == v1alpha1.EndAheadOfServerStop:
		g.plain = max(g.length, crash.Plain())
	case cause == v1alpha1.EndByCoordinator:
		// Plain election would have left that leader alone.
		g.plain = 0
	case next.Reason == string(election.ReasonHolderExited) && !exit.Resumable && next.Holder != former.Holder:
		// What kept a successor from a free Lease for longer would have done so under plain election too.
		g.plain = max(g.length, crash.Plain())
	case h.Adoption != nil && former.Exit != nil && !exit.Resumable:
		// Adoption saves the wait for the expiry, and nothing else that has delayed the successor.
		crash.Recovery = *h.Adoption
		g.saving = max(0, min(g.length, crash.Plain())-crash.Adopted())
	}
	return g
}

// causeOf returns the former term's end reason or, if none is stored, what the reason of the next term implies.
func causeOf(former, next v1alpha1.LeaseTerm) string {
	if next.Unobserved || former.EndReason != "" && former.EndReason != v1alpha1.EndUnknown {
		return cmp.Or(former.EndReason, v1alpha1.EndUnknown)
	}
	switch next.Reason {
	case protocol.ChangeRequested, string(election.ReasonTermEnded):
		return v1alpha1.EndByCoordinator
	case protocol.ChangeHandedOver, string(election.ReasonReleased):
		return v1alpha1.EndReleased
	case string(election.ReasonHolderExited):
		return v1alpha1.EndExited
	case string(election.ReasonExpired):
		return next.Reason
	}
	return v1alpha1.EndUnknown
}
