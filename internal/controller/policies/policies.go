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

// Package policies shows the ledger the LeasePolicies, and reconciles their status. It decides nothing, and no election waits for a
// status. Without the CRD, or without permission to read it, the coordinator works without policies.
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

// Controller watches on standbys, too. Its exported fields must be set.
type Controller struct {
	Client  client.Client
	Watches *listwatch.Set
	Scope   controller.Scope
	// WatchesPods is set if the coordinator runs with config/pods.
	WatchesPods bool
	// Active reports whether this coordinator may write.
	Active   func() bool
	Settings func() *policy.Settings
	Update   func(func(*ledger.Ledger, time.Time))

	// watches does not change after SetupWithManager.
	watches []*listwatch.Watch
	awaited sync.Once
	// queue is nil until the reconciler runs.
	queue atomic.Pointer[workqueue.TypedRateLimitingInterface[reconcile.Request]]

	// showing is held while the ledger is shown policies, so that it gets the indexes in order.
	showing sync.Mutex
	index   *policy.Index

	mu       sync.Mutex
	policies map[types.NamespacedName]*stored
}

// stored is what the watch has shown of a policy. It is read-only.
type stored struct {
	policy  *policy.Policy
	uid     types.UID
	version string
	status  v1alpha1.LeasePolicyStatus
	// progress is shared by all versions of the object, and belongs to Reconcile.
	progress *progress
}

// SetupWithManager adds the watches and the reconciler of statuses to a manager, and makes the ledger wait for the lists.
func (c *Controller) SetupWithManager(mgr manager.Manager) error {
	c.policies = map[types.NamespacedName]*stored{}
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
		WithOptions(ctrlcontroller.Options{MaxConcurrentReconciles: workers, NeedLeaderElection: new(false), SkipNameValidation: new(true)}).
		WatchesRawSource(source.Func(func(_ context.Context, q workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
			c.queue.Store(&q)
			c.TouchAll()
			return nil
		})).
		Complete(c)
}

// AwaitAnswer returns once the API server has answered the first lists, so that even the first vacancy is filled by its policy, or has
// taken too long. It waits only once.
func (c *Controller) AwaitAnswer(ctx context.Context) {
	c.awaited.Do(func() {
		waiting, cancel := context.WithTimeout(ctx, firstListTimeout)
		defer cancel()
		for _, w := range c.watches {
			select {
			case <-w.Answered():
			case <-waiting.Done():
				log.FromContext(ctx).Info("The API server has not answered yet; only filling vacancies until it does", "kind", "LeasePolicies")
				return
			}
		}
	})
}

// watchPolicies reads them unstructured, since a typed list fails as a whole if one of its objects does not fit.
func (c *Controller) watchPolicies(namespace string) *listwatch.Watch {
	input := ledger.Source{Kind: "LeasePolicies", Namespace: namespace}
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind("LeasePolicyList"))
	return c.watch(input, listwatch.Source{List: list, Store: &listwatch.Mirror[stored]{
		Keep: func(object client.Object) *stored {
			if !c.Scope.Shard.Has(object.GetNamespace()) {
				return nil
			}
			return parse(object.(*unstructured.Unstructured))
		},
		Listed: func(before, after map[types.NamespacedName]*stored) {
			c.store(slices.Collect(maps.Values(after)), slices.Collect(maps.Keys(before)))
			c.Update(func(l *ledger.Ledger, _ time.Time) { l.Listed(input) })
		},
		Changed: func(_, s *stored, deleted bool) {
			if deleted {
				c.store(nil, []types.NamespacedName{s.policy.Key})
			} else {
				c.store([]*stored{s}, nil)
			}
		},
	}})
}

