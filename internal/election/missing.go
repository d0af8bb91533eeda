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
	"slices"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// heldByNobody decides if nobody is known to have a claim (rule 13).
func (e *evaluation) heldByNobody() (Decision, outcome) {
	if e.holder != "" || !e.claim.Seen.IsZero() {
		return Decision{}, goOn
	}
	return e.unclaimed(), decided
}

// deletedAppointment decides if the Lease was deleted before its appointee took up. An appointment is no claim (rule
// 11).
func (e *evaluation) deletedAppointment() (Decision, outcome) {
	if e.Lease != nil || e.Observed.Appointment == nil || e.Observed.Appointment.Foreign {
		return Decision{}, goOn
	}
	return e.elect(ReasonNoLease), decided
}

// deleted decides if the Lease was deleted while somebody had a claim on it (rule 13).
func (e *evaluation) deleted() (Decision, outcome) {
	if e.Lease != nil {
		return Decision{}, goOn
	}
	if e.holder = e.claim.Holder; !e.Now.Before(e.claim.End()) {
		return e.unclaimed(), decided
	}
	return e.restore(ReasonLeaseDeleted), decided
}

// overwritten decides if the Lease does not show the last claim on it, because somebody other than its holder wrote it
// (rule 18).
func (e *evaluation) overwritten() (Decision, outcome) {
	if e.Observed.certainty == certain && e.holder == e.claim.Holder {
		return Decision{}, goOn
	}
	if e.holder = e.claim.Holder; !e.Now.Before(e.claim.End()) {
		return e.elect(ReasonExpired), decided
	}
	why := ReasonOverwritten
	if protocol.HolderOf(e.Lease) == "" && (e.Observed.Contested(e.Now) || e.Observed.Dispute == protocol.Disputed) {
		why = ReasonContested
	}
	return e.restore(why), decided
}

// probed waits for the holder to renew a Lease that was restored after a disputed release. If it does not, the release was its own.
func (e *evaluation) probed() (Decision, outcome) {
	switch {
	case e.Observed.Dispute != protocol.Probing:
		return Decision{}, goOn
	case e.Now.Before(e.claim.End()):
		return e.beforeVacancy(*e.claim, Decision{Action: None, Reason: ReasonContested}), decided
	}
	return e.elect(ReasonReleased), decided
}

// restore restores the lease for the holder whose claim is still running. If that would not help, it waits for the
// claim to run out.
func (e *evaluation) restore(why Reason) Decision {
	switch {
	case e.Observed.certainty != certain || e.claim.Holder == "":
		// The last known holder may not be the one that is working. If it is, it has lost the lease, which is better
		// than to have two at work.
		why = ReasonUnseenClaim
	case e.candidate(e.claim.Holder) == nil && e.claim.Holder != v1alpha1.RevokedHolder, e.Observed.restores >= maxRestores:
		// A plain elector restores its lease itself at its next renewal.
	default:
		return Decision{Action: Restore, Reason: why}
	}
	return e.beforeVacancy(*e.claim, Decision{Action: None, Reason: why})
}

// unclaimed decides if nobody is known to have a claim.
func (e *evaluation) unclaimed() Decision {
	if unseen := e.unseenClaim(); e.Now.Before(unseen.End()) {
		return e.beforeVacancy(unseen, Decision{Action: None, Reason: ReasonUnseenClaim})
	}
	if e.Lease == nil {
		return e.elect(ReasonNoLease)
	}
	return e.elect(ReasonReleased)
}

// unseenClaim returns the claim of a holder that this coordinator may not have seen; the zero value if there can be
// none.
func (e *evaluation) unseenClaim() protocol.Claim {
	o := e.Observed
	if e.Lease == nil && slices.ContainsFunc(e.ranking.best(), func(v Verdict) bool { return v.Observed.Seen.Before(o.Acting) }) {
		// Another coordinator was active while this one was a standby. If our watch missed events, it may have created
		// the Lease for one of the candidates, and somebody may have deleted it, without a trace.
		return protocol.Claim{Seen: o.Acting, Duration: protocol.DefaultClaim}
	}
	if o.releasedBy != "" || !slices.ContainsFunc(e.ranking.best(), func(v Verdict) bool { return v.Observed.Initial }) {
		return protocol.Claim{}
	}
	// If there were candidates before this coordinator began to watch, there may have been a holder, too, that is still
	// working: somebody may have deleted or emptied the Lease just before. A holder that was seen to release it is not.
	unseen := protocol.Claim{Seen: o.Since, Duration: protocol.DefaultClaim}
	if e.Lease != nil {
		unseen.Duration = max(unseen.Duration, protocol.Read(e.Lease).Claim())
	}
	return unseen
}
