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
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// ProofOfDeath says whether a coordinator that watches Pods would end the holder's claim as soon as the holder's container exits.
type ProofOfDeath struct {
	Available bool `json:"available"`
	// FastFailover is true if a crash of the holder's container alone would end the claim. The LeasePolicy's status has the same field.
	FastFailover bool `json:"fastFailover"`
	// Container names the container whose exit ends the claim, if Available. If several must exit, it is a comma-separated list.
	Container string `json:"container,omitempty"`
	// Reason says why no proof is available, and is absent if Available. Sentence is the human-readable form.
	Reason   protocol.NoProof `json:"reason,omitempty"`
	Sentence string           `json:"sentence"`
}

// PodsNotRead is the Reason when the holder's Pod could not be looked up.
const PodsNotRead protocol.NoProof = "PodsNotRead"

// PodLookup returns the named Pod, or nil if there is none. It may also return nil for a Pod without v1alpha1.CandidateLabel. The error is
// a human-readable cause of why Pods were not read. A nil PodLookup means that the explanation does not depend on reading Pods.
type PodLookup func(types.NamespacedName) (*corev1.Pod, error)

// proofOfDeath returns nil unless the lease is coordinated and has a leader.
func proofOfDeath(explanation *election.Explanation, lookup PodLookup) *ProofOfDeath {
	if explanation.Lease == nil || protocol.HeldBy(explanation.Lease) == "" || explanation.AwaitingTakeUp || len(explanation.Ranking) == 0 {
		return nil
	}
	lease := protocol.Read(explanation.Lease)
	outlook := explanation.Failover
	dependsOnPod := outlook.NoProof != podinfo.PodsNotWatched && outlook.NoProof != podinfo.DisabledByPolicy
	if podName := lease.Pod().Name; podName != "" && lookup != nil && dependsOnPod {
		if _, err := lookup(types.NamespacedName{Namespace: explanation.Key.Namespace, Name: podName}); err != nil {
			return &ProofOfDeath{Reason: PodsNotRead, Sentence: "proof of death was not checked: " + err.Error()}
		}
	}
	if outlook.NoProof != "" {
		return &ProofOfDeath{Reason: outlook.NoProof, Sentence: outlook.Sentence()}
	}
	return &ProofOfDeath{Available: true, FastFailover: outlook.HasFastFailover(), Container: strings.Join(outlook.Containers, ","), Sentence: outlook.Sentence()}
}
