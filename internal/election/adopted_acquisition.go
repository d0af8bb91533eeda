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
	"time"

	"github.com/lease-coordinator/coordinator/internal/election/turns"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// absence records that a Pod let its own claim expire, or did not acquire a lease that was reserved for it. The absence lasts until the Pod
// acquires the lease or one of its containers restarts: a revocation ends a healthy process, so a hand-off to the Pod is tried only once (rule 28).
type absence struct {
	Pod string `json:"pod"`
	// Started is when the Pod's container started, by the kubelet's clock.
	Started time.Time `json:"started"`
	// LastStart is strategy.Pod.LastStart. A stored absence may lack it.
	LastStart time.Time `json:"lastStart,omitzero"`
	At        time.Time `json:"at"`
	// Outrun is set if the Pod had no whole turn: a leader was stopped for it, and a worse Pod came first.
	Outrun bool `json:"outrun,omitempty"`
	// firstSeen is when this coordinator saw the absence appear on the Lease, or zero if the absence predates the watch. Unlike At, it is
	// always by this coordinator's clock.
	firstSeen time.Time
}

func absenceOf(c *Candidate, now time.Time) absence {
	return absence{Pod: c.Name, Started: c.Pod.Started.UTC(), LastStart: c.Pod.LastStart.UTC(), At: roundUpToSecond(now)}
}

// matches reports whether the absence is about the current containers of the Pod c.
func (a absence) matches(c *Candidate) bool {
	return a.Pod == c.Name && a.Started.Equal(c.Pod.Started) && (a.LastStart.IsZero() || !c.Pod.LastStart.After(a.LastStart))
}

// mayMatch is like matches, but is also true while the Pod has no running container, because the kubelet may retract a reported exit.
func (a absence) mayMatch(c *Candidate) bool {
	return a.matches(c) || a.Pod == c.Name && c.Pod.Started.IsZero()
}

// precedes reports whether the absence began before an operator's drain or request. It returns false for a zero time.
func (a absence) precedes(actionTime time.Time) bool {
	if a.firstSeen.IsZero() {
		return precedes(a.At, actionTime)
	}
	return a.firstSeen.Before(actionTime)
}

func (a absence) why() string {
	what := "did not compete for the lease"
	if a.Outrun {
		what = "did not get the lease when a leader was stopped for it"
	}
	return what + " at " + protocol.Timestamp(a.At) + ", and has not restarted since"
}

// observeAbsences sets when each absence was first seen. Absences that were in the previous record keep their times.
func (r *record) observeAbsences(previous []absence, now time.Time) {
	for i := range r.Absences {
		a := &r.Absences[i]
		a.firstSeen = now
		if j := slices.IndexFunc(previous, func(other absence) bool { return other.Pod == a.Pod && other.At.Equal(a.At) }); j >= 0 {
			a.firstSeen = previous[j].firstSeen
		}
	}
}

// absenceOf returns the absence recorded for the Pod's current container, if any.
func (r *record) absenceOf(c *Candidate) (_ absence, found bool) {
	if i := slices.IndexFunc(r.Absences, func(a absence) bool { return a.matches(c) }); i >= 0 {
		return r.Absences[i], true
	}
	return absence{}, false
}

func (a adopted) updateRecord(d Decision, r *record) {
	r.ObserveOnly = a.Observed.misfit()
	if d.steering == steerNoMore || a.selectionChanged() {
		r.ObserveOnly = ""
	}
	r.MayNotRetry = a.Observed.Client() == protocol.OtherClient && d.steering != steerNoMore
	if d.steering == steerAcquisition {
		// No other write needs the ranking.
		a.rank()
		acq := a.acquisition()
		a.recordAbsences(acq, r)
		a.recordTermOutcome(acq, r)
		return
	}
	a.recordHandOff(d, r)
	if next := a.member(d.Candidate); next != nil && (d.Action == Revoke || d.Action == Vacate) {
		r.RevokedFor = absenceOf(next, a.Now)
	}
}

// heldLastTerm reports whether the Pod's current container held the lease in the last term.
func (a adopted) heldLastTerm(c *Candidate) bool {
	former := a.Observed.electors.former
	// A StatefulSet's replacement Pod has the same name as the Pod that it replaces.
	replacesFormer := former.name == c.Name && former.uid != c.UID
	// Both timestamps come from the clock of the Pod's node.
	startedBeforeRenewal := c.Pod.Started.UnixMicro() < int64(a.Observed.lastSteeredTerm().Stamp)
	return c.Name == a.formerHolder() && !replacesFormer && startedBeforeRenewal
}

// acquisition describes how the holder of an adopted lease became the leader.
type acquisition struct {
	// lastTerm is the previous term. formerPod is the name of the Pod that held that term, or "" if it is unknown.
	lastTerm  protocol.Term
	formerPod string
	// reserved has the hosts of the intended successor's turn, or else of the first. missed has those whose whole turn passed.
	reserved, missed []string
	// fullyObserved is true if the coordinator watched the whole change of leader without interruption. Otherwise no Pod is blamed, because
	// an outage also makes claims expire and reservations lapse.
	fullyObserved bool
}

