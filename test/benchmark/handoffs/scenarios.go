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
	"fmt"
	"time"

	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// What is measured. Unless said otherwise, it is from the end of the old leader's work to the beginning of the new one's.
const (
	// first is from the moment at which the only candidate begins to compete, to its work.
	first = "first election"
	// plannedTotal is from the moment at which a better candidate begins to compete, to its work.
	plannedTotal = "better candidate: until it leads"
	planned      = "better candidate: leaderless"
	exit         = "exit without release"
	// released is on a lease whose leaders have all released it. releasedLate comes more than a lease duration after a leader has gone
	// without a release, and releasedEarly less than that.
	released      = "exit"
	releasedLate  = "exit, after one without release"
	releasedEarly = "exit, soon after a crash"
	// Crashes are measured from the moment at which the leader is killed.
	crash      = "crash"
	crashDead  = "crash, better candidates are dead"
	crashClock = "crash, leader's clock a minute ahead"
	// deleted is only about who works at once, within deletedTime of the deletion of the Lease.
	deleted = "Lease deleted"
	// rolling3 is for how long nobody works while three replicas are replaced one by one, and rolling9 the same for nine.
	rolling3 = "node-by-node restart of 3"
	rolling9 = "node-by-node restart of 9"
)

// measures are all of them, in the order of the table.
var measures = []string{first, plannedTotal, planned, released, releasedLate, releasedEarly, exit, crash, crashDead, crashClock, rolling3, rolling9}

// scenario is something that happens to a lease with a leader and no other candidate, after which that is so again.
type scenario struct {
	name string
	// of reports whether a system goes through it; nil for all.
	of func(*system) bool
	// long scenarios are left out when there is little time.
	long bool
	// clean scenarios have a lease of their own, where no former leader is suspected of a stale release.
	clean bool
	play  func(*group, context.Context, *framework.Candidate) (*framework.Candidate, error)
}

func coordinated(s *system) bool { return !s.plain && s.name != alone }
func clientGo(s *system) bool    { return !s.library }

// scenarios are in an order in which each finds what it needs: from exit on, client-go's candidates release their leases.
var scenarios = []scenario{
	{name: first, play: (*group).first},
	{name: planned, of: func(s *system) bool { return coordinated(s) || s.name == adopted }, play: (*group).planned},
	{name: exit, of: clientGo, play: func(g *group, ctx context.Context, leader *framework.Candidate) (*framework.Candidate, error) {
		g.releases = true
		return g.exit(ctx, leader, exit)
	}},
	{name: released, clean: true, play: func(g *group, ctx context.Context, leader *framework.Candidate) (*framework.Candidate, error) {
		return g.exit(ctx, leader, released)
	}},
	{name: releasedLate, of: clientGo, play: func(g *group, ctx context.Context, leader *framework.Candidate) (*framework.Candidate, error) {
		if err := framework.Pause(ctx, leaseDuration-leastRest); err != nil {
			return nil, err
		}
		return g.exit(ctx, leader, releasedLate)
	}},
	{name: crash, play: func(g *group, ctx context.Context, leader *framework.Candidate) (*framework.Candidate, error) {
		return g.crash(ctx, leader, crash, nil)
	}},
	{name: releasedEarly, long: true, play: func(g *group, ctx context.Context, leader *framework.Candidate) (*framework.Candidate, error) {
		return g.exit(ctx, leader, releasedEarly)
	}},
	{name: crashDead, of: coordinated, long: true, play: func(g *group, ctx context.Context, leader *framework.Candidate) (*framework.Candidate, error) {
		next, err := g.crash(ctx, leader, crashDead, g.ghosts)
		if err != nil {
			return nil, err
		}
		return next, g.bury(ctx)
	}},
	{name: crashClock, of: clientGo, long: true, play: (*group).crashClock},
	{name: deleted, long: true, play: (*group).deleted},
	{name: rolling3, long: true, clean: true, play: func(g *group, ctx context.Context, leader *framework.Candidate) (*framework.Candidate, error) {
		return g.rolling(ctx, leader, rolling3, 3)
	}},
	{name: rolling9, long: true, clean: true, play: func(g *group, ctx context.Context, leader *framework.Candidate) (*framework.Candidate, error) {
		return g.rolling(ctx, leader, rolling9, 9)
	}},
}

