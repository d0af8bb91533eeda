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

// Package upgrade is the script of a skewed upgrade: three nodes with a kube-apiserver, a kube-controller-manager,
// a kube-scheduler and a coordinator each are upgraded one by one, and rolled back one by one, in the order that
// Kubernetes' version skew policy asks for. It says what happened and judges it; the end-to-end test asserts that
// judgement, and the demo shows it. It is the operator, and knows nothing of how leaders are chosen.
package upgrade

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// Nodes is how many nodes the script is for.
const Nodes = 3

// settleTimeout bounds the wait for leaders after a step, beyond the claim of a leader that is gone.
const settleTimeout = 90 * time.Second

// RunbookRetryPeriod is --leader-elect-retry-period in docs/tasks/upgrade-runbook.md.
const RunbookRetryPeriod = 500 * time.Millisecond

// Election is how the instances of a component elect their leader.
type Election string

// The ways.
const (
	// Coordinated is by the coordinator.
	Coordinated Election = "coordinated"
	// Plain is first come, first served, as components do today.
	Plain Election = "plain"
)

// Options say what goes through the upgrade.
type Options struct {
	// Elections that go through it side by side, each with components of its own. All get the time to settle between
	// steps. Default: Coordinated.
	Elections []Election
	// RenewDeadline of the components: how long a leader does without its kube-apiserver, whose restart takes longer
	// the busier the machine is. Leases last 5 s longer. Default: 10 s, as the components have it.
	RenewDeadline time.Duration
	// Runbook gives all components the retry period of docs/tasks/upgrade-runbook.md.
	Runbook bool
	// StaticPods runs the components in static Pods, which take as long to replace as under a kubelet.
	StaticPods bool
	// LoadBalancer sends a node's components to another kube-apiserver while their own restarts, so that it does not matter how long
	// that takes. It lasts as long as the context of New.
	LoadBalancer bool
	// CoordinatorArgs are further flags of the coordinators.
	CoordinatorArgs []string
	// EarlyStart starts the components while the coordinators still wait for the in-tree one to give way, which may then choose the
	// first leaders. New returns about ten seconds sooner, and still only when a coordinator is active.
	EarlyStart bool
	// OnStep, if set, is called when a step begins and again, with Done set, when everything has settled.
	OnStep func(Step)
}

// ClusterOptions describe the cluster that New needs, at the release before that of framework.FindBinaries. Previous are binaries
// of that release; if nil, those of the newer one emulate it.
func ClusterOptions(ctx context.Context, previous *framework.Binaries) (framework.Options, error) {
	opts := framework.Options{Nodes: Nodes, CoordinatedLeaderElection: true, Binaries: previous}
	current, err := framework.FindBinaries(ctx)
	switch {
	case err != nil:
		return opts, err
	case current.Minor() < 34:
		return opts, fmt.Errorf("the upgrade needs Kubernetes v1.34 or later, so that both releases have v1beta1 LeaseCandidates, not %s", current.KubernetesVersion)
	case previous == nil:
		opts.EmulationVersion = current.Previous()
	}
	return opts, nil
}

// Component is one program on all nodes: its instances compete for one lease.
type Component struct {
	Kind     framework.ProcessKind
	Election Election
	// Lease is "namespace/name".
	Lease string
	// Instances are in the order of the nodes.
	Instances []*framework.Component
}

// String names the component for people.
func (c *Component) String() string {
	if c.Election == Plain {
		return string(c.Kind) + " (plain leader election)"
	}
	return string(c.Kind)
}

// Step is one thing that the operator does.
type Step struct {
	// Number counts from 1 to Steps.
	Number int
	// Node it is done to.
	Node string
	// Programs are restarted, at version To instead of From.
	Programs []framework.ProcessKind
	From, To string
	// Done is set when it is done and everything has settled, After that long.
	Done  bool
	After time.Duration
}

// Steps is how many steps upgrade and rollback have together: two for each node, there and back.
const Steps = 2 * 2 * Nodes

// Script is an upgrade under way.
type Script struct {
	Cluster *framework.Cluster
	// Coordinators are in the order of the nodes; there are none unless an election is coordinated.
	Coordinators []*framework.Coordinator
	Components   []*Component
	Recorder     *framework.Recorder
	// Older and Newer are the two versions, as "major.minor".
	Older, Newer string

	opts Options
	// previous and current are the binaries of the two versions. They are the same if the older one is emulated.
	previous, current *framework.Binaries
	// balancers are by node, with Options.LoadBalancer.
	balancers map[*framework.Node]*framework.Proxy

	done int
	// away is the node that is drained, "" for none.
	away string

	mu sync.Mutex
	// replaced has the runs of processes that the operator ended, and drained those that it had yield before.
	replaced, drained map[processRun]bool
}

