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
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	testfacts "github.com/lease-coordinator/coordinator/test/e2e/compatibility"
)

// compatibility reads what go test -json prints, prints what go test -v would have, and writes the part of the page that the
// tests' facts make, or compares it to the one that is there. It fails if a test failed, or the page says something else.
func compatibility(stream io.Reader, text io.Writer, file string, check, pods bool) error {
	told, failed, err := testfacts.Read(stream, text)
	switch {
	case err != nil:
		return err
	case len(failed) > 0:
		return fmt.Errorf("%s not compared with the tests, since some failed:\n%s", file, strings.Join(failed, "\n"))
	case len(told) == 0 && pods && check:
		return nil // Only some tests of clusters were run, and none of them was of this.
	case len(told) == 0:
		return errors.New("no test told anything")
	}
	there, err := os.ReadFile(file)
	if err != nil && (check || !errors.Is(err, os.ErrNotExist)) {
		return err
	}
	ofProcesses, ofReleases, ofPods := testfacts.Parts(string(there))
	writer, partial := "make compatibility", true
	switch {
	case pods:
		ofPods, writer = testfacts.Pods(told), "make test-kind CHECK="
	case strings.HasPrefix(told[0].Test, "TestReleases/"):
		if check {
			told = testfacts.WithoutUnclaimed(ofReleases, told)
		}
		ofReleases = testfacts.Releases(ofReleases, told)
		writer = "make test-releases CHECK=, with all RELEASES,"
	default:
		partial = false
		if ofProcesses, err = testfacts.Page(told); err != nil {
			return err
		}
	}
	page := ofProcesses + ofReleases + ofPods
	if !check {
		return os.WriteFile(file, []byte(page), 0o644)
	}
	if partial {
		// Not every machine runs all of these tests, so other lines may be there.
		page = string(there) + page
	}
	difference := differences(string(there), page)
	if string(there) == page || partial && difference == "" {
		return nil
	}
	return fmt.Errorf("%s is not what the tests saw (%s writes it anew):\n%s", file, writer, difference)
}

// differences returns the lines that only one of the two has.
func differences(old, new string) string {
	was, is := strings.Split(old, "\n"), strings.Split(new, "\n")
	var lines []string
	for _, l := range was {
		if !slices.Contains(is, l) {
			lines = append(lines, "-"+l)
		}
	}
	for _, l := range is {
		if !slices.Contains(was, l) {
			lines = append(lines, "+"+l)
		}
	}
	return strings.Join(lines, "\n")
}
