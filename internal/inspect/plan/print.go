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

package plan

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
)

// Print prints a plan.
func Print(w io.Writer, format console.Format, p *Plan) error {
	var document []byte
	if limit, ok := format.Columns(); ok {
		document = p.text(limit)
	} else {
		var err error
		if document, err = console.Encode(format, p); err != nil {
			return fmt.Errorf("printing the plan: %w", err)
		}
	}
	if _, err := w.Write(document); err != nil {
		return fmt.Errorf("printing the plan: %w", err)
	}
	return nil
}

// text returns the plan for people.
func (p *Plan) text(limit int) []byte {
	var b bytes.Buffer
	names := p.names()
	// lineOf prints a line about a lease, whose processes are called by their hosts if that tells them apart.
	lineOf := func(lease, format string, args ...any) {
		console.PrintLines(&b, limit, explain.Hosts(limit, names[lease]...)(fmt.Sprintf(format, args...)))
	}
	line := func(format string, args ...any) { lineOf("", format, args...) }
	as := ""
	if p.asOf != "" {
		as = ", " + p.asOf
	}
	line("From %s on%s.", p.Now.UTC().Format(time.RFC3339), as)
	b.WriteByte('\n')
	for i, s := range p.Steps {
		name := "As it is"
		if i > 0 {
			name = fmt.Sprintf("Step %d, %s", i, s.Step)
		}
		line("%s: %s", name, changes(s.Count))
		for _, c := range s.Changes {
			from := c.From
			if from == "" {
				from = "nobody"
			}
			lineOf(c.Lease, "  %s: %s -> %s (%s) after %s", c.Lease, from, c.To, version(c.Version, c.EmulationVersion), seconds(c.AfterSeconds))
			lineOf(c.Lease, "    %s", c.Why)
		}
		for _, lease := range s.Leaderless {
			line("  %s: nobody leads", lease)
		}
		for _, waiting := range s.Waiting {
			line("  not settled: %s", waiting)
		}
	}
	b.WriteByte('\n')
	line("Total: %s", changes(p.Total))
	if p.Better != nil {
		line("Better, with %s: %s", changes(p.Better.Total), strings.Join(p.Better.Steps, " "))
	}
	for _, l := range p.Leaders {
		if l.Leader == "" {
			lineOf(l.Lease, "%s ends up without a leader: %s", l.Lease, l.Sentence)
		} else {
			lineOf(l.Lease, "%s ends up led by %s (%s)", l.Lease, l.Leader, version(l.Version, l.EmulationVersion))
		}
	}
	if len(p.Skews) == 0 {
		line("Version skew among candidates: none.")
	} else {
		line("Version skew among candidates: a leader was newer than the oldest one:")
	}
	for _, s := range p.Skews {
		when := "as it is"
		if s.Step != "" {
			when = "from " + s.Step + " on"
		}
		lineOf(s.Lease, "  %s: %s (%s) led for %s beside %s (%s), %s", s.Lease, s.Leader, s.Version,
			seconds(s.Seconds), s.Oldest, s.OldestVersion, when)
	}
	for i, s := range p.Steps {
		if s.APIServerFirst != "" {
			line("Version skew in step %d: the next leader is newer than the kube-apiserver of %s, unless you upgrade that first.", i, s.APIServerFirst)
		}
	}
	if p.Assumed != "" {
		line("Note: %s", p.Assumed)
	}
	return b.Bytes()
}

// names returns, by lease, the names of all who lead at some time, or are the oldest then.
func (p *Plan) names() map[string][]string {
	names := map[string][]string{}
	for _, s := range p.Steps {
		for _, c := range s.Changes {
			names[c.Lease] = append(names[c.Lease], c.From, c.To)
		}
	}
	for _, l := range p.Leaders {
		names[l.Lease] = append(names[l.Lease], l.Leader)
	}
	for _, s := range p.Skews {
		names[s.Lease] = append(names[s.Lease], s.Leader, s.Oldest)
	}
	return names
}

func changes(n int) string {
	switch n {
	case 0:
		return "no change"
	case 1:
		return "1 leadership change"
	}
	return fmt.Sprintf("%d leadership changes", n)
}

func version(binary, emulation string) string {
	switch {
	case binary == "" && emulation == "":
		return "unknown version"
	case emulation == "" || emulation == binary:
		return binary
	}
	return binary + ", emulates " + emulation
}

func seconds(s float64) string {
	return console.Rounded(time.Duration(s * float64(time.Second)))
}
