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
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// steeringPolicy checks the policy of config/pods, and that the simulation's copy of it agrees.
func steeringPolicy(a *arena) {
	const s = time.Second
	now := time.Now()
	for i, test := range []struct {
		// pod is the one that the requester's token names, and window the annotation.
		from, to, pod, window, second string
		after                         time.Duration
		unmarked, refused             bool
	}{
		{to: "web-10_x", refused: true}, {to: "web-1_x"}, {to: "web-1"}, {to: "web-10", unmarked: true},
		{to: "web-10", after: 4900 * time.Millisecond, refused: true}, {to: "web-10", after: 5 * s}, {to: "web-10", after: -time.Minute},
		{from: "old", to: "web-10", after: 16 * s, refused: true}, {from: "old", to: "web-10", after: 20 * s},
		{from: "old", to: "old", after: 16 * s}, {from: "old", after: 16 * s},

		{to: "web-2-external-cert-manager-controller"}, {to: "n1-example-com"}, {to: "N1.example.com-x7k2m9qpzb"},
		{to: "web-1-canary_x", refused: true}, {to: "n1", refused: true},
		{to: "opaque", pod: "web-2"}, {to: "n1.example.com_x", pod: "web-10", refused: true},
		{to: "web-10", window: "12", after: 11 * s, refused: true}, {to: "web-10", window: "12", after: 12 * s},
		{to: "web-10", window: "600", after: 14 * s, refused: true}, {to: "web-10", window: "600", after: 15 * s},
		{to: "web-10", window: "soon", after: 4 * s, refused: true}, {to: "web-10", window: "soon", after: 5 * s},

		{to: "web-3", second: "web-1,web-3", after: 4700 * time.Millisecond, refused: true}, {to: "web-3", second: "web-1,web-3", after: 4800 * time.Millisecond},
		{to: "web-1", second: "web-1,web-3", after: 6 * s}, {to: "opaque", pod: "web-3", second: "web-1,web-3", after: 6 * s},
		{to: "web-10", second: "web-1,web-3", after: 9 * s, refused: true}, {to: "web-10", second: "web-1,web-3", after: 10 * s},
		{to: "web-10", second: "web-3", window: "12", after: 14 * s, refused: true}, {to: "web-10", second: "web-3", window: "12", after: 15 * s},
	} {
		// The coordinator would tidy these up anywhere else.
		old := &coordinationv1.Lease{
			Namespace: corev1.NamespaceNodeLease, Name: fmt.Sprint("l", i),
			Spec: coordinationv1.LeaseSpec{HolderIdentity: &test.from, RenewTime: &metav1.MicroTime{Time: now}, LeaseDurationSeconds: new(int32(15))},
		}
		protocol.Notes{v1alpha1.SuccessorsAnnotation: "!web-1-canary,n1.example.com,web-1,web-2", v1alpha1.ReservationAnnotation: test.window}.Annotate(old)
		protocol.Notes{v1alpha1.SecondTurnAnnotation: test.second}.Annotate(old)
		if !test.unmarked {
			old.Labels = map[string]string{v1alpha1.SteeredLabel: "true"}
		}
		a.must(a.cluster.Client().Create(a.ctx, old))
		next := old.DeepCopy()
		next.Spec.HolderIdentity, next.Spec.RenewTime = &test.to, &metav1.MicroTime{Time: now.Add(test.after)}
		config := a.node.Config()
		if test.pod != "" {
			config.Impersonate = rest.ImpersonationConfig{
				UserName: "elector", Groups: []string{"system:masters"}, Extra: map[string][]string{"authentication.kubernetes.io/pod-name": {test.pod}},
			}
		}
		leases := kubernetes.NewForConfigOrDie(config).CoordinationV1().Leases(old.Namespace)
		// The first row waits until the policy is in effect.
		a.eventually(fmt.Sprintf("%+v", test), func() bool {
			_, err := leases.Update(a.ctx, next, metav1.UpdateOptions{DryRun: []string{metav1.DryRunAll}})
			return test.refused && apierrors.IsForbidden(err) || !test.refused && err == nil
		})
		acquires := test.to != "" && test.to != test.from
		if acquires && !test.unmarked && test.pod == "" && protocol.ReservationOf(old).Refuses(protocol.Read(old), protocol.Read(next)) != test.refused {
			a.Errorf("%+v: Reservation.Refuses disagrees with the policy", test)
		}
	}
}

// A kube-scheduler that registers by its feature gate says nothing about its Pod. The exit of its static Pod ends its claim all the same,
// long before that would expire.
func TestStaticPodProvesDeath(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{})
	a := newArenaOn(t, cluster)
	a.must(cluster.InstallPods(a.ctx))
	startCoordinators(t, a.ctx, a.node, 1, "--watch-pods")
	lease := &coordinationv1.Lease{}
	ledFrom := func(host string, atLeast time.Duration) func() bool {
		return func() bool {
			err := cluster.Client().Get(a.ctx, client.ObjectKey{Namespace: metav1.NamespaceSystem, Name: "kube-scheduler"}, lease)
			l := protocol.Read(lease)
			return err == nil && strings.HasPrefix(l.Holder, host+"_") && time.Duration(l.Renewed-l.Acquired)*time.Microsecond > atLeast
		}
	}
	start := func(host string) (*framework.Component, *corev1.Pod) {
		pod := framework.NewPod(metav1.NamespaceSystem, "kube-scheduler-"+host, "1.37.0")
		pod.Labels["component"], pod.Spec.NodeName, pod.Spec.HostNetwork = "kube-scheduler", host, true
		a.must(cluster.ReportStarted(a.ctx, pod))
		scheduler, err := a.node.StartScheduler(a.ctx, framework.ComponentOptions{Host: host, NoRestart: true, LeaseDuration: 10 * time.Minute})
		a.must(err)
		return scheduler, pod
	}
	first, pod := start("cp-1")
	a.eventually("cp-1 to lead", ledFrom("cp-1", 0))
	start("cp-2")
	a.eventually("cp-1 to have renewed for a while", ledFrom("cp-1", 8*time.Second))
	a.must(first.Kill(a.ctx))
	a.must(cluster.ReportExited(a.ctx, pod))
	a.eventually("cp-2 to lead", ledFrom("cp-2", 0))
	if change, _ := protocol.LastChange(lease); change.Why != string(election.ReasonHolderExited) {
		t.Errorf("the last change is %+v", change)
	}
}
