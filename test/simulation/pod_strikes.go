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
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// drawPods chooses the form of an adopted lease's Pods, and what may happen to them.
func (f *faults) drawPods() {
	f.pods.Identity = pick(f, []Identity{"", PodAndRandom, PodAndRandom, PodAndRandom, PodName, PodAndSuffix, NodeAndRandom, NodeDashRandom, DashedNode})
	f.pods.Static, f.pods.StaysUp = f.pods.Identity == NodeAndRandom && f.chance(0.5), f.chance(0.15)
	if f.chance(0.2) {
		f.pods.Sidecars = 1
	}
	if !f.w.calm.blameless && !f.onlyPlanned {
		f.strikes = append(f.strikes, delayKubelet, restartSidecar, replacePod, forceDeletePod, killAndRestartAtOnce)
	}
}

// delayKubelet makes a kubelet's reports arrive late.
func delayKubelet(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	f.w.detailf("the reports on %s are %s late", c.Name, d)
	c.kubelet.lag = d
	f.w.after(2*d, func() { c.kubelet.lag = 0 })
	if f.chance(0.5) {
		c.kill()
	}
}

func restartSidecar(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	if c.Sidecars == 0 || !c.running {
		return
	}
	f.w.detailf("the sidecar of %s is down for %s", c.Name, d)
	c.kubelet.change(func(p *corev1.Pod, _ *corev1.ContainerStatus, now metav1.Time) {
		if s := &p.Status.ContainerStatuses[1]; s.State.Running != nil {
			containerExited(p, s, now)
		}
	})
	f.w.after(d, func() {
		c.kubelet.change(func(p *corev1.Pod, _ *corev1.ContainerStatus, now metav1.Time) {
			if s := &p.Status.ContainerStatuses[1]; s.State.Running == nil && p.DeletionTimestamp == nil {
				containerStarted(p, s, now)
			}
		})
	})
}

// killAndRestartAtOnce has the next process start within the second of the exit.
func killAndRestartAtOnce(f *faults, c *Candidate, _ *Coordinator, _ time.Duration) {
	usual := c.RestartAfter
	c.RestartAfter = f.upTo(time.Second)
	c.kill()
	c.RestartAfter = usual
}

func replacePod(f *faults, c *Candidate, _ *Coordinator, _ time.Duration) {
	if c.kubelet.deleted() || c.Static {
		return
	}
	c.kubelet.terminate()
	f.start(f.spec())
}

// forceDeletePod removes a Pod whose process goes on for a while. A StatefulSet then starts another of its name on another node.
func forceDeletePod(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	if c.kubelet.deleted() || c.Static {
		return
	}
	f.w.detailf("the Pod %s is force-deleted, and runs for %s more", c.Name, d)
	c.Restart = Never
	c.kubelet.remove()
	f.w.after(d, c.kill)
	spec := f.spec()
	if c.Identity == PodAndRandom {
		// With any other form, plain election would have two leaders of one identity.
		spec.Name = c.Name
	}
	f.start(spec)
}
