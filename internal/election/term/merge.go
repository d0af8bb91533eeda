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
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Describer adds to a term what a Record does not know. The choice is the coordinator's last one before that term.
type Describer func(v1alpha1.LeaseTerm, Choice) v1alpha1.LeaseTerm

// Merge returns a stored history, newest term first, with what this coordinator has seen lately. Merging the same again changes nothing.
// vacantSince is zero while the lease has a leader.
func (s Summary) Merge(known []v1alpha1.LeaseTerm, vacantSince time.Time, describe Describer) []v1alpha1.LeaseTerm {
	known = slices.Clone(known)
	// Another coordinator may have written later terms, and have missed some before them.
	unknown := s.Terms
	for i, seen := range s.Terms {
		t := seen.entry(describe)
		if k := slices.IndexFunc(known, func(k v1alpha1.LeaseTerm) bool { return same(k, t) }); k >= 0 && t.Acquired != nil {
			known[k] = completed(known[k], t)
			unknown = s.Terms[i+1:]
		}
	}
	for _, seen := range unknown {
		// Only the present term can be told from others of its holder without a date.
		if seen.Acquired != 0 || !seen.Over || len(known) == 0 {
			known = Add(known, seen.entry(describe), seen.TakeUp)
		}
	}
	if last := len(s.Terms) - 1; last >= 0 && !s.Terms[last].Over {
		known = Settle(known, s.Terms[last].Lease, vacantSince)
	} else {
		known = Settle(known, nil, vacantSince)
	}
	for _, l := range s.Losses {
		known = attribute(known, l)
	}
	return known
}

// entry returns what the Lease says about the term, with what only the coordinator has seen.
func (s Seen) entry(describe Describer) v1alpha1.LeaseTerm {
	t, _ := Shown(s.Lease)
	t.Acquired = s.Acquired.MicroTime()
	if t.Leaderless == nil && s.From != "" {
		t.From = s.From
		t.Leaderless = &metav1.Duration{Duration: s.Vacancy.Round(time.Millisecond)}
		t.LeaderlessEstimated = true
	}
	return describe(t, s.Choice)
}

// completed returns a stored term with how it began, if the Lease has said that only since.
func completed(stored, seen v1alpha1.LeaseTerm) v1alpha1.LeaseTerm {
	if stored.Reason == "" && seen.Reason != "" {
		stored.Token = seen.Token
		stored.Reason = seen.Reason
		stored.Sentence = protocol.Shorten(seen.Sentence, maxText)
		stored.By = seen.By
		stored.ByReason = protocol.Shorten(seen.ByReason, maxText)
	}
	return stored
}

// attribute returns the terms with the loss entered in the one that it is about.
func attribute(terms []v1alpha1.LeaseTerm, l Loss) []v1alpha1.LeaseTerm {
	lost := v1alpha1.LeaseTerm{Holder: l.Holder, Acquired: l.Acquired.MicroTime()}
	i := slices.IndexFunc(terms, func(t v1alpha1.LeaseTerm) bool {
		return same(t, lost) && protocol.StampOf(t.Acquired) <= cmp.Or(l.Acquired, l.Since)
	})
	if i < 0 || l.Reason == "" {
		return terms
	}
	terms = slices.Clone(terms)
	t := &terms[i]
	if anotherSawMore := l.Surmised && t.EndReason != "" && !IsUnseen(t.EndMessage); anotherSawMore {
		return terms
	}
	// The coordinator that was active may have added why the failover waited.
	saysMore := t.EndReason == l.Reason && strings.HasPrefix(t.EndMessage, l.Message)
	if over := i > 0 || !t.Ended.IsZero(); over && !l.Resumed && !saysMore {
		t.EndReason = l.Reason
		t.EndMessage = protocol.Shorten(l.Message, maxMessage)
	}
	// An earlier cause may have come with a gap.
	gaps := gapsBut(*t, l.Since.MicroTime())
	if l.Gap > 0 {
		gaps = withGap(gaps, v1alpha1.RenewalGap{
			Since: *l.Since.MicroTime(), Duration: metav1.Duration{Duration: l.Gap.Round(100 * time.Millisecond)}, Reason: l.Reason,
		})
	}
	setGaps(t, gaps)
	return terms
}

// gapsBut returns a copy of the gaps of a term, without the one that follows that renewal.
func gapsBut(t v1alpha1.LeaseTerm, since *metav1.MicroTime) []v1alpha1.RenewalGap {
	return slices.DeleteFunc(slices.Clone(t.RenewalGaps()), func(g v1alpha1.RenewalGap) bool { return g.Since.Equal(since) })
}

func setGaps(t *v1alpha1.LeaseTerm, gaps []v1alpha1.RenewalGap) {
	if t.Gaps = nil; len(gaps) > 0 {
		t.Gaps = &gaps
	}
}

// withGap returns the longest gaps, and the newest one in any case.
func withGap(gaps []v1alpha1.RenewalGap, newest v1alpha1.RenewalGap) []v1alpha1.RenewalGap {
	if len(gaps) >= v1alpha1.MaxRenewalGaps {
		shortest := slices.MinFunc(gaps, func(a, b v1alpha1.RenewalGap) int { return cmp.Compare(a.Duration.Duration, b.Duration.Duration) })
		gaps = slices.DeleteFunc(gaps, func(g v1alpha1.RenewalGap) bool { return g == shortest })
	}
	gaps = append(gaps, newest)
	slices.SortFunc(gaps, func(a, b v1alpha1.RenewalGap) int { return a.Since.Compare(b.Since.Time) })
	return gaps
}
