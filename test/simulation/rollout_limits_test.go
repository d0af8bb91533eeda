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
	"strings"
	"testing"
	"time"
)

// trials.md prints the limits of this file. The judge does not excuse them, so each test goes on after the judge has objected.

// expectLimit fails the test unless the judge objects in those words within the longest pause. It then forgets that objection.
func (s *service) expectLimit(t *testing.T, objection string) {
	t.Helper()
	s.judge.watch(printedLastPause)
	if err := s.Violation(); err == nil || !strings.Contains(err.Error(), objection) {
		t.Fatalf("got %v, want %q, or else the limit gone from trials.md\n%s", err, objection, s.Transcript())
	}
	s.violation = nil
}

func TestEarlierReleaseWaitsAsIfItWereReplaced(t *testing.T) {
	t.Parallel()
	const s = time.Second
	// rolloutTime is enough for a trial, and to replace three Pods.
	const rolloutTime = 30 * s
	good := program{start: 2 * s}
	st := story{replicas: 3, programs: [releaseCount]program{good, good, good}, steps: []step{
		{after: s, event: deploys, release: v2, flaw: flawless},
		{after: 30 * s, event: dependencyAway, lasts: 35 * s},
		{after: 5 * s, event: deploys, release: v3, flaw: flawless},
		{after: 8 * s, event: deploys, release: v1, flaw: flawless},
	}}
	for name, deletesPod := range map[string]bool{"left alone": false, "its Pod is deleted": true} {
		t.Run(name, func(t *testing.T) {
			app := st.begin(1, true)
			app.expectLimit(t, "promise 3: the rollout of v1 has made no progress")
			if app.serving() == nil {
				t.Fatalf("want another release to serve meanwhile\n%s", app.Transcript())
			}
			pauseEnds := app.awayUntil + printedLastPause
			if deletesPod {
				app.take(step{event: evictsNew})
				pauseEnds = app.now
			}
			if app.Run(pauseEnds + rolloutTime - app.now); app.Violation() != nil || !app.isSettled() {
				t.Errorf("want the rollout finished: %v\n%s", app.Violation(), app.Transcript())
			}
		})
	}
}

func TestRequestOutlivesAKilledPodOfAStatefulSet(t *testing.T) {
	t.Parallel()
	const s = time.Second
	good := program{start: 2 * s}
	st := story{replicas: 2, statefulSet: true, programs: [releaseCount]program{good, good}, steps: []step{
		{after: 130 * s, event: coordinatorAway, lasts: 20 * s},
		{after: s, event: deploys, release: v2, flaw: neverReady},
	}}
	app := st.begin(1, true)
	app.judge.watch(6 * s)
	app.standbyOf(v2).kill()
	app.take(step{event: undoes})
	app.expectLimit(t, "of its own release")
	app.judge.watch(printedHandOff + good.start)
	successor := app.serving()
	app.judge.watch(printedLastPause)
	if app.Violation() != nil || !app.isSettled() || app.serving() != successor {
		t.Errorf("want one hand-off and no more: %v\n%s", app.Violation(), app.Transcript())
	}
}
