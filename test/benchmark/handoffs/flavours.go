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

package handoffs

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"sync"

	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// flavour is what a kube-apiserver is like: with the fields of a Lease or annotations in their place, and with Kubernetes' own
// kind of LeaseCandidate or this project's.
type flavour struct {
	name   string
	server framework.Options
}

// flavours starts with the one that the others are compared to. With the gate on and no LeaseCandidate of its own a
// kube-apiserver never becomes ready.
var flavours = []flavour{
	{"fields, coordination.k8s.io", framework.Options{NoAudit: true, CoordinatedLeaderElection: true}},
	{"annotations, coordination.k8s.io", framework.Options{NoAudit: true}},
	{"annotations, lease-coordinator.dev", framework.Options{NoAudit: true, NoLeaseCandidateAPI: true}},
}

// Flavours measures the library on a control plane of each flavour. They are all on this machine, and take turns in the same
// minutes.
func Flavours(flags *flag.FlagSet) func(context.Context) error {
	n := flags.Int("n", 15, "leases of each flavour")
	return func(ctx context.Context) error { return measureFlavours(ctx, *n) }
}

func measureFlavours(ctx context.Context, n int) (err error) {
	coordinator, err := framework.BuildShippedCoordinator(ctx, framework.ShippedVersion)
	if err != nil {
		return err
	}
	worker, err := framework.BuildWorkerWithoutRace(ctx)
	if err != nil {
		return err
	}
	var quiet sync.Mutex
	taken := &figures.Record{}
	names := make([]string, len(flavours))
	clusters := make([]*framework.Cluster, len(flavours))
	sites := make([]*site, len(flavours))
	defer func() { err = errors.Join(err, framework.StopAll(ctx, clusters...)) }()
	for i, f := range flavours {
		names[i] = f.name
		if clusters[i], err = framework.Start(ctx, f.server); err != nil {
			return fmt.Errorf("starting a cluster with %s: %w", f.name, err)
		}
		if f.server.NoLeaseCandidateAPI {
			if err := clusters[i].ApplyKustomization(ctx, "config/crd"); err != nil {
				return err
			}
		}
		sites[i] = &site{cluster: clusters[i], worker: worker, quiet: &quiet, taken: taken}
		if err := sites[i].startCoordinator(ctx, coordinator, f.server.CoordinatedLeaderElection); err != nil {
			return fmt.Errorf("starting a coordinator with %s: %w", f.name, err)
		}
	}

	var courses sync.WaitGroup
	errs := make([]error, len(sites))
	for i, s := range sites {
		courses.Go(func() {
			for j := range n {
				if err := s.flavourCourse(ctx, names[i], j); err != nil {
					errs[i] = fmt.Errorf("measuring %s: %w", names[i], err)
					return
				}
			}
		})
	}
	courses.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	figures.Print(os.Stdout, taken.Figures([]string{planned, released}, names), names[:1], func(figures.Figure) float64 { return 0 })
	return nil
}

// flavourCourse measures the hand-offs of a new lease.
func (s *site) flavourCourse(ctx context.Context, flavour string, i int) error {
	g, err := (&system{s, flavour, true, false}).newGroup(ctx, fmt.Sprintf("l%d", i))
	if err != nil {
		return err
	}
	return g.course(ctx, slices.DeleteFunc(slices.Clone(scenarios), func(s scenario) bool {
		return !slices.Contains([]string{first, planned, released}, s.name)
	}))
}
