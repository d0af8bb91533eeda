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

package controller

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lease-coordinator/coordinator/internal/controller/listwatch"
	"github.com/lease-coordinator/coordinator/internal/kube/sharding"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
	"github.com/lease-coordinator/coordinator/test/support/fakelist"
)

// watched gives the reconciler an API server to watch, which has the candidates a and b, one of each kind.
func (s *server) watched() *fakelist.Server {
	w := &fakelist.Server{}
	w.Put(nativeObject("a"), customObject("b"))
	s.r.Watches = listwatch.NewSet(w, listwatch.Hooks{})
	return w
}

var errWebhook = apierrors.NewInternalError(errors.New("conversion webhook failed"))

func customObject(name string) client.Object {
	object := custom.New().(*unstructured.Unstructured)
	object.Object["spec"] = map[string]any{"leaseName": leaseKey.Name}
	object.SetNamespace(leaseKey.Namespace)
	object.SetName(name)
	object.SetUID(types.UID(name))
	return object
}

func nativeObject(name string) *coordinationv1beta1.LeaseCandidate {
	return &coordinationv1beta1.LeaseCandidate{
		Namespace: leaseKey.Namespace, Name: name, UID: types.UID(name), ResourceVersion: "5",
		Spec: coordinationv1beta1.LeaseCandidateSpec{LeaseName: leaseKey.Name},
	}
}

// known returns the names of the candidates that a decision would be on.
func (s *server) known() []string {
	var names []string
	for _, c := range s.r.Explain(leaseKey).Ranking {
		names = append(names, c.Name)
	}
	slices.Sort(names)
	return names
}

func (s *server) expectKnown(want ...string) {
	s.Helper()
	if got := s.known(); !slices.Equal(got, want) {
		s.Errorf("candidates %q are known, want %q", got, want)
	}
}

// askedQueue records what is known whenever a decision is asked for: a worker may make it at once.
type askedQueue struct {
	queue
	asked func()
}

func (q askedQueue) Add(reconcile.Request) { q.asked() }

// A lease with candidates of both kinds is decided on only once both have been listed.
func TestFollowShowsAllKindsAtOnce(t *testing.T) {
	withServer(t, func(t *testing.T, s *server) {
		var asked [][]string
		w := s.watched()
		s.r.running.queue = askedQueue{asked: func() { asked = append(asked, s.known()) }}
		w.Fail(custom.New(), errWebhook)
		time.AfterFunc(2*time.Second, func() { w.Fail(custom.New(), nil) })
		if late := s.r.Follow(t.Context(), kinds{native, custom}); len(asked) == 0 || late != nil {
			t.Fatalf("%d decisions were asked for, and %v are late", len(asked), late)
		}
		for _, names := range asked {
			if !slices.Equal(names, []string{"a", "b"}) {
				t.Errorf("a decision was asked for when %q were known", names)
			}
		}
	})
}

// A kind that cannot be listed is awaited once, keeps the coordinator from no other, and joins when it can.
func TestFollowAwaitsLateKindOnce(t *testing.T) {
	withServer(t, func(t *testing.T, s *server) {
		w, began := s.watched(), time.Now()
		go s.r.watchLeases()[0].Run(t.Context())
		if synctest.Wait(); s.r.Ready() == nil {
			t.Error("it is ready without any candidates")
		}
		w.Fail(custom.New(), errWebhook)
		for range 20 {
			if late := s.r.Follow(t.Context(), kinds{native, custom}); len(late) != 1 || late[0].Kind() != strategy.Ours {
				t.Errorf("late: %v", late)
			}
		}
		synctest.Wait()
		if blind, _ := s.r.Watches.Faults(); time.Since(began) != kindsSyncTimeout || s.r.Ready() != nil || !errors.Is(blind, errWebhook) {
			t.Errorf("after %s: ready %v, faults %v", time.Since(began), s.r.Ready(), blind)
		}
		s.expectKnown("a")
		w.Fail(custom.New(), nil)
		s.elapse(2 * time.Second)
		s.expectKnown("a", "b")
		w.Fail(&coordinationv1.Lease{}, errWebhook)
		if s.elapse(blindness); s.r.Ready() == nil {
			t.Error("it sees no Lease, and is ready")
		}
	})
}

// Whether or not the API server selects by shard, only the shard is seen.
func TestFollowKeepsToItsShard(t *testing.T) {
	for number := 1; number <= 2; number++ {
		withServer(t, func(t *testing.T, s *server) {
			s.watched()
			s.r.Scope.Shard = sharding.Shard{Number: number, Of: 2}
			if s.r.Follow(t.Context(), kinds{native}); (len(s.known()) > 0) != s.r.Scope.Shard.Has(leaseKey.Namespace) {
				t.Errorf("shard %d knows %q", number, s.known())
			}
		})
	}
}

// A kind that is dropped takes its candidates along, also one that was being read at that time, and brings them back.
func TestFollowDropsKind(t *testing.T) {
	withServer(t, func(t *testing.T, s *server) {
		w := s.watched()
		s.r.Follow(t.Context(), kinds{native, custom})
		s.expectKnown("a", "b")
		s.r.Follow(t.Context(), kinds{native})
		s.expectKnown("a")
		w.Put(customObject("c"))
		s.seeCandidate(custom.Candidate(customObject("b")))
		synctest.Wait()
		s.expectKnown("a")
		s.r.Follow(t.Context(), kinds{native, custom})
		s.expectKnown("a", "b", "c")
	})
}

// While the candidates of a kind that is being dropped are still known, a ping to them fails and is not left out: it
// would be decided on again at once.
func TestFollowWritesToKindUntilDropped(t *testing.T) {
	withServer(t, func(t *testing.T, s *server) {
		w := s.watched()
		s.r.Follow(t.Context(), kinds{custom})
		w.Fail(native.New(), errWebhook)
		go s.r.Follow(t.Context(), kinds{native})
		synctest.Wait()
		if s.r.Kinds().of(strategy.Ours) == nil || s.r.Kinds().of(strategy.Native) == nil {
			t.Errorf("kinds %v while the other is awaited", s.r.Kinds())
		}
		w.Fail(native.New(), nil)
		if s.elapse(2 * time.Second); s.r.Kinds().of(strategy.Ours) != nil {
			t.Error("the kind was not dropped")
		}
	})
}

// A candidate that cannot be read is told of, once, and keeps nobody from leading.
func TestUnreadableCandidateHarmsItselfAlone(t *testing.T) {
	withServer(t, func(t *testing.T, s *server) {
		sick := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{
			"leaseName": leaseKey.Name, "binaryVersion": "1.37.0", "emulationVersion": "1.30.0", "renewTime": "2026-02-31T00:00:00.000000Z",
		}}}
		sick.SetGroupVersionKind(custom.GroupVersionKind())
		sick.SetNamespace(leaseKey.Namespace)
		sick.SetName("sick")
		s.seeCandidate(custom.Candidate(sick))
		s.join("good", "1.36.0")
		for range 2 {
			s.reconcile()
		}
		if holder := *s.stored().Spec.HolderIdentity; holder != "good" {
			t.Errorf("%q leads", holder)
		}
		var told []string
		for len(s.events.Events) > 0 {
			if e := <-s.events.Events; strings.Contains(e, telemetry.EventCandidateUnreadable) {
				told = append(told, e)
			}
		}
		if len(told) != 1 || !strings.Contains(told[0], `spec.renewTime: "2026-02-31T00:00:00.000000Z" is not an RFC 3339 time`) {
			t.Errorf("told %q", told)
		}
	})
}
