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

package policies

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy/status"
)

const (
	// roundPeriod is the time between rounds. All that has changed in between takes one write.
	roundPeriod = 500 * time.Millisecond
	// restFactor keeps the computing of statuses to a tenth of the time, however many leases a pattern matches.
	restFactor = 9
	// settling gives the ledger of a coordinator that has just started the time to see all that has been listed.
	settling = time.Second
	// resyncPeriod is how often all statuses are computed, since a candidate that falls silent causes no event.
	resyncPeriod = time.Minute
	// pendingPatience is how long a status stays as it is while Pods are being listed, so that a restart rewrites none.
	pendingPatience = 10 * time.Second
	// writeTimeout bounds a write, and is the time until a failed one is repeated.
	writeTimeout = 5 * time.Second
	writers      = 4
)

// statusWriter is the state of Controller.Start.
type statusWriter struct {
	*Controller
	// activeSince and resynced are zero while the coordinator is not active.
	activeSince, resynced time.Time
	// pendingSince and failures have only the policies whose status is being held back, or could not be written.
	pendingSince map[types.NamespacedName]time.Time
	failures     map[types.NamespacedName]failure
	// expiries has the policies whose status changes without an event unless a holder renews, and when.
	expiries map[types.NamespacedName]time.Time
}

type failure struct {
	text    string
	retryAt time.Time
}

// statusWrite is a status that differs from the stored one, and the result of writing it.
type statusWrite struct {
	*stored
	next v1alpha1.LeasePolicyStatus
	err  error
}

// NeedLeaderElection implements manager.LeaderElectionRunnable.
func (*Controller) NeedLeaderElection() bool { return false }

// Start implements manager.Runnable: it writes statuses until ctx is done. Call it after Watch.
func (c *Controller) Start(ctx context.Context) error {
	w := &statusWriter{Controller: c}
	for pause := roundPeriod; ; {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pause):
		}
		began := time.Now()
		writes := w.compute(began)
		pause = max(roundPeriod, restFactor*time.Since(began))
		w.writeAll(ctx, writes)
	}
}

// due returns the policies whose status may have changed since the last round; none unless the coordinator is active.
func (w *statusWriter) due(now time.Time) (due []*stored) {
	var touched []types.NamespacedName
	w.Update(func(l *ledger.Ledger, _ time.Time) { touched = l.Touched() })
	active := w.Active()

	w.mu.Lock()
	defer w.mu.Unlock()
	defer clear(w.outdated)
	if !active {
		*w = statusWriter{Controller: w.Controller}
		return nil
	}
	if w.activeSince = cmp.Or(w.activeSince, now); now.Sub(w.activeSince) < settling {
		return nil
	}
	for _, lease := range touched {
		for p := range w.index.Matching(lease) {
			w.outdated[p.Key] = true
		}
	}
	resync := now.Sub(w.resynced) >= resyncPeriod
	if resync {
		w.resynced, w.expiries = now, map[types.NamespacedName]time.Time{}
	}
	for key, expiry := range w.expiries {
		if now.After(expiry) {
			w.outdated[key] = true
			delete(w.expiries, key)
		}
	}
	maps.DeleteFunc(w.failures, func(key types.NamespacedName, _ failure) bool { return w.policies[key] == nil })
	for key, s := range w.policies {
		_, pending := w.pendingSince[key]
		if f, failed := w.failures[key]; failed && now.Before(f.retryAt) {
			continue
		} else if resync || w.outdated[key] || pending || failed {
			due = append(due, s)
		}
	}
	return due
}

