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

package discovery

import (
	"context"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	authorizationv1client "k8s.io/client-go/kubernetes/typed/authorization/v1"
)

// Reviews asks an API server what somebody may do.
type Reviews struct {
	Client authorizationv1client.AuthorizationV1Interface
	// User is the username in question; "" means the one that Client authenticates as.
	User string
}

// Allowed reports whether the user may do what the attributes say.
func (r Reviews) Allowed(ctx context.Context, what authorizationv1.ResourceAttributes) (bool, error) {
	if r.User == "" {
		review, err := r.Client.SelfSubjectAccessReviews().Create(ctx, &authorizationv1.SelfSubjectAccessReview{
			Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &what},
		}, metav1.CreateOptions{})
		return err == nil && review.Status.Allowed, err
	}
	review, err := r.Client.SubjectAccessReviews().Create(ctx, &authorizationv1.SubjectAccessReview{
		Spec: authorizationv1.SubjectAccessReviewSpec{ResourceAttributes: &what, User: r.User, Groups: groupsOf(r.User)},
	}, metav1.CreateOptions{})
	return err == nil && review.Status.Allowed, err
}

// Rules returns what Client itself may do in a namespace, as far as the API server's authorizers can list it.
func (r Reviews) Rules(ctx context.Context, namespace string) ([]authorizationv1.ResourceRule, error) {
	review, err := r.Client.SelfSubjectRulesReviews().Create(ctx, &authorizationv1.SelfSubjectRulesReview{
		Spec: authorizationv1.SelfSubjectRulesReviewSpec{Namespace: namespace},
	}, metav1.CreateOptions{})
	if err != nil {
		return nil, err
	}
	return review.Status.ResourceRules, nil
}

// groupsOf returns the groups that follow from a username.
func groupsOf(user string) []string {
	groups := []string{"system:authenticated"}
	if account, found := strings.CutPrefix(user, "system:serviceaccount:"); found {
		namespace, _, _ := strings.Cut(account, ":")
		groups = append(groups, "system:serviceaccounts", "system:serviceaccounts:"+namespace)
	}
	return groups
}
