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
	"context"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
)

// busyServer is an API server that takes its time, with candidates that answer, and a controller that works on it as
// controller-runtime has it work: all in virtual time.
type busyServer struct {
	client.Client
	*fixture
	queue queue

	mu sync.Mutex
	// meets returns what a request meets: how long it takes, and its error.
	meets func(client.Object) (time.Duration, error)
	// silent candidates do not answer.
	silent     map[string]bool
	leases     map[types.NamespacedName]*coordinationv1.Lease
	candidates map[types.NamespacedName]*coordinationv1beta1.LeaseCandidate
	requests   map[string]int
	// led is when somebody was appointed, and who.
	led map[types.NamespacedName]time.Time
	// told are the events of that reason.
	told map[string][]string
}

// Eventf implements events.EventRecorder.
func (s *busyServer) Eventf(about, _ runtime.Object, _, reason, _, note string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.told[reason] = append(s.told[reason], about.(client.Object).GetName()+": "+fmt.Sprintf(note, args...))
}

// runBusyServer has the controller work while during runs.
func runBusyServer(t *testing.T, during func(*busyServer)) {
	synctest.Test(t, func(t *testing.T) {
		s := &busyServer{
			told: map[string][]string{}, meets: func(client.Object) (time.Duration, error) { return time.Millisecond, nil },
			silent: map[string]bool{}, leases: map[types.NamespacedName]*coordinationv1.Lease{}, candidates: map[types.NamespacedName]*coordinationv1beta1.LeaseCandidate{},
			requests: map[string]int{}, led: map[types.NamespacedName]time.Time{},
		}
		s.fixture, s.queue = newFixture(t, s, s), priorityqueue.New[reconcile.Request]("election")
		s.r.Update((*ledger.Ledger).Watching)
		ctx, cancel := context.WithCancel(t.Context())
		s.r.running = &running{ctx, s.queue}
		for range 4 {
			go s.work(ctx)
		}
		defer func() {
			cancel()
			s.queue.ShutDown()
			<-time.After(time.Hour)
			synctest.Wait()
		}()
		during(s)
	})
}

func (s *busyServer) work(ctx context.Context) {
	for {
		request, shutdown := s.queue.Get()
		if shutdown {
			return
		}
		result, err := s.r.Reconcile(ctx, request)
		if err != nil {
			s.Errorf("reconciling in the background: %v", err)
		}
		s.queue.Forget(request)
		if result.RequeueAfter > 0 {
			s.queue.AddAfter(request, result.RequeueAfter)
		}
		s.queue.Done(request)
	}
}

