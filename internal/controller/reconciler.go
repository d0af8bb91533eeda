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
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

// The rights that the reconciler uses. Those for leader election and events are in internal/kube/rbac.
// +kubebuilder:rbac:groups=coordination.k8s.io,resources=leases,verbs=get;list;watch;create;patch
// +kubebuilder:rbac:groups=coordination.k8s.io;lease-coordinator.dev,resources=leasecandidates,verbs=get;list;watch;patch;delete

const (
	// maxSteps bounds how many decisions a reconcile that waits for its requests carries out in a row.
	maxSteps = 8
	// pauseAfterSteps is how long the lease rests after that.
	pauseAfterSteps = 20 * time.Millisecond
)

// Reconciler decides on one lease at a time, and carries out the decisions.
type Reconciler struct {
	// Client writes; its reads are not used.
	Client client.Client
	// Reader reads from the API server, past the cache.
	Reader   client.Reader
	Observer *Observer
	// Settings returns the operator's choices, which may change while the coordinator runs.
	Settings func() *election.Settings
	// Outcomes receives everything that comes of that.
	Outcomes *telemetry.Sink
	// DryRun reports whether to decide, log and count, but write nothing. Nil means no.
	DryRun func() bool
	// Act reports whether this coordinator is the active one. If so, it remains active until done is called.
	Act func() (done func(), active bool)
	// Reprobe is called when the API server forbade a write or dropped spec.preferredHolder: what was found out about
	// the server may no longer hold. May be nil.
	Reprobe func()

	// Wrote is called with each decision that has changed a lease, and the annotations that the lease had before. May be nil.
	Wrote func(key types.NamespacedName, d election.Decision, annotations map[string]string)

	// Changed is called with each change of a Lease that the watch shows. May be nil.
	Changed func(before, after *coordinationv1.Lease)

	// Restored is called when the API server's versions have gone back. May be nil.
	Restored func(context.Context)

	// queue is set once the controller runs.
	queue atomic.Pointer[queue]
	// writes are the requests for Leases, and asks those for candidates. They are separate so that no lease that can be
	// decided waits for pings.
	writes requests[types.NamespacedName]
	asks   requests[strategy.ID]
	// verifying is set while Verify reads.
	verifying atomic.Bool
	// kinds are the followed kinds, and watches their watches; see Follow.
	kinds   atomic.Pointer[kinds]
	watches []*candidateWatch
}

// Reconcile implements reconcile.Reconciler. It makes no requests itself: they are made in the background, and enqueue
// the lease when they end, so that they delay only that lease. Without a queue, Reconcile waits for them and continues
// until nothing is left to do.
func (r *Reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	key := request.NamespacedName
	logger := log.FromContext(ctx).WithValues("lease", key.String())
	if r.queue.Load() != nil {
		return r.step(ctx, logger, key, &outcome{}), nil
	}
	for range maxSteps {
		var o outcome
		result := r.step(ctx, logger, key, &o)
		if made, err := o.wait(); !made || err != nil {
			return result, err
		}
	}
	return reconcile.Result{RequeueAfter: pauseAfterSteps}, nil
}

// outcome is the result of the requests that one decision takes.
type outcome struct {
	underWay sync.WaitGroup
	mu       sync.Mutex
	made     bool
	err      error
}

func (o *outcome) begin() {
	o.underWay.Add(1)
	o.mu.Lock()
	defer o.mu.Unlock()
	o.made = true
}

func (o *outcome) end(err error) {
	o.mu.Lock()
	o.err = errors.Join(o.err, err)
	o.mu.Unlock()
	o.underWay.Done()
}

func (o *outcome) wait() (made bool, err error) {
	o.underWay.Wait()
	return o.made, o.err
}

// step makes one decision and begins to carry it out.
func (r *Reconciler) step(ctx context.Context, logger logr.Logger, key types.NamespacedName, o *outcome) reconcile.Result {
	if r.writes.has(key) {
		// The lease is enqueued when that write ends.
		return reconcile.Result{}
	}
	// Checked at each step, since the process may have been frozen since the last.
	done, active := r.Act()
	if !active {
		// A standby only observes. When it becomes active, every lease is enqueued.
		r.Observer.StandBy(key)
		return reconcile.Result{}
	}
	defer done()
	if r.Observer.Known(key).Outdated {
		r.write(ctx, logger, key, o)
		return reconcile.Result{}
	}
	a, result, act := r.decide(logger, key, false)
	if !act {
		return result
	}
	switch a.Action {
	case election.Ping:
		r.ping(ctx, logger, a, o)
		return result
	case election.Collect:
		r.collect(ctx, logger, a, o)
		return result
	}
	r.write(ctx, logger, key, o)
	return reconcile.Result{}
}

