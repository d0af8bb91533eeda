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

package scale

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/synthetic"
)

const (
	// Adopted leases have podsEach Pods, and are spread over adoptedNamespaces. Of their leaders, so many crash.
	podsEach, adoptedNamespaces, crashes = 2, 1000, 20
	// readyTimeout is for the coordinator to write to every Lease and every LeasePolicy.
	readyTimeout = 10 * time.Minute
)

// adopted measures a coordinator whose leases are all adopted, each by a LeasePolicy of its own.
func (m *measurement) adopted(ctx context.Context) error {
	t := newTable(fmt.Sprintf("Adopted leases with a LeasePolicy and %d Pods each, in %d namespaces, renewed every %s; %d leaders crash meanwhile; metrics are scraped every %s",
		podsEach, adoptedNamespaces, time.Duration(m.slower)*synthetic.Renewal, crashes, scrapeInterval),
		"leases\tcores\thighest RSS\tstart to all policies Ready\thighest RSS until then\texit to cleared holder p50\tp95")
	for n := max(m.least, adoptedNamespaces); n <= m.most; n *= 10 {
		if err := m.adopting(ctx, t, n); err != nil {
			return errors.Join(err, t.Flush())
		}
	}
	return t.Flush()
}

func (m *measurement) adopting(ctx context.Context, t table, n int) (err error) {
	s, err := newSite(ctx, synthetic.Size{Namespaces: adoptedNamespaces, Leases: n, Candidates: podsEach, Adopted: true, Slower: m.slower}, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.stop(ctx)) }()
	c, err := s.start(ctx, m.ours, "--watch-pods")
	if err != nil {
		return err
	}
	starting, err := measureScraped(ctx, c, func() error { return s.waitReady(ctx, n) })
	if err != nil {
		return err
	}
	if err := errors.Join(scrape(ctx, c), framework.Pause(ctx, settle)); err != nil {
		return err
	}
	u, err := measureScraped(ctx, c, func() error {
		for i := range crashes {
			if err := errors.Join(framework.Pause(ctx, m.steady/crashes), s.population.Crash(i)); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := s.waitLed(ctx, n); err != nil {
		return err
	}
	cleared := s.population.Decisions()
	t.row("%d\t%.3f\t%.0f MiB\t%s\t%.0f MiB\t%s\t%s", n, u.cores(), float64(u.rss)/(1<<20), round(starting.took), float64(starting.rss)/(1<<20),
		quantile(cleared, 0.5), quantile(cleared, 0.95))
	return nil
}

// waitReady waits until that many LeasePolicies are Ready.
func (s *site) waitReady(ctx context.Context, n int) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	return framework.WaitFor(ctx, "all LeasePolicies to be Ready", func(context.Context) (bool, error) { return s.population.Ready() == n, nil })
}
