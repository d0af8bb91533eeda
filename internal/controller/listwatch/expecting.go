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

package listwatch

import (
	"context"
	"reflect"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Expect takes an object that the API server has returned to a read or write. Each watch that selects the object must deliver that version
// or a later one, and is restarted if it stays silent instead. The object must be in the coordinator's shard.
func (s *Set) Expect(object client.Object) {
	version := protocol.Number(object.GetResourceVersion())
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.watches {
		if w.source.selects(object) {
			w.expect(func(e *expectations) { e.expectVersion(version, time.Now()) })
		}
	}
}

// selects reports whether a watch of the source delivers the object. It ignores the shard, and evaluates field selectors only against the
// object's name and namespace.
func (s Source) selects(object client.Object) bool {
	if s.Namespace != metav1.NamespaceAll && s.Namespace != object.GetNamespace() || !isItemOf(s.List, object) {
		return false
	}
	labelSelector, labelErr := labels.Parse(s.Labels)
	fieldSelector, fieldErr := fields.ParseSelector(s.Fields)
	if labelErr != nil || fieldErr != nil {
		// The API server refuses such a watch, and the watch reports that.
		return false
	}
	metadata := fields.Set{metav1.ObjectNameField: object.GetName(), "metadata.namespace": object.GetNamespace()}
	return labelSelector.Matches(labels.Set(object.GetLabels())) && fieldSelector.Matches(metadata)
}

// isItemOf reports whether the object has the kind, and the Go type, of the list's items.
func isItemOf(list client.ObjectList, object client.Object) bool {
	items, err := meta.GetItemsPtr(list)
	if err != nil || reflect.TypeOf(items).Elem().Elem() != reflect.TypeOf(object).Elem() {
		return false
	}
	switch object.(type) {
	case *unstructured.Unstructured, *metav1.PartialObjectMetadata:
		kind := object.GetObjectKind().GroupVersionKind()
		return list.GetObjectKind().GroupVersionKind() == kind.GroupVersion().WithKind(kind.Kind+"List")
	}
	return true
}

// Expecting wraps a client so that it calls Expect on each object returned by Get, List, Create, Patch and Status().Patch. The
// coordinator's RBAC roles allow no other request that returns a watched object.
func (s *Set) Expecting(c client.Client) client.Client { return expectingClient{c, s} }

type expectingClient struct {
	client.Client
	set *Set
}

// expectOnSuccess passes the object to Expect unless its request has failed. It returns err.
func (s *Set) expectOnSuccess(err error, object client.Object) error {
	if err == nil {
		s.Expect(object)
	}
	return err
}

// Get implements client.Client.
func (c expectingClient) Get(ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
	return c.set.expectOnSuccess(c.Client.Get(ctx, key, object, options...), object)
}

// List implements client.Client.
func (c expectingClient) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if err := c.Client.List(ctx, list, options...); err != nil {
		return err
	}
	return meta.EachListItem(list, func(item runtime.Object) error {
		c.set.Expect(item.(client.Object))
		return nil
	})
}

// Create implements client.Client.
func (c expectingClient) Create(ctx context.Context, object client.Object, options ...client.CreateOption) error {
	return c.set.expectOnSuccess(c.Client.Create(ctx, object, options...), object)
}

// Patch implements client.Client.
func (c expectingClient) Patch(ctx context.Context, object client.Object, patch client.Patch, options ...client.PatchOption) error {
	return c.set.expectOnSuccess(c.Client.Patch(ctx, object, patch, options...), object)
}

// Status implements client.Client.
func (c expectingClient) Status() client.SubResourceWriter {
	return expectingStatusWriter{c.Client.Status(), c.set}
}

type expectingStatusWriter struct {
	client.SubResourceWriter
	set *Set
}

// Patch implements client.SubResourceWriter.
func (w expectingStatusWriter) Patch(ctx context.Context, object client.Object, patch client.Patch, options ...client.SubResourcePatchOption) error {
	return w.set.expectOnSuccess(w.SubResourceWriter.Patch(ctx, object, patch, options...), object)
}
