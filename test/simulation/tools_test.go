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

package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/announced"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade/tools"
)

// setup is how a component elects.
type setup struct {
	// strategy is "" for plain election.
	strategy coordinationv1.CoordinatedLeaseStrategy
	gates    bool
	// releases is set for kube-scheduler, and not for kube-controller-manager.
	releases bool
	// acrossRestart replaces manifests while the kubelet is down, so that a replacement starts before its mirror Pod shows.
	acrossRestart bool
	// followsStops is --drain-on-apiserver-shutdown.
	followsStops bool
	// followsGuards is set if the coordinator watches guard Pods.
	followsGuards bool
	// timing is that of the component; zero for its defaults.
	timing timing
}

// installation names a setup that has a coordinator.
func (s setup) installation() string {
	if s.gates {
		return "gates"
	}
	return "adopted"
}

// controlPlane is a tools.Cluster.
type controlPlane struct {
	*World
	setup
	replicas map[string]*Candidate
}

// start returns a control plane of that version on the nodes, of which the first leads.
func (s setup) start(t *testing.T, nodes []string, version string, seed uint64) *controlPlane {
	t.Helper()
	// client-go works on while it releases, so its overlaps are compared with those of plain election.
	o := Options{Outside: s.releases, Phases: seed, Locking: true, WatchPods: true, FieldsKept: s.gates, Trace: true}
	o.Settings.Adopted = adoption("")
	if s.followsStops {
		o.followAnnouncedStops()
	}
	if s.followsGuards {
		o.followGuards()
	}
	p := &controlPlane{World: New(o), setup: s, replicas: map[string]*Candidate{}}
	if s.strategy != "" {
		p.AddCoordinator("coordinator", 0)
	}
	for _, node := range nodes {
		p.Replace(node, version)
		p.Run(20*time.Second + between(p.phase(node), 0, 2*time.Second))
	}
	if err := p.annotateLease(leaseName, protocol.Notes{v1alpha1.StrategyOverrideAnnotation: string(s.strategy)}); err != nil {
		t.Fatal(err)
	}
	return p
}

func (s setup) play(t *testing.T, tool tools.Tool, change tools.Change, seed uint64) tools.Result {
	t.Helper()
	p := s.start(t, tools.Nodes, change.From, seed)
	result := tool.Play(p, change)
	if p.Violation() != nil {
		t.Fatalf("%v\n%s", p.Violation(), p.Transcript())
	}
	return result
}

func (p *controlPlane) Wait(d time.Duration) { p.Run(d) }

func (p *controlPlane) Cordon(node string, cordoned bool) {
	if cordoned {
		p.cordon(node)
	} else {
		p.cordon()
	}
}

func (p *controlPlane) EvictGuard(node string) { p.evictGuard(node) }

func (p *controlPlane) Connect(node string, connected bool) {
	c := p.replicas[node]
	if c.kubelet.stopped = !connected; connected {
		c.heal()
	} else {
		c.partition()
	}
}

func (p *controlPlane) Announce(node string) { p.serverOn(node).leave(announced.Stopping) }

func (p *controlPlane) Serve(node, version string) {
	if version == "" {
		p.serverOn(node).leave(announced.Unknown)
	} else {
		p.serverOn(node).serve(version)
	}
}

// networkStartTime is how long a new Node is not ready, because its network plugin has not started. Cluster API does not wait for that.
const networkStartTime = 45 * time.Second

// Join adds a Node that is not ready at first.
func (p *controlPlane) Join(node string) {
	p.notReady = append(p.notReady, node)
	p.podChanges++
	p.after(networkStartTime, func() {
		p.notReady = slices.DeleteFunc(p.notReady, func(other string) bool { return other == node })
		p.podChanges++
	})
}

func (p *controlPlane) Replace(node, version string) {
	p.Run(p.writeManifest(node, version).kubelet.startsIn(containerName))
}

func (p *controlPlane) writeManifest(node, version string) *Candidate {
	c := p.AddCandidate(CandidateSpec{
		Name: "component-" + node, Host: node, Identity: NodeAndRandom, InPod: true, Static: true, Plain: !p.gates, Releases: p.releases,
		AcrossRestart: p.acrossRestart, Binary: version, Emulation: version, Restart: SameName, RestartAfter: time.Second,
		Lease: p.timing.lease, RenewDeadline: p.timing.renewDeadline, Retry: p.timing.retry,
	})
	p.replicas[node] = c
	return c
}

