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

package controller

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

const (
	// requestTimeout is how long a request may take, and slowTimeout how long one may that is repeated. The first may
	// have been lost on a dead connection, but an API server, or one of its webhooks, may also be slow, and elections
	// must survive that.
	requestTimeout = 5 * time.Second
	slowTimeout    = 10 * time.Second
	// maxPingConflicts is how many times in a row a ping is tried whose candidate changes meanwhile without answering.
	maxPingConflicts = 3
	// collectRetry is the time between attempts to delete the registration of a dead candidate.
	collectRetry = time.Minute
)

func timeout(repeated bool) time.Duration {
	if repeated {
		return slowTimeout
	}
	return requestTimeout
}

// write writes or reads the lease, as needed, when its turn comes.
func (r *Reconciler) write(ctx context.Context, logger logr.Logger, key types.NamespacedName, o *outcome) {
	o.begin()
	var err error
	r.writes.do(key, key.Namespace, true, func() time.Duration {
		var rest time.Duration
		rest, err = r.writeNow(ctx, logger, key)
		return r.rest(rest)
	}, func() {
		o.end(err)
		r.Enqueue([]types.NamespacedName{key})
	})
}

// rest returns how long a request must not be repeated. A caller that waits for the outcome does not wait for that,
// too.
func (r *Reconciler) rest(d time.Duration) time.Duration {
	if r.queue.Load() == nil {
		return 0
	}
	return d
}

// writeNow decides again, since the lease's turn may come late, and carries out a decision that writes the lease. If
// that fails, it returns how long to leave the lease alone.
func (r *Reconciler) writeNow(ctx context.Context, logger logr.Logger, key types.NamespacedName) (time.Duration, error) {
	done, active := r.Act()
	if !active {
		return 0, nil
	}
	defer done()
	var a *ledger.Attempt
	err := r.refreshIfOutdated(ctx, key)
	if err == nil {
		var act bool
		if a, _, act = r.decide(logger, key, true); !act || a.Action == election.Ping || a.Action == election.Collect {
			return 0, nil
		}
		err = r.writeLease(ctx, logger, a)
	}
	if err == nil || ctx.Err() != nil {
		return 0, err
	}
	conflict := apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) || apierrors.IsNotFound(err) && !leaseapi.NotServed(err)
	r.failed(err)
	if conflict {
		// Not an error: somebody else wrote first, which is read and decided on.
		if readErr := r.refreshLease(ctx, key); readErr != nil {
			err = readErr
		} else if a == nil || r.Observer.Known(key).Lease != a.Before {
			rest, _ := r.Observer.FailedAgain(key, true)
			return rest, nil
		}
	}
	rest, tell := r.Observer.FailedAgain(key, false)
	if tell {
		failed := telemetry.Failed{Err: err}
		if a != nil {
			failed.Lease, failed.Decision = about(a), &a.Decision
		}
		r.Outcomes.Record(logger, failed)
	}
	return rest, err
}

// failed counts a failed request. If the API server's abilities may have changed, it has them probed.
func (r *Reconciler) failed(err error) {
	reason := telemetry.FailureError
	switch {
	case leaseapi.NotServed(err):
		r.surprised()
	case apierrors.IsConflict(err), apierrors.IsAlreadyExists(err), apierrors.IsNotFound(err):
		reason = telemetry.FailureConflict
	case apierrors.IsForbidden(err):
		reason = telemetry.FailureForbidden
		r.surprised()
	}
	r.Outcomes.Record(logr.Discard(), telemetry.RequestFailed{Reason: reason})
}

// writeLease carries out a decision that changes the lease.
func (r *Reconciler) writeLease(ctx context.Context, logger logr.Logger, a *ledger.Attempt) error {
	key := a.Key()
	if !r.Observer.Begin(a) {
		return nil
	}
	known := r.Observer.Known(key)
	writing, cancel := context.WithTimeout(ctx, timeout(known.Failures > 0))
	defer cancel()
	after, err := r.carryOut(writing, a)
	if err != nil {
		r.noticed(logger, r.Observer.Failed(a))
		return err
	}
	if a.Before == nil {
		r.compare(ctx, key, known.Version, after)
	}
	seen, dropped := r.Observer.Done(a, after)
	r.Outcomes.Record(logger, telemetry.Written{Lease: after, Decision: a.Decision, VacantFor: a.Snapshot.VacantFor})
	if r.Wrote != nil {
		var annotations map[string]string
		if a.Before != nil {
			annotations = a.Before.Annotations
		}
		r.Wrote(key, a.Decision, annotations)
	}
	if dropped {
		r.Outcomes.Record(logger, telemetry.FieldsDropped{For: ledger.DroppedFor})
		r.surprised()
	}
	r.noticed(logger, seen)
	return nil
}

