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

	model "github.com/lease-coordinator/coordinator/test/kubelet"
)

// drawPods chooses the form of an adopted lease's Pods, and what may happen to them.
func (f *faults) drawPods() {
	f.pods.Identity = pick(f, []Identity{"", PodAndRandom, PodAndRandom, PodAndRandom, PodName, PodAndSuffix, NodeAndRandom, NodeDashRandom, DashedNode})
	f.pods.Static, f.pods.StaysUp = f.pods.Identity == NodeAndRandom && f.chance(0.5), f.chance(0.15)
	if f.chance(0.2) {
		f.pods.Sidecars = 1
	}
	if f.chance(0.5) {
		f.w.Settings.Adopted = adoption(containerName)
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
	const name = "sidecar-1"
	k := c.kubelet
	if c.Sidecars == 0 || !c.running {
		return
	}
	f.w.detailf("the sidecar of %s is down for %s", c.Name, d)
	k.pod.Exit(name, model.Failed, c.clock())
	f.w.after(max(d, k.startsIn(name)), func() { k.startSidecar(name) })
}

// killAndRestartAtOnce has the next process start within the second of the exit.
func killAndRestartAtOnce(f *faults, c *Candidate, _ *Coordinator, _ time.Duration) {
	usual := c.RestartAfter
	c.RestartAfter = f.upTo(time.Second)
	c.kill()
	c.RestartAfter = usual
}

// replacePod rolls a Pod out. A static Pod gets a new manifest.
func replacePod(f *faults, c *Candidate, _ *Coordinator, _ time.Duration) {
	spec := f.spec()
	switch {
	case c.kubelet.deleted(), c.Static && (c.kubelet.lost || c.kubelet.stopped):
	case c.Static:
		spec.Name, spec.Host, spec.ClockAhead, spec.AcrossRestart = c.Name, c.Host, c.offset, f.chance(0.2)
		f.w.AddCandidate(spec)
	default:
		c.kubelet.terminate()
		f.start(spec)
	}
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
