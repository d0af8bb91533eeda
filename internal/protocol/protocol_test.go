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
	"math"
	"reflect"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

const second = time.Second

// TestAppointmentOrRenewal has what coordinators and electors write: rule 22.
func TestAppointmentOrRenewal(t *testing.T) {
	tests := []struct {
		name                 string
		lease                Lease
		appointment, renewal bool
	}{
		{"appointed by this coordinator, or taken by an elector", Lease{Holder: "a", Acquired: 7, Renewed: 7, Duration: 5 * second}, true, false},
		{"renewed", Lease{Holder: "a", Acquired: 7, Renewed: 9, Duration: 15 * second}, false, true},
		{"appointed by the in-tree coordinator", Lease{Holder: "a", Renewed: 7, Duration: 5 * second}, true, false},
		{"renewed by client-go after that, which keeps acquireTime as it is", Lease{Holder: "a", Renewed: 9, Duration: 15 * second}, false, true},
		{"revoked", Lease{Holder: v1alpha1.RevokedHolder, Acquired: 7, Renewed: 9, Duration: 18 * second}, false, false},
		{"never renewed", Lease{Holder: "a", Duration: 5 * second}, false, false},
		{"released", Lease{Acquired: 7, Renewed: 9, Duration: second}, false, false},
		{"offered without a holder", Lease{Renewed: 7, Duration: 5 * second}, false, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if tt.lease.Appointment() != tt.appointment || tt.lease.Renewal() != tt.renewal {
				t.Errorf("appointment %v, renewal %v; want %v, %v", tt.lease.Appointment(), tt.lease.Renewal(), tt.appointment, tt.renewal)
			}
		})
	}
}

func TestReleases(t *testing.T) {
	before := Lease{Exists: true, UID: "u", Holder: "a", Acquired: 5, Renewed: 7, Duration: 15 * second, Transitions: 3}
	release := before.Release(8)
	if !release.Releases(before) {
		t.Errorf("%+v does not release", release)
	}
	byClientGo := release
	byClientGo.Acquired = 8
	if !byClientGo.Releases(before) {
		t.Errorf("%+v does not release", byClientGo)
	}
	for name, change := range map[string]func(*Lease){
		"another object":       func(l *Lease) { l.UID = "v" },
		"a holder":             func(l *Lease) { l.Holder = "b" },
		"the same renewTime":   func(l *Lease) { l.Renewed = 7 },
		"an earlier renewTime": func(l *Lease) { l.Renewed = 6 },
		"other transitions":    func(l *Lease) { l.Transitions = 4 },
		"another duration":     func(l *Lease) { l.Duration = 15 * second },
		"a deletion":           func(l *Lease) { *l = Lease{} },
	} {
		other := release
		change(&other)
		if other.Releases(before) {
			t.Errorf("%s: it counts as a release", name)
		}
	}
	shortened := before
	shortened.Duration = release.Duration
	if release.Releases(shortened) {
		t.Error("a lease that was shortened by hand and then emptied counts as released")
	}
	if before.Holder = ""; release.Releases(before) {
		t.Error("nobody has released it")
	}
}

func TestClaim(t *testing.T) {
	for _, tt := range []struct {
		lease Lease
		want  time.Duration
	}{
		{Lease{Renewed: 1, Duration: 137 * second}, 137 * second},
		{Lease{Duration: 137 * second}, DefaultClaim},
		{Lease{Renewed: 1}, DefaultClaim},
		{Lease{Renewed: 1, Duration: -second}, DefaultClaim},
	} {
		if got := tt.lease.Claim(); got != tt.want {
			t.Errorf("%+v: got %s, want %s", tt.lease, got, tt.want)
		}
	}
}

