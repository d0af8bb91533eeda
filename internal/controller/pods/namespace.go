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
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/internal/controller/listwatch"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

// namespaceWatch is the one watch that all selectors of a namespace share. It keeps only the Pods that they match, each of them once.
type namespaceWatch struct {
	set         *listwatch.Set
	namespace   string
	show        func(a adoption, pods *podcandidate.PodSet, problem string)
	showCurrent func(a adoption, current bool)

	mu         sync.Mutex
	bySelector map[string]*selected
	// run is nil while nothing is watched.
	run *namespaceRun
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
	s.shownCurrent = nil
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
	// First, since a run that has only just started is never current.
	n.showWhichAreCurrent()
	due := n.due()
	if n.run != nil && (len(due) == 0 || n.run.lacksAnyOf(due)) {
		n.run.stop()
		n.run = nil
	}
	if n.run == nil && len(due) > 0 {
		n.start(ctx, due)
	}
	return len(n.bySelector) > 0
}

// showWhichAreCurrent tells the leases that have been shown Pods when the watch ceases or begins to keep those up to date.
func (n *namespaceWatch) showWhichAreCurrent() {
	watching := n.run != nil && n.run.watch.Health().Current()
	for _, s := range n.bySelector {
		current := watching && slices.Contains(n.run.covered, s)
		if s.pods == nil || ptr.Equal(s.shownCurrent, &current) {
			continue
		}
		s.shownCurrent = new(current)
		for _, a := range s.leases {
			n.showCurrent(a, current)
		}
	}
}

func (n *namespaceWatch) start(ctx context.Context, covered []*selected) {
	r := &namespaceRun{namespaceWatch: n, covered: covered}
	ctx, r.stop = context.WithCancel(ctx)
	var selectors []labels.Selector
	for _, s := range covered {
		selectors = append(selectors, s.selector)
	}
	r.watch = n.set.Add(listwatch.Source{
		Kind: "Pods", List: &corev1.PodList{}, Namespace: n.namespace, Labels: podinfo.CoveringSelector(selectors), Store: r, Refused: r.refused,
	})
	n.run = r
	go r.watch.Run(ctx)
}

func (n *namespaceWatch) showAll(s *selected) {
	for _, a := range s.leases {
		n.show(a, s.pods, s.problem)
	}
}

// namespaceRun is the listwatch.Store of a namespaceWatch, from one start to the next.
type namespaceRun struct {
	*namespaceWatch
	watch *listwatch.Watch
	stop  context.CancelFunc
	// covered are the selectors whose Pods it keeps up to date.
	covered []*selected
}

// lacksAnyOf reports whether another run is needed for these selectors. A first list is not interrupted, so that a stream of new selectors
// cannot starve the others.
func (r *namespaceRun) lacksAnyOf(due []*selected) bool {
	health := r.watch.Health()
	listing := !health.Listed && health.Err == nil
	return !listing && slices.ContainsFunc(due, func(s *selected) bool { return !slices.Contains(r.covered, s) })
}

// locked does nothing once the run was stopped, since the next one may have shown newer Pods.
func (r *namespaceRun) locked(do func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.run == r {
		do()
	}
}

// Replace implements listwatch.Store. It refuses a selector as soon as that has too many Pods.
func (r *namespaceRun) Replace(list iter.Seq2[client.Object, error]) error {
	found := map[*selected][]*corev1.Pod{}
	r.locked(func() {
		for _, s := range r.covered {
			found[s] = nil
		}
	})
	for object, err := range list {
		if err != nil {
			return err
		}
		if r.locked(func() { r.sift(object.(*corev1.Pod), found) }); len(found) == 0 {
			break
		}
	}
	r.locked(func() {
		for s, pods := range found {
			r.take(s, pods)
		}
	})
	return nil
}

// take shows the leases of a selector their Pods, if they would see a difference. It ends the run once all selectors have too many.
func (r *namespaceRun) take(s *selected, pods []*corev1.Pod) {
	if s.take(pods) {
		r.showAll(s)
	}
	if !tooMany(pods) {
		return
	}
	if r.covered = slices.DeleteFunc(slices.Clone(r.covered), func(other *selected) bool { return other == s }); len(r.covered) == 0 {
		r.stop()
		r.run = nil
	}
}

// sift adds a Pod of a list to the selectors that want it.
func (r *namespaceRun) sift(pod *corev1.Pod, found map[*selected][]*corev1.Pod) {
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
		if found[s] = append(found[s], kept); tooMany(found[s]) {
			r.take(s, found[s])
			delete(found, s)
		}
	}
}

// refused leaves the leases the Pods that they know, and tells them that these are out of date.
func (r *namespaceRun) refused(err error) {
	r.locked(func() {
		for _, s := range r.covered {
			if s.fail(cmp.Or(s.pods, podcandidate.NewPodSet(nil)), "cannot watch its Pods: "+err.Error()) {
				r.showAll(s)
			}
		}
	})
}

// See implements listwatch.Store: it passes an event on to the leases whose selector matches the Pod, or did before.
func (r *namespaceRun) See(object client.Object, deleted bool) {
	pod := object.(*corev1.Pod)
	var kept *corev1.Pod
	r.locked(func() {
		for _, s := range r.covered {
			wanted := !deleted && s.wants(pod)
			if !wanted && s.held(pod.Name) == nil {
				continue
			}
			pods := s.without(pod.Name)
			if wanted && kept == nil {
				kept = compactBeside(pod, pods)
			}
			if wanted {
				pods = append(pods, kept)
			}
			r.take(s, pods)
		}
	})
}
