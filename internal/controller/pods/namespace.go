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

// namespaceWatch is the Pod watch that all selectors of a namespace share. It caches only matching Pods, and each Pod only once.
type namespaceWatch struct {
	watchSet       *listwatch.Set
	namespace      string
	reportPods     func(a adoption, pods *podcandidate.PodSet, problem string)
	reportUpToDate func(a adoption, upToDate bool)

	mu     sync.Mutex
	groups map[string]*selectorGroup
	// run is the running watch, or nil if there is none.
	run *namespaceRun
}

// add registers an adopted lease. Its Pods are reported at once if another lease has the same selector, and otherwise after sync.
func (w *namespaceWatch) add(a adoption, selector labels.Selector) {
	w.mu.Lock()
	defer w.mu.Unlock()
	group := w.groups[a.Selector]
	if group == nil {
		group = &selectorGroup{selectorText: a.Selector, selector: selector}
		w.groups[a.Selector] = group
	}
	group.reportedUpToDate = nil
	if group.leases = append(group.leases, a); group.pods != nil {
		w.reportPods(a, group.pods, group.problem)
	}
}

func (w *namespaceWatch) remove(a adoption) {
	w.mu.Lock()
	defer w.mu.Unlock()
	group := w.groups[a.Selector]
	if group.leases = slices.DeleteFunc(group.leases, func(other adoption) bool { return other == a }); len(group.leases) == 0 {
		delete(w.groups, a.Selector)
	}
}

// activeGroups returns the groups that are not backing off after matching too many Pods.
func (w *namespaceWatch) activeGroups() []*selectorGroup {
	now := time.Now()
	return slices.DeleteFunc(slices.Collect(maps.Values(w.groups)), func(group *selectorGroup) bool { return now.Before(group.backoffUntil) })
}

// sync restarts the watch if it does not cover every active group, and stops it if no group is active. It reports whether any lease is
// still registered.
func (w *namespaceWatch) sync(ctx context.Context) (inUse bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	// Report before restarting, because a watch that has just started is never up to date.
	w.reportStaleness()
	groups := w.activeGroups()
	if w.run != nil && (len(groups) == 0 || w.run.needsRestartFor(groups)) {
		w.run.stop()
		w.run = nil
	}
	if w.run == nil && len(groups) > 0 {
		w.start(ctx, groups)
	}
	return len(w.groups) > 0
}

// reportStaleness notifies the leases of each group when their reported Pods become stale, or up to date again.
func (w *namespaceWatch) reportStaleness() {
	watching := w.run != nil && w.run.watch.Health().Current()
	for _, group := range w.groups {
		upToDate := watching && slices.Contains(w.run.coveredGroups, group)
		if group.pods == nil || ptr.Equal(group.reportedUpToDate, &upToDate) {
			continue
		}
		group.reportedUpToDate = new(upToDate)
		for _, a := range group.leases {
			w.reportUpToDate(a, upToDate)
		}
	}
}

func (w *namespaceWatch) start(ctx context.Context, coveredGroups []*selectorGroup) {
	r := &namespaceRun{namespaceWatch: w, coveredGroups: coveredGroups}
	ctx, r.stop = context.WithCancel(ctx)
	var selectors []labels.Selector
	for _, group := range coveredGroups {
		selectors = append(selectors, group.selector)
	}
	r.watch = w.watchSet.Add(listwatch.Source{
		Kind: "Pods", List: &corev1.PodList{}, Namespace: w.namespace, Labels: podinfo.CoveringSelector(selectors),
		Store: r, OnRefused: r.handleRefusal,
	})
	w.run = r
	go r.watch.Run(ctx)
}

func (w *namespaceWatch) notifyLeases(group *selectorGroup) {
	for _, a := range group.leases {
		w.reportPods(a, group.pods, group.problem)
	}
}

// namespaceRun is one run of a namespaceWatch, with a fixed label selector. It implements listwatch.Store.
type namespaceRun struct {
	*namespaceWatch
	watch *listwatch.Watch
	stop  context.CancelFunc
	// coveredGroups are the groups whose Pods this run keeps up to date.
	coveredGroups []*selectorGroup
}

