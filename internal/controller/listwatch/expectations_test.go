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
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const renewalPeriod = 15 * time.Second

// silenceFixture is a watch of Pods, of which the one named "renewed" announces its next update, and a quiet watch of Nodes.
type silenceFixture struct {
	*fixture
	nodes Mirror[corev1.Node]
	began time.Time

	mu sync.Mutex
	// lateness is how long each event takes to arrive.
	lateness time.Duration
	// podWatches and nodeWatches are the times of the watch requests, without the first.
	podWatches, nodeWatches []time.Duration
}

func newSilenceFixture(t *testing.T) *silenceFixture {
	f := &silenceFixture{fixture: newFixture(t), began: time.Now()}
	f.set.client = f
	f.nodes.Keep = func(o client.Object) *corev1.Node { return o.(*corev1.Node) }
	f.nodes.Changed = func(_, _ *corev1.Node, _ bool) {}
	f.nodes.Listed = func(_, _ map[types.NamespacedName]*corev1.Node) { f.lists.Add(1) }
	go f.set.Add(Source{Kind: "Nodes", List: &corev1.NodeList{}, Store: &f.nodes}).Run(t.Context())
	go f.set.Add(Source{Kind: "Pods", List: &corev1.PodList{}, Store: &f.pods, UpdateWithin: func(o client.Object) time.Duration {
		if o.GetName() == "renewed" {
			return renewalPeriod
		}
		return 0
	}}).Run(t.Context())
	elapse(retryPeriod)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.began, f.podWatches, f.nodeWatches = time.Now(), nil, nil
	return f
}

func (f *silenceFixture) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	return f.server.List(ctx, list, options...)
}

// Watch notes the request, and passes on each event after the lateness.
func (f *silenceFixture) Watch(ctx context.Context, list client.ObjectList, options ...client.ListOption) (watch.Interface, error) {
	f.mu.Lock()
	if _, ofPods := list.(*corev1.PodList); ofPods {
		f.podWatches = append(f.podWatches, time.Since(f.began))
	} else {
		f.nodeWatches = append(f.nodeWatches, time.Since(f.began))
	}
	f.mu.Unlock()
	source, err := f.server.Watch(ctx, list, options...)
	if err != nil {
		return nil, err
	}
	events := make(chan watch.Event)
	late := watch.NewProxyWatcher(events)
	go func() {
		<-late.StopChan()
		source.Stop()
	}()
	go func() {
		for event := range source.ResultChan() {
			f.mu.Lock()
			lateness := f.lateness
			f.mu.Unlock()
			select {
			case <-time.After(lateness):
			case <-late.StopChan():
			}
			select {
			case events <- event:
			case <-late.StopChan():
			}
		}
	}()
	return late, nil
}

func (f *silenceFixture) setLateness(lateness time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lateness = lateness
}

// write writes a Pod, and shows the Set the response.
func (f *silenceFixture) write(name string) {
	f.server.Put(pod(name))
	var pods corev1.PodList
	if err := f.server.List(f.Context(), &pods, client.Limit(pageSize)); err != nil {
		f.Fatal(err)
	}
	f.set.Expect(&pods.Items[len(pods.Items)-1])
}

func (f *silenceFixture) stall() {
	synctest.Wait()
	f.server.Silence(&corev1.Pod{})
	f.server.Silence(&corev1.Node{})
	f.server.Put(&corev1.Node{Name: "missed"}, pod("missed"))
}

func (f *silenceFixture) restarts() (ofPods, ofNodes []time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.podWatches), slices.Clone(f.nodeWatches)
}

