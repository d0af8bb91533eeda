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

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// A standby can be down for most of a minute before its node is marked as not ready. So a reservation widens while the Lease stays empty
// (rule 28). The coordinator rewrites it, and so needs nothing new of the admission policy.

// emptySince returns when the Lease was seen to lose its holder. It is meaningless while the Lease names one.
func (a adopted) emptySince() time.Time {
	return latest(a.Observed.LastRelease.At, a.Observed.LastTerm.Ended)
}

// shortTurnEnds returns when the Pod that is next in line stops keeping out those that it beats only by a guess.
func (a adopted) shortTurnEnds() time.Time {
	return a.emptySince().Add(protocol.ShortTurn(a.Observed.HolderRetryPeriod))
}

// standsIn reports whether c may acquire the lease in place of next, which is better only by a guess. It may once next has had its
// short turn, and at once if the kube-apiserver that next talks to is out of service.
func (a adopted) standsIn(c, next *Verdict) bool {
	hadShortTurn := a.lease.Holder == "" && !a.Now.Before(a.shortTurnEnds())
	seemsDown := a.status.Phase == protocol.PhaseVacant && a.Servers.IsOutOfService(next.Node)
	return (hadShortTurn || seemsDown) && c.Inadmissible == "" && c.AsGoodButForGuesses(&next.Merit)
}

// turnEnds returns when every Pod that the stored reservation admits has polled the empty Lease, just before that reservation lapses.
func (a adopted) turnEnds() time.Time {
	return a.emptySince().Add(protocol.ReservationOf(a.Lease).Turn())
}

// passTurn returns the decision to reserve the lease for the next best Pods, for one more window, because the best have not come. If the
// reservation lapsed instead, the drained Pod that has just left could take the lease back, and would have to exit again.
func (a adopted) passTurn() (d Decision, due bool) {
	leaver := a.candidate(a.lastHolder())
	mayReturn := leaver != nil && leaver.Drained() && leaver.Pod.State != strategy.PodTerminating
	if a.lease.Holder != "" || a.Now.Before(a.turnEnds()) || !mayReturn || a.hasPassedTurn() {
		return d, false
	}
	line, acq := a.line(), a.acquisition()
	i := slices.IndexFunc(line, func(c *Verdict) bool { return outranks(line[0], c) })
	if i < 0 || merit(line[i], a.withRankKeys(leaver)) >= 0 {
		return d, false
	}
	d = Decision{Action: Steer, Reason: ReasonReserved, Successors: a.successorsDownTo(line[i]), vacant: true}
	for _, c := range line[:i] {
		if !acq.letReservationLapse(c.Candidate) {
			return Decision{}, false
		}
		d.missedTurn = append(d.missedTurn, c.Name)
	}
	return d.because("; the lease was reserved in vain for " + strings.Join(d.missedTurn, ", ")), true
}

// hasPassedTurn reports whether this vacancy has its second window already. There is no third, so that it soon ends whoever is down.
func (a adopted) hasPassedTurn() bool {
	return slices.ContainsFunc(a.Observed.Absences, func(absence absence) bool { return !absence.precedes(a.emptySince()) })
}

// recordMissedTurn records the absence of the Pods whose turn the decision ends. The acquisition will no longer show that they missed it.
func (a adopted) recordMissedTurn(d Decision, r *record) {
	for _, name := range d.missedTurn {
		others := slices.DeleteFunc(slices.Clone(r.Absences), func(earlier absence) bool { return earlier.Pod == name })
		r.Absences = append(others, absenceOf(a.member(name), a.Now))
	}
}

// revisitToWiden makes the decision about an empty Lease be made again when its reservation may widen.
func (a adopted) revisitToWiden(d *Decision) {
	if a.lease.Holder != "" || d.Successors == "" {
		return
	}
	for _, at := range []time.Time{a.shortTurnEnds(), a.turnEnds()} {
		if at.After(a.Now) {
			d.noLaterThan(at)
		}
	}
}
