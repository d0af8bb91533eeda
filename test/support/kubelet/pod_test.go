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

package kubelet_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/test/support/kubelet"
	"github.com/lease-coordinator/coordinator/test/support/kubelet/transcript"
)

const container = "main"

func object(uid types.UID) *corev1.Pod {
	return &corev1.Pod{UID: uid, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: container}}}}
}

// The conditions Ready and ContainersReady, as the expected transcripts abbreviate them.
var abbreviations = strings.NewReplacer(
	"Ready=True ContainersReady=True", "READY",
	"Ready=False/ContainersNotReady ContainersReady=False/ContainersNotReady", "UNREADY",
	"Ready=False/PodCompleted ContainersReady=False/PodCompleted", "COMPLETED",
	"Ready=False/PodFailed ContainersReady=False/PodFailed", "FAILED",
)

func TestReports(t *testing.T) {
	type player = transcript.Player
	for name, tc := range map[string]struct {
		// The play begins 1 s after the first report, which want leaves out.
		play func(p *player)
		want string
	}{
		"an exit is reported, and the first restart has no back-off": {func(p *player) { p.Exit(container, kubelet.OOMKilled, p.Now) }, `
1.0 pod1 Running [c1 exited(c1,OOMKilled,137) restarts=0] UNREADY
1.0 pod1 Running [c2 running restarts=1 last=exited(c1,OOMKilled,137) ready] READY`},
		"a short back-off is reported when it is over": {func(p *player) {
			p.Exit(container, kubelet.Killed, p.Now)
			p.Pass(time.Second)
			p.Exit(container, kubelet.Failed, p.Now)
		}, `
1.0 pod1 Running [c1 exited(c1,Error,137) restarts=0] UNREADY
1.0 pod1 Running [c2 running restarts=1 last=exited(c1,Error,137) ready] READY
2.0 pod1 Running [c2 exited(c2,Error,1) restarts=1 last=exited(c1,Error,137)] UNREADY
12.0 pod1 Running [c2 waiting(CrashLoopBackOff) restarts=1 last=exited(c2,Error,1)] UNREADY
12.0 pod1 Running [c3 running restarts=2 last=exited(c2,Error,1) ready] READY`},
		"a deleted Pod reports its exit": {func(p *player) { p.Delete(p.Now) }, `
1.0 pod1 Running deleting [c1 running restarts=0 ready] READY
1.0 pod1 Succeeded deleting [c1 exited(c1,Completed,0) restarts=0] COMPLETED
1.3 gone`},
		"a deleted Pod whose container must be killed has failed": {func(p *player) {
			p.Delete(p.Now)
			p.Exit(container, kubelet.Killed, p.Now)
		}, `
1.0 pod1 Failed deleting [c1 exited(c1,Error,137) restarts=0] FAILED
1.3 gone`},
		"an eviction sets its condition before it deletes": {func(p *player) {
			p.AdmitEviction(p.Now)
			p.Pass(time.Millisecond)
			p.Evict(p.Now)
		}, `
1.0 pod1 Running [c1 running restarts=0 ready] READY DisruptionTarget=True/EvictionByEvictionAPI
1.1 pod1 Running deleting [c1 running restarts=0 ready] READY DisruptionTarget=True/EvictionByEvictionAPI
1.1 pod1 Succeeded deleting [c1 exited(c1,Completed,0) restarts=0] COMPLETED DisruptionTarget=True/EvictionByEvictionAPI
1.4 gone`},
		"a Pod that is deleted by force reports no exit": {func(p *player) { p.ForceDelete() }, `
1.0 gone`},
		"nothing is reported while the API server is away": {func(p *player) {
			p.Disconnected = true
			p.Exit(container, kubelet.Killed, p.Now)
			p.Pass(5 * time.Second)
			p.Disconnected = false
		}, `
6.0 pod1 Running [c2 running restarts=1 last=exited(c1,Error,137) ready] READY`},
		"containerd knows its containers after a reboot": {func(p *player) { p.Reboot(kubelet.Containerd, p.Now) }, `
1.0 pod1 Running [c1 exited(c1,Unknown,255) restarts=0] UNREADY
1.0 pod1 Running [c2 running restarts=1 last=exited(c1,Unknown,255) ready] READY`},
		"CRI-O has no ID and no times after a reboot": {func(p *player) { p.Reboot(kubelet.CRIO, p.Now) }, `
1.0 pod1 Running [c1 waiting(ContainerCreating) restarts=0 last=exited(-,ContainerStatusUnknown,137,no times)] UNREADY
1.0 pod1 Running [c2 running restarts=1 last=exited(-,ContainerStatusUnknown,137,no times) ready] READY`},
		"a replaced manifest reports no exit": {func(p *player) { p.ReplaceManifest(object("b"), p.Now) }, `
11.0 pod2 Pending
11.0 pod2 Pending [- waiting(ContainerCreating) restarts=0] UNREADY
11.0 pod2 Running [c2 running restarts=0 ready] READY`},
		"a replacement may take longer": {func(p *player) {
			p.ReplaceAfter = kubelet.MaxReplaceAfter
			p.ReplaceManifest(object("b"), p.Now)
		}, `
18.0 pod2 Pending
18.0 pod2 Pending [- waiting(ContainerCreating) restarts=0] UNREADY
18.0 pod2 Running [c2 running restarts=0 ready] READY`},
		"a manifest that is replaced in an outage reports to the old mirror Pod": {func(p *player) {
			p.Disconnected = true
			p.ReplaceManifest(object("b"), p.Now)
			p.Pass(20 * time.Second)
			p.Disconnected = false
		}, `
21.0 pod1 Running [c2 running restarts=0 ready] READY
68.0 pod2 Pending
68.0 pod2 Running [c2 running restarts=0 ready] READY`},
		"a manifest that is replaced across a restart starts at once": {func(p *player) { p.ReplaceManifestAcrossRestart(object("b"), p.Now) }, `
1.0 pod2 Pending
1.0 pod2 Pending [- waiting(ContainerCreating) restarts=0] UNREADY
1.0 pod2 Running [c2 running restarts=0 ready] READY`},
		"a removed manifest reports its exit": {func(p *player) { p.RemoveManifest(p.Now) }, `
1.0 pod1 Succeeded [c1 exited(c1,Completed,0) restarts=0] COMPLETED
1.3 gone`},
		"a removed manifest may report no exit on a busy node": {func(p *player) {
			p.LateLastStatus = true
			p.RemoveManifest(p.Now)
		}, `
1.0 gone`},
		"a deleted mirror Pod returns with the same container": {func(p *player) { p.DeleteMirror() }, `
1.0 pod1 Running deleting [c1 running restarts=0 ready] READY
1.0 pod2 Pending
1.0 pod2 Running [c1 running restarts=0 ready] READY`},
		"the Pod of a deleted node fails with its container running": {func(p *player) {
			lost := p.Known().DeepCopy()
			kubelet.MarkNodeNotReady(lost, p.Now)
			p.Transcript.Add(lost, p.Now)
			kubelet.MarkOrphaned(lost, p.Now)
			p.Transcript.Add(lost, p.Now)
			p.ForceDelete()
		}, `
1.0 pod1 Running [c1 running restarts=0 ready] Ready=False ContainersReady=True
1.0 pod1 Failed [c1 running restarts=0 ready] Ready=False ContainersReady=True DisruptionTarget=True/DeletionByPodGC
1.0 gone`},
	} {
		t.Run(name, func(t *testing.T) {
			p := transcript.Play(object("a"))
			p.Pass(time.Second)
			tc.play(p)
			p.Pass(2 * time.Minute)
			want := "0.0 pod1 Running [c1 running restarts=0 ready] READY" + tc.want + "\n"
			if got := abbreviations.Replace(p.Transcript.String()); got != want {
				t.Errorf("got\n%swant\n%s", got, want)
			}
		})
	}
}

