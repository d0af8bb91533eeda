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
	"slices"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/kind/observe"
)

func TestDowntime(t *testing.T) {
	const s = time.Second
	outage := func(from, to float64, nodes ...string) (lines []Line) {
		for _, node := range nodes {
			lines = append(lines, line(from, node, observe.Silent, apiServer, "refused"), line(to, node, observe.Answers, apiServer, "v1.36.3"))
		}
		return lines
	}
	late := func(asked, answered float64, node string) Line {
		l := line(answered, node, observe.Late, apiServer, "")
		l.Took = at(answered).Sub(at(asked))
		return l
	}
	change := func(exit, acquisition float64) []Line {
		return []Line{line(exit, "n1", observe.Exited, scheduler, "3@1"), line(acquisition, "n2", observe.Said, scheduler, acquired)}
	}
	for name, test := range map[string]struct {
		lines []Line
		want  Downtime
		fails bool
	}{
		"nothing happens":                    {},
		"an outage before the recording":     {lines: outage(-20, -15, "n1")},
		"an outage of another node":          {lines: outage(10, 30, "n2")},
		"the leader outlasts its own outage": {lines: outage(10, 14, "n1"), want: Downtime{Total: 4 * s, Longest: 4 * s}},
		"the outage lasts to the end":        {lines: outage(95, 200, "n1")[:1], want: Downtime{Total: 5 * s, Longest: 5 * s}},
		"the leader gives up, and n2 follows": {
			lines: slices.Concat(outage(10, 40, "n1"), change(20, 26)), want: Downtime{Total: 16 * s, Longest: 16 * s, LongestGap: 6 * s}, fails: true,
		},
		"one outage as long as the renew deadline": {
			lines: outage(10, 20, "n1"), want: Downtime{Total: 10 * s, Longest: 10 * s}, fails: true,
		},
		"three outages of all nodes": {
			lines: slices.Concat(outage(10, 15, "n1", "n2"), outage(20, 25, "n1", "n2"), outage(30, 35, "n1", "n2")),
			want:  Downtime{Total: 15 * s, Longest: 5 * s}, fails: true,
		},
		"three outages of the leader's node": {
			lines: slices.Concat(outage(10, 15, "n1"), outage(20, 25, "n1"), outage(30, 35, "n1")),
			want:  Downtime{Total: 15 * s, Longest: 5 * s}, fails: true,
		},
		"a hand-off in an outage": {
			lines: slices.Concat(outage(10, 15, "n1", "n2"), change(12, 16)), want: Downtime{Total: 6 * s, Longest: 6 * s, LongestGap: 4 * s},
		},
		"the claim of a leader that yielded is waited out": {
			lines: change(20, 26), want: Downtime{Total: 6 * s, Longest: 6 * s, LongestGap: 6 * s}, fails: true,
		},
		"an expiry in an outage": {
			lines: slices.Concat(outage(10, 24, "n1", "n2"), change(20, 26)), want: Downtime{Total: 16 * s, Longest: 16 * s, LongestGap: 6 * s}, fails: true,
		},
		"slow answers to the leader": {
			lines: []Line{late(10, 14, "n1"), late(14, 18, "n1"), late(18, 22, "n1"), late(30, 32, "n1")}, want: Downtime{Late: 14 * s},
		},
		"slow answers to a standby, and before the recording": {lines: []Line{late(10, 14, "n2"), late(-5, -1, "n1")}},
		"slow answers excuse no late hand-off": {
			lines: slices.Concat([]Line{late(48, 52, "n1"), late(52, 56, "n1"), late(52, 56, "n2")}, change(50, 57), outage(70, 76, "n2")),
			want:  Downtime{Total: 13 * s, Longest: 7 * s, LongestGap: 7 * s, Late: 2 * s}, fails: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := Of(append(twoNodes(), test.lines...), at(0), at(100)).Downtime(lease)
			if err := got.Check(12*s, 15*s, 10*s); got != test.want || (err != nil) != test.fails {
				t.Errorf("got %+v, and the error %v; want %+v", got, err, test.want)
			}
		})
	}
}
