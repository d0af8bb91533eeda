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

package simulation

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// kubelet reports on the Pod of one candidate: late, and not at all while it is stopped.
type kubelet struct {
	c *Candidate
	// known is what the kubelet knows, and reported what the API server has; nil for nothing.
	known, reported *corev1.Pod
	// sent is the last of its reports, each of which takes lag to arrive.
	sent         *corev1.Pod
	lag, arrives time.Duration
	// replaced is set once another Pod has the name.
	stopped, lost, replaced bool
	lostAt, storedAt        time.Duration
	// startReportedAt is when the API server learned of the present container.
	startReportedAt time.Duration
	random          *rand.Rand
}

const containerName = "main"

// podLag is the longest time until a coordinator sees what a kubelet has reported.
const podLag = time.Second

func newKubelet(c *Candidate) *kubelet {
	k := &kubelet{c: c, known: newPod(c), random: c.w.phase(c.podUID())}
	c.w.after(0, k.relist)
	return k
}

// newPod returns the candidate's Pod before any container has started.
func newPod(c *Candidate) *corev1.Pod {
	p := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: namespace, Name: c.Name, UID: types.UID(c.podUID()), CreationTimestamp: metav1.NewTime(epoch.Add(c.w.now).Truncate(time.Second)),
			Labels: map[string]string{v1alpha1.CandidateLabel: "true"}, Annotations: maps.Clone(c.Annotations),
		},
		Spec:   corev1.PodSpec{NodeName: c.host(), HostNetwork: c.Identity.onHostNetwork()},
		Status: corev1.PodStatus{Phase: corev1.PodPending},
	}
	waiting := &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}
	if c.revision.unpullable {
		waiting.Reason = "ImagePullBackOff"
	}
	add := func(name, image string) {
		p.Spec.Containers = append(p.Spec.Containers, corev1.Container{Name: name, Image: image})
		p.Status.ContainerStatuses = append(p.Status.ContainerStatuses, corev1.ContainerStatus{Name: name, State: corev1.ContainerState{Waiting: waiting}})
	}
	add(containerName, "app:"+c.Emulation)
	for i := range c.Sidecars {
		add(fmt.Sprint("sidecar-", i+1), "sidecar:9.0.0")
	}
	switch {
	case c.Static:
		metav1.SetMetaDataAnnotation(&p.ObjectMeta, corev1.MirrorPodAnnotationKey, "hash-of-"+c.podUID())
		p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "Node", Name: c.host(), UID: types.UID("uid-" + c.host()), Controller: new(true)}}
	case c.revision != revision{}:
		owner := deploymentName + "-" + c.revision.hash
		p.GenerateName, p.Labels = owner+"-", map[string]string{"app": deploymentName, appsv1.DefaultDeploymentUniqueLabelKey: c.revision.hash}
		p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: owner, UID: types.UID("uid-" + owner), Controller: new(true)}}
	}
	return p
}

func (c *Candidate) podUID() string {
	if c.namesakes > 0 {
		return fmt.Sprintf("uid-%s-%d", c.Name, c.namesakes+1)
	}
	return "uid-" + c.Name
}

func (k *kubelet) relist() {
	if k.lost || k.known == nil && k.reported == nil {
		return
	}
	if !k.stopped {
		k.report()
	}
	k.c.w.after(between(k.random, time.Second, 1200*time.Millisecond), k.relist)
}

// lags reports whether the kubelet, which may be nil, has something to report.
func (k *kubelet) lags() bool { return k != nil && !k.lost && k.reported != k.known }

// mayBeChosen reports whether the candidate's Pod, as reported, is ready, stays, and is not crash-looping.
func (c *Candidate) mayBeChosen() bool {
	return isReady(c.kubelet.reported) && !c.kubelet.deleted() && !c.flaps()
}

// flaps reports whether the candidate's Pod counts as crash-looping, or did when it started.
func (c *Candidate) flaps() bool {
	status := c.kubelet.reported.Status.ContainerStatuses[0]
	last := status.LastTerminationState.Terminated
	ranBriefly := last != nil && last.FinishedAt.Sub(last.StartedAt.Time) < 10*time.Second
	return status.RestartCount > 1 && ranBriefly && c.w.now < max(c.well, c.kubelet.startReportedAt)+time.Minute
}

