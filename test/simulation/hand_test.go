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
	"strings"
	"testing"
	"time"
)

// TestLeaseEditedByHand edits a Lease in every way, at several moments of a term: two never lead at once, and somebody
// leads again soon.
func TestLeaseEditedByHand(t *testing.T) {
	t.Parallel()
	moments := []struct {
		name string
		// reach brings the World there from the middle of the term of "second", with "first" about to join.
		reach func(w *World)
	}{
		{"mid-term", func(*World) {}},
		{"the end of a term", func(w *World) {
			first := w.candidates[0].CandidateSpec
			first.Name, first.Emulation = "first", "1.36.0"
			w.AddCandidate(first)
			w.Run(3 * time.Second)
		}},
		{"an appointment", func(w *World) {
			w.candidates[0].kill()
			for w.Appointments == 2 {
				w.Run(100 * time.Millisecond)
			}
		}},
		{"a term that has just begun", func(w *World) {
			w.candidates[0].kill()
			for w.Leader() == "" {
				w.Run(10 * time.Millisecond)
			}
		}},
		{"a leader that is cut off for a moment", func(w *World) {
			w.candidates[0].partition()
			w.after(6*time.Second, w.candidates[0].heal)
			w.Run(5 * time.Second)
		}},
	}
	coordinators := []struct {
		name   string
		strike func(c *Coordinator)
		// late says that a candidate which is named may begin before anybody notices.
		late bool
	}{
		{"running", func(*Coordinator) {}, false},
		{"starting again", func(c *Coordinator) { c.kill(time.Second) }, true},
		{"away for a while", func(c *Coordinator) { c.kill(20 * time.Second) }, true},
	}
	for _, library := range []bool{false, true} {
		for _, kept := range []bool{true, false} {
			for _, m := range moments {
				for _, c := range coordinators {
					for _, e := range edits {
						w := New(Options{Outside: true, FieldsKept: kept, Trace: true, Details: true})
						w.AddCoordinator("coordinator", 0)
						w.Run(time.Second)
						// The one that led before is the third, and there again.
						for _, name := range []string{"second", "third"} {
							w.AddCandidate(CandidateSpec{
								Name: name, Binary: "1.37.0", Emulation: "1.37.0", Library: library, Restart: SameName, RestartAfter: 5 * time.Second,
							})
						}
						w.Run(20 * time.Second)
						m.reach(w)
						h := &hand{w: w, lease: leaseName, other: "third", earlier: w.server.former[leaseName][0]}
						c.strike(w.coordinators[0])
						h.edit(e)
						w.Run(time.Minute)
						what := fmt.Sprintf("library %t, fields kept %t, at %s, coordinator %s: somebody %s", library, kept, m.name, c.name, e.name)
						switch {
						case w.Violation() != nil:
							t.Errorf("%s: %v\n%s", what, w.Violation(), w.Transcript())
						case w.Cost().Overlap > 0 && (!c.late || !e.namesCandidate()):
							t.Errorf("%s: two led\n%s", what, w.Transcript())
						case w.Leader() == "":
							t.Errorf("%s: nobody leads a minute later\n%s", what, w.Transcript())
						}
					}
				}
			}
		}
	}
}

// namesCandidate reports whether the edit may name another candidate as the holder.
func (e edit) namesCandidate() bool {
	return e.name == "names another candidate" || strings.HasSuffix(e.name, "an earlier state")
}