func TestDeadWatchIsRestarted(t *testing.T) {
	for name, test := range map[string]struct {
		before, after func(*silenceFixture)
		want          time.Duration
	}{
		"a write shows a version that it never delivers": {after: func(f *silenceFixture) { f.write("written") }, want: minPatience},
		"further writes do not postpone that": {after: func(f *silenceFixture) {
			f.write("written")
			time.AfterFunc(minPatience/2, func() { f.write("written") })
		}, want: minPatience},
		"an announced update does not come": {before: func(f *silenceFixture) { f.server.Put(pod("renewed")) }, want: renewalPeriod + minPatience},
		"no bookmark follows an event":      {before: func(f *silenceFixture) { f.server.Put(pod("kept")) }, want: bookmarkPeriod + minPatience},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newSilenceFixture(t)
				if test.before != nil {
					test.before(f)
				}
				if f.stall(); test.after != nil {
					test.after(f)
				}
				if elapse(test.want - 1); f.has("missed") {
					t.Error("the watch was restarted early")
				}
				if elapse(1); !f.has("missed") {
					t.Errorf("the watch is still dead after %s", test.want)
				}
				elapse(restartSpread)
				if node, _ := f.nodes.Get(types.NamespacedName{Name: "missed"}); node == nil {
					t.Error("the watch of Nodes, which died in the same stall, is still dead")
				}
				// No bookmark is due yet.
				elapse(minRestartInterval + restartSpread)
				ofPods, ofNodes := f.restarts()
				if len(ofPods) != 1 || len(ofNodes) != 1 || f.lists.Load() != 2 {
					t.Errorf("restarts at %v and %v, and %d lists; want one restart of each watch, and only their first lists", ofPods, ofNodes, f.lists.Load())
				}
			})
		})
	}
}

func TestDeadWatchWithoutOtherEvidenceEndsAtItsTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newSilenceFixture(t)
		f.stall()
		if elapse(minWatchTimeout - retryPeriod); f.has("missed") {
			t.Error("the watch was restarted without evidence")
		}
		if elapse(minWatchTimeout + retryPeriod + minPatience); !f.has("missed") {
			t.Error("the watch is still dead after its timeout")
		}
	})
}

func TestLiveWatchIsLeftAlone(t *testing.T) {
	const lasts = minWatchTimeout - 10*time.Second
	for name, test := range map[string]struct {
		// step is called once in each period.
		period       time.Duration
		step         func(f *silenceFixture, round int)
		wantRestarts int
	}{
		"nothing happens": {period: time.Minute, step: func(*silenceFixture, int) {}},
		"only bookmarks follow an event": {period: time.Minute, step: func(f *silenceFixture, round int) {
			if round == 0 {
				f.write("kept")
			}
			f.server.Bookmark(&corev1.Pod{})
		}},
		"an old version is read": {period: time.Minute, step: func(f *silenceFixture, _ int) {
			f.set.Expect(&corev1.Pod{ResourceVersion: "1"})
		}},
		"events are almost too late": {period: 10 * time.Second, step: func(f *silenceFixture, _ int) {
			f.setLateness(minPatience - 1)
			f.write("renewed")
		}},
		"it falls ever further behind, but makes progress": {period: 4 * time.Second, step: func(f *silenceFixture, _ int) {
			f.setLateness(minPatience - 1)
			f.write("renewed")
		}},
		"events are late until the patience has doubled twice": {period: 30 * time.Second, wantRestarts: 2, step: func(f *silenceFixture, _ int) {
			f.setLateness(3 * minPatience)
			f.write("kept")
		}},
		"the only holder crashes": {period: time.Minute, wantRestarts: 1, step: func(f *silenceFixture, round int) {
			if round == 0 {
				f.server.Put(pod("renewed"))
			}
		}},
		"a version from before a restore never comes": {period: time.Minute, wantRestarts: 1, step: func(f *silenceFixture, round int) {
			if round == 0 {
				f.set.Expect(&corev1.Pod{ResourceVersion: "1000"})
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newSilenceFixture(t)
				for round := 0; time.Since(f.began) < lasts; round++ {
					test.step(f, round)
					elapse(min(test.period, lasts-time.Since(f.began)))
				}
				if ofPods, ofNodes := f.restarts(); len(ofPods) != test.wantRestarts || len(ofNodes) > 0 || f.lists.Load() != 2 {
					t.Errorf("restarts at %v and %v, and %d lists; want %d of the first watch alone, and 2 lists", ofPods, ofNodes, f.lists.Load(), test.wantRestarts)
				}
			})
		})
	}
}

// Each restart helps, so the patience does not grow. The quiet watch, of which there may be a thousand, is restarted less often.
func TestRepeatedStalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const stalls, period = 12, 10 * time.Second
		f := newSilenceFixture(t)
		for i := range stalls {
			f.stall()
			f.write(fmt.Sprint(i))
			if elapse(minPatience); !f.has(fmt.Sprint(i)) {
				t.Fatalf("the watch is still dead after stall %d", i)
			}
			elapse(period - minPatience)
		}
		if _, ofNodes := f.restarts(); len(ofNodes) != int(stalls*period/minRestartInterval) {
			t.Errorf("the quiet watch was restarted at %v, want once in %s", ofNodes, minRestartInterval)
		}
	})
}

