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
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/lease-coordinator/coordinator/internal/election/ledger"
)

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// forever is longer than any coordinator runs.
const forever = 100 * 365 * 24 * time.Hour

// SetupWithManager adds the controller to a manager. Its watches run on standbys, too, and feed the ledger; those of
// candidates begin with Follow. It does not use the manager's own leader election: see Act.
func (r *Reconciler) SetupWithManager(mgr manager.Manager) error {
	c, err := controller.New("election", mgr, controller.Options{
		Reconciler:              r,
		MaxConcurrentReconciles: 4,
		NeedLeaderElection:      ptr.To(false),
		// Several coordinators may run in one process, in tests.
		SkipNameValidation: ptr.To(true),
		// Wait for an API server that does not list Leases; the coordinator reports that meanwhile. By default the
		// manager would end with an error after two minutes.
		CacheSyncTimeout: forever,
	})
	if err != nil {
		return fmt.Errorf("creating the election controller: %w", err)
	}
	sources := []source.Source{
		source.Kind(mgr.GetCache(), &coordinationv1.Lease{}, r.leaseEvents()),
		source.Func(r.run),
	}
	for _, s := range sources {
		if err := c.Watch(s); err != nil {
			return fmt.Errorf("watching for the election controller: %w", err)
		}
	}
	if err := mgr.Add(watchingLeases{mgr.GetCache(), r}); err != nil {
		return fmt.Errorf("watching for the election controller: %w", err)
	}
	return nil
}

// watchingLeases tells the ledger when all Leases have been listed, on standbys, too.
type watchingLeases struct {
	cache cache.Cache
	r     *Reconciler
}

// NeedLeaderElection implements manager.LeaderElectionRunnable.
func (watchingLeases) NeedLeaderElection() bool { return false }

// Start implements manager.Runnable.
func (w watchingLeases) Start(ctx context.Context) error {
	// It is returned once it has synced.
	if _, err := w.cache.GetInformer(ctx, &coordinationv1.Lease{}); err != nil {
		if ctx.Err() != nil {
			return nil
		}
		return fmt.Errorf("waiting for the watch of Leases: %w", err)
	}
	w.r.Update((*ledger.Ledger).Watching)
	return nil
}

// leaseEvents shows the ledger each Lease as it is now. Nearly all events are renewals, thousands a second in a large cluster, so what
// is not needed for them is not done.
type leaseEvents struct {
	// Of these, Update is not used.
	handler.TypedFuncs[*coordinationv1.Lease, reconcile.Request]
	r *Reconciler
}

func (r *Reconciler) leaseEvents() leaseEvents {
	return leaseEvents{r: r, TypedFuncs: handler.TypedFuncs[*coordinationv1.Lease, reconcile.Request]{
		CreateFunc: func(_ context.Context, e event.TypedCreateEvent[*coordinationv1.Lease], _ queue) {
			r.Update(func(l *ledger.Ledger, now time.Time) { l.SeeLease(e.Object, now) })
		},
		DeleteFunc: func(_ context.Context, e event.TypedDeleteEvent[*coordinationv1.Lease], _ queue) {
			r.Update(func(l *ledger.Ledger, now time.Time) { l.SeeLeaseDeleted(e.Object, e.DeleteStateUnknown, now) })
		},
	}}
}

// Update implements handler.TypedEventHandler.
func (h leaseEvents) Update(_ context.Context, e event.TypedUpdateEvent[*coordinationv1.Lease], _ queue) {
	h.r.Update(func(l *ledger.Ledger, now time.Time) { l.SeeLease(e.ObjectNew, now) })
	h.r.Process.LeaseChanged(e.ObjectOld, e.ObjectNew)
}

// run begins to do what the ledger has ready.
func (r *Reconciler) run(ctx context.Context, q queue) error {
	r.adoptions.places = maxAdoptions
	r.Update(func(*ledger.Ledger, time.Time) { r.running = &running{ctx, q} })
	return nil
}
