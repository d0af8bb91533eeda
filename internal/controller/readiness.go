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
	"cmp"
	"errors"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/lease-coordinator/coordinator/internal/controller/listwatch"
)

// blindness is how long the coordinator stays ready after its watches have failed. For that long it can still work, because write conflicts
// reveal the changes that it has missed.
const blindness = 30 * time.Second

// Ready returns an error if the coordinator has not listed all Leases yet, or if all its watches of Leases, or all its watches of
// candidates, have been down for too long. If only one kind of LeaseCandidate or one namespace cannot be listed, the coordinator is ready,
// because it can still coordinate the rest.
func (r *Reconciler) Ready() error {
	var leaseHealth, candidateHealth []listwatch.Health
	for _, w := range r.leaseWatches {
		health := w.Health()
		skippedNamespace := apierrors.IsForbidden(health.Err) && r.Process.LacksSomeNamespaces()
		if !health.Listed && !skippedNamespace {
			return health.Fault()
		}
		leaseHealth = append(leaseHealth, health)
	}
	for _, kind := range r.following() {
		for _, w := range kind.watches {
			candidateHealth = append(candidateHealth, w.Health())
		}
	}
	return cmp.Or(checkAnyFresh(leaseHealth), checkAnyFresh(candidateHealth))
}

// checkAnyFresh returns an error unless at least one of the watches was recently up to date.
func checkAnyFresh(watches []listwatch.Health) error {
	switch {
	case len(watches) == 0:
		return errors.New("waiting until both Leases and LeaseCandidates have been listed")
	case slices.ContainsFunc(watches, func(h listwatch.Health) bool { return h.FreshWithin(blindness) }):
		return nil
	}
	return watches[0].Fault()
}
