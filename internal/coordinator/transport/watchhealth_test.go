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
	"net/url"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
)

// shelf is an API server with one kind of object.
type shelf struct {
	list runtime.Object
	of   client.Object
	// completes says that a streamed list is reported complete.
	completes bool

	mu sync.Mutex
	// fails, if set, is the error of all requests.
	fails error
	// streams counts the requests for a streamed list.
	streams int
	open    []*watch.FakeWatcher
}

func (s *shelf) setFailure(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fails = err
	if err == nil {
		return
	}
	for _, w := range s.open {
		w.Stop()
	}
	s.open = nil
}

func (s *shelf) listerWatcher() toolscache.ListerWatcher {
	return &toolscache.ListWatch{
		ListWithContextFunc: func(context.Context, metav1.ListOptions) (runtime.Object, error) {
			s.mu.Lock()
			defer s.mu.Unlock()
			if s.fails != nil {
				return nil, s.fails
			}
			return s.list.DeepCopyObject(), nil
		},
		WatchFuncWithContext: func(_ context.Context, options metav1.ListOptions) (watch.Interface, error) {
			s.mu.Lock()
			defer s.mu.Unlock()
			if errors.As(s.fails, new(*url.Error)) {
				// As client-go has it.
				return watch.NewEmptyWatch(), nil
			} else if s.fails != nil {
				return nil, s.fails
			}
			w := watch.NewFakeWithChanSize(10, false)
			s.open = append(s.open, w)
			if options.SendInitialEvents != nil && *options.SendInitialEvents {
				s.streams++
				if s.completes {
					end := s.of.DeepCopyObject().(client.Object)
					end.SetResourceVersion("1")
					end.SetAnnotations(map[string]string{metav1.InitialEventsAnnotationKey: "true"})
					w.Action(watch.Bookmark, end)
				}
			}
			return w, nil
		},
	}
}

func leasesOn(s *shelf) *shelf {
	s.of, s.list = &coordinationv1.Lease{}, &coordinationv1.LeaseList{ListMeta: metav1.ListMeta{ResourceVersion: "1"}}
	return s
}

func candidatesOn(s *shelf) *shelf {
	s.of, s.list = &coordinationv1beta1.LeaseCandidate{}, &coordinationv1beta1.LeaseCandidateList{ListMeta: metav1.ListMeta{ResourceVersion: "1"}}
	return s
}

// watch starts an informer, and returns it with a function that ends it.
func (s *shelf) watch(t *testing.T, through *WatchHealth) (toolscache.SharedIndexInformer, context.CancelFunc) {
	ctx, cancel := context.WithCancel(t.Context())
	informer := through.NewInformer(s.listerWatcher(), s.of, 0, toolscache.Indexers{})
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		informer.RunWithContext(ctx)
	}()
	return informer, func() {
		cancel()
		<-ended
	}
}

func newTestSight(t *testing.T) *WatchHealth {
	return NewWatchHealth(leaseapi.NewScheme(), func(kind string, err error) { t.Logf("%s: %v", kind, err) })
}

// If a streamed list is never reported complete, a plain list replaces it.
func TestListThatNeverCompletes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, server := newTestSight(t), leasesOn(&shelf{})
		informer, end := server.watch(t, s)
		defer end()
		elapse(streamTimeout - time.Second)
		if informer.HasSynced() || s.Blind() == nil || s.Useless() == nil {
			t.Fatalf("synced %t, blind %v, useless %v", informer.HasSynced(), s.Blind(), s.Useless())
		}
		elapse(2 * time.Second)
		if !informer.HasSynced() || s.Blind() != nil {
			t.Fatalf("synced %t, blind %v", informer.HasSynced(), s.Blind())
		}
		// The next time it does not wait for that again.
		server.setFailure(apierrors.NewInternalError(errors.New("restarting")))
		elapse(time.Minute)
		server.setFailure(nil)
		elapse(2 * listRetry)
		server.mu.Lock()
		defer server.mu.Unlock()
		if err := s.Blind(); err != nil || server.streams != 1 {
			t.Errorf("%d streams, blind: %v", server.streams, err)
		}
	})
}

