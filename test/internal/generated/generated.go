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

// Package generated describes clusters in ordinary situations, and stores them in an API server as their replicas, kubelets and coordinator
// would have. It runs no coordinator, and decides nothing: tests ask the product what it makes of each cluster.
package generated

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Kind is how the replicas of a cluster take part in their elections.
type Kind string

// The kinds of replica.
const (
	// ClientGo replicas register Kubernetes' own LeaseCandidates, and do not name their Pods.
	ClientGo Kind = "client-go"
	// Wrapped replicas use the candidate library in labelled Pods. Only their Pods say on which nodes they run.
	Wrapped Kind = "wrapped"
	// Adopted replicas use plain election, and a LeasePolicy selects their Pods.
	Adopted Kind = "adopted"
	// Plain replicas use plain election, and are not adopted yet.
	Plain Kind = "plain"
)

// Situation is what has happened to all leases of a cluster. Each has the replicas a, b and c, on nodes of their own. Unless the situation
// says otherwise, their versions are equal, and a leads, which no strategy has a reason to change.
type Situation string

// The situations.
const (
	Healthy Situation = "healthy"
	// MixedVersions: b runs an older minor release than a and c.
	MixedVersions Situation = "mixed-versions"
	// PatchRelease: b runs an older patch release than a, and c a newer one.
	PatchRelease Situation = "patch-release"
	// Misplaced: b leads, although a has the zone and the labels that the custom strategies prefer.
	Misplaced Situation = "misplaced"
	// Cordon and Drain are of a's node.
	Cordon Situation = "cordon"
	Drain  Situation = "drain"
	// LastOldCordoned: a's node is cordoned, and the others run a newer minor release.
	LastOldCordoned Situation = "last-old-cordoned"
	// Crashed: a's container has just exited, and its claim has not expired.
	Crashed Situation = "crashed"
	// ReleasedInUpgrade: as MixedVersions, and a has just released the lease.
	ReleasedInUpgrade Situation = "released-in-upgrade"
	NoCoordinator     Situation = "no-coordinator"
	// TwoLeases: each Pod has a second container with a Lease of its own, which b holds. The first container has long failed to start in
	// every Pod, and the Pod that last led with it is gone.
	TwoLeases Situation = "two-leases"
	// CordonsIgnored and PodsNotWatched are Misplaced under a coordinator with --ignore-cordons, or without --watch-pods.
	CordonsIgnored Situation = "cordons-ignored"
	PodsNotWatched Situation = "pods-not-watched"
	// UnusedPattern: the coordinator's configuration names the leases of teams that the cluster does not have yet.
	UnusedPattern Situation = "unused-pattern"
	// Restarted: a's container restarted once before a began to lead, and has run since.
	Restarted Situation = "restarted"
	// Renamed: a release has replaced all Pods, and elects on a Lease of another name. Only the former Lease is adopted.
	Renamed             Situation = "renamed"
	RenamedAndRestarted Situation = "renamed-and-restarted"
	// OneCloudController: a ControlPlane also has cloud-controller-manager, as a Deployment whose only replica is a.
	OneCloudController Situation = "one-cloud-controller"
)

// Strategies is a set of strategies. A cluster has one workload for each.
type Strategies string

// The sets of strategies. Those that fail are apart, so that their warnings do not decide the exit codes of all clusters.
const (
	// Working has the built-in strategies, the samples', and one that ranks by zone and then by version. LeasePolicies name them.
	Working Strategies = "working"
	// Failing has a strategy that fails for every candidate, and one that fails for b alone. The configuration file names them, over
	// LeasePolicies for NewestBinaryVersion.
	Failing Strategies = "failing"
	// Single has only Rollout. It saves time in situations that do not depend on the strategy.
	Single Strategies = "single"
	// ControlPlane has OldestMinorVersion, for the static Pods of kube-scheduler and kube-controller-manager. Such clusters share kube-system,
	// so only one can be stored at a time.
	ControlPlane Strategies = "control-plane"
)

// Cluster is a namespace and three nodes.
type Cluster struct {
	Kind       Kind
	Situation  Situation
	Strategies Strategies
}

// All returns every kind of replica under every strategy in the main situations, and in the others as far as they differ.
func All() []Cluster {
	clusters := []Cluster{{Adopted, UnusedPattern, Working}, {Adopted, CordonsIgnored, Working}, {Wrapped, CordonsIgnored, Working}, {ClientGo, PodsNotWatched, Working}}
	for _, kind := range []Kind{ClientGo, Wrapped, Adopted} {
		for _, situation := range []Situation{Healthy, MixedVersions, Cordon, Drain, Crashed, ReleasedInUpgrade, NoCoordinator, TwoLeases} {
			clusters = append(clusters, Cluster{kind, situation, Working}, Cluster{kind, situation, Failing})
		}
	}
	for _, kind := range []Kind{Wrapped, Adopted} {
		for _, situation := range []Situation{PatchRelease, Misplaced, LastOldCordoned} {
			clusters = append(clusters, Cluster{kind, situation, Working})
		}
	}
	return append(clusters, []Cluster{
		{Plain, Healthy, Single}, {Wrapped, Restarted, Single}, {Adopted, Restarted, Single},
		{Adopted, Renamed, Single}, {Adopted, RenamedAndRestarted, Single},
		{ClientGo, Healthy, ControlPlane}, {Adopted, Healthy, ControlPlane}, {Adopted, MixedVersions, ControlPlane},
		{Plain, OneCloudController, ControlPlane}, {Adopted, OneCloudController, ControlPlane},
	}...)
}

