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

func TestWindowFor(t *testing.T) {
	const s, ms = time.Second, time.Millisecond
	for name, test := range map[string]struct {
		pace          Pace
		present, want time.Duration
	}{
		"unknown":                      {Pace{}, 34 * s, 34 * s},
		"only the second write":        {Pace{Last: 4 * ms}, 34 * s, 34 * s},
		"client-go's default":          {Pace{Last: 2010 * ms, Previous: 2005 * ms}, DefaultWindow, DefaultWindow},
		"slow requests":                {Pace{Last: 2150 * ms, Previous: 2100 * ms}, DefaultWindow, DefaultWindow},
		"one failed renewal":           {Pace{Last: 4 * s, Previous: 2 * s}, DefaultWindow, DefaultWindow},
		"an overloaded API server":     {Pace{Last: 4100 * ms, Previous: 5300 * ms, Earliest: 3200 * ms}, DefaultWindow, DefaultWindow},
		"26 s, with slow requests":     {Pace{Last: 26 * s, Previous: 27 * s, Earliest: 26500 * ms}, DefaultWindow, 58 * s},
		"faster":                       {Pace{Last: 500 * ms, Previous: 500 * ms}, DefaultWindow, DefaultWindow},
		"one interval of 15 s":         {Pace{Last: 15 * s, Previous: 4 * ms}, DefaultWindow, 34 * s},
		"26 s":                         {Pace{Last: 26 * s, Previous: 26 * s}, DefaultWindow, 58 * s},
		"a new holder that is quicker": {Pace{Last: 2 * s, Previous: 2 * s}, 34 * s, DefaultWindow},
		"a clock that jumped":          {Pace{Last: 1 << 62}, DefaultWindow, 1321 * s},
	} {
		if got := WindowFor(test.pace, test.present); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestReservationRefuses(t *testing.T) {
	r := Reservation{Successors: "!web-1-canary,web-1", Window: 34 * time.Second}
	for _, test := range []struct {
		identity        string
		after, duration time.Duration
		want            bool
	}{
		{"web-1_x", 0, time.Minute, false},
		{"web-1-external", 0, time.Minute, false},
		{"web-1-canary_x", 0, time.Minute, true},
		{"web-10", 33 * time.Second, time.Minute, true},
		{"web-10", 34 * time.Second, time.Minute, false},
		{"web-10", 15 * time.Second, 15 * time.Second, false},
		{"web-10", -time.Second, time.Minute, false},
	} {
		old := Lease{Renewed: 1e9}
		next := Lease{Holder: test.identity, Renewed: old.Renewed + Stamp(test.after.Microseconds()), Duration: test.duration}
		if got := r.Refuses(old, next); got != test.want {
			t.Errorf("%+v: got %t", test, got)
		}
	}
}