// watchBinding shows the ledger the UID of the binding protocol.AdoptionPolicy.
func (c *Controller) watchBinding() *listwatch.Watch {
	input := ledger.Source{Kind: "ValidatingAdmissionPolicyBindings"}
	see := func(uid types.UID) {
		c.Update(func(l *ledger.Ledger, _ time.Time) {
			l.SeeAdoptionPolicy(uid)
			l.Listed(input)
		})
	}
	return c.watch(input, listwatch.Source{
		List:   &admissionregistrationv1.ValidatingAdmissionPolicyBindingList{},
		Fields: fields.OneTermEqualSelector(metav1.ObjectNameField, protocol.AdoptionPolicy).String(),
		Store: &listwatch.Mirror[types.UID]{
			Keep: func(object client.Object) *types.UID { return new(object.GetUID()) },
			Listed: func(_, after map[types.NamespacedName]*types.UID) {
				see(ptr.Deref(after[types.NamespacedName{Name: protocol.AdoptionPolicy}], ""))
			},
			Changed: func(_, uid *types.UID, deleted bool) {
				if deleted {
					uid = nil
				}
				see(ptr.Deref(uid, ""))
			},
		},
	})
}

// watch completes the source of one of the ledger's inputs.
func (c *Controller) watch(input ledger.Source, source listwatch.Source) *listwatch.Watch {
	c.Update(func(l *ledger.Ledger, _ time.Time) { l.Await(input) })
	source.Kind = input.Kind
	source.Namespace = input.Namespace
	source.Refused = func(error) { c.Update(func(l *ledger.Ledger, _ time.Time) { l.Refused(input) }) }
	return c.Watches.Add(source)
}

// store takes policies as they are now. Those of the former keys that are not among them are gone.
func (c *Controller) store(present []*stored, former []types.NamespacedName) {
	c.showing.Lock()
	defer c.showing.Unlock()
	if specChanged := c.replace(present, former); specChanged {
		c.show()
	}
	for _, s := range present {
		c.Touch(s.policy.Key)
	}
}

func (c *Controller) replace(present []*stored, former []types.NamespacedName) (specChanged bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range present {
		before := c.policies[s.policy.Key]
		sameObject := before != nil && before.uid == s.uid
		if s.progress = new(progress); sameObject {
			s.progress = before.progress
		}
		// After a restore of etcd, a generation may be given to another spec.
		if sameObject && reflect.DeepEqual(before.policy, s.policy) {
			// The ledger tells a changed policy by its address.
			s.policy = before.policy
		} else {
			specChanged = true
		}
	}
	for _, key := range former {
		delete(c.policies, key)
	}
	for _, s := range present {
		c.policies[s.policy.Key] = s
	}
	return specChanged || len(former) > 0
}

// all returns the policies as they are now.
func (c *Controller) all() map[types.NamespacedName]*stored {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.policies)
}

// parse reads the spec and the status separately, so that a status that cannot be read is just overwritten.
func parse(object *unstructured.Unstructured) *stored {
	decode := func(field string, into any) error {
		content, _ := object.Object[field].(map[string]any)
		return runtime.DefaultUnstructuredConverter.FromUnstructured(content, into)
	}
	typed := &v1alpha1.LeasePolicy{ObjectMeta: metav1.ObjectMeta{
		Namespace: object.GetNamespace(), Name: object.GetName(), Generation: object.GetGeneration(), CreationTimestamp: object.GetCreationTimestamp(),
	}}
	unreadable := decode("spec", &typed.Spec)
	s := &stored{policy: policy.Parse(typed), uid: object.GetUID(), version: object.GetResourceVersion()}
	if unreadable != nil {
		s.policy.Invalid = fmt.Sprintf("reading spec: %v", unreadable)
	}
	if decode("status", &s.status) != nil {
		s.status = v1alpha1.LeasePolicyStatus{}
	}
	return s
}

// show gives the ledger all policies. The index is built before the ledger is locked.
func (c *Controller) show() {
	var all []*policy.Policy
	for _, s := range c.all() {
		all = append(all, s.policy)
	}
	index := policy.NewIndex(all)
	changed := index.ChangedSince(c.index)
	c.index = index
	c.Update(func(l *ledger.Ledger, _ time.Time) { l.SeePolicies(index, changed) })
}
