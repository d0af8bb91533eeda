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

// Package rbac defines the rights that a coordinator needs, and checks whether it has them. It has no client of its own:
// callers provide what asks the API server.
//
// The secured metrics endpoint also needs TokenReviews and SubjectAccessReviews. These are not listed, since elections do
// not depend on them.
package rbac

import (
	"context"
	"fmt"
	"slices"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// These are the rights that internal/controller does not use itself. Those for the secured metrics endpoint are in config/rbac.
//
// client-go's elector updates its lock. No other Lease is ever updated, so these name the two that the lock can be: the
// coordinator's own, and, with --in-tree=replace, the in-tree coordinator's. Events go to events.k8s.io alone.
// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create;patch
// +kubebuilder:rbac:groups=coordination.k8s.io,namespace=lease-coordinator-system,roleName=lease-coordinator-lock,resources=leases,resourceNames=lease-coordinator,verbs=update
// +kubebuilder:rbac:groups=coordination.k8s.io,namespace=kube-system,roleName=lease-coordinator-in-tree-lock,resources=leases,resourceNames=leader-election-controller,verbs=update

// Right is one thing that somebody may be allowed to do.
type Right struct {
	Verb, Group, Resource string
	// Name is that of the one object that the right is for; "" for all.
	Name string
	// Namespace is the one that the right is for; "" for all.
	Namespace string
}

// String names the right by verb, resource and namespace, for people.
func (r Right) String() string {
	what := r.Resource
	if r.Group != "" {
		what += "." + r.Group
	}
	if r.Name != "" {
		what += fmt.Sprintf(" %q", r.Name)
	}
	if r.Namespace == "" {
		return fmt.Sprintf("%s %s in all namespaces", r.Verb, what)
	}
	return fmt.Sprintf("%s %s in namespace %q", r.Verb, what, r.Namespace)
}

// Attributes returns the right in the form of an access review.
func (r Right) Attributes() authorizationv1.ResourceAttributes {
	return authorizationv1.ResourceAttributes{Verb: r.Verb, Group: r.Group, Resource: r.Resource, Name: r.Name, Namespace: r.Namespace}
}

// Scope is what a coordinator's rights depend on.
type Scope struct {
	// Lock is the coordinator's own lock.
	Lock types.NamespacedName
	// Namespaces are those that are coordinated; none means all.
	Namespaces []string
	// CandidateGroups are the API groups whose LeaseCandidates are followed: coordination.k8s.io, lease-coordinator.dev.
	CandidateGroups []string
	// DryRun says that the coordinator writes nothing except its own lock, events, histories and the status of policies.
	DryRun bool
}

// Wanted lists the rights that a coordinator needs where it coordinates.
func (s Scope) Wanted() []Right {
	var list []Right
	add := func(group, resource, namespace, name string, verbs ...string) {
		for _, verb := range verbs {
			list = append(list, Right{Verb: verb, Group: group, Resource: resource, Namespace: namespace, Name: name})
		}
	}
	namespaces := s.Namespaces
	if len(namespaces) == 0 {
		namespaces = []string{""}
	}
	for _, namespace := range namespaces {
		add(coordinationv1.GroupName, "leases", namespace, "", "get", "list", "watch")
		if !s.DryRun {
			add(coordinationv1.GroupName, "leases", namespace, "", "create", "patch")
		}
		for _, group := range s.CandidateGroups {
			add(group, "leasecandidates", namespace, "", "get", "list", "watch")
			if !s.DryRun {
				add(group, "leasecandidates", namespace, "", "patch", "delete")
			}
		}
		add(eventsv1.GroupName, "events", namespace, "", "create", "patch")
	}
	return list
}

// WantedForLocks lists the rights that it needs for its own lock, and to see whether the in-tree coordinator is active.
func (s Scope) WantedForLocks() []Right {
	lock := func(verb, name string) Right {
		return Right{Verb: verb, Group: coordinationv1.GroupName, Resource: "leases", Namespace: s.Lock.Namespace, Name: name}
	}
	// The right to create cannot be restricted to a name.
	list := []Right{lock("get", s.Lock.Name), lock("create", ""), lock("update", s.Lock.Name)}
	if len(s.Namespaces) > 0 && !slices.Contains(s.Namespaces, v1alpha1.InTreeLockNamespace) {
		for _, verb := range []string{"get", "list", "watch"} {
			list = append(list, Right{Verb: verb, Group: coordinationv1.GroupName, Resource: "leases", Namespace: v1alpha1.InTreeLockNamespace, Name: v1alpha1.InTreeLockName})
		}
	}
	return list
}

// WantedForAnnouncedStops lists the rights to resources that --drain-on-apiserver-shutdown needs. Elections go on without them.
func WantedForAnnouncedStops() (list []Right) {
	for _, verb := range []string{"list", "watch"} {
		list = append(list, Right{Verb: verb, Group: "discovery.k8s.io", Resource: "endpointslices", Namespace: corev1.NamespaceDefault, Name: "kubernetes"})
	}
	return list
}

// NoNamespaceOfOurs is a namespace in which no coordinator has rights that it does not have everywhere.
const NoNamespaceOfOurs = corev1.NamespaceNodeLease

// MissingError names the rights that the API server does not grant.
type MissingError struct{ Missing []Right }

// Error implements error.
func (e MissingError) Error() string {
	var parts []string
	for _, r := range e.Missing {
		parts = append(parts, r.String())
	}
	return "the API server does not allow this coordinator to: " + strings.Join(parts, "; ")
}

// Reviews is the part of cluster.Reviews that says what the coordinator may do.
type Reviews interface {
	// Allowed reports whether it has one right.
	Allowed(context.Context, authorizationv1.ResourceAttributes) (bool, error)
	// Rules lists what it may do in a namespace, as far as that can be listed.
	Rules(ctx context.Context, namespace string) ([]authorizationv1.ResourceRule, error)
}

// Check returns a MissingError if any of the rights is not granted. One review covers a whole namespace, as far as the
// server's authorizers can list what they allow. The remaining rights are checked one by one.
//
// A right for all namespaces counts as granted if it is granted in the namespace sample. That saves a review if sample is
// reviewed anyway, and is certain if no right is granted in sample alone: see NoNamespaceOfOurs.
func Check(ctx context.Context, reviews Reviews, wanted []Right, sample string) error {
	granted := map[string][]authorizationv1.ResourceRule{}
	var missing []Right
	for _, r := range wanted {
		namespace := r.Namespace
		if namespace == "" {
			namespace = sample
		}
		rules, known := granted[namespace]
		if !known {
			var err error
			if rules, err = reviews.Rules(ctx, namespace); err != nil {
				return fmt.Errorf("asking the API server what this coordinator may do in namespace %q: %w", namespace, err)
			}
			granted[namespace] = rules
		}
		if slices.ContainsFunc(rules, r.grantedBy) {
			continue
		}
		allowed, err := reviews.Allowed(ctx, r.Attributes())
		if err != nil {
			return fmt.Errorf("asking the API server whether this coordinator may %s: %w", r, err)
		}
		if !allowed {
			missing = append(missing, r)
		}
	}
	if len(missing) > 0 {
		return MissingError{missing}
	}
	return nil
}

func (r Right) grantedBy(rule authorizationv1.ResourceRule) bool {
	has := func(list []string, item string) bool {
		return slices.Contains(list, item) || slices.Contains(list, "*")
	}
	return has(rule.Verbs, r.Verb) && has(rule.APIGroups, r.Group) && has(rule.Resources, r.Resource) &&
		(len(rule.ResourceNames) == 0 || r.Name != "" && slices.Contains(rule.ResourceNames, r.Name))
}
