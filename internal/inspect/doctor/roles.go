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
	"cmp"
	"context"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/fanout"
)

// lockGrant records that RBAC permits a user to hold a coordinator's lock.
type lockGrant struct {
	user string
	lock types.NamespacedName
}

func (g lockGrant) isInTree() bool {
	return g.lock == types.NamespacedName{Namespace: v1alpha1.InTreeLockNamespace, Name: v1alpha1.InTreeLockName}
}

// readRoles finds an installation that has no running coordinator. A coordinator that stops removes its settings from its lock, and a
// static Pod leaves no object behind, but the shipped Roles still say which user may hold which lock.
func (i *Installation) readRoles(ctx context.Context, api *clients.Set, namespace string) error {
	shippedOnly := metav1.ListOptions{LabelSelector: nameLabel + "=" + coordinatorName}
	var roles []*rbacv1.Role
	var bindings []*rbacv1.RoleBinding
	var rolesErr, bindingsErr error
	fanout.All(func() {
		roles, _, rolesErr = discovery.CollectIn(ctx, shippedOnly, discovery.Reach{Namespace: namespace}, listersOf(api, rbacv1.SchemeGroupVersion.WithResource("roles")), typed[rbacv1.Role])
	}, func() {
		bindings, _, bindingsErr = discovery.CollectIn(ctx, shippedOnly, discovery.Reach{Namespace: namespace}, listersOf(api, rbacv1.SchemeGroupVersion.WithResource("rolebindings")), typed[rbacv1.RoleBinding])
	})
	i.applyGrants(lockGrants(roles, bindings), namespace)
	return cmp.Or(unanswered(rolesErr), unanswered(bindingsErr))
}

// applyGrants sets the installation's user and lock from the grants. It prefers a grant for the coordinator's own lock, because every
// installation may also hold the lock of the in-tree coordinator.
func (i *Installation) applyGrants(grants []lockGrant, namespace string) {
	ownLockGrants := slices.DeleteFunc(slices.Clone(grants), lockGrant.isInTree)
	switch {
	case len(ownLockGrants) > 0:
		grant := ownLockGrants[max(0, slices.IndexFunc(ownLockGrants, func(g lockGrant) bool { return g.lock.Namespace == namespace }))]
		i.User = grant.user
		i.setLock(grant.lock)
	case len(grants) > 0:
		i.User = grants[0].user
		i.Flags["in-tree"] = "replace"
	}
}

// lockGrants returns a grant for each Lease that a bound Role permits a user to update by name.
func lockGrants(roles []*rbacv1.Role, bindings []*rbacv1.RoleBinding) (grants []lockGrant) {
	for _, b := range bindings {
		i := slices.IndexFunc(roles, func(r *rbacv1.Role) bool { return r.Namespace == b.Namespace && r.Name == b.RoleRef.Name })
		if i < 0 || len(b.Subjects) != 1 || b.Subjects[0].Kind == rbacv1.GroupKind {
			continue
		}
		user := b.Subjects[0].Name
		if b.Subjects[0].Kind == rbacv1.ServiceAccountKind {
			user = "system:serviceaccount:" + cmp.Or(b.Subjects[0].Namespace, b.Namespace) + ":" + user
		}
		for _, rule := range roles[i].Rules {
			if slices.Contains(rule.Resources, "leases") && slices.Contains(rule.Verbs, "update") && len(rule.ResourceNames) > 0 {
				grants = append(grants, lockGrant{user, types.NamespacedName{Namespace: b.Namespace, Name: rule.ResourceNames[0]}})
			}
		}
	}
	return grants
}
