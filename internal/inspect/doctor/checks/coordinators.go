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
	"maps"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/kube/sharding"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

var (
	inTreeYield = &Outcome{
		ID: "in-tree-yield", Severity: Note,
		When:   "It is active, and lease-coordinator leaves some leases to it.",
		Impact: "kube-apiserver coordinates a lease if the candidates use Kubernetes' own LeaseCandidate API and ask for the strategy OldestEmulationVersion. For those leases, a planned change of leader takes 15 to 20 s. lease-coordinator coordinates the other leases.",
		Remedy: "None needed. To let lease-coordinator coordinate all leases, start it with `--in-tree=replace` (Helm value `config.inTree=replace`).",
	}
	inTreeNotReplaced = &Outcome{
		ID: "in-tree-not-replaced", Severity: Warning,
		When:   "The built-in coordinator is active despite `--in-tree=replace`, as when all replicas of lease-coordinator are down.",
		Impact: "lease-coordinator is not active, and kube-apiserver's coordinator has taken over. It elects leaders by OldestEmulationVersion only. Other strategies, fast failover, moves off cordoned nodes, hand-offs, drains and pauses have stopped. Two replicas can lead at once if the nodes' clocks differ.",
		Remedy: "Start one replica of lease-coordinator with `--in-tree=replace`; it takes over by itself. A static Pod needs its manifest in /etc/kubernetes/manifests. If a replica is running, its log and its endpoint /readyz/coordinating say why it is not active.",
	}
	inTreeSilent = &Outcome{
		ID: "in-tree-silent", Severity: Warning,
		When:   "The feature gate CoordinatedLeaderElection is on, but the built-in coordinator is not active in any kube-apiserver.",
		Impact: "kube-apiserver cannot take over coordination if lease-coordinator stops.",
		Remedy: "Search kube-apiserver's log for the word leaderelection. Check that kube-apiserver runs with `--runtime-config=coordination.k8s.io/v1beta1=true`.",
	}
	inTreeElsewhere = &Outcome{
		ID: "in-tree-elsewhere", Severity: Warning,
		When:   "The built-in coordinator is active in some kube-apiserver. Yet every kube-apiserver that doctor reached has the feature gate CoordinatedLeaderElection off.",
		Impact: "A kube-apiserver that doctor did not reach has the feature gate on. Its coordinator writes Lease fields that the other kube-apiservers drop.",
		Remedy: "Give all kube-apiservers the same `--feature-gates=CoordinatedLeaderElection=...`.",
	}

	coordinatorNone = &Outcome{
		ID: "coordinator-none", Severity: Error,
		When:   "Neither lease-coordinator nor kube-apiserver's built-in coordinator is active.",
		Impact: "No strategy applies, and requests to move leadership are not carried out. Current leaders keep leading. When a leader stops, replicas that use plain leader election or this project's library elect a successor themselves. Replicas that use client-go's coordinated leader election stay without a leader.",
		Remedy: "Start the coordinator (" + manual + "tasks/deploy.md). If it is already running, doctor may be looking at the wrong Lease. In that case, give doctor the coordinator's values of `--leader-elect-resource-namespace`, `--leader-elect-resource-name` and `--in-tree`.",
	}
	coordinatorSilent = &Outcome{
		ID: "coordinator-silent", Severity: Error,
		When:   "A replica of lease-coordinator holds the lock, but has stopped renewing it. kube-apiserver's built-in coordinator is not active either.",
		Impact: "The coordinator has stopped, or cannot reach the API server. Current leaders keep leading. When a leader stops, replicas that use plain leader election or this project's library elect a successor themselves. Replicas that use client-go's coordinated leader election stay without a leader.",
		Remedy: "Check whether the coordinator's Pods are running: `kubectl -n NAMESPACE get pods`. Read their logs and their endpoint /readyz/coordinating.",
	}
	nothingRenews = &Outcome{
		ID: "no-lease-renews", Severity: Error,
		When:   "The coordinator has stopped renewing its lock, and every other Lease stopped being renewed at about the same time.",
		Impact: "The API server probably stores no writes. Every leader gives up, and none can be elected, with or without a coordinator.",
		Remedy: "Read kube-apiserver's log, and run `etcdctl alarm list`. An etcd that is out of space still answers reads and dry runs. Also check the webhooks that cover Leases.",
	}
	coordinatorInTree = &Outcome{
		ID: "coordinator-in-tree", Severity: Note,
		When:   "kube-apiserver's built-in coordinator is active, and lease-coordinator is not.",
		Impact: "kube-apiserver coordinates the leases that use the strategy OldestEmulationVersion. No other lease is coordinated.",
		Remedy: "If lease-coordinator is meant to run in this cluster, start it (" + manual + "tasks/deploy.md).",
	}
	coordinatorForeign = &Outcome{
		ID: "coordinator-foreign", Severity: Error,
		When:   "An unrelated program holds the coordinator's lock.",
		Impact: "No replica of the coordinator can become active while that program holds the Lease.",
		Remedy: "Make either the coordinator or that program use a different Lease. For the coordinator, set `--leader-elect-resource-name`.",
	}
	coordinatorsSeveral = &Outcome{
		ID: "coordinators-several", Severity: Warning,
		When:   "Several coordinators are active at once, because they use different locks.",
		Impact: "If their namespaces overlap, they coordinate the same leases, possibly with different settings.",
		Remedy: "If coordinators handle the same leases, give them the same values of `--leader-elect-resource-namespace`, `--leader-elect-resource-name` and `--in-tree`.",
	}

	versionSkew = &Outcome{
		ID: "coordinator-version-skew", Severity: Note,
		When:   "The coordinator's Pods run different images.",
		Impact: "A rollout is in progress, or has stopped half-way. Either version may be making the decisions, depending on which Pod is the active coordinator.",
		Remedy: "Check the rollout: `kubectl -n NAMESPACE rollout status deployment/lease-coordinator`. For static Pods, copy the same manifest to every host.",
	}

	policyNone = &Outcome{
		ID: "policy-none", Severity: Note,
		When:   "This project's admission policy for LeaseCandidates is not installed, as with a coordinator of single namespaces.",
		Impact: "Any user who may create a LeaseCandidate can become the holder of a Lease, even without permission to write that Lease.",
		Remedy: "Install the policies, with the Helm value `admissionPolicy.enabled=true` (see " + manual + "concepts/trust-model.md).",
	}
	policyUnbound = &Outcome{
		ID: "policy-unbound", Severity: Warning,
		When:   "An admission policy of this project is installed, but no binding enforces it.",
		Impact: "The policy has no effect.",
		Remedy: "Run `helm upgrade` with the Helm value `admissionPolicy.enabled=true` (with Helm 4, add `--server-side=true --force-conflicts`), which also creates the bindings. If you applied the policy yourself, apply its binding.",
	}
)

