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

package kubelet

import (
	"cmp"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

const (
	// mirrorRetry is how long after its API server has returned a kubelet replaces a mirror Pod that it could not replace before.
	mirrorRetry = 47 * time.Second
	// RestartOverlap is how long the old containers run beside the new ones after ReplaceManifestAcrossRestart.
	RestartOverlap = 100 * time.Millisecond
)

// replacement is the time from a static Pod's new manifest to its new mirror Pod.
type replacement struct {
	// until is when the kubelet first tries to replace the mirror Pod, and then starts the new containers.
	until time.Time
	// failed is set if the API server was away then, and retryAt once it is back.
	failed  bool
	retryAt time.Time
	// shown is the known Pod whose status the old mirror Pod has.
	shown *corev1.Pod
}

// ReplaceManifest records that a static Pod has a new manifest, whose mirror Pod is next. next must have another UID, and is copied. The
// user stops the old containers at once, and does not call Exit: their exits are never reported.
func (p *Pod) ReplaceManifest(next *corev1.Pod, now time.Time) {
	p.replace(next, now.Add(cmp.Or(p.ReplaceAfter, MinReplaceAfter)))
}

// ReplaceManifestAcrossRestart is ReplaceManifest for a kubelet that finds the new manifest when it starts. It starts the new containers at
// once, and the user stops the old ones RestartOverlap later.
func (p *Pod) ReplaceManifestAcrossRestart(next *corev1.Pod, now time.Time) { p.replace(next, now) }

func (p *Pod) replace(next *corev1.Pod, at time.Time) {
	clear(p.restarts)
	p.known, p.replaced = pending(next), &replacement{until: at}
}

// RemoveManifest records that a static Pod's manifest is gone. Unlike after a replacement, the exits are reported, except with LateLastStatus.
func (p *Pod) RemoveManifest(now time.Time) { p.stoppingSince = cmp.Or(p.stoppingSince, now) }

func (p *Pod) manifestRemoved() bool { return p.Stopping() && p.known.DeletionTimestamp == nil }

// DeleteMirror records that the mirror Pod was deleted. The containers keep running, and the kubelet creates another.
func (p *Pod) DeleteMirror() {
	p.mirrors++
	p.mirrorDeleted = true
	p.Edit(func(pod *corev1.Pod) { pod.UID = types.UID(fmt.Sprint(pod.UID, "-", p.mirrors)) })
}

// reportNextMirror takes one step from the reported mirror Pod to the known one. A kubelet creates a mirror Pod, and writes its status later.
func (p *Pod) reportNextMirror(now time.Time) {
	if p.mirrorDeleted && p.reported != nil {
		p.reported = p.reported.DeepCopy()
		markDeleted(p.reported, now)
	} else {
		p.reported = p.known.DeepCopy()
		p.reported.Status = corev1.PodStatus{Phase: corev1.PodPending}
	}
	p.mirrorDeleted = false
}

// reportReplaced is Relist while the API server has the mirror Pod of an earlier manifest.
func (p *Pod) reportReplaced(connected bool, now time.Time) {
	r := p.replaced
	switch {
	case now.Before(r.until):
		return
	case !connected:
		r.failed = true
		return
	case r.failed:
		r.retryAt = cmp.Or(r.retryAt, now.Add(mirrorRetry))
	}
	switch {
	case p.reported == nil || !now.Before(r.retryAt):
		p.replaced = nil
		p.reportNextMirror(now)
	case r.shown != p.known:
		// The status of the new containers lands on the old mirror Pod.
		old := *p.reported
		old.Status = p.known.Status
		p.reported, r.shown = &old, p.known
	}
}
