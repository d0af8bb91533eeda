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

package comparison

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"sigs.k8s.io/yaml"
)

const intendedFile = "intended.yaml"

// intended has the patterns of the differences that the changelog explains, and whether each has matched one, or is rare and need not.
type intended map[*regexp.Regexp]bool

// readIntended leaves it to hack/verify to find each entry's quote in the changelog.
func readIntended(t *testing.T, withRare bool) intended {
	var entries []struct {
		Changelog   string   `json:"changelog"`
		Differences []string `json:"differences"`
		Rare        []string `json:"rare"`
	}
	text, err := os.ReadFile(intendedFile)
	must(t, err)
	must(t, yaml.UnmarshalStrict(text, &entries))
	patterns := intended{}
	for _, entry := range entries {
		if !withRare {
			entry.Rare = nil
		}
		for _, pattern := range slices.Concat(entry.Differences, entry.Rare) {
			compiled, err := regexp.Compile("^(?:" + pattern + ")$")
			must(t, err)
			patterns[compiled] = slices.Contains(entry.Rare, pattern)
		}
	}
	return patterns
}

func (i intended) explains(difference string) (found bool) {
	for pattern := range i {
		if pattern.MatchString(difference) {
			i[pattern] = true
			found = true
		}
	}
	return found
}

func (i intended) unused() (patterns []string) {
	for pattern, used := range i {
		if !used {
			patterns = append(patterns, pattern.String())
		}
	}
	slices.Sort(patterns)
	return patterns
}
