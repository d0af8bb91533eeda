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

package explain

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Format is how something is printed.
type Format string

// Formats.
const (
	Text Format = "text"
	// Wide is Text with whole names, in lines of any length.
	Wide Format = "wide"
	JSON Format = "json"
	YAML Format = "yaml"
)

// Columns returns how long the lines of a text for people may be. ok is false for the formats that programs read.
func (f Format) Columns() (limit int, ok bool) {
	switch f {
	case Text:
		return console.Width, true
	case Wide:
		return math.MaxInt, true
	}
	return 0, false
}

// ParseFormat returns the format of that name.
func ParseFormat(name string) (Format, error) {
	switch f := Format(name); f {
	case Text, Wide, JSON, YAML:
		return f, nil
	}
	return "", fmt.Errorf("%q is not an output format: must be text, wide, json or yaml", name)
}

// Print prints explanations, each as a document of its own.
func Print(w io.Writer, format Format, explanations ...*Explanation) error {
	for i, x := range explanations {
		var document []byte
		var err error
		if limit, ok := format.Columns(); ok {
			document = x.text(limit)
			if i > 0 {
				document = append([]byte("\n"), document...)
			}
		} else if document, err = Encode(format, x); err != nil {
			return fmt.Errorf("printing lease %s: %w", x.Lease, err)
		} else if format == YAML && i > 0 {
			document = append([]byte("---\n"), document...)
		}
		if _, err := w.Write(document); err != nil {
			return fmt.Errorf("printing lease %s: %w", x.Lease, err)
		}
	}
	return nil
}

// Encode returns a value as an indented JSON or a YAML document, for programs and terminals. Invisible characters are
// escaped in JSON and replaced in YAML, whose plain strings have no escapes.
func Encode(format Format, value any) ([]byte, error) {
	if format == YAML {
		document, err := yaml.Marshal(value)
		return []byte(CleanLines(string(document))), err
	}
	var b bytes.Buffer
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	err := encoder.Encode(value)
	return Escaped(b.Bytes()), err
}

// sourceText says, for people, where a strategy was set.
func sourceText(s strategy.Source) string {
	switch s {
	case strategy.SourceFlag:
		return "set by --lease-strategy"
	case strategy.SourceConfigFile:
		return "set by the configuration file"
	case strategy.SourceLeaseAnnotation:
		return "set by the Lease's annotation " + v1alpha1.StrategyOverrideAnnotation
	case strategy.SourceCandidates:
		return "requested by its candidates"
	}
	return string(s)
}

// Hosts returns a function that prepares a text for people. If there is a limit to the length of lines, it calls processes by their
// hosts, unless two of them have the same.
func Hosts(limit int, names ...string) func(string) string {
	if limit == math.MaxInt {
		return Clean
	}
	slices.Sort(names)
	names = slices.Compact(names)
	on := map[string]int{}
	for _, name := range names {
		on[strategy.HostOf(name)]++
	}
	var pairs []string
	for _, name := range names {
		if host := strategy.HostOf(name); host != "" && on[host] == 1 {
			pairs = append(pairs, name, host)
		}
	}
	hosts := strings.NewReplacer(pairs...)
	return func(text string) string { return Clean(hosts.Replace(text)) }
}

// text returns the explanation for people.
func (x *Explanation) text(limit int) []byte {
	names := []string{x.Holder, x.PreferredHolder, x.RevokedHolder, x.claim.Holder}
	for _, c := range x.Ranking {
		names = append(names, c.Name)
	}
	shown := Hosts(limit, names...)
	head := [][]string{{"Lease:", x.Lease}, {"Strategy:", "none"}, {"Holder:", x.holderText()}}
	if x.Strategy != "" {
		head[1][1] = fmt.Sprintf("%s (%s)", x.Strategy, sourceText(x.StrategySource))
	}
	if x.PreferredHolder != "" {
		head = append(head, []string{"Preferred:", x.PreferredHolder})
	}
	if x.asOf != "" {
		head = append(head, []string{"As of:", fmt.Sprintf("%s, %s", stamp(x.Now.Time), x.asOf)})
	}
	var b bytes.Buffer
	printHead(&b, limit, shown, head)
	if len(x.Ranking) > 0 {
		fmt.Fprintln(&b)
		head := []string{"RANK", "NAME", "STATE"}
		width := 0
		for _, c := range x.Ranking {
			// All ranked candidates have keys of the same names.
			if len(c.Keys) > width {
				head = head[:3]
				for _, k := range c.Keys {
					head = append(head, strings.ToUpper(Clean(k.Name)))
				}
				width = len(c.Keys)
			}
		}
		rows := [][]string{append(head, "WHY")}
		for i, c := range x.Ranking {
			rank := "-"
			if c.Admissible && x.ranked {
				rank = fmt.Sprint(i + 1)
			}
			cells := []string{rank, c.Name, string(c.State)}
			for _, k := range c.Keys {
				text := fmt.Sprint(k.Value)
				if k.Name == priorityKey && c.PriorityUntil != nil {
					text += fmt.Sprintf(" (%s left)", Rounded(c.PriorityUntil.Sub(x.Now.Time)))
				}
				cells = append(cells, text)
			}
			for range width - len(c.Keys) {
				cells = append(cells, "-")
			}
			rows = append(rows, append(cells, c.Reason))
		}
		printTable(&b, limit, shown, rows)
	}
	fmt.Fprintln(&b)
	PrintLines(&b, limit, "Next: "+shown(x.Sentence))
	if x.RevisitAt == nil {
		fmt.Fprintln(&b, "Decides again when something changes.")
	} else {
		fmt.Fprintf(&b, "Decides again %s, at %s, or when something changes.\n", relative(x.RevisitAt.Sub(x.Now.Time)), stamp(x.RevisitAt.Time))
	}
	for _, warning := range x.Warnings {
		PrintLines(&b, limit, "Warning: "+shown(warning))
	}
	return b.Bytes()
}

