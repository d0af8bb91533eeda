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
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// chooseStrategy implements rule 3: the strategy that the operator has set, or else what the candidates ask for. If this coordinator
// has no such strategy, it returns the decision that follows.
func (e *evaluation) chooseStrategy() (obstacle Decision) {
	r := &e.ranking
	asked, conflict := e.consensus(func(*Candidate) bool { return true })
	switch set := e.resolved.Strategy; {
	case set.Value != "":
		r.name, r.source = set.Value, set.Source
	case e.resolved.Policy != nil && e.Adoption != nil:
		r.name, r.source = policy.StrategyOfPods(slices.Collect(candidatesOf(e.members))), strategy.SourcePolicyDefault
	case conflict != "":
		// Another implementation acts only on a Lease that names its strategy. So the lease can safely use one of ours
		// until none of the candidates that decide asks for it any more.
		ours, clash := e.consensus(e.asksForOurs)
		if clash != "" {
			ours = e.strategyDuringConflict()
			r.conflict = clash
		}
		if ours == "" {
			return settled(ReasonStrategyConflict).because(conflict)
		}
		r.name, r.source = ours, strategy.SourceCandidates
	default:
		r.name, r.source = asked, strategy.SourceCandidates
	}
	r.strategy = e.Settings.Strategies.Get(r.name)
	if r.strategy == nil {
		obstacle = settled(ReasonForeignStrategy)
		obstacle.Strategy = r.name
	}
	return obstacle
}

// strategyDuringConflict returns the strategy that stays while the candidates disagree, as they do in a rollout that changes it: that of
// the Lease, or else that of the oldest candidate.
func (e *evaluation) strategyDuringConflict() coordinationv1.CoordinatedLeaseStrategy {
	if e.Lease != nil && e.Settings.Strategies.Get(strategyOf(e.Lease)) != nil {
		return strategyOf(e.Lease)
	}
	voters := slices.DeleteFunc(slices.Clone(e.ranking.verdicts), func(v Verdict) bool { return v.Inadmissible != "" || !e.asksForOurs(v.Candidate) })
	return slices.MinFunc(voters, func(a, b Verdict) int { return cmp.Or(a.Created.Compare(b.Created), byNameThenKind(&a, &b)) }).Strategy
}

// publishStrategy brings spec.strategy up to date while the leader stays, if d leaves time for that (rule 3). A Lease that states no
// strategy gets only one that an operator has set.
func (e *evaluation) publishStrategy(d Decision) Decision {
	if d.Action != None || d.Undecided || e.status.Phase != protocol.PhaseHeld || e.ranking.strategy == nil || e.Unread != "" || e.Refused {
		return d
	}
	stated, holder := strategyOf(e.Lease), e.candidate(e.holder)
	isStale := stated != e.ranking.name && (stated != "" || e.resolved.Strategy.Value != "")
	// Another coordinator may have other settings. The two must not take turns for ever.
	wasOverwritten := e.Observed.published == e.ranking.name && !e.Observed.publishedAt.Before(e.Observed.Acting)
	switch {
	case !isStale, wasOverwritten, holder == nil, holder.Inadmissible != "":
	case e.Observed.WrittenSinceRenewal():
		// A second conflict would cost the holder a renewal.
		d.noLaterThan(e.Now.Add(time.Second))
	default:
		d.Action = UpdateStrategy
	}
	return d
}

// pingDissenters is the maintenanceRule of a lease that keeps its strategy during a conflict.
func (e *evaluation) pingDissenters() Decision {
	if e.ranking.conflict == "" {
		return waiting(ReasonOptimal)
	}
	return e.pingVoters(settled(ReasonStrategyKept).because(e.ranking.conflict))
}

// ConflictWarning returns what to tell an operator about d.Conflict.
func (d Decision) ConflictWarning() Decision {
	return settled(ReasonStrategyConflict).because(d.Conflict + "; the lease keeps " + string(d.Strategy))
}

// pingVoters pings the candidates that disagree about the strategy, once they have been silent for a while: the dead have no vote, and
// must not keep the living from their choice (rule 3). Until then d stands.
func (e *evaluation) pingVoters(d Decision) Decision {
	for c := range e.ranking.admitted {
		if !c.Observed.Pinged.IsZero() {
			continue
		}
		if due := c.Observed.lastSign().Add(rePingMax); e.Now.Before(due) {
			d.noLaterThan(due)
		} else {
			d.Action, d.Pings = Ping, append(d.Pings, c.Name)
		}
	}
	return d
}

// consensus returns the strategy that the candidates of the highest binary version ask for, or how they disagree (rule
// 3). Candidates of lower versions never block: they follow when they are upgraded. Neither do the dead. Only
// candidates for which counts returns true have a vote; without any there is no strategy.
func (e *evaluation) consensus(counts func(*Candidate) bool) (coordinationv1.CoordinatedLeaseStrategy, string) {
	voters := make([]*Candidate, 0, len(e.ranking.verdicts))
	for i := range e.ranking.verdicts {
		if v := &e.ranking.verdicts[i]; v.Inadmissible == "" && counts(v.Candidate) {
			voters = append(voters, v.Candidate)
		}
	}
	// If nobody is known to be alive, all of them vote.
	if slices.ContainsFunc(voters, e.votes) {
		voters = slices.DeleteFunc(voters, func(c *Candidate) bool { return !e.votes(c) })
	}
	asking := make([]*strategy.Candidate, len(voters))
	for i, c := range voters {
		asking[i] = c.Candidate
	}
	return strategy.AskedFor(asking)
}

// votes reports whether the candidate has a vote in the choice of strategy: not if it is probably dead. A wrong clock
// does no harm here, since all candidates vote if none is known to be alive.
func (s *Snapshot) votes(c *Candidate) bool {
	o := c.Observed
	if s.MissedPing(o) {
		return false
	}
	return !o.Moved.IsZero() || s.Now.Sub(c.Renewed) <= s.Settings.CandidateTTL
}

// asksForOurs reports whether the candidate asks for a strategy that this coordinator has.
func (e *evaluation) asksForOurs(c *Candidate) bool {
	return e.Settings.Strategies.Get(c.Strategy) != nil
}
