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

package election

import (
	"cmp"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Loads counts where leases are led, for strategies whose ranking depends on it. The zero value is empty. Not safe for
// concurrent use.
type Loads struct {
	byNode, byZone map[string]int
	leases         map[types.NamespacedName]load
	moving         int
}

// load is what one lease adds to the counts.
type load struct {
	node, zone string
	moving     bool
}

// Set records which candidate leads the lease, or is about to (nil if unknown), and whether the lease is changing
// hands. It reports whether that changes the load that other leases see.
func (l *Loads) Set(key types.NamespacedName, leader *strategy.Candidate, moving bool) (changed bool) {
	before, after := l.leases[key], load{moving: moving}
	if leader != nil {
		after.node, after.zone = cmp.Or(leader.Node, leader.Name), leader.Zone
	}
	if before == after {
		return false
	}
	l.add(before, -1)
	l.add(after, 1)
	if after == (load{}) {
		delete(l.leases, key)
		return true
	}
	if l.leases == nil {
		l.leases = map[types.NamespacedName]load{}
	}
	l.leases[key] = after
	return true
}

func (l *Loads) add(of load, n int) {
	if l.byNode == nil {
		l.byNode, l.byZone = map[string]int{}, map[string]int{}
	}
	count := func(in map[string]int, where string) {
		if where == "" {
			return
		}
		if in[where] += n; in[where] == 0 {
			delete(in, where)
		}
	}
	count(l.byNode, of.node)
	count(l.byZone, of.zone)
	if of.moving {
		l.moving += n
	}
}

// Without calls decide with the load of all other leases. That load is only valid during the call.
func (l *Loads) Without(key types.NamespacedName, decide func(strategy.Load)) {
	own := l.leases[key]
	l.add(own, -1)
	defer l.add(own, 1)
	decide(strategy.Load{ByNode: l.byNode, ByZone: l.byZone, Moving: l.moving > 0})
}

// Heir returns who leads the lease at that time or, according to the Lease, is about to: the preferred holder while the
// lease is changing hands, otherwise the holder.
func Heir(l *coordinationv1.Lease, o *Observations, now time.Time) string {
	if holder := protocol.HeldBy(l); holder != "" && !Moving(l, o, now) {
		return holder
	}
	return cmp.Or(protocol.PreferredOf(l), protocol.HeldBy(l))
}

// Moving reports whether the lease is changing hands at that time: its holder was told to yield, or was appointed and
// has not taken up. Other leases whose strategy depends on load do not move meanwhile, so this always comes to an end:
// see MovingUntil.
func Moving(l *coordinationv1.Lease, o *Observations, now time.Time) bool {
	return now.Before(MovingUntil(l, o))
}

// MovingUntil returns until when the lease counts as changing hands; zero if it does not. Nobody waits longer than a
// successful hand-off takes, since some never finish and the Lease does not show it: it may be paused, writes to it may
// be refused, its holder may not obey, or all its candidates may be gone. An appointee that needs a second appointment
// may never take up.
func MovingUntil(l *coordinationv1.Lease, o *Observations) time.Time {
	switch {
	case protocol.HolderOf(l) == "":
		return time.Time{}
	case o.Appointment != nil && o.Appointment.Count == 1:
		return o.Claim.End()
	case protocol.PreferredOf(l) != "":
		return o.yieldsBy
	}
	return time.Time{}
}
