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

	release "github.com/lease-coordinator/coordinator/internal/candidacy/trial"
)

// These tests show the long pauses that docs/reference/trials.md prints for a good release, and their remedy.

// withUnprovenRelease returns a service with one Pod of v1, which was installed that long ago, and one of v2, which has just begun to serve.
func withUnprovenRelease(t *testing.T, seed uint64, ago time.Duration) *service {
	t.Helper()
	good := program{start: 2 * time.Second}
	app := newService(story{replicas: 1, minReady: 2 * time.Minute, programs: [releaseCount]program{good, good}}, seed, true)
	app.judge.watch(ago)
	app.rollTo(v2)
	app.expectToServe(t, v2, 0, 2*printedHandOff)
	app.judge.watch(newsTime)
	return app
}

// expectToServe lets time pass until the release serves, which must take between earliest and latest.
func (s *service) expectToServe(t *testing.T, r revision, earliest, latest time.Duration) {
	t.Helper()
	began := s.now
	serves := func() bool { return s.serving() != nil && s.serving().revision == r }
	s.judge.watchUntil(latest, serves)
	if took := s.now - began; s.Violation() != nil || !serves() || took < earliest {
		t.Fatalf("want %s to serve after %s to %s; after %s it serves: %t, violation: %v\n%s",
			r.hash, earliest, latest, took, serves(), s.Violation(), s.Transcript())
	}
}

func (s *service) evictPodOf(r revision) {
	s.evict(s.firstPod(func(c *Candidate) bool { return c.revision == r }))
}

func TestNewPodMakesAFailedReleaseNewAgain(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		getsNewPod, isRemedied bool
		earliest, latest       time.Duration
	}{
		"without a new Pod, the pause is short": {latest: printedFirstPause + printedHandOff},
		"with one, it is ten times the limit":   {getsNewPod: true, earliest: 9 * startupLimit, latest: 10*startupLimit + printedHandOff},
		"deleting a Pod ends that pause":        {getsNewPod: true, isRemedied: true, latest: 2 * printedHandOff},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(5) {
				app := withUnprovenRelease(t, seed+1, printedProvingTime+time.Minute)
				app.setFlaw(v2, neverReady)
				app.serving().crash()
				if test.getsNewPod {
					app.evictPodOf(v2)
				}
				app.judge.watch(startupLimit)
				app.expectToServe(t, v1, 0, 3*printedHandOff)
				app.setFlaw(v2, flawless)
				if test.isRemedied {
					app.evictPodOf(v2)
				}
				app.expectToServe(t, v2, test.earliest, test.latest)
			}
		})
	}
}

func TestNewPodMakesAnOldReleaseNewAgainWhileNothingServes(t *testing.T) {
	t.Parallel()
	for _, getsNewPod := range []bool{false, true} {
		for seed := range uint64(5) {
			app := withUnprovenRelease(t, seed+1, printedProvingTime/4)
			app.setFlaw(v1, exitsAtStart)
			app.setFlaw(v2, exitsAtStart)
			app.serving().crash()
			app.judge.watch(printedFirstPause)
			app.setFlaw(v1, neverReady)
			if getsNewPod {
				app.evictPodOf(v1)
			}
			hasMissedLimit := func() bool { return app.releases.Get(v1.hash).Failure.Cause == release.CommandNotReady }
			app.judge.watchUntil(printedLastPause, hasMissedLimit)
			pause := app.releases.Get(v1.hash).Pause()
			if isLong := pause >= 10*startupLimit; app.Violation() != nil || !hasMissedLimit() || isLong != getsNewPod {
				t.Fatalf("seed %d, new Pod %t: v1 pauses for %s: %v\n%s", seed+1, getsNewPod, pause, app.Violation(), app.Transcript())
			}
		}
	}
}

func TestUndoWaitsIfTheUndoneReleaseRecoversFirst(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		isRemedied       bool
		earliest, latest time.Duration
	}{
		"the old release pauses for five minutes": {earliest: printedLastPause - time.Minute, latest: printedLastPause + printedHandOff},
		"deleting its Pod ends that pause":        {isRemedied: true, latest: 2 * printedHandOff},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(5) {
				app := withUnprovenRelease(t, seed+1, printedProvingTime+time.Minute)
				// Neither release starts, and a drain replaces their Pods.
				app.setFlaw(v2, exitsAtStart)
				app.serving().crash()
				app.evictPodOf(v2)
				app.judge.watch(printedFirstPause)
				app.setFlaw(v1, exitsAtStart)
				app.evictPodOf(v1)
				app.rollTo(v1)
				app.judge.watch(printedFirstPause)

				app.setFlaw(v2, flawless)
				app.expectToServe(t, v2, 0, time.Minute)
				app.setFlaw(v1, flawless)
				// minReadySeconds has only kept the rollout half done.
				app.minReady = 0
				if test.isRemedied {
					app.evictPodOf(v1)
				}
				app.expectToServe(t, v1, test.earliest, test.latest)
				if app.judge.watch(printedHandOff); app.Violation() != nil || !app.isSettled() {
					t.Fatalf("seed %d: want the undo to finish: %v\n%s", seed+1, app.Violation(), app.Transcript())
				}
			}
		})
	}
}
