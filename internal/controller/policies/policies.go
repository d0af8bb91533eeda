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

// Package policies supplies the ledger with the LeasePolicies, and reconciles their status. It makes no election decisions, and no election
// waits for a status update. Without the CRD, or without permission to read policies, the coordinator works without them.
package policies

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlcontroller "sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/controller"
	"github.com/lease-coordinator/coordinator/internal/controller/listwatch"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// +kubebuilder:rbac:groups=lease-coordinator.dev,resources=leasepolicies,verbs=list;watch
// +kubebuilder:rbac:groups=lease-coordinator.dev,resources=leasepolicies/status,verbs=patch

// firstListTimeout is how long the coordinator waits for the policies before it begins to fill vacancies without them.
const firstListTimeout = 5 * time.Second

// Controller watches LeasePolicies and writes their status. The watches also run on standby coordinators. Its exported fields must be set.
type Controller struct {
	Client  client.Client
	Watches *listwatch.Set
	Scope   controller.Scope
	// WatchesPods is true if the coordinator runs with --watch-pods.
	WatchesPods bool
	// Active reports whether this coordinator may write.
	Active func() bool
	// DryRun reports whether it carries out no decision.
	DryRun   func() bool
	Settings func() *policy.Settings
	Update   func(func(*ledger.Ledger, time.Time))

	// watches does not change after SetupWithManager.
	watches   []*listwatch.Watch
	awaitOnce sync.Once
	// queue is nil until the reconciler runs.
	queue atomic.Pointer[workqueue.TypedRateLimitingInterface[reconcile.Request]]

	// publishMu guards index, and ensures that the ledger receives the indexes in the order in which they were built.
	publishMu sync.Mutex
	index     *policy.Index

	mu       sync.Mutex
	policies map[types.NamespacedName]*cachedPolicy
}

// cachedPolicy is one version of a LeasePolicy, as received from the watch. It is read-only once it is in the cache.
type cachedPolicy struct {
	policy          *policy.Policy
	uid             types.UID
	resourceVersion string
	status          v1alpha1.LeasePolicyStatus
	// writeState is shared by all versions of the object. Only Reconcile accesses its contents.
	writeState *writeState
}

// SetupWithManager adds the watches and the status reconciler to a manager, and makes the ledger wait for the first lists.
func (c *Controller) SetupWithManager(mgr manager.Manager) error {
	c.policies = map[types.NamespacedName]*cachedPolicy{}
	for _, namespace := range c.Scope.Watched() {
		c.watches = append(c.watches, c.watchPolicies(namespace))
	}
	if c.WatchesPods {
		c.watches = append(c.watches, c.watchBinding())
	}
	for _, w := range c.watches {
		if err := mgr.Add(w); err != nil {
			return fmt.Errorf("adding a watch for LeasePolicies: %w", err)
		}
	}
	return builder.ControllerManagedBy(mgr).Named("leasepolicy").
		WithOptions(ctrlcontroller.Options{MaxConcurrentReconciles: statusWorkers, NeedLeaderElection: new(false), SkipNameValidation: new(true)}).
		WatchesRawSource(source.Func(func(_ context.Context, q workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
			c.queue.Store(&q)
			c.TouchAll()
			return nil
		})).
		Complete(c)
}

// AwaitAnswer blocks until the API server has answered the first lists, so that policies apply even to the first election, or until
// firstListTimeout. Only the first call waits.
func (c *Controller) AwaitAnswer(ctx context.Context) {
	c.awaitOnce.Do(func() {
		waitCtx, cancel := context.WithTimeout(ctx, firstListTimeout)
		defer cancel()
		for _, w := range c.watches {
			select {
			case <-w.Answered():
			case <-waitCtx.Done():
				log.FromContext(ctx).Info("The API server has not answered yet; only filling vacancies until it does", "kind", "LeasePolicies")
				return
			}
		}
	})
}

// watchPolicies returns a watch of the LeasePolicies in a namespace. It reads unstructured objects, because a typed list fails entirely if
// one item cannot be decoded.
func (c *Controller) watchPolicies(namespace string) *listwatch.Watch {
	ledgerSource := ledger.Policies(namespace)
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind("LeasePolicyList"))
	return c.addWatch(ledgerSource, listwatch.Source{List: list, Store: &listwatch.Mirror[cachedPolicy]{
		Keep: func(object client.Object) *cachedPolicy {
			if !c.Scope.Shard.Has(object.GetNamespace()) {
				return nil
			}
			return parsePolicy(object.(*unstructured.Unstructured))
		},
		Listed: func(before, after map[types.NamespacedName]*cachedPolicy) {
			c.applyPolicies(slices.Collect(maps.Values(after)), slices.Collect(maps.Keys(before)))
			c.Update(func(l *ledger.Ledger, _ time.Time) { l.Listed(ledgerSource) })
		},
		Changed: func(_, cached *cachedPolicy, deleted bool) {
			if deleted {
				c.applyPolicies(nil, []types.NamespacedName{cached.policy.Key})
			} else {
				c.applyPolicies([]*cachedPolicy{cached}, nil)
			}
		},
	}})
}

