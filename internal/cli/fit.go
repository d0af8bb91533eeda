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
	sentenceWidth = 30
)

// processName matches HOST_UUID and HOST-UUID in a text. Its groups are the host, and the separator with the beginning of the UUID.
var processName = regexp.MustCompile(`([\w.-]+?)([_-][0-9a-f]{4})[0-9a-f]{4}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// withoutUUIDs returns a function that calls the processes in a text by their hosts. Where several of the holders have the same host,
// the beginning of the UUID tells them apart.
func withoutUUIDs(holders []string) func(string) string {
	on := map[string]int{}
	for _, holder := range slices.Compact(slices.Sorted(slices.Values(holders))) {
		on[strategy.HostOf(holder)]++
	}
	return func(text string) string {
		return processName.ReplaceAllStringFunc(text, func(name string) string {
			parts := processName.FindStringSubmatch(name)
			if on[parts[1]] > 1 {
				return parts[1] + parts[2]
			}
			return parts[1]
		})
	}
}

// fitted prints a table whose rows end in a sentence, within tableWidth. If need be, the sentences are wrapped in their column, and the longest
// names lose their middle. With -o wide or --no-headers, each row stays one whole line.
func (o *output) fitted(w io.Writer, rows [][]string) error {
	if o.format == console.Wide || o.noHeaders {
		return o.table(w, rows)
	}
	last := len(rows[0]) - 1
	widths := make([]int, last)
	for _, row := range rows {
		for i := range widths {
			widths[i] = max(widths[i], utf8.RuneCountInString(row[i]))
		}
	}
	const gap = 2
	excess := gap*last + sentenceWidth - tableWidth
	for _, width := range widths {
		excess += width
	}
	for range excess {
		widths[slices.Index(widths, slices.Max(widths))]--
	}
	room := sentenceWidth + max(0, -excess)
	var lines [][]string
	for _, row := range rows {
		for i, width := range widths {
			row[i] = elided(row[i], width)
		}
		words := strings.Split(row[last], " ")
		for i, word := range words {
			words[i] = elided(word, room)
		}
		for _, part := range console.Wrap(strings.Join(words, " "), room) {
			lines = append(lines, append(row[:last:last], part))
			row = make([]string, last)
		}
	}
	return o.table(w, lines)
}

// elided leaves out the middle of a name that is too long: replicas differ at the end.
func elided(name string, width int) string {
	const dots = "..."
	runes := []rune(name)
	if len(runes) <= width {
		return name
	}
	kept := width - len(dots)
	return string(runes[:kept/2]) + dots + string(runes[len(runes)-(kept+1)/2:])
}
