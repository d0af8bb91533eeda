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
	"k8s.io/apimachinery/pkg/types"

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
	// changedHands is when the Lease last came to name another holder, other than by a hand-over (rule 18).
	changedHands time.Duration
	// named is who was named by a hand or by an old state of the server, until a coordinator names somebody.
	named string
	// forgedAt is when edits last gave the Lease all the marks of a release, or set it back to what a coordinator saw last.
	forgedAt time.Duration
	// backTo is the version of the lease that the server last went back to; 0 for none.
	backTo uint64

	// token is the highest fencing token so far, of tokenHolder.
	token       uint64
	tokenHolder string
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

// startsWork asserts that nobody else is working. took says that the process took the lease itself, as a plain elector
// does.
func (l *leadership) startsWork(p *process, took bool) {
	w := l.w
	w.logf("%s starts leading", p.name)
	for _, other := range l.working {
		if cause := overlapCause(p, other, took); cause == "" {
			w.violated("%s starts leading while %s leads", p.name, other.name)
		} else {
			w.Overlaps[Overlap{cause, w.candidate(other.name).electorKind()}]++
		}
		other.beside = other.beside || p.beside
	}
	if l.last == w.candidate(p.name) {
		// A holder that has not been replaced resumes without an election.
		l.judged = w.now
	}
	p.took, l.last, l.began = took, w.candidate(p.name), w.now
	l.last.interruptions = 0
	l.working = append(l.working, p)
	l.tenures = append(l.tenures, tenure{of: p, startedAt: l.last.startedAt, began: w.now})
}

func (l *leadership) stopsWork(p *process, how string) {
	i := slices.Index(l.working, p)
	if i < 0 {
		return
	}
	l.working = slices.Delete(l.working, i, i+1)
	l.endTenure(p)
	l.w.logf("%s %s and stops leading", p.name, how)
	p.beside = false
}

// editedByHand records who was named by somebody outside the protocol. An earlier state also brings back its fencing
// token.
func (l *leadership) editedByHand(old, lease *coordinationv1.Lease) {
	if token := protocol.Number(lease.Annotations[v1alpha1.FencingTokenAnnotation]); token < l.token {
		l.token, l.tokenHolder = token, ""
	}
	if old == nil || recordOf(old).holder != recordOf(lease).holder {
		l.named = recordOf(lease).holder
	}
	stampedAnew := lease.Spec.RenewTime != nil && lease.Spec.RenewTime.Sub(epoch) > l.renewedAt
	is := recordOf(lease)
	looksReleased := is.holder == "" && is.seconds == 1 && stampedAnew
	erasesRenewals := old != nil && recordOf(old) != is && l.lastSeenByACoordinator(lease)
	if looksReleased || erasesRenewals {
		l.forgedAt = l.w.now
	}
}

func (l *leadership) lastSeenByACoordinator(lease *coordinationv1.Lease) bool {
	return slices.ContainsFunc(l.w.coordinators, func(c *Coordinator) bool {
		if !c.running {
			return false
		}
		seen := c.ledger.Known(types.NamespacedName{Namespace: lease.Namespace, Name: lease.Name}).Lease
		return seen != nil && recordOf(seen) == recordOf(lease)
	})
}

// restored records that the server went back to an old state, and with it the versions that fencing tokens are made of.
func (l *leadership) restored(lease *coordinationv1.Lease) {
	l.token, l.tokenHolder, l.named, l.backTo, l.tamperedAt = 0, "", "", 0, l.w.now
	if lease != nil {
		l.named, l.backTo = recordOf(lease).holder, versionOf(lease)
	}
	for _, p := range l.working {
		// Nobody knows of it any more, unless it is the one that is named.
		p.beside = p.name != l.named
	}
}

// writtenByCandidate records that a candidate named by a hand leads alone by now, or that an elector released another
// one's lease. client-go's release reads the Lease again, but relies on what it had observed before. After a pause, or
// a partition that ends at that moment, it wipes out its successor. Nobody can distinguish that from a release by the
// successor itself.
func (l *leadership) writtenByCandidate(by *process, old, lease *coordinationv1.Lease) {
	if holder := recordOf(lease).holder; holder != "" {
		if holder == by.name {
			l.renewed(by, old, lease)
		}
		if l.named == by.name {
			// It may hand over what was never its own.
			l.named = holder
		}
		if !slices.Contains(l.working, by) {
			by.beside = l.named != "" && l.named == by.name
		} else if len(l.working) == 1 {
			by.beside = false
		} else if l.named == by.name {
			// It has not noticed yet that it had lost the lease, and now a hand has given it back.
			for _, p := range l.working {
				p.beside = p.beside || p != by
			}
		}
		return
	}
	if old == nil {
		// An empty Lease that a candidate creates releases nothing.
		return
	}
	by.claimEnd = min(by.claimEnd, l.w.now)
	if holder := l.w.candidate(protocol.HolderOf(old)); holder != nil {
		holder.releasedAt = l.w.now
	}
	for _, p := range l.claimants(old) {
		if p != by {
			l.w.logf("%s releases the lease of %s", by.name, p.name)
			lasts := time.Duration(recordOf(old).seconds) * time.Second
			p.robbed = &robbery{
				at: l.w.now, lasts: lasts, renewed: by.renewedAt, releaser: l.w.candidate(by.name),
				late: l.w.now > l.changedHands+min(lasts, by.leaseDuration), expected: l.expectsRelease(by),
			}
		}
	}
}

