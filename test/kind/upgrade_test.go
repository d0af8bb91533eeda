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

package kind

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/lease-coordinator/coordinator/test/e2e/compatibility"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
	"github.com/lease-coordinator/coordinator/test/kind/cluster"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
	"github.com/lease-coordinator/coordinator/test/kind/record"
)

const (
	// These are the versions in docs/tasks/upgrade-runbook.md.
	oldVersion, newVersion = "v1.36.3", "v1.37.4"

	// settleLimit is for all programs to be back, and to have their leaders, after something was done to a node.
	settleLimit = 3 * time.Minute
	// These are the components' defaults.
	componentLeaseDuration, renewDeadline = 15 * time.Second, 10 * time.Second

	// repository is where the nodes have this repository's config/, for commands that run from its root.
	repository = "/root/lease-coordinator"
	manifests  = "/etc/kubernetes/manifests/"

	coordinatorLock = "kube-system/leader-election-controller"
)

// system is a way to elect the leaders of the control plane.
type system struct {
	name     string
	election upgrade.Election
	// ours is set if this coordinator takes part, and drains if the operator moves leadership off each node first.
	ours, drains bool
}

// These have the timing flags of the others, and no feature gate for coordination.
const adopted, adoptedUndrained = "adopted", "adopted-undrained"

func (s system) adopted() bool { return s.name == adopted || s.name == adoptedUndrained }

// gated reports whether the components have the feature gate CoordinatedLeaderElection.
func (s system) gated() bool { return s.election == upgrade.Coordinated && !s.adopted() }

// systems are chosen by SYSTEMS, a list with commas between. The default is ours.
func systems(t *testing.T) []system {
	all := []system{
		{"ours", upgrade.Coordinated, true, true},
		{adopted, upgrade.Coordinated, true, true},
		{adoptedUndrained, upgrade.Coordinated, true, false},
		{"undrained", upgrade.Coordinated, true, false},
		{"in-tree", upgrade.Coordinated, false, false},
		{"plain", upgrade.Plain, false, false},
	}
	chosen := os.Getenv("SYSTEMS")
	if chosen == "" {
		chosen = all[0].name
	}
	var found []system
	for name := range strings.SplitSeq(chosen, ",") {
		i := slices.IndexFunc(all, func(s system) bool { return s.name == name })
		if i < 0 {
			t.Fatalf("SYSTEMS=%s: there is no %q; give some of ours, adopted, adopted-undrained, undrained, in-tree and plain, with commas between", chosen, name)
		}
		found = append(found, all[i])
	}
	return found
}

// Three control planes are upgraded with the commands of docs/tasks/upgrade-runbook.md, and rolled back. At no time does a
// kube-controller-manager or kube-scheduler lead that is newer than a kube-apiserver in service. SYSTEMS, TOPOLOGY and ORDER choose
// what is run; -run TestUpgrade//none leaves out all that follows the upgrade.
func TestUpgrade(t *testing.T) {
	var up, down []record.Result
	for _, s := range systems(t) {
		t.Run(s.name, func(t *testing.T) {
			h := startHosts(t, s)
			up = append(up, h.upgrade(t))
			t.Run("and back", func(t *testing.T) { down = append(down, h.rollBack(t)) })
			if s.ours && !s.drains {
				return
			}
			t.Run("leaders move from a node that is paused", h.pauseNode)
			t.Run("a node is restarted", h.restartNode)
			if h.topology == ownNode {
				t.Run("leaders move from a node that has lost its etcd", h.loseEtcd)
				t.Run("leaders stay while the load balancer is away", h.loseLoadBalancer)
			}
		})
	}
	t.Logf("from %s to %s:\n\n%s\n%s", oldVersion, newVersion, record.Summary(up...), record.Steps(up...))
	if len(down) > 0 {
		t.Logf("and back:\n\n%s\n%s", record.Summary(down...), record.Steps(down...))
	}
}

// hosts are the control planes of one cluster.
type hosts struct {
	*cluster.Cluster
	system
	topology   topology
	order      order
	flagSource flagSource
	recorder   *record.Recorder
	components []*upgrade.Component
	// coordinators is set once there is one on every node.
	coordinators bool
	// runbook, gates and tools are the pages that the operator follows.
	runbook, gates, tools *manual
	// shutdownDelay is that of the kube-apiservers; 0 if they have none.
	shutdownDelay time.Duration
	// drained has when each node was drained in this upgrade. A rollback may drain a node twice.
	drained map[string][]time.Time
}

