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

package framework

import (
	"context"
	"errors"
	"fmt"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// AwaitRoles waits until the node's kube-apiserver enforces all Roles and RoleBindings as they are now. It learns of them by watches,
// which keep their order, so it is enough to wait for one more of each.
func (n *Node) AwaitRoles(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, StartTimeout)
	defer cancel()
	api, right := n.Client(), authorizationv1.ResourceAttributes{Namespace: metav1.NamespacePublic, Verb: "get", Resource: "markers"}
	role := &rbacv1.Role{
		Namespace: right.Namespace, GenerateName: "marker-",
		Rules: []rbacv1.PolicyRule{{APIGroups: []string{right.Group}, Resources: []string{right.Resource}, Verbs: []string{right.Verb}}},
	}
	if err := api.Create(ctx, role); err != nil {
		return fmt.Errorf("creating a marker role: %w", err)
	}
	binding := &rbacv1.RoleBinding{
		Namespace: role.Namespace, Name: role.Name,
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: role.Name},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: role.Name}},
	}
	if err := api.Create(ctx, binding); err != nil {
		return fmt.Errorf("binding a marker role: %w", err)
	}
	err := WaitFor(ctx, "roles to be enforced", func(ctx context.Context) (bool, error) {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{User: role.Name, ResourceAttributes: &right}}
		err := api.Create(ctx, review)
		return review.Status.Allowed, err
	})
	return errors.Join(err, api.Delete(ctx, binding), api.Delete(ctx, role))
}
