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
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
	"github.com/lease-coordinator/coordinator/test/kind/record"
)

// The steps of docs/tasks/feature-gates.md, in its order.

const (
	generateKubeconfig = "On each control-plane node"
	turnOn             = "## Turn on the gates"
	strategyShown      = "Each Lease names the strategy"
)

// do runs a script on a node, from a folder of the repository, and ends the test if that fails.
func (h *hosts) do(t *testing.T, node, folder string, script guide.Script) {
	t.Helper()
	if said, err := h.run(t.Context(), node, folder, script.Text); err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
}

// await waits until the recording of what has happened since a moment shows something.
func (h *hosts) await(t *testing.T, what string, began time.Time, shows func(record.Recording) bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), settleLimit)
	defer cancel()
	must(t, h.recorder.WaitFor(ctx, what, began, shows))
	t.Logf("waited %s for %s", since(began), what)
}

// replica matches the end of a process's identity: its node, here or on the page, and a UUID.
var replica = regexp.MustCompile(`(cp-\d|upgrade-[a-z-]+-control-plane\d?)_[0-9a-f-]{36}`)

// shows runs the command that follows a sentence. It must print each line that the page shows, apart from which replicas are named.
func (h *hosts) shows(t *testing.T, sentence string) {
	t.Helper()
	h.showsAsOn(t, h.gates, sentence)
}

func (h *hosts) showsAsOn(t *testing.T, page *manual, sentence string) {
	t.Helper()
	command, shown, err := page.SessionAfter(sentence)
	must(t, err)
	lines := func(text string) (all []string) {
		for line := range strings.Lines(replica.ReplaceAllString(text, "REPLICA")) {
			all = append(all, strings.Join(strings.Fields(line), " "))
		}
		// A replica that was restarted leaves its LeaseCandidate behind for a while.
		return slices.Compact(all)
	}
	// A kubelet that has just restarted deletes its mirror Pods, and creates them again.
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	var printed string
	err = framework.WaitFor(ctx, "what the page shows", func(context.Context) (bool, error) {
		printed, err = h.run(t.Context(), h.Nodes[0], "", command.Text)
		return slices.Equal(lines(printed), lines(shown)), err
	})
	t.Logf("%s%s", command.Text, printed)
	if err != nil {
		t.Errorf("%v: after %q, the page shows\n%s", err, sentence, shown)
	}
}

func (h *hosts) installCoordinators(t *testing.T, image string) {
	t.Helper()
	// The image is on the nodes already.
	once, err := h.gates.script(t, "Once for the cluster").Without("make")
	must(t, err)
	began := time.Now()
	h.do(t, h.Nodes[0], "", once)
	for _, node := range h.Nodes {
		h.do(t, node, "", h.gates.script(t, generateKubeconfig))
		h.do(t, node, "config/static-pod", h.gates.script(t, "Then install the manifest", "registry.example.com/lease-coordinator:dev", image))
	}
	h.coordinators = true
	h.awaitCoordinator(t, began)
	h.shows(t, "one of the coordinators is active")
}

// awaitCoordinator waits until a coordinator is active that became so after a moment.
func (h *hosts) awaitCoordinator(t *testing.T, began time.Time) {
	t.Helper()
	h.await(t, "a lease-coordinator to be active", began, func(r record.Recording) bool {
		active, ok := r.Leader(coordinatorLock)
		return ok && active.Process.Kind == framework.CoordinatorKind && active.Start.After(began) && h.settled(r)
	})
}

// addFlags adds flags to the control plane, and returns those that it had before.
func (h *hosts) addFlags(t *testing.T, more ...guide.Flags) (before guide.Flags) {
	t.Helper()
	return h.addFlagsBy(t, h.gates.script(t, "Then have kubeadm rewrite the manifests"), more...)
}

