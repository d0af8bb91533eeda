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

package doctor

import (
	"context"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/kube/fanout"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// watchLocks watches the coordinator's lock and the in-tree coordinator's. Closing stop ends that early, once each has been read.
func (g *gatherer) watchLocks(ctx context.Context, stop <-chan struct{}) {
	inTree := types.NamespacedName{Namespace: v1alpha1.InTreeLockNamespace, Name: v1alpha1.InTreeLockName}
	locks := fanout.Map(fanout.Limit, slices.Compact([]types.NamespacedName{g.Lock, inTree}), func(key types.NamespacedName) checks.Lock {
		return g.watchLock(ctx, key, stop)
	})
	g.facts.OwnLock, g.facts.InTreeLock = locks[0], locks[len(locks)-1]
}

// pollPeriod is the time between two reads of a lock that is watched.
const pollPeriod = 500 * time.Millisecond

// watchLock polls a lock until it is renewed, has long been vacant, or has been watched for long enough.
func (g *gatherer) watchLock(ctx context.Context, key types.NamespacedName, stop <-chan struct{}) checks.Lock {
	lock := checks.Lock{Key: key}
	began := time.Now()
	ticker := time.NewTicker(pollPeriod)
	defer ticker.Stop()
	for {
		asked := time.Now()
		l, err := g.api.Coordination.Leases(key.Namespace).Get(ctx, key.Name, metav1.GetOptions{})
		switch {
		case apierrors.IsNotFound(err):
			lock.Lease = nil
			return lock
		case err != nil:
			if lock.Lease == nil {
				g.recordFailure(checks.PartLocks, err)
				lock.Unknown = why(err)
				return lock
			}
			// It could be read before, so this may pass.
			if ctx.Err() != nil {
				g.recordFailure(checks.PartLocks, err)
			}
		case lock.Lease != nil && held(l) && !l.Spec.RenewTime.Equal(lock.Lease.Spec.RenewTime):
			lock.Lease, lock.Renewed = l, true
		default:
			lock.Lease = l
		}
		if err == nil {
			// A renewal may have happened while no answer came.
			lock.Watched = asked.Sub(began)
		}
		// In a rollout of the coordinator, its lock is vacant for a moment.
		longVacant := !held(lock.Lease) && (lock.Lease.Spec.RenewTime == nil || g.api.Clock.Now().Sub(lock.Lease.Spec.RenewTime.Time) > g.Watch)
		if lock.Renewed || longVacant || asked.Sub(began) >= g.Watch {
			return lock
		}
		select {
		case <-ctx.Done():
			return lock
		case <-stop:
			return lock
		case <-ticker.C:
		}
	}
}

func held(l *coordinationv1.Lease) bool { return protocol.HolderOf(l) != "" }

// refreshLock reads a lock again, unless it was seen to renew. The checks judge such a lock by its timestamp, and on a slow API server the
// watch may have ended long ago.
func (g *gatherer) refreshLock(ctx context.Context, lock *checks.Lock) {
	if lock.Lease == nil || lock.Renewed {
		return
	}
	l, err := g.api.Coordination.Leases(lock.Key.Namespace).Get(ctx, lock.Key.Name, metav1.GetOptions{})
	g.recordFailure(checks.PartLocks, err)
	if err == nil && !l.Spec.RenewTime.Equal(lock.Lease.Spec.RenewTime) {
		lock.Lease = l
		lock.Watched = 0
	}
}
