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
	"maps"
	"net/url"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/support/fakelist"
)

var (
	forbidden = apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New("no role"))
	notServed = apierrors.NewNotFound(corev1.Resource("pods"), "")
	refusing  = &url.Error{Op: "Get", URL: "https://server/pods", Err: errors.New("connection refused")}
)

// fixture is one watch of Pods. Use it in virtual time.
type fixture struct {
	*testing.T
	server             fakelist.Server
	set                *Set
	watch              *Watch
	pods               Mirror[corev1.Pod]
	lists, emptyLists  atomic.Int32
	refusals, restores atomic.Int32
}

func pod(name string) *corev1.Pod { return &corev1.Pod{Name: name} }

func newFixture(t *testing.T) *fixture {
	f := &fixture{T: t}
	f.set = NewSet(&f.server, Hooks{Restored: func(_, _ uint64) { f.restores.Add(1) }})
	f.pods.Keep = func(o client.Object) *corev1.Pod { return o.(*corev1.Pod) }
	f.pods.Changed = func(_, _ *corev1.Pod, _ bool) {}
	f.pods.Listed = func(_, after map[types.NamespacedName]*corev1.Pod) {
		if f.lists.Add(1); len(after) == 0 {
			f.emptyLists.Add(1)
		}
	}
	f.server.Put(pod("kept"), pod("deleted"))
	return f
}

func (f *fixture) start(required bool) {
	f.watch = f.set.Add(Source{Kind: "Pods", List: &corev1.PodList{}, Required: required, Store: &f.pods, OnRefused: func(error) { f.refusals.Add(1) }})
	go f.watch.Run(f.Context())
	synctest.Wait()
}

func (f *fixture) has(name string) bool {
	pod, _ := f.pods.Get(types.NamespacedName{Name: name})
	return pod != nil
}

func elapse(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func TestRecovery(t *testing.T) {
	failing := func(err error, lasts time.Duration) func(*fixture, func()) {
		return func(f *fixture, change func()) {
			f.server.Fail(&corev1.Pod{}, err)
			change()
			elapse(lasts)
			f.server.Fail(&corev1.Pod{}, nil)
		}
	}
	for name, test := range map[string]struct {
		fault           func(f *fixture, change func())
		lists, restores int32
	}{
		"a starting server forbids it":   {failing(forbidden, RefusalGracePeriod-time.Second), 1, 0},
		"one server does not serve it":   {failing(notServed, RefusalGracePeriod-time.Second), 1, 0},
		"the server is away for an hour": {failing(refusing, time.Hour), 1, 0},
		"the server is overloaded":       {failing(apierrors.NewTooManyRequests("busy", 1), time.Hour), 1, 0},
		"the server has forgotten the changes": {func(f *fixture, change func()) {
			failing(refusing, time.Minute)(f, func() { change(); f.server.Compact() })
		}, 2, 0},
		"etcd is restored": {func(f *fixture, change func()) {
			restore := f.server.Backup()
			for range 10 {
				f.server.Put(pod("kept"))
			}
			elapse(time.Minute)
			restore()
			change()
		}, 2, 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFixture(t)
				f.start(false)
				test.fault(f, func() {
					f.server.Delete(pod("deleted"))
					f.server.Put(pod("new"))
				})
				elapse(2 * retryPeriod)
				if !f.has("kept") || !f.has("new") || f.has("deleted") || f.watch.Health().Fault() != nil {
					t.Errorf("it has %v, and the fault %v", slices.Collect(maps.Keys(f.pods.objects)), f.watch.Health().Fault())
				}
				got, want := [...]int32{f.lists.Load(), f.restores.Load(), f.emptyLists.Load(), f.refusals.Load()}, [...]int32{test.lists, test.restores, 0, 0}
				if got != want {
					t.Errorf("lists, restores, empty lists and refusals: %v, want %v", got, want)
				}
			})
		})
	}
}

func TestRefusalThatLasts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.start(false)
		f.server.Fail(&corev1.Pod{}, forbidden)
		elapse(RefusalGracePeriod + 3*retryPeriod)
		required, optional := f.set.Faults()
		if f.refusals.Load() != 1 || !f.has("kept") || required != nil || !apierrors.IsForbidden(optional) {
			t.Errorf("%d refusals, and the faults %v and %v", f.refusals.Load(), required, optional)
		}
		f.server.Fail(&corev1.Pod{}, nil)
		elapse(2 * slowRetryPeriod)
		if _, optional = f.set.Faults(); optional != nil || f.lists.Load() != 2 {
			t.Errorf("afterwards: %d lists, and the fault %v", f.lists.Load(), optional)
		}
	})
}

