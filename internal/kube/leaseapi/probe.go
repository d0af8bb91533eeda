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

package leaseapi

import (
	"context"
	"errors"
	"fmt"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
)

// ErrNoCandidates says that the API server serves no kind of LeaseCandidate that this coordinator understands.
var ErrNoCandidates = errors.New("the API server serves no LeaseCandidate: install this project's own (config/crd), " +
	"or start kube-apiserver with --runtime-config=coordination.k8s.io/v1beta1=true")

// NotOfNodes selects objects that may be coordinated. It leaves out the namespace in which every kubelet renews a Lease
// of its own.
var NotOfNodes = fields.OneTermNotEqualSelector("metadata.namespace", corev1.NamespaceNodeLease)

// Candidates returns the kinds of LeaseCandidate that an API server serves: every version of coordination.k8s.io that
// this coordinator understands, the most stable and newest first, then this project's own. If there is none, it returns
// ErrNoCandidates.
func Candidates(ctx context.Context, d *discovery.Discovery) ([]CandidateKind, error) {
	var kinds []CandidateKind
	for _, group := range CandidateGroups() {
		found, err := CandidatesIn(ctx, d, group)
		if err != nil {
			return nil, err
		}
		kinds = append(kinds, found...)
	}
	if len(kinds) == 0 {
		return nil, ErrNoCandidates
	}
	return kinds, nil
}

// CandidateGroups returns the API groups that may have LeaseCandidates, in the order of Candidates.
func CandidateGroups() []string { return []string{coordinationv1.GroupName, v1alpha1.Group} }

// CandidatesIn returns the kinds of LeaseCandidate that one group serves, if any.
func CandidatesIn(ctx context.Context, d *discovery.Discovery, group string) (kinds []CandidateKind, _ error) {
	for v, err := range d.Versions(ctx, schema.GroupResource{Group: group, Resource: candidateResource}) {
		if err != nil {
			return nil, err
		}
		if kind := KindOf(schema.GroupVersionKind{Group: group, Version: v, Kind: candidateKindName}); kind != nil {
			kinds = append(kinds, kind)
		}
	}
	return kinds, nil
}

// Preferred returns the kinds to watch of those that Candidates found: the best version of coordination.k8s.io, and
// this project's own.
func Preferred(kinds []CandidateKind) []CandidateKind {
	var preferred []CandidateKind
	for _, k := range kinds {
		if len(preferred) == 0 || k.Kind() != preferred[len(preferred)-1].Kind() {
			preferred = append(preferred, k)
		}
	}
	return preferred
}

// NotServed reports whether an error means that the API server does not serve that kind of object at all. A missing
// object is a 404, too.
func NotServed(err error) bool {
	return meta.IsNoMatchError(err) || apierrors.IsNotFound(err) && apierrors.IsUnexpectedServerError(err)
}

// dryRun makes the API server check and answer a write without storing it.
var dryRun = []string{metav1.DryRunAll}

// FieldsKept finds out whether the API server keeps spec.strategy and spec.preferredHolder on a Lease, as it does if
// the feature gate CoordinatedLeaderElection is on. It creates a Lease in the given namespace with dryRun=All, so
// nothing is stored, and the response shows what is kept. The server's version does not tell whether the gate is on.
func FieldsKept(ctx context.Context, api coordinationv1client.LeasesGetter, namespace string) (bool, error) {
	name := "lease-coordinator-probe"
	strategy, preferred := v1alpha1.OldestEmulationVersion, name
	lease, err := api.Leases(namespace).Create(ctx, &coordinationv1.Lease{
		Namespace: namespace, Name: name,
		Spec: coordinationv1.LeaseSpec{Strategy: &strategy, PreferredHolder: &preferred},
	}, metav1.CreateOptions{DryRun: dryRun})
	switch {
	case err == nil:
		return hasFields(lease), nil
	case apierrors.IsAlreadyExists(err):
		return false, fmt.Errorf("probing whether Leases keep spec.preferredHolder: a Lease %s/%s is in the way; delete it: %w", namespace, name, err)
	}
	return false, fmt.Errorf("probing whether Leases keep spec.preferredHolder, by a dry-run create of a Lease in namespace %q: %w", namespace, err)
}

func hasFields(l *coordinationv1.Lease) bool {
	return l.Spec.Strategy != nil && l.Spec.PreferredHolder != nil
}

// FieldsKeptOn is FieldsKept by a dry-run update of an existing Lease, for an API server that refuses to create one for
// a reason that has nothing to do with the fields, such as an exhausted quota.
func FieldsKeptOn(ctx context.Context, api coordinationv1client.LeasesGetter, key types.NamespacedName) (bool, error) {
	attempt := func() (bool, error) {
		lease, err := api.Leases(key.Namespace).Get(ctx, key.Name, metav1.GetOptions{})
		if err != nil {
			return false, err
		}
		if lease.Spec.Strategy != nil || lease.Spec.PreferredHolder != nil {
			// An API server that drops them keeps existing values.
			return false, errors.New("it has them already")
		}
		strategy, preferred := v1alpha1.OldestEmulationVersion, "lease-coordinator-probe"
		lease.Spec.Strategy, lease.Spec.PreferredHolder = &strategy, &preferred
		if lease, err = api.Leases(key.Namespace).Update(ctx, lease, metav1.UpdateOptions{DryRun: dryRun}); err != nil {
			return false, err
		}
		return hasFields(lease), nil
	}
	kept, err := attempt()
	if apierrors.IsConflict(err) {
		// Its holder has just renewed it, and will not do so again for a while.
		kept, err = attempt()
	}
	if err != nil {
		return false, fmt.Errorf("probing whether Leases keep spec.preferredHolder, by a dry-run update of Lease %s: %w", key, err)
	}
	return kept, nil
}
