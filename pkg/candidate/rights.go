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

package candidate

import (
	"context"
	"errors"
	"slices"

	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
)

// reviewRights asks the API server which rights the candidate has.
func (l *loop) reviewRights() {
	l.inquire(&l.reviews, func() (record func()) {
		denied, err := l.c.deniedRights(l.base)
		review := candidacy.Reviewed
		// Rejected credentials say nothing about reviews.
		if apierrors.IsNotFound(err) || refused(err) && !apierrors.IsUnauthorized(err) {
			l.log.V(1).Info("The API server does not review permissions", "reason", err.Error())
			review = candidacy.Unreviewable
			err = nil
		}
		l.report(reviewingRights, err)
		return func() {
			// An API server that has answered before refuses only while it starts.
			if err == nil && (review == candidacy.Reviewed || l.fitness.Review == candidacy.Unreviewed) {
				l.fitness.Review = review
				l.fitness.Denied = denied
			}
		}
	})
}

// deniedRights returns those of a candidate's rights that the API server does not grant. If it grants all, that takes one request.
func (c *Candidate) deniedRights(ctx context.Context) ([]candidacy.Right, error) {
	var wanted []rbac.Right
	for _, r := range candidacy.Rights() {
		wanted = append(wanted, c.right(r))
	}
	err := rbac.Check(ctx, reviews{c.api}, wanted, c.config.Namespace)
	var denied rbac.MissingError
	if !errors.As(err, &denied) {
		return nil, err
	}
	return slices.DeleteFunc(candidacy.Rights(), func(r candidacy.Right) bool {
		return !slices.ContainsFunc(denied.Missing, func(d rbac.Right) bool {
			return r == candidacy.Right{Verb: d.Verb, Group: d.Group, Resource: d.Resource}
		})
	}), nil
}

// right returns a right for this candidate's own objects, to which a Role may restrict it.
func (c *Candidate) right(r candidacy.Right) rbac.Right {
	right := rbac.Right{Verb: r.Verb, Group: r.Group, Resource: r.Resource, Namespace: c.config.Namespace}
	switch {
	case r.Verb == "create":
		// It cannot be restricted to a name.
	case r.Resource == candidacy.Leases:
		right.Name = c.config.LeaseName
	default:
		right.Name = c.Identity()
	}
	return right
}

// reviews implements rbac.Reviews. Kubernetes lets every authenticated client ask about itself.
type reviews struct{ api *api }

// Allowed implements rbac.Reviews.
func (r reviews) Allowed(ctx context.Context, what authorizationv1.ResourceAttributes) (bool, error) {
	review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &what}}
	err := r.ask(ctx, "SelfSubjectAccessReview", "selfsubjectaccessreviews", review)
	return review.Status.Allowed, err
}

// Rules implements rbac.Reviews.
func (r reviews) Rules(ctx context.Context, namespace string) ([]authorizationv1.ResourceRule, error) {
	review := &authorizationv1.SelfSubjectRulesReview{Spec: authorizationv1.SelfSubjectRulesReviewSpec{Namespace: namespace}}
	err := r.ask(ctx, "SelfSubjectRulesReview", "selfsubjectrulesreviews", review)
	return review.Status.ResourceRules, err
}

// ask sends a review, and fills in the answer.
func (r reviews) ask(ctx context.Context, kind, resource string, review runtime.Object) error {
	version := authorizationv1.SchemeGroupVersion
	review.GetObjectKind().SetGroupVersionKind(version.WithKind(kind))
	question, err := runtime.DefaultUnstructuredConverter.ToUnstructured(review)
	if err != nil {
		return err
	}
	answer, err := persist(ctx, r.api, func(ctx context.Context) (*unstructured.Unstructured, error) {
		return r.api.dynamic.Resource(version.WithResource(resource)).Create(ctx, &unstructured.Unstructured{Object: question}, metav1.CreateOptions{})
	})
	if err != nil {
		return err
	}
	return runtime.DefaultUnstructuredConverter.FromUnstructured(answer.Object, review)
}
