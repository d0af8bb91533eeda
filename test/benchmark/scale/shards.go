// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//	http://www.apache.org/licenses/LICENSE-2.0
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
	"math"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/synthetic"
)

// of is how many shards there are.
const of = 4

// shards measures the coordinators of a cluster with so many times as many leases, each with a part of them.
func (m *measurement) shards(ctx context.Context) error {
	t := newTable(fmt.Sprintf("%d shards of %d leases", of, of*m.most), "shards are divided by\tshard\tcores\tRSS\tdecision p50\tp99")
	for _, serverDivides := range []bool{true, false} {
		if err := m.sharded(ctx, t, serverDivides); err != nil {
			return errors.Join(err, t.Flush())
		}
	}
	return t.Flush()
}

func (m *measurement) sharded(ctx context.Context, t table, serverDivides bool) (err error) {
	n := of * m.most
	s, err := newSite(ctx, synthetic.Size{Namespaces: 1000, Leases: n, Candidates: candidatesEach}, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.stop(ctx)) }()
	s.server.Unsharded = !serverDivides
	who := map[bool]string{true: "the API server", false: "the coordinators"}[serverDivides]
	var coordinators []*framework.Coordinator
	for i := range of {
		c, err := s.start(ctx, m.ours, fmt.Sprintf("--shard=%d/%d", i+1, of))
		if err != nil {
			return err
		}
		coordinators = append(coordinators, c)
	}
	if err := framework.Pause(ctx, settle); err != nil {
		return err
	}
	_ = s.population.Decisions()
	released := n / 1000
	usages := make([]usage, of)
	measureAll := func() error {
		for i := range released {
			if err := framework.Pause(ctx, m.steady/time.Duration(released)); err != nil {
				return err
			}
			s.population.Release(i)
		}
		return nil
	}
	// From the last to the first, each around the others.
	for i, c := range coordinators {
		within := measureAll
		measureAll = func() (err error) { usages[i], err = measure(c.Process, within); return err }
	}
	if err := measureAll(); err != nil {
		return err
	}
	if err := s.waitLed(ctx, n); err != nil {
		return err
	}
	decisions := s.population.Decisions()
	var sum float64
	for i, u := range usages {
		sum += u.cores()
		t.row("%s\t%d/%d\t%.2f\t%.0f MiB\t%s\t%s", who, i+1, of, u.cores(), float64(u.rss)/(1<<20), quantile(decisions, 0.5), quantile(decisions, 0.99))
	}
	t.row("%s\tall\t%.2f\t\t\t", who, math.Round(sum*100)/100)
	return nil
}
