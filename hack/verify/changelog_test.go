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

const sampleChangelog = "# Changelog\n\n## Unreleased\n\n- It is\n  wrapped.\n- `--mentioned` is gone.\n\n### Upgrade steps\n\n" +
	"- Read `remedy` instead of `mend`.\n- `Busy` is now 5.\n\n## 0.1.0 - 2030-01-01\n\n- It is released.\n\n### Upgrade steps\n\n- Drop `--older`.\n"

func TestQuotesThatTheChangelogLacks(t *testing.T) {
	const intended = `
- changelog: It is wrapped.
- changelog: It is released.
- changelog: It was reworded.
- changelog: is now 5.
- differences: [unexplained]
`
	findings, err := missingQuotes(intended, newestSection(sampleChangelog))
	if err != nil {
		t.Fatal(err)
	}
	expect(t, findings, "It is released.", "It was reworded.", `"" is not`)
}

func TestRemovalsNeedAnUpgradeStep(t *testing.T) {
	const released = "exit Busy 4\nflag a --kept\nflag a --mentioned\nflag a --older\njson doctor .findings.mend\nmetric silent gauge\n"
	findings := removalsWithoutAStep(released, "exit Busy 5\nflag a --kept\nflag a --new\n", newestSection(sampleChangelog))
	expect(t, findings, "`--mentioned`", "`--older`", "`silent`")
}
