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
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// The Lease's last renewal was by a Pod named web-0, whose node's clock is an hour ahead. It expired a claim later.
func TestLetExpire(t *testing.T) {
	renewed := time.Date(2030, time.January, 1, 0, 0, 0, 0, time.UTC)
	seen := &Observations{electors: electors{steeredSince: renewed}}
	seen.LastTerm = protocol.Term{
		Holder: "web-0", Cause: protocol.CauseExpired, Stamp: protocol.Stamp(renewed.Add(time.Hour).UnixMicro()),
		Began: renewed.Add(-2 * time.Second), Renewed: renewed, Ended: renewed.Add(15 * time.Second), Duration: 15 * time.Second,
	}
	a := adopted{&evaluation{Snapshot: &Snapshot{Observed: seen}, lease: protocol.Lease{Exists: true, Duration: 15 * time.Second}}}
	for _, test := range []struct {
		name, pod string
		// started is by the clock of the Pod's node, and seen by the coordinator's. Both are relative to the renewal.
		started, seen time.Duration
		initial, want bool
	}{
		{"the holder", "web-0", 59 * time.Minute, -time.Minute, false, true},
		{"the holder, found by a coordinator that started just before the renewal", "web-0", 59 * time.Minute, 5 * time.Second, true, true},
		{"the holder's next container", "web-0", time.Hour + time.Second, -time.Minute, false, false},
		{"the next Pod of that name, on a node with the right time", "web-0", 5 * time.Second, 5 * time.Second, false, false},
		{"a container whose start was rounded down to before the renewal", "web-0", time.Hour - 600*time.Millisecond, -time.Minute, false, false},
		{"another Pod", "web-1", -time.Minute, -time.Minute, false, false},
	} {
		pod := &Candidate{
			Candidate: &strategy.Candidate{Name: test.pod, Pod: &strategy.Pod{Started: renewed.Add(test.started)}},
			Observed:  CandidateObservations{Seen: renewed.Add(test.seen), Initial: test.initial},
		}
		if got := a.letClaimExpire(pod); got != test.want {
			t.Errorf("%s: got %t, want %t", test.name, got, test.want)
		}
	}
}

// An expiry counts against its holder only if the coordinator has watched the whole claim: the holder's, not its successor's.
func TestWitnessedExpiry(t *testing.T) {
	for _, test := range []struct {
		own, successors, watched time.Duration
		want                     bool
	}{
		{time.Minute, 15 * time.Second, 20 * time.Second, false},
		{time.Minute, 15 * time.Second, time.Minute, true},
		{15 * time.Second, time.Minute, 20 * time.Second, true},
	} {
		seen := &Observations{electors: electors{steeredSince: at(0)}}
		seen.LastTerm = protocol.Term{Holder: "web-0", Cause: protocol.CauseExpired, Duration: test.own, Renewed: at(0), Ended: at(0).Add(test.watched)}
		a := adopted{&evaluation{
			Snapshot: &Snapshot{Observed: seen, Lease: &coordinationv1.Lease{}}, lease: protocol.Lease{Exists: true, Renewed: 1, Duration: test.successors},
		}}
		if got := a.acquisition().fullyObserved; got != test.want {
			t.Errorf("%+v: witnessed is %t", test, got)
		}
	}
}

// A standby's watch next shows a vacant Lease with another record. It must not write back the one that it knew, unless that is newer.
func TestRecordOfAVacantLease(t *testing.T) {
	for name, test := range map[string]struct {
		transitions int32
		absences    int
	}{
		"terms were missed":   {7, 1},
		"a backup is applied": {3, 0},
	} {
		var o Observations
		held, vacant := leaseOf("a", at(0), at(1), 15), leaseOf("", at(60), at(61), 1)
		held.Spec.LeaseTransitions, vacant.Spec.LeaseTransitions = new(int32(5)), &test.transitions
		vacant.Annotations = map[string]string{v1alpha1.RecordAnnotation: record{Absences: []absence{{Pod: "idle", At: at(30)}}}.text()}
		o.SeeLease(held, at(1))
		if o.SeeLease(vacant, at(61)); len(o.Absences) != test.absences {
			t.Errorf("%s: absences %v, want %d", name, o.Absences, test.absences)
		}
	}
}
