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
	"testing"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// The plugin has only the Lease, so that must say whether the old replica n1 was asked before it released it to n2.
func TestLeaseTellsWhetherAFormerHolderMayReturn(t *testing.T) {
	for name, asked := range map[string]bool{"it was asked to yield": true, "it stopped by itself": false} {
		t.Run(name, func(t *testing.T) {
			s := steady(t, 2)
			s.Observed.origins.presentAsked = asked
			change := newEvaluation(s).leaderChange(Decision{Reason: ReasonReleased, Holder: "n1", Candidate: "n2"})

			s.Now = at(20)
			s.Lease = leaseOf("n2", change.When.Time, s.Now, 15)
			change.Notes("n2", protocol.Request{}).Annotate(s.Lease)
			protocol.Notes{v1alpha1.StrategyOverrideAnnotation: string(v1alpha1.OldestMinorVersion)}.Annotate(s.Lease)
			s.Observed, s.Candidates = FromStamps(s.Lease, []*strategy.Candidate{s.Candidates[0].Candidate, s.Candidates[1].Candidate}, s.Now)
			e := newEvaluation(s)
			e.rank()
			if returnsAt := e.returnsAt(e.candidate("n1")); returnsAt.IsZero() != asked {
				t.Errorf("n1 returns at %s", returnsAt)
			}
		})
	}
}
