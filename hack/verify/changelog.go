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
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

const (
	intendedDifferences = "test/released/comparison/intended.yaml"
	surfaceFile         = "test/released/surface.txt"
	lastReleaseCommit   = "test/released/commit"
	upgradeStepsHeading = "### Upgrade steps"
)

// checkChangelog keeps users from meeting a difference from the last release that they were not told about.
func checkChangelog(t *tree) ([]finding, error) {
	texts := map[string]string{}
	for _, name := range []string{intendedDifferences, surfaceFile, lastReleaseCommit, "CHANGELOG.md"} {
		text, err := t.read(name)
		if err != nil {
			return nil, err
		}
		texts[name] = string(text)
	}
	releasedSurface, err := output(t.root, "git", "show", strings.TrimSpace(texts[lastReleaseCommit])+":"+surfaceFile)
	if err != nil {
		return nil, err
	}
	changes := newestSection(texts["CHANGELOG.md"])
	findings, err := missingQuotes(texts[intendedDifferences], changes)
	return append(findings, removalsWithoutAStep(releasedSurface, texts[surfaceFile], changes)...), err
}

// newestSection returns the changes of the version that is being worked on.
func newestSection(changelog string) string {
	_, section, _ := strings.Cut(changelog, "\n## ")
	section, _, _ = strings.Cut(section, "\n## ")
	return section
}

// missingQuotes returns the intended differences whose quote is not among the changes.
func missingQuotes(intended, changes string) ([]finding, error) {
	var entries []struct {
		Quote string `json:"changelog"`
	}
	if err := yaml.Unmarshal([]byte(intended), &entries); err != nil {
		return nil, fmt.Errorf("%s: %w", intendedDifferences, err)
	}
	oneLine := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	var findings []finding
	for _, entry := range entries {
		if quote := oneLine(entry.Quote); quote == "" || !strings.Contains(oneLine(changes), quote) {
			findings = append(findings, finding{intendedDifferences, fmt.Sprintf("%q is not in the changelog's newest section", quote)})
		}
	}
	return findings, nil
}

// surfaceName matches the name in a line of the surface: its last word, or the last field of a JSON path. An exit code has a number too,
// and a metric its type.
var surfaceName = regexp.MustCompile(`([^\s.]+)(?: \d+| counter| gauge| histogram)?$`)

// removalsWithoutAStep returns the lines that have left the surface, unless an upgrade step has their name as code.
func removalsWithoutAStep(released, current, changes string) (findings []finding) {
	_, steps, _ := strings.Cut(changes, upgradeStepsHeading+"\n")
	steps, _, _ = strings.Cut(steps, "\n### ")
	kept := strings.Split(current, "\n")
	for line := range strings.SplitSeq(strings.TrimSpace(released), "\n") {
		name := surfaceName.FindStringSubmatch(line)
		if name != nil && !slices.Contains(kept, line) && !strings.Contains(steps, "`"+name[1]+"`") {
			findings = append(findings, finding{"CHANGELOG.md", fmt.Sprintf("%q is gone, so a step under %q must name `%s`", line, upgradeStepsHeading, name[1])})
		}
	}
	return findings
}
