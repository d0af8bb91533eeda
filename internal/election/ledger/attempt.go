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
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Attempt is a decision, and what it takes to carry it out. One that writes the lease ends with Done, Failed or
// Abandon.
type Attempt struct {
	election.Decision
	// Snapshot is what was decided on. Read-only.
	Snapshot *election.Snapshot
	// Before is the lease that was decided on, as the server has it; nil for none. Read-only.
	Before *coordinationv1.Lease
	// News is set if the decision differs from the last one of its kind, where the kinds are doing nothing and doing
	// something.
	News bool
	// HeldOff is set if the decision holds off a better candidate and that has not been reported yet.
	HeldOff bool
	// Notices are to be reported, once.
	Notices []Notice
	// Others are further leases to decide on, because this decision affects them.
	Others []types.NamespacedName

	fieldsKept bool
	// written is what Lease returned.
	written *coordinationv1.Lease
}

// Key names the lease.
func (a *Attempt) Key() types.NamespacedName { return a.Snapshot.Key }

// Decide decides on the lease as it is known now. intend says that a write follows at once. Without it, the caller
// decides again when its turn to write comes.
func (l *Ledger) Decide(key types.NamespacedName, settings *election.Settings, intend bool, now time.Time) *Attempt {
	of := l.of(key)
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
	a.News, a.HeldOff = of.news(a.Decision)
	a.Notices = of.notices(a.Snapshot)
	a.Others = l.concerned(key)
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
		if of.leaderlessSince.IsZero() {
			of.leaderlessSince = now
		}
	}
	if of.vacantSince.IsZero() {
		return 0
	}
	lasted := now.Sub(of.vacantSince)
	if !vacant {
		of.vacantSince = time.Time{}
		if of.observed.Appointment == nil {
			// Somebody took the lease without being appointed.
			of.leaderlessSince = time.Time{}
		}
	}
	return lasted
}

// ledBy records the strategy of the last decision, and whether to decide on the lease when others change hands.
func (l *Ledger) ledBy(key types.NamespacedName, of *lease, name coordinationv1.CoordinatedLeaseStrategy, settings *election.Settings) {
	of.strategy = settings.Strategies.Get(name)
	if _, spreads := of.strategy.(strategy.LoadDependent); spreads {
		l.spread[key] = true
	} else {
		delete(l.spread, key)
	}
}

// Snapshot returns everything that a decision about the lease depends on, except the load. It shares its observations
// with the ledger.
func (l *Ledger) Snapshot(key types.NamespacedName, settings *election.Settings, now time.Time) *election.Snapshot {
	of := l.leases[key]
	if of == nil {
		of = &lease{}
	}
	of.observed.Since, of.observed.Acting = l.since, l.acting
	s := &election.Snapshot{
		Now: now, Key: key,
		Candidates:   make([]election.Candidate, 0, len(of.candidates)),
		Observed:     &of.observed,
		InTreeActive: now.Before(l.inTreeActiveUntil()),
		FieldsKept:   l.fieldsKept,
		Refused:      of.failureTold,
		Settings:     settings,
	}
	if of.Lease != nil {
		s.Lease = leaseapi.Decode(of.Lease, l.fieldsKept)
	}
	for _, c := range of.candidates { //ordered: election ranks them
		s.Candidates = append(s.Candidates, c.facts())
	}
	return s
}

// Begin begins the write that carries out the decision. If the lease has changed since the decision or is being written,
// Begin abandons the attempt and returns false.
func (l *Ledger) Begin(a *Attempt, now time.Time) bool {
	of := l.of(a.Key())
	if of.writing || of.Lease != a.Before {
		l.Abandon(a.Key(), now)
		return false
	}
	of.writing = true
	return true
}

// CreatesFirst reports whether a Lease without a holder has to be created before the one that Lease returns is written. A
// new term's fencing token is the version that its first write is based on, so there must be one.
func (a *Attempt) CreatesFirst() bool { return a.Before == nil && a.Action == election.Appoint }

// Lease returns the lease to write, given the resourceVersion that the write is based on: that of Before, or of the Lease
// that was created first.
func (a *Attempt) Lease(base string) *coordinationv1.Lease {
	a.written = leaseapi.Encode(a.Write(a.Snapshot, base), a.fieldsKept)
	return a.written
}

