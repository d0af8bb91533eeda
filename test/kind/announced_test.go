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
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
	"github.com/lease-coordinator/coordinator/test/kind/record"
)

// announcingFlags returns the flags for announced stops that a page prints.
func (h *hosts) announcingFlags(t *testing.T, page *manual) guide.Flags {
	t.Helper()
	flags := page.flags(t, "add the shutdown delay")
	var err error
	h.shutdownDelay, err = time.ParseDuration(flags.APIServer.ExtraArgs[0].Value)
	must(t, err)
	return flags
}

// allMembers returns the page's list of etcd members, with the addresses of the nodes.
func (h *hosts) allMembers(t *testing.T) guide.Flags {
	t.Helper()
	flags := h.tools.flags(t, "your nodes' addresses")
	var addresses []string
	for i, name := range h.Nodes {
		node, err := h.Clientset().CoreV1().Nodes().Get(t.Context(), name, metav1.GetOptions{})
		must(t, err)
		internal := slices.IndexFunc(node.Status.Addresses, func(a corev1.NodeAddress) bool { return a.Type == corev1.NodeInternalIP })
		addresses = append(addresses, fmt.Sprint("10.0.0.", i+1), node.Status.Addresses[internal].Address)
	}
	for i, flag := range flags.APIServer.ExtraArgs {
		flags.APIServer.ExtraArgs[i].Value = strings.NewReplacer(addresses...).Replace(flag.Value)
	}
	return flags
}

// rewriteManifests returns the last step of the set-up in docs/tasks/upgrade-tools.md.
func (h *hosts) rewriteManifests(t *testing.T) guide.Script {
	t.Helper()
	return h.withoutIdlePlugin(t, h.tools.script(t, "have kubeadm rewrite the manifests"))
}

// addAnnouncingFlags follows docs/tasks/upgrade-tools.md. With the coordinator, no lease may expire meanwhile.
func (h *hosts) addAnnouncingFlags(t *testing.T) {
	t.Helper()
	if h.flagSource == flagsPreset {
		h.keepPresetFlags(t)
		return
	}
	if h.ours {
		h.doctorFinds(t, "without a shutdown delay", slices.Repeat([]string{"shutdown-delay-missing"}, len(h.Nodes))...)
	}
	began := time.Now()
	h.addFlagsBy(t, h.rewriteManifests(t), h.announcingFlags(t, h.tools))
	for _, c := range h.components {
		leaderless := h.recorder.Since(began).WithoutConnectedLeader(c.Lease)
		t.Logf("%s: %.1f s without a connected leader during the set-up", c.Kind, leaderless.Seconds())
		if h.ours && leaderless >= protocol.DefaultClaim {
			t.Errorf("%s: the set-up has cost as much as an expiry", c)
		}
	}
}

// playServerEvents measures events of the servers, and what the list of all etcd members changes. It removes that list again.
func (h *hosts) playServerEvents(t *testing.T) {
	trials := func(t *testing.T) {
		t.Run("restart", func(t *testing.T) { h.measure(t, h.restartLeadersServer) })
		t.Run("lost node", func(t *testing.T) { h.measure(t, h.loseOtherNode) })
		t.Run("reboot", func(t *testing.T) { h.measure(t, h.rebootLeadersNode) })
	}
	t.Run("local member", trials)
	t.Run("crash", h.crashLeadersServer)
	t.Run("all members", func(t *testing.T) {
		without := h.addFlagsBy(t, h.rewriteManifests(t), h.allMembers(t))
		trials(t)
		h.editFlags(t, h.rewriteManifests(t), func(guide.Flags) guide.Flags { return without })
	})
}

// measure plays an event TRIALS times, and logs for how long it left kube-controller-manager without a connected leader.
func (h *hosts) measure(t *testing.T, event func(t *testing.T, began time.Time)) {
	lease := h.components[0].Lease
	var leaderless []time.Duration
	changes := 0
	for trial := range everydayTrials(t) {
		h.awaitCalm(t)
		began := time.Now()
		event(t, began)
		r := h.recorder.Since(began)
		for _, o := range r.Overlaps(lease) {
			t.Errorf("%s and %s led at once for %s", o.A, o.B, o.Duration())
		}
		leaderless = append(leaderless, r.WithoutConnectedLeader(lease))
		changes += len(r.Handoffs(lease))
		t.Logf("trial %d: %.1f s", trial+1, leaderless[trial].Seconds())
	}
	t.Logf("%s: %s seconds without a connected leader; %d changes of leader", h.name, medianAndRange(leaderless), changes)
}

