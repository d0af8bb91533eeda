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

package ledger

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// rest is the last decision on a lease, if only a change of its circumstances or a missed renewal calls for another.
type rest struct {
	election.Rest
	circumstances circumstances
}

// circumstances are what a decision or its reports depend on, and what can change without a request for a decision.
type circumstances struct {
	mode         Mode
	admissionUID types.UID
	// holderPod, noProof and proof are those of the holder's podinfo.Outlook.
	holderPod string
	noProof   protocol.NoProof
	proof     protocol.Proof
	// labelledPods counts the LeaseCandidates whose Pods are known, and so can show their nodes.
	labelledPods               int32
	inTreeActive, podsOutdated bool
}

func (l *Ledger) circumstancesOf(key types.NamespacedName, state *lease, mode Mode, now time.Time) circumstances {
	outlook := l.outlook(key, state, now)
	c := circumstances{
		mode: mode, admissionUID: l.admissionUID, holderPod: outlook.Pod, noProof: outlook.NoProof, proof: outlook.Proof,
		inTreeActive: now.Before(l.inTreeActiveUntil()), podsOutdated: l.PodsOutdated(key),
	}
	for _, candidate := range state.candidates {
		if l.labelledPodOf(candidate.candidate) != nil {
			c.labelledPods++
		}
	}
	return c
}

// restAfter returns the rest that begins with a decision; nil if none does. A lease gets none while it depends on the load, on announced
// stops or on evidence about a past term, since only a decision reads those.
func (l *Ledger) restAfter(attempt *Attempt, state *lease, mode Mode) *rest {
	if !attempt.Rests() || attempt.Undecided || attempt.RevisitAt.IsZero() {
		return nil
	}
	key, now := attempt.Key(), attempt.Snapshot.Now
	stops := mode.Settings.StopsFor(key, attempt.Snapshot.Declared.Policy)
	if l.spread[key] || stops.OnShutdown || stops.OnEviction || state.terms.HasOpenPastTerm(now) {
		return nil
	}
	// The decision itself may have changed what the next one depends on.
	begun, begins := election.RestAfter(l.Snapshot(key, mode.Settings, now), attempt.Decision)
	if !begins {
		return nil
	}
	return &rest{begun, l.circumstancesOf(key, state, mode, now)}
}

// MayPostpone reports whether the time that Reconcile has just returned for a lease may be passed to Postponed first.
func (l *Ledger) MayPostpone(key types.NamespacedName) bool { return l.of(key).rest != nil }

// Postponed takes the place of a call of Reconcile that is due only because its time has come. If Reconcile would change nothing,
// Postponed returns the same time as Reconcile, at a fraction of the cost. Otherwise it returns zero, and Reconcile must be called.
func (l *Ledger) Postponed(key types.NamespacedName, mode Mode, now time.Time) time.Time {
	state := l.leases[key]
	if state == nil || state.rest == nil || state.awaitsConfirmation(now) || l.circumstancesOf(key, state, mode, now) != state.rest.circumstances {
		return time.Time{}
	}
	return state.rest.RevisitAt(&state.observed, mode.Settings, now)
}
