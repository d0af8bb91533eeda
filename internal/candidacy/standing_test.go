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

package candidacy

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// TestLeaseWithoutAcquireTime: the in-tree coordinator appoints that way, and client-go's electors renew what they find
// that way. Only the former is for this candidate; a renewal that it has not written is that of another process of its
// name (rule 22).
func TestLeaseWithoutAcquireTime(t *testing.T) {
	for _, tt := range []struct {
		name     string
		duration time.Duration
		want     []string
	}{
		{"an appointment is taken up", protocol.InTreeTakeUp, []string{"TakeUp"}},
		{"a renewal by another is not", 15 * time.Second, []string{}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			m := newFollower(protocol.Lease{Version: 2})
			now := instant(time.Minute)
			l := protocol.Lease{Exists: true, Version: 10, Holder: "n1", Renewed: now.Wall, Duration: tt.duration, Coordinated: true}
			if got := kinds(m.SeeLease(l, now)); !reflect.DeepEqual(got, tt.want) {
				t.Errorf("got %v, want %v", got, tt.want)
			}
		})
	}
}

// An annotation that collides with the take-up costs that appointment, but not the next, which has the same token (rule 11).
func TestAppointedAgainAfterACollision(t *testing.T) {
	m, now := newFollower(protocol.Lease{Version: 2}), instant(time.Minute)
	l := protocol.Lease{
		Exists: true, Version: 10, Holder: "n1", Acquired: now.Wall, Renewed: now.Wall, Duration: protocol.MinTakeUp, Token: "2", Coordinated: true,
	}
	expect := func(when string, effects []Effect, want ...string) {
		t.Helper()
		if got := kinds(effects); !slices.Equal(got, want) {
			t.Fatalf("%s: got %v, want %v", when, got, want)
		}
	}
	expect("appointed", m.SeeLease(l, now), "TakeUp")
	l.Version++
	expect("annotated", m.SeeLease(l, now))
	expect("after the conflict", m.LeaseWritten(Conflicted, protocol.Lease{}, now))

	now = instant(time.Minute + protocol.MinTakeUp)
	l.Version, l.Acquired, l.Renewed = l.Version+1, now.Wall, now.Wall
	expect("appointed again", m.SeeLease(l, now), "TakeUp")
}
