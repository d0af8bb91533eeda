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
	"slices"
	"time"
)

func loseWatch(f *faults, _ *Candidate, k *Coordinator, d time.Duration) {
	leases := f.chance(0.6)
	f.w.detailf("%s loses a watch (leases: %t) for %s", k.name, leases, d)
	switch {
	case !k.inCharge():
	case leases:
		f.w.count(leaseWatchLost)
	default:
		f.w.count(candidateWatchLost)
	}
	k.loseWatch(leases, d)
}

// delayWatch makes one watch of Leases or LeaseCandidates late, most often a coordinator's.
func delayWatch(f *faults, c *Candidate, k *Coordinator, d time.Duration) {
	p := &k.process
	if len(c.watches) > 0 && f.chance(0.3) {
		p = &c.process
	}
	if len(p.watches) == 0 {
		return
	}
	s := pick(f, p.watches)
	f.w.detailf("a watch of %s (leases: %t) is %s late", p.name, s == k.leaseWatch || c.library != nil && s == c.library.leases, d)
	s.delay(d, 2*d)
}

func delayPodWatch(f *faults, _ *Candidate, k *Coordinator, d time.Duration) {
	f.w.detailf("%s sees Pods %s late", k.name, d)
	k.delayPodWatch(d, 2*d)
	k.arrives(2*d, func() {
		if len(k.latePods.pending) > 0 && k.missesPod() {
			f.w.count(podWatchLate)
		}
	})
}

// delayNodeWatch also cordons a node, so that there is something to see.
func delayNodeWatch(f *faults, c *Candidate, k *Coordinator, d time.Duration) {
	f.w.detailf("%s sees Nodes %s late", k.name, d)
	k.delayNodeWatch(d, 2*d)
	cordonNode(f, c, k, d)
	k.arrives(podLag, func() {
		if len(k.lateNodes.pending) > 0 {
			f.w.count(nodeWatchLate)
		}
	})
}

func losePodWatch(f *faults, _ *Candidate, k *Coordinator, d time.Duration) {
	f.w.detailf("%s loses its watch of Pods for %s", k.name, d)
	k.loseFor(&k.latePods, d, podWatchLost)
}

// loseNodeWatch also cordons a node, so that there is something to miss.
func loseNodeWatch(f *faults, c *Candidate, k *Coordinator, d time.Duration) {
	f.w.detailf("%s loses its watch of Nodes for %s", k.name, d)
	k.loseFor(&k.lateNodes, d, nodeWatchLost)
	cordonNode(f, c, k, d)
}

// missesPod reports whether the coordinator has yet to see what the API server has of some Pod.
func (c *Coordinator) missesPod() bool {
	return slices.ContainsFunc(c.w.storedPods(), func(s storedPod) bool { return c.shownPods[s.name] != s.pod })
}
