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
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

const (
	// tableWidth is how long the lines of a table may be whose rows end in a sentence.
	tableWidth = 120
	// sentenceWidth is how much of that is left for the sentence at least.
	minSentenceWidth = 30
)

// processName matches HOST_UUID and HOST-UUID in a text. Its groups are the host, and the separator with the beginning of the UUID.
var processNamePattern = regexp.MustCompile(`([\w.-]+?)([_-][0-9a-f]{4})[0-9a-f]{4}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// withoutUUIDs returns a function that calls the processes in a text by their hosts. Where several of the holders have the same host,
// the beginning of the UUID tells them apart.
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

// fitted prints a table whose rows end in a sentence, within tableWidth. If need be, the sentences are wrapped in their column, and the longest
// names lose their middle. With -o wide or --no-headers, each row stays one whole line.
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
	var lines [][]string
	for _, row := range rows {
		for i, width := range widths {
			row[i] = elided(row[i], width)
		}
		words := strings.Split(row[lastColumn], " ")
		for i, word := range words {
			words[i] = elided(word, sentenceWidth)
		}
		for _, part := range console.Wrap(strings.Join(words, " "), sentenceWidth) {
			lines = append(lines, append(row[:lastColumn:lastColumn], part))
			row = make([]string, lastColumn)
		}
	}
	return o.table(w, lines)
}

// elided leaves out the middle of a name that is too long: replicas differ at the end.
func elided(name string, width int) string {
	const ellipsis = "..."
	runes := []rune(name)
	if len(runes) <= width {
		return name
	}
	keptRunes := width - len(ellipsis)
	return string(runes[:keptRunes/2]) + ellipsis + string(runes[len(runes)-(keptRunes+1)/2:])
}
