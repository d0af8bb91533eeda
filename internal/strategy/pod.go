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

package strategy

import "time"

// Pod is what is known of a candidate that cannot be pinged. Readiness is left out, since some controllers tie it to leading.
type Pod struct {
	// Hosts are the names with which its holderIdentity may begin.
	Hosts []string
	State PodState
	// Started is when its container started, by the clock of its node; zero unless it runs.
	Started time.Time
	// Unavailable completes a sentence on why it cannot be chosen; "" in PodRunning.
	Unavailable string
	// Flapping is set if its container has restarted repeatedly, and last ran only briefly.
	Flapping bool
	// NodeLost is set if its status is outdated, because its kubelet has fallen silent.
	NodeLost bool
	// Static is set for the mirror of a static Pod.
	Static bool
	// OneOff is set for a Pod that may merely share the labels of the replicas, such as a chart's hook or a copy for debugging.
	OneOff bool
	// DisruptionMark is the annotation that asks autoscalers not to disrupt it; "" if it has none.
	DisruptionMark string
	// Program is what its container runs, whatever the version. Pods that compete for one lease run the same.
	Program  string
	Revision Revision
	// OtherContainers is set if none of its long-running containers has the name that the operator gave. It has their names.
	OtherContainers []string
}

// PodState says whether a Pod competes for its lease.
type PodState uint8

// States of a Pod.
const (
	// PodRunning: its container runs.
	PodRunning PodState = iota
	// PodStarting: its container has yet to start, or to restart.
	PodStarting
	// PodTerminating: it is being deleted.
	PodTerminating
	// PodNotElecting: a flag turns its leader election off.
	PodNotElecting
)

// Revision is where the Pods of one template stand in a rollout. Pods alone show that, so it works with any rollout controller, and
// needs no permission to read it. Both times are by the API server's clock.
type Revision struct {
	// RolledOut is when its youngest Pod was created.
	RolledOut time.Time
	// Superseded is when a younger Pod of another revision of the same workload was last created; zero if there is none.
	Superseded time.Time
}
