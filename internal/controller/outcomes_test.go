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
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

// restore has the server go back to an earlier time: everything has a lower version, and leases another renewTime.
func (s *busyServer) restore() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.version = 0
	for key, l := range s.leases {
		earlier := l.DeepCopy()
		earlier.Spec.RenewTime.Time = earlier.Spec.RenewTime.Add(-time.Hour)
		earlier.ResourceVersion = s.next()
		s.leases[key] = earlier
	}
	for key, c := range s.candidates {
		earlier := c.DeepCopy()
		earlier.Spec.RenewTime.Time = earlier.Spec.RenewTime.Add(-time.Hour)
		earlier.ResourceVersion = s.next()
		s.candidates[key] = earlier
	}
}

// etcd is restored from a backup, and the leaders die with that. Whether the watch shows the restored objects or
// nothing: all are led again, within a claim and an election of when that is known, and nothing is tried in a hurry.
func TestRestoredServer(t *testing.T) {
	const n = 50
	for name, relist := range map[string]bool{"the watch lists again": true, "the watch shows nothing": false} {
		t.Run(name, func(t *testing.T) {
			runBusyServer(t, func(s *busyServer) {
				s.lose("ns", n, "ab")
				s.restore()
				most := 21 * time.Second
				if relist {
					for i := range n {
						s.show(s.stored(types.NamespacedName{Namespace: "ns", Name: fmt.Sprint("l", i)}))
					}
				} else {
					// It is known when the first claim runs out.
					most += 15 * time.Second
				}
				s.untilLed(n, most)
				<-time.After(time.Minute)
				s.mu.Lock()
				defer s.mu.Unlock()
				if restored := s.restored.Load(); restored != 1 {
					t.Errorf("found %d times that the server was restored", restored)
				}
				for key, requests := range s.requests {
					if requests > 10 {
						t.Errorf("%d requests for %s", requests, key)
					}
				}
			})
		})
	}
}

// The coordinator's own lock, as a standby sees it: what was known before the restoration is not taken for what is.
func TestRestoredServerOnStandby(t *testing.T) {
	runBusyServer(t, func(s *busyServer) {
		s.standby.Store(true)
		lock, other := types.NamespacedName{Namespace: "ns", Name: "lock"}, types.NamespacedName{Namespace: "ns", Name: "other"}
		for range 10 {
			s.hold(lock, "x", 15)
			s.hold(other, "x", 15)
		}
		s.restore()
		s.show(s.stored(lock))
		<-time.After(time.Second)
		if seen := s.r.Seen(lock); seen == nil || seen.ResourceVersion != s.stored(lock).ResourceVersion {
			t.Errorf("seen %v", seen)
		}
		if seen := s.r.Seen(other); seen != nil {
			t.Errorf("of another lease, which has not been seen since: %v", seen)
		}
		s.hold(other, "y", 15)
		if seen := s.r.Seen(other); seen == nil || *seen.Spec.HolderIdentity != "y" {
			t.Errorf("after its renewal: %v", seen)
		}
	})
}

// Only a candidate shows that the server is not the same any more: what is known of it must not be taken for newer for ever.
func TestRestoredCandidateIsSeen(t *testing.T) {
	withServer(t, func(t *testing.T, s *server) {
		s.join("a", "1.36.0")
		known := s.candidate("a", "1.36.0")
		known.ResourceVersion = "1000"
		s.seeCandidate(known)
		s.elapse(time.Minute)
		if s.reconcile(); s.restored.Load() != 1 {
			t.Errorf("found %d times that the server was restored", s.restored.Load())
		}
		if c := s.r.Explain(leaseKey).Ranking[0]; c.ResourceVersion == known.ResourceVersion {
			t.Error("the former one is still taken for the newest")
		}
	})
}

// No Lease can have that name, nor can an event about it: its candidates are told, once.
func TestCandidateForALeaseThatCannotExist(t *testing.T) {
	withServer(t, func(t *testing.T, s *server) {
		odd := types.NamespacedName{Namespace: "ns", Name: "Upper Case"}
		c := s.candidate("a", "1.36")
		c.LeaseName = odd.Name
		for range 3 {
			s.seeCandidate(c)
			if result, _ := s.r.Reconcile(t.Context(), reconcile.Request{NamespacedName: odd}); result.RequeueAfter < time.Minute {
				t.Errorf("decided on again after %s", result.RequeueAfter)
			}
			s.elapse(time.Second)
		}
		if told := len(s.events.Events); told != 1 || s.writes.Load() != 0 {
			t.Fatalf("%d events, %d writes", told, s.writes.Load())
		}
		if got := <-s.events.Events; !strings.Contains(got, telemetry.EventNotCoordinated) || !strings.Contains(got, `"Upper Case" is not a valid name`) {
			t.Errorf("event %q", got)
		}
	})
}
