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
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
)

func (g *gatherer) readRoutes(ctx context.Context) {
	routes := &g.facts.Routes
	list := func(resource schema.GroupVersionResource, add func(*unstructured.Unstructured)) {
		if client := g.api.Dynamic.Resource(resource); routes.Unknown == "" {
			_, routes.Unknown = listAll(ctx, metav1.ListOptions{}, add, client.List, g.Namespace, client.Namespace(g.Namespace).List)
		}
	}
	list(corev1.SchemeGroupVersion.WithResource("services"), as(func(s *corev1.Service) { routes.Services = append(routes.Services, s) }))
	list(discoveryv1.SchemeGroupVersion.WithResource("endpointslices"), as(func(s *discoveryv1.EndpointSlice) { routes.Slices = append(routes.Slices, s) }))
	// Listing Pods is expensive, and is needed only if some leader has recorded its Pod.
	if slices.ContainsFunc(g.facts.Leases.List, func(l *coordinationv1.Lease) bool { return l.Annotations[v1alpha1.HolderPodAnnotation] != "" }) {
		list(corev1.SchemeGroupVersion.WithResource("pods"), func(p *unstructured.Unstructured) {
			routes.Pods = append(routes.Pods, metav1.ObjectMeta{Namespace: p.GetNamespace(), Name: p.GetName(), Labels: p.GetLabels(), Annotations: p.GetAnnotations()})
		})
	}
}

// unmatched returns the resources that a fencing policy names but can never match: they are not served, or have the wrong scope.
func (g *gatherer) unmatched(ctx context.Context, policy *admissionregistrationv1.ValidatingAdmissionPolicy) (unmatched []checks.Unmatched) {
	if policy.Spec.MatchConstraints == nil {
		return nil
	}
	for _, rule := range policy.Spec.MatchConstraints.ResourceRules {
		for _, name := range rule.Resources {
			// The policy fencing-leases matches nothing on purpose.
			if len(rule.APIGroups) != 1 || rule.APIGroups[0] == v1alpha1.Group || strings.ContainsAny(name+rule.APIGroups[0], "*/") {
				continue
			}
			resource := schema.GroupResource{Group: rule.APIGroups[0], Resource: name}
			served, err := g.api.Discovery().Resource(ctx, resource)
			if err == nil && (served == nil || !served.Namespaced && ptr.Deref(rule.Scope, "") == admissionregistrationv1.NamespacedScope) {
				unmatched = append(unmatched, checks.Unmatched{Policy: policy.Name, Resource: resource.String()})
			}
		}
	}
	return unmatched
}
