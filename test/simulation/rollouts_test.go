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
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// TestRollouts plays the real trial, library and coordinator under a Deployment, and asserts the four promises of docs/reference/trials.md.
func TestRollouts(t *testing.T) {
	if *seed != 0 {
		playAlone(t, playRollout)
		return
	}
	n := runCount(500)
	total := playAll(playRollout, *first, n)
	reportFailures(t, playRollout, total.failed)
	slices.Sort(total.limits)
	t.Logf("%d of %d rollouts have met a printed limit: %q", len(total.limits), n, total.limits)
	if accepted := (n + rolloutsPerLimit - 1) / rolloutsPerLimit; uint64(len(total.limits)) > accepted {
		t.Errorf("that is more than 1 in %d", rolloutsPerLimit)
	}
}

func playRollout(seed uint64, trace bool, _ map[int]bool, _ ...Mutate) Result {
	return drawStory(seed).play(seed, trace)
}

// playStoryOf returns a player of that seed's story, whose own seed draws only the timings.
func playStoryOf(storySeed uint64) player {
	return func(seed uint64, trace bool, _ map[int]bool, _ ...Mutate) Result {
		return drawStory(storySeed).play(seed, trace)
	}
}

// Each of these stories has broken a promise. It is played with several timings.
func TestRolloutsThatWentWrong(t *testing.T) {
	t.Parallel()
	const s = time.Second
	for name, st := range map[string]story{
		"the dependency is away in a stopped rollout, after an undone one": {replicas: 1, minReady: 30 * s, steps: []step{
			{after: 130 * s, event: deploys, release: v2, flaw: flawless},
			{after: 15 * s, event: undoes},
			{after: 45 * s, event: deploys, release: v3, flaw: neverReady},
			{after: 50 * s, event: dependencyAway, lasts: 15 * s},
		}},
		"an undone release comes again, and no longer starts": {replicas: 1, minReady: 40 * s, steps: []step{
			{event: deploys, release: v2, flaw: flawless},
			{after: 15 * s, event: undoes},
			{after: 60 * s, event: deploys, release: v2, flaw: exitsAtStart},
		}},
		"the lease of a failed release is paused": {replicas: 3, steps: []step{
			{event: deploys, release: v2, flaw: exitsAtStart},
			{after: 25 * s, event: leasePaused, lasts: 70 * s},
		}},
		"the coordinator is away after a release has failed": {replicas: 3, steps: []step{
			{event: deploys, release: v2, flaw: exitsAtStart},
			{after: 25 * s, event: coordinatorAway, lasts: 70 * s},
		}},
		"without a coordinator, a release hangs beside an old replica": {replicas: 5, minReady: 45 * s, uncoordinated: true, steps: []step{
			{event: deploys, release: v2, flaw: neverReady},
		}},
		"without a coordinator, the dependency is away in a rollout": {replicas: 3, minReady: 45 * s, uncoordinated: true, steps: []step{
			{event: deploys, release: v2, flaw: flawless},
			{after: 80 * s, event: dependencyAway, lasts: 15 * s},
		}},
		"the dependency is away in a StatefulSet's rollout, soon after its installation": {replicas: 3, minReady: 20 * s, statefulSet: true, steps: []step{
			{event: deploys, release: v2, flaw: flawless},
			{after: 15 * s, event: dependencyAway, lasts: 15 * s},
		}},
		"a StatefulSet's old release no longer starts, and the new one crashes": {replicas: 3, minReady: 45 * s, statefulSet: true, steps: []step{
			{after: 130 * s, event: deploys, release: v2, flaw: flawless},
			{after: 15 * s, event: oldOnesBreak, flaw: neverReady},
			{after: s, event: programCrashes},
		}},
		"a release that has failed before is killed once": {replicas: 4, minReady: 45 * s, steps: []step{
			{after: 130 * s, event: deploys, release: v2, flaw: flawless},
			{after: 3 * s, event: dependencyAway, lasts: 8 * s},
			{after: 40 * s, event: containerKilled},
		}},
		"the last old Pod is evicted before the new release's migration is done": {replicas: 1, minReady: 20 * s, steps: []step{
			{after: 130 * s, event: deploys, release: v2, flaw: exitsAtStart},
			{after: 12 * s, event: evictsOld},
			{after: 15 * s, event: isMended, flaw: flawless},
		}},
		"a rollout is undone while the dependency is away": {replicas: 3, steps: []step{
			{after: 130 * s, event: deploys, release: v2, flaw: flawless},
			{after: 30 * s, event: dependencyAway, lasts: 27 * s},
			{after: 5 * s, event: undoes},
		}},
		"a StatefulSet's killed Pods are replaced, and a later release fails once": {replicas: 2, statefulSet: true, steps: []step{
			{after: 130 * s, event: outgrowsMemory},
			{after: 45 * s, event: deploys, release: v2, flaw: flawless},
			{after: 60 * s, event: deploys, release: v3, flaw: exitsAtStart},
			{after: 8 * s, event: isMended, flaw: flawless},
		}},
		"a Pod that was ready without a trial is replaced by another, in which the release hangs": {replicas: 3, minReady: 45 * s, steps: []step{
			{after: 130 * s, event: coordinatorAway, lasts: 100 * s},
			{after: s, event: deploys, release: v2, flaw: neverReady},
			{after: 40 * s, event: evictsNew},
			{after: 40 * s, event: programCrashes},
		}},
		"a StatefulSet's Pod has asked for a trial, and is replaced before a coordinator answers": {replicas: 2, statefulSet: true, steps: []step{
			{after: 130 * s, event: coordinatorAway, lasts: 20 * s},
			{after: s, event: deploys, release: v2, flaw: neverReady},
			{after: 6 * s, event: undoes},
			{after: 20 * s, event: scalesUp},
		}},
		"a killed leader takes the lease back while a request for a trial is open": {replicas: 2, statefulSet: true, steps: []step{
			{after: 130 * s, event: outgrowsMemory},
			{after: 31 * s, event: deploys, release: v2, flaw: flawless},
			{after: 5 * s, event: coordinatorAway, lasts: 56 * s},
			{after: 28 * s, event: evictsNew},
			{after: 2 * s, event: undoes},
			{after: 5 * s, event: evictsOld},
			{after: s, event: podBreaks},
		}},
		"the Pod of a proven leader breaks": {replicas: 3, steps: []step{{after: 130 * s, event: podBreaks}}},
	} {
		t.Run(name, func(t *testing.T) {
			st.programs = [releaseCount]program{{start: 2 * s}, {start: 2 * s}, {start: 2 * s}}
			for seed := range uint64(5) {
				if st.play(seed+1, false).Violation != nil {
					r := st.play(seed+1, true)
					t.Fatalf("seed %d: %v\n%s", seed+1, r.Violation, r.Transcript)
				}
			}
		})
	}
}

