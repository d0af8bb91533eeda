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
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/record"
)

const staged = "/kind/versions/" + newVersion + "/"

// plugin runs commands of the kubectl plugin on a node, and returns what they print.
func (h *hosts) plugin(t *testing.T, node, script string) string {
	t.Helper()
	said, err := h.run(t.Context(), node, "", script)
	t.Logf("%s\n%s", strings.TrimSpace(script), said)
	if err != nil {
		t.Error(err)
	}
	return said
}

// planned returns the nodes in the order that plan recommends.
func (h *hosts) planned(t *testing.T) []string {
	t.Helper()
	plan := h.runbook.script(t, "leadership changes least", "cp-1", h.Nodes[0], "cp-2", h.Nodes[1], "cp-3", h.Nodes[2])
	_, better, _ := strings.Cut(h.plugin(t, h.Nodes[0], plan.Text), "Better, with ")
	return slices.SortedStableFunc(slices.Values(h.Nodes), func(a, b string) int {
		return strings.Index(better, a+"=") - strings.Index(better, b+"=")
	})
}

// mostLeaderless is for how long a component may be without a leader in a whole upgrade, with feature gates and drains.
// While the components and kube-apiservers are rolled back, it is the limit for each change of leader.
const mostLeaderless = 3 * time.Second

// checkChanges holds each change of leader to mostLeaderless, if the operator drains a control plane that has the gates.
func (h *hosts) checkChanges(t *testing.T, result record.Result) {
	t.Helper()
	for _, v := range result.Verdicts {
		for _, c := range v.Changes {
			if h.drains && h.gated() && c.Leaderless > mostLeaderless {
				t.Errorf("%s was leaderless for %s after %s, more than %s", v.Component, c.Leaderless, c.From, mostLeaderless)
			}
		}
	}
}

// The sentences before the runbook's commands for the last node.
const (
	apiServerFirst = "upgrade its kube-apiserver alone"
	lastDrain      = "Then step 1 is:"
	fastDrain      = "### The fast way"
)

// The sentences before the runbook's commands for a rollback.
const (
	proxyBack         = "return kube-proxy"
	componentsBack    = "Then return kube-controller-manager and kube-scheduler"
	configurationBack = "record the old version"
)

// upgrade follows the runbook: its fast way if components talk to their own node. All systems take the same steps, except that only
// one that drains runs the commands of the plugin.
func (h *hosts) upgrade(t *testing.T) (result record.Result) {
	t.Helper()
	h.checkEtcd(t)
	if h.drains {
		h.plugin(t, h.Nodes[0], h.runbook.script(t, "## Before you begin").Text)
		if planned, leader := h.planned(t), h.leadingNode(t); planned[len(planned)-1] != leader {
			t.Errorf("plan recommends the order %v, although %s leads", planned, leader)
		}
	}
	began, asserted := time.Now(), strictRule
	if h.topology == ownNode && h.drains {
		asserted = localRule
	}
	t.Logf("%s: the upgrade begins, with TOPOLOGY=%s ORDER=%s", h.name, h.topology, h.order)
	// An upgrade that stops half-way is reported, too.
	defer func() {
		result = h.judge(t, began, asserted)
		clear(h.drained)
		for _, v := range result.Verdicts {
			if h.drains && h.gated() && v.Leaderless() > mostLeaderless {
				t.Errorf("%s was leaderless for %s, more than %s", v.Component, v.Leaderless(), mostLeaderless)
			}
		}
	}()
	for left := slices.Clone(h.Nodes); len(left) > 0; {
		node := h.order.next(left, h.leadingNode(t))
		h.upgradeNode(t, node, len(left))
		left = slices.DeleteFunc(left, func(other string) bool { return other == node })
	}
	if h.drains {
		h.checkAllWereRun(t)
	}
	return result
}

// checkAllWereRun fails if the runbook has commands that are not for another system, another topology or the rollback, and were not run.
func (h *hosts) checkAllWereRun(t *testing.T) {
	t.Helper()
	elsewhere := []string{proxyBack, componentsBack, configurationBack, fastDrain}
	if h.topology == ownNode {
		elsewhere = append(elsewhere, apiServerFirst, lastDrain)
	}
	if h.gated() {
		elsewhere = append(elsewhere, "## Without feature gates")
	}
	for _, sentence := range elsewhere {
		h.runbook.script(t, sentence)
	}
	h.runbook.checkAllWereRun(t)
}

// preflightFlags turn off a check of the machine, which is not the nodes'; kind makes them without it, too. The other checks miss CoreDNS,
// which clusters of local images do without.
const preflightFlags = " --ignore-preflight-errors=SystemVerification,CoreDNSUnsupportedPlugins,CoreDNSMigration"

// upgradeNode takes the runbook's steps on a node. left counts the nodes of the old version, including this one.
func (h *hosts) upgradeNode(t *testing.T, node string, left int) {
	t.Helper()
	certificates := func() []string {
		sums, err := h.Exec(t.Context(), node, "sha256sum", "/etc/kubernetes/pki/etcd/server.crt", "/etc/kubernetes/pki/apiserver.crt")
		must(t, err)
		return strings.Split(strings.TrimSpace(sums), "\n")
	}
	before := certificates()
	_, err := h.Exec(t.Context(), node, "install", staged+"kubeadm", "/usr/bin/")
	must(t, err)
	switch {
	case left > 1:
		h.drain(t, node, "Move leadership off the node", "cp-1")
	case h.topology == ownNode:
		h.drain(t, node, fastDrain, "cp-3")
	case h.drains:
		// It is the drain that waits for the new kube-apiserver.
		must(t, h.recorder.Step(node, "kube-apiserver first", func() error {
			_, err := h.run(t.Context(), node, "", h.runbook.script(t, apiServerFirst).Text)
			h.drain(t, node, lastDrain, "cp-3")
			return err
		}))
	default:
		h.step(t, node, "kube-apiserver first", h.runbook.script(t, apiServerFirst), newVersion, framework.APIServerKind)
	}

	sentence, command := "On each of the others:", "kubeadm upgrade node"
	if left == len(h.Nodes) {
		sentence, command = "On the first node:", "kubeadm upgrade apply"
	}
	h.step(t, node, command, h.runbook.script(t, sentence, command, command+preflightFlags), newVersion,
		framework.APIServerKind, framework.ControllerManagerKind, framework.SchedulerKind)
	for _, sum := range certificates() {
		if slices.Contains(before, sum) {
			t.Errorf("%s: a certificate was not renewed: %s", node, sum)
		}
	}
	h.replaceKubelet(t, node, newVersion)
}

// replaceKubelet takes the last two steps for a node, with the programs of a version that is staged.
func (h *hosts) replaceKubelet(t *testing.T, node, version string) {
	t.Helper()
	h.step(t, node, "drain, kubelet "+version+", uncordon", h.runbook.script(t, "Upgrade the kubelet:", "cp-1", node,
		"# Install the new kubelet and kubectl here.", "install /kind/versions/"+version+"/{kubeadm,kubelet,kubectl} /usr/bin/"), version)
	h.undrain(t, node)
}

func (h *hosts) undrain(t *testing.T, node string) {
	t.Helper()
	if h.drains {
		h.plugin(t, node, h.runbook.script(t, "Let the node lead again", "cp-1", node).Text)
	}
}

// drain runs the drain that follows a sentence, in which the node has that name, if the system drains.
func (h *hosts) drain(t *testing.T, node, sentence, name string) {
	t.Helper()
	if h.drains {
		h.drained[node] = append(h.drained[node], time.Now())
		h.plugin(t, node, h.runbook.script(t, sentence, name, node).Text)
	}
}
