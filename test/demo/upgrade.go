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
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/lease-coordinator/coordinator/test/framework"
	"github.com/lease-coordinator/coordinator/test/upgrade"
)

// showUpgrade leads a control plane through an upgrade and back, and writes a picture of that to a file if one is named.
func showUpgrade(file string) func(context.Context, *screen) error {
	return func(ctx context.Context, s *screen) error { return upgradeAndBack(ctx, s, file) }
}

func upgradeAndBack(ctx context.Context, s *screen, file string) error {
	var result summary
	s.lines(
		"Three nodes of a real Kubernetes control plane are upgraded one by one, and",
		"rolled back one by one. The coordinator sees to it that at every moment the",
		"leading kube-controller-manager and kube-scheduler are no newer than the",
		"oldest kube-apiserver. Ctrl-C ends it and leaves nothing behind.",
		"")
	opts, err := olderCluster(ctx, s)
	if err != nil {
		return err
	}
	s.sayIn(dim, 0, "building the coordinator")
	binary, err := framework.BuildCoordinator(ctx)
	if err != nil {
		return err
	}
	err = withCluster(ctx, s, opts, func(ctx context.Context, cluster *framework.Cluster) error {
		s.sayIn(dim, 0, "starting a coordinator on each node; the one inside kube-apiserver has given way for certain after 15 s")
		s.sayIn(dim, 0, "then the components, coordinated ones and, for contrast, ones with plain leader election")
		s.say("all with the upgrade runbook's --leader-elect-retry-period=%s, and from 1.36 on with its gate ControllerManagerReleaseLeaderElectionLockOnExit", upgrade.RunbookRetryPeriod)
		v := &view{teller: newTeller(s)}
		if err := cluster.ApplyKustomization(ctx, "config/crd"); err != nil {
			return err
		}
		script, err := upgrade.New(ctx, cluster, upgrade.Options{
			Elections:         []upgrade.Election{upgrade.Coordinated, upgrade.Plain},
			CoordinatorBinary: binary,
			Runbook:           true,
			OnStep:            v.step,
		})
		if err != nil {
			return err
		}
		stop := v.watch(ctx, script)
		defer stop()
		v.chapter("All at " + script.Older)
		began := time.Now()
		if err := script.Upgrade(ctx, script.Drained); err != nil {
			return err
		}
		v.chapter("Upgraded to " + script.Newer)
		if err := script.Rollback(ctx); err != nil {
			return err
		}
		v.chapter("Rolled back to " + script.Older)
		stop()
		if err := writeTimeline(ctx, s, cluster); err != nil {
			return err
		}
		result = conclude(s, script)
		if file != "" {
			if err := os.WriteFile(file, []byte(picture(script, began)), 0o644); err != nil {
				return err
			}
		}
		return result.err
	})
	if result.steps > 0 {
		s.lines("", result.String())
	}
	return err
}

// olderCluster describes the cluster before the upgrade, with real binaries of that release unless they would have to be compiled.
func olderCluster(ctx context.Context, s *screen) (framework.Options, error) {
	current, err := framework.FindBinaries(ctx)
	if err != nil {
		return framework.Options{}, err
	}
	previous, err := framework.FetchBinariesOf(ctx, current.Previous(), s.writer())
	switch {
	case errors.Is(err, fs.ErrNotExist):
		s.say("upgrading from %s, emulated, to %s", current.Previous(), current.KubernetesVersion)
	case err != nil:
		return framework.Options{}, err
	default:
		s.say("upgrading from %s to %s, with real binaries of both", previous.KubernetesVersion, current.KubernetesVersion)
	}
	return upgrade.ClusterOptions(ctx, previous)
}

// summary is how it ended.
type summary struct {
	steps, handOffs int
	// skewed is how long coordinated leaders were newer than any kube-apiserver.
	skewed time.Duration
	err    error
}

