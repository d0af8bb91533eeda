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
	now := metav1.NewMicroTime(s.Now)
	var l *coordinationv1.Lease
	if s.Lease != nil {
		l = s.Lease.DeepCopy()
	} else {
		l = &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: s.Key.Namespace, Name: s.Key.Name}}
	}
	s = s.byPod()
	switch d.Action {
	case Appoint:
		was := protocol.Read(s.Lease)
		was.Version = protocol.Number(base)
		next := was.Appoint(d.Candidate, protocol.Stamp(s.Now.UnixMicro()), d.TakeUp, s.Observed.Transitions)
		if d.sameTerm(s) && was.Token != "" {
			next.Token = was.Token
		}
		next.Apply(l)
		d.change(s).Notes(d.Candidate, s.request()).Annotate(l)
		delete(l.Annotations, v1alpha1.RevokedHolderAnnotation)
		l.Spec.Strategy = &d.Strategy
	case Prefer:
		l.Spec.PreferredHolder = &d.Candidate
		l.Spec.Strategy = &d.Strategy
	case ClearPreferred:
		l.Spec.PreferredHolder = nil
	case Revoke:
		metav1.SetMetaDataAnnotation(&l.ObjectMeta, v1alpha1.RevokedHolderAnnotation, protocol.HolderOf(s.Lease))
		l.Spec.HolderIdentity = ptr.To(v1alpha1.RevokedHolder)
		l.Spec.RenewTime = &now
		// If this coordinator dies, others wait for what the Lease states: as long as the holder may work, and no longer.
		l.Spec.LeaseDurationSeconds = ptr.To(wholeSeconds(s.Observed.NotBeforeIfRevoked().Sub(s.Now)))
		l.Spec.PreferredHolder = &d.Candidate
		l.Spec.Strategy = &d.Strategy
	case Restore:
		held := s.Observed.held.DeepCopy()
		l.Spec = held.Spec
		if s.Lease == nil {
			l.Annotations, l.Labels = held.Annotations, held.Labels
			// Only the holder can say where it runs, and does so when it renews.
			delete(l.Annotations, v1alpha1.HolderPodAnnotation)
			protocol.Request{}.Withdrawn().Annotate(l)
		} else if token, set := held.Annotations[v1alpha1.FencingTokenAnnotation]; set && token != l.Annotations[v1alpha1.FencingTokenAnnotation] {
			// Other annotations that are there now are up to their owner.
			if s.Refused {
				// A policy may only admit this token (config/policy). The holder then begins a new term with it.
				token = base
			}
			metav1.SetMetaDataAnnotation(&l.ObjectMeta, v1alpha1.FencingTokenAnnotation, token)
		}
	case Offer:
		l.Spec.Strategy, l.Spec.PreferredHolder = &d.Strategy, nil
		if s.Lease == nil {
			// As the in-tree coordinator does.
			l.Spec.RenewTime, l.Spec.LeaseDurationSeconds = &now, ptr.To(int32(DefaultElectionDuration.Seconds()))
		}
		return l
	case EndRequest, Steer, Vacate:
	default:
		return nil
	}
	if s.Adoption != nil && d.Action != EndRequest {
		d.writeSteering(s, l)
	}
	d.requestAfter(s).Annotate(l)
	d.writeRecord(s, l)
	s.removeExpiredDrains(l)
	return l
}

func wholeSeconds(d time.Duration) int32 { return int32(min(math.Ceil(d.Seconds()), math.MaxInt32)) }

func (d Decision) writeRecord(s *Snapshot, l *coordinationv1.Lease) {
	if text := s.recordAfter(d).text(); text != "" {
		metav1.SetMetaDataAnnotation(&l.ObjectMeta, v1alpha1.RecordAnnotation, text)
	} else {
		delete(l.Annotations, v1alpha1.RecordAnnotation)
	}
}

// sameTerm tells a repeated appointment, which nobody took up, from a new term.
func (d Decision) sameTerm(s *Snapshot) bool {
	return s.Observed.Appointment != nil && s.Lease != nil && protocol.HolderOf(s.Lease) == d.Candidate
}
