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
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Describer returns a history entry with the details added that a Record lacks, such as the holder's node. The Choice is the coordinator's
// last choice of a leader before the term began.
type Describer func(v1alpha1.LeaseTerm, Choice) v1alpha1.LeaseTerm

// Merge returns the stored history, newest term first, updated with the terms and losses of the summary. It is idempotent. vacantSince is
// zero while the lease has a leader.
func (s Summary) Merge(history []v1alpha1.LeaseTerm, vacantSince time.Time, describe Describer) []v1alpha1.LeaseTerm {
	history = slices.Clone(history)
	// Add only the terms after the last term that is already stored. Another coordinator may have stored later terms, and missed earlier ones.
	newTerms := s.Terms
	for i, observed := range s.Terms {
		t := observed.historyEntry(describe)
		k := slices.IndexFunc(history, func(stored v1alpha1.LeaseTerm) bool { return same(stored, t) })
		if k >= 0 && t.Acquired != nil {
			history[k] = withBeginning(history[k], t)
			newTerms = s.Terms[i+1:]
		}
	}
	for _, observed := range newTerms {
		// A term without an acquire time cannot be distinguished from other terms of the same holder, unless it is the current term.
		if observed.Acquired != 0 || !observed.Over || len(history) == 0 {
			history = Add(history, observed.historyEntry(describe), observed.TakeUp)
		}
	}
	if last := len(s.Terms) - 1; last >= 0 && !s.Terms[last].Over {
		history = Settle(history, s.Terms[last].Lease, vacantSince)
	} else {
		history = Settle(history, nil, vacantSince)
	}
	for _, loss := range s.Losses {
		history = withLoss(history, loss)
	}
	return history
}

// historyEntry returns the term as a LeaseHistory stores it: the data on the Lease, plus what only the coordinator observed.
func (s SummaryTerm) historyEntry(describe Describer) v1alpha1.LeaseTerm {
	t, _ := Shown(s.Lease)
	t.Acquired = s.Acquired.MicroTime()
	t.Pod = cmp.Or(t.Pod, s.Pod)
	noted, isNoted := protocol.LastChange(s.Lease)
	if s.From != "" && (t.From == "" && t.Leaderless == nil || isNoted && noted.IsSelfClaim()) {
		t.From = s.From
		t.Leaderless = &metav1.Duration{Duration: s.Vacancy.Round(time.Millisecond)}
		t.LeaderlessEstimated = true
	}
	if s.Idle > 0 && t.Leaderless != nil {
		t.Idle = &metav1.Duration{Duration: max(0, min(s.Idle, t.Leaderless.Duration-s.WantedFor)).Round(time.Millisecond)}
	}
	if s.LeaderlessAtMost > 0 {
		t.LeaderlessAtMost = &metav1.Duration{Duration: s.LeaderlessAtMost.Round(time.Millisecond)}
	}
	return describe(t, s.Choice)
}

// withBeginning returns the stored term with the details of how it began, if those became known after the term was stored.
func withBeginning(stored, observed v1alpha1.LeaseTerm) v1alpha1.LeaseTerm {
	stored.Pod = cmp.Or(stored.Pod, observed.Pod)
	if stored.Reason == "" && observed.Reason != "" {
		stored.Token = observed.Token
		stored.Reason = observed.Reason
		stored.Sentence = protocol.Shorten(observed.Sentence, maxText)
		stored.By = observed.By
		stored.ByReason = protocol.Shorten(observed.ByReason, maxText)
	}
	return stored
}

// withLoss returns the terms with the loss recorded in the term to which it belongs.
func withLoss(terms []v1alpha1.LeaseTerm, loss Loss) []v1alpha1.LeaseTerm {
	lostTerm := v1alpha1.LeaseTerm{Holder: loss.Holder, Acquired: loss.Acquired.MicroTime()}
	i := slices.IndexFunc(terms, func(t v1alpha1.LeaseTerm) bool {
		return same(t, lostTerm) && protocol.StampOf(t.Acquired) <= cmp.Or(loss.Acquired, loss.Since)
	})
	if i < 0 || loss.Reason == "" {
		return terms
	}
	terms = slices.Clone(terms)
	t := &terms[i]
	storedHasEvidence := loss.Inferred && t.EndReason != "" && !EndedUnseen(*t)
	// Only the active coordinator asks whether a kube-apiserver has stopped.
	storedHasStop := t.EndReason == v1alpha1.EndAheadOfServerStop && loss.Reason == v1alpha1.EndByCoordinator && !loss.Resumed
	if storedHasEvidence || storedHasStop {
		return terms
	}
	// The coordinator that was active may have stored why the failover waited.
	storedHasMoreDetail := t.EndReason == loss.Reason && loss.Unattended && (loss.Inferred || !EndedUnseen(*t))
	if hasEnded := i > 0 || !t.Ended.IsZero(); hasEnded && !loss.Resumed && !storedHasMoreDetail {
		t.EndReason = loss.Reason
		t.EndMessage = protocol.Shorten(loss.Message, maxMessage)
		t.EndUnseen = loss.Inferred && loss.Reason == v1alpha1.EndUnknown
		if loss.Exit != (v1alpha1.TermExit{}) {
			t.Exit = &loss.Exit
		}
	}
	// Replace any gap that was stored for an earlier explanation of the same loss.
	gaps := gapsBut(*t, loss.Since.MicroTime())
	if loss.Gap > 0 {
		gaps = withGap(gaps, v1alpha1.RenewalGap{
			Since: *loss.Since.MicroTime(), Duration: metav1.Duration{Duration: loss.Gap.Round(100 * time.Millisecond)}, Reason: loss.Reason,
		})
	}
	setGaps(t, gaps)
	return terms
}

// gapsBut returns a copy of the term's gaps, without the gap that began at since.
func gapsBut(t v1alpha1.LeaseTerm, since *metav1.MicroTime) []v1alpha1.RenewalGap {
	return slices.DeleteFunc(slices.Clone(t.RenewalGaps()), func(g v1alpha1.RenewalGap) bool { return g.Since.Equal(since) })
}

func setGaps(t *v1alpha1.LeaseTerm, gaps []v1alpha1.RenewalGap) {
	t.Gaps = nil
	if len(gaps) > 0 {
		t.Gaps = &gaps
	}
}

// withGap returns the gaps with newest added, oldest first. If the list is full, it drops the shortest of the earlier gaps.
func withGap(gaps []v1alpha1.RenewalGap, newest v1alpha1.RenewalGap) []v1alpha1.RenewalGap {
	if len(gaps) >= v1alpha1.MaxRenewalGaps {
		shortest := slices.MinFunc(gaps, func(a, b v1alpha1.RenewalGap) int { return cmp.Compare(a.Duration.Duration, b.Duration.Duration) })
		gaps = slices.DeleteFunc(gaps, func(g v1alpha1.RenewalGap) bool { return g == shortest })
	}
	gaps = append(gaps, newest)
	slices.SortFunc(gaps, func(a, b v1alpha1.RenewalGap) int { return a.Since.Compare(b.Since.Time) })
	return gaps
}
