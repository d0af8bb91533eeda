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

package election

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/lease-coordinator/coordinator/internal/election/turns"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// planGrace is how long after a release the coordinator may still make its plan.
const planGrace = 500 * time.Millisecond

// reservation returns the plan for the next or present vacancy, as the decision stores it on the Lease (rule 28).
func (a adopted) reservation(d Decision) protocol.Reservation {
	stored := protocol.ReservationOf(a.Lease)
	r := protocol.Reservation{Window: protocol.WindowFor(a.Observed.Pace, stored.Window)}
	if !a.mayReserve() || !a.ranking.ordered() {
		return r
	}
	v := turns.Vacancy{Pods: a.pods(), Window: r.Window}
	if intended := a.Observed.RevokedFor; d.Action == Revoke {
		v.Former, v.Intended = a.named, d.Candidate
	} else if intended.Pod != "" && protocol.HeldBy(a.Lease) == "" {
		v.Former = a.lastHolder()
		// A Pod that was replaced or drained meanwhile has only the turn that its rank gives it.
		if c := a.candidate(intended.Pod); c != nil && intended.Started.Equal(c.Pod.Started) && !c.Drained() {
			v.Intended = c.Name
		}
	}
	plan := turns.Make(v)
	// Keep the list during a drain, because the Pod on a drained node is briefly unknown while it is being replaced.
	if len(plan) > 0 && (len(plan[0].Pods) < len(v.Pods) || len(a.drains()) > 0) {
		r.Successors = a.hostsOf(plan[0], v.Pods)
	}
	// Each write costs a holder a conflict, so a held Lease has no second turn to keep up to date.
	if hasEnded := protocol.HeldBy(a.Lease) == "" || d.Action == Revoke || d.Action == Vacate; hasEnded && len(plan) > 1 {
		r.SecondTurn = a.hostsOf(plan[1], v.Pods)
	}
	if a.lease.Holder == "" && a.Observed.turnsHaveBegun(a.Now) {
		return a.amended(stored, r, v.Pods)
	}
	return r
}

// turnsHaveBegun reports whether a Lease without a holder has been free for so long that a narrower plan would cut a turn short.
func (o *Observations) turnsHaveBegun(now time.Time) bool {
	return now.After(o.LastRelease.At.Add(planGrace))
}

// amended returns the reservation once the turns have begun. They may then admit more Pods, but lose only a drained one.
func (a adopted) amended(stored, wanted protocol.Reservation, pods []turns.Pod) protocol.Reservation {
	losesTurn := func(c Verdict) bool {
		return !c.Drained() && admits(stored, c.Candidate) && !admits(wanted, c.Candidate)
	}
	if slices.ContainsFunc(a.ranking.best(), losesTurn) || wanted.Successors == stored.Successors {
		return stored
	}
	amended := protocol.Reservation{Successors: wanted.Successors, Window: stored.Window}
	if stored.SecondTurn != "" && wanted.Successors != "" {
		var second turns.Turn
		for _, p := range pods {
			if c := a.member(p.Name); admits(wanted, c) || !p.Drained() && admits(protocol.Reservation{Successors: stored.SecondTurn}, c) {
				second.Pods = append(second.Pods, p.Name)
			}
		}
		amended.SecondTurn = a.hostsOf(second, pods)
	}
	return amended
}

// planOf returns the plan that a reservation states.
func planOf(r protocol.Reservation) (plan turns.Plan) {
	for i, hosts := range r.Turns() {
		plan = append(plan, turns.Turn{Pods: strings.Split(hosts, ","), End: time.Duration(i+1) * r.Window})
	}
	return plan
}

// hostsOf returns the list of hosts that admits the turn's Pods, and no other.
func (a adopted) hostsOf(turn turns.Turn, pods []turns.Pod) string {
	var admitted, refused []string
	for _, p := range pods {
		if hosts := a.member(p.Name).Pod.Hosts; slices.Contains(turn.Pods, p.Name) {
			admitted = append(admitted, hosts...)
		} else {
			refused = append(refused, hosts...)
		}
	}
	return protocol.HostList(admitted, refused)
}

