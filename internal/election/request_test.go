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
	wrapped "github.com/lease-coordinator/coordinator/internal/candidacy/trial"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// n1 yields to anyone, and n2 is drained. Without a run, n1 has stopped its program.
func TestOnlyAReliefAsksForDrainedCandidates(t *testing.T) {
	failed := wrapped.Releases{{Name: "v2", State: wrapped.Failed}}
	proven := func(runs ...wrapped.RecordedRun) wrapped.Releases {
		return wrapped.Releases{{Name: "v2", State: wrapped.Proven, Runs: runs}}
	}
	const allowed = v1alpha1.HandoffAllowSkewTrue
	for _, tt := range []struct {
		name, by, allowSkew string
		releases            wrapped.Releases
		requested           bool
	}{
		{name: "the wrapper asks", allowSkew: allowed, releases: failed, requested: true},
		{name: "an operator asks", by: "admin", releases: failed},
		{name: "an operator allows skew", by: "admin", allowSkew: allowed, releases: failed},
		{name: "an operator annotates the Lease", releases: failed},
		{name: "a proven release is overdue", allowSkew: allowed, releases: proven(wrapped.RecordedRun{Holder: "n1", Overdue: true}), requested: true},
		{name: "its program has been stopped", allowSkew: allowed, releases: proven(), requested: true},
		{name: "a proven release serves", allowSkew: allowed, releases: proven(wrapped.RecordedRun{Holder: "n1"})},
		{name: "no program is wrapped", allowSkew: allowed},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := steady(t, 1)
			s.Candidates = []Candidate{candidateOf("n1", "1.36.0", 1), candidateOf("n2", "1.36.0", 1), candidateOf("n3", "1.36.0", 1)}
			s.Lease.Spec.PreferredHolder = &s.Candidates[2].Name
			drain, err := protocol.Drain{Node: "n2"}.Text()
			if err != nil {
				t.Fatal(err)
			}
			protocol.Notes{
				protocol.DrainAnnotation("n2"):      drain,
				v1alpha1.HandoffToAnnotation:        v1alpha1.HandoffToAnyone,
				v1alpha1.HandoffUntilAnnotation:     protocol.Timestamp(at(60)),
				v1alpha1.HandoffByAnnotation:        tt.by,
				v1alpha1.HandoffAllowSkewAnnotation: tt.allowSkew,
			}.Annotate(s.Lease)
			tt.releases.Notes().Annotate(s.Lease)

			e := newEvaluation(s)
			e.rank()
			if n2, n3 := e.candidate("n2").Requested, e.candidate("n3").Requested; n2 != tt.requested || !n3 {
				t.Errorf("requested: n2 %t and n3 %t, want %t and true", n2, n3, tt.requested)
			}
		})
	}
}
