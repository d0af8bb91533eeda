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

package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
)

// playUpgrade plays the third act on a cluster with these options.
func (s *stage) playUpgrade(ctx context.Context, older framework.Options, pictureFile string) error {
	s.lines("", "Meanwhile, a second control plane has started for the third act:", "")
	act := func(ctx context.Context) error { return s.upgrade(ctx, pictureFile) }
	return s.play(ctx, "demo-upgrade", older, act, s.writeTimeline)
}

// upgrade is the third act: a control plane is upgraded and rolled back.
func (s *stage) upgrade(ctx context.Context, pictureFile string) error {
	s.sayIn(dim, 0, "starting the coordinators, with the flags of config/static-pod")
	s.sayIn(dim, 0, "starting the components; the in-tree coordinator gives way in 15 s")
	args, err := framework.StaticPodArgs()
	if err != nil {
		return err
	}
	v := &view{teller: newTeller(s.screen)}
	script, err := upgrade.New(ctx, s.cluster, upgrade.Options{
		Elections:       []upgrade.Election{upgrade.Coordinated, upgrade.Plain},
		CoordinatorArgs: args,
		LoadBalancer:    true,
		StaticPods:      true,
		EarlyStart:      true,
		OnStep:          v.step,
	})
	if err != nil {
		return err
	}
	v.script, v.began = script, time.Now()
	s.act(fmt.Sprintf("Act 3: upgrade three nodes from %s to %s, and roll them back", script.Older, script.Newer),
		"These components are behind a load balancer, so a leader must not be newer",
		"than any kube-apiserver. With the gate CoordinatedLeaderElection, the",
		"coordinator lets the oldest version lead. The lines below follow",
		"kube-controller-manager; kube-scheduler goes through the same steps. A kubelet",
		"takes 10 to 17 s to replace a static Pod, and never reports the old one's exit.")
	var around upgrade.Around
	if framework.CanNameHosts() {
		s.lines("So the upgrade first moves leadership off each node, as the runbook does.",
			"Plain election has no command for that.", "")
		around = s.byRunbook(script)
	} else {
		s.undrained = true
		s.lines("This system does not let the demo give each node a host name. So in this act,",
			"no node can be drained, and the coordinator cannot see a leader's exit.", "")
	}
	s.lines(append(v.table(script.Recorder.Timeline()), "")...)

	others := startBystanders(ctx, script)
	defer others.end(nil)
	stop := v.watch(ctx)
	defer stop()
	if err := script.Upgrade(ctx, around); err != nil {
		return err
	}
	if err := script.Rollback(ctx); err != nil {
		return err
	}
	stop()
	s.judgeUpgrade(script.Judge())
	s.judgeBystanders(others)
	if pictureFile == "" {
		return nil
	}
	return os.WriteFile(pictureFile, []byte(picture(script, v.began)), 0o644)
}

// byRunbook upgrades a node in the order of docs/tasks/upgrade-runbook.md.
func (s *stage) byRunbook(script *upgrade.Script) upgrade.Around {
	return func(ctx context.Context, i int, apiServer, components func(context.Context) error) error {
		node := s.cluster.Nodes[i].Name
		drain := func(flags ...string) func(context.Context) error {
			return func(ctx context.Context) error {
				script.Draining(i)
				return s.quietPlugin(ctx, append([]string{"drain", node, "--yes", "-n", "kube-system"}, flags...)...)
			}
		}
		steps := []func(context.Context) error{drain(), apiServer, components}
		if i == upgrade.Nodes-1 {
			// The next leaders are new, so no kube-apiserver may be old any more.
			steps[0], steps[1] = apiServer, drain("--wait-for-apiservers=5m")
		}
		for _, step := range steps {
			if err := step(ctx); err != nil {
				return err
			}
		}
		return s.quietPlugin(ctx, "undrain", node, "--yes")
	}
}

func (s *stage) judgeUpgrade(verdicts []upgrade.Verdict) {
	for _, kind := range []framework.ProcessKind{framework.ControllerManagerKind, framework.SchedulerKind} {
		without, with := verdictOn(verdicts, kind, upgrade.Plain), verdictOn(verdicts, kind, upgrade.Coordinated)
		s.add(
			figure{what: "Upgrade and rollback of " + string(kind)},
			figure{"  leader newer than some kube-apiserver", seconds(without.Skewed()), seconds(with.Skewed())},
			figure{"  without a leader", seconds(without.Leaderless()), seconds(with.Leaderless())},
		)
		if kind == framework.SchedulerKind && with.Leaderless() > without.Leaderless() {
			s.add(figure{what: "  (longer: it releases anyway, and each hand-off awaits one standby's poll)"})
		}
		s.handOffs += len(with.Changes)
		s.skewed += with.Skewed()
		s.wrong(with.Err())
	}
}

