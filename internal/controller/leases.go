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
	"sync/atomic"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/internal/controller/listwatch"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// watchLeases creates the watches that pass Lease events to the ledger. Once every watch has either listed its Leases or been refused by
// the API server, the ledger is notified that it has seen all Leases.
func (r *Reconciler) watchLeases() []*listwatch.Watch {
	sources := r.Scope.leaseSources()
	var settledSources atomic.Int32
	for _, source := range sources {
		markSettled := sync.OnceFunc(func() {
			if int(settledSources.Add(1)) == len(sources) {
				r.Update((*ledger.Ledger).Watching)
			}
		})
		mirror := &listwatch.Mirror[coordinationv1.Lease]{Keep: r.keepLease, Changed: r.seeLease}
		mirror.Listed = func(before, after map[types.NamespacedName]*coordinationv1.Lease) {
			r.applyLeaseList(before, after)
			markSettled()
		}
		source.Store = mirror
		source.OnRefused = func(error) { markSettled() }
		r.leaseWatches = append(r.leaseWatches, r.Watches.Add(source))
	}
	return r.leaseWatches
}

// keepLease returns the Lease in the form in which it is cached, or nil if the Lease is out of scope.
func (r *Reconciler) keepLease(object client.Object) *coordinationv1.Lease {
	if !r.Scope.has(object) {
		return nil
	}
	lease := object.(*coordinationv1.Lease)
	protocol.TrimManagedFields(lease)
	return lease
}

// seeLease passes a Lease event to the ledger. Nearly all events are renewals: thousands per second in a large cluster.
func (r *Reconciler) seeLease(_, after *coordinationv1.Lease, deleted bool) {
	if deleted {
		r.Update(func(l *ledger.Ledger, now time.Time) { l.SeeLeaseDeleted(after, false, now) })
		return
	}
	r.Update(func(l *ledger.Ledger, now time.Time) { l.SeeLease(after, now) })
}

// applyLeaseList passes a full list to the ledger. It locks the ledger for one Lease at a time, because the lock blocks all elections.
func (r *Reconciler) applyLeaseList(before, after map[types.NamespacedName]*coordinationv1.Lease) {
	r.Update(func(l *ledger.Ledger, _ time.Time) { l.SeeLeasesListed() })
	for _, lease := range after {
		r.seeLease(nil, lease, false)
	}
	for key, lease := range before {
		if after[key] == nil {
			r.Update(func(l *ledger.Ledger, now time.Time) { l.SeeLeaseDeleted(lease, true, now) })
		}
	}
}
