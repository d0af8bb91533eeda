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
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
)

// TestAdoptPage follows docs/tasks/adopt.md, and moves the adopted leader as docs/tasks/move-a-leader.md says.
// The kube-schedulers stand for the replicas of a Deployment.
func TestAdoptPage(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, withPods(t))
	r := newReader(t, a.node, "docs/tasks/adopt.md")
	types := func(sentence, expected string) {
		t.Helper()
		command, shown, err := r.page.SessionAfter(sentence)
		a.must(err)
		r.sees(expected, shown)
		r.sees(expected, r.runs(command.Text))
	}

	labels := map[string]string{"app": "orders"}
	template := corev1.PodTemplateSpec{Labels: labels, Spec: framework.NewPod("", "", "1.4.2").Spec}
	deployment := &appsv1.Deployment{
		Namespace: "shop", Name: "orders",
		Spec: appsv1.DeploymentSpec{Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: template},
	}
	deployment.Spec.Template.Spec.NodeName = ""
	a.must(a.cluster.Client().Create(a.ctx, &corev1.Namespace{Name: "shop"}))
	a.must(a.cluster.Client().Create(a.ctx, deployment))
	start := func(name, node string) (*framework.Component, *corev1.Pod) {
		pod := framework.NewPod("shop", name, "1.4.2")
		pod.Labels, pod.Spec.NodeName = labels, node
		pod.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(deployment, appsv1.SchemeGroupVersion.WithKind("Deployment"))}
		a.must(a.cluster.ReportStarted(a.ctx, pod))
		elector, err := a.node.StartScheduler(a.ctx, framework.ComponentOptions{Plain: true, LeaseNamespace: "shop", LeaseName: "orders", Host: name, NoRestart: true})
		a.must(err)
		return elector, pod
	}
	leadsFor := func(name string, d time.Duration) {
		a.eventually(name+" to lead", func() bool {
			lease := &coordinationv1.Lease{}
			err := a.cluster.Client().Get(a.ctx, client.ObjectKey{Namespace: "shop", Name: "orders"}, lease)
			l := protocol.Read(lease)
			return err == nil && strings.HasPrefix(l.Holder, name+"_") && time.Duration(l.Renewed-l.Acquired)*time.Microsecond > d
		})
	}
	leader, pod := start("orders-5d7f-x2x9q", "n1")
	leadsFor(pod.Name, 0)
	standbyProcess, standby := start("orders-5d7f-k8m4z", "n2")
	leadsFor(pod.Name, 8*time.Second)

	types("## Adopt one lease", "shop/orders is adopted")
	types("## Check that it works", "on proof of death")
	a.must(leader.Kill(a.ctx))
	a.must(a.cluster.ReportExited(a.ctx, pod))
	leadsFor(standby.Name, 3*time.Second)
	types("After the leader has crashed", "has exited")

	// Leadership moves on to a new Pod.
	_, next := start("orders-5d7f-w7c2n", "n1")
	moving := r.on(movePage)
	moving.waits = patience
	moves := func(sentence string) {
		t.Helper()
		command, shown, err := moving.page.SessionAfter(sentence)
		a.must(err)
		if missing := guide.Missing(shown, moving.runs(command.Text)); len(missing) > 0 {
			t.Errorf("after %q, the page shows lines that were not printed: %q", sentence, missing)
		}
	}
	r.runs("until kubectl lease-coordinator explain shop/orders | grep -E '" + next.Name + " +Alive'; do sleep 0.2; done")
	// A kubelet reports the exit of the leader that has lost its Lease.
	reported := make(chan error, 1)
	go func() {
		<-standbyProcess.Exited()
		reported <- a.cluster.ReportExited(a.ctx, standby)
	}()
	moves("## With an adopted lease")
	a.eventually("the revoked leader to exit", func() bool { return len(reported) > 0 })
	a.must(<-reported)
	leadsFor(next.Name, 0)
	moves("A priority is an annotation on the Pod")
	r.sees("priority", strings.ToLower(r.runs("kubectl lease-coordinator explain shop/orders")))

	types("## Undo it", "plain leader election")
}
