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

package leadership_test

import (
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

var (
	now = time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	key = types.NamespacedName{Namespace: "ns", Name: "l"}
)

// explained returns a coordinated lease whose holder, if any, has just begun its term. Otherwise it was released an hour ago.
func explained(t *testing.T, holder, once string, resignations map[string]protocol.Resignation) *election.Explanation {
	t.Helper()
	renewed := now.Add(-time.Hour)
	if holder != "" {
		renewed = now
	}
	lease := &coordinationv1.Lease{
		Namespace: key.Namespace, Name: key.Name, Annotations: map[string]string{v1alpha1.FencingTokenAnnotation: "7", v1alpha1.OnceAnnotation: once},
		Spec: coordinationv1.LeaseSpec{
			HolderIdentity: &holder, LeaseDurationSeconds: new(int32(15)),
			AcquireTime: new(metav1.NewMicroTime(renewed.Add(-2 * time.Second))), RenewTime: new(metav1.NewMicroTime(renewed)),
		},
	}
	var candidates []*strategy.Candidate
	for name, why := range resignations {
		object := &metav1.ObjectMeta{
			Namespace: key.Namespace, Name: name, CreationTimestamp: metav1.NewTime(now.Add(-2 * time.Hour)),
			Annotations: map[string]string{v1alpha1.SignalAnnotation: v1alpha1.SignalByAnnotations, v1alpha1.ResignationAnnotation: string(why)},
		}
		c := strategy.NewCandidate(object, strategy.Spec{LeaseName: key.Name, BinaryVersion: "1.0.0", EmulationVersion: "1.0.0", Strategy: v1alpha1.OldestEmulationVersion})
		if why == "" {
			c.Renewed = now
		}
		candidates = append(candidates, c)
	}
	registry, err := strategy.NewRegistry(strategy.BuiltIn()...)
	if err != nil {
		t.Fatal(err)
	}
	settings := &policy.Settings{Strategies: registry, ElectionDuration: election.DefaultElectionDuration, CandidateTTL: election.DefaultCandidateTTL}
	return ledger.FromStamps([]*coordinationv1.Lease{lease}, candidates, policy.NewIndex(nil), true, settings, now).Explain(key, settings, now)
}

// Each reason to call a lease idle stands beside the outage that resembles it.
func TestReplicasThatHaveResigned(t *testing.T) {
	const succeeded, failed = `{"k": {"attempts": 2, "exitCode": 0}}`, `{"k": {"attempts": 3, "exitCode": 1}}`
	podIn := func(phase corev1.PodPhase) *leadership.Workloads {
		return &leadership.Workloads{Pods: []*corev1.Pod{{Name: "a", Status: corev1.PodStatus{Phase: phase}}}}
	}
	for name, test := range map[string]struct {
		why              protocol.Resignation
		once, releasedBy string
		workloads        *leadership.Workloads
		want             leadership.State
	}{
		"no client wants the lease":                   {why: protocol.Withdrawn, want: leadership.Idle},
		"the replica is unhealthy":                    {why: protocol.Unhealthy, want: leadership.Vacant},
		"a retry of the command has succeeded":        {why: protocol.Failed, once: succeeded, want: leadership.Idle},
		"the command has failed":                      {why: protocol.Failed, once: failed, want: leadership.Vacant},
		"the next command's replica is unhealthy":     {why: protocol.Unhealthy, once: succeeded, want: leadership.Vacant},
		"a Job's next Pod has finished":               {why: protocol.Failed, releasedBy: "b", want: leadership.Idle},
		"the last leader is the one that failed":      {why: protocol.Failed, releasedBy: "a", want: leadership.Vacant},
		"the leader was stopped beside a sick one":    {why: protocol.Unhealthy, releasedBy: "b", want: leadership.Vacant},
		"it was stopped beside a Pod that comes back": {why: protocol.Failed, releasedBy: "b", workloads: podIn(corev1.PodRunning), want: leadership.Vacant},
		"the failed replica's Pod has ended":          {why: protocol.Failed, workloads: podIn(corev1.PodFailed), want: leadership.Idle},
	} {
		x := explained(t, "", test.once, map[string]protocol.Resignation{"a": test.why})
		x.ReleasedBy = test.releasedBy
		if got := leadership.Of(x, test.workloads); got.State != test.want {
			t.Errorf("%s: the lease is %s (%s), want %s", name, got.State, got.Why, test.want)
		}
	}
}

func TestNewTermInACrashLoop(t *testing.T) {
	steady := corev1.ContainerStatus{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(now.Add(-3 * time.Second))}}}
	looping := steady
	looping.RestartCount = 3
	looping.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{
		ExitCode: 1, StartedAt: metav1.NewTime(now.Add(-time.Minute)), FinishedAt: metav1.NewTime(now.Add(-59 * time.Second)),
	}
	for name, test := range map[string]struct {
		containers []corev1.ContainerStatus
		want       leadership.State
	}{
		"the only container loops": {[]corev1.ContainerStatus{looping}, leadership.Vacant},
		"a sidecar loops":          {[]corev1.ContainerStatus{steady, looping}, leadership.Led},
	} {
		x := explained(t, "a", "", map[string]protocol.Resignation{"a": ""})
		x.Replicas.Pods = []*corev1.Pod{{Name: "a", Status: corev1.PodStatus{ContainerStatuses: test.containers}}}
		if got := leadership.Of(x, nil); got.State != test.want {
			t.Errorf("%s: the lease is %s (%s), want %s", name, got.State, got.Why, test.want)
		}
	}
}
