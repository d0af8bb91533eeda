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

// blindness is how long a coordinator whose watches have failed is still useful: it learns from conflicts what it does not see.
const blindness = 30 * time.Second

// Ready returns an error unless the coordinator sees enough to coordinate: it has not listed all Leases yet, or has long seen nothing of
// Leases or of candidates. If only one kind of LeaseCandidate or one namespace cannot be listed, it can still coordinate the others.
func (r *Reconciler) Ready() error {
	var leases, candidates []listwatch.Health
	for _, w := range r.leaseWatches {
		health := w.Health()
		leftOut := apierrors.IsForbidden(health.Err) && r.Process.LacksSomeNamespaces()
		if !health.Listed && !leftOut {
			return health.Fault()
		}
		leases = append(leases, health)
	}
	for _, kind := range r.following() {
		for _, w := range kind.watches {
			candidates = append(candidates, w.Health())
		}
	}
	return cmp.Or(seesAny(leases), seesAny(candidates))
}

func seesAny(watches []listwatch.Health) error {
	switch {
	case len(watches) == 0:
		return errors.New("waiting until both Leases and LeaseCandidates have been listed")
	case slices.ContainsFunc(watches, func(h listwatch.Health) bool { return h.SeesWithin(blindness) }):
		return nil
	}
	return watches[0].Fault()
}
