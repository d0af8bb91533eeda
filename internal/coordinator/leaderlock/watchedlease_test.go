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

package leaderlock

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

// lockServer is an API server that has the coordinators' lock.
type lockServer struct {
	coordinationv1client.LeaseInterface

	mu          sync.Mutex
	lease       *coordinationv1.Lease
	version     int
	gets        int
	refuses     error
	watchShows  *coordinationv1.Lease
	watchIsOver bool
}

func (s *lockServer) Leases(string) coordinationv1client.LeaseInterface { return s }

func (s *lockServer) Get(context.Context, string, metav1.GetOptions) (*coordinationv1.Lease, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.gets++
	return s.lease.DeepCopy(), nil
}

func (s *lockServer) Update(_ context.Context, l *coordinationv1.Lease, _ metav1.UpdateOptions) (*coordinationv1.Lease, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.refuses != nil {
		return nil, s.refuses
	}
	if l.ResourceVersion != s.lease.ResourceVersion {
		return nil, apierrors.NewConflict(schema.GroupResource{Resource: "leases"}, l.Name, nil)
	}
	return s.write(l).DeepCopy(), nil
}

func (s *lockServer) write(l *coordinationv1.Lease) *coordinationv1.Lease {
	s.version++
	s.lease = l.DeepCopy()
	s.lease.ResourceVersion = strconv.Itoa(s.version)
	if !s.watchIsOver {
		s.watchShows = s.lease
	}
	return s.lease
}

// hold makes somebody hold and renew the lock.
func (s *lockServer) hold(holder string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.write(&coordinationv1.Lease{
		Namespace: "ns", Name: "lock",
		Spec: coordinationv1.LeaseSpec{HolderIdentity: &holder, LeaseDurationSeconds: new(int32(15)),
			AcquireTime: &metav1.MicroTime{Time: time.Now()}, RenewTime: &metav1.MicroTime{Time: time.Now()}},
	})
}

// seen is what the watch shows.
func (s *lockServer) seen(types.NamespacedName) *coordinationv1.Lease {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.watchShows
}

func (s *lockServer) set(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
}

// compete makes a coordinator compete for the lock.
func (s *lockServer) compete(t *testing.T, replace bool) (*Leadership, context.CancelFunc) {
	t.Helper()
	config := testConfig
	config.Replace = replace
	l := by(config, s, watchOf(s.seen), telemetry.NewMetrics(prometheus.NewRegistry()), logr.Discard())
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- l.Start(ctx) }()
	return l, func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
}

func (l *Leadership) isActive() bool {
	done, active := l.Act()
	if active {
		done()
	}
	return active
}

// A standby counts the claim from when its watch showed the last renewal, and takes over at its first attempt after that.
func TestStandbyTakesOver(t *testing.T) {
	const attempt = 4400 * time.Millisecond
	// The elector's jitter has no seed.
	for range 200 {
		synctest.Test(t, func(t *testing.T) {
			s := &lockServer{}
			s.hold(othersOfUs)
			l, stop := s.compete(t, false)
			defer stop()
			for range 10 {
				elapse(2 * time.Second)
				s.hold(othersOfUs)
			}
			if elapse(leaseLength - time.Millisecond); l.isActive() {
				t.Fatal("active before the claim has expired")
			}
			if elapse(time.Millisecond + usefulPeriod + attempt); !l.isActive() {
				t.Fatal("not active one attempt after the claim has expired")
			}
		})
	}
}

// If a standby's watch shows an old renewal forever, because it is dead or because the API server's versions went back, the
// standby takes over as soon as a plain elector.
func TestStandbyWhoseWatchIsOver(t *testing.T) {
	for mode, replace := range map[string]bool{"yield": false, "replace": true} {
		t.Run(mode, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &lockServer{version: 20}
				s.hold(othersOfUs)
				l, stop := s.compete(t, replace)
				defer stop()
				for range 30 {
					elapse(2 * time.Second)
					s.hold(othersOfUs)
				}
				s.set(func() {
					if s.gets > 3 {
						t.Errorf("%d reads in a minute in which the watch showed everything", s.gets)
					}
					s.watchIsOver = true
				})
				for range 30 {
					elapse(2 * time.Second)
					s.hold(othersOfUs)
				}
				if l.isActive() {
					t.Fatal("active beside a live holder")
				}
				died := time.Now()
				for !l.isActive() && time.Since(died) < time.Hour {
					elapse(100 * time.Millisecond)
				}
				// It notices the last renewal, and the end of the claim, at its next attempt: each up to 4.4 s later.
				if took := time.Since(died); took > leaseLength+9*time.Second {
					t.Errorf("taken over after %s", took)
				}
			})
		})
	}
}