// course leads the lease through scenarios.
func (g *group) course(ctx context.Context, scenarios []scenario) error {
	var leader *framework.Candidate
	for _, s := range scenarios {
		if s.of != nil && !s.of(g.system) {
			continue
		}
		began := framework.Monotonic()
		var err error
		if leader, err = s.play(g, ctx, leader); err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
		work, err := g.work(began)
		if err != nil {
			return err
		}
		for _, both := range framework.WorkOverlaps(work) {
			g.taken.Overlap(s.name, g.system.name, both.Duration())
		}
	}
	return leader.Stop(ctx)
}

func (g *group) first(ctx context.Context, _ *framework.Candidate) (*framework.Candidate, error) {
	var leader *framework.Candidate
	leader, err := g.swift(ctx, func() (*framework.Candidate, error) { return g.start(ctx, same, 0) })
	if err != nil {
		return nil, err
	}
	g.take(first, leader.LastSaid(framework.StartedLeading)-leader.LastSaid(candidateStarted))
	if err := g.adopt(ctx); err != nil {
		return nil, err
	}
	return leader, g.rest(ctx)
}

// adopt adopts the lease, which must have a leader, if the system calls for that.
func (g *group) adopt(ctx context.Context) error {
	if g.system.name != adopted {
		return nil
	}
	args := []string{"adopt", g.namespace + "/l", "--selector=" + framework.PodSelector, "--strategy=OldestEmulationVersion", "--yes"}
	if code, said := g.cluster.Nodes[0].Leasectl(ctx, args...); code != 0 {
		return errors.New(said)
	}
	return nil
}

// planned has a better candidate join the leader, and take over.
func (g *group) planned(ctx context.Context, leader *framework.Candidate) (*framework.Candidate, error) {
	better, err := g.swift(ctx, func() (*framework.Candidate, error) { return g.start(ctx, older, 0) })
	if err != nil {
		return nil, err
	}
	g.take(plannedTotal, better.LastSaid(framework.StartedLeading)-better.LastSaid(candidateStarted))
	g.takeGap(planned, framework.Gap(leader, better))
	return better, leader.Stop(ctx)
}

// exit tells the leader to end.
func (g *group) exit(ctx context.Context, leader *framework.Candidate, scenario string) (*framework.Candidate, error) {
	next, err := g.standby(ctx, 0)
	if err != nil {
		return nil, err
	}
	if _, err := g.swift(ctx, func() (*framework.Candidate, error) { return next, leader.Terminate(ctx) }); err != nil {
		return nil, err
	}
	g.takeGap(scenario, framework.Gap(leader, next))
	return next, nil
}

// crash kills the leader. Before, if not nil, comes right before that.
func (g *group) crash(ctx context.Context, leader *framework.Candidate, scenario string, before func(context.Context) error) (*framework.Candidate, error) {
	next, err := g.standby(ctx, 0)
	if err != nil {
		return nil, err
	}
	if before != nil {
		if err := before(ctx); err != nil {
			return nil, err
		}
	}
	killed := framework.Monotonic()
	if err := leader.Kill(ctx); err != nil {
		return nil, err
	}
	if err := leads(ctx, next); err != nil {
		return nil, err
	}
	g.take(scenario, next.LastSaid(framework.StartedLeading)-killed)
	return next, nil
}

var ghosts = []string{"ghost-1", "ghost-2"}

// ghosts registers better candidates whose processes have died since.
func (g *group) ghosts(ctx context.Context) error {
	now := metav1.NowMicro()
	for _, name := range ghosts {
		ghost := &coordinationv1beta1.LeaseCandidate{
			Name: name,
			Spec: coordinationv1beta1.LeaseCandidateSpec{
				LeaseName: "l", BinaryVersion: older + ".0", EmulationVersion: older + ".0", Strategy: v1alpha1.OldestEmulationVersion, RenewTime: &now, PingTime: &now,
			},
		}
		if _, err := g.cluster.Clientset().CoordinationV1beta1().LeaseCandidates(g.namespace).Create(ctx, ghost, metav1.CreateOptions{}); err != nil {
			return fmt.Errorf("registering a dead candidate: %w", err)
		}
	}
	return nil
}

