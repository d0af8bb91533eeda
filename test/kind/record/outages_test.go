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
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/kind/observe"
)

func TestWithoutConnectedLeader(t *testing.T) {
	silent := func(seconds float64, node string) Line {
		return line(seconds, node, observe.Silent, apiServer, "refused")
	}
	answers := func(seconds float64, node string) Line {
		return line(seconds, node, observe.Answers, apiServer, "v1.36.3")
	}
	for name, test := range map[string]struct {
		lines []Line
		want  time.Duration
	}{
		"nothing happens":                    {},
		"an outage before the recording":     {lines: []Line{silent(-20, "n1"), answers(-15, "n1")}},
		"an outage of another node":          {lines: []Line{silent(10, "n2"), answers(30, "n2")}},
		"the leader outlasts its own outage": {[]Line{silent(10, "n1"), answers(14, "n1")}, 4 * time.Second},
		"the outage lasts to the end":        {[]Line{silent(95, "n1")}, 5 * time.Second},
		"the leader gives up, and n2 follows": {[]Line{
			silent(10, "n1"), line(20, "n1", observe.Exited, scheduler, "3@1"), line(26, "n2", observe.Said, scheduler, acquired), answers(40, "n1"),
		}, 16 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			if got := Of(append(twoNodes(), test.lines...), at(0), at(100)).WithoutConnectedLeader(lease); got != test.want {
				t.Errorf("got %s, want %s", got, test.want)
			}
		})
	}
}