// compute returns the statuses that have to be written.
func (w *statusWriter) compute(now time.Time) (writes []*statusWrite) {
	pendingSince := map[types.NamespacedName]time.Time{}
	for _, s := range w.due(now) {
		key := s.policy.Key
		next, claims := w.statusOf(s, now)
		if !claims.expiry.IsZero() {
			w.expiries[key] = claims.expiry
		}
		if equality.Semantic.DeepEqual(next, s.status) {
			delete(w.failures, key)
			continue
		}
		if meta.FindStatusCondition(next.Conditions, v1alpha1.LeasePolicyReady).Reason == v1alpha1.PolicyPending {
			since, known := w.pendingSince[key]
			if !known {
				since = now
			}
			// A holder that was there before this coordinator renews or expires within its claim, however long that is.
			if pendingSince[key] = since; claims.unconfirmed || now.Sub(since) < pendingPatience {
				continue
			}
		}
		writes = append(writes, &statusWrite{stored: s, next: next})
	}
	w.pendingSince = pendingSince
	return writes
}

// openClaims is what is still to be learned about the leaders of a policy's leases.
type openClaims struct {
	// expiry is the first end of a claim that no election waits for, as on a paused lease; zero if there is none.
	expiry time.Time
	// unconfirmed is set if a leader has not renewed since this coordinator started.
	unconfirmed bool
}

func (o *openClaims) add(x *election.Explanation) {
	if x.Leader() == "" {
		return
	}
	o.unconfirmed = o.unconfirmed || x.Unconfirmed
	unattended := x.Decision.RevisitAt.IsZero() || x.Decision.RevisitAt.After(x.NotBefore)
	if unattended && (o.expiry.IsZero() || x.NotBefore.Before(o.expiry)) {
		o.expiry = x.NotBefore
	}
}

// statusOf locks the ledger for one lease at a time, since elections wait meanwhile.
func (c *Controller) statusOf(s *stored, now time.Time) (next v1alpha1.LeasePolicyStatus, claims openClaims) {
	settings := c.Settings()
	var keys []types.NamespacedName
	c.Update(func(l *ledger.Ledger, _ time.Time) { keys = l.LeasesOf(s.policy) })
	leases := func(yield func(*election.Explanation) bool) {
		for _, key := range keys {
			var x *election.Explanation
			c.Update(func(l *ledger.Ledger, now time.Time) { x = l.Explain(key, settings, now) })
			claims.add(x)
			if !yield(x) {
				return
			}
		}
	}
	next = status.Of(s.policy, status.Input{Leases: leases, Settings: settings, WatchesPods: c.WatchesPods, Stored: s.status, Now: now})
	return next, claims
}

func (w *statusWriter) writeAll(ctx context.Context, writes []*statusWrite) {
	workqueue.ParallelizeUntil(ctx, writers, len(writes), func(i int) {
		if w.Active() {
			writes[i].err = w.write(ctx, writes[i])
		}
	})
	if w.failures == nil {
		w.failures = map[types.NamespacedName]failure{}
	}
	for _, write := range writes {
		key, err := write.policy.Key, write.err
		// After a conflict, the watch shows the policy as it is now.
		if err == nil || apierrors.IsConflict(err) || ctx.Err() != nil {
			delete(w.failures, key)
			continue
		}
		if err.Error() != w.failures[key].text && !apierrors.IsNotFound(err) {
			log.FromContext(ctx).Error(err, "Status of a LeasePolicy not written; retrying", "policy", key.String())
		}
		w.failures[key] = failure{text: err.Error(), retryAt: time.Now().Add(writeTimeout)}
	}
}

// write replaces the status, provided that the policy is as it was seen.
func (c *Controller) write(ctx context.Context, w *statusWrite) error {
	type operation struct {
		Op    string `json:"op"`
		Path  string `json:"path"`
		Value any    `json:"value"`
	}
	patch, err := json.Marshal([]operation{{"replace", "/metadata/resourceVersion", w.version}, {"add", "/status", w.next}})
	if err != nil {
		return fmt.Errorf("encoding the status: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	key := w.policy.Key
	_, err = c.API.Resource(policyResource).Namespace(key.Namespace).Patch(ctx, key.Name, types.JSONPatchType, patch, metav1.PatchOptions{}, "status")
	return err
}
