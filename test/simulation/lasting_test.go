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

package simulation

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"
)

// TestCandidatesThatDoNotLast has a better candidate of the library come and go, as a broken new version does, or a
// node that flaps: a leader that is well is not to pay for that.
func TestCandidatesThatDoNotLast(t *testing.T) {
	const (
		length = 30 * time.Minute
		// One that restarts before its claim has run out gets a second term, so two claims are waited out.
		interruptions = 1
		leaderless    = 2 * 25 * time.Second
	)
	tests := []struct {
		name string
		// up and down are how long it lives and is gone; most is to how much the latter doubles.
		up, down, most time.Duration
	}{
		{"crashes as soon as it has registered", 500 * time.Millisecond, 10 * time.Second, 5 * time.Minute},
		{"crashes once it leads", 15 * time.Second, 10 * time.Second, 5 * time.Minute},
		{"flaps", 20 * time.Second, 20 * time.Second, 20 * time.Second},
	}
	for _, tt := range tests {
		for _, restart := range []Restart{SameName, NewName} {
			for _, kept := range []bool{true, false} {
				t.Run(fmt.Sprintf("%s/new name %t/fields kept %t", tt.name, restart == NewName, kept), func(t *testing.T) {
					w := New(Options{Random: rand.New(rand.NewPCG(1, 1)), FieldsKept: kept, Trace: true})
					w.AddCoordinator("coordinator", 0)
					w.AddCandidate(CandidateSpec{
						Name: "healthy", Binary: "1.37.0", Emulation: "1.37.0", Library: true, Restart: SameName, RestartAfter: time.Second,
					})
					w.Run(time.Minute)
					better := w.AddCandidate(CandidateSpec{Name: "better", Binary: "1.37.0", Emulation: "1.36.0", Restart: restart, Library: true})
					down := tt.down
					var crash func()
					crash = func() {
						better.RestartAfter = down
						better.kill()
						w.after(down+tt.up, crash)
						down = min(2*down, tt.most)
					}
					w.after(tt.up, crash)

					const step = 50 * time.Millisecond
					var without time.Duration
					interrupted, led := 0, true
					for began := w.Now(); w.Now()-began < length && w.Violation() == nil; {
						w.Run(step)
						leads := w.Leader() == "healthy"
						if led && !leads {
							interrupted++
						}
						if led = leads; w.Leader() == "" {
							without += step
						}
					}
					if w.Violation() != nil || interrupted > interruptions || without > leaderless {
						t.Errorf("interrupted %d times, and nobody led for %s in all; %v\n%s", interrupted, without, w.Violation(), w.Transcript())
					}
					t.Logf("interrupted %d times; nobody led for %s", interrupted, without)
				})
			}
		}
	}
}

// TestJoinsCostFewPings has many candidates join one after the other, as the Pods of a DaemonSet do.
func TestJoinsCostFewPings(t *testing.T) {
	const n = 200
	for _, library := range []bool{false, true} {
		w := New(Options{Random: rand.New(rand.NewPCG(1, 1)), FieldsKept: true})
		w.AddCoordinator("coordinator", 0)
		for i := range n {
			w.AddCandidate(CandidateSpec{Name: fmt.Sprintf("n%03d", i), Binary: "1.37.0", Emulation: "1.37.0", Library: library})
			w.Run(time.Second)
		}
		w.Run(10 * time.Second)
		if w.Violation() != nil || w.Pings > 2*n {
			t.Errorf("library %t: %d pings for %d candidates that joined; %v", library, w.Pings, n, w.Violation())
		}
	}
}
