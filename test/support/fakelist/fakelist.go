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

// Package fakelist is the lists and watches of an API server, in memory, for unit tests in virtual time. It has no writes for clients.
package fakelist

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Server implements listwatch.Client for objects of any kind. It ignores selectors. The zero value has no objects.
type Server struct {
	// Log, if set, is told "list SELECTOR" and "watch SELECTOR" for each request that is served.
	Log func(string)

	mu      sync.Mutex
	objects []client.Object
	history []watch.Event
	// version is that of the last change, and oldest the lowest from which the server can watch.
	version, oldest int
	watches         []*openWatch
	failures        map[string]error
}

type openWatch struct {
	*watch.RaceFreeFakeWatcher
	kind  string
	after int
	// dead is true if the watch stays open but delivers nothing.
	dead bool
}

// kindOf returns the same for an object and for a list of such objects.
func kindOf(o runtime.Object) string {
	if u, is := o.(runtime.Unstructured); is {
		return strings.TrimSuffix(u.GetObjectKind().GroupVersionKind().String(), "List")
	}
	return strings.TrimSuffix(fmt.Sprintf("%T", o), "List")
}

// Put creates or replaces objects.
func (s *Server) Put(objects ...client.Object) {
	for _, object := range objects {
		s.change(watch.Modified, object)
	}
}

// Delete deletes an object.
func (s *Server) Delete(object client.Object) { s.change(watch.Deleted, object) }

func (s *Server) change(how watch.EventType, object client.Object) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.version++
	object = object.DeepCopyObject().(client.Object)
	object.SetResourceVersion(strconv.Itoa(s.version))
	s.objects = slices.DeleteFunc(s.objects, func(o client.Object) bool { return o.GetName() == object.GetName() && kindOf(o) == kindOf(object) })
	if how != watch.Deleted {
		s.objects = append(s.objects, object)
	}
	s.history = append(s.history, watch.Event{Type: how, Object: object})
	for _, w := range s.watches {
		w.send(s.history[len(s.history)-1])
	}
}

func (w *openWatch) send(e watch.Event) {
	if version, _ := strconv.Atoi(e.Object.(client.Object).GetResourceVersion()); !w.dead && kindOf(e.Object) == w.kind && version > w.after {
		w.Action(e.Type, e.Object.DeepCopyObject())
	}
}

// Fail ends the watches of a kind, and answers its requests with the error until that is nil.
func (s *Server) Fail(kind runtime.Object, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failures == nil {
		s.failures = map[string]error{}
	}
	s.failures[kindOf(kind)] = err
	for _, w := range s.watches {
		if w.kind == kindOf(kind) {
			w.Stop()
		}
	}
}

// Silence makes the open watches of a kind deliver nothing more, without ending them, as a proxy does that has lost its side of them.
func (s *Server) Silence(kind runtime.Object) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.watches {
		w.dead = w.dead || w.kind == kindOf(kind)
	}
}

// Bookmark sends a bookmark, in an empty object of the kind, to its watches. As with kube-apiserver, a watch gets none until the server has
// passed the version at which that watch began.
func (s *Server) Bookmark(empty client.Object) {
	s.mu.Lock()
	defer s.mu.Unlock()
	empty.SetResourceVersion(strconv.Itoa(s.version))
	for _, w := range s.watches {
		w.send(watch.Event{Type: watch.Bookmark, Object: empty})
	}
}

// Compact forgets all changes so far, as a restart does.
func (s *Server) Compact() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.history, s.oldest = nil, s.version
}

// Backup returns a function that ends all watches, and takes the server back to this moment.
func (s *Server) Backup() (restore func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	objects, version := slices.Clone(s.objects), s.version
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.objects, s.history, s.version, s.oldest = objects, nil, version, version
		for _, w := range s.watches {
			w.Stop()
		}
	}
}

// Watching returns how many watches are open.
func (s *Server) Watching() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.watches = slices.DeleteFunc(s.watches, (*openWatch).IsStopped)
	return len(s.watches)
}

// begin returns the options of a request, or its failure.
func (s *Server) begin(verb string, list client.ObjectList, options []client.ListOption) (*metav1.ListOptions, error) {
	o := new(client.ListOptions).ApplyOptions(options).AsListOptions()
	err := s.failures[kindOf(list)]
	if err == nil && s.Log != nil {
		s.Log(verb + " " + o.LabelSelector + o.ShardSelector)
	}
	return o, err
}

// List implements listwatch.Client.
func (s *Server) List(_ context.Context, list client.ObjectList, options ...client.ListOption) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	o, err := s.begin("list", list, options)
	if err != nil {
		return err
	}
	var items []runtime.Object
	from, _ := strconv.Atoi(o.Continue)
	for i, object := range s.objects[from:] {
		if len(items) == int(o.Limit) {
			list.SetContinue(strconv.Itoa(from + i))
			break
		}
		if kindOf(object) == kindOf(list) {
			items = append(items, object.DeepCopyObject())
		}
	}
	list.SetResourceVersion(strconv.Itoa(s.version))
	return meta.SetList(list, items)
}

// Watch implements listwatch.Client. As with kube-apiserver, a watch from a version that is yet to come stays silent until then.
func (s *Server) Watch(_ context.Context, list client.ObjectList, options ...client.ListOption) (watch.Interface, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	o, err := s.begin("watch", list, options)
	if errors.As(err, new(*url.Error)) {
		// That is what client-go makes of a request without an answer.
		return watch.NewEmptyWatch(), nil
	} else if err != nil {
		return nil, err
	}
	w := &openWatch{RaceFreeFakeWatcher: watch.NewRaceFreeFake(), kind: kindOf(list)}
	if w.after, _ = strconv.Atoi(o.ResourceVersion); w.after < s.oldest {
		w.Error(&apierrors.NewResourceExpired("too old resource version").ErrStatus)
		return w, nil
	}
	for _, e := range s.history {
		w.send(e)
	}
	s.watches = append(s.watches, w)
	return w, nil
}
