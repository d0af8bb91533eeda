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

package trial

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// installed returns a world in which the release v1 has been leading for a while.
func installed(seed uint64, c coordinator) *world {
	w := newWorld(seed, c)
	w.deploy("v1", good, 2)
	w.run(5 * time.Minute)
	return w
}

// forSeeds plays a property on several orders of events. The property returns what is wrong, or "".
func forSeeds(t *testing.T, seeds uint64, property func(seed uint64) (w *world, wrong string)) {
	t.Helper()
	if testing.Short() {
		seeds = min(seeds, 10)
	}
	for seed := range seeds {
		if w, wrong := property(seed); wrong != "" {
			t.Fatalf("seed %d: %s\n%s", seed, wrong, w.log.String())
		}
	}
}

// disturb makes one thing happen that is no fault of any release.
func (w *world) disturb() {
	victim := w.pods[w.random.IntN(len(w.pods))]
	if w.leader != nil && w.random.IntN(2) == 0 {
		victim = w.leader
	}
	switch w.random.IntN(3) {
	case 0:
		w.evict(victim)
	case 1:
		w.lose(victim)
	}
	// Its replacement, or else one more replica.
	w.create(victim.release).offset = w.upTo(2*time.Hour) - time.Hour
}

// alwaysHolds returns the first rule that the world breaks at this moment, or "". known is the record before the last tick.
func (w *world) alwaysHolds(known Releases) string {
	for _, p := range w.pods {
		if p.isReady() && !w.passed[p.release] {
			return p.name + " is ready, although its release has never passed a check"
		}
	}
	for _, r := range w.releases {
		if r.Failures > w.failures[r.Name] {
			return fmt.Sprintf("%d failures count against %s, which has failed %d times", r.Failures, r.Name, w.failures[r.Name])
		}
	}
	if len(w.terms) < 2 {
		return ""
	}
	last, previous := w.terms[len(w.terms)-1], w.terms[len(w.terms)-2]
	switch {
	case last.began != w.now || last.askedBy == "":
	case known.Get(last.askedBy).State == Proven:
		return last.askedBy + " works, and has asked for a hand-off"
	case last.pod.release == previous.pod.release:
		return previous.pod.name + " has stepped down for a replica of its own release"
	}
	return ""
}

func TestRulesHoldInAnyOrderOfEvents(t *testing.T) {
	programs := []program{good, good, good, slow, hangs, crashes, dies, ooms}
	forSeeds(t, 100, func(seed uint64) (*world, string) {
		w := installed(seed, present)
		var wrong string
		known := w.releases
		w.afterTick = func() {
			if w.now%time.Second == 0 || w.terms[len(w.terms)-1].began == w.now {
				wrong = cmp.Or(wrong, w.alwaysHolds(known))
				known = w.releases
			}
		}
		for _, release := range []string{"v2", "v3"}[:1+seed%2] {
			w.deploy(release, programs[w.random.IntN(len(programs))], 1+w.random.IntN(3))
			for range w.random.IntN(4) {
				w.run(w.upTo(20 * time.Second))
				w.disturb()
			}
			w.run(w.upTo(time.Minute))
		}
		w.run(5 * time.Minute)
		for _, release := range []string{"v1", "v2", "v3"} {
			if w.programs[release] == good && !w.allReady(release) {
				wrong = cmp.Or(wrong, "the good release "+release+" is not ready in the end")
			}
		}
		return w, wrong
	})
}

func TestGoodReleaseCostsOneHandOff(t *testing.T) {
	forSeeds(t, 30, func(seed uint64) (*world, string) {
		w := installed(seed, present)
		before := len(w.terms)
		w.deploy("v2", good, 1+int(seed%5))
		if !w.runUntil(8*time.Second, func() bool { return w.allReady("v2") }) {
			return w, "v2 is not ready in time"
		}
		// An autoscaler adds Pods of both releases.
		w.create("v1")
		w.create("v2")
		w.run(10 * time.Minute)
		if len(w.terms) != before+1 || !w.allReady("v1") || !w.allReady("v2") {
			return w, "a new Pod has disturbed the leader, or is not ready"
		}
		return w, ""
	})
}

