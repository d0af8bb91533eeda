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
	"math"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

func strategyOf(l *coordinationv1.Lease) coordinationv1.CoordinatedLeaseStrategy {
	return ptr.Deref(l.Spec.Strategy, "")
}

func renewTimeOf(l *coordinationv1.Lease) time.Time {
	if l.Spec.RenewTime.IsZero() {
		return time.Time{}
	}
	return l.Spec.RenewTime.Time
}

// Write returns the Lease to write for the decision: an update of s.Lease if there is one, otherwise a new Lease. It returns nil for a
// decision that does not write the Lease. baseVersion is the resourceVersion that the write is based on: the version of s.Lease, or of an
// empty Lease that was created first.
func (d Decision) Write(s *Snapshot, baseVersion string) *coordinationv1.Lease {
	e := newEvaluation(s)
	l := &coordinationv1.Lease{Namespace: s.Key.Namespace, Name: s.Key.Name}
	if s.Lease != nil {
		l = s.Lease.DeepCopy()
	}
	switch d.Action {
	case Prefer:
		l.Spec.PreferredHolder = &d.Candidate
		l.Spec.Strategy = &d.Strategy
	case ClearPreferred:
		l.Spec.PreferredHolder = nil
	case Appoint:
		e.writeAppointment(d, l, baseVersion)
	case Revoke:
		e.writeRevocation(d, l)
	case Restore:
		e.writeRestored(l, baseVersion)
	case Offer:
		e.writeOffer(d, l)
		return l
	case UpdateStrategy:
		l.Spec.Strategy = &d.Strategy
		return l
	case UpdateDrains:
		e.writeAnnouncedDrains(l)
		e.removeExpiredDrains(l)
		return l
	case EndRequest, Steer, Vacate:
	default:
		return nil
	}
	e.electorate.write(d, l)
	e.requestAfter(d).Annotate(l)
	e.writeRecord(d, l)
	e.removeExpiredDrains(l)
	return l
}

// writeAppointment names the decision's candidate as the holder of l (rule 10).
func (e *evaluation) writeAppointment(d Decision, l *coordinationv1.Lease, baseVersion string) {
	previous := e.lease
	previous.Version = protocol.Number(baseVersion)
	next := previous.Appoint(d.Candidate, protocol.Stamp(e.Now.UnixMicro()), d.TakeUp, e.Observed.Transitions)
	if e.repeatsAppointment(d) && previous.Token != "" {
		next.Token = previous.Token
	}
	next.Apply(l)
	e.leaderChange(d).Notes(d.Candidate, e.request).Annotate(l)
	delete(l.Annotations, v1alpha1.RevokedHolderAnnotation)
	l.Spec.Strategy = &d.Strategy
}

// repeatsAppointment reports whether the decision repeats an appointment that was not taken up, as opposed to starting a new term.
func (e *evaluation) repeatsAppointment(d Decision) bool {
	return e.Observed.Appointment != nil && e.Lease != nil && e.named == d.Candidate
}

// leaderChange describes the change of leader that the appointment d causes.
func (e *evaluation) leaderChange(d Decision) protocol.Change {
	observed := e.Observed
	c := protocol.Change{From: cmp.Or(d.Holder, observed.ReleasedBy()), Why: string(d.Reason)}
	c.Asked = d.Reason == ReasonReleased && observed.origins.presentAsked
	c.When.Time = e.Now
	lastWriteSeen := e.Now.Add(-e.VacantFor)
	// No election is due while no candidate can lead, but nobody leads either.
	if observed.ReleasedBy() != "" {
		lastWriteSeen = observed.LastRelease.At
	} else if e.lease.Renewed != 0 && e.lease.Renewed.Time().Before(observed.Since) {
		lastWriteSeen = observed.Since
	}
	c.Leaderless.Duration = e.Now.Sub(lastWriteSeen)
	if observed.Claim.Holder != "" {
		lastWriteSeen = observed.Claim.Seen
		// The lease was not released, so the time at which the holder stopped working can only be estimated.
		c.Leaderless.Duration = e.Now.Sub(observed.Claim.Seen)
		c.Estimated = true
		if d.Reason == ReasonTermEnded {
			c.Leaderless.Duration = e.Now.Sub(e.endOfWork())
		}
	}
	c.Correct(observed.delayOf(e.lease.Renewed, lastWriteSeen), 0)
	if last, ok := protocol.LastChange(e.Lease); ok && observed.Appointment != nil {
		// The last appointee never led, so the vacancy continues from the previous change.
		c.From, c.Asked = last.From, last.Asked
		c.Estimated = last.Estimated
		c.Unseen = last.Unseen
		c.Leaderless.Duration = last.Leaderless.Duration + e.Now.Sub(last.When.Time)
		if e.repeatsAppointment(d) {
			c.Why = last.Why
			c.By = last.By
		}
	}
	return c
}

