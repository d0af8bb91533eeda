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

// Term is a term as the protocol knows it, with how it began and the evidence of why its holder stopped renewing. Renewed is zero if the
// last renewal was there before the coordinator. Cause is protocol.NoCause while the term lasts, and for a gap that it has survived.
type Term struct {
	protocol.Term
	Beginning
	// Outlook is what would have proven the holder dead.
	Outlook podinfo.Outlook

	// lease is the last state of the Lease in this term. Read-only.
	lease *coordinationv1.Lease
	// renewalInterval is the usual time between two renewals; 0 if that is not known.
	renewalInterval time.Duration
	// gap is how long it took until the holder wrote again; 0 if it has not, or did so in time.
	gap time.Duration
	// candidate is the holder's LeaseCandidate as it was last seen; nil if it has none.
	candidate *strategy.Candidate
	pod       holderPod
	// endedByCoordinator is set if the coordinator ended the term before anything else did.
	endedByCoordinator bool
	evidenceSinceRenewal
}

// evidenceSinceRenewal is the evidence that a renewal refutes.
type evidenceSinceRenewal struct {
	surroundings
	podEvidence
	// countedStoppedAt is when the Server counts this very Lease as having stopped; zero if it does not.
	countedStoppedAt time.Time
	// watchInterrupted is set if a list or a read has overtaken the watch. Those show only the last of any renewals in between.
	watchInterrupted bool
	// couldNotAct is set if the coordinator could not have acted on an exit throughout: it stood by, or did not see the Pods.
	couldNotAct bool
	// writeFailed is set if the API server has not dealt with the coordinator's own write to the Lease.
	writeFailed bool
	// reportedReason is the reason that was last reported.
	reportedReason string
}

// Beginning is how a term began.
type Beginning struct {
	// Acquired is the Lease's acquireTime. The in-tree coordinator writes none, so it is the renewTime of its appointment, or the
	// first one of an elector that writes none either; 0 if that was not seen.
	Acquired protocol.Stamp
	// From is the holder before, and Vacancy how long after its probable stop this one was named; "" and 0 if that was not seen.
	From    string
	Vacancy time.Duration
	// TakeUp is how long the holder took from then until it led; nil if that was not seen.
	TakeUp *time.Duration
	// Choice is the coordinator's last one before the term. It may have been for another candidate.
	Choice Choice
}

// Choice is why the coordinator wants a candidate to lead. The zero value is none.
type Choice struct {
	Candidate, Sentence string
	// ByReason is what an operator has given as the reason for a request.
	ByReason string
}

// fullyWatched reports whether the coordinator has seen the last renewal happen, and every change of the Lease since.
func (t *Term) fullyWatched() bool { return !t.Renewed.IsZero() && !t.watchInterrupted }

// resumedBefore reports whether this is a gap that had ended by then, by the clock of the holder's node.
func (t *Term) resumedBefore(at time.Time) bool {
	return t.Cause == protocol.NoCause && t.gap > 0 && at.After(t.Stamp.Time().Add(t.gap))
}

// maxRenewalInterval returns how long after a renewal a healthy holder has renewed again at the latest.
func (t *Term) maxRenewalInterval() time.Duration {
	if t.renewalInterval == 0 {
		return t.Duration/3 + latencyMargin
	}
	return t.renewalInterval + latencyMargin
}

// isMissedRenewal reports whether a holder that renews after so long has missed a renewal.
func (t *Term) isMissedRenewal(gap time.Duration) bool {
	return gap > t.Duration || t.renewalInterval > 0 && gap > t.renewalInterval+t.maxRenewalInterval()
}

// isResigning reports whether the holder has said that it is stepping down, as the library does when it stops.
func (t *Term) isResigning() bool {
	return t.candidate != nil && t.candidate.Ineligible == protocol.Resigning
}

// SeeCandidates records what LeaseCandidates show: that the holder is stepping down, or that another version has taken its place.
func (t *Term) SeeCandidates(candidates []*strategy.Candidate) {
	i := slices.IndexFunc(candidates, func(c *strategy.Candidate) bool { return c.Name == t.Holder })
	if i >= 0 && t.Ended.IsZero() {
		t.candidate = candidates[i]
	}
	if holder := t.candidate; holder != nil && holder.Node != "" {
		t.replacedByOtherVersion = t.replacedByOtherVersion || slices.ContainsFunc(candidates, func(c *strategy.Candidate) bool {
			versionDiffers := c.Binary.Text != holder.Binary.Text || c.Emulation.Text != holder.Emulation.Text
			return c.Node == holder.Node && versionDiffers && t.isImmediateSuccessor(c.Created)
		})
	}
}

// isImmediateSuccessor reports whether a process that started at that time has taken over from the holder's, with no time for another cause.
func (t *Term) isImmediateSuccessor(startedAt time.Time) bool {
	delay := startedAt.Sub(t.Stamp.Time())
	return -time.Second < delay && delay < t.Duration
}
