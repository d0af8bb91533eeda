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

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/lease-coordinator/coordinator/internal/election/ledger"
)

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// SetupWithManager adds the election controller to a manager. Two kinds of watch feed its ledger:
//
//   - Leases: watchLeases makes these watches, and the manager starts them.
//   - LeaseCandidates: Follow starts one for each kind, once capabilities.Prober has found that the API server serves the kind. A feature
//     gate can change that at any time, so the manager cannot own these watches.
//
// All watches run on standbys, too: the controller does not use the manager's own leader election, but Process.Act.
func (r *Reconciler) SetupWithManager(mgr manager.Manager) error {
	for _, w := range r.watchLeases() {
		if err := mgr.Add(w); err != nil {
			return fmt.Errorf("adding a watch of Leases: %w", err)
		}
	}
	// The ledger says which leases to reconcile, since most events are renewals that need no decision.
	return builder.ControllerManagedBy(mgr).Named("election").
		WithOptions(controller.Options{MaxConcurrentReconciles: 4, NeedLeaderElection: new(false), SkipNameValidation: new(true)}).
		WatchesRawSource(source.Func(r.run)).
		Complete(r)
}

// run begins to do what the ledger has ready.
func (r *Reconciler) run(ctx context.Context, q queue) error {
	r.adoptions.places = maxAdoptions
	r.Update(func(*ledger.Ledger, time.Time) { r.running = &running{ctx, q} })
	return nil
}
