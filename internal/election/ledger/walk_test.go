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
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// A candidate whose renewTime has changed with the restoration has not shown itself by that.
func TestRestoredCandidateHasNotAcked(t *testing.T) {
	f := newFixture(t)
	f.version = 1000
	f.SeeLease(f.lease("x"), f.clock)
	f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
	known := f.Known(leaseKey).Version
	for _, shown := range []uint64{5000, 5, 5} {
		f.compare(leaseKey, known, shown, f.clock)
	}
	if !slices.Equal(f.Ready().Reports, []Report{{leaseKey, Restored{known, 5}}}) {
		t.Error("want it to be news once, and only if less is shown than was known")
	}
	f.version = 5
	f.elapse(time.Second)
	f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
	f.SeeLease(f.lease(""), f.clock)
	f.elapse(15 * time.Second)
	if d := f.decide(leaseKey, f.mode(), true, f.clock); d.Action != election.Ping {
		t.Errorf("decided %s", d.Sentence())
	}
}

// The Lease is deleted while the watch is broken. What the cache has of it is older than what the coordinator wrote.
func TestDeletionOfAnOlderCopy(t *testing.T) {
	f := newFixture(t)
	f.SeeCandidate(f.candidate("a", "1.37"), false, f.clock)
	f.leads("a")
	cached := f.Known(leaseKey).Lease
	f.elapse(time.Second)
	f.SeeCandidate(f.candidate("b", "1.36"), false, f.clock)
	d := f.writes(election.Prefer, "b")
	after := d.after
	f.done(d, nil)
	if seen := f.after(func() { f.SeeLeaseDeleted(cached, true, f.clock) }); !seen.Decide || f.Known(leaseKey).Lease != nil {
		t.Errorf("%+v; the lease is taken for %v", seen, f.Known(leaseKey).Lease)
	}
	// The list was older than our write, and the watch goes on from there.
	if seen := f.sees(after); !seen.Decide || f.Known(leaseKey).Lease == nil {
		t.Errorf("%+v; the lease is not known again", seen)
	}
}

// Random sightings, decisions and outcomes, in any order: nothing panics, nobody is appointed who is nobody, and what
// is gone is forgotten.
func TestWalk(t *testing.T) {
	const runs, steps = 100, 400
	for run := range runs {
		w := &walk{newFixture(t), rand.New(rand.NewPCG(uint64(run), 7))}
		for range steps {
			w.step()
		}
		for _, kind := range strategy.Kinds {
			w.SeeCandidates(map[strategy.Kind][]*strategy.Candidate{kind: nil}, w.clock)
		}
		for _, name := range walkLeases {
			gone := w.lease("a")
			gone.Name = name
			w.SeeLeaseDeleted(gone, false, w.clock)
		}
		w.elapse(24 * time.Hour)
		for i := range 40 {
			c := w.candidate(fmt.Sprint("x", i), "1.36")
			c.LeaseName = fmt.Sprint("x", i)
			w.SeeCandidate(c, false, w.clock)
			w.SeeCandidateDeleted(c, w.clock)
		}
		if n := len(w.leases); n > 20 || len(w.registered) > 0 || len(w.spread) > 20 {
			t.Fatalf("seed %d: %d leases and %d candidates are remembered of none", run, n, len(w.registered))
		}
	}
}

type walk struct {
	*fixture
	*rand.Rand
}

var walkLeases, walkNames = []string{"l", "m"}, []string{"a", "b", "c"}

func (w *walk) pick(from ...string) string { return from[w.IntN(len(from))] }

// rarely is true once in n times.
func (w *walk) rarely(n int) bool { return w.IntN(n) == 0 }

func (w *walk) anyVersion() string { return strconv.Itoa(max(1, w.version-w.IntN(20))) }

