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

// Package tools replays the steps by which real tools upgrade a control plane of three nodes. The order of the steps, and the waits in the
// drains of Cluster API and kOps, are from each tool's sources and manual. The durations of kubeadm's steps follow its upgrade on kind, and
// the others are assumed. The simulation and the benchmark play the same steps.
package tools

import "time"

// Tool is the shape of one tool's upgrade.
type Tool struct {
	// Name is the tool's. Case tells its drains apart, if it has several.
	Name, Case string
	// Label is the one that names the component on its static Pods, and TagSuffix what follows the version in their images.
	Label, TagSuffix string
	// SlowestPod is how long the Pods of a node take to end after their eviction, apart from a guard; 0 if there is nothing to evict.
	SlowestPod time.Duration
	// SetUp is that of the cluster, and Manual the one that the manual prints for the tool. Either may be zero.
	SetUp
	Manual SetUp

	// drain is nil if the tool touches a node without a cordon.
	drain *drain
	steps func(*replay)
}

// SetUp is what an operator adds to a tool's defaults.
type SetUp struct {
	ServerFlags
	// RetryPeriod is the components' --leader-elect-retry-period; 0 for their default.
	RetryPeriod time.Duration
	// Guard is set if each node has a guard Pod.
	Guard bool
}

// ServerFlags are those of kube-apiserver that decide whether its stop comes with a warning. No tool sets them by default.
type ServerFlags struct {
	// ShutdownDelay is --shutdown-delay-duration.
	ShutdownDelay time.Duration
	// AllMembers is set if --etcd-servers lists the members of all nodes.
	AllMembers bool
}

// The set-ups of docs/tasks/replace-machines.md and docs/tasks/upgrade-tools.md.
var (
	withGuard          = SetUp{Guard: true, RetryPeriod: 500 * time.Millisecond}
	withAnnouncedStops = SetUp{ShutdownDelay: 20 * time.Second, RetryPeriod: 500 * time.Millisecond}
)

// All are the tools whose control planes can be adopted, with their defaults.
var All = []Tool{
	{Name: "kubeadm", Label: "component", steps: kubeadm},
	clusterAPIWith("nothing to evict", 0),
	clusterAPIWith("a drain of one round", 5*time.Second),
	kOpsWith("nothing to evict", kOpsDrain),
	kOpsWith("on AWS", kOpsDrainOnAWS),
	{Name: "Kubespray", Label: "component", Manual: withAnnouncedStops, drain: kubesprayDrain, steps: kubespray},
	{Name: "Talos", Label: "component", steps: talos},
}

// ClusterAPIWithSlowPod evicts a Pod that outlasts the guard, and uses up its default grace period.
var ClusterAPIWithSlowPod = clusterAPIWith("a drain of two rounds", 30*time.Second)

func clusterAPIWith(name string, slowestPod time.Duration) Tool {
	return Tool{Name: "Cluster API", Case: name, Label: "component", SlowestPod: slowestPod, Manual: withGuard, drain: clusterAPIDrain, steps: clusterAPI}
}

func kOpsWith(name string, d *drain) Tool {
	return Tool{Name: "kOps", Case: name, Label: "k8s-app", TagSuffix: "@sha256:9a5e1b7c", Manual: withGuard, drain: d, steps: kOps}
}

func (t Tool) String() string {
	if t.Case == "" {
		return t.Name
	}
	return t.Name + ", " + t.Case
}

// AsInManual returns the tool on a cluster that is set up as the manual says.
func (t Tool) AsInManual() Tool {
	t.SetUp = t.Manual
	return t
}

// WithoutGuard returns the tool on a cluster with the same flags, as plain election would have it.
func (t Tool) WithoutGuard() Tool {
	t.Guard = false
	return t
}

// ComponentFirst is no tool. It replaces one node's component while its kube-apiserver answers, so that the leader can release the lease.
var ComponentFirst = Tool{Name: "one component", Label: "component", steps: func(r *replay) { r.replaceComponent(Nodes[0]) }}

