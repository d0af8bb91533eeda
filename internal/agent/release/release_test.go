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

package release

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

const limit = 30 * time.Second

// world is a Lease, which the replica "old" holds at first. The test plays the coordinator.
type world struct {
	t           *testing.T
	mu          sync.Mutex
	annotations map[string]string
	leader      string
	outage      error
}

func (w *world) Read(context.Context) (*coordinationv1.Lease, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Annotations: maps.Clone(w.annotations)}}, w.outage
}

func (w *world) Annotate(_ context.Context, _ string, notes protocol.Notes) error {
	w.set(func() { maps.Copy(w.annotations, notes) })
	return nil
}

func (w *world) set(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

func (w *world) after(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// appoint gives the lease to a replica, and removes the request.
func (w *world) appoint(leader string) {
	w.set(func() {
		w.leader = leader
		maps.Copy(w.annotations, protocol.Request{}.Fulfilled())
	})
}

// replica is a container of a release, and its candidate.
type replica struct {
	*Release
	*world
	name       string
	withdrawn  bool
	cannotLead error
	stop       func()
}

func (r *replica) Identity() string { return r.name }
func (r *replica) Withdraw()        { r.set(func() { r.withdrawn = true }) }
func (r *replica) Return()          { r.set(func() { r.withdrawn = false }) }

func (r *replica) CanLead() (err error) {
	r.set(func() { err = r.cannotLead })
	return err
}

func (r *replica) Holder() (h candidate.Holder) {
	r.set(func() { h.Identity = r.leader })
	return h
}

// start starts a replica whose command works after that time.
func (w *world) start(name, release string, worksAfter time.Duration) *replica {
	await := func(ctx context.Context) {
		select {
		case <-ctx.Done():
		case <-time.After(worksAfter):
		}
	}
	r := &replica{world: w, name: name, Release: &Release{
		trial: Trial{Release: release, Await: await, Limit: limit}, handoffWait: handoffTimeout, lease: w, log: logr.Discard(),
	}}
	r.stop = r.Follow(w.t.Context(), r)
	w.t.Cleanup(r.stop)
	return r
}

// lead has the replica run its command until end is called.
func (r *replica) lead() (end func()) {
	r.appoint(r.name)
	exited := make(chan struct{})
	var term sync.WaitGroup
	term.Go(func() {
		_ = r.During(func(context.Context) error {
			<-exited
			return nil
		})(r.t.Context())
	})
	return func() {
		close(exited)
		term.Wait()
	}
}

type state struct{ ready, stands, asks bool }

var ready, standing, asking, aside = state{ready: true, stands: true}, state{stands: true}, state{stands: true, asks: true}, state{}

func (r *replica) is(want state) {
	r.t.Helper()
	got := state{ready: r.Ready() == nil}
	r.set(func() {
		got.stands = !r.withdrawn
		got.asks = protocol.RequestOf(r.annotations).To == r.name
	})
	if got != want {
		r.t.Errorf("%s is %+v, want %+v", r.name, got, want)
	}
}

// crash has a replica of the release "new" exit at its start, and restarts it under the old leader.
func (w *world) crash() *replica {
	first := w.start("a", "new", time.Hour)
	end := first.lead()
	w.after(time.Second)
	end()
	first.stop()
	w.appoint("old")
	return w.start("a", "new", time.Hour)
}

func TestTrials(t *testing.T) {
	const polls = 2 * pollPeriod
	for name, play := range map[string]func(*world){
		"one replica tries a release, and then all are ready, also in an outage": func(w *world) {
			a := w.start("a", "new", 10*time.Second)
			w.after(polls)
			b := w.start("b", "new", 0)
			w.after(polls)
			a.is(asking)
			b.is(standing)
			defer a.lead()()
			w.after(9 * time.Second)
			a.is(standing)
			b.is(aside)
			w.after(polls)
			later := w.start("c", "new", 0)
			w.after(polls)
			w.set(func() { w.outage = errors.New("unavailable") })
			w.after(time.Hour)
			a.is(ready)
			b.is(ready)
			later.is(ready)
		},
		"a rollback is tried again": func(w *world) {
			end := w.start("a", "old", 0).lead()
			w.after(polls)
			end()
			defer w.start("b", "new", 0).lead()()
			w.after(polls)
			back := w.start("c", "old", 0)
			w.after(polls)
			back.is(asking)
		},
		"a restarted container stays out of the election until the next trial, and the pause doubles": func(w *world) {
			for _, pause := range []time.Duration{initialBackoff, 2 * initialBackoff} {
				a := w.crash()
				w.after(limit + pause - polls)
				a.is(aside)
				w.after(2 * polls)
				a.is(asking)
				a.stop()
			}
		},
		"removing the record ends the pause": func(w *world) {
			a := w.crash()
			w.after(polls)
			w.set(func() { delete(w.annotations, v1alpha1.ReleasesAnnotation) })
			w.after(polls)
			a.is(asking)
		},
		"a failed release leads if no other replica does": func(w *world) {
			a := w.crash()
			w.appoint("")
			w.after(headStart - polls)
			a.is(aside)
			w.after(2 * polls)
			a.is(standing)
		},
		"a command that does not work in time steps down": func(w *world) {
			a := w.start("a", "new", time.Hour)
			w.after(polls)
			end := a.lead()
			w.after(limit - polls)
			a.is(standing)
			w.after(2 * polls)
			a.is(aside)
			end()
			w.appoint("old")
			w.after(2 * handoffTimeout)
			a.is(aside)
		},
		"a release that has passed may start slowly later": func(w *world) {
			end := w.start("a", "new", 0).lead()
			w.after(polls)
			end()
			b := w.start("b", "new", time.Hour)
			w.after(polls)
			defer b.lead()()
			w.after(2 * limit)
			b.is(ready)
		},
		"without a coordinator, the rollout goes on and leaves no request": func(w *world) {
			a := w.start("a", "new", 0)
			w.after(handoffTimeout - polls)
			a.is(asking)
			w.after(3 * polls)
			a.is(ready)
		},
		"an outage is no reason to go without a trial": func(w *world) {
			a := w.start("a", "new", 0)
			w.after(polls)
			w.set(func() { w.outage = errors.New("unavailable") })
			w.after(time.Hour)
			w.set(func() { w.outage = nil })
			w.after(handoffTimeout / 2)
			a.is(asking)
		},
		"a replica that cannot lead neither asks nor gives up": func(w *world) {
			a := w.start("a", "new", 0)
			w.set(func() { a.cannotLead = errors.New("unhealthy") })
			w.after(time.Hour)
			a.is(standing)
		},
		"an operator's request comes first": func(w *world) {
			w.annotations[v1alpha1.HandoffToAnnotation] = "other"
			a := w.start("a", "new", 0)
			w.after(handoffTimeout / 2)
			a.is(standing)
		},
		"a record that does not parse costs a trial": func(w *world) {
			w.annotations[v1alpha1.ReleasesAnnotation] = "{"
			a := w.start("a", "new", 0)
			w.after(polls)
			a.is(asking)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { play(&world{t: t, annotations: map[string]string{}, leader: "old"}) })
		})
	}
}

func TestRecordIsBounded(t *testing.T) {
	var r record
	now := time.Unix(1e9, 0)
	for i := range 100 {
		r = r.withTrialStarted(fmt.Sprint(i), now).withTrialStarted("again", now)
	}
	if len(r.Trials) != maxTrials {
		t.Errorf("the record has %d trials", len(r.Trials))
	}
	if pause := r.nextTrialTime("again", 0).Sub(now); pause != initialBackoff<<maxDoublings {
		t.Errorf("the pause is %s", pause)
	}
}
