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
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// NoCoordinator reports whether it is certain that no coordinator of this project held a lock when the cluster was fetched. That takes
// the permission to list the Leases of all namespaces. lockName is the likeliest name of the lock, which saves listing them all.
func (c *Cluster) NoCoordinator(ctx context.Context, api coordinationv1client.LeasesGetter, lockName string) bool {
	found := false
	see := func(l *coordinationv1.Lease) { found = found || heldByCoordinator(l, c.fetched) }
	for _, l := range c.leases {
		see(l)
	}
	if found || c.allLeases {
		return !found
	}
	for _, only := range []fields.Selector{fields.OneTermEqualSelector(metav1.ObjectNameField, lockName), leaseapi.NotOfNodes} {
		if _, err := discovery.List(ctx, metav1.ListOptions{FieldSelector: only.String()}, see, api.Leases("").List); err != nil || found {
			return false
		}
	}
	return true
}

func heldByCoordinator(l *coordinationv1.Lease, now time.Time) bool {
	return strings.HasPrefix(protocol.HolderOf(l), v1alpha1.CoordinatorIdentityPrefix) &&
		l.Spec.RenewTime != nil && now.Before(l.Spec.RenewTime.Add(protocol.Read(l).Claim()))
}
