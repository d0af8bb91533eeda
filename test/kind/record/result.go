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

package record

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
)

// Result is what is to be said of one way to elect leaders.
type Result struct {
	// System is the name of that way.
	System   string
	Verdicts []upgrade.Verdict
	Recording
	// Requests are those of the leaders.
	Requests Requests
}

// Story tells the steps and the changes of leader, one to a line, in order of time.
func (r Result) Story() string {
	type entry struct {
		at   time.Time
		text string
	}
	var entries []entry
	for i, s := range r.Steps {
		entries = append(entries, entry{s.Start, fmt.Sprintf("%2d. %s: %s", i+1, s.Node, s.Name)})
	}
	for _, v := range r.Verdicts {
		for i, term := range r.Leaders(v.Component.Lease) {
			text := fmt.Sprintf("    %s: led by %s", v.Component.Kind, who(term))
			if i > 0 {
				change := v.Changes[i-1]
				text = fmt.Sprintf("    %s: %s -> %s, %.1f s with no leader at all (%s)", v.Component.Kind, who(change.From), who(change.To),
					change.Leaderless.Seconds(), cmp.Or(change.Because, "FOR NO REASON"))
			}
			at := term.Start
			if at.Before(r.Start) {
				at = r.Start
			}
			if served := r.Requests.servers(term); served != "" {
				text += "; served by " + served
			}
			entries = append(entries, entry{at, text})
		}
		for _, x := range v.Violations {
			entries = append(entries, entry{x.Start, fmt.Sprintf("    %s: SKEW for %.1f s: %s leads while %s is at %s",
				v.Component.Kind, x.Duration().Seconds(), who(x.Leader), x.APIServer.Node, x.APIServer.Emulation)})
		}
	}
	slices.SortStableFunc(entries, func(a, b entry) int { return a.at.Compare(b.at) })
	var b strings.Builder
	for _, e := range entries {
		fmt.Fprintf(&b, "%+7.1f s  %s\n", e.at.Sub(r.Start).Seconds(), e.text)
	}
	return b.String()
}

func who(t framework.Term) string { return t.Process.Node + " (" + t.Process.Emulation + ")" }

// Leaderless is for how long nobody led a lease within a span of time.
func (r Recording) Leaderless(lease string, within framework.Interval) time.Duration {
	return sum(intersections(r.Gaps(lease), []framework.Interval{within}))
}

// Summary is a table with a row for each component of each result. Its last column counts a leader that cannot reach its kube-apiserver
// as a leader, so it can be less than what the manual calls leaderless; see Downtime.
func Summary(results ...Result) string {
	rows := [][]string{{"elected by", "component", "changes of leader", "strict skew", "local skew", "two leaders", "no leader at all"}}
	for _, r := range results {
		for _, v := range r.Verdicts {
			all := framework.Interval{Start: r.Start, End: r.End}
			rows = append(rows, []string{r.System, string(v.Component.Kind), fmt.Sprint(len(v.Changes)), seconds(v.Skewed()), seconds(v.LocallySkewed()),
				fmt.Sprint(len(v.Overlaps)), seconds(r.Leaderless(v.Component.Lease, all))})
		}
	}
	return table(rows)
}

// Steps is a table with a row for each step, and for how long each component of each result had no leader in it. The results are
// of the same steps.
func Steps(results ...Result) string {
	rows := [][]string{{"step", "took"}}
	for i, r := range results {
		for _, v := range r.Verdicts {
			rows[0] = append(rows[0], r.System+", "+string(v.Component.Kind))
		}
		for n, s := range r.Steps {
			if i == 0 {
				rows = append(rows, []string{s.Node + ": " + s.Name, seconds(s.Duration())})
			}
			if n+1 >= len(rows) {
				break // a run that was cut short comes first
			}
			for _, v := range r.Verdicts {
				rows[n+1] = append(rows[n+1], seconds(r.Leaderless(v.Component.Lease, s.Interval)))
			}
		}
	}
	return table(rows)
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

// table renders rows as Markdown, the first as the heading, so that it can be read as it is and put into a document.
func table(rows [][]string) string {
	var widths []int
	for _, row := range rows {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], len(cell))
		}
	}
	var b strings.Builder
	line := func(cell func(i int) string) {
		for i, width := range widths {
			fmt.Fprintf(&b, "| %-*s ", width, cell(i))
		}
		b.WriteString("|\n")
	}
	for n, row := range rows {
		line(func(i int) string {
			if i < len(row) {
				return row[i]
			}
			return ""
		})
		if n == 0 {
			line(func(i int) string { return strings.Repeat("-", widths[i]) })
		}
	}
	return b.String()
}
