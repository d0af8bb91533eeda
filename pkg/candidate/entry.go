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
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// entry is what a process wants its LeaseCandidate to say.
type entry struct {
	name                        func() string
	lease                       string
	binary, emulation, strategy string
	labels                      map[string]string
	// owner is the Pod together with which the object is to be deleted, or nil.
	owner atomic.Pointer[metav1.OwnerReference]
	// instance tells the object of this process from that of another with the same name.
	instance string
	// exitsToYield is set if the process must exit when its term ends.
	exitsToYield bool
}

// annotations returns those that describe the process. An empty value stands for an annotation that must be absent.
func (e *entry) annotations() map[string]string {
	annotations := map[string]string{
		v1alpha1.SignalAnnotation: v1alpha1.SignalByAnnotations, v1alpha1.InstanceAnnotation: e.instance, v1alpha1.ExitsToYieldAnnotation: "",
		v1alpha1.ResignationAnnotation: "",
	}
	if e.exitsToYield {
		annotations[v1alpha1.ExitsToYieldAnnotation] = "true"
	}
	return annotations
}

// podOf returns the Pod of this process, if the environment names it.
func podOf(getenv func(string) string) protocol.Pod {
	pod := protocol.Pod{Name: getenv("POD_NAME"), UID: getenv("POD_UID"), Container: getenv(protocol.ContainerVariable)}
	if pod.Name == "" || pod.UID == "" {
		return protocol.Pod{}
	}
	return pod
}

// withNode returns the labels with that of the node, unless they have one, if the environment names the node.
func withNode(labels map[string]string, getenv func(string) string) map[string]string {
	node := getenv("NODE_NAME")
	if node == "" || len(validation.IsValidLabelValue(node)) > 0 {
		return labels
	}
	all := map[string]string{corev1.LabelHostname: node}
	maps.Copy(all, labels)
	return all
}

// from returns what the state machine needs to know of the object. obj is nil if there is none.
func (e *entry) from(kind schema.GroupVersionResource, obj *unstructured.Unstructured, version uint64) (candidacy.Registration, error) {
	seen := candidacy.Registration{Known: true, Kind: kind.Group, Version: version}
	if obj == nil {
		return seen, nil
	}
	seen.Exists = true
	for _, stamp := range []struct {
		field string
		to    *protocol.Stamp
	}{{"pingTime", &seen.Ping}, {"renewTime", &seen.Renewed}} {
		text, ok, err := unstructured.NestedString(obj.Object, "spec", stamp.field)
		if err != nil {
			return candidacy.Registration{}, fmt.Errorf("decoding candidate %s: %w", obj.GetName(), err)
		}
		if !ok || text == "" {
			continue
		}
		t, err := time.Parse(time.RFC3339Nano, text)
		if err != nil {
			return candidacy.Registration{}, fmt.Errorf("decoding %s of candidate %s: %w", stamp.field, obj.GetName(), err)
		}
		*stamp.to = protocol.Stamp(t.UnixMicro())
	}
	why, marked := obj.GetAnnotations()[v1alpha1.IneligibleAnnotation]
	seen.Resigned, seen.Ineligible = marked && why == protocol.Resigning, marked && why != protocol.Resigning
	if until, err := time.Parse(time.RFC3339, obj.GetAnnotations()[v1alpha1.IneligibleUntilAnnotation]); err == nil {
		seen.IneligibleFor = time.Until(until)
		seen.Ineligible = seen.Ineligible && seen.IneligibleFor > 0
	}
	if seen.Renewed == 0 {
		seen.LeftBecause = protocol.Resignation(obj.GetAnnotations()[v1alpha1.ResignationAnnotation])
	}
	seen.Current = e.current(obj)
	if instance := obj.GetAnnotations()[v1alpha1.InstanceAnnotation]; instance != e.instance {
		seen.Twin = instance
	}
	return seen, nil
}

