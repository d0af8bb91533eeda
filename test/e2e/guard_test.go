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
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

const machinesPage = "docs/tasks/replace-machines.md"

// addControlPlaneNode creates a Node with kubeadm's label and taint, on which kube-scheduler places Pods.
func (a *arena) addControlPlaneNode(name string) {
	a.Helper()
	const role = "node-role.kubernetes.io/control-plane"
	room := corev1.ResourceList{corev1.ResourcePods: resource.MustParse("110"), corev1.ResourceCPU: resource.MustParse("2"), corev1.ResourceMemory: resource.MustParse("2Gi")}
	node := &corev1.Node{
		Name: name, Labels: map[string]string{corev1.LabelHostname: name, role: ""},
		Status: corev1.NodeStatus{Capacity: room, Allocatable: room},
	}
	a.must(a.cluster.Client().Create(a.ctx, node))
	// This replaces the taint of a new Node, which no node controller removes here.
	node.Spec.Taints = []corev1.Taint{{Key: role, Effect: corev1.TaintEffectNoSchedule}}
	a.must(a.cluster.Client().Update(a.ctx, node))
}

// awaitGuardsOn waits until exactly these nodes, in order, have a guard Pod, and returns the Pods by node.
func (a *arena) awaitGuardsOn(nodes ...string) map[string]*corev1.Pod {
	a.Helper()
	byNode := map[string]*corev1.Pod{}
	a.eventually("one guard on each of "+strings.Join(nodes, ", "), func() bool {
		var list corev1.PodList
		a.must(a.cluster.Client().List(a.ctx, &list, client.HasLabels{v1alpha1.GuardLabel}))
		clear(byNode)
		for i, pod := range list.Items {
			byNode[pod.Spec.NodeName] = &list.Items[i]
		}
		return len(list.Items) == len(nodes) && slices.Equal(slices.Sorted(maps.Keys(byNode)), nodes)
	})
	return byNode
}

// The last old machine is drained as Cluster API does it, where a cordon alone would move no leader. kube-controller-manager is adopted, and
// kube-scheduler has the gate. Between them, they also create and place the guard's Pods.
func TestGuardHoldsADrainForTheHandOff(t *testing.T) {
	t.Parallel()
	const manager, scheduler, surge = "kube-system/kube-controller-manager", "kube-system/kube-scheduler", "surge"
	cluster := framework.New(t, framework.Options{Nodes: 2, CoordinatedLeaderElection: true})
	stays, old := cluster.Nodes[0], cluster.Nodes[1]
	a := &arena{TB: t, ctx: t.Context(), cluster: cluster, node: stays, ns: metav1.NamespaceSystem, lease: manager}
	a.record(a.ns)
	for _, folder := range []string{"config/crd", "config/static-pod/rbac"} {
		a.must(cluster.ApplyKustomization(a.ctx, folder))
	}
	args, err := framework.StaticPodArgs()
	a.must(err)
	c, err := stays.StartCoordinator(a.ctx, framework.CoordinatorOptions{User: framework.StaticPodUser, Args: append(args, patientLock(cluster)...)})
	a.must(err)
	waitActive(t, a.ctx, c)
	bothLeadOn := func(node *framework.Node) bool {
		leads := func(term framework.Term) bool { return term.Ongoing && term.Process.Node == node.Name }
		timeline := a.rec.Timeline()
		return slices.ContainsFunc(timeline.Leaders(manager), leads) && slices.ContainsFunc(timeline.Leaders(scheduler), leads)
	}
	for _, node := range []*framework.Node{old, stays} {
		a.addControlPlaneNode(node.Name)
		options := framework.ComponentOptions{StaticPod: true, RetryPeriod: 500 * time.Millisecond}
		if node == old {
			options.EmulationVersion = node.Binaries().Previous()
		}
		_, err := node.StartScheduler(a.ctx, options)
		a.must(err)
		options.Plain = true
		options.Args = []string{"--use-service-account-credentials", "--controllers=deployment-controller,replicaset-controller"}
		_, err = node.StartControllerManager(a.ctx, options)
		a.must(err)
		a.eventually("the old leaders", func() bool { return bothLeadOn(old) })
	}
	a.eventually("the kubelets' reports", func() bool {
		pods, err := cluster.Clientset().CoreV1().Pods(a.ns).List(a.ctx, metav1.ListOptions{})
		return err == nil && len(pods.Items) == 4 && !slices.ContainsFunc(pods.Items, func(pod corev1.Pod) bool { return !podinfo.ReportedRunning(&pod) })
	})
	a.prints(0, "OldestMinorVersion", "adopt", manager, "--strategy=OldestMinorVersion", "--yes")

	user := newReader(t, stays, machinesPage)
	user.waits = patience
	user.runs("kubectl label namespace kube-system pod-security.kubernetes.io/enforce=restricted")
	// RKE2 gives the label this value.
	user.runs("kubectl label node " + stays.Name + " --overwrite node-role.kubernetes.io/control-plane=true")
	user.types("### With the feature gates", "--replicas=3", "--replicas=2")
	guards := a.awaitGuardsOn(stays.Name, old.Name)
	for _, pod := range guards {
		a.must(cluster.ReportStarted(a.ctx, pod))
	}
	user.types("### Check", "kubectl lease-coordinator doctor", "")
	newExaminee(a, framework.AdminUser).examine().has("guard", "", checks.OK, "2 guard Pods")

	a.addControlPlaneNode(surge)
	drained := make(chan error, 1)
	go func() {
		_, err := user.shell("kubectl drain --ignore-daemonsets " + old.Name)
		drained <- err
	}()
	a.eventually("both leaders on the node that stays", func() bool { return bothLeadOn(stays) })
	if len(drained) > 0 {
		t.Fatalf("the drain has not waited for the guard: %v", <-drained)
	}
	a.must(cluster.ReportExited(a.ctx, guards[old.Name]))
	// A kubelet deletes the Pod once it has reported the exit.
	a.must(client.IgnoreNotFound(cluster.Client().Delete(a.ctx, guards[old.Name], client.GracePeriodSeconds(0))))
	a.must(<-drained)
	a.awaitGuardsOn(stays.Name, surge)

	user.runs("kubectl uncordon " + old.Name)
	a.eventually("the end of the drains", func() bool {
		var leases coordinationv1.LeaseList
		a.must(cluster.Client().List(a.ctx, &leases, client.InNamespace(a.ns)))
		return !slices.ContainsFunc(leases.Items, func(lease coordinationv1.Lease) bool {
			drains, _ := protocol.Drains(&lease)
			return len(drains) > 0
		})
	})
	user.types("With the feature gates, delete it:")
	a.safe()
}

func TestGuardByHelm(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true})
	h, user := newHelm(t, cluster), newReader(t, cluster.Nodes[0], machinesPage)
	h.do("install", committedChart, "--create-namespace", "--set=pods.enabled=true")
	user.folder = h.root
	user.env = append(user.env, "HELM_CACHE_HOME="+h.folder, "HELM_CONFIG_HOME="+h.folder)
	withoutPods := []string{"helm ", h.program + " ", " --wait", ""}
	const guards = "kubectl -n kube-system get deployments -o jsonpath='{.items[*].metadata.name}:{.items[*].spec.replicas}'"

	user.types("### With Helm", withoutPods...)
	user.sees("lease-coordinator-guard:3", user.runs(guards))
	user.types("## Remove the guard", withoutPods...)
	if left := user.runs(guards); strings.Contains(left, "guard") {
		t.Errorf("left: %s", left)
	}
}
