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
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// calmLease is long enough to tell a fast failover from an expiry on a busy machine, and short enough to wait for.
const calmLease = 20 * time.Second

// Each story adopts a lease and plays a fault. After a calm, the policy is ready, and the next crash fails over fast.
func TestPassingFaultLeavesNoMark(t *testing.T) {
	t.Parallel()
	heavy(t)
	cluster := withPods(t)
	if _, err := framework.BuildCandidate(t.Context()); err != nil {
		t.Fatal(err)
	}
	var stories together
	for name, story := range map[string]func(*workload){
		"a sidecar with an election flag crashes": sidecarCrashes,
		"a pattern matches a plain lock":          patternMatchesLock,
		"a RoleBinding is missing":                roleBindingIsMissing,
		"the next Pod starts slowly":              nextPodStartsSlowly,
		"a reboot wipes the containers":           rebootWipesContainers,
		"the leader's Pod is deleted":             leadersPodIsDeleted,
		"the namespace passes its limit":          namespacePassesLimit,
		"an init container is never restarted":    initContainerIsNotRestarted,
	} {
		stories.run(t, name, func(t *testing.T) {
			timings := framework.CandidateOptions{LeaseDuration: calmLease, RenewDeadline: calmLease * 3 / 4, RetryPeriod: time.Second}
			w := &workload{arena: newArenaOn(t, cluster), form: electorForm{options: timings}}
			story(w)
			w.calm()
			w.crashFailsOverFast()
		})
	}
	stories.Wait()
}

// addReplicas starts Pods, and returns the leader's.
func (w *workload) addReplicas(n int) *workloadPod {
	for range n {
		w.addPod(firstRevision)
	}
	return w.leader()
}

// calm waits until the policy is ready, knows the present leader, and promises fast failover.
func (w *workload) calm() {
	w.Helper()
	// The status may still be about an earlier process of the same Pod.
	w.awaitRenewals(3)
	var last v1alpha1.LeaseStatus
	w.eventually("fast failover", func() bool {
		status := w.waitPolicy("l", v1alpha1.PolicyCoordinated, "").Leases[0]
		if status != last && !status.FastFailover {
			w.Logf("not calm yet: %+v", status)
		}
		last = status
		return status.FastFailover && status.Pod == w.leader().Name && int(status.Standbys) == len(w.pods)-1
	})
}

func (w *workload) awaitRenewals(n int) {
	w.Helper()
	renewals := func() int { return len(w.rec.Timeline().Of(w.lease, framework.LeaseRenewed)) }
	before := renewals()
	w.eventually("the leader to renew", func() bool { return renewals() >= before+n })
}

// changeFrom waits until the Lease says how the next leader has followed this one.
func (w *workload) changeFrom(identity string) (change protocol.Change) {
	w.Helper()
	w.eventually("a successor of "+identity, func() (noted bool) {
		change, noted = protocol.LastChange(w.get())
		return noted && change.From == identity
	})
	return change
}

func (w *workload) crashFailsOverFast() {
	crashed := w.leader().process.Identity
	w.crash()
	change := w.changeFrom(crashed)
	w.Logf("after the crash: %s, leaderless for %s", change.Why, change.Leaderless.Duration)
	if change.Why != string(election.ReasonHolderExited) || change.Leaderless.Duration >= calmLease {
		w.Errorf("the failover was not fast: %+v", change)
	}
	w.leader()
	w.alternated(w.processes...)
}

// keepsTerm asserts that the Lease shows the same term after the fault as before.
func (w *workload) keepsTerm(fault func()) {
	w.Helper()
	before := w.get()
	fault()
	w.awaitRenewals(3)
	if after := w.get(); protocol.HolderOf(after) != protocol.HolderOf(before) || !after.Spec.AcquireTime.Equal(before.Spec.AcquireTime) {
		w.Fatalf("the term of a live leader has ended: %v, then %v", before.Spec, after.Spec)
	}
}

