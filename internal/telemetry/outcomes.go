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
	"time"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Sink receives everything that comes of coordinating leases. It logs each outcome, counts it and, if somebody may want
// to act on it, emits an event: each once, with one wording. Safe for concurrent use.
type Sink struct {
	Events  Events
	Metrics *Metrics
	// Listeners are called with each outcome after that. They must not block.
	Listeners []func(Outcome)
}

// Outcome is one of the types below.
type Outcome interface {
	record(*Sink, logr.Logger)
}

// Record reports an outcome. The logger names the lease.
func (s *Sink) Record(logger logr.Logger, o Outcome) {
	o.record(s, logger)
	for _, listen := range s.Listeners {
		listen(o)
	}
}

// Written: a decision changed the lease.
type Written struct {
	// Lease is as the API server has it now.
	Lease    *coordinationv1.Lease
	Decision election.Decision
	// VacantFor is how long the lease was vacant before an appointment.
	VacantFor time.Duration
}

func (o Written) record(s *Sink, logger logr.Logger) {
	logger.Info("Decision carried out", decisionValues(o.Decision)...)
	s.Metrics.written(types.NamespacedName{Namespace: o.Lease.Namespace, Name: o.Lease.Name}, o.Decision)
	if o.Decision.Action == election.Appoint {
		s.Metrics.election.Observe(o.VacantFor.Seconds())
	}
	s.Events.written(o.Lease, o.Decision)
}

// CarriedOut: a decision about one or more candidates was carried out; or, in a dry run, any decision would have been.
type CarriedOut struct {
	Key      types.NamespacedName
	Decision election.Decision
	DryRun   bool
}

func (o CarriedOut) record(s *Sink, logger logr.Logger) {
	switch {
	case o.DryRun:
		logger.Info("Decision not carried out: dry run", decisionValues(o.Decision)...)
	case o.Decision.Action == election.Ping:
		logger.V(1).Info("Candidates pinged", decisionValues(o.Decision)...)
	default:
		logger.Info("Decision carried out", decisionValues(o.Decision)...)
	}
	s.Metrics.written(o.Key, o.Decision)
}

// Rested: there is nothing to do, for another reason than before.
type Rested struct {
	// About are the objects to attach an event to, if somebody may want the lease led.
	About    []runtime.Object
	Decision election.Decision
}

func (o Rested) record(s *Sink, logger logr.Logger) {
	if !o.Decision.Blocks() {
		logger.V(1).Info("Nothing to do", decisionValues(o.Decision)...)
		return
	}
	logger.Info("Lease not coordinated", decisionValues(o.Decision)...)
	for _, about := range o.About {
		s.Events.blocked(about, o.Decision)
	}
}

// HeldOff: a healthy leader is not interrupted for a better candidate, because that one is on probation.
type HeldOff struct {
	Lease    *coordinationv1.Lease
	Decision election.Decision
}

func (o HeldOff) record(s *Sink, _ logr.Logger) { s.Events.heldOff(o.Lease, o.Decision) }

// TakenUp: an appointee leads now.
type TakenUp struct {
	Holder string
	// After is how long it took, Leaderless how long nobody had led before that, and HandOff how long ago the previous
	// term was ended; 0 if neither happened.
	After, Leaderless, HandOff time.Duration
}

func (o TakenUp) record(s *Sink, logger logr.Logger) {
	logger.Info("Appointment taken up", "holder", o.Holder, "after", o.After.String())
	s.Metrics.takenUp(o)
}

// HolderChanged: somebody other than this coordinator has named a new holder.
type HolderChanged struct {
	Key    types.NamespacedName
	Reason string
}

func (o HolderChanged) record(s *Sink, _ logr.Logger) {
	// Standbys see it, too.
	if s.Metrics.active.Load() {
		s.Metrics.leaderChanges.WithLabelValues(o.Key.Namespace, o.Key.Name, o.Reason).Inc()
	}
}

// Failed: a decision could not be carried out and is retried. It is reported once, however many attempts fail.
type Failed struct {
	Lease *coordinationv1.Lease
	// Decision is nil if the lease could not even be read.
	Decision *election.Decision
	Err      error
}

