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

package policies

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lease-coordinator/coordinator/internal/election/ledger"
)

const (
	// retryPeriod is the time between attempts to watch, and absentPeriod the same while the kind is not served or is forbidden.
	retryPeriod, absentPeriod = 2 * time.Second, 10 * time.Second
)

// store takes what a watcher sees.
type store interface {
	replace([]*unstructured.Unstructured)
	put(*unstructured.Unstructured)
	remove(*unstructured.Unstructured)
}

// watcher follows a kind that the API server may not serve, or may forbid. It is a cache.ReflectorStore.
type watcher struct {
	kind  string
	from  *cache.ListWatch
	store store
	// answered is closed once the objects have been listed, or have been found absent.
	answered chan struct{}
	answer   func()
	// listed tells the ledger that the store has all objects that it will get.
	listed func()
	cancel atomic.Pointer[context.CancelFunc]

	// The rest belongs to run. absentSince is zero unless the kind has been absent since the last list.
	absentSince time.Time
	logged      string
}

// plainLists asks for a list and then a watch. A streamed list would double the requests for an absent kind, and may never end.
type plainLists struct{ *cache.ListWatch }

// IsWatchListSemanticsUnSupported is what cache.Reflector asks.
func (plainLists) IsWatchListSemanticsUnSupported() bool { return true }

// newWatcher also makes the ledger await the source.
func (c *Controller) newWatcher(source ledger.Source, api dynamic.ResourceInterface, only fields.Selector, to store) *watcher {
	w := &watcher{kind: source.Kind, store: to, answered: make(chan struct{}), from: &cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			ctx, cancel := context.WithTimeout(ctx, time.Minute)
			defer cancel()
			// A cached list may be older than what another coordinator has acted on.
			o.FieldSelector, o.ResourceVersion = only.String(), ""
			return api.List(ctx, o)
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			o.FieldSelector = only.String()
			return api.Watch(ctx, o)
		},
	}}
	w.answer = sync.OnceFunc(func() { close(w.answered) })
	w.listed = func() { c.Update(func(l *ledger.Ledger, _ time.Time) { l.Listed(source) }) }
	c.Update(func(l *ledger.Ledger, _ time.Time) { l.Await(source) })
	return w
}

func (w *watcher) run(ctx context.Context) {
	for {
		watching, cancel := context.WithCancel(ctx)
		w.cancel.Store(&cancel)
		options := cache.ReflectorOptions{Backoff: &wait.Backoff{Duration: retryPeriod, Jitter: 1}}
		err := cache.NewReflectorWithOptions(plainLists{w.from}, &unstructured.Unstructured{}, w, options).ListAndWatchWithContext(watching)
		pause := retryPeriod
		if err != nil && watching.Err() == nil {
			pause = w.failed(ctx, err)
		}
		cancel()
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

func (w *watcher) restart() {
	if cancel := w.cancel.Load(); cancel != nil {
		(*cancel)()
	}
}

// failed logs an error once, and returns how long to wait.
func (w *watcher) failed(ctx context.Context, err error) time.Duration {
	logger, news := log.FromContext(ctx), w.logged != err.Error()
	w.logged = err.Error()
	switch {
	case !news:
	case apierrors.IsNotFound(err):
		logger.V(1).Info("The API server does not serve this kind; coordinating without it", "kind", w.kind)
	case apierrors.IsForbidden(err):
		logger.Info("Not allowed to watch this kind; coordinating without it until the roles of this release are applied", "kind", w.kind, "reason", err.Error())
	default:
		logger.Error(err, "Watch failed; retrying", "kind", w.kind)
	}
	if !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) {
		return retryPeriod
	}
	if w.absentSince.IsZero() {
		w.absentSince = time.Now()
	}
	lasting := time.Since(w.absentSince) >= ledger.ForbiddenAfter
	if lasting {
		w.store.replace(nil)
	}
	// Until it knows its CustomResourceDefinitions, an API server says that it is unavailable, not that a kind is missing.
	if lasting || apierrors.IsNotFound(err) {
		w.listed()
	}
	w.answer()
	return absentPeriod
}

func (w *watcher) Replace(objects []any, _ string) error {
	listed := make([]*unstructured.Unstructured, len(objects))
	for i, object := range objects {
		listed[i] = object.(*unstructured.Unstructured)
	}
	w.store.replace(listed)
	w.listed()
	w.absentSince = time.Time{}
	w.answer()
	return nil
}

func (w *watcher) Add(object any) error { return w.Update(object) }

func (w *watcher) Update(object any) error {
	w.store.put(object.(*unstructured.Unstructured))
	return nil
}

func (w *watcher) Delete(object any) error {
	w.store.remove(object.(*unstructured.Unstructured))
	return nil
}

func (*watcher) Resync() error { return nil }
