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

package cmdbase

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/election"
)

// PrintTable prints rows in aligned columns. Like kubectl, it never truncates a cell.
func PrintTable(w io.Writer, rows [][]string) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		for i := range row {
			row[i] = console.Clean(row[i])
		}
		fmt.Fprintln(table, strings.Join(row, "\t"))
	}
	return table.Flush()
}

// Warn prints a formatted warning to standard error, wrapped to console.Width.
func Warn(streams console.Streams, format string, args ...any) {
	for _, line := range console.Wrap("warning: "+console.Clean(fmt.Sprintf(format, args...)), console.Width) {
		fmt.Fprintln(streams.ErrOut, line)
	}
}

// Where returns the phrase ` in namespace "NAME"` for a message. It returns "" if namespace is empty, which stands for all namespaces.
func Where(namespace string) string {
	if namespace == "" {
		return ""
	}
	return fmt.Sprintf(" in namespace %q", namespace)
}

// Names returns the sorted names of the candidates, separated by commas, or "none".
func Names(ranking []election.Standing) string {
	var names []string
	for _, candidate := range ranking {
		names = append(names, candidate.Name)
	}
	slices.Sort(names)
	return cmp.Or(strings.Join(slices.Compact(names), ", "), "none")
}