func (a adopted) acquisition() acquisition {
	acq := acquisition{lastTerm: a.Observed.lastSteeredTerm(), formerPod: a.formerHolder()}
	plan := planOf(protocol.ReservationOf(a.Lease))
	if i := slices.IndexFunc(plan, func(t turns.Turn) bool { return slices.Contains(t.Pods, a.Observed.RevokedFor.Pod) }); len(plan) > 0 {
		acq.reserved = plan[max(i, 0)].Pods
	}
	// Electors wait for the full lease duration. If the claim seems to have expired sooner, the watch delivered the last renewal late.
	renewalSeenLate := acq.lastTerm.Cause == protocol.CauseExpired && acq.lastTerm.Ended.Sub(acq.lastTerm.Renewed) < acq.lastTerm.Duration-time.Second
	acq.fullyObserved = acq.formerPod != "" && !renewalSeenLate && !a.Observed.interruptedSince(acq.lastTerm.Renewed)
	if freeSince := a.Observed.LastRelease.At; acq.fullyObserved && !freeSince.Before(acq.lastTerm.Ended) {
		// Only a Pod that was admitted from the start to the end has had a whole turn.
		free := a.Observed.HolderSince.Sub(freeSince)
		atEnd := plan.Missed(a.named, free)
		acq.missed = slices.DeleteFunc(planOf(a.Observed.electors.planned).Missed(a.named, free), func(host string) bool { return !slices.Contains(atEnd, host) })
	}
	return acq
}

// stayedAway reports whether the Pod ran, and let its whole turn pass.
func (acq acquisition) stayedAway(c *Candidate) bool {
	return c.Name != acq.formerPod && !c.Pod.Started.IsZero() && slices.Contains(acq.missed, c.Name)
}

// handOffFailed reports whether a Pod that had no share in the intended Pod's turn, and is worse, has acquired the lease.
// That counts even where nothing enforces turns, or else one leader after another would be stopped.
func (a adopted) handOffFailed(acq acquisition, intended *Candidate) bool {
	holder := a.candidate(a.named)
	isAsGood := holder != nil && a.podOf(holder).Availability != turns.Barred && merit(a.withRankKeys(holder), a.withRankKeys(a.candidate(intended.Name))) <= 0
	sharedTurn := !intended.Pod.Started.IsZero() && slices.Contains(acq.reserved, a.named)
	return !isAsGood && !sharedTurn
}

// letClaimExpire reports whether the Pod's current container was the last holder and let its claim expire.
func (a adopted) letClaimExpire(c *Candidate) bool {
	last := a.Observed.lastSteeredTerm()
	// A Pod first seen after the last renewal may be a replacement with the same name, on a node with a different clock.
	existedAtRenewal := !c.Observed.Seen.After(last.Ended.Add(-last.Duration))
	if c.Observed.Initial {
		existedAtRenewal = last.Renewed.After(last.Began)
	}
	// The kubelet rounds a container's start down to the second.
	mayHaveStartedLater := c.Pod.Started.Add(time.Second).UnixMicro() > int64(last.Stamp)
	ranAtRenewal := existedAtRenewal && !mayHaveStartedLater
	return last.Cause == protocol.CauseExpired && a.heldLastTerm(c) && ranAtRenewal
}

// recordAbsences records which Pods did not compete for the lease, and drops the absences of Pods that have restarted or are gone.
func (a adopted) recordAbsences(acq acquisition, r *record) {
	var absences []absence
	for i := range a.members {
		c := &a.members[i]
		recordedIndex := slices.IndexFunc(r.Absences, func(previous absence) bool { return previous.mayMatch(c) })
		missedHandOff := r.RevokedFor.mayMatch(c) && a.handOffFailed(acq, c)
		switch running := !c.Pod.Started.IsZero(); {
		case c.Name == a.named:
		case missedHandOff:
			missed := r.RevokedFor
			missed.At, missed.Outrun = roundUpToSecond(a.Now), !slices.Contains(acq.missed, c.Name)
			absences = append(absences, missed)
		case running && a.letClaimExpire(c), acq.stayedAway(c) && !latest(c.Observed.aliveSince, c.Observed.restartSeen).After(acq.lastTerm.Stopped):
			absences = append(absences, absenceOf(c, a.Now))
		case recordedIndex >= 0:
			absences = append(absences, r.Absences[recordedIndex])
		}
	}
	slices.SortFunc(absences, func(a, b absence) int { return cmp.Compare(a.Pod, b.Pod) })
	r.Absences = absences
	r.RevokedFor = absence{}
}

// wasDeleted reports whether the former holder's Pod, given by name, was deleted or replaced. If so, its term ended as planned.
func (a adopted) wasDeleted(name string) bool {
	c := a.member(name)
	return c == nil || c.Pod.State == strategy.PodTerminating || c.UID != a.Observed.electors.former.uid
}

// recordTermOutcome records how the last term ended, and which Pods let their reservation lapse (rule 23).
func (a adopted) recordTermOutcome(acq acquisition, r *record) {
	lastTrial := r.Trial
	last := acq.lastTerm
	r.Trial = trial{}
	if !acq.fullyObserved {
		return
	}
	termLength := last.Stopped.Sub(last.Began)
	failed := (last.Cause == protocol.CauseExpired || last.Cause == protocol.CauseExited) && !a.wasDeleted(acq.formerPod)
	if termLength >= longTerm || termLength >= fullTerm && !failed {
		r.clearFailure(a.originOf(acq.formerPod))
	}
	if failed {
		r.fail(a.originOf(acq.formerPod), expired, a.Now)
	} else if lastTrial.Candidate == acq.formerPod && termLength < fullTerm {
		r.fail(lastTrial.origin, stoppedEarly, a.Now)
	}
	for _, name := range acq.missed {
		if c := a.member(name); c != nil && acq.stayedAway(c) {
			r.fail(a.originOf(name), notTakenUp, a.Now)
		}
	}
	switch {
	case last.Cause != protocol.CauseTermEnded, lastTrial.Candidate == "":
	case slices.Contains(acq.reserved, a.named):
		r.Trial = trial{a.originOf(a.named), lastTrial.At, lastTrial.From}
	case lastTrial.Candidate != a.named && !slices.Contains(acq.reserved, lastTrial.Candidate):
		r.fail(lastTrial.origin, stoppedEarly, a.Now)
	}
}
