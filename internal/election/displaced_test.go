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
	"testing"
	"time"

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
		"silent since its revocation":                 {-time.Second, 0, 2 * time.Minute, true},
		"answered just after it, and was then paused": {time.Second, 0, 2 * time.Minute, true},
		"awake at the end of its claim":               {15 * time.Second, 0, 40 * time.Second, false},
		"has just woken":                              {time.Minute, 0, 70 * time.Second, true},
		"woke long ago":                               {time.Minute, 0, 2 * time.Minute, false},
		"answered while it led, which is seen late":   {-10 * time.Second, time.Minute, 2 * time.Minute, true},
	} {
		t.Run(name, func(t *testing.T) {
			holder := Candidate{Candidate: &strategy.Candidate{Name: "n1", Renewed: revoked.Add(tt.answered)}}
			holder.Observed.Moved = holder.Renewed.Add(tt.watchLag)
			var o Observations
			o.displace(displaced{name: holder.Name, at: revoked, renewed: protocol.Stamp(revoked.UnixMicro()), yieldBy: revoked.Add(18 * time.Second)})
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
