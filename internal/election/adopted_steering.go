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
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// steering says what a Steer writes, besides the selection and the reservation.
type steering uint8

const (
	steerReservation steering = iota
	// steerAcquisition records the change of leader that a Pod has made by itself.
	steerAcquisition
	// steerHolder names the decision's candidate as the holder; see podToNameAsHolder.
	steerHolder
	// steerNoMore removes the marks of adoption.
	steerNoMore
)

// needsReservation reports whether the Lease must be updated to the wanted reservation. A write causes a conflict for the holder, and
// client-go before 0.34 does not retry a failed release. So a held Lease is not written if the same standbys could acquire it either way.
func (a adopted) needsReservation(wanted protocol.Reservation) bool {
	stored := protocol.ReservationOf(a.Lease)
	if a.status.Phase != protocol.PhaseHeld || stored.Window != wanted.Window || stored.SecondTurn != wanted.SecondTurn || len(a.drains()) > 0 {
		return stored != wanted
	}
	return slices.ContainsFunc(a.members, func(c Candidate) bool {
		competes := c.Pod.State != strategy.PodNotElecting && c.Pod.State != strategy.PodTerminating
		// The replacement of a static Pod has the same names as the holder, so the holder's Pod also counts as a standby.
		isStandby := c.Name != a.named || c.Pod.Static
		return competes && isStandby && admits(stored, &c) != admits(wanted, &c)
	})
}

// admits reports whether the reservation lets the Pod acquire the lease.
func admits(r protocol.Reservation, c *Candidate) bool {
	return r.Successors == "" || slices.ContainsFunc(c.Pod.Hosts, r.Admits)
}

// writeHarmsHolder reports whether the conflict that a write causes could cost the holder its release, because its Pod was deleted, or
// its claim.
func (a adopted) writeHarmsHolder() bool {
	holder := a.member(a.named)
	isLeaving := holder != nil && holder.Pod.State == strategy.PodTerminating
	return a.status.Phase == protocol.PhaseHeld && (isLeaving || a.Observed.CannotAffordWrite())
}

// electorsRetry reports whether the electors are known to try again after the API server refuses their write.
func (a adopted) electorsRetry() bool { return a.Observed.Client() == protocol.RetryingClient }

// podToNameAsHolder returns the Pod to write into holderIdentity to reserve a vacant lease, or "" for none. This is for electors that may
// not retry, and so are never refused: nothing else keeps the lease from a revoked holder that restarts, or from an outgoing Pod.
func (a adopted) podToNameAsHolder() string {
	intended := a.Observed.RevokedFor
	c := a.member(intended.Pod)
	if a.electorsRetry() || a.lease.Holder != "" || c == nil || !intended.matches(c) || !a.canBeNamed(c) {
		return ""
	}
	return c.Name
}

// canBeNamed reports whether the Pod would recognize its name in holderIdentity. It does only if the electors use their Pods' names as
// their identities.
func (a adopted) canBeNamed(c *Candidate) bool {
	last := a.Observed.electors.holder
	identityIsPodName := last.name != "" && last.identity == last.name
	return identityIsPodName && last.name != c.Name && c.Pod.State == strategy.PodRunning && !c.nodeLost()
}

// mayReserve reports whether it is safe to refuse a Pod: all competing Pods are known, and a refused one will try again.
func (a adopted) mayReserve() bool {
	return a.electorsRetry() && a.problem() == "" && !a.missesHolder()
}

