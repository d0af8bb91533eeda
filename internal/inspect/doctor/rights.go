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
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/controller/workloads"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/fanout"
	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
)

// readRightsUnlessHung reports whether access reviews are answered. Webhooks see them too, and everything else must still be reported.
// awaitWrites returns once the dry-run writes have been timed.
func (g *gatherer) readRightsUnlessHung(ctx context.Context, awaitWrites func()) (answered bool) {
	first := g.ownRights()[0]
	took, _ := g.timeWrite(ctx, func(ctx context.Context) error {
		_, err := discovery.Reviews{Client: g.api.Authorization}.Allowed(ctx, first.Right.Attributes())
		return err
	})
	// If reads are just as slow, no webhook is to blame.
	if delay := took - g.readTook; delay >= checks.SlowWrite && ctx.Err() == nil {
		if awaitWrites(); delay >= writePatience || g.facts.SlowWrites() != "" {
			first.Unknown = "the API server answers access reviews too slowly; an admission webhook that hangs does that, and delays Leases too if it covers them"
			g.facts.Rights, g.facts.OwnRights = checks.Rights{Unknown: first.Unknown}, []checks.Review{first}
			return false
		}
	}
	g.readRights(ctx)
	return true
}

// readRights checks the coordinator's rights by SubjectAccessReviews, or else by impersonating it, and the user's own.
func (g *gatherer) readRights(ctx context.Context) {
	f := g.facts
	f.OwnRights = g.review(ctx, checks.PartOwnRights, discovery.Reviews{Client: g.api.Authorization}, g.ownRights())

	if g.CoordinatorUser != "" {
		f.Rights = g.rightsOf(ctx, g.CoordinatorUser)
		return
	}
	// These are the users of the Deployment and of the static Pod.
	f.Rights = g.rightsOf(ctx, "system:serviceaccount:"+g.InstalledIn+":"+coordinatorName)
	if f.Rights.Granted() == 0 {
		if other := g.rightsOf(ctx, coordinatorName); other.Granted() > 0 {
			f.Rights = other
		}
	}
	f.Rights.Guessed = true
}

// rightsOf checks whether a user has the rights that the coordinator needs.
func (g *gatherer) rightsOf(ctx context.Context, user string) (r checks.Rights) {
	r.Subject, r.How = user, "checked by SubjectAccessReview"
	its := discovery.Reviews{Client: g.api.Authorization, User: user}
	if len(g.Rights) > 0 {
		if _, err := its.Allowed(ctx, g.Rights[0].Attributes()); apierrors.IsForbidden(err) {
			r.How = "checked by impersonation"
			impersonating := rest.CopyConfig(g.api.Config)
			impersonating.Impersonate = rest.ImpersonationConfig{UserName: user}
			api, failed := clients.New(impersonating)
			if failed == nil {
				its = discovery.Reviews{Client: api.Authorization}
				_, failed = its.Allowed(ctx, g.Rights[0].Attributes())
			}
			if failed != nil {
				g.recordFailure(checks.PartRights, failed)
				r.Unknown = fmt.Sprintf("you may neither create SubjectAccessReviews (%s) nor impersonate %s (%s)", why(err), user, why(failed))
				return r
			}
		}
	}
	for _, right := range g.Rights {
		r.Reviews = append(r.Reviews, checks.Review{Right: right})
	}
	r.Reviews = g.review(ctx, checks.PartRights, its, r.Reviews)
	return r
}

// review returns the reviews with their results.
func (g *gatherer) review(ctx context.Context, part checks.Part, by discovery.Reviews, reviews []checks.Review) []checks.Review {
	return fanout.Map(fanout.Limit, reviews, func(r checks.Review) checks.Review {
		allowed, err := by.Allowed(ctx, r.Right.Attributes())
		g.recordFailure(part, err)
		r.Allowed, r.Unknown = allowed, why(err)
		return r
	})
}

// ownRights are the rights that doctor needs, and those to step in by annotations.
func (g *gatherer) ownRights() []checks.Review {
	const leases, policies = "leases", "validatingadmissionpolicies"
	rights := []checks.Review{
		{Right: rbac.Right{Verb: "list", Group: coordinationv1.GroupName, Resource: leases}, For: "to see who leads"},
		{Right: rbac.Right{Verb: "list", Group: coordinationv1.GroupName, Resource: candidateResource}, For: "to see who could lead"},
		{Right: rbac.Right{Verb: "list", Group: v1alpha1.Group, Resource: candidateResource}, For: "to see who could lead"},
		{Right: rbac.Right{Verb: "list", Group: v1alpha1.Group, Resource: "leasepolicies"}, For: "to see which policies apply"},
		{Right: rbac.Right{Verb: "create", Group: coordinationv1.GroupName, Resource: leases, Namespace: g.Namespace}, For: "to check by dry run which fields are kept"},
		{Right: rbac.Right{Verb: "get", Group: crds.Group, Resource: crds.Resource, Name: crdName}, For: "to see which CRD is installed"},
		{Right: rbac.Right{Verb: "list", Group: "", Resource: "pods"}, For: "to see the coordinators and the Pods of adopted leases"},
		{Right: rbac.Right{Verb: "list", Group: "", Resource: "events"}, For: "to see what coordinators decided"},
		{Right: rbac.Right{Verb: "list", Group: "admissionregistration.k8s.io", Resource: policies}, For: "to see which policies guard candidates"},
		{Right: rbac.Right{Verb: "create", Group: authorizationv1.GroupName, Resource: "subjectaccessreviews"}, For: "to check the coordinator's permissions"},
		{Right: rbac.Right{Verb: "patch", Group: coordinationv1.GroupName, Resource: leases}, For: "to move leadership"},
		{Right: rbac.Right{Verb: "patch", Group: coordinationv1.GroupName, Resource: candidateResource}, For: "to move leadership"},
		{Right: rbac.Right{Verb: "list", Group: v1alpha1.Group, Resource: "leasehistories"}, For: "to see why leaders lost their leases"},
	}
	for _, resource := range workloads.Resources() {
		rights = append(rights, checks.Review{Right: rbac.Right{Verb: "list", Group: appsv1.GroupName, Resource: resource}, For: "to tell an idle lease from an outage"})
	}
	return rights
}
