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

package tools

import (
	"cmp"
	"slices"
	"time"

	"github.com/blang/semver/v4"
)

// Span is a time in which a process of that version ran on a node.
type Span struct {
	Node, Version string
	Start, End    time.Duration
}

func (s Span) minor() uint64 { return semver.MustParse(s.Version).Minor }

// spansAt returns those that last at a moment.
func spansAt(spans []Span, at time.Duration) (lasting []Span) {
	for _, s := range spans {
		if s.Start <= at && at < s.End {
			lasting = append(lasting, s)
		}
	}
	return lasting
}

// Course is what an upgrade has done to the kube-apiservers.
type Course struct {
	from, to time.Duration
	// outages are the times in which a node reached none of apiServers.
	apiServers, outages []Span
}

// Result is what an upgrade has cost one lease.
type Result struct {
	// Leaderless is the time without a leader that can reach a kube-apiserver.
	Leaderless time.Duration
	// TooNew is the time in which such a leader was of a newer minor release than a kube-apiserver in service.
	TooNew time.Duration
	// Overlap is the time with two leaders. One that is cut off counts, since it may act on other systems.
	Overlap time.Duration
	// Changes counts the new leaders.
	Changes int
}

// Resolution is the step of the times in a Result. Two that differ by no more may be the same.
const Resolution = 10 * time.Millisecond

// Judge looks at every moment of the upgrade. terms are the times in which a replica has worked as the leader of one lease.
func (c Course) Judge(terms []Span) (result Result) {
	for _, t := range terms {
		if c.from < t.Start && t.Start < c.to {
			result.Changes++
		}
	}
	spans := slices.Concat(terms, c.apiServers, c.outages)
	for at := c.from; at < c.to; {
		step := c.unchangedFor(spans, at)
		leaders := spansAt(terms, at)
		if len(leaders) > 1 {
			result.Overlap += step
		}
		connected := slices.DeleteFunc(leaders, func(leader Span) bool { return c.cutOff(leader.Node, at) })
		switch {
		case len(connected) == 0:
			result.Leaderless += step
		case slices.ContainsFunc(connected, func(leader Span) bool { return c.tooNew(leader, at) }):
			result.TooNew += step
		}
		at += step
	}
	return result
}

// unchangedFor returns the time until one of the spans begins or ends, or the upgrade ends. It is rounded up to Resolution.
func (c Course) unchangedFor(spans []Span, at time.Duration) time.Duration {
	next := c.to
	for _, s := range spans {
		for _, change := range []time.Duration{s.Start, s.End} {
			if change > at {
				next = min(next, change)
			}
		}
	}
	return (next - at + Resolution - 1).Truncate(Resolution)
}

func (c Course) cutOff(node string, at time.Duration) bool {
	return slices.ContainsFunc(spansAt(c.outages, at), func(outage Span) bool { return outage.Node == node })
}

func (c Course) tooNew(leader Span, at time.Duration) bool {
	return slices.ContainsFunc(spansAt(c.apiServers, at), func(server Span) bool { return server.minor() < leader.minor() })
}

// Median returns the median of each figure, and the longest overlap. Of two in the middle, it takes the worse. results must not be empty.
func Median(results []Result) Result {
	median := ranked(results, len(results)/2)
	median.Overlap = ranked(results, len(results)-1).Overlap
	return median
}

// Range returns the least and the most of each figure. results must not be empty.
func Range(results []Result) (least, most Result) {
	return ranked(results, 0), ranked(results, len(results)-1)
}

// ranked returns the nth smallest of each figure, counted from 0.
func ranked(results []Result, n int) Result {
	return Result{
		Leaderless: nth(results, n, func(r Result) time.Duration { return r.Leaderless }),
		TooNew:     nth(results, n, func(r Result) time.Duration { return r.TooNew }),
		Overlap:    nth(results, n, func(r Result) time.Duration { return r.Overlap }),
		Changes:    nth(results, n, func(r Result) int { return r.Changes }),
	}
}

func nth[T cmp.Ordered](results []Result, n int, of func(Result) T) T {
	var all []T
	for _, r := range results {
		all = append(all, of(r))
	}
	slices.Sort(all)
	return all[n]
}
