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

// electorate has the steps of an election that differ between the two kinds of candidates. Registered candidates answer pings and are
// appointed by the coordinator. The Pods of an adopted lease acquire it themselves, and the coordinator only steers them.
type electorate interface {
	// candidates returns all candidates for the lease, in any order.
	candidates() []Candidate
	// nameOf returns the name of the candidate that uses a holderIdentity, or the identity itself if there is no such candidate.
	nameOf(identity string) string
	// formerHolder returns the name of the candidate that held the lease before it became vacant; "" if that is not known.
	formerHolder() string
	// restarted reports whether a candidate with the same origin as the current or last holder is a newer process than that holder.
	restarted(*Candidate) bool
	// unavailable explains why a candidate cannot lead, or returns "" if it can.
	unavailable(*Candidate) string
	// availability says whether a candidate that is never pinged is suspected of not competing, and why.
	availability(*Verdict) (_ turns.Availability, why string)
	// exitReportedBy returns the time by which the exit of a candidate that released the lease will have been reported. Until then, the
	// candidate may wrongly appear to be running. It returns zero for any other candidate.
	exitReportedBy(*Verdict) time.Time

	// leaseStatus returns the phase of the lease. Call it after the candidates have been ranked.
	leaseStatus() protocol.Status
	// outOfScope returns a decision and true if the coordinator must not run an election for the lease, whatever its phase.
	outOfScope() (d Decision, skip bool)
	// premature returns a decision and true if it is too early to compare the holder (nil if not a candidate) with its rivals.
	premature(holder *Verdict) (d Decision, tooEarly bool)
	// endTerm makes the holder yield to next, using a mechanism that the holder obeys.
	endTerm(holder, next *Verdict) Decision
	// fillVacancy returns the decision for a vacant lease.
	fillVacancy() Decision
	// followUp extends a decision with the maintenance that is needed in every phase of the lease.
	followUp(Decision) Decision

	// updateRecord records the outcome of the term that the decision ends, or that has already ended.
	updateRecord(Decision, *record)
	// write adds the fields that are specific to this electorate to the Lease that is written for the decision.
	write(Decision, *coordinationv1.Lease)
}

func electorateOf(e *evaluation) electorate {
	if e.Adoption != nil {
		return adopted{e}
	}
	return registered{e}
}