func TestKindThatWasNeverServed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.server.Fail(&corev1.Pod{}, notServed)
		f.start(false)
		<-f.watch.Answered()
		if required, optional := f.set.Faults(); f.refusals.Load() != 1 || f.lists.Load() != 0 || required != nil || optional != nil {
			t.Errorf("%d refusals, %d lists, and the faults %v and %v", f.refusals.Load(), f.lists.Load(), required, optional)
		}
	})
}

func TestRequiredWatchIsMissed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.start(true)
		f.server.Fail(&corev1.Pod{}, refusing)
		elapse(faultGracePeriod - 1)
		if required, _ := f.set.Faults(); required != nil {
			t.Errorf("after a moment: %v", required)
		}
		elapse(1)
		if required, _ := f.set.Faults(); !errors.Is(required, errNoResponse) {
			t.Errorf("after %s: %v", faultGracePeriod, required)
		}
	})
}

func TestCurrent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		expect := func(when string, want bool) {
			t.Helper()
			if got := f.watch.Health().Current(); got != want {
				t.Errorf("%s: current is %t", when, got)
			}
		}
		throttled := apierrors.NewTooManyRequests("busy", 1)
		untilAnswered := func() {
			for f.server.Fail(&corev1.Pod{}, nil); f.watch.Health().Err != nil; {
				elapse(catchUpTime / 10)
			}
		}
		f.server.Fail(&corev1.Pod{}, throttled)
		f.start(false)
		expect("before the list", false)
		untilAnswered()
		expect("after the list", true)
		elapse(time.Minute)
		f.server.Fail(&corev1.Pod{}, throttled)
		elapse(normalWatchGap)
		expect("while the watch is throttled", false)
		untilAnswered()
		expect("while the watch catches up", false)
		elapse(catchUpTime)
		expect("afterwards", true)
	})
}

func TestListThatFailsHalfway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		for i := range pageSize {
			f.server.Put(pod(fmt.Sprint(i)))
		}
		f.set.client = secondPageFails{&f.server}
		f.start(false)
		if elapse(time.Minute); f.lists.Load() != 0 || f.has("kept") || !apierrors.IsResourceExpired(f.watch.Health().Err) {
			t.Errorf("%d lists, and the error %v", f.lists.Load(), f.watch.Health().Err)
		}
	})
}

type secondPageFails struct{ Client }

func (c secondPageFails) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if new(client.ListOptions).ApplyOptions(options).Continue != "" {
		return apierrors.NewResourceExpired("the continue token is too old")
	}
	return c.Client.List(ctx, list, options...)
}

// slowChecks answers each check of the version after that delay, as an overloaded API server does.
type slowChecks struct {
	Client
	delay time.Duration
}

func (c slowChecks) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if new(client.ListOptions).ApplyOptions(options).Limit == 1 {
		sleep(ctx, c.delay)
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return c.Client.List(ctx, list, options...)
}

func TestWatchDeliversWhileItsVersionIsChecked(t *testing.T) {
	for name, delay := range map[string]time.Duration{"the check succeeds": pageTimeout / 2, "the check fails": 2 * pageTimeout} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFixture(t)
				f.set.client = slowChecks{&f.server, delay}
				f.start(false)
				f.server.Fail(&corev1.Pod{}, refusing)
				synctest.Wait()
				f.server.Fail(&corev1.Pod{}, nil)
				elapse(2*retryPeriod + versionCheckDelay)
				f.server.Put(pod("new"))
				if synctest.Wait(); !f.has("new") {
					t.Error("the event waits for the check")
				}
				for range pageTimeout / catchUpTime {
					if elapse(catchUpTime); !f.watch.Health().Current() {
						t.Fatalf("the watch has ended: %v", f.watch.Health().Err)
					}
				}
			})
		})
	}
}

func TestSlowCheckNoticesARestore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const delay = pageTimeout / 2
		f := newFixture(t)
		f.set.client = slowChecks{&f.server, delay}
		f.start(false)
		restore := f.server.Backup()
		f.server.Put(pod("lost"))
		elapse(time.Minute)
		restore()
		if elapse(3 * delay); f.restores.Load() != 1 || f.has("lost") {
			t.Errorf("%d restores were noticed, and the lost Pod is known: %t", f.restores.Load(), f.has("lost"))
		}
	})
}
