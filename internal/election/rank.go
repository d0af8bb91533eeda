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
	"fmt"
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/internal/election/turns"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Verdict is what the ranking says about one candidate.
type Verdict struct {
	*Candidate
	// Superseded is set if another LeaseCandidate of the same process, of the other kind, counts instead.
	Superseded bool
	// Merit has no keys if the candidate is inadmissible.
	strategy.Merit
	// stays is set for the candidate that a rolling update is least likely to replace next.
	stays bool
	// Inadmissible says why the candidate does not count; "" if it does.
	Inadmissible string
	// failedUnderVersionRule is set if a strategy that keeps the version rule has failed for the candidate. Its version still counts.
	failedUnderVersionRule bool
	// Availability says how likely a Pod is to compete. Unless it is Available, Absent says why no leader is interrupted for the Pod.
	Availability turns.Availability
	Absent       string
}

// ranking is the outcome of rules 2 to 4.
type ranking struct {
	strategy strategy.Strategy
	name     coordinationv1.CoordinatedLeaseStrategy
	source   strategy.Source
	election strategy.Election
	// conflict says how the candidates disagree about the strategy, if the lease has one nevertheless.
	conflict string
	// failure says why the strategy of that name has given way to a fallback; "" if it has not.
	failure string
	// admissible candidates, best first, then the others by name.
	verdicts   []Verdict
	admissible int
	// obstacle is the decision that follows if there is no order; the zero value if there is one.
	obstacle Decision
}

func (r *ranking) ordered() bool { return r.obstacle.Reason == "" }

func (r *ranking) best() []Verdict { return r.verdicts[:r.admissible] }

// admitted yields the admissible candidates, best first.
func (r *ranking) admitted(yield func(*Verdict) bool) {
	for i := range r.admissible {
		if !yield(&r.verdicts[i]) {
			return
		}
	}
}

// candidate returns the verdict on the candidate of that name; nil if there is none.
func (e *evaluation) candidate(name string) *Verdict {
	for i := range e.ranking.verdicts {
		if v := &e.ranking.verdicts[i]; v.Name == name && !v.Superseded {
			return v
		}
	}
	return nil
}

// Rank judges and orders the candidates (rules 2 to 4): the admissible ones, best first, then the others by name. It
// returns the strategy's name and, if there is no order, the reason.
func Rank(s *Snapshot) ([]Verdict, coordinationv1.CoordinatedLeaseStrategy, Reason) {
	e := newEvaluation(s)
	e.rank()
	return e.ranking.verdicts, e.ranking.name, e.ranking.obstacle.Reason
}

// rank implements rules 2 to 4: it admits candidates, chooses the strategy, and sorts them by merit.
func (e *evaluation) rank() {
	r := &e.ranking
	e.admit()
	if r.admissible > 0 {
		r.obstacle = e.chooseStrategy()
	}
	compare := byAdmissibleThenName
	if r.strategy != nil {
		e.applyStrategy()
		e.applyRequest()
		e.markYoungest()
		compare = byAdmissibleThenOrder
	}
	slices.SortFunc(r.verdicts, compare)
	switch {
	case len(r.verdicts) == 0:
		r.obstacle = settled(ReasonNoCandidates)
	case r.admissible == 0:
		r.obstacle = settled(ReasonNoAdmissibleCandidate).because(reasonsOf(r.verdicts))
	}
}

// admit gives each candidate a verdict, by all that does not depend on the strategy (rule 2).
func (e *evaluation) admit() {
	r := &e.ranking
	r.verdicts = slices.Grow(r.verdicts[:0], len(e.members))[:len(e.members)]
	superseded, drains := superseded(e.members), e.drains()
	possible := e.Lease != nil || CanExist(e.Key.Name)
	for i := range e.members {
		c, v := &e.members[i], &r.verdicts[i]
		*v = Verdict{Candidate: c, Inadmissible: e.inadmissible(c), Superseded: superseded[c]}
		v.Merit = strategy.MeritOf(c.Candidate, !c.Cordoned.IsZero(), e.exemptHolderFromAnnouncement(c, drains), e.Now)
		switch {
		case v.Superseded:
			v.Inadmissible = "has moved to the other kind of LeaseCandidate"
		case !possible:
			v.Inadmissible = fmt.Sprintf("names a lease that cannot exist: %q is not a valid name", e.Key.Name)
		case v.Inadmissible == "":
			r.admissible++
		}
	}
	for i := range r.verdicts {
		v := &r.verdicts[i]
		v.Availability, v.Absent = e.electorate.availability(v)
	}
}

// markYoungest prefers the youngest candidate among its equals once a holder of the library resigns. By KEP-4355's order,
// leadership would pass through every Pod that a rolling update has yet to replace.
func (e *evaluation) markYoungest() {
	holder, verdicts := e.candidate(e.named), e.ranking.verdicts
	resigns := holder != nil && holder.Ineligible == protocol.Resigning
	if !resigns && !e.Observed.Held.ReleasedByLibrary() {
		return
	}
	youngest := slices.MaxFunc(verdicts, func(a, b Verdict) int {
		// Creation times are whole seconds.
		return cmp.Or(trueFirst(a.IsLeftBehind(), b.IsLeftBehind()), a.Created.Compare(b.Created), a.Observed.Seen.Compare(b.Observed.Seen), byNameThenKind(&b, &a))
	})
	for i := range verdicts {
		verdicts[i].stays = verdicts[i].Candidate == youngest.Candidate
	}
}

func byAdmissibleThenOrder(a, b Verdict) int {
	if a.Inadmissible != "" || b.Inadmissible != "" {
		return byAdmissibleThenName(a, b)
	}
	return order(&a, &b)
}

func byAdmissibleThenName(a, b Verdict) int {
	if (a.Inadmissible == "") != (b.Inadmissible == "") {
		if a.Inadmissible == "" {
			return -1
		}
		return 1
	}
	return byNameThenKind(&a, &b)
}

func byNameThenKind(a, b *Verdict) int {
	return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Kind, b.Kind))
}

func merit(a, b *Verdict) int { return a.Compare(&b.Merit) }

// emulatesOlder reports whether the version rule puts a before b.
func emulatesOlder(a, b *Verdict) bool {
	return a.EmulatesOlder(&b.Merit) || a.failedUnderVersionRule && a.EmulatesOlderReleaseThan(b.Candidate.Candidate)
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// order is total: merit, then the one that stays, then the older, then the lower name.
func order(a, b *Verdict) int {
	if d := merit(a, b); d != 0 {
		return d
	}
	return cmp.Or(trueFirst(a.stays, b.stays), a.Created.Compare(b.Created), byNameThenKind(a, b))
}

// reasonsOf lists why candidates are inadmissible, for people: the first few by name.
func reasonsOf(verdicts []Verdict) string {
	const most = 5
	var parts []string
	for _, v := range verdicts {
		parts = append(parts, v.Name+" "+v.Inadmissible)
	}
	return protocol.JoinFirst(parts, "; ", most)
}
