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
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// writeState is the progress of the task that writes a Lease.
type writeState uint8

const (
	noWrite writeState = iota
	// writePending means that the task is queued, is reading the Lease, or is backing off.
	writePending
	// writeInFlight means that the write has been sent. Watch events are deferred until the response arrives, so that the coordinator does
	// not mistake its own write for that of another client.
	writeInFlight
)

func (l *Ledger) addWriteTask(key types.NamespacedName, state *lease, urgent bool) {
	state.write = writePending
	l.ready.Tasks = append(l.ready.Tasks, Task{Kind: WriteTask, Key: key, Urgent: urgent, FirstRetry: state.Failures == 1})
}

// startWrite returns the first step of a WriteTask. It decides again, because the lease may have changed while the task was queued.
func (l *Ledger) startWrite(t Task, mode Mode, now time.Time) Step {
	state := l.of(t.Key)
	attempt := l.decide(t.Key, mode, true, now)
	if attempt.Action == election.None || attempt.Action == election.Ping || attempt.Action == election.Collect {
		return Step{}
	}
	before := attempt.Before
	if attempt.Action == election.Appoint {
		before = cmp.Or(before, state.blank.lease)
	}
	state.write = writeInFlight
	state.blank = blank{}
	return l.writeLease(t, attempt, before)
}

func (l *Ledger) writeLease(t Task, attempt *Attempt, before *coordinationv1.Lease) Step {
	knownLease := l.Known(t.Key)
	r := &Request{Verb: WriteLease, Timeout: timeout(knownLease.Failures > 0), Before: before, Attempt: attempt, task: t, knownLease: knownLease}
	switch {
	case r.createsFirst():
		r.Lease = &coordinationv1.Lease{Namespace: t.Key.Namespace, Name: t.Key.Name}
	case before == nil:
		r.Lease = attempt.lease("")
	default:
		r.Lease = attempt.lease(before.ResourceVersion)
	}
	return Step{Request: r}
}

// createsFirst reports whether the request creates an empty Lease ahead of an appointment. The fencing token of a term is the
// resourceVersion that its first write is based on, so the Lease must already exist.
func (r *Request) createsFirst() bool { return r.Before == nil && r.Attempt.Action == election.Appoint }

func (l *Ledger) handleLeaseWrite(r *Request, response Response, now time.Time) Step {
	key := r.task.Key
	attempt := r.Attempt
	switch {
	case response.Err != nil:
		return l.handleWriteError(r, response.Err, now)
	case r.createsFirst() && attempt.Snapshot.Observed.Last != nil:
		l.compare(key, r.knownLease.Version, protocol.Version(response.Lease.ResourceVersion), now)
		l.of(key).blank = blank{response.Lease, now.Add(retryMax)}
		l.endWrite(key, now)
		return Step{}
	case r.createsFirst():
		return l.writeLease(r.task, attempt, response.Lease)
	case attempt.Before == nil:
		l.compare(key, r.knownLease.Version, protocol.Version(response.Lease.ResourceVersion), now)
	}
	l.written(attempt, response.Lease, now)
	return Step{}
}

func (l *Ledger) handleWriteError(r *Request, err error, now time.Time) Step {
	key := r.task.Key
	l.endWrite(key, now)
	l.report(key, WriteFailed{err})
	l.of(key).recordRequestError(err, now)
	if isServerFault(err) {
		l.server.RecordFailure(now)
		l.of(key).terms.RecordWriteFailed()
	}
	if leaseapi.Conflict(err) {
		return l.readLease(r.task, &conflict{r, err})
	}
	return l.retryWrite(key, r.Attempt, err)
}

// retryWrite backs off after an error. If the error persists, it is reported once.
func (l *Ledger) retryWrite(key types.NamespacedName, attempt *Attempt, err error) Step {
	state := l.of(key)
	state.Failures++
	// Do not report the first failure, which may be transient.
	if state.Failures > 1 && !state.failureTold {
		state.failureTold = true
		l.report(key, Retrying{Attempt: attempt, Err: err})
	}
	return backoffStep(state.Failures)
}

func backoffStep(failures int) Step {
	if failures == 0 {
		return Step{}
	}
	return Step{Rest: min(retryMin<<min(failures-1, 16), retryMax)}
}

// verify adds a task to read a Lease after the watch delivered an older resourceVersion than the ledger knows. Either the watch lags, or
// etcd was restored from a backup. One read at a time is enough to find out.
func (l *Ledger) verify(key types.NamespacedName) {
	if !l.verifying {
		l.verifying = true
		l.ready.Tasks = append(l.ready.Tasks, Task{Kind: VerifyTask, Key: key, Urgent: true})
	}
}

// SeeConflict records a write conflict on the coordinator's own lock, and checks for an etcd restore. The lock may be the only Lease that
// the coordinator writes for months.
func (l *Ledger) SeeConflict(key types.NamespacedName) {
	if l.Known(key).Version > 0 {
		l.verify(key)
	}
}

// mustReadFirst reports whether the Lease has to be read before it is written. During a back-off the holder renews again, and if the watch
// is late, every write that is based on the read before the back-off would conflict.
func (state *lease) mustReadFirst() bool { return state.Outdated || state.backedOffFromConflict }

func (l *Ledger) readLease(t Task, writeConflict *conflict) Step {
	l.of(t.Key).backedOffFromConflict = false
	knownLease := l.Known(t.Key)
	return Step{Request: &Request{Verb: GetLease, Timeout: timeout(knownLease.Failures > 0), task: t, knownLease: knownLease, conflict: writeConflict}}
}

func (l *Ledger) handleLeaseRead(r *Request, response Response, now time.Time) Step {
	key := r.task.Key
	switch {
	case response.Err != nil:
	case response.Lease == nil:
		l.compare(key, r.knownLease.Version, response.Version, now)
		l.seeLeaseMissing(key, response.Version, now)
	default:
		l.compare(key, r.knownLease.Version, protocol.Version(response.Lease.ResourceVersion), now)
		l.see(sighting{lease: response.Lease}, now)
	}
	switch {
	case r.conflict != nil:
		return l.finishAfterConflict(r.conflict, response.Err)
	case r.task.Kind == WriteTask && response.Err != nil:
		return l.retryWrite(key, nil, response.Err)
	}
	return Step{}
}

// finishAfterConflict ends a task whose write failed with a conflict, after the Lease has been read again.
func (l *Ledger) finishAfterConflict(c *conflict, readErr error) Step {
	key := c.write.task.Key
	attempt := c.write.Attempt
	state := l.of(key)
	if readErr != nil || state.Lease == attempt.Before {
		return l.retryWrite(key, attempt, cmp.Or(readErr, c.err))
	}
	// Another client wrote first. Do not report that as a failure, and retry without back-off the first time.
	state.Failures++
	state.backedOffFromConflict = state.Failures > 1
	return backoffStep(state.Failures - 1)
}
