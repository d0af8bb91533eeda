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
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

// However many requests hang in some namespaces, those of another begin at once.
func TestRequestsThatHangLeaveRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var r requests
		hang := make(chan struct{})
		begun := 0
		begins := func(namespace string) bool {
			did := false
			r.do(namespace, true, func() time.Duration { did = true; <-hang; return 0 }, func() {})
			synctest.Wait()
			return did
		}
		for i, want := range []int{64, 32, 16, 8, 4, 2, 1} {
			if begun = 0; !begins(fmt.Sprint(i)) {
				t.Fatalf("with %d namespaces in which requests hang, nobody else's begins", i)
			}
			for begun++; begins(fmt.Sprint(i)); begun++ {
			}
			if begun != want {
				t.Errorf("namespace %d has %d requests in progress, want %d", i, begun, want)
			}
		}
		close(hang)
		synctest.Wait()
		if len(r.underWay) != 0 || r.total != 0 || len(r.urgent.namespaces) != 0 || len(r.urgent.waiting) != 0 {
			t.Errorf("left behind: %+v", &r)
		}
	})
}

// Each is made once, in the order of its namespace, whatever else there is; the urgent ones first.
func TestRequestsAreMadeInTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		random := rand.New(rand.NewPCG(1, 2))
		var r requests
		var mu sync.Mutex
		asked, last, made := map[string]int{}, map[string]int{}, map[int]int{}
		ended := 0
		const n = 5000
		for id := range n {
			namespace, urgent := fmt.Sprint(random.IntN(40)*random.IntN(2)), random.IntN(2) == 0
			takes, rests := time.Duration(random.IntN(100))*time.Millisecond, time.Duration(random.IntN(3))*time.Second
			line := fmt.Sprint(namespace, urgent)
			asked[line]++
			place := asked[line]
			r.do(namespace, urgent, func() time.Duration {
				mu.Lock()
				made[id]++
				// Those that begin at the same moment may be seen in any order.
				if place < last[line]-maxRequests {
					t.Errorf("%d of %s begins after %d", place, line, last[line])
				}
				last[line] = max(last[line], place)
				mu.Unlock()
				<-time.After(takes)
				return rests
			}, func() {
				mu.Lock()
				defer mu.Unlock()
				ended++
			})
		}
		<-time.After(time.Hour)
		synctest.Wait()
		if len(made) != n || ended != n || r.total != 0 {
			t.Errorf("%d made, %d ended, %d in progress, of %d", len(made), ended, r.total, n)
		}
		for id, times := range made {
			if times != 1 {
				t.Errorf("%d made %d times", id, times)
			}
		}
	})
}

func TestFailoverDoesNotWaitForAdoptions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &Reconciler{Ledger: ledger.New("a", true)}
		if err := r.run(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		hang := make(chan struct{})
		defer close(hang)
		begin := func(namespace string, task ledger.Task, begun *atomic.Int32) {
			r.requestsFor(task).do(namespace, goesFirst(task), func() time.Duration { begun.Add(1); <-hang; return 0 }, func() {})
		}
		var adoptions, failovers atomic.Int32
		for i := range 1000 {
			begin(fmt.Sprint(i), ledger.Task{}, &adoptions)
		}
		begin("0", ledger.Task{Urgent: true}, &failovers)
		if synctest.Wait(); adoptions.Load() != maxAdoptions || failovers.Load() != 1 {
			t.Errorf("%d adoptions and %d failovers have begun, want %d and 1", adoptions.Load(), failovers.Load(), maxAdoptions)
		}
	})
}

// While the watch lags by more than a renewal, each first write conflicts. The retry must not wait behind all other adoptions, or the
// Lease that was read after the conflict is outdated again, and no lease is ever adopted.
func TestAdoptionsSucceedWhileTheWatchLags(t *testing.T) {
	const (
		leaseCount      = 400
		requestLatency  = 50 * time.Millisecond
		renewalInterval = 2 * time.Second
		watchLag        = 3 * time.Second
	)
	runBusyServer(t, func(s *busyServer) {
		s.r.adoptions.places = maxAdoptions
		// writes counts the writes of each Lease up to the first that succeeds, which s.led records.
		writes := 0
		s.meets = func(object client.Object) (time.Duration, error) {
			isWrite := object.GetResourceVersion() != ""
			if isWrite && s.led[client.ObjectKeyFromObject(object)].IsZero() {
				writes++
			}
			return requestLatency, nil
		}
		selection := protocol.PodSelection{Selector: "app=a"}
		s.settings.Adopted = map[types.NamespacedName]protocol.PodSelection{}
		var keys []types.NamespacedName
		for i := range leaseCount {
			key := types.NamespacedName{Namespace: fmt.Sprint("ns-", i), Name: "l"}
			keys = append(keys, key)
			s.settings.Adopted[key] = selection
		}
		renewAll := func() {
			for _, key := range keys {
				<-time.After(renewalInterval / leaseCount)
				s.mu.Lock()
				if s.led[key].IsZero() {
					lease := s.lease("a")
					lease.Namespace = key.Namespace
					s.leases[key] = lease
					time.AfterFunc(watchLag, func() { s.show(lease) })
				}
				s.mu.Unlock()
			}
		}
		for range 4 {
			renewAll()
		}
		s.r.Update(func(l *ledger.Ledger, now time.Time) {
			for _, key := range keys {
				l.SeePods(key, election.Adoption{PodSelection: selection}, nil, now)
			}
		})
		for range 15 {
			renewAll()
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		if len(s.led) != leaseCount || writes > 3*leaseCount {
			t.Errorf("%d writes have adopted %d of %d leases, want all, with at most 3 writes for each on average", writes, len(s.led), leaseCount)
		}
	})
}

func TestRequestThatPanics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var r requests
		var over atomic.Bool
		r.do("ns", true, func() time.Duration { panic("unheard of") }, func() { over.Store(true) })
		synctest.Wait()
		if over.Load() || r.total != 0 {
			t.Error("it may be repeated at once, or is taken to be in progress still")
		}
		<-time.After(time.Hour)
		synctest.Wait()
		if !over.Load() {
			t.Error("it may never be repeated")
		}
	})
}

