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

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// candidateTask identifies a task about a candidate. A deletion that rests after a failure must not hold up a ping, for which an election may wait.
type candidateTask struct {
	kind      TaskKind
	candidate strategy.ID
}

// addCandidateTask adds a task about a candidate, unless there is one of that kind.
func (l *Ledger) addCandidateTask(kind TaskKind, a *Attempt, c *strategy.Candidate) {
	task := candidateTask{kind, c.ID()}
	if l.asked[task] {
		return
	}
	l.asked[task] = true
	l.ready.Tasks = append(l.ready.Tasks, Task{Kind: kind, Key: a.Key(), Candidate: c, Urgent: kind == PingTask && a.Undecided, attempt: a})
}

func (l *Ledger) startPing(t Task, now time.Time) Step {
	of := l.of(t.Key)
	known := l.same(t.Candidate)
	decidedMeanwhile := t.attempt.Undecided && (of.write != noWrite || !of.observed.Pinging())
	if known == nil || decidedMeanwhile {
		return Step{}
	}
	r := &Request{
		Verb: PingCandidate, Timeout: timeout(known.observed.Undelivered()), Attempt: t.attempt,
		Candidate: known.candidate, PingTime: election.PingTime(known.facts(), now), task: t, triesLeft: maxPingConflicts - 1,
	}
	// Recorded first, since the candidate may answer before the API server does.
	known.observed = known.observed.Ping(now)
	return Step{Request: r}
}

func (l *Ledger) pingSent(r *Request, err error, now time.Time) Step {
	if err != nil {
		l.report(r.task.Key, WriteFailed{err})
	}
	// The UID is invalid if the candidate is another one by now.
	if leaseapi.Conflict(err) || apierrors.IsInvalid(err) {
		return readCandidate(r, err)
	}
	return l.endPing(r, err, now)
}

// endPing records whether the ping was delivered.
func (l *Ledger) endPing(r *Request, err error, now time.Time) Step {
	a := r.Attempt
	known := l.same(r.Candidate)
	l.of(a.Key()).failed(err, now)
	if err == nil && !a.reported {
		a.reported = true
		l.report(a.Key(), CarriedOut{Decision: a.Decision})
	}
	switch {
	case known == nil:
	case err == nil:
		known.observed = known.observed.PingDelivered(now)
	default:
		var first bool
		known.observed, first = known.observed.PingFailed(now)
		if first {
			l.report(a.Key(), Retrying{a, r.Candidate, err})
		}
	}
	return Step{}
}

func (l *Ledger) deletionSent(r *Request, err error, now time.Time) Step {
	if err == nil {
		l.SeeCandidateDeleted(r.Candidate, now)
		l.report(r.task.Key, CarriedOut{Decision: r.Attempt.Decision})
		return Step{}
	}
	l.report(r.task.Key, WriteFailed{err})
	if leaseapi.Conflict(err) {
		return readCandidate(r, err)
	}
	if known := l.same(r.Candidate); known != nil {
		known.observed = known.observed.DeletionFailed()
	}
	return l.retryDeletion(r, err)
}

func (l *Ledger) retryDeletion(r *Request, err error) Step {
	l.report(r.task.Key, Retrying{r.Attempt, r.Candidate, err})
	return Step{Rest: collectRetry}
}

// readCandidate follows up a write that has met a conflict.
func readCandidate(write *Request, err error) Step {
	return Step{Request: &Request{Verb: GetCandidate, Timeout: slowTimeout, Candidate: write.Candidate, task: write.task, conflict: &conflict{write, err}}}
}

func (l *Ledger) candidateRead(r *Request, got Response, now time.Time) Step {
	if got.Err == nil {
		l.seeCandidateRead(r, got.Candidate, now)
	}
	write := r.conflict.write
	known := l.same(r.Candidate)
	switch {
	case write.Verb == DeleteCandidate && got.Err != nil:
		return l.retryDeletion(write, got.Err)
	case write.Verb == DeleteCandidate:
		return Step{}
	case got.Err == nil && known != nil && write.triesLeft > 0:
		again := *write
		again.Candidate = known.candidate
		again.triesLeft = write.triesLeft - 1
		return Step{Request: &again}
	}
	return l.endPing(write, cmp.Or(got.Err, r.conflict.err), now)
}

// seeCandidateRead records what a read has shown; nil if the candidate is gone.
func (l *Ledger) seeCandidateRead(r *Request, is *strategy.Candidate, now time.Time) {
	was := r.Candidate
	if is == nil {
		l.SeeCandidateDeleted(was, now)
		return
	}
	// A version that was forgotten after a restore would reveal the same restore again.
	if known := l.registered[was.ID()]; known != nil && known.version == protocol.Version(was.ResourceVersion) {
		l.compare(r.task.Key, known.version, protocol.Version(is.ResourceVersion), now)
	}
	l.SeeCandidate(is, false, now)
}