// TestAppoint: rule 10, in one write.
func TestAppoint(t *testing.T) {
	before := Lease{Exists: true, Version: 42, UID: "u", Holder: "a", Preferred: "b", Acquired: 5, Renewed: 7, Duration: 15 * second,
		Transitions: 3, Token: "7", HolderPod: "a pod uid", Coordinated: true}
	want := Lease{Exists: true, Version: 42, UID: "u", Holder: "b", Acquired: 9, Renewed: 9, Duration: 6 * second,
		Transitions: 6, Token: "42", HolderPod: "a pod uid", Coordinated: true}
	if got := before.Appoint("b", 9, 5*second+1, 5); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got := before.Appoint("a", 9, 5*second, 0).Transitions; got != 3 {
		t.Errorf("leaseTransitions of the same holder: %d", got)
	}
	if got := (Lease{Version: 42}).Appoint("a", 9, 5*second, math.MaxInt32); !got.Exists || got.Transitions != math.MaxInt32 {
		t.Errorf("of a lease that is gone: %+v", got)
	}
}

func TestTakeUp(t *testing.T) {
	for _, tt := range []struct{ claim, retryPeriod, want time.Duration }{
		{0, 0, MinTakeUp},
		{15 * second, 2 * second, MinTakeUp},
		{30 * second, 2 * second, 10 * second},
		{15 * second, 10 * second, 22 * second},
	} {
		if got := TakeUp(tt.claim, tt.retryPeriod); got != tt.want {
			t.Errorf("duration %s, retry period %s: got %s, want %s", tt.claim, tt.retryPeriod, got, tt.want)
		}
	}
}

func TestTokenNumber(t *testing.T) {
	for token, want := range map[string]uint64{"": 0, "garbage": 0, "-1": 0, "41": 41, "42": 42, "43": 0} {
		if got := (Lease{Version: 42, Token: token}).TokenNumber(); got != want {
			t.Errorf("%q: got %d, want %d", token, got, want)
		}
	}
}

// TestReadAndApply: what is read is written back as it was, and the rest of the Lease is left alone.
func TestReadAndApply(t *testing.T) {
	if got := Read(nil); got != (Lease{}) {
		t.Errorf("none: %+v", got)
	}
	if got := Read(&coordinationv1.Lease{}); got != (Lease{Exists: true}) {
		t.Errorf("empty: %+v", got)
	}
	at := time.Date(2030, time.January, 1, 0, 0, 0, 123_000, time.UTC)
	l := &coordinationv1.Lease{
		UID: "u", ResourceVersion: "42", Labels: map[string]string{"kept": "yes"}, Annotations: map[string]string{
			v1alpha1.FencingTokenAnnotation: "7", v1alpha1.HolderPodAnnotation: "x", v1alpha1.PreferredHolderAnnotation: "b", v1alpha1.PausedAnnotation: v1alpha1.PausedTrue},
		Spec: coordinationv1.LeaseSpec{
			HolderIdentity: new("a"), LeaseDurationSeconds: new(int32(15)), LeaseTransitions: new(int32(3)),
			AcquireTime: &metav1.MicroTime{Time: at}, RenewTime: &metav1.MicroTime{Time: at.Add(second)}, Strategy: new(v1alpha1.OldestEmulationVersion),
		},
	}
	stamp := Stamp(at.UnixMicro())
	want := Lease{Exists: true, Version: 42, UID: "u", Holder: "a", Preferred: "b", Acquired: stamp, Renewed: stamp + 1_000_000,
		Duration: 15 * second, Transitions: 3, Token: "7", HolderPod: "x", Coordinated: true, Paused: true}
	got := Read(l)
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	same := l.DeepCopy()
	if got.Apply(same); !reflect.DeepEqual(same, l) {
		t.Errorf("got %+v, want %+v", same, l)
	}
	got.Preferred, got.HolderPod = "", ""
	if got.Apply(same); Read(same) != got || same.Labels["kept"] == "" {
		t.Errorf("got %+v, want %+v", Read(same), got)
	}
}

// A token grows with each term, also when the server's versions have gone back and come to the present term's token once more.
func TestNextToken(t *testing.T) {
	for _, test := range []struct {
		version uint64
		token   string
		want    string
	}{{100, "", "100"}, {100, "90", "100"}, {100, "100", "101"}, {101, "101", "102"}, {100, "900", "100"}, {100, "x", "100"}} {
		if got := (Lease{Version: test.version, Token: test.token}).NextToken(); got != test.want {
			t.Errorf("after token %q, at version %d: %s, want %s", test.token, test.version, got, test.want)
		}
	}
}
