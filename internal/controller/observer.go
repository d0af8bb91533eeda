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

package controller

import (
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Observer is a ledger with a mutex and a clock. Its methods are the ledger's as of now, and safe for concurrent use.
// It is the only state of the controller.
type Observer struct {
	now func() time.Time

	mu     sync.Mutex
	ledger *ledger.Ledger
}

// NewObserver returns an observer of that ledger, which nobody else may use from now on. now is the clock: time.Now,
// except in tests.
func NewObserver(l *ledger.Ledger, now func() time.Time) *Observer {
	return &Observer{ledger: l, now: now}
}

func (o *Observer) lock() (unlock func()) {
	o.mu.Lock()
	return o.mu.Unlock
}

// Seen returns the lease as last seen; nil if there was none, or if that is unknown or outdated. Read-only.
func (o *Observer) Seen(key types.NamespacedName) *coordinationv1.Lease {
	known := o.Known(key)
	if known.Outdated {
		return nil
	}
	return known.Lease
}

// The methods below are the ledger's.

func (o *Observer) Watching()  { defer o.lock()(); o.ledger.Watching(o.now()) }
func (o *Observer) Activated() { defer o.lock()(); o.ledger.Activated(o.now()) }
func (o *Observer) SetFieldsKept(kept bool) []types.NamespacedName {
	defer o.lock()()
	return o.ledger.SetFieldsKept(kept, o.now())
}
func (o *Observer) FieldsKept() bool { defer o.lock()(); return o.ledger.FieldsKept() }
func (o *Observer) Coordinated() []types.NamespacedName {
	defer o.lock()()
	return o.ledger.Coordinated()
}
func (o *Observer) Known(key types.NamespacedName) ledger.Known {
	defer o.lock()()
	return o.ledger.Known(key)
}
func (o *Observer) SeeLease(lease *coordinationv1.Lease) ledger.Seen {
	defer o.lock()()
	return o.ledger.SeeLease(lease, o.now())
}
func (o *Observer) SeeLeaseDeleted(lease *coordinationv1.Lease, missed bool) ledger.Seen {
	defer o.lock()()
	return o.ledger.SeeLeaseDeleted(lease, missed, o.now())
}
func (o *Observer) SeeLeaseMissing(key types.NamespacedName, version uint64) {
	defer o.lock()()
	o.ledger.SeeLeaseMissing(key, version, o.now())
}
func (o *Observer) SeeCandidate(c *strategy.Candidate, initial bool) []types.NamespacedName {
	defer o.lock()()
	return o.ledger.SeeCandidate(c, initial, o.now())
}
func (o *Observer) SeeCandidates(all map[strategy.Kind][]*strategy.Candidate) []types.NamespacedName {
	defer o.lock()()
	return o.ledger.SeeCandidates(all, o.now())
}
func (o *Observer) SeeCandidateDeleted(c *strategy.Candidate) []types.NamespacedName {
	defer o.lock()()
	return o.ledger.SeeCandidateDeleted(c, o.now())
}
func (o *Observer) DropCandidates(kind strategy.Kind) []types.NamespacedName {
	defer o.lock()()
	return o.ledger.DropCandidates(kind, o.now())
}
func (o *Observer) Decide(key types.NamespacedName, settings *election.Settings, intend bool) *ledger.Attempt {
	defer o.lock()()
	return o.ledger.Decide(key, settings, intend, o.now())
}
func (o *Observer) Begin(a *ledger.Attempt) bool {
	defer o.lock()()
	return o.ledger.Begin(a, o.now())
}
func (o *Observer) Done(a *ledger.Attempt, after *coordinationv1.Lease) (seen ledger.Seen, dropped bool) {
	defer o.lock()()
	return o.ledger.Done(a, after, o.now())
}
func (o *Observer) Failed(a *ledger.Attempt) ledger.Seen {
	defer o.lock()()
	return o.ledger.Failed(a, o.now())
}
func (o *Observer) Abandon(key types.NamespacedName) {
	defer o.lock()()
	o.ledger.Abandon(key, o.now())
}
func (o *Observer) FailedAgain(key types.NamespacedName, conflict bool) (rest time.Duration, tell bool) {
	defer o.lock()()
	return o.ledger.FailedAgain(key, conflict)
}
func (o *Observer) StandBy(key types.NamespacedName) {
	defer o.lock()()
	o.ledger.StandBy(key, o.now())
}
func (o *Observer) Pinging(c *strategy.Candidate, undecided bool) (_ *strategy.Candidate, pingTime time.Time, repeated bool) {
	defer o.lock()()
	return o.ledger.Pinging(c, undecided, o.now())
}
func (o *Observer) Pinged(c *strategy.Candidate, delivered bool) (tell bool) {
	defer o.lock()()
	return o.ledger.Pinged(c, delivered, o.now())
}
func (o *Observer) WentBack(known, shown uint64) bool {
	defer o.lock()()
	return o.ledger.WentBack(known, shown, o.now())
}
func (o *Observer) Explain(key types.NamespacedName, settings *election.Settings) *election.Explanation {
	defer o.lock()()
	return o.ledger.Explain(key, settings, o.now())
}