func (p *controlPlane) Remove(node string) {
	c := p.replicas[node]
	c.Restart = Never
	c.kill()
	c.kubelet.remove()
	p.cordon()
}

func (p *controlPlane) Terms() (terms []tools.Span) {
	for _, t := range p.leaderships[0].tenures {
		leader := p.candidates[slices.IndexFunc(p.candidates, func(c *Candidate) bool { return &c.process == t.of })]
		terms = append(terms, tools.Span{Node: leader.Host, Version: leader.Binary, Start: t.began, End: cmp.Or(t.ended, p.now)})
	}
	return terms
}

func (s setup) median(t *testing.T, tool tools.Tool, change tools.Change) tools.Result {
	t.Helper()
	var results []tools.Result
	for seed := range uint64(5) {
		results = append(results, s.play(t, tool, change, seed+1))
	}
	return tools.Median(results)
}

// missedTargets compares an upgrade under OldestMinorVersion with its targets, and with plain election. A lease without a leader is never
// too new, so plain election gets no credit for that time.
func missedTargets(tool tools.Tool, change tools.Change, got, plain tools.Result) (missed []string) {
	// A standby sees the last renewal one poll late, and the expiry another.
	expiry := defaultTiming.lease + 2*defaultTiming.poll()
	warned := tool.Warning() >= shutdownDelay
	for what, misses := range map[string]bool{
		"two leaders, unlike plain":         got.Overlap > 0 && plain.Overlap == 0,
		"two leaders for longer than plain": got.Overlap > plain.Overlap+tools.Resolution,
		"a leader that is too new":          got.TooNew > 0 && change == tools.Minor && tool.Name != "kubeadm",
		"too new for longer than plain":     got.TooNew > plain.TooNew && got.TooNew+got.Leaderless > plain.TooNew+plain.Leaderless,
		"more than one expiry each":         got.Leaderless > time.Duration(got.Changes)*expiry,
		"more than one expiry and 4 s each": warned && change == tools.Minor && got.Leaderless > expiry+time.Duration(got.Changes-1)*4*time.Second,
		"more than 8 s in a patch upgrade":  warned && change == tools.Patch && got.Leaderless > 8*time.Second,
		"a successor that did not stay":     change != tools.Rollback && got.Changes > 2,
	} {
		if misses {
			missed = append(missed, what)
		}
	}
	slices.Sort(missed)
	return missed
}

// forEachUpgrade runs a test for each tool, change and component, with the component's plain election.
func forEachUpgrade(t *testing.T, all []tools.Tool, changes []tools.Change, test func(*testing.T, tools.Tool, tools.Change, setup)) {
	for _, tool := range all {
		for _, change := range changes {
			for component, releases := range map[string]bool{"kube-controller-manager": false, "kube-scheduler": true} {
				t.Run(fmt.Sprintf("%s/%s/%s", tool, change.Name, component), func(t *testing.T) {
					t.Parallel()
					test(t, tool, change, setup{releases: releases})
				})
			}
		}
	}
}

// Each tool upgrades each component with its defaults, adopted and with gates, beside plain election. -v prints the table.
func TestUpgradeTools(t *testing.T) {
	forEachUpgrade(t, tools.All, tools.Changes, func(t *testing.T, tool tools.Tool, change tools.Change, s setup) {
		plain := s.median(t, tool, change)
		s.strategy = v1alpha1.OldestMinorVersion
		for _, s.gates = range []bool{false, true} {
			got := s.median(t, tool, change)
			t.Logf("gates %t: %+v; plain: %+v", s.gates, got, plain)
			checkResult(t, upgradeResult(got), s.installation())
			if missed := missedTargets(tool, change, got, plain); len(missed) > 0 {
				t.Errorf("gates %t: %s", s.gates, strings.Join(missed, "; "))
			}
		}
	})
}

// Without a set-up, NewestBinaryVersion is the way to the least downtime: only the first leader is cut off. -v prints the table.
func TestUpgradeToolsWithTheNewestVersion(t *testing.T) {
	for _, tool := range tools.All {
		t.Run(tool.String(), func(t *testing.T) {
			t.Parallel()
			got := setup{strategy: v1alpha1.NewestBinaryVersion}.median(t, tool, tools.Minor)
			t.Logf("%+v", got)
			checkResult(t, upgradeResult(got))
			if got.Leaderless > defaultTiming.lease+2*defaultTiming.poll() || got.Overlap > 0 {
				t.Error("more than one expiry, or two leaders")
			}
		})
	}
}

