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

package snapshot

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// FetchLocks searches for the Leases that coordinators hold as their locks, as far as the user's permissions allow. It first tries the name
// of expectedLock, which usually avoids listing all Leases. If no lock is held, it waits a moment for a standby to take one that was just released.
func (c *Cluster) FetchLocks(ctx context.Context, api coordinationv1client.LeasesGetter, expectedLock types.NamespacedName) {
	c.searchLocks(ctx, api, expectedLock)
	// The drain of a node may just have evicted the active coordinator.
	var released []*coordinationv1.Lease
	var limit time.Duration
	for _, l := range slices.AppendSeq(slices.Clone(c.locks), maps.Values(c.leases)) {
		if left := takeOverWait(l, expectedLock, c.fetched); left > 0 {
			released, limit = append(released, l), max(limit, left)
		}
	}
	if limit > 0 && c.NoCoordinator() {
		c.awaitTakeOver(ctx, api, released, limit)
	}
}

// takeOverTime is a little more than the longest poll of a standby coordinator with the default timings.
const takeOverTime, takeOverPollPeriod = 5 * time.Second, 250 * time.Millisecond

// takeOverWait returns how much longer a standby may need to take a lock that was just released; 0 for any other Lease.
// A released lock has no holder and no settings, so only its name tells it from other Leases.
func takeOverWait(l *coordinationv1.Lease, expectedLock types.NamespacedName, now time.Time) time.Duration {
	isLock := l.Name == expectedLock.Name || l.Name == v1alpha1.InTreeLockName
	if !isLock || protocol.HolderOf(l) != "" || l.Spec.RenewTime == nil {
		return 0
	}
	return max(0, takeOverTime-now.Sub(l.Spec.RenewTime.Time).Abs())
}

// awaitTakeOver records the first of the locks that a coordinator takes within the limit. Otherwise no coordinator is active.
func (c *Cluster) awaitTakeOver(ctx context.Context, api coordinationv1client.LeasesGetter, released []*coordinationv1.Lease, limit time.Duration) {
	_ = wait.PollUntilContextTimeout(ctx, takeOverPollPeriod, limit, false, func(ctx context.Context) (isTaken bool, _ error) {
		for _, lock := range released {
			if l, err := api.Leases(lock.Namespace).Get(ctx, lock.Name, metav1.GetOptions{}); err == nil && heldByCoordinator(l, c.fetched) {
				c.locks = append(c.locks, l)
				return true, nil
			}
		}
		return false, nil
	})
}

func (c *Cluster) searchLocks(ctx context.Context, api coordinationv1client.LeasesGetter, expectedLock types.NamespacedName) {
	c.locksSearched = c.allLeases
	if c.allLeases {
		return
	}
	recordLock := func(l *coordinationv1.Lease) {
		if heldByCoordinator(l, c.fetched) || takeOverWait(l, expectedLock, c.fetched) > 0 {
			c.locks = append(c.locks, l)
		}
	}
	for i, selector := range []fields.Selector{fields.OneTermEqualSelector(metav1.ObjectNameField, expectedLock.Name), leaseapi.NotOfNodes} {
		if err := discovery.List(ctx, metav1.ListOptions{FieldSelector: selector.String()}, recordLock, api.Leases("").List); err != nil {
			// The user may have permission to get this Lease without permission to list Leases.
			if l, err := api.Leases(expectedLock.Namespace).Get(ctx, expectedLock.Name, metav1.GetOptions{}); err == nil {
				recordLock(l)
			}
			return
		}
		if isByName := i == 0; isByName && len(c.Locks(c.fetched)) > 0 {
			return
		}
	}
	c.locksSearched = true
}

// FetchOnlyLocks returns a cluster that has nothing but the results of FetchLocks. Some request must have set the clients' clock.
func FetchOnlyLocks(ctx context.Context, from *clients.Set, expectedLock types.NamespacedName) (*Cluster, time.Time) {
	c := NewCluster()
	c.fetched = from.Clock.Now()
	c.FetchLocks(ctx, from.Coordination, expectedLock)
	return c, c.fetched
}

// Locks returns the known Leases that a coordinator of this project holds as its lock at the given time, sorted by namespace and name.
func (c *Cluster) Locks(now time.Time) []*coordinationv1.Lease {
	locks := map[types.NamespacedName]*coordinationv1.Lease{}
	for _, l := range slices.AppendSeq(slices.Clone(c.locks), maps.Values(c.leases)) {
		if heldByCoordinator(l, now) {
			locks[types.NamespacedName{Namespace: l.Namespace, Name: l.Name}] = l
		}
	}
	var ordered []*coordinationv1.Lease
	for _, key := range slices.SortedFunc(maps.Keys(locks), ledger.CompareKeys) {
		ordered = append(ordered, locks[key])
	}
	return ordered
}

// NoCoordinator reports whether FetchLocks has established that no coordinator of this project held a lock when the cluster was fetched.
// That requires permission to list the Leases of all namespaces.
func (c *Cluster) NoCoordinator() bool { return c.locksSearched && len(c.Locks(c.fetched)) == 0 }

// SawAllLocks reports whether Locks is complete.
func (c *Cluster) SawAllLocks() bool { return c.locksSearched }

func heldByCoordinator(l *coordinationv1.Lease, now time.Time) bool {
	return strings.HasPrefix(protocol.HolderOf(l), v1alpha1.CoordinatorIdentityPrefix) &&
		l.Spec.RenewTime != nil && now.Before(l.Spec.RenewTime.Add(protocol.Read(l).Claim()))
}