// A new Pod has doubted v1, and has become the leader before the standby has read that.
func TestStandbyConfirmsItsReleaseDuringATrial(t *testing.T) {
	for name, test := range map[string]struct {
		believed State
		failures int
		canLead  bool
		want     State
	}{
		"it is proven":                     {believed: Proven, canLead: true, want: Proven},
		"it has passed":                    {believed: Passed, canLead: true, want: Passed},
		"it was only assumed to work":      {believed: Untried, canLead: true},
		"the standby has missed a failure": {believed: Passed, failures: 1, canLead: true},
		"the standby is shutting down":     {believed: Proven},
	} {
		run := RecordedRun{Holder: "new", Pod: "new", Since: epoch, Starting: true}
		_, d := Decide(Memory{started: true, believed: test.believed}, Observation{
			Release: "v1", Identity: "old", Pod: "old", Leader: "new", CanLead: test.canLead, Now: epoch, Limit: time.Minute,
			Releases: Releases{{Name: "v1", State: OnTrial, Failures: test.failures, Runs: []RecordedRun{run}}},
		})
		if got, isReady := d.Releases.Get("v1").State, d.Wait == ""; got != test.want || isReady != test.want.Works() {
			t.Errorf("%s: it writes the state %q, and waits for %q; want the state %q", name, got, d.Wait, test.want)
		}
	}
}

func TestInterruptedTrialIsNoFailure(t *testing.T) {
	forSeeds(t, 30, func(seed uint64) (*world, string) {
		w := installed(seed, present)
		w.deploy("v2", program{passesAfter: 12 * time.Second, endsAfter: never, mendedAt: never}, 1)
		w.runUntil(time.Minute, func() bool { return w.leader.release == "v2" })
		w.run(w.upTo(10 * time.Second))
		[]func(*pod){w.evict, w.lose}[seed%2](w.leader)
		w.create("v2")
		if !w.runUntil(leaseDuration+18*time.Second, func() bool { return w.allReady("v2") }) {
			return w, "v2 has not been tried again at once"
		}
		return w, ""
	})
}

func TestBrokenReleaseTakesATenthOfTheTime(t *testing.T) {
	for name, broken := range map[string]program{"crashes": crashes, "hangs": hangs, "dies": dies, "runs out of memory": ooms} {
		t.Run(name, func(t *testing.T) {
			forSeeds(t, 10, func(seed uint64) (*world, string) {
				const length, minReady = 30 * time.Minute, 20 * time.Second
				w := installed(seed, present)
				w.deploy("v2", broken, 1+int(seed%4))
				var led, readyFor, longestReady time.Duration
				w.afterTick = func() {
					if w.leader == nil || w.leader.release == "v2" {
						led += tick
					}
					if readyFor += tick; !slices.ContainsFunc(w.podsOf("v2"), (*pod).isReady) {
						readyFor = 0
					}
					longestReady = max(longestReady, readyFor)
				}
				w.run(length)
				switch {
				case led > length/10:
					return w, fmt.Sprintf("v1 did not lead for %s", led)
				case longestReady >= minReady:
					return w, fmt.Sprintf("v2 was ready for %s", longestReady)
				}
				return w, ""
			})
		})
	}
}

func TestReleaseIsTriedAgainSoonAfterAShortFailure(t *testing.T) {
	forSeeds(t, 10, func(seed uint64) (*world, string) {
		w := installed(seed, present)
		late := crashes
		late.mendedAt = w.now + 5*time.Second
		w.deploy("v2", late, 1)
		if !w.runUntil(20*time.Second, func() bool { return w.allReady("v2") }) {
			return w, "v2 is not ready"
		}
		return w, ""
	})
}

func TestNewPodTriesOnce(t *testing.T) {
	w := installed(0, present)
	w.deploy("v2", hangs, 1)
	w.run(time.Minute)
	w.create("v2")
	w.run(4 * time.Minute)
	if r := w.releases.Get("v2"); r.Failures != 2 || r.Pause() != 20*limit {
		t.Errorf("got %+v\n%s", r, w.log.String())
	}
}

func TestFailedReleaseWaitsForTheRolloutOfALaterOne(t *testing.T) {
	w := installed(0, present)
	w.deploy("v2", crashes, 1)
	w.run(5 * time.Second)
	w.deploy("v3", good, 1)
	w.run(maxPause - 5*time.Second)
	if last := w.terms[len(w.terms)-1]; last.pod.release != "v3" || w.now-last.began < maxPause-10*time.Second {
		t.Errorf("%s leads since %s\n%s", last.pod.name, last.began, w.log.String())
	}
	// Its Pod is still there, so the rollout may have been undone.
	w.programs["v2"] = good
	if !w.runUntil(10*time.Second, func() bool { return w.allReady("v2") }) {
		t.Errorf("v2 has not been tried again\n%s", w.log.String())
	}
}

