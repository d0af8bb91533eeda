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

package checks

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election/announced"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

const unguardedImpact = "When the machine is removed, a leader on it may lose its lease, as with plain leader election."

var (
	guardIgnored = &Outcome{
		ID: "guard-ignored", Severity: Warning,
		When:   "The coordinator does not watch Pods, ignores cordons, or does not coordinate the lease of kube-controller-manager or kube-scheduler. Or the guard is in the coordinator's namespace instead of `kube-system`.",
		Impact: "The guard makes drains longer, and moves no leader.",
		Remedy: "Set it up as in " + manual + "tasks/replace-machines.md, or remove it.",
	}
	guardMissing = &Outcome{
		ID: "guard-missing", Severity: Warning,
		When:   "No guard Pod runs on a control-plane node that is not cordoned.",
		Impact: unguardedImpact,
		Remedy: "None needed if an upgrade has just added this machine. Otherwise give the guard one replica for each control-plane node (Helm value `guard.replicas`), and see why a Pod does not start: `kubectl -n kube-system describe pods -l lease-coordinator.dev/guard`.",
	}
	guardSurplus = &Outcome{
		ID: "guard-surplus", Severity: Note,
		When:   "There are more guard Pods than control-plane nodes.",
		Impact: "The further Pods stay pending, so deploy tools that wait for the Deployment time out.",
		Remedy: "None needed while a machine is being replaced. Otherwise give the guard one replica for each control-plane node (Helm value `guard.replicas`).",
	}
	guardShort = &Outcome{
		ID: "guard-short", Severity: Warning,
		When:   "A guard Pod's grace period is too short for the renew deadline of kube-controller-manager or kube-scheduler.",
		Impact: unguardedImpact,
		Remedy: "Let the guard sleep for SUBJECT (Helm value `guard.sleepSeconds`), within a grace period that is 5 s longer. Or shorten the component's `--leader-elect-renew-deadline`.",
	}
	guardToleratesCordon = &Outcome{
		ID: "guard-tolerates-cordon", Severity: Warning,
		When:   "A guard Pod tolerates the taint `node.kubernetes.io/unschedulable`.",
		Impact: "The replacement of an evicted guard can return to the cordoned node, so a drain by Cluster API may never end.",
		Remedy: "Give each of the guard's tolerations the key of one of your own taints (Helm value `guard.tolerations`).",
	}
)

var guardChecks = []Check{{
	ID: "guard", Question: "If a guard for Cluster API or kOps is installed, does it run on each control-plane node, and can its eviction move the leaders?",
	Outcomes: []*Outcome{guardIgnored, guardMissing, guardSurplus, guardShort, guardToleratesCordon}, needs: electionsAnd(PartGuards, PartPods, PartControlPlane), run: checkGuard,
}}

// Guards has the Pods with v1alpha1.GuardLabel, of any namespace.
type Guards struct {
	Pods []*corev1.Pod
	// Nodes lists the control-plane nodes. They are read only if Pods is not empty.
	Nodes []podcandidate.Node
	// Unknown says why the Pods could not be read, and NodesUnknown why the Nodes could not.
	Unknown, NodesUnknown string
}

func checkGuard(x *examination, f *findings) {
	if unknown := x.Guards.Unknown; unknown != "" {
		if slices.ContainsFunc(ledger.ControlPlaneLeases(), func(key types.NamespacedName) bool { return x.contestOf(key) != nil }) {
			f.unchecked(cluster, unknown)
		} else {
			f.fine("no lease of the control plane is known to need one")
		}
		return
	}
	var guards []*corev1.Pod
	for _, pod := range x.Guards.Pods {
		switch {
		case podinfo.Finished(pod):
		case pod.Namespace == announced.GuardNamespace:
			guards = append(guards, pod)
		case slices.ContainsFunc(x.Pods.List, func(coordinator Pod) bool { return coordinator.Namespace == pod.Namespace }):
			// Report a misplaced guard only in a coordinator's namespace. Elsewhere, the Pod may belong to a tenant.
			f.add(guardIgnored, object{"Pod", pod.Namespace, pod.Name}, "only a Pod in "+announced.GuardNamespace+" can be a guard")
		}
	}
	summary := "none is installed"
	if len(guards) > 0 {
		x.checkGuardIsFollowed(f)
		x.checkGuardPods(guards, f)
		x.Guards.checkNodes(guards, f)
		summary = plural(len(guards), "guard Pod")
	}
	if len(f.list) == 0 {
		f.fine(summary)
	}
}