var coordinatorChecks = []Check{
	{ID: "in-tree", Question: "Does kube-apiserver's built-in coordinator renew its lock, the Lease kube-system/leader-election-controller?", Outcomes: []*Outcome{inTreeYield, inTreeNotReplaced, inTreeSilent, inTreeElsewhere}, needs: needsOfInTree, run: checkInTree},
	{ID: "coordinator", Question: "Does a replica of lease-coordinator renew its lock, the Lease of the replicas' own election?", Outcomes: []*Outcome{coordinatorNone, coordinatorSilent, coordinatorNotPermitted, coordinatorCrashing, standbyCrashing, nothingRenews, coordinatorInTree, coordinatorForeign, configurationRefused, configurationAwaitsRestart}, needs: needsOfCoordinator, run: checkCoordinator},
	{ID: "coordinators", Question: "Is only one coordinator active?", Outcomes: []*Outcome{coordinatorsSeveral}, needs: parts(PartLeases), run: checkCoordinators},
	{ID: "coordinator-version", Question: "Do all coordinators run the same version?", Outcomes: []*Outcome{versionSkew}, needs: parts(PartPods), run: checkVersions},
	{ID: "policy", Question: "Does an admission policy check who may become a candidate for which lease?", Outcomes: []*Outcome{policyNone, policyUnbound}, needs: parts(PartPolicies), run: checkPolicy},
}