func TestLeaderRestoresAReleaseThatFailuresHaveDisplaced(t *testing.T) {
	w := installed(0, present)
	for i := range 2 * maxReleases {
		name := fmt.Sprint("broken-", i)
		w.deploy(name, crashes, 1)
		w.run(8 * time.Second)
		w.evict(w.podsOf(name)[0])
		if !w.allReady("v1") || w.releases.Get("v1").State != Proven || len(w.releases) > maxReleases+1 {
			t.Fatalf("after %s, the record is %+v\n%s", name, w.releases, w.log.String())
		}
	}
}

func TestProvenReleaseGivesWayIfItHangs(t *testing.T) {
	w := installed(0, present)
	w.deploy("v2", good, 1)
	w.run(10 * time.Second)
	w.programs["v1"] = hangs
	w.endTerm(w.leader)
	w.appoint(w.podsOf("v1")[0], term{})
	w.run(limit + 5*time.Second)
	if w.leader.release != "v2" || !w.allReady("v1") {
		t.Errorf("%s leads\n%s", w.leader.name, w.log.String())
	}
}

func TestOnlyReleaseKeepsTheLease(t *testing.T) {
	for name, c := range map[string]coordinator{"coordinator": present, "none": missing, "denied": denying} {
		t.Run(name, func(t *testing.T) {
			forSeeds(t, 5, func(seed uint64) (*world, string) {
				w := newWorld(seed, c)
				w.deploy("v1", program{passesAfter: time.Hour, endsAfter: never, mendedAt: never}, 3)
				if !w.runUntil(time.Hour+10*time.Second, func() bool { return w.allReady("v1") }) || len(w.terms) != 1 {
					return w, "v1 has not come to serve in its first term"
				}
				return w, ""
			})
		})
	}
}

func TestSlowStartOfAProvenReleaseIsNotInterrupted(t *testing.T) {
	forSeeds(t, 5, func(seed uint64) (*world, string) {
		w := newWorld(seed, present)
		w.deploy("v1", good, 5)
		w.run(5 * time.Minute)
		w.programs["v1"] = program{passesAfter: time.Hour, endsAfter: never, mendedAt: never}
		w.endTerm(w.leader)
		w.runUntil(time.Hour+10*time.Second, func() bool { return len(w.terms) > 1 && w.leader != nil && w.leader.run.passes() })
		if !w.leader.run.passes() || !w.allReady("v1") {
			return w, "v1 does not serve after one start"
		}
		return w, ""
	})
}

// A proven release may start slowly, or never again. Nothing tells which, so neither may cost much beside another release.
func TestOverdueLeaderBesideAnotherRelease(t *testing.T) {
	const handOffs = 10 * time.Second
	besideCrashing := func(v1 program, mendedAfter time.Duration) func(*world) {
		return func(w *world) {
			w.programs["v1"] = v1
			w.deploy("v2", program{passesAfter: never, endsAfter: crashes.endsAfter, mendedAt: w.now + mendedAfter}, 1)
		}
	}
	afterAPass := func(v1, v2 program) func(*world) {
		return func(w *world) {
			w.deploy("v2", good, 1)
			w.run(20 * time.Second)
			w.programs["v1"], w.programs["v2"] = v1, v2
			w.endTerm(w.leader)
		}
	}
	startsIn := func(d time.Duration) program { return program{passesAfter: d, endsAfter: never, mendedAt: never} }
	for name, test := range map[string]struct {
		begin  func(*world)
		within time.Duration
	}{
		"a slow start beside a broken release":      {besideCrashing(slow, never), slow.passesAfter},
		"a start that is almost the longest pause":  {besideCrashing(startsIn(9*limit), never), 12 * time.Minute},
		"a good release that has exited once":       {besideCrashing(hangs, 10*time.Second), 2 * limit},
		"a slow start of a release that has passed": {afterAPass(hangs, slow), 4*limit + slow.passesAfter},
		"a slow start beside one that has passed":   {afterAPass(slow, hangs), 4*limit + slow.passesAfter},
		"a long outage of what both need": {func(w *world) {
			afterAPass(program{passesAfter: never, endsAfter: never, mendedAt: w.now + time.Hour}, hangs)(w)
			w.run(time.Hour - 20*time.Second)
		}, 2 * maxPause},
		"a new Pod of a release that has exited": {func(w *world) {
			besideCrashing(hangs, 10*time.Second)(w)
			w.run(limit)
			w.evict(w.podsOf("v2")[0])
			w.create("v2")
		}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			forSeeds(t, 10, func(seed uint64) (*world, string) {
				w := installed(seed, present)
				w.run(5 * time.Minute)
				test.begin(w)
				terms := len(w.terms)
				if !w.runUntil(test.within+handOffs, func() bool { return len(w.terms) > terms && w.leader != nil && w.leader.run.passes() }) {
					return w, "nothing serves"
				}
				return w, ""
			})
		})
	}
}

