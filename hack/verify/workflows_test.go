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

// setup-go forbids downloading another Go, and a release is built with the Dockerfile's. Both must suit every module, unless it
// names a toolchain of its own, which the control plane's recipe asks for explicitly.
func TestWorkflowsHaveAGoForEveryModule(t *testing.T) {
	pinned := "go" + matches(t, "Dockerfile", `golang:(\S+)`)[0]
	for _, needed := range append(matches(t, "go.mod", `^go (\S+)`), matches(t, "hack/*/*.mod", `^go (\S+)\s+(?:[^t\s]|tool\s|\z)`)...) {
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

func TestWorkflowsRunEverySuiteOnKind(t *testing.T) {
	run := strings.Split(strings.Join(matches(t, workflows, `test-kind RUN='?([\w|]+)`), "|"), "|")
	for _, target := range matches(t, workflows, `^\s*- (test-upgrade)$`) {
		run = append(run, matches(t, "Makefile", target+`:.*\n.*-run '\^(\w+)`)...)
	}
	for _, suite := range matches(t, "test/kind/*_test.go", `^func (Test\w+)\(t \*testing\.T`) {
		if !slices.ContainsFunc(run, func(prefix string) bool { return strings.HasPrefix(suite, prefix) }) {
			t.Errorf("no workflow runs %s", suite)
		}
	}
}

func TestSafetyChecksAreNeverLeftOut(t *testing.T) {
	for _, test := range []struct {
		file, pattern string
		targets       []string
	}{
		{".ci/run", `^always (test-[\w-]+)`, []string{"test-packages", "test-mutants", "test-race", "test-e2e"}},
		{".github/workflows/nightly.yaml", `^\s+- ([\w-]+)`, []string{"test-mutants", "simulate", "chaos", "fuzz"}},
	} {
		run := matches(t, test.file, test.pattern)
		for _, target := range test.targets {
			if !slices.Contains(run, target) {
				t.Errorf("%s does not always run make %s", test.file, target)
			}
		}
	}
}
