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
	"github.com/lease-coordinator/coordinator/test/upgrade"
)

// conda-forge has both, so nothing of Kubernetes is compiled.
const unattendedFrom, unattendedTo = "v1.33.4", "v1.34.3"

// The control plane is adopted once, as docs/tasks/upgrade-tools.md says. Then kubeadm upgrades it with its own defaults and in the worst
// order, and no command of the plugin is run. Two never lead, and the coordinator does not stop a leader for a replica that is about to go.
func TestUnattendedUpgrade(t *testing.T) {
	page, err := guide.Read("docs/tasks/upgrade-tools.md")
	must(t, err)
	adopt, err := page.After("Then adopt the control plane")
	must(t, err)
	h := &hosts{
		system: system{name: adoptedUndrained, election: upgrade.Coordinated, ours: true}, topology: ownNode, order: leaderFirst,
		drained: map[string]time.Time{},
	}
	image := h.up(t, unattendedFrom, unattendedTo)
	installWithPods(t, h.Cluster, image)
	if said := h.plugin(t, h.Nodes[0], adopt.Text); strings.Count(said, "OldestMinorVersion") != len(h.components) {
		t.Fatal("the components were not adopted with OldestMinorVersion")
	}

	began := time.Now()
	for left := slices.Clone(h.Nodes); len(left) > 0; {
		node := h.order.next(left, h.leadingNode(t))
		h.upgradeUnattended(t, node, len(left) == len(h.Nodes))
		left = slices.DeleteFunc(left, func(other string) bool { return other == node })
	}
	// Each component talks to its own kube-apiserver, and kubeadm alone gives no warning that could keep the strict rule.
	for _, v := range h.judge(t, began, localRule).Verdicts {
		for _, c := range v.Changes {
			if c.To.Process.Emulation < c.From.Process.Emulation && c.To.Duration() < 2*renewDeadline {
				t.Errorf("%s: %s was stopped for %s, which did not last", v.Component, c.From, c.To)
			}
		}
	}
	h.plugin(t, h.Nodes[0], "kubectl -n kube-system wait --for=condition=Ready --timeout=2m leasepolicy --all")
}

// upgradeUnattended takes the steps of kubeadm's own manual on a node.
func (h *hosts) upgradeUnattended(t *testing.T, node string, first bool) {
	t.Helper()
	const binaries = "/kind/versions/" + unattendedTo + "/"
	command := "kubeadm upgrade node"
	if first {
		command = "kubeadm upgrade apply --yes " + unattendedTo
	}
	h.step(t, node, command, guide.Script{Text: "install " + binaries + "kubeadm /usr/bin/\n" + command + preflightFlags}, unattendedTo,
		framework.APIServerKind, framework.ControllerManagerKind, framework.SchedulerKind)
	// The cordon may move a leader.
	h.drained[node] = time.Now()
	h.step(t, node, "drain, new kubelet, uncordon", guide.Script{Text: `
kubectl drain ` + node + ` --ignore-daemonsets
install ` + binaries + `kubelet ` + binaries + `kubectl /usr/bin/
systemctl daemon-reload
systemctl restart kubelet
# A new kubelet may recreate the static Pods.
sleep 30
until kubectl -n kube-system wait pod --for=condition=Ready -l 'component in (etcd,kube-apiserver)'; do sleep 5; done
kubectl uncordon ` + node}, unattendedTo)
}
