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

package explain

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// ProofOfDeath says whether the exit of the holder's container would end its claim, in a coordinator that watches Pods.
type ProofOfDeath struct {
	Available bool `json:"available"`
	// Container is the one whose exit counts, if Available.
	Container string `json:"container,omitempty"`
	// Reason says why there is no proof; absent if Available. Sentence says the same for people.
	Reason   protocol.NoProof `json:"reason,omitempty"`
	Sentence string           `json:"sentence"`
}

// PodsNotRead is the reason if the holder's Pod could not be looked for.
const PodsNotRead protocol.NoProof = "PodsNotRead"

// PodLookup returns a Pod, which may be left out unless it has v1alpha1.CandidateLabel; nil if there is none. The error says, for
// people, why Pods were not read.
type PodLookup func(types.NamespacedName) (*corev1.Pod, error)

// proofOfDeath returns nil unless the lease is coordinated and has a leader.
func proofOfDeath(x *election.Explanation, lookup PodLookup) *ProofOfDeath {
	if x.Lease == nil || protocol.HeldBy(x.Lease) == "" || x.AwaitingTakeUp || len(x.Ranking) == 0 {
		return nil
	}
	lease := protocol.Read(x.Lease)
	pod, err := lookup(types.NamespacedName{Namespace: x.Key.Namespace, Name: lease.Pod().Name})
	status, reason := protocol.HolderContainer(lease, pod)
	switch {
	case reason == "":
		sentence := fmt.Sprintf("on proof of death, when container %s of Pod %s exits; the coordinator needs --watch-pods", status.Name, lease.Pod().Name)
		return &ProofOfDeath{Available: true, Container: status.Name, Sentence: sentence}
	case reason != protocol.PodNotNamed && err != nil:
		return &ProofOfDeath{Reason: PodsNotRead, Sentence: "proof of death was not checked: " + err.Error()}
	}
	return &ProofOfDeath{Reason: reason, Sentence: "no proof of death: " + noProofText(reason, lease.Pod())}
}

func noProofText(reason protocol.NoProof, holder protocol.Pod) string {
	switch reason {
	case protocol.PodNotNamed:
		return "the holder does not name its Pod"
	case protocol.PodNotLabelled:
		return fmt.Sprintf("the Lease's namespace has no Pod %s with the label %s=true", holder.Name, v1alpha1.CandidateLabel)
	case protocol.PodUIDDiffers:
		return fmt.Sprintf("the holder's POD_UID is not the UID of Pod %s, which was replaced or is a static Pod", holder.Name)
	case protocol.ProcessesShared:
		return fmt.Sprintf("Pod %s has shareProcessNamespace or hostPID, so processes may outlive their container", holder.Name)
	case protocol.ContainerAmbiguous:
		return fmt.Sprintf("Pod %s has several containers, and the holder's %s is missing, names none of them, or is the same in two", holder.Name, protocol.ContainerVariable)
	case protocol.ContainerNotAnnotated:
		return fmt.Sprintf("Pod %s has several containers, and its annotation %s does not name the holder's, %s", holder.Name, v1alpha1.ContainerAnnotation, holder.Container)
	case protocol.ContainerNotReported:
		return fmt.Sprintf("the holder does not run in a regular container of Pod %s that the kubelet has reported", holder.Name)
	case protocol.ExitUnconfirmed:
		return fmt.Sprintf("the container's last exit in Pod %s may have been made up by the kubelet or the runtime, so that container may still run", holder.Name)
	}
	return string(reason)
}
