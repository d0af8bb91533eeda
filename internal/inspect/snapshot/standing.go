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
	"fmt"
	"maps"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/standing"
)

// ListAdopters returns the installations of standing adoption that are on.
func ListAdopters(ctx context.Context, api *clients.Set) ([]standing.Installation, error) {
	deployments := api.Dynamic.Resource(appsv1.SchemeGroupVersion.WithResource("deployments"))
	found, err := discovery.Collect(ctx, metav1.ListOptions{LabelSelector: v1alpha1.AdopterLabel + "=true"}, func(u *unstructured.Unstructured) (standing.Installation, bool) {
		var d appsv1.Deployment
		if runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &d) != nil {
			return standing.Installation{}, false
		}
		return standing.InstallationOf(&d)
	}, deployments.List)
	if err != nil {
		return nil, fmt.Errorf("looking for standing adoption: %w", err)
	}
	return found, nil
}

// ListOptedOut returns the namespaces that keep standing adoption out by their label.
func ListOptedOut(ctx context.Context, api *clients.Set) ([]string, error) {
	names, err := discovery.Collect(ctx, metav1.ListOptions{LabelSelector: v1alpha1.StandingAdoptionLabel + "=false"},
		func(n *corev1.Namespace) (string, bool) { return n.Name, true }, api.Core.Namespaces().List)
	if err != nil {
		return nil, fmt.Errorf("listing Namespaces: %w", err)
	}
	return names, nil
}

// WithoutAdoptions returns the cluster as it would be if the policies had never adopted the Leases of their names.
func (c *Cluster) WithoutAdoptions(keys []types.NamespacedName) *Cluster {
	next := c.With()
	next.policies.objects, next.policies.index = maps.Clone(c.policies.objects), nil
	for _, key := range keys {
		delete(next.policies.objects, key)
		if lease := c.leases[key].DeepCopy(); lease != nil {
			delete(lease.Labels, v1alpha1.SteeredLabel)
			protocol.PodSelection{}.Notes().Annotate(lease)
			next.leases[key] = lease
		}
	}
	return next
}
