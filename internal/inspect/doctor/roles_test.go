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
	"maps"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

func TestInstallationByRoles(t *testing.T) {
	role := func(namespace, lock string) *rbacv1.Role {
		return &rbacv1.Role{
			Namespace: namespace, Name: "lock",
			Rules: []rbacv1.PolicyRule{{Resources: []string{"leases"}, Verbs: []string{"update"}, ResourceNames: []string{lock}}},
		}
	}
	roles := []*rbacv1.Role{role(v1alpha1.InTreeLockNamespace, v1alpha1.InTreeLockName), role("ops", "ours"), role("team", "theirs")}
	bind := func(namespace string, to rbacv1.Subject) *rbacv1.RoleBinding {
		return &rbacv1.RoleBinding{Namespace: namespace, RoleRef: rbacv1.RoleRef{Name: "lock"}, Subjects: []rbacv1.Subject{to}}
	}
	account := func(namespace string) rbacv1.Subject {
		return rbacv1.Subject{Kind: rbacv1.ServiceAccountKind, Namespace: namespace, Name: "c"}
	}
	for name, test := range map[string]struct {
		bindings []*rbacv1.RoleBinding
		user     string
		flags    map[string]string
	}{
		"none": {},
		"static Pods": {
			[]*rbacv1.RoleBinding{bind(v1alpha1.InTreeLockNamespace, rbacv1.Subject{Kind: rbacv1.UserKind, Name: "c"})},
			"c", map[string]string{"in-tree": "replace"},
		},
		"a Deployment": {
			[]*rbacv1.RoleBinding{bind(v1alpha1.InTreeLockNamespace, account("ops")), bind("ops", account("ops"))},
			"system:serviceaccount:ops:c", map[string]string{lockNamespaceFlag: "ops", "leader-elect-resource-name": "ours"},
		},
		"one of two is in the given namespace": {
			[]*rbacv1.RoleBinding{bind("ops", account("ops")), bind("team", account("team"))},
			"system:serviceaccount:team:c", map[string]string{lockNamespaceFlag: "team", "leader-elect-resource-name": "theirs"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			found := Installation{Flags: map[string]string{}}
			found.applyGrants(lockGrants(roles, test.bindings), "team")
			if found.User != test.user || !maps.Equal(found.Flags, test.flags) {
				t.Errorf("found %s with %v, want %s with %v", found.User, found.Flags, test.user, test.flags)
			}
		})
	}
}
