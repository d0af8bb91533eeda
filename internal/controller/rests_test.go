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
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
)

func TestLeaseAtRestCostsNoDecisionUntilItsHolderStops(t *testing.T) {
	runBusyServer(t, func(s *busyServer) {
		var decisions atomic.Int32
		s.r.Update(func(l *ledger.Ledger, _ time.Time) {
			l.Election = func(snapshot *election.Snapshot) election.Decision {
				decisions.Add(1)
				return election.Decide(snapshot)
			}
		})
		renewFor := func(d time.Duration) {
			for range d / (2 * time.Second) {
				<-time.After(2 * time.Second)
				s.hold(types.NamespacedName{Namespace: "ns", Name: "l"}, "la", 15)
			}
		}
		renewFor(2 * time.Second)
		s.silent["la"] = true
		s.renew(types.NamespacedName{Namespace: "ns", Name: "la"})
		s.renew(types.NamespacedName{Namespace: "ns", Name: "lb"})
		renewFor(time.Minute)
		decisions.Store(0)
		renewFor(5 * time.Minute)
		if n := decisions.Load(); n != 0 {
			s.Errorf("%d decisions while the holder renewed", n)
		}
		// The claim, and one renewal interval for client-go to stop.
		if took := s.untilLed(1, 18*time.Second); took < 17*time.Second {
			s.Errorf("the next leader was appointed after %s", took)
		}
	})
}
