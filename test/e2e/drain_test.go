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

package e2e

import (
	"errors"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// A drain belongs to the node, also under a strategy that only the coordinator knows.
func TestDrain(t *testing.T) {
	t.Parallel()
	for name, strategy := range map[string]string{"built-in": "OldestEmulationVersion", "custom": "example.com/NearDatabase"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArena(t, framework.GateOff)
			a.allowWorkers()
			start := func(name, node string) *framework.Candidate {
				w := a.worker(name, "1.36", func(o *framework.WorkerOptions) {
					o.Env, o.Args = []string{"NODE_NAME=" + node}, []string{"--strategy=" + strategy}
				})
				a.waitCandidate(name)
				return w
			}
			run := func(want int, says string, args ...string) {
				t.Helper()
				if code, said := a.leasectlAsAdmin(args...); code != want || !strings.Contains(strings.Join(strings.Fields(said), " "), says) {
					t.Fatalf("%q: exit code %d, want %d and %q:\n%s", args, code, want, says, said)
				}
			}
			// Nodes are not namespaced.
			empty := a.ns + "-empty"
			a.createAll(&corev1.Node{Name: empty}, &coordinationv1.Lease{
				Namespace: a.ns, Name: "plain",
				Spec: coordinationv1.LeaseSpec{HolderIdentity: new("n1_x"), RenewTime: new(metav1.NowMicro()), LeaseDurationSeconds: new(int32(600))},
			})
			first := start("first", "n1")
			a.waitLeader("first", patience)
			second := start("second", "n2")

			run(2, `there is no node or candidate "n9"`, "drain", "n9", "--yes")
			run(0, "is not drained", "undrain", empty, "--yes")
			run(3, "cannot tell whether these run on "+empty+": first", "drain", empty, "--yes")
			run(0, "No leader changes", "drain", empty, "--yes", "--ignore-unplaced")
			run(0, "second leads", "drain", "n1", "--yes", "--allow-skew")
			run(0, "cannot move "+a.ns+"/plain", "drain", "n1", "--yes")
			run(0, empty+",n1", "list")

			a.must(first.Terminate(a.ctx))
			restarted, late, third := start("restarted", "n1"), start("late", empty), start("third", "n3")
			a.must(second.Terminate(a.ctx))
			a.waitLeader("third", patience)
			a.must(late.Terminate(a.ctx))
			a.must(third.Terminate(a.ctx))
			a.waitLeader("restarted", patience)
			run(0, "leader restarted is drained", "list")
			run(3, "no candidate on another node can lead", "drain", "node/n1", "--yes")
			a.led("first", "second", "third", "restarted")

			a.must(restarted.Terminate(a.ctx))
			run(0, "lead again", "undrain", "n1", "--yes")
			run(0, "lead again", "undrain", empty, "--yes")
			for name := range a.get().Annotations {
				if strings.Contains(name, "drain") || strings.Contains(name, "handoff") {
					t.Errorf("annotation %s is left", name)
				}
			}
			a.safe()
		})
	}
}

// Candidates know their Node by its short name. A drain needs no coordinator that reads Nodes, and an autoscaler's taint does.
func TestNodeNamedUnlikeItsHost(t *testing.T) {
	t.Parallel()
	for name, on := range map[string]func(*testing.T) *arena{
		"drain": func(t *testing.T) *arena { return newArena(t, framework.GateOff) },
		"taint": func(t *testing.T) *arena { return newArenaOn(t, withPods(t)) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := on(t)
			a.allowWorkers()
			start := func(name string) *corev1.Node {
				host := a.ns + "-" + name
				node := &corev1.Node{Name: host + ".ec2.internal"}
				a.createAll(node)
				a.worker(name, "1.36", func(o *framework.WorkerOptions) { o.Env = []string{"NODE_NAME=" + host} })
				return node
			}
			node := start("first")
			a.waitLeader("first", patience)
			start("second")
			if name == "taint" {
				node.Spec.Taints = []corev1.Taint{{Key: "karpenter.sh/disrupted", Effect: corev1.TaintEffectNoSchedule}}
				a.must(a.cluster.Client().Update(a.ctx, node))
			} else {
				a.waitCandidate("second")
				if code, said := a.leasectlAsAdmin("drain", "node/"+node.Name, "--yes"); code != 0 || !strings.Contains(said, "second leads") {
					t.Fatalf("exit code %d:\n%s", code, said)
				}
				if _, said := a.leasectlAsAdmin("explain"); !strings.Contains(said, "it is drained") {
					t.Errorf("the drain does not apply to the candidate:\n%s", said)
				}
			}
			a.waitLeader("second", patience)
			a.led("first", "second")
			a.safe()
		})
	}
}

// leasectlAsAdmin runs the plugin in the namespace of the arena's lease, and returns its exit code and all that it prints.
func (a *arena) leasectlAsAdmin(args ...string) (int, string) {
	a.Helper()
	namespace, _, _ := strings.Cut(a.lease, "/")
	return a.node.Leasectl(a.ctx, append(args, "--namespace="+namespace)...)
}

// The manual's upgrade runs kubectl drain first, which evicts leaders whose Leases still name them.
func TestDrainAfterAnEviction(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true}))
	a.must(errors.Join(a.cluster.ApplyKustomization(a.ctx, "config/crd"), a.cluster.InstallPods(a.ctx)))
	coordinator := startCoordinators(t, a.ctx, a.node, 1, append(patientLock(a.cluster), "--watch-pods")...)[0]
	lease, leader := a.adoptedWith("l", "fastFailover: false")
	a.createAll(&corev1.Node{Name: "drained"}, &corev1.Node{Name: leader.Spec.NodeName})
	a.waitPolicy("l", v1alpha1.PolicyCoordinated, "")
	a.must(a.cluster.Client().Delete(a.ctx, leader, client.GracePeriodSeconds(0)))

	// drain calls meanwhile every few seconds until the command has ended.
	drain := func(wantCode int, wantText string, meanwhile func(), flags ...string) {
		t.Helper()
		var code int
		var said string
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			code, said = a.node.Leasectl(a.ctx, append([]string{"drain", "drained", "--yes", "--namespace=" + a.ns}, flags...)...)
		}()
		for ticks := time.Tick(3 * time.Second); ; {
			select {
			case <-ticks:
				meanwhile()
			case <-ended:
				if code != wantCode || !strings.Contains(said, wantText) {
					t.Fatalf("exit code %d, want %d and %q:\n%s", code, wantCode, wantText, said)
				}
				return
			}
		}
	}
	began := time.Now()
	drain(3, "--timeout expired after 1s, and nothing was changed", func() {
		if time.Since(began) > 30*time.Second {
			t.Fatal("drain outlasts its timeout")
		}
	}, "--dry-run", "--timeout=1s")
	// A leader that renews runs somewhere, although it has no Pod. A running coordinator could report that before drain looks again.
	a.must(coordinator.Freeze(a.ctx))
	drain(3, "cannot tell whether", func() { a.renew(lease) })
	a.must(coordinator.Thaw())
	drain(0, "Keep leadership off", func() { a.patch(lease, `{"spec": {"holderIdentity": ""}}`) })
}