// inTreeActive reports whether a kube-apiserver's own coordinator is active.
func (x *examination) inTreeActive() bool { return x.inTree.holding == heldByOther && x.inTree.alive }

// ours says which coordinator of this project is active, or that each shard has one; "" if that is not so.
func (x *examination) ours() string {
	if x.own.holding == heldByCoordinator && x.own.alive {
		return x.own.found
	}
	if n, of := shardsOf(x.activeLocks()); n > 0 && n == of {
		return fmt.Sprintf("one for each of %d shards", of)
	}
	return ""
}

// notInstalled reports whether there is no lock, Pod or permission of a coordinator.
func (x *examination) notInstalled() bool {
	return x.OwnLock.Lease == nil && x.OwnLock.Unknown == "" && len(x.Pods.List) == 0 && len(x.activeLocks()) == 0 &&
		x.Rights.Unknown == "" && x.Rights.Granted() == 0
}

func (l Lock) about() object { return object{"Lease", l.Key.Namespace, l.Key.Name} }

func needsOfInTree(x *examination) []Part {
	if x.inTreeActive() {
		return []Part{PartSettings, PartLocks, PartLeases, PartGate}
	}
	return []Part{PartLocks, PartGate}
}

func checkInTree(x *examination, f *findings) {
	s, about := x.inTree, x.InTreeLock.about()
	switch {
	case s.unknown != "":
		f.unchecked(about, s.unknown)
	case x.inTreeActive() && x.gate == gateOff:
		f.add(inTreeElsewhere, about, s.found)
	case x.inTreeActive() && x.Replace:
		f.add(inTreeNotReplaced, about, s.found)
	case x.inTreeActive() && x.ours() != "":
		f.add(inTreeYield, about, "active: "+s.found)
	case x.inTreeActive():
		f.fine("active: " + s.found)
	case s.holding == heldByCoordinator && s.alive:
		f.fine("replaced by lease-coordinator: " + s.found)
	case x.gate == gateOn || x.gate == gateMixed:
		f.add(inTreeSilent, about, s.found)
	case x.gate == gateUnknown:
		f.fine("not active")
	default:
		f.fine("not active: the gate is off")
	}
}

func needsOfCoordinator(x *examination) []Part {
	switch {
	case x.ours() != "":
		return []Part{PartSettings}
	case x.notInstalled():
		return installationParts()
	}
	return []Part{PartSettings, PartLocks, PartLeases}
}

func checkCoordinator(x *examination, f *findings) {
	s, about := x.own, x.OwnLock.about()
	switch {
	case s.unknown != "":
		f.unchecked(about, s.unknown)
	case x.ours() != "":
		f.fine("active: " + x.ours())
		x.checkConfiguration(f)
	case s.holding == heldByOther && !x.Replace && s.alive:
		f.add(coordinatorForeign, about, s.found)
	case x.inTreeActive():
		f.add(coordinatorInTree, about, s.found)
	case s.holding == heldByCoordinator && x.allStoppedWith(x.OwnLock.Lease):
		f.add(nothingRenews, cluster, "no other Lease is renewed either: "+s.found)
	case s.holding == heldByCoordinator:
		x.explainAbsence(f, coordinatorSilent)
	case x.inTree.holding == heldByCoordinator && x.inTree.alive:
		f.fine("active in the in-tree coordinator's place: " + x.inTree.found)
	case x.notInstalled():
		f.add(coordinatorNone, cluster, "lease-coordinator is not installed")
	default:
		x.explainAbsence(f, coordinatorNone)
	}
	x.checkFailingPods(f)
}

// heartbeatPeriod is how often a kube-apiserver renews its own Lease, with a margin.
const heartbeatPeriod = 12 * time.Second

