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
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// merge returns a history with what a coordinator has seen lately. Merging the same again changes nothing.
func merge(known []v1alpha1.LeaseTerm, seen term.Summary, x *election.Explanation) []v1alpha1.LeaseTerm {
	// Another coordinator may have written later terms, and have missed some before them.
	unknown := seen.Terms
	for i, s := range seen.Terms {
		if t := described(s, x); t.Acquired != nil && slices.ContainsFunc(known, func(k v1alpha1.LeaseTerm) bool { return same(k, t) }) {
			unknown = seen.Terms[i+1:]
		}
	}
	for _, s := range unknown {
		// Only the present term can be told from others of its holder without a date.
		if s.Acquired != 0 || !s.Over || len(known) == 0 {
			known, _ = Add(known, described(s, x), s.TakeUp)
		}
	}
	if last := len(seen.Terms) - 1; last >= 0 && !seen.Terms[last].Over {
		known = Settle(known, seen.Terms[last].Lease, x.VacantSince())
	} else {
		known = Settle(known, nil, x.VacantSince())
	}
	for _, l := range seen.Losses {
		known = Attribute(known, l)
	}
	return known
}

// described returns what the Lease says about a term, with what only the coordinator knows.
func described(s term.Seen, x *election.Explanation) v1alpha1.LeaseTerm {
	t, _ := Present(s.Lease)
	t = Place(t, x)
	t.Acquired = s.Acquired.MicroTime()
	if t.Leaderless == nil && s.From != "" {
		t.From, t.Leaderless, t.LeaderlessEstimated = s.From, &metav1.Duration{Duration: s.Vacancy.Round(time.Millisecond)}, true
	}
	if s.Choice.Candidate == x.NameOf(t.Holder) && t.Reason != protocol.ChangeInTree {
		if t.Sentence = s.Choice.Sentence; t.Reason == protocol.ChangeRequested {
			t.ByReason = s.Choice.ByReason
		}
	}
	return t
}
