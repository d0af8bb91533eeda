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
	"go/version"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// matches returns the first group of each match in the repository's files. There must be one.
func matches(t *testing.T, files, pattern string) []string {
	t.Helper()
	names, err := filepath.Glob(filepath.Join("../..", files))
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range regexp.MustCompile("(?m)"+pattern).FindAllSubmatch(text, -1) {
			found = append(found, string(match[1]))
		}
	}
	if len(found) == 0 {
		t.Fatalf("nothing in %s matches %s", files, pattern)
	}
	return found
}

const workflows = ".github/workflows/*.yaml"

// setup-go forbids downloading another Go, and a release is built with the Dockerfile's. Both must suit every module.
func TestWorkflowsHaveAGoForEveryModule(t *testing.T) {
	pinned := "go" + matches(t, "Dockerfile", `golang:(\S+)`)[0]
	for _, needed := range append(matches(t, "go.mod", `^go (\S+)`), matches(t, "hack/*/*.mod", `^go (\S+)`)...) {
		if version.Compare("go"+needed, pinned) > 0 {
			t.Errorf("a module needs Go %s, and the Dockerfile has %s", needed, pinned)
		}
	}
	want := "{go-version: '" + strings.TrimPrefix(version.Lang(pinned), "go") + "', check-latest: true}"
	for _, got := range matches(t, workflows, `uses: actions/setup-go@.*\n(?:\s*#.*\n)*(.*)`) {
		if strings.TrimSpace(got) != "with: "+want {
			t.Errorf("a workflow sets up Go %q, want %s", got, want)
		}
	}
}

func TestWorkflowsRunOnlyTheLists(t *testing.T) {
	if got := matches(t, workflows, `^[^#\n]*\bmake (\S+)`); !slices.Equal(got, []string{"publish"}) {
		t.Errorf("the workflows make %q themselves; checks belong in .ci/lists.sh", got)
	}
	for file, want := range map[string][]string{"test": {"landing"}, "release": {"landing", "periodic"}, "nightly": {"${{ inputs.stage || 'periodic' }}"}} {
		if got := matches(t, ".github/workflows/"+file+".yaml", `stages\.yaml\s+with:\s+name: (.*)`); !slices.Equal(got, want) {
			t.Errorf("the workflow %s runs %s, want %s", file, got, want)
		}
	}
	if got := matches(t, ".github/workflows/release.yaml", `^  release:\s+needs: (.*)`)[0]; got != "[landing, periodic]" {
		t.Errorf("publishing needs %s, want both lists", got)
	}
}

// What the stages need, such as conda, is not on every image that "latest" may come to mean.
func TestWorkflowsPinTheirRunner(t *testing.T) {
	for _, runner := range matches(t, workflows, `runs-on: (.*)`) {
		if runner != "ubuntu-24.04" {
			t.Errorf("a job runs on %s, want ubuntu-24.04", runner)
		}
	}
}
