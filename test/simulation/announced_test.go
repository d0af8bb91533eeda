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
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/announced"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade/tools"
)

// inBothWays runs a test with adoption and with gates.
func inBothWays(t *testing.T, test func(*testing.T, setup)) {
	for _, gates := range []bool{false, true} {
		t.Run(fmt.Sprint("gates=", gates), func(t *testing.T) {
			t.Parallel()
			test(t, setup{strategy: v1alpha1.OldestMinorVersion, gates: gates, followsStops: true})
		})
	}
}

func kubeadmWith(flags tools.ServerFlags) tools.Tool {
	kubeadm := tools.All[0]
	kubeadm.ServerFlags = flags
	return kubeadm
}

func TestKubeadmWithAnnouncedStops(t *testing.T) {
	kubeadm := kubeadmWith(tools.ServerFlags{ShutdownDelay: shutdownDelay, AllMembers: true})
	plain := setup{}.median(t, kubeadm, tools.Minor)
	inBothWays(t, func(t *testing.T, s setup) {
		got := s.median(t, kubeadm, tools.Minor)
		s.followsStops = false
		without := s.median(t, kubeadm, tools.Minor)
		t.Logf("%+v; without the flag: %+v; plain: %+v", got, without, plain)
		checkResult(t, upgradeResult(got))
		if got.Leaderless > plain.Leaderless/3 || got.TooNew > 10*time.Second || got.Overlap > 0 {
			t.Error("misses a target")
		}
		if without.Leaderless < plain.Leaderless/2 {
			t.Error("the gain does not come from the flag")
		}
	})
}

func TestKubeadmWithEtcdLast(t *testing.T) {
	kubeadm := tools.KubeadmEtcdLast
	kubeadm.ShutdownDelay = shutdownDelay
	inBothWays(t, func(t *testing.T, s setup) {
		s.timing = manualTimings["short"]
		for _, change := range []tools.Change{tools.Minor, tools.Patch} {
			got, plain := s.median(t, kubeadm, change), setup{timing: s.timing}.median(t, kubeadm, change)
			checkResult(t, upgradeResult(got), change.Name)
			if got.Leaderless > plain.Leaderless/4 || got.TooNew > 10*time.Second || got.Overlap > 0 {
				t.Errorf("%s: %+v; plain: %+v", change.Name, got, plain)
			}
		}
	})
}

// The restart of etcd has cut the leader off before its kube-apiserver announces anything.
func TestKubeadmWithTheDelayAlone(t *testing.T) {
	kubeadm := kubeadmWith(tools.ServerFlags{ShutdownDelay: shutdownDelay})
	inBothWays(t, func(t *testing.T, s setup) {
		got := s.median(t, kubeadm, tools.Minor)
		s.followsStops = false
		without := s.median(t, kubeadm, tools.Minor)
		checkResult(t, upgradeResult(got))
		if got.Changes != without.Changes || (got.Leaderless-without.Leaderless).Abs() > defaultTiming.poll() {
			t.Errorf("%+v, and without the flag %+v", got, without)
		}
	})
}

func (p *controlPlane) drains() []protocol.Drain {
	drains, _ := protocol.Drains(p.server.leases[leaseName])
	return drains
}

func (p *controlPlane) leadingNode() string {
	if c := p.candidate(p.Leader()); c != nil {
		return c.Host
	}
	return ""
}

// restart stops the nodes' kube-apiservers, and starts them again soon enough for a leader to survive.
func (p *controlPlane) restart(version string, nodes ...string) {
	for _, node := range nodes {
		p.Serve(node, "")
		p.Connect(node, false)
	}
	p.Run(5 * time.Second)
	for _, node := range nodes {
		p.Serve(node, version)
		p.Connect(node, true)
	}
}

