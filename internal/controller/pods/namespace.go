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

package pods

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"

	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

const (
	// podsPerPage and pagesAtOnce bound how many whole Pods are in memory at once, over all namespaces.
	podsPerPage, pagesAtOnce = protocol.MaxAdoptedPods + 1, 16
	// pageTimeout keeps a request that hangs from holding up the lists of other namespaces.
	pageTimeout = 30 * time.Second
)

// namespaceWatch is the one watch that all selectors of a namespace share. It keeps only the Pods that they match, each of them once.
type namespaceWatch struct {
	// source lists and watches the namespace's Pods.
	source cache.ListerWatcherWithContext
	// pages has an element for each page that is being read.
	pages chan struct{}
	show  func(a adoption, pods *podcandidate.PodSet, problem string)

	mu         sync.Mutex
	bySelector map[string]*selected
	// stop is nil while nothing is watched.
	stop context.CancelFunc
	// listing is set until a list has been answered.
	listing bool
}

// add takes effect at once if another lease has the same selector, and otherwise after sync.
func (n *namespaceWatch) add(a adoption, selector labels.Selector) {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.bySelector[a.Selector]
	if s == nil {
		s = &selected{text: a.Selector, selector: selector}
		n.bySelector[a.Selector] = s
	}
	if s.leases = append(s.leases, a); s.pods != nil {
		n.show(a, s.pods, s.problem)
	}
}

func (n *namespaceWatch) remove(a adoption) {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.bySelector[a.Selector]
	if s.leases = slices.DeleteFunc(s.leases, func(other adoption) bool { return other == a }); len(s.leases) == 0 {
		delete(n.bySelector, a.Selector)
	}
}

// due returns the selectors that are not refused at present.
func (n *namespaceWatch) due() []*selected {
	now := time.Now()
	return slices.DeleteFunc(slices.Collect(maps.Values(n.bySelector)), func(s *selected) bool { return now.Before(s.refusedUntil) })
}

// sync starts the watch anew if it lacks a selector, and stops it if none needs it. It reports whether any lease is left.
func (n *namespaceWatch) sync(ctx context.Context) (inUse bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	due := n.due()
	// A list is never interrupted, so that a stream of new selectors cannot starve the others.
	incomplete := !n.listing && slices.ContainsFunc(due, func(s *selected) bool { return !s.watched })
	if n.stop != nil && (incomplete || len(due) == 0) {
		n.stop()
		n.stop = nil
	}
	if n.stop == nil && len(due) > 0 {
		ctx, n.stop = context.WithCancel(ctx)
		n.listing = true
		r := &namespaceRun{namespaceWatch: n, stopped: ctx.Err}
		from := plainLists{&cache.ListWatch{ListWithContextFunc: r.list, WatchFuncWithContext: r.watch}}
		go follow(ctx, from, &corev1.Pod{}, r, r.forbidden)
	}
	return len(n.bySelector) > 0
}

func (n *namespaceWatch) showAll(s *selected) {
	for _, a := range s.leases {
		n.show(a, s.pods, s.problem)
	}
}

// plainLists keeps a reflector from streaming a list, all of which it would hold before it shows any.
type plainLists struct{ *cache.ListWatch }

// IsWatchListSemanticsUnSupported is what cache.Reflector asks.
func (plainLists) IsWatchListSemanticsUnSupported() bool { return true }

// namespaceRun is the cache.ReflectorStore of a namespaceWatch, from one start to the next.
type namespaceRun struct {
	*namespaceWatch
	stopped func() error
	// covering is the label selector of the last list.
	covering string
}

// locked does nothing once the run was stopped, since the next one may have shown newer Pods.
func (r *namespaceRun) locked(do func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stopped() == nil {
		do()
	}
}

