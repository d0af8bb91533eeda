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

// PrintHead prints rows that consist of a label and a text, and wraps each text to fit maxWidth. formatText converts each text first.
func PrintHead(out *bytes.Buffer, maxWidth int, formatText func(string) string, rows [][]string) {
	labelWidth := 0
	for _, row := range rows {
		labelWidth = max(labelWidth, len(row[0]))
	}
	for _, row := range rows {
		label := row[0]
		for _, line := range Wrap(formatText(row[1]), maxWidth-labelWidth-2) {
			fmt.Fprintf(out, "%-*s  %s\n", labelWidth, label, line)
			label = ""
		}
	}
}

// PrintTable prints rows in aligned columns; the first row is the header, and formatText converts each cell. If a line exceeds maxWidth,
// the last cell of each row moves to a line of its own. If that is not enough, columns with the same value in all rows are dropped,
// starting from the right.
func PrintTable(out *bytes.Buffer, maxWidth int, formatText func(string) string, rows [][]string) {
	renderColumns := func(columns []int) []string {
		var text bytes.Buffer
		table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
		for _, row := range rows {
			for i, column := range columns {
				if i > 0 {
					fmt.Fprint(table, "\t")
				}
				fmt.Fprint(table, formatText(row[column]))
			}
			fmt.Fprintln(table)
		}
		// Writing to a bytes.Buffer cannot fail.
		_ = table.Flush()
		return strings.Split(strings.TrimSuffix(text.String(), "\n"), "\n")
	}
	fits := func(lines []string) bool {
		return !slices.ContainsFunc(lines, func(line string) bool { return utf8.RuneCountInString(line) > maxWidth })
	}
	lastColumn := len(rows[0]) - 1
	columns := make([]int, lastColumn+1)
	for i := range columns {
		columns[i] = i
	}
	if fullLines := renderColumns(columns); fits(fullLines) {
		fmt.Fprintln(out, strings.Join(fullLines, "\n"))
		return
	}
	columns = columns[:lastColumn]
	for i := lastColumn - 1; i >= 0 && !fits(renderColumns(columns)); i-- {
		if len(rows) > 2 && !slices.ContainsFunc(rows[1:], func(row []string) bool { return row[i] != rows[1][i] }) {
			columns = slices.Delete(columns, i, i+1)
		}
	}
	for i, line := range renderColumns(columns) {
		fmt.Fprintln(out, line)
		if i > 0 {
			PrintLines(out, maxWidth, "      "+formatText(rows[i][lastColumn]))
		}
	}
}

// PrintLines prints text wrapped to maxWidth. Continuation lines are indented by two more spaces than the first line.
func PrintLines(out *bytes.Buffer, maxWidth int, text string) {
	content := strings.TrimLeft(text, " ")
	indent := text[:len(text)-len(content)]
	for i, line := range Wrap(content, maxWidth-len(indent)-2) {
		if i == 1 {
			indent += "  "
		}
		fmt.Fprintln(out, indent+line)
	}
}