type processRun struct {
	name string
	run  int
}

// New starts the coordinators and components on a cluster made with ClusterOptions and returns when each component
// has a leader: kube-controller-manager on the first node, kube-scheduler on the second.
func New(ctx context.Context, cluster *framework.Cluster, opts Options) (*Script, error) {
	if len(opts.Elections) == 0 {
		opts.Elections = []Election{Coordinated}
	}
	if opts.RenewDeadline == 0 {
		opts.RenewDeadline = 10 * time.Second
	}
	s := &Script{Cluster: cluster, opts: opts, previous: cluster.Nodes[0].Binaries(), replaced: map[processRun]bool{}, drained: map[processRun]bool{}}
	var err error
	if s.current, err = framework.FindBinaries(ctx); err != nil {
		return nil, err
	}
	s.Older, s.Newer = s.current.Previous(), s.current.Version()
	if s.Recorder, err = cluster.Record(ctx, framework.RecorderOptions{Namespaces: []string{metav1.NamespaceSystem}}); err != nil {
		return nil, err
	}
	for _, election := range opts.Elections {
		for _, kind := range programs {
			s.Components = append(s.Components, &Component{
				Kind: kind, Election: election, Lease: metav1.NamespaceSystem + "/" + leaseName(kind, election),
				Instances: make([]*framework.Component, Nodes),
			})
		}
	}
	if opts.LoadBalancer {
		if err := s.startBalancers(ctx); err != nil {
			return nil, err
		}
	}
	if err := each(opts.Elections, func(election Election) error { return s.startElection(ctx, election) }); err != nil {
		return nil, err
	}
	if err := s.awaitActiveCoordinator(ctx); err != nil {
		return nil, err
	}
	return s, s.settle(ctx)
}

// startElection starts the components of one election, after the coordinators if it needs them.
func (s *Script) startElection(ctx context.Context, election Election) error {
	if election == Coordinated {
		if err := s.startCoordinators(ctx); err != nil {
			return err
		}
	}
	// One node after another, since the older candidate leads where versions are equal. Crosswise, so that no
	// node has all the leaders.
	for i := range Nodes {
		if err := s.startComponents(ctx, election, i); err != nil {
			return err
		}
		// Creation times have no fractions of a second, and those of one second count as equally old.
		if err := untilNextSecond(ctx); err != nil {
			return err
		}
	}
	return nil
}

var programs = []framework.ProcessKind{framework.ControllerManagerKind, framework.SchedulerKind}

// leaseName is what the component competes for. A coordinated one knows only its own name.
func leaseName(kind framework.ProcessKind, election Election) string {
	if election == Plain {
		return "plain-" + string(kind)
	}
	return string(kind)
}

func (s *Script) startBalancers(ctx context.Context) error {
	s.balancers = map[*framework.Node]*framework.Proxy{}
	for _, node := range s.Cluster.Nodes {
		balancer, err := framework.StartProxy(node, nil)
		if err != nil {
			return err
		}
		context.AfterFunc(ctx, balancer.Close)
		s.balancers[node] = balancer
	}
	return nil
}

// WayOf returns the way of the i-th node's components to a kube-apiserver.
func (s *Script) WayOf(i int) *framework.Node {
	if balancer := s.balancers[s.Cluster.Nodes[i]]; balancer != nil {
		return balancer.Node()
	}
	return s.Cluster.Nodes[i]
}

// startCoordinators starts one beside each kube-apiserver, as static Pods would. Without EarlyStart it waits until one of them is
// active: until then the in-tree coordinator is, and leaders would be of its choosing.
func (s *Script) startCoordinators(ctx context.Context) error {
	if err := s.Cluster.ApplyKustomization(ctx, "config/rbac"); err != nil {
		return err
	}
	for _, node := range s.Cluster.Nodes {
		c, err := node.StartCoordinator(ctx, framework.CoordinatorOptions{
			Name: node.Name + "/coordinator",
			Args: append([]string{"--in-tree=replace"}, s.opts.CoordinatorArgs...), Restart: true,
		})
		if err != nil {
			return err
		}
		s.Coordinators = append(s.Coordinators, c)
	}
	if s.opts.EarlyStart {
		return nil
	}
	return s.awaitActiveCoordinator(ctx)
}

// awaitActiveCoordinator waits until one of the coordinators is active, if there are any.
func (s *Script) awaitActiveCoordinator(ctx context.Context) error {
	if len(s.Coordinators) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeoutCause(ctx, settleTimeout, errors.New("not within "+settleTimeout.String()))
	defer cancel()
	_, err := framework.WaitActive(ctx, s.Coordinators...)
	return err
}