// addFlagsBy is addFlags with the commands that rewrite the manifests.
func (h *hosts) addFlagsBy(t *testing.T, rewrite guide.Script, more ...guide.Flags) (before guide.Flags) {
	t.Helper()
	h.editFlags(t, rewrite, func(flags guide.Flags) guide.Flags {
		before = flags
		for _, added := range more {
			flags = flags.With(added)
		}
		return flags
	})
	return before
}

// editFlags changes the flags in the ClusterConfiguration, and has kubeadm rewrite the manifests on one node after another.
// It runs the checks after each node.
func (h *hosts) editFlags(t *testing.T, rewrite guide.Script, edit func(guide.Flags) guide.Flags, checks ...func(node string)) {
	t.Helper()
	h.storeFlags(t, edit)
	for _, node := range h.Nodes {
		h.step(t, node, "new flags", guide.Script{Text: strings.ReplaceAll(rewrite.Text, "cp-1", node)}, "")
		for _, check := range checks {
			check(node)
		}
	}
}

// storeFlags changes the flags in the ClusterConfiguration.
func (h *hosts) storeFlags(t *testing.T, edit func(guide.Flags) guide.Flags) {
	t.Helper()
	const key = "ClusterConfiguration"
	maps := h.Clientset().CoreV1().ConfigMaps(metav1.NamespaceSystem)
	config, err := maps.Get(t.Context(), "kubeadm-config", metav1.GetOptions{})
	must(t, err)
	flags, err := guide.ParseFlags(config.Data[key])
	must(t, err)
	config.Data[key], err = edit(flags).Into(config.Data[key])
	must(t, err)
	_, err = maps.Update(t.Context(), config, metav1.UpdateOptions{})
	must(t, err)
}

// seeElection has a cordon move a leader by preferredHolder.
func (h *hosts) seeElection(t *testing.T) {
	t.Helper()
	began := time.Now()
	h.await(t, "every replica to register", began, func(record.Recording) bool { return h.allRegistered(t.Context()) })
	h.shows(t, "Each replica registers a LeaseCandidate")
	must(t, h.settle(t.Context(), began))
	node := h.leading(t, h.components[1], began).Process.Node
	h.do(t, h.Nodes[0], "", h.gates.script(t, "cordon the node of kube-scheduler's leader", "cp-1", node))
	h.shows(t, "asks the leader to step down")
	h.await(t, "the leaders to leave "+node, began, func(r record.Recording) bool {
		return !slices.ContainsFunc(h.components, func(c *upgrade.Component) bool {
			leader, ok := r.Leader(c.Lease)
			return !ok || leader.Process.Node == node
		})
	})
	h.do(t, h.Nodes[0], "", h.gates.script(t, "Then undo the cordon", "cp-1", node))
}

// allRegistered reports whether each component has a LeaseCandidate of each node.
func (h *hosts) allRegistered(ctx context.Context) bool {
	candidates, err := h.Clientset().CoordinationV1beta1().LeaseCandidates(metav1.NamespaceSystem).List(ctx, metav1.ListOptions{})
	if err != nil {
		// The load balancer may have chosen a kube-apiserver that is starting.
		return false
	}
	registered := map[[2]string]bool{}
	for _, c := range candidates.Items {
		node, _, _ := strings.Cut(c.Name, "_")
		registered[[2]string{c.Spec.LeaseName, node}] = true
	}
	return len(registered) == len(h.components)*len(h.Nodes)
}

func (h *hosts) chooseStrategy(t *testing.T) {
	t.Helper()
	h.do(t, h.Nodes[0], "", h.gates.script(t, "A LeasePolicy sets"))
	h.shows(t, strategyShown)
	began := time.Now()
	h.do(t, h.Nodes[0], "", h.gates.script(t, "needs two more permissions"))
	for _, node := range h.Nodes {
		h.do(t, node, "", h.gates.script(t, "Add the flags to the coordinator"))
		h.await(t, "the flags on "+node, began, func(record.Recording) bool {
			_, err := h.Exec(t.Context(), node, "sh", "-c", "pgrep -f 'lease-strateg[y]=' && curl -fs http://127.0.0.1:10271/readyz")
			return err == nil
		})
	}
	h.awaitCoordinator(t, began)
	// The upgrade must show that the flags alone keep the strategy.
	h.do(t, h.Nodes[0], "", guide.Script{Text: "kubectl -n kube-system delete leasepolicy control-plane"})
}

