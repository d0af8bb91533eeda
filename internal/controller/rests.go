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
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lease-coordinator/coordinator/internal/election/ledger"
)

// restFor queues a lease at rest after that time, unless its holder has renewed by then. Nearly all leases are at rest, and a timer costs
// far less than a pass through the queue. Call restFor only within Update.
func (r *Reconciler) restFor(key types.NamespacedName, wait time.Duration) {
	if timer := r.rests[key]; timer != nil {
		timer.Reset(wait)
		return
	}
	if r.rests == nil {
		r.rests = map[types.NamespacedName]*time.Timer{}
	}
	r.rests[key] = time.AfterFunc(wait, func() { r.extendRest(key) })
}

func (r *Reconciler) extendRest(key types.NamespacedName) {
	mode, done := r.mode()
	defer done()
	r.Update(func(l *ledger.Ledger, now time.Time) {
		if r.running.ctx.Err() != nil {
			return
		}
		if at := l.Postponed(key, mode, now); !at.IsZero() {
			r.restFor(key, waitUntil(at, now))
			return
		}
		r.running.queue.Add(reconcile.Request{NamespacedName: key})
	})
}

// endRest stops the timer of a lease, if it has one. Call endRest only within Update.
func (r *Reconciler) endRest(key types.NamespacedName) {
	if timer := r.rests[key]; timer != nil {
		timer.Stop()
		delete(r.rests, key)
	}
}

// waitUntil is never zero, which would mean no requeue.
func waitUntil(at, now time.Time) time.Duration { return max(at.Sub(now), time.Millisecond) }
