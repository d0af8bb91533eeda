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

package explain

import (
	"fmt"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// why finds, for each candidate of a lease, the phrase that says why it does not lead. It decides nothing: the order is
// the ranking's, and its consequences are the decision's.
type why struct {
	*election.Explanation
	// holder leads or is about to take up; "" if nobody does. taken is set if it leads.
	holder string
	taken  bool
	// holderAt is its place in the ranking; -1 if it is not a candidate, or inadmissible.
	holderAt int
	// next is the place of the chosen successor; -1 if there is none yet.
	next int
}

func newWhy(x *election.Explanation) *why {
	w := &why{Explanation: x, holder: x.Holder(), taken: !x.AwaitingTakeUp, holderAt: -1, next: -1}
	chosen := ""
	switch d := x.Decision; {
	case d.Action == election.Appoint, d.Action == election.Prefer, d.Action == election.Revoke, d.Reason == election.ReasonEndOfTerm:
		chosen = d.Candidate
	}
	for i, c := range x.Ranking {
		if c.Inadmissible != "" {
			continue
		}
		if c.Name == w.holder {
			w.holderAt = i
		}
		if chosen != "" && c.Name == chosen {
			w.next = i
		}
	}
	return w
}

// leaderFirst moves the holder ahead of its equals, given the standings in the order of the ranking. The ranking breaks ties for the
// next vacancy, but no tie unseats a holder.
func (w *why) leaderFirst(standings []Standing) {
	for i := w.holderAt; i > 0 && ranked(w.Explanation) && !w.moreMerit(i-1, w.holderAt); i-- {
		standings[i-1], standings[i] = standings[i], standings[i-1]
	}
}

// of returns the phrase for the candidate at that place of the ranking.
func (w *why) of(i int) string {
	c := &w.Ranking[i]
	holds := c.Name == w.holder && w.holder != ""
	expired := w.holder == "" && w.Lease != nil && c.Name == ptr.Deref(w.Lease.Spec.HolderIdentity, "") && !w.Now.Before(w.NotBefore)
	switch {
	case c.Inadmissible != "" && holds && w.taken:
		return "leads, but " + c.Inadmissible
	case c.Inadmissible != "":
		return c.Inadmissible
	case holds:
		return w.ofHolder()
	case w.holder == v1alpha1.RevokedHolder && c.Name == revoked(w.Explanation):
		return "its term was ended; it may keep working until its claim expires, at " + protocol.Timestamp(w.NotBefore)
	}
	if w.MayBeIdle(c) {
		return "has not restarted since its lease was revoked, so it may have stopped competing; " + w.other(i)
	}
	if expired {
		return "let its claim expire; " + w.other(i)
	}
	return w.other(i)
}

// other returns the phrase for an admissible candidate that does not hold the lease.
func (w *why) other(i int) string {
	if text := w.unranked(&w.Ranking[i]); text != "" {
		return text
	}
	// The others are compared with the chosen successor, or else with the leader.
	switch {
	case i == w.next:
		return w.ofNext()
	case w.Ranking[i].State == election.StateSuspect:
		// Whatever its rank is, this is why it does not lead.
		return suspect(&w.Ranking[i])
	case w.next >= 0 && i > w.next:
		if w.holderAt >= 0 && w.holderAt < i {
			return w.below(i, w.holderAt) + w.probation(i)
		}
		return w.below(i, w.next) + w.probation(i)
	case w.holderAt >= 0 && (i > w.holderAt || !w.moreMerit(i, w.holderAt)):
		return w.below(i, w.holderAt) + w.probation(i)
	}
	return w.above(i)
}

func (w *why) onProbation(i int) bool {
	c := &w.Ranking[i]
	return c.Name != w.holder && c.HeldOffUntil.After(w.Now)
}

// probation continues the phrase for a candidate whose rank keeps it from leading, since a hand-off may pass over it, too.
func (w *why) probation(i int) string {
	if !w.onProbation(i) {
		return ""
	}
	return fmt.Sprintf("; %s, until %s", w.Ranking[i].HeldOff, protocol.Timestamp(w.Ranking[i].HeldOffUntil))
}

func suspect(c *election.Standing) string {
	if c.Absent != "" {
		return c.Absent
	}
	if c.Observed.Successor != "" {
		return "gone: did not answer a ping, and its host has a newer candidate"
	}
	return "suspect: did not answer a ping"
}

func (w *why) ofHolder() string {
	d := w.Decision
	switch {
	case !w.taken && d.Action == election.Appoint:
		return fmt.Sprintf("appointed and has not taken up; gives way to %s", d.Candidate)
	case !w.taken:
		return "appointed, and has not taken up yet"
	case d.Action == election.Prefer, d.Action == election.Revoke, d.Reason == election.ReasonEndOfTerm && d.Candidate != "":
		return "leads, until it has yielded to " + d.Candidate
	case d.Reason == election.ReasonExpiring:
		return "leads, but is not renewing"
	}
	return "leads"
}

// unranked returns why the candidates have no order; "" if they have one.
func (w *why) unranked(c *election.Standing) string {
	if w.StrategyUnread {
		return "its rank is not known"
	}
	switch w.Decision.Reason {
	case election.ReasonExcluded:
		return "this lease is never coordinated"
	case election.ReasonStrategyConflict:
		return fmt.Sprintf("not ranked while the candidates disagree: it asks for %s", c.Strategy)
	case election.ReasonForeignStrategy:
		return fmt.Sprintf("not ranked: strategy %s is not one of this coordinator's", w.Strategy)
	}
	if !ranked(w.Explanation) {
		// The lease is paused, or left to the in-tree coordinator.
		return fmt.Sprintf("not ranked: it asks for %s", c.Strategy)
	}
	return ""
}

func (w *why) ofNext() string {
	d := w.Decision
	switch {
	case d.Action == election.Appoint:
		return "is appointed next"
	case w.holder == v1alpha1.RevokedHolder:
		former := revoked(w.Explanation)
		if former == "" {
			former = "the former leader"
		}
		return fmt.Sprintf("is appointed when the claim of %s expires, at %s", former, protocol.Timestamp(w.NotBefore))
	case d.Reason == election.ReasonEndOfTerm:
		return fmt.Sprintf("is preferred: takes over when %s releases the lease, or when its claim expires", w.holder)
	}
	return "is preferred next, and then takes over from " + w.holder
}

// above says why a candidate does not lead although no leader or chosen successor has more merit.
func (w *why) above(i int) string {
	c, d := &w.Ranking[i], w.Decision
	ranks := "ranks first among those that may lead"
	if best := w.best(); best >= 0 && best != i {
		ranks = w.below(i, best)
	} else if w.holderAt >= 0 {
		ranks = "ranks above " + w.holder
	}
	switch {
	case c.BenchedUntil.After(w.Now):
		return fmt.Sprintf("benched until %s: it was appointed and did not take up", protocol.Timestamp(c.BenchedUntil))
	case c.State == election.StateSuspect:
		return suspect(c)
	case c.HeldOffUntil.After(w.Now) && w.holderAt >= 0:
		return fmt.Sprintf("held off until %s: %s", protocol.Timestamp(c.HeldOffUntil), c.HeldOff)
	}
	switch d.Reason {
	case election.ReasonPaused:
		return ranks + "; the lease is paused"
	case election.ReasonInTree:
		return ranks + "; the lease is left to the in-tree coordinator"
	case election.ReasonPreemptionNever:
		return ranks + "; the lease forbids preemption"
	case election.ReasonMinTerm, election.ReasonHoldOff, election.ReasonOptimal:
		if d.Detail != "" && w.holder != "" {
			return fmt.Sprintf("%s; %s stays: %s", ranks, w.holder, d.Detail)
		}
	case election.ReasonReleased:
		if d.Action == election.Appoint {
			return ranks + "; has just released the lease"
		}
	case election.ReasonContested, election.ReasonUnseenClaim, election.ReasonLeaseDeleted:
		return ranks + "; " + d.Sentence()
	}
	switch {
	case d.Action == election.Ping && slices.Contains(d.Pings, c.Name):
		return ranks + "; is pinged first"
	case c.State == election.StateWaiting:
		return ranks + "; was pinged and has not answered yet"
	case w.holder != "" && w.holder != v1alpha1.RevokedHolder && w.holderAt < 0:
		return fmt.Sprintf("%s; %s leads until %s, and longer if it renews", ranks, w.holder, protocol.Timestamp(w.NotBefore))
	}
	return ranks + "; no candidate is appointed yet"
}

// best returns the place of the first candidate that could be appointed, as far as is known; -1 if there is none.
func (w *why) best() int {
	for i, c := range w.Ranking {
		if c.Inadmissible == "" && c.State != election.StateSuspect && !c.BenchedUntil.After(w.Now) {
			return i
		}
	}
	return -1
}

// moreMerit reports whether a ranks above b by more than creation time or name.
func (w *why) moreMerit(a, b int) bool { return w.Ranking[a].Outranks(&w.Ranking[b]) }

// difference returns the priority or key by which the later of two candidates ranks below the earlier; "" if they have
// the same merit.
func (w *why) difference(a, b int) string {
	x, y := &w.Ranking[min(a, b)], &w.Ranking[max(a, b)]
	if x.Requested != y.Requested {
		return "an operator has asked for that one"
	}
	if y.Drained() && !x.Drained() {
		if y.Drain == strategy.Cordoned {
			return "its node is cordoned"
		}
		return "it " + y.WhyDrained()
	}
	if x.Priority != y.Priority {
		return fmt.Sprintf("priority is %d, not %d", y.Priority, x.Priority)
	}
	for i := range min(len(x.Keys), len(y.Keys)) {
		if strategy.Compare(x.Keys[i:i+1], y.Keys[i:i+1]) != 0 {
			return fmt.Sprintf("%s is %s, not %s", y.Keys[i].Name, y.Keys[i].Text(), x.Keys[i].Text())
		}
	}
	return ""
}

// below says why the candidate at better takes precedence over the one at i.
func (w *why) below(i, better int) string {
	c, b := &w.Ranking[i], &w.Ranking[better]
	switch text := w.difference(i, better); {
	case text != "":
		return fmt.Sprintf("ranks below %s: %s", b.Name, text)
	case i < better, better == w.holderAt:
		return fmt.Sprintf("is as good as %s, and a tie never changes the leader", b.Name)
	case c.Created.After(b.Created):
		return "created later than " + b.Name
	}
	return "sorts after " + b.Name + " by name"
}
