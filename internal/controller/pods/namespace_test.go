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
	"errors"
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
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/internal/controller/listwatch"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/support/fakelist"
)

// sharing is one namespace, whose API server ignores label selectors. It records the requests, and what each lease is shown.
type sharing struct {
	*testing.T
	adoptionTracker
	fakelist.Server
	selectors map[types.NamespacedName]protocol.PodSelection
	outdated  map[string]bool

	mu   sync.Mutex
	log  []string
	last map[string]*podcandidate.PodSet
}

func newSharing(t *testing.T, pods ...client.Object) *sharing {
	s := &sharing{T: t, selectors: map[types.NamespacedName]protocol.PodSelection{}, outdated: map[string]bool{}, last: map[string]*podcandidate.PodSet{}}
	s.Put(pods...)
	s.Server.Log = func(request string) { s.locked(func() { s.log = append(s.log, request) }) }
	s.watchSet = listwatch.NewSet(&s.Server, listwatch.Hooks{})
	s.reportPods = func(a adoption, pods *podcandidate.PodSet, problem string) {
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
	s.reportUpToDate = func(a adoption, current bool) { s.outdated[a.key.Name] = !current }
	return s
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

func podOf(app, name string, phase corev1.PodPhase) *corev1.Pod {
	return &corev1.Pod{
		Name: name, UID: types.UID(name), ResourceVersion: "1", Labels: map[string]string{"app": app},
		Status: corev1.PodStatus{Phase: phase},
	}
}

func podsOf(app string, n int, phase corev1.PodPhase) (pods []client.Object) {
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

		s.Put(podOf("other", "o2", ""))
		s.Put(podOf("db", "d2", ""))
		s.expect("d: d1 d2 w1")
		s.adopt("", "b", "c")
		s.expect()
		s.Put(podOf("db", "w1", ""))
		s.expect("a: ", "d: d1 d2 w1")
		s.Delete(podOf("db", "w1", ""))
		s.expect("d: d1 d2")

		s.adopt("", "a", "d")
		if s.expect(); s.Watching() > 0 || len(s.watches) > 0 {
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
		s.Put(podOf("web", "w1", corev1.PodFailed))
		s.expect("a: w1Failed w2")
		s.Put(podOf("web", "w3", ""))
		s.expect("a: w2 w3")

		ended, lost := podOf("web", "w2", corev1.PodFailed), podOf("web", "w4", corev1.PodFailed)
		// Its process may still run, and have the holder's identity.
		lost.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
		s.Server.Fail(&corev1.Pod{}, errors.New("away"))
		s.Put(ended, lost)
		s.Delete(podOf("web", "w3", ""))
		s.Server.Fail(&corev1.Pod{}, nil)
		s.adopt("name=db", "b")
		s.expect("list ", "list ", "watch ", "a: w2Failed w4Failed", "b: ")
	})
}

func TestTooManyPodsAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const refused = "a: selector app=web matches more than 250 Pods"
		s := newSharing(t, podsOf("web", 4*protocol.MaxAdoptedPods, "")...)
		s.adopt("app=web", "a")
		s.expect("list app=web", "list app=web", refused)
		for _, pod := range podsOf("web", 4*protocol.MaxAdoptedPods, "")[protocol.MaxAdoptedPods:] {
			s.Delete(pod)
		}
		s.Put(podOf("db", "d1", ""))
		s.adopt("app=db", "b")
		s.expect("list app=db", "list app=db", "watch app=db", "b: d1")

		<-time.After(tooManyPodsBackoff - time.Nanosecond)
		s.expect()
		<-time.After(time.Nanosecond)
		s.expect("list app in (db,web)", "list app in (db,web)", "watch app in (db,web)", "a: 250")
		s.Put(podOf("web", "one-more", ""))
		s.Put(podOf("web", "two-more", ""))
		s.Put(podOf("db", "d2", ""))
		s.expect(refused, "b: d1 d2")
	})
}

// The leases hear of a refusal only once it has lasted, and keep their Pods even then.
func TestForbiddenPodsAreKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharing(t, podOf("web", "w1", ""))
		s.adopt("app=web", "a")
		s.expect("list app=web", "watch app=web", "a: w1")
		s.Server.Fail(&corev1.Pod{}, &apierrors.StatusError{ErrStatus: metav1.Status{Reason: metav1.StatusReasonForbidden, Message: "no"}})
		<-time.After(listwatch.RefusalGracePeriod)
		s.expect()
		<-time.After(3 * time.Second)
		s.expect("a: w1cannot watch its Pods: no")
		s.Server.Fail(&corev1.Pod{}, nil)
		s.adopt("app=db", "b")
		s.expect("list app in (db,web)", "watch app in (db,web)", "a: w1", "b: ")
	})
}

func TestLeasesLearnThatTheirPodsAreOutdated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharing(t, podOf("web", "w1", ""))
		after := func(d time.Duration, want map[string]bool) {
			t.Helper()
			s.sync(t.Context(), maps.Clone(s.selectors))
			<-time.After(d)
			if s.sync(t.Context(), maps.Clone(s.selectors)); !maps.Equal(s.outdated, want) {
				t.Fatalf("outdated: %v, want %v", s.outdated, want)
			}
		}
		s.adopt("app=web", "a")
		after(time.Minute, map[string]bool{"a": false})
		s.Server.Fail(&corev1.Pod{}, apierrors.NewTooManyRequests("busy", 1))
		after(time.Second, map[string]bool{"a": true})
		s.adopt("app=web", "b")
		s.adopt("app=db", "c")
		after(time.Minute, map[string]bool{"a": true, "b": true})
		s.Server.Fail(&corev1.Pod{}, nil)
		after(time.Minute, map[string]bool{"a": false, "b": false, "c": false})
	})
}
