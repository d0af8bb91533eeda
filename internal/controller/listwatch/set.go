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
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// maxConcurrentPages limits how many list pages of optional sources are in memory at once. There may be a thousand sources, one for each
// namespace.
const maxConcurrentPages = 16

const (
	// restartSpread is the time over which RestartSilent spreads its restarts.
	restartSpread = 3 * time.Second
	// minRestartInterval is the shortest time between two rounds of RestartSilent. A round may cost two requests for each namespace.
	minRestartInterval = 30 * time.Second
)

// Source describes which objects of one kind to list and watch, and where to deliver them.
type Source struct {
	// Kind is the plural name of the kind, for logs and error messages.
	Kind string
	// List is an empty list of the kind.
	List client.ObjectList
	// Namespace is empty for all namespaces. Labels, Fields and Shard are selectors; an empty selector matches everything.
	Namespace, Labels, Fields, Shard string
	// Required is true if the coordinator cannot work without these objects.
	Required bool
	Store    Store
	// OnRefused is optional. It is called after each failed attempt once the API server has answered Forbidden or NotFound for RefusalGracePeriod,
	// or at once if the kind has never been served. When the refusal ends, the Store receives a new list.
	OnRefused func(error)
	// UpdateWithin is optional. It returns how soon an object says that it will be written again, or 0 if it does not say.
	UpdateWithin func(client.Object) time.Duration
}

// Store receives the lists and events of a watch. Its methods are called from one goroutine.
type Store interface {
	// Replace replaces the contents of the Store with the list, and may stop iterating early. If the list yields an error, Replace returns
	// the error and changes nothing.
	Replace(list iter.Seq2[client.Object, error]) error
	// Apply records that an object was added, modified or deleted.
	Apply(object client.Object, deleted bool)
}

// Client is the part of client.WithWatch that a Set uses.
type Client interface {
	List(context.Context, client.ObjectList, ...client.ListOption) error
	Watch(context.Context, client.ObjectList, ...client.ListOption) (watch.Interface, error)
}

// Hooks connect a Set to the rest of the process. All fields are optional.
type Hooks struct {
	// Usable delays all requests until the channel is closed.
	Usable <-chan struct{}
	// Failed is called when a required source starts to fail, or fails for a different reason than before.
	Failed func()
	// Restored is called when the API server reports a lower resourceVersion than a watch has already seen, as after a restore of etcd.
	// Afterwards all watches relist.
	Restored func(seenVersion, serverVersion uint64)
}

// Set manages all watches of a process. It is safe for concurrent use.
type Set struct {
	client     Client
	hooks      Hooks
	pageSlots  chan struct{}
	eventCount atomic.Uint64

	mu      sync.Mutex
	watches []*Watch
	// epoch is the period between two calls of Relist. Cancelling this context makes all watches relist.
	epoch    context.Context
	endEpoch context.CancelFunc
	// restoreDetected is true once a watch has detected a restore of etcd in this epoch.
	restoreDetected bool
	// lastRound is when the latest round of RestartSilent began, or is going to begin.
	lastRound time.Time
}

// NewSet returns a Set without watches.
func NewSet(c Client, hooks Hooks) *Set {
	s := &Set{client: c, hooks: hooks, pageSlots: make(chan struct{}, maxConcurrentPages)}
	s.epoch, s.endEpoch = context.WithCancel(context.Background())
	return s
}

// Add returns a new watch of the source, which the caller must start. Faults includes the watch until it has ended.
func (s *Set) Add(source Source) *Watch {
	w := &Watch{set: s, source: source, answered: make(chan struct{}), ended: make(chan struct{}), deadlineMoved: make(chan struct{}, 1)}
	w.expectations.resetPatience()
	w.health = Health{kind: source.Kind, unwatchedSince: time.Now()}
	w.markAnswered = sync.OnceFunc(func() { close(w.answered) })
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

// Relist makes every watch list again. It does not wait for the lists.
func (s *Set) Relist() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.endEpoch()
	s.restoreDetected = false
	s.epoch, s.endEpoch = context.WithCancel(context.Background())
}

// RestartSilent restarts each watch that has been silent since the given time, unless it delivers something first. Call it on evidence of a
// stall, which may have killed watches that have nothing else to show for it. The watches resume without a list.
func (s *Set) RestartSilent(since time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now := time.Now(); s.lastRound.Before(now) {
		s.lastRound = now.Add(max(0, minRestartInterval-now.Sub(s.lastRound)))
	}
	for _, w := range s.watches {
		w.expect(func(e *expectations) { e.scheduleRestartIfSilent(since, s.lastRound.Add(rand.N(restartSpread))) })
	}
}

func (s *Set) currentEpoch() context.Context {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.epoch
}

// reportRestore calls Hooks.Restored and relists. It does so once per epoch, even if several watches detect the restore.
func (s *Set) reportRestore(epoch context.Context, seenVersion, serverVersion uint64) {
	s.mu.Lock()
	isFirstReport := epoch.Err() == nil && !s.restoreDetected
	s.restoreDetected = s.restoreDetected || isFirstReport
	s.mu.Unlock()
	if !isFirstReport {
		return
	}
	if s.hooks.Restored != nil {
		s.hooks.Restored(seenVersion, serverVersion)
	}
	if epoch.Err() == nil {
		s.Relist()
	}
}

// Events returns the number of events that the watches of required sources have received.
func (s *Set) Events() uint64 { return s.eventCount.Load() }

// Faults returns the first Health.Fault of each kind, joined into one error for required sources and one for optional sources. An optional
// kind that the API server does not serve is not a fault.
func (s *Set) Faults() (required, optional error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	reportedKinds := map[string]bool{}
	for _, w := range s.watches {
		fault := w.Health().Fault()
		switch {
		case fault == nil || reportedKinds[w.source.Kind]:
			continue
		case w.source.Required:
			required = errors.Join(required, fault)
		case !apierrors.IsNotFound(fault):
			optional = errors.Join(optional, fault)
		}
		reportedKinds[w.source.Kind] = true
	}
	return required, optional
}
