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
	// manifestStartsWithin is how soon after the last renewal a changed manifest has started. The kubelet stops the old container at
	// once, and takes up to 17 s for the next.
	manifestStartsWithin = 30 * time.Second
	// serverRestartsWithin also covers the 30 s that kube-apiserver may take to exit after it has stopped serving.
	serverRestartsWithin = time.Minute
)

// restartReasons are the reasons for a restart of a server, by the name of its container.
var restartReasons = map[string]string{"kube-apiserver": v1alpha1.EndAPIServerRestarted, "etcd": v1alpha1.EndEtcdRestarted}

// mirrorEvidence is what the mirror Pods of the holder's node show. They may do so a minute late, so their stamps count, and not when
// they were seen. Each time is zero unless that happened soon after the last renewal.
type mirrorEvidence struct {
	// manifestStarted is when another manifest took the place of the holder's, and serverRestarted when server exited or started.
	manifestStarted, serverRestarted time.Time
	// server is the first of restartReasons that did; "" for none.
	server string
}

// manifestChanged reports whether a changed manifest has stopped the holder. kubeadm changes it after those of the servers, whose
// restart may have ended the term already.
func (e mirrorEvidence) manifestChanged() bool {
	serverWasFirst := !e.serverRestarted.IsZero() && e.serverRestarted.Before(e.manifestStarted)
	return !e.manifestStarted.IsZero() && !serverWasFirst
}

func (t *Term) inStaticPod() bool { return t.pod.last != nil && podinfo.IsStatic(t.pod.last) }

// seeNextMirror records what another mirror Pod of the holder's name shows.
func (t *Term) seeNextMirror(pod *corev1.Pod) {
	statuses := t.holderContainers(pod)
	ranAtRenewal := func(s corev1.ContainerStatus) bool {
		return s.State.Running != nil && s.State.Running.StartedAt.Add(slack).Before(t.Stamp.Time())
	}
	if slices.ContainsFunc(statuses, ranAtRenewal) {
		// Only the mirror was replaced, which does not stop a container.
		t.pod = holderPod{last: pod}
		t.manifestStarted = time.Time{}
		return
	}
	signs := containerChanges(statuses...)
	if pod.Annotations[corev1.MirrorPodAnnotationKey] != t.pod.last.Annotations[corev1.MirrorPodAnnotationKey] {
		// The hash is that of another manifest, which may never start.
		signs = append(signs, pod.CreationTimestamp.Time)
	}
	within := t.Duration
	if t.exit == nil {
		// The kubelet reports every exit but that for a changed manifest.
		within = max(within, manifestStartsWithin)
	}
	t.manifestStarted = t.firstInSilence(append(signs, t.manifestStarted), within)
}

// SeeServers records whether the Pods of kube-apiserver and etcd show a restart on the node of a holder in a static Pod. Such a holder
// talks to its own node's kube-apiserver, and that to its own node's etcd.
func (t *Term) SeeServers(pods []*corev1.Pod) {
	for _, pod := range pods {
		if !t.inStaticPod() || pod.Spec.NodeName != t.pod.last.Spec.NodeName {
			continue
		}
		for _, s := range pod.Status.ContainerStatuses {
			first := t.firstInSilence(append(containerChanges(s), t.serverRestarted), serverRestartsWithin)
			if restartReasons[s.Name] != "" && !first.Equal(t.serverRestarted) {
				t.serverRestarted = first
				t.server = s.Name
			}
		}
	}
}

// containerChanges returns when the containers have started and exited.
func containerChanges(statuses ...corev1.ContainerStatus) (times []time.Time) {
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

// firstInSilence returns the first of the times that is so soon after the last renewal, and before the holder wrote again; zero for none.
func (t *Term) firstInSilence(times []time.Time, within time.Duration) (first time.Time) {
	if t.gap > 0 {
		within = min(within, t.gap)
	}
	for _, at := range times {
		if after := at.Sub(t.Stamp.Time()); -slack <= after && after < within && (first.IsZero() || at.Before(first)) {
			first = at
		}
	}
	return first
}