func (h *hosts) restartLeadersServer(t *testing.T, began time.Time) {
	h.replaceServer(t, began, h.leadingNode(t), editManifest("kube-apiserver", ""))
}

// rebootLeadersNode has systemd stop everything on the node, without a drain, and starts the node again.
func (h *hosts) rebootLeadersNode(t *testing.T, began time.Time) {
	_, err := h.Docker(t.Context(), nil, "restart", h.leadingNode(t))
	must(t, err)
	h.await(t, "the next leader, and the node", began, func(r record.Recording) bool {
		next, led := r.Leader(h.components[0].Lease)
		return led && next.Start.After(began) && h.settled(r)
	})
}

// replaceServer runs a script on a node, and waits until the node has a new kube-apiserver.
func (h *hosts) replaceServer(t *testing.T, began time.Time, node, script string) {
	t.Helper()
	h.do(t, node, "", guide.Script{Text: script})
	h.await(t, "a new kube-apiserver", began, func(r record.Recording) bool {
		return r.Answering[node] && slices.ContainsFunc(r.Events, func(e framework.Event) bool {
			return e.Kind == framework.ProcessStarted && e.Process.Kind == framework.APIServerKind && e.Process.Node == node && e.Time.After(began)
		})
	})
	h.awaitLeader(t, began)
}

// awaitLeader waits until kube-controller-manager has a leader, and ends the back-off of the replicas that have exited.
func (h *hosts) awaitLeader(t *testing.T, began time.Time) {
	t.Helper()
	h.await(t, "a leader", began, func(r record.Recording) bool {
		_, led := r.Leader(h.components[0].Lease)
		return led
	})
	for _, node := range h.Nodes {
		// A new kubelet process forgets the exits of earlier trials.
		h.do(t, node, "", guide.Script{Text: "pgrep -f '^kube-controller-manager' && pgrep -x kube-scheduler || systemctl restart kubelet"})
	}
}

// loseOtherNode cuts off a node that does not lead kube-controller-manager, as a loss of power does.
func (h *hosts) loseOtherNode(t *testing.T, began time.Time) {
	leader, scheduling := h.leadingNode(t), h.leading(t, h.components[1], began).Process.Node
	node := h.Nodes[slices.IndexFunc(h.Nodes, func(node string) bool { return node != leader && node != scheduling })]
	h.do(t, node, "", guide.Script{Text: `
iptables -I INPUT -i eth0 -j DROP; iptables -I OUTPUT -o eth0 -j DROP
sleep 30
iptables -D INPUT -i eth0 -j DROP; iptables -D OUTPUT -o eth0 -j DROP`})
	h.awaitLeader(t, began)
	h.checkNoDrainSince(t, began)
}

// crashLeadersServer kills a kube-apiserver, which announces nothing, and so gives no reason to move a leader.
func (h *hosts) crashLeadersServer(t *testing.T) {
	h.awaitCalm(t)
	began := time.Now()
	h.replaceServer(t, began, h.leadingNode(t), "pkill -KILL -x kube-apiserver")
	r, lease := h.recorder.Since(began), h.components[0].Lease
	t.Logf("%s: %.1f s without a connected leader, %d changes of leader", h.name, r.WithoutConnectedLeader(lease).Seconds(), len(r.Handoffs(lease)))
	h.checkNoDrainSince(t, began)
}

func (h *hosts) checkNoDrainSince(t *testing.T, began time.Time) {
	t.Helper()
	for _, c := range h.components {
		var drains []protocol.Drain
		// The load balancer may choose a kube-apiserver that is not back yet.
		h.await(t, "the drains of "+c.Lease, began, func(record.Recording) bool {
			lease, err := h.Clientset().CoordinationV1().Leases(metav1.NamespaceSystem).Get(t.Context(), string(c.Kind), metav1.GetOptions{})
			drains, _ = protocol.Drains(lease)
			return err == nil
		})
		for _, d := range drains {
			if d.Since.After(began.Add(-time.Second)) {
				t.Errorf("%s: %s was drained: %s", c.Kind, d.Node, d.Reason)
			}
		}
	}
}
