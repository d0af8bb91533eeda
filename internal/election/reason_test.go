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
	"os"
	"regexp"
	"strconv"
	"testing"
)

// TestRulesAreDocumented: whoever reads of a rule by its number finds it in docs/contributing/rules.md.
func TestRulesAreDocumented(t *testing.T) {
	text, err := os.ReadFile("../../docs/contributing/rules.md")
	if err != nil {
		t.Fatal(err)
	}
	documented := map[int]bool{}
	for _, match := range regexp.MustCompile(`<a id="rule-(\d+)"></a>`).FindAllSubmatch(text, -1) {
		number, err := strconv.Atoi(string(match[1]))
		if err != nil {
			t.Fatal(err)
		}
		documented[number] = true
	}
	for _, reason := range reasons {
		if !documented[reason.rule] {
			t.Errorf("%s is by rule %d, which docs/contributing/rules.md does not have", reason.Reason, reason.rule)
		}
		if reason.meaning == "" || reason.phrase == nil {
			t.Errorf("nobody can read what %s means", reason.Reason)
		}
	}
}

func TestBlocks(t *testing.T) {
	for reason, want := range map[Reason]bool{
		ReasonStrategyConflict:      true,
		ReasonNoAdmissibleCandidate: true,
		ReasonHolderNotCoordinated:  true,
		ReasonNobodyAlive:           true,
		ReasonUnseenClaim:           true,
		ReasonOptimal:               false,
		ReasonNoCandidates:          false,
		ReasonForeignStrategy:       false,
		ReasonInTree:                false,
		ReasonExcluded:              false,
	} {
		if got := (Decision{Reason: reason}).Blocks(); got != want {
			t.Errorf("%s: %t, want %t", reason, got, want)
		}
	}
	if !(Decision{Reason: ReasonForeignStrategy, Detail: "asked for by a, while other candidates ask for a known strategy"}).Blocks() {
		t.Error("nobody hears of a name that may have been mistyped")
	}
}
