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
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
	"github.com/lease-coordinator/coordinator/test/kind/cluster"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
	"github.com/lease-coordinator/coordinator/test/kind/record"
)

// removalsEach is how often the node is removed with each election.
const removalsEach = 3

// The last old node leads both components, and is removed as Cluster API does it: with plain election, and then with the guard of
// docs/tasks/replace-machines.md. Between two removals it joins again, at the old version. -run TestMachineRemoval/guard leaves out
// plain election, and the comparison.
func TestMachineRemoval(t *testing.T) {
	r := startRemovals(t)
	var plain, guarded removalCosts
	if !t.Run("plain", func(t *testing.T) { plain = r.removeRepeatedly(t, r.leadByDefault) }) {
		return
	}
	t.Run("guard", func(t *testing.T) {
		r.installGuard(t)
		guarded = r.removeRepeatedly(t, r.leadByVersionRule)
	})
	t.Logf("seconds, as the median and range of %d removals:\n| | | leaderless | strict skew | two leaders |\n%s%s",
		removalsEach, plain.rows("plain election"), guarded.rows("with the guard"))
	for i, got := range guarded {
		if median(got.skew) > mostSkewUnattended || slices.Max(got.overlap) > 0 {
			t.Errorf("%s: want at most %s of strict skew, and never two leaders", got.program, mostSkewUnattended)
		}
		if plain != nil && median(got.leaderless) > median(plain[i].leaderless)/4 {
			t.Errorf("%s: want at most a quarter of plain election's time without a leader", got.program)
		}
	}
}

// removalCost has what each removal has cost one component.
type removalCost struct {
	program                   framework.ProcessKind
	leaderless, skew, overlap []time.Duration
}

// removalCosts are in the order of the components.
type removalCosts []removalCost

func (costs removalCosts) rows(election string) string {
	var rows strings.Builder
	for _, c := range costs {
		fmt.Fprintf(&rows, "| %s | %s | %s | %s | %s |\n", c.program, election, medianAndRange(c.leaderless), medianAndRange(c.skew), medianAndRange(c.overlap))
	}
	return rows.String()
}

// removals is a cluster with two nodes of the new version, and one of the old.
type removals struct {
	*hosts
	page  *manual
	image cluster.Image
	// old is the node that is removed. It is not the first one, on which the test runs its commands.
	old string
	new []string
	// removed is set until the old node has joined again.
	removed bool
}

// startRemovals replaces only the static Pods' images on the new nodes. kubeadm-config keeps the old version, for the node that joins.
func startRemovals(t *testing.T) *removals {
	t.Helper()
	h := newHosts(t, system{name: "removal", election: upgrade.Plain})
	r := &removals{hosts: h, page: openManual(t, "docs/tasks/replace-machines.md")}
	flags := r.clusterAPIFlags(t)
	r.image = h.up(t, unattendedFrom, unattendedTo)
	r.new, r.old = h.Nodes[:2], h.Nodes[2]
	h.storeFlags(t, func(stored guide.Flags) guide.Flags { return stored.With(flags) })
	for _, node := range h.Nodes {
		version := r.versionOf(node)
		if node != r.old {
			h.do(t, node, "", guide.Script{Text: h.upgradeManifest(framework.APIServerKind, version, flags.APIServer)})
		}
		h.do(t, node, "", guide.Script{Text: h.upgradeManifest(framework.ControllerManagerKind, version, flags.ControllerManager)})
		h.do(t, node, "", guide.Script{Text: h.upgradeManifest(framework.SchedulerKind, version, flags.Scheduler)})
	}
	r.awaitControlPlane(t)
	return r
}

// clusterAPIFlags returns the flags of the page's KubeadmControlPlane.
func (r *removals) clusterAPIFlags(t *testing.T) guide.Flags {
	t.Helper()
	block, err := r.page.Block("## Cluster API", "yaml")
	must(t, err)
	var plane struct {
		Spec struct {
			KubeadmConfigSpec struct{ ClusterConfiguration guide.Flags }
		}
	}
	must(t, yaml.Unmarshal([]byte(block), &plane))
	flags := plane.Spec.KubeadmConfigSpec.ClusterConfiguration
	if len(flags.ControllerManager.ExtraArgs) == 0 {
		t.Fatalf("the page's KubeadmControlPlane has no flag for kube-controller-manager:\n%s", block)
	}
	return flags
}

