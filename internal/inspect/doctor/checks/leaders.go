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

package checks

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
)

// longestStart is how long a new Pod may take to be scheduled, to pull its image and to become ready.
const longestStart = 5 * time.Minute

var (
	leaseNobody = &Outcome{
		ID: "lease-no-live-candidate", Severity: Warning,
		When:   "None of a lease's candidates can lead. A candidate cannot lead if its LeaseCandidate has expired, it does not answer pings, an operator has barred it, the strategy fails to rank it, or its Pod is not running.",
		Impact: "If the leader stops, no successor can be appointed.",
		Remedy: "See why each candidate cannot lead: `kubectl lease-coordinator explain NAMESPACE/NAME`. Start the candidates' processes. If a process is gone for good, delete its LeaseCandidate. If the Pods of an adopted lease have their election turned off, run `kubectl lease-coordinator unadopt NAMESPACE/NAME`.",
	}
	leaseVacant = &Outcome{
		ID: "lease-vacant", Severity: Error,
		When:   "A coordinated lease has had no leader for longer than an election takes, or has none while every replica is in a crash loop.",
		Impact: "No replica is doing the leader's work.",
		Remedy: "See in the result of the check `coordinator` whether a coordinator is active. Then find out why the lease has no leader: `kubectl lease-coordinator explain NAMESPACE/NAME`. If no candidate runs, read the workload's events and the logs of its Pods. If an adopted workload no longer uses the Lease, as when its chart has turned the election off, run `kubectl lease-coordinator unadopt NAMESPACE/NAME`. Any other Lease that is no longer used can be deleted; a command that has run with `--once` would then run again.",
	}
	leaseMoved = &Outcome{
		ID: "lease-moved", Severity: Warning,
		When:   "An adopted lease has no leader, its last leader is gone, and one of its Pods holds a Lease that a later release has brought, as after a release that renames the Lease. No container of that Pod that may elect on the old Lease is failing.",
		Impact: "If the controller has moved, it works, but this adoption no longer applies to it. If it needs both Leases, part of its work has stopped.",
		Remedy: "If it has moved, run `kubectl lease-coordinator unadopt NAMESPACE/NAME` and `kubectl lease-coordinator adopt SUBJECT`. Otherwise read its log.",
	}
	leaseElecting = &Outcome{
		ID: "lease-electing", Severity: Note,
		When:   "A coordinated lease has no leader, but an election may still be in progress.",
		Impact: "The leader's work is paused until the election ends.",
		Remedy: "Follow the election: `kubectl lease-coordinator watch NAMESPACE/NAME`.",
	}
	heldOff = &Outcome{
		ID: "candidate-held-off", Severity: Warning,
		When:   "A candidate ranks above the leader, but is on probation: it must wait because of a recent failure. The failure was a crash, a stop soon after becoming leader, or not starting to lead when chosen. A failure of an earlier process on the same node counts too.",
		Impact: "The current leader stays until the time that doctor prints in this finding.",
		Remedy: "Read the logs of the candidates that doctor names, and check how often they were restarted. Once the cause is fixed, clear the record of failures: `kubectl -n NAMESPACE annotate lease NAME lease-coordinator.dev/record-`.",
	}
	leaderKept = &Outcome{
		ID: "leader-kept", Severity: Note,
		When:   "A candidate ranks above the leader, but an operator has chosen the leader with a hand-off.",
		Impact: "The current leader stays until the time that doctor prints in this finding, or until a later hand-off, drain or priority.",
		Remedy: "None needed. To let the strategy decide now: `kubectl -n NAMESPACE annotate lease NAME lease-coordinator.dev/handoff-hold-until-`.",
	}
	workloadsNotRead = &Outcome{
		ID: "workloads-not-read", Severity: Note,
		When:   "A lease has neither a leader nor a candidate, and you may not list the Pods and workloads of its namespace.",
		Impact: "doctor cannot tell an outage from a workload that has ended, or was scaled to zero.",
		Remedy: "Ask for permission to list Pods, Deployments, StatefulSets, DaemonSets and ReplicaSets.",
	}
	leaseIdle = &Outcome{
		ID: "lease-idle", Severity: Note,
		When:   "A lease has no leader, and its workload wants no replica, is gone, or needs the lease only while it starts, as a migration does. doctor looks for a Deployment, StatefulSet, DaemonSet or ReplicaSet by the selector of an adopted lease, by the names of the last Pods, and by the flag `--election`. Registered candidates that ran outside Pods, or in another namespace than the Lease, look the same. The leases of kube-controller-manager and kube-scheduler are never idle.",
		Impact: "No replica is doing the leader's work. The next replica that starts will lead.",
		Remedy: "None needed, unless the workload is meant to run.",
	}
)

