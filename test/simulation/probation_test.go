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

// beside returns a world of the seed in which a newer candidate leads and an older one has just started.
func beside(seed uint64) (w *World, older *Candidate) {
	w = New(Options{Random: rand.New(rand.NewPCG(seed, 23)), FieldsKept: seed&1 == 0, Trace: true})
	library, restart := seed&2 == 0, []Restart{SameName, NewName}[seed>>2&1]
	w.AddCoordinator("coordinator", 0)
	w.AddCandidate(CandidateSpec{Name: "newer", Binary: "1.37.0", Emulation: "1.37.0", Library: library, Prompt: true, Restart: SameName, RestartAfter: time.Second})
	w.Run(time.Minute)
	return w, w.AddCandidate(CandidateSpec{Name: "older", Binary: "1.36.0", Emulation: "1.36.0", Library: library, Prompt: true, Releases: true, Restart: restart})
}

func leadsWithin(t *testing.T, w *World, c *Candidate, limit time.Duration) {
	t.Helper()
	for began := w.Now(); w.Leader() != c.name; w.Run(100 * time.Millisecond) {
		if w.Now()-began > limit {
			t.Fatalf("%s does not lead within %s:\n%s", c.name, limit, w.Transcript())
		}
	}
	if err := w.Violation(); err != nil {
		t.Fatal(err)
	}
}

// handOffTime is for a leader on client-go: two renewal intervals to be observed, its claim, its overrun of 3 s, and a poll of its
// successor. It is less than any probation.
const handOffTime = 27 * time.Second

// Whatever an older candidate has gone through, it leads within five minutes of its last start. After a minute in office, clean
// restarts cost no more than the hand-off.
func TestVersionRuleIsRestored(t *testing.T) {
	t.Parallel()
	for seed := range uint64(200) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			w, older := beside(seed)
			rng := rand.New(rand.NewPCG(seed, 5))
			upTo := func(d time.Duration) time.Duration { return time.Duration(rng.Int64N(int64(d))) }
			restart := func(stop func(), down time.Duration) {
				older.RestartAfter = down
				stop()
				w.Run(down + time.Second)
			}
			for range rng.IntN(12) {
				w.Run(upTo([]time.Duration{time.Second, 30 * time.Second, 6 * time.Minute}[rng.IntN(3)]))
				restart(older.kill, upTo(time.Minute))
			}
			leadsWithin(t, w, older, 5*time.Minute)
			for range 3 {
				w.Run(70 * time.Second)
				restart(older.shutDown, 10*time.Second)
				leadsWithin(t, w, older, handOffTime)
			}
		})
	}
}

func TestProbationDelaysNoOtherOrigin(t *testing.T) {
	for seed := range uint64(8) {
		w, older := beside(seed)
		older.RestartAfter = 30 * time.Second
		for range 4 {
			leadsWithin(t, w, older, 5*time.Minute)
			older.kill()
			w.Run(35 * time.Second)
		}
		leadsWithin(t, w, w.AddCandidate(CandidateSpec{Name: "elsewhere", Binary: "1.36.0", Emulation: "1.36.0"}), handOffTime)
	}
}