func (e *entry) current(obj *unstructured.Unstructured) bool {
	for field, want := range e.spec() {
		if got, _, _ := unstructured.NestedString(obj.Object, "spec", field); got != want {
			return false
		}
	}
	labels := obj.GetLabels()
	for key, want := range e.labels {
		if got, ok := labels[key]; !ok || got != want {
			return false
		}
	}
	return obj.GetAnnotations()[v1alpha1.SignalAnnotation] == v1alpha1.SignalByAnnotations && e.missingOwner(obj) == nil
}

// missingOwner returns the owner that the object should have and lacks; nil for none.
func (e *entry) missingOwner(obj *unstructured.Unstructured) *metav1.OwnerReference {
	want := e.owner.Load()
	if want == nil || slices.ContainsFunc(obj.GetOwnerReferences(), func(o metav1.OwnerReference) bool { return o.UID == want.UID }) {
		return nil
	}
	return want
}

func (e *entry) spec() map[string]any {
	return map[string]any{"leaseName": e.lease, "binaryVersion": e.binary, "emulationVersion": e.emulation, "strategy": e.strategy}
}

// object returns the LeaseCandidate to create.
func (e *entry) object(kind schema.GroupVersionResource, w candidacy.WriteRegistration) *unstructured.Unstructured {
	spec := e.spec()
	if w.Resignation == "" {
		spec["renewTime"] = stampText(w.Renewed)
	}
	obj := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	obj.SetAPIVersion(kind.GroupVersion().String())
	obj.SetKind("LeaseCandidate")
	obj.SetName(e.name())
	obj.SetLabels(e.labels)
	annotations := e.annotations()
	annotations[v1alpha1.ResignationAnnotation] = string(w.Resignation)
	maps.DeleteFunc(annotations, func(_, value string) bool { return value == "" })
	obj.SetAnnotations(annotations)
	if owner := e.owner.Load(); owner != nil {
		obj.SetOwnerReferences([]metav1.OwnerReference{*owner})
	}
	return obj
}

// replaces reports whether the object of a former process of this name is deleted and created anew, instead of being corrected.
func (e *entry) replaces(kind schema.GroupVersionResource, seen *unstructured.Unstructured) bool {
	if lease, _, _ := unstructured.NestedString(seen.Object, "spec", "leaseName"); lease != e.lease {
		// That field is immutable.
		return true
	}
	// The in-tree coordinator stops a healthy leader for an equal candidate whose object is older, so a replica in a crash loop would take
	// the lease back at each restart. It reads no operator's mark, so an object with one belongs to another coordinator, and stays.
	renewed, _, _ := unstructured.NestedString(seen.Object, "spec", "renewTime")
	notes, own := seen.GetAnnotations(), e.annotations()
	for name, value := range notes {
		if _, isOwn := own[name]; !isOwn && name != v1alpha1.ResignationAnnotation && (name != v1alpha1.IneligibleAnnotation || value != protocol.Resigning) {
			return false
		}
	}
	isLeftBehind := renewed == "" && notes[v1alpha1.ResignationAnnotation] != ""
	return isLeftBehind && kind.Group != v1alpha1.Group && len(seen.GetLabels()) <= len(e.labels)
}

// updatePatch corrects the object as it was seen, and touches nothing else. It applies to that version only: it may remove
// a mark that was seen there, and a merge patch can only replace the whole list of owners.
func (e *entry) updatePatch(seen *unstructured.Unstructured, renewed protocol.Stamp) map[string]any {
	notes := map[string]*string{}
	for name, value := range e.annotations() {
		if value != "" {
			notes[name] = &value
		} else if _, isSet := seen.GetAnnotations()[name]; isSet {
			notes[name] = nil
		}
	}
	if seen.GetAnnotations()[v1alpha1.IneligibleAnnotation] == protocol.Resigning {
		notes[v1alpha1.IneligibleAnnotation] = nil
	}
	meta := map[string]any{"resourceVersion": seen.GetResourceVersion(), "annotations": notes}
	if len(e.labels) > 0 {
		meta["labels"] = e.labels
	}
	if owner := e.missingOwner(seen); owner != nil {
		meta["ownerReferences"] = append(seen.GetOwnerReferences(), *owner)
	}
	spec := e.spec()
	spec["renewTime"] = stampText(renewed)
	return map[string]any{"metadata": meta, "spec": spec}
}

