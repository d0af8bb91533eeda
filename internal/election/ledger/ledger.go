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
	"cmp"
	"maps"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/announced"
	"github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Ledger is what one coordinator knows. Standbys keep it up to date, too, so that taking over costs no wait.
type Ledger struct {
	// Election decides on a lease. It is election.Decide, except in tests.
	Election func(*election.Snapshot) election.Decision

	ready Ready
	// asked are the tasks about candidates, and verifying is set while verify has one.
	asked     map[candidateTask]bool
	verifying bool

	identity string
	// explains is set for a ledger of saved objects. It believes what the real coordinator has published on them.
	explains bool
	// watchesPods is set if the coordinator runs with config/pods.
	watchesPods bool
	// since is when the watch of Leases had shown all of them; zero before.
	since time.Time
	// acting is when this coordinator became active after having stood by; see election.Observations.
	acting     time.Time
	fieldsKept bool
	// droppedUntil is until when fields count as dropped because a write has lost them.
	droppedUntil time.Time
	leases       map[types.NamespacedName]*lease
	// registered has the LeaseCandidates of all leases.
	registered map[strategy.ID]*candidate
	// dropped is set for kinds that are no longer followed.
	dropped map[strategy.Kind]bool
	// loads counts where leases are led. loadChanged is set when the leases in spread, whose strategy depends on that,
	// have to be decided on again.
	loads       election.Loads
	loadChanged bool
	spread      map[types.NamespacedName]bool
	pods
	declarations
	nodes  nodes
	server term.Server
	// apiServers has the addresses of the kube-apiservers, if the coordinator watches them.
	apiServers announced.Servers
	guards     announced.Guards
	// stopFollowers are the existing Leases whose policies ask for announced stops.
	stopFollowers map[types.NamespacedName]bool
	// deserted has the leases that are coordinated, or have been, and have no replica.
	deserted map[types.NamespacedName]desertion
	// unread are the sources that have yet to be listed, and refused those that cannot be.
	unread, refused []Source
	// newest is the highest version seen, or seen since the API server's versions went back.
	newest uint64
	// gone counts what was deleted since the last sweep.
	gone int
}

// New returns an empty ledger. identity is the coordinator's in its own lock. fieldsKept says whether the API server
// keeps spec.strategy and spec.preferredHolder, as far as that is known.
func New(identity string, fieldsKept bool) *Ledger {
	return &Ledger{
		Election: election.Decide,
		identity: identity,
		marked:   map[types.NamespacedName]bool{}, labelled: map[types.NamespacedName]*labelledPod{},
		asked:      map[candidateTask]bool{},
		fieldsKept: fieldsKept,
		leases:     map[types.NamespacedName]*lease{},
		registered: map[strategy.ID]*candidate{},
		dropped:    map[strategy.Kind]bool{},
		spread:     map[types.NamespacedName]bool{},

		stopFollowers: map[types.NamespacedName]bool{}, deserted: map[types.NamespacedName]desertion{},
	}
}

// Watching records that the watch of Leases has shown all of them. From now on an unknown Lease does not exist, and was
// not deleted unseen.
func (l *Ledger) Watching(now time.Time) {
	if l.since.IsZero() {
		l.since = now
	}
}

// Activated records that this coordinator is active from now on.
func (l *Ledger) Activated(now time.Time) {
	if !l.since.IsZero() && now.Sub(l.since) > protocol.DefaultClaim {
		l.acting = now
	}
	for _, of := range l.leases { //ordered: each by itself
		of.observed.Interrupted, of.inOutage = now, true
		of.reachable()
		of.terms.SeeUnattended()
	}
	l.DecideAll()
}

// DroppedFor is how long a write that lost its fields counts for more than what the API server says. Of several API
// servers behind one address, one may keep what another drops, and repeated attempts would only load both.
const DroppedFor = time.Minute

// SetFieldsKept records whether the API server was found to keep the fields of a Lease.
func (l *Ledger) SetFieldsKept(kept bool, now time.Time) {
	if l.fieldsKept != kept && (!kept || !now.Before(l.droppedUntil)) {
		l.fieldsKept = kept
		l.DecideAll()
	}
}

