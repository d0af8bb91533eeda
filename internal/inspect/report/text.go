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

package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// String returns the seconds to a tenth or, below one, to a thousandth.
func (s Seconds) String() string {
	if d := time.Duration(s); d < time.Second {
		return d.Round(time.Millisecond).String()
	}
	return time.Duration(s).Round(100 * time.Millisecond).String()
}

// Rows returns a heading, and a row for each lease.
func (r *Report) Rows(withNamespaces bool) [][]string {
	rows := [][]string{{"LEASE", "COVERED SINCE", "CHANGES", "UNKNOWN", "LEADERLESS", "LONGEST", "PLAIN", "CAUSES"}}
	isDryRun := r.Total != nil && r.Total.Adopted != nil
	if isDryRun {
		rows[0] = append(rows[0], "ADOPTED")
	}
	for _, l := range r.Leases {
		name := l.Name
		if withNamespaces {
			name = l.Namespace + "/" + name
		}
		row := append([]string{name}, l.cells()...)
		if isDryRun {
			row = append(row, l.Adopted.String())
		}
		rows = append(rows, row)
	}
	return rows
}

func (f *Figures) cells() []string {
	if f == nil || f.CoveredSince == nil && f.Changes == 0 {
		return slices.Repeat([]string{"?"}, 7)
	}
	since, times := "?", []string{"?", "?", "?"}
	if f.CoveredSince != nil {
		since = protocol.Timestamp(f.CoveredSince.Time)
	}
	if !f.areAllGapsUnknown() {
		times = []string{f.Leaderless.String(), f.LongestGap.String(), f.Plain.String()}
	}
	return slices.Concat([]string{since, strconv.Itoa(f.Changes), strconv.Itoa(f.UnknownGaps)}, times, []string{cmp.Or(f.causesText(), "-")})
}

func (f *Figures) areAllGapsUnknown() bool {
	return f.UnknownGaps > 0 && f.UnknownGaps >= f.Changes && f.Leaderless == 0
}

func (f *Figures) causesText() string { return strings.Join(protocol.Counted(f.Causes), ", ") }

// Sentences say what the total is.
func (r *Report) Sentences() []string {
	t := r.Total
	switch {
	case t == nil:
		return []string{"Total: unknown, since " + r.Unknown + "."}
	case t.Changes == 0 && t.CoveredSince == nil:
		return []string{"Total: unknown, since no term is recorded."}
	}
	total := "Total"
	if t.CoveredSince != nil {
		total += " since " + protocol.Timestamp(t.CoveredSince.Time)
	}
	switch {
	case t.Changes > 0:
		total += fmt.Sprintf(": %s of leader (%s).", protocol.Plural(t.Changes, "change"), t.causesText())
	case t.Leaderless > 0, t.UnknownGaps > 0:
		total += ": no change of leader."
	default:
		return []string{total + ": no change of leader."}
	}
	if t.areAllGapsUnknown() {
		return []string{total, "The time without a leader is unknown, since no coordinator saw any gap."}
	}
	sentences := []string{total, fmt.Sprintf("Without a leader: %s (longest %s). With plain election: about %s.", t.Leaderless, t.LongestGap, t.Plain)}
	if t.Adopted != nil {
		sentences[1] = fmt.Sprintf("Without a leader in this dry run: %s (longest %s). With adoption in force: about %s.", t.Leaderless, t.LongestGap, t.Adopted)
	}
	if t.Idle > 0 {
		sentences = append(sentences, fmt.Sprintf("That leaves out %s in which no replica wanted its lease.", t.Idle))
	}
	if t.UnknownGaps > 0 {
		sentences = append(sentences, fmt.Sprintf("That leaves out %s that no coordinator saw.", protocol.Plural(t.UnknownGaps, "gap")))
	}
	return sentences
}