// carryOut makes the requests of writeLease.
func (r *Reconciler) carryOut(ctx context.Context, a *ledger.Attempt) (*coordinationv1.Lease, error) {
	before := a.Before
	if a.CreatesFirst() {
		var err error
		key := a.Key()
		if before, err = leaseapi.WriteLease(ctx, r.Client, nil, &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name}}); err != nil {
			return nil, err
		}
	}
	var base string
	if before != nil {
		base = before.ResourceVersion
	}
	return leaseapi.WriteLease(ctx, r.Client, before, a.Lease(base))
}

// ping pings the candidates that the decision names. Each has a request of its own, which delays nobody else.
func (r *Reconciler) ping(ctx context.Context, logger logr.Logger, a *ledger.Attempt, o *outcome) {
	key := a.Key()
	wanted := make(map[string]*election.Candidate, len(a.Pings))
	for _, name := range a.Pings {
		wanted[name] = nil
	}
	for i := range a.Snapshot.Candidates {
		c := &a.Snapshot.Candidates[i]
		if other, asked := wanted[c.Name]; asked && (other == nil || election.Supersedes(c, other)) {
			wanted[c.Name] = c
		}
	}
	carriedOut := sync.OnceFunc(func() { r.Outcomes.Record(logger, telemetry.CarriedOut{Key: key, Decision: a.Decision}) })
	for _, name := range a.Pings {
		c := wanted[name].Candidate
		kind, id := r.kindOf(c), c.ID()
		if kind == nil || r.asks.has(id) {
			// The kind is no longer served, and its candidates are about to be dropped. Or the candidate is already
			// being pinged.
			continue
		}
		o.begin()
		r.asks.do(id, key.Namespace, a.Undecided, func() time.Duration {
			if r.pingNow(ctx, logger, key, kind, c, a.Undecided) {
				carriedOut()
			}
			return 0
		}, func() {
			o.end(nil)
			r.Enqueue([]types.NamespacedName{key})
		})
	}
}

// pingNow moves the candidate's pingTime. The attempt is recorded first, since the candidate may answer before the API
// server does.
func (r *Reconciler) pingNow(ctx context.Context, logger logr.Logger, key types.NamespacedName, kind leaseapi.CandidateKind, c *strategy.Candidate, undecided bool) (delivered bool) {
	done, active := r.Act()
	if !active {
		return false
	}
	defer done()
	if undecided && r.writes.has(key) {
		// The decision was made before this ping's turn came.
		return false
	}
	c, pingTime, repeated := r.Observer.Pinging(c, undecided)
	if c == nil {
		return false
	}
	pinging, cancel := context.WithTimeout(ctx, timeout(repeated))
	defer cancel()
	var err error
	for range maxPingConflicts {
		if _, err = kind.Ping(pinging, r.Client, c, pingTime); err == nil {
			break
		}
		r.failed(err)
		if !apierrors.IsConflict(err) && !apierrors.IsNotFound(err) && !apierrors.IsInvalid(err) || leaseapi.NotServed(err) {
			break
		}
		// The candidate has changed or is gone, or is another one by now, whose UID is invalid. Perhaps it has just renewed.
		now, readErr := r.refreshCandidate(ctx, kind, c)
		if readErr != nil {
			err = readErr
			break
		}
		if now == nil || now.UID != c.UID || !now.Renewed.Equal(c.Renewed) {
			return false
		}
		c = now
	}
	if r.Observer.Pinged(c, err == nil) && ctx.Err() == nil {
		failed := telemetry.PingFailed{Candidate: c.Name, Err: err}
		if about := r.object(c); about != nil {
			failed.About = about
		}
		r.Outcomes.Record(logger, failed)
	}
	return err == nil
}

// collect deletes the candidates that the decision names.
func (r *Reconciler) collect(ctx context.Context, logger logr.Logger, a *ledger.Attempt, o *outcome) {
	key := a.Key()
	for _, c := range a.Dead {
		kind, id := r.kindOf(c), c.ID()
		if kind == nil || r.asks.has(id) {
			continue
		}
		one := a.Decision
		one.Dead = []*strategy.Candidate{c}
		o.begin()
		var err error
		r.asks.do(id, key.Namespace, false, func() time.Duration {
			var deleted bool
			if deleted, err = r.collectNow(ctx, kind, c); err != nil {
				r.Outcomes.Record(logger, telemetry.CollectFailed{Candidate: c.Name, Err: err, Retry: collectRetry})
				return r.rest(collectRetry)
			}
			if deleted {
				r.Outcomes.Record(logger, telemetry.CarriedOut{Key: key, Decision: one})
			}
			return 0
		}, func() {
			o.end(err)
			r.Enqueue([]types.NamespacedName{key})
		})
	}
}

