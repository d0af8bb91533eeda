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

package doctor

import (
	"context"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/fanout"
)

func (g *gatherer) readRoutes(ctx context.Context) {
	routes := &g.facts.Routes
	var err error
	routes.Services, _, err = discovery.CollectIn(ctx, metav1.ListOptions{}, discovery.Reach{Namespace: g.Namespace}, listersOf(g.api, corev1.SchemeGroupVersion.WithResource("services")), typed[corev1.Service])
	if err == nil {
		routes.Slices, _, err = discovery.CollectIn(ctx, metav1.ListOptions{}, discovery.Reach{Namespace: g.Namespace}, listersOf(g.api, discoveryv1.SchemeGroupVersion.WithResource("endpointslices")), typed[discoveryv1.EndpointSlice])
	}
	g.recordFailure(checks.PartRoutes, err)
	routes.Unknown = why(err)
}

// readRoutedPods reads the Pods' labels and annotations. Call it after readRoutes and readLeases.
func (g *gatherer) readRoutedPods(ctx context.Context) {
	routes := &g.facts.Routes
	// Listing Pods is expensive, and is needed only if some leader has recorded its Pod.
	if routes.Unknown != "" || !slices.ContainsFunc(g.facts.Leases.List, func(l *coordinationv1.Lease) bool { return l.Annotations[v1alpha1.HolderPodAnnotation] != "" }) {
		return
	}
	var err error
	routes.Pods, _, err = discovery.CollectIn(ctx, metav1.ListOptions{}, discovery.Reach{Namespace: g.Namespace}, snapshot.PodListers(g.api.Core), func(p *corev1.Pod) (metav1.ObjectMeta, bool) {
		return metav1.ObjectMeta{Namespace: p.Namespace, Name: p.Name, Labels: p.Labels, Annotations: p.Annotations}, true
	})
	g.recordFailure(checks.PartRoutes, err)
	routes.Unknown = why(err)
}

// unmatched returns the resources that fencing policies name but can never match: they are not served, or have the wrong scope.
func (g *gatherer) unmatched(ctx context.Context, policies []*admissionregistrationv1.ValidatingAdmissionPolicy) (unmatched []checks.Unmatched) {
	type target struct {
		policy   string
		resource schema.GroupResource
		scope    admissionregistrationv1.ScopeType
	}
	var targets []target
	var resources []schema.GroupResource
	for _, policy := range policies {
		for _, rule := range ptr.Deref(policy.Spec.MatchConstraints, admissionregistrationv1.MatchResources{}).ResourceRules {
			for _, name := range rule.Resources {
				// The policy fencing-leases matches nothing on purpose.
				if len(rule.APIGroups) != 1 || rule.APIGroups[0] == v1alpha1.Group || strings.ContainsAny(name+rule.APIGroups[0], "*/") {
					continue
				}
				resource := schema.GroupResource{Group: rule.APIGroups[0], Resource: name}
				targets = append(targets, target{policy.Name, resource, ptr.Deref(rule.Scope, "")})
				if !slices.Contains(resources, resource) {
					resources = append(resources, resource)
				}
			}
		}
	}
	type answer struct {
		served *metav1.APIResource
		err    error
	}
	answers := fanout.Map(fanout.Limit, resources, func(resource schema.GroupResource) answer {
		served, err := g.api.Discovery().Resource(ctx, resource)
		return answer{served, err}
	})
	for _, t := range targets {
		switch a := answers[slices.Index(resources, t.resource)]; {
		case a.err != nil && ctx.Err() != nil:
			// Other errors are ignored, since an aggregated API that is down says nothing about the policy.
			g.recordFailure(checks.PartPolicies, a.err)
		case a.err == nil && (a.served == nil || !a.served.Namespaced && t.scope == admissionregistrationv1.NamespacedScope):
			unmatched = append(unmatched, checks.Unmatched{Policy: t.policy, Resource: t.resource.String()})
		}
	}
	return unmatched
}