func (o Failed) record(s *Sink, logger logr.Logger) {
	if o.Decision == nil {
		logger.Error(o.Err, "Could not read the lease; retrying")
		return
	}
	logger.Error(o.Err, "Could not carry out the decision; retrying", decisionValues(*o.Decision)...)
	if refused(o.Err) {
		s.Events.refused(o.Lease, fmt.Sprintf("could not %s: %v", o.Decision.Sentence(), o.Err))
	}
}

// PingFailed: a candidate could not be pinged, and the ping is retried. It is reported once, too.
type PingFailed struct {
	// About is the candidate's object; nil if its kind is not served any more.
	About     runtime.Object
	Candidate string
	Err       error
}

func (o PingFailed) record(s *Sink, logger logr.Logger) {
	logger.Error(o.Err, "Could not ping the candidate; retrying, and continuing without it", "candidate", o.Candidate)
	if o.About != nil && refused(o.Err) {
		s.Events.refused(o.About, fmt.Sprintf("could not ping %s: %v", o.Candidate, o.Err))
	}
}

// CollectFailed: the registration of a dead candidate could not be deleted.
type CollectFailed struct {
	Candidate string
	Err       error
	// Retry is how long it takes until the next attempt.
	Retry time.Duration
}

func (o CollectFailed) record(_ *Sink, logger logr.Logger) {
	logger.Error(o.Err, "Could not delete the registration of a dead candidate; retrying", "candidate", o.Candidate, "after", o.Retry.String())
}

// RequestFailed: a write failed, for one of the reasons that begin with Failure. Its consequences are reported
// separately.
type RequestFailed struct{ Reason string }

func (o RequestFailed) record(s *Sink, _ logr.Logger) {
	s.Metrics.failures.WithLabelValues(o.Reason).Inc()
}

// FieldsDropped: the API server dropped fields of a Lease that it was believed to keep.
type FieldsDropped struct {
	// For is how long annotations are used instead.
	For time.Duration
}

func (o FieldsDropped) record(_ *Sink, logger logr.Logger) {
	logger.Info("API server dropped fields of a Lease that it used to keep; using annotations", "for", o.For.String())
}

// Noticed: the owner of a lease or a candidate should know something about it.
type Noticed struct {
	About runtime.Object
	// Candidate is the candidate that it is about; nil for the Lease.
	Candidate *strategy.Candidate
	// Warning describes invalid values, and Stranger a strategy that nobody else seems to mean. If both are "", the
	// candidate's priority has ended.
	Warning, Stranger string
}

func (o Noticed) record(s *Sink, _ logr.Logger) {
	switch {
	case o.Stranger != "":
		s.Events.unknownStrategy(o.About, o.Stranger)
	case o.Warning == "":
		s.Events.priorityEnded(o.About, o.Candidate)
	case o.Candidate != nil && o.Candidate.Unreadable != "":
		s.Events.candidateUnreadable(o.About, o.Warning)
	default:
		s.Events.invalidAnnotation(o.About, o.Warning)
	}
}

// Restored: the API server's versions went back.
type Restored struct {
	// Known is the newest version that was known, and Shown the one that the API server returns now.
	Known, Shown uint64
}

// errRestored says what to know after etcd was restored from a backup.
var errRestored = errors.New("was etcd restored from a backup? Fencing tokens may have gone back, too, and receivers refuse new leaders until they have caught up")

func (o Restored) record(_ *Sink, logger logr.Logger) {
	logger.Error(errRestored, "API server's versions went back; observing everything afresh", "known", o.Known, "shown", o.Shown)
}

// refused reports whether the API server refused the request itself, as opposed to being unavailable or busy.
func refused(err error) bool {
	var status apierrors.APIStatus
	return errors.As(err, &status) && !apierrors.IsTooManyRequests(err) && !apierrors.IsServiceUnavailable(err) &&
		!apierrors.IsServerTimeout(err) && !apierrors.IsTimeout(err)
}

func decisionValues(d election.Decision) []any {
	return []any{"action", d.Action, "reason", d.Reason, "holder", d.Holder, "candidate", d.Candidate, "strategy", d.Strategy, "decision", d.Sentence()}
}