// request waits as long as the request takes.
func (s *busyServer) request(ctx context.Context, obj client.Object) error {
	s.mu.Lock()
	takes, err := s.meets(obj)
	s.requests[obj.GetNamespace()+"/"+obj.GetName()]++
	s.mu.Unlock()
	timer := time.NewTimer(takes)
	defer timer.Stop()
	select {
	case <-timer.C:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// stored returns the lease as it is now.
func (s *busyServer) stored(key types.NamespacedName) *coordinationv1.Lease {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.leases[key]
}

func (s *busyServer) next() string {
	s.version++
	return strconv.Itoa(s.version)
}

func (s *busyServer) Patch(ctx context.Context, obj client.Object, _ client.Patch, _ ...client.PatchOption) error {
	if err := s.request(ctx, obj); err != nil {
		return err
	}
	key := client.ObjectKeyFromObject(obj)
	s.mu.Lock()
	defer s.mu.Unlock()
	lease, ok := obj.(*coordinationv1.Lease)
	if !ok {
		obj.SetResourceVersion(s.next())
		if !s.silent[obj.GetName()] {
			time.AfterFunc(20*time.Millisecond, func() { s.renew(key) })
		}
		return nil
	}
	if lease.ResourceVersion != s.leases[key].ResourceVersion {
		return apierrors.NewConflict(leaseResource, key.Name, errors.New("newer"))
	}
	lease.ResourceVersion = s.next()
	s.leases[key] = lease.DeepCopy()
	s.led[key] = time.Now()
	// The appointee polls, and takes up for good.
	time.AfterFunc(2*time.Second, func() { s.hold(key, *lease.Spec.HolderIdentity, 1_000_000) })
	return nil
}

func (s *busyServer) Get(ctx context.Context, key client.ObjectKey, obj client.Object, _ ...client.GetOption) error {
	obj.SetNamespace(key.Namespace)
	obj.SetName(key.Name)
	if err := s.request(ctx, obj); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch obj := obj.(type) {
	case *coordinationv1.Lease:
		s.leases[key].DeepCopyInto(obj)
	case *coordinationv1beta1.LeaseCandidate:
		s.candidates[key].DeepCopyInto(obj)
	}
	return nil
}

// renew has a candidate renew, and the watch show it; one that is not there joins, for the lease of its name without
// the last letter.
func (s *busyServer) renew(key types.NamespacedName) {
	s.mu.Lock()
	now := metav1.NowMicro()
	c := &coordinationv1beta1.LeaseCandidate{
		Namespace: key.Namespace, Name: key.Name, UID: types.UID(key.String()), CreationTimestamp: metav1.Now(),
		Spec: coordinationv1beta1.LeaseCandidateSpec{
			LeaseName: key.Name[:len(key.Name)-1], BinaryVersion: "1.37.0", EmulationVersion: "1.36.0", Strategy: v1alpha1.OldestEmulationVersion,
		},
	}
	if before := s.candidates[key]; before != nil {
		c = before.DeepCopy()
	}
	c.Spec.RenewTime, c.ResourceVersion = &now, s.next()
	s.candidates[key] = c
	s.mu.Unlock()
	s.seeCandidate(native.Candidate(c))
}

// hold has the holder renew, and the watch show it.
func (s *busyServer) hold(key types.NamespacedName, holder string, seconds int32) {
	now := metav1.NowMicro()
	s.mu.Lock()
	lease := &coordinationv1.Lease{
		Namespace: key.Namespace, Name: key.Name, UID: "u", ResourceVersion: s.next(),
		Spec: coordinationv1.LeaseSpec{HolderIdentity: &holder, LeaseDurationSeconds: &seconds, RenewTime: &now},
	}
	s.leases[key] = lease
	s.mu.Unlock()
	s.show(lease)
}

// lose has that many leases of a namespace lose their holder, who has just renewed them all; candidates are the last
// letters of the names of those who could succeed it, and were heard of a minute ago.
func (s *busyServer) lose(namespace string, n int, candidates string) {
	for i := range n {
		s.hold(types.NamespacedName{Namespace: namespace, Name: fmt.Sprintf("l%d", i)}, "dead", 1_000_000)
		for _, c := range candidates {
			s.renew(types.NamespacedName{Namespace: namespace, Name: fmt.Sprintf("l%d%c", i, c)})
		}
	}
	<-time.After(time.Minute)
	for i := range n {
		s.hold(types.NamespacedName{Namespace: namespace, Name: fmt.Sprintf("l%d", i)}, "dead", 15)
	}
}

// untilLed waits until that many leases are led, and returns how long that took.
func (s *busyServer) untilLed(n int, most time.Duration) time.Duration {
	s.Helper()
	began := time.Now()
	for {
		s.mu.Lock()
		led := len(s.led)
		s.mu.Unlock()
		took := time.Since(began)
		if led == n {
			return took
		}
		if took > most {
			s.Fatalf("%d of %d leases have a leader after %s", led, n, took)
		}
		<-time.After(100 * time.Millisecond)
	}
}

func (s *busyServer) pings() (n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for key := range maps.Keys(s.candidates) {
		n += s.requests[key.String()]
	}
	return n
}

// I7, for however many leases: a node dies that led them all, and all have a leader as soon as they can be written.
func TestManyLeasesLoseTheirLeaders(t *testing.T) {
	// What one namespace may have under way, halved, since two are asked of whom one is dead.
	const parallelism = maxRequests / 2 / 2
	for _, tt := range []struct {
		leases     int
		latency    time.Duration
		candidates string
		silent     bool
	}{
		{leases: 1, latency: 10 * time.Millisecond, candidates: "a"},
		{leases: 1, latency: 200 * time.Millisecond, candidates: "abc"},
		{leases: 3000, latency: 10 * time.Millisecond, candidates: "a"},
		{leases: 1000, latency: 200 * time.Millisecond, candidates: "a"},
		{leases: 1000, latency: 200 * time.Millisecond, candidates: "ab", silent: true},
		{leases: 20_000, latency: 200 * time.Millisecond, candidates: "a"},
	} {
		t.Run(fmt.Sprintf("%d leases, %s a write, candidates %s, silent %t", tt.leases, tt.latency, tt.candidates, tt.silent), func(t *testing.T) {
			if raceDetector && tt.leases > 3000 {
				t.Skip("takes minutes with the race detector")
			}
			runBusyServer(t, func(s *busyServer) {
				s.mu.Lock()
				s.meets = func(client.Object) (time.Duration, error) { return tt.latency, nil }
				for i := range tt.leases {
					s.silent[fmt.Sprintf("l%da", i)] = tt.silent
				}
				s.mu.Unlock()
				s.lose("ns", tt.leases, tt.candidates)
				most := 15*time.Second + election.DefaultElectionDuration + time.Duration(tt.leases)*tt.latency/parallelism*6/5
				took, pings := s.untilLed(tt.leases, most), s.pings()
				t.Logf("after %s, with %d pings", took, pings)
				if asked := max(2, len(tt.candidates)) * tt.leases; pings > asked {
					t.Errorf("%d pings, want %d at most", pings, asked)
				}
			})
		})
	}
}
