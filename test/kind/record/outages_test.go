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
		"the leader outlasts its own outage": {lines: outage(10, 14, "n1"), want: Downtime{4 * s, 0, 4 * s}},
		"the outage lasts to the end":        {lines: outage(95, 200, "n1")[:1], want: Downtime{5 * s, 0, 5 * s}},
		"the leader gives up, and n2 follows": {
			lines: slices.Concat(outage(10, 40, "n1"), change(20, 26)), want: Downtime{16 * s, 0, 16 * s}, fails: true,
		},
		"etcd stalls three times": {
			lines: slices.Concat(outage(10, 15, "n1", "n2"), outage(20, 25, "n1", "n2"), outage(30, 35, "n1", "n2")), want: Downtime{15 * s, 15 * s, 5 * s},
		},
		"only the leader's etcd does": {
			lines: slices.Concat(outage(10, 15, "n1"), outage(20, 25, "n1"), outage(30, 35, "n1")), want: Downtime{15 * s, 0, 5 * s}, fails: true,
		},
		"a stall excuses only its own time": {
			lines: slices.Concat(outage(10, 18, "n1"), outage(12, 14, "n2"), change(50, 57)), want: Downtime{15 * s, 2 * s, 8 * s}, fails: true,
		},
		"a hand-off in a stall": {
			lines: slices.Concat(outage(10, 15, "n1", "n2"), change(12, 16)), want: Downtime{6 * s, 5 * s, 6 * s},
		},
		"an expiry in a stall": {
			lines: slices.Concat(outage(10, 24, "n1", "n2"), change(20, 26)), want: Downtime{16 * s, 14 * s, 16 * s}, fails: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := Of(append(twoNodes(), test.lines...), at(0), at(100)).Downtime(lease)
			if err := got.Check(12*s, 10*s); got != test.want || (err != nil) != test.fails {
				t.Errorf("got %+v, and the error %v; want %+v", got, err, test.want)
			}
		})
	}
}
