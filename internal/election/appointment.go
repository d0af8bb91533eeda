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
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// appointed decides while an appointment has not been taken up (rule 11). It may be overwritten at any time: an
// appointee works only after a renewal of its own, which fails once the lease has changed.
func (e *evaluation) appointed() (Decision, outcome) {
	a := e.appointment()
	if a == nil {
		return Decision{}, goOn
	}
	appointee := e.candidate(a.Holder)
	if appointee == nil || appointee.Inadmissible != "" || e.state(appointee, e.Now) == StateSuspect {
		d := e.elect(ReasonAppointeeGone)
		if d.Reason == ReasonAppointeeGone {
			d.Detail = e.gone(appointee)
		}
		return d, decided
	}
	if !e.Now.Before(e.claim.End()) {
		return e.elect(ReasonNotTakenUp), decided
	}
	rivals := e.rivalsOf(appointee)
	switch {
	case a.Foreign:
		// Two coordinators that disagree would replace each other's appointees for ever.
	case rivals.best != nil:
		return e.appoint(rivals.best.Candidate, ReasonBetterCandidate), decided
	case len(rivals.unanswered) > 0:
		return rivals.ping(), decided
	}
	return e.beforeVacancy(*e.claim, Decision{Action: None, Reason: ReasonAwaitingTakeUp, Candidate: a.Holder, Undecided: rivals.awaited()}), decided
}

// appointment returns the appointment that has not been taken up; nil once the lease has changed, as it does when the
// holder starts to work.
func (e *evaluation) appointment() *Appointment {
	a := e.Observed.Appointment
	if a == nil || e.Lease == nil || protocol.HolderOf(e.Lease) != a.Holder || !renewTimeOf(e.Lease).Equal(a.RenewTime) {
		return nil
	}
	return a
}

// appoint implements rule 10. Where the strategy is not ours, somebody else appoints (rule 24).
func (e *evaluation) appoint(c *Candidate, why Reason) Decision {
	if e.ranking.strategy == nil {
		return Decision{Action: Offer, Reason: why, Strategy: e.ranking.name}
	}
	return Decision{
		Action: Appoint, Reason: why, Candidate: c.Name, Strategy: e.ranking.name, TakeUp: e.takeUp(c.Name),
		SkewPrevented: e.newerThan(c), Drained: e.candidate(c.Name).Drained && !e.candidate(c.Name).Requested,
	}
}

// newerThan reports whether a candidate that may lead emulates a newer version than c does.
func (e *evaluation) newerThan(c *Candidate) bool {
	if c.Emulation.Err != nil {
		return false
	}
	return slices.ContainsFunc(e.ranking.best(), func(v Verdict) bool {
		return v.Emulation.Err == nil && v.Emulation.Semver.GT(c.Emulation.Semver)
	})
}

// takeUp returns how long the appointee has to take up. It is given longer after each failure, since it may only be
// slow.
func (e *evaluation) takeUp(candidate string) time.Duration {
	limit := e.Settings.TakeUpTimeout
	if limit == 0 {
		limit = protocol.TakeUp(e.Observed.HolderDuration)
	}
	missed, _ := e.Observed.missed(candidate)
	return backoff(limit, max(limit, MaxTakeUp), missed)
}
