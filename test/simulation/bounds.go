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
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// The bounds are those of the documentation, not the constants of the code that they check.
const (
	// electionDuration and defaultWait are from docs/contributing/rules.md.
	electionDuration = 5 * time.Second
	defaultWait      = 15 * time.Second
	// longestProbation is from rule 23: an older candidate leads within five minutes after crashes.
	longestProbation = 5 * time.Minute
	// ignoredHoldOff is how long a holder that ignores the end of its term is left alone, and pingRetry is from rule 19.
	ignoredHoldOff = 5 * time.Minute
	pingRetry      = time.Minute
	// releaseHoldOff and evictionGrace are from rule 28, and failsOpenWithin from docs/tasks/adopt.md.
	releaseHoldOff  = time.Minute
	evictionGrace   = 20 * time.Second
	failsOpenWithin = 10 * time.Second
	// longestTurn is from candidate.Config.FallbackAfter: a coordinator's head start of 1 s and 6 s, and 2 s for the better candidates.
	longestTurn = 9 * time.Second

	// checkPeriod is how often the bounds are checked, and roundTrips what a punctual network adds to each.
	checkPeriod = 250 * time.Millisecond
	roundTrips  = 250 * time.Millisecond
)

// calm is the time since the last fault began or ended, from which all bounds count. A process that stays dead, paused or cut off does not
// disturb it.
type calm struct {
	since time.Duration
	// inCharge is the active coordinator; nil for none.
	inCharge *Coordinator
	// blameless says that nothing has gone wrong but outages, so that no candidate deserves probation.
	blameless bool
	// serverAwayAt is the last check at which no client could reach the API server.
	serverAwayAt time.Duration
}

// disturb lets the bounds count anew after that time, which it returns.
func (w *World) disturb(lasts time.Duration) time.Duration {
	w.calm.since = max(w.calm.since, w.now+lasts)
	return lasts
}

// overdue is a hand-off that a candidate has been waiting for, from one check to another.
type overdue struct {
	why            string
	since, checked time.Duration
}

// waits is what the bounds of one lease depend on.
type waits struct {
	// ledAt is the last check at which it had a leader, or none could be expected.
	ledAt time.Duration
	// longestClaim is the longest duration that the Lease has stated since then.
	// longestOverrun is the longest that its holder had to be expected to overrun it.
	longestClaim, longestOverrun time.Duration
	// claimWaitedOut is what longestClaim was when the present leader began.
	claimWaitedOut time.Duration
	// holderDuration is the last lease duration that a holder has stated. shortenedAt is when that last fell, from formerDuration.
	holderDuration, formerDuration, shortenedAt time.Duration
	// tamperedAt is when the Lease was last missing or edited.
	tamperedAt time.Duration
	// deletedAt is when it was last deleted, even if it was back before the next check.
	deletedAt time.Duration
	// clearedAt is when a coordinator last removed the holder of an adopted lease.
	clearedAt time.Duration
	// pingedGoneAt is when a candidate that is gone was last pinged. Each may rank higher, and be waited for in turn.
	pingedGoneAt time.Duration
	// rankChangedAt is when a candidate's priority or eligibility last changed.
	rankChangedAt time.Duration
	// judged is the beginning of the last term whose choice was checked.
	judged time.Duration
	// intervals are the last three between renewals of the holder, and renewedAt is the last of those.
	intervals [3]time.Duration
	renewedAt time.Duration
	// revokedFor is the Pod for which an adopted lease was revoked, in that life of its process, until the next acquisition.
	revokedFor     *Candidate
	revokedForLife int
	// lapsedUnseen is the Pod that let the last reservation lapse, if no coordinator was watching then.
	lapsedUnseen *Candidate
}

// checkBounds asserts from now on how long a lease may be without a leader, or with the wrong one.
func (w *World) checkBounds() {
	w.observeCalm()
	for _, l := range w.leaderships {
		lease := w.server.leases[l.lease]
		if l.history.read(lease, w.now); lease == nil {
			l.tamperedAt = w.now
		}
		l.checkLeaderless()
		l.checkLeader()
	}
	w.after(checkPeriod, w.checkBounds)
}