func TestRestartSilentSparesWatchesThatWereHeard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newSilenceFixture(t)
		since := time.Now()
		elapse(time.Second)
		f.server.Put(pod("kept"))
		synctest.Wait()
		f.set.RestartSilent(since)
		elapse(restartSpread)
		if ofPods, ofNodes := f.restarts(); len(ofPods) != 0 || len(ofNodes) != 1 {
			t.Errorf("restarts at %v and %v, want only one of the second watch", ofPods, ofNodes)
		}
	})
}

func TestSourceSelects(t *testing.T) {
	web := &corev1.Pod{Namespace: "shop", Name: "web", Labels: map[string]string{"app": "web"}}
	policy := &unstructured.Unstructured{}
	policy.SetGroupVersionKind(schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "Policy"})
	listOf := func(kind string) client.ObjectList {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: kind + "List"})
		return list
	}
	pods := &corev1.PodList{}
	for name, test := range map[string]struct {
		source Source
		object client.Object
		want   bool
	}{
		"all Pods":                      {Source{List: pods}, web, true},
		"its namespace, label and name": {Source{List: pods, Namespace: "shop", Labels: "app=web", Fields: "metadata.name=web"}, web, true},
		"another kind":                  {Source{List: &corev1.NodeList{}}, web, false},
		"another namespace":             {Source{List: pods, Namespace: "bank"}, web, false},
		"another label":                 {Source{List: pods, Labels: "app=db"}, web, false},
		"another name":                  {Source{List: pods, Fields: "metadata.name=db"}, web, false},
		"all other namespaces":          {Source{List: pods, Fields: "metadata.namespace!=shop"}, web, false},
		"its unstructured kind":         {Source{List: listOf("Policy")}, policy, true},
		"another unstructured kind":     {Source{List: listOf("History")}, policy, false},
	} {
		if got := test.source.selects(test.object); got != test.want {
			t.Errorf("a source of %s: selects is %t", name, got)
		}
	}
}

// answeringClient answers each request with a Pod of a version that no watch has delivered.
type answeringClient struct {
	client.Client
	err error
}

const undeliveredVersion = "1000"

func (c answeringClient) answer(object client.Object) error {
	object.SetResourceVersion(undeliveredVersion)
	return c.err
}

func (c answeringClient) Get(_ context.Context, _ client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	return c.answer(o)
}

func (c answeringClient) Create(_ context.Context, o client.Object, _ ...client.CreateOption) error {
	return c.answer(o)
}

func (c answeringClient) Patch(_ context.Context, o client.Object, _ client.Patch, _ ...client.PatchOption) error {
	return c.answer(o)
}

func (c answeringClient) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	pods := list.(*corev1.PodList)
	pods.Items = make([]corev1.Pod, 1)
	return c.answer(&pods.Items[0])
}

func (c answeringClient) Status() client.SubResourceWriter { return answeringStatusWriter{client: c} }

type answeringStatusWriter struct {
	client.SubResourceWriter
	client answeringClient
}

func (w answeringStatusWriter) Patch(_ context.Context, o client.Object, _ client.Patch, _ ...client.SubResourcePatchOption) error {
	return w.client.answer(o)
}

func TestExpectingClient(t *testing.T) {
	ctx := t.Context()
	for verb, request := range map[string]func(client.Client) error{
		"get":          func(c client.Client) error { return c.Get(ctx, client.ObjectKey{}, pod("a")) },
		"list":         func(c client.Client) error { return c.List(ctx, &corev1.PodList{}) },
		"create":       func(c client.Client) error { return c.Create(ctx, pod("a")) },
		"patch":        func(c client.Client) error { return c.Patch(ctx, pod("a"), client.Merge) },
		"patch status": func(c client.Client) error { return c.Status().Patch(ctx, pod("a"), client.Merge) },
	} {
		for _, answer := range []error{nil, forbidden} {
			set := NewSet(nil, Hooks{})
			w := set.Add(Source{List: &corev1.PodList{}})
			err := request(set.Expecting(answeringClient{err: answer}))
			if !errors.Is(err, answer) || w.expectations.isBehind() != (answer == nil) {
				t.Errorf("%s, answered with %v: it returns %v, and the watch is behind: %t", verb, answer, err, w.expectations.isBehind())
			}
		}
	}
}
