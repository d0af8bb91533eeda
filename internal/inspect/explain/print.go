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
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Print prints explanations, each as a document of its own.
func Print(w io.Writer, format console.Format, explanations ...*Explanation) error {
	for i, x := range explanations {
		var document []byte
		var err error
		if limit, ok := format.Columns(); ok {
			document = x.text(limit)
			if i > 0 {
				document = append([]byte("\n"), document...)
			}
		} else if document, err = console.Encode(format, x); err != nil {
			return fmt.Errorf("printing lease %s: %w", x.Lease, err)
		} else if format == console.YAML && i > 0 {
			document = append([]byte("---\n"), document...)
		}
		if _, err := w.Write(document); err != nil {
			return fmt.Errorf("printing lease %s: %w", x.Lease, err)
		}
	}
	return nil
}

// Hosts returns a function that prepares a text for people. If there is a limit to the length of lines, it calls processes by their
// hosts, unless two of them have the same.
func Hosts(limit int, names ...string) func(string) string {
	if limit == math.MaxInt {
		return console.Clean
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
	return func(text string) string { return console.Clean(hosts.Replace(text)) }
}

// text returns the explanation for people.
func (x *Explanation) text(limit int) []byte {
	names := []string{x.Holder, x.PreferredHolder, x.RevokedHolder, x.claim.Holder}
	for _, c := range x.Ranking {
		names = append(names, c.Name)
	}
	shown := Hosts(limit, names...)
	head := [][]string{{"Lease:", x.Lease}, {"Strategy:", x.strategyText()}}
	if keeps := x.KeepsVersionRule; keeps != nil {
		head = append(head, []string{"Versions:", "the strategy " + strategy.Traits{KeepsVersionRule: *keeps}.VersionRule()})
	}
	head = append(head, []string{"Holder:", x.holderText()})
	if x.StoppingUntil != nil {
		head = append(head, []string{"Stopping:", "the holder waits for its work to stop, until " + protocol.Timestamp(x.StoppingUntil.Time)})
	}
	if x.PreferredHolder != "" {
		head = append(head, []string{"Preferred:", x.PreferredHolder})
	}
	if x.ProofOfDeath != nil {
		head = append(head, []string{"Failover:", x.ProofOfDeath.Sentence})
	}
	for _, release := range x.Releases {
		head = append(head, []string{"Trial:", release.Sentence})
	}
	if x.Once != nil {
		head = append(head, []string{"Once:", x.Once.Sentence})
	}
	if x.Selector != "" {
		head = append(head, []string{"Pods:", x.Selector})
	}
	if p := x.Plain; p != nil {
		if p.Pod != "" {
			head = append(head, []string{"Pod:", p.Pod + " on node " + p.Node})
		}
		if !p.Since.IsZero() {
			head = append(head, []string{"Acquired:", console.Rounded(x.Now.Sub(p.Since.Time)) + " ago"})
		}
		head = append(head, []string{"Transitions:", fmt.Sprint(p.Transitions)})
	}
	if x.asOf != "" {
		head = append(head, []string{"As of:", fmt.Sprintf("%s, %s", protocol.Timestamp(x.Now.Time), x.asOf)})
	}
	var b bytes.Buffer
	console.PrintHead(&b, limit, shown, head)
	x.printRanking(&b, limit, shown)
	fmt.Fprintln(&b)
	if x.NoCoordinator {
		console.PrintLines(&b, limit, "Next: nothing, since no coordinator is active: none holds a leader election Lease of its own.")
		console.PrintLines(&b, limit, "With a coordinator: "+shown(x.Sentence))
	} else {
		console.PrintLines(&b, limit, "Next: "+shown(x.Sentence))
		fmt.Fprintf(&b, "The coordinator decides again %s something changes.\n", x.revisitText())
	}
	if p := x.Plain; p != nil && p.Adopt != "" {
		// It stays on one line, so that it can be copied.
		fmt.Fprintln(&b, "To adopt: "+console.Clean(p.Adopt))
	} else if p != nil {
		console.PrintLines(&b, limit, "Note: "+shown(p.WhyNotAdopt))
	}
	for _, caveat := range x.caveats {
		console.PrintLines(&b, limit, "Note: "+shown(caveat))
	}
	for _, warning := range x.Warnings {
		console.PrintLines(&b, limit, "Warning: "+shown(warning))
	}
	return b.Bytes()
}

// printRanking prints the live candidates first. Unless lines have no limit, the others share one line.
func (x *Explanation) printRanking(b *bytes.Buffer, limit int, shown func(string) string) {
	var live, gone []Standing
	for _, c := range x.Ranking {
		if c.Gone {
			gone = append(gone, c)
		} else {
			live = append(live, c)
		}
	}
	if limit == math.MaxInt {
		live, gone = append(live, gone...), nil
	}
	if len(x.Ranking) > 0 {
		fmt.Fprintln(b)
	}
	if len(live) > 0 {
		console.PrintTable(b, limit, shown, x.rankingRows(live))
	}
	if len(gone) > 0 {
		names := make([]string, len(gone))
		for i, c := range gone {
			names[i] = c.Name
		}
		const most = 3
		console.PrintLines(b, limit, "Probably gone: "+shown(protocol.JoinFirst(names, ", ", most))+"; -o wide says why.")
	}
}

func (x *Explanation) rankingRows(standings []Standing) [][]string {
	head := []string{"RANK", "NAME", "STATE"}
	width := 0
	for _, c := range standings {
		// All ranked candidates have keys of the same names.
		if len(c.Keys) > width {
			head = head[:3]
			for _, k := range c.Keys {
				head = append(head, columnOf(k.Name))
			}
			width = len(c.Keys)
		}
	}
	rows := [][]string{append(head, "WHY")}
	for i, c := range standings {
		rank := "-"
		if c.Admissible && x.ranked && !c.Gone {
			rank = fmt.Sprint(i + 1)
		}
		cells := []string{rank, c.Name, string(c.State)}
		for _, k := range c.Keys {
			text := fmt.Sprint(k.Value)
			if k.Name == priorityKey && c.PriorityUntil != nil {
				text += fmt.Sprintf(" (%s left)", console.Rounded(c.PriorityUntil.Sub(x.Now.Time)))
			}
			cells = append(cells, text)
		}
		for range width - len(c.Keys) {
			cells = append(cells, "-")
		}
		rows = append(rows, append(cells, c.Reason))
	}
	return rows
}

// strategyText names the strategy and its source. A failure or a dry run follows the name at once, since the line may be wrapped.
func (x *Explanation) strategyText() string {
	switch {
	case x.Plain != nil:
		return "none (plain leader election)"
	case x.Strategy == "" && x.Reason == ReasonPodsNotRead:
		return "unknown"
	case x.Strategy == "":
		return "none"
	}
	origin := policy.Origin(x.StrategySource, x.Policy)
	if x.Selector != "" && x.StrategySource == strategy.SourceCandidates {
		origin = "the default"
	}
	var state, effect string
	if x.FallbackStrategy != "" {
		state += " is failing"
		effect = ", so " + x.FallbackStrategy + " fills a vacancy"
	}
	if x.DryRun {
		state += " in a dry run"
	}
	if x.DryRun || x.strategyIgnored {
		effect = ", not in effect"
	}
	return fmt.Sprintf("%s%s (%s)%s", x.Strategy, state, origin, effect)
}

func (x *Explanation) revisitText() string {
	if x.RevisitAt == nil {
		return "when"
	}
	return relative(x.RevisitAt.Sub(x.Now.Time)) + ", or when"
}

func (x *Explanation) holderText() string {
	switch {
	case x.Holder == "" && x.claim.Holder != "":
		return fmt.Sprintf("none, but the claim of %s %s", console.Clean(x.claim.Holder), x.claimText())
	case x.Holder == "":
		return "none"
	case x.Holder == v1alpha1.RevokedHolder:
		former := "the former leader"
		if x.RevokedHolder != "" {
			former = console.Clean(x.RevokedHolder)
		}
		return fmt.Sprintf("none: the term of %s was ended %s ago, and its claim %s", former, console.Rounded(x.Now.Sub(x.claim.Seen)), x.claimText())
	}
	holder := console.Clean(x.Holder)
	isCandidate := slices.ContainsFunc(x.Ranking, func(c Standing) bool { return c.Name == x.Holder })
	if !isCandidate && len(x.Ranking) > 0 && x.Reason != election.ReasonExcluded && x.Now.Time.Before(x.claim.End()) {
		holder += ", which is not a candidate"
	}
	return fmt.Sprintf("%s (renewed %s ago; its claim %s)", holder, console.Rounded(x.Now.Sub(x.claim.Seen)), x.claimText())
}

func (x *Explanation) claimText() string {
	left := x.claim.End().Sub(x.Now.Time)
	if left <= 0 {
		return fmt.Sprintf("expired %s ago", console.Rounded(-left))
	}
	return fmt.Sprintf("expires in %s", console.Rounded(left))
}

// columnOf writes a name in capitals, but leaves an expression as it is.
func columnOf(key string) string {
	if strings.ContainsFunc(key, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
		return console.Clean(key)
	}
	return strings.ToUpper(key)
}

func relative(d time.Duration) string {
	if d <= 0 {
		return "at once"
	}
	return "in " + console.Rounded(d)
}