// Done ends a write that succeeded. after is the lease as the server returned it. dropped is set if the server has
// dropped fields that it was believed to keep: annotations are then used for a while, and Others are all leases.
func (l *Ledger) Done(a *Attempt, after *coordinationv1.Lease, now time.Time) (seen Seen, dropped bool) {
	of := l.of(a.Key())
	canonical := leaseapi.Decode(after, a.fieldsKept)
	of.observed.Wrote(a.Decision, canonical, now)
	of.Known = Known{Lease: after, Version: protocol.Version(after.ResourceVersion)}
	l.newest = max(l.newest, of.Version)
	of.failureTold = false
	switch a.Action {
	case election.Appoint:
		of.appointedAt, of.vacantSince = now, time.Time{}
	case election.Prefer, election.Revoke:
		if of.termEndedAt.IsZero() {
			of.termEndedAt = now
		}
	case election.ClearPreferred:
		of.termEndedAt = time.Time{}
	}
	dropped = a.written.Spec.PreferredHolder != nil && after.Spec.PreferredHolder == nil || a.written.Spec.Strategy != nil && after.Spec.Strategy == nil
	if dropped {
		l.droppedUntil, l.fieldsKept = now.Add(DroppedFor), false
	}
	seen = l.end(a.Key(), of, now)
	if dropped {
		seen.Others = l.Coordinated()
	}
	return seen, dropped
}

// Failed ends a write that failed, or whose outcome is unknown.
func (l *Ledger) Failed(a *Attempt, now time.Time) Seen { return l.end(a.Key(), l.of(a.Key()), now) }

// Abandon records that the last decision about the lease is not carried out.
func (l *Ledger) Abandon(key types.NamespacedName, now time.Time) {
	of := l.of(key)
	of.intended = ""
	l.weigh(key, of, now)
}

func (l *Ledger) end(key types.NamespacedName, of *lease, now time.Time) Seen {
	aside := of.aside
	of.writing, of.aside, of.intended = false, nil, ""
	l.weigh(key, of, now)
	var all Seen
	for _, s := range aside {
		// In order, since a claim depends on what preceded a deletion.
		seen := l.apply(key, of, s, now)
		if seen.Holder == "" {
			seen.Holder, seen.TookUp, seen.Leaderless, seen.HandOff = all.Holder, all.TookUp, all.Leaderless, all.HandOff
		}
		seen.Decide, seen.Older = all.Decide || seen.Decide, all.Older || seen.Older
		seen.Changes = append(all.Changes, seen.Changes...)
		all = seen
	}
	all.Others = l.concerned(key)
	return all
}

// RetryMin and RetryMax bound the back-off after an error, such as an API server outage, and with it the delay of an
// election after the API server is back.
const (
	RetryMin = 20 * time.Millisecond
	RetryMax = 2 * time.Second
)

// FailedAgain records that the lease could not be written, or not even read first. It returns how long to leave the
// lease alone: at first not at all. tell is set once, when something other than a conflict has failed and it was not
// the first failure, which may have been momentary.
func (l *Ledger) FailedAgain(key types.NamespacedName, conflict bool) (rest time.Duration, tell bool) {
	of := l.of(key)
	of.Failures++
	tell = !conflict && of.Failures > 1 && !of.failureTold
	of.failureTold = of.failureTold || tell
	doublings := of.Failures - 1
	if conflict {
		// Somebody else was faster.
		doublings--
	}
	if doublings < 0 {
		return 0, tell
	}
	return min(RetryMin<<min(doublings, 16), RetryMax), tell
}

// StandBy records that this coordinator no longer decides on the lease.
func (l *Ledger) StandBy(key types.NamespacedName, now time.Time) {
	if of := l.leases[key]; of != nil {
		of.observed.Decided(election.Decision{}, now)
	}
}

// Explain decides on the lease as it is known now, changes nothing, and returns what led to the decision.
func (l *Ledger) Explain(key types.NamespacedName, settings *election.Settings, now time.Time) (x *election.Explanation) {
	s := l.Snapshot(key, settings, now)
	l.loads.Without(key, func(load strategy.Load) {
		s.Load = load
		x = election.Explain(s)
	})
	l.awaitInTree(&x.Decision)
	return x
}
