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

package checks

import (
	"slices"
	"testing"
	"time"
)

func TestTurningTheGatesOff(t *testing.T) {
	replacing := func(f *Facts) {
		f.Replace = true
		f.InTreeLock = watched(inTreeKey, ours, true)
		f.OwnLock = f.InTreeLock
	}
	turnedOff := func(nodes int) func(*Facts) {
		return answers(func(i int, a *Answer) {
			a.Custom = []string{"v1alpha1"}
			if i < nodes {
				a.FieldsKept = false
				a.Native = nil
			}
		})
	}
	plainLeader := replaceLease("plain", time.Second)
	for name, test := range map[string]struct {
		change func(*Facts)
		want   []string
	}{
		"one node":                       {turnedOff(1), nil},
		"two nodes, one of which leads":  {all(turnedOff(2), plainLeader), nil},
		"only the last node answers":     {all(turnedOff(0), plainLeader, func(f *Facts) { f.NativeUnlisted = true }), nil},
		"all nodes":                      {all(turnedOff(3), plainLeader, replaceCandidates()), nil},
		"a plain leader, with no change": {all(turnedOff(0), plainLeader), []string{"holder-uncoordinated"}},
		"one node has lost only the API": {all(turnedOff(1), gateIs(true)), []string{"candidate-api-missing"}},
	} {
		t.Run(name, func(t *testing.T) {
			facts := healthy()
			all(replacing, test.change)(facts)
			var problems []string
			for _, f := range Examine(facts) {
				if f.Severity != OK && f.Severity != Note {
					problems = append(problems, f.Outcome)
				}
			}
			if !slices.Equal(problems, test.want) {
				t.Errorf("found %q, want %q", problems, test.want)
			}
		})
	}
}