func (w *workload) awaitCleared() {
	w.Helper()
	w.eventually("the holder to be cleared", func() bool { return protocol.HolderOf(w.get()) == "" })
}

func (w *workload) report(pod *workloadPod, happen func(*kubelet.Pod, time.Time)) {
	w.Helper()
	w.must(w.cluster.Report(w.ctx, pod.Pod, happen))
}

// The operator names the proxy by mistake, and later corrects that.
func sidecarCrashes(w *workload) {
	const sidecar = "kube-rbac-proxy"
	f, template := &field{arena: w.arena}, framework.NewPod(w.ns, "", firstRevision)
	owner := f.own("ReplicaSet", "web-r1", template, f.own("Deployment", "web", template))
	for range 2 {
		pod := w.newPod(firstRevision)
		pod.OwnerReferences = []metav1.OwnerReference{owner}
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: sidecar, Image: sidecar + ":v0.19.0"})
		w.startContainer(pod)
	}
	leader := w.leader()
	w.prints(0, "", "adopt", w.lease, "--container="+sidecar, "--yes")
	w.waitPolicy("l", v1alpha1.PolicyCoordinated, "")
	w.awaitRenewals(3)
	w.keepsTerm(func() {
		w.report(leader, func(model *kubelet.Pod, now time.Time) { model.Exit(sidecar, kubelet.Failed, now) })
		w.observe(slack)
		w.must(w.cluster.ReportStarted(w.ctx, leader.Pod))
	})
	w.prints(0, "", "adopt", w.lease, "--container=main", "--yes")
}

// A replica holds a Lease with no duration and no renewals. Not even the end of its Pod makes that an election.
func patternMatchesLock(w *workload) {
	owner := w.addReplicas(1)
	w.addReplicas(1)
	lock := &coordinationv1.Lease{Namespace: w.ns, Name: "migration-1", Spec: coordinationv1.LeaseSpec{HolderIdentity: new(owner.Name)}}
	w.createAll(lock, w.policy("pattern", `leases: ["migration-*"], pods: {selector: {matchLabels: {component: l}}}`))
	w.adopt().calm()
	// Longer than any duration that could be assumed for it.
	w.observe(leaseDuration + overrun + slack)
	w.deletePod(owner)
	w.addReplicas(1)
	w.calm()
	if now := w.about(w.ns, lock.Name).get(); now.ResourceVersion != lock.ResourceVersion {
		w.Errorf("the lock was written: %v", now)
	}
	w.waitReadiness("pattern", true, v1alpha1.PolicyOnlyObserved, "no duration")
}

// The leader gives up and restarts, and no replica may take the vacant lease for more than its duration.
func roleBindingIsMissing(w *workload) {
	user := framework.PlainUser(0)
	grant := func() { w.grant(user, coordinationv1.GroupName, "leases", "get", "create", "update") }
	kubeconfig, err := w.node.Kubeconfig(user)
	w.must(err)
	w.form.options.Args = []string{"--kubeconfig=" + kubeconfig}
	grant()
	leader := w.addReplicas(2)
	w.adopt().calm()

	w.must(w.cluster.Client().Delete(w.ctx, &rbacv1.RoleBinding{Namespace: w.ns, Name: user + "-leases"}))
	w.eventually("the leader to give up", func() bool { return !leader.process.Running() })
	w.must(w.cluster.ReportExited(w.ctx, leader.Pod))
	w.startContainer(leader)
	w.awaitCleared()
	w.observe(calmLease + slack)
	grant()
}

// The new Pod is ready, so the old one is stopped. It fills its caches for more than a lease duration before it competes.
func nextPodStartsSlowly(w *workload) {
	old := w.addReplicas(1)
	w.adopt().calm()
	next := w.newPod("1.3.0")
	w.must(w.cluster.ReportStarted(w.ctx, next.Pod))
	w.deletePod(old)
	w.awaitCleared()
	w.observe(calmLease + slack)
	w.startProcess(next)
	w.leader()
	w.addPod("1.3.0")
}

