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

package cli

import (
	"io"
	"slices"
	"strings"

	"github.com/lease-coordinator/coordinator/internal/console"
)

// printTable prints rows in columns, the first row being the head. If the lines become too long, the widest cells are cut.
func printTable(w io.Writer, limit int, rows [][]string) error {
	columns := make([]int, len(rows[0]))
	total := 2 * (len(columns) - 1)
	for i := range columns {
		for _, row := range rows {
			row[i] = console.Clean(row[i])
			columns[i] = max(columns[i], len([]rune(row[i])))
		}
		total += columns[i]
	}
	for ; total > limit; total-- {
		columns[slices.Index(columns, slices.Max(columns))]--
	}
	var b strings.Builder
	for _, row := range rows {
		var line strings.Builder
		for i, cell := range row {
			if letters := []rune(cell); len(letters) > columns[i] {
				cell = string(letters[:columns[i]-1]) + "…"
			}
			line.WriteString(cell + strings.Repeat(" ", columns[i]-len([]rune(cell))+2))
		}
		b.WriteString(strings.TrimRight(line.String(), " ") + "\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}
