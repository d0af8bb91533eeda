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

	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
)

// reviewPermissions asks the API server which permissions the candidate has.
func (l *loop) reviewPermissions() {
	l.runInquiry(&l.reviews, func() (recordResult func()) {
		denied, err := l.c.deniedPermissions(l.base)
		var review candidacy.ReviewState
		switch {
		case err == nil:
			review = candidacy.Reviewed
		case mayBeWebhookFailure(err):
			review = candidacy.ReviewFailed
		case apierrors.IsNotFound(err), refused(err) && !apierrors.IsUnauthorized(err):
			// A 401 means that the credentials were rejected, not that the API server refuses access reviews.
			l.log.V(1).Info("The API server does not review permissions", "reason", err.Error())
			review = candidacy.Unreviewable
			err = nil
		}
		l.report(reviewingRights, err)
		return func() {
			// Keep an earlier result if the review is refused now: an API server that has answered before refuses only while it starts.
			hasResult := l.fitness.ReviewState == candidacy.Reviewed || l.fitness.ReviewState == candidacy.Unreviewable
			if review == candidacy.Reviewed || review != candidacy.Unreviewed && !hasResult {
				l.fitness.ReviewState = review
				l.fitness.Denied = denied
			}
		}
	})
}

// deniedPermissions returns the candidate's permissions that the API server denies. If all are granted, it makes only one request.
func (c *Candidate) deniedPermissions(ctx context.Context) ([]candidacy.Permission, error) {
	var required []rbac.Right
	for _, r := range candidacy.RequiredPermissions() {
		required = append(required, c.scopedPermission(r))
	}
	err := rbac.Check(ctx, accessReviewer{c.api}, required, c.config.Namespace)
	var denied rbac.MissingError
	if !errors.As(err, &denied) {
		return nil, err
	}
	return slices.DeleteFunc(candidacy.RequiredPermissions(), func(r candidacy.Permission) bool {
		return !slices.ContainsFunc(denied.Missing, func(d rbac.Right) bool {
			return r == candidacy.Permission{Verb: d.Verb, Group: d.Group, Resource: d.Resource}
		})
	}), nil
}

// scopedPermission restricts a permission to this candidate's namespace and object name, as a Role may do.
func (c *Candidate) scopedPermission(permission candidacy.Permission) rbac.Right {
	scoped := rbac.Right{Verb: permission.Verb, Group: permission.Group, Resource: permission.Resource, Namespace: c.config.Namespace}
	switch {
	case permission.Verb == "create":
		// RBAC cannot restrict "create" to a resource name.
	case permission.Resource == candidacy.Leases:
		scoped.Name = c.config.LeaseName
	default:
		scoped.Name = c.Identity()
	}
	return scoped
}

// accessReviewer implements rbac.Reviews, and repeats a review that goes unanswered. Kubernetes lets every authenticated client review
// its own permissions.
type accessReviewer struct{ api *api }

// Allowed implements rbac.Reviews.
func (r accessReviewer) Allowed(ctx context.Context, attributes authorizationv1.ResourceAttributes) (bool, error) {
	return persist(ctx, r.api, func(ctx context.Context) (bool, error) { return r.api.reviews.Allowed(ctx, attributes) })
}

// Rules implements rbac.Reviews.
func (r accessReviewer) Rules(ctx context.Context, namespace string) ([]authorizationv1.ResourceRule, error) {
	return persist(ctx, r.api, func(ctx context.Context) ([]authorizationv1.ResourceRule, error) {
		return r.api.reviews.Rules(ctx, namespace)
	})
}
