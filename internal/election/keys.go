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
	"errors"
	"slices"

	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// applyStrategy gives the admissible candidates their keys. One that the strategy cannot rank is no longer admissible, unless the
// strategy has failed as a whole: another one then ranks them (rule 4).
func (e *evaluation) applyStrategy() {
	r := &e.ranking
	r.election = strategy.Election{Namespace: e.Key.Namespace, Lease: e.Key.Name, Holder: e.named, HolderNode: e.Observed.origins.present.Host, Load: e.Load}
	if e.Lease != nil {
		r.election.Labels, r.election.Annotations = e.Lease.Labels, e.Lease.Annotations
	}
	if failed := r.assignKeys(); len(failed) > 0 {
		e.fallBackIfNeeded(failed)
	}
	e.applyCordons()
}

// assignKeys ranks the admissible candidates. It returns those that only a failure of the strategy's preference keeps from leading.
func (r *ranking) assignKeys() (failed []*Verdict) {
	for i := range r.verdicts {
		v := &r.verdicts[i]
		if v.Inadmissible != "" {
			continue
		}
		err := v.Rank(r.strategy, v.Candidate.Candidate, &r.election)
		if err == nil {
			continue
		}
		v.Inadmissible, v.Keys = err.Error(), nil
		r.admissible--
		failure, hasFailed := errors.AsType[*strategy.Failure](err)
		if hasFailed && r.strategy.Traits().KeepsVersionRule {
			v.failedUnderVersionRule = true
		}
		// A candidate whose eligibility is unknown may be the one that must never lead.
		if hasFailed && !failure.OfEligibility {
			failed = append(failed, v)
		}
	}
	return failed
}

// applyCordons makes each cordoned candidate yield to those that could relieve it without a worse version (rule 27). The strategy's first
// choice must be among them, since that is who would lead in the end.
func (e *evaluation) applyCordons() {
	verdicts := e.ranking.verdicts
	if !slices.ContainsFunc(verdicts, func(v Verdict) bool { return v.Drain == strategy.Cordoned }) {
		return
	}
	var standbys []*Verdict
	for i := range verdicts {
		if v := &verdicts[i]; e.present(v) && !v.Drained() {
			standbys = append(standbys, v)
		}
	}
	if len(standbys) == 0 {
		return
	}
	firstChoice := slices.MinFunc(standbys, order)
	for i := range verdicts {
		if v := &verdicts[i]; v.Inadmissible == "" && firstChoice.CanRelieve(&v.Merit) {
			for _, standby := range standbys {
				v.YieldTo(&standby.Merit)
			}
		}
	}
}