// withTwoProvenReleases returns a service whose rollout stays half done. v2 serves.
func withTwoProvenReleases(seed uint64) *service {
	good := program{start: 2 * time.Second}
	app := newService(story{replicas: 5, programs: [releaseCount]program{good, good}}, seed, true)
	app.judge.watch(printedProvingTime + time.Minute)
	app.minReady = time.Hour
	app.rollTo(v2)
	app.judge.watch(printedProvingTime + time.Minute)
	return app
}

func (s *service) standbyOf(r revision) *Candidate {
	return s.firstPod(func(c *Candidate) bool { return c.revision == r && c.running && !s.containers[c].runs() })
}

func (s *service) handOffToAStuckStandby(r revision) {
	s.programs[r] = program{flaw: neverReady}
	s.judge.movedByOperator = s.serving()
	s.annotate(protocol.Notes{v1alpha1.HandoffToAnnotation: s.standbyOf(r).name, v1alpha1.HandoffFromAnnotation: s.serving().name})
	s.judge.watch(printedHandOff)
}

// A drained successor would lose the lease to the stuck Pod again.
func TestDrainedStandbyDoesNotProlongAnOutage(t *testing.T) {
	t.Parallel()
	for seed := range uint64(20) {
		app := withTwoProvenReleases(seed + 1)
		app.programs[v1] = program{flaw: neverReady}
		app.move(app.standbyOf(v2), byDrain)
		app.judge.watch(printedHandOff)
		app.evict(app.serving().Candidate)
		app.judge.watch(startupLimit + 2*printedHandOff)
		if app.Violation() != nil || app.serving() == nil {
			t.Fatalf("seed %d: want v2 to serve: %v\n%s", seed+1, app.Violation(), app.Transcript())
		}
	}
}

func TestStuckLeaderGivesWayToTheBestStandby(t *testing.T) {
	t.Parallel()
	for _, how := range []remedy{byCordon, byDrain} {
		for seed := range uint64(20) {
			app := withTwoProvenReleases(seed + 1)
			app.handOffToAStuckStandby(v2)
			avoided := app.standbyOf(v1)
			app.move(avoided, how)
			app.judge.watchUntil(startupLimit+printedHandOff, app.containers[avoided].runs)
			if k := app.serving(); app.Violation() != nil || k == nil || k.host() == avoided.host() {
				t.Fatalf("seed %d: after %s of %s, want another node to serve: %v\n%s", seed+1, how, avoided.host(), app.Violation(), app.Transcript())
			}
		}
	}
}

