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
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// dependOn reads files that a test only runs, so that Go's test cache notices when they change.
func dependOn(t *testing.T, files string) {
	t.Helper()
	matches(t, files, `\A(.)`)
}

// stages returns the arguments for make, by stage, of the named lists or stages.
func stages(t *testing.T, names ...string) map[string]string {
	t.Helper()
	dependOn(t, ".ci/*")
	listed, err := output("../..", ".ci/run", append([]string{"--list"}, names...)...)
	if err != nil {
		t.Fatal(err)
	}
	found := map[string]string{}
	for line := range strings.Lines(listed) {
		name, arguments, _ := strings.Cut(line, " ")
		if found[name] != "" {
			t.Errorf("two stages are called %s", name)
		}
		found[name] = strings.TrimSpace(arguments)
	}
	return found
}

// chosenTests returns the names of the tests in one of the Makefile's choices.
func chosenTests(t *testing.T, choice string) []string {
	t.Helper()
	dependOn(t, ".ci/tests.sh")
	pattern, err := output("../..", ".ci/tests.sh", choice)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.Trim(pattern, "^()$\n"), "|")
}

const testFunction = `^func (Test\w+)\(t \*testing\.T`

func TestListsKeepTheirChecks(t *testing.T) {
	// On an older release, some tests would run nowhere.
	newest := "K8S=1." + matches(t, "go.mod", `^\s+k8s.io/api v0\.(\d+)`)[0]
	for list, commands := range map[string][]string{
		"landing": {"verify", "test", "test-packages", "test-mutants", "test-comparison", "test-e2e LIST=landing"},
		"periodic": {
			"verify verify-darwin verify-windows", "test-race", "test-tools", "test-e2e LIST=periodic", "test-e2e " + newest,
			"test-releases", "simulate", "chaos", "fuzz", "test-upgrade",
		},
	} {
		listed := slices.Collect(maps.Values(stages(t, list)))
		for _, command := range commands {
			if !slices.ContainsFunc(listed, func(arguments string) bool { return strings.HasPrefix(arguments+" ", command+" ") }) {
				t.Errorf("the list %s does not run make %s", list, command)
			}
		}
	}
}

func TestListsRunEverySuiteOnKind(t *testing.T) {
	selected := matches(t, "Makefile", `^test-upgrade:.*\n.*-run '\^(\w+)`)
	for _, arguments := range stages(t, "landing", "periodic") {
		if rest, ok := strings.CutPrefix(arguments, "test-kind RUN="); ok {
			selected = append(selected, strings.Fields(rest)[0])
		}
	}
	run := regexp.MustCompile(strings.Join(selected, "|"))
	for _, suite := range matches(t, "test/kind/*_test.go", testFunction) {
		if !run.MatchString(suite) {
			t.Errorf("no stage runs %s", suite)
		}
	}
}

// A test that is renamed would otherwise leave the landing unnoticed.
func TestLandingNamesEachEndToEndTestOnce(t *testing.T) {
	unlisted := append(matches(t, "test/e2e/*_test.go", testFunction), matches(t, "test/internal/framework/*_test.go", testFunction)...)
	everyday, added := chosenTests(t, "everyday-e2e-tests"), chosenTests(t, "landing-e2e-tests")
	for _, name := range append(everyday, added...) {
		if !slices.Contains(unlisted, name) {
			t.Errorf("%s is listed twice, or does not exist", name)
		}
		unlisted = slices.DeleteFunc(unlisted, func(other string) bool { return other == name })
	}
	for _, name := range []string{
		"TestKEPWalkthrough", "TestSkewedUpgrade", "TestAdoptPage", "TestLeaderLeavesBeforeItsAPIServerStops", "TestGuardHoldsADrainForTheHandOff",
		"TestChart", "TestExecAnswersProbes", "TestReleasedAndCurrentShareALease", "TestTenantsAreKeptApart",
	} {
		if !slices.Contains(added, name) {
			t.Errorf("a landing does not run %s", name)
		}
	}
}

func TestStageByName(t *testing.T) {
	if got, want := stages(t, "mutants"), map[string]string{"mutants": "test-mutants"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if _, err := output("../..", ".ci/run", "--list", "mutant"); err == nil {
		t.Error("a misspelt stage is accepted")
	}
}

func TestPrintedCommandsSelectTests(t *testing.T) {
	for target, folder := range map[string]string{"test-e2e": "test/e2e", "test-kind": "test/kind"} {
		tests := matches(t, folder+"/*_test.go", testFunction)
		for _, files := range []string{"*.md", "docs/*/*.md"} {
			for _, run := range matches(t, files, `make `+target+` RUN='?([\w^$|]+)`) {
				if !slices.ContainsFunc(tests, regexp.MustCompile(run).MatchString) {
					t.Errorf("%s: make %s RUN=%s selects no test", files, target, run)
				}
			}
		}
	}
}

// hack/selected.sh is given the output of the real go test, for two packages of which at most one matches.
func TestEmptySelectionFails(t *testing.T) {
	dependOn(t, "hack/selected.sh")
	const header = "package p\nimport \"testing\"\n"
	module := t.TempDir()
	err := os.CopyFS(module, fstest.MapFS{
		"go.mod":      {Data: []byte("module example.com/m\ngo 1.27")},
		"a/a_test.go": {Data: []byte(header + `func TestHandoffs(t *testing.T) { t.Run("gate-on", func(*testing.T) {}) }`)},
		"b/b_test.go": {Data: []byte(header + `func TestNeedsRoot(t *testing.T) { t.Skip() }`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	script, err := filepath.Abs("../selected.sh")
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		format, run string
		selects     bool
	}{
		{"-v", "TestHandoffs", true},
		{"-v", "TestHandOff", false},
		{"-v", "TestNeedsRoot", true},
		{"-json", "TestHandoffs/gate-on", true},
		{"-json", "TestHandoffs/gates", false},
		{"-json", "TestHandoffs/none", true},
		{"-json", "TestHandOff/none", false},
	} {
		cmd := exec.CommandContext(t.Context(), "sh", "-ec", `go test -vet=off "$1" -run "$2" ./... >output; "$0" "$2" output`, script, test.format, test.run)
		cmd.Dir = module
		if said, err := cmd.CombinedOutput(); (err == nil) != test.selects {
			t.Errorf("%+v: %v\n%s", test, err, said)
		}
	}
}
