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
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"

	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// sharing is one namespace, whose API server ignores label selectors. It records the requests, and what each lease is shown.
type sharing struct {
	*testing.T
	adoptions
	selectors map[types.NamespacedName]protocol.PodSelection

	mu        sync.Mutex
	pods      []corev1.Pod
	forbidden bool
	events    *watch.FakeWatcher
	log       []string
	last      map[string]*podcandidate.PodSet
}

func newSharing(t *testing.T, pods ...corev1.Pod) *sharing {
	s := &sharing{T: t, pods: pods, selectors: map[types.NamespacedName]protocol.PodSelection{}, last: map[string]*podcandidate.PodSet{}}
	s.source = func(string) cache.ListerWatcherWithContext {
		return &cache.ListWatch{ListWithContextFunc: s.list, WatchFuncWithContext: s.watch}
	}
	s.show = func(a adoption, pods *podcandidate.PodSet, problem string) {
		s.mu.Lock()
		defer s.mu.Unlock()
		var names []string
		for _, pod := range pods.Pods() {
			names = append(names, pod.Name+string(pod.Status.Phase))
		}
		if len(names) > 3 {
			names = []string{strconv.Itoa(len(names))}
		}
		s.log, s.last[a.key.Name] = append(s.log, a.key.Name+": "+strings.Join(names, " ")+problem), pods
	}
	return s
}

func (s *sharing) list(_ context.Context, o metav1.ListOptions) (runtime.Object, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.forbidden {
		return nil, &apierrors.StatusError{ErrStatus: metav1.Status{Reason: metav1.StatusReasonForbidden, Message: "no"}}
	}
	s.log = append(s.log, "list "+o.LabelSelector)
	from, _ := strconv.Atoi(o.Continue)
	to := min(from+int(o.Limit), len(s.pods))
	page := &corev1.PodList{ListMeta: metav1.ListMeta{ResourceVersion: "1"}, Items: s.pods[from:to]}
	if to < len(s.pods) {
		page.Continue = strconv.Itoa(to)
	}
	return page.DeepCopy(), nil
}

func (s *sharing) watch(_ context.Context, o metav1.ListOptions) (watch.Interface, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.log, s.events = append(s.log, "watch "+o.LabelSelector), watch.NewFake()
	return s.events, nil
}

func (s *sharing) locked(do func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do()
}

func (s *sharing) adopt(selector string, leases ...string) {
	for _, lease := range leases {
		key := types.NamespacedName{Namespace: "ns", Name: lease}
		if s.selectors[key] = (protocol.PodSelection{Selector: selector}); selector == "" {
			delete(s.selectors, key)
		}
	}
}

// expect syncs, and compares all that has happened since its last call, in any order.
func (s *sharing) expect(want ...string) {
	s.Helper()
	s.sync(s.Context(), maps.Clone(s.selectors))
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	slices.Sort(s.log)
	if slices.Sort(want); !slices.Equal(s.log, want) {
		s.Fatalf("got %q, want %q", s.log, want)
	}
	s.log = nil
}

func podOf(app, name string, phase corev1.PodPhase) corev1.Pod {
	return corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(name), ResourceVersion: "1", Labels: map[string]string{"app": app}},
		Status:     corev1.PodStatus{Phase: phase},
	}
}

func podsOf(app string, n int, phase corev1.PodPhase) (pods []corev1.Pod) {
	for i := range n {
		pods = append(pods, podOf(app, fmt.Sprint(app, phase, i), phase))
	}
	return pods
}

func TestLeasesShareAWatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharing(t, podOf("web", "w1", ""), podOf("db", "d1", ""), podOf("other", "o1", ""))
		s.adopt("app=web", "a", "b")
		s.expect("list app=web", "watch app=web", "a: w1", "b: w1")
		s.adopt("app=web", "c")
		s.expect("c: w1")
		s.adopt("app in (web,db)", "d")
		s.expect("list app in (db,web)", "watch app in (db,web)", "d: d1 w1")
		if s.last["a"] != s.last["c"] || s.last["a"].Find("w1") != s.last["d"].Find("w1") {
			t.Error("a Pod is held twice")
		}

		s.events.Add(new(podOf("other", "o2", "")))
		s.events.Add(new(podOf("db", "d2", "")))
		s.expect("d: d1 d2 w1")
		s.adopt("", "b", "c")
		s.expect()
		s.events.Modify(new(podOf("db", "w1", "")))
		s.expect("a: ", "d: d1 d2 w1")
		s.events.Delete(new(podOf("db", "w1", "")))
		s.expect("d: d1 d2")

		s.adopt("", "a", "d")
		if s.expect(); !s.events.IsStopped() || len(s.watches) > 0 {
			t.Error("the watch has outlived its leases")
		}
	})
}

// The end of a known Pod may prove a holder dead, whether a watch or a list shows it. Other Pods that have ended are never held.
func TestEndedPodsAreShownOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharing(t, append(podsOf("web", 300, corev1.PodSucceeded), podOf("web", "w1", ""), podOf("web", "w2", ""))...)
		s.adopt("app=web", "a")
		s.expect("list app=web", "list app=web", "watch app=web", "a: w1 w2")
		s.events.Modify(new(podOf("web", "w1", corev1.PodFailed)))
		s.expect("a: w1Failed w2")
		s.events.Add(new(podOf("web", "w3", "")))
		s.expect("a: w2 w3")

		ended, lost := podOf("web", "w2", corev1.PodFailed), podOf("web", "w4", corev1.PodFailed)
		ended.ResourceVersion = "2"
		// Its process may still run, and have the holder's identity.
		lost.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
		s.locked(func() { s.pods = []corev1.Pod{podOf("web", "w1", corev1.PodFailed), ended, lost} })
		s.adopt("name=db", "b")
		s.expect("list ", "watch ", "a: w2Failed w4Failed", "b: ")
	})
}

func TestTooManyPodsAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const refused = "a: selector app=web matches more than 250 Pods"
		s := newSharing(t, podsOf("web", 4*protocol.MaxAdoptedPods, "")...)
		s.adopt("app=web", "a")
		s.expect("list app=web", refused)
		s.locked(func() { s.pods = append(s.pods[:protocol.MaxAdoptedPods], podOf("db", "d1", "")) })
		s.adopt("app=db", "b")
		s.expect("list app=db", "watch app=db", "b: d1")

		<-time.After(refusedFor - time.Nanosecond)
		s.expect()
		<-time.After(time.Nanosecond)
		s.expect("list app in (db,web)", "watch app in (db,web)", "a: 250")
		s.events.Add(new(podOf("web", "one-more", "")))
		s.events.Add(new(podOf("web", "two-more", "")))
		s.events.Add(new(podOf("db", "d2", "")))
		s.expect(refused, "b: d1 d2")
	})
}

func TestForbiddenPodsAreRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharing(t, podOf("web", "w1", ""))
		s.forbidden = true
		s.adopt("app=web", "a")
		s.expect("a: cannot watch its Pods: failed to list *v1.Pod: no")
		s.adopt("app=db", "b")
		s.expect()
		s.locked(func() { s.forbidden = false })
		<-time.After(2 * retryPeriod)
		s.expect("list app in (db,web)", "watch app in (db,web)", "a: w1", "b: ")
	})
}