// needsRestartFor reports whether the watch must restart to cover all of the groups. It returns false during the first list, so that a
// stream of new selectors cannot starve the existing ones.
func (r *namespaceRun) needsRestartFor(groups []*selectorGroup) bool {
	health := r.watch.Health()
	listing := !health.Listed && health.Err == nil
	return !listing && slices.ContainsFunc(groups, func(group *selectorGroup) bool { return !slices.Contains(r.coveredGroups, group) })
}

// withLockIfActive calls action with the lock held. It does nothing after this run has stopped, because the next run may already have
// reported newer Pods.
func (r *namespaceRun) withLockIfActive(action func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.run == r {
		action()
	}
}

// Replace implements listwatch.Store. It drops a group as soon as its selector has matched too many Pods.
func (r *namespaceRun) Replace(list iter.Seq2[client.Object, error]) error {
	podsByGroup := map[*selectorGroup][]*corev1.Pod{}
	r.withLockIfActive(func() {
		for _, group := range r.coveredGroups {
			podsByGroup[group] = nil
		}
	})
	for object, err := range list {
		if err != nil {
			return err
		}
		if r.withLockIfActive(func() { r.addListedPod(object.(*corev1.Pod), podsByGroup) }); len(podsByGroup) == 0 {
			break
		}
	}
	r.withLockIfActive(func() {
		for group, pods := range podsByGroup {
			r.updateGroup(group, pods)
		}
	})
	return nil
}

// updateGroup sets the Pods of a group, and notifies its leases of any change. A group with too many Pods is dropped from the run, and the
// run stops when no group is left.
func (r *namespaceRun) updateGroup(group *selectorGroup, pods []*corev1.Pod) {
	if group.setPods(pods) {
		r.notifyLeases(group)
	}
	if !tooManyPods(pods) {
		return
	}
	r.coveredGroups = slices.DeleteFunc(slices.Clone(r.coveredGroups), func(other *selectorGroup) bool { return other == group })
	if len(r.coveredGroups) == 0 {
		r.stop()
		r.run = nil
	}
}

// addListedPod adds a Pod from a list to each group in podsByGroup that should keep the Pod.
func (r *namespaceRun) addListedPod(pod *corev1.Pod, podsByGroup map[*selectorGroup][]*corev1.Pod) {
	var compacted *corev1.Pod
	for group := range podsByGroup {
		if cached := group.cachedPod(pod.Name); cached != nil && cached.UID == pod.UID && cached.ResourceVersion == pod.ResourceVersion {
			compacted = cached
		}
	}
	for group := range podsByGroup {
		if !group.shouldKeep(pod) {
			continue
		}
		if compacted == nil {
			compacted = compactReplica(pod, podsByGroup[group])
		}
		if podsByGroup[group] = append(podsByGroup[group], compacted); tooManyPods(podsByGroup[group]) {
			r.updateGroup(group, podsByGroup[group])
			delete(podsByGroup, group)
		}
	}
}

// handleRefusal reports to all covered leases that their Pods cannot be watched. The leases keep their last known Pods.
func (r *namespaceRun) handleRefusal(err error) {
	r.withLockIfActive(func() {
		for _, group := range r.coveredGroups {
			if group.setProblem(cmp.Or(group.pods, podcandidate.NewPodSet(nil)), "cannot watch its Pods: "+err.Error()) {
				r.notifyLeases(group)
			}
		}
	})
}

// Apply implements listwatch.Store. It updates the groups whose selector matches the Pod, or matched it before.
func (r *namespaceRun) Apply(object client.Object, deleted bool) {
	pod := object.(*corev1.Pod)
	var compacted *corev1.Pod
	r.withLockIfActive(func() {
		for _, group := range r.coveredGroups {
			wanted := !deleted && group.shouldKeep(pod)
			if !wanted && group.cachedPod(pod.Name) == nil {
				continue
			}
			pods := group.livePodsExcept(pod.Name)
			if wanted && compacted == nil {
				compacted = compactReplica(pod, pods)
			}
			if wanted {
				pods = append(pods, compacted)
			}
			r.updateGroup(group, pods)
		}
	})
}
