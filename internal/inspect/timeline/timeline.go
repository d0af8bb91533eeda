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

// Package timeline draws the leadership terms of leases as one self-contained HTML file.
package timeline

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"html"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Term is a leadership term with the name of its lease. Other programs read its JSON form, so a removal needs an upgrade step.
type Term struct {
	// Lease is "namespace/name".
	Lease string `json:"lease"`
	v1alpha1.LeaseTerm
	// Why is the human-readable reason why the term began. Current is true if the term has not ended.
	Why     string `json:"-"`
	Current bool   `json:"-"`
	// Outage says why the lease has had no leader since this term ended. It is "" if the term is current or has a successor.
	Outage string `json:"-"`
}

// bar is one bar of the timeline, in the form that the page's script reads. Times are milliseconds since 1970.
type bar struct {
	Lease, Holder, Node, Version, Why string
	Start, End                        int64
	// Gap is how long the lease had no leader before this term, or -1 if that is unknown.
	Gap                    int64
	GapEstimated, EndKnown bool
	// GapAtMost is an upper bound that is shown in place of Gap, if that is only a guess; otherwise 0.
	GapAtMost int64 `json:",omitempty"`
	// Outage is true if the bar shows a period without a leader or without the API server, and not a term.
	Outage bool `json:",omitempty"`
}

// uniqueSuffix matches the UUID that makes an identity unique, which is of no use to a human reader.
var uniqueSuffix = regexp.MustCompile(`[-_][0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b`)

func readableText(text string) string { return console.Clean(uniqueSuffix.ReplaceAllString(text, "")) }

// holderName names a holder by its Pod or host.
func holderName(t Term) string {
	if t.Pod == "" && t.Node != "" && protocol.IsUUID(t.Holder) {
		return readableText(t.Node)
	}
	return readableText(cmp.Or(t.Pod, t.Holder))
}

// row returns the bar as a row of the HTML table, which is readable without JavaScript.
func (b bar) row() string {
	duration := console.Rounded(time.Duration(b.End-b.Start) * time.Millisecond)
	gap := console.Rounded(time.Duration(b.Gap) * time.Millisecond)
	if !b.EndKnown {
		duration = "at most " + duration
	}
	rowTag := "<tr>"
	switch {
	case b.Outage:
		rowTag = `<tr class="outage">`
		gap = ""
	case b.Gap < 0:
		gap = "unknown"
	case b.GapAtMost > 0:
		gap = "at most " + console.Rounded(time.Duration(b.GapAtMost)*time.Millisecond)
	case b.GapEstimated:
		gap = "~" + gap
	}
	cells := []string{b.Lease, b.Holder, b.Node, b.Version, time.UnixMilli(b.Start).UTC().Format(time.DateTime), duration, gap, b.Why}
	for i := range cells {
		cells[i] = "<td>" + html.EscapeString(cells[i])
	}
	return rowTag + strings.Join(cells, "") + "\n"
}

// apiServerLaneName labels the lane above the lanes of the leases. It cannot collide with a lease, whose label is "namespace/name".
const apiServerLaneName = "API server"

// apiServerOutages returns one bar for each API server outage that interrupted the renewals of any leader.
func apiServerOutages(terms []Term) []bar {
	var gaps []bar
	for _, t := range terms {
		for _, g := range t.RenewalGaps() {
			if g.Reason == v1alpha1.EndAPIServerUnavailable {
				gaps = append(gaps, bar{
					Lease: apiServerLaneName, Holder: "unavailable", Why: "no leader could renew its Lease", EndKnown: true, Outage: true,
					Start: g.Since.UnixMilli(), End: g.Since.Add(g.Duration.Duration).UnixMilli(),
				})
			}
		}
	}
	slices.SortFunc(gaps, func(a, b bar) int { return cmp.Compare(a.Start, b.Start) })
	outages := make([]bar, 0, len(terms))
	for _, b := range gaps {
		if last := len(outages) - 1; last >= 0 && b.Start < outages[last].End {
			// Overlapping gaps have the same outage as their cause, so the outage lies within their intersection.
			outages[last].Start = b.Start
			outages[last].End = min(b.End, outages[last].End)
		} else {
			outages = append(outages, b)
		}
	}
	return outages
}

//go:embed timeline.html
var pageTemplate string

// Write writes the HTML page for the terms, which may be in any order. It omits terms that have no start time. totals are sentences for the top.
func Write(w io.Writer, terms []Term, totals []string, now time.Time) error {
	terms = slices.DeleteFunc(slices.Clone(terms), func(t Term) bool { return t.Acquired.IsZero() })
	slices.SortStableFunc(terms, func(a, b Term) int { return cmp.Or(cmp.Compare(a.Lease, b.Lease), a.Acquired.Compare(b.Acquired.Time)) })
	bars := apiServerOutages(terms)
	for i, t := range terms {
		b := bar{
			Lease: console.Clean(t.Lease), Holder: holderName(t), Node: console.Clean(t.Node), Version: console.Clean(t.Version), Why: readableText(t.Why),
			Start: t.Acquired.UnixMilli(), End: now.UnixMilli(), Gap: -1, GapEstimated: t.LeaderlessEstimated, EndKnown: t.Current || !t.Ended.IsZero(),
		}
		if !t.Ended.IsZero() {
			b.End = t.Ended.UnixMilli()
		} else if i+1 < len(terms) && terms[i+1].Lease == t.Lease {
			b.End = terms[i+1].Acquired.UnixMilli()
		}
		if t.Leaderless != nil && !t.Unobserved {
			b.Gap = t.Leaderless.Milliseconds()
		}
		if t.LeaderlessAtMost != nil {
			b.GapAtMost = t.LeaderlessAtMost.Milliseconds()
		}
		if t.EndMessage != "" {
			b.Why += ". End: " + readableText(t.EndMessage)
		}
		b.End = max(b.End, b.Start)
		bars = append(bars, b)
		if t.Outage != "" {
			bars = append(bars, bar{Lease: b.Lease, Holder: "no leader", Why: readableText(t.Outage), Start: b.End, End: max(b.End, now.UnixMilli()), EndKnown: true, Outage: true})
		}
	}
	var rows strings.Builder
	for _, b := range bars {
		rows.WriteString(b.row())
	}
	// Marshal escapes <, > and &, so no user text can close the script element.
	data, err := json.Marshal(bars)
	if err == nil {
		_, err = strings.NewReplacer("{{totals}}", html.EscapeString(console.Clean(strings.Join(totals, " "))), "{{terms}}", string(data), "{{rows}}", rows.String()).WriteString(w, pageTemplate)
	}
	return err
}
