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
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Decide says what to do about one lease. It is a pure function: the same snapshot gives the same decision,
// whatever the order of its candidates.
func Decide(s *Snapshot) Decision { return newEvaluation(s).run() }

// rule is one of the rules of docs/concepts/protocol.md, or the part of it that applies at one point.
type rule struct {
	number int
	decide func(*evaluation) (Decision, outcome)
}

// outcome says whether a rule has decided.
type outcome bool

const (
	// decided: the decision is the rule's.
	decided outcome = true
	// goOn: the rule does not apply, and the next one is tried. All that counts of the decision is RevisitAt: when the
	// rule may apply.
	goOn outcome = false
)

// rules are tried in this order. The last one always decides.
var rules = []rule{
	{1, (*evaluation).neverCoordinated},
	{4, (*evaluation).rankCandidates},
	{28, (*evaluation).steer},
	{1, (*evaluation).withoutCandidates},
	{1, (*evaluation).paused},
	{25, (*evaluation).leftToInTree},
	{2, (*evaluation).withoutAdmissibleCandidate},
	{3, (*evaluation).strategyConflict},
	{24, (*evaluation).foreignStrategy},
	{13, (*evaluation).heldByNobody},
	{11, (*evaluation).deletedAppointment},
	{13, (*evaluation).deleted},
	{18, (*evaluation).overwritten},
	{11, (*evaluation).appointed},
	{18, (*evaluation).probed},
	{9, (*evaluation).runOut},
	{8, (*evaluation).revoked},
	{5, (*evaluation).heldByStranger},
	{26, (*evaluation).requestOver},
	{8, (*evaluation).toldToYield},
	{7, (*evaluation).surpassed},
	{6, (*evaluation).unsurpassed},
}

// errands are the rules about candidates. They are tried in this order when nothing is to be written to the lease.
var errands = []rule{
	{14, (*evaluation).pingSilent},
	{15, (*evaluation).pingSuccessor},
	{23, (*evaluation).pingOnProbation},
	{16, (*evaluation).collectSucceeded},
	{16, (*evaluation).collect},
}

// evaluation is one run of Decide.
type evaluation struct {
	*Snapshot
	ranking ranking
	// request is what an operator asks for. See Snapshot.request.
	request protocol.Request
	// holder is the current holder or, if the Lease does not show it, the one whose claim is still running.
	holder string
	// claim is the claim on the lease. Read-only.
	claim *protocol.Claim
}

func newEvaluation(s *Snapshot) *evaluation {
	s = s.byPod()
	e := &evaluation{Snapshot: s, holder: protocol.HolderOf(s.Lease)}
	e.claim = e.lastClaim()
	return e
}

func (e *evaluation) run() Decision {
	d, _ := e.first(rules)
	if d.Holder = e.holder; d.Action == None && d.Reason.known().refuses && e.request.To != "" && e.ranking.admissible > 0 {
		d = e.endRequest(ReasonRequestRefused, d.Why())
	}
	if d.Action == None && !d.Reason.known().untouched && e.Adoption == nil {
		errand, outcome := e.first(errands)
		d.noLaterThan(errand.RevisitAt)
		if outcome == decided {
			errand.Undecided, errand.RevisitAt = d.Undecided, d.RevisitAt
			d = errand
		}
	}
	if more := d.Reason.known().more; more != nil {
		d = more(e, d)
	}
	if d.Holder = e.holder; e.holder == v1alpha1.RevokedHolder {
		d.Holder = cmp.Or(e.revokedHolder(), e.holder)
	}
	if name := e.Observed.Trial.Candidate; name != "" && d.Action != None {
		heir := e.candidate(name)
		d.heirGone = heir == nil || heir.Inadmissible != "" || e.state(heir, e.Now) == StateSuspect
	}
	if e.ranking.strategy != nil {
		d.Strategy = e.ranking.name
	}
	if d.Action == None {
		d.noLaterThan(e.nextCandidateDeadline())
	}
	if _, spreads := e.ranking.strategy.(strategy.LoadDependent); d.Action == None && spreads {
		// Other leases wait until this one has changed hands, and must hear of it if that does not happen.
		if until := MovingUntil(e.Lease, e.Observed); until.After(e.Now) {
			d.noLaterThan(until)
		}
	}
	return d
}

// first returns the decision of the first rule that has one.
func (e *evaluation) first(rules []rule) (Decision, outcome) {
	var again time.Time
	for i := range rules {
		d, outcome := rules[i].decide(e)
		d.noLaterThan(again)
		if outcome == decided {
			return d, decided
		}
		again = d.RevisitAt
	}
	return Decision{RevisitAt: again}, goOn
}

// lastClaim returns the claim on the lease. If this state of the lease was never observed, its claim begins now.
func (e *evaluation) lastClaim() *protocol.Claim {
	if last := e.Observed.Last; e.Lease != nil && (last == nil || protocol.HolderOf(last) != e.holder || !renewTimeOf(last).Equal(renewTimeOf(e.Lease))) {
		return &protocol.Claim{Holder: e.holder, Seen: e.Now, Duration: protocol.Read(e.Lease).Claim()}
	}
	claim := e.Observed.Claim
	claim.Duration += e.Observed.NotBefore().Sub(claim.End())
	return &claim
}

// revokedHolder returns whose term was ended by revoking the lease; "" if that is unknown.
func (s *Snapshot) revokedHolder() string {
	lease := s.Lease
	if lease == nil {
		lease = s.Observed.held
	}
	if lease == nil {
		return ""
	}
	return lease.Annotations[v1alpha1.RevokedHolderAnnotation]
}

func (e *evaluation) candidate(name string) *Verdict {
	for i := range e.ranking.verdicts {
		if e.ranking.verdicts[i].Name == name && !e.ranking.verdicts[i].Superseded {
			return &e.ranking.verdicts[i]
		}
	}
	return nil
}

// nextCandidateDeadline returns when the state of a candidate next changes merely because time passes.
func (e *evaluation) nextCandidateDeadline() time.Time {
	var next time.Time
	consider := func(t time.Time) {
		if t.After(e.Now) && (next.IsZero() || t.Before(next)) {
			next = t
		}
	}
	for i := range e.ranking.verdicts {
		consider(e.pingDue(&e.ranking.verdicts[i]))
		consider(e.ranking.verdicts[i].IneligibleUntil)
	}
	for i := range e.ranking.best() {
		c := &e.ranking.verdicts[i]
		consider(c.Observed.lastSign().Add(e.Settings.CandidateTTL + 1))
		if !c.Observed.Pinged.IsZero() {
			consider(c.Observed.Pinged.Add(e.Settings.ElectionDuration))
			consider(c.Observed.retryAt())
		}
		consider(c.PriorityUntil)
		consider(e.exitingUntil(c))
		consider(e.Observed.benchedUntil(c.Name))
		consider(e.Observed.probationOf(c.Candidate).until)
	}
	for _, d := range e.drains() {
		consider(d.Until)
	}
	return next
}
