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
	"slices"
	"strconv"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// The holder is revoked at 0 s and has to have stopped at 18 s.
func TestExpectsStaleRelease(t *testing.T) {
	revoked := time.Unix(1_800_000_000, 0)
	for name, tt := range map[string]struct {
		answered, watchLag, released time.Duration
		want                         bool
	}{
		"silent since its revocation":                  {-time.Second, 0, 2 * time.Minute, true},
		"answered just after it, and was then paused":  {time.Second, 0, 2 * time.Minute, true},
		"awake at the end of its claim":                {15 * time.Second, 0, 40 * time.Second, false},
		"has just woken":                               {time.Minute, 0, 70 * time.Second, true},
		"woke long ago":                                {time.Minute, 0, 2 * time.Minute, false},
		"answered while it led, which is seen late":    {-10 * time.Second, time.Minute, 2 * time.Minute, true},
		"answered early, seen at the end of its claim": {time.Second, 15 * time.Second, 2 * time.Minute, true},
		"answered early, seen after its claim":         {time.Second, time.Minute, 2 * time.Minute, true},
	} {
		t.Run(name, func(t *testing.T) {
			holder := Candidate{Candidate: &strategy.Candidate{Name: "n1", Renewed: revoked.Add(tt.answered)}}
			holder.Observed.Moved = holder.Renewed.Add(tt.watchLag)
			var o Observations
			o.displace(displaced{
				name: holder.Name, at: revoked, renewed: protocol.Stamp(revoked.UnixMicro()), renewalSeen: revoked, yieldBy: revoked.Add(18 * time.Second),
			})
			o.SeeCandidates(slices.Values([]Candidate{holder}))
			if got := o.expectsStaleRelease(revoked.Add(tt.released)); got != tt.want {
				t.Errorf("expectsStaleRelease() = %t, want %t", got, tt.want)
			}
		})
	}
}

// A release is in doubt for 5 s after its possible writer has restarted. From then on, ordinary exits are not slowed.
func TestStaleReleaseSeenAfterARestart(t *testing.T) {
	o := Observations{displaced: []displaced{{name: "a", at: at(0)}}}
	o.displaced[0].see(Candidate{
		Candidate: &strategy.Candidate{Name: "a"},
		Observed:  CandidateObservations{}.Succeeded(&strategy.Candidate{Name: "a-again"}, at(40)),
	}, o.Wait())
	if !o.expectsStaleRelease(at(44)) || o.expectsStaleRelease(at(45)) {
		t.Error("want a release to be doubted 4 s after the restart, and believed after 5 s")
	}
}

// The holder is displaced at 0 s and wakes at 10 s, so it has given up by 40 s unless it is paused again.
func TestDisplacedHolderFallsSilentAgain(t *testing.T) {
	var never time.Time
	for name, tt := range map[string]struct {
		pinged, answered, released time.Time
		want                       bool
	}{
		"answers at once":              {at(20), at(21), at(40), false},
		"does not answer":              {at(20), never, at(300), true},
		"has just answered, late":      {at(20), at(100), at(129), true},
		"answered late, and stayed":    {at(20), at(100), at(130), false},
		"silent after it had given up": {at(40), never, at(60), false},
		"late after it had given up":   {at(40), at(100), at(101), false},
	} {
		t.Run(name, func(t *testing.T) {
			o := Observations{displaced: []displaced{{name: "a", at: at(0)}}}
			holder := Candidate{Candidate: &strategy.Candidate{Name: "a"}}
			write := func(field *time.Time, now time.Time) {
				*field = now
				holder.Observed = holder.Observed.See(holder.Candidate, now, false)
				o.SeeCandidates(slices.Values([]Candidate{holder}))
			}
			write(&holder.Renewed, at(10))
			write(&holder.PingTime, tt.pinged)
			if !tt.answered.IsZero() {
				write(&holder.Renewed, tt.answered)
			}
			if got := o.expectsStaleRelease(tt.released); got != tt.want {
				t.Errorf("expectsStaleRelease() = %t, want %t", got, tt.want)
			}
		})
	}
}