// DecideAll asks for a decision on every lease that has candidates.
func (l *Ledger) DecideAll() { l.enqueue(l.Coordinated()...) }

// FieldsKept returns whether the API server is believed to keep them.
func (l *Ledger) FieldsKept() bool { return l.fieldsKept }

// Coordinated returns the leases that have candidates, by namespace and name.
func (l *Ledger) Coordinated() []types.NamespacedName {
	var keys []types.NamespacedName
	for key, of := range l.leases { //ordered: sorted below
		if of.coordinated() {
			keys = append(keys, key)
		}
	}
	slices.SortFunc(keys, CompareKeys)
	return keys
}

// CompareKeys orders leases by namespace, then by name.
func CompareKeys(a, b types.NamespacedName) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
}

func (l *Ledger) of(key types.NamespacedName) *lease {
	of := l.leases[key]
	if of == nil {
		of = &lease{}
		l.leases[key] = of
	}
	return of
}

// Known is what is known about a Lease itself.
type Known struct {
	// Lease is the Lease as last seen, as the server has it; nil if there was none or nothing has been seen yet.
	// Read-only.
	Lease *coordinationv1.Lease
	// Version is the newest resourceVersion seen; 0 for none.
	Version uint64
	// Outdated is set when the API server's versions went back, until the current lease is seen: read it before
	// deciding on it.
	Outdated bool
	// Failures is how many times in a row the lease could not be written.
	Failures int
}

// Known returns what is known about the Lease itself.
func (l *Ledger) Known(key types.NamespacedName) Known {
	if of := l.leases[key]; of != nil {
		return of.Known
	}
	return Known{}
}

// compare compares the version of an object that a quorum read has shown with the one that was known before the read. If it
// is lower, the API server went back in time, as when etcd is restored from a backup.
func (l *Ledger) compare(key types.NamespacedName, known, shown uint64, now time.Time) {
	if shown < known && known <= l.newest {
		l.SeeRestore(key, Restored{known, shown}, now)
	}
}

// SeeRestore records that the API server's versions went back, and reports it for that lease. Everything is then observed
// afresh, as after a restart: known versions mean nothing, and each lease is read before it is decided on. Claims continue, and whoever
// is found to hold a lease has a new one.
func (l *Ledger) SeeRestore(key types.NamespacedName, evidence Restored, now time.Time) {
	l.newest = 0
	for _, of := range l.leases { //ordered: each by itself
		of.Version, of.Outdated = 0, true
		of.observed.Decided(election.Decision{}, now)
		for _, c := range of.candidates {
			c.version = 0
			c.observed = election.CandidateObservations{}.See(c.candidate, now, true)
		}
	}
	l.report(key, evidence)
	l.DecideAll()
}

// sweep occasionally forgets the leases that are gone and have no candidates. It keeps those with a running claim,
// which a new candidate has to wait for.
func (l *Ledger) sweep(now time.Time) {
	const least = 16
	l.gone++
	if l.gone < least+len(l.leases)/4 {
		return
	}
	l.gone = 0
	maps.DeleteFunc(l.leases, func(key types.NamespacedName, of *lease) bool {
		inUse := of.Lease != nil || of.coordinated() || of.write != noWrite
		if inUse || now.Before(of.observed.NotBefore()) {
			return false
		}
		delete(l.spread, key)
		l.report(key, Forgotten{})
		return true
	})
}

var inTreeLock = types.NamespacedName{Namespace: v1alpha1.InTreeLockNamespace, Name: v1alpha1.InTreeLockName}

// inTreeActiveUntil returns until when the in-tree coordinator must be assumed to be active, judging by its lock; zero
// if it is not. The same goes for another coordinator of this project that holds that lock.
func (l *Ledger) inTreeActiveUntil() time.Time {
	lock := l.leases[inTreeLock]
	if lock == nil || lock.observed.Claim.Holder == "" {
		return time.Time{}
	}
	if lock.Lease != nil {
		if holder := protocol.HolderOf(lock.Lease); holder == "" || holder == l.identity {
			return time.Time{}
		}
	}
	return lock.observed.Claim.End()
}