// CRI-O has no trace of the old container, and the new process acquires the lease before its container is reported.
func rebootWipesContainers(w *workload) {
	pod := w.addReplicas(1)
	w.adopt().calm()
	w.must(pod.process.Kill(w.ctx))
	w.observe(calmLease)
	w.report(pod, func(model *kubelet.Pod, now time.Time) { model.Reboot(kubelet.CRIO, now) })
	w.awaitCleared()
	started := time.Now()
	w.startProcess(pod)
	w.leader()
	w.report(pod, func(model *kubelet.Pod, _ time.Time) { model.Start("main", started) })
	w.addReplicas(1)
}

// client-go before 0.34 releases from its copy of the Lease, and fails if anybody has written since its last renewal.
func leadersPodIsDeleted(w *workload) {
	w.form.options.ReleaseOnCancel = true
	leader := w.addReplicas(1)
	// The standbys differ, so that the lease is reserved for one of them.
	w.addPod("1.1.0")
	w.addPod("1.1.5")
	w.prints(0, "", "adopt", w.lease, "--selector="+framework.PodSelector, "--strategy=NewestBinaryVersion", "--yes")
	w.calm()

	w.must(w.cluster.Client().Delete(w.ctx, leader.Pod, client.GracePeriodSeconds(30)))
	deleted := time.Now()
	w.awaitRenewals(3)
	w.must(leader.process.Stop(w.ctx))
	// No exit is reported yet, so only the release can end the term early.
	if change := w.changeFrom(leader.process.Identity); change.Why != string(election.ReasonReleased) {
		w.Errorf("the release has not ended the term: %+v", change)
	}
	for _, write := range w.coordinatorsWritesWhileHeld() {
		if write.Time.After(deleted) && protocol.HolderOf(write.LeaseBefore) == leader.process.Identity {
			w.Errorf("the coordinator wrote while the holder's Pod was terminating: %s", write.Detail)
		}
	}
	w.deletePod(leader)
}

// The new Leases come first in the alphabet.
func namespacePassesLimit(w *workload) {
	const limit = 100
	w.addReplicas(2)
	w.adopt().calm()
	w.deployed("agent")
	w.keepsTerm(func() {
		for i := range limit {
			w.heldLease(fmt.Sprint("announce-", i), "agent-r1-a"+aUUID)
		}
		w.createAll(w.policy("announce", `leases: ["announce-*"], pods: {selector: {matchLabels: {app: agent}}}`))
		w.waitPolicy("announce", v1alpha1.PolicyPodsNotWatched, fmt.Sprint(limit, " adopted leases"))
	})
}

// It is no sidecar, so only one container can lead, and the policy need not name it.
func initContainerIsNotRestarted(w *workload) {
	const migrate = "migrate"
	for range 2 {
		pod := w.newPod(firstRevision)
		pod.Spec.InitContainers = []corev1.Container{{Name: migrate, Image: "app:" + firstRevision, RestartPolicy: new(corev1.ContainerRestartPolicyNever)}}
		err := w.cluster.Report(w.ctx, pod.Pod, func(model *kubelet.Pod, now time.Time) {
			model.Start(migrate, now)
			model.Exit(migrate, kubelet.Completed, now)
		})
		if apierrors.IsInvalid(err) && strings.Contains(err.Error(), "restartPolicy") {
			w.Skipf("Kubernetes %s has no such init containers: %v", w.cluster.Version(), err)
		}
		w.must(err)
		w.startContainer(pod)
	}
	w.leader()
	w.createAll(w.policy("l", "leases: [l], strategy: Rollout, pods: {selector: {matchLabels: {component: l}}}"))
}

// coordinatorsWritesWhileHeld returns those that found a holder.
func (a *arena) coordinatorsWritesWhileHeld() []framework.Event {
	return slices.DeleteFunc(a.rec.Timeline().WritesTo(a.lease), func(e framework.Event) bool {
		return e.WriterKind != framework.CoordinatorKind || e.LeaseBefore == nil || protocol.HolderOf(e.LeaseBefore) == ""
	})
}