func newHosts(t *testing.T, s system) *hosts {
	t.Helper()
	return &hosts{
		system: s, flagSource: flagsAdded, drained: map[string][]time.Time{},
		runbook: openManual(t, "docs/tasks/upgrade-runbook.md"), gates: openManual(t, "docs/tasks/feature-gates.md"),
		tools: openManual(t, "docs/tasks/upgrade-tools.md"),
	}
}

func startHosts(t *testing.T, s system) *hosts {
	t.Helper()
	h := newHosts(t, s)
	h.topology, h.order = choice(t, "TOPOLOGY", balanced, ownNode), choice(t, "ORDER", leaderFirst, leaderLast)
	began := time.Now()
	image := h.up(t, oldVersion, newVersion)
	if h.topology == balanced {
		h.useLoadBalancer(t)
	}
	if s.ours && h.gated() {
		h.installCoordinators(t, image.Name)
	}
	flags := []guide.Flags{h.runbook.flags(t, "A shorter retry period is optional")}
	if h.gated() {
		flags = append(flags, h.gates.flags(t, turnOn))
	}
	h.addFlags(t, flags...)
	if h.gated() {
		h.checkGates(t)
	}
	h.gatherLeaders(t)
	if s.adopted() {
		installWithPods(t, h.Cluster, image)
		h.plugin(t, h.Nodes[0], h.runbook.script(t, "## Without feature gates").Text)
	}
	t.Logf("%s: everything runs and is led after %s", s.name, since(began))
	return h
}

// up makes the cluster at one version, stages another on its nodes, and returns the coordinator's image.
func (h *hosts) up(t *testing.T, from, to string) (image cluster.Image) {
	t.Helper()
	plugin, err := framework.BuildShippedLeasectl(t.Context())
	must(t, err)
	for _, kind := range []framework.ProcessKind{framework.ControllerManagerKind, framework.SchedulerKind} {
		h.components = append(h.components, &upgrade.Component{Kind: kind, Election: h.election, Lease: "kube-system/" + string(kind)})
	}
	began, folder := time.Now(), t.TempDir()
	options := cluster.Options{Name: "upgrade-" + h.name, Nodes: 3, Version: from, AuditPolicy: record.AuditPolicy}
	if h.flagSource == flagsPreset {
		options.Patches = patchesFor(t, h.announcingFlags(t, h.tools))
	}
	group, ctx := errgroup.WithContext(t.Context())
	group.Go(func() (err error) {
		h.Cluster, err = cluster.Up(ctx, options)
		return err
	})
	group.Go(func() (err error) {
		image, err = cluster.CoordinatorImage(ctx, folder, "v0.0.0-kind")
		return err
	})
	err = group.Wait()
	if h.Cluster != nil {
		t.Cleanup(func() { h.end(t) })
	}
	must(t, err)
	must(t, h.Load(t.Context(), image.Archive))
	must(t, h.Stage(t.Context(), to))
	t.Logf("%s: three control planes at %s (%s images) after %s", h.name, h.Version, h.Images, since(began))

	for _, node := range h.Nodes {
		must(t, h.copyConfig(t.Context(), node))
		_, err := h.Docker(t.Context(), nil, "cp", plugin, node+":/usr/local/bin/kubectl-lease_coordinator")
		must(t, err)
	}
	h.recorder, err = record.Start(t.Context(), h.Cluster)
	must(t, err)
	t.Cleanup(h.recorder.Stop)
	must(t, h.settle(t.Context(), began))
	return image
}

func since(t time.Time) time.Duration { return time.Since(t).Round(time.Second) }

func (h *hosts) end(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), patience)
	defer cancel()
	if t.Failed() && h.recorder != nil {
		folder, err := framework.ArtifactsDir(t.Name())
		if err == nil {
			err = errors.Join(h.recorder.Save(ctx, folder), h.Save(ctx, folder))
		}
		t.Logf("logs: %s (%v)", folder, err)
	}
	if os.Getenv("KEEP") != "" {
		t.Logf("cluster %s is kept: export KUBECONFIG=%s", h.Name, h.Kubeconfig)
		return
	}
	if err := h.Down(ctx); err != nil {
		t.Error(err)
	}
}

// copyConfig puts config/ on a node, where people have a checkout of the repository.
func (h *hosts) copyConfig(ctx context.Context, node string) error {
	root, err := framework.RepositoryRoot()
	if err != nil {
		return err
	}
	archive, err := exec.CommandContext(ctx, "tar", "-C", root, "-c", "config").Output()
	if err != nil {
		return fmt.Errorf("packing config/: %w", err)
	}
	_, err = h.Docker(ctx, bytes.NewReader(archive), "exec", "-i", node, "sh", "-c", "mkdir -p "+repository+" && tar -x -C "+repository)
	return err
}

