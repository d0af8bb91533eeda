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
	"fmt"
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

// recent is how far back events on a lease still say something about its present state.
const recent = 10 * time.Minute

var (
	candidateAbsent = &Outcome{
		ID: "candidate-never-takes-up", Severity: Warning,
		When:   "The coordinator appointed a live candidate as leader, but the candidate never started to renew the Lease.",
		Impact: "Each such appointment leaves the lease without a leader for a while. After a few attempts, the coordinator skips this candidate, and tries it again later. The usual cause is that the process registers as a candidate for one Lease, but tries to acquire a different Lease. For example, kube-scheduler always registers for kube-system/kube-scheduler, even if `--leader-elect-resource-name` names a different Lease.",
		Remedy: "Configure the process to acquire the same Lease that it registers for, or turn off its feature gate CoordinatedLeaderElection. Until then, keep the candidate from being appointed: `kubectl lease-coordinator bar NAMESPACE/NAME`.",
	}
	leaderTooNew = &Outcome{
		ID: "leader-too-new", Severity: Warning,
		When:   "The leader runs a newer version than another live candidate, although the strategy prefers the oldest version.",
		Impact: "The leader may be newer than a kube-apiserver. The version skew policy forbids that if the leader talks to it.",
		Remedy: "If the cause is a recent hand-off, or a recent failure of the older candidate, the warning goes away within five minutes. Otherwise find out why the leader is not replaced: `kubectl lease-coordinator explain NAMESPACE/NAME`.",
	}
	leaderDrained = &Outcome{
		ID: "leader-drained", Severity: Warning,
		When:   "The leader is on a drained or cordoned node.",
		Impact: "Restarting that node will interrupt the leader's work, because no other candidate with the same version has taken over.",
		Remedy: "Start a candidate on another node, or end the drain with `kubectl lease-coordinator undrain` or `kubectl uncordon`.",
	}
	leaseContended = &Outcome{
		ID: "lease-contended", Severity: Error,
		When:   "Several coordinators are active at once, and more than one of them made decisions for the same lease in the last ten minutes.",
		Impact: "If their settings differ, the coordinators undo each other's decisions, and leadership moves back and forth.",
		Remedy: "Keep only one installation, or give each installation its own namespaces with `--namespaces` (Helm value `config.namespaces`). Until then, give all of them the same `--config`.",
	}
)

var termChecks = []Check{
	{ID: "placement", Question: "Does any leader run a newer version than its strategy allows? Is any leader on a drained node?", Outcomes: []*Outcome{leaderTooNew, leaderDrained}, needs: elections, run: checkPlacement},
	{ID: "take-ups", Question: "By the last hour's events, do appointed candidates start to renew the Lease?", Outcomes: []*Outcome{candidateAbsent}, needs: electionsAnd(PartEvents), run: checkTakeUps},
	{ID: "decisions", Question: "Does each lease have only one coordinator?", Outcomes: []*Outcome{leaseContended}, needs: electionsAnd(PartEvents), run: checkDecisions},
}

// unknownTerms returns why the recent past of leases is not known; "" if it is.
func (x *examination) unknownTerms() string {
	if why := x.unread(); why != "" {
		return why
	}
	return x.Events.Unknown
}

func checkPlacement(x *examination, f *findings) {
	if why := x.unread(); why != "" {
		f.unchecked(cluster, why)
		return
	}
	for i := range x.contests {
		c := &x.contests[i]
		drained := c.leader != nil && c.leader.Drained()
		if (drained || c.skew != "") && x.isBeingReplaced(c) {
			continue
		}
		if c.skew != "" {
			f.add(leaderTooNew, c.about(), "version skew: "+c.skew)
		}
		if drained {
			f.add(leaderDrained, c.about(), "leader "+c.leader.Name+" "+c.leader.WhyDrained())
		}
	}
	if len(f.list) == 0 {
		f.fine(plural(len(x.contests), "lease"))
	}
}

// isBeingReplaced reports whether the leader is stopping, or an active coordinator is moving its lease.
func (x *examination) isBeingReplaced(c *contest) bool {
	moving := []election.Reason{election.ReasonBetterCandidate, election.ReasonBetterPinged, election.ReasonEndOfTerm, election.ReasonAwaitingRenewals}
	return c.holderPod != nil && podinfo.HasLeft(c.holderPod) || x.ours() != "" && slices.Contains(moving, c.decision.Reason)
}

func checkTakeUps(x *examination, f *findings) {
	if why := x.unknownTerms(); why != "" {
		f.unchecked(cluster, why)
		return
	}
	for i := range x.contests {
		c := &x.contests[i]
		missed, last := map[string]int{}, map[string]time.Time{}
		for _, e := range x.Events.List {
			if who := e.MissedTakeUp; who != "" && e.Namespace == c.key.Namespace && e.Lease == c.key.Name {
				missed[who] += e.Count
				if e.Last.After(last[who]) {
					last[who] = e.Last
				}
			}
		}
		for _, s := range c.standings {
			leads := s.Name == c.claim.Holder && s.Name != c.appointee
			if missed[s.Name] == 0 || leads || s.Inadmissible != "" || s.State == election.StateSuspect {
				continue
			}
			candidate := c.candidates[slices.IndexFunc(c.candidates, func(candidate Candidate) bool { return candidate.Name == s.Name })]
			f.add(candidateAbsent, candidate.about(), fmt.Sprintf("was appointed to lease %s and did not take it up, %s in the last hour, last %s ago", c.key.Name, plural(missed[s.Name], "time"), seconds(x.Now.Sub(last[s.Name]))),
				values{"RESOURCE": candidate.Resource})
		}
	}
	if len(f.list) == 0 {
		f.fine(plural(len(x.contests), "lease"))
	}
}

func checkDecisions(x *examination, f *findings) {
	if why := x.unknownTerms(); why != "" {
		f.unchecked(cluster, why)
		return
	}
	if several := x.activeLocks(); len(several) > 1 {
		for i := range x.contests {
			c := &x.contests[i]
			var by []string
			for _, e := range x.Events.List {
				if e.Namespace == c.key.Namespace && e.Lease == c.key.Name && x.Now.Sub(e.Last) < recent {
					by = append(by, e.By)
				}
			}
			slices.Sort(by)
			if by = slices.Compact(by); len(by) > 1 {
				f.add(leaseContended, c.about(), "coordinated by "+few(by))
			}
		}
	}
	if len(f.list) == 0 {
		f.fine(plural(len(x.contests), "lease"))
	}
}
