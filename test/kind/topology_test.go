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
	"context"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/record"
)

// topology says which kube-apiserver the components talk to.
type topology string

const (
	// balanced is any, through the load balancer.
	balanced topology = "load-balancer"
	// ownNode is kubeadm's default, in which no election can break the local rule.
	ownNode topology = "own-node"
)

// order says which node is upgraded next. It goes by the leader of the moment, so that it means the same for every system.
type order string

const (
	// leaderFirst is the worst order: leadership has to move at every node.
	leaderFirst order = "leader-first"
	// leaderLast is the best one.
	leaderLast order = "leader-last"
)

// next chooses among the nodes that are left.
func (o order) next(left []string, leader string) string {
	return left[max(0, slices.IndexFunc(left, func(node string) bool { return (node == leader) == (o == leaderFirst) }))]
}

// choice returns the value of an environment variable, which must be one of the given ones. The first is the default.
func choice[T ~string](t *testing.T, variable string, values ...T) T {
	t.Helper()
	value := T(os.Getenv(variable))
	if value == "" {
		return values[0]
	}
	if !slices.Contains(values, value) {
		t.Fatalf("%s=%s must be one of %v", variable, value, values)
	}
	return value
}

// loadBalancer returns the name of its container.
func (h *hosts) loadBalancer(t *testing.T) string {
	t.Helper()
	names, err := h.Docker(t.Context(), nil, "ps", "--format={{.Names}}", "--filter=label=io.x-k8s.kind.cluster="+h.Name,
		"--filter=label=io.x-k8s.kind.role=external-load-balancer")
	must(t, err)
	if strings.TrimSpace(names) == "" {
		t.Fatalf("cluster %s has no load balancer", h.Name)
	}
	return strings.TrimSpace(names)
}

// useLoadBalancer points the components at the load balancer, from their next start on.
func (h *hosts) useLoadBalancer(t *testing.T) {
	t.Helper()
	for _, node := range h.Nodes {
		_, err := h.run(t.Context(), node, "", `cd /etc/kubernetes
sed -i "s|server: .*|$(grep -o 'server: .*' admin.conf)|" controller-manager.conf scheduler.conf`)
		must(t, err)
	}
	if h.Images == "local" {
		return
	}
	// kind's own load balancer is Envoy, which has to be told to close connections as the runbook asks. It reads a file that is moved.
	_, err := h.Exec(t.Context(), h.loadBalancer(t), "sh", "-c", `cd /home/envoy &&
sed 's|^  lb_policy: .*|&\n  close_connections_on_host_health_failure: true|; s|/healthz|/readyz|; s|interval: 2s|interval: 1s|; s|timeout: 3s|timeout: 2s|' cds.yaml >cds.new &&
mv cds.new cds.yaml`)
	must(t, err)
}

// checkTopology fails unless the audit logs show requests of every leader, served by other nodes only behind the load balancer.
func (h *hosts) checkTopology(t *testing.T, r record.Result) {
	t.Helper()
	elsewhere := false
	for _, c := range h.components {
		for _, term := range r.Leaders(c.Lease) {
			requests := r.Requests.Of(term)
			if len(requests) == 0 && term.Duration() > renewDeadline {
				t.Errorf("no audit log has a request of %s", term)
			}
			elsewhere = elsewhere || slices.ContainsFunc(requests, func(x record.Request) bool {
				// While two lead, the audit log does not say which of them has sent a request.
				ambiguous := slices.ContainsFunc(r.Overlaps(c.Lease), func(o framework.Overlap) bool { return o.Contains(x.Time) })
				return x.Server != term.Process.Node && !ambiguous
			})
		}
	}
	if elsewhere != (h.topology == balanced) {
		t.Errorf("TOPOLOGY=%s, and leaders were served by other nodes: %t", h.topology, elsewhere)
	}
}

// leadingNode returns the node that leads kube-controller-manager.
func (h *hosts) leadingNode(t *testing.T) string {
	t.Helper()
	began := time.Now()
	must(t, h.settle(t.Context(), began))
	return h.leading(t, h.components[0], began).Process.Node
}

// gatherLeaders restarts the leader of kube-scheduler until the node that leads kube-controller-manager leads both, so that an order
// of the nodes means the same for both.
func (h *hosts) gatherLeaders(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 3*settleLimit)
	defer cancel()
	scheduler := h.components[1]
	for {
		wanted, began := h.leadingNode(t), time.Now()
		node := h.leading(t, scheduler, began).Process.Node
		if node == wanted {
			return
		}
		_, err := h.Exec(ctx, node, "sh", "-c", "kill $(pgrep -x kube-scheduler)")
		must(t, err)
		must(t, h.recorder.WaitFor(ctx, "another leader of "+scheduler.Lease, began, func(r record.Recording) bool {
			next, ok := r.Leader(scheduler.Lease)
			return ok && next.Start.After(began)
		}))
	}
}
