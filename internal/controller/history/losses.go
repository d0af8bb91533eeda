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

package history

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Attribute returns the terms with the loss entered in the one that it is about.
func Attribute(terms []v1alpha1.LeaseTerm, l term.Loss) []v1alpha1.LeaseTerm {
	lost := v1alpha1.LeaseTerm{Holder: l.Holder, Acquired: l.Acquired.MicroTime()}
	i := slices.IndexFunc(terms, func(t v1alpha1.LeaseTerm) bool {
		return same(t, lost) && protocol.StampOf(t.Acquired) <= cmp.Or(l.Acquired, l.Since)
	})
	if i < 0 || l.Reason == "" {
		return terms
	}
	terms = slices.Clone(terms)
	t := &terms[i]
	if anotherSawMore := term.IsUnseen(l.Message) && t.EndReason != ""; anotherSawMore {
		return terms
	}
	if over := i > 0 || !t.Ended.IsZero(); over && !l.Resumed {
		t.EndReason, t.EndMessage = l.Reason, protocol.Shorten(l.Message, maxMessage)
	}
	// An earlier cause may have come with a gap.
	gaps := slices.DeleteFunc(slices.Clone(t.RenewalGaps()), func(g v1alpha1.RenewalGap) bool { return g.Since.Equal(l.Since.MicroTime()) })
	if l.Gap > 0 {
		gaps = withGap(gaps, v1alpha1.RenewalGap{
			Since: *l.Since.MicroTime(), Duration: metav1.Duration{Duration: l.Gap.Round(100 * time.Millisecond)}, Reason: l.Reason,
		})
	}
	if t.Gaps = nil; len(gaps) > 0 {
		t.Gaps = &gaps
	}
	return terms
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

// gapCauses complete a sentence about a leader that did not renew.
var gapCauses = map[string]string{
	v1alpha1.EndAPIServerUnavailable: "the API server was unavailable to all leaders",
	v1alpha1.EndStoppedRenewing:      term.StoppedAlone,
	v1alpha1.EndUnknown:              "the cause is unknown",
	v1alpha1.EndShutDown:             "it shut down",
	v1alpha1.EndOOMKilled:            "its container was killed for running out of memory",
	v1alpha1.EndExited:               "its container exited",
	v1alpha1.EndNodeLost:             "its node stopped reporting, or restarted",
}

// GapSentence says how long a gap was, and why, for people.
func GapSentence(g v1alpha1.RenewalGap) string {
	return "did not renew for " + g.Duration.Round(time.Second).String() + ": " + cmp.Or(gapCauses[g.Reason], g.Reason)
}

// Survived returns the gaps after which the term went on.
func Survived(t v1alpha1.LeaseTerm) []v1alpha1.RenewalGap {
	gaps := t.RenewalGaps()
	if n := len(gaps); n > 0 && gaps[n-1].Reason == t.EndReason {
		return gaps[:n-1]
	}
	return gaps
}
