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
	"slices"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
	"github.com/lease-coordinator/coordinator/test/kind/record"
)

// absence is how long something is taken away from leaders that should stay: longer than their leases last.
const absence = 20 * time.Second

// leading returns the leader of a component.
func (h *hosts) leading(t *testing.T, c *upgrade.Component, began time.Time) framework.Term {
	t.Helper()
	leader, ok := h.recorder.Since(began).Leader(c.Lease)
	if !ok {
		t.Fatalf("nobody leads %s", c.Lease)
	}
	return leader
}

// movesFrom waits until other nodes lead what a node led, and says how long that took.
func (h *hosts) movesFrom(t *testing.T, node string, led []*upgrade.Component, began time.Time) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for _, c := range led {
		var next framework.Term
		must(t, h.recorder.WaitFor(ctx, "another leader of "+c.Lease, began, func(r record.Recording) bool {
			var ok bool
			next, ok = r.Leader(c.Lease)
			return ok && next.Process.Node != node && next.Start.After(began)
		}))
		t.Logf("%s: led by %s %.1f s later", c.Kind, next.Process.Node, next.Start.Sub(began).Seconds())
	}
}

// victim is the node that leads kube-controller-manager, and all that it leads. With a coordinator on every node, it arranges the worst
// case first: the active one is on that node, too.
func (h *hosts) victim(t *testing.T) (node string, led []*upgrade.Component, began time.Time) {
	t.Helper()
	if h.coordinators {
		began = time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		must(t, framework.WaitFor(ctx, "the leaders to move to the active coordinator", func(ctx context.Context) (bool, error) {
			r := h.recorder.Since(began)
			active, together := r.Leader(coordinatorLock)
			for _, c := range h.components {
				if leader, ok := r.Leader(c.Lease); !ok || leader.Process.Node != active.Process.Node {
					// It is refused until a process that has just restarted has registered.
					_, _ = h.run(ctx, active.Process.Node, "", "kubectl lease-coordinator handoff --yes "+c.Lease+" --to "+active.Process.Node)
					together = false
				}
			}
			return together, nil
		}))
		must(t, h.settle(t.Context(), began))
	}
	began = time.Now()
	node = h.leading(t, h.components[0], began).Process.Node
	led = slices.DeleteFunc(slices.Clone(h.components), func(c *upgrade.Component) bool {
		return h.leading(t, c, began).Process.Node != node
	})
	return node, led, began
}

func (h *hosts) pauseNode(t *testing.T) {
	node, led, began := h.victim(t)
	resume, err := h.recorder.Pause(t.Context(), node)
	must(t, err)
	defer func() {
		must(t, resume())
		// The resumed leaders believe that they lead until their renew deadline, so the control plane looks settled at once.
		for _, c := range led {
			h.await(t, "the resumed "+string(c.Kind)+" to stop leading", began, func(r record.Recording) bool {
				return !slices.ContainsFunc(r.Leaders(c.Lease), func(term framework.Term) bool { return term.Ongoing && term.Start.Before(began) })
			})
		}
		must(t, h.settle(t.Context(), began))
		for _, c := range led {
			for _, o := range h.recorder.Since(began).Overlaps(c.Lease) {
				t.Logf("%s: %s went on for %.1f s after its node did", c.Kind, o.A, o.Duration().Seconds())
			}
		}
	}()
	h.movesFrom(t, node, led, began)
}

func (h *hosts) restartNode(t *testing.T) {
	node, led, began := h.victim(t)
	_, err := h.Docker(t.Context(), nil, "restart", node)
	must(t, err)
	h.movesFrom(t, node, led, began)
	must(t, h.settle(t.Context(), began))
	t.Logf("everything runs again %s after %s was restarted", since(began), node)
}

func (h *hosts) loseEtcd(t *testing.T) {
	node, led, began := h.victim(t)
	_, err := h.Exec(t.Context(), node, "mv", manifests+"etcd.yaml", "/root/")
	must(t, err)
	defer func() {
		_, err := h.Exec(context.WithoutCancel(t.Context()), node, "mv", "/root/etcd.yaml", manifests)
		must(t, err)
		must(t, h.settle(t.Context(), began))
	}()
	h.movesFrom(t, node, led, began)
}

// Components talk to the kube-apiserver of their own node.
func (h *hosts) loseLoadBalancer(t *testing.T) {
	balancer := h.loadBalancer(t)
	began := time.Now()
	_, err := h.Docker(t.Context(), nil, "pause", balancer)
	must(t, err)
	defer func() {
		_, err := h.Docker(context.WithoutCancel(t.Context()), nil, "unpause", balancer)
		must(t, err)
		must(t, h.settle(t.Context(), began))
	}()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	must(t, h.recorder.WaitFor(ctx, "time to pass", began, func(r record.Recording) bool { return time.Since(began) > absence }))
	for _, c := range h.components {
		if terms := h.recorder.Since(began).Leaders(c.Lease); len(terms) != 1 || !terms[0].Ongoing {
			t.Errorf("%s changed its leader: %v", c, terms)
		}
	}
}
