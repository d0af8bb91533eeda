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

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

var (
	leaseNobody = &Outcome{
		ID: "lease-no-live-candidate", Severity: Warning,
		When:   "Each of a lease's candidates has expired, answers no ping, is barred, cannot be ranked, or has no running Pod.",
		Impact: "If the leader stops, no successor can be appointed.",
		Remedy: "See why each candidate cannot lead: `kubectl lease-coordinator explain NAMESPACE/NAME`. Start the candidates' processes. If a process is gone for good, delete its LeaseCandidate. If the Pods of an adopted lease have their election turned off, run `kubectl lease-coordinator unadopt NAMESPACE/NAME`.",
	}
	leaseVacant = &Outcome{
		ID: "lease-vacant", Severity: Error,
		When:   "A coordinated lease has had no leader for longer than an election takes, or every replica has failed or is in a crash loop. It is idle instead if no replica is left, and no workload wants one. The leases of kube-controller-manager and kube-scheduler are never idle.",
		Impact: "No replica is doing the leader's work.",
		Remedy: "Find out why the lease has no leader: `kubectl lease-coordinator explain NAMESPACE/NAME`. If no candidate runs, read the workload's events and the logs of its Pods. If an adopted workload no longer uses the Lease, as when its chart has turned the election off, run `kubectl lease-coordinator unadopt NAMESPACE/NAME`. Any other Lease that is no longer used can be deleted; a command that has run with `--once` would then run again.",
	}
	leaseMoved = &Outcome{
		ID: "lease-moved", Severity: Warning,
		When:   "An adopted lease has no leader, its last leader is gone, and one of its Pods holds a Lease that a later release has brought, as after a release that renames the Lease. A failing container that may still elect on the old Lease rules this out.",
		Impact: "If the controller has moved, it works, but this adoption no longer applies to it. If it needs both Leases, part of its work has stopped.",
		Remedy: "If it has moved, run `kubectl lease-coordinator unadopt NAMESPACE/NAME` and `kubectl lease-coordinator adopt SUBJECT`. Otherwise read its log.",
	}
	heldOff = &Outcome{
		ID: "candidate-held-off", Severity: Warning,
		When:   "A better candidate is on probation, since it or an earlier process on its node has crashed, stopped soon after becoming leader, or not led when chosen.",
		Impact: "The current leader stays until the time that doctor prints in this finding.",
		Remedy: "Read the logs of the candidates that doctor names, and check how often they were restarted. Once the cause is fixed, clear the record of failures: `kubectl -n NAMESPACE annotate lease NAME lease-coordinator.dev/record-`.",
	}
	workloadsNotRead = &Outcome{
		ID: "workloads-not-read", Severity: Note,
		When:   "A lease has neither a leader nor a candidate, and you may not list the Pods and workloads of its namespace.",
		Impact: "doctor cannot tell an outage from a workload that has ended, or was scaled to zero.",
		Remedy: "Ask for permission to list Pods, Deployments, StatefulSets, DaemonSets and ReplicaSets.",
	}
)

func checkLeaders(exam *examination, f *findings) {
	for i := 0; i < len(exam.deserted) && exam.unread() == ""; i++ {
		if c := &exam.deserted[i]; c.coordinable() && !exam.competesElsewhere(c) {
			exam.checkVacancy(c, f)
		}
	}
	eachContest((*examination).checkLeader)(exam, f)
}

func (x *examination) checkLeader(c *contest, f *findings) {
	if !c.coordinable() {
		return
	}
	if reason := c.decision.Reason; !c.decision.KeptByRequest && (reason == election.ReasonHoldOff || reason == election.ReasonProbation) {
		f.add(heldOff, c.about(), c.decision.Sentence())
	}
	isStarting := func(pod *corev1.Pod) bool { return podinfo.IsStarting(pod, x.Now) }
	// A registered leader that renews the Lease is a replica, even if its LeaseCandidate has expired.
	hasReplica := c.verdict.HasCandidate || len(c.standings) > 0 && !c.explanation.IsAdopted() && x.renews(c.lease)
	if hasReplica && c.explanation.LiveCandidates() == 0 && !slices.ContainsFunc(c.pods, isStarting) {
		var causes []string
		for _, s := range c.standings {
			causes = append(causes, s.Name+" "+cmp.Or(s.Inadmissible, s.Absent, "did not answer a ping"))
		}
		f.add(leaseNobody, c.about(), few(causes))
	}
	x.checkVacancy(c, f)
}

// checkVacancy reports the verdict on a lease, unless that is no reason to act.
func (x *examination) checkVacancy(c *contest, f *findings) {
	found := "no leader: " + c.verdict.Why
	workloads := x.Workloads[c.explanation.PodNamespace()]
	switch {
	case c.verdict.State == leadership.Vacant:
		if pod, lease := x.movedTo(c); lease != "" {
			f.add(leaseMoved, c.about(), fmt.Sprintf("%s; its Pod %s holds Lease %s", found, pod, lease), values{"SUBJECT": lease})
		} else {
			f.add(leaseVacant, c.about(), found)
		}
	case c.verdict.State != leadership.Unknown && c.verdict.State != leadership.Idle:
	case workloads != nil && workloads.Forbidden && c.podsUnknown == "" && leadership.NeedsWorkloads(c.explanation):
		f.add(workloadsNotRead, c.about(), "no leader and no candidate; "+workloads.Unknown)
	case c.verdict.State == leadership.Unknown:
		f.unchecked(c.about(), found)
	}
}
