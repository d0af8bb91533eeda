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

package ledger

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// replicasOf returns the evidence of whether the lease should have a leader.
func (l *Ledger) replicasOf(s *election.Snapshot) election.Replicas {
	replicas := election.Replicas{Unread: s.Unread, AreEssential: slices.Contains(controlPlaneLeases, s.Key)}
	of := l.leases[s.Key]
	switch {
	case of == nil:
	case s.Adoption == nil:
		for _, c := range of.candidates {
			if pod := l.labelledPodOf(c.candidate); pod != nil {
				replicas.Pods = append(replicas.Pods, pod.Pod)
			}
		}
	case of.pods != nil:
		replicas.Pods, replicas.Departure = slices.Clone(of.pods.objects), of.departure
		replicas.Unread = cmp.Or(replicas.Unread, s.Adoption.Problem)
	}
	return replicas
}

// followReplicas records how the last Pod has left, and for how long no replica has wanted the lease.
func (state *lease) followReplicas(now time.Time) {
	hasReplica := slices.ContainsFunc(state.candidates, state.wantsLease)
	if state.pods != nil && len(state.candidates) == 0 {
		pods := state.pods.objects
		hasReplica = state.pods.Problem != "" || slices.ContainsFunc(pods, func(pod *corev1.Pod) bool { return !podinfo.HasLeft(pod) })
		switch {
		case hasReplica:
			state.departure = election.DepartureUnseen
		case state.departure != election.DepartureUnseen, len(pods) == 0 && !state.hadPod:
		case slices.ContainsFunc(pods, isBeingDisplaced):
			state.departure = election.Displaced
		default:
			state.departure = election.DepartedOnPurpose
		}
		state.hadPod = len(pods) > 0
	}
	state.terms.SeeDemand(hasReplica || state.departure == election.Displaced, now)
}

// isBeingDisplaced leaves out a Pod that was evicted long ago, and has stayed as a record of that.
func isBeingDisplaced(pod *corev1.Pod) bool {
	return podinfo.IsDisrupted(pod) && (pod.DeletionTimestamp != nil || !podinfo.Finished(pod))
}

// wantsLease reports whether a LeaseCandidate stands for a replica. client-go never deletes its own, so after a release it takes an
// answer to a ping to show that.
func (state *lease) wantsLease(c *candidate) bool {
	if c.candidate.ObeysAnnotations {
		return c.candidate.Resignation() != protocol.Withdrawn
	}
	return state.observed.Claim.Holder != "" || !c.observed.Moved.Before(state.observed.LastRelease.At)
}
