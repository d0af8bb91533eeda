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
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy/status"
)

const (
	// batchPeriod is the delay between a change and the status update, so that changes in quick succession share one write.
	batchPeriod = 500 * time.Millisecond
	// resyncPeriod is how often each status is recomputed, because a candidate that stops responding causes no event.
	resyncPeriod = time.Minute
	// pendingGracePeriod is how long the old status is kept while Pods are being listed, so that a restart does not rewrite every status.
	pendingGracePeriod = 10 * time.Second
	// writeTimeout is the time limit for a status write, and also the delay before a failed write is retried.
	writeTimeout  = 5 * time.Second
	statusWorkers = 4
)

// writeState is what Reconcile remembers about the status writes of one policy.
type writeState struct {
	// pendingSince is when the computed status became pending. It is zero if no pending status is waiting to be written.
	pendingSince time.Time
	// lastWritten is the last status that was written, and lastWrittenVersion is the resulting resourceVersion. The stored status may differ,
	// because an older CRD drops the fields that it does not know.
	lastWritten        v1alpha1.LeasePolicyStatus
	lastWrittenVersion string
	// hasWritten is set once a write has succeeded.
	hasWritten bool
	// lastError is the error of the last write, and retryAt is when to retry. Both are zero if the write succeeded.
	lastError string
	retryAt   time.Time
}

// Touch queues a status update for the given policies.
func (c *Controller) Touch(keys ...types.NamespacedName) {
	if queue := c.queue.Load(); queue != nil {
		for _, key := range keys {
			(*queue).AddAfter(reconcile.Request{NamespacedName: key}, batchPeriod)
		}
	}
}

// TouchAll queues a status update for every policy. Call it when the coordinator becomes active, or its settings change.
func (c *Controller) TouchAll() { c.Touch(slices.Collect(maps.Keys(c.snapshot()))...) }

// Reconcile implements reconcile.Reconciler. It computes the status of a policy, and writes it if it differs from the stored status.
func (c *Controller) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	c.mu.Lock()
	cached := c.policies[request.NamespacedName]
	c.mu.Unlock()
	now := time.Now()
	switch {
	case cached == nil:
		return reconcile.Result{}, nil
	case !c.Active():
		*cached.writeState = writeState{}
		return reconcile.Result{RequeueAfter: resyncPeriod}, nil
	case now.Before(cached.writeState.retryAt):
		return reconcile.Result{RequeueAfter: cached.writeState.retryAt.Sub(now)}, nil
	}
	if !c.DryRun() {
		cached.forgetStoredWrite()
		cached.writeState.hasWritten = false
	}
	// The API server stores whole seconds.
	desired, claims := c.computeStatus(cached, now.Truncate(time.Second))
	requeueAfter := resyncPeriod
	if !claims.earliestExpiry.IsZero() {
		requeueAfter = min(requeueAfter, max(claims.earliestExpiry.Sub(now), batchPeriod))
	}
	switch state := cached.writeState; {
	case cached.hasStatus(desired):
		state.pendingSince = time.Time{}
	case c.DryRun() && cached.isOverruled():
	case state.delayPending(cached.status, desired, claims, now):
		requeueAfter = time.Second
	default:
		if state.recordWrite(ctx, cached, c.writeStatus(ctx, cached, desired)); state.lastError != "" {
			requeueAfter = writeTimeout
		}
	}
	return reconcile.Result{RequeueAfter: requeueAfter}, nil
}

// forgetStoredWrite drops the copy of the last written status once the watch has delivered an equal status, to save memory.
func (p *cachedPolicy) forgetStoredWrite() {
	if state := p.writeState; p.resourceVersion == state.lastWrittenVersion && equality.Semantic.DeepEqual(state.lastWritten, p.status) {
		state.lastWritten = v1alpha1.LeasePolicyStatus{}
		state.lastWrittenVersion = ""
	}
}

// isOverruled reports whether another coordinator has replaced the status that this one wrote. A dry run then leaves the policy to it.
func (p *cachedPolicy) isOverruled() bool {
	return p.writeState.hasWritten && p.resourceVersion != p.writeState.lastWrittenVersion && !equality.Semantic.DeepEqual(p.status, p.writeState.lastWritten)
}

// hasStatus reports whether writing the status would change nothing.
func (p *cachedPolicy) hasStatus(status v1alpha1.LeasePolicyStatus) bool {
	justWritten := p.resourceVersion == p.writeState.lastWrittenVersion && equality.Semantic.DeepEqual(status, p.writeState.lastWritten)
	return justWritten || equality.Semantic.DeepEqual(status, p.status)
}