// ActiveCoordinator returns the coordinator that is active, or nil.
func (s *Script) ActiveCoordinator(ctx context.Context) *framework.Coordinator {
	return framework.Active(ctx, s.Coordinators...)
}

// startComponents starts the i-th instance of the components and waits until those that are candidates have
// registered.
func (s *Script) startComponents(ctx context.Context, election Election, i int) error {
	return each(s.electing(election), func(c *Component) error {
		place := i
		if c.Kind == framework.SchedulerKind && i < 2 {
			place = 1 - i
		}
		node := s.Cluster.Nodes[place]
		start := node.StartControllerManager
		if c.Kind == framework.SchedulerKind {
			start = node.StartScheduler
		}
		opts := framework.ComponentOptions{
			EmulationVersion: s.emulation(s.Older), Plain: c.Election == Plain, StaticPod: s.opts.StaticPods, Via: s.balancers[node],
			LeaseDuration: s.opts.RenewDeadline + 5*time.Second, RenewDeadline: s.opts.RenewDeadline,
		}
		if s.opts.Runbook {
			opts.RetryPeriod = RunbookRetryPeriod
		}
		if opts.Plain {
			opts.LeaseName = leaseName(c.Kind, c.Election)
		}
		instance, err := start(ctx, opts)
		if err != nil {
			return err
		}
		c.Instances[place] = instance
		return s.Recorder.WaitFor(ctx, instance.Name()+" has registered", func(t framework.Timeline) bool {
			return c.registered(t, instance.Process)
		})
	})
}

// registered reports whether the present run of an instance has become a candidate. One that elects plainly is
// one from the start.
func (c *Component) registered(t framework.Timeline, instance *framework.Process) bool {
	return c.Election == Plain || t.Registered(instance.Info()) != ""
}

func untilNextSecond(ctx context.Context) error {
	now := time.Now()
	timer := time.NewTimer(now.Truncate(time.Second).Add(time.Second).Sub(now))
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-timer.C:
		return nil
	}
}

// electing returns the components that elect in that way.
func (s *Script) electing(election Election) []*Component {
	return slices.DeleteFunc(slices.Clone(s.Components), func(c *Component) bool { return c.Election != election })
}

// each calls do for all of them at once.
func each[T any](all []T, do func(T) error) error {
	errs := make([]error, len(all))
	var group sync.WaitGroup
	for i, one := range all {
		group.Go(func() { errs[i] = do(one) })
	}
	group.Wait()
	return errors.Join(errs...)
}

// Around upgrades a node, given by its index: its kube-apiserver, then its components, so that none is ever newer than the
// kube-apiserver beside it. It also does what belongs before and after that.
type Around func(ctx context.Context, i int, apiServer, components func(context.Context) error) error

// Upgrade upgrades the nodes in their own order, which favours no election. Around may be nil.
func (s *Script) Upgrade(ctx context.Context, around Around) error {
	if around == nil {
		around = func(ctx context.Context, _ int, apiServer, components func(context.Context) error) error {
			if err := apiServer(ctx); err != nil {
				return err
			}
			return components(ctx)
		}
	}
	for i := range Nodes {
		step := func(do func(context.Context, int, string) error, programs ...framework.ProcessKind) func(context.Context) error {
			return func(ctx context.Context) error { return s.step(ctx, i, s.Older, s.Newer, do, programs...) }
		}
		if err := around(ctx, i, step(s.restartAPIServer, framework.APIServerKind), step(s.restartComponents, programs...)); err != nil {
			return err
		}
		s.away = ""
	}
	return nil
}

// Draining says that the operator is about to have others lead what is led from a node, by the decision of a coordinator.
func (s *Script) Draining(i int) {
	t := s.Recorder.Timeline()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.away = s.Cluster.Nodes[i].Name
	for _, c := range s.electing(Coordinated) {
		if leader, ok := t.Leader(c.Lease); ok && leader.Process.Name == c.Instances[i].Name() {
			s.drained[processRun{leader.Process.Name, leader.Process.Run}] = true
		}
	}
}

// Rollback goes back in the order of docs/tasks/upgrade-runbook.md: first the components of all nodes, and then the kube-apiservers. It
// begins with the node that was upgraded last.
func (s *Script) Rollback(ctx context.Context) error {
	for i := Nodes - 1; i >= 0; i-- {
		if err := s.step(ctx, i, s.Newer, s.Older, s.restartComponents, programs...); err != nil {
			return err
		}
	}
	for i := Nodes - 1; i >= 0; i-- {
		if err := s.step(ctx, i, s.Newer, s.Older, s.restartAPIServer, framework.APIServerKind); err != nil {
			return err
		}
	}
	return nil
}