func (x *examination) contestOf(key types.NamespacedName) *contest {
	if i := slices.IndexFunc(x.contests, func(c contest) bool { return c.key == key }); i >= 0 {
		return &x.contests[i]
	}
	return nil
}

func (x *examination) checkGuardIsFollowed(f *findings) {
	for _, key := range ledger.ControlPlaneLeases() {
		about := object{"Lease", key.Namespace, key.Name}
		switch c := x.contestOf(key); {
		case !x.knowsLeasesOf(key.Namespace):
			f.unchecked(about, "the leases of "+key.Namespace+" could not be read")
		case len(x.Namespaces) > 0 && !slices.Contains(x.Namespaces, key.Namespace):
			f.add(guardIgnored, about, "no coordinator handles its namespace, so it does not follow the guard")
		case c == nil:
			f.add(guardIgnored, about, "it is not adopted and has no candidates, so it does not follow the guard")
		case c.explanation.Failover.NoProof == podinfo.PodsNotWatched:
			f.add(guardIgnored, about, "the coordinator does not watch Pods, so it does not see the guard")
		case !slices.Contains(x.Settings.DrainOnEviction, key):
			f.add(guardIgnored, about, "the coordinator ignores cordons, and with them the guard")
		}
	}
}

func (x *examination) checkGuardPods(guards []*corev1.Pod, f *findings) {
	var needed time.Duration
	for _, pod := range x.ControlPlane.Components {
		needed = max(needed, announced.NeededDelay(announced.TimingsOf(pod)))
	}
	for _, pod := range guards {
		about := object{"Pod", pod.Namespace, pod.Name}
		if gracePeriod := announced.GracePeriod(pod); gracePeriod < needed {
			f.add(guardShort, about, fmt.Sprintf("has a grace period of %s, and a leader needs %s to step down", seconds(gracePeriod), seconds(needed)),
				values{"SUBJECT": fmt.Sprintf("%.0f s", needed.Seconds())})
		}
		if slices.ContainsFunc(pod.Spec.Tolerations, toleratesCordon) {
			f.add(guardToleratesCordon, about, "can be scheduled on a cordoned node")
		}
	}
}

func toleratesCordon(t corev1.Toleration) bool {
	return (t.Key == "" || t.Key == corev1.TaintNodeUnschedulable) && (t.Effect == "" || t.Effect == corev1.TaintEffectNoSchedule)
}

// checkNodes reports control-plane nodes without a guard, and surplus guards. A cordoned node needs no guard, and the replacement of its
// evicted guard is expected to be Pending.
func (g Guards) checkNodes(guards []*corev1.Pod, f *findings) {
	if g.NodesUnknown != "" {
		f.unchecked(cluster, g.NodesUnknown)
		return
	}
	for _, node := range g.Nodes {
		isGuarded := slices.ContainsFunc(guards, func(pod *corev1.Pod) bool { return pod.Spec.NodeName == node.Name && podinfo.ReportedRunning(pod) })
		if !isGuarded && !node.Cordoned {
			f.add(guardMissing, object{"Node", "", node.Name}, "no guard Pod runs on it")
		}
	}
	staying := slices.DeleteFunc(slices.Clone(guards), func(pod *corev1.Pod) bool { return pod.DeletionTimestamp != nil })
	if len(staying) > len(g.Nodes) {
		f.add(guardSurplus, cluster, plural(len(staying), "guard Pod")+" for "+plural(len(g.Nodes), "control-plane node"))
	}
}
