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

package main

import "testing"

func TestQuotesThatTheChangelogLacks(t *testing.T) {
	const intended = `
- changelog: It is wrapped.
- changelog: It is released.
- changelog: It was reworded.
- changelog: It is a step.
- changelog: It is an older step.
- differences: [unexplained]
`
	const changelog = "# Changelog\n\n## Unreleased\n\n- It is\n  wrapped.\n- It was put differently.\n\n## 0123abc - 2030-01-01\n\n- It is released.\n"
	steps := stepsUpTo("0123abcdef\n", "| 0123abc | It is a step. |\n| 4567fed | It is an older step. |\n")
	findings, err := missingQuotes([]byte(intended), changelog, steps)
	if err != nil {
		t.Fatal(err)
	}
	expect(t, findings, "It is released.", "It was reworded.", "It is an older step.", `"" is neither`)
}