// The first leader survives each of these under plain election, and must do so here.
func TestNothingMovesWithoutAnAnnouncedStop(t *testing.T) {
	const version = "1.33.4"
	first := tools.Nodes[0]
	for name, day := range map[string]struct {
		nodes []string
		play  func(*controlPlane)
	}{
		"kube-apiserver crashes": {tools.Nodes, func(p *controlPlane) { p.restart(version, first) }},
		"a slow etcd lets an address expire": {tools.Nodes, func(p *controlPlane) {
			p.serverOn(first).leave(announced.Serving)
			p.Run(20 * time.Second)
			p.Serve(first, version)
		}},
		"the only kube-apiserver announces its stop": {tools.Nodes[:1], func(p *controlPlane) {
			p.Announce(first)
			p.Run(shutdownDelay)
			p.restart(version, first)
		}},
		"all kube-apiservers announce their stop at once": {tools.Nodes, func(p *controlPlane) {
			for _, node := range tools.Nodes {
				p.Announce(node)
				p.Run(400 * time.Millisecond)
			}
			p.Run(shutdownDelay)
			p.restart(version, tools.Nodes...)
		}},
		"the coordinator reconnects after the restart": {tools.Nodes, func(p *controlPlane) {
			for _, c := range p.coordinators {
				c.partition()
				defer c.heal()
			}
			p.Announce(first)
			p.Run(shutdownDelay)
			p.restart(version, first)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			inBothWays(t, func(t *testing.T, ours setup) {
				for seed := range uint64(10) {
					for _, s := range []setup{{}, ours} {
						p := s.start(t, day.nodes, version, seed+1)
						day.play(p)
						if p.Run(time.Minute); len(p.Terms()) != 1 || p.leadingNode() != first || len(p.drains()) > 0 || p.Violation() != nil {
							t.Fatalf("%+v, seed %d: terms %v, drains %v: %v\n%s", s, seed+1, p.Terms(), p.drains(), p.Violation(), p.Transcript())
						}
					}
				}
			})
		})
	}
}

func TestAnnouncedStopsLeaveOperatorsDrainsAlone(t *testing.T) {
	inBothWays(t, func(t *testing.T, s setup) {
		p := s.start(t, tools.Nodes, "1.33.4", 1)
		if err := p.drain(leaseName, protocol.Drain{Node: "cp-2", Reason: "a new disk"}); err != nil {
			t.Fatal(err)
		}
		for _, node := range []string{"cp-2", "cp-1"} {
			p.Announce(node)
			p.Run(shutdownDelay)
			p.restart("1.33.4", node)
			p.Run(time.Minute)
		}
		kept := slices.ContainsFunc(p.drains(), func(d protocol.Drain) bool { return d.Reason == "a new disk" && !d.AllowSkew })
		if !kept || p.leadingNode() != "cp-3" || p.Violation() != nil {
			t.Errorf("%s leads, with the drains %v: %v\n%s", p.leadingNode(), p.drains(), p.Violation(), p.Transcript())
		}
	})
}

// The last old node's kube-apiserver restarts. Its replica must lead again if, and only if, that server is still old.
func TestVersionRuleAfterAnAnnouncedStop(t *testing.T) {
	const old, next, last = "1.33.4", "1.34.3", "cp-1"
	inBothWays(t, func(t *testing.T, s setup) {
		for returnsAs, leadsAgain := range map[string]bool{old: true, "1.33.5": true, next: false} {
			p := s.start(t, tools.Nodes, old, 1)
			for _, node := range tools.Nodes[1:] {
				p.Serve(node, next)
				p.Replace(node, next)
			}
			p.Run(time.Minute)
			p.Announce(last)
			if p.Run(shutdownDelay); p.leadingNode() == last {
				t.Fatalf("the last old leader stays\n%s", p.Transcript())
			}
			p.Serve(last, "")
			p.Connect(last, false)
			p.Run(20 * time.Second)
			p.Serve(last, returnsAs)
			p.Connect(last, true)
			if p.Run(2 * announced.AskPeriod); (len(p.drains()) == 0) != leadsAgain {
				t.Errorf("a second after kube-apiserver %s is back, the drains are %v", returnsAs, p.drains())
			}
			if p.Run(25 * time.Second); (p.leadingNode() == last) != leadsAgain || p.Violation() != nil {
				t.Errorf("beside kube-apiserver %s, %s leads: %v\n%s", returnsAs, p.leadingNode(), p.Violation(), p.Transcript())
			}
		}
	})
}
