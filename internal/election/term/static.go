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

package term

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

const (
	// maxManifestStartDelay is the longest time from the last renewal until the container of a changed manifest starts. The kubelet stops the
	// old container at once, and takes up to 17 s to start the new container.
	maxManifestStartDelay = 30 * time.Second
	// maxServerRestartDelay is the longest time from the last renewal until a restart of kube-apiserver or etcd that explains the loss. It
	// includes the 30 s that kube-apiserver may take to exit after it has stopped serving.
	maxServerRestartDelay = time.Minute
)

// restartReasons maps the container name of a control plane server to the end reason for a restart of that server.
var restartReasons = map[string]string{"kube-apiserver": v1alpha1.EndAPIServerRestarted, "etcd": v1alpha1.EndEtcdRestarted}

// mirrorEvidence is the evidence from the mirror Pods on the holder's node. Mirror Pods may be updated a minute late, so their own
// timestamps are used, not the time of observation. Each time is zero unless its event happened soon after the last renewal.
type mirrorEvidence struct {
	// manifestStartedAt is when a new manifest replaced the holder's manifest. serverRestartedAt is when restartedServer exited or started.
	manifestStartedAt, serverRestartedAt time.Time
	// restartedServer is the key in restartReasons of the server that restarted first; "" if none restarted.
	restartedServer string
}

// manifestChanged reports whether a changed manifest stopped the holder. kubeadm changes the manifests of etcd and kube-apiserver first,
// and their restart may already have ended the term.
func (e mirrorEvidence) manifestChanged() bool {
	serverWasFirst := !e.serverRestartedAt.IsZero() && e.serverRestartedAt.Before(e.manifestStartedAt)
	return !e.manifestStartedAt.IsZero() && !serverWasFirst
}

func (t *Term) inStaticPod() bool { return t.pod.latest != nil && podinfo.IsStatic(t.pod.latest) }

// observeNewMirrorPod records the evidence from a mirror Pod that has the same name as the holder's Pod, but a new UID.
func (t *Term) observeNewMirrorPod(pod *corev1.Pod) {
	statuses := t.holderContainers(pod)
	ranAtRenewal := func(s corev1.ContainerStatus) bool {
		return s.State.Running != nil && s.State.Running.StartedAt.Add(latencyMargin).Before(t.Stamp.Time())
	}
	if slices.ContainsFunc(statuses, ranAtRenewal) {
		// Only the mirror Pod was recreated, which does not stop a container.
		t.pod = holderPod{latest: pod}
		t.manifestStartedAt = time.Time{}
		return
	}
	changeTimes := containerChangeTimes(statuses...)
	if pod.Annotations[corev1.MirrorPodAnnotationKey] != t.pod.latest.Annotations[corev1.MirrorPodAnnotationKey] {
		// The manifest's hash has changed. Use the Pod's creation time too, because the new container may never start.
		changeTimes = append(changeTimes, pod.CreationTimestamp.Time)
	}
	window := t.Duration
	if t.exit == nil {
		// The kubelet reports every exit except an exit caused by a changed manifest, so wait longer for the new container.
		window = max(window, maxManifestStartDelay)
	}
	t.manifestStartedAt = t.firstAfterRenewal(append(changeTimes, t.manifestStartedAt), window)
}

// ObserveServerPods records whether kube-apiserver or etcd restarted on the holder's node, if the holder runs in a static Pod. Such a holder uses
// the kube-apiserver on its own node, which uses the etcd on the same node.
func (t *Term) ObserveServerPods(pods []*corev1.Pod) {
	for _, pod := range pods {
		if !t.inStaticPod() || pod.Spec.NodeName != t.pod.latest.Spec.NodeName {
			continue
		}
		for _, s := range pod.Status.ContainerStatuses {
			first := t.firstAfterRenewal(append(containerChangeTimes(s), t.serverRestartedAt), maxServerRestartDelay)
			if restartReasons[s.Name] != "" && !first.Equal(t.serverRestartedAt) {
				t.serverRestartedAt = first
				t.restartedServer = s.Name
			}
		}
	}
}

// containerChangeTimes returns the times at which the containers started and exited.
func containerChangeTimes(statuses ...corev1.ContainerStatus) (times []time.Time) {
	for _, s := range statuses {
		if s.State.Running != nil {
			times = append(times, s.State.Running.StartedAt.Time)
		}
		for _, exit := range []*corev1.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated} {
			if exit != nil {
				times = append(times, exit.StartedAt.Time, exit.FinishedAt.Time)
			}
		}
	}
	return times
}

// firstAfterRenewal returns the earliest of the times that lies within window after the last renewal, and before the holder's next write;
// zero if there is no such time.
func (t *Term) firstAfterRenewal(times []time.Time, window time.Duration) (first time.Time) {
	if t.gap > 0 {
		window = min(window, t.gap)
	}
	for _, at := range times {
		if delay := at.Sub(t.Stamp.Time()); -latencyMargin <= delay && delay < window && (first.IsZero() || at.Before(first)) {
			first = at
		}
	}
	return first
}