// list shows the leases their Pods. The reflector gets only the version from which to watch.
func (r *namespaceRun) list(ctx context.Context, _ metav1.ListOptions) (runtime.Object, error) {
	found := map[*selected][]*corev1.Pod{}
	var selectors []labels.Selector
	r.locked(func() {
		r.listing = true
		for _, s := range r.due() {
			found[s], selectors = nil, append(selectors, s.selector)
		}
	})
	r.covering = podinfo.CoveringSelector(selectors)
	// Without a resourceVersion, the API server obeys the limit, and the list is no older than what the leases have been shown.
	options, version := metav1.ListOptions{LabelSelector: r.covering, Limit: podsPerPage}, ""
	for more := true; more && len(found) > 0; more = options.Continue != "" {
		page, err := r.page(ctx, options)
		if err != nil {
			return nil, err
		}
		options.Continue, version = page.Continue, page.ResourceVersion
		r.locked(func() { r.sift(page.Items, found) })
	}
	r.locked(func() {
		for s, pods := range found {
			if s.take(pods) {
				r.showAll(s)
			}
		}
		if r.listing = false; len(found) == 0 {
			r.stop()
			r.stop = nil
		}
	})
	return &corev1.PodList{ListMeta: metav1.ListMeta{ResourceVersion: version}}, r.stopped()
}

func (r *namespaceRun) page(ctx context.Context, options metav1.ListOptions) (*corev1.PodList, error) {
	select {
	case r.pages <- struct{}{}:
		defer func() { <-r.pages }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	ctx, cancel := context.WithTimeout(ctx, pageTimeout)
	defer cancel()
	page, err := r.source.ListWithContext(ctx, options)
	if err != nil {
		return nil, err
	}
	return page.(*corev1.PodList), nil
}

// sift adds the Pods of a page to the selectors that want them. It refuses a selector as soon as that has too many.
func (r *namespaceRun) sift(page []corev1.Pod, found map[*selected][]*corev1.Pod) {
	for i := range page {
		pod := &page[i]
		var kept *corev1.Pod
		for s := range found {
			if held := s.held(pod.Name); held != nil && held.UID == pod.UID && held.ResourceVersion == pod.ResourceVersion {
				kept = held
			}
		}
		for s := range found {
			if !s.wants(pod) {
				continue
			}
			if kept == nil {
				kept = compactBeside(pod, found[s])
			}
			found[s] = append(found[s], kept)
		}
	}
	for s, pods := range found {
		if !tooMany(pods) {
			continue
		}
		if delete(found, s); s.take(pods) {
			r.showAll(s)
		}
	}
}

func (r *namespaceRun) watch(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
	options.LabelSelector = r.covering
	return r.source.WatchWithContext(ctx, options)
}

func (r *namespaceRun) forbidden(err error) {
	r.locked(func() {
		// The reflector lists again by itself.
		r.listing = true
		for _, s := range r.due() {
			if s.fail("cannot watch its Pods: " + err.Error()) {
				r.showAll(s)
			}
		}
	})
}

// see passes an event on to the leases whose selector matches the Pod, or did before.
func (r *namespaceRun) see(pod *corev1.Pod, exists bool) {
	var kept *corev1.Pod
	r.locked(func() {
		for _, s := range r.bySelector {
			wanted := exists && s.wants(pod)
			if !s.watched || !wanted && s.held(pod.Name) == nil {
				continue
			}
			pods := s.without(pod.Name)
			if wanted && kept == nil {
				kept = compactBeside(pod, pods)
			}
			if wanted {
				pods = append(pods, kept)
			}
			if s.take(pods) {
				r.showAll(s)
			}
		}
	})
}

func (r *namespaceRun) Add(object any) error { return r.Update(object) }

func (r *namespaceRun) Update(object any) error {
	r.see(object.(*corev1.Pod), true)
	return nil
}

func (r *namespaceRun) Delete(object any) error {
	r.see(object.(*corev1.Pod), false)
	return nil
}

// Replace has nothing to do: see list.
func (*namespaceRun) Replace([]any, string) error { return nil }

func (*namespaceRun) Resync() error { return nil }