func (k *kubelet) report() {
	w, pod := k.c.w, k.known
	switch {
	case k.reported == pod, w.server.away():
	case k.lag == 0 && k.arrives < w.now:
		k.store(pod)
	case k.sent != pod:
		k.sent, k.arrives = pod, max(k.arrives, w.now+k.lag)
		w.after(k.arrives-w.now, func() { k.deliver(pod) })
	}
}

// deliver stores a late report, which does not undo a deletion.
func (k *kubelet) deliver(pod *corev1.Pod) {
	if k.sent == pod {
		k.sent = nil
	}
	if !k.lost && !k.c.w.server.away() && (!k.deleted() || k.known != nil && pod.DeletionTimestamp != nil) {
		k.store(pod)
	}
}

// store writes the Pod to the API server. The kubelet removes a deleted Pod soon after it has reported its end.
func (k *kubelet) store(pod *corev1.Pod) {
	w := k.c.w
	if containerOf(pod) != containerOf(k.reported) {
		k.startReportedAt = w.now
	}
	k.reported, k.storedAt = pod, w.now
	w.podChanges++
	w.disturb(podLag)
	if pod != nil && pod.DeletionTimestamp != nil && pod.Status.Phase == corev1.PodSucceeded {
		w.after(removalTime, k.remove)
	}
}

// removalTime is how long the last status of a deleted Pod can be seen.
const removalTime = 300 * time.Millisecond

// remove deletes the Pod from the API server, whatever still runs.
func (k *kubelet) remove() {
	k.known, k.lag = nil, 0
	k.store(nil)
}

// terminate deletes the Pod gracefully: its containers get SIGTERM, unless the kubelet is silent.
func (k *kubelet) terminate() {
	c := k.c
	c.w.logf("the Pod %s is deleted", c.Name)
	c.Restart = Never
	k.change(podEvents["deleted"])
	if pod := k.reported.DeepCopy(); pod != nil {
		pod.DeletionTimestamp = k.known.DeletionTimestamp
		k.store(pod)
	}
	c.w.after(signalTime, func() { k.signal(c.shutDown) })
	c.w.after(terminationGracePeriod, func() { k.signal(c.kill) })
}

// signal stops the containers of a deleted Pod in that way, as soon as the kubelet is not silent.
func (k *kubelet) signal(stop func()) {
	switch c := k.c; {
	case k.lost, k.known == nil || k.known.Status.Phase == corev1.PodSucceeded:
	case k.stopped:
		c.w.after(time.Second, func() { k.signal(stop) })
	case c.running:
		stop()
	default:
		c.end()
		k.change(podEnded)
	}
}

// signalTime is how long after a Pod's deletion its containers get SIGTERM, and terminationGracePeriod SIGKILL.
const signalTime, terminationGracePeriod = 100 * time.Millisecond, 30 * time.Second

// deleted reports whether the Pod is terminating or gone. The kubelet may be nil.
func (k *kubelet) deleted() bool {
	return k != nil && (k.known == nil || k.known.DeletionTimestamp != nil)
}

// exited records the exit of the candidate's container. After a long wait for its restart, the status no longer has that as its state.
func (k *kubelet) exited() {
	if k == nil || k.known == nil {
		return
	}
	k.change(containerExited)
	c, life := k.c, k.c.life
	switch {
	case k.known.DeletionTimestamp != nil:
		k.change(podEnded)
	case c.revision != revision{} && c.RestartAfter >= crashLoopBackOff:
		c.w.after(2*time.Second, func() {
			if c.life == life && c.Restart != Never {
				k.change(backsOff)
			}
		})
	}
}

// crashLoopBackOff is the kubelet's shortest.
const crashLoopBackOff = 10 * time.Second

func backsOff(_ *corev1.Pod, s *corev1.ContainerStatus, _ metav1.Time) {
	s.LastTerminationState, s.State = s.State, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
}

