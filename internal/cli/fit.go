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
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

const (
	// tableWidth is the maximum line length of a table whose last column holds a sentence.
	tableWidth = 120
	// minSentenceWidth is the minimum width of that last column.
	minSentenceWidth = 30
)

// processNamePattern matches holder identities of the form HOST_UUID or HOST-UUID. The first group is the host, and the second is the
// separator with the first four digits of the UUID.
var processNamePattern = regexp.MustCompile(`([\w.-]+?)([_-][0-9a-f]{4})[0-9a-f]{4}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// withoutUUIDs returns a function that shortens each holder identity in a text to its host name. If several holders share a host, the start
// of the UUID is kept to distinguish them.
func withoutUUIDs(holders []string) func(string) string {
	holdersPerHost := map[string]int{}
	for _, holder := range slices.Compact(slices.Sorted(slices.Values(holders))) {
		holdersPerHost[strategy.HostOf(holder)]++
	}
	return func(text string) string {
		return processNamePattern.ReplaceAllStringFunc(text, func(name string) string {
			groups := processNamePattern.FindStringSubmatch(name)
			if holdersPerHost[groups[1]] > 1 {
				return groups[1] + groups[2]
			}
			return groups[1]
		})
	}
}

// fitted prints a table whose last column holds a sentence, within tableWidth. If necessary, it wraps the sentences and, on a terminal,
// shortens the longest cells of the other columns. With -o wide or --no-headers, each row is printed in full on one line.
func (o *output) fitted(w io.Writer, rows [][]string) error {
	if o.format == console.Wide || o.noHeaders {
		return o.table(w, rows)
	}
	lastColumn := len(rows[0]) - 1
	widths := make([]int, lastColumn)
	for _, row := range rows {
		for i := range widths {
			widths[i] = max(widths[i], utf8.RuneCountInString(row[i]))
		}
	}
	const columnGap = 2
	excessWidth := columnGap*lastColumn + minSentenceWidth - tableWidth
	for _, width := range widths {
		excessWidth += width
	}
	for range excessWidth {
		widths[slices.Index(widths, slices.Max(widths))]--
	}
	sentenceWidth := minSentenceWidth + max(0, -excessWidth)
	shortened := elided
	if !isTerminal(w) {
		// Another program may look for the name.
		shortened = func(name string, _ int) string { return name }
	}
	var lines [][]string
	for _, row := range rows {
		for i, width := range widths {
			row[i] = shortened(row[i], width)
		}
		words := strings.Split(row[lastColumn], " ")
		for i, word := range words {
			words[i] = shortened(word, sentenceWidth)
		}
		for _, part := range console.Wrap(strings.Join(words, " "), sentenceWidth) {
			lines = append(lines, append(row[:lastColumn:lastColumn], part))
			row = make([]string, lastColumn)
		}
	}
	return o.table(w, lines)
}

// elided shortens a name to width by replacing its middle with "...". The end is kept because that is where the names of replicas differ.
func elided(name string, width int) string {
	const ellipsis = "..."
	runes := []rune(name)
	if len(runes) <= width {
		return name
	}
	keptRunes := width - len(ellipsis)
	return string(runes[:keptRunes/2]) + ellipsis + string(runes[len(runes)-(keptRunes+1)/2:])
}

func isTerminal(w io.Writer) bool {
	file, hasStat := w.(interface{ Stat() (fs.FileInfo, error) })
	if !hasStat {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode()&fs.ModeCharDevice != 0
}
