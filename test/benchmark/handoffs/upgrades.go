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
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
)

// Upgrades measures what upgrades and rollbacks of a control plane do to a component with three replicas.
func Upgrades(flags *flag.FlagSet) func(context.Context) error {
	cycles := flags.Int("cycles", 10, "how many upgrades and rollbacks each system goes through, side by side")
	return func(ctx context.Context) error { return measureUpgrades(ctx, *cycles) }
}

// A cycle has these phases, in this order.
const (
	// leaderFirst upgrades the node that leads at each step, which is the worst order for every system.
	leaderFirst = iota
	// rollback goes back node by node, the one that was upgraded last first.
	rollback
	// leaderLast upgrades the node that leads last, which is the best order.
	leaderLast
	phases
)

var phaseNames = [phases]string{"upgrade, leader's node first", "rollback, node by node", "upgrade, leader's node last"}

// upgraded is what came of one phase.
type upgraded struct {
	changes int
	// skewed is how long the leader was newer than any kube-apiserver.
	skewed, leaderless time.Duration
}

func measureUpgrades(ctx context.Context, cycles int) (err error) {
	systems, stop, err := startSystems(ctx)
	defer func() { err = errors.Join(err, stop()) }()
	if err != nil {
		return err
	}
	systems = slices.DeleteFunc(systems, func(s *system) bool { return s.name == alone || s.name == libraryInPods || s.name == gateOnInPods })
	say("upgrading")
	results := make([][][phases]upgraded, len(systems))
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
				// As kube-scheduler has it by docs/tasks/upgrade-runbook.md.
				g.releases, g.retry = true, upgrade.RunbookRetryPeriod
				u, err := g.upgrade(measuring)
				if err != nil {
					return fmt.Errorf("%s: %w", name, err)
				}
				mu.Lock()
				defer mu.Unlock()
				results[j] = append(results[j], u)
				return nil
			})
		}
	}
	if err := running.Wait(); err != nil {
		return err
	}
	fmt.Printf("%d cycles on three nodes; means. Skew is a leader that is newer than any kube-apiserver.\n", cycles)
	t := figures.NewTable(os.Stdout)
	fmt.Fprintln(t, "\tcycles with skew\tskew\tchanges of leader\tleaderless")
	for phase, name := range phaseNames {
		for j, s := range systems {
			var sum upgraded
			withSkew := 0
			for _, cycle := range results[j] {
				u := cycle[phase]
				sum = upgraded{sum.changes + u.changes, sum.skewed + u.skewed, sum.leaderless + u.leaderless}
				if u.skewed > 0 {
					withSkew++
				}
			}
			n := float64(cycles)
			fmt.Fprintf(t, "%s: %s\t%d\t%.1f s\t%.1f\t%.2f s\n", name, s.name, withSkew, sum.skewed.Seconds()/n, float64(sum.changes)/n, sum.leaderless.Seconds()/n)
		}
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

// upgrade takes three nodes through the phases, one node at a time. A kube-apiserver is upgraded before the component
// beside it, and rolled back after that, when everything has settled.
func (g *group) upgrade(ctx context.Context) (u [phases]upgraded, err error) {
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
		err := waitFor(waiting, "the oldest to lead "+g.name, func() bool {
			leader := leading(g.all)
			return leader != nil && (g.system.name == plain || !slices.ContainsFunc(nodes, func(n *node) bool { return versions[n.replica.Identity] < versions[leader.Identity] }))
		})
		if err == nil {
			return nil
		}
		_, explanation := g.cluster.Nodes[0].Leasectl(ctx, "explain", g.namespace+"/l")
		if ctx.Err() != nil || leading(g.all) == nil {
			return fmt.Errorf("%w\n%s", err, explanation)
		}
		// A leader that stays although it is too new is a result, which counts as skew.
		say("%v\n%s", err, explanation)
		return nil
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
	var upgradedInOrder []*node
	up := func(leaderIsNext bool) error {
		for left := slices.Clone(nodes); len(left) > 0; {
			leader := leading(g.all)
			i := max(0, slices.IndexFunc(left, func(n *node) bool { return (n.replica == leader) == leaderIsNext }))
			n := left[i]
			left, upgradedInOrder = slices.Delete(left, i, i+1), append(upgradedInOrder, n)
			n.old[len(n.old)-1].End = framework.Monotonic()
			if err := replace(n, same); err != nil {
				return err
			}
		}
		return nil
	}
	down := func() error {
		for _, n := range slices.Backward(upgradedInOrder) {
			if err := replace(n, older); err != nil {
				return err
			}
			n.old = append(n.old, framework.WorkSpan{Start: framework.Monotonic(), End: forever})
		}
		return nil
	}
	for phase, do := range [phases]func() error{
		leaderFirst: func() error { return up(true) }, rollback: down, leaderLast: func() error { return up(false) },
	} {
		began := framework.Monotonic()
		if err := do(); err != nil {
			return u, err
		}
		if err := g.rest(ctx); err != nil {
			return u, err
		}
		if u[phase], err = g.judge(nodes, versions, began, framework.Monotonic()); err != nil {
			return u, err
		}
	}
	for _, n := range nodes {
		if err := n.replica.Stop(ctx); err != nil {
			return u, err
		}
	}
	return u, nil
}

// judge says what happened between two moments, by the candidates' own journals. versions are by identity.
func (g *group) judge(nodes []*node, versions map[string]string, began, ended time.Duration) (u upgraded, err error) {
	work, err := g.work(began)
	if err != nil {
		return u, err
	}
	u.leaderless = g.leaderless(work, began, ended)
	// A journal misses a leader that is stopped before its first entry.
	for _, c := range g.all {
		for _, line := range c.Said(framework.StartedLeading) {
			if at := time.Duration(line.Monotonic); began <= at && at < ended {
				u.changes++
			}
		}
	}
	for _, w := range work {
		from, to := max(w.Start, began), min(w.End, ended)
		if versions[w.Identity] != same || from >= to {
			continue
		}
		var both []framework.WorkSpan
		for _, n := range nodes {
			for _, old := range n.old {
				if start, end := max(from, old.Start), min(to, old.End); start < end {
					both = append(both, framework.WorkSpan{Start: start, End: end})
				}
			}
		}
		slices.SortFunc(both, func(a, b framework.WorkSpan) int { return int(a.Start - b.Start) })
		u.skewed += to - from - idle(both, from, to)
	}
	return u, nil
}
