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
	"strings"
	"testing"
	"time"
)

// TestUnreliableCandidates: however a better candidate fails again and again, whatever it is called then, and whatever
// the API server keeps, a healthy leader is interrupted for it once, unless it lives through its probation, and there is a
// leader nearly all the time.
func TestUnreliableCandidates(t *testing.T) {
	unreliable := []struct {
		name string
		// up is how long it lives, and down how long it is away; growing says that this doubles, up to five minutes, as
		// with a kubelet's CrashLoopBackOff.
		up, down time.Duration
		growing  bool
		cleanly  bool
	}{
		{"flaps", 20 * time.Second, 20 * time.Second, false, false},
		{"flaps, and stops in an orderly way", 20 * time.Second, 20 * time.Second, false, true},
		{"flaps slowly", 5 * time.Minute, time.Minute, false, false},
		{"ends as soon as it has registered", 500 * time.Millisecond, 10 * time.Second, true, false},
		{"ends soon after it has taken up", 16 * time.Second, time.Second, false, false},
	}
	for _, u := range unreliable {
		for _, restart := range []Restart{SameName, NewName} {
			for _, kept := range []bool{true, false} {
				t.Run(fmt.Sprintf("%s/new name %t/fields kept %t", u.name, restart == NewName, kept), func(t *testing.T) {
					t.Parallel()
					w := New(Options{Random: rand.New(rand.NewPCG(1, 1)), FieldsKept: kept, Trace: true})
					w.AddCoordinator("coordinator", 0)
					w.Run(time.Second)
					w.AddCandidate(CandidateSpec{Name: "healthy", Binary: "1.37.0", Emulation: "1.37.0", Restart: SameName, RestartAfter: time.Second})
					w.Run(20 * time.Second)
					better := w.AddCandidate(CandidateSpec{Name: "better", Binary: "1.37.0", Emulation: "1.36.0", Restart: restart, RestartAfter: u.down, Releases: u.cleanly})
					const step = 50 * time.Millisecond
					var interrupted []time.Duration
					var leaderless, up time.Duration
					for w.Now() < 90*time.Minute {
						led := w.Leader() == "healthy"
						w.Run(step)
						if led && w.Leader() != "healthy" {
							interrupted = append(interrupted, w.Now())
						}
						if w.Leader() == "" {
							leaderless += step
						}
						if !better.running {
							continue
						}
						if up += step; up <= u.up {
							continue
						}
						up = 0
						if u.cleanly {
							better.shutDown()
						} else {
							better.kill()
						}
						if u.growing {
							better.RestartAfter = min(2*better.RestartAfter, 5*time.Minute)
						}
					}
					if err := w.Violation(); err != nil {
						t.Error(err)
					}
					transcript := w.Transcript()
					if u.up < 30*time.Second && len(interrupted) > 1 {
						t.Errorf("the healthy leader was interrupted at %s", interrupted)
					}
					// One that is started again at once, under the name that holds the lease, goes on with it.
					if leaderless > w.Now()/10 {
						t.Errorf("nobody led for %s in 90 min, with %d interruptions", leaderless, len(interrupted))
					}
					if t.Failed() {
						lines := strings.SplitAfter(transcript, "\n")
						t.Log("\n" + strings.Join(lines[:min(len(lines), 100)], ""))
					}
				})
			}
		}
	}
}
