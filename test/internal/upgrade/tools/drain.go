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

package tools

import "time"

// GuardTermination is from the eviction of a guard Pod until it is gone: its sleep, and the kubelet's report.
const GuardTermination = 16 * time.Second

// drain is how a tool gets from the cordon of a node to its next step.
type drain struct {
	// beforeEviction follows the cordon.
	beforeEviction time.Duration
	// round is how often the tool checks whether the evicted Pods are gone.
	round time.Duration
	// afterwards follows the check that finds none.
	afterwards time.Duration
}

var (
	// Cluster API then moves etcd's leadership, and removes the member. That second is assumed.
	clusterAPIDrain = &drain{round: 20 * time.Second, afterwards: time.Second}
	// kOps waits for its --post-drain-delay.
	kOpsDrain = &drain{round: time.Second, afterwards: 5 * time.Second}
	// On AWS, it first waits for the load balancer's deregistration delay.
	kOpsDrainOnAWS = &drain{beforeEviction: 30 * time.Second, round: time.Second, afterwards: 5 * time.Second}
	// Kubespray runs its roles for the container runtime and the kubelet before kubeadm. Their time is assumed.
	kubesprayDrain = &drain{round: time.Second, afterwards: 25 * time.Second}
)

// Warning returns the time from the cordon of a node to the tool's next step; 0 if it touches a node without a cordon.
func (t Tool) Warning() time.Duration {
	if t.drain == nil {
		return 0
	}
	lastPodGone := t.SlowestPod
	if t.Guard {
		lastPodGone = max(lastPodGone, GuardTermination)
	}
	var rounds time.Duration
	if lastPodGone > 0 {
		rounds = lastPodGone.Truncate(t.drain.round) + t.drain.round
	}
	return t.drain.beforeEviction + rounds + t.drain.afterwards
}

func (r *replay) drainNode(node string) {
	r.Cordon(node, true)
	r.Wait(r.tool.drain.beforeEviction)
	if r.tool.Guard {
		r.EvictGuard(node)
	}
	r.Wait(r.tool.Warning() - r.tool.drain.beforeEviction)
}
