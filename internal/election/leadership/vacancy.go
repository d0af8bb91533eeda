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

package leadership

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// judgeVacancy tells an election from an outage, for a lease that should have a leader and has none.
func (c *leaseCase) judgeVacancy() Verdict {
	// A new Pod explains the vacancy only if no other replica has already started and failed to take the lease.
	arriving := slices.IndexFunc(c.pods, c.isArriving)
	if arriving >= 0 && !slices.ContainsFunc(c.pods, func(pod *corev1.Pod) bool { return !podinfo.HasLeft(pod) && !c.isArriving(pod) }) {
		why := "Pod " + c.pods[arriving].Name + " is starting"
		if len(c.replicas) == 0 {
			why += ", or is being replaced"
		}
		return Verdict{State: Moving, Why: why, Until: c.Now.Add(c.ElectionDuration)}
	}
	hasFailed := func(s *election.Standing) bool { return s.IsLeftBehind() && s.Resignation() == protocol.Failed }
	if slices.ContainsFunc(c.replicas, hasFailed) && !slices.ContainsFunc(c.replicas, func(s *election.Standing) bool { return !s.IsLeftBehind() }) {
		return Verdict{State: Vacant, Why: "every replica has failed"}
	}
	since, tolerance, what := c.vacancy()
	ago := what + " " + protocol.Seconds(c.Now.Sub(since)) + " ago"
	switch until := since.Add(tolerance); {
	case since.IsZero():
		return Verdict{State: Vacant, Why: "it has never had a leader"}
	case c.AwaitingTakeUp && c.Now.Before(since):
		return Verdict{State: Moving, Why: c.Claim.Holder + " was appointed, and has not taken over yet", Until: until}
	case c.Now.After(until):
		return Verdict{State: Vacant, Why: ago}
	default:
		return Verdict{State: Moving, Why: ago, Until: until}
	}
}

// vacancy returns since when the lease could have had a new leader, what happened then, and how long an election may take.
func (c *leaseCase) vacancy() (since time.Time, tolerance time.Duration, what string) {
	// An election takes a round of pings, and the appointee has to take over. Plain election needs two polls.
	tolerance = c.ElectionDuration + election.MaxTakeUp
	mayBeAppointed := func(s *election.Standing) bool {
		return s.State == election.StateAlive || s.State == election.StateRegistered
	}
	if c.IsAdopted() || !slices.ContainsFunc(c.replicas, mayBeAppointed) {
		tolerance = max(2*c.ElectionDuration, c.HolderDuration/2)
	}
	isHeld := c.Claim.Holder != "" && c.Claim.Holder != v1alpha1.RevokedHolder
	since, what = c.Claim.End(), "the claim of "+c.Claim.Holder+" expired"
	// Each further appointment would look like a new election.
	if !isHeld || c.AwaitingTakeUp && c.LastMissedTakeUp.After(c.VacantSince()) {
		since, what = c.VacantSince(), "it became vacant"
	}
	if c.IsAdopted() && !isHeld && len(c.replicas) > 0 {
		// The end of a hand-off looks like this, and may take as long as its forecast.
		tolerance = max(tolerance, c.SuccessionTime(c.HolderDuration))
	}
	// In plain election, a replica waits a full lease duration after it first sees a holder, however old the last renewal is.
	var claimWait time.Duration
	if c.IsAdopted() && c.Claim.Holder != "" {
		claimWait = c.Claim.Duration
	}
	if appeared := c.firstReplicaTime(); !appeared.IsZero() && appeared.Add(claimWait).After(since) {
		return appeared, tolerance + claimWait, "its first candidate appeared"
	}
	return since, tolerance, what
}

// firstReplicaTime returns the earliest time at which one of the replicas could have led; zero if there is none.
func (c *leaseCase) firstReplicaTime() (first time.Time) {
	for _, s := range c.replicas {
		at := s.Created
		if pod := c.podNamed(s.Name); pod != nil && s.Pod != nil && s.Pod.Started.After(at) && !podinfo.HasFailed(pod) {
			at = s.Pod.Started
		}
		if first.IsZero() || at.Before(first) {
			first = at
		}
	}
	return first
}

// isArriving reports whether a Pod is starting. While there is no candidate, a Pod that is about to register or to be replaced counts too.
func (c *leaseCase) isArriving(pod *corev1.Pod) bool {
	// Each deletion of a Pod that no node takes would otherwise hide an old outage anew.
	isUnscheduled := pod.Spec.NodeName == "" && len(pod.Status.ContainerStatuses) == 0
	if since := c.VacantSince(); isUnscheduled && !since.IsZero() && c.Now.Sub(since) > podinfo.LongestStart {
		return false
	}
	if len(c.replicas) > 0 {
		return podinfo.IsStarting(pod, c.Now)
	}
	return IsInTransition(pod, c.ElectionDuration, c.Now)
}

// IsInTransition reports whether a Pod is stopping within its grace period, is starting, or has had no time to register as a candidate.
func IsInTransition(pod *corev1.Pod, electionDuration time.Duration, now time.Time) bool {
	if pod.DeletionTimestamp != nil {
		return now.Before(pod.DeletionTimestamp.Time)
	}
	return podinfo.IsStarting(pod, now) || !podinfo.HasFailed(pod) && slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return s.State.Running != nil && now.Sub(s.State.Running.StartedAt.Time) <= 2*electionDuration
	})
}