// KubeadmEtcdLast is kubeadm in the order of docs/tasks/upgrade-tools.md.
var KubeadmEtcdLast = Tool{Name: "kubeadm, etcd last", Label: "component", steps: func(r *replay) {
	for _, node := range Nodes {
		upgradeStaticPods(r, node)
		r.Cordon(node, true)
		r.restartEtcd(node)
		r.Wait(kubeletUpgradeTime)
		r.Cordon(node, false)
	}
}}

// Change is the versions of an upgrade.
type Change struct{ Name, From, To string }

// The changes.
var (
	Minor    = Change{"minor", "1.33.4", "1.34.3"}
	Patch    = Change{"patch", "1.34.2", "1.34.3"}
	Rollback = Change{"rollback", "1.34.3", "1.33.4"}
	Changes  = []Change{Minor, Patch, Rollback}
)

// Nodes are those of the control plane at first.
var Nodes = []string{"cp-1", "cp-2", "cp-3"}

// The durations of kubeadm's steps on one node, in their order. They are the means of six nodes in make test-upgrade.
const (
	// etcdRestartTime is how long a kube-apiserver does not answer because its etcd restarts.
	etcdRestartTime = 70 * time.Second
	// etcdWaitTime is from then until kubeadm stops the kube-apiserver.
	etcdWaitTime = 7 * time.Second
	// apiServerRestartTime is from the stop of the old kube-apiserver to the first answer of the new one.
	apiServerRestartTime = 43 * time.Second
	// apiServerWaitTime is from then until kubeadm replaces the component's manifest.
	apiServerWaitTime = 15 * time.Second
	// componentWaitTime is from the start of the new component to the end of kubeadm's command, which replaces another component meanwhile.
	componentWaitTime = 15 * time.Second
	// kubeletUpgradeTime is how long the operator then keeps the node cordoned, to drain it and to upgrade its kubelet.
	kubeletUpgradeTime = 35 * time.Second
)

// The assumed durations of the other tools' steps.
const (
	// stepTime is the pause after a step, in which a tool waits for it to be healthy.
	stepTime = 15 * time.Second
	// bootTime is how long a new machine takes.
	bootTime = 30 * time.Second
)

// kubeadm restarts etcd, kube-apiserver and the component. Only then does the operator drain the node, for its kubelet.
func kubeadm(r *replay) {
	for _, node := range Nodes {
		r.restartEtcd(node)
		r.Wait(etcdWaitTime)
		upgradeStaticPods(r, node)
		r.Cordon(node, true)
		r.Wait(kubeletUpgradeTime)
		r.Cordon(node, false)
	}
}

// upgradeStaticPods is what kubeadm does on a node after etcd.
func upgradeStaticPods(r *replay, node string) {
	r.upgradeAPIServer(node)
	r.Wait(apiServerWaitTime)
	r.Replace(node, r.change.To)
	r.Wait(componentWaitTime)
}

// kubespray drains first, and then runs kubeadm. Its etcd is a service of the hosts, which kube-apiserver survives.
func kubespray(r *replay) {
	for _, node := range Nodes {
		r.drainNode(node)
		upgradeStaticPods(r, node)
		r.Cordon(node, false)
	}
}

// clusterAPI adds a machine, drains an old one, and removes its etcd member, which cuts that machine off before it is deleted.
func clusterAPI(r *replay) {
	for _, node := range Nodes {
		r.join("new-" + node)
		r.drainNode(node)
		r.stopAPIServer(node)
		r.Wait(stepTime)
		r.Remove(node)
	}
}

// kOps drains a machine and terminates it, and only then starts the next.
func kOps(r *replay) {
	for _, node := range Nodes {
		r.drainNode(node)
		r.stopAPIServer(node)
		r.Remove(node)
		r.Wait(bootTime)
		r.join("new-" + node)
	}
}

// talos upgrades every kube-apiserver, and then every component. The components reach any kube-apiserver, through a local balancer.
func talos(r *replay) {
	for _, node := range Nodes {
		r.serve(node, "")
		r.Wait(apiServerRestartTime)
		r.serve(node, r.change.To)
	}
	for _, node := range Nodes {
		r.replaceComponent(node)
	}
}