func (r summary) String() string {
	return fmt.Sprintf("demo: %d steps, %d hand-offs, version skew: %.1f s", r.steps, r.handOffs, r.skewed.Seconds())
}

// conclude tells what happened on the whole, and what was wrong.
func conclude(s *screen, script *upgrade.Script) summary {
	result := summary{steps: upgrade.Steps}
	s.lines(fmt.Sprintf("%-23s %-22s %10s  %s", "hand-off of", "from -> to", "leaderless", "because"))
	for _, v := range script.Judge() {
		if v.Component.Election != upgrade.Coordinated {
			continue
		}
		result.handOffs += len(v.Changes)
		result.skewed += v.Skewed()
		for _, c := range v.Changes {
			s.lines(fmt.Sprintf("%-23s %s -> %s %8.1f s  %s", v.Component, at(c.From), at(c.To), c.Leaderless.Seconds(), cmp.Or(c.Because, "of nothing")))
		}
		if err := v.Err(); err != nil {
			result.err = errFaults
			for line := range strings.Lines(err.Error()) {
				for _, line := range wrap("WRONG: "+strings.TrimSpace(line), s.width(), 2) {
					s.lines(s.style(red, line))
				}
			}
		}
	}
	s.lines("", "Both elections, on the same nodes, through the same steps, with the same flags:")
	s.lines(comparison(script.Judge())...)
	return result
}

// comparison is a table of what each election has cost each component, by the same rules.
func comparison(verdicts []upgrade.Verdict) []string {
	const row = "%-23s %-11s %14s %14s %11s"
	seconds := func(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }
	lines := []string{
		strings.TrimRight(fmt.Sprintf(row, "", "", "newer than any", "newer than its", ""), " "),
		fmt.Sprintf(row, "leader of", "election", "kube-apiserver", "own one", "leaderless"),
	}
	for _, v := range verdicts {
		lines = append(lines, fmt.Sprintf(row, v.Component.Kind, v.Component.Election, seconds(v.Skewed()), seconds(v.LocallySkewed()), seconds(v.Leaderless())))
	}
	return lines
}

// at is where a leader is, and its version.
func at(term framework.Term) string {
	return term.Process.Node + " (" + term.Process.Emulation + ")"
}

// view tells what the processes and the coordinators do, and shows how things stand.
type view struct {
	*teller

	mu     sync.Mutex
	script *upgrade.Script
	now    upgrade.Step
	active string
	// why is the sentence of the last appointment, by lease.
	why map[string]string
}

// watch keeps telling until the returned function is called.
func (v *view) watch(ctx context.Context, script *upgrade.Script) (stop func()) {
	v.mu.Lock()
	v.script, v.why = script, map[string]string{}
	v.mu.Unlock()
	ctx, cancel := context.WithCancel(ctx)
	var group sync.WaitGroup
	group.Go(func() { every(ctx, tellEvery, func() { v.tell(time.Now().Add(-lateness)) }) })
	askActive := func() {
		name := ""
		if c := script.ActiveCoordinator(ctx); c != nil {
			name = c.Name()
		}
		v.mu.Lock()
		defer v.mu.Unlock()
		v.active = name
	}
	askActive()
	group.Go(func() { every(ctx, time.Second, askActive) })
	return func() {
		cancel()
		group.Wait()
		v.screen.pin(nil)
	}
}

// step tells of a step. Everything that led to its end is told before.
func (v *view) step(s upgrade.Step) {
	if s.Done {
		v.tell(time.Now())
		v.screen.sayIn(dim, 0, "%-6s settled after %.1f s", "", s.After.Seconds())
		return
	}
	v.mu.Lock()
	v.now = s
	v.mu.Unlock()
	v.screen.sayIn(bold, 0, "%2d/%-3d %s", s.Number, upgrade.Steps, describe(s))
}

func describe(s upgrade.Step) string {
	var programs []string
	for _, p := range s.Programs {
		programs = append(programs, string(p))
	}
	return fmt.Sprintf("%s: %s %s -> %s", s.Node, strings.Join(programs, " and "), s.From, s.To)
}

