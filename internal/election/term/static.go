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
	// maxManifestStartDelay is how soon after the last renewal a changed manifest has started. The kubelet stops the old container at
	// once, and takes up to 17 s for the next.
	maxManifestStartDelay = 30 * time.Second
	// maxServerRestartDelay also covers the 30 s that kube-apiserver may take to exit after it has stopped serving.
	maxServerRestartDelay = time.Minute
)

// restartReasons are the reasons for a restart of a server, by the name of its container.
var restartReasons = map[string]string{"kube-apiserver": v1alpha1.EndAPIServerRestarted, "etcd": v1alpha1.EndEtcdRestarted}

// mirrorEvidence is what the mirror Pods of the holder's node show. They may do so a minute late, so their stamps count, and not when
// they were seen. Each time is zero unless that happened soon after the last renewal.
type mirrorEvidence struct {
	// manifestStartedAt is when another manifest took the place of the holder's, and serverRestartedAt when server exited or started.
	manifestStartedAt, serverRestartedAt time.Time
	// restartedServer is the first of restartReasons that did; "" for none.
	restartedServer string
}

// manifestChanged reports whether a changed manifest has stopped the holder. kubeadm changes it after those of the servers, whose
// restart may have ended the term already.
func (e mirrorEvidence) manifestChanged() bool {
	serverWasFirst := !e.serverRestartedAt.IsZero() && e.serverRestartedAt.Before(e.manifestStartedAt)
	return !e.manifestStartedAt.IsZero() && !serverWasFirst
}

func (t *Term) inStaticPod() bool { return t.pod.latest != nil && podinfo.IsStatic(t.pod.latest) }

// observeNewMirrorPod records what another mirror Pod of the holder's name shows.
func (t *Term) observeNewMirrorPod(pod *corev1.Pod) {
	statuses := t.holderContainers(pod)
	ranAtRenewal := func(s corev1.ContainerStatus) bool {
		return s.State.Running != nil && s.State.Running.StartedAt.Add(latencyMargin).Before(t.Stamp.Time())
	}
	if slices.ContainsFunc(statuses, ranAtRenewal) {
		// Only the mirror was replaced, which does not stop a container.
		t.pod = holderPod{latest: pod}
		t.manifestStartedAt = time.Time{}
		return
	}
	changeTimes := containerChangeTimes(statuses...)
	if pod.Annotations[corev1.MirrorPodAnnotationKey] != t.pod.latest.Annotations[corev1.MirrorPodAnnotationKey] {
		// The hash is that of another manifest, which may never start.
		changeTimes = append(changeTimes, pod.CreationTimestamp.Time)
	}
	window := t.Duration
	if t.exit == nil {
		// The kubelet reports every exit but that for a changed manifest.
		window = max(window, maxManifestStartDelay)
	}
	t.manifestStartedAt = t.firstAfterRenewal(append(changeTimes, t.manifestStartedAt), window)
}

// SeeServers records whether the Pods of kube-apiserver and etcd show a restart on the node of a holder in a static Pod. Such a holder
// talks to its own node's kube-apiserver, and that to its own node's etcd.
func (t *Term) SeeServers(pods []*corev1.Pod) {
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

// containerChangeTimes returns when the containers have started and exited.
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

// firstAfterRenewal returns the first of the times that is so soon after the last renewal, and before the holder wrote again; zero for none.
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
