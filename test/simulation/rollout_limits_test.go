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

// The judge accepts these two limits, which trials.md prints, and no others. They may be met in one of rolloutsPerLimit random rollouts.
const (
	earlierReleaseWaits      = "going back to an earlier release can wait 5 min"
	rollbackTakenForEviction = "a rollback can be taken for the replacement of an evicted Pod"

	rolloutsPerLimit = 5000
)

// limits is what the judge knows in order to recognize them.
type limits struct {
	// met is the last limit that the story has met.
	met string
	// isReturn says that the wanted release was rolled out before. hasReturned is set once it has had a new Pod since, and
	// returnedEarly if that was before the release that it replaces had passed.
	isReturn, hasReturned, returnedEarly bool
	// acceptedStall is the progressAt of the stall that counts as earlierReleaseWaits.
	acceptedStall time.Duration
	// acceptedFailure is the refutedAt of the failure after which readiness counts as rollbackTakenForEviction.
	acceptedFailure time.Duration
}

func (j *judge) noteRollout(release revision) {
	r := j.releases[release]
	j.isReturn, j.hasReturned, j.returnedEarly = release == v1 || r.rolledOutAt > 0, false, false
	r.rolledOutAt = j.now
}

func (j *judge) noteReturn(release revision) {
	if j.isReturn && !j.hasReturned && release == j.app.revision {
		j.hasReturned, j.returnedEarly = true, !j.releases[j.previous].wasSeenToWork
	}
}

// acceptsEarlyRollback reports whether a release that is ready without evidence has come back early, and passed, and the newer one leads.
func (j *judge) acceptsEarlyRollback(release revision) bool {
	r := j.releases[release]
	if release == j.app.revision && j.returnedEarly && r.wasSeenToWork && j.leadersRelease() == j.releases[j.previous] {
		j.met, j.acceptedFailure = rollbackTakenForEviction, r.refutedAt
	}
	// Its Pods learn only after a while that the newer release no longer leads.
	return release == j.app.revision && j.acceptedFailure > 0 && j.acceptedFailure == r.refutedAt
}

// acceptsEarlierReleasesWait reports whether a stall that is too long by excess is that of a release that has come back and failed, while another serves.
func (j *judge) acceptsEarlierReleasesWait(excess time.Duration) bool {
	serving := j.serving()
	if j.isReturn && j.releases[j.app.revision].failures > 0 && serving != nil && j.isOld(serving.Candidate) {
		j.met, j.acceptedStall = earlierReleaseWaits, j.progressAt
	}
	return j.met == earlierReleaseWaits && j.acceptedStall == j.progressAt && excess <= printedLastPause
}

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
			app.judge.watchUntil(printedLastPause, func() bool { return app.judge.met != "" })
			if app.judge.met != earlierReleaseWaits {
				t.Fatalf("got the violation %v, want %q, or else that limit gone from trials.md\n%s", app.Violation(), earlierReleaseWaits, app.Transcript())
			}
			pauseEnds := app.awayUntil + printedLastPause
			if deletesPod {
				app.take(step{event: evictsNew})
				pauseEnds = app.now
			}
			if app.judge.watch(pauseEnds + rolloutTime - app.now); app.Violation() != nil || !app.isSettled() {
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
