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

package telemetry

import (
	"errors"
	"fmt"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Sink receives everything that comes of coordinating leases. It logs each outcome, counts it and, if somebody may want
// to act on it, emits an event: each once, with one wording. Safe for concurrent use.
type Sink struct {
	Events  Events
	Metrics *Metrics
}

// Record reports an outcome. object returns a candidate as the object of an event; nil if its kind is no longer served.
func (s *Sink) Record(logger logr.Logger, r ledger.Report, object func(*strategy.Candidate) runtime.Object) {
	// Nearly all reports are these, and even a logger that prints nothing takes time to make.
	if o, rested := r.Outcome.(ledger.Rested); rested && !o.Blocks() && !logger.V(1).Enabled() {
		return
	}
	logger = logger.WithValues("lease", r.Key.String())
	switch o := r.Outcome.(type) {
	case ledger.Written:
		logger.Info("Decision carried out", decisionValues(o.Decision)...)
		s.Metrics.written(r.Key, o.Decision)
		if o.Action == election.Appoint {
			s.Metrics.election.Observe(o.Snapshot.VacantFor.Seconds())
		}
		s.Events.written(o.After, o.Decision)
	case ledger.CarriedOut:
		switch {
		case o.DryRun:
			logger.Info("Decision not carried out: dry run", decisionValues(o.Decision)...)
		case o.Action == election.Ping:
			logger.V(1).Info("Candidates pinged", decisionValues(o.Decision)...)
		default:
			logger.Info("Decision carried out", decisionValues(o.Decision)...)
		}
		s.Metrics.written(r.Key, o.Decision)
	case ledger.Rested:
		s.rested(logger, o.Attempt, object)
	case ledger.HeldOff:
		s.Events.heldOff(about(o.Attempt), o.Decision)
	case ledger.Conflicted:
		logger.Info("Candidates disagree about the strategy", "conflict", o.Conflict, "strategy", o.Strategy)
		s.Events.blocked(about(o.Attempt), o.ConflictWarning())
	case ledger.StrategyFailed:
		logger.Info("Strategy has failed; using a fallback", "strategy", o.Strategy, "failure", o.StrategyFailure)
		s.Events.strategyFailed(about(o.Attempt), o.StrategyFailure)
	case ledger.Lost:
		logger.V(1).Info("Term ended or renewals missed", "holder", o.Holder, "reason", o.Reason, "cause", o.Message)
		s.Events.lost(about(o.Attempt), o.Loss)
	case ledger.Noticed:
		if o.Candidate == nil {
			s.noticed(o, about(o.Attempt))
		} else if of := object(o.Candidate); of != nil {
			s.noticed(o, of)
		}
	case ledger.Began:
		if o.Appointed {
			logger.Info("Appointment taken up", "holder", o.Holder, "after", o.TakeUp.String())
		}
		s.Metrics.began(r.Key, o.Began)
	case ledger.HolderChanged:
		// Standbys see it, too.
		if s.Metrics.active.Load() {
			s.Metrics.leaderChanged(r.Key, o.Reason, o.SkewPrevented)
		}
	case ledger.WriteFailed:
		s.Metrics.failures.WithLabelValues(failureReason(o.Err)).Inc()
	case ledger.Retrying:
		s.retrying(logger, o, object)
	case ledger.PodReadFailed:
		logger.Error(o.Err, "Cannot read the holder's Pod; until that succeeds, a failover waits for the Lease to expire")
	case ledger.FieldsDropped:
		logger.Info("API server dropped fields of a Lease that it used to keep; using annotations", "for", ledger.DroppedFor.String())
	case ledger.Restored:
		logger.Error(errRestored, "API server's versions went back; observing everything afresh", "known", o.Known, "shown", o.Shown)
	case ledger.Forgotten:
		s.Metrics.Forget(r.Key)
	}
}

func (s *Sink) rested(logger logr.Logger, a *ledger.Attempt, object func(*strategy.Candidate) runtime.Object) {
	if !a.Blocks() {
		logger.V(1).Info("Nothing to do", decisionValues(a.Decision)...)
		return
	}
	logger.Info("Lease not coordinated", decisionValues(a.Decision)...)
	if election.CanExist(a.Key().Name) {
		s.Events.blocked(about(a), a.Decision)
		return
	}
	// There can be no event about such a Lease, either.
	for _, c := range a.Snapshot.Candidates {
		if of := object(c.Candidate); of != nil {
			s.Events.blocked(of, a.Decision)
		}
	}
}

func (s *Sink) retrying(logger logr.Logger, o ledger.Retrying, object func(*strategy.Candidate) runtime.Object) {
	switch {
	case o.Attempt == nil:
		logger.Error(o.Err, "Could not read the lease; retrying")
	case o.Attempt.Action == election.Collect:
		logger.Error(o.Err, "Could not delete the registration of a dead candidate; retrying", "candidate", o.Candidate.Name)
	case o.Attempt.Action == election.Ping:
		logger.Error(o.Err, "Could not ping the candidate; retrying, and continuing without it", "candidate", o.Candidate.Name)
		if of := object(o.Candidate); of != nil && refused(o.Err) {
			s.Events.refused(of, fmt.Sprintf("could not ping %s: %v", o.Candidate.Name, o.Err))
		}
	default:
		logger.Error(o.Err, "Could not carry out the decision; retrying", decisionValues(o.Attempt.Decision)...)
		if refused(o.Err) {
			s.Events.refused(about(o.Attempt), fmt.Sprintf("could not %s: %v", o.Attempt.Sentence(), o.Err))
		}
	}
}

func (s *Sink) noticed(o ledger.Noticed, of runtime.Object) {
	switch {
	case o.Stranger != "":
		s.Events.unknownStrategy(of, o.Stranger)
	case o.Warning == "":
		s.Events.priorityEnded(of, o.Candidate)
	case o.Candidate != nil && o.Candidate.Unreadable != "":
		s.Events.candidateUnreadable(of, o.Warning)
	default:
		s.Events.invalidAnnotation(of, o.Warning)
	}
}

func failureReason(err error) string {
	switch {
	case leaseapi.Conflict(err):
		return FailureConflict
	case apierrors.IsForbidden(err):
		return FailureForbidden
	}
	return FailureError
}

// about returns the lease that was decided on, or that would be created, as the object of an event. It has the newest
// resourceVersion among the lease and its candidates: of events with the same reason, object and resourceVersion,
// client-go only keeps the first note. If nobody writes the Lease, that note would soon be outdated.
func about(a *ledger.Attempt) *coordinationv1.Lease {
	about := &coordinationv1.Lease{Namespace: a.Key().Namespace, Name: a.Key().Name}
	if a.Before != nil {
		about.UID, about.ResourceVersion = a.Before.UID, a.Before.ResourceVersion
	}
	for _, c := range a.Snapshot.Candidates {
		if about.ResourceVersion == "" || protocol.Version(c.ResourceVersion) > protocol.Version(about.ResourceVersion) {
			about.ResourceVersion = c.ResourceVersion
		}
	}
	return about
}

// errRestored says what to know after etcd was restored from a backup.
var errRestored = errors.New("was etcd restored from a backup? Fencing tokens may have gone back too: systems that check them will refuse new leaders until the tokens have caught up")

// refused reports whether the API server refused the request itself, as opposed to being unavailable or busy.
func refused(err error) bool {
	var status apierrors.APIStatus
	return errors.As(err, &status) && !apierrors.IsTooManyRequests(err) && !apierrors.IsServiceUnavailable(err) &&
		!apierrors.IsServerTimeout(err) && !apierrors.IsTimeout(err)
}

func decisionValues(d election.Decision) []any {
	return []any{"action", d.Action, "reason", d.Reason, "holder", d.Holder, "candidate", d.Candidate, "strategy", d.Strategy, "decision", d.Sentence()}
}