// String returns the cluster's name, such as "adopted/cordon/working".
func (c Cluster) String() string { return fmt.Sprintf("%s/%s/%s", c.Kind, c.Situation, c.Strategies) }

// Namespace returns the name of the cluster's namespace.
func (c Cluster) Namespace() string {
	if c.Strategies == ControlPlane {
		return metav1.NamespaceSystem
	}
	return fmt.Sprintf("%s-%s-%s", c.Kind, c.Situation, c.Strategies)
}

// Node returns the name of the node of the replica "a", "b" or "c".
func (c Cluster) Node(replica string) string {
	if c.Strategies == ControlPlane {
		return controlPlaneNode(replica)
	}
	return c.Namespace() + "-" + replica
}

// HasTenant reports whether the Tenant may read the cluster's namespace.
func (c Cluster) HasTenant() bool { return c.Strategies != ControlPlane }

// Leases returns the names of the Leases for which replicas compete.
func (c Cluster) Leases() (names []string) {
	for _, w := range c.workloads() {
		for _, e := range c.elections(w) {
			if !e.down {
				names = append(names, e.lease)
			}
		}
	}
	return names
}

// registers reports whether replicas of this kind have LeaseCandidates.
func (k Kind) registers() bool { return k == ClientGo || k == Wrapped }

// workload is a set of replicas, and the lease that is named after them.
type workload struct {
	name string
	// strategy is its LeasePolicy's. override is the configuration file's, or "".
	strategy, override string
	// static is set if its Pods are static Pods, not a Deployment's.
	static bool
}

func (c Cluster) workloads() []workload {
	const newest = string(v1alpha1.NewestBinaryVersion)
	switch c.Strategies {
	case Failing:
		return []workload{{name: "fails-for-all", strategy: newest, override: failsForAll}, {name: "fails-for-b", strategy: newest, override: failsForB}}
	case Single:
		return []workload{{name: "operator", strategy: string(v1alpha1.Rollout)}}
	case ControlPlane:
		return c.components()
	}
	return []workload{
		{name: "oldest-emulation", strategy: string(v1alpha1.OldestEmulationVersion)},
		{name: "oldest-minor", strategy: string(v1alpha1.OldestMinorVersion)},
		{name: "newest", strategy: newest},
		{name: "spread", strategy: string(v1alpha1.Spread)},
		{name: "sticky", strategy: string(v1alpha1.Sticky)},
		{name: "rollout", strategy: string(v1alpha1.Rollout)},
		{name: "near", strategy: "example.com/NearDatabase"},
		{name: "canary", strategy: "example.com/CanaryFirst"},
		{name: "no-spot", strategy: "example.com/NeverOnSpot"},
		{name: "biggest", strategy: "example.com/BiggestMachine"},
		{name: "active-passive", strategy: "example.com/ActivePassive"},
		{name: "near-newest", strategy: nearAndNewest},
	}
}

// replica is one of the three of each workload.
type replica struct {
	name, version, zone string
	labels              map[string]string
}

func (c Cluster) replicas() []replica {
	versions := []string{"1.4.0", "1.4.0", "1.4.0"}
	switch c.Situation {
	case MixedVersions, ReleasedInUpgrade:
		versions = []string{"2.0.0", "1.9.0", "2.0.0"}
	case PatchRelease:
		versions = []string{"1.4.1", "1.4.0", "1.4.2"}
	case LastOldCordoned:
		versions = []string{"1.4.0", "1.5.0", "1.5.0"}
	}
	return []replica{
		{"a", versions[0], "eu-central-1a", map[string]string{
			"example.com/site": "a", "example.com/track": "canary", "example.com/memory": "64Gi", "example.com/row": "1",
		}},
		{"b", versions[1], "eu-central-1b", map[string]string{"example.com/site": "a", "example.com/memory": "32Gi"}},
		{"c", versions[2], "eu-central-1c", map[string]string{"example.com/site": "b", "example.com/capacity-type": "spot", "example.com/row": "2"}},
	}
}

func (c Cluster) replicasOf(w workload) []replica {
	if w.name == cloudControllerManager {
		return c.replicas()[:1]
	}
	return c.replicas()
}

// leader returns the replica that holds each workload's lease.
func (c Cluster) leader() replica {
	if slices.Contains([]Situation{Misplaced, CordonsIgnored, PodsNotWatched}, c.Situation) {
		return c.replicas()[1]
	}
	return c.replicas()[0]
}

func (c Cluster) isCordoned(r replica) bool {
	return r.name == "a" && slices.Contains([]Situation{Cordon, LastOldCordoned}, c.Situation)
}
