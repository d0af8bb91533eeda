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

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/internal/election/turns"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// registered is the electorate of a lease that has LeaseCandidates.
type registered struct{ *evaluation }

func (r registered) candidates() []Candidate                          { return r.Candidates }
func (r registered) formerHolder() string                             { return r.Observed.ReleasedBy() }
func (registered) nameOf(identity string) string                      { return identity }
func (registered) unavailable(*Candidate) string                      { return "" }
func (registered) availability(*Verdict) (turns.Availability, string) { return turns.Available, "" }
func (registered) exitReportedBy(*Verdict) time.Time                  { return time.Time{} }
func (registered) premature(*Verdict) (Decision, bool)                { return Decision{}, false }
func (r registered) updateRecord(d Decision, record *record)          { r.recordHandOff(d, record) }
func (registered) write(Decision, *coordinationv1.Lease)              {}

func (r registered) leaseStatus() protocol.Status {
	var unseen protocol.Unseen
	for c := range r.ranking.admitted {
		if c.Observed.Initial {
			unseen.Watching = r.Observed.Since
		}
		if c.Observed.Seen.Before(r.Observed.Acting) {
			unseen.Active = r.Observed.Acting
		}
	}
	return r.Observed.Status(r.lease, unseen, r.Now)
}

// outOfScope decides on a lease for which this coordinator runs no election (rules 1 to 3, 24 and 25).
func (r registered) outOfScope() (Decision, bool) {
	switch obstacle := r.ranking.obstacle; {
	case obstacle.Reason == ReasonNoCandidates:
		return obstacle, true
	case r.lease.Paused:
		return r.refuseRequest(settled(ReasonPaused)), true
	case r.leftToInTree():
		// The in-tree coordinator pings the candidates itself.
		return r.maintain(r.refuseRequest(r.leaveToInTree()), collectionRules), true
	case obstacle.Reason == ReasonNoAdmissibleCandidate:
		return r.followUp(obstacle), true
	case obstacle.Reason == ReasonStrategyConflict:
		return r.followUp(r.refuseRequest(r.pingVoters(obstacle))), true
	case obstacle.Reason == ReasonForeignStrategy && !r.needsOffer():
		return r.followUp(r.refuseRequest(r.leaveToForeignStrategy(obstacle))), true
	}
	return Decision{}, false
}

func (r registered) endTerm(holder, next *Verdict) Decision {
	if r.obeysPreferred(holder) {
		return r.replace(Prefer, holder, next)
	}
	return r.replace(Revoke, holder, next)
}

// obeysPreferred reports whether the holder steps down when preferredHolder is set.
func (e *evaluation) obeysPreferred(holder *Verdict) bool {
	return e.FieldsKept || holder.ObeysAnnotations
}

// fillVacancy elects a holder for a vacant lease (rule 9).
func (r registered) fillVacancy() Decision {
	switch r.status.Cause {
	case protocol.CauseDeleted:
		return r.elect(vacancy{reason: ReasonNoLease})
	case protocol.CauseReleased:
		return r.electAfterRelease()
	case protocol.CauseExited:
		return r.elect(vacancy{reason: ReasonHolderExited, leaving: r.holder, overdue: r.holder})
	case protocol.CauseTermEnded:
		return r.elect(vacancy{reason: ReasonTermEnded, overdue: r.holder})
	case protocol.CauseNotTakenUp:
		return r.replaceAppointee()
	}
	return r.elect(vacancy{reason: ReasonExpired, overdue: r.holder})
}

func (r registered) followUp(d Decision) Decision { return r.maintain(d, maintenanceRules) }

// A maintenanceRule decides whether to ping or delete LeaseCandidates. A decision without an action only says when to check again.
type maintenanceRule func(*evaluation) Decision

var (
	collectionRules  = []maintenanceRule{(*evaluation).collectSucceeded, (*evaluation).collect}
	maintenanceRules = append([]maintenanceRule{(*evaluation).pingSilent, (*evaluation).pingSuccessor, (*evaluation).pingOnProbation, (*evaluation).pingDissenters}, collectionRules...)
)

// maintain returns d if it has an action. Otherwise it returns the decision of the first rule that has an action, if there is one.
func (e *evaluation) maintain(d Decision, rules []maintenanceRule) Decision {
	if d.Action != None {
		return d
	}
	for _, rule := range rules {
		maintenance := rule(e)
		d.noLaterThan(maintenance.RevisitAt)
		if maintenance.Action != None {
			maintenance.Undecided = d.Undecided
			maintenance.RevisitAt = d.RevisitAt
			return maintenance
		}
	}
	return d
}

// restarted compares names, because a client-go process registers under a new name after each restart.
func (r registered) restarted(c *Candidate) bool { return c.Name != r.Observed.origins.identity }
