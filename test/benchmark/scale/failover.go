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
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/synthetic"
)

// candidates measures an election among a thousand.
func (m *measurement) candidates(ctx context.Context) (err error) {
	const n = 1000
	t := newTable(fmt.Sprintf("One lease with %d candidates, of which the leader dies", n), "coordinator\tdecided after\twrites of the coordinator\tanswers")
	for _, c := range m.coordinators() {
		if err := m.crowded(ctx, t, c.name, c.binary, n); err != nil {
			return errors.Join(err, t.Flush())
		}
	}
	return t.Flush()
}

func (m *measurement) crowded(ctx context.Context, t table, name, binary string, n int) (err error) {
	s, err := newSite(ctx, synthetic.Size{Namespaces: 1, Leases: 1, Candidates: n}, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.stop(ctx)) }()
	if _, err := s.start(ctx, binary); err != nil {
		return err
	}
	if err := framework.Pause(ctx, settle); err != nil {
		return err
	}
	written := s.server.ClientWrites()
	answers := s.population.Answers()
	s.population.Kill(1)
	if err := s.waitLed(ctx, 1); err != nil {
		return err
	}
	t.row("%s\t%s\t%d\t%d", name, quantile(s.population.Decisions(), 1), s.server.ClientWrites()-written, s.population.Answers()-answers)
	return nil
}

// loss is a way for many leases to lose their leaders.
type loss struct {
	name string
	// latency is how long each write takes.
	latency time.Duration
	// hangs is a namespace to which no write ever ends; "" for none.
	hangs string
	// do returns when the claims of the former leaders have ended, and all can be led again.
	do func(context.Context, *site) (over time.Time, err error)
	// done reports whether all are led that can be; nil stands for all leases.
	done func(*site) bool
}

const (
	lost       = 500
	namespaces = 10
)

// patience is how long after the end of the claims nobody waits any longer.
const patience = 2 * time.Minute

func nodeDies(_ context.Context, s *site) (time.Time, error) {
	s.population.Kill(lost)
	return time.Now().Add(synthetic.Claim), nil
}

// moved is how many leases get a better candidate at once.
const moved = 100

func betterJoin(_ context.Context, s *site) (time.Time, error) {
	return time.Now(), s.population.Surpass(moved)
}

func coordinatorDies(ctx context.Context, s *site) (time.Time, error) {
	if err := s.coordinators[0].Kill(ctx); err != nil {
		return time.Time{}, err
	}
	return nodeDies(ctx, s)
}

func serverAway(ctx context.Context, s *site) (time.Time, error) {
	// The last renewals must reach the coordinator. One that it sees only after the outage rightly begins a whole claim.
	s.population.Resign()
	if err := framework.Pause(ctx, time.Second); err != nil {
		return time.Time{}, err
	}
	back := s.server.Away()
	defer back()
	err := framework.Pause(ctx, time.Minute)
	return time.Now(), err
}

var losses = []loss{
	{name: "their node dies", latency: 5 * time.Millisecond, do: nodeDies},
	{name: "their node dies", latency: 50 * time.Millisecond, do: nodeDies},
	{name: "their node dies", latency: 200 * time.Millisecond, do: nodeDies},
	{name: "their node dies, and writes to one of 10 namespaces hang", latency: 50 * time.Millisecond, hangs: "ns-000", do: nodeDies,
		done: func(s *site) bool { return s.population.Led() >= lost-lost/namespaces }},
	{name: "their node dies, and with it the active coordinator", latency: 50 * time.Millisecond, do: coordinatorDies},
	{name: "the API server is away for 60 s", latency: 50 * time.Millisecond, do: serverAway},
	{name: "100 of them get better candidates", latency: 50 * time.Millisecond, do: betterJoin,
		done: func(s *site) bool { return s.population.LedByLast() >= moved && s.population.Led() >= lost }},
}

// stagger is the time between two losses, which go on side by side: nearly all the time passes in waiting.
const stagger = 4 * time.Second

// failover measures how long it takes until everything is led again.
func (m *measurement) failover(ctx context.Context) error {
	chosenLosses := slices.DeleteFunc(slices.Clone(losses), func(l loss) bool { return m.skipsLatency(l.latency) })
	if len(chosenLosses) == 0 {
		return errNoRowWithLatency
	}
	t := newTable(fmt.Sprintf("%d leases lose their leaders at once, whose claims last %s", lost, synthetic.Claim),
		"what happens\ta write takes\tcoordinator\tall led after\tof which after the claims")
	coordinators := m.coordinators()
	rows := make([]string, len(chosenLosses)*len(coordinators))
	group, ctx := errgroup.WithContext(ctx)
	for i := range rows {
		what := chosenLosses[i/len(coordinators)]
		c := coordinators[i%len(coordinators)]
		group.Go(func() error {
			if err := framework.Pause(ctx, time.Duration(i)*stagger); err != nil {
				return err
			}
			took, after, err := what.measure(ctx, c.binary)
			rows[i] = fmt.Sprintf("%s\t%s\t%s\t%s\t%s", what.name, what.latency, c.name, took, after)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	for _, row := range rows {
		t.row("%s", row)
	}
	return t.Flush()
}

// measure returns how long it takes until all leases are led again, in all and from when they could be.
func (l loss) measure(ctx context.Context, binary string) (took, after string, err error) {
	s, err := newSite(ctx, synthetic.Size{Namespaces: namespaces, Leases: lost, Candidates: candidatesEach}, l.latency)
	if err != nil {
		return "", "", err
	}
	defer func() { err = errors.Join(err, s.stop(ctx)) }()
	if l.hangs != "" {
		s.server.Latency = func(namespace string) time.Duration {
			if namespace == l.hangs {
				return time.Hour
			}
			return l.latency
		}
	}
	for range 2 {
		if _, err := s.start(ctx, binary); err != nil {
			return "", "", err
		}
		// So that the first is the active one. A standby has seen all leases by the end.
		if err := framework.Pause(ctx, settle); err != nil {
			return "", "", err
		}
	}
	began := time.Now()
	over, err := l.do(ctx, s)
	if err != nil {
		return "", "", err
	}
	waiting, cancel := context.WithDeadline(ctx, over.Add(patience))
	defer cancel()
	if l.done == nil {
		l.done = func(s *site) bool { return s.population.Led() >= lost }
	}
	if framework.WaitFor(waiting, "leases to be led", func(context.Context) (bool, error) { return l.done(s), nil }) != nil {
		return "not yet", fmt.Sprintf("%d are after %s", s.population.Led(), patience), ctx.Err()
	}
	return round(time.Since(began)), round(max(0, time.Since(over))), nil
}
