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
	"time"

	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// lastWordAfter is the minimum time between the two pings that a candidate must leave unanswered before it is
// collected. One ping is not enough: whatever kept the candidate from renewing, such as an API server outage, may
// have kept it from answering. The second ping can only be written once that is over.
const lastWordAfter = time.Minute

// lastWordWithin is how long it has to answer the second one. Nothing waits for the deletion, and over a slow network, the ping
// and its answer may take longer than elections wait for.
const lastWordWithin = 30 * time.Second

// collect implements rule 16: it deletes the registrations of processes that are gone. A candidate's age counts from
// when it was last seen to renew, by our clock. So a wrong clock cannot make a live candidate look dead, and a
// coordinator that has just started waits for a whole TTL.
func (e *evaluation) collect() Decision {
	return e.collectFrom(ReasonCandidateDead, func(v *Verdict) time.Time {
		if e.succeededOnHost(v) {
			return time.Time{}
		}
		return v.Observed.lastSign().Add(e.Settings.CandidateTTL)
	})
}

// collectSucceeded is the part of rule 16 about processes that have restarted under a new name: whoever has a successor
// on its host is asked at once, not only after the TTL.
func (e *evaluation) collectSucceeded() Decision {
	return e.collectFrom(ReasonCandidateSucceeded, func(v *Verdict) time.Time {
		if !e.succeededOnHost(v) {
			return time.Time{}
		}
		return v.Observed.succeeded
	})
}

// succeededOnHost reports whether the candidate has had a successor on its host since before its TTL ended. A superseded
// registration does not count: its process is asked through the other one. Nor does one that was left behind for a process of its name.
func (e *evaluation) succeededOnHost(v *Verdict) bool {
	o := v.Observed
	awaitsItsProcess := v.IsLeftBehind() && strategy.HostOf(v.Name) == ""
	return !o.succeeded.IsZero() && !v.Superseded && !awaitsItsProcess && o.succeeded.Before(o.lastSign().Add(e.Settings.CandidateTTL))
}

// collectFrom deletes the registrations that have left two pings unanswered since the time that expiry returns. It
// returns zero for those that are not to be asked.
func (e *evaluation) collectFrom(why Reason, expiry func(*Verdict) time.Time) Decision {
	d, pinged := waiting(why), false
	for i := range e.ranking.verdicts {
		v := &e.ranking.verdicts[i]
		expired := expiry(v)
		if expired.IsZero() {
			continue
		}
		if !e.collectable(v) {
			// It may become ours to collect without any event on this lease.
			d.noLaterThan(latest(e.Now, v.Observed.lastSign()).Add(e.Settings.CandidateTTL))
			continue
		}
		if v.Name == e.holder && !v.Superseded && e.Now.Before(e.status.NotBefore) {
			// Whoever renews a Lease is alive, whatever happened to its registration.
			continue
		}
		switch step, due := e.nextStepOfCollection(v, expired); {
		case step == None:
		case e.Now.Before(due):
			d.noLaterThan(due)
		case step == Ping:
			d.Pings = append(d.Pings, v.Name)
		default:
			d.Dead, pinged = append(d.Dead, v.Candidate.Candidate), pinged || !v.Superseded
		}
	}
	switch {
	case len(d.Pings) > 0:
		d.Action, d.Dead = Ping, nil
	case pinged:
		d.Action = Collect
	case len(d.Dead) > 0:
		d.Action, d.Detail = Collect, "its process has registered again with the other kind of LeaseCandidate"
	}
	return d
}

// nextStepOfCollection returns whether a registration that expires at that time is next pinged or collected, and when. It returns None
// while a ping is being retried.
func (e *evaluation) nextStepOfCollection(v *Verdict, expired time.Time) (step Action, due time.Time) {
	switch o := v.Observed; {
	case !e.Now.After(expired):
		return Ping, expired.Add(1)
	case v.Superseded:
		// Its process has another registration, which counts instead.
		return Collect, e.Now
	case !o.failed.IsZero():
		// Whatever keeps us from pinging it may also keep it from renewing.
		return Ping, o.failed.Add(lastWordAfter)
	case o.failures > 0:
		return None, time.Time{}
	case o.Pinged.Before(expired):
		return Ping, e.Now
	case o.pingedBefore.Before(expired) || o.Pinged.Sub(o.pingedBefore) < lastWordAfter:
		return Ping, o.Pinged.Add(lastWordAfter)
	default:
		// Whatever has interrupted the coordinator may also have delayed the answer.
		return Collect, latest(o.Pinged, e.Observed.Interrupted).Add(max(lastWordWithin, e.Settings.ElectionDuration))
	}
}

// collectable reports whether this coordinator deletes the candidate when it is dead. kube-apiserver's own collector of
// LeaseCandidates runs beside the in-tree coordinator, under the same lock. While a kube-apiserver renews that lock,
// native candidates are left to it, whoever leads the lease. Nobody else collects them when the lock is ours or
// nobody's. It never sees this project's own kind.
func (e *evaluation) collectable(v *Verdict) bool {
	return v.Kind == strategy.Ours || !e.InTreeActive
}
