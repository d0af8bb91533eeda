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

package e2e

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// An operator moves leadership with kubectl annotate: of client-go's candidates and of the library's, and back.
func TestRequests(t *testing.T) {
	t.Parallel()
	eachFlavour(t, func(t *testing.T, flavour framework.Flavour) {
		t.Run("client-go", func(t *testing.T) {
			t.Parallel()
			a := newArena(t, flavour)
			first := a.candidate("first", "1.36", brisk)
			a.waitLeader("first", patience)
			second := a.candidate("second", "1.36", brisk)
			a.waitCandidate("second")
			a.candidate("newer", "1.37", brisk)
			a.waitCandidate("newer")

			a.request("newer", nil)
			a.waitEvents(telemetry.EventRequestRefused, "l", note{"newer emulates 1.37.0"})
			a.request("nobody", nil)
			a.waitEvents(telemetry.EventRequestRefused, "l", note{"newer emulates 1.37.0"}, note{"nobody is not a candidate"})
			a.led("first")

			a.moves("second", "second", patience)
			a.moves(v1alpha1.HandoffToAnyone, "first", patience)
			a.led("first", "second", "first")

			// The candidate that is asked for dies when the leader has been told to yield to it, and before the leader can.
			// It is not told before its renewals have shown their interval.
			a.observe(4 * briskRetry)
			a.must(first.Freeze(a.ctx))
			asked := time.Now()
			a.request("second", nil)
			a.waitToldToYield(asked)
			a.must(second.Kill(a.ctx))
			a.must(first.Thaw())
			a.waitEventOf(telemetry.EventRequestRefused, "l", "second does not answer pings")
			a.waitLeader("first", patience)
			a.safe()
		})
		t.Run("the library", func(t *testing.T) {
			t.Parallel()
			a := newArena(t, flavour)
			a.allowWorkers()
			a.worker("first", "1.36")
			a.waitLeader("first", patience)
			a.worker("second", "1.36")
			a.waitCandidate("second")
			var gaps []string
			for range 10 {
				for _, to := range []string{"second", "first"} {
					a.moves(to, to, patience)
					gap := a.handedOff(to).Leaderless
					gaps = append(gaps, gap.Round(100*time.Microsecond).String())
					if gap > handOff {
						t.Errorf("nobody worked for %s", gap)
					}
				}
			}
			t.Logf("gaps: %s", strings.Join(gaps, ", "))
			a.safe()
		})
	})
}

// The coordinator is killed when it has told the leader to yield. A standby finishes what an operator has asked for.
func TestRequestOutlivesCoordinator(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{}))
	coordinators := startCoordinators(t, a.ctx, a.node, 2)
	a.candidate("first", "1.36")
	a.waitLeader("first", patience)
	a.candidate("second", "1.36")
	a.waitCandidate("second")

	asked := time.Now()
	a.request("second", map[string]any{v1alpha1.HandoffByAnnotation: framework.AdminUser})
	a.waitToldToYield(asked)
	a.must(waitActive(t, a.ctx, coordinators...).Kill(a.ctx))
	a.waitLeader("second", leaseDuration+failover)
	if change, ok := protocol.LastChange(a.get()); !ok || change.Why != protocol.ChangeRequested || change.By != framework.AdminUser {
		t.Errorf("the Lease says: %+v", change)
	}
	a.led("first", "second")
	a.safe()
}

// waitToldToYield waits until the leader has been told to yield, in whatever way.
func (a *arena) waitToldToYield(after time.Time) {
	a.Helper()
	ctx, cancel := context.WithTimeout(a.ctx, patience)
	defer cancel()
	a.must(a.rec.WaitFor(ctx, "the leader is told to yield", func(t framework.Timeline) bool {
		return slices.ContainsFunc(t.Of(a.lease, framework.LeasePreferred, framework.LeaseRevoked), func(e framework.Event) bool { return e.Time.After(after) })
	}))
}

// request asks for a hand-off, as somebody with kubectl does.
func (a *arena) request(to string, more map[string]any) {
	a.Helper()
	annotations := map[string]any{v1alpha1.HandoffToAnnotation: to}
	maps.Copy(annotations, more)
	a.annotateLease(annotations)
}

// moves asks for a hand-off and waits until that candidate leads. By then nothing is left of the request except the new
// leader's hold, and the Lease says who has asked.
func (a *arena) moves(to, leader string, within time.Duration) {
	a.Helper()
	before := a.get()
	a.request(to, map[string]any{v1alpha1.HandoffReasonAnnotation: "a drill"})
	a.waitLeader(leader, within)
	lease := a.get()
	change, ok := protocol.LastChange(lease)
	if !ok || change.From != *before.Spec.HolderIdentity || change.Why != protocol.ChangeRequested {
		a.Errorf("%s leads, and the Lease says: %s", leader, lease.Annotations[v1alpha1.LastChangeAnnotation])
	}
	left := protocol.RequestOf(lease.Annotations)
	if left != (protocol.Request{HoldUntil: left.HoldUntil}) || left.HoldUntil.IsZero() {
		a.Errorf("left of the request is %+v", left)
	}
}
