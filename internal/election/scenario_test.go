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

package election_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/test/simulation"
)

// TestScenarios plays the files in testdata: one for each rule, or case from the field. To write the expected output
// anew, run it with -rewrite; then read the diff, and commit only what you can explain.
func TestScenarios(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatal("no scenarios:", err)
	}
	played, reached := 0, map[election.Reason]bool{}
	for _, path := range files {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".txt"), func(t *testing.T) {
			played++
			s := simulation.NewScenario()
			s.OnDecision(func(d election.Decision) { reached[d.Reason] = true })
			datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
				return s.Handle(t, d)
			})
		})
	}
	for _, reason := range election.Reasons() {
		if played == len(files) && !reached[reason] {
			t.Errorf("no scenario shows reason %s", reason)
		}
	}
}
