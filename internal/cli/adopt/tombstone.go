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

package adopt

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
)

// isStanding reports whether standing adoption would adopt a lease again: its Deployment is there, or has made one of the policies. A
// tenant, who may not list Deployments, goes by all policies of the namespace.
func (u *unadopter) isStanding(ctx context.Context, objects *cmdbase.Objects, policies []*v1alpha1.LeasePolicy) bool {
	isLabelled := func(p *v1alpha1.LeasePolicy) bool { return p.Labels[v1alpha1.StandingAdoptionLabel] == "true" }
	if objects.API == nil || !objects.PoliciesListed() || slices.ContainsFunc(policies, isLabelled) {
		return slices.ContainsFunc(policies, isLabelled)
	}
	ctx, cancel := objects.WithAnswerTimeout(ctx)
	defer cancel()
	adopters, err := snapshot.ListAdopters(ctx, objects.API)
	return len(adopters) > 0 || err != nil && slices.ContainsFunc(objects.Policies(objects.Namespace), isLabelled)
}

// withTombstones returns the changed policies with one for each lease that names only that lease and no Pods. Unlike a mark on the Lease,
// it outlasts an upgrade that deletes the Lease, and an elector that drops annotations. The tombstones come first, so that no lease is ever
// without a policy.
func withTombstones(objects *cmdbase.Objects, changed []*v1alpha1.LeasePolicy, leases []types.NamespacedName) (policies []*v1alpha1.LeasePolicy) {
	others := map[types.NamespacedName]*v1alpha1.LeasePolicy{}
	for _, p := range changed {
		others[client.ObjectKeyFromObject(p)] = p
	}
	for _, lease := range leases {
		if slices.ContainsFunc(slices.Collect(objects.PolicyIndex().Matching(lease)), func(p *policy.Policy) bool { return p.KeepsUnadopted }) {
			continue
		}
		tombstone := &v1alpha1.LeasePolicy{Namespace: lease.Namespace, Name: lease.Name}
		switch namesake := others[lease]; {
		case namesake != nil && len(namesake.Spec.Leases) == 0:
			tombstone.ObjectMeta = *namesake.ObjectMeta.DeepCopy()
			delete(others, lease)
		case objects.Policy(lease) != nil:
			tombstone.Name += ".unadopted"
		}
		tombstone.SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind("LeasePolicy"))
		metav1.SetMetaDataLabel(&tombstone.ObjectMeta, v1alpha1.StandingAdoptionLabel, "true")
		tombstone.Spec.Leases = []string{lease.Name}
		policies = append(policies, tombstone)
	}
	for _, p := range changed {
		if others[client.ObjectKeyFromObject(p)] != nil {
			policies = append(policies, p)
		}
	}
	return policies
}
