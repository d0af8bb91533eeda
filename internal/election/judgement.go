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

	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// recordHandOff records the outcome of the holder's term and of any hand-off in progress, if the decision changes the leader (rule 23).
func (e *evaluation) recordHandOff(d Decision, r *record) {
	if !slices.Contains([]Action{Prefer, Revoke, ClearPreferred, Appoint}, d.Action) {
		return
	}
	e.recordHolderOutcome(d, r)
	if lastTrial := r.Trial; lastTrial.Candidate != "" && (lastTrial.Candidate != d.Candidate || d.Action == ClearPreferred) {
		// The hand-off is canceled before the successor has led.
		cancelsForeignHandOff := d.Action == ClearPreferred && e.Observed.preferred == "" && lastTrial.From != ""
		returnsToFormer := d.Action == Appoint && d.Candidate == lastTrial.From
		switch {
		case d.heirGone:
			r.fail(lastTrial.origin, stoppedEarly, e.Now)
		case cancelsForeignHandOff, returnsToFormer:
			r.fail(lastTrial.origin, reversed, e.Now)
		}
		r.Trial = trial{}
	}
	if d.interrupts && d.Request == "" {
		r.Trial = trial{origin: e.originOf(d.Candidate), At: roundUpToSecond(e.Now)}
		if d.byStrategy {
			r.Trial.From = e.named
		}
	}
}

// recordHolderOutcome records the outcome of the holder's term, which the decision ends or which has already ended.
func (e *evaluation) recordHolderOutcome(d Decision, r *record) {
	observed := e.Observed
	lastTrial := r.Trial
	holder := cmp.Or(e.named, e.electorate.formerHolder())
	termStart := observed.HolderSince
	if observed.Appointment != nil {
		holder = observed.Appointment.Holder
	} else if holder == "" || e.lease.Preferred != "" {
		// If the holder was asked to yield, its outcome was recorded at that time.
		return
	}
	origin := e.originOf(holder)
	onTrial := lastTrial.Candidate == holder
	if onTrial {
		// This coordinator may have started after the term began.
		termStart = earliest(termStart, lastTrial.At)
		r.Trial = trial{}
	}
	switch termLength := e.Now.Sub(termStart); {
	case observed.Appointment != nil:
		if d.MissedTakeUp() {
			r.fail(origin, notTakenUp, e.Now)
		}
	case (d.Reason == ReasonExpired || d.Reason == ReasonHolderExited) && observed.interruptedSince(observed.Claim.Seen):
		// An outage is not the holder's failure. Most programs exit when they cannot renew.
	case d.Reason == ReasonExpired && e.lease.Renewal(), d.Reason == ReasonHolderExited:
		if termLength >= longTerm {
			r.clearFailure(origin)
		}
		r.fail(origin, expired, e.Now)
	case d.Reason == ReasonExpired:
		// The holder was appointed before this coordinator began to watch.
		if onTrial {
			r.fail(origin, notTakenUp, e.Now)
		}
	case termLength >= fullTerm:
		r.clearFailure(origin)
	case onTrial && !d.interrupts:
		r.fail(origin, stoppedEarly, e.Now)
	case onTrial && d.byStrategy && d.Candidate == lastTrial.From:
		r.fail(origin, reversed, e.Now)
	}
}

// member returns the candidate with the given name, or nil. It also works before the candidates have been ranked.
func (e *evaluation) member(name string) *Candidate {
	if i := slices.IndexFunc(e.members, func(c Candidate) bool { return c.Name == name }); i >= 0 {
		return &e.members[i]
	}
	return nil
}

// originOf returns the origin of the named candidate. The result may be incomplete if the candidate has deleted its LeaseCandidate.
func (e *evaluation) originOf(candidate string) origin {
	o := origin{Candidate: candidate, Host: cmp.Or(strategy.HostOf(candidate), candidate)}
	if c := e.member(candidate); c != nil {
		o.Host = hostOf(c.Candidate)
		o.Version = versionOf(c.Candidate)
	} else if e.Observed.Trial.Candidate == candidate {
		o = e.Observed.Trial.origin
	}
	if e.sharesHost(candidate, o.Host) {
		o.Host = candidate
	}
	return o
}

// sharesHost reports whether another candidate on the host ran at the same time as the named candidate, and is still running. That happens
// if all nodes are called localhost, or if several replicas run on one node. The host then does not identify an origin. A candidate that
// appeared only after the named one had gone does not count, because it may be the same replica after a restart.
func (e *evaluation) sharesHost(candidate, host string) bool {
	lastSeen := e.Observed.Claim.Seen
	return slices.ContainsFunc(e.members, func(c Candidate) bool {
		ranConcurrently := c.Observed.Seen.Before(lastSeen) && c.Observed.Moved.After(lastSeen)
		return c.Name != candidate && hostOf(c.Candidate) == host && ranConcurrently
	})
}