// Whatever has become of one proven release, the other comes to serve. The starts that are cut short double, so together they last less
// than eight times as long as the one that passes, however many standbys there are.
func TestOneOfTwoProvenReleasesComesToServe(t *testing.T) {
	startsIn := func(d time.Duration) program { return program{passesAfter: d, endsAfter: never, mendedAt: never} }
	able := []program{good, slow, startsIn(3 * limit), startsIn(9 * limit), startsIn(15 * limit)}
	others := append([]program{hangs, crashes}, able...)
	forSeeds(t, 200, func(seed uint64) (*world, string) {
		w := newWorld(seed, present)
		w.deploy("v1", good, 1+w.random.IntN(4))
		w.run(3 * time.Minute)
		w.deploy("v2", good, 1+w.random.IntN(2))
		w.run(3 * time.Minute)
		one, other := able[w.random.IntN(len(able))], others[w.random.IntN(len(others))]
		if w.programs["v1"], w.programs["v2"] = one, other; seed%2 == 0 {
			w.programs["v1"], w.programs["v2"] = other, one
		}
		w.endTerm(w.leader)
		if !w.runUntil(limit+8*one.passesAfter, func() bool { return w.leader != nil && w.leader.run.passes() }) {
			return w, fmt.Sprintf("nothing serves, although a start takes %s", one.passesAfter)
		}
		return w, ""
	})
}

// The record still says that v1 works. The standbys of v2 must be candidates, so that an operator can choose them.
func TestReleaseWithoutPodsIsNoRival(t *testing.T) {
	for name, test := range map[string]struct {
		answers      bool
		longestStart time.Duration
		standWithin  time.Duration
	}{
		"gone just before the limit": {},
		"gone after its answer":      {answers: true, standWithin: confirmationLifetime + 2*PollPeriod},
		"gone in extra time":         {answers: true, longestStart: time.Hour, standWithin: confirmationLifetime + 2*PollPeriod},
	} {
		t.Run(name, func(t *testing.T) {
			forSeeds(t, 10, func(seed uint64) (*world, string) {
				w := installed(seed, present)
				w.deploy("v2", good, 2)
				w.run(3 * time.Minute)
				w.programs["v2"] = hangs
				stuck, standby := w.podsOf("v2")[0], w.podsOf("v2")[1]
				w.endTerm(w.leader)
				w.appoint(stuck, term{})
				w.run(limit - tick)
				stuck.memory.longestStart = test.longestStart
				if test.answers && !w.runUntil(4*PollPeriod, func() bool { return !standby.isCandidate() }) {
					return w, "the standby has not withdrawn for v1"
				}
				for _, p := range w.podsOf("v1") {
					w.lose(p)
				}
				w.run(test.standWithin)
				if w.runUntil(20*limit, func() bool { return w.leader != stuck || !standby.isCandidate() }) {
					return w, "the leader was stopped, or its standby is no candidate"
				}
				return w, ""
			})
		})
	}
}

func TestCrashOfTheOnlyReleaseCostsAFailover(t *testing.T) {
	forSeeds(t, 30, func(seed uint64) (*world, string) {
		w := newWorld(seed, present)
		w.deploy("v1", good, 2)
		w.run(20*time.Second + w.upTo(time.Minute))
		w.leader.program.killed = seed%2 == 0
		w.fail(w.leader)
		w.run(2 * tick)
		if w.leader == nil || !w.runUntil(8*time.Second, func() bool { return w.allReady("v1") }) || len(w.terms) != 2 {
			return w, "the standby has not taken over at once, and for good"
		}
		return w, ""
	})
}