func needsOfLeaders(x *examination) []Part {
	if len(x.Workloads) > 0 {
		// The history names the replicas of a lease that has no leader.
		return electionsAnd(PartWorkloads, PartHistories)(x)
	}
	return elections(x)
}

func checkLeaders(exam *examination, f *findings) {
	if exam.unread() == "" {
		for i := range exam.deserted {
			exam.checkLeaseWithoutCandidates(&exam.deserted[i], f)
		}
	}
	eachContest((*examination).checkLeader)(exam, f)
}

// checkLeaseWithoutCandidates checks a lease whose candidates are all gone. It does not report an idle lease, because every workload that
// was ever removed has left its Lease behind.
func (x *examination) checkLeaseWithoutCandidates(c *contest, f *findings) {
	isHeld := c.claim.Holder != "" && x.Now.Before(c.claim.End())
	if demand := x.replicaDemandFor(c); c.coordinable() && !isHeld && !x.competesElsewhere(c, demand) {
		x.checkReplicaDemand(c, demand, f)
	}
}

// checkReplicaDemand reports a lease that has neither a leader nor a candidate although a workload wants a replica. If no workload wants a
// replica, it adds no finding and returns true.
func (x *examination) checkReplicaDemand(c *contest, demand replicaDemand, f *findings) (idle bool) {
	if demand.description == "" {
		workloads := x.Workloads[c.podNamespace()]
		readFailure := cmp.Or(c.podReadFailure(), workloads.Unknown)
		switch found := "it has no leader, and whether its workload wants a replica is unknown: " + readFailure; {
		case readFailure == "", c.runsOnce():
			return true
		case workloads.Forbidden && c.podReadFailure() == "":
			f.add(workloadsNotRead, c.about(), found)
		default:
			f.unchecked(c.about(), found)
		}
		return false
	}
	outcome, message := x.classifyVacancy(c)
	switch i := slices.IndexFunc(demand.pods, x.isInTransition); {
	case allCrashLooping(demand.pods):
		outcome = leaseVacant
		message = crashLoopMessage
	case i >= 0 && !slices.ContainsFunc(demand.pods, func(pod *corev1.Pod) bool { return !HasLeft(pod) && !x.isInTransition(pod) }):
		outcome = leaseElecting
		message = "Pod " + demand.pods[i].Name + " is starting, or is being replaced"
	}
	found := fmt.Sprintf("no leader: %s; %s", message, demand.description)
	if c.podsUnknown == "" {
		found += ", but no candidate runs"
	}
	f.add(outcome, c.about(), found)
	return false
}

const crashLoopMessage = "every replica is in a crash loop"

// isInTransition reports whether a Pod is stopping within its grace period, is starting, or has had no time to register as a candidate.
func (x *examination) isInTransition(pod *corev1.Pod) bool {
	if pod.DeletionTimestamp != nil {
		return x.Now.Before(pod.DeletionTimestamp.Time)
	}
	return x.isStarting(pod) || !hasFailed(pod) && slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return s.State.Running != nil && x.Now.Sub(s.State.Running.StartedAt.Time) <= 2*x.Settings.ElectionDuration
	})
}

