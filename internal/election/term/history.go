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

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

const (
	// maxTerms is how many terms a LeaseHistory has at most. Its schema says so, too.
	maxTerms = 50
	// maxText and maxMessage are how many bytes a term's texts and its endMessage have at most, so that those of 50 terms fit in 50 KiB.
	maxText, maxMessage = 300, 400
)

// Shown returns the term that a Lease shows, with whatever the Lease itself says about it. ok is false while nobody leads: see
// protocol.HolderLeads.
func Shown(l *coordinationv1.Lease) (t v1alpha1.LeaseTerm, ok bool) {
	says := protocol.Read(l)
	if !protocol.HolderLeads(l) {
		return v1alpha1.LeaseTerm{}, false
	}
	t = v1alpha1.LeaseTerm{
		Holder: says.Holder, Pod: says.Pod().Name, Acquired: says.Acquired.MicroTime(),
		Strategy: cmp.Or(string(ptr.Deref(l.Spec.Strategy, "")), l.Annotations[v1alpha1.StrategyAnnotation]),
	}
	if c, ok := protocol.LastChange(l); ok {
		t.Token, t.From, t.Reason, t.By = says.Token, c.From, c.Why, c.By
		if !c.Unseen && !c.IsSelfClaim() {
			t.Leaderless, t.LeaderlessEstimated = &metav1.Duration{Duration: c.Leaderless.Duration}, c.Estimated
		}
	}
	if says.Acquired == 0 && l.Spec.Strategy != nil && !protocol.Steered(l) {
		t.Reason = protocol.ChangeInTree
	}
	return t, true
}

// same reports whether a known term is the one that is seen. The Lease does not date a term that the in-tree coordinator began, so that
// may be any of its holder.
func same(known, seen v1alpha1.LeaseTerm) bool {
	return known.Holder == seen.Holder && (seen.Acquired.IsZero() || known.Acquired.Equal(seen.Acquired))
}

// Add returns the terms of a lease, newest first, given those that were known and the present one.
// takeUp is the time from the appointment to the first renewal, which the Lease does not show; nil if nobody saw it.
func Add(known []v1alpha1.LeaseTerm, present v1alpha1.LeaseTerm, takeUp *time.Duration) []v1alpha1.LeaseTerm {
	if i := slices.IndexFunc(known, func(t v1alpha1.LeaseTerm) bool { return same(t, present) }); i == 0 || i > 0 && !present.Acquired.IsZero() {
		return known
	}
	present.Sentence, present.ByReason = protocol.Shorten(present.Sentence, maxText), protocol.Shorten(present.ByReason, maxText)
	terms := append([]v1alpha1.LeaseTerm{present}, known...)
	if len(known) > 0 {
		// Only who has named the holder knows whom it succeeds, and since when nobody had led.
		last := &terms[1]
		if terms[0].Unobserved = present.From != last.Holder; !terms[0].Unobserved && present.Leaderless != nil && !present.Acquired.IsZero() {
			ended := metav1.NewMicroTime(present.Acquired.Add(-present.Leaderless.Duration))
			last.Ended = cmp.Or(last.Ended, &ended)
		}
		if terms[0].Unobserved && last.EndReason == "" {
			last.EndReason, last.EndMessage = v1alpha1.EndUnknown, UnseenEndMessage
			last.EndUnseen = true
		}
	}
	if present.Leaderless != nil {
		terms[0].Leaderless = &metav1.Duration{Duration: present.Leaderless.Duration + ptr.Deref(takeUp, 0).Round(time.Millisecond)}
		terms[0].LeaderlessEstimated = present.LeaderlessEstimated || takeUp == nil
	}
	return terms[:min(len(terms), maxTerms)]
}

// Settle returns the terms with the newest one ended or in progress, as the Lease shows it. vacantSince is zero while the lease has a
// leader. A term may go on after all: a holder whose claim has expired leads again if it renews before it is replaced.
func Settle(terms []v1alpha1.LeaseTerm, l *coordinationv1.Lease, vacantSince time.Time) []v1alpha1.LeaseTerm {
	if len(terms) == 0 {
		return nil
	}
	terms = slices.Clone(terms)
	newest := &terms[0]
	present, named := Shown(l)
	switch {
	case vacantSince.IsZero() && named && same(*newest, present):
		// The silence that seemed to end it is a gap only if a Loss says so.
		if !newest.Ended.IsZero() {
			setGaps(newest, gapsBut(*newest, newest.Ended))
		}
		newest.Ended, newest.EndReason, newest.EndMessage = nil, "", ""
		newest.EndUnseen, newest.Exit = false, nil
	case !vacantSince.IsZero() && newest.Ended.IsZero():
		newest.Ended = new(metav1.NewMicroTime(vacantSince))
	}
	return terms
}

// Survived returns the renewal gaps that did not end the term.
func Survived(t v1alpha1.LeaseTerm) []v1alpha1.RenewalGap {
	gaps := t.RenewalGaps()
	if n := len(gaps); n > 0 && gaps[n-1].Reason == t.EndReason {
		return gaps[:n-1]
	}
	return gaps
}
