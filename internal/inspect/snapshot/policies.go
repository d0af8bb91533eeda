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

package snapshot

import (
	"context"
	"errors"
	"maps"
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// PolicyResource is the API resource of LeasePolicies.
var PolicyResource = v1alpha1.SchemeGroupVersion.WithResource("leasepolicies")

// policies are the LeasePolicies of a cluster.
type policies struct {
	objects map[types.NamespacedName]*v1alpha1.LeasePolicy
	// index is built on first use, and is nil until then.
	index  *policy.Index
	listed bool
}

// addPolicy keeps the newest copy of a policy.
func (c *Cluster) addPolicy(p *v1alpha1.LeasePolicy) {
	key := client.ObjectKeyFromObject(p)
	if c.policies.objects == nil {
		c.policies.objects = map[types.NamespacedName]*v1alpha1.LeasePolicy{}
	}
	if old := c.policies.objects[key]; old == nil || !older(p.ResourceVersion, old.ResourceVersion, false) {
		c.policies.objects[key] = p
		c.policies.index = nil
	}
}

var policySource = source{PolicyResource, v1alpha1.SchemeGroupVersion.WithKind("LeasePolicy"), "LeasePolicy", "LeasePolicies"}

// ServesPolicies reports whether the API server serves LeasePolicies. Ask before listing them: listing a kind that is not served is
// forbidden to most users, which would cause a needless warning.
func ServesPolicies(ctx context.Context, apiDiscovery *discovery.Discovery) (bool, error) {
	resource, err := apiDiscovery.Resource(ctx, PolicyResource.GroupResource())
	return resource != nil, err
}

// ErrPoliciesForbidden says that the user may not list LeasePolicies.
var ErrPoliciesForbidden = errors.New(policySource.forbiddenWarning())

// FetchPolicies reads the LeasePolicies of all namespaces or, if that is forbidden, of the given one. If that is forbidden too, it returns
// ErrPoliciesForbidden. An object that cannot be decoded is left out, and reported by Unusable.
func (c *Cluster) FetchPolicies(ctx context.Context, api dynamic.Interface, namespace string) error {
	err := c.addListing(policySource.list(ctx, api, discovery.Reach{Namespace: namespace}))
	if apierrors.IsForbidden(err) {
		return ErrPoliciesForbidden
	}
	return err
}

// PoliciesListed reports whether the LeasePolicies were listed, which means that the API server serves them and the user may read them.
func (c *Cluster) PoliciesListed() bool { return c.policies.listed }

// Policies returns the stored LeasePolicies of a namespace ("" for all), sorted by namespace and name. The caller must not modify them.
func (c *Cluster) Policies(namespace string) []*v1alpha1.LeasePolicy {
	var matching []*v1alpha1.LeasePolicy
	for _, key := range slices.SortedFunc(maps.Keys(c.policies.objects), ledger.CompareKeys) {
		if namespace == "" || key.Namespace == namespace {
			matching = append(matching, c.policies.objects[key])
		}
	}
	return matching
}

// Policy returns the stored LeasePolicy, or nil if there is none. The caller must not modify it.
func (c *Cluster) Policy(key types.NamespacedName) *v1alpha1.LeasePolicy {
	return c.policies.objects[key]
}

// WithPolicies returns the cluster as it will be once the policies are written.
func (c *Cluster) WithPolicies(newPolicies ...*v1alpha1.LeasePolicy) *Cluster {
	next := c.With()
	next.policies.objects = maps.Clone(c.policies.objects)
	next.hypothetical = true
	for _, p := range newPolicies {
		withoutStatus := *p
		withoutStatus.Status = v1alpha1.LeasePolicyStatus{}
		next.addPolicy(&withoutStatus)
	}
	return next
}

// PolicyIndex returns the index that finds the policies that match a lease.
func (c *Cluster) PolicyIndex() *policy.Index {
	if c.policies.index == nil {
		var parsed []*policy.Policy
		for _, object := range c.policies.objects {
			parsed = append(parsed, policy.Parse(object))
		}
		c.policies.index = policy.NewIndex(parsed)
	}
	return c.policies.index
}

// selectionOf returns the Pod selection of an adopted lease, or the zero value if neither the Lease nor a LeasePolicy shows an adoption.
func (c *Cluster) selectionOf(l *coordinationv1.Lease) protocol.PodSelection {
	key := client.ObjectKeyFromObject(l)
	return policy.Resolve(key, l, nil, policy.Declared{Policy: c.PolicyIndex().For(key), Published: true}).Pods.Value
}
