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

// Package kubelet is the one model of what a kubelet reports about a Pod. It is pure: its user runs the processes, tells it what happens
// to them and when, and writes what Relist returns to an API server. All times are by the node's clock.
//
// It does only what a real kubelet does. TestKubeletModel in test/kind holds it against one.
package kubelet

import (
	"time"

	corev1 "k8s.io/api/core/v1"
)

// RelistPeriod is how often a kubelet asks the runtime for its containers, and so how often to call Relist.
const RelistPeriod = time.Second

// The bounds of Timings.
const (
	MaxStartLag                      = time.Second
	MinReplaceAfter, MaxReplaceAfter = 10 * time.Second, 17 * time.Second
)

// MountTime is the least that a new Pod waits for its volumes, such as its service account's token: podAttachAndMountRetryInterval in
// the kubelet's volume manager.
const MountTime = 300 * time.Millisecond

// RemovalTime is how long the last status of a deleted Pod can be seen.
const RemovalTime = 300 * time.Millisecond

// Timings are the delays that differ from one time to the next. They may be changed between events.
type Timings struct {
	// StartLag is how long a process has run when the runtime takes its container's startedAt.
	StartLag time.Duration
	// ReplaceAfter is how long it takes from a static Pod's new manifest to its new mirror Pod; 0 means MinReplaceAfter.
	ReplaceAfter time.Duration
	// LateLastStatus makes the kubelet delete the mirror Pod of a removed manifest before it has written the exits, as on a busy node.
	LateLastStatus bool
}

// Pod is what a kubelet knows of the Pods of one name. It is not safe for concurrent use.
type Pod struct {
	Timings
	// known is the Pod as it is, and reported what the API server was last given; nil for none. Neither is changed in place.
	known, reported *corev1.Pod
	// startingUntil is when the runtime has finished the last start.
	startingUntil time.Time
	restarts      map[string]restart
	// stoppingSince is when the containers were told to stop for good, and endedAt when their end was reported; zero before.
	stoppingSince, endedAt time.Time
	// replaced is set while the API server has the mirror Pod of an earlier manifest.
	replaced *replacement
	mirrors  int
	// mirrorDeleted is set until the API server has shown that.
	mirrorDeleted bool
	// probers is empty unless the Pod is from NewProbed.
	probers []*prober
}

// New returns a Pod whose containers have yet to start. object must have a UID. It is copied.
func New(object *corev1.Pod) *Pod {
	return &Pod{known: pending(object), restarts: map[string]restart{}}
}

// Known returns the Pod as it is now, whatever has been reported; nil once it is gone. Read-only.
func (p *Pod) Known() *corev1.Pod { return p.known }

// Edit changes a copy of the Pod, unless it is gone. It is for what others write, and for faults of a runtime.
func (p *Pod) Edit(change func(*corev1.Pod)) {
	if p.known != nil {
		p.known = p.known.DeepCopy()
		change(p.known)
	}
}

// Start records that the process of a container has begun to run.
func (p *Pod) Start(container string, now time.Time) {
	// A kubelet restarts only what it has seen exit.
	p.notice(now)
	p.startingUntil, p.restarts[container] = now.Add(p.StartLag), p.restarts[container].done()
	p.Edit(func(pod *corev1.Pod) {
		if initContainerOf(pod, container) == nil {
			pod.Status.Phase = corev1.PodRunning
		}
		MarkStarted(pod, statusOf(pod, container), p.startingUntil)
		p.setStarted(statusOf(pod, container), p.proberOf(container, Startup) == nil, p.startingUntil)
	})
}

// Exit records that a container has exited. It does nothing unless the container runs.
func (p *Pod) Exit(container string, how Exit, now time.Time) {
	if p.known == nil || statusOf(p.known, container).State.Running == nil {
		return
	}
	p.restarts[container] = p.restarts[container].after(now)
	p.Edit(func(pod *corev1.Pod) {
		s := statusOf(pod, container)
		MarkExited(s, how, now)
		s.Ready = hasCompleted(pod, container)
	})
}

