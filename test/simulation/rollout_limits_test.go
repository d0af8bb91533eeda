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

package simulation

import (
	"testing"
	"time"
)

// trials.md prints this limit and its remedy. The judge does not excuse it, so the test goes on after the judge has objected.
func TestEarlierReleaseWaitsAsIfItWereReplaced(t *testing.T) {
	t.Parallel()
	const s = time.Second
	good := program{start: 2 * s}
	st := story{replicas: 3, programs: [releaseCount]program{good, good, good}, steps: []step{
		{after: s, event: deploys, release: v2, flaw: flawless},
		{after: 30 * s, event: dependencyAway, lasts: 35 * s},
		{after: 5 * s, event: deploys, release: v3, flaw: flawless},
		{after: 8 * s, event: deploys, release: v1, flaw: flawless},
	}}
	for name, test := range map[string]struct {
		remedy []step
		within time.Duration
	}{
		"left alone":         {within: printedLastPause},
		"its Pod is deleted": {remedy: []step{{event: evictsNew}}, within: 30 * s},
	} {
		t.Run(name, func(t *testing.T) {
			app := st.begin(1, true)
			if app.judge.watch(printedLastPause); app.Violation() == nil || app.serving() == nil || app.readyPodOf(v1) != nil {
				t.Fatalf("want v1 to wait while another release serves, or else the limit gone from trials.md\n%s", app.Transcript())
			}
			app.violation = nil
			for _, step := range test.remedy {
				app.take(step)
			}
			if app.Run(test.within); app.Violation() != nil || !app.isSettled() {
				t.Errorf("want the rollout finished within %s: %v\n%s", test.within, app.Violation(), app.Transcript())
			}
		})
	}
}
