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
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// TestRolloutsBesideTheirTwins plays the real trial, library and coordinator under a Deployment, beside the same Deployment without the
// wrapper. It asserts the outcomes of docs/reference/trials.md:
//
//	A. While the twin serves, we serve again within one --startup-limit and a failover.
//	B. A rollout or rollback that the twin stops, we stop, with a working Pod left.
//	C. One that the twin finishes, we finish within a minute more, after a fault of up to half a minute.
//	D. A program that passes its check is never stopped for a release that it is replacing.
func TestRolloutsBesideTheirTwins(t *testing.T) {
	if *seed != 0 {
		playAlone(t, playRollout)
		return
	}
	reportFailures(t, playRollout, playAll(playRollout, *first, runCount(500)).failed)
}

// Each of these needs two events within about a second, which few seeds draw.
func TestRareRollouts(t *testing.T) {
	for _, tt := range []struct {
		name     string
		seed     uint64
		incident incident
	}{
		{"the tried Pod is evicted before a standby has seen it pass", 3180000894, evictsNew},
		{"an old Pod restarts just after the new release has recovered", 3180012014, dependencyAway},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if s := drawStory(tt.seed); s.incident != tt.incident {
				t.Fatalf("the seed now draws another story: %s", s)
			}
			if r := playRollout(tt.seed, false, nil); r.Violation != nil {
				t.Error(r.Violation)
			}
		})
	}
}

var oldRelease, newRelease = revision{hash: "v1", version: "1.0.0"}, revision{hash: "v2", version: "1.0.0"}

// incident is what happens during a rollout.
type incident string

const (
	noIncident     incident = "nothing"
	oneCrash       incident = "one crash"
	oneKill        incident = "one kill"
	dependencyAway incident = "the dependency is away"
	scalesUp       incident = "scaling up"
	scalesDown     incident = "scaling down"
	evictsOld      incident = "an old Pod is evicted"
	evictsNew      incident = "a new Pod is evicted"
	undone         incident = "the rollout is undone"
)

// story is a rollout of newRelease.
type story struct {
	replicas int
	// age is how long oldRelease has run before.
	minReady, age time.Duration
	old, new      program
	// cordoned says that the nodes of the old Pods are.
	cordoned  bool
	incident  incident
	at, lasts time.Duration
	// rollsBack says that the incident is in a rollback, after the rollout has ended. By then oldRelease has that flaw.
	rollsBack bool
	flawBy    flaw
}

func drawStory(seed uint64) story {
	f := &faults{rng: rand.New(rand.NewPCG(seed, 0x7214))}
	good := func() program {
		return program{flawless, time.Second + f.upTo(pick(f, []time.Duration{2 * time.Second, 20 * time.Second})), f.chance(0.5)}
	}
	s := story{
		replicas: 1 + f.rng.IntN(5), minReady: pick(f, []time.Duration{0, 0, 20 * time.Second, 45 * time.Second}),
		age: pick(f, []time.Duration{time.Second, 130 * time.Second}), old: good(), new: good(), cordoned: f.chance(0.25),
		incident: pick(f, []incident{noIncident, oneCrash, oneKill, dependencyAway, dependencyAway, scalesUp, scalesDown, evictsOld, evictsNew, undone}),
		lasts:    f.upTo(30 * time.Second), rollsBack: f.chance(0.25),
		flawBy: pick(f, []flaw{flawless, flawless, exitsAtStart, neverReady}),
	}
	s.at = f.upTo(10*time.Second + s.new.start + 2*s.minReady)
	if !s.rollsBack && f.chance(0.5) {
		s.new.flaw = pick(f, []flaw{exitsAtStart, neverReady, exitsLater, killedLater})
	}
	if s.new.failsLater() {
		// Otherwise the twin rolls it out, and serves only at times.
		s.minReady = max(s.minReady, 20*time.Second)
	}
	return s
}

func (p program) failsLater() bool { return p.flaw == exitsLater || p.flaw == killedLater }

// judge has both services, and what it has seen of them since the last change.
type judge struct {
	story
	ours, twin *service
	// from is the release that the Deployment is leaving.
	from revision
	// servedAt is when we last served, or had no need to. twinDoneAt is since when the twin is rolled out, and wasDone is set once we were.
	servedAt, twinDoneAt time.Duration
	wasDone              bool
	// slack is how much longer than outcome C allows we may take, after the last trial.
	slack time.Duration
	// interrupted is set from when a program of the Deployment's revision was stopped, until the next leader is known.
	interrupted bool
	// mayGoBack is set where outcome B or C outranks D.
	mayGoBack bool
}

func playRollout(seed uint64, trace bool, _ map[int]bool, _ ...Mutate) Result {
	j := &judge{story: drawStory(seed)}
	j.ours, j.twin = newService(seed, true, trace, j.replicas, j.minReady, oldRelease), newService(seed, false, false, j.replicas, j.minReady, oldRelease)
	j.both(func(s *service) {
		s.programs[oldRelease], s.programs[newRelease] = j.old, j.new
		s.Run(30*time.Second + j.old.start + j.minReady + j.age)
	})
	j.ours.stopped = func(k *container) {
		j.interrupted = k.passes() && !k.kubelet.deleted() && k.revision == j.ours.app.revision
		if k.passes() {
			// It may have served only between two samples.
			j.servedAt = max(j.servedAt, j.ours.now)
		}
		if k.kubelet.deleted() {
			j.loseLeader()
		}
	}
	if j.rollsBack {
		j.rollTo(newRelease)
		j.conclude()
		j.both(func(s *service) { s.programs[oldRelease] = program{j.flawBy, j.old.start, j.old.waits} })
	}
	if j.cordoned {
		var nodes []string
		for _, c := range j.ours.app.pods {
			nodes = append(nodes, c.host())
		}
		j.ours.cordon(nodes...)
	}
	j.rollTo(map[bool]revision{false: newRelease, true: oldRelease}[j.rollsBack])
	j.watch(j.at)
	j.inflict()
	// The page names this exception: the old release's trial stops the new program before that has shown its flaw.
	if hidesFlaw := j.incident == evictsOld && j.mayGoBack && j.new.failsLater(); !hidesFlaw {
		j.conclude()
	}
	r := Result{Transcript: j.ours.Transcript()}
	if err := j.ours.Violation(); err != nil {
		r.Violation = fmt.Errorf("%w; %s", err, j.story)
	}
	return r
}