// A coordinator starts, and sees these versions of the Lease. May a release it later?
func TestWhoIsDisplaced(t *testing.T) {
	type write func(l protocol.Lease, now protocol.Stamp) protocol.Lease
	appoint := func(holder string) write {
		return func(l protocol.Lease, now protocol.Stamp) protocol.Lease {
			return l.Appoint(holder, now, protocol.MinTakeUp, 0)
		}
	}
	acquire := func(holder string) write {
		return func(l protocol.Lease, now protocol.Stamp) protocol.Lease {
			l.Holder, l.Acquired, l.Renewed, l.Transitions = holder, now, now, l.Transitions+1
			return l
		}
	}
	renew := func(holder string) write {
		return func(l protocol.Lease, now protocol.Stamp) protocol.Lease {
			l.Holder, l.Renewed, l.Duration = holder, now, protocol.DefaultClaim
			return l
		}
	}
	revokeA, release := renew(v1alpha1.RevokedHolder), protocol.Lease.Release
	for name, tt := range map[string]struct {
		writes []write
		want   bool
	}{
		"stopped renewing":                 {[]write{renew("a"), renew("a"), appoint("b")}, true},
		"took the lease and never renewed": {[]write{renew("c"), acquire("a"), appoint("b")}, true},
		"was replaced by an edit":          {[]write{renew("a"), renew("b"), renew("b")}, true},
		"is found revoked":                 {[]write{revokeA, appoint("b")}, true},
		"was revoked in an unseen term":    {[]write{renew("c"), revokeA, appoint("b")}, true},
		"never took up":                    {[]write{renew("c"), appoint("a"), appoint("b")}, false},
		"released":                         {[]write{renew("a"), renew("a"), release, appoint("b")}, false},
		"leads again":                      {[]write{renew("a"), revokeA, appoint("a"), renew("a")}, false},
	} {
		t.Run(name, func(t *testing.T) {
			o, lease, now := Observations{Since: at(0)}, &coordinationv1.Lease{}, at(0)
			for i, w := range tt.writes {
				lease = lease.DeepCopy()
				w(protocol.Read(lease), protocol.Stamp(now.UnixMicro())).Apply(lease)
				lease.ResourceVersion = strconv.Itoa(i + 1)
				// A leftover annotation must not count.
				metav1.SetMetaDataAnnotation(&lease.ObjectMeta, v1alpha1.RevokedHolderAnnotation, "a")
				if lease.Spec.AcquireTime == nil {
					lease.Spec.AcquireTime = protocol.Stamp(1).MicroTime()
				}
				o.SeeLease(lease, now)
				now = now.Add(20 * time.Second)
			}
			o.SeeCandidates(slices.Values([]Candidate{{Candidate: &strategy.Candidate{Name: "a"}}}))
			if got := o.expectsStaleRelease(now); got != tt.want {
				t.Errorf("expectsStaleRelease() = %t, want %t", got, tt.want)
			}
		})
	}
}

// The last change names a. That is news only to a coordinator that has missed the term of a.
func TestDisplacedInAnUnseenTerm(t *testing.T) {
	for name, tt := range map[string]struct {
		transitions int32
		why         Reason
		want        bool
	}{
		"its claim expired":  {2, ReasonExpired, true},
		"it was proven dead": {2, ReasonHolderExited, false},
		"no term was missed": {1, ReasonExpired, false},
	} {
		t.Run(name, func(t *testing.T) {
			var o Observations
			vacant, held, stamp := &coordinationv1.Lease{}, &coordinationv1.Lease{}, protocol.Stamp(at(60).UnixMicro())
			protocol.Lease{Holder: "b", Acquired: stamp, Renewed: stamp + 1, Transitions: tt.transitions}.Apply(held)
			change := protocol.Change{From: "a", Why: string(tt.why), When: metav1.NewTime(at(60)), Estimated: true}
			change.Notes("b", protocol.Request{}).Annotate(held)
			o.SeeLease(vacant, at(0))
			o.SeeLease(held, at(61))
			o.SeeCandidates(slices.Values([]Candidate{{Candidate: &strategy.Candidate{Name: "a"}}}))
			if got := o.expectsStaleRelease(at(120)); got != tt.want {
				t.Errorf("expectsStaleRelease() = %t, want %t", got, tt.want)
			}
		})
	}
}