// allStoppedWith reports whether the other Leases were last renewed when the lock was. One leader may have shared the coordinator's node,
// so it takes two, or the heartbeat of a kube-apiserver.
func (x *examination) allStoppedWith(lock *coordinationv1.Lease) bool {
	renewed := func(l *coordinationv1.Lease) time.Time { return protocol.Read(leaseByServerClock(l)).Renewed.Time() }
	stopped := 0
	for _, l := range x.Leases.List {
		switch after := renewed(l).Sub(renewed(lock)); {
		case l.Namespace == lock.Namespace && l.Name == lock.Name, after < -heartbeatPeriod:
		case after > heartbeatPeriod, x.Now.Sub(renewed(l)) <= heartbeatPeriod:
			return false
		default:
			stopped++
		}
	}
	return x.Leases.Only == "" && (stopped > 1 || stopped == 1 && x.APIServers > 0)
}

func checkCoordinators(x *examination, f *findings) {
	if x.Leases.Unknown != "" {
		f.unchecked(cluster, x.Leases.Unknown)
		return
	}
	locks := x.activeLocks()
	if n, of := shardsOf(locks); n > 0 {
		f.fine(fmt.Sprintf("active for %d of %d shards", n, of))
		return
	}
	if len(locks) <= 1 {
		f.fine(plural(len(locks), "active coordinator"))
		return
	}
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(locks)) {
		parts = append(parts, locks[key]+" by "+key)
	}
	f.add(coordinatorsSeveral, cluster, strings.Join(parts, ", "))
}

// shardsOf returns how many shards of how many the locks are for; 0 if they are not all shards of one set of coordinators.
func shardsOf(locks map[string]string) (n, of int) {
	var base string
	for _, key := range slices.Sorted(maps.Keys(locks)) {
		name, shard := sharding.OfLock(key)
		if shard.Of == 0 || base != "" && (name != base || shard.Of != of) {
			return 0, 0
		}
		base, of = name, shard.Of
	}
	return len(locks), of
}

// activeLocks returns the holders of the locks under which coordinators of this project are active.
func (x *examination) activeLocks() map[string]string {
	locks := map[string]string{}
	see := func(l Lock) {
		if s := l.state(x.Now); s.holding == heldByCoordinator && s.alive {
			locks[l.Key.String()] = s.holder
		}
	}
	for _, l := range x.Leases.List {
		lock := Lock{Lease: l}
		lock.Key.Namespace, lock.Key.Name = l.Namespace, l.Name
		see(lock)
	}
	see(x.InTreeLock)
	see(x.OwnLock)
	return locks
}

func checkVersions(x *examination, f *findings) {
	if x.Pods.Unknown != "" {
		f.unchecked(cluster, x.Pods.Unknown)
		return
	}
	images := map[string][]Pod{}
	for _, p := range x.Pods.List {
		images[p.Image] = append(images[p.Image], p)
	}
	switch names := slices.Sorted(maps.Keys(images)); len(names) {
	case 0:
		f.fine("no Pod has the label app.kubernetes.io/name=lease-coordinator")
	case 1:
		f.fine(fmt.Sprintf("%s of %s", plural(len(x.Pods.List), "Pod"), names[0]))
	default:
		var parts []string
		for _, image := range names {
			first := images[image][0]
			parts = append(parts, fmt.Sprintf("%s of %s (%s/%s)", plural(len(images[image]), "Pod"), image, first.Namespace, first.Name))
		}
		f.add(versionSkew, cluster, strings.Join(parts, ", "), values{"NAMESPACE": x.Pods.List[0].Namespace})
	}
}

func checkPolicy(x *examination, f *findings) {
	p := x.Policies
	var unbound []string
	for _, name := range p.Installed {
		if !slices.Contains(p.Bound, name) {
			unbound = append(unbound, name)
		}
	}
	switch {
	case p.Unknown != "":
		f.unchecked(cluster, p.Unknown)
	case len(p.Installed) == 0:
		f.add(policyNone, cluster, "no ValidatingAdmissionPolicy of "+v1alpha1.Group)
	case len(unbound) > 0:
		f.add(policyUnbound, cluster, "without a binding: "+few(unbound))
	default:
		f.fine("in effect: " + few(p.Installed))
	}
}
