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

package ledger

import (
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Attempt is a decision, and what it was based on.
type Attempt struct {
	election.Decision
	// Snapshot is what was decided on. Read-only.
	Snapshot *election.Snapshot
	// Before is the lease that was decided on, as the server has it; nil for none. Read-only.
	Before *coordinationv1.Lease

	fieldsKept, reported bool
	// written is what lease returned.
	written *coordinationv1.Lease
}

// Key names the lease.
func (a *Attempt) Key() types.NamespacedName { return a.Snapshot.Key }

// adopts reports whether the attempt begins to steer a plain election, which goes on by itself until then.
func (a *Attempt) adopts() bool { return a.Action == election.Steer && !protocol.Steered(a.Before) }

// decide decides on the lease as it is known now. intend says that a write follows at once. Without it, the caller
// decides again when its turn to write comes.
func (l *Ledger) decide(key types.NamespacedName, mode Mode, intend bool, now time.Time) *Attempt {
	of, settings := l.of(key), mode.Settings
	// Nobody decides before all Leases have been listed.
	l.Watching(now)
	of.intended = ""
	l.weigh(key, of, now)
	a := &Attempt{Before: of.Lease, fieldsKept: l.fieldsKept, Snapshot: l.Snapshot(key, settings, now)}
	l.loads.Without(key, func(load strategy.Load) {
		a.Snapshot.Load = load
		a.Decision = l.Election(a.Snapshot)
		a.Snapshot.Load = strategy.Load{}
	})
	of.observed.Decided(a.Decision, now)
	l.ledBy(key, of, a.Strategy, settings)
	switch a.Action {
	case election.Appoint, election.Prefer, election.Revoke:
		if intend {
			of.intended = a.Candidate
		}
	case election.None:
		if !a.Undecided {
			of.Failures, of.failureTold = 0, false
		}
	}
	l.weigh(key, of, now)
	l.awaitInTree(&a.Decision)
	a.Snapshot.VacantFor = of.vacancy(a.Vacancy(), now)
	l.touchIfNews(of, a)
	l.reportNotices(of, a)
	l.reportLosses(of, a)
	l.reportNews(of, a, mode.DryRun)
	l.enqueueSpread(key)
	return a
}

// awaitInTree makes sure that a lease left to the in-tree coordinator is decided on again when that coordinator may
// have gone.
func (l *Ledger) awaitInTree(d *election.Decision) {
	if d.Reason != election.ReasonInTree {
		return
	}
	if until := l.inTreeActiveUntil(); d.RevisitAt.IsZero() || until.Before(d.RevisitAt) {
		d.RevisitAt = until
	}
}

// vacancy records whether the lease is vacant, and returns for how long it has been, if it was until now.
func (of *lease) vacancy(vacant bool, now time.Time) time.Duration {
	if vacant && of.vacantSince.IsZero() {
		of.vacantSince = now
		of.terms.SeeVacant(now)
	}
	if of.vacantSince.IsZero() {
		return 0
	}
	lasted := now.Sub(of.vacantSince)
	if !vacant {
		of.vacantSince = time.Time{}
	}
	return lasted
}

// ledBy records the strategy of the last decision, and whether to decide on the lease when others change hands.
func (l *Ledger) ledBy(key types.NamespacedName, of *lease, name coordinationv1.CoordinatedLeaseStrategy, settings *policy.Settings) {
	of.strategy = settings.Strategies.Get(name)
	if strategy.TraitsOf(of.strategy).DependsOnLoad {
		l.spread[key] = true
	} else {
		delete(l.spread, key)
	}
}

// Snapshot returns everything that a decision about the lease depends on, except the load. It shares its observations
// with the ledger.
func (l *Ledger) Snapshot(key types.NamespacedName, settings *policy.Settings, now time.Time) *election.Snapshot {
	s := new(election.Snapshot)
	l.fillSnapshot(s, key, settings, now)
	return s
}

func (l *Ledger) fillSnapshot(s *election.Snapshot, key types.NamespacedName, settings *policy.Settings, now time.Time) {
	of := l.leases[key]
	if of == nil {
		of = &lease{}
	}
	of.observed.Since, of.observed.Acting = l.since, l.acting
	*s = election.Snapshot{
		Now: now, Key: key,
		Candidates:   s.Candidates[:0],
		Observed:     &of.observed,
		InTreeActive: now.Before(l.inTreeActiveUntil()),
		LastCordon:   l.nodes.lastCordon,
		FieldsKept:   l.fieldsKept,
		Unread:       l.unreadFor(key.Namespace),
		Refused:      of.failureTold,
		Settings:     settings,
		Declared:     l.declared(key),
	}
	if of.Lease != nil {
		s.Lease = leaseapi.Decode(of.Lease, l.fieldsKept)
	}
	s.Servers = l.surveyFor(s, of)
	var candidates []*candidate
	s.Adoption, candidates = l.adoption(key, of, settings)
	s.Candidates = slices.Grow(s.Candidates, len(candidates))
	ignoreCordons := s.Resolved().IgnoreCordons.Value
	for _, c := range candidates {
		// Its Pod may have been seen after it.
		l.place(c)
		facts := c.facts()
		if !ignoreCordons {
			facts.Cordoned = l.nodes.cordoned[c.candidate.Node]
		}
		if pod := l.labelledPodOf(c.candidate); pod != nil {
			facts.UnreadySince = podinfo.UnreadySince(pod.Pod)
		}
		s.Candidates = append(s.Candidates, facts)
	}
	l.excuseSelector(s)
}

// lease returns the lease to write, given the resourceVersion that the write is based on: that of Before, or of the Lease
// that was created first.
func (a *Attempt) lease(base string) *coordinationv1.Lease {
	a.written = leaseapi.Encode(a.Write(a.Snapshot, base), a.fieldsKept)
	return a.written
}

// written ends a write that succeeded. after is the lease as the server returned it.
func (l *Ledger) written(a *Attempt, after *coordinationv1.Lease, now time.Time) {
	of := l.of(a.Key())
	canonical := leaseapi.Decode(after, a.fieldsKept)
	of.observed.Wrote(a.Decision, canonical, now)
	l.followTerm(a.Key(), of, now)
	of.followChoice(a, now)
	of.observed.SeeCandidates(of.facts, now)
	of.Known = Known{Lease: after, Version: protocol.Version(after.ResourceVersion)}
	l.newest = max(l.newest, of.Version)
	of.failureTold = false
	if a.Action == election.Appoint {
		of.vacantSince = time.Time{}
	}
	l.report(a.Key(), Written{a, after})
	if lostFields(&a.written.Spec, &after.Spec) {
		l.droppedUntil = now.Add(DroppedFor)
		l.SetFieldsKept(false, now)
		l.report(a.Key(), FieldsDropped{})
	}
	l.endWrite(a.Key(), now)
}

func lostFields(sent, stored *coordinationv1.LeaseSpec) bool {
	lostPreferred := sent.PreferredHolder != nil && stored.PreferredHolder == nil
	return lostPreferred || sent.Strategy != nil && stored.Strategy == nil
}

// endWrite records what was put aside during a write: in order, since a claim depends on what preceded a deletion.
func (l *Ledger) endWrite(key types.NamespacedName, now time.Time) {
	of := l.of(key)
	aside := of.aside
	of.write, of.aside, of.intended = writePending, nil, ""
	l.weigh(key, of, now)
	for _, s := range aside {
		l.apply(key, of, s, now)
	}
	l.enqueueSpread(key)
}
