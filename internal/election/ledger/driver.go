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
	"cmp"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

const (
	// requestTimeout is how long a request may take, and slowTimeout one that is repeated. The first may have been lost on a
	// dead connection, but an API server or one of its webhooks may also be slow, and elections must survive that.
	requestTimeout = 5 * time.Second
	slowTimeout    = 10 * time.Second
	// retryMin and retryMax bound the back-off after an error, and with it the delay of an election after an outage.
	retryMin = 20 * time.Millisecond
	retryMax = 2 * time.Second
	// maxPingConflicts is how many times in a row a ping is tried whose candidate changes meanwhile without answering.
	maxPingConflicts = 3
	// collectRetry is the time between attempts to delete the registration of a dead candidate.
	collectRetry = time.Minute
)

// Mode is what the coordinator may do at one moment.
type Mode struct {
	Settings *election.Settings
	// Active is false on a standby, which only observes. In a DryRun, decisions are reported, and nothing is written.
	Active, DryRun bool
}

// Reconcile decides on a lease, and adds the tasks that carry out the decision. It returns when to call it again unless Ready
// asks for that earlier; zero for never.
func (l *Ledger) Reconcile(key types.NamespacedName, mode Mode, now time.Time) time.Time {
	of := l.of(key)
	switch {
	case of.busy:
		return time.Time{}
	case !mode.Active:
		of.observed.Decided(election.Decision{}, now)
		return time.Time{}
	case now.Before(of.blank.awaitedUntil):
		return of.blank.awaitedUntil
	case !of.blank.awaitedUntil.IsZero():
		// A read shows it as an unexplained change.
		of.blank, of.Outdated = blank{}, true
		fallthrough
	case of.Outdated:
		l.addWrite(key, of)
		return time.Time{}
	}
	a := l.decide(key, mode, false, now)
	switch {
	case a.Action == election.None:
		return a.RevisitAt
	case mode.DryRun:
		// Nobody is pinged.
		of.observed.Decided(election.Decision{}, now)
		return now.Add(mode.Settings.ElectionDuration)
	case a.Action == election.Ping:
		l.addPings(a, of)
	case a.Action == election.Collect:
		for _, dead := range a.Dead {
			l.addCollection(*a, dead)
		}
	default:
		l.addWrite(key, of)
		return time.Time{}
	}
	// Pinged candidates have that long to answer, and a task may have to wait for its turn.
	if again := now.Add(mode.Settings.ElectionDuration); a.RevisitAt.IsZero() || again.Before(a.RevisitAt) {
		return again
	}
	return a.RevisitAt
}

// addWrite adds the task that writes the Lease. It decides again, since its turn may come late.
func (l *Ledger) addWrite(key types.NamespacedName, of *lease) {
	t := &Task{Key: key, Urgent: true}
	t.Start = func(mode Mode, now time.Time) *Request {
		switch {
		case of.Outdated:
			return l.getLease(key, func(err error) { l.backOff(t, nil, err, false) })
		case !mode.Active || mode.DryRun:
			return nil
		}
		a := l.decide(key, mode, true, now)
		if a.Action == election.None || a.Action == election.Ping || a.Action == election.Collect {
			return nil
		}
		before := a.Before
		if a.Action == election.Appoint {
			before = cmp.Or(before, of.blank.lease)
		}
		of.writing, of.blank = true, blank{}
		return l.writeLease(t, a, before)
	}
	t.Finish = func(now time.Time) {
		if of.busy = false; of.writing {
			// Its user has given up on it.
			l.endWrite(key, now)
		}
		l.enqueue(key)
	}
	of.busy, l.ready.Tasks = true, append(l.ready.Tasks, t)
}