func (s story) String() string {
	text := fmt.Sprintf("%s after %s; %d replicas, minReadySeconds %s, cordoned %t; v2 %s, and starts in %s",
		s.incident, s.at.Round(time.Second), s.replicas, s.minReady, s.cordoned, s.new.flaw, s.new.start.Round(time.Second))
	if s.rollsBack {
		text += fmt.Sprintf("; back to v1, which now %s", s.flawBy)
	}
	return text
}

func (j *judge) both(do func(*service)) {
	do(j.ours)
	do(j.twin)
}

func (j *judge) rollTo(r revision) {
	j.ours.logf("ROLLOUT of %s", r.hash)
	j.from = j.ours.app.revision
	j.both(func(s *service) { s.app.revision = r })
	j.servedAt, j.twinDoneAt, j.wasDone, j.interrupted = j.ours.now, 0, false, false
}

func (j *judge) inflict() {
	j.ours.logf("INCIDENT: %s", j.incident)
	j.twinDoneAt, j.wasDone = 0, false
	if j.incident == undone {
		// Until its Pods are deleted, a release that asks for its trial cannot know that it is no longer wanted.
		j.mayGoBack = true
		if j.minReady > 0 {
			// The page names this exception: each trial restarts the old program, whose minReadySeconds keep the tried Pod in place.
			j.slack = startupLimit + max(j.old.start, j.new.start)
		}
		j.rollTo(j.from)
		return
	}
	j.both(func(s *service) {
		switch k := s.serving(); {
		case j.incident == oneCrash && k != nil:
			j.loseLeader()
			k.crash()
		case j.incident == oneKill && k != nil:
			j.loseLeader()
			k.kill()
		case j.incident == dependencyAway:
			for s.awayUntil = s.now + j.lasts; k != nil; k = s.serving() {
				k.crash()
			}
		case j.incident == scalesUp:
			// The Deployment scales its ReplicaSets in proportion.
			if s.app.replicas++; s.hasPodOf(j.from) {
				s.app.create(j.from)
			}
		case j.incident == scalesDown:
			s.app.replicas = max(1, s.app.replicas-1)
		case j.incident == evictsOld:
			j.evict(s, j.from)
		case j.incident == evictsNew:
			j.evict(s, s.app.revision)
		}
	})
}

// loseLeader allows for a failover that is not the release's doing, and that any election has. A trial may follow before it is over.
func (j *judge) loseLeader() { j.servedAt = max(j.servedAt, j.ours.now+defaultTiming.lease) }

func (j *judge) evict(s *service, r revision) {
	if i := slices.IndexFunc(s.app.pods, func(c *Candidate) bool { return c.revision == r }); i >= 0 {
		s.app.delete(s.app.pods[i])
		// The replacement of a release's last Pod looks like a rollback.
		j.mayGoBack = j.mayGoBack || s.wrapped && r == j.from && !s.hasPodOf(r)
		s.app.create(r)
	}
}

// watch lets time pass, and asserts outcomes A, C and D.
func (j *judge) watch(d time.Duration) {
	// A failover is a hand-off, and the start of the program.
	failover := 5*time.Second + max(j.old.start, j.new.start)
	ours := j.ours
	for end := ours.now + d; ours.now < end && ours.violation == nil; {
		j.both(func(s *service) { s.Run(syncPeriod) })
		if ours.serving() != nil || j.twin.serving() == nil {
			j.servedAt = max(j.servedAt, ours.now)
		}
		if j.twinDoneAt == 0 && j.twin.rolledOut() {
			j.twinDoneAt = ours.now
		}
		j.wasDone = j.wasDone || ours.rolledOut()
		leader := ours.candidate(ours.Leader())
		succeeded := j.interrupted && leader != nil && ours.containers[leader].runs()
		switch {
		case ours.now-j.servedAt > startupLimit+failover:
			ours.violated("A: only the twin has served for %s", ours.now-j.servedAt)
		case j.twinDoneAt > 0 && !j.wasDone && ours.now > j.twinDoneAt+time.Minute+j.slack:
			ours.violated("C: the twin was rolled out a minute ago")
		case succeeded && leader.revision == j.from && !j.mayGoBack && !ours.programs[ours.app.revision].failsLater():
			ours.violated("D: a program that passed its check was stopped for %s", leader.Name)
		case succeeded && j.slack > 0:
			j.interrupted, j.twinDoneAt = false, 0
		case succeeded:
			j.interrupted = false
		}
	}
}

// conclude waits until both are rolled out or past the longest pause, and asserts outcome B.
func (j *judge) conclude() {
	isOver := func() bool {
		return j.ours.violation != nil || j.twinDoneAt > 0 && j.wasDone && j.ours.serving() != nil
	}
	for end := j.ours.now + 7*time.Minute; j.ours.now < end && !isOver(); {
		j.watch(5 * time.Second)
	}
	if isStopped := j.twin.programs[j.twin.app.revision].flaw != flawless && j.twin.hasPodOf(j.from); isStopped && !j.ours.hasPodOf(j.from) {
		j.ours.violated("B: only the twin has a working Pod left")
	}
}