// writeCandidate writes the object of this process, given as it was last seen. written is the UID of the object that this
// process wrote last, if any.
func (a *api) writeCandidate(ctx context.Context, e *entry, kind schema.GroupVersionResource, w candidacy.WriteRegistration,
	seen *unstructured.Unstructured, written types.UID) (*unstructured.Unstructured, error) {
	candidates := a.candidates(kind)
	patch := func(body map[string]any) (*unstructured.Unstructured, error) {
		encoded, err := json.Marshal(body)
		if err != nil {
			return nil, err
		}
		return persist(ctx, a, func(ctx context.Context) (*unstructured.Unstructured, error) {
			return candidates.Patch(ctx, e.name(), types.MergePatchType, encoded, metav1.PatchOptions{})
		})
	}
	create := func() (*unstructured.Unstructured, error) {
		return persist(ctx, a, func(ctx context.Context) (*unstructured.Unstructured, error) {
			return candidates.Create(ctx, e.object(kind, w), metav1.CreateOptions{})
		})
	}
	if w.Why == candidacy.Create {
		return create()
	}
	if seen == nil {
		// It was deleted after this had been decided.
		return nil, apierrors.NewNotFound(kind.GroupResource(), e.name())
	}
	switch w.Why {
	case candidacy.Update:
		if e.replaces(kind, seen) {
			if err := a.remove(ctx, kind, e.name(), metav1.Preconditions{UID: new(seen.GetUID()), ResourceVersion: new(seen.GetResourceVersion())}); err != nil {
				return nil, err
			}
			return create()
		}
		return patch(e.updatePatch(seen, w.Renewed))
	case candidacy.Ack:
		// For any version: the coordinator may ping at any time, and nobody else writes renewTime.
		return patch(map[string]any{"spec": map[string]any{"renewTime": stampText(w.Renewed)}})
	case candidacy.PingTwin:
		return patch(map[string]any{"metadata": map[string]any{"uid": seen.GetUID()}, "spec": map[string]any{"pingTime": stampText(w.Renewed)}})
	case candidacy.Resign:
		if _, marked := seen.GetAnnotations()[v1alpha1.IneligibleAnnotation]; marked {
			// An operator's mark serves as well, and stays.
			return seen, nil
		}
		marks := map[string]*string{v1alpha1.IneligibleAnnotation: new(protocol.Resigning), v1alpha1.ResignationAnnotation: nil}
		if w.Resignation != "" {
			marks[v1alpha1.ResignationAnnotation] = new(string(w.Resignation))
		}
		return patch(map[string]any{"metadata": map[string]any{"resourceVersion": seen.GetResourceVersion(), "annotations": marks}})
	case candidacy.Leave:
		// For any version, since this changes nothing that an operator writes.
		return patch(map[string]any{
			"metadata": map[string]any{"uid": seen.GetUID(), "annotations": map[string]protocol.Resignation{v1alpha1.ResignationAnnotation: w.Resignation}},
			"spec":     map[string]any{"renewTime": nil, "pingTime": nil},
		})
	case candidacy.Delete:
		if written == "" {
			written = seen.GetUID()
		}
		return nil, a.remove(ctx, kind, e.name(), metav1.Preconditions{UID: &written})
	}
	return nil, fmt.Errorf("writing candidate %s: %q is not known", e.name(), w.Why)
}

// remove deletes a LeaseCandidate. The preconditions protect the object of a successor with the same identity. If the
// object is gone, is another's, or its kind is not served, there is nothing to delete.
func (a *api) remove(ctx context.Context, kind schema.GroupVersionResource, name string, is metav1.Preconditions) error {
	_, err := persist(ctx, a, func(ctx context.Context) (struct{}, error) {
		return struct{}{}, a.candidates(kind).Delete(ctx, name, metav1.DeleteOptions{Preconditions: &is})
	})
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return nil
	}
	return err
}