func (w *World) observeCalm() {
	disturbed := w.slow || w.server.away() || len(w.server.admissions) > 0
	if w.server.away() {
		w.calm.serverAwayAt = w.now
	}
	var inCharge *Coordinator
	for _, c := range w.coordinators {
		// It may have restarted between two checks.
		c.troubledAt = max(c.troubledAt, c.well-checkPeriod)
		if !c.sees() {
			c.troubledAt = w.now
		}
		if c.lateNodes.isBehind() {
			c.missedNodesAt = w.now
		}
		if c.inCharge() && !c.isGone() {
			inCharge = c
			disturbed = disturbed || !c.sees()
		}
	}
	for _, c := range w.candidates {
		well := c.isWell()
		// One that is only half there may answer pings and do nothing else.
		disturbed = disturbed || well != c.healthy || !well && !c.isGone() || c.kubelet.lags()
		if c.healthy = well; !well || w.slow || !w.punctual || len(w.server.admissions) > 0 {
			c.troubledAt = w.now
		}
	}
	if disturbed || inCharge != w.calm.inCharge {
		w.disturb(0)
	}
	w.calm.inCharge = inCharge
}

func (l *leadership) noteDuration(stated protocol.Lease) {
	if !stated.Renewal() {
		return
	}
	if stated.Duration < l.holderDuration {
		l.formerDuration, l.shortenedAt = l.holderDuration, l.w.now
	}
	l.holderDuration = stated.Duration
}

// checkLeaderless asserts I7.
func (l *leadership) checkLeaderless() {
	w, lease := l.w, l.w.server.leases[l.lease]
	l.noteDuration(protocol.Read(lease))
	if slices.ContainsFunc(l.working, func(p *process) bool { return !p.paused }) {
		l.claimWaitedOut = cmp.Or(l.longestClaim, l.claimWaitedOut)
		l.ledAt, l.longestClaim, l.longestOverrun = w.now, 0, l.overrun()
		return
	}
	stated := protocol.Read(lease)
	if appointee := w.candidate(stated.Holder); stated.Appointment() && !l.adopted() && !appointee.takesUpWithin(stated.Duration) {
		// Rule 11: the election begins again.
		w.disturb(0)
		if appointee != nil && appointee.isWell() && w.Settings.TakeUpTimeout > 0 {
			w.lapsedAt = w.now
		}
	}
	l.longestClaim = max(l.longestClaim, stated.Duration)
	l.longestOverrun = max(l.longestOverrun, l.overrun())
	bound, applies := l.leaderlessBound()
	if !applies {
		l.ledAt = w.now
		return
	}
	lasted := w.now - max(l.ledAt, w.calm.since) - checkPeriod
	if w.Leaderless = max(w.Leaderless, float64(lasted)/float64(bound)); lasted > bound+roundTrips {
		w.violated("I7: nobody has led %s for %s, more than %s", l.lease, lasted, bound)
	}
}

// leaderlessBound returns how long the lease may be without a leader, if any candidate can lead it.
func (l *leadership) leaderlessBound() (bound time.Duration, applies bool) {
	w := l.w
	claim, retry := max(defaultWait, l.longestClaim), time.Duration(0)
	for _, c := range w.candidates {
		if c.leads == l {
			claim, retry = max(claim, c.timing().lease), max(retry, c.timing().retry)
			applies = applies || l.canLead(c) && (l.adopted() || w.calm.inCharge != nil || c.Library && w.TakeTurns)
		}
	}
	claim += l.longestOverrun
	// After an outage, two better ranks get three retry periods each to reconnect.
	poll, reconnect := timing{retry: retry}.poll(), 6*retry
	switch {
	case l.tamperedAt >= min(l.renewedAt, l.ledAt) && w.calm.inCharge != nil && !l.adopted():
		// Rules 13 and 18: one wait for what the Lease may hide, and one for a gap before it was written anew.
		return 2*claim + electionDuration + poll, applies
	case l.adopted():
		// A plain elector sees the last renewal one poll late, and its expiry another.
		return claim + 2*poll + failsOpenWithin, applies
	case w.calm.inCharge == nil:
		// Rule 18: unexplained changes extend a claim for one more wait.
		return 2*claim + longestTurn + reconnect, applies
	}
	return claim + electionDuration + poll, applies
}

