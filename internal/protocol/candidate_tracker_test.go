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

package protocol

import (
	"testing"
	"time"
)

func TestCandidateTracker(t *testing.T) {
	const s = time.Second
	held := Lease{Exists: true, Version: 10, Holder: "a", Acquired: 5, Renewed: 6, Duration: 15 * s, Transitions: 1, Token: "9"}
	next := func(change func(*Lease)) Lease {
		l := held
		l.Version++
		change(&l)
		return l
	}
	annotated := next(func(*Lease) {})
	type result struct {
		changed                               bool
		expiry, notBefore, appointeeNotBefore time.Duration
	}
	// The holder is first seen at 0, and the next state of the Lease at 10 s.
	for name, test := range map[string]struct {
		lease    Lease
		sighting Continuity
		want     result
	}{
		"a renewal extends the claim":                         {next(func(l *Lease) { l.Renewed++ }), Consecutive, result{true, 25 * s, 25 * s, 25 * s}},
		"an annotation that directly follows changes nothing": {annotated, Consecutive, result{false, 15 * s, 15 * s, 15 * s}},
		"one after skipped versions may hide a renewal":       {annotated, MayHaveSkipped, result{true, 15 * s, 25 * s, 25 * s}},
		"an in-tree appointment does not block its appointee": {
			next(func(l *Lease) { l.Holder, l.Acquired, l.Renewed, l.Duration = "b", 0, 7, InTreeTakeUp }), Consecutive, result{true, 15 * s, 25 * s, 15 * s},
		},
		"a holder that is told to yield may overrun its claim by the longest retry period": {
			next(func(l *Lease) { l.Preferred = "b" }), Consecutive, result{false, 15 * s, 29 * s, 29 * s},
		},
	} {
		t.Run(name, func(t *testing.T) {
			tracker := NewCandidateTracker(15*s, 0)
			tracker.See(held, MayHaveSkipped, 0)
			changed := tracker.See(test.lease, test.sighting, 10*s)
			got := result{changed, tracker.Expiry, tracker.NotBefore().Round(s), tracker.AppointeeNotBefore.Round(s)}
			if got != test.want {
				t.Errorf("got %+v, want %+v", got, test.want)
			}
		})
	}
}

// The newcomer starts at 2 s, the gap is at 3 s, and the holder of a 7 s lease renews at 4 s.
func TestNewcomerWaitsAsLongAsItsPeers(t *testing.T) {
	const s = time.Second
	renewal := func(version uint64) Lease {
		return Lease{Exists: true, Version: version, Holder: "a", Acquired: 5, Renewed: Stamp(version), Duration: 7 * s, Transitions: 1, Token: "10"}
	}
	vacant, appointment := Lease{Exists: true, Version: 10}, renewal(20)
	appointment.Renewed = appointment.Acquired
	deletion := func(tracker *CandidateTracker) { tracker.See(Lease{Version: 25}, MayHaveSkipped, 3*s) }
	for name, test := range map[string]struct {
		// The peer sees both, and the newcomer only the second.
		first, second Lease
		gap           func(*CandidateTracker)
		wantNotBefore time.Duration
	}{
		"no gap":                        {renewal(10), renewal(20), func(*CandidateTracker) {}, 4*s + 7*s},
		"a deletion":                    {renewal(10), renewal(20), deletion, 3*s + DefaultClaim},
		"a restore":                     {renewal(10), renewal(20), func(tracker *CandidateTracker) { tracker.Restart(3 * s) }, 3*s + DefaultClaim},
		"a deletion before the take-up": {vacant, appointment, deletion, 4*s + 7*s},
	} {
		t.Run(name, func(t *testing.T) {
			peer, newcomer := NewCandidateTracker(7*s, 0), NewCandidateTracker(7*s, 2*s)
			peer.See(test.first, MayHaveSkipped, 0)
			peer.See(test.second, Consecutive, s)
			newcomer.See(test.second, MayHaveSkipped, 2*s)
			for who, tracker := range map[string]*CandidateTracker{"peer": &peer, "newcomer": &newcomer} {
				test.gap(tracker)
				tracker.See(renewal(30), MayHaveSkipped, 4*s)
				if got := tracker.NotBefore(); got != test.wantNotBefore {
					t.Errorf("the %s may lead at %s, want %s", who, got, test.wantNotBefore)
				}
			}
		})
	}
}
