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

package simulation

import (
	"math"
	"slices"
	"strconv"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// leadership is what the World knows to be true about who leads a lease.
type leadership struct {
	w     *World
	lease string
	// working are the processes that work as the leader, whatever the Lease says.
	working []*process
	// last is the last candidate that started to work, and began when it did.
	last  *Candidate
	began time.Duration
	// tenures are all so far, in order.
	tenures []tenure
	waits
	history history
	// token is the highest fencing token so far, of tokenHolder.
	token       uint64
	tokenHolder string
	// workedWith is the highest fencing token with which a candidate of the library has worked.
	workedWith uint64
}

// term is what is true of a process's claim, whatever the process or a coordinator believes.
type term struct {
	// ended is set if a coordinator has ended the term since its last renewal.
	ended bool
	// preferredAt is when another candidate was last preferred, and untoldAt when it last renewed a Lease from which a deletion had
	// removed that.
	preferredAt, untoldAt time.Duration
	// wasPaused is set once the process has been paused, which puts it outside the fault model.
	wasPaused bool
}

// leadership returns the leadership of the lease; nil if it is not coordinated.
func (w *World) leadership(lease string) *leadership {
	for _, l := range w.leaderships {
		if l.lease == lease {
			return l
		}
	}
	return nil
}

// Leader returns who works as the leader of the first lease, "" for nobody.
func (w *World) Leader() string { return w.leaderships[0].leader() }

func (l *leadership) leader() string {
	if len(l.working) == 0 {
		return ""
	}
	return l.working[0].name
}

// rival returns a process other than the holder that works as the leader; nil if there is none. Outside the fault model, that is measured
// instead. A script may pause a process, and still ask about all others.
func (l *leadership) rival(holder string) *process {
	if c := l.w.candidate(holder); l.w.Outside || c != nil && c.wasPaused {
		return nil
	}
	for _, p := range l.working {
		if p.name != holder && !p.wasPaused {
			return p
		}
	}
	return nil
}

// startsWork asserts that no other process is working.
func (l *leadership) startsWork(p *process) {
	w := l.w
	w.account()
	w.logf("%s starts leading", p.name)
	if other := l.rival(p.name); other != nil {
		w.violated("%s starts leading while %s leads", p.name, other.name)
	}
	w.countClocks(l.last, w.candidate(p.name))
	if l.last == w.candidate(p.name) {
		// A holder that has not been replaced resumes without an election.
		l.judged = w.now
	}
	l.last, l.began = w.candidate(p.name), w.now
	l.last.interruptions = 0
	l.working = append(l.working, p)
	l.tenures = append(l.tenures, tenure{of: p, startedAt: l.last.startedAt, began: w.now})
}

func (l *leadership) stopsWork(p *process, how string) {
	i := slices.Index(l.working, p)
	if i < 0 {
		return
	}
	l.w.account()
	l.working = slices.Delete(l.working, i, i+1)
	l.endTenure(p)
	l.w.logf("%s %s and stops leading", p.name, how)
}

// writtenByCandidate records a renewal or a release.
func (l *leadership) writtenByCandidate(by *process, old, lease *coordinationv1.Lease) {
	switch holder, former := recordOf(lease).holder, l.w.candidate(protocol.HolderOf(old)); {
	case holder == by.name:
		l.renewed(by, old, lease)
	case holder == "" && former != nil:
		if c := l.w.candidate(by.name); c != nil && c.StopsFirst && !c.Library {
			l.w.count(releaseAfterStop)
		}
		if former.releasedAt = l.w.now; former.name != by.name {
			l.w.logf("%s releases the lease of %s", by.name, former.name)
		}
	}
}

// renewed records that the server has stored a claim that its holder wrote.
func (l *leadership) renewed(by *process, old, lease *coordinationv1.Lease) {
	if protocol.HolderOf(old) == by.name && old.Spec.RenewTime.Equal(lease.Spec.RenewTime) {
		// A retry with the same renewTime extends no claim, even if it drops preferredHolder.
		return
	}
	c := l.w.candidate(by.name)
	if protocol.HolderOf(old) != by.name {
		l.acquired(c, old)
	}
	if c.kubelet != nil && c.kubelet.replaced {
		// No identity tells this process from that of the next Pod of its name.
		next := l.w.named(c.Name)
		next.hadTurn, next.couldNotCompete = true, true
	}
	l.intervals, l.renewedAt = [3]time.Duration{l.w.now - l.renewedAt, l.intervals[0], l.intervals[1]}, l.w.now
	if by.preferredAt > 0 && l.w.now < by.preferredAt+defaultWait && (old == nil || l.tamperedAt >= by.preferredAt) {
		by.untoldAt = l.w.now
	}
	by.ended = false
}

// stamped records the interval between two renewals as the Lease shows it. An edit, a late write or a clock that jumps makes it longer.
func (l *leadership) stamped(old, lease *coordinationv1.Lease) {
	if was, is := protocol.Read(old), protocol.Read(lease); was.Renewal() && is.Renewal() && is.Renewed > was.Renewed {
		l.intervals[0] = max(l.intervals[0], time.Duration(is.Renewed-was.Renewed)*time.Microsecond)
	}
}

// writtenByCoordinator asserts what must hold for each write by a coordinator.
func (l *leadership) writtenByCoordinator(by *process, old, lease *coordinationv1.Lease) {
	w := l.w
	d := w.decision
	w.LeaseWrites++
	if d.Action == election.EndRequest {
		w.concluded++
	}
	if d.Reason == election.ReasonReserved {
		w.reservations++
	}
	if d.Action == election.UpdateDrains {
		w.drainsUpdated(by, old, lease)
	}
	named := recordOf(lease).holder
	if old == lease && w.basis.FieldsKept == w.FieldsKept {
		w.violated("I8: %s changed nothing: %s", by.name, d.Sentence())
	}
	if holder := w.candidate(protocol.HolderOf(old)); holder != nil && (d.Action == election.Revoke || d.Action == election.Prefer) {
		l.endsTerm(holder, d)
	}
	if w.basis.Adoption != nil {
		l.steered(by, old, lease, d)
		return
	}
	if verdicts, _, _ := election.Rank(w.basis); len(verdicts) == 0 || verdicts[0].Inadmissible != "" {
		w.violated("I5: %s wrote to a lease without candidates: %s", by.name, d.Sentence())
	}
	switch d.Action {
	case election.Appoint, election.Restore:
		l.names(by, named, d.Sentence())
	case election.Prefer:
		if recordOf(lease).preferred == named {
			w.violated("%s preferred the holder itself", by.name)
		}
	}
	if d.Action == election.Appoint {
		l.appointed(by, old, lease)
	}
}

// endsTerm records that a coordinator has revoked the holder's lease, or preferred another candidate.
func (l *leadership) endsTerm(holder *Candidate, d election.Decision) {
	if !holder.ended {
		l.interrupted(holder, d)
	}
	if holder.isDrained() {
		holder.countIfLeading(leaderDrained)
	}
	if d.Request != "" {
		holder.countIfLeading(handOffRequested)
	}
	if next := l.w.named(d.Candidate); next != nil {
		// Rule 28: this is its turn.
		next.hadTurn = true
	}
	if holder.ended = true; d.Action == election.Prefer {
		holder.preferredAt = l.w.now
	}
}

// names asserts I1: no other process leads when a holder is named.
func (l *leadership) names(by *process, holder, why string) {
	if p := l.rival(holder); p != nil && holder != v1alpha1.RevokedHolder {
		l.w.violated("I1: %s named %s while %s leads: %s", by.name, holder, p.name, why)
	}
}

// appointed asserts I3.
func (l *leadership) appointed(by *process, old, lease *coordinationv1.Lease) {
	w := l.w
	if w.Appointments++; w.Outside {
		return
	}
	l.numbered(by, recordOf(lease).holder, lease.Annotations[v1alpha1.FencingTokenAnnotation])

	// A coordinator that never saw the last Lease cannot continue its count.
	last := old
	if old == nil {
		last = w.basis.Observed.Last
	}
	if last == nil {
		return
	}
	was, is := recordOf(last), recordOf(lease)
	if is.transitions < was.transitions || was.holder != is.holder && is.transitions == was.transitions && was.transitions < math.MaxInt32 {
		w.violated("I3: leaseTransitions went from %d (%s) to %d (%s)", was.transitions, was.holder, is.transitions, is.holder)
	}
}

// numbered asserts that fencing tokens grow from holder to holder.
func (l *leadership) numbered(by *process, holder, text string) {
	token, err := strconv.ParseUint(text, 10, 64)
	switch {
	case err != nil:
		l.w.violated("I3: %s wrote a fencing token that is no number: %v", by.name, err)
	case token < l.token || token == l.token && l.tokenHolder != "" && holder != l.tokenHolder:
		l.w.violated("I3: the fencing token went from %d (%s) to %d (%s)", l.token, l.tokenHolder, token, holder)
	}
	l.token, l.tokenHolder = token, holder
}

// beginsTerm asserts that the write with which a candidate of the library begins a new term has a higher token than any term before it.
// Only a restore of etcd, which takes the versions back, may break that.
func (l *leadership) beginsTerm(by *process, token uint64) {
	if token <= l.workedWith && l.w.server.restores == 0 {
		l.w.violated("I3: %s begins a term with fencing token %d after %d", by.name, token, l.workedWith)
	}
}
