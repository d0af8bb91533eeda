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

import (
	"fmt"
	"strings"

	"sigs.k8s.io/yaml"
)

const (
	intendedDifferences = "test/released/comparison/intended.yaml"
	upgradeSteps        = "docs/reference/upgrading.md"
	lastReleaseCommit   = "test/released/commit"
)

// checkChangelog keeps the comparison with the last release from accepting a difference that users are not told about.
func checkChangelog(t *tree) ([]finding, error) {
	intended, err := t.read(intendedDifferences)
	if err != nil {
		return nil, err
	}
	changelog, err := t.read("CHANGELOG.md")
	if err != nil {
		return nil, err
	}
	steps, err := t.read(upgradeSteps)
	if err != nil {
		return nil, err
	}
	commit, err := t.read(lastReleaseCommit)
	if err != nil {
		return nil, err
	}
	return missingQuotes(intended, string(changelog), stepsUpTo(string(commit), string(steps)))
}

// stepsUpTo returns the page's rows for that commit. A step for an earlier one explains no difference from it.
func stepsUpTo(commit, page string) string {
	var rows strings.Builder
	for row := range strings.Lines(page) {
		if cells := strings.Fields(row); len(cells) > 1 && cells[0] == "|" && strings.HasPrefix(commit, cells[1]) {
			rows.WriteString(row)
		}
	}
	return rows.String()
}

// missingQuotes returns the intended differences whose quote is neither among the changelog's unreleased changes, nor an upgrade step.
func missingQuotes(intended []byte, changelog, steps string) ([]finding, error) {
	var entries []struct {
		Quote string `json:"changelog"`
	}
	if err := yaml.Unmarshal(intended, &entries); err != nil {
		return nil, fmt.Errorf("%s: %w", intendedDifferences, err)
	}
	_, unreleased, _ := strings.Cut(changelog, "\n## Unreleased\n")
	unreleased, _, _ = strings.Cut(unreleased, "\n## ")
	oneLine := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	var findings []finding
	for _, entry := range entries {
		if quote := oneLine(entry.Quote); quote == "" || !strings.Contains(oneLine(unreleased+"\n"+steps), quote) {
			problem := fmt.Sprintf("%q is neither among the changelog's unreleased changes, nor among the last release's steps in %s", quote, upgradeSteps)
			findings = append(findings, finding{intendedDifferences, problem})
		}
	}
	return findings, nil
}
