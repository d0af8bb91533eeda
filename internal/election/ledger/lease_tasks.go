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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// writeState is how far the task that writes a Lease has got.
type writeState uint8

const (
	noWrite writeState = iota
	// writePending: the task waits for its turn, reads the Lease, or rests.
	writePending
	// writeInFlight: what the watch shows is put aside, or the coordinator might take its own write for another's.
	writeInFlight
)

func (l *Ledger) addWrite(key types.NamespacedName, of *lease, urgent bool) {
	of.write = writePending
	l.ready.Tasks = append(l.ready.Tasks, Task{Kind: WriteTask, Key: key, Urgent: urgent})
}

// startWrite decides again, since the task's turn may have come late.
func (l *Ledger) startWrite(t Task, mode Mode, now time.Time) Step {
	of := l.of(t.Key)
	a := l.decide(t.Key, mode, true, now)
	if a.Action == election.None || a.Action == election.Ping || a.Action == election.Collect {
		return Step{}
	}
	before := a.Before
	if a.Action == election.Appoint {
		before = cmp.Or(before, of.blank.lease)
	}
	of.write = writeInFlight
	of.blank = blank{}
	return l.writeLease(t, a, before)
}

func (l *Ledger) writeLease(t Task, a *Attempt, before *coordinationv1.Lease) Step {
	known := l.Known(t.Key)
	r := &Request{Verb: WriteLease, Timeout: timeout(known.Failures > 0), Before: before, Attempt: a, task: t, known: known}
	switch {
	case r.createsFirst():
		r.Lease = &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: t.Key.Namespace, Name: t.Key.Name}}
	case before == nil:
		r.Lease = a.lease("")
	default:
		r.Lease = a.lease(before.ResourceVersion)
	}
	return Step{Request: r}
}

// createsFirst reports whether the request creates an empty Lease for an appointment. A term's fencing token is the version that its
// first write is based on, so there must be one.
func (r *Request) createsFirst() bool { return r.Before == nil && r.Attempt.Action == election.Appoint }

func (l *Ledger) leaseWritten(r *Request, got Response, now time.Time) Step {
	key := r.task.Key
	a := r.Attempt
	switch {
	case got.Err != nil:
		return l.writeFailed(r, got.Err, now)
	case r.createsFirst() && a.Snapshot.Observed.Last != nil:
		l.compare(key, r.known.Version, protocol.Version(got.Lease.ResourceVersion), now)
		l.of(key).blank = blank{got.Lease, now.Add(retryMax)}
		l.endWrite(key, now)
		return Step{}
	case r.createsFirst():
		return l.writeLease(r.task, a, got.Lease)
	case a.Before == nil:
		l.compare(key, r.known.Version, protocol.Version(got.Lease.ResourceVersion), now)
	}
	l.written(a, got.Lease, now)
	return Step{}
}

func (l *Ledger) writeFailed(r *Request, err error, now time.Time) Step {
	key := r.task.Key
	l.endWrite(key, now)
	l.report(key, WriteFailed{err})
	l.of(key).failed(err, now)
	if serversFault(err) {
		l.server.SeeFailure(now)
		l.of(key).terms.SeeUnwritable()
	}
	if leaseapi.Conflict(err) {
		return l.readLease(r.task, &conflict{r, err})
	}
	return l.retryWrite(key, r.Attempt, err)
}

// retryWrite lets the lease rest after an error, and reports the error once if it lasts.
func (l *Ledger) retryWrite(key types.NamespacedName, a *Attempt, err error) Step {
	of := l.of(key)
	of.Failures++
	// The first may have been momentary.
	if of.Failures > 1 && !of.failureTold {
		of.failureTold = true
		l.report(key, Retrying{Attempt: a, Err: err})
	}
	return restAfter(of.Failures)
}

func restAfter(failures int) Step {
	if failures == 0 {
		return Step{}
	}
	return Step{Rest: min(retryMin<<min(failures-1, 16), retryMax)}
}

// verify reads a lease of which the watch has shown an older version than is known. Either the watch lags, or the API server's
// versions went back. One read at a time is enough to find out.
func (l *Ledger) verify(key types.NamespacedName) {
	if !l.verifying {
		l.verifying = true
		l.ready.Tasks = append(l.ready.Tasks, Task{Kind: VerifyTask, Key: key, Urgent: true})
	}
}

// SeeConflict records a conflict on a Lease that the coordinator writes by itself: its own lock. That may be all that it writes for months.
func (l *Ledger) SeeConflict(key types.NamespacedName) {
	if l.Known(key).Version > 0 {
		l.verify(key)
	}
}

func (l *Ledger) readLease(t Task, after *conflict) Step {
	known := l.Known(t.Key)
	return Step{Request: &Request{Verb: GetLease, Timeout: timeout(known.Failures > 0), task: t, known: known, conflict: after}}
}

func (l *Ledger) leaseRead(r *Request, got Response, now time.Time) Step {
	key := r.task.Key
	switch {
	case got.Err != nil:
	case got.Lease == nil:
		l.compare(key, r.known.Version, got.Version, now)
		l.seeLeaseMissing(key, got.Version, now)
	default:
		l.compare(key, r.known.Version, protocol.Version(got.Lease.ResourceVersion), now)
		l.see(sighting{lease: got.Lease}, now)
	}
	switch {
	case r.conflict != nil:
		return l.afterLeaseConflict(r.conflict, got.Err)
	case r.task.Kind == WriteTask && got.Err != nil:
		return l.retryWrite(key, nil, got.Err)
	}
	return Step{}
}

// afterLeaseConflict ends a task whose write has met a conflict, once the Lease has been read again.
func (l *Ledger) afterLeaseConflict(c *conflict, readErr error) Step {
	key := c.write.task.Key
	a := c.write.Attempt
	of := l.of(key)
	if readErr != nil || of.Lease == a.Before {
		return l.retryWrite(key, a, cmp.Or(readErr, c.err))
	}
	// Another client wrote first. That is no failure to report, and the first time it needs no rest.
	of.Failures++
	return restAfter(of.Failures - 1)
}