// overrun is how long after its claim the last leader is waited for, since client-go may work that long.
func (l *leadership) overrun() time.Duration {
	if l.last == nil || l.last.Library && l.w.server.candidates[l.last.name] != nil {
		return 0
	}
	longest := time.Duration(float64(l.last.timing().lease+time.Second) / jitterFactor)
	if lease := l.w.server.leases[l.lease]; lease != nil && (lease.Spec.PreferredHolder != nil || lease.Annotations[v1alpha1.PreferredHolderAnnotation] != "") {
		return longest + time.Second
	}
	interval := slices.Max(l.intervals[:])
	if c := l.w.calm.inCharge; c != nil && c.troubledAt >= l.renewedAt-4*interval {
		// Between the renewals that it saw, there may have been others.
		return longest
	}
	return min(interval, longest)
}

func (c *Candidate) takesUpWithin(limit time.Duration) bool {
	return c != nil && c.isWell() && (c.Library || c.timing().poll()+roundTrips < limit)
}

func (l *leadership) adopted() bool {
	return len(l.w.Settings.Adopted) > 0 && !l.w.Registered || protocol.Steered(l.w.server.leases[l.lease])
}

// canLead reports whether the candidate is live and admissible. client-go registers again only minutes after its registration was deleted,
// and backs off as long after its answers have failed.
func (l *leadership) canLead(c *Candidate) bool {
	if c.leads != l || !c.healthy || c.Idle || c.annotations()[v1alpha1.IneligibleAnnotation] != "" {
		return false
	}
	if l.adopted() {
		return true
	}
	lc := l.w.server.candidates[c.name]
	if lc == nil || lc.Spec.PingTime != nil && lc.Spec.RenewTime.Before(lc.Spec.PingTime) || c.Library && !c.library.stands() {
		return false
	}
	// Rule 11: it may be benched.
	f, failed := l.history.failureOf(c)
	return !failed || f.Cause != "notTakenUp" || f.Streak < 2
}

// annotations returns those of the candidate's registration, or else of its Pod.
func (c *Candidate) annotations() map[string]string {
	if lc := c.w.server.candidates[c.name]; lc != nil {
		return lc.Annotations
	}
	switch {
	case c.kubelet == nil:
		return nil
	case c.kubelet.reported == nil:
		// A process can acquire the lease before its Pod is reported.
		return c.Annotations
	}
	return c.kubelet.reported.Annotations
}

func (c *Candidate) priority() uint64 {
	return protocol.Number(c.annotations()[v1alpha1.PriorityAnnotation])
}

// checkLeader asserts that a leader does not stay for long if it is newer than a live candidate, or drained.
func (l *leadership) checkLeader() {
	w, lease := l.w, l.w.server.leases[l.lease]
	leader := w.candidate(l.leader())
	if len(l.working) != 1 || !l.mayBeReplaced(leader, lease) {
		l.judged = l.began
		return
	}
	if w.calm.inCharge == nil {
		l.checkChoice(leader, lease)
		return
	}
	l.judged = l.began
	drain := l.drainOf(leader, lease)
	if drain != nil && drain.Announced {
		// Rule 27: an announcement ends a term only where that helps, which TestOrdinaryEvents judges.
		drain = l.cordonOf(leader)
	}
	if l.outlastsCordon(leader) && lease.Annotations[protocol.DrainAnnotation(leader.host())] == "" {
		// Rule 27: on a node that is only cordoned, it leads until it is evicted.
		drain = nil
	}
	for _, c := range w.candidates {
		why, bound := l.yieldsTo(leader, c, drain, lease)
		if why == "" {
			continue
		}
		if c.overdue.why != why || c.overdue.checked < w.now-checkPeriod {
			c.overdue = overdue{why: why, since: w.now}
		}
		c.overdue.checked = w.now
		if lasted := w.now - max(c.overdue.since, l.began, l.pingedGoneAt, w.calm.since+checkPeriod); lasted > bound+roundTrips {
			w.violated("%s has led for %s, more than %s, though it is %s and %s is alive", leader.name, lasted, bound, why, c.name)
		}
	}
}

