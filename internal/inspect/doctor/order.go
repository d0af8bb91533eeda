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
	"sync"

	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
)

// steps runs each read as soon as those that it depends on have ended, so that a request that hangs holds up few others.
type steps struct{ running sync.WaitGroup }

// step waits for the end of a read.
type step func()

func (s *steps) start(ctx context.Context, read func(context.Context), after ...step) step {
	done := make(chan struct{})
	s.running.Go(func() {
		defer close(done)
		for _, wait := range after {
			wait()
		}
		read(ctx)
	})
	return func() { <-done }
}

// readAll reads the installation while it times locks and writes. What changes comes after that, so that it is up to date, and so that
// no long list slows a timed write down.
func (g *gatherer) readAll(ctx context.Context) {
	s := &steps{}
	defer s.running.Wait()

	servers := s.start(ctx, g.readServers)
	s.start(ctx, g.readNativeUnlisted, servers)
	s.start(ctx, g.readCRD)
	s.start(ctx, g.readAdopters)
	pods := s.start(ctx, g.readPods)
	guards := s.start(ctx, g.readGuards)
	s.start(ctx, g.readControlPlane, pods, guards)
	admissionPolicies := s.start(ctx, g.readPolicies)

	timings := g.startTimings(ctx, s, servers)

	// These two ask at once whether their kind is served, and wait only before they list it.
	cluster := snapshot.NewCluster()
	leasePolicies := s.start(ctx, func(ctx context.Context) { g.readLeasePolicies(ctx, cluster, timings) })
	s.start(ctx, func(ctx context.Context) { g.readHistories(ctx, timings) })
	s.start(ctx, g.readEvents, timings)
	routes := s.start(ctx, g.readRoutes, timings)
	candidates := s.start(ctx, g.readCandidates, timings)

	// Leases come after candidates, so that whoever is appointed in between is known as a candidate.
	leases := s.start(ctx, g.readLeases, candidates)
	ownLock := s.start(ctx, func(ctx context.Context) { g.refreshLock(ctx, &g.facts.OwnLock) }, candidates)
	inTreeLock := s.start(ctx, func(ctx context.Context) { g.refreshLock(ctx, &g.facts.InTreeLock) }, candidates)

	s.start(ctx, g.readRoutedPods, routes, leases)
	s.start(ctx, g.readFencedPods, admissionPolicies, leases)
	s.start(ctx, func(ctx context.Context) { g.readElections(ctx, cluster) }, leasePolicies, leases, ownLock, inTreeLock)
}

// startTimings watches the locks, and times dry runs and access reviews. The result waits for the watch and the dry runs.
func (g *gatherer) startTimings(ctx context.Context, s *steps, servers step) step {
	endWatch := make(chan struct{})
	// While writes are slow, the coordinator's renewals are held up too, and the report is needed now.
	onSlowWrites := sync.OnceFunc(func() {
		close(endWatch)
		s.start(ctx, g.readWebhooks)
	})
	locks := s.start(ctx, func(ctx context.Context) { g.watchLocks(ctx, endWatch) })
	updates := s.start(ctx, func(ctx context.Context) {
		if anySlow := g.timeUpdates(ctx); anySlow {
			onSlowWrites()
		}
	})
	writes := s.start(ctx, func(context.Context) {
		if g.facts.SlowWrites() != "" {
			onSlowWrites()
		}
	}, updates, servers)
	s.start(ctx, func(ctx context.Context) {
		if answered := g.readRightsUnlessHung(ctx, writes); !answered {
			onSlowWrites()
		}
	}, updates)
	return func() { locks(); writes() }
}
