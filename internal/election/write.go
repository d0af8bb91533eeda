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

// Write returns the lease to write for the decision: an update of s.Lease if there is one, otherwise a new Lease. It
// returns nil for a decision that does not write the lease. base is the resourceVersion that the decision is based on:
// that of s.Lease, or of one without a holder that was created first.
func (d Decision) Write(s *Snapshot, base string) *coordinationv1.Lease {
	e := newEvaluation(s)
	l := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: s.Key.Namespace, Name: s.Key.Name}}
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
		e.writeAppointment(d, l, base)
	case Revoke:
		e.writeRevocation(d, l)
	case Restore:
		e.writeRestored(l, base)
	case Offer:
		e.writeOffer(d, l)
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

// writeAppointment implements rule 10.
func (e *evaluation) writeAppointment(d Decision, l *coordinationv1.Lease, base string) {
	was := e.lease
	was.Version = protocol.Number(base)
	next := was.Appoint(d.Candidate, protocol.Stamp(e.Now.UnixMicro()), d.TakeUp, e.Observed.Transitions)
	if e.sameTerm(d) && was.Token != "" {
		next.Token = was.Token
	}
	next.Apply(l)
	e.change(d).Notes(d.Candidate, e.request).Annotate(l)
	delete(l.Annotations, v1alpha1.RevokedHolderAnnotation)
	l.Spec.Strategy = &d.Strategy
}

// sameTerm tells a repeated appointment, which was not taken up, from a new term.
func (e *evaluation) sameTerm(d Decision) bool {
	return e.Observed.Appointment != nil && e.Lease != nil && e.named == d.Candidate
}

// change returns how the candidate that the decision appoints comes to lead.
func (e *evaluation) change(d Decision) protocol.Change {
	o := e.Observed
	c := protocol.Change{From: cmp.Or(d.Holder, o.ReleasedBy()), Why: string(d.Reason)}
	c.When.Time = e.Now
	c.Leaderless.Duration = e.VacantFor
	if o.Claim.Holder != "" {
		// The lease was not released, so it does not show when the work stopped.
		c.Leaderless.Duration = e.Now.Sub(o.Claim.Seen)
		c.Estimated = true
		if d.Reason == ReasonTermEnded {
			// Proof of death shortens the claim of a holder that has stopped sooner.
			c.Leaderless.Duration -= min(protocol.UsuallyWorksFor(cmp.Or(o.HolderDuration, o.Claim.Duration), o.Pace), o.Claim.End().Sub(o.Claim.Seen))
		}
	}
	if last, ok := protocol.LastChange(e.Lease); ok && o.Appointment != nil {
		// The last appointee has not led.
		c.From = last.From
		c.Estimated = last.Estimated
		c.Leaderless.Duration = last.Leaderless.Duration + e.Now.Sub(last.When.Time)
		if e.sameTerm(d) {
			c.Why = last.Why
			c.By = last.By
		}
	}
	return c
}

func (e *evaluation) writeRevocation(d Decision, l *coordinationv1.Lease) {
	metav1.SetMetaDataAnnotation(&l.ObjectMeta, v1alpha1.RevokedHolderAnnotation, e.named)
	l.Spec.HolderIdentity = new(v1alpha1.RevokedHolder)
	l.Spec.RenewTime = new(metav1.NewMicroTime(e.Now))
	// If this coordinator dies, others wait for what the Lease states: as long as the holder may work, and no longer.
	l.Spec.LeaseDurationSeconds = new(wholeSeconds(e.Observed.NotBeforeIfRevoked().Sub(e.Now)))
	l.Spec.PreferredHolder = &d.Candidate
	l.Spec.Strategy = &d.Strategy
}

func wholeSeconds(d time.Duration) int32 { return int32(min(math.Ceil(d.Seconds()), math.MaxInt32)) }

func (e *evaluation) writeRestored(l *coordinationv1.Lease, base string) {
	held := e.Observed.held.DeepCopy()
	l.Spec = held.Spec
	if e.Lease == nil {
		l.Annotations = held.Annotations
		l.Labels = held.Labels
		// Only the holder can say where it runs, and does so when it renews.
		delete(l.Annotations, v1alpha1.HolderPodAnnotation)
		protocol.Request{}.Withdrawn().Annotate(l)
		return
	}
	// Other annotations that are there now are up to their owner.
	token, set := held.Annotations[v1alpha1.FencingTokenAnnotation]
	if !set || token == l.Annotations[v1alpha1.FencingTokenAnnotation] {
		return
	}
	if e.Refused {
		// A policy may only admit this token (config/policy). The holder then begins a new term with it.
		token = base
	}
	metav1.SetMetaDataAnnotation(&l.ObjectMeta, v1alpha1.FencingTokenAnnotation, token)
}

func (e *evaluation) writeOffer(d Decision, l *coordinationv1.Lease) {
	l.Spec.Strategy = &d.Strategy
	l.Spec.PreferredHolder = nil
	if e.Lease == nil {
		// As the in-tree coordinator does.
		l.Spec.RenewTime = new(metav1.NewMicroTime(e.Now))
		l.Spec.LeaseDurationSeconds = new(wholeSeconds(protocol.InTreeTakeUp))
	}
}

func (e *evaluation) writeRecord(d Decision, l *coordinationv1.Lease) {
	r := e.Observed.bounded(e.Now)
	e.electorate.judge(d, &r)
	protocol.Notes{v1alpha1.RecordAnnotation: r.bounded(e.Now).text()}.Annotate(l)
}
