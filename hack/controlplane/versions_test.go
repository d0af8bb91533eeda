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
	"os"
	"regexp"
	"testing"
)

// modulesOf returns what the pattern's first two groups capture in a go.mod: a module, and the word after it.
func modulesOf(t *testing.T, file, pattern string) map[string]string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	modules := map[string]string{}
	for _, match := range regexp.MustCompile("(?m)"+pattern).FindAllStringSubmatch(string(text), -1) {
		modules[match[1]] = match[2]
	}
	if len(modules) == 0 {
		t.Fatalf("nothing in %s matches %s", file, pattern)
	}
	return modules
}

// Go compiles a package again for each version of anything that it imports. That only costs time, and Dependabot does not update this
// module, so no landing runs this test.
func TestControlPlaneSharesVersionsWithTheRoot(t *testing.T) {
	const requirement = `^\t(\S+) (v\S+)`
	root, replaced := modulesOf(t, "../../go.mod", requirement), modulesOf(t, "go.mod", `^\t(\S+) (=>)`)
	for module, pinned := range modulesOf(t, "go.mod", requirement) {
		if want, shared := root[module]; shared && pinned != want && replaced[module] == "" {
			t.Errorf("the root has another version than %s %s; run: go get -C hack/controlplane %[1]s@%[3]s", module, pinned, want)
		}
	}
}
