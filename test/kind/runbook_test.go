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

	"github.com/lease-coordinator/coordinator/test/framework"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
	"github.com/lease-coordinator/coordinator/test/kind/record"
)

const staged = "/kind/versions/" + newVersion + "/"

// runbook returns the commands that follow a sentence of docs/tasks/upgrade-runbook.md, with each text in pairs replaced by the next.
func (h *hosts) runbook(t *testing.T, sentence string, pairs ...string) guide.Script {
	t.Helper()
	script, err := h.page.After(sentence)
	must(t, err)
	h.unused = slices.DeleteFunc(h.unused, func(s guide.Script) bool { return s == script })
	for pair := range slices.Chunk(pairs, 2) {
		script, err = script.With(pair[0], pair[1])
		must(t, err)
	}
	return script
}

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
	plan := h.runbook(t, "leadership changes least", "cp-1", h.Nodes[0], "cp-2", h.Nodes[1], "cp-3", h.Nodes[2])
	_, better, _ := strings.Cut(h.plugin(t, h.Nodes[0], plan.Text), "Better, with ")
	return slices.SortedStableFunc(slices.Values(h.Nodes), func(a, b string) int {
		return strings.Index(better, a+"=") - strings.Index(better, b+"=")
	})
}

// upgrade follows the runbook. Only a system that drains runs the commands of the plugin.
func (h *hosts) upgrade(t *testing.T) record.Result {
	t.Helper()
	nodes := h.Nodes
	if h.drains {
		h.plugin(t, h.Nodes[0], h.runbook(t, "## Before you begin").Text)
		nodes = h.planned(t)
	}
	began := time.Now()
	var skewAllowed time.Time
	for i, node := range nodes {
		if h.drains {
			drain := h.runbook(t, "Move leadership off the node", "cp-1", node)
			if i == len(h.Nodes)-1 {
				drain, skewAllowed = h.runbook(t, "Then step 1 is:", "cp-3", node), time.Now()
			}
			h.drained[node] = time.Now()
			h.plugin(t, node, drain.Text)
		}
		h.upgradeNode(t, node, i == 0)
		if h.drains {
			h.plugin(t, node, h.runbook(t, "Let the node lead again", "cp-1", node).Text)
		}
	}
	// Each system runs one of the two ways to set up, and rollBack the last two scripts.
	if h.drains && len(h.unused) != 1+2 {
		t.Errorf("commands of the runbook were not run: %v", h.unused)
	}
	defer clear(h.drained)
	return h.judge(t, began, skewAllowed)
}

func (h *hosts) upgradeNode(t *testing.T, node string, first bool) {
	t.Helper()
	// The first check is of the machine, which is not the nodes'; kind makes them without it, too. The others miss CoreDNS,
	// which clusters of local images do without.
	const flags = " --ignore-preflight-errors=SystemVerification,CoreDNSUnsupportedPlugins,CoreDNSMigration"
	sentence, command := "On each of the others:", "kubeadm upgrade node"
	if first {
		sentence, command = "On the first node:", "kubeadm upgrade apply"
	}
	certificate := func() string {
		text, err := h.Exec(t.Context(), node, "cat", "/etc/kubernetes/pki/etcd/server.crt")
		must(t, err)
		return text
	}
	before := certificate()
	h.step(t, node, command, h.runbook(t, sentence, command, "install "+staged+"kubeadm /usr/bin/\n"+command+flags), newVersion,
		framework.APIServerKind, framework.ControllerManagerKind, framework.SchedulerKind)
	if certificate() == before {
		t.Errorf("%s: etcd's certificate was not renewed", node)
	}
	h.step(t, node, "drain, new kubelet, uncordon", h.runbook(t, "Upgrade the kubelet:", "cp-1", node,
		"# Install the new kubelet and kubectl here.", "install "+staged+"kubelet "+staged+"kubectl /usr/bin/"), newVersion)
}