func (x *examination) checkLeader(c *contest, f *findings) {
	if !c.coordinable() {
		return
	}
	isForeign := c.stop == election.ReasonForeignStrategy && c.strategyUnread == ""
	isLeaderless := c.explanation.Leader() == "" && !isForeign
	if x.hasNoReplicas(c) {
		if !isLeaderless {
			return
		}
		if idle := x.checkReplicaDemand(c, x.replicaDemandFor(c), f); idle {
			f.add(leaseIdle, c.about(), "no leader, and no replica runs or is wanted")
		}
		return
	}
	switch {
	case c.decision.KeptByRequest:
		f.add(leaderKept, c.about(), c.decision.Sentence())
	case c.decision.Reason == election.ReasonHoldOff, c.decision.Reason == election.ReasonProbation:
		f.add(heldOff, c.about(), c.decision.Sentence())
	}
	startingIndex := slices.IndexFunc(c.pods, x.isStarting)
	if c.live() == 0 && len(c.standings) > 0 && startingIndex < 0 {
		var causes []string
		for _, s := range c.standings {
			causes = append(causes, s.Name+" "+cmp.Or(s.Inadmissible, s.Absent, "did not answer a ping"))
		}
		f.add(leaseNobody, c.about(), few(causes))
	}
	if !isLeaderless {
		return
	}
	outcome, message := x.classifyVacancy(c)
	// A starting Pod explains the vacancy only if no other replica has already started and failed to take the lease.
	if startingIndex >= 0 && !slices.ContainsFunc(c.pods, func(pod *corev1.Pod) bool { return !HasLeft(pod) && !x.isStarting(pod) }) {
		outcome = leaseElecting
		message = "Pod " + c.pods[startingIndex].Name + " is starting"
	}
	if allCrashLooping(slices.Concat(c.pods, x.replicaDemandFor(c).pods)) {
		outcome = leaseVacant
		message = crashLoopMessage
	}
	if pod, lease := x.movedTo(c); outcome == leaseVacant && lease != "" {
		f.add(leaseMoved, c.about(), fmt.Sprintf("no leader: %s; its Pod %s holds Lease %s", message, pod, lease), values{"SUBJECT": lease})
		return
	}
	f.add(outcome, c.about(), fmt.Sprintf("no leader: %s; waiting: %s", message, plural(c.live(), "candidate")))
}

// classifyVacancy returns leaseVacant if a lease has had no leader for longer than an election takes, and leaseElecting otherwise. The
// message says when the vacancy began.
func (x *examination) classifyVacancy(c *contest) (outcome *Outcome, message string) {
	// Allow time for an election, and for the appointed candidate to take over. Plain election needs two polls, which take at most half of the
	// lease duration.
	tolerance := x.Settings.ElectionDuration + election.MaxTakeUp
	if c.adopted() || c.live() == 0 {
		tolerance = max(2*x.Settings.ElectionDuration, c.holderDuration/2)
	}
	vacantSince := c.claim.End()
	message = fmt.Sprintf("the claim of %s expired", c.claim.Holder)
	if c.claim.Holder == "" || c.claim.Holder == v1alpha1.RevokedHolder {
		vacantSince = c.explanation.VacantSince()
		message = "it became vacant"
	}
	// In plain election, a replica waits a full lease duration after it first sees a holder, however old the last renewal is.
	var claimWait time.Duration
	if c.adopted() && c.claim.Holder != "" {
		claimWait = c.claim.Duration
	}
	if appearedAt := x.firstCandidateTime(c); appearedAt.Add(claimWait).After(vacantSince) && !appearedAt.IsZero() {
		vacantSince = appearedAt
		message = "its first candidate appeared"
		tolerance += claimWait
	}
	switch vacantFor := x.Now.Sub(vacantSince); {
	case vacantSince.IsZero():
		return leaseVacant, "it has never had a leader"
	case c.explanation.AwaitingTakeUp && vacantFor < 0:
		return leaseElecting, c.appointee + " was appointed, and has not taken over yet"
	case vacantFor <= tolerance:
		return leaseElecting, message + " " + seconds(vacantFor) + " ago"
	default:
		return leaseVacant, message + " " + seconds(vacantFor) + " ago"
	}
}