// chapter marks a state of rest.
func (v *view) chapter(title string) {
	v.tell(time.Now())
	v.mu.Lock()
	defer v.mu.Unlock()
	lines := append([]string{"", v.screen.style(bold, title)}, v.table(v.script.Recorder.Timeline())...)
	v.screen.lines(append(lines, "")...)
}

// tell tells what happened up to that moment and was not told yet.
func (v *view) tell(until time.Time) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.script == nil {
		return
	}
	t := v.script.Recorder.Timeline()
	all := v.decisions(t)
	for _, c := range v.script.Components {
		if c.Election == upgrade.Coordinated {
			all = append(all, terms(t, c.Lease, at)...)
		}
	}
	v.teller.tell(until, all)
	v.screen.pin(v.block(t))
}

// decisions tells, in the coordinator's own words, what it decided.
func (v *view) decisions(t framework.Timeline) []news {
	var all []news
	names := places(t)
	for _, d := range decisions(v.script.Coordinators) {
		d.Sentence = names.Replace(d.Sentence)
		if d.Action == "Appoint" {
			v.why[d.Lease] = d.Sentence
		}
		all = append(all, d.news())
	}
	return all
}

// block shows how things stand.
func (v *view) block(t framework.Timeline) []string {
	lines := v.table(t)
	for _, c := range v.script.Components {
		if why := v.why[c.Lease]; why != "" && c.Election == upgrade.Coordinated {
			lines = append(lines, v.screen.style(dim, string(c.Kind)+": "+why))
		}
	}
	return append(lines, v.screen.style(bold, fmt.Sprintf("step %d of %d, %s", v.now.Number, upgrade.Steps, v.skew())))
}

// skew tells how the policy fares.
func (v *view) skew() string {
	skewed := map[upgrade.Election]time.Duration{}
	for _, verdict := range v.script.Judge() {
		skewed[verdict.Component.Election] += verdict.Skewed()
	}
	return fmt.Sprintf("version skew: %.0f s (plain leader election: %.0f s)", skewed[upgrade.Coordinated].Seconds(), skewed[upgrade.Plain].Seconds())
}

// table shows what runs where, at which version, and who leads.
func (v *view) table(t framework.Timeline) []string {
	row := func(node, server, manager, scheduler, coordinator string) string {
		return strings.TrimRight(fmt.Sprintf("  %-4s  %-14s  %-23s  %-14s  %s", node, server, manager, scheduler, coordinator), " ")
	}
	lines := []string{v.screen.style(dim, row("node", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "coordinator"))}
	for i, node := range v.script.Cluster.Nodes {
		cells := map[framework.ProcessKind]string{}
		for _, c := range v.script.Components {
			if c.Election != upgrade.Coordinated {
				continue
			}
			cell := version(c.Instances[i].Process)
			if leader, ok := t.Leader(c.Lease); ok && leader.Process.Name == c.Instances[i].Name() {
				cell += " leads"
			}
			cells[c.Kind] = cell
		}
		coordinator := "standby"
		if v.script.Coordinators[i].Name() == v.active {
			coordinator = "active"
		}
		lines = append(lines, row(node.Name, version(node.APIServer.Process), cells[framework.ControllerManagerKind], cells[framework.SchedulerKind], coordinator))
	}
	return lines
}

func version(p *framework.Process) string {
	if !p.Running() {
		return "down"
	}
	return p.Info().Emulation
}

func writeTimeline(ctx context.Context, s *screen, cluster *framework.Cluster) error {
	const file = "bin/timeline.html"
	code, page := cluster.Nodes[0].Leasectl(ctx, "history", "-A", "-o", "html")
	if code != 0 {
		return errors.New(page)
	}
	s.say("leasectl history -A -o html >%s", file)
	return errors.Join(os.MkdirAll("bin", 0o755), os.WriteFile(file, []byte(page), 0o644))
}