// delayPending reports whether the desired status is pending and should not be written yet. It also updates pendingSince.
func (s *writeState) delayPending(current, desired v1alpha1.LeasePolicyStatus, claims claimSummary, now time.Time) bool {
	if meta.FindStatusCondition(desired.Conditions, v1alpha1.LeasePolicyReady).Reason != v1alpha1.PolicyPending {
		s.pendingSince = time.Time{}
		return false
	}
	s.pendingSince = cmp.Or(s.pendingSince, now)
	if meta.IsStatusConditionTrue(current.Conditions, v1alpha1.LeasePolicyStalled) {
		// Write at once: a pending policy is not stalled, and a leftover Stalled condition makes every deployment fail.
		return false
	}
	// Wait for an unconfirmed holder beyond the grace period: within its lease duration, it either renews or expires.
	return claims.unconfirmed || now.Sub(s.pendingSince) < pendingGracePeriod
}

// recordWrite records the result of a status write. A repeated error is logged only once.
func (s *writeState) recordWrite(ctx context.Context, cached *cachedPolicy, err error) {
	// A conflict needs no retry, because the watch will deliver the newer version of the policy.
	if err == nil || apierrors.IsConflict(err) || ctx.Err() != nil {
		s.lastError = ""
		s.retryAt = time.Time{}
		return
	}
	if err.Error() != s.lastError && !apierrors.IsNotFound(err) {
		log.FromContext(ctx).Error(err, "Status of a LeasePolicy not written; retrying", "policy", cached.policy.Key.String())
	}
	s.lastError = err.Error()
	s.retryAt = time.Now().Add(writeTimeout)
}

// claimSummary summarizes the leaders' claims on a policy's leases, to decide when the status must be recomputed.
type claimSummary struct {
	// earliestExpiry is the earliest time at which a claim expires without triggering an election, as on a paused lease, or an election
	// becomes overdue. It is zero if neither is ahead.
	earliestExpiry time.Time
	// unconfirmed is true if any leader has not renewed since this coordinator started.
	unconfirmed bool
}

func (c *claimSummary) add(explanation *election.Explanation) {
	if explanation.Leader() == "" {
		c.expireAt(leadership.Of(explanation, nil).Until)
		return
	}
	c.unconfirmed = c.unconfirmed || explanation.Unconfirmed
	expiresUnnoticed := explanation.Decision.RevisitAt.IsZero() || explanation.Decision.RevisitAt.After(explanation.NotBefore)
	if expiresUnnoticed {
		c.expireAt(explanation.NotBefore)
	}
}

func (c *claimSummary) expireAt(t time.Time) {
	if !t.IsZero() && (c.earliestExpiry.IsZero() || t.Before(c.earliestExpiry)) {
		c.earliestExpiry = t
	}
}

// computeStatus returns the desired status of a policy. It locks the ledger for one lease at a time, because the lock blocks all elections.
func (c *Controller) computeStatus(cached *cachedPolicy, now time.Time) (desired v1alpha1.LeasePolicyStatus, claims claimSummary) {
	settings := c.Settings()
	var keys []types.NamespacedName
	c.Update(func(l *ledger.Ledger, _ time.Time) { keys = l.LeasesOf(cached.policy) })
	podsOutdated := map[types.NamespacedName]bool{}
	leases := func(yield func(*election.Explanation) bool) {
		for _, key := range keys {
			var explanation *election.Explanation
			c.Update(func(l *ledger.Ledger, now time.Time) {
				explanation = l.Explain(key, settings, now)
				podsOutdated[key] = l.PodsOutdated(key)
			})
			claims.add(explanation)
			if !yield(explanation) {
				return
			}
		}
	}
	desired = status.Of(cached.policy, status.Input{
		Leases: leases, Settings: settings, WatchesPods: c.WatchesPods, DryRun: c.DryRun(), Stored: cached.status, Now: now,
		PodsOutdated: func(key types.NamespacedName) bool { return podsOutdated[key] },
	})
	return desired, claims
}

// writeStatus replaces the status, provided that the policy still has the cached resourceVersion.
func (c *Controller) writeStatus(ctx context.Context, cached *cachedPolicy, status v1alpha1.LeasePolicyStatus) error {
	encoded, err := json.Marshal(status)
	if err != nil {
		return fmt.Errorf("encoding the status: %w", err)
	}
	patch := fmt.Appendf(nil, `[{"op":"replace","path":"/metadata/resourceVersion","value":%q},{"op":"add","path":"/status","value":%s}]`,
		cached.resourceVersion, encoded)
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind("LeasePolicy"))
	object.SetNamespace(cached.policy.Key.Namespace)
	object.SetName(cached.policy.Key.Name)
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	if err := c.Client.Status().Patch(ctx, object, client.RawPatch(types.JSONPatchType, patch)); err != nil {
		return err
	}
	cached.writeState.lastWritten = status
	cached.writeState.hasWritten = true
	cached.writeState.lastWrittenVersion = object.GetResourceVersion()
	return nil
}