func TestRequestThatIsNotGranted(t *testing.T) {
	for name, test := range map[string]struct {
		coordinator coordinator
		within      time.Duration
		wait        string
	}{
		"without a coordinator, the release is ready": {missing, answerTime + 5*time.Second, ""},
		"a denial is shown":                           {denying, time.Hour, "the API server denies its request"},
		"a refusal is shown":                          {refusing, time.Hour, "the coordinator has refused its request"},
	} {
		t.Run(name, func(t *testing.T) {
			w := installed(0, test.coordinator)
			w.deploy("v2", good, 1)
			w.run(test.within)
			later := w.create("v2")
			w.run(3 * time.Second)
			first := w.podsOf("v2")[0]
			if !strings.Contains(first.decision.Wait, test.wait) || first.isReady() != (test.wait == "") || later.isReady() != first.isReady() {
				t.Errorf("%s waits for %q, and %s for %q", first.name, first.decision.Wait, later.name, later.decision.Wait)
			}
			if request := protocol.RequestOf(w.notes); test.wait == "" && request.To != "" {
				t.Errorf("%+v is left on the Lease", request)
			}
		})
	}
}

func TestRemovingTheRecordEndsThePause(t *testing.T) {
	w := installed(0, present)
	w.deploy("v2", hangs, 1)
	w.run(time.Minute)
	w.programs["v2"] = good
	w.releases = nil
	w.run(5 * time.Second)
	if !w.allReady("v1") || !w.allReady("v2") {
		t.Error(w.log.String())
	}
}

func TestOnlyAReleaseThatHasPassedIsReadyUnderALaterOne(t *testing.T) {
	for state, want := range map[State]bool{Untried: false, Passed: true} {
		o := Observation{
			Release: "v1", Identity: "b", Pod: "b", Limit: limit, Now: epoch, Leader: "a", CanLead: true,
			Releases: Releases{{Name: "v1", State: state, Pods: []string{"b"}}, {Name: "v2", State: Passed, Runs: []RecordedRun{{Holder: "a"}}}},
			Run:      Run{Began: epoch.Add(-time.Second), Ended: epoch, Failure: CommandExited},
		}
		if _, d := Decide(Memory{}, o); d.Releases.Get("v1").State != Failed || (d.Wait == "") != want {
			t.Errorf("%s: %+v", state, d)
		}
	}
}

func TestOperatorsRequestComesFirst(t *testing.T) {
	o := Observation{
		Release: "v2", Identity: "b", Pod: "b", Limit: limit, Now: epoch, Leader: "a", Coordinated: true, CanLead: true,
		Request: protocol.Request{To: "c"}, HandingOff: true,
	}
	var m Memory
	for range 100 {
		var d Decision
		if m, d = Decide(m, o); d.Request != nil || d.Wait == "" {
			t.Fatalf("at %s: %+v", o.Now, d)
		}
		o.Now = o.Now.Add(PollPeriod)
	}
}

func TestFailedReleaseNamesItselfOnlyIfNobodyAnswers(t *testing.T) {
	for name, test := range map[string]struct {
		paused, refused, wantsToName bool
	}{
		"no coordinator answers":             {wantsToName: true},
		"the lease is paused":                {paused: true},
		"the lease is another coordinator's": {refused: true},
	} {
		t.Run(name, func(t *testing.T) {
			o := Observation{
				Release: "v2", Identity: "b", Pod: "b", Limit: limit, Now: epoch, Leader: "a", CanLead: true, Paused: test.paused,
				Releases: Releases{{Name: "v2", State: Failed, Failures: 1}},
			}
			var m Memory
			named := false
			for range 100 {
				var d Decision
				if m, d = Decide(m, o); d.Wait == "" || d.Releases != nil {
					t.Fatalf("at %s: %+v", o.Now, d)
				}
				named = named || d.Request[v1alpha1.PreferredHolderAnnotation] == "b"
				o.Sent = NotSent
				if request := protocol.RequestOf(d.Request); request.To != "" {
					o.Sent = Written
					if !test.refused {
						o.Request = request
					}
				}
				o.Now = o.Now.Add(PollPeriod)
			}
			if named != test.wantsToName {
				t.Errorf("it has named itself: %t", named)
			}
		})
	}
}
