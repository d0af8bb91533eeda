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

// Package policies shows the ledger the LeasePolicies, and writes their status. It decides nothing, and no election waits for a
// status. Without the CRD, or without permission to read it, there are simply no policies.
package policies

import (
	"context"
	"fmt"
	"sync"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// +kubebuilder:rbac:groups=lease-coordinator.dev,resources=leasepolicies,verbs=list;watch
// +kubebuilder:rbac:groups=lease-coordinator.dev,resources=leasepolicies/status,verbs=patch

var (
	policyResource  = v1alpha1.SchemeGroupVersion.WithResource("leasepolicies")
	bindingResource = admissionregistrationv1.SchemeGroupVersion.WithResource("validatingadmissionpolicybindings")
)

// firstListTimeout is how long the coordinator waits for the policies before it begins to fill vacancies without them.
const firstListTimeout = 5 * time.Second

// Controller watches on standbys, too. Its exported fields must be set.
type Controller struct {
	API dynamic.Interface
	// Namespaces are those that are coordinated; none means all. InShard narrows them further.
	Namespaces []string
	InShard    func(namespace string) bool
	// WatchesPods is set if the coordinator runs with config/pods.
	WatchesPods bool
	// Active reports whether this coordinator may write.
	Active   func() bool
	Settings func() *policy.Settings
	Update   func(func(*ledger.Ledger, time.Time))

	// watches does not change after Watch.
	watches []*watcher

	mu       sync.Mutex
	policies map[types.NamespacedName]*stored
	index    *policy.Index
	// outdated are the policies whose status is to be computed.
	outdated map[types.NamespacedName]bool
}

// stored is what the watch has shown of a policy. It is read-only.
type stored struct {
	policy  *policy.Policy
	uid     types.UID
	version string
	status  v1alpha1.LeasePolicyStatus
}

// Watch shows the ledger the policies until ctx is done. It returns once the API server has answered, so that even the first vacancy is
// filled by its policy, or has taken too long.
func (c *Controller) Watch(ctx context.Context) {
	var watches []*watcher
	namespaces := c.Namespaces
	if len(namespaces) == 0 {
		namespaces = []string{metav1.NamespaceAll}
	}
	for _, namespace := range namespaces {
		watches = append(watches, c.newWatcher(ledger.Source{Kind: "LeasePolicies", Namespace: namespace}, c.API.Resource(policyResource).Namespace(namespace), fields.Everything(), policyStore{c, namespace}))
	}
	if c.WatchesPods {
		named := fields.OneTermEqualSelector(metav1.ObjectNameField, protocol.AdoptionPolicy)
		watches = append(watches, c.newWatcher(ledger.Source{Kind: "ValidatingAdmissionPolicyBindings"}, c.API.Resource(bindingResource), named, bindingStore{c}))
	}
	c.mu.Lock()
	c.policies, c.outdated, c.watches = map[types.NamespacedName]*stored{}, map[types.NamespacedName]bool{}, watches
	c.mu.Unlock()

	for _, w := range watches {
		go w.run(ctx)
	}
	waiting, cancel := context.WithTimeout(ctx, firstListTimeout)
	defer cancel()
	for _, w := range watches {
		select {
		case <-w.answered:
		case <-waiting.Done():
			log.FromContext(ctx).Info("The API server has not answered yet; only filling vacancies until it does", "kind", w.kind)
		}
	}
}

// Relist makes the watches begin anew, after the API server's versions went back. It takes no lock, since the ledger's reports
// are passed on within Update. Call it after Watch.
func (c *Controller) Relist() {
	for _, w := range c.watches {
		w.restart()
	}
}

// Outdate has every status computed again, after the coordinator's settings have changed.
func (c *Controller) Outdate() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for key := range c.policies {
		c.outdated[key] = true
	}
}

// policyStore takes the policies of one namespace, or of all.
type policyStore struct {
	*Controller
	namespace string
}

func (s policyStore) replace(objects []*unstructured.Unstructured) {
	s.mu.Lock()
	defer s.mu.Unlock()
	listed := map[types.NamespacedName]bool{}
	for _, object := range objects {
		listed[client.ObjectKeyFromObject(object)] = true
		s.store(object)
	}
	for key := range s.policies {
		if !listed[key] && (s.namespace == metav1.NamespaceAll || s.namespace == key.Namespace) {
			delete(s.policies, key)
		}
	}
	s.show()
}

func (s policyStore) put(object *unstructured.Unstructured) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if specChanged := s.store(object); specChanged {
		s.show()
	}
}

func (s policyStore) remove(object *unstructured.Unstructured) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.policies, client.ObjectKeyFromObject(object))
	s.show()
}

func (c *Controller) store(object *unstructured.Unstructured) (specChanged bool) {
	key := client.ObjectKeyFromObject(object)
	if !c.InShard(key.Namespace) {
		return false
	}
	next := parse(object)
	before := c.policies[key]
	specChanged = before == nil || before.uid != next.uid || before.policy.Generation != next.policy.Generation
	if !specChanged {
		// The ledger tells a changed policy by its address.
		next.policy = before.policy
	}
	c.policies[key], c.outdated[key] = next, true
	return specChanged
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
	all := make([]*policy.Policy, 0, len(c.policies))
	for _, s := range c.policies {
		all = append(all, s.policy)
	}
	index := policy.NewIndex(all)
	changed := index.ChangedSince(c.index)
	c.index = index
	c.Update(func(l *ledger.Ledger, _ time.Time) { l.SeePolicies(index, changed) })
}

// bindingStore takes the binding protocol.AdoptionPolicy.
type bindingStore struct{ *Controller }

func (s bindingStore) replace(objects []*unstructured.Unstructured) {
	if len(objects) == 0 {
		s.see("")
	} else {
		s.put(objects[0])
	}
}

func (s bindingStore) put(object *unstructured.Unstructured) { s.see(object.GetUID()) }
func (s bindingStore) remove(*unstructured.Unstructured)     { s.see("") }

func (s bindingStore) see(uid types.UID) {
	s.Update(func(l *ledger.Ledger, _ time.Time) { l.SeeAdoptionPolicy(uid) })
}