// watchBinding returns a watch that reports to the ledger the UID of the admission policy binding named protocol.AdoptionPolicy.
func (c *Controller) watchBinding() *listwatch.Watch {
	ledgerSource := ledger.Source{Kind: "ValidatingAdmissionPolicyBindings"}
	reportUID := func(uid types.UID) {
		c.Update(func(l *ledger.Ledger, _ time.Time) {
			l.SeeAdoptionPolicy(uid)
			l.Listed(ledgerSource)
		})
	}
	return c.addWatch(ledgerSource, listwatch.Source{
		List:   &admissionregistrationv1.ValidatingAdmissionPolicyBindingList{},
		Fields: fields.OneTermEqualSelector(metav1.ObjectNameField, protocol.AdoptionPolicy).String(),
		Store: &listwatch.Mirror[types.UID]{
			Keep: func(object client.Object) *types.UID { return new(object.GetUID()) },
			Listed: func(_, after map[types.NamespacedName]*types.UID) {
				reportUID(ptr.Deref(after[types.NamespacedName{Name: protocol.AdoptionPolicy}], ""))
			},
			Changed: func(_, uid *types.UID, deleted bool) {
				if deleted {
					uid = nil
				}
				reportUID(ptr.Deref(uid, ""))
			},
		},
	})
}

// addWatch adds a watch of the source, and makes the ledger wait for its first list under the name ledgerSource.
func (c *Controller) addWatch(ledgerSource ledger.Source, source listwatch.Source) *listwatch.Watch {
	c.Update(func(l *ledger.Ledger, _ time.Time) { l.Await(ledgerSource) })
	source.Kind = ledgerSource.Kind
	source.Namespace = ledgerSource.Namespace
	source.OnRefused = func(error) { c.Update(func(l *ledger.Ledger, _ time.Time) { l.Refused(ledgerSource) }) }
	return c.Watches.Add(source)
}

// applyPolicies caches the current policies, and deletes those in removedKeys that are not among them. It then updates the ledger if a spec
// has changed, and queues a status update for each current policy.
func (c *Controller) applyPolicies(current []*cachedPolicy, removedKeys []types.NamespacedName) {
	c.publishMu.Lock()
	defer c.publishMu.Unlock()
	if specChanged := c.updateCache(current, removedKeys); specChanged {
		c.publishIndex()
	}
	for _, cached := range current {
		c.Touch(cached.policy.Key)
	}
}

func (c *Controller) updateCache(current []*cachedPolicy, removedKeys []types.NamespacedName) (specChanged bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, cached := range current {
		before := c.policies[cached.policy.Key]
		sameObject := before != nil && before.uid == cached.uid
		if cached.writeState = new(writeState); sameObject {
			cached.writeState = before.writeState
		}
		// Compare the contents: after a restore of etcd, the same generation may have a different spec.
		if sameObject && reflect.DeepEqual(before.policy, cached.policy) {
			// Keep the pointer, because the ledger detects changed policies by comparing pointers.
			cached.policy = before.policy
		} else {
			specChanged = true
		}
	}
	for _, key := range removedKeys {
		delete(c.policies, key)
	}
	for _, cached := range current {
		c.policies[cached.policy.Key] = cached
	}
	return specChanged || len(removedKeys) > 0
}

// snapshot returns a copy of the map of cached policies.
func (c *Controller) snapshot() map[types.NamespacedName]*cachedPolicy {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.policies)
}

// parsePolicy decodes the spec and the status separately, so that a malformed status is simply overwritten.
func parsePolicy(object *unstructured.Unstructured) *cachedPolicy {
	decode := func(field string, target any) error {
		content, _ := object.Object[field].(map[string]any)
		return runtime.DefaultUnstructuredConverter.FromUnstructured(content, target)
	}
	typed := &v1alpha1.LeasePolicy{
		Namespace: object.GetNamespace(), Name: object.GetName(), Labels: object.GetLabels(),
		Generation: object.GetGeneration(), CreationTimestamp: object.GetCreationTimestamp(),
	}
	specErr := decode("spec", &typed.Spec)
	cached := &cachedPolicy{policy: policy.Parse(typed), uid: object.GetUID(), resourceVersion: object.GetResourceVersion()}
	if specErr != nil {
		cached.policy.Invalid = fmt.Sprintf("reading spec: %v", specErr)
	}
	if decode("status", &cached.status) != nil {
		cached.status = v1alpha1.LeasePolicyStatus{}
	}
	return cached
}

// publishIndex passes an index of all policies to the ledger. It builds the index before locking the ledger.
func (c *Controller) publishIndex() {
	var policies []*policy.Policy
	for _, cached := range c.snapshot() {
		policies = append(policies, cached.policy)
	}
	index := policy.NewIndex(policies)
	changed := index.ChangedSince(c.index)
	c.index = index
	c.Update(func(l *ledger.Ledger, _ time.Time) { l.SeePolicies(index, changed) })
}
