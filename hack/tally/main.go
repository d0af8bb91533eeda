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

// Command tally sums up files with the output of go test -json: it lists the tests that were skipped in every run, with their
// reasons, and counts all. It fails if a test or a package failed, or if no test passed.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "tally:", err)
		os.Exit(1)
	}
}

func run(files []string) error {
	all := results{}
	for _, name := range files {
		file, err := os.Open(name)
		if err != nil {
			return err
		}
		if err := errors.Join(all.read(file), file.Close()); err != nil {
			return fmt.Errorf("reading %s: %w", name, err)
		}
	}
	text, err := all.summary()
	fmt.Print(text)
	return err
}

// outcome of a test. Of several runs, the highest counts.
type outcome int

const (
	skipped outcome = iota + 1
	passed
	failed
)

var outcomes = map[string]outcome{"skip": skipped, "pass": passed, "fail": failed}

type result struct {
	outcome outcome
	lastLog string
}

// results are by package and test.
type results map[string]result

func (all results) read(r io.Reader) error {
	for events := json.NewDecoder(r); events.More(); {
		var e struct{ Action, Package, Test, Output string }
		if err := events.Decode(&e); err != nil {
			return err
		}
		if e.Test == "" && e.Action != "fail" {
			continue
		}
		name := strings.TrimPrefix(e.Package, "github.com/lease-coordinator/coordinator/") + " " + e.Test
		r := all[name]
		r.outcome = max(r.outcome, outcomes[e.Action])
		if _, logged, ok := strings.Cut(e.Output, ".go:"); ok {
			_, r.lastLog, _ = strings.Cut(strings.TrimSpace(logged), " ")
		}
		all[name] = r
	}
	return nil
}

func (all results) summary() (string, error) {
	var text strings.Builder
	counts := map[outcome]int{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		r := all[name]
		counts[r.outcome]++
		if r.outcome == skipped {
			fmt.Fprintf(&text, "skipped: %s: %s\n", name, r.lastLog)
		}
	}
	fmt.Fprintf(&text, "%d passed, %d failed, %d skipped\n", counts[passed], counts[failed], counts[skipped])
	if counts[failed] > 0 || counts[passed] == 0 {
		return text.String(), errors.New("the tests did not pass")
	}
	return text.String(), nil
}
