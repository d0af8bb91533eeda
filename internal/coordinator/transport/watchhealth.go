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

package transport

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
)

const (
	// listTimeout is how long a list may take. kube-apiserver ends those that take longer, too.
	listTimeout = time.Minute
	// streamTimeout is how long a list may take that is streamed as the beginning of a watch. If the API server does not say in
	// time that it is complete, for example because etcd does not report its progress, plain lists are used from then on.
	streamTimeout = 15 * time.Second
	// listRetry is the shortest time between two attempts at a list or watch that gets no answer. client-go's own grows to a
	// minute, in which answers to pings would go unseen.
	listRetry = time.Second
	// burst is how many events wait for whoever reads them. One at a time, each event would take two changes of goroutine.
	burst = 100
	// blindness is how long a coordinator whose watches have failed is still useful: it learns from conflicts what it does not see.
	blindness = 30 * time.Second
)

// Selection is a part of the objects of a cluster.
type Selection struct {
	// Selector is what the API server is asked for. Only some servers know it, and it may select more than Has does.
	Selector string
	// Has reports whether an object belongs to it.
	Has func(metav1.Object) bool
}

// WatchHealth is what the coordinator sees of the cluster: its lists, and the watches that follow them.
type WatchHealth struct {
	// Only is what is seen of all objects; nil means all of them. It must be set before anything is listed.
	Only *Selection
	// SkipsForbidden, if set, reports whether a list that has never been allowed counts as empty for now. A cache of several
	// namespaces shows nothing until each has been listed.
	SkipsForbidden func() bool
	// ListsLeases, if set, is called before Leases are listed.
	ListsLeases func()

	scheme *runtime.Scheme
	failed func(kind string, err error)
	events atomic.Uint64

	mu    sync.Mutex
	views []*view
}

// NewWatchHealth returns a WatchHealth that sees nothing yet. failed is called for failures of lists and watches that are hidden from
// client-go, once until the list or watch recovers.
func NewWatchHealth(scheme *runtime.Scheme, failed func(kind string, err error)) *WatchHealth {
	return &WatchHealth{scheme: scheme, failed: failed}
}

// view is one list and the watch that follows it.
type view struct {
	health *WatchHealth
	kind   schema.GroupVersionKind
	// The rest is guarded by health.mu. listed is set once all objects have been seen.
	listed bool
	// skipped is set once a forbidden list has counted as empty.
	skipped bool
	// open is the present watch; nil if there has been none since blindSince.
	open       *viewedWatch
	blindSince time.Time
	// why is the last failure since then; nil if there was none.
	why error
	// plain is set once a streamed list was not completed.
	plain bool
}

// NewInformer creates the informers of the manager's cache.
func (s *WatchHealth) NewInformer(lw toolscache.ListerWatcher, of runtime.Object, resync time.Duration, _ toolscache.Indexers) toolscache.SharedIndexInformer {
	// The cache creates no informers for kinds that the scheme does not know.
	kind, _ := apiutil.GVKForObject(of, s.scheme)
	v := &view{health: s, kind: kind, blindSince: time.Now()}
	s.mu.Lock()
	s.views = append(s.views, v)
	s.mu.Unlock()
	next := toolscache.ToListerWatcherWithContext(lw)
	// Nobody lists the cache, so an index by namespace would only cost memory.
	return &viewingInformer{toolscache.NewSharedIndexInformer(&toolscache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
			return v.list(ctx, next, options)
		},
		WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
			return v.watch(ctx, next, options)
		},
	}, of, resync, toolscache.Indexers{}), v}
}

// viewingInformer is an informer that removes its view when it ends.
type viewingInformer struct {
	toolscache.SharedIndexInformer
	view *view
}

// Run implements cache.SharedInformer.
func (i *viewingInformer) Run(stop <-chan struct{}) {
	defer i.view.end()
	i.SharedIndexInformer.Run(stop)
}

// RunWithContext implements cache.SharedInformer.
func (i *viewingInformer) RunWithContext(ctx context.Context) {
	defer i.view.end()
	i.SharedIndexInformer.RunWithContext(ctx)
}

func (v *view) end() {
	v.health.mu.Lock()
	defer v.health.mu.Unlock()
	v.health.views = slices.DeleteFunc(v.health.views, func(other *view) bool { return other == v })
}

func (v *view) list(ctx context.Context, next toolscache.ListerWithContext, options metav1.ListOptions) (list runtime.Object, err error) {
	v.announceList()
	err = v.insist(ctx, func() error {
		ctx, cancel := context.WithTimeout(ctx, listTimeout)
		defer cancel()
		list, err = next.ListWithContext(ctx, v.health.Only.narrow(options))
		return err
	})
	switch {
	case err == nil:
		return list, v.health.Only.limit(list)
	case apierrors.IsForbidden(err) && v.skip():
		// The watch that follows is refused as well, and client-go then lists again.
		return &metav1.List{}, nil
	}
	return list, err
}

