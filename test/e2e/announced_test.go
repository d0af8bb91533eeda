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
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/kube/apiserver"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// The permissions of config/static-pod/apiserver-shutdown are needed and enough, and a real kube-apiserver's announcement is understood.
func TestAPIServerAnnouncesItsStop(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{NoAudit: true, APIServerArgs: []string{"--shutdown-delay-duration=5s"}}))
	a.must(a.cluster.ApplyKustomization(a.ctx, "config/static-pod/rbac"))
	args, err := framework.StaticPodArgs()
	a.must(err)
	c, err := a.node.StartCoordinator(a.ctx, framework.CoordinatorOptions{
		User: framework.StaticPodUser, Args: append(append(args, patientLock(a.cluster)...), "--drain-on-apiserver-shutdown"),
	})
	a.must(err)
	waitActive(t, a.ctx, c)
	server, err := apiserver.At(strings.TrimPrefix(a.node.APIServer.URL(), "https://"), a.node.ConfigFor(framework.StaticPodUser))
	a.must(err)
	examinee := newExaminee(a, framework.AdminUser)

	waitLogged(a.ctx, t, c, "Not allowed to watch", "EndpointSlices")
	examinee.examine().has("rights", "rights-missing", checks.Error, "endpointslices")
	if stopping, err := server.ShuttingDown(a.ctx); stopping || !apierrors.IsForbidden(err) {
		t.Errorf("without the permission: %t, %v", stopping, err)
	}

	a.must(a.cluster.ApplyKustomization(a.ctx, "config/static-pod/apiserver-shutdown"))
	a.eventually("the server says that it stays", func() bool {
		stopping, err := server.ShuttingDown(a.ctx)
		return !stopping && err == nil
	})
	examinee.examine().has("rights", "", checks.OK, "has all")

	stopped := make(chan error)
	go func() { stopped <- a.node.APIServer.Stop(a.ctx) }()
	a.eventually("the server says that it is shutting down", func() bool {
		stopping, _ := server.ShuttingDown(a.ctx)
		return stopping
	})
	a.must(<-stopped)
}

// Of two kube-apiservers, the leader's announces its stop. The Nodes report addresses of another network. The adopted
// kube-controller-manager has its next leader before that server is gone, and its plain twin does not.
func TestLeaderLeavesBeforeItsAPIServerStops(t *testing.T) {
	t.Parallel()
	framework.InOwnNetwork(t, leaderLeavesInTime)
}

func leaderLeavesInTime(t *testing.T) {
	const delay, twin = 20 * time.Second, "kube-system/twin"
	delayFlag := "--shutdown-delay-duration=" + delay.String()
	cluster := framework.New(t, framework.Options{Nodes: 2, APIServerArgs: []string{delayFlag, "--endpoint-reconciler-type=lease"}})
	stays, stops := cluster.Nodes[0], cluster.Nodes[1]
	a := &arena{TB: t, ctx: t.Context(), cluster: cluster, node: stays, ns: metav1.NamespaceSystem, lease: "kube-system/kube-controller-manager"}
	a.record(a.ns)
	for _, folder := range []string{"config/crd", "config/static-pod/rbac", "config/static-pod/apiserver-shutdown"} {
		a.must(cluster.ApplyKustomization(a.ctx, folder))
	}
	args, err := framework.StaticPodArgs()
	a.must(err)
	c, err := stays.StartCoordinator(a.ctx, framework.CoordinatorOptions{
		User: framework.StaticPodUser, Args: slices.Concat(args, patientLock(cluster), []string{"--drain-on-apiserver-shutdown"}),
	})
	a.must(err)
	waitActive(t, a.ctx, c)
	leadsOn := func(lease string, node *framework.Node) bool {
		return slices.ContainsFunc(a.rec.Timeline().Leaders(lease), func(term framework.Term) bool { return term.Ongoing && term.Process.Node == node.Name })
	}
	for i, node := range []*framework.Node{stops, stays} {
		a.createAll(&corev1.Node{
			Name:   node.Name,
			Status: corev1.NodeStatus{Addresses: []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: fmt.Sprint("198.51.100.", i+1)}}},
		})
		for _, o := range []framework.ComponentOptions{{StaticPod: true}, {LeaseName: "twin"}} {
			o.Plain = true
			o.RetryPeriod = 500 * time.Millisecond
			_, err := node.StartControllerManager(a.ctx, o)
			a.must(err)
		}
		a.eventually("the first leaders", func() bool { return leadsOn(a.lease, stops) && leadsOn(twin, stops) })
	}
	a.eventually("the kubelets' reports", func() bool {
		pods, err := cluster.Clientset().CoreV1().Pods(a.ns).List(a.ctx, metav1.ListOptions{})
		return err == nil && len(pods.Items) == len(cluster.Nodes) &&
			!slices.ContainsFunc(pods.Items, func(pod corev1.Pod) bool { return !podinfo.ReportedRunning(&pod) })
	})
	a.prints(0, "OldestMinorVersion", "adopt", a.lease, "--strategy=OldestMinorVersion", "--yes")
	examinee := newExaminee(a, framework.AdminUser)
	examinee.examine().has("shutdown-delay", "shutdown-node-unknown", checks.Warning, stops.APIServer.Host())
	for _, node := range cluster.Nodes {
		mirror := framework.NewStaticPod(a.ns, "kube-apiserver", node.Name, node.Binaries().KubernetesVersion)
		mirror.Spec.TerminationGracePeriodSeconds = nil
		mirror.Spec.Containers[0].Command = []string{"kube-apiserver", delayFlag, "--advertise-address=" + node.APIServer.Host()}
		a.must(cluster.ReportStarted(a.ctx, mirror))
	}
	examinee.examine().has("shutdown-delay", "", checks.OK, "2 kube-apiservers")

	stops.APIServer.SetRestart(false)
	announcedAt := time.Now()
	a.must(stops.APIServer.Signal(syscall.SIGTERM))
	a.eventually("a leader on the node that stays", func() bool { return leadsOn(a.lease, stays) })
	if took := time.Since(announcedAt); took > delay+slack || leadsOn(twin, stays) {
		t.Errorf("the next leader came %s after the announcement; the twin has one too: %t", took, leadsOn(twin, stays))
	}
	waitLogged(a.ctx, t, c, "Decision carried out", "UpdateDrains")
	a.safe()
	for _, node := range cluster.Nodes {
		node.APIServer.SetRestart(false)
		a.must(node.APIServer.Kill(a.ctx))
	}
}
