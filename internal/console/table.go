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

package console

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"unicode/utf8"
)

// PrintHead prints rows of a label and a text, in lines that are no longer than the limit.
func PrintHead(b *bytes.Buffer, limit int, shown func(string) string, rows [][]string) {
	width := 0
	for _, row := range rows {
		width = max(width, len(row[0]))
	}
	for _, row := range rows {
		label := row[0]
		for _, line := range Wrap(shown(row[1]), limit-width-2) {
			fmt.Fprintf(b, "%-*s  %s\n", width, label, line)
			label = ""
		}
	}
}

// PrintTable prints rows in columns, under a head. If the lines become too long, the last cell of each row is put below it, and then
// columns are left out that are the same for all, from the right.
func PrintTable(b *bytes.Buffer, limit int, shown func(string) string, rows [][]string) {
	lines := func(columns []int) []string {
		var text bytes.Buffer
		table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
		for _, row := range rows {
			for i, column := range columns {
				if i > 0 {
					fmt.Fprint(table, "\t")
				}
				fmt.Fprint(table, shown(row[column]))
			}
			fmt.Fprintln(table)
		}
		// Its writer is a buffer, which takes everything.
		_ = table.Flush()
		return strings.Split(strings.TrimSuffix(text.String(), "\n"), "\n")
	}
	fits := func(lines []string) bool {
		return !slices.ContainsFunc(lines, func(line string) bool { return utf8.RuneCountInString(line) > limit })
	}
	last := len(rows[0]) - 1
	columns := make([]int, last+1)
	for i := range columns {
		columns[i] = i
	}
	if all := lines(columns); fits(all) {
		fmt.Fprintln(b, strings.Join(all, "\n"))
		return
	}
	columns = columns[:last]
	for i := last - 1; i >= 0 && !fits(lines(columns)); i-- {
		if len(rows) > 2 && !slices.ContainsFunc(rows[1:], func(row []string) bool { return row[i] != rows[1][i] }) {
			columns = slices.Delete(columns, i, i+1)
		}
	}
	for i, line := range lines(columns) {
		fmt.Fprintln(b, line)
		if i > 0 {
			PrintLines(b, limit, "      "+shown(rows[i][last]))
		}
	}
}

// PrintLines prints a text in lines that are no longer than the limit. Those that continue one are indented further.
func PrintLines(b *bytes.Buffer, limit int, text string) {
	rest := strings.TrimLeft(text, " ")
	indent := text[:len(text)-len(rest)]
	for i, line := range Wrap(rest, limit-len(indent)-2) {
		if i == 1 {
			indent += "  "
		}
		fmt.Fprintln(b, indent+line)
	}
}
