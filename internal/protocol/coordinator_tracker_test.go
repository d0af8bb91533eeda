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

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// An appointment is only restored if the holder that has replaced it cannot be at work.
func TestAppointmentOverwrittenByAnotherHolder(t *testing.T) {
	for name, test := range map[string]struct {
		stampedLater Stamp
		want         Phase
	}{
		"the name is edited": {0, PhaseOverwritten},
		"etcd is restored, and a candidate takes the same vacancy": {1, PhaseUnknown},
	} {
		t.Run(name, func(t *testing.T) {
			var tracker CoordinatorTracker
			now := time.Unix(1e9, 0)
			l := Lease{Exists: true, Version: 7}.Appoint("a", Stamp(now.UnixMicro()), MinTakeUp, 0)
			l.Version = 8
			tracker.Appointed(l, now)
			l.Holder, l.Renewed = "b", l.Renewed+test.stampedLater
			l.Duration = DefaultClaim
			tracker.See(l, false, now)
			if got := tracker.Status(l, Unseen{}, now).Phase; got != test.want {
				t.Errorf("phase %d, want %d", got, test.want)
			}
		})
	}
}

// A watch that has missed a deletion may have missed a new holder before it.
func TestLeaseRecreatedFromABackup(t *testing.T) {
	for sawDeletion, want := range map[bool]Phase{true: PhaseOverwritten, false: PhaseUnknown} {
		w := ledBy("a", DefaultClaim)
		tracker := CoordinatorTracker{Tracker: w.Tracker}
		if sawDeletion {
			tracker.SeeDeleted(false, w.now)
		}
		backup := Lease{Exists: true, UID: "new", Holder: "former", Acquired: 1, Renewed: 2, Duration: DefaultClaim}
		tracker.See(backup, false, w.now)
		if got := tracker.Status(backup, Unseen{}, w.now).Phase; got != want {
			t.Errorf("deletion seen: %t: phase %d, want %d", sawDeletion, got, want)
		}
	}
}

// The exit of a holder proves nothing about a later one, whose whole term the watch has missed.
func TestRevocationOfAnUnseenHolder(t *testing.T) {
	for name, sawFirstRevocation := range map[string]bool{"after a renewal": false, "after another revocation": true} {
		t.Run(name, func(t *testing.T) {
			w := ledBy("a", DefaultClaim)
			revoke := func(missedTerms int32) Event {
				l := w.lease
				l.Holder, l.Renewed, l.Transitions = v1alpha1.RevokedHolder, w.stamp(), l.Transitions+missedTerms
				return w.write(l)
			}
			if sawFirstRevocation {
				revoke(0)
			}
			w.now = w.now.Add(time.Minute)
			if event := revoke(1); event != Acquired {
				t.Errorf("event %d, want %d", event, Acquired)
			}
			if w.Exit(Proven, w.now) || w.left() != DefaultClaim {
				t.Errorf("after the exit of a, the claim lasts %s, want %s", w.left(), DefaultClaim)
			}
		})
	}
}

// The last coordinator may have created a Lease and appointed a holder, and the Lease may have been deleted before the watch showed any of it.
func TestMissingLeaseAfterBecomingActive(t *testing.T) {
	active := time.Unix(1e9, 0)
	for after, want := range map[time.Duration]Phase{DefaultClaim - 1: PhaseUnknown, DefaultClaim: PhaseVacant} {
		var tracker CoordinatorTracker
		if got := tracker.Status(Lease{}, Unseen{Watching: active.Add(-time.Hour), Active: active}, active.Add(after)).Phase; got != want {
			t.Errorf("%s after it became active: phase %d, want %d", after, got, want)
		}
	}
}

func TestProofThatNeedsAMissedRenewal(t *testing.T) {
	w := afterTermOfA()
	if !w.Exit(ProvenIfSilent, w.now) || w.NotBefore().Sub(w.now).Round(time.Second) != 3*time.Second {
		t.Errorf("the claim lasts %s, want one interval and a second", w.NotBefore().Sub(w.now))
	}
	if w.leads(1); w.NotBefore().Sub(w.now) < DefaultClaim {
		t.Errorf("after another renewal, the claim lasts only %s", w.NotBefore().Sub(w.now))
	}
	w.lease.Preferred = "b"
	if w.write(w.lease); w.Exit(ProvenIfSilent, w.now) {
		t.Error("the silence of a holder that was told to yield counts as proof")
	}
}
