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
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
)

// inheritance is what a program of somebody else has to do with.
type inheritance struct {
	// required are the modules in its go.mod once that is tidy: what it builds with, keeps up to date and has scanned.
	required []string
	// graph are all the modules that the go command has read the go.mod of: what lists of dependencies may show.
	graph []string
}

// checkImporters compares two programs that differ in nothing but that one imports the library for candidates.
func checkImporters(t *tree) ([]finding, error) {
	without, err := inheritanceOf(t, controllerImports)
	if err != nil {
		return nil, err
	}
	with, err := inheritanceOf(t, append([]string{library}, controllerImports...))
	if err != nil {
		return nil, err
	}
	return inherited(without, with), nil
}

// inheritanceOf makes a module of a program with these imports, with the versions that this module has.
func inheritanceOf(t *tree, imports []string) (*inheritance, error) {
	dir, err := os.MkdirTemp("", "importer-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	source := "package main\n\nimport (\n\t_ \"" + strings.Join(imports, "\"\n\t_ \"") + "\"\n)\n\nfunc main() {}\n"
	if err := os.WriteFile(dir+"/main.go", []byte(source), 0o644); err != nil {
		return nil, err
	}
	// The sums that are known need not be asked for.
	sums, err := t.read("go.sum")
	if err != nil {
		return nil, err
	}
	if err := os.WriteFile(dir+"/go.sum", sums, 0o644); err != nil {
		return nil, err
	}
	versions, err := output(t.root, "go", append([]string{"list", "-m", "-f", "-require={{.Path}}@{{.Version}}"}, controllerModules...)...)
	if err != nil {
		return nil, err
	}
	edit := append([]string{"mod", "edit", "-replace=" + modulePath + "=" + t.root}, strings.Fields(versions)...)
	for _, args := range [][]string{{"mod", "init", "example.com/importer"}, edit, {"mod", "tidy"}} {
		if _, err := output(dir, "go", args...); err != nil {
			return nil, err
		}
	}
	file, err := output(dir, "go", "mod", "edit", "-json")
	if err != nil {
		return nil, err
	}
	var module struct{ Require []struct{ Path string } }
	if err := json.Unmarshal([]byte(file), &module); err != nil {
		return nil, err
	}
	i := &inheritance{}
	for _, r := range module.Require {
		i.required = append(i.required, r.Path)
	}
	graph, err := output(dir, "go", "list", "-m", "-f", "{{.Path}}", "all")
	i.graph = strings.Fields(graph)
	return i, err
}

// inherited returns the modules that a program gets by importing the library, besides this one.
func inherited(without, with *inheritance) []finding {
	var findings []finding
	for _, module := range with.required {
		excepted := module == alsoRequired && slices.Contains(without.graph, module) || slices.Contains(without.required, ofNewerReleases[module])
		if module != modulePath && !excepted && !slices.Contains(without.required, module) {
			findings = append(findings, finding{"go.mod", fmt.Sprintf("who imports %s has to require %s as well", library, module)})
		}
	}
	for _, module := range with.graph {
		if module != modulePath && !slices.Contains(without.graph, module) && !slices.Contains(with.required, module) && graphOnly[module] == "" {
			findings = append(findings, finding{"go.mod", fmt.Sprintf("who imports %s finds %s among its modules", library, module)})
		}
	}
	return findings
}
