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

package ledger

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/loss"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// lossOpenFor is how long after a loss its cause may still show: the node controller takes up to a minute to mark a lost node.
const lossOpenFor = 2 * time.Minute

// followedTerm is a term and the UID of its holder's Pod, once that is known.
type followedTerm struct {
	loss.Term
	pod types.UID
	// ended is when the term ended, or its gap did; zero before.
	ended time.Time
}

// terms has what says why the leaders of a lease stop. The pointers are nil until there is such a term.
type terms struct {
	present *followedTerm
	// lost is the last term that has ended, or the present one as it was in its last gap.
	lost *followedTerm
	// toldLoss is the last one that was reported.
	toldLoss lossID
}

type lossID struct {
	since  protocol.Stamp
	reason string
}

// SeeFailure records the error of a request that is about no coordinated lease.
func (l *Ledger) SeeFailure(err error) {
	if unavailable(err) {
		l.outages.SeeFailure()
	}
}

// SeeLeasesListed records that the watch of Leases begins anew with a list.
func (l *Ledger) SeeLeasesListed() {
	for _, of := range l.leases { //ordered: each is marked alike
		if of.present != nil {
			of.present.Unwatched = true
		}
	}
}

// followTerm takes each state of a Lease after the tracker has. It reports whether a gap in the renewals has just ended.
func (l *Ledger) followTerm(key types.NamespacedName, of *lease, now time.Time) (resumed bool) {
	is, t := of.observed.Tracker.Last, of.present
	l.outages.SeeChange(is.Holder == l.identity && is.Renewal(), now)
	if t != nil {
		t.SeeOutage(l.outages.Last(now))
		if is.Holder == v1alpha1.RevokedHolder || is.Holder == t.Holder && is.Preferred != "" {
			t.SeeToldToYield()
		}
		gap := time.Duration(is.Renewed-t.Stamp) * time.Microsecond
		switch sameTerm := is.Holder == t.Holder && is.Acquired == t.Acquired; {
		case !sameTerm:
			l.endTerm(of, is, now)
			l.refuteOutage(of, is, now)
			t = nil
		case is.Renewed == t.Stamp:
			return false
		case t.RenewedInOutage(is):
			l.outages.Refute()
		case t.Misses(gap):
			paused := *t
			paused.Gap, paused.ended = gap, now
			of.lost, resumed = &paused, true
		}
	}
	// The coordinator itself has restored a probed Lease.
	if !is.Renewal() || !of.coordinated() || of.observed.Basis == protocol.Probed {
		return resumed
	}
	if t == nil {
		t = &followedTerm{}
		of.present = t
	}
	if t.SeeRenewal(is, of.observed.UsualInterval(), now); of.observed.Basis == protocol.Found {
		t.Renewed = time.Time{}
	}
	if l.watchesPods && (t.pod == "" || resumed) {
		l.seeHolderPods(key, of, now)
	}
	return resumed
}

// followFoundTerm begins with a term that was there before its candidates were known. Its holder may never renew again.
func (of *lease) followFoundTerm() {
	if is := of.observed.Tracker.Last; of.present == nil && of.coordinated() && of.observed.Basis == protocol.Found && is.Renewal() {
		of.present = &followedTerm{}
		of.present.SeeRenewal(is, 0, time.Time{})
	}
}

// endTerm closes the present term, now that the Lease is another's.
func (*Ledger) endTerm(of *lease, next protocol.Lease, now time.Time) {
	t := of.present
	t.End, t.ended = cmp.Or(of.observed.LastTerm.Cause, protocol.CauseExpired), now
	if next.HandedOver || next.Holder == "" && of.observed.Basis == protocol.Doubted {
		t.End = protocol.CauseReleased
	}
	seenSilent := !t.Renewed.IsZero() && !t.Unwatched && now.Sub(t.Renewed) > t.Duration/2
	if t.End == protocol.CauseReleased && seenSilent {
		// client-go also releases a lease that it has failed to renew.
		t.Gap = now.Sub(t.Renewed)
	}
	of.present, of.lost = nil, t
}