// However long the API server was away, its lists are seen again at once.
func TestSeesAgainAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, leases, candidates := newTestSight(t), leasesOn(&shelf{completes: true}), candidatesOn(&shelf{completes: true})
		_, endLeases := leases.watch(t, s)
		defer endLeases()
		_, endCandidates := candidates.watch(t, s)
		elapse(time.Second)
		if s.Blind() != nil || s.Useless() != nil {
			t.Fatalf("blind %v, useless %v", s.Blind(), s.Useless())
		}
		away := &url.Error{Op: "Get", URL: "https://server/leases", Err: errors.New("connection refused")}
		leases.setFailure(away)
		elapse(RequestTimeout - 1)
		if s.Blind() != nil {
			t.Errorf("after a moment it is blind: %v", s.Blind())
		}
		elapse(blindness)
		if err := s.Blind(); err == nil || !strings.Contains(err.Error(), "the watch of lease.coordination.k8s.io has failed") || !strings.Contains(err.Error(), "did not answer in time") {
			t.Errorf("blind: %v", err)
		}
		if s.Useless() == nil {
			t.Error("it sees no Lease, and is of use")
		}
		elapse(time.Hour)
		leases.setFailure(nil)
		elapse(2 * listRetry)
		if s.Blind() != nil || s.Useless() != nil {
			t.Errorf("%s after the API server is back it is blind: %v", 2*listRetry, s.Blind())
		}
		// A kind that is no longer followed is not missed, but without any kind there is nothing to do.
		endCandidates()
		if s.Blind() != nil || s.Useless() == nil {
			t.Errorf("without candidates: blind %v, useless %v", s.Blind(), s.Useless())
		}
	})
}

// A watch that ends after another has replaced it changes nothing.
func TestFormerWatchEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, server := newTestSight(t), leasesOn(&shelf{})
		v := &view{health: s, kind: coordinationv1.SchemeGroupVersion.WithKind("Lease"), blindSince: time.Now()}
		s.views = []*view{v}
		var watches []watch.Interface
		for range 2 {
			w, err := v.watch(t.Context(), toolscache.ToListerWatcherWithContext(server.listerWatcher()), metav1.ListOptions{})
			if err != nil {
				t.Fatal(err)
			}
			watches = append(watches, w)
		}
		watches[0].Stop()
		elapse(time.Hour)
		if err := s.Blind(); err != nil {
			t.Errorf("blind: %v", err)
		}
		watches[1].Stop()
		elapse(time.Hour)
		if s.Blind() == nil {
			t.Error("it sees without a watch")
		}
	})
}

// A kind of LeaseCandidate that cannot be listed is reported, and does not keep the coordinator from the other.
func TestOneKindIsNotListed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestSight(t)
		for _, server := range []*shelf{
			leasesOn(&shelf{completes: true}), candidatesOn(&shelf{completes: true}),
			candidatesOn(&shelf{fails: apierrors.NewInternalError(errors.New("conversion webhook failed"))}),
		} {
			_, end := server.watch(t, s)
			defer end()
		}
		elapse(time.Minute)
		if err := s.Blind(); err == nil || !strings.Contains(err.Error(), "waiting for the list of leasecandidate.coordination.k8s.io") || !strings.Contains(err.Error(), "conversion webhook failed") {
			t.Errorf("blind: %v", err)
		}
		if err := s.Useless(); err != nil {
			t.Errorf("useless: %v", err)
		}
	})
}

// elapse lets that much virtual time pass.
func elapse(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// Whether or not the API server selects, only what is selected is seen.
func TestSelection(t *testing.T) {
	lease := func(namespace string) *coordinationv1.Lease {
		return &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "l"}}
	}
	var asked []string
	next := toolscache.ToListerWatcherWithContext(&toolscache.ListWatch{
		ListWithContextFunc: func(_ context.Context, options metav1.ListOptions) (runtime.Object, error) {
			asked = append(asked, options.ShardSelector)
			return &coordinationv1.LeaseList{Items: []coordinationv1.Lease{*lease("ours"), *lease("theirs")}}, nil
		},
		WatchFuncWithContext: func(_ context.Context, options metav1.ListOptions) (watch.Interface, error) {
			asked = append(asked, options.ShardSelector)
			w := watch.NewFakeWithChanSize(4, false)
			w.Add(lease("theirs"))
			w.Add(lease("ours"))
			w.Delete(lease("theirs"))
			w.Action(watch.Bookmark, lease(""))
			return w, nil
		},
	})
	s := newTestSight(t)
	s.Only = &Selection{Selector: "ours", Has: func(o metav1.Object) bool { return o.GetNamespace() == "ours" }}
	v := &view{health: s}
	list, err := v.list(t.Context(), next, metav1.ListOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if items := list.(*coordinationv1.LeaseList).Items; len(items) != 1 || items[0].Namespace != "ours" {
		t.Errorf("listed %v", items)
	}
	w, err := v.watch(t.Context(), next, metav1.ListOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer w.Stop()
	if first, second := <-w.ResultChan(), <-w.ResultChan(); first.Object.(*coordinationv1.Lease).Namespace != "ours" || second.Type != watch.Bookmark {
		t.Errorf("watched %v and %v", first, second)
	}
	if strings.Join(asked, " ") != "ours ours" {
		t.Errorf("asked for %q", asked)
	}
}