// run runs a script on a node as an administrator does, from a folder of the repository.
func (h *hosts) run(ctx context.Context, node, folder, script string) (string, error) {
	return h.Docker(ctx, nil, "exec", "-w", repository+"/"+folder, "-e", "KUBECONFIG=/etc/kubernetes/admin.conf", node,
		"bash", "-euo", "pipefail", "-c", script)
}

// checkGates does what docs/tasks/deploy.md says to see what kube-apiserver serves.
func (h *hosts) checkGates(t *testing.T) {
	t.Helper()
	page, err := guide.Read("docs/tasks/deploy.md")
	must(t, err)
	for _, sentence := range []string{"## What kube-apiserver has to serve", "To see whether the gate is on:"} {
		script, want, err := page.SessionAfter(sentence)
		must(t, err)
		got, err := h.run(t.Context(), h.Nodes[0], "", script.Text)
		must(t, err)
		if !slices.Equal(strings.Fields(got), strings.Fields(want)) {
			t.Errorf("docs/tasks/deploy.md promises\n%sfor\n%sand what comes is\n%s", want, script.Text, got)
		}
	}
}

// settle waits until every program runs on every node, and until every component has a leader, which is of the oldest version
// if the election is coordinated. Those programs that are given must run as given.
func (h *hosts) settle(ctx context.Context, began time.Time, changed ...framework.ProcessInfo) error {
	ctx, cancel := context.WithTimeoutCause(ctx, settleLimit, errors.New("not within "+settleLimit.String()))
	defer cancel()
	return h.recorder.WaitFor(ctx, "the control plane to settle", began, func(r record.Recording) bool {
		for _, c := range changed {
			if !slices.ContainsFunc(r.Running, func(p framework.ProcessInfo) bool {
				return p.Node == c.Node && p.Kind == c.Kind && p.Emulation == c.Emulation
			}) {
				return false
			}
		}
		return h.settled(r)
	})
}

func (h *hosts) settled(r record.Recording) bool {
	programs := []framework.ProcessKind{framework.APIServerKind, framework.ControllerManagerKind, framework.SchedulerKind}
	if h.coordinators {
		programs = append(programs, framework.CoordinatorKind)
	}
	running := map[framework.ProcessKind][]framework.ProcessInfo{}
	for _, p := range r.Running {
		running[p.Kind] = append(running[p.Kind], p)
	}
	for _, program := range programs {
		if len(running[program]) != len(h.Nodes) {
			return false
		}
	}
	for _, node := range h.Nodes {
		if !r.Answering[node] {
			return false
		}
	}
	for _, c := range h.components {
		leader, ok := r.Leader(c.Lease)
		if !ok {
			return false
		}
		for _, instance := range running[c.Kind] {
			// These compare as text.
			if c.Election == upgrade.Coordinated && instance.Emulation < leader.Process.Emulation {
				return false
			}
		}
	}
	return true
}

// step does something to a node, after which some programs there are of that version, and waits until everything has settled.
func (h *hosts) step(t *testing.T, node, name string, script guide.Script, version string, programs ...framework.ProcessKind) {
	t.Helper()
	var changed []framework.ProcessInfo
	for _, program := range programs {
		changed = append(changed, framework.ProcessInfo{Node: node, Kind: program, Emulation: minor(version)})
	}
	began := time.Now()
	must(t, h.recorder.Step(node, name, func() error {
		if said, err := h.run(t.Context(), node, "", script.Text); err != nil {
			return fmt.Errorf("%w\n%s", err, said)
		}
		return h.settle(t.Context(), began, changed...)
	}))
	t.Logf("%s: %s: %s", node, name, since(began))
}

// minor returns "1.36" of "v1.36.3".
func minor(version string) string {
	version = strings.TrimPrefix(version, "v")
	return version[:strings.LastIndexByte(version, '.')]
}

// rule is a version rule that a system has to keep.
type rule uint8

const (
	// strictRule forbids a leader that is newer than any kube-apiserver in service.
	strictRule rule = iota
	// localRule forbids a leader that is newer than a kube-apiserver that serves it.
	localRule
)