func (l *Ledger) writeLease(t *Task, a *Attempt, before *coordinationv1.Lease) *Request {
	known := l.Known(t.Key)
	r := &Request{Verb: WriteLease, Timeout: timeout(known.Failures > 0), Before: before, Attempt: a}
	// A term's fencing token is the version that its first write is based on, so there must be one.
	createsFirst := before == nil && a.Action == election.Appoint
	switch {
	case createsFirst:
		r.Lease = &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: t.Key.Namespace, Name: t.Key.Name}}
	case before == nil:
		r.Lease = a.lease("")
	default:
		r.Lease = a.lease(before.ResourceVersion)
	}
	r.Done = func(got Response, now time.Time) *Request {
		switch {
		case got.Err != nil:
			return l.writeFailed(t, a, got.Err, now)
		case createsFirst && a.Snapshot.Observed.Last != nil:
			l.compare(t.Key, known.Version, protocol.Version(got.Lease.ResourceVersion), now)
			l.of(t.Key).blank = blank{got.Lease, now.Add(retryMax)}
			l.endWrite(t.Key, now)
			return nil
		case createsFirst:
			return l.writeLease(t, a, got.Lease)
		case a.Before == nil:
			l.compare(t.Key, known.Version, protocol.Version(got.Lease.ResourceVersion), now)
		}
		l.written(a, got.Lease, now)
		return nil
	}
	return r
}

func (l *Ledger) writeFailed(t *Task, a *Attempt, err error, now time.Time) *Request {
	l.endWrite(t.Key, now)
	l.report(t.Key, WriteFailed{err})
	l.of(t.Key).failed(err, now)
	if !leaseapi.Conflict(err) {
		l.backOff(t, a, err, false)
		return nil
	}
	return l.getLease(t.Key, func(readErr error) {
		l.backOff(t, a, cmp.Or(readErr, err), readErr == nil && l.Known(t.Key).Lease != a.Before)
	})
}

// backOff lets the lease rest after an error. overtaken says that somebody else wrote first, which is no failure to report.
func (l *Ledger) backOff(t *Task, a *Attempt, err error, overtaken bool) {
	if err == nil {
		return
	}
	of := l.of(t.Key)
	doublings := of.Failures
	if of.Failures++; overtaken {
		doublings--
	} else if of.Failures > 1 && !of.failureTold {
		// The first may have been momentary.
		of.failureTold = true
		l.report(t.Key, Retrying{Attempt: a, Err: err})
	}
	if doublings >= 0 {
		t.Rest = min(retryMin<<min(doublings, 16), retryMax)
	}
}

// verify reads a lease of which the watch has shown an older version than is known. Either the watch lags, or the API server's
// versions went back. One read at a time is enough to find out.
func (l *Ledger) verify(key types.NamespacedName) {
	if l.verifying {
		return
	}
	l.verifying = true
	l.ready.Tasks = append(l.ready.Tasks, &Task{
		Key: key, Urgent: true,
		Start:  func(Mode, time.Time) *Request { return l.getLease(key, func(error) {}) },
		Finish: func(time.Time) { l.verifying = false },
	})
}

func (l *Ledger) getLease(key types.NamespacedName, then func(error)) *Request {
	known := l.Known(key)
	return &Request{Verb: GetLease, Timeout: timeout(known.Failures > 0), Done: func(got Response, now time.Time) *Request {
		switch {
		case got.Err != nil:
		case got.Lease == nil:
			l.compare(key, known.Version, got.Version, now)
			l.seeLeaseMissing(key, got.Version, now)
		default:
			l.compare(key, known.Version, protocol.Version(got.Lease.ResourceVersion), now)
			l.see(sighting{lease: got.Lease}, now)
		}
		then(got.Err)
		return nil
	}}
}

// addAsk adds a task about a candidate, unless there is one.
func (l *Ledger) addAsk(a *Attempt, c *strategy.Candidate, start func(*Task, time.Time) *Request) {
	if l.asked[c.ID()] {
		return
	}
	t := &Task{Key: a.Key(), Candidate: c, Urgent: a.Action == election.Ping && a.Undecided}
	t.Start = func(mode Mode, now time.Time) *Request {
		if !mode.Active {
			return nil
		}
		return start(t, now)
	}
	t.Finish = func(time.Time) {
		delete(l.asked, c.ID())
		l.enqueue(t.Key)
	}
	l.asked[c.ID()], l.ready.Tasks = true, append(l.ready.Tasks, t)
}

