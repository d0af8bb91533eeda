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
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	testfacts "github.com/lease-coordinator/coordinator/test/e2e/compatibility"
)

func TestCompatibility(t *testing.T) {
	file := filepath.Join(t.TempDir(), "page.md")
	stream := func(outcome testfacts.Outcome, result string) string {
		fact := testfacts.Fact{
			Version: "1.37", Coordinator: testfacts.Ours,
			Candidates: testfacts.Library, Outcome: outcome,
		}
		return fmt.Sprintf(`{"Action":"attr","Test":"TestA","Key":"compatibility","Value":%q}
{"Action":%q,"Test":"TestA"}
`, fact.Value(), result)
	}
	pods := false
	try := func(stream string, check bool) error {
		return compatibility(strings.NewReader(stream), new(bytes.Buffer), file, check, pods)
	}
	if err := try(stream(testfacts.Fields, "pass"), true); !os.IsNotExist(err) {
		t.Errorf("compared with a page that is not there: %v", err)
	}
	if err := try(stream(testfacts.Fields, "pass"), false); err != nil {
		t.Fatal(err)
	}
	if err := try(stream(testfacts.Fields, "pass"), true); err != nil {
		t.Errorf("the same again: %v", err)
	}
	if err := try(stream(testfacts.Revoked, "pass"), true); err == nil ||
		!strings.Contains(err.Error(), "-| ours | 1.37 | off | none | – | – | – | fields | – |\n+| ours | 1.37 | off | none | – | – | – | revoked | – |") {
		t.Errorf("another outcome: %v", err)
	}
	if err := try(stream(testfacts.Revoked, "fail"), false); err == nil || !strings.Contains(err.Error(), "TestA") {
		t.Errorf("a test that failed: %v", err)
	}
	if err := try("", false); err == nil {
		t.Error("a page of nothing")
	}

	// The two parts of the page are written apart, and neither changes the other.
	pods = true
	if err := try(stream(testfacts.Revoked, "pass"), false); err != nil {
		t.Fatal(err)
	}
	if err := try(stream(testfacts.Revoked, "pass"), true); err != nil {
		t.Errorf("the same again on clusters of kind: %v", err)
	}
	if err := try(stream(testfacts.Waits, "pass"), true); err == nil || !strings.HasSuffix(err.Error(), "\n+| ours | 1.37 | off | none | candidate library | waits |") {
		t.Errorf("another outcome on clusters of kind: %v", err)
	}
	pods = false
	if err := try(stream(testfacts.Fields, "pass"), true); err != nil {
		t.Errorf("the same again, beside what clusters of kind have told: %v", err)
	}
}

// Adoption is recorded one release at a time, and a release that the page makes no claim about cannot fail the check.
func TestCompatibilityOfAdoption(t *testing.T) {
	file := filepath.Join(t.TempDir(), "page.md")
	try := func(version string, candidates testfacts.Candidates, outcome testfacts.Outcome, check bool) error {
		fact := testfacts.Fact{Version: version, Coordinator: testfacts.Ours, Candidates: candidates, Outcome: outcome}
		stream := fmt.Sprintf(`{"Action":"attr","Test":"TestReleases/a","Key":"compatibility","Value":%q}
{"Action":"pass","Test":"TestReleases/a"}
`, fact.Value())
		return compatibility(strings.NewReader(stream), new(bytes.Buffer), file, check, false)
	}
	if err := errors.Join(
		try("1.30", testfacts.Library, testfacts.Annotation, false),
		try("1.30", testfacts.Adopted, testfacts.Revoked, false),
		try("1.32", testfacts.Adopted, testfacts.Revoked, false),
	); err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"| ours | 1.30 | off | none | candidate library | annotation |\n\n### Adoption\n",
		"| 1.30 | passed | revoked |\n| 1.31 | not run | – |\n| 1.32 | passed | revoked |\n",
	} {
		if !strings.Contains(string(page), want) {
			t.Errorf("the page does not have\n%s\nin\n%s", want, page)
		}
	}
	if err := try("1.30", testfacts.Adopted, testfacts.Revoked, true); err != nil {
		t.Errorf("the same again: %v", err)
	}
	if err := try("1.31", testfacts.Adopted, testfacts.Revoked, true); err != nil {
		t.Errorf("a release that the page lists as not run: %v", err)
	}
	if err := try("1.30", testfacts.Adopted, testfacts.Waits, true); err == nil || !strings.HasSuffix(err.Error(), "\n+| 1.30 | passed | waits |") {
		t.Errorf("another outcome: %v", err)
	}
}