// bury deletes what ghosts has registered, unless somebody has.
func (g *group) bury(ctx context.Context) error {
	for _, name := range ghosts {
		if err := g.cluster.Clientset().CoordinationV1beta1().LeaseCandidates(g.namespace).Delete(ctx, name, metav1.DeleteOptions{}); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("deleting the registration of a dead candidate: %w", err)
		}
	}
	return nil
}

// crashClock has somebody lead whose clock is ahead, and kills it. With a clock that is behind, the in-tree coordinator names nobody.
func (g *group) crashClock(ctx context.Context, leader *framework.Candidate) (*framework.Candidate, error) {
	next, err := g.standby(ctx, time.Minute)
	if err != nil {
		return nil, err
	}
	if err := leader.Terminate(ctx); err != nil {
		return nil, err
	}
	if err := leads(ctx, next); err != nil {
		return nil, err
	}
	return g.crash(ctx, next, crashClock, nil)
}

// deletedTime is long enough for any elector to find out that its Lease is gone, or another's.
const deletedTime = 20 * time.Second

// deleted deletes the Lease.
func (g *group) deleted(ctx context.Context, leader *framework.Candidate) (*framework.Candidate, error) {
	standby, err := g.standby(ctx, 0)
	if err != nil {
		return nil, err
	}
	if err := g.cluster.Clientset().CoordinationV1().Leases(g.namespace).Delete(ctx, "l", metav1.DeleteOptions{}); err != nil {
		return nil, fmt.Errorf("deleting the lease: %w", err)
	}
	if err := framework.Pause(ctx, deletedTime); err != nil {
		return nil, err
	}
	if leader, err = g.only(ctx, leader, standby); err != nil {
		return nil, err
	}
	// An adoption by annotation has gone with the Lease.
	return leader, g.adopt(ctx)
}

// rolling replaces replicas one by one, the oldest first, as a restart of one node after another does.
func (g *group) rolling(ctx context.Context, leader *framework.Candidate, scenario string, replicas int) (*framework.Candidate, error) {
	old := []*framework.Candidate{leader}
	for range replicas - 1 {
		c, err := g.standby(ctx, 0)
		if err != nil {
			return nil, err
		}
		old = append(old, c)
	}
	began := framework.Monotonic()
	var renewed []*framework.Candidate
	for _, c := range old {
		next, err := g.standby(ctx, 0)
		if err != nil {
			return nil, err
		}
		renewed = append(renewed, next)
		if err := g.retire(ctx, c); err != nil {
			return nil, err
		}
	}
	if err := waitFor(ctx, "a new replica to lead", func() bool { return leading(renewed) != nil }); err != nil {
		return nil, err
	}
	ended := framework.Monotonic()
	work, err := g.work(began)
	if err != nil {
		return nil, err
	}
	g.take(scenario, g.leaderless(work, began, ended))
	return g.only(ctx, renewed...)
}

// retire stops one of several replicas. With the library, the next one leads within milliseconds, so nothing else is loud until then.
func (g *group) retire(ctx context.Context, c *framework.Candidate) error {
	if !g.library {
		return c.Stop(ctx)
	}
	return g.alone(func() error {
		if err := c.Stop(ctx); err != nil {
			return err
		}
		return waitFor(ctx, "somebody to lead "+g.name, func() bool { return leading(g.all) != nil })
	})
}

// leading returns who leads by its own word; nil if nobody does.
func leading(candidates []*framework.Candidate) *framework.Candidate {
	for _, c := range candidates {
		if c.Running() && c.LastSaid(framework.StartedLeading) > c.LastSaid(framework.StoppedLeading) {
			return c
		}
	}
	return nil
}

// only waits until one of the candidates leads, and stops the others.
func (g *group) only(ctx context.Context, candidates ...*framework.Candidate) (*framework.Candidate, error) {
	waiting, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var leader *framework.Candidate
	if err := waitFor(waiting, "somebody to lead "+g.name, func() bool { leader = leading(candidates); return leader != nil }); err != nil {
		return nil, err
	}
	for _, c := range candidates {
		if c != leader {
			if err := c.Stop(ctx); err != nil {
				return nil, err
			}
		}
	}
	return leader, nil
}
