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
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/synthetic"
)

// exits measures how soon adopted leases are cleared when the exits of all their leaders are reported at once.
func (m *measurement) exits(ctx context.Context) error {
	latencies := slices.DeleteFunc([]time.Duration{5 * time.Millisecond, 50 * time.Millisecond}, m.skipsLatency)
	if len(latencies) == 0 {
		return errNoRowWithLatency
	}
	t := newTable(fmt.Sprintf("The leaders of %d adopted leases in %d namespaces crash at once, and their kubelets report that", lost, namespaces),
		"a write or a read of a Pod takes\texit to cleared holder p50\tp95\tlongest")
	for _, latency := range latencies {
		cleared, err := m.crashAll(ctx, latency)
		if err != nil {
			return errors.Join(err, t.Flush())
		}
		t.row("%s\t%s\t%s\t%s", latency, quantile(cleared, 0.5), quantile(cleared, 0.95), quantile(cleared, 1))
	}
	return t.Flush()
}

func (m *measurement) crashAll(ctx context.Context, latency time.Duration) (cleared []time.Duration, err error) {
	s, err := newSite(ctx, synthetic.Size{Namespaces: namespaces, Leases: lost, Candidates: podsEach, Adopted: true, Slower: m.slower}, latency)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.stop(ctx)) }()
	if _, err := s.start(ctx, m.ours, "--watch-pods"); err != nil {
		return nil, err
	}
	if err := errors.Join(s.waitReady(ctx, lost), framework.Pause(ctx, settle)); err != nil {
		return nil, err
	}
	for i := range lost {
		if err := s.population.Crash(i); err != nil {
			return nil, err
		}
	}
	if err := s.waitLed(ctx, lost); err != nil {
		return nil, err
	}
	return s.population.Decisions(), nil
}