var began = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func TestStartedAtIsTakenAfterTheProcessRuns(t *testing.T) {
	p := kubelet.New(object("a"))
	p.StartLag = kubelet.MaxStartLag
	p.Start(container, began)
	want := began.Add(kubelet.MaxStartLag)
	if early := p.Relist(true, want.Add(-time.Nanosecond)); early != nil {
		t.Errorf("reported before the runtime has finished: %v", early.Status)
	}
	if got := p.Relist(true, want).Status.ContainerStatuses[0].State.Running.StartedAt.Time; !got.Equal(want) {
		t.Errorf("started at %s, want %s", got, want)
	}
}

func TestContainersReadyIsStampedBeforeARestart(t *testing.T) {
	p := kubelet.New(object("a"))
	p.Start(container, began)
	p.Relist(true, began)
	p.Exit(container, kubelet.Killed, began.Add(time.Second))
	noticed := began.Add(20 * time.Second)
	p.Start(container, noticed)
	unready := func(kind corev1.PodConditionType) corev1.PodCondition {
		return corev1.PodCondition{Type: kind, Status: corev1.ConditionFalse, Reason: "ContainersNotReady", LastTransitionTime: metav1.NewTime(noticed)}
	}
	want := []corev1.PodCondition{unready(corev1.PodReady), unready(corev1.ContainersReady)}
	if got := p.Known().Status.Conditions; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestBackOff(t *testing.T) {
	p, now := kubelet.New(object("a")), began
	var got []float64
	for _, runs := range []time.Duration{1, 1, 1, 1, 1, 1, 1, 10 * time.Minute, 10*time.Minute + 1} {
		p.Start(container, now)
		exited := now.Add(runs)
		p.Exit(container, kubelet.Failed, exited)
		now, _ = p.StartsAt(container)
		got = append(got, now.Sub(exited).Seconds())
	}
	if want := []float64{0, 10, 20, 40, 80, 160, 300, 300, 0}; !slices.Equal(got, want) {
		t.Errorf("got %v seconds, want %v", got, want)
	}
}

func TestOnlyASidecarCountsForReadiness(t *testing.T) {
	for name, tc := range map[string]struct {
		policy *corev1.ContainerRestartPolicy
		want   corev1.ConditionStatus
	}{
		"an init container without a restart policy is none": {nil, corev1.ConditionTrue},
		"one that restarts on failure is none":               {new(corev1.ContainerRestartPolicyOnFailure), corev1.ConditionTrue},
		"one that always restarts is a sidecar":              {new(corev1.ContainerRestartPolicyAlways), corev1.ConditionFalse},
	} {
		t.Run(name, func(t *testing.T) {
			pod := object("a")
			pod.Spec.InitContainers = []corev1.Container{{Name: "init", RestartPolicy: tc.policy}}
			p := kubelet.New(pod)
			p.Start("init", began)
			p.Exit("init", kubelet.Completed, began)
			p.Start(container, began)
			if got := p.Relist(true, began).Status.Conditions; got[0].Status != tc.want || got[1].Status != tc.want {
				t.Errorf("the conditions are %v, want both %s", got, tc.want)
			}
		})
	}
}
