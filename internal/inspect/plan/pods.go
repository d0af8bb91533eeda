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

package plan

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Pods is what a step's effect depends on, besides the candidates.
type Pods struct {
	// Adopted is set if the coordinator reads the versions from the Pods.
	Adopted bool
	// Static is set if the leader runs in a static Pod.
	Static bool
	// ProofOfStop is what the exit of all containers of the leader's Pod proves.
	ProofOfStop protocol.Proof
}

// PodsIn returns the value of Options.Pods for a view of the cluster as it is.
func PodsIn(view *snapshot.View) func(types.NamespacedName) Pods {
	return func(key types.NamespacedName) Pods {
		x := view.Explain(key)
		// If the Pod cannot be read, its exit proves nothing anyway.
		pod, _ := view.Pod(types.NamespacedName{Namespace: key.Namespace, Name: x.Failover.Pod})
		pods := Pods{Adopted: x.Adoption != nil, Static: pod != nil && podinfo.IsStatic(pod)}
		if x.Failover.NoProof == "" && view.PodWatch(key) == snapshot.WatchesPods {
			pods.ProofOfStop = x.Failover.Proof
		}
		return pods
	}
}

// proofAfterStep returns what the coordinator learns of a leader that a step stops. The kubelet does not report the exit of a static Pod
// whose manifest has changed.
func (l *lease) proofAfterStep() protocol.Proof {
	if l.pods.Static {
		return protocol.Unproven
	}
	return max(l.proof, l.pods.ProofOfStop)
}

// emulatesMinorRelease reports whether the lease's processes emulate their minor release, whatever their patch number. Kubernetes'
// components and adopted Pods do. Others emulate their whole version, unless a candidate shows otherwise.
func emulatesMinorRelease(s *election.Snapshot, pods Pods) bool {
	showsIt := func(c election.Candidate) bool {
		binary, emulation := c.Binary.Semver, c.Emulation.Semver
		sameMinorRelease := c.Emulation.Err == nil && emulation.Major == binary.Major && emulation.Minor == binary.Minor
		// Kubernetes' components can only emulate a minor release. With the library, an older one is a choice for this binary alone.
		return c.Emulation.Text != "" && emulation.Patch == 0 && binary.Patch != 0 && (sameMinorRelease || !c.ObeysAnnotations)
	}
	return pods.Adopted || slices.Contains(ledger.ControlPlaneLeases(), s.Key) || slices.ContainsFunc(s.Candidates, showsIt)
}

// emulationAfter returns the emulation version of the process that the step starts.
func (l *lease) emulationAfter(step Step) *strategy.Version {
	if step.statesEmulation || !l.emulatesMinorRelease {
		return step.Emulation
	}
	return strategy.ParseVersion(fmt.Sprintf("%d.%d.0", step.Binary.Semver.Major, step.Binary.Semver.Minor))
}