// mayBeReplaced reports whether the leader is a healthy candidate that no operator keeps in office.
func (l *leadership) mayBeReplaced(leader *Candidate, lease *coordinationv1.Lease) bool {
	if lease == nil || !leader.healthy || leader.Disobedient || !l.adopted() && l.w.server.candidates[leader.name] == nil {
		return false
	}
	if holder := protocol.HolderOf(lease); holder != leader.name && holder != v1alpha1.RevokedHolder {
		// Only the holder of the Lease can be told to yield.
		return false
	}
	if l.adopted() && (!leader.mayBeChosen() || l.history.ObserveOnly != "") {
		// Rule 28: it is given time to exit, or the lease is only observed.
		return false
	}
	if l.w.now < leader.untoldAt+ignoredHoldOff && leader.untoldAt > 0 {
		// Rule 7: it seems to have ignored the end of its term.
		return false
	}
	r := protocol.RequestOf(lease.Annotations)
	return r.To == "" && r.HoldUntil.IsZero()
}

// yieldsTo returns why the leader, which has that drain or none, must yield to c, and how soon; "" if it need not.
func (l *leadership) yieldsTo(leader, c *Candidate, drain *protocol.Drain, lease *coordinationv1.Lease) (why string, bound time.Duration) {
	if c == leader || drain == nil && c.Emulation >= leader.Emulation || !l.canLead(c) || l.drainOf(c, lease) != nil {
		return "", 0
	}
	absent := l.history.absent(c.Name) && c.couldNotCompete
	if absent && c.mayBeChosen() && c.Emulation < leader.Emulation && c.priority() >= leader.priority() {
		l.checkSkewIsReported(leader, c)
	}
	justReleased := c.releasedAt > c.startedAt && l.w.now < c.releasedAt+releaseHoldOff
	if l.adopted() && (absent || justReleased || !c.mayBeChosen()) {
		// Rule 28: revocation is the last resort.
		return "", 0
	}
	if mustExit := leader.exitsToYield() || !leader.Library; mustExit && c.failsReadiness && !isReady(l.w.calm.inCharge.shownPods[c.Name]) {
		// The leader would take its servers along, which that Pod cannot replace yet.
		return "", 0
	}
	if c.pingFailedAt > 0 && l.w.now < c.pingFailedAt+pingRetry {
		// Rule 19: it is a suspect until the ping is retried.
		return "", 0
	}
	bound = electionDuration + leader.stopsWithin()
	f, onProbation := l.history.failureOf(c)
	// Rule 27: a cordon counts after the binary version, too.
	onlyCordoned := drain != nil && (lease.Annotations[protocol.DrainAnnotation(leader.host())] == "" || l.drainOf(leader, lease).Announced)
	keptByBinary := onlyCordoned && c.Emulation == leader.Emulation && c.Binary > leader.Binary
	holdOff, keepsVersionRule := versionRuleWait(lease)
	switch {
	case drain != nil && (drain.AllowSkew || c.Emulation <= leader.Emulation) && !keptByBinary:
		// Rule 27: a drain overrides the probation for failures before it.
		comparesClocks := !l.w.SteadyClocks && l.w.calm.inCharge.troubledAt >= leader.drainedAt
		why, onProbation = "drained", onProbation && (l.history.failedAt+time.Second >= leader.drainedAt || comparesClocks)
		if l.adopted() {
			bound += evictionGrace
		} else if onlyCordoned {
			// More nodes may be cordoned with it.
			bound += 2 * time.Second
		}
	case keepsVersionRule && c.Emulation < leader.Emulation && c.priority() >= leader.priority() && lease.Annotations[v1alpha1.PreemptionAnnotation] == "":
		why, bound = "too new", bound+max(l.w.Settings.MinTerm, holdOff)
		if l.adopted() && slices.ContainsFunc(l.w.candidates, func(other *Candidate) bool { return other.priority() > c.priority() }) {
			// The hand-off is to that one, and not for the version rule.
			bound += evictionGrace
		}
	default:
		return "", 0
	}
	switch {
	case !onProbation, l.w.calm.blameless && f.Cause == "":
		return why, bound
	case f.Cause != "" && f.Streak > 1:
		// Rule 23: for up to two hours.
		return "", 0
	}
	return why + ", after a probation,", bound + longestProbation
}