// podEnded is the last status of a deleted Pod.
func podEnded(p *corev1.Pod, _ *corev1.ContainerStatus, now metav1.Time) {
	p.Status.Phase = corev1.PodSucceeded
	for i := range p.Status.ContainerStatuses {
		if s := &p.Status.ContainerStatuses[i]; s.State.Running != nil {
			containerExited(p, s, now)
		}
	}
}

// change gives f a copy of the Pod to change, and the node's time in whole seconds.
func (k *kubelet) change(f podChange) {
	if k != nil && k.known != nil {
		k.known = k.known.DeepCopy()
		f(k.known, &k.known.Status.ContainerStatuses[0], metav1.NewTime(k.c.clock().Truncate(time.Second)))
	}
}

type podChange func(*corev1.Pod, *corev1.ContainerStatus, metav1.Time)

// podStarted starts the candidate's container, and the first time the others too.
func podStarted(p *corev1.Pod, own *corev1.ContainerStatus, now metav1.Time) {
	p.Status.Phase = corev1.PodRunning
	for i := range p.Status.ContainerStatuses {
		if s := &p.Status.ContainerStatuses[i]; s == own || s.ContainerID == "" {
			containerStarted(p, s, now)
		}
	}
}

func containerStarted(p *corev1.Pod, s *corev1.ContainerStatus, now metav1.Time) {
	if s.ContainerID != "" {
		s.RestartCount++
	}
	if s.State.Terminated != nil {
		s.LastTerminationState = s.State
	}
	s.ContainerID = fmt.Sprintf("sim://%s-%s-%d", p.UID, s.Name, s.RestartCount)
	s.State = corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: now}}
	setReady(p, s, true)
}

func setReady(p *corev1.Pod, s *corev1.ContainerStatus, ready bool) {
	condition := corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionFalse}
	if ready {
		condition.Status = corev1.ConditionTrue
	}
	if s.Ready = ready; s.Name == containerName {
		p.Status.Conditions = []corev1.PodCondition{condition}
	}
}

// containerOf returns the ID of the candidate's container in the Pod, which may be nil.
func containerOf(p *corev1.Pod) string {
	if p == nil {
		return ""
	}
	return p.Status.ContainerStatuses[0].ContainerID
}

func isReady(p *corev1.Pod) bool {
	return p != nil && len(p.Status.Conditions) > 0 && p.Status.Conditions[0].Status == corev1.ConditionTrue
}

// nodeNotReady is all that the node controller writes about a Pod whose kubelet is silent. The container's status stays as it was.
func nodeNotReady(p *corev1.Pod, _ *corev1.ContainerStatus, _ metav1.Time) {
	p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}}
}

// nodeGracePeriod is the default of kube-controller-manager's --node-monitor-grace-period.
const nodeGracePeriod = 50 * time.Second

// lose ends the kubelet for good. Nothing evicts the Pod, as is the case with a static one.
func (k *kubelet) lose() {
	if k == nil {
		return
	}
	k.lost, k.lostAt = true, k.c.w.now
	k.c.w.after(nodeGracePeriod, func() {
		k.known = k.reported
		k.change(nodeNotReady)
		k.reported = k.known
		k.c.w.podChanges++
	})
}

func containerExited(p *corev1.Pod, s *corev1.ContainerStatus, now metav1.Time) {
	setReady(p, s, false)
	started := cmp.Or(s.State.Running, &corev1.ContainerStateRunning{}).StartedAt
	s.State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "Error", ContainerID: s.ContainerID, StartedAt: started, FinishedAt: now}}
}

// runtimeUnreachable is what CRI-O makes up for a live container whenever it cannot ask its runtime.
func runtimeUnreachable(p *corev1.Pod, s *corev1.ContainerStatus, now metav1.Time) {
	containerExited(p, s, now)
	s.State.Terminated.ExitCode = 255
}

// runtimeReachable takes that report back.
func runtimeReachable(p *corev1.Pod, s *corev1.ContainerStatus, _ metav1.Time) {
	if exit := s.State.Terminated; exit != nil {
		s.State = corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: exit.StartedAt}}
	}
	setReady(p, s, true)
}

