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
	"errors"
	"iter"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// pagesAtOnce bounds how many pages of optional sources are in memory at once. There may be a source for each of a thousand namespaces.
const pagesAtOnce = 16

// Source is a part of the objects of one kind, and what is done with them.
type Source struct {
	// Kind is for people, in the plural.
	Kind string
	// List is an empty list of the kind.
	List client.ObjectList
	// Namespace is "" for all. Labels, Fields and Shard are selectors; "" selects everything.
	Namespace, Labels, Fields, Shard string
	// Required is set if the coordinator cannot work without it.
	Required bool
	Store    Store
	// Refused, if set, is called after each attempt once the API server has forbidden the kind for RefusalLasts, or has not served it. It
	// is followed by a new list when that ends.
	Refused func(error)
}

// Store takes what a watch shows. Its methods are called from one goroutine.
type Store interface {
	// Replace takes a list, and may stop reading it. If the list yields an error, Replace returns that and changes nothing.
	Replace(list iter.Seq2[client.Object, error]) error
	// See takes an object that has changed, or that is deleted.
	See(object client.Object, deleted bool)
}

// Client is the part of client.WithWatch that a Set uses.
type Client interface {
	List(context.Context, client.ObjectList, ...client.ListOption) error
	Watch(context.Context, client.ObjectList, ...client.ListOption) (watch.Interface, error)
}

// Hooks connect a Set to its process. Each is optional.
type Hooks struct {
	// Usable holds back all requests until it is closed.
	Usable <-chan struct{}
	// Failed is called when a required source fails in a new way.
	Failed func()
	// Restored is called when the API server has shown a lower version than a watch has seen, before all watches list again.
	Restored func(known, shown uint64)
}

// Set is all the watches of a process. It is safe for concurrent use.
type Set struct {
	client Client
	hooks  Hooks
	pages  chan struct{}
	events atomic.Uint64

	mu      sync.Mutex
	watches []*Watch
	// epoch ends when all watches have to list again.
	epoch    context.Context
	endEpoch context.CancelFunc
	// restoring is set once a watch has found a restore in this epoch.
	restoring bool
}

// NewSet returns a Set without watches.
func NewSet(c Client, hooks Hooks) *Set {
	s := &Set{client: c, hooks: hooks, pages: make(chan struct{}, pagesAtOnce)}
	s.epoch, s.endEpoch = context.WithCancel(context.Background())
	return s
}

// Add returns a watch of the source, which the caller has to start. It counts towards the health of the set until it has ended.
func (s *Set) Add(source Source) *Watch {
	w := &Watch{set: s, source: source, answered: make(chan struct{}), ended: make(chan struct{})}
	w.health = Health{kind: source.Kind, blindSince: time.Now()}
	w.answer = sync.OnceFunc(func() { close(w.answered) })
	s.mu.Lock()
	defer s.mu.Unlock()
	s.watches = append(s.watches, w)
	return w
}

func (s *Set) remove(w *Watch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.watches = slices.DeleteFunc(s.watches, func(other *Watch) bool { return other == w })
}

// Relist makes every watch list again. It does not wait for that.
func (s *Set) Relist() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.endEpoch()
	s.restoring = false
	s.epoch, s.endEpoch = context.WithCancel(context.Background())
}

func (s *Set) presentEpoch() context.Context {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.epoch
}

// restored reports a restore once, however many watches of that epoch find it.
func (s *Set) restored(epoch context.Context, known, shown uint64) {
	s.mu.Lock()
	first := epoch.Err() == nil && !s.restoring
	s.restoring = s.restoring || first
	s.mu.Unlock()
	if !first {
		return
	}
	if s.hooks.Restored != nil {
		s.hooks.Restored(known, shown)
	}
	if epoch.Err() == nil {
		s.Relist()
	}
}

// Events returns how many changes the watches of required sources have shown.
func (s *Set) Events() uint64 { return s.events.Load() }

// Faults returns which lists and watches are missing, and why: the first fault of each kind, among the required and among the optional
// sources. An optional kind that the API server does not serve is no fault.
func (s *Set) Faults() (required, optional error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	told := map[string]bool{}
	for _, w := range s.watches {
		fault := w.Health().Fault()
		switch {
		case fault == nil || told[w.source.Kind]:
			continue
		case w.source.Required:
			required = errors.Join(required, fault)
		case !apierrors.IsNotFound(fault):
			optional = errors.Join(optional, fault)
		}
		told[w.source.Kind] = true
	}
	return required, optional
}