// Readiness depends on whether the lock can be written, and includes the API server's message.
func TestRefusedRenewals(t *testing.T) {
	for where, watched := range map[string]bool{"in a watched namespace": true, "in another namespace": false} {
		t.Run(where, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &lockServer{watchIsOver: !watched}
				s.hold("")
				l, stop := s.compete(t, false)
				defer stop()
				elapse(time.Minute)
				if err := l.Refused(); err != nil || !l.isActive() {
					t.Fatalf("active %t, %v", l.isActive(), err)
				}
				refuse := func(err error) { s.set(func() { s.refuses = err }) }
				refuse(apierrors.NewForbidden(schema.GroupResource{Resource: "leases"}, "lock", errors.New("ValidatingAdmissionPolicy 'freeze' denied request")))
				elapse(20 * time.Second)
				if err := l.Refused(); err == nil || !strings.Contains(err.Error(), "'freeze' denied request") || l.isActive() {
					t.Errorf("after 20 s of refusals: active %t, %v", l.isActive(), err)
				}
				refuse(nil)
				elapse(20 * time.Second)
				if err := l.Refused(); err != nil || !l.isActive() {
					t.Errorf("after the thaw: active %t, %v", l.isActive(), err)
				}
				// A standby whose write was refused has nothing to write once another one holds the lock.
				refuse(errors.New("away"))
				elapse(20 * time.Second)
				for range 10 {
					s.hold(othersOfUs)
					elapse(2 * time.Second)
				}
				if err := l.Refused(); err != nil {
					t.Errorf("a standby beside a live holder: %v", err)
				}
			})
		})
	}
}

// If somebody takes the lock in the middle of a term, as a kube-apiserver may when the Lease is deleted, the coordinator
// stops acting as soon as the watch shows it, and the metric says so.
func TestLockTakenInMidTerm(t *testing.T) {
	for mode, replace := range map[string]bool{"yield": false, "replace": true} {
		t.Run(mode, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &lockServer{}
				s.hold("")
				l, stop := s.compete(t, replace)
				defer stop()
				elapse(time.Minute + time.Millisecond)
				if !l.isActive() {
					t.Fatal("not active")
				}
				s.hold(theirs)
				if l.isActive() {
					t.Error("active beside the one that holds the lock")
				}
				elapse(leaseLength - time.Second)
				if l.isActive() {
					t.Error("active before that claim has expired")
				}
				elapse(30 * time.Second)
				if !l.isActive() {
					t.Error("not active again")
				}
			})
		})
	}
}

// A standby reads the lock while its watch is silent, and then writes it. Both versions are evidence that the watch is dead.
func TestVersionsOfTheLockAreReported(t *testing.T) {
	s := &lockServer{watchIsOver: true}
	s.hold(othersOfUs)
	var versions []string
	watch := watchOf(s.seen)
	watch.Returned = func(lock client.Object) { versions = append(versions, lock.GetResourceVersion()) }
	leases := (&watchedLeases{LeasesGetter: s, watch: watch}).Leases("ns")
	lock, err := leases.Get(t.Context(), "lock", metav1.GetOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := leases.Update(t.Context(), lock, metav1.UpdateOptions{}); err != nil {
		t.Fatal(err)
	}
	if want := []string{"1", "2"}; !slices.Equal(versions, want) {
		t.Errorf("reported versions %q, want %q", versions, want)
	}
}

// watchOf returns a Watch that shows what seen returns, and ignores what it is told.
func watchOf(seen func(types.NamespacedName) *coordinationv1.Lease) Watch {
	return Watch{Seen: seen, Failed: func(error) {}, Written: func(time.Duration) {}, Returned: func(client.Object) {}}
}
