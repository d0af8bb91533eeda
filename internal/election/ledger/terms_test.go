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

package ledger

import (
	"io"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

func (f *fixture) adopts(pods ...*corev1.Pod) {
	f.WatchPods()
	selection := protocol.PodSelection{Selector: "app=a"}
	f.settings.Adopted = map[types.NamespacedName]protocol.PodSelection{leaseKey: selection}
	f.SeePods(leaseKey, election.Adoption{PodSelection: selection}, pods, f.clock)
}

// loss returns the last one.
func (f *fixture) loss() term.Loss {
	if losses := f.Terms(leaseKey, f.clock).Losses; len(losses) > 0 {
		return losses[len(losses)-1]
	}
	return term.Loss{}
}

// runningPod returns Pod a, whose container has just started.
func (f *fixture) runningPod() *corev1.Pod {
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(f.clock)}}
	return &corev1.Pod{
		Namespace: leaseKey.Namespace, Name: "a", UID: "a", Labels: map[string]string{"app": "a"},
		Spec:   corev1.PodSpec{Containers: []corev1.Container{{Name: "main"}}},
		Status: corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{{Name: "main", ContainerID: "1", State: running}}},
	}
}

// The coordinator's own kube-apiserver may be the only one that is away.
func TestGapAfterTheCoordinatorWasCutOff(t *testing.T) {
	for name, test := range map[string]struct {
		listed, read, replayed bool
		want                   string
	}{
		"the watch goes on, and has no renewal":   {want: v1alpha1.EndAPIServerUnavailable},
		"the watch goes on, and has all renewals": {replayed: true},
		"a list has only the last renewal":        {listed: true},
		"a read overtakes the watch":              {read: true},
	} {
		f := newFixture(t)
		f.adopts()
		f.leads("a")
		f.SeeFailure(io.EOF, f.clock)
		var renewals []*coordinationv1.Lease
		for range 6 {
			f.elapse(2 * time.Second)
			renewals = append(renewals, f.lease("a"))
		}
		if test.listed {
			f.SeeLeasesListed()
		}
		if !test.replayed {
			renewals = renewals[len(renewals)-1:]
		}
		if test.read {
			f.see(sighting{lease: renewals[0]}, f.clock)
		}
		for _, renewal := range renewals {
			f.sees(renewal)
		}
		if got := f.loss(); got.Reason != test.want {
			t.Errorf("%s: got %+v, want %q", name, got, test.want)
		}
	}
}

// The successor's acquireTime lies within the outage in both cases.
func TestSuccessorAfterAnOutage(t *testing.T) {
	for listed, want := range map[bool]string{false: v1alpha1.EndAPIServerUnavailable, true: v1alpha1.EndUnknown} {
		f := newFixture(t)
		f.adopts()
		f.leads("a")
		f.SeeFailure(io.EOF, f.clock)
		f.elapse(17 * time.Second)
		acquisition := f.lease("b")
		f.elapse(8 * time.Second)
		renewal := f.lease("b")
		acquisition.Spec.AcquireTime, renewal.Spec.AcquireTime = acquisition.Spec.RenewTime, acquisition.Spec.RenewTime
		if listed {
			f.SeeLeasesListed()
		} else {
			f.sees(acquisition)
		}
		if f.sees(renewal); f.loss().Reason != want {
			t.Errorf("listed: %t: got %+v, want %s", listed, f.loss(), want)
		}
	}
}

// A coordinator that restarts with the leader's node lists the Leases before the Pods.
func TestLossBeforeTheCoordinatorStarted(t *testing.T) {
	for exit, want := range map[string]string{"Unknown": v1alpha1.EndNodeLost, "Error": v1alpha1.EndUnknown} {
		f := newFixture(t)
		started, last := metav1.NewTime(f.clock), f.lease("a")
		f.elapse(time.Minute)
		pod := f.runningPod()
		pod.Status.ContainerStatuses[0].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{
			ExitCode: 255, Reason: exit, StartedAt: started, FinishedAt: metav1.NewTime(f.clock),
		}
		f.sees(last)
		f.adopts(pod)
		f.leads("b")
		if got := f.loss(); got.Reason != want || got.Gap != 0 {
			t.Errorf("after an exit with reason %s: got %+v, want %s", exit, got, want)
		}
	}
}

func TestLossOfAPodThatIsGone(t *testing.T) {
	f := newFixture(t)
	f.adopts(f.runningPod())
	f.leads("a")
	f.done(f.writes(election.Steer, ""), nil)
	f.adopts()
	f.elapse(time.Hour)
	f.adopts()
	f.Reconcile(leaseKey, f.mode(), f.clock)
	if got := f.loss(); got.Reason != v1alpha1.EndPodDeleted || !strings.HasSuffix(got.Message, "the kubelet reported no exit") {
		t.Errorf("got %+v", got)
	}
}

func TestFailoverThatWaitedForTheCoordinator(t *testing.T) {
	for _, stoodBy := range []bool{false, true} {
		f := newFixture(t)
		f.adopts(f.runningPod())
		f.leads("a")
		f.elapse(20 * time.Second)
		if stoodBy {
			f.Activated(f.clock)
		}
		if got := f.loss(); got.Reason == "" || strings.Contains(got.Message, "the failover waited") == stoodBy {
			t.Errorf("stood by: %t: got %+v", stoodBy, got)
		}
	}
}

// While a lease is not adopted, its Pods are not listed. That is no deletion.
func TestPodThatIsNotListedIsNotGone(t *testing.T) {
	for unadopted, wantDeleted := range map[bool]bool{true: false, false: true} {
		f := newFixture(t)
		pod := f.runningPod()
		f.adopts(pod)
		f.leads("a")
		if unadopted {
			f.SeePods(leaseKey, election.Adoption{}, nil, f.clock)
			f.adopts(pod)
		} else {
			f.adopts()
		}
		f.elapse(17 * time.Second)
		f.leads("b")
		if got := f.Terms(leaseKey, f.clock).Losses[0]; (got.Reason == v1alpha1.EndPodDeleted) != wantDeleted {
			t.Errorf("unadopted in between: %t; got %+v", unadopted, got)
		}
	}
}