// Reboot records that the node is back after it has lost all its processes.
func (p *Pod) Reboot(runtime Runtime, now time.Time) {
	clear(p.restarts)
	p.Edit(func(pod *corev1.Pod) {
		for s := range running(pod) {
			runtime.markLost(s, now)
		}
	})
}

// GracePeriod is how long after SIGTERM the containers of a deleted Pod get SIGKILL, by default.
const GracePeriod = 30 * time.Second

// Delete records that the Pod was deleted gracefully.
func (p *Pod) Delete(now time.Time) {
	if !p.stoppingSince.IsZero() {
		return
	}
	p.stoppingSince = now
	p.Edit(func(pod *corev1.Pod) { markDeleted(pod, now) })
}

// Evict records that the Pod was deleted through the eviction API.
func (p *Pod) Evict(now time.Time) {
	p.AdmitEviction(now)
	p.Delete(now)
}

// AdmitEviction is the first half of Evict: the API server writes the condition a moment before it deletes the Pod.
func (p *Pod) AdmitEviction(now time.Time) {
	p.Edit(func(pod *corev1.Pod) {
		setCondition(pod, corev1.DisruptionTarget, corev1.ConditionTrue, "EvictionByEvictionAPI", now)
	})
}

// ForceDelete records that the Pod is gone from the API server. Nothing more is reported, whatever still runs.
func (p *Pod) ForceDelete() { p.known, p.reported, p.replaced = nil, nil, nil }

// Stopping reports whether the kubelet wants the containers to stop for good.
func (p *Pod) Stopping() bool { return p.known == nil || !p.stoppingSince.IsZero() }

// StartsAt returns when the kubelet starts a container, at the earliest; the zero time stands for at once. due is false if the container
// runs, or is not going to. A user may start it later, as a slow node does.
func (p *Pod) StartsAt(container string) (at time.Time, due bool) {
	if p.Stopping() || statusOf(p.known, container).State.Running != nil || hasCompleted(p.known, container) {
		return time.Time{}, false
	}
	if at = p.restarts[container].at; p.replaced != nil && p.replaced.until.After(at) {
		at = p.replaced.until
	}
	return at, true
}

// Relist lets the kubelet notice what has happened, and returns the Pod that the API server has afterwards; nil for none. connected says
// whether the kubelet reaches the API server. The result is read-only, and is the same pointer for as long as nothing changes. If its UID is
// a new one, the earlier Pod was deleted without another status, and this one has no status yet.
func (p *Pod) Relist(connected bool, now time.Time) *corev1.Pod {
	if now.Before(p.startingUntil) {
		return p.reported
	}
	p.notice(now)
	switch {
	case p.replaced != nil:
		p.reportReplaced(connected, now)
	case !connected:
	case !p.endedAt.IsZero() && !now.Before(p.endedAt.Add(RemovalTime)):
		p.ForceDelete()
	case p.known == nil:
	case p.reported != nil && p.reported.UID != p.known.UID:
		p.reportNextMirror(now)
	case p.LateLastStatus && p.manifestRemoved() && finished(p.known):
		p.ForceDelete()
	default:
		if p.reported = p.known; p.endedAt.IsZero() && p.Stopping() && finished(p.known) {
			p.endedAt = now
		}
	}
	return p.reported
}

// notice brings all up to date that the kubelet derives from the containers' states. It stamps the conditions with the present time.
func (p *Pod) notice(now time.Time) {
	if p.known == nil {
		return
	}
	for i, s := range p.known.Status.ContainerStatuses {
		if exit := s.State.Terminated; exit != nil && !p.Stopping() && p.restarts[s.Name].showsBackOff(now) {
			p.Edit(func(pod *corev1.Pod) { markWaiting(&pod.Status.ContainerStatuses[i], "CrashLoopBackOff") })
		}
	}
	if p.Stopping() && !finished(p.known) && !anyRuns(p.known) {
		p.Edit(markFinished)
	}
	if status, reason := readiness(p.known); !hasCondition(p.known, corev1.ContainersReady, status, reason) {
		p.Edit(func(pod *corev1.Pod) {
			setCondition(pod, corev1.PodReady, status, reason, now)
			setCondition(pod, corev1.ContainersReady, status, reason, now)
		})
	}
}