func (r *Reconciler) collectNow(ctx context.Context, kind leaseapi.CandidateKind, c *strategy.Candidate) (deleted bool, _ error) {
	done, active := r.Act()
	if !active {
		return false, nil
	}
	defer done()
	deleting, cancel := context.WithTimeout(ctx, slowTimeout)
	defer cancel()
	err := kind.Delete(deleting, r.Client, c)
	switch {
	case err == nil:
		r.Enqueue(r.Observer.SeeCandidateDeleted(c))
		return true, nil
	case (apierrors.IsConflict(err) || apierrors.IsNotFound(err)) && !leaseapi.NotServed(err):
		r.failed(err)
		_, err = r.refreshCandidate(ctx, kind, c)
		return false, err
	}
	r.failed(err)
	return false, err
}

// compare notices that the API server's versions went back since that one was known.
func (r *Reconciler) compare(ctx context.Context, key types.NamespacedName, known uint64, found interface{ GetResourceVersion() string }) {
	if shown := protocol.Version(found.GetResourceVersion()); r.Observer.WentBack(known, shown) {
		r.restored(ctx, key, known, shown)
	}
}

// restored enqueues every lease after the API server's versions went back.
func (r *Reconciler) restored(ctx context.Context, key types.NamespacedName, known, shown uint64) {
	r.Outcomes.Record(log.FromContext(ctx).WithValues("lease", key.String()), telemetry.Restored{Known: known, Shown: shown})
	if r.Restored != nil {
		r.Restored(ctx)
	}
	r.Enqueue(r.Observer.Coordinated())
}

// Verify reads a lease after the watch has shown an older version than the one that is known. Either the watch lags
// behind, or the API server's versions have gone back. One read at a time is enough to find out.
func (r *Reconciler) Verify(ctx context.Context, key types.NamespacedName) {
	if !r.verifying.CompareAndSwap(false, true) {
		return
	}
	go func() {
		defer r.verifying.Store(false)
		if err := r.refreshLease(ctx, key); err != nil {
			log.FromContext(ctx).V(1).Info("Could not verify the lease", "lease", key.String(), "error", err.Error())
		}
	}()
}

func (r *Reconciler) refreshIfOutdated(ctx context.Context, key types.NamespacedName) error {
	if !r.Observer.Known(key).Outdated {
		return nil
	}
	return r.refreshLease(ctx, key)
}

// refreshLease reads the lease from the API server because what is known about it is outdated. Such a quorum read never shows
// less than was known when it began, unless etcd was restored from a backup.
func (r *Reconciler) refreshLease(ctx context.Context, key types.NamespacedName) error {
	known := r.Observer.Known(key)
	reading, cancel := context.WithTimeout(ctx, timeout(known.Failures > 0))
	defer cancel()
	lease := &coordinationv1.Lease{}
	err := r.Reader.Get(reading, key, lease)
	if apierrors.IsNotFound(err) && !leaseapi.NotServed(err) {
		// A list has a version even if it is empty. But where little is written, kube-apiserver takes 100 ms for it.
		var leases coordinationv1.LeaseList
		err = r.Reader.List(reading, &leases, client.InNamespace(key.Namespace), client.MatchingFields{"metadata.name": key.Name})
		if err == nil && len(leases.Items) == 0 {
			r.compare(ctx, key, known.Version, &leases)
			r.Observer.SeeLeaseMissing(key, protocol.Version(leases.ResourceVersion))
			return nil
		}
		if err == nil {
			lease = &leases.Items[0]
		}
	}
	if err != nil {
		return fmt.Errorf("reading lease %s: %w", key, err)
	}
	r.compare(ctx, key, known.Version, lease)
	r.Enqueue(r.Observer.SeeLease(lease).Others)
	return nil
}

// refreshCandidate reads the candidate from the API server because what is known about it is outdated. It returns nil
// if the candidate is gone.
func (r *Reconciler) refreshCandidate(ctx context.Context, kind leaseapi.CandidateKind, c *strategy.Candidate) (*strategy.Candidate, error) {
	ctx, cancel := context.WithTimeout(ctx, slowTimeout)
	defer cancel()
	obj := kind.New()
	key := types.NamespacedName{Namespace: c.Namespace, Name: c.Name}
	err := r.Reader.Get(ctx, key, obj)
	switch {
	case apierrors.IsNotFound(err) && !leaseapi.NotServed(err):
		r.Enqueue(r.Observer.SeeCandidateDeleted(c))
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("reading candidate %s after a conflict: %w", key, err)
	}
	now := kind.Candidate(obj)
	r.compare(ctx, types.NamespacedName{Namespace: c.Namespace, Name: c.LeaseName}, protocol.Version(c.ResourceVersion), obj)
	r.Enqueue(r.Observer.SeeCandidate(now, false))
	return now, nil
}