func (a adopted) write(d Decision, l *coordinationv1.Lease) {
	if d.Action == EndRequest {
		return
	}
	a.Adoption.Notes().Annotate(l)
	d.Reservation.Notes().Annotate(l)
	protocol.Notes{v1alpha1.MatchedPodAnnotation: a.matchedPod()}.Annotate(l)
	metav1.SetMetaDataLabel(&l.ObjectMeta, v1alpha1.SteeredLabel, "true")
	l.Spec.Strategy = new(cmp.Or(d.Strategy, v1alpha1.OldestEmulationVersion))
	switch {
	case d.steering == steerNoMore:
		delete(l.Labels, v1alpha1.SteeredLabel)
		l.Spec.Strategy = nil
		l.Spec.PreferredHolder = nil
	case d.Action == Vacate:
		// The reservation window starts at this timestamp, so a late write must not move it forward.
		vacantSince := earliest(a.Now, renewTimeOf(l).Add(a.lease.Claim()+a.overrun()))
		if !a.electorsRetry() {
			// Some of these clients ignore the empty holder, and wait for the one-second duration of a released Lease. Backdate the release
			// by that second, but keep it after the last renewal.
			vacantSince = latest(vacantSince.Add(-time.Second), earliest(vacantSince, renewTimeOf(l).Add(time.Microsecond)))
		}
		a.lease.Release(protocol.Stamp(vacantSince.UnixMicro())).Apply(l)
	case d.steering == steerHolder:
		// The Pod finds its own name at its next poll, and renews. If it does not, the other Pods wait for one reservation window.
		duration := d.Reservation.Window
		if own := a.Observed.HolderDuration; own > 0 && duration > own {
			// An elector that renews so rarely leads by this claim until it ends. Half of its own is enough for one that polls.
			duration = (own + time.Second).Truncate(2*time.Second) / 2
		}
		now := protocol.Stamp(a.Now.UnixMicro())
		protocol.Lease{Holder: d.Candidate, Acquired: now, Renewed: now, Duration: duration, Transitions: a.lease.Transitions + 1}.Apply(l)
	case d.steering == steerAcquisition:
		a.annotateAcquisition(l)
	}
	if protocol.HolderOf(l) != v1alpha1.RevokedHolder {
		l.Spec.PreferredHolder = nil
		delete(l.Annotations, v1alpha1.RevokedHolderAnnotation)
	}
}

// matchedPod returns the value for v1alpha1.MatchedPodAnnotation. It returns "" if the holder has no Pod, or if the Pod's name can be read
// unambiguously from the holder's identity.
func (a adopted) matchedPod() string {
	if a.member(a.named) == nil || podinfo.HasHostAndSuffix(a.lease.Holder, a.named) {
		return ""
	}
	return a.lease.Holder + " " + a.named
}

// ReasonAfter returns the reason for the new holder of an adopted lease, whose last term has ended so.
func ReasonAfter(cause protocol.Cause) Reason { return reasonByTermEnd[cause] }

// reasonByTermEnd maps the way in which the last term ended to the reason that is reported for the new holder.
var reasonByTermEnd = map[protocol.Cause]Reason{
	protocol.NoCause:        ReasonAcquired,
	protocol.CauseReleased:  ReasonReleased,
	protocol.CauseExpired:   ReasonExpired,
	protocol.CauseTermEnded: ReasonTermEnded,
	protocol.CauseExited:    ReasonHolderExited,
}

// annotateAcquisition adds the annotations about a change of leader to a Lease that a Pod acquired by itself, as an appointment would.
func (a adopted) annotateAcquisition(l *coordinationv1.Lease) {
	last := a.Observed.lastSteeredTerm()
	change := protocol.Change{
		From: last.Holder, Why: string(reasonByTermEnd[last.Cause]), When: metav1.Time(*l.Spec.AcquireTime), Estimated: last.Cause != protocol.CauseReleased,
	}
	change.Asked = last.Cause == protocol.CauseReleased && a.Observed.origins.formerAsked
	change.Term = int64(a.lease.Transitions) + 1
	if last.Holder != "" {
		change.Leaderless.Duration = a.Observed.HolderSince.Sub(last.EndOfWork())
		change.Correct(a.Observed.delayOf(last.Stamp, last.Renewed), a.Observed.delayOf(a.lease.Acquired, a.Observed.HolderSince))
	}
	request := protocol.RequestOf(l.Annotations)
	request.From = cmp.Or(a.nameOf(request.From), a.formerHolder(), a.named)
	change.Notes(a.named, request).Annotate(l)
	interrupted := last.Cause == protocol.CauseTermEnded && request.From == a.formerHolder()
	if interrupted && request.To != "" && !request.FulfilledBy(a.named) {
		// The requested candidate did not win. Withdraw the request, so that it interrupts a leader only once.
		request.Withdrawn().Annotate(l)
	}
}