// podEvents are what can be said of a Pod whose work goes on.
var podEvents = map[string]podChange{
	"exited":              containerExited,
	"restarted":           containerStarted,
	"deleted":             func(p *corev1.Pod, _ *corev1.ContainerStatus, now metav1.Time) { p.DeletionTimestamp = &now },
	"failed":              func(p *corev1.Pod, _ *corev1.ContainerStatus, _ metav1.Time) { p.Status.Phase = corev1.PodFailed },
	"node-not-ready":      nodeNotReady,
	"runtime-unreachable": runtimeUnreachable,
	"runtime-reachable":   runtimeReachable,
	"rebooted": func(_ *corev1.Pod, s *corev1.ContainerStatus, _ metav1.Time) {
		s.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{Reason: "Unknown", ExitCode: 255, ContainerID: "sim://before-the-reboot"}
	},
	"status-unknown": func(_ *corev1.Pod, s *corev1.ContainerStatus, _ metav1.Time) {
		s.State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "ContainerStatusUnknown", ExitCode: 137}}
	},
	"is-sidecar": func(p *corev1.Pod, _ *corev1.ContainerStatus, _ metav1.Time) {
		p.Spec.Containers = append(p.Spec.Containers, corev1.Container{Name: "program"})
	},
	// The neighbour is a container that holds another lease, for which the Pod's annotation names it.
	"has-neighbour": func(p *corev1.Pod, _ *corev1.ContainerStatus, now metav1.Time) {
		metav1.SetMetaDataAnnotation(&p.ObjectMeta, v1alpha1.ContainerAnnotation, "neighbour")
		addNeighbour(p, nil, now)
	},
	"has-sidecar": addNeighbour,
	"neighbour-exited": func(p *corev1.Pod, _ *corev1.ContainerStatus, now metav1.Time) {
		containerExited(p, &p.Status.ContainerStatuses[1], now)
	},
	"shares-processes": func(p *corev1.Pod, _ *corev1.ContainerStatus, _ metav1.Time) {
		p.Spec.ShareProcessNamespace = new(true)
	},
	"has-host-pid": func(p *corev1.Pod, _ *corev1.ContainerStatus, _ metav1.Time) { p.Spec.HostPID = true },
	"is-one-off": func(p *corev1.Pod, _ *corev1.ContainerStatus, _ metav1.Time) {
		p.Spec.RestartPolicy = corev1.RestartPolicyNever
	},
	"must-not-be-disrupted": func(p *corev1.Pod, _ *corev1.ContainerStatus, _ metav1.Time) {
		metav1.SetMetaDataAnnotation(&p.ObjectMeta, "karpenter.sh/do-not-disrupt", "true")
	},
}

func addNeighbour(p *corev1.Pod, _ *corev1.ContainerStatus, now metav1.Time) {
	p.Spec.Containers = append(p.Spec.Containers, corev1.Container{Name: "neighbour"})
	p.Status.ContainerStatuses = append(p.Status.ContainerStatuses, corev1.ContainerStatus{Name: "neighbour"})
	containerStarted(p, &p.Status.ContainerStatuses[1], now)
}

// longLag is longer than an election takes.
const longLag = 40 * time.Second

func (k *kubelet) befall(event string) error {
	switch event {
	case "kubelet-stops", "kubelet-starts":
		k.stopped = event == "kubelet-stops"
	case "kubelet-lags":
		k.lag = longLag
	case "terminated":
		k.terminate()
	case "force-deleted":
		k.known = nil
	default:
		if podEvents[event] == nil {
			return fmt.Errorf("unknown event %q", event)
		}
		k.change(podEvents[event])
	}
	return nil
}

// pod returns what the candidate says about where it runs.
func (c *Candidate) pod() protocol.Pod {
	if !c.InPod {
		return protocol.Pod{}
	}
	if c.UnnamedContainer {
		return protocol.Pod{Name: c.Name, UID: c.podUID()}
	}
	return protocol.Pod{Name: c.Name, UID: c.podUID(), Container: containerName}
}
