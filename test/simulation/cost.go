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
	"slices"
	"time"
)

// Cost is what faults have cost, summed over all leases. It goes by what the processes did, and by nothing else.
type Cost struct {
	// Overlap is the time in which two processes worked as the leader. A paused process does not work.
	Overlap time.Duration
	// Leaderless is the time in which none did, although one had before, and a candidate was running.
	Leaderless time.Duration
}

func (c Cost) String() string {
	return fmt.Sprintf("two leaders for %.0f s, none for %.0f s", c.Overlap.Seconds(), c.Leaderless.Seconds())
}

// Cost returns the cost so far.
func (w *World) Cost() Cost {
	w.account()
	return w.cost
}

// account adds the time since the last call to the cost. Call it before a process starts, ends, pauses, wakes, or begins or stops to work.
func (w *World) account() {
	elapsed := w.now - w.accountedAt
	w.accountedAt = w.now
	for _, l := range w.leaderships {
		awake := 0
		for _, p := range l.working {
			if !p.paused {
				awake++
			}
		}
		competes := func(c *Candidate) bool { return c.leads == l && c.running && !c.paused && !c.Idle }
		switch {
		case awake > 1:
			w.cost.Overlap += elapsed
		case awake == 0 && l.last != nil && slices.ContainsFunc(w.candidates, competes):
			w.cost.Leaderless += elapsed
		}
	}
}
