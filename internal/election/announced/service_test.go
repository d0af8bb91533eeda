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

package announced

import (
	"slices"
	"testing"
	"time"
)

func TestIsOutOfService(t *testing.T) {
	for name, test := range map[string]struct {
		listed  []string
		answers []Answer
		age     time.Duration
		want    []string
	}{
		"no EndpointSlice is known":           {},
		"all servers are listed":              {listed: []string{a, b, c}},
		"a server has left long ago":          {listed: []string{a, b}, age: time.Hour, want: []string{"c"}},
		"it serves, but is not listed":        {listed: []string{a, b}, answers: []Answer{{Address: c, State: Serving}}, want: []string{"c"}},
		"a listed server does not answer":     {listed: []string{a, b, c}, answers: []Answer{{Address: b, State: Unknown}}, want: []string{"b"}},
		"that answer is outdated":             {listed: []string{a, b, c}, answers: []Answer{{Address: b, State: Unknown}}, age: answerLifetime + 1},
		"a listed address may be on any node": {listed: []string{a, virtualIP}},
		"the coordinator reaches no server":   {listed: []string{a}, answers: []Answer{{Address: a, State: Unknown}}},
	} {
		var s Servers
		s.See(test.listed, plane, start)
		s.SeeAnswers(test.answers, start)
		survey := s.Survey(plane, start.Add(test.age))
		got := slices.DeleteFunc([]string{"", "a", "b", "c"}, func(node string) bool { return !survey.IsOutOfService(node) })
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