func (w *walk) anyCandidate() *strategy.Candidate {
	c := w.candidate(w.pick(walkNames...), w.pick("1.35", "1.36", "x"))
	c.UID, c.LeaseName = w.pick("u1", "u2"), w.pick(walkLeases...)
	if w.rarely(2) {
		c.Kind = strategy.Ours
	}
	if w.rarely(8) {
		c.Renewed = time.Time{}
	}
	if w.rarely(8) {
		c.ResourceVersion = w.anyVersion()
	}
	if w.rarely(2) {
		c.Strategy = coordinationv1.CoordinatedLeaseStrategy(w.pick(string(v1alpha1.Spread), string(v1alpha1.Sticky), "x/y"))
	}
	return c
}

func (w *walk) anyLease() *coordinationv1.Lease {
	l := w.lease(w.pick("a", "b", "c", "", "plain", v1alpha1.RevokedHolder))
	l.Name, l.UID = w.pick(walkLeases...), types.UID(w.pick("u", "v"))
	if w.rarely(4) {
		l.Spec.PreferredHolder = new(w.pick(walkNames...))
	}
	if w.rarely(6) {
		l.Spec.RenewTime, l.Spec.LeaseDurationSeconds = nil, nil
	}
	if w.rarely(6) {
		l.Annotations = map[string]string{v1alpha1.PausedAnnotation: v1alpha1.PausedTrue}
	}
	if w.rarely(10) {
		l.ResourceVersion = w.anyVersion()
	}
	return l
}

func (w *walk) step() {
	key := types.NamespacedName{Namespace: leaseKey.Namespace, Name: w.pick(walkLeases...)}
	switch w.IntN(16) {
	case 0, 1, 2:
		w.SeeCandidate(w.anyCandidate(), w.rarely(2), w.clock)
	case 3:
		w.SeeCandidateDeleted(w.anyCandidate(), w.clock)
	case 4:
		c := w.anyCandidate()
		w.SeeCandidates(map[strategy.Kind][]*strategy.Candidate{c.Kind: {c}}, w.clock)
	case 5:
		if w.rarely(5) {
			w.DropCandidates(w.anyCandidate().Kind, w.clock)
		}
	case 6, 7:
		w.SeeLease(w.anyLease(), w.clock)
	case 8:
		w.SeeLeaseDeleted(w.anyLease(), w.rarely(2), w.clock)
	case 9:
		w.seeLeaseMissing(key, uint64(w.IntN(w.version+1)), w.clock)
	case 10:
		w.SetFieldsKept(w.rarely(2), w.clock)
	case 11:
		w.elapse(time.Duration(w.IntN(20)) * time.Second)
		if w.rarely(20) {
			w.elapse(31 * time.Minute)
		}
	case 12:
		if w.rarely(5) {
			w.compare(key, w.Known(key).Version, uint64(w.IntN(w.version+1)), w.clock)
		}
	default:
		w.carryOut(key)
	}
}

// carryOut decides, and has it come to anything that can come of it.
func (w *walk) carryOut(key types.NamespacedName) {
	w.Reconcile(key, w.mode(), w.clock)
	for _, t := range w.Ready().Tasks {
		for r := w.Start(t, w.mode(), w.clock).Request; r != nil && !w.rarely(20); {
			if a := r.Attempt; a != nil && (a.Sentence() == "" || a.Action == election.Appoint && a.Candidate == "") {
				w.Fatalf("decided %+v", a.Decision)
			}
			if w.rarely(3) {
				w.SeeLease(w.anyLease(), w.clock)
			}
			response := Response{Version: uint64(w.version), Candidate: r.Candidate}
			switch {
			case w.rarely(8):
				response.Err = io.EOF
			case w.rarely(8):
				response.Err = apierrors.NewConflict(coordinationv1.Resource("leases"), key.Name, nil)
			case r.Verb == WriteLease:
				response.Lease = w.store(r)
			}
			r = w.Done(r, response, w.clock).Request
		}
		w.Finish(t, w.clock)
	}
}
