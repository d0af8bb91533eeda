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

// FaultKind is a fault that the guarantee names, or that is known to be hard on it. A World counts one only when it has an effect: the
// crash of a process that is down is none, and neither is a late watch that has nothing to show.
type FaultKind string

// The values of FaultKind.
const (
	leaderCrashes      FaultKind = "a leader crashes"
	candidateRestarts  FaultKind = "a candidate restarts"
	coordinatorCrashes FaultKind = "the active coordinator crashes"
	leaderNodeLost     FaultKind = "a leader's node is lost"
	leaderNodeReboots  FaultKind = "a leader's node reboots"
	leaderCutOff       FaultKind = "a partition loses a leader's request"
	coordinatorCutOff  FaultKind = "a partition loses a coordinator's request"
	serverAway         FaultKind = "an outage fails a request"
	leaseWatchLate     FaultKind = "a watch shows a Lease late"
	candidateWatchLate FaultKind = "a watch shows a LeaseCandidate late"
	podWatchLate       FaultKind = "a watch shows a Pod late"
	nodeWatchLate      FaultKind = "a watch shows a Node late"
	leaseWatchLost     FaultKind = "a watch of Leases is lost"
	candidateWatchLost FaultKind = "a watch of LeaseCandidates is lost"
	podWatchLost       FaultKind = "a watch of Pods is lost"
	nodeWatchLost      FaultKind = "a watch of Nodes is lost"
	reportLate         FaultKind = "a kubelet's report is late"
	clocksDiffer       FaultKind = "a leader's clock is a lease duration from its predecessor's"
	leaderRolledOut    FaultKind = "a leader's Pod is rolled out"
	podMoves           FaultKind = "a Pod's name moves to another node"
	leaderDrained      FaultKind = "a term is ended for a drain"
	handOffRequested   FaultKind = "a term is ended on request"
	leaseDeleted       FaultKind = "a held Lease is deleted"
	releaseAfterStop   FaultKind = "client-go stops its work and then releases"
	leaderSidecarExits FaultKind = "a leader's sidecar exits"
	workerOutlives     FaultKind = "a worker outlives its elector"
)

// faultKinds are all of them.
var faultKinds = []FaultKind{
	leaderCrashes, candidateRestarts, coordinatorCrashes, leaderNodeLost, leaderNodeReboots, leaderCutOff, coordinatorCutOff, serverAway,
	leaseWatchLate, candidateWatchLate, podWatchLate, nodeWatchLate, leaseWatchLost, candidateWatchLost, podWatchLost, nodeWatchLost,
	reportLate, clocksDiffer, leaderRolledOut, podMoves, leaderDrained, handOffRequested, leaseDeleted,
	releaseAfterStop, leaderSidecarExits, workerOutlives,
}

// count records a fault that has had its effect.
func (w *World) count(kind FaultKind) { w.Faults[kind]++ }

// countIfLeading records a fault of the process, if that works as the leader.
func (p *process) countIfLeading(kind FaultKind) {
	if p.works() {
		p.w.count(kind)
	}
}

// countLostRequest records that a partition has swallowed a request of the process.
func (p *process) countLostRequest() {
	if p.leads == nil {
		p.w.count(coordinatorCutOff)
	}
	p.countIfLeading(leaderCutOff)
}

// countClocks records a change of leader between processes whose clocks are far apart.
func (w *World) countClocks(from, to *Candidate) {
	if from != nil && (from.offset-to.offset).Abs() > to.timing().lease {
		w.count(clocksDiffer)
	}
}
