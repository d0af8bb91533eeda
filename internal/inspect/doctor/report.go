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

package doctor

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
)

// Report has all findings, in the form that -o json prints. Programs read it, so a removal needs an upgrade step.
type Report struct {
	// Server is the API server's address, Version this program's, and Now the API server's time.
	Server  string      `json:"server"`
	Version string      `json:"version"`
	Now     metav1.Time `json:"now"`
	// Summary counts the findings by severity.
	Summary map[checks.Severity]int `json:"summary"`
	// Findings are in the order of the checks, the worst first within each.
	Findings []checks.Finding `json:"findings"`

	// partial is set if the API server has left some request unanswered.
	partial bool
}

// NewReport runs the checks on the facts.
func NewReport(server, version string, facts *checks.Facts) *Report {
	r := &Report{
		Server: server, Version: version, Now: metav1.NewTime(facts.Now.UTC().Truncate(time.Second)),
		Summary:  map[checks.Severity]int{},
		Findings: checks.Examine(facts),
		partial:  len(facts.Unread) > 0,
	}
	for _, s := range checks.Severities() {
		r.Summary[s] = 0
	}
	for _, f := range r.Findings {
		r.Summary[f.Severity]++
	}
	return r
}

// Problems returns the report without what is well, or probably intended. The summary still counts that.
func (r *Report) Problems() *Report {
	problems := *r
	problems.Findings = slices.DeleteFunc(slices.Clone(r.Findings), func(f checks.Finding) bool { return f.Severity == checks.OK || f.Severity == checks.Note })
	return &problems
}

// Exit codes of a report, besides 0. ExitUnchecked is that of every command that cannot find out what it was asked.
const (
	ExitUnchecked = 1
	ExitWarning   = 3
	ExitError     = 4
)

// ExitCode returns the exit code for the worst finding.
func (r *Report) ExitCode() int {
	switch {
	case r.Summary[checks.Error] > 0:
		return ExitError
	case r.Summary[checks.Warning] > 0:
		return ExitWarning
	case r.Summary[checks.Unchecked] > 0:
		return ExitUnchecked
	}
	return 0
}

// Print prints the report.
func (r *Report) Print(w io.Writer, format console.Format) error {
	var document []byte
	if limit, ok := format.Columns(); ok {
		document = r.text(limit)
	} else {
		var err error
		if document, err = console.Encode(format, r); err != nil {
			return fmt.Errorf("printing the report: %w", err)
		}
	}
	if _, err := w.Write(document); err != nil {
		return fmt.Errorf("printing the report: %w", err)
	}
	return nil
}

// most is how many rows of one outcome are printed. Programs get them all.
const most = 10

// unchecked reports whether a finding says what doctor could not find out, rather than what it has found.
func unchecked(f checks.Finding) bool {
	return f.Severity == checks.Unchecked || slices.Contains([]string{"your-rights-missing", "route-not-read", "workloads-not-read"}, f.Outcome)
}

// text formats the report for people: a table with the worst findings first, and another of what was not checked.
func (r *Report) text(limit int) []byte {
	all := slices.Clone(r.Findings)
	slices.SortStableFunc(all, func(a, b checks.Finding) int {
		return cmp.Compare(slices.Index(checks.Severities(), a.Severity), slices.Index(checks.Severities(), b.Severity))
	})
	// Slow writes come first, since they may be the cause of every error.
	if i := slices.IndexFunc(all, func(f checks.Finding) bool { return f.Outcome == "writes-slow" }); i > 0 {
		all = slices.Concat(all[i:i+1], all[:i], all[i+1:])
	}
	var found, unknown []checks.Finding
	for _, f := range all {
		if unchecked(f) {
			unknown = append(unknown, f)
		} else {
			found = append(found, f)
		}
	}
	var b bytes.Buffer
	fmt.Fprintf(&b, "%s at %s, by lease-coordinator %s\n\n", console.Clean(r.Server), r.Now.UTC().Format(time.RFC3339), r.Version)
	noProblems, notChecked := "No problems found.", "Not checked, usually for lack of a permission. These are not problems:"
	if r.partial && len(unknown) > 0 {
		noProblems = "No problems found by the checks that could be made."
		notChecked = "The report is incomplete: some requests failed or took too long. Not checked:"
	}
	if len(found) > 0 {
		printFindings(&b, limit, "FOUND", found)
	} else {
		fmt.Fprintln(&b, noProblems)
	}
	if len(unknown) > 0 {
		fmt.Fprintf(&b, "\n%s\n\n", notChecked)
		printFindings(&b, limit, "WHY", unknown)
	}
	var counts []string
	for _, s := range checks.Severities() {
		count := fmt.Sprintf("%d %s", r.Summary[s], s)
		if isNoun := s != checks.OK && s != checks.Unchecked; isNoun && r.Summary[s] != 1 {
			count += "s"
		}
		counts = append(counts, count)
	}
	fmt.Fprintf(&b, "\n%s\n", strings.Join(counts, ", "))
	if isShortened := r.Summary[checks.OK] > 0 && !slices.ContainsFunc(all, func(f checks.Finding) bool { return f.Severity == checks.OK }); isShortened {
		fmt.Fprintln(&b, "To see the notes and the checks that passed, use --problems-only=false.")
	}
	return b.Bytes()
}

// printFindings prints a table whose last column has the heading.
func printFindings(b *bytes.Buffer, limit int, heading string, findings []checks.Finding) {
	second := len("CHECK")
	for _, f := range findings {
		second = max(second, len(f.Check))
	}
	columns := func(state, check string) string {
		return fmt.Sprintf("%-*s  %-*s  ", len(checks.Unchecked), state, second, check)
	}
	indent := columns("", "")
	row := func(start, text string) {
		// The error of a refused expression has several lines.
		for paragraph := range strings.SplitSeq(console.CleanLines(text), "\n") {
			for _, line := range console.Wrap(paragraph, limit-len(indent)) {
				fmt.Fprintf(b, "%s%s\n", start, line)
				start = indent
			}
		}
	}
	row(columns("STATE", "CHECK"), heading)
	said := ""
	for i := 0; i < len(findings); {
		f := findings[i]
		same := i
		for same < len(findings) && findings[same].Check == f.Check && findings[same].Outcome == f.Outcome && f.Outcome != "" {
			same++
		}
		same = max(same, i+1)
		for j, f := range findings[i:same] {
			if j == most {
				row(indent, fmt.Sprintf("... and %d more like this; -o json has them all.", same-i-most))
				break
			}
			text := f.Found
			if f.Severity == checks.Unchecked && text == said {
				// One missing right prevents many checks.
				text = "not checked: as above"
			}
			said = f.Found
			if f.Object != "" {
				text = f.Object + ": " + text
			}
			row(columns(string(f.Severity), f.Check), text)
			last := j == min(same-i, most)-1
			// It is the same for all findings of one outcome.
			if f.Outcome != "" && last {
				row(indent, "Finding: "+f.Outcome)
			}
			if f.Impact != "" && last {
				row(indent, "Impact: "+f.Impact)
			}
			if f.Remedy != "" && (last || f.Remedy != findings[i+j+1].Remedy) {
				row(indent, "Remedy: "+f.Remedy)
			}
		}
		i = same
	}
}
