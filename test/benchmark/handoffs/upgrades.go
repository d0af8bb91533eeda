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

package handoffs

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
	"github.com/lease-coordinator/coordinator/test/framework"
	"github.com/lease-coordinator/coordinator/test/upgrade"
)

// Upgrades measures what upgrades and rollbacks of a control plane do to a component with three replicas.
func Upgrades(flags *flag.FlagSet) func(context.Context) error {
	cycles := flags.Int("cycles", 10, "how many upgrades and rollbacks each system goes through, side by side")
	return func(ctx context.Context) error { return measureUpgrades(ctx, *cycles) }
}

// upgraded is what came of one cycle.
type upgraded struct {
	violations, changes int
	skewed, leaderless  time.Duration
}

func measureUpgrades(ctx context.Context, cycles int) (err error) {
	systems, stop, err := startSystems(ctx)
	defer func() { err = errors.Join(err, stop()) }()
	if err != nil {
		return err
	}
	systems = slices.DeleteFunc(systems, func(s *system) bool { return s.name == alone })
	say("upgrading")
	sums := make([]upgraded, len(systems))
	var mu sync.Mutex
	running, measuring := errgroup.WithContext(ctx)
	for i := range cycles {
		for j, s := range systems {
			running.Go(func() error {
				if err := framework.Pause(measuring, time.Duration(i*len(systems)+j)*stagger); err != nil {
					return err
				}
				name := s.lane(i)
				g, err := s.newGroup(measuring, name)
				if err != nil {
					return err
				}
				// As the components have it by docs/tasks/upgrade-runbook.md.
				g.releases, g.retry = true, upgrade.RunbookRetryPeriod
				u, err := g.upgrade(measuring)
				if err != nil {
					return fmt.Errorf("%s: %w", name, err)
				}
				mu.Lock()
				defer mu.Unlock()
				sums[j].violations += u.violations
				sums[j].changes += u.changes
				sums[j].skewed += u.skewed
				sums[j].leaderless += u.leaderless
				return nil
			})
		}
	}
	if err := running.Wait(); err != nil {
		return err
	}
	fmt.Printf("%d upgrades and rollbacks of three nodes, one by one\n", cycles)
	t := figures.NewTable(os.Stdout)
	fmt.Fprintln(t, "\tleader newer than a kube-apiserver\tfor\tchanges of leader, each\tleaderless, each")
	for j, s := range systems {
		u := sums[j]
		fmt.Fprintf(t, "%s\t%d times\t%s\t%.1f\t%s\n", s.name, u.violations, u.skewed.Round(time.Second), float64(u.changes)/float64(cycles),
			(u.leaderless / time.Duration(cycles)).Round(10*time.Millisecond))
	}
	return t.Flush()
}

// settledWithin bounds the wait for the oldest to lead after a step. Where nobody sees to that, nothing is waited for.
const settledWithin = time.Minute

// node is a machine of the control plane. Its kube-apiserver is as old as it says since a moment.
type node struct {
	replica *framework.Candidate
	old     []framework.WorkSpan
}

// upgrade upgrades three nodes one by one, and rolls them back, the last one first. A kube-apiserver is upgraded before the component
// beside it, and rolled back after that, when everything has settled.
func (g *group) upgrade(ctx context.Context) (u upgraded, err error) {
	const forever = time.Duration(1<<63 - 1)
	nodes := make([]*node, 3)
	versions := map[string]string{}
	start := func(n *node, version string) error {
		return g.alone(func() (err error) {
			if n.replica, err = g.start(ctx, version, 0); err == nil {
				versions[n.replica.Identity] = version
			}
			return err
		})
	}
	settle := func() error {
		waiting, cancel := context.WithTimeout(ctx, settledWithin)
		defer cancel()
		return waitFor(waiting, "the oldest to lead "+g.name, func() bool {
			leader := leading(g.all)
			return leader != nil && (g.system.name == plain || !slices.ContainsFunc(nodes, func(n *node) bool { return versions[n.replica.Identity] < versions[leader.Identity] }))
		})
	}
	for i := range nodes {
		nodes[i] = &node{old: []framework.WorkSpan{{Start: 0, End: forever}}}
		if err := start(nodes[i], older); err != nil {
			return u, err
		}
		if err := g.rest(ctx); err != nil {
			return u, err
		}
	}
	if err := errors.Join(settle(), g.adopt(ctx)); err != nil {
		return u, err
	}
	began := framework.Monotonic()
	replace := func(n *node, version string) error {
		if err := n.replica.Stop(ctx); err != nil {
			return err
		}
		if err := start(n, version); err != nil {
			return err
		}
		// Whoever is better has yet to take over.
		if err := g.rest(ctx); err != nil {
			return err
		}
		return settle()
	}
	for _, n := range nodes {
		n.old[0].End = framework.Monotonic()
		if err := replace(n, same); err != nil {
			return u, err
		}
	}
	for _, n := range slices.Backward(nodes) {
		if err := replace(n, older); err != nil {
			return u, err
		}
		n.old = append(n.old, framework.WorkSpan{Start: framework.Monotonic(), End: forever})
	}
	if err := g.rest(ctx); err != nil {
		return u, err
	}
	ended := framework.Monotonic()
	work, err := g.work(began)
	if err != nil {
		return u, err
	}
	u.leaderless = g.leaderless(work, began, ended)
	for i, w := range work {
		if i > 0 && w.Identity != work[i-1].Identity {
			u.changes++
		}
		if versions[w.Identity] != same {
			continue
		}
		var both []framework.WorkSpan
		for _, n := range nodes {
			for _, old := range n.old {
				if start, end := max(w.Start, old.Start), min(w.End, old.End); start < end {
					both = append(both, framework.WorkSpan{Start: start, End: end})
				}
			}
		}
		if len(both) > 0 {
			u.violations++
			slices.SortFunc(both, func(a, b framework.WorkSpan) int { return int(a.Start - b.Start) })
			u.skewed += w.Duration() - idle(both, w.Start, w.End)
		}
	}
	for _, n := range nodes {
		if err := n.replica.Stop(ctx); err != nil {
			return u, err
		}
	}
	return u, nil
}
