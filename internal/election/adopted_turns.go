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
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// A standby can be down for most of a minute before its node is marked as unreachable. This file decides which Pods may then acquire a
// lease that is reserved for that standby (rule 28).

// mayAcquireInstead reports whether c may acquire the vacant lease in place of next. It may if next seems down, and c ranks at least as
// high once the keys marked Guess are ignored.
func (a adopted) mayAcquireInstead(c, next *Verdict) bool {
	return a.status.Phase == protocol.PhaseVacant && a.seemsDown(next) && c.Inadmissible == "" && c.AsGoodIgnoringGuesses(&next.Merit)
}

// seemsDown reports whether the kube-apiserver of the Pod's node is out of service, or the Pod has a recorded absence. An
// absent Pod can be next in line, because a new drain or hand-off request makes it eligible again.
func (a adopted) seemsDown(c *Verdict) bool {
	_, wasAbsent := a.Observed.absenceOf(c.Candidate)
	return wasAbsent || a.Servers.IsOutOfService(c.Node)
}

// goesBefore reports whether an absent Pod has a turn ahead of the Pod for which the holder is revoked. The two share the first turn
// unless the lease would otherwise pass to a newer version.
func (a adopted) goesBefore(c, intended *Verdict) bool {
	return c.Absent != "" && emulatesOlder(c, intended) && emulatesOlder(a.withRankKeys(a.candidate(a.holder)), intended)
}

// shareTurn drops absent Pods from the head of the line while the Pod behind them is already admitted. They stay admitted too, since they
// rank higher. A revocation could be in vain if they narrowed its reservation.
func (a adopted) shareTurn(line []*Verdict) []*Verdict {
	stored := protocol.ReservationOf(a.Lease)
	for len(line) > 1 && line[0].Absent != "" && admits(stored, line[1].Candidate) {
		line = line[1:]
	}
	return line
}

// awaitTurn waits for the best Pods to acquire the empty Lease. If they miss their turn, it may give the next best Pods one more window.
func (a adopted) awaitTurn() Decision {
	line := a.line()
	nextBest := slices.IndexFunc(line, func(c *Verdict) bool { return outranks(line[0], c) })
	if nextBest < 0 || !a.mayReserve() || a.isSecondTurn() || !a.needsOwnTurn(line[nextBest], line[0]) {
		return a.awaitAcquisition()
	}
	if turnEnds := a.emptySince().Add(protocol.ReservationOf(a.Lease).Turn()); a.Now.Before(turnEnds) {
		d := a.awaitAcquisition()
		d.noLaterThan(turnEnds)
		return d
	}
	var missed []string
	for _, c := range line[:nextBest] {
		if !a.acquisition().letReservationLapse(c.Candidate) {
			return a.awaitAcquisition()
		}
		missed = append(missed, c.Name)
	}
	d := Decision{Action: Steer, Reason: ReasonReserved, missedTurn: missed, vacant: true}
	return d.because("; the lease was reserved in vain for " + strings.Join(missed, ", "))
}

// needsOwnTurn reports whether the standby c needs a turn of its own, after that of best. It does if the leader was stopped for a Pod
// no better than c, or if the leader that was made to leave could otherwise take the lease back.
func (a adopted) needsOwnTurn(c, best *Verdict) bool {
	if intended := a.candidate(a.Observed.RevokedFor.Pod); intended != nil && intended.Inadmissible == "" && merit(c, intended) <= 0 {
		return true
	}
	former := a.candidate(a.lastHolder())
	if former == nil || former.Pod.State == strategy.PodTerminating {
		return false
	}
	wasRevoked := a.Observed.LastTerm.Cause == protocol.CauseTermEnded
	shouldComeLast := former.Drained() || wasRevoked && c.AsGoodIgnoringGuesses(&best.Merit)
	return shouldComeLast && merit(c, a.withRankKeys(former)) < 0
}

// isSecondTurn reports whether a Pod has missed its turn in this vacancy. After two turns, any Pod may acquire the lease.
func (a adopted) isSecondTurn() bool {
	return slices.ContainsFunc(a.Observed.Absences, func(absence absence) bool { return !absence.precedes(a.emptySince()) })
}

// emptySince returns when the Lease was seen to lose its holder. It is meaningless while the Lease names one.
func (a adopted) emptySince() time.Time {
	return latest(a.Observed.LastRelease.At, a.Observed.LastTerm.Ended)
}

// recordMissedTurn records an absence for each Pod in d.missedTurn. This cannot wait until the lease is acquired, because the reservation
// names other Pods by then.
func (a adopted) recordMissedTurn(d Decision, r *record) {
	for _, name := range d.missedTurn {
		others := slices.DeleteFunc(slices.Clone(r.Absences), func(earlier absence) bool { return earlier.Pod == name })
		r.Absences = append(others, absenceOf(a.member(name), a.Now))
	}
}

// lateTurn is the turn of a host that was added to the reservation while the Lease had no holder. The turn may outlast the reservation.
type lateTurn struct {
	host string
	ends time.Time
}

// seeReservation records the late turns that begin with this change of the Lease, and forgets them at the next vacancy.
func (e *electors) seeReservation(before, after *coordinationv1.Lease, now time.Time) {
	if protocol.HolderOf(after) != "" {
		return
	}
	previous := protocol.ReservationOf(before)
	if protocol.HolderOf(before) != "" || previous.Successors == "" {
		e.lateTurns = nil
		return
	}
	for host := range strings.SplitSeq(protocol.ReservationOf(after).Successors, ",") {
		if !previous.Admits(host) {
			others := slices.DeleteFunc(slices.Clone(e.lateTurns), func(earlier lateTurn) bool { return earlier.host == host })
			e.lateTurns = append(others, lateTurn{host, now.Add(previous.Turn())})
		}
	}
}

// hostsWithTimeLeft returns the hosts whose late turn has not ended.
func (e *electors) hostsWithTimeLeft(now time.Time) (hosts []string) {
	for _, turn := range e.lateTurns {
		if now.Before(turn.ends) {
			hosts = append(hosts, turn.host)
		}
	}
	return hosts
}
