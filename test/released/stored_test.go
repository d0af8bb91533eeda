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

package released

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli"
	"github.com/lease-coordinator/coordinator/internal/cli/cliruntime"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
)

// release is a folder with what the programs of one release wrote and read. Its files never change, and none repeats
// an earlier release's.
type release string

func (r release) file(name string) string { return filepath.Join("testdata", string(r), name) }

func forEachRelease(t *testing.T, test func(*testing.T, release)) {
	folders, err := os.ReadDir("testdata")
	if err != nil {
		t.Fatal(err)
	}
	for _, folder := range folders {
		t.Run(folder.Name(), func(t *testing.T) { test(t, release(folder.Name())) })
	}
}

func (r release) read(t *testing.T, name string) []byte {
	t.Helper()
	text, err := os.ReadFile(r.file(name))
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// ofCordons matches the warnings that a release's saved objects lack the kinds which show cordons.
var ofCordons = regexp.MustCompile(`warning: (lease [^:]*: [^:]*the\sdump\shas\sno\s(Nodes|ValidatingAdmissionPolicyBinding)[^:]*|'explain --help'.*)\n`)

// run returns the output of a command, which must succeed without any other warning.
func run(t *testing.T, args ...string) []byte {
	t.Helper()
	var out, warnings strings.Builder
	streams := cli.Streams{Out: &out, ErrOut: &warnings}
	root := cli.NewPlugin(streams, "leasectl", cliruntime.New)
	if args[0] == "check-config" {
		root = &cobra.Command{Use: "coordinator"}
		root.AddCommand(cli.Commands(streams)...)
	}
	if code := cli.Execute(t.Context(), root, streams, args); code != 0 || ofCordons.ReplaceAllString(warnings.String(), "") != "" {
		t.Fatalf("%q: exit code %d: %s", args, code, &warnings)
	}
	return []byte(out.String())
}

func decode[T any](t *testing.T, text []byte) (value T) {
	t.Helper()
	if err := json.Unmarshal(text, &value); err != nil {
		t.Fatal(err)
	}
	return value
}

func TestLastReleaseHasFixtures(t *testing.T) {
	commit, err := os.ReadFile("commit")
	if err != nil {
		t.Fatal(err)
	}
	release(commit[:7]).read(t, "objects.yaml")
}

func TestStoredConfigurations(t *testing.T) {
	files, err := filepath.Glob(release("*").file("config-*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("found %q: %v", files, err)
	}
	for _, file := range files {
		run(t, "check-config", file)
	}
}

// The stored annotations mean what they meant to the release, whose output is in explain.json and history.json.
func TestStoredObjects(t *testing.T) { forEachRelease(t, objectsMeanTheSame) }

// holdersFirst corrects what earlier releases printed: they ranked a holder behind its equals, although none of them would replace it.
func holdersFirst(all []explain.Explanation) []explain.Explanation {
	for _, x := range all {
		for i := len(x.Ranking) - 1; i > 0; i-- {
			if x.Ranking[i].Name == x.Holder && reflect.DeepEqual(x.Ranking[i].Keys, x.Ranking[i-1].Keys) {
				x.Ranking[i-1], x.Ranking[i] = x.Ranking[i], x.Ranking[i-1]
			}
		}
	}
	return all
}

// markedByMistake has client-go's stamps, and 00088df only observed it after one slow vacancy.
const markedByMistake = "default/legacy"

// The plugin repeats the verdict in the old coordinator's status. Without that status, it decides as today's coordinator does.
func TestLeaseThatWasMarkedByMistakeRecovers(t *testing.T) {
	r, outdated := release("00088df"), filepath.Join(t.TempDir(), "objects.yaml")
	if err := os.WriteFile(outdated, bytes.ReplaceAll(r.read(t, "objects.yaml"), []byte("observedGeneration: 1"), []byte("observedGeneration: 0")), 0o600); err != nil {
		t.Fatal(err)
	}
	for dump, want := range map[string]bool{r.file("objects.yaml"): false, outdated: true} {
		x := decode[explain.Explanation](t, run(t, "explain", markedByMistake, "-f", dump, "-o", "json"))
		if x.ProofOfDeath == nil || x.ProofOfDeath.FastFailover != want {
			t.Errorf("%s: fast failover is not %t: %s", dump, want, x.Sentence)
		}
	}
}

func objectsMeanTheSame(t *testing.T, r release) {
	// The releases before 00088df printed no proof of death, or one without this field.
	printedWholeProofs := bytes.Contains(r.read(t, "explain.json"), []byte(`"fastFailover"`))
	decisions := func(text []byte) []explain.Explanation {
		var all []explain.Explanation
		for documents := json.NewDecoder(bytes.NewReader(text)); documents.More(); {
			var x explain.Explanation
			if err := documents.Decode(&x); err != nil {
				t.Fatal(err)
			}
			// Texts for people and the length of waits may change.
			x.Sentence, x.Assumed, x.RevisitAt = "", "", nil
			if x.Action == election.UpdateStrategy {
				// The releases wrote a changed strategy only with the next leader.
				x.Action = election.None
			}
			if !printedWholeProofs {
				x.ProofOfDeath = nil
			} else if x.ProofOfDeath != nil {
				// Which containers must exit is today's rule, and nothing that was stored.
				x.ProofOfDeath.Sentence, x.ProofOfDeath.Container = "", ""
				if x.ProofOfDeath.Reason == "ContainerDisputed" {
					x.ProofOfDeath.Reason, x.ProofOfDeath.Available = "", true
				}
			}
			for j := range x.Ranking {
				// No release has printed the end of a probation in a field, nor that a candidate is gone.
				x.Ranking[j].Reason, x.Ranking[j].ProbationUntil, x.Ranking[j].Gone = "", nil, false
				// These only break the ties of OldestMinorVersion.
				x.Ranking[j].Keys = slices.DeleteFunc(x.Ranking[j].Keys, func(k explain.Key) bool { return k.Name == "onHoldersNode" || k.Name == "created" })
			}
			if x.Lease != markedByMistake {
				all = append(all, x)
			}
		}
		return all
	}
	now, then := run(t, "explain", "-f", r.file("objects.yaml"), "-o", "json"), r.read(t, "explain.json")
	if !reflect.DeepEqual(decisions(now), holdersFirst(decisions(then))) {
		t.Errorf("explain prints\n%s\nbut the release printed\n%s", now, then)
	}
	now, then = run(t, "history", "crashed", "-f", r.file("objects.yaml"), "-o", "json"), r.read(t, "history.json")
	if !reflect.DeepEqual(decode[[]v1alpha1.LeaseTerm](t, now), decode[[]v1alpha1.LeaseTerm](t, then)) {
		t.Errorf("history prints\n%s\nbut the release printed\n%s", now, then)
	}
}