func (s *stage) judgeBystanders(b *bystanders) {
	s.wrong(b.stop())
	plain, without := b.skewOf(upgrade.Plain)
	coordinated, with := b.skewOf(upgrade.Coordinated)
	s.add(
		figure{what: "The same for more leases, without drains"},
		figure{"  leases whose leader was too new", plain, coordinated},
		figure{"  for how long, in all", seconds(without), seconds(with)},
	)
	s.skewed += with
}

func verdictOn(verdicts []upgrade.Verdict, kind framework.ProcessKind, election upgrade.Election) upgrade.Verdict {
	return verdicts[slices.IndexFunc(verdicts, func(v upgrade.Verdict) bool {
		return v.Component.Kind == kind && v.Component.Election == election
	})]
}

// at is where a leader is, and its version.
func at(term framework.Term) string {
	return term.Process.Node + " (" + term.Process.Emulation + ")"
}

// view tells what happens to kube-controller-manager with each election, and shows how things stand.
type view struct {
	*teller
	script *upgrade.Script
	began  time.Time
}

// watch keeps telling until the returned function is called.
func (v *view) watch(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var group sync.WaitGroup
	group.Go(func() { every(ctx, tellEvery, func() { v.tell(time.Now().Add(-lateness)) }) })
	return func() {
		cancel()
		group.Wait()
		v.screen.pin(nil)
	}
}

// step tells of a step. Everything that led to its end is told before the next.
func (v *view) step(s upgrade.Step) {
	if s.Done {
		v.tell(time.Now())
		return
	}
	v.screen.sayIn(bold, 0, "%2d/%-3d %s: %s %s -> %s", s.Number, upgrade.Steps, s.Node, s.Programs[0], s.From, s.To)
}

// tell tells what happened up to that moment and was not told yet.
func (v *view) tell(until time.Time) {
	t, verdicts := v.script.Recorder.Timeline(), v.script.Judge()
	var all []news
	for _, election := range []upgrade.Election{upgrade.Plain, upgrade.Coordinated} {
		verdict := verdictOn(verdicts, framework.ControllerManagerKind, election)
		all = slices.Concat(all, preferences(t, verdict.Component.Lease), skews(verdict))
		for _, c := range verdict.Changes {
			all = append(all, change(election, c.Handoff, at))
		}
	}
	v.teller.tell(until, slices.DeleteFunc(all, func(n news) bool { return n.at.Before(v.began) }))
	v.screen.pin(v.table(t))
}

// preferences tells what the coordinator writes into a Lease to make its holder yield.
func preferences(t framework.Timeline, lease string) []news {
	var all []news
	for _, e := range t.Of(lease, framework.LeasePreferred) {
		spec, names := e.LeaseAfter.Spec, places(t)
		for _, text := range []string{
			"spec.strategy is " + string(ptr.Deref(spec.Strategy, "")) + ", and",
			"spec.preferredHolder is set to " + names.Replace(ptr.Deref(spec.PreferredHolder, "")),
		} {
			all = append(all, news{e.Time, e.ResourceVersion + text, yellow, labelled(upgrade.Coordinated, text)})
		}
	}
	return all
}

// skews tells once for each term that its leader has become too new.
func skews(v upgrade.Verdict) []news {
	var all []news
	for _, x := range v.Violations {
		text := fmt.Sprintf("the leader is newer than %s's kube-apiserver", x.APIServer.Node)
		// It follows the news of the term's beginning, which may have the same time.
		all = append(all, news{x.Start.Add(time.Nanosecond), fmt.Sprint("skew ", v.Component.Lease, x.Leader.Start), red, labelled(v.Component.Election, text)})
	}
	return all
}

// table shows what runs where, at which version, and who leads.
func (v *view) table(t framework.Timeline) []string {
	row := func(node, server, plain, coordinated string) string {
		return strings.TrimRight(fmt.Sprintf("  %-4s  %-14s  %-12s  %s", node, server, plain, coordinated), " ")
	}
	lines := []string{v.screen.style(dim, row("node", "kube-apiserver", string(upgrade.Plain), string(upgrade.Coordinated)))}
	for i, node := range v.script.Cluster.Nodes {
		cells := map[upgrade.Election]string{}
		for _, c := range v.script.Components {
			if c.Kind != framework.ControllerManagerKind {
				continue
			}
			cells[c.Election] = version(c.Instances[i].Process)
			if leader, ok := t.Leader(c.Lease); ok && leader.Process.Name == c.Instances[i].Name() {
				cells[c.Election] += " leads"
			}
		}
		lines = append(lines, row(node.Name, version(node.APIServer.Process), cells[upgrade.Plain], cells[upgrade.Coordinated]))
	}
	return lines
}

func version(p *framework.Process) string {
	if !p.Running() {
		return "down"
	}
	return p.Info().Emulation
}
