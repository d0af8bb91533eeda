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
	"strings"
	"testing"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
)

// A coordinator that postpones the decisions on a lease at rest does and reports the same, at the same times, as one that makes them all.
func TestRestsDelayNothing(t *testing.T) {
	t.Parallel()
	for name, play := range map[string]player{"random": play, "dense": playDense} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var withRests, without int
			for s := *first; s < *first+runCount(100); s++ {
				got, decisions := playReported(play, s, false)
				want, allDecisions := playReported(play, s, true)
				withRests, without = withRests+decisions, without+allDecisions
				if !slices.Equal(got, want) {
					i := 0
					for got[i] == want[i] {
						i++
					}
					t.Errorf("seed %d: with rests\n%s\nand without\n%s", s, got[i], want[i])
				}
			}
			t.Logf("%d decisions with rests, and %d without", withRests, without)
			if withRests >= without {
				t.Error("no decision was saved")
			}
		})
	}
}

// playReported returns the lines of a run's transcript, followed by its reports, and counts its decisions.
func playReported(play player, seed uint64, neverPostpones bool) (lines []string, decisions int) {
	var reports []string
	r := play(seed, true, nil, func(o *Options) {
		o.NeverPostpones = neverPostpones
		o.Mutation = func(*election.Snapshot) { decisions++ }
		o.OnReport = func(r ledger.Report) { reports = append(reports, describeReport(r)) }
	})
	return slices.Concat(strings.Split(r.Transcript, "\n"), reports, []string{"the end"}), decisions
}

func describeReport(r ledger.Report) string {
	switch o := r.Outcome.(type) {
	case ledger.Rested:
		return fmt.Sprint(r.Key, " rests at ", o.Snapshot.Now, ": ", o.Sentence())
	case ledger.Noticed:
		return fmt.Sprint(r.Key, " has a notice at ", o.Attempt.Snapshot.Now, ": ", o.Warning, o.Stranger)
	case ledger.Lost:
		return fmt.Sprint(r.Key, " was lost, as found at ", o.Attempt.Snapshot.Now, ": ", o.Message)
	}
	return fmt.Sprintf("%s %T", r.Key, r.Outcome)
}
