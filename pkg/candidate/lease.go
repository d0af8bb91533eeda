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
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// leaseFrom returns what the state machine needs to know of a Lease. obj is nil if there is none.
func leaseFrom(obj *unstructured.Unstructured, version uint64) (protocol.Lease, error) {
	if obj == nil {
		return protocol.Lease{Version: version}, nil
	}
	var lease coordinationv1.Lease
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(obj.Object, &lease); err != nil {
		return protocol.Lease{}, fmt.Errorf("decoding lease %s: %w", obj.GetName(), err)
	}
	l := protocol.Read(&lease)
	l.Version = version
	return l, nil
}

func value[T any](p *T) T {
	var none T
	if p == nil {
		return none
	}
	return *p
}

// stampText returns a stamp in the form of the API, or nil for none.
func stampText(s protocol.Stamp) any {
	if s == 0 {
		return nil
	}
	return time.UnixMicro(int64(s)).UTC().Format(metav1.RFC3339Micro)
}

// writeLease changes the Lease if it is still as it was seen. It keeps whatever it does not change, even when it recreates
// a Lease: former is how that was last seen. stoppingNote goes along with a renewal, so that it costs no write of its own.
func (a *api) writeLease(ctx context.Context, name string, w *candidacy.WriteLease, former *unstructured.Unstructured, stoppingNote string) (candidacy.Outcome, protocol.Lease, error) {
	base, next := &w.Base, &w.Next
	var annotations map[string]string
	if former != nil {
		annotations = former.GetAnnotations()
	}
	notes := protocol.Notes{}
	maps.Copy(notes, w.Notes(annotations))
	if stoppingNote != annotations[v1alpha1.StoppingUntilAnnotation] {
		notes[v1alpha1.StoppingUntilAnnotation] = stoppingNote
	}
	var write func(context.Context) (*unstructured.Unstructured, error)
	// In a namespace that does not exist nothing can be created, and retrying does not help.
	missing := candidacy.Failed
	if base.Exists {
		missing = candidacy.Conflicted
		body, encodingErr := json.Marshal(leasePatch(base, next, notes))
		if encodingErr != nil {
			return candidacy.Failed, protocol.Lease{}, encodingErr
		}
		write = func(ctx context.Context) (*unstructured.Unstructured, error) {
			return a.leases().Patch(ctx, name, types.MergePatchType, body, metav1.PatchOptions{})
		}
	} else {
		lease := newLease(name, next, notes)
		if w.Why == candidacy.Renew && former != nil {
			putBack(lease, former)
		}
		write = func(ctx context.Context) (*unstructured.Unstructured, error) {
			return a.leases().Create(ctx, lease.DeepCopy(), metav1.CreateOptions{})
		}
	}
	obj, err := persist(ctx, a, write)
	switch {
	case errors.Is(err, errUnsure):
		// Reading the lease will tell whose it is.
		return candidacy.Failed, protocol.Lease{}, nil
	case err != nil:
		return outcomeOf(err, missing), protocol.Lease{}, err
	}
	version, err := parseObjectVersion(obj.GetResourceVersion())
	if err != nil {
		return candidacy.Failed, protocol.Lease{}, err
	}
	after, err := leaseFrom(obj, version)
	if err != nil {
		return candidacy.Failed, protocol.Lease{}, err
	}
	return candidacy.Succeeded, after, nil
}

// leasePatch returns the JSON merge patch that changes base into next, and the annotations besides.
func leasePatch(base, next *protocol.Lease, changes protocol.Notes) map[string]any {
	spec, notes := map[string]any{}, map[string]any{}
	for key, value := range changes {
		notes[key] = nil
		if value != "" {
			notes[key] = value
		}
	}
	if next.Holder != base.Holder {
		spec["holderIdentity"] = next.Holder
	}
	if next.Acquired != base.Acquired {
		spec["acquireTime"] = stampText(next.Acquired)
	}
	if next.Renewed != base.Renewed {
		spec["renewTime"] = stampText(next.Renewed)
	}
	if next.Duration != base.Duration {
		spec["leaseDurationSeconds"] = int64(next.Duration / time.Second)
	}
	if next.Transitions != base.Transitions {
		spec["leaseTransitions"] = next.Transitions
	}
	if next.Token != base.Token {
		notes[v1alpha1.FencingTokenAnnotation] = next.Token
	}
	if next.HolderPod != base.HolderPod {
		notes[v1alpha1.HolderPodAnnotation] = nil
		if next.HolderPod != "" {
			notes[v1alpha1.HolderPodAnnotation] = next.HolderPod
		}
	}
	if next.Preferred == "" && base.Preferred != "" {
		// It was read from one of the two.
		spec["preferredHolder"], notes[v1alpha1.PreferredHolderAnnotation] = nil, nil
	}
	meta := map[string]any{"resourceVersion": strconv.FormatUint(base.Version, 10)}
	if len(notes) > 0 {
		meta["annotations"] = notes
	}
	return map[string]any{"metadata": meta, "spec": spec}
}

func newLease(name string, l *protocol.Lease, changes protocol.Notes) *unstructured.Unstructured {
	notes := map[string]any{}
	if l.Token != "" {
		notes[v1alpha1.FencingTokenAnnotation] = l.Token
	}
	for key, value := range changes {
		if value != "" {
			notes[key] = value
		}
	}
	if l.HolderPod != "" {
		notes[v1alpha1.HolderPodAnnotation] = l.HolderPod
	}
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": coordinationv1.SchemeGroupVersion.String(),
		"kind":       "Lease",
		"metadata": map[string]any{
			"name":        name,
			"annotations": notes,
		},
		"spec": map[string]any{
			"holderIdentity":       l.Holder,
			"acquireTime":          stampText(l.Acquired),
			"renewTime":            stampText(l.Renewed),
			"leaseDurationSeconds": int64(l.Duration / time.Second),
			"leaseTransitions":     int64(l.Transitions),
		},
	}}
}

// putBack copies the rest of the former Lease to a new one: strategy, labels, and operators' annotations.
func putBack(lease, former *unstructured.Unstructured) {
	lease.SetLabels(former.GetLabels())
	notes := former.GetAnnotations()
	if notes == nil {
		notes = map[string]string{}
	}
	delete(notes, v1alpha1.HolderPodAnnotation)
	for key := range (protocol.Request{}).Withdrawn() {
		// An operator asked for it in a Lease that is gone.
		delete(notes, key)
	}
	maps.Copy(notes, lease.GetAnnotations())
	// The coordinator has to decide again who is preferred.
	delete(notes, v1alpha1.PreferredHolderAnnotation)
	lease.SetAnnotations(notes)
	spec, _, _ := unstructured.NestedMap(former.Object, "spec")
	delete(spec, "preferredHolder")
	if ours, ok := lease.Object["spec"].(map[string]any); ok && spec != nil {
		maps.Copy(spec, ours)
		lease.Object["spec"] = spec
	}
}
