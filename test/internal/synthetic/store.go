// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//	http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.

// Package synthetic is an API server for more leases than a real one keeps up with on one machine: it serves Leases,
// LeaseCandidates and what adoption takes from memory, over HTTP/2 and in protobuf as kube-apiserver does, and can be as slow as wanted.
// A Population of candidates lives in it. It checks no schema and knows no admission, users or other kinds;
// what is right is shown on real ones.
package synthetic

import (
	"fmt"
	"slices"
	"sort"
	"strconv"
	"sync"

	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// remembered is how many changes of a resource a watch can begin before.
const remembered = 1 << 16

// store has the objects. Those in it are never changed.
type store struct {
	mu        sync.Mutex
	version   uint64
	resources map[string]*resource
}

type resource struct {
	schema.GroupVersionKind
	// plural is what it is called in requests.
	plural  string
	newList func(items []client.Object, version string) client.ObjectList
	// objects is keyed by namespace and then by name, so that a list of one namespace reads no other, as in kube-apiserver.
	objects map[string]map[string]client.Object
	// changes are the last ones, and watches what follows them.
	changes []*change
	watches map[*follower]bool
}

// change is what a watch shows of one write.
type change struct {
	kind    watch.EventType
	object  client.Object
	version uint64
	encoded encodings
}

const (
	leases     = "leases"
	candidates = "leasecandidates"
)

func newStore() *store {
	return &store{version: 1, resources: map[string]*resource{
		leases: newResource(leases, coordinationv1.SchemeGroupVersion.WithKind("Lease"), func(items []client.Object, version string) client.ObjectList {
			l := &coordinationv1.LeaseList{ResourceVersion: version, Items: make([]coordinationv1.Lease, len(items))}
			for i := range items {
				l.Items[i] = *items[i].(*coordinationv1.Lease)
			}
			return l
		}),
		candidates: newResource(candidates, coordinationv1beta1.SchemeGroupVersion.WithKind("LeaseCandidate"), func(items []client.Object, version string) client.ObjectList {
			l := &coordinationv1beta1.LeaseCandidateList{ResourceVersion: version, Items: make([]coordinationv1beta1.LeaseCandidate, len(items))}
			for i := range items {
				l.Items[i] = *items[i].(*coordinationv1beta1.LeaseCandidate)
			}
			return l
		}),
	}}
}

func newResource(plural string, gvk schema.GroupVersionKind, newList func([]client.Object, string) client.ObjectList) *resource {
	return &resource{
		GroupVersionKind: gvk, plural: plural,
		newList: func(items []client.Object, version string) client.ObjectList {
			list := newList(items, version)
			list.GetObjectKind().SetGroupVersionKind(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
			return list
		},
		objects: map[string]map[string]client.Object{}, watches: map[*follower]bool{},
	}
}

func (r *resource) groupResource() schema.GroupResource {
	return schema.GroupResource{Group: r.Group, Resource: r.plural}
}

// empty returns an object without anything in it.
func (r *resource) empty() (client.Object, error) {
	object, err := scheme.Scheme.New(r.GroupVersionKind)
	if err != nil {
		return nil, err
	}
	object.GetObjectKind().SetGroupVersionKind(r.GroupVersionKind)
	return object.(client.Object), nil
}

// change replaces the object of that name by what next makes of it, which is nil if there is none and for none. next must return
// another object than it was given. Its errors are returned, and change nothing.
func (s *store) change(r *resource, key types.NamespacedName, next func(now client.Object) (client.Object, error)) (client.Object, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := r.objects[key.Namespace][key.Name]
	after, err := next(now)
	if err != nil || now == nil && after == nil {
		return after, err
	}
	s.version++
	c := &change{kind: watch.Modified, object: after, version: s.version}
	switch {
	case after == nil:
		c.kind, c.object = watch.Deleted, now.DeepCopyObject().(client.Object)
		delete(r.objects[key.Namespace], key.Name)
	case now == nil:
		c.kind = watch.Added
		after.SetUID(uuid.NewUUID())
		after.SetCreationTimestamp(metav1.Now())
	}
	c.object.SetResourceVersion(strconv.FormatUint(s.version, 10))
	c.object.GetObjectKind().SetGroupVersionKind(r.GroupVersionKind)
	if after != nil {
		if r.objects[key.Namespace] == nil {
			r.objects[key.Namespace] = map[string]client.Object{}
		}
		r.objects[key.Namespace][key.Name] = after
	}
	if len(r.changes) == 2*remembered {
		r.changes = slices.Clone(r.changes[remembered:])
	}
	r.changes = append(r.changes, c)
	for w := range r.watches {
		w.notice(c)
	}
	return after, nil
}

// get returns an object, which the caller must not change.
func (s *store) get(r *resource, key types.NamespacedName) (client.Object, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if object := r.objects[key.Namespace][key.Name]; object != nil {
		return object, nil
	}
	return nil, apierrors.NewNotFound(r.groupResource(), key.Name)
}

// list returns the selected objects of a namespace, and the present version. "" means all namespaces.
func (s *store) list(r *resource, namespace string, selects func(client.Object) bool) ([]client.Object, string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return r.selected(namespace, selects), strconv.FormatUint(s.version, 10)
}

// listOne is list for the object of one name.
func (s *store) listOne(r *resource, key types.NamespacedName, selects func(client.Object) bool) (items []client.Object, version string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if object := r.objects[key.Namespace][key.Name]; object != nil && selects(object) {
		items = append(items, object)
	}
	return items, strconv.FormatUint(s.version, 10)
}

func (r *resource) selected(namespace string, selects func(client.Object) bool) []client.Object {
	namespaces := r.objects
	if namespace != metav1.NamespaceAll {
		namespaces = map[string]map[string]client.Object{namespace: r.objects[namespace]}
	}
	var all []client.Object
	for _, objects := range namespaces {
		for _, object := range objects {
			if selects(object) {
				all = append(all, object)
			}
		}
	}
	return all
}

// follow begins to follow the changes after a version. If initial is set, the objects that are there come first, as changes, and then a
// bookmark.
func (s *store) follow(r *resource, since string, initial bool, selects func(client.Object) bool) (*follower, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := &follower{selects: selects, more: make(chan struct{}, 1)}
	if initial {
		for _, object := range r.selected(metav1.NamespaceAll, selects) {
			w.notice(&change{kind: watch.Added, object: object})
		}
		end, err := r.empty()
		if err != nil {
			return nil, err
		}
		end.SetAnnotations(map[string]string{metav1.InitialEventsAnnotationKey: "true"})
		end.SetResourceVersion(strconv.FormatUint(s.version, 10))
		w.notice(&change{kind: watch.Bookmark, object: end})
	} else {
		from, err := strconv.ParseUint(since, 10, 64)
		if err != nil {
			return nil, apierrors.NewBadRequest(fmt.Sprintf("resourceVersion %q: a watch here begins with a list, or after one", since))
		}
		if len(r.changes) > 0 && from+1 < r.changes[0].version && len(r.changes) >= remembered {
			return nil, apierrors.NewResourceExpired(fmt.Sprintf("version %d is too old", from))
		}
		firstUnseen := sort.Search(len(r.changes), func(i int) bool { return r.changes[i].version > from })
		for _, c := range r.changes[firstUnseen:] {
			w.notice(c)
		}
	}
	r.watches[w] = true
	return w, nil
}

func (s *store) unfollow(r *resource, w *follower) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(r.watches, w)
}

// follower has the changes that a watch has yet to show.
type follower struct {
	selects func(client.Object) bool
	// more has something when there are changes.
	more chan struct{}

	mu      sync.Mutex
	changes []*change
}

func (w *follower) notice(c *change) {
	if c.kind != watch.Bookmark && !w.selects(c.object) {
		return
	}
	w.mu.Lock()
	w.changes = append(w.changes, c)
	w.mu.Unlock()
	select {
	case w.more <- struct{}{}:
	default:
	}
}

func (w *follower) take() []*change {
	w.mu.Lock()
	defer w.mu.Unlock()
	changes := w.changes
	w.changes = nil
	return changes
}