// pods returns the Pods that may try to acquire the lease, the best first.
func (a adopted) pods() (pods []turns.Pod) {
	last, lastAt := a.lastHolder(), -1
	for i := range a.ranking.verdicts {
		c := &a.ranking.verdicts[i]
		if c.Pod.State == strategy.PodNotElecting || c.Pod.State == strategy.PodTerminating && c.Name == last {
			continue
		}
		if c.Name == last {
			lastAt = len(pods)
		}
		pods = append(pods, a.podOf(c))
	}
	if lastAt < 0 || pods[lastAt].Availability == turns.Barred {
		return pods
	}
	own, former := pods[lastAt].Availability, a.candidate(last)
	if pods[lastAt].Availability = turns.Absent; former.Pod.Static {
		pods[lastAt].Availability = turns.MayReturnNewer
	}
	if own <= turns.ContainerDown && a.succeedsItself(former, pods) {
		pods[lastAt].Availability = own
	}
	return pods
}

func (a adopted) podOf(c *Verdict) turns.Pod {
	p := turns.Pod{Name: c.Name, Availability: c.Availability, Merit: &a.withRankKeys(c).Merit}
	// A starting Pod's elector first polls before the kubelet reports it as running, and the second poll may be half a minute later.
	isStarting := c.Pod.State == strategy.PodStarting && !c.Pod.Flapping && c.IneligibleAt(a.Now) == "" && len(p.Keys) > 0
	_, wasBlamed := a.Observed.absenceOf(c.Candidate)
	switch {
	case c.Inadmissible != "" && !isStarting:
		p.Availability = turns.Barred
	case c.Inadmissible != "", a.benched(c, a.Now):
		p.Availability = turns.Absent
	case !c.Requested && a.doubted(c, a.Now):
		p.Availability = max(p.Availability, turns.OnProbation)
	case a.status.Phase == protocol.PhaseVacant && (wasBlamed || a.Servers.IsOutOfService(c.Node)):
		// A held Lease is not written for this.
		p.Availability = max(p.Availability, turns.SeemsDown)
	}
	return p
}

// succeedsItself reports whether the last holder's Pod may have a turn of its own. That excludes all standbys, so the Pod must have
// restarted since its term ended, and must rank first even without the advantage of being the holder.
func (a adopted) succeedsItself(last *Verdict, pods []turns.Pod) bool {
	if a.status.Phase != protocol.PhaseVacant || !a.restarted(last.Candidate) {
		return false
	}
	vacantElection, asStandby := a.ranking.election, last.Merit
	vacantElection.Holder = ""
	err := asStandby.Rank(a.ranking.strategy, last.Candidate.Candidate, &vacantElection)
	best, found := turns.Best(pods)
	return !found || err == nil && asStandby.Compare(best.Merit) < 0
}

// withRankKeys returns the verdict with the strategy's ranking keys, which are not computed for an inadmissible Pod. The keys stay empty if
// the strategy rejects the Pod.
func (a adopted) withRankKeys(c *Verdict) *Verdict {
	if c.Inadmissible == "" {
		return c
	}
	ranked := *c
	_ = ranked.Rank(a.ranking.strategy, c.Candidate.Candidate, &a.ranking.election)
	return &ranked
}

// availability says how likely a Pod is to compete, by its status and the record. why is "" if a leader may be stopped for it.
func (a adopted) availability(v *Verdict) (_ turns.Availability, why string) {
	holder, isRequested := a.candidate(a.lastHolder()), a.request.To == v.Name
	// If the holder's Pod is gone or unknown, the intended successor shows which containers a leader needs.
	leader := cmp.Or(holder, a.candidate(a.Observed.RevokedFor.Pod))
	absence, wasAbsent := a.Observed.absenceOf(v.Candidate)
	switch mustResemble := holder != nil && !isRequested; {
	case v.Name == a.named:
	case v.nodeLost():
		return turns.Absent, "is on a node that is not ready"
	case mustResemble && v.Pod.OneOff && !holder.Pod.OneOff:
		return turns.Absent, "is a one-off Pod, and not a replica of " + holder.Name
	case mustResemble && !v.Pod.IsReplicaOf(holder.Pod):
		return turns.Absent, "runs another program than " + holder.Name
	case wasAbsent && !absence.precedes(latest(a.drainedSince(holder), a.Observed.requestedSince)):
		return turns.Blamed, absence.why()
	case !isRequested && leader != nil && stoppedElector(v.Pod, leader.Pod) != "":
		return turns.ContainerDown, "does not run its container " + stoppedElector(v.Pod, leader.Pod) + ", which may be the one that elects"
	}
	return turns.Available, ""
}

// stoppedElector names a container that a running standby lacks, and that may be the one which elects; "" if there is none. The holder leads
// without those that are stopped in its own Pod.
func stoppedElector(standby, holder *strategy.Pod) string {
	for _, name := range standby.StoppedContainers {
		if standby.State == strategy.PodRunning && !slices.Contains(holder.StoppedContainers, name) {
			return name
		}
	}
	return ""
}