// refuteOutage lets a successor that a new list has found show whether only the coordinator was cut off. One that the watch shows does not:
// client-go takes its acquireTime before a read that a stall may hold up.
func (l *Ledger) refuteOutage(of *lease, successor protocol.Lease, now time.Time) {
	if !of.lost.Unwatched || !of.coordinatedByPods() || !successor.Renewal() || successor.Acquired == 0 {
		return
	}
	l.outages.SeeNewTerm(time.Duration(successor.Renewed-successor.Acquired)*time.Microsecond, now)
	of.lost.SeeOutage(l.outages.Last(now))
}

// coordinatedByPods reports whether the holders write acquireTime themselves, by the clock of their renewals.
func (of *lease) coordinatedByPods() bool { return len(of.candidates) == 0 }

// seeHolderPods shows the present and the lost term the Pods of their holders, and reports whether the cause of the loss has changed.
func (l *Ledger) seeHolderPods(key types.NamespacedName, of *lease, now time.Time) (changed bool) {
	if of.present != nil && l.watchesPods {
		l.seeHolderPod(key, of, of.present, now)
	}
	if of.lost == nil || now.Sub(of.lost.ended) >= lossOpenFor {
		return false
	}
	before := of.lost.Loss()
	l.seeHolderPod(key, of, of.lost, now)
	return of.lost.Loss() != before
}

func (l *Ledger) seeHolderPod(key types.NamespacedName, of *lease, t *followedTerm, now time.Time) {
	selected := cmp.Or(of.pods, &selectedPods{})
	pods := slices.Clip(selected.objects)
	if named := l.labelled[types.NamespacedName{Namespace: key.Namespace, Name: cmp.Or(t.Outlook.Pod, of.observed.Held.Pod().Name)}]; named != nil {
		if pods = append(pods, named.Pod); t == of.present {
			t.pod = cmp.Or(t.pod, named.UID)
		}
	}
	if t.pod == "" {
		if fitting, _ := podinfo.BestFits(t.Holder, pods, podinfo.HostsOf); len(fitting) == 1 {
			t.pod = fitting[0].UID
		}
	}
	i := slices.IndexFunc(pods, func(p *corev1.Pod) bool { return p.UID == t.pod })
	if i >= 0 {
		member := of.pod(t.Holder)
		t.SeePod(pods[i], member != nil && !member.candidate.Pod.Revision.Superseded.IsZero())
	}
	if _, vanished := selected.vanished[t.pod]; t.pod != "" && (i < 0 || vanished) {
		t.SeePodGone(now)
	}
}

// lastLoss returns the last loss of the lease: that of the present term if its claim is over.
func (l *Ledger) lastLoss(of *lease, now time.Time) loss.Loss {
	if of.present != nil && !now.Before(of.observed.NotBefore()) {
		t := of.present.Term
		if t.End = protocol.CauseExpired; of.observed.Basis == protocol.Exited {
			t.End = protocol.CauseExited
		}
		t.SeeOutage(l.outages.Last(now))
		return t.Loss()
	}
	if of.lost == nil {
		return loss.Loss{}
	}
	return of.lost.Loss()
}

// reportLoss reports a recent loss once for each cause that it is found to have.
func (l *Ledger) reportLoss(of *lease, a *Attempt) {
	now := a.Snapshot.Now
	if t := of.present; t != nil && t.Holder == of.observed.Held.Holder {
		// That its Pod has gone since does not explain why there was no proof.
		if o := l.outlook(a.Key(), of, now); o.NoProof != podinfo.PodNotFound || t.Outlook.Pod == "" {
			t.Outlook = o
		}
	}
	lost := l.lastLoss(of, now)
	id := lossID{lost.Since, lost.Reason}
	old := of.lost != nil && of.lost.Stamp == lost.Since && now.Sub(of.lost.ended) >= lossOpenFor
	if lost.Reason != "" && id != of.toldLoss && !old {
		of.toldLoss = id
		l.report(a.Key(), Lost{a, lost})
	}
}