// decide decides on the lease and reports the decision. It returns when to decide again, and whether to carry out the
// decision; intend says that this happens at once.
func (r *Reconciler) decide(logger logr.Logger, key types.NamespacedName, intend bool) (_ *ledger.Attempt, _ reconcile.Result, act bool) {
	settings := r.Settings()
	a := r.Observer.Decide(key, settings, intend)
	r.Enqueue(a.Others)
	r.notify(logger, a)
	switch {
	case a.Action == election.None:
		r.report(logger, a)
		return a, r.requeueAt(a.RevisitAt), false
	case r.DryRun != nil && r.DryRun():
		r.Observer.Abandon(key)
		// Nobody is pinged.
		r.Observer.StandBy(key)
		if a.News {
			r.Outcomes.Record(logger, telemetry.CarriedOut{Key: key, Decision: a.Decision, DryRun: true})
		}
		return a, reconcile.Result{RequeueAfter: settings.ElectionDuration}, false
	}
	// Pinged candidates have that long to answer, and a request may have to wait for its turn.
	again := a.Snapshot.Now.Add(settings.ElectionDuration)
	if !a.RevisitAt.IsZero() && a.RevisitAt.Before(again) {
		again = a.RevisitAt
	}
	return a, r.requeueAt(again), true
}

// requeueAt requeues the lease for exactly that time.
func (r *Reconciler) requeueAt(at time.Time) reconcile.Result {
	if at.IsZero() {
		return reconcile.Result{}
	}
	return reconcile.Result{RequeueAfter: max(at.Sub(r.Observer.now()), time.Millisecond)}
}

// report reports a decision that writes nothing, once.
func (r *Reconciler) report(logger logr.Logger, a *ledger.Attempt) {
	if a.HeldOff {
		r.Outcomes.Record(logger, telemetry.HeldOff{Lease: about(a), Decision: a.Decision})
	}
	if !a.News {
		return
	}
	rested := telemetry.Rested{Decision: a.Decision}
	if election.CanExist(a.Key().Name) {
		rested.About = []runtime.Object{about(a)}
	} else {
		// There can be no event about such a Lease, either.
		for _, c := range a.Snapshot.Candidates {
			if about := r.object(c.Candidate); about != nil {
				rested.About = append(rested.About, about)
			}
		}
	}
	r.Outcomes.Record(logger, rested)
}

// about returns the lease that was decided on, or that would be created, as the object of an event. It has the newest
// resourceVersion among the lease and its candidates: of events with the same reason, object and resourceVersion,
// client-go only keeps the first note. If nobody writes the Lease, that note would soon be outdated.
func about(a *ledger.Attempt) *coordinationv1.Lease {
	about := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: a.Key().Namespace, Name: a.Key().Name}}
	if a.Before != nil {
		about.UID, about.ResourceVersion = a.Before.UID, a.Before.ResourceVersion
	}
	for _, c := range a.Snapshot.Candidates {
		if about.ResourceVersion == "" || protocol.Version(c.ResourceVersion) > protocol.Version(about.ResourceVersion) {
			about.ResourceVersion = c.ResourceVersion
		}
	}
	return about
}

// notify reports, once, what the owner of a lease or a candidate should know.
func (r *Reconciler) notify(logger logr.Logger, a *ledger.Attempt) {
	for _, n := range a.Notices {
		var of client.Object = about(a)
		if n.Candidate != nil {
			if of = r.object(n.Candidate); of == nil {
				continue
			}
		}
		r.Outcomes.Record(logger, telemetry.Noticed{About: of, Candidate: n.Candidate, Warning: n.Warning, Stranger: n.Stranger})
	}
}

// object returns the candidate as the object of an event; nil if its kind is no longer followed.
func (r *Reconciler) object(c *strategy.Candidate) client.Object {
	kind := r.kindOf(c)
	if kind == nil {
		return nil
	}
	about := kind.New()
	about.SetNamespace(c.Namespace)
	about.SetName(c.Name)
	about.SetUID(types.UID(c.UID))
	about.SetResourceVersion(c.ResourceVersion)
	return about
}

// noticed reports new leaders, and enqueues other leases that this affects.
func (r *Reconciler) noticed(logger logr.Logger, seen ledger.Seen) {
	r.Enqueue(seen.Others)
	for _, change := range seen.Changes {
		r.Outcomes.Record(logger, telemetry.HolderChanged(change))
	}
	if seen.Holder == "" {
		return
	}
	r.Outcomes.Record(logger, telemetry.TakenUp{Holder: seen.Holder, After: seen.TookUp, Leaderless: seen.Leaderless, HandOff: seen.HandOff})
}

func (r *Reconciler) surprised() {
	if r.Reprobe != nil {
		r.Reprobe()
	}
}

// Explanations explains each lease that has candidates, by namespace and name.
func (r *Reconciler) Explanations() []*election.Explanation {
	settings := r.Settings()
	keys := r.Observer.Coordinated()
	list := make([]*election.Explanation, 0, len(keys))
	for _, key := range keys {
		// One at a time, since observations wait meanwhile.
		list = append(list, r.Observer.Explain(key, settings))
	}
	return list
}
