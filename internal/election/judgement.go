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

// judgeHandOff enters in the record how the holder's term ends, and what becomes of a hand-off, by a decision that changes who is to
// lead (rule 23).
func (e *evaluation) judgeHandOff(d Decision, r *record) {
	if !slices.Contains([]Action{Prefer, Revoke, ClearPreferred, Appoint}, d.Action) {
		return
	}
	e.judgeHolder(d, r)
	if t := r.Trial; t.Candidate != "" && (t.Candidate != d.Candidate || d.Action == ClearPreferred) {
		// The hand-off is called off before the successor has led.
		undoesOthers := d.Action == ClearPreferred && e.Observed.preferred == "" && t.From != ""
		goesBack := d.Action == Appoint && d.Candidate == t.From
		switch {
		case d.heirGone:
			r.fail(t.origin, stoppedEarly, e.Now)
		case undoesOthers, goesBack:
			r.fail(t.origin, reversed, e.Now)
		}
		r.Trial = trial{}
	}
	if d.interrupts && d.Request == "" {
		r.Trial = trial{origin: e.originOf(d.Candidate), At: second(e.Now)}
		if d.byStrategy {
			r.Trial.From = e.named
		}
	}
}

// judgeHolder enters how the term ends that the decision ends or finds ended.
func (e *evaluation) judgeHolder(d Decision, r *record) {
	o := e.Observed
	t := r.Trial
	holder := cmp.Or(e.named, e.electorate.formerHolder())
	since := o.HolderSince
	if o.Appointment != nil {
		holder = o.Appointment.Holder
	} else if holder == "" || e.lease.Preferred != "" {
		// A holder that was told to yield was judged then.
		return
	}
	origin := e.originOf(holder)
	onTrial := t.Candidate == holder
	if onTrial {
		// This coordinator may have started later.
		since = earliest(since, t.At)
		r.Trial = trial{}
	}
	switch served := e.Now.Sub(since); {
	case o.Appointment != nil:
		if d.MissedTakeUp() {
			r.fail(origin, notTakenUp, e.Now)
		}
	case (d.Reason == ReasonExpired || d.Reason == ReasonHolderExited) && o.interruptedSince(o.Claim.Seen):
		// An outage is not the holder's failure. Most programs exit when they cannot renew.
	case d.Reason == ReasonExpired && e.lease.Renewal(), d.Reason == ReasonHolderExited:
		if served >= longTerm {
			r.clear(origin)
		}
		r.fail(origin, expired, e.Now)
	case d.Reason == ReasonExpired:
		// It was named before this coordinator began to watch.
		if onTrial {
			r.fail(origin, notTakenUp, e.Now)
		}
	case served >= fullTerm:
		r.clear(origin)
	case onTrial && !d.interrupts:
		r.fail(origin, stoppedEarly, e.Now)
	case onTrial && d.byStrategy && d.Candidate == t.From:
		r.fail(origin, reversed, e.Now)
	}
}

// member returns the candidate of that name, whether or not they have been ranked; nil if there is none.
func (e *evaluation) member(name string) *Candidate {
	if i := slices.IndexFunc(e.members, func(c Candidate) bool { return c.Name == name }); i >= 0 {
		return &e.members[i]
	}
	return nil
}

// originOf returns where a candidate comes from, as far as that is known: it may have deleted its registration.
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

// sharesHost reports whether another candidate of that host was there at the same time as this one, and still is: the
// nodes may all be called localhost, or several replicas may run on one. Then the host does not identify an origin. A
// candidate that came only after this one had gone may be the same process, restarted.
func (e *evaluation) sharesHost(candidate, host string) bool {
	lastSeen := e.Observed.Claim.Seen
	return slices.ContainsFunc(e.members, func(c Candidate) bool {
		alongside := c.Observed.Seen.Before(lastSeen) && c.Observed.Moved.After(lastSeen)
		return c.Name != candidate && hostOf(c.Candidate) == host && alongside
	})
}