func (r *removals) versionOf(node string) string {
	if node == r.old {
		return unattendedFrom
	}
	return unattendedTo
}

// awaitControlPlane waits until every program runs at its node's version, and until the kubelets say so too.
func (r *removals) awaitControlPlane(t *testing.T) {
	t.Helper()
	var wanted []framework.ProcessInfo
	for _, node := range r.Nodes {
		for _, program := range []framework.ProcessKind{framework.APIServerKind, framework.ControllerManagerKind, framework.SchedulerKind} {
			wanted = append(wanted, framework.ProcessInfo{Node: node, Kind: program, Emulation: minor(r.versionOf(node))})
		}
	}
	must(t, r.settle(t.Context(), time.Now(), wanted...))
	for _, p := range wanted {
		r.awaitReadyPod(t, p.Node, string(p.Kind), func(pod corev1.Pod) bool {
			return pod.Labels["component"] == string(p.Kind) && strings.HasSuffix(pod.Spec.Containers[0].Image, ":"+r.versionOf(p.Node))
		})
	}
}

func (r *removals) awaitReadyPod(t *testing.T, node, name string, matches func(corev1.Pod) bool) {
	t.Helper()
	eventually(t, "a ready "+name+" on "+node, func(ctx context.Context) (bool, error) {
		pods, err := r.podsOn(ctx, node)
		return slices.ContainsFunc(pods, func(pod corev1.Pod) bool {
			statuses := pod.Status.ContainerStatuses
			return matches(pod) && pod.DeletionTimestamp == nil && len(statuses) > 0 && statuses[0].Ready
		}), err
	})
}

// installGuard installs the coordinator, adopts the control plane and adds the guard, as the pages print it.
func (r *removals) installGuard(t *testing.T) {
	t.Helper()
	r.rejoin(t)
	_, run := terminal(t, r.Cluster)
	run(`ln -s "$REPOSITORY/charts" . && ln -s "$("$REPOSITORY/hack/tool.sh" helm)" "$GOBIN/helm"`)
	// The image is on the nodes already.
	repository, tag, _ := strings.Cut(r.image.Name, ":")
	run(r.tools.script(t, "## Install and adopt", "registry.example.com/lease-coordinator", repository, "tag=dev", "tag="+tag).Text)
	if said := r.plugin(t, r.Nodes[0], r.tools.script(t, "Then adopt the control plane").Text); strings.Count(said, "OldestMinorVersion") < len(r.components) {
		t.Fatal("the components were not adopted with OldestMinorVersion")
	}
	run(r.page.script(t, "### With Helm").Text)
	// The page's doctor runs below. It may have more to say of an upgrade in progress, and of the earlier removals.
	rollout, err := r.page.script(t, "### Check").Without("kubectl lease-coordinator")
	must(t, err)
	run(rollout.Text)
	for _, outcome := range r.problems(t, "with the guard") {
		if strings.HasPrefix(outcome, "guard") || outcome == "no report" {
			t.Errorf("doctor finds %s", outcome)
		}
	}
}

func (r *removals) rejoin(t *testing.T) {
	t.Helper()
	if r.removed {
		r.joinMachine(t, r.old)
		r.removed = false
		r.awaitControlPlane(t)
	}
}

// leadsAll reports whether every component is led from one of the nodes.
func (r *removals) leadsAll(recording record.Recording, nodes ...string) bool {
	return !slices.ContainsFunc(r.components, func(c *upgrade.Component) bool {
		leader, led := recording.Leader(c.Lease)
		return !led || !slices.Contains(nodes, leader.Process.Node)
	})
}

// leadByDefault has the old node win plain election, by stopping the other replicas until it leads.
func (r *removals) leadByDefault(t *testing.T) {
	t.Helper()
	began := time.Now()
	if r.leadsAll(r.recorder.Since(began), r.old) {
		return
	}
	const files = "{kube-controller-manager,kube-scheduler}.yaml"
	for _, node := range r.new {
		r.do(t, node, "", guide.Script{Text: "mv " + manifests + files + " /etc/kubernetes/"})
	}
	r.await(t, "the old node to lead alone", began, func(recording record.Recording) bool {
		return r.leadsAll(recording, r.old) && !slices.ContainsFunc(recording.Running, func(p framework.ProcessInfo) bool {
			return p.Node != r.old && (p.Kind == framework.ControllerManagerKind || p.Kind == framework.SchedulerKind)
		})
	})
	for _, node := range r.new {
		r.do(t, node, "", guide.Script{Text: "mv /etc/kubernetes/" + files + " " + manifests})
	}
}

