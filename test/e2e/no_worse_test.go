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
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
	"uuid"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// electorForm is the way in which some controllers use plain leader election.
type electorForm struct {
	name     string
	options  framework.CandidateOptions
	replicas int
}

// longestPoll is the longest time between two attempts of a standby.
func (f electorForm) longestPoll() time.Duration { return f.options.RetryPeriod * 22 / 10 }

// ordinaryEvent is something that happens to a Deployment, as its controller and the kubelets would do it.
type ordinaryEvent struct {
	name string
	// unreported is set if no kubelet reports the leader's exit, so that adoption has nothing to gain.
	unreported bool
	play       func(*workload)
}

// A sample, on real processes, of the simulation's comparison with plain election. Each event happens twice at the same time, once to
// an adopted lease. Single trials are too few for the targets, which test/kind holds adoption to.
func TestAdoptionIsNoWorseThanPlainElection(t *testing.T) {
	t.Parallel()
	heavy(t)
	usual := electorForm{"two replicas that do not release", framework.CandidateOptions{
		LeaseDuration: leaseDuration, RenewDeadline: renewDeadline, RetryPeriod: 2 * time.Second,
	}, 2}
	flux := electorForm{"one replica with Flux's timings", framework.CandidateOptions{
		LeaseDuration: 35 * time.Second, RenewDeadline: 30 * time.Second, RetryPeriod: 5 * time.Second, ReleaseOnCancel: true,
	}, 1}
	lostNode := ordinaryEvent{name: "lost node", unreported: true, play: (*workload).loseNode}
	// TestTwins has the other events with the usual timings.
	cases := []struct {
		form  electorForm
		event ordinaryEvent
	}{
		{usual, lostNode},
		{flux, ordinaryEvent{name: "crash", play: (*workload).crash}},
		{flux, ordinaryEvent{name: "rollout", play: func(w *workload) { w.roll("1.3.0") }}},
		{flux, ordinaryEvent{name: "rollback", play: func(w *workload) { w.roll("1.1.0") }}},
		{flux, ordinaryEvent{name: "eviction", play: (*workload).evict}},
		{flux, lostNode},
	}
	cluster := withPods(t)
	_, err := framework.BuildCandidate(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var cells sync.WaitGroup
	for _, c := range cases {
		cells.Go(func() {
			t.Run(c.form.name+"/"+c.event.name, func(t *testing.T) { compareWithPlain(t, cluster, c.form, c.event) })
		})
	}
	cells.Wait()
}

func compareWithPlain(t *testing.T, cluster *framework.Cluster, form electorForm, event ordinaryEvent) {
	var adopted, plain eventCost
	var both sync.WaitGroup
	both.Go(func() {
		t.Run("adopted", func(t *testing.T) { adopted = newWorkload(t, cluster, form).adopt().undergo(event) })
	})
	both.Go(func() { t.Run("plain", func(t *testing.T) { plain = newWorkload(t, cluster, form).undergo(event) }) })
	both.Wait()
	t.Logf("adopted: %+v; plain: %+v", adopted, plain)
	if t.Failed() {
		return
	}
	// By chance, a standby may poll just too early for the last renewal, and again for the vacancy.
	if limit := plain.Leaderless + 2*form.longestPoll(); adopted.Leaderless > limit {
		t.Errorf("adopted, the lease was leaderless for %s, and only for %s without", adopted.Leaderless, plain.Leaderless)
	}
	earliestExpiry := form.options.LeaseDuration - form.options.RetryPeriod
	if !event.unreported && adopted.Leaderless >= earliestExpiry {
		t.Errorf("adopted, the lease was leaderless for %s, as if it had to expire", adopted.Leaderless)
	}
	if adopted.Changes > plain.Changes {
		t.Errorf("adopted, the leader changed %d times, and only %d times without", adopted.Changes, plain.Changes)
	}
}

// eventCost is taken from the processes' own stamps.
type eventCost struct {
	Leaderless time.Duration
	Changes    int
}

// workload is a Deployment of plain electors. The test is its controller and its kubelets.
type workload struct {
	*arena
	form electorForm
	pods []*workloadPod
	// processes are all that have run.
	processes []*framework.Candidate
}

type workloadPod struct {
	*corev1.Pod
	process *framework.Candidate
}

const (
	firstRevision = "1.2.0"
	// containerStart is how long a kubelet takes to start a container.
	containerStart = time.Second
)

func newWorkload(t *testing.T, cluster *framework.Cluster, form electorForm) *workload {
	w := &workload{arena: newArenaOn(t, cluster), form: form}
	for range form.replicas {
		w.addPod(firstRevision)
	}
	w.leader()
	return w
}

func (w *workload) adopt() *workload {
	w.prints(0, "", "adopt", w.lease, "--selector="+framework.PodSelector, "--strategy=Rollout", "--yes")
	return w
}

func (w *workload) undergo(event ordinaryEvent) (cost eventCost) {
	// A term is bound to its container by the renewals that the coordinator sees.
	w.observe(2*w.form.options.RetryPeriod + time.Second)
	event.play(w)
	w.leader()
	// A needless revocation would show as a Lease that its leader no longer holds.
	w.observe(w.form.longestPoll())
	if holder, leader := *w.get().Spec.HolderIdentity, w.leader().process.Identity; holder != leader {
		w.Errorf("%s leads, and the Lease is held by %q", leader, holder)
	}
	work, err := framework.Work(w.processes...)
	w.must(err)
	if both := framework.WorkOverlaps(work); len(both) > 0 {
		w.Errorf("two leaders at once: %v", both)
	}
	for i := 1; i < len(work); i++ {
		if work[i].Identity != work[i-1].Identity {
			cost.Changes++
			cost.Leaderless += (work[i].Start - work[i-1].End).Round(time.Millisecond)
		}
	}
	if cost.Changes == 0 {
		w.Errorf("the %s has not changed the leader: %v", event.name, work)
	}
	return cost
}

// leader waits until one of the Pods works.
func (w *workload) leader() *workloadPod {
	w.Helper()
	var i int
	w.eventually("a leader", func() bool {
		i = slices.IndexFunc(w.pods, func(p *workloadPod) bool {
			info, err := os.Stat(p.process.WorkLog)
			return p.process.Running() && err == nil && info.Size() > 0
		})
		return i >= 0
	})
	return w.pods[i]
}

func (w *workload) addPod(version string) { w.startContainer(w.newPod(version)) }

// newPod returns a Pod that its first report will create.
func (w *workload) newPod(version string) *workloadPod {
	hash := "v" + strings.ReplaceAll(version, ".", "")
	pod := &workloadPod{Pod: framework.NewPod(w.ns, fmt.Sprintf("web-%s-%d", hash, len(w.processes)), version)}
	framework.AssignToDeployment(pod.Pod, "web", hash)
	w.pods = append(w.pods, pod)
	return pod
}

func (w *workload) startContainer(pod *workloadPod) {
	w.observe(containerStart)
	w.must(w.cluster.ReportStarted(w.ctx, pod.Pod))
	w.startProcess(pod)
}

func (w *workload) startProcess(pod *workloadPod) {
	pod.process = w.candidate(pod.Name+"_"+uuid.New().String(), "1.37", func(o *framework.CandidateOptions) {
		form := w.form.options
		o.Plain, o.ReleaseOnCancel, o.Rejoin, o.Args = true, form.ReleaseOnCancel, form.Rejoin, form.Args
		o.LeaseDuration, o.RenewDeadline, o.RetryPeriod = form.LeaseDuration, form.RenewDeadline, form.RetryPeriod
	})
	w.processes = append(w.processes, pod.process)
	w.eventually("the process to compete", func() bool { return len(pod.process.Said("candidate-started")) > 0 })
}

func (w *workload) deletePod(pod *workloadPod) {
	w.must(w.cluster.Client().Delete(w.ctx, pod.Pod, client.GracePeriodSeconds(30)))
	w.must(pod.process.Stop(w.ctx))
	w.must(w.cluster.ReportExited(w.ctx, pod.Pod))
	w.must(w.cluster.Client().Delete(w.ctx, pod.Pod, client.GracePeriodSeconds(0)))
	w.pods = slices.DeleteFunc(w.pods, func(p *workloadPod) bool { return p == pod })
}

func (w *workload) crash() {
	pod := w.leader()
	w.must(pod.process.Kill(w.ctx))
	w.must(w.cluster.ReportExited(w.ctx, pod.Pod))
	w.startContainer(pod)
}

// roll replaces the Pods one by one, the oldest first.
func (w *workload) roll(version string) {
	for _, old := range slices.Clone(w.pods) {
		w.addPod(version)
		w.observe(containerStart)
		w.deletePod(old)
	}
}

func (w *workload) evict() {
	w.deletePod(w.leader())
	w.addPod(firstRevision)
}

// loseNode leaves the leader's Pod as it is, and adds its replacement.
func (w *workload) loseNode() {
	w.must(w.leader().process.Kill(w.ctx))
	w.addPod(firstRevision)
}