// printHead prints rows of a label and a text, in lines that are no longer than the limit.
func printHead(b *bytes.Buffer, limit int, shown func(string) string, rows [][]string) {
	width := 0
	for _, row := range rows {
		width = max(width, len(row[0]))
	}
	for _, row := range rows {
		label := row[0]
		for _, line := range console.Wrap(shown(row[1]), limit-width-2) {
			fmt.Fprintf(b, "%-*s  %s\n", width, label, line)
			label = ""
		}
	}
}

// printTable prints rows in columns, under a head. If the lines become too long, the last cell of each row is put below it, and then
// columns are left out that are the same for all, from the right.
func printTable(b *bytes.Buffer, limit int, shown func(string) string, rows [][]string) {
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
	for i, line := range console.Wrap(rest, limit-len(indent)-2) {
		if i == 1 {
			indent += "  "
		}
		fmt.Fprintln(b, indent+line)
	}
}

func (x *Explanation) holderText() string {
	switch {
	case x.Holder == "" && x.claim.Holder != "":
		return fmt.Sprintf("none, but the claim of %s %s", Clean(x.claim.Holder), x.claimText())
	case x.Holder == "":
		return "none"
	case x.Holder == v1alpha1.RevokedHolder:
		former := "the former leader"
		if x.RevokedHolder != "" {
			former = Clean(x.RevokedHolder)
		}
		return fmt.Sprintf("none: the term of %s was ended %s ago, and its claim %s", former, Rounded(x.Now.Sub(x.claim.Seen)), x.claimText())
	}
	holder := Clean(x.Holder)
	isCandidate := slices.ContainsFunc(x.Ranking, func(c Standing) bool { return c.Name == x.Holder })
	if !isCandidate && len(x.Ranking) > 0 && x.Reason != election.ReasonExcluded && x.Now.Time.Before(x.claim.End()) {
		holder += ", which is not a candidate"
	}
	return fmt.Sprintf("%s (renewed %s ago; its claim %s)", holder, Rounded(x.Now.Sub(x.claim.Seen)), x.claimText())
}

func (x *Explanation) claimText() string {
	left := x.claim.End().Sub(x.Now.Time)
	if left <= 0 {
		return fmt.Sprintf("ran out %s ago", Rounded(-left))
	}
	return fmt.Sprintf("runs out in %s", Rounded(left))
}

func relative(d time.Duration) string {
	if d <= 0 {
		return "at once"
	}
	return "in " + Rounded(d)
}

// Rounded formats a duration as precisely as people need it.
func Rounded(d time.Duration) string {
	switch {
	case d >= 10*time.Second:
		d = d.Round(time.Second)
	case d >= time.Second:
		d = d.Round(100 * time.Millisecond)
	default:
		d = d.Round(time.Millisecond)
	}
	text := d.String()
	// 15m0s says no more than 15m.
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}

// Clean replaces characters in objects that could move the reader's cursor, shift the cells of a table, or reverse the
// direction of the text that follows.
func Clean(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsGraphic(r) {
			return unicode.ReplacementChar
		}
		return r
	}, text)
}

// CleanLines is Clean for a text of several lines.
func CleanLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = Clean(line)
	}
	return strings.Join(lines, "\n")
}

// Escaped returns JSON, or lines of a log, with invisible characters escaped. Outside strings there are none but tabs
// and line breaks.
func Escaped(document []byte) []byte {
	var b bytes.Buffer
	for _, r := range string(document) {
		if r == '\n' || r == '\t' || unicode.IsGraphic(r) {
			b.WriteRune(r)
			continue
		}
		for _, unit := range utf16.Encode([]rune{r}) {
			fmt.Fprintf(&b, `\u%04x`, unit)
		}
	}
	return b.Bytes()
}
