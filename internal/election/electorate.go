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

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// electorate is how the candidates of a lease take part in its election. Registered candidates answer pings and are appointed. The
// Pods of an adopted lease acquire it themselves, and are only steered. No other rule asks which of the two it deals with.
type electorate interface {
	// candidates returns all that compete, in any order.
	candidates() []Candidate
	// nameOf returns the name of the candidate that has a holderIdentity, or else the identity.
	nameOf(identity string) string
	// formerHolder returns the name of the candidate that held the lease before it became vacant; "" if that is not known.
	formerHolder() string
	// restarted reports whether a candidate in the place of the present or last holder is a later process.
	restarted(*Candidate) bool
	// unavailable returns why a candidate cannot lead; "" if it can.
	unavailable(*Candidate) string
	// absent returns why a candidate that has not been pinged may not compete; "" if nothing suggests that.
	absent(*Verdict) string
	// exitReportedBy returns until when a candidate that has released the lease may be reported as running although it has exited; zero
	// for any other candidate.
	exitReportedBy(*Verdict) time.Time

	// leaseStatus returns the phase of the lease. The candidates have been ranked.
	leaseStatus() protocol.Status
	// outOfScope decides about a lease that is left alone, whatever its phase.
	outOfScope() (d Decision, out bool)
	// premature decides if it is too early to compare the holder, which is nil if it is no candidate, with the others.
	premature(holder *Verdict) (d Decision, tooEarly bool)
	// endTerm tells the holder to yield to a better candidate, in a way that it obeys.
	endTerm(holder, next *Verdict) Decision
	// fillVacancy decides about a vacant lease.
	fillVacancy() Decision
	// followUp adds to the decision of a phase what has to be kept up in every phase.
	followUp(Decision) Decision

	// judge enters in the record how the term ends that the decision ends, or finds ended.
	judge(Decision, *record)
	// write completes the Lease that carries out the decision.
	write(Decision, *coordinationv1.Lease)
}

func electorateOf(e *evaluation) electorate {
	if e.Adoption != nil {
		return adopted{e}
	}
	return registered{e}
}
