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

package simulation

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/lease-coordinator/coordinator/test/internal/upgrade/tools"
)

var update = flag.Bool("update", false, "write the results of the tables that run to "+resultsFile)

const (
	resultsFile   = "testdata/results.tsv"
	resultsHeader = "row\tseconds without a leader\texits\tseconds of skew\twhy it is worse than in the last release\n"
	// lastDigit is slightly more than what rounding can change in a stored result.
	lastDigit = 0.011
)

// rowResult is what one row of a table costs with the coordinator. leaderless and skew are in seconds.
type rowResult struct{ leaderless, exits, skew float64 }

func (r rowResult) String() string {
	return fmt.Sprintf("%.2f\t%.2f\t%.2f", r.leaderless, r.exits, r.skew)
}

// exceeds reports whether r is worse than other in any column.
func (r rowResult) exceeds(other rowResult) bool {
	return r.leaderless > other.leaderless+lastDigit || r.exits > other.exits+lastDigit || r.skew > other.skew+lastDigit
}

func upgradeResult(r tools.Result) rowResult {
	return rowResult{r.Leaderless.Seconds(), float64(r.Changes), r.TooNew.Seconds()}
}

// storedRow is a line of a file of results. reason says why the row may be worse than in the last release, and is written by hand.
type storedRow struct {
	rowResult
	reason string
}

// results maps the name of each row to its line.
type results map[string]storedRow

func readResults(path string) (results, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	rows := results{}
	for line := range strings.Lines(strings.TrimPrefix(string(text), resultsHeader)) {
		var name string
		var r rowResult
		if _, err := fmt.Sscan(line, &name, &r.leaderless, &r.exits, &r.skew); err != nil {
			return nil, fmt.Errorf("%s: %q: %w", path, line, err)
		}
		rows[name] = storedRow{r, strings.Join(strings.Fields(line)[4:], " ")}
	}
	return rows, nil
}

func (rows results) write(path string) error {
	text := []byte(resultsHeader)
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		line := fmt.Sprintf("%s\t%s\t%s", name, rows[name].rowResult, rows[name].reason)
		text = fmt.Appendln(text, strings.TrimSpace(line))
	}
	return os.WriteFile(path, text, 0o600)
}

// committed holds the rows of resultsFile.
var committed struct {
	sync.Mutex
	rows results
}

func TestMain(m *testing.M) {
	var err error
	if committed.rows, err = readResults(resultsFile); err == nil {
		m.Run()
		if *update {
			err = committed.rows.write(resultsFile)
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// checkResult fails the test unless resultsFile has this result. The labels tell the rows of one test apart.
func checkResult(t *testing.T, got rowResult, labels ...string) {
	t.Helper()
	name := strings.Join(append([]string{strings.TrimPrefix(t.Name(), "Test")}, labels...), "/")
	name = strings.ReplaceAll(name, " ", "_")
	committed.Lock()
	defer committed.Unlock()
	switch want, found := committed.rows[name]; {
	case found && !got.exceeds(want.rowResult) && !want.exceeds(got):
	case *update:
		committed.rows[name] = storedRow{rowResult: got}
	default:
		t.Errorf("%s: %s does not have the result %s; run the test with -update, and read the diff", name, resultsFile, got)
	}
}

func TestNoRowIsWorseThanReleased(t *testing.T) {
	commit, err := os.ReadFile("../released/commit")
	if err != nil {
		t.Fatal(err)
	}
	released, err := readResults(fmt.Sprintf("../released/testdata/%.7s/results.tsv", commit))
	if err != nil {
		t.Fatal(err)
	}
	committed.Lock()
	defer committed.Unlock()
	for _, name := range slices.Sorted(maps.Keys(released)) {
		before := released[name].rowResult
		switch row, found := committed.rows[name]; {
		case !found:
			t.Errorf("%s: missing from %s", name, resultsFile)
		case row.exceeds(before) && row.reason == "":
			t.Errorf("%s: %s, but the release has %s", name, row.rowResult, before)
		case !row.exceeds(before) && row.reason != "":
			t.Errorf("%s: no worse than in the release, so remove its reason", name)
		}
	}
}
