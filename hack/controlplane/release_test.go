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
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// goCommand returns the go command and this folder.
func goCommand(t *testing.T) (command, dir string) {
	t.Helper()
	command, err := exec.LookPath("go")
	if err != nil {
		t.Skip("no go command:", err)
	}
	dir, err = os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	return command, dir
}

// The real module files must keep satisfying the code beside them.
func TestEveryReleaseIsWhole(t *testing.T) {
	command, dir := goCommand(t)
	all, err := releases(t.Context(), command, dir)
	if err != nil {
		t.Fatal(err)
	}
	if len(all) < 2 {
		t.Errorf("%d releases are pinned; an upgrade needs two", len(all))
	}
	seen := map[string]string{}
	for _, r := range all {
		t.Run(r.file, func(t *testing.T) {
			if other := seen[r.kubernetes]; other != "" {
				t.Errorf("%s pins %s too", other, r.kubernetes)
			}
			seen[r.kubernetes] = r.file
			// make controlplane-previous goes by the name.
			if r.file != defaultFile && r.file != r.minor()+".mod" {
				t.Errorf("it pins %s and should be called %s.mod", r.kubernetes, r.minor())
			}
			var module struct {
				Tool    []struct{ Path string }
				Replace []struct {
					New struct{ Path, Version string }
				}
			}
			if err := json.Unmarshal(r.gomod, &module); err != nil {
				t.Fatal(err)
			}
			// `go mod tidy` keeps what tools need, and nothing else.
			var tools, wanted []string
			for _, tool := range module.Tool {
				tools = append(tools, tool.Path)
			}
			for _, c := range slices.Concat(controlPlane.components, nodePrograms.components) {
				wanted = append(wanted, c.pkg)
			}
			slices.Sort(tools)
			slices.Sort(wanted)
			if !slices.Equal(tools, wanted) {
				t.Errorf("its tools are %q, want %q", tools, wanted)
			}
			// A published staging module is v0.37.3 where Kubernetes is v1.37.3; one left behind in a bump
			// would build, and lie about its version.
			staging := "v0" + strings.TrimPrefix(r.kubernetes, "v1")
			if len(module.Replace) == 0 {
				t.Error("it replaces nothing")
			}
			for _, replace := range module.Replace {
				if replace.New.Version != staging {
					t.Errorf("it replaces by %s %s, not %s", replace.New.Path, replace.New.Version, staging)
				}
			}
		})
	}
}

func TestVersionChoosesTheModuleFile(t *testing.T) {
	command, dir := goCommand(t)
	all, err := releases(t.Context(), command, dir)
	if err != nil {
		t.Fatal(err)
	}
	folders := map[string]bool{}
	for _, r := range all {
		for _, version := range []string{r.kubernetes, r.minor()} {
			got, err := readRecipe(t.Context(), command, version, controlPlane)
			if err != nil {
				t.Fatal(err)
			}
			if got.file != r.file {
				t.Errorf("-version %s chooses %s, not %s", version, got.file, r.file)
			}
			args, err := got.buildArgs(controlPlane.components[0], "out")
			if err != nil {
				t.Fatal(err)
			}
			if given := slices.Contains(args, "-modfile="+r.file); given != (r.file != defaultFile) {
				t.Errorf("%s is built by: go %s", version, strings.Join(args, " "))
			}
			folders[got.name()] = true
		}
	}
	if len(folders) != len(all) {
		t.Errorf("%d releases are built into %d folders", len(all), len(folders))
	}

	for _, version := range []string{"v1.0.0", "v1.3", "v1"} {
		_, err := findRelease(t.Context(), command, dir, version)
		if err == nil {
			t.Errorf("-version %s is accepted", version)
			continue
		}
		for _, r := range all {
			if !strings.Contains(err.Error(), r.kubernetes) {
				t.Errorf("the error lacks the pinned %s: %v", r.kubernetes, err)
			}
		}
	}
}

func TestNodeProgramsHaveAFolderOfTheirOwn(t *testing.T) {
	root := t.TempDir()
	planes := []*plane{newPlane(testRecipe(t), root), newPlane(testRecipeOf(t, nodePrograms), root)}
	if name := filepath.Base(planes[1].home); !strings.HasPrefix(name, "kubernetes-v1.37.3_node_linux-amd64_") {
		t.Errorf("the folder is called %s", name)
	}
	for _, p := range planes {
		b := builder{plane: p, report: newReporter(newScreen()), plan: nothing, compile: install}
		if err := b.build(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	var printed bytes.Buffer
	if err := printResult(&printed, "json", planes); err != nil {
		t.Fatal(err)
	}
	var got map[string]string
	if err := json.Unmarshal(printed.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	for _, p := range planes {
		for _, c := range p.recipe.set.components {
			if want := filepath.Join(p.home, c.name); got[c.name] != want {
				t.Errorf("%s is %q, want %q", c.name, got[c.name], want)
			}
		}
	}
}

func TestReleaseCandidate(t *testing.T) {
	chosen, err := parseRelease("v1.38.mod", []byte(`{"Module": {"Path": "`+modulePath+`"},
		"Require": [{"Path": "`+kubernetesModule+`", "Version": "v1.38.0-rc.0"}, {"Path": "`+etcdModule+`", "Version": "v3.7.0"}]}`))
	if err != nil {
		t.Fatal(err)
	}
	if chosen.minor() != "v1.38" {
		t.Errorf("it counts as %s", chosen.minor())
	}
	if said := versionPattern.FindString("Kubernetes v1.38.0-rc.0\n"); said != chosen.kubernetes {
		t.Errorf("its binaries seem to be %s", said)
	}
}
