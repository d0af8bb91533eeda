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

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// isGone reports whether a candidate is the leftover of a replica that is not meant to come back, or is a Pod that is no replica at all.
func (c *leaseCase) isGone(s *election.Standing) bool {
	if s.Pod != nil {
		pod := c.podNamed(s.Name)
		// A one-off Pod, such as a Helm hook or a copy for debugging, may have the same labels as the replicas.
		return pod != nil && (podinfo.HasLeft(pod) || s.Pod.OneOff && !podinfo.HasFailed(pod) && !podinfo.IsStarting(pod, c.Now))
	}
	if s.IsLeftBehind() {
		// A Job's failed Pod never comes back. A replica in a crash loop does, and is then the last leader. One that is unhealthy still runs,
		// and waits to lead.
		fate := c.fateOf(s)
		isDone := hasSucceededOnce(c.Explanation) || fate == podUnknown && c.lastLeaderLeftOnPurpose()
		return s.Resignation() == protocol.Withdrawn || fate == podHasLeft || isDone && s.Resignation() != protocol.Unhealthy
	}
	// Check the timestamps too, because the State of a barred or expired candidate does not say whether it answers pings.
	isExpired := c.Now.Sub(s.Renewed) > c.CandidateTTL
	// A ping that is recent in an old vacancy repeats an earlier one.
	vacantSince := c.VacantSince()
	isOldVacancy := !vacantSince.IsZero() && s.Renewed.Before(vacantSince) && c.Now.Sub(vacantSince) > c.HolderDuration+2*c.ElectionDuration
	isPingUnanswered := s.PingTime.After(s.Renewed) && (c.Now.Sub(s.PingTime) > c.ElectionDuration || isOldVacancy)
	if s.State != election.StateSuspect && !isPingUnanswered && !isExpired {
		return false
	}
	// The library deletes its LeaseCandidate when it is told to stop, so its silence is a crash. client-go leaves its own in any case.
	mayHaveBeenStopped := !s.ObeysAnnotations && protocol.HolderOf(c.Lease) == ""
	fate := c.fateOf(s)
	return fate == podHasLeft || fate == podUnknown && (isExpired || mayHaveBeenStopped)
}

// lastLeaderLeftOnPurpose reports whether the last leader has released the lease, and deleted its LeaseCandidate.
func (c *leaseCase) lastLeaderLeftOnPurpose() bool {
	return c.ReleasedBy != "" && !slices.ContainsFunc(c.Ranking, func(s election.Standing) bool { return s.Name == c.ReleasedBy })
}

// podFate is what has become of a registered candidate's Pod.
type podFate uint8

const (
	// podUnknown is also the fate of a candidate that runs in no Pod.
	podUnknown podFate = iota
	podIsMeantToRun
	podHasLeft
)

func (c *leaseCase) fateOf(s *election.Standing) podFate {
	fate, pods := podUnknown, c.pods
	if w := c.workloads; w != nil && w.Unknown == "" {
		if pods = w.Pods; w.ranInPod(c.Explanation, s.Name) {
			fate = podHasLeft
		}
	}
	for _, pod := range pods {
		switch {
		case !hosts(pod, s):
		case podinfo.HasLeft(pod):
			fate = podHasLeft
		default:
			return podIsMeantToRun
		}
	}
	return fate
}

func hosts(pod *corev1.Pod, s *election.Standing) bool {
	return pod.Name == s.PodName() || slices.ContainsFunc(podinfo.HostsOf(pod), func(host string) bool { return podinfo.NamesHost(s.Name, host) })
}

func (c *leaseCase) podNamed(name string) *corev1.Pod {
	if i := slices.IndexFunc(c.pods, func(pod *corev1.Pod) bool { return pod.Name == name }); i >= 0 {
		return c.pods[i]
	}
	return nil
}

// allCrashLoop reports whether at least one Pod remains, and every remaining Pod is in a crash loop.
func (c *leaseCase) allCrashLoop() bool {
	remains := func(pod *corev1.Pod) bool { return !podinfo.HasLeft(pod) }
	return slices.ContainsFunc(c.pods, remains) &&
		!slices.ContainsFunc(c.pods, func(pod *corev1.Pod) bool { return remains(pod) && !podinfo.IsCrashLooping(pod, c.Now) })
}

// leaderCrashLoops reports whether the holder's last run was too brief for any work. The same is then expected of this one.
func (c *leaseCase) leaderCrashLoops() bool {
	leader := c.Leading()
	if leader == nil || leader.Pod != nil {
		return leader != nil && leader.Pod.Flapping
	}
	// Which container leads is not known, and a sidecar's crashes say nothing about the work.
	isSteady := func(s corev1.ContainerStatus) bool { return !podinfo.CrashLoopOf(s).IsTight }
	return slices.ContainsFunc(c.pods, func(pod *corev1.Pod) bool {
		return hosts(pod, leader) && !slices.ContainsFunc(pod.Status.ContainerStatuses, isSteady)
	})
}