// stopsWithin is how long the candidate works once it should be told to yield.
func (c *Candidate) stopsWithin() time.Duration {
	t := c.timing()
	if c.Library {
		return t.lease - t.renewDeadline
	}
	// Rule 7: first its renewals have to show its retry period. One that a fault has delayed does not.
	bound := 3*t.retry + t.worksOn()
	if c.w.now < c.troubledAt+bound+2*t.retry+electionDuration {
		bound += t.retry
	}
	return bound
}

// drainOf returns the drain or the cordon of the candidate's node; nil if there is none.
func (l *leadership) drainOf(c *Candidate, lease *coordinationv1.Lease) *protocol.Drain {
	if text := lease.Annotations[v1alpha1.DrainAnnotationPrefix+c.host()]; text != "" {
		var d protocol.Drain
		if json.Unmarshal([]byte(text), &d) == nil {
			return &d
		}
	}
	return l.cordonOf(c)
}

func (l *leadership) cordonOf(c *Candidate) *protocol.Drain {
	if slices.Contains(l.w.cordoned, c.host()) {
		return &protocol.Drain{Node: c.host()}
	}
	return nil
}

// checkChoice asserts that candidates without a coordinator keep the version rule. Nobody corrects their choice later.
func (l *leadership) checkChoice(leader *Candidate, lease *coordinationv1.Lease) {
	w, fresh := l.w, l.judged < l.began
	l.judged = l.began
	if !fresh || !leader.Library || !w.TakeTurns || !protocol.Read(lease).SelfClaimed {
		return
	}
	if !w.SteadyClocks && !w.NoCoordinator {
		// How long each leaves the lease to a coordinator that has just pinged depends on its time of day.
		return
	}
	if l.rankChangedAt > max(0, l.began-longestTurn) {
		// The candidates may have worked out their ranks before that.
		return
	}
	// Each candidate waits out a claim by its own clock, lease duration and knowledge. So the ranking only holds among those that
	// have long had the same view, or have lost it in the same outage.
	t := leader.timing()
	settled := l.began - 2*max(defaultWait, t.lease) - 3*t.retry - longestTurn
	// A candidate that arrived during a long claim counts that claim from its arrival.
	claimBegan := l.began - cmp.Or(l.longestClaim, l.claimWaitedOut) - 3*t.retry - longestTurn
	if max(settled, 0) < l.deletedAt && l.deletedAt < leader.well {
		// It has not seen the deletion, after which the others wait for at least 15 s.
		return
	}
	// It has not seen an earlier holder's longer lease duration, which those that have seen it still wait out.
	missedLongerClaim := l.shortenedAt < leader.firstReadAt && l.began < l.shortenedAt+l.formerDuration+longestTurn
	for _, c := range w.candidates {
		if missedLongerClaim && c.firstReadAt <= l.shortenedAt {
			continue
		}
		hasLongWatched := c.firstReadAt > c.startedAt && max(c.well, c.firstReadAt) < settled && c.firstReadAt < claimBegan
		onEqualTerms := c.Library && c.timing() == t && hasLongWatched && (w.calm.blameless || c.troubledAt < settled && l.tamperedAt < settled)
		better := c.Emulation < leader.Emulation && c.priority() >= leader.priority() && l.drainOf(c, lease) == nil
		if onEqualTerms && better && l.canLead(c) && !l.delayedByNewcomer(c) {
			w.violated("%s has taken the lease, though it is too new and %s is alive", leader.name, c.name)
		}
	}
}

// delayedByNewcomer reports whether c, or a better candidate for which c waits, has only registered during the last election. Those that
// listed their peers earlier wait for neither.
func (l *leadership) delayedByNewcomer(c *Candidate) bool {
	electionBegan := l.began - 6*c.timing().retry - longestTurn
	return slices.ContainsFunc(l.w.candidates, func(other *Candidate) bool {
		lc := l.w.server.candidates[other.name]
		goesFirst := other == c || other.leads == l && other.Emulation < c.Emulation
		return goesFirst && lc != nil && lc.CreationTimestamp.Sub(epoch) > electionBegan
	})
}