// judge says what has happened since a moment, by both rules for every system. If the coordinator is ours, it asserts one of them.
func (h *hosts) judge(t *testing.T, began time.Time, asserted rule) record.Result {
	t.Helper()
	result := record.Result{System: h.name, Recording: h.recorder.Since(began)}
	var err error
	if result.Requests, err = h.recorder.Requests(t.Context()); err != nil {
		t.Error(err)
	}
	operator := upgrade.Operator{RenewDeadline: renewDeadline, Replaced: result.Replaced, Served: result.Requests.Served, ShutdownDelay: h.shutdownDelay}
	h.checkTopology(t, result)
	for _, c := range h.components {
		operator.Drained = func(p framework.ProcessInfo) bool {
			return slices.ContainsFunc(result.Leaders(c.Lease), func(term framework.Term) bool {
				return term.Process.Name == p.Name && term.Process.Run == p.Run && slices.ContainsFunc(h.drained[p.Node], term.Contains)
			})
		}
		v := operator.Judge(result.Timeline, c)
		result.Verdicts = append(result.Verdicts, v)
		// What the logs say must agree with what the Lease says, or something was missed.
		if leader, ok := result.Leader(c.Lease); !ok || !strings.HasPrefix(result.Holders[c.Lease], leader.Process.Node+"_") {
			t.Errorf("%s: %s leads by its own word, and the Lease is held by %q", c, leader, result.Holders[c.Lease])
		}
		if !h.ours {
			continue
		}
		if asserted == localRule {
			v.Violations = v.Local
		}
		if err := v.Err(); err != nil {
			t.Error(err)
		}
	}
	t.Logf("%s:\n%s\n%s", h.name, result.Story(), record.Summary(result))
	if t.Failed() {
		t.Logf("timeline:\n%s", result.Timeline)
	}
	return result
}

func (h *hosts) rollBack(t *testing.T) record.Result {
	t.Helper()
	must(t, h.Stage(t.Context(), oldVersion))
	for _, node := range slices.Backward(h.Nodes) {
		h.drain(t, node, "Move leadership off the node", "cp-1")
		h.replaceKubelet(t, node, oldVersion)
	}
	clear(h.drained)
	h.step(t, h.Nodes[0], "kube-proxy back", h.runbook.script(t, proxyBack), oldVersion)

	began := time.Now()
	for _, node := range slices.Backward(h.Nodes) {
		h.drain(t, node, "Move leadership off the node", "cp-1")
		h.step(t, node, "components back", h.runbook.script(t, componentsBack), oldVersion, framework.ControllerManagerKind, framework.SchedulerKind)
		h.undrain(t, node)
	}
	// The first of the old version was preferred to a leader of the new one.
	coordinator := map[string]compatibility.Coordinator{"ours": compatibility.Replace, "in-tree": compatibility.InTree}[h.name]
	for _, c := range h.components {
		if told := h.recorder.Since(began).Told[c.Lease]; told != "" && coordinator != "" {
			tells(t, h.Cluster, newVersion, coordinator, compatibility.Candidates(c.Kind), told)
		}
	}
	servers := h.runbook.script(t, componentsBack, "in kube-controller-manager kube-scheduler", "in kube-apiserver")
	for _, node := range slices.Backward(h.Nodes) {
		if h.topology == ownNode {
			h.drain(t, node, "Move leadership off the node", "cp-1")
		}
		h.step(t, node, "kube-apiserver back", servers, oldVersion, framework.APIServerKind)
		if h.topology == ownNode {
			h.undrain(t, node)
		}
	}
	h.do(t, h.Nodes[0], "", h.runbook.script(t, configurationBack))
	h.checkRolledBack(t)
	result := h.judge(t, began, strictRule)
	h.checkChanges(t, result)
	return result
}

// checkRolledBack fails unless the kubelets, kube-proxy and kubeadm's configuration have the old version.
func (h *hosts) checkRolledBack(t *testing.T) {
	t.Helper()
	for object, path := range map[string]string{
		"nodes":                    "{.items[*].status.nodeInfo.kubeletVersion}",
		"daemonset/kube-proxy":     "{.spec.template.spec.containers[0].image}",
		"configmap/kubeadm-config": "{.data.ClusterConfiguration}",
	} {
		// The load balancer may choose a kube-apiserver that is not back yet.
		var said string
		h.await(t, object, time.Now(), func(record.Recording) bool {
			var err error
			said, err = h.Kubectl(t.Context(), nil, "-n", "kube-system", "get", object, "-o", "jsonpath="+path)
			return err == nil
		})
		if !strings.Contains(said, oldVersion) || strings.Contains(said, newVersion) {
			t.Errorf("%s after the rollback: %s", object, said)
		}
	}
}