// step does one step and waits until everything has settled.
func (s *Script) step(ctx context.Context, i int, from, to string, do func(context.Context, int, string) error, programs ...framework.ProcessKind) error {
	s.done++
	begun := time.Now()
	step := Step{Number: s.done, Node: s.Cluster.Nodes[i].Name, Programs: programs, From: from, To: to}
	s.Recorder.Mark("step %d: %s of %s from %s to %s", step.Number, step.Programs, step.Node, step.From, step.To)
	s.tell(step)
	if to == s.Newer {
		s.Cluster.Nodes[i].Install(s.current)
	} else {
		s.Cluster.Nodes[i].Install(s.previous)
	}
	if err := do(ctx, i, s.emulation(to)); err != nil {
		return fmt.Errorf("step %d, on %s: %w", step.Number, step.Node, err)
	}
	if err := s.settle(ctx); err != nil {
		return fmt.Errorf("step %d, on %s: %w", step.Number, step.Node, err)
	}
	step.Done, step.After = true, time.Since(begun)
	s.tell(step)
	return nil
}

// emulation is the value of --emulated-version for a version: none for what the binaries are.
func (s *Script) emulation(version string) string {
	if version == s.Newer || s.previous != s.current {
		return ""
	}
	return version
}

func (s *Script) tell(step Step) {
	if s.opts.OnStep != nil {
		s.opts.OnStep(step)
	}
}

func (s *Script) restartAPIServer(ctx context.Context, i int, emulation string) error {
	node := s.Cluster.Nodes[i]
	if balancer := s.balancers[node]; balancer != nil {
		balancer.Redirect(s.Cluster.Nodes[(i+1)%Nodes])
		defer balancer.Redirect(node)
	}
	if err := node.APIServer.Restart(ctx, emulation); err != nil {
		return err
	}
	if len(s.Coordinators) == 0 {
		return nil
	}
	// It exits if it has lost its lock meanwhile, and is started again.
	return framework.WaitFor(ctx, s.Coordinators[i].Name()+" to be ready", func(ctx context.Context) (bool, error) {
		return s.Coordinators[i].Passes(ctx, "/readyz"), nil
	})
}

func (s *Script) restartComponents(ctx context.Context, i int, emulation string) error {
	return each(s.Components, func(c *Component) error {
		instance := c.Instances[i]
		before := instance.Info()
		err := instance.Restart(ctx, emulation)
		s.mu.Lock()
		defer s.mu.Unlock()
		for run := before.Run; run < instance.Info().Run; run++ {
			s.replaced[processRun{before.Name, run}] = true
		}
		return err
	})
}

// settle waits until every component has a leader by that leader's own word, which is after it has
// renewed for the first time, until leaders of coordinated components are the oldest that there are, and until
// they do their work.
func (s *Script) settle(ctx context.Context) error {
	limit := s.opts.RenewDeadline + settleTimeout
	ctx, cancel := context.WithTimeoutCause(ctx, limit, errors.New("not within "+limit.String()))
	defer cancel()
	return each(s.Components, func(c *Component) error {
		if err := s.Recorder.WaitFor(ctx, c.String()+" has settled", func(t framework.Timeline) bool { return c.settled(t, s.away) }); err != nil {
			return err
		}
		return framework.WaitFor(ctx, c.String()+" to work", func(context.Context) (bool, error) {
			return c.works(s.Recorder.Timeline()), nil
		})
	})
}

// works reports whether the leader has started what it leads for. kube-controller-manager exits if it loses its
// kube-apiserver while it starts its controllers, so an operator must give it the time to do so.
func (c *Component) works(t framework.Timeline) bool {
	if c.Kind != framework.ControllerManagerKind {
		return true
	}
	leader, ok := t.Leader(c.Lease)
	if !ok {
		return false
	}
	for _, instance := range c.Instances {
		if instance.Name() != leader.Process.Name {
			continue
		}
		log := instance.LogTail(1000)
		_, log, _ = strings.Cut(log[max(strings.LastIndex(log, "acquired lease"), 0):], "Starting namespace controller")
		return strings.Contains(log, "Caches are synced")
	}
	return false
}

// settled reports whether all instances are candidates and the leader is none of the newer ones. Those of a node that is drained may
// be older than the leader.
func (c *Component) settled(t framework.Timeline, away string) bool {
	leader, ok := t.Leader(c.Lease)
	if !ok {
		return false
	}
	for _, instance := range c.Instances {
		if !instance.Running() || !c.registered(t, instance.Process) {
			return false
		}
		// One digit each: these compare as text.
		if c.Election == Coordinated && instance.Info().Node != away && instance.Info().Emulation < leader.Process.Emulation {
			return false
		}
	}
	return true
}
