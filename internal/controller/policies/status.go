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
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy/status"
)

const (
	// batchPeriod is how long after a change a status is computed. All that changes meanwhile takes the same write.
	batchPeriod = 500 * time.Millisecond
	// resyncPeriod is how often each status is computed, since a candidate that falls silent causes no event.
	resyncPeriod = time.Minute
	// pendingPatience is how long a status stays as it is while Pods are being listed, so that a restart rewrites none.
	pendingPatience = 10 * time.Second
	// writeTimeout bounds a write, and is the time until a failed one is repeated.
	writeTimeout = 5 * time.Second
	workers      = 4
)

// progress is what Reconcile remembers of a policy.
type progress struct {
	// pendingSince is zero unless the status is being held back.
	pendingSince time.Time
	// sent is the last status that was written, and version the resourceVersion that resulted. An older CRD stores only a part of it.
	sent    v1alpha1.LeasePolicyStatus
	version string
	// failure is the error of the last write, and retryAt when to try again; both zero if it succeeded.
	failure string
	retryAt time.Time
}

// Touch has the status of the policies computed again soon.
func (c *Controller) Touch(keys ...types.NamespacedName) {
	if queue := c.queue.Load(); queue != nil {
		for _, key := range keys {
			(*queue).AddAfter(reconcile.Request{NamespacedName: key}, batchPeriod)
		}
	}
}

// TouchAll is Touch for every policy, after the coordinator has become active or its settings have changed.
func (c *Controller) TouchAll() { c.Touch(slices.Collect(maps.Keys(c.all()))...) }

// Reconcile implements reconcile.Reconciler: it writes the status of a policy if that differs from the stored one.
func (c *Controller) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	c.mu.Lock()
	s := c.policies[request.NamespacedName]
	c.mu.Unlock()
	now := time.Now()
	switch {
	case s == nil:
		return reconcile.Result{}, nil
	case !c.Active():
		*s.progress = progress{}
		return reconcile.Result{RequeueAfter: resyncPeriod}, nil
	case now.Before(s.progress.retryAt):
		return reconcile.Result{RequeueAfter: s.progress.retryAt.Sub(now)}, nil
	}
	// The API server stores whole seconds.
	next, claims := c.statusOf(s, now.Truncate(time.Second))
	again := resyncPeriod
	if !claims.expiry.IsZero() {
		again = min(again, max(claims.expiry.Sub(now), batchPeriod))
	}
	switch p := s.progress; {
	case s.hasStatus(next):
		p.pendingSince = time.Time{}
	case p.holdsBack(s.status, next, claims, now):
		again = time.Second
	default:
		if p.noteWrite(ctx, s, c.write(ctx, s, next)); p.failure != "" {
			again = writeTimeout
		}
	}
	return reconcile.Result{RequeueAfter: again}, nil
}

// hasStatus reports whether writing the status would change nothing.
func (s *stored) hasStatus(status v1alpha1.LeasePolicyStatus) bool {
	justWritten := s.version == s.progress.version && equality.Semantic.DeepEqual(status, s.progress.sent)
	return justWritten || equality.Semantic.DeepEqual(status, s.status)
}

// holdsBack records since when the status has been pending, and reports whether it is too early to say so.
func (p *progress) holdsBack(before, next v1alpha1.LeasePolicyStatus, claims openClaims, now time.Time) bool {
	if meta.FindStatusCondition(next.Conditions, v1alpha1.LeasePolicyReady).Reason != v1alpha1.PolicyPending {
		p.pendingSince = time.Time{}
		return false
	}
	p.pendingSince = cmp.Or(p.pendingSince, now)
	if meta.IsStatusConditionTrue(before.Conditions, v1alpha1.LeasePolicyStalled) {
		// A pending policy is not stalled, and the condition fails every deploy until it is removed.
		return false
	}
	// A holder that was there before this coordinator renews or expires within its claim, however long that is.
	return claims.unconfirmed || now.Sub(p.pendingSince) < pendingPatience
}

// noteWrite records the result of a write, and logs an error once.
func (p *progress) noteWrite(ctx context.Context, s *stored, err error) {
	// After a conflict, the watch shows the policy as it is now.
	if err == nil || apierrors.IsConflict(err) || ctx.Err() != nil {
		p.failure = ""
		p.retryAt = time.Time{}
		return
	}
	if err.Error() != p.failure && !apierrors.IsNotFound(err) {
		log.FromContext(ctx).Error(err, "Status of a LeasePolicy not written; retrying", "policy", s.policy.Key.String())
	}
	p.failure = err.Error()
	p.retryAt = time.Now().Add(writeTimeout)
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
	outdated := map[types.NamespacedName]bool{}
	leases := func(yield func(*election.Explanation) bool) {
		for _, key := range keys {
			var x *election.Explanation
			c.Update(func(l *ledger.Ledger, now time.Time) {
				x = l.Explain(key, settings, now)
				outdated[key] = l.PodsOutdated(key)
			})
			claims.add(x)
			if !yield(x) {
				return
			}
		}
	}
	next = status.Of(s.policy, status.Input{
		Leases: leases, Settings: settings, WatchesPods: c.WatchesPods, Stored: s.status, Now: now,
		PodsOutdated: func(key types.NamespacedName) bool { return outdated[key] },
	})
	return next, claims
}

// write replaces the status, provided that the policy is as it was seen.
func (c *Controller) write(ctx context.Context, s *stored, status v1alpha1.LeasePolicyStatus) error {
	encoded, err := json.Marshal(status)
	if err != nil {
		return fmt.Errorf("encoding the status: %w", err)
	}
	patch := fmt.Appendf(nil, `[{"op":"replace","path":"/metadata/resourceVersion","value":%q},{"op":"add","path":"/status","value":%s}]`, s.version, encoded)
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind("LeasePolicy"))
	object.SetNamespace(s.policy.Key.Namespace)
	object.SetName(s.policy.Key.Name)
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	if err := c.Client.Status().Patch(ctx, object, client.RawPatch(types.JSONPatchType, patch)); err != nil {
		return err
	}
	s.progress.sent = status
	s.progress.version = object.GetResourceVersion()
	return nil
}