func (l *Ledger) addPings(a *Attempt, of *lease) {
	for _, name := range a.Pings {
		l.addAsk(a, of.candidate(a.Key().Namespace, name).candidate, func(t *Task, now time.Time) *Request {
			known := l.same(t.Candidate)
			if known == nil || a.Undecided && (of.busy || !of.observed.Pinging()) {
				// It has renewed, or the decision was made before this ping's turn came.
				return nil
			}
			r := Request{
				Verb: PingCandidate, Timeout: timeout(known.observed.Undelivered()), Attempt: a,
				Candidate: known.candidate, PingTime: election.PingTime(known.facts(), now),
			}
			// Recorded first, since the candidate may answer before the API server does.
			known.observed = known.observed.Ping(now)
			return l.ping(r, maxPingConflicts)
		})
	}
}

func (l *Ledger) ping(r Request, tries int) *Request {
	a, c := r.Attempt, r.Candidate
	r.Done = func(pinged Response, now time.Time) *Request {
		if pinged.Err != nil {
			l.report(a.Key(), WriteFailed{pinged.Err})
		}
		// The UID is invalid if the candidate is another one by now.
		if !leaseapi.Conflict(pinged.Err) && !apierrors.IsInvalid(pinged.Err) {
			l.pinged(a, c, pinged.Err, now)
			return nil
		}
		return l.getCandidate(a.Key(), c, func(got Response, now time.Time) *Request {
			if known := l.same(c); got.Err == nil && known != nil && tries > 1 {
				r.Candidate = known.candidate
				return l.ping(r, tries-1)
			}
			l.pinged(a, c, cmp.Or(got.Err, pinged.Err), now)
			return nil
		})
	}
	return &r
}

// pinged records whether the ping was delivered.
func (l *Ledger) pinged(a *Attempt, c *strategy.Candidate, err error, now time.Time) {
	l.of(a.Key()).failed(err, now)
	if err == nil && !a.reported {
		a.reported = true
		l.report(a.Key(), CarriedOut{Decision: a.Decision})
	}
	switch known, first := l.same(c), false; {
	case known == nil:
	case err == nil:
		known.observed = known.observed.PingDelivered(now)
	default:
		if known.observed, first = known.observed.PingFailed(now); first {
			l.report(a.Key(), Retrying{a, c, err})
		}
	}
}

func (l *Ledger) addCollection(a Attempt, c *strategy.Candidate) {
	a.Dead = []*strategy.Candidate{c}
	l.addAsk(&a, c, func(t *Task, _ time.Time) *Request {
		end := func(got Response, _ time.Time) *Request {
			if got.Err != nil {
				t.Rest = collectRetry
				l.report(t.Key, Retrying{&a, c, got.Err})
			}
			return nil
		}
		return &Request{Verb: DeleteCandidate, Timeout: slowTimeout, Candidate: c, Attempt: &a, Done: func(got Response, now time.Time) *Request {
			if got.Err == nil {
				l.SeeCandidateDeleted(c, now)
				l.report(t.Key, CarriedOut{Decision: a.Decision})
				return nil
			}
			if l.report(t.Key, WriteFailed{got.Err}); leaseapi.Conflict(got.Err) {
				return l.getCandidate(t.Key, c, end)
			}
			return end(got, now)
		}}
	})
}

func (l *Ledger) getCandidate(key types.NamespacedName, c *strategy.Candidate, then func(Response, time.Time) *Request) *Request {
	return &Request{Verb: GetCandidate, Timeout: slowTimeout, Candidate: c, Done: func(got Response, now time.Time) *Request {
		switch {
		case got.Err != nil:
		case got.Candidate == nil:
			l.SeeCandidateDeleted(c, now)
		default:
			// A version that was forgotten after a restore would reveal the same restore again.
			if known := l.registered[c.ID()]; known != nil && known.version == protocol.Version(c.ResourceVersion) {
				l.compare(key, known.version, protocol.Version(got.Candidate.ResourceVersion), now)
			}
			l.SeeCandidate(got.Candidate, false, now)
		}
		return then(got, now)
	}}
}

func timeout(repeated bool) time.Duration {
	if repeated {
		return slowTimeout
	}
	return requestTimeout
}