func (v *view) announceList() {
	if v.kind.Kind == leaseKind && v.health.ListsLeases != nil {
		v.health.ListsLeases()
	}
}

// skip reports whether a forbidden list counts as empty. It never does once objects have been seen, which would count as deleted.
func (v *view) skip() bool {
	v.health.mu.Lock()
	defer v.health.mu.Unlock()
	skip := !v.listed && v.health.SkipsForbidden != nil && v.health.SkipsForbidden()
	v.skipped = v.skipped || skip
	return skip
}

// narrow returns the options of a request that asks for the selection alone.
func (s *Selection) narrow(options metav1.ListOptions) metav1.ListOptions {
	if s != nil {
		options.ShardSelector = s.Selector
	}
	return options
}

// limit removes the objects from a list that do not belong to the selection.
func (s *Selection) limit(list runtime.Object) error {
	if s == nil {
		return nil
	}
	items, err := meta.ExtractList(list)
	if err != nil {
		return fmt.Errorf("reading a list: %w", err)
	}
	return meta.SetList(list, slices.DeleteFunc(items, func(o runtime.Object) bool { return !s.has(o) }))
}

// has reports whether what a server has sent belongs to the selection.
func (s *Selection) has(sent runtime.Object) bool {
	object, is := sent.(metav1.Object)
	return s == nil || !is || s.Has(object)
}

func (v *view) watch(ctx context.Context, next toolscache.WatcherWithContext, options metav1.ListOptions) (watch.Interface, error) {
	lists := options.SendInitialEvents != nil && *options.SendInitialEvents
	if lists && v.mustBePlain() {
		return nil, errNeverComplete
	}
	if lists {
		v.announceList()
	}
	options = v.health.Only.narrow(options)
	var events watch.Interface
	if err := v.insist(ctx, func() (err error) {
		if events, err = next.WatchWithContext(ctx, options); err == nil && reflect.TypeOf(events) == reflect.TypeOf(watch.NewEmptyWatch()) {
			return errUnanswered
		}
		return err
	}); err != nil {
		return nil, err
	}
	w := &viewedWatch{view: v, from: events, events: make(chan watch.Event, burst), stopped: make(chan struct{}), expired: make(chan struct{}, 1)}
	if !lists {
		v.sees(w)
	}
	go w.pass(lists)
	return w, nil
}

// errNeverComplete makes client-go use a plain list.
var errNeverComplete = errors.New("the API server did not say within " + streamTimeout.String() + " that the list is complete")

// errUnanswered replaces the watch without events that client-go returns for a request that was not answered in time.
var errUnanswered = errors.New("the API server did not answer in time")

// insist retries for as long as the API server is away or overloaded. Refusals are left to client-go, which asks in another
// way, or backs off.
func (v *view) insist(ctx context.Context, try func() error) error {
	for {
		began := time.Now()
		err := try()
		if err == nil || ctx.Err() != nil {
			return err
		}
		news := v.fails(err)
		if !away(err) {
			return err
		}
		if news {
			v.health.failed(v.kind.Kind, err)
		}
		// An attempt that took long was costly for the API server, which then gets as much time for other requests.
		select {
		case <-ctx.Done():
			return err
		case <-time.After(max(listRetry, time.Since(began))):
		}
	}
}

// away reports whether a request failed for a reason that will pass.
func away(err error) bool {
	var answer apierrors.APIStatus
	if errors.As(err, &answer) {
		// A 504 can also mean that the server's versions went back. Then client-go must list what the server has now.
		future := apierrors.HasStatusCause(err, metav1.CauseTypeResourceVersionTooLarge)
		return !future && (answer.Status().Code >= http.StatusInternalServerError || apierrors.IsTooManyRequests(err))
	}
	var unanswered *url.Error
	return errors.As(err, &unanswered) || errors.Is(err, errUnanswered)
}

func (v *view) mustBePlain() bool {
	v.health.mu.Lock()
	defer v.health.mu.Unlock()
	return v.plain
}

// sees records that a watch is open, and that all objects have been listed.
func (v *view) sees(w *viewedWatch) {
	v.health.mu.Lock()
	defer v.health.mu.Unlock()
	v.listed, v.open, v.why = true, w, nil
}

// fails records that a list or watch has failed, and reports whether that is news.
func (v *view) fails(err error) (news bool) {
	v.health.mu.Lock()
	defer v.health.mu.Unlock()
	news = v.why == nil
	v.why = err
	return news
}

// ended records that a watch has ended. Another may have replaced it already, or will do so at once.
func (v *view) ended(w *viewedWatch) {
	v.health.mu.Lock()
	defer v.health.mu.Unlock()
	if v.open == w {
		v.open, v.blindSince = nil, time.Now()
	}
}