// endOfWork estimates when a holder that was told to stop did so. It keeps working for a while, but not past the end of its claim.
func (e *evaluation) endOfWork() time.Time {
	claim := e.Observed.Claim
	duration := cmp.Or(e.Observed.HolderDuration, claim.Duration)
	var exitSeen time.Time
	if e.Observed.Basis == protocol.Exited {
		exitSeen = claim.End()
	}
	typical := claim.Seen.Add(protocol.TypicalWorkAfterRenewal(duration, e.Observed.Pace))
	return earliest(protocol.EndOfWork(duration, typical, exitSeen), claim.End())
}

func (e *evaluation) writeRevocation(d Decision, l *coordinationv1.Lease) {
	metav1.SetMetaDataAnnotation(&l.ObjectMeta, v1alpha1.RevokedHolderAnnotation, e.named)
	l.Spec.HolderIdentity = new(v1alpha1.RevokedHolder)
	l.Spec.RenewTime = new(metav1.NewMicroTime(e.Now))
	// If this coordinator dies, other clients wait for this duration. Set it to exactly as long as the holder may keep working.
	l.Spec.LeaseDurationSeconds = new(wholeSeconds(e.Observed.NotBeforeIfRevoked(e.Now).Sub(e.Now)))
	l.Spec.PreferredHolder = &d.Candidate
	l.Spec.Strategy = &d.Strategy
}

func wholeSeconds(d time.Duration) int32 { return int32(min(math.Ceil(d.Seconds()), math.MaxInt32)) }

func (e *evaluation) writeRestored(l *coordinationv1.Lease, baseVersion string) {
	lastHeld := e.Observed.held.DeepCopy()
	l.Spec = lastHeld.Spec
	if e.Lease == nil {
		l.Annotations = lastHeld.Annotations
		l.Labels = lastHeld.Labels
		// Only the holder knows which Pod it runs in. It sets the annotation again when it renews.
		delete(l.Annotations, v1alpha1.HolderPodAnnotation)
		protocol.Request{}.Withdrawn().Annotate(l)
		return
	}
	// Restore only the fencing token. The other annotations belong to the clients that wrote them.
	token, hasToken := lastHeld.Annotations[v1alpha1.FencingTokenAnnotation]
	if !hasToken || token == l.Annotations[v1alpha1.FencingTokenAnnotation] {
		return
	}
	if e.Refused {
		// The admission policy in config/policy may accept no other token. The holder then begins a new term with this token.
		token = baseVersion
	}
	metav1.SetMetaDataAnnotation(&l.ObjectMeta, v1alpha1.FencingTokenAnnotation, token)
}

func (e *evaluation) writeOffer(d Decision, l *coordinationv1.Lease) {
	l.Spec.Strategy = &d.Strategy
	l.Spec.PreferredHolder = nil
	if e.Lease == nil {
		// Set the same fields on a new Lease as the in-tree coordinator does.
		l.Spec.RenewTime = new(metav1.NewMicroTime(e.Now))
		l.Spec.LeaseDurationSeconds = new(wholeSeconds(protocol.InTreeTakeUp))
	}
}

func (e *evaluation) writeRecord(d Decision, l *coordinationv1.Lease) {
	r := e.Observed.pruned(e.Now)
	e.electorate.updateRecord(d, &r)
	protocol.Notes{v1alpha1.RecordAnnotation: r.pruned(e.Now).text()}.Annotate(l)
}
