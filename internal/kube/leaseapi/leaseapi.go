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

// Package leaseapi puts the cluster's flavour behind one interface: which kinds of LeaseCandidate are served, and
// whether the API server keeps spec.strategy and spec.preferredHolder on a Lease or the coordinator must keep them
// in annotations. Everything above this package sees one canonical form.
package leaseapi

import (
	"context"
	"fmt"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Decode returns the lease in canonical form: if the server drops spec.strategy and spec.preferredHolder, they are
// filled in from the annotations. It does not change its argument, but the result may be that, or share parts with it: read only.
func Decode(lease *coordinationv1.Lease, fieldsKept bool) *coordinationv1.Lease {
	// A plain elector removes the fields with each renewal.
	if fieldsKept && !protocol.Steered(lease) {
		return lease
	}
	s, hasStrategy := lease.Annotations[v1alpha1.StrategyAnnotation]
	p, hasPreferred := lease.Annotations[v1alpha1.PreferredHolderAnnotation]
	if !hasStrategy && !hasPreferred {
		return lease
	}
	// Not a deep copy: this is done for every renewal.
	decoded := *lease
	lease = &decoded
	if hasStrategy {
		named := coordinationv1.CoordinatedLeaseStrategy(s)
		lease.Spec.Strategy = &named
	}
	if hasPreferred {
		lease.Spec.PreferredHolder = &p
	}
	return lease
}

// Encode is the inverse of Decode: it returns the lease as it is to be written. It does not change its argument.
//
// If the server keeps the fields, it removes the annotations that an earlier server required.
func Encode(lease *coordinationv1.Lease, fieldsKept bool) *coordinationv1.Lease {
	lease = lease.DeepCopy()
	if fieldsKept && !protocol.Steered(lease) {
		delete(lease.Annotations, v1alpha1.StrategyAnnotation)
		delete(lease.Annotations, v1alpha1.PreferredHolderAnnotation)
		return lease
	}
	set := func(annotation, value string) {
		if value == "" {
			delete(lease.Annotations, annotation)
			return
		}
		metav1.SetMetaDataAnnotation(&lease.ObjectMeta, annotation, value)
	}
	set(v1alpha1.StrategyAnnotation, string(ptr.Deref(lease.Spec.Strategy, "")))
	set(v1alpha1.PreferredHolderAnnotation, ptr.Deref(lease.Spec.PreferredHolder, ""))
	lease.Spec.Strategy, lease.Spec.PreferredHolder = nil, nil
	return lease
}

// WriteLease creates after if before is nil, and otherwise changes before into after, both in the server's form (see
// Encode). It is a compare-and-swap on before's resourceVersion, and a patch, so that fields of a newer API survive. It
// returns the lease as the server has it now.
func WriteLease(ctx context.Context, c client.Client, before, after *coordinationv1.Lease) (*coordinationv1.Lease, error) {
	after = after.DeepCopy()
	if before == nil {
		if err := c.Create(ctx, after); err != nil {
			return nil, fmt.Errorf("creating lease %s: %w", client.ObjectKeyFromObject(after), err)
		}
		return after, nil
	}
	meta := before.ObjectMeta
	meta.Annotations, meta.Labels = after.Annotations, after.Labels
	after.ObjectMeta = meta
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	if err := c.Patch(ctx, after, patch); err != nil {
		return nil, fmt.Errorf("patching lease %s: %w", client.ObjectKeyFromObject(after), err)
	}
	return after, nil
}

// Conflict reports whether a write failed because the object is not as it was last seen.
func Conflict(err error) bool {
	return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) || apierrors.IsNotFound(err) && !NotServed(err)
}