// interrupted asserts how often a healthy leader is stopped in favour of a process that then does not lead.
func (l *leadership) interrupted(holder *Candidate, d election.Decision) {
	w := l.w
	if !slices.Contains(l.working, &holder.process) || !holder.isWell() || holder.Disobedient {
		return
	}
	w.Interruptions++
	c := w.candidate(d.Candidate)
	if l.adopted() {
		c = w.named(d.Candidate)
	}
	if c == nil || d.Request != "" || !w.Bounded {
		return
	}
	switch {
	case l.adopted() && c.interruptions > 0 && !l.drainSeemsNew(holder):
		w.violated("rule 28: a healthy leader is stopped for %s, which has let a reservation lapse: %s", d.Candidate, d.Sentence())
	case l.adopted() && containerOf(w.writer.shownPods[c.Name]) != containerOf(c.kubelet.pod.Known()):
		// The revocation is for an earlier container, and the report of the present one allows another.
	case l.adopted():
		l.revokedFor, l.revokedForLife = c, c.life
	case c.interruptions == 3:
		// Twice, and then once after ten minutes.
		w.violated("rule 23: a fourth healthy leader is stopped for %s, which does not lead: %s", d.Candidate, d.Sentence())
	default:
		c.interruptions++
	}
}

// drainSeemsNew reports whether the writer has found the holder drained, and cannot know since when: a cordon does not say so, and a drain
// says so by another clock.
func (l *leadership) drainSeemsNew(holder *Candidate) bool {
	w := l.w
	sawItLate := max(w.writer.troubledAt, w.writer.missedNodesAt) >= holder.drainedAt
	return holder.isDrained() && sawItLate && (!w.SteadyClocks || slices.Contains(w.cordoned, holder.host()))
}

// isAsGoodAs reports whether a revocation for the other has served its purpose if this one acquires the lease.
func (c *Candidate) isAsGoodAs(other *Candidate) bool {
	fit := (!c.isDrained() || other.isDrained()) && c.annotations()[v1alpha1.IneligibleAnnotation] == ""
	return fit && (c.priority() > other.priority() || c.priority() == other.priority() && c.Emulation <= other.Emulation)
}

// acquired records who has missed its turn when by acquires an adopted lease.
func (l *leadership) acquired(by *Candidate, old *coordinationv1.Lease) {
	if slices.Contains(l.working, &by.process) {
		// It has won back a lease that it had lost without noticing. Unlike a new leader, it does not renew again at once.
		l.began = l.w.now + by.timing().retry
		l.judged = l.began
	}
	// It may let its own claim expire.
	by.hadTurn = true
	if old == nil || !l.adopted() {
		return
	}
	reserved := strings.Split(old.Annotations[v1alpha1.SuccessorsAnnotation], ",")
	second := strings.Split(old.Annotations[v1alpha1.SecondTurnAnnotation], ",")
	if c := l.lapsedUnseen; c != nil && !l.history.absent(c.Name) && slices.Contains(reserved, by.Name) {
		// The Lease now looks as if that reservation had been used.
		c.interruptions = 0
	}
	l.lapsedUnseen = nil
	for _, c := range l.w.candidates {
		lapsed := slices.Contains(reserved, c.Name) && !slices.Contains(reserved, by.Name)
		missedSecond := slices.Contains(second, c.Name) && !slices.Contains(second, by.Name)
		if c.hadTurn = c.hadTurn || lapsed || missedSecond; lapsed && c == l.revokedFor && c.life == l.revokedForLife && !by.isAsGoodAs(c) {
			c.interruptions++
			if watching := l.w.calm.inCharge; watching == nil || !watching.sees() {
				l.lapsedUnseen = c
			}
		}
		if lapsed {
			l.w.lapsedAt = l.w.now
		}
	}
	l.noteWhoCouldNotCompete(by, old)
	l.revokedFor = nil
}
