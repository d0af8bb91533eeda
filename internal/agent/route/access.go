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

package route

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/go-logr/logr"
	authorizationv1 "k8s.io/api/authorization/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

// errCannotRoute omits the cause, which is logged: any client that reaches the Pod can send a probe.
var errCannotRoute = errors.New("this replica cannot route traffic to itself; the log says why")

// Candidate is a candidate that also needs to route traffic to itself, in order to be of use as the leader.
type Candidate struct {
	*candidate.Candidate
	canRoute func() error
}

// CanLead also returns an error until the API server has said that the router may write.
func (c *Candidate) CanLead() error { return cmp.Or(c.Candidate.CanLead(), c.canRoute()) }

// Check makes the candidate's readiness depend on CheckAccess.
func (r *Router) Check(ctx context.Context, c *candidate.Candidate) *Candidate {
	return &Candidate{c, r.CheckAccess(ctx)}
}

// CheckAccess asks for the router's permissions in the background, until it has them or ctx is done. Until then, canRoute returns an error.
func (r *Router) CheckAccess(ctx context.Context) (canRoute func() error) {
	var granted atomic.Bool
	if len(r.signs) == 0 {
		granted.Store(true)
	} else {
		go func() { granted.Store(awaitAccess(ctx, r.log, r.reviews, r.signs)) }()
	}
	return func() error {
		if !granted.Load() {
			return errCannotRoute
		}
		return nil
	}
}

func awaitAccess(ctx context.Context, log logr.Logger, reviews reviewer, signs []sign) (granted bool) {
	for logged := ""; ctx.Err() == nil; sleep(ctx, period) {
		err := checkAccess(ctx, reviews, signs)
		if err == nil {
			return true
		}
		if ctx.Err() == nil && err.Error() != logged {
			logged = err.Error()
			log.Error(err, "This replica is not ready, because it could not route traffic to itself")
		}
	}
	return false
}

// checkAccess needs the label, if there is one, and any one EndpointSlice: a Pod may have an IP family that the Service lacks.
func checkAccess(ctx context.Context, reviews reviewer, signs []sign) error {
	var sliceErrors []error
	for _, s := range signs {
		needed, err := s.needs(ctx)
		if err == nil {
			err = review(ctx, reviews, needed)
		}
		if _, isSlice := s.(*sliceSign); isSlice {
			sliceErrors = append(sliceErrors, err)
		} else if err != nil {
			return err
		}
	}
	if slices.Contains(sliceErrors, nil) {
		return nil
	}
	return errors.Join(sliceErrors...)
}

// reviewer is discovery.Reviews.
type reviewer interface {
	Allowed(context.Context, authorizationv1.ResourceAttributes) (bool, error)
}

// review asks for permissions instead of trying the writes, which a fencing policy allows only to the leader.
func review(ctx context.Context, reviews reviewer, needed []rbac.Right) error {
	for _, right := range needed {
		switch allowed, err := reviews.Allowed(ctx, right.Attributes()); {
		case apierrors.IsForbidden(err):
			// This cluster lets no one ask, which says nothing about the permission.
		case err != nil:
			return fmt.Errorf("asking whether it may %s: %w", right, err)
		case !allowed:
			return fmt.Errorf("it may not %s", right)
		}
	}
	return nil
}

func (s *sliceSign) needs(ctx context.Context) ([]rbac.Right, error) {
	patch := rbac.Right{Verb: "patch", Group: discoveryv1.GroupName, Resource: "endpointslices", Namespace: s.pod.namespace, Name: s.name()}
	_, err := s.slices.Get(ctx, s.name(), metav1.GetOptions{})
	if apierrors.IsNotFound(err) && len(s.ports) > 0 {
		return []rbac.Right{patch, {Verb: "create", Group: patch.Group, Resource: patch.Resource, Namespace: patch.Namespace}}, nil
	}
	return []rbac.Right{patch}, err
}

func (s *labelSign) needs(ctx context.Context) ([]rbac.Right, error) {
	if _, err := s.pods.List(ctx, metav1.ListOptions{LabelSelector: s.selector(), Limit: 1}); err != nil {
		return nil, err
	}
	_, err := s.pods.Get(ctx, s.pod.name, metav1.GetOptions{})
	return []rbac.Right{{Verb: "patch", Resource: "pods", Namespace: s.pod.namespace, Name: s.pod.name}}, err
}