// leadByVersionRule waits for the coordinator to move the leaders to the old node, and for that node's guard.
func (r *removals) leadByVersionRule(t *testing.T) {
	t.Helper()
	r.await(t, "the old node to lead", time.Now(), func(recording record.Recording) bool { return r.leadsAll(recording, r.old) })
	r.awaitReadyPod(t, r.old, "guard", func(pod corev1.Pod) bool { return pod.Labels[v1alpha1.GuardLabel] == "true" })
}

// removeRepeatedly removes the old node, each time after lead has given it the leaders.
func (r *removals) removeRepeatedly(t *testing.T, lead func(*testing.T)) removalCosts {
	t.Helper()
	costs := make(removalCosts, len(r.components))
	for trial := range removalsEach {
		recording := r.remove(t, lead)
		result := record.Result{System: t.Name(), Recording: recording}
		operator := upgrade.Operator{
			RenewDeadline: renewDeadline, Replaced: recording.Replaced,
			Drained: func(p framework.ProcessInfo) bool { return p.Node == r.old },
		}
		for i, c := range r.components {
			verdict := operator.Judge(recording.Timeline, c)
			result.Verdicts = append(result.Verdicts, verdict)
			var overlap time.Duration
			for _, o := range verdict.Overlaps {
				overlap += o.Duration()
			}
			// A leader that is cut off may work on beside its successor, and the lease has a connected leader meanwhile.
			leaderless := max(0, recording.WithoutConnectedLeader(c.Lease)-overlap)
			t.Logf("removal %d: %s: %.1f s without a connected leader, %.1f s of strict skew, %.1f s with two leaders",
				trial+1, c.Kind, leaderless.Seconds(), verdict.Skewed().Seconds(), overlap.Seconds())
			costs[i].program = c.Kind
			costs[i].leaderless = append(costs[i].leaderless, leaderless)
			costs[i].skew = append(costs[i].skew, verdict.Skewed())
			costs[i].overlap = append(costs[i].overlap, overlap)
		}
		t.Logf("removal %d:\n%s", trial+1, result.Story())
	}
	return costs
}

// remove returns what has happened from the cordon of the old node to its deletion.
func (r *removals) remove(t *testing.T, lead func(*testing.T)) record.Recording {
	t.Helper()
	r.rejoin(t)
	r.arrange(t, lead)
	began := time.Now()
	step := func(name string, do func()) {
		must(t, r.recorder.Step(r.old, name, func() error { do(); return nil }))
	}
	step("drain", func() { t.Logf("the drain took %d rounds", r.drainInRounds(t, r.old)) })
	r.removed = true
	step("removal of the etcd member", func() { r.do(t, r.old, "", guide.Script{Text: removeEtcdMember}) })
	// A provider takes its time to end a machine. Until then, a leader that is cut off could work beside its successor.
	r.await(t, "leaders on the new nodes", began, func(recording record.Recording) bool {
		return !recording.Answering[r.old] && r.leadsAll(recording, r.new...)
	})
	must(t, framework.Pause(t.Context(), 5*time.Second))
	step("deletion", func() { r.deleteMachine(t, r.old) })
	return r.recorder.Since(began)
}

// arrange returns when the old node has led for a while beside all standbys. On a busy machine, a leader may lose its lease meanwhile.
func (r *removals) arrange(t *testing.T, lead func(*testing.T)) {
	t.Helper()
	const attempts = 3
	for range attempts {
		lead(t)
		r.awaitControlPlane(t)
		must(t, framework.Pause(t.Context(), 5*time.Second))
		if recording := r.recorder.Since(time.Now()); r.settled(recording) && r.leadsAll(recording, r.old) {
			return
		}
	}
	t.Fatalf("%s has lost its leaders %d times before its removal", r.old, attempts)
}