func inNamespace(s *busyServer, namespace string, takes time.Duration, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.meets = func(obj client.Object) (time.Duration, error) {
		if obj.GetNamespace() == namespace {
			return takes, err
		}
		return time.Millisecond, nil
	}
}

// A webhook that is down, a policy, a connection that is lost: whatever requests meet in one namespace, the others do
// not notice.
func TestNamespaceThatIsSickHarmsNobodyElse(t *testing.T) {
	for name, sick := range map[string]struct {
		takes time.Duration
		err   error
	}{
		"hangs":                 {time.Hour, nil},
		"webhook times out":     {10 * time.Second, apierrors.NewInternalError(errors.New("failed calling webhook"))},
		"refused at once":       {time.Millisecond, apierrors.NewForbidden(leaseResource, "l", errors.New("denied by policy"))},
		"too many requests":     {time.Millisecond, apierrors.NewTooManyRequests("busy", 1)},
		"conflict without news": {time.Millisecond, apierrors.NewConflict(leaseResource, "l", errors.New("newer"))},
	} {
		t.Run(name, func(t *testing.T) {
			runBusyServer(t, func(s *busyServer) {
				inNamespace(s, "sick", sick.takes, sick.err)
				s.lose("sick", 200, "ab")
				s.lose("fine", 10, "a")
				if took := s.untilLed(10, 20*time.Second); took > 16*time.Second {
					t.Errorf("led after %s", took)
				}
				// Nor is what is sick tried without pause.
				s.mu.Lock()
				before := s.requests["sick/l0a"] + s.requests["sick/l0b"] + s.requests["sick/l0"]
				s.mu.Unlock()
				<-time.After(time.Minute)
				s.mu.Lock()
				tried := s.requests["sick/l0a"] + s.requests["sick/l0b"] + s.requests["sick/l0"] - before
				s.mu.Unlock()
				if tried > 60 {
					t.Errorf("one lease and its two candidates were tried %d times in a minute", tried)
				}
				// Once it is well, all is led within seconds.
				inNamespace(s, "", 0, nil)
				s.untilLed(210, 20*time.Second)
			})
		})
	}
}

// Writes of Leases are refused, as by a policy that freezes the cluster for maintenance: each lease is told of once,
// and all are led within seconds when that is over.
func TestFrozenLeases(t *testing.T) {
	runBusyServer(t, func(s *busyServer) {
		frozen := true
		s.meets = func(obj client.Object) (time.Duration, error) {
			if _, ok := obj.(*coordinationv1.Lease); ok && frozen {
				return time.Millisecond, apierrors.NewForbidden(leaseResource, obj.GetName(), errors.New("frozen for maintenance"))
			}
			return time.Millisecond, nil
		}
		s.lose("ns", 100, "a")
		<-time.After(2 * time.Minute)
		s.mu.Lock()
		if told := s.told[telemetry.EventRefused]; len(told) != 100 || !strings.Contains(told[0], "frozen for maintenance") {
			t.Errorf("%d events for 100 leases: %q", len(told), told[:min(3, len(told))])
		}
		if n := s.requests["ns/l0"]; n > 70 {
			t.Errorf("a lease was tried %d times in 2 min", n)
		}
		frozen = false
		s.mu.Unlock()
		if took := s.untilLed(100, 10*time.Second); took > 3*time.Second {
			t.Errorf("led %s after the thaw", took)
		}
	})
}

// One candidate cannot be pinged: the election goes on without it, and it is told of once.
func TestCandidateThatCannotBePinged(t *testing.T) {
	for name, err := range map[string]error{
		"400": apierrors.NewBadRequest("parsing time"),
		"403": apierrors.NewForbidden(leaseResource, "l0a", errors.New("denied by policy")),
		"413": apierrors.NewRequestEntityTooLargeError("too large"),
		"500": apierrors.NewInternalError(errors.New("failed calling webhook")),
	} {
		t.Run(name, func(t *testing.T) {
			runBusyServer(t, func(s *busyServer) {
				s.meets = func(obj client.Object) (time.Duration, error) {
					if obj.GetName() == "l0a" {
						return time.Millisecond, err
					}
					return time.Millisecond, nil
				}
				s.lose("ns", 1, "ab")
				if took := s.untilLed(1, time.Minute); took > 16*time.Second {
					t.Errorf("led after %s", took)
				}
				if holder := *s.stored(types.NamespacedName{Namespace: "ns", Name: "l0"}).Spec.HolderIdentity; holder != "l0b" {
					t.Errorf("led by %s", holder)
				}
				<-time.After(10 * time.Minute)
				s.mu.Lock()
				defer s.mu.Unlock()
				if told := s.told[telemetry.EventRefused]; len(told) != 1 || !strings.HasPrefix(told[0], "l0a: could not ping l0a") {
					t.Errorf("told %q", told)
				}
				if n := s.requests["ns/l0a"]; n < 5 || n > 20 {
					t.Errorf("tried %d times in 10 min", n)
				}
			})
		})
	}
}
