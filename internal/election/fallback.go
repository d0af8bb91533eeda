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
	"fmt"
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// A failing strategy must not leave a lease without a leader (rule 4), so a fallback strategy ranks the candidates instead. The fallback
// fills vacancies and chooses successors, but its ranking alone never replaces a healthy leader.

// fallBackIfNeeded takes the candidates that the strategy failed to rank. It switches to a fallback strategy if excluding them would leave
// the lease without a leader, or break the strategy's rule that the oldest version leads.
func (e *evaluation) fallBackIfNeeded(failed []*Verdict) {
	r := &e.ranking
	var ranked []*Verdict
	for i := range r.verdicts {
		if v := &r.verdicts[i]; e.present(v) {
			ranked = append(ranked, v)
		}
	}
	mustBeRanked, description := failed, "no live candidate"
	if len(ranked) > 0 {
		mustBeRanked, description = e.olderThanAll(failed, ranked), "no live candidate of the oldest version"
	}
	if len(mustBeRanked) == 0 {
		return
	}
	first := slices.MinFunc(mustBeRanked, byNameThenKind)
	cause := first.Inadmissible
	for _, v := range failed {
		v.Inadmissible = ""
		r.admissible++
	}
	r.strategy = e.fallbackFor(first)
	r.failure = fmt.Sprintf("strategy %s can rank %s, so a healthy leader stays, and otherwise %s applies: %s", r.name, description, r.strategy.Name(), cause)
	r.assignKeys()
}

// olderThanAll returns the live candidates in failed that, under the strategy's version rule, are older than every candidate in ranked.
func (e *evaluation) olderThanAll(failed, ranked []*Verdict) (older []*Verdict) {
	for _, v := range failed {
		isAsOld := func(other *Verdict) bool { return !emulatesOlder(v, other) }
		if e.seemsToRun(v) && !slices.ContainsFunc(ranked, isAsOld) {
			older = append(older, v)
		}
	}
	return older
}

// seemsToRun reports whether nothing suggests that the candidate's process has exited, whether or not it may lead.
func (e *evaluation) seemsToRun(v *Verdict) bool {
	return e.state(v, e.Now) != StateSuspect && !v.Observed.probablyGone(e.Now)
}

// fallbackFor returns the first strategy, in order of precedence, that can replace the one that failed to rank v.
func (e *evaluation) fallbackFor(v *Verdict) strategy.Strategy {
	for set := range e.resolved.Strategies(e.Key, e.Lease, e.Settings) {
		if s := e.Settings.Strategies.Get(set.Value); e.canBeFallback(s, v) {
			return s
		}
	}
	name := e.defaultStrategy()
	for _, s := range []strategy.Strategy{e.Settings.Strategies.Get(name), strategy.BuiltInNamed(name), strategy.OldestEmulationVersion{}} {
		if e.canBeFallback(s, v) {
			return s
		}
	}
	return strategy.Sticky{}
}

// defaultStrategy returns the strategy that the lease would have if no operator had set one; "" if the candidates disagree.
func (e *evaluation) defaultStrategy() coordinationv1.CoordinatedLeaseStrategy {
	if e.resolved.Policy != nil && e.Adoption != nil {
		return policy.StrategyOfPods(slices.Collect(candidatesOf(e.members)))
	}
	name, _ := e.consensus(func(*Candidate) bool { return true })
	return name
}

// canBeFallback reports whether s, which may be nil, can replace the failed strategy. It must be a different strategy that can rank both v
// and the holder. If the failed strategy keeps the version rule, s must keep it too.
func (e *evaluation) canBeFallback(s strategy.Strategy, v *Verdict) bool {
	dropsVersionRule := e.ranking.strategy.Traits().KeepsVersionRule && !strategy.TraitsOf(s).KeepsVersionRule
	if s == nil || s.Name() == e.ranking.name || dropsVersionRule {
		return false
	}
	canRank := func(c *Verdict) bool {
		_, err := s.Keys(nil, c.Candidate.Candidate, &e.ranking.election)
		return err == nil
	}
	holder := e.candidate(e.named)
	return canRank(v) && (holder == nil || holder.Inadmissible != "" || canRank(holder))
}

// onlyFallbackPrefers reports whether the leader is healthy, and the challenger outranks it only under the fallback strategy.
func (e *evaluation) onlyFallbackPrefers(challenger, leader *Verdict) bool {
	leads := leader.Name == e.holder && leader.Inadmissible == "" && e.status.Phase != protocol.PhaseAppointed
	byOperator := challenger.Requested || challenger.Priority > leader.Priority || challenger.Drain < leader.Drain
	return e.ranking.failure != "" && leads && !byOperator
}
