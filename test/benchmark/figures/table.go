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

package figures

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
)

// result is an entry of the results file: a figure, or a row of any other table by its headings.
type result struct {
	*Figure
	Benchmark string            `json:"benchmark"`
	Row       map[string]string `json:"row,omitempty"`
}

// printed is what this process has printed.
var printed []result

// Table takes lines of tab-separated cells, the headings first. Not safe for concurrent use, even with another Table.
type Table struct {
	bytes.Buffer
	to io.Writer
}

// NewTable returns a table that prints to w.
func NewTable(w io.Writer) *Table { return &Table{to: w} }

// Flush prints the table, and keeps its rows for Save.
func (t *Table) Flush() error {
	head, body, _ := strings.Cut(t.String(), "\n")
	headings := strings.Split(head, "\t")
	for line := range strings.Lines(body) {
		row := map[string]string{}
		for i, cell := range strings.SplitN(strings.TrimSuffix(line, "\n"), "\t", len(headings)) {
			if cell != "" {
				row[headings[i]] = cell
			}
		}
		printed = append(printed, result{Row: row})
	}
	aligned := tabwriter.NewWriter(t.to, 0, 0, 2, ' ', 0)
	_, err := t.WriteTo(aligned)
	return errors.Join(err, aligned.Flush())
}

// Save replaces one benchmark's rows in the results file, and keeps those of the others.
func Save(path, benchmark string) error {
	var all []result
	data, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(data, &all)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("reading %s: %w", path, err)
	}
	all = slices.DeleteFunc(all, func(r result) bool { return cmp.Or(r.Benchmark, "bench") == benchmark })
	for _, r := range printed {
		r.Benchmark = benchmark
		all = append(all, r)
	}
	if data, err = json.MarshalIndent(all, "", "  "); err != nil {
		return err
	}
	return os.WriteFile(path, append(data, '\n'), 0o644)
}
