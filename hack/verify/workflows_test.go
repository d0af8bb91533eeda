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
		{".github/workflows/nightly.yaml", `^\s+- ([\w-]+)`, []string{"test-mutants", "simulate", "chaos", "fuzz", "verify-darwin"}},
	} {
		run := matches(t, test.file, test.pattern)
		for _, target := range test.targets {
			if !slices.Contains(run, target) {
				t.Errorf("%s does not always run make %s", test.file, target)
			}
		}
	}
}

func TestListsOfCI(t *testing.T) {
	for list, stages := range map[string][]string{
		"landing": {"verify", "test", "test-packages", "test-mutants", "test-race", "test-comparison", "test-e2e"},
		"nightly": {"verify-darwin", "test-e2e K8S=$newest", "test-tools", "test-releases", "test-upgrade", "test-kind"},
	} {
		body := matches(t, ".ci/run", `^`+list+`\(\) \{\n((?s).*?)^\}`)[0]
		for _, stage := range stages {
			if !regexp.MustCompile(`(?m)^  stage ` + regexp.QuoteMeta(stage) + `\s`).MatchString(body) {
				t.Errorf("the list %s does not always run make %s", list, stage)
			}
		}
	}
	leftToNights := regexp.MustCompile(matches(t, ".ci/run", `^longest='(.*)'`)[0])
	for _, test := range []string{"TestSkewedUpgrade", "TestLeaderLeavesBeforeItsAPIServerStops"} {
		if leftToNights.MatchString(matches(t, "test/e2e/*_test.go", `^func (`+test+`)\(`)[0]) {
			t.Errorf("a landing does not run %s", test)
		}
	}
	// On an older release, some tests would run nowhere.
	newest := matches(t, "go.mod", `^\s+k8s.io/api v0\.(\d+)`)[0]
	for _, got := range append(matches(t, ".ci/run", `newest=1\.(\d+)`), matches(t, workflows, `test-e2e K8S=1\.(\d+)`)...) {
		if got != newest {
			t.Errorf("all end-to-end tests run on 1.%s, and go.mod names 1.%s", got, newest)
		}
	}
}

// Go compiles a package again for each version of anything that it imports.
func TestControlPlaneSharesVersionsWithTheRoot(t *testing.T) {
	const requirement = `^\t(\S+ v\S+)`
	root := map[string]string{}
	for _, line := range matches(t, "go.mod", requirement) {
		module, pinned, _ := strings.Cut(line, " ")
		root[module] = pinned
	}
	replaced := matches(t, "hack/controlplane/go.mod", `^\t(\S+) =>`)
	for _, line := range matches(t, "hack/controlplane/go.mod", requirement) {
		module, pinned, _ := strings.Cut(line, " ")
		if want, shared := root[module]; shared && pinned != want && !slices.Contains(replaced, module) {
			t.Errorf("the root has another version than %s; run: go get -C hack/controlplane %s@%s", line, module, want)
		}
	}
}
