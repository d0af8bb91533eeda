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

package compatibility

import (
	"fmt"
	"slices"
	"strings"
)

const adoptionHeading = "\n### Adoption\n"

const adoptionIntroduction = `
The test installs the chart [as the manual says](../tasks/deploy.md), without any feature gate or beta API. It then
[adopts](../tasks/adopt.md) three replicas of an unmodified client-go controller with the plugin, kills the leader, and hands off to a
named replica. It passes if a successor works within half of the lease duration after the crash, the named replica leads after the
hand-off, and no two replicas ever work at once. The coordinator and the replicas are processes, and the kubelet's reports are imitated.

"not run" means that no result of this test is recorded for the release, so this page makes no claim about adoption there.

| version | adoption, crash and hand-off | leadership moves by |
|---|---|---|
`

func isOfAdoption(t Told) bool { return t.Candidates == Adopted }

func notRunRow(release string) string { return fmt.Sprintf("| %s | not run | – |\n", release) }

// adoptionSection has a row for each supported release. Few machines have the binaries of all releases, so a release that was not
// run this time keeps its row of the old section.
func adoptionSection(old string, told []Told) string {
	var section strings.Builder
	section.WriteString(adoptionHeading + adoptionIntroduction)
	for release := range strings.FieldsSeq(SupportedReleases) {
		section.WriteString(adoptionRow(release, old, told))
	}
	return section.String()
}

func adoptionRow(release, oldSection string, told []Told) string {
	for _, t := range told {
		if isOfAdoption(t) && t.Version == release {
			return fmt.Sprintf("| %s | passed | %s |\n", release, t.Outcome)
		}
	}
	for line := range strings.Lines(oldSection) {
		if strings.HasPrefix(line, "| "+release+" |") {
			return line
		}
	}
	return notRunRow(release)
}

// WithoutUnclaimed leaves out the facts about adoption on those releases for which the page says "not run". Such a fact does not
// contradict the page.
func WithoutUnclaimed(page string, told []Told) []Told {
	return slices.DeleteFunc(slices.Clone(told), func(t Told) bool {
		return isOfAdoption(t) && strings.Contains(page, notRunRow(t.Version))
	})
}