// reinstallCoordinator deletes a node's manifest, as kubeadm reset does, and follows docs/tasks/static-pod.md for a node that joins.
func (h *hosts) reinstallCoordinator(t *testing.T) {
	t.Helper()
	const manifest, received = manifests + "lease-coordinator.yaml", "/root/lease-coordinator.yaml"
	node, page := h.Nodes[len(h.Nodes)-1], openManual(t, "docs/tasks/static-pod.md")
	h.do(t, node, "", guide.Script{Text: "rm " + manifest})
	h.doctorFinds(t, "without the manifest on "+node, "static-pod-missing")

	h.do(t, node, "", h.gates.script(t, generateKubeconfig))
	// The nodes have no ssh.
	content, err := h.Exec(t.Context(), h.Nodes[0], "cat", manifest)
	must(t, err)
	_, err = h.Docker(t.Context(), strings.NewReader(content), "exec", "-i", node, "tee", received)
	must(t, err)
	h.step(t, node, "copied manifest", page.script(t, "Copy the manifest from a node", "scp cp-1:"+manifest, "cp "+received), "")
	h.doctorFinds(t, "with the copied manifest on "+node)
	page.checkAllWereRun(t)
}

// checkLockStayedOurs fails if kube-apiserver's coordinator has been active since that time, at which ours were installed.
func (h *hosts) checkLockStayedOurs(t *testing.T, installed time.Time) {
	t.Helper()
	terms := h.recorder.Since(installed).Leaders(coordinatorLock)
	t.Logf("the active coordinators were %v", terms)
	for _, term := range terms {
		if term.Process.Kind != framework.CoordinatorKind {
			t.Errorf("kube-apiserver's coordinator was active while one of ours ran: %s, for %s", term, term.Duration())
		}
	}
}

// turnOff restores the flags and removes the coordinator. The components must then elect a leader by themselves.
func (h *hosts) turnOff(t *testing.T, flags guide.Flags, installed time.Time) {
	t.Helper()
	h.editFlags(t, h.gates.script(t, "## Turn it off"), func(guide.Flags) guide.Flags { return flags }, func(node string) {
		done := slices.Index(h.Nodes, node) + 1
		want := slices.Repeat([]string{"shutdown-delay-missing"}, done)
		if done == len(h.Nodes) {
			want = append(want, slices.Repeat([]string{"strategy-of-plain-election"}, len(h.components))...)
		}
		h.doctorFinds(t, "with the flags off on "+node, want...)
	})
	began := time.Now()
	h.checkLockStayedOurs(t, installed)
	for _, node := range h.Nodes {
		h.do(t, node, "", h.gates.script(t, "remove the coordinator from each node"))
	}
	h.coordinators = false
	h.await(t, "the coordinators to end", began, func(r record.Recording) bool {
		return h.settled(r) && !slices.ContainsFunc(r.Running, func(p framework.ProcessInfo) bool { return p.Kind == framework.CoordinatorKind })
	})
	h.doctorFinds(t, "without the static Pods", "coordinator-none")
	h.do(t, h.Nodes[0], "", h.gates.script(t, "Finally, from the root of the repository"))

	scheduler, stopped := h.components[1], time.Now()
	_, err := h.Exec(t.Context(), h.leading(t, scheduler, began).Process.Node, "pkill", "-x", "kube-scheduler")
	must(t, err)
	h.await(t, "a plain election", stopped, func(r record.Recording) bool {
		next, ok := r.Leader(scheduler.Lease)
		return ok && next.Start.After(stopped)
	})
}