func TestStuckLeaderGivesWayToAnotherProvenRelease(t *testing.T) {
	t.Parallel()
	for name, before := range map[string]step{
		"with a coordinator":    {},
		"without a coordinator": {event: coordinatorAway, lasts: time.Hour},
		"on a cordoned node":    {event: cordonsAll},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(3) {
				app := withTwoProvenReleases(seed + 1)
				app.handOffToAStuckStandby(v2)
				app.take(before)
				app.judge.watch(startupLimit + printedHandOff + printedUnansweredFor)
				if k := app.serving(); app.Violation() != nil || k == nil || k.revision != v1 {
					t.Fatalf("seed %d: want v1 to serve: %v\n%s", seed+1, app.Violation(), app.Transcript())
				}
			}
		})
	}
}

// A release that dies soon after it has passed breaks no promise by replacing every Pod, but minReadySeconds must prevent that.
func TestBrokenReleaseLeavesAGoodPod(t *testing.T) {
	t.Parallel()
	for _, flaw := range []flaw{exitsAtStart, neverReady, exitsLater, killedLater} {
		for _, replicas := range []int{1, 3, 5} {
			t.Run(fmt.Sprintf("%s with %d replicas", flaw, replicas), func(t *testing.T) {
				for seed := range uint64(3) {
					st := story{
						replicas: replicas, minReady: 20 * time.Second, programs: drawStory(seed).programs,
						steps: []step{{event: deploys, release: v2, flaw: flaw}},
					}
					if app := st.run(seed+1, false); app.Violation() != nil || !app.hasReplicaOf(v1) {
						t.Errorf("seed %d: %v\n%s", seed+1, app.Violation(), st.play(seed+1, true).Transcript)
					}
				}
			})
		}
	}
}

// The replacement of an evicted Pod has a trial, which must not be taken for a rollback that retires the new release.
func TestEvictionDoesNotLetABrokenReleaseThrough(t *testing.T) {
	const s = time.Second
	st := story{replicas: 1, minReady: 20 * s, programs: [releaseCount]program{{start: 2 * s}, {start: 2 * s}}, steps: []step{
		{after: 130 * s, event: deploys, release: v2, flaw: exitsAtStart},
		{after: 12 * s, event: evictsOld},
		{after: 15 * s, event: isMended, flaw: exitsLater},
	}}
	for seed := range uint64(3) {
		if app := st.run(seed+1, false); app.Violation() != nil || !app.hasReplicaOf(v1) {
			t.Errorf("seed %d: %v\n%s", seed+1, app.Violation(), st.play(seed+1, true).Transcript)
		}
	}
}

// This is the price of the test above, and trials.md prints it: the new Pod of an early rollback looks just like that replacement.
func TestEarlyRollbackIsTakenForAnEviction(t *testing.T) {
	const s = time.Second
	st := story{replicas: 1, minReady: 45 * s, programs: [releaseCount]program{{start: 2 * s}, {start: s}, {start: 12 * s, waits: true}}, steps: []step{
		{after: 130 * s, event: deploys, release: v2, flaw: flawless},
		{after: 8 * s, event: deploys, release: v3, flaw: exitsLater},
		{after: 4 * s, event: dependencyAway, lasts: 25 * s},
		{after: 7 * s, event: deploys, release: v2, flaw: killedLater},
	}}
	app := st.run(1, true)
	if app.Violation() != nil || app.judge.met != rollbackTakenForEviction {
		t.Errorf("got the violation %v, want only %q, or else that limit gone from trials.md\n%s", app.Violation(), rollbackTakenForEviction, app.Transcript())
	}
}

func TestNewPodDoesNotLengthenThePausesOfAReleaseThatHasWorked(t *testing.T) {
	const s = time.Second
	st := story{replicas: 3, programs: [releaseCount]program{{start: 2 * s, waits: true}, {start: 2 * s}}, endsEarly: true, steps: []step{
		{after: s, event: deploys, release: v2, flaw: neverReady},
		{after: 45 * s, event: dependencyAway, lasts: 45 * s},
		{after: 7 * s, event: scalesUp},
	}}
	for seed := range uint64(3) {
		if app := st.run(seed+1, false); app.Violation() != nil || app.serving() == nil {
			t.Errorf("seed %d: %v\n%s", seed+1, app.Violation(), st.play(seed+1, true).Transcript)
		}
	}
}