// firstCandidateTime returns the earliest time at which one of the current candidates could have led, or zero if there is no candidate.
func (x *examination) firstCandidateTime(c *contest) time.Time {
	var times []time.Time
	for _, s := range c.standings {
		i := slices.IndexFunc(c.pods, func(pod *corev1.Pod) bool { return pod.Name == s.Name })
		switch {
		case x.isGone(c, s):
		case i >= 0 && s.Pod.Started.After(s.Created) && !hasFailed(c.pods[i]):
			times = append(times, s.Pod.Started)
		default:
			times = append(times, s.Created)
		}
	}
	if len(times) == 0 {
		return time.Time{}
	}
	return slices.MinFunc(times, time.Time.Compare)
}

// hasNoReplicas reports whether no replica competes for the lease. The last Pod may still be stopping.
func (x *examination) hasNoReplicas(c *contest) bool {
	// A registered leader that renews the Lease counts as a replica, even if its LeaseCandidate is gone.
	return (c.adopted() || !x.renews(c.lease)) && !slices.ContainsFunc(c.standings, func(s election.Standing) bool { return !x.isGone(c, s) })
}

// isGone reports whether a candidate is the leftover of a stopped replica, or is a Pod that is not a replica at all.
func (x *examination) isGone(c *contest, s election.Standing) bool {
	if c.adopted() {
		return slices.ContainsFunc(c.pods, func(pod *corev1.Pod) bool {
			// A one-off Pod, such as a Helm hook or a copy for debugging, may have the same labels as the replicas.
			return pod.Name == s.Name && (HasLeft(pod) || s.Pod.OneOff && !hasFailed(pod) && !x.isStarting(pod))
		})
	}
	// Check the timestamps too, because the State of a barred or expired candidate does not say whether it answers pings.
	pingUnanswered := s.PingTime.After(s.Renewed) && x.Now.Sub(s.PingTime) > x.Settings.ElectionDuration
	isSilent := s.State == election.StateSuspect || pingUnanswered || x.Now.Sub(s.Renewed) > x.Settings.CandidateTTL
	return isSilent && !slices.ContainsFunc(c.candidates, func(candidate Candidate) bool { return candidate.Name == s.Name && candidate.HasPod })
}

// podReadFailure returns why the Pods of the lease's candidates could not be read, or "" if they were read.
func (c *contest) podReadFailure() string {
	readFailure := c.podsUnknown
	for _, candidate := range c.candidates {
		readFailure = cmp.Or(readFailure, candidate.PodUnknown)
	}
	return readFailure
}

// HasLeft reports whether a Pod is being deleted, or has succeeded or failed.
func HasLeft(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

// isStarting reports whether a recently created Pod is not running and ready yet, and has not failed so far.
func (x *examination) isStarting(pod *corev1.Pod) bool {
	isRunning := slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.State.Running != nil })
	isUnready := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionFalse
	})
	return (!isRunning || isUnready) && !HasLeft(pod) && !hasFailed(pod) && x.Now.Sub(pod.CreationTimestamp.Time) < longestStart
}

// hasFailed reports whether one of the Pod's containers has restarted, has exited with an error, or cannot be started.
func hasFailed(pod *corev1.Pod) bool {
	return slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), func(s corev1.ContainerStatus) bool {
		return isFailing(s) || s.RestartCount > 0
	})
}

// hasFailingContainer is like hasFailed, but ignores a container that runs again.
func hasFailingContainer(pod *corev1.Pod) bool {
	return slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), isFailing)
}

// isFailing reports whether a container has exited with an error, is in a crash loop, or cannot be started.
func isFailing(s corev1.ContainerStatus) bool {
	cannotStart := s.State.Waiting != nil && !slices.Contains([]string{"", "ContainerCreating", "PodInitializing"}, s.State.Waiting.Reason)
	return cannotStart || s.State.Terminated != nil && s.State.Terminated.ExitCode != 0
}