// compareSetUp upgrades a cluster that is set up as the manual says, adopted and with gates, beside plain election with the same flags.
func compareSetUp(t *testing.T, tool tools.Tool, change tools.Change, s setup, mostSkew time.Duration) {
	t.Helper()
	tool = tool.AsInManual()
	s.timing = defaultTiming
	s.timing.retry = cmp.Or(tool.RetryPeriod, defaultTiming.retry)
	plain := s.median(t, tool.WithoutGuard(), change)
	s.strategy = v1alpha1.OldestMinorVersion
	s.followsStops = tool.ShutdownDelay > 0
	s.followsGuards = tool.Guard
	for _, s.gates = range []bool{false, true} {
		got := s.median(t, tool, change)
		t.Logf("gates %t: %+v; plain: %+v", s.gates, got, plain)
		checkResult(t, upgradeResult(got), s.installation())
		if got.Leaderless > plain.Leaderless/4 {
			t.Errorf("gates %t: no leader for more than a quarter of plain election's time", s.gates)
		}
		if got.TooNew > mostSkew {
			t.Errorf("gates %t: more than %s of strict skew", s.gates, mostSkew)
		}
		if got.Overlap > 0 {
			t.Errorf("gates %t: two leaders", s.gates)
		}
	}
}

// mostSkewAsInManual is the strict skew that the manual allows in an upgrade. TestKubeadmWithEtcdLast judges kubeadm in the same way.
const mostSkewAsInManual = 10 * time.Second

// -v prints the table.
func TestUpgradeToolsAsInManual(t *testing.T) {
	withSetUp := slices.DeleteFunc(slices.Clone(tools.All), func(tool tools.Tool) bool { return tool.Manual == tools.SetUp{} })
	forEachUpgrade(t, withSetUp, []tools.Change{tools.Minor, tools.Patch}, func(t *testing.T, tool tools.Tool, change tools.Change, s setup) {
		compareSetUp(t, tool, change, s, mostSkewAsInManual)
	})
}

// The last old leader leaves with the guard, so the skew lasts for as much longer as another Pod holds up the drain.
func TestUpgradeToolsWithAPodThatOutlastsTheGuard(t *testing.T) {
	const secondRound = 20 * time.Second
	slow := []tools.Tool{tools.ClusterAPIWithSlowPod}
	forEachUpgrade(t, slow, []tools.Change{tools.Minor}, func(t *testing.T, tool tools.Tool, change tools.Change, s setup) {
		compareSetUp(t, tool, change, s, mostSkewAsInManual+secondRound)
	})
}

// No exit is reported when a manifest is replaced, so each change of leader costs an expiry. The median would hide a run that costs more.
func TestReplacedManifestCostsOneExpiry(t *testing.T) {
	talos := tools.All[slices.IndexFunc(tools.All, func(tool tools.Tool) bool { return tool.Name == "Talos" })]
	expiry := defaultTiming.lease + 2*defaultTiming.poll()
	for seed := range uint64(30) {
		got := setup{strategy: v1alpha1.OldestMinorVersion}.play(t, talos, tools.Minor, seed+1)
		if got.Leaderless > time.Duration(got.Changes)*expiry {
			t.Errorf("seed %d: %s without a leader, in %d changes", seed+1, got.Leaderless, got.Changes)
		}
	}
}

// The leader's static Pod releases the lease, and returns newer under the same names while old replicas remain.
func TestUpgradedStaticPodLosesTheRace(t *testing.T) {
	for _, acrossRestart := range []bool{false, true} {
		for seed := range uint64(10) {
			s := setup{strategy: v1alpha1.OldestEmulationVersion, releases: true, acrossRestart: acrossRestart}
			if got := s.play(t, tools.ComponentFirst, tools.Minor, seed+1); got.TooNew > 0 {
				t.Errorf("%+v, seed %d: too new for %s", s, seed+1, got.TooNew)
			}
		}
	}
}

// The default strategy shows that the steps have what OldestMinorVersion is for.
func TestDefaultStrategyBouncesOnTheLastNode(t *testing.T) {
	kubeadm := tools.All[0]
	patient, eager := setup{strategy: v1alpha1.OldestMinorVersion}, setup{strategy: v1alpha1.OldestEmulationVersion}
	if with, without := patient.median(t, kubeadm, tools.Minor), eager.median(t, kubeadm, tools.Minor); with.Changes >= without.Changes {
		t.Errorf("%d changes of leader, and %d with the default strategy", with.Changes, without.Changes)
	}
}
