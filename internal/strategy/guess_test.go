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

package strategy

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Of all that can make the youngest standby better under OldestMinorVersion, only its age is a guess.
func TestAsGoodButForGuesses(t *testing.T) {
	meritOf := func(version string, created int64) Merit {
		meta := &metav1.ObjectMeta{Name: "n", CreationTimestamp: metav1.NewTime(time.Unix(created, 0))}
		var m Merit
		if err := m.Rank(OldestMinorVersion{}, NewCandidate(meta, Spec{BinaryVersion: version, EmulationVersion: version}), &Election{}); err != nil {
			t.Fatal(err)
		}
		return m
	}
	for name, test := range map[string]struct {
		version string
		change  func(other, youngest *Merit)
		want    bool
	}{
		"the other is only older":       {version: "1.36.2", want: true},
		"it has a newer minor release":  {version: "1.37.0"},
		"it has an older patch release": {version: "1.36.1", want: true},
		"it is cordoned":                {version: "1.36.2", change: func(other, _ *Merit) { other.Drain = Cordoned }},
		"the youngest is requested":     {version: "1.36.2", change: func(_, youngest *Merit) { youngest.Requested = true }},
		"the youngest has a priority":   {version: "1.36.2", change: func(_, youngest *Merit) { youngest.Priority = 1 }},
	} {
		other, youngest := meritOf(test.version, 1), meritOf("1.36.2", 2)
		if test.change != nil {
			test.change(&other, &youngest)
		}
		if got := other.AsGoodIgnoringGuesses(&youngest); got != test.want || youngest.Compare(&other) >= 0 {
			t.Errorf("%s: got %t, and the order %d", name, got, youngest.Compare(&other))
		}
	}
}
