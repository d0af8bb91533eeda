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

package term

import (
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Term is one holder's leadership of a lease. It extends protocol.Term with how the term began, and with the evidence of why the holder
// stopped renewing. Renewed is zero if the last renewal happened before the coordinator started watching. Cause is protocol.NoCause while
// the term lasts, and in the copy that records a gap which the term survived.
type Term struct {
	protocol.Term
	Beginning
	// Outlook says which container exits would prove the holder dead, or why no such proof is possible.
	Outlook podinfo.Outlook

	// lease is the last state of the Lease in this term. Read-only.
	lease *coordinationv1.Lease
	// renewalInterval is the usual time between two renewals; 0 if unknown.
	renewalInterval time.Duration
	// gap is the time from the last renewal to the holder's next write; 0 if the holder has not written again, or wrote in time.
	gap time.Duration
	// candidate is the holder's LeaseCandidate as it was last seen; nil if it has none.
	candidate *strategy.Candidate
	pod       holderPod
	// endedByCoordinator is set if the coordinator asked the holder to yield or revoked its lease, before the holder began to shut down.
	endedByCoordinator bool
	// announcedStop is that of the holder's node, if the coordinator ended the term ahead of it.
	announcedStop announcedStop
	evidenceSinceRenewal
}

// announcedStop is the stop of the kube-apiserver on a node. The zero value means that none was announced.
type announcedStop struct {
	node        string
	hasHappened bool
}

// evidenceSinceRenewal is what the coordinator has observed since the holder's last renewal. Each renewal resets it.
type evidenceSinceRenewal struct {
	surroundings
	podEvidence
	// countedStoppedAt is the second in which Server counts this Lease as having stopped renewing; zero if it is not counted.
	countedStoppedAt time.Time
	// watchInterrupted is set if a state of the Lease came from a list or a get rather than from the watch, so renewals may have been missed.
	watchInterrupted bool
	// couldNotAct is set if, for some of the time, the coordinator could not have acted on a container exit: it was on standby, or had no
	// current view of the Pods.
	couldNotAct bool
	// writeFailed is set if the API server failed to process the coordinator's own write to the Lease.
	writeFailed bool
	// resignation is why the holder's LeaseCandidate says that its work has ended badly; "" if it does not.
	resignation protocol.Resignation
	// reportedReason is the reason for the loss that was last reported.
	reportedReason string
}

// Beginning is how a term began.
type Beginning struct {
	// Acquired is the Lease's acquireTime. If the Lease has none, as with the in-tree coordinator, Acquired is the renewTime of the
	// appointment, or else of the holder's first renewal; 0 if neither was observed.
	Acquired protocol.Stamp
	// From is the previous holder. Vacancy is the time from when that holder probably stopped until the Lease named the new holder. Both are
	// zero if the change was not observed.
	From    string
	Vacancy time.Duration
	// LeaderlessAtMost is the time from the previous holder's last renewal until this holder led. It is 0 unless nothing shows when in that
	// time the previous holder stopped, so that Vacancy is a guess.
	LeaderlessAtMost time.Duration
	// Idle is for how long no replica wanted the lease before the term, and WantedFor the time from then until the Lease named the holder.
	Idle, WantedFor time.Duration
	// TakeUp is the time from when the Lease named the holder until the holder started to lead; nil if that was not observed.
	TakeUp *time.Duration
	// Choice is the coordinator's last choice of a leader before the term began. It may name a candidate other than the holder.
	Choice Choice
}

// Choice names the candidate that the coordinator wants to lead, with a sentence that explains why. The zero value means no choice.
type Choice struct {
	Candidate, Sentence string
	// ByReason is the reason that an operator gave when requesting the change of leader.
	ByReason string
	// AboutFormer is set if Sentence says only why the former holder had to go. It then holds whichever candidate leads next.
	AboutFormer bool
}

// choiceShownBy returns what a Lease that ends the term says about the reason: a drain of the holder. That is all that a coordinator knows
// if another one has ended the term.
func (t *Term) choiceShownBy(lease *coordinationv1.Lease, now time.Time) Choice {
	if d, isDrained := t.drainIn(lease, now); isDrained {
		return Choice{Sentence: t.Holder + " is replaced because it " + protocol.IsDrained(d.Reason), AboutFormer: true}
	}
	return Choice{}
}

// drainIn returns the drain on the Lease that covers the holder.
func (t *Term) drainIn(lease *coordinationv1.Lease, now time.Time) (_ protocol.Drain, isDrained bool) {
	names := []string{t.Holder, strategy.HostOf(t.Holder)}
	if t.candidate != nil {
		names = append(names, t.candidate.Node)
	}
	if pod := t.Pod(); pod != nil {
		names = append(names, pod.Name, pod.Spec.NodeName)
	}
	drains, _ := protocol.Drains(lease)
	for _, d := range drains {
		if !d.Expired(now) && d.Covers(names...) {
			return d, true
		}
	}
	return protocol.Drain{}, false
}

// fullyWatched reports whether the coordinator's watch delivered the last renewal and every change of the Lease since.
func (t *Term) fullyWatched() bool { return !t.Renewed.IsZero() && !t.watchInterrupted }

// stoppedAtUnknownTime reports whether the coordinator ended the term, and neither a release, an exit nor the timings show when the holder
// stopped working.
func (t *Term) stoppedAtUnknownTime() bool {
	stopWasSeen := t.Cause == protocol.CauseReleased || t.Cause == protocol.CauseExited || !t.ExitSeen.IsZero()
	return t.endedByCoordinator && !stopWasSeen && !protocol.ImpliesRenewDeadline(t.Duration)
}

// resumedBefore reports whether t records a gap after which the holder renewed before the given time, by the clock of the holder's node.
func (t *Term) resumedBefore(at time.Time) bool {
	return t.Cause == protocol.NoCause && t.gap > 0 && at.After(t.Stamp.Time().Add(t.gap))
}

// maxRenewalInterval returns the longest time that a healthy holder takes between two renewals.
func (t *Term) maxRenewalInterval() time.Duration {
	if t.renewalInterval == 0 {
		return t.Duration/3 + latencyMargin
	}
	return t.renewalInterval + latencyMargin
}

// isMissedRenewal reports whether a gap of this length between two renewals means that the holder missed a renewal.
func (t *Term) isMissedRenewal(gap time.Duration) bool {
	expiredUnusually := gap > t.Duration && t.renewalInterval <= t.Duration
	return expiredUnusually || t.renewalInterval > 0 && gap > t.renewalInterval+t.maxRenewalInterval()
}

// isResigning reports whether the holder's LeaseCandidate says that it is stepping down, as pkg/candidate does on shutdown.
func (t *Term) isResigning() bool {
	return t.candidate != nil && t.candidate.Ineligible == protocol.Resigning
}

// ObserveCandidates records evidence from the LeaseCandidates: that the holder is stepping down, or that another version has replaced the
// holder on its node.
func (t *Term) ObserveCandidates(candidates []*strategy.Candidate, now time.Time) {
	i := slices.IndexFunc(candidates, func(c *strategy.Candidate) bool { return c.Name == t.Holder })
	if i >= 0 && t.Ended.IsZero() {
		t.candidate = candidates[i]
	}
	// The LeaseCandidate has a watch of its own, which may be later than the Lease's.
	if i >= 0 && t.resignation == "" && (t.Ended.IsZero() || t.Cause != protocol.NoCause && now.Sub(t.Ended) < latencyMargin) {
		if r := candidates[i].Resignation(); r == protocol.Failed || r == protocol.Unhealthy || r == protocol.RenewalFailed {
			t.resignation = r
		}
	}
	if holder := t.candidate; holder != nil && holder.Node != "" {
		t.replacedByOtherVersion = t.replacedByOtherVersion || slices.ContainsFunc(candidates, func(c *strategy.Candidate) bool {
			versionDiffers := c.Binary.Text != holder.Binary.Text || c.Emulation.Text != holder.Emulation.Text
			return c.Node == holder.Node && versionDiffers && t.isImmediateSuccessor(c.Created)
		})
	}
}

// isImmediateSuccessor reports whether a process started within one lease duration of the holder's last renewal, and so counts as the
// holder's replacement.
func (t *Term) isImmediateSuccessor(startedAt time.Time) bool {
	delay := startedAt.Sub(t.Stamp.Time())
	return -time.Second < delay && delay < t.Duration
}