// neverCompletes switches to plain lists.
func (v *view) neverCompletes() {
	news := v.fails(errNeverComplete)
	v.health.mu.Lock()
	v.plain = true
	v.health.mu.Unlock()
	if news {
		v.health.failed(v.kind.Kind, errNeverComplete)
	}
}

// viewedWatch forwards the events of a watch, and notices when all objects have been listed and when it ends.
type viewedWatch struct {
	view    *view
	from    watch.Interface
	events  chan watch.Event
	once    sync.Once
	stopped chan struct{}
	expired chan struct{}
}

// ResultChan implements watch.Interface.
func (w *viewedWatch) ResultChan() <-chan watch.Event { return w.events }

// Stop implements watch.Interface.
func (w *viewedWatch) Stop() {
	w.once.Do(func() {
		close(w.stopped)
		w.from.Stop()
	})
}

// pass forwards the events until the watch ends. lists says that the watch begins with a list of all objects.
func (w *viewedWatch) pass(lists bool) {
	defer close(w.events)
	defer w.view.ended(w)
	var late <-chan time.Time
	if lists {
		timer := time.NewTimer(streamTimeout)
		defer timer.Stop()
		late = timer.C
	}
	for {
		var event watch.Event
		select {
		case <-w.stopped:
			return
		case next, open := <-w.from.ResultChan():
			if !open {
				return
			}
			event = next
		case <-w.expired:
			status := apierrors.NewResourceExpired("the API server's versions went back").Status()
			event = watch.Event{Type: watch.Error, Object: &status}
		case <-late:
			w.view.neverCompletes()
			status := apierrors.NewInternalError(errNeverComplete).Status()
			event = watch.Event{Type: watch.Error, Object: &status}
		}
		if late != nil && event.Type == watch.Bookmark && endsList(event.Object) {
			late = nil
			w.view.sees(w)
		}
		if event.Type != watch.Bookmark && event.Type != watch.Error {
			w.view.health.events.Add(1)
		}
		if event.Type != watch.Bookmark && !w.view.health.Only.has(event.Object) {
			continue
		}
		select {
		case <-w.stopped:
			return
		case w.events <- event:
		}
	}
}

func endsList(bookmark runtime.Object) bool {
	object, ok := bookmark.(metav1.Object)
	return ok && object.GetAnnotations()[metav1.InitialEventsAnnotationKey] == "true"
}

// Relist makes every informer list again. A watch from a version that the API server has yet to reach stays open, and silent.
func (s *WatchHealth) Relist() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, v := range s.views {
		if v.open != nil && len(v.open.expired) == 0 {
			v.open.expired <- struct{}{}
		}
	}
}

// Events returns how many changes the watches have shown.
func (s *WatchHealth) Events() uint64 { return s.events.Load() }

// Blind returns which lists and watches are missing, and why.
func (s *WatchHealth) Blind() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var faults []error
	for _, v := range s.views {
		if err := v.fault(); err != nil && !slices.ContainsFunc(faults, func(other error) bool { return other.Error() == err.Error() }) {
			faults = append(faults, err)
		}
	}
	return errors.Join(faults...)
}

// fault returns what is wrong with the view. A watch that has ended or failed only a moment ago is no fault.
func (v *view) fault() error {
	what := strings.ToLower(v.kind.GroupKind().String())
	switch {
	case v.open != nil, v.listed && time.Since(v.blindSince) < RequestTimeout:
		return nil
	case v.listed && v.why == nil:
		return fmt.Errorf("the watch of %s has ended, and another has not begun", what)
	case v.listed:
		return fmt.Errorf("the watch of %s has failed: %w", what, v.why)
	case v.why == nil:
		return fmt.Errorf("waiting for the list of %s to be complete", what)
	}
	return fmt.Errorf("waiting for the list of %s: %w", what, v.why)
}

// Useless returns why the coordinator does not see enough to coordinate: it has not listed all Leases yet, or has long seen
// nothing of Leases or of candidates. If only one kind of LeaseCandidate or one namespace cannot be listed, it can still
// coordinate the others.
func (s *WatchHealth) Useless() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	seen := map[bool]bool{}
	for _, v := range s.views {
		isLease := v.kind.Kind == leaseKind
		if isLease && !v.listed && !v.skipped {
			return v.fault()
		}
		if v.listed && (v.open != nil || time.Since(v.blindSince) < blindness) {
			seen[isLease] = true
		}
	}
	if seen[true] && seen[false] {
		return nil
	}
	for _, v := range s.views {
		if err := v.fault(); err != nil && !seen[v.kind.Kind == leaseKind] {
			return err
		}
	}
	return errors.New("waiting until both Leases and LeaseCandidates have been listed")
}

var leaseKind = coordinationv1.SchemeGroupVersion.WithKind("Lease").Kind