// expectsRelease reports whether a coordinator can know that p, which has lost the lease, may still release it.
// docs/concepts/overlaps.md lists when it cannot.
func (l *leadership) expectsRelease(p *process) bool {
	// A process that wakes recreates a deleted registration at the same moment as it releases.
	lc := l.w.server.candidates[p.name]
	registered := lc != nil && lc.CreationTimestamp.Sub(epoch) < l.w.now.Truncate(time.Second)-time.Second
	seemedAwake := p.pauses > 1 || p.pauses == 1 && p.ended != notEnded && p.pausedAt >= p.claimEnd-electionDuration
	seemedToHaveReleased := p.robbed != nil
	return registered && !seemedAwake && !seemedToHaveReleased
}

// claimants returns the processes that work, and the holder of that state of the Lease, whose response may still be in flight.
func (l *leadership) claimants(lease *coordinationv1.Lease) []*process {
	all := slices.Clone(l.working)
	if holder := l.w.candidate(protocol.HolderOf(lease)); holder != nil && !slices.Contains(all, &holder.process) {
		all = append(all, &holder.process)
	}
	return all
}

// renewed records that the server has stored a claim that its holder wrote.
func (l *leadership) renewed(by *process, old, lease *coordinationv1.Lease) {
	if by.misread {
		for _, p := range l.claimants(old) {
			p.overtaken = true
		}
	}
	by.robbed, by.misread, by.overtaken, by.pauses = nil, false, false, 0
	by.leaseDuration = time.Duration(recordOf(lease).seconds) * time.Second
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
		l.w.named(c.Name).missedTurn = true
	}
	l.intervals, l.renewedAt = [3]time.Duration{l.w.now - l.renewedAt, l.intervals[0], l.intervals[1]}, l.w.now
	if by.preferredAt > 0 && l.w.now < by.preferredAt+defaultWait && (old == nil || l.tamperedAt >= by.preferredAt) {
		by.untoldAt = l.w.now
	}
	by.renewedAt, by.renewedVersion = l.w.now, versionOf(lease)
	// Whoever waits for the claim may have a faster clock.
	by.claimEnd, by.ended = l.w.now+time.Duration(float64(recordOf(lease).seconds)*(1-2*maxDrift)*float64(time.Second)), notEnded
	if !c.Library {
		by.givesUpAt = l.w.now + c.timing().worksOn()
	}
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
	named := recordOf(lease).holder
	for _, p := range l.working {
		if d.Action == election.Restore && p.robbed != nil {
			p.robbed.probed = true
		}
		if d.Action == election.Restore && p.name == l.named {
			// It was named by hand, and took up before the coordinator could restore the Lease.
			p.beside = true
		}
	}
	if d.Action == election.Appoint || named != l.named {
		l.named = ""
	}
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
	if holder.ended == notEnded {
		l.interrupted(holder, d)
	}
	if d.Action == election.Revoke {
		holder.ended = byRevocation
	} else {
		holder.ended, holder.preferredAt = byPreference, l.w.now
	}
}

// hiddenByRestore records that a write from before a restore has arrived after it. The restore has erased what would have made it fail.
func (l *leadership) hiddenByRestore(writer *process) {
	for _, p := range l.working {
		if p != writer && l.renewalErased(p) {
			p.beside = true
		}
	}
}

// renewalErased reports whether the server has gone back to before the last renewal of p.
func (l *leadership) renewalErased(p *process) bool {
	return p.renewedAt <= l.w.server.wentBackAt && p.renewedVersion > l.backTo
}

// names asserts I1: nobody else leads when a holder is named, unless a hand has made the writer believe that the lease
// is its own, or the server has gone back to what the writer takes for the present.
func (l *leadership) names(by *process, holder, why string) {
	if holder == v1alpha1.RevokedHolder || l.named != "" && (l.named == by.name || l.named == holder) {
		return
	}
	if slices.ContainsFunc(l.working, func(p *process) bool { return p.name == holder && p.beside }) {
		// That overlap is counted already, and one of the two has to lose.
		return
	}
	for _, p := range l.working {
		if p.name == holder || unclaimed(p, false) != "" || p.beside || p.overtaken {
			continue
		}
		if r := p.robbed; r != nil && (r.believed || r.unpreventable(p, l.w.writer)) {
			r.believed = true
			continue
		}
		// Only the states in between give such edits away.
		missedForgery := l.forgedAt > p.renewedAt && by.troubledAt >= l.forgedAt-checkPeriod
		if missedForgery || l.missedRestore(by) {
			p.beside = true
		} else {
			l.w.violated("I1: %s named %s while %s leads: %s", by.name, holder, p.name, why)
		}
	}
}

// missedRestore reports whether the writer knows nothing newer than the state that the server went back to. The renewals since
// then are lost, and it cannot know that there were any.
func (l *leadership) missedRestore(by *process) bool {
	back, writer := l.w.server.wentBackAt, l.w.writer
	if writer == nil {
		return l.backTo > 0 && by.newest == l.backTo && by.noticedRestores < l.w.server.restores
	}
	return back > 0 && (writer.listedAt <= back || writer.ledger.Known(writer.key).Version <= l.backTo)
}

// appointed asserts I3.
func (l *leadership) appointed(by *process, old, lease *coordinationv1.Lease) {
	w := l.w
	w.Appointments++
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
	case l.token > l.w.server.version:
		// The server's versions went back, and the Lease was restored with its token from before.
	case token < l.token || token == l.token && l.tokenHolder != "" && holder != l.tokenHolder:
		l.w.violated("I3: the fencing token went from %d (%s) to %d (%s)", l.token, l.tokenHolder, token, holder)
	}
	if token > l.w.server.version {
		// It is such a one, and does not count: the next term's may be lower.
		token = 0
	}
	l.token, l.tokenHolder = token, holder
}
