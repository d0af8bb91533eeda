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
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

const releaseCount = 3

var (
	v1, v2, v3  = revision{hash: "v1", version: "1.0.0"}, revision{hash: "v2", version: "1.0.0"}, revision{hash: "v3", version: "1.0.0"}
	allReleases = [releaseCount]revision{v1, v2, v3}
)

// rolloutEvent is something that an operator does to a Deployment, or that befalls it.
type rolloutEvent string

const (
	deploys         rolloutEvent = "a rollout"
	undoes          rolloutEvent = "the rollout is undone"
	programCrashes  rolloutEvent = "the program crashes"
	containerKilled rolloutEvent = "the container is killed"
	dependencyAway  rolloutEvent = "the dependency is away"
	isMended        rolloutEvent = "what the wanted release lacked arrives"
	podBreaks       rolloutEvent = "the leader's Pod breaks for good"
	oldOnesBreak    rolloutEvent = "earlier releases no longer start"
	outgrowsMemory  rolloutEvent = "the serving release outgrows its memory limit"
	scalesUp        rolloutEvent = "scaling up"
	scalesDown      rolloutEvent = "scaling down"
	evictsOld       rolloutEvent = "an old Pod is evicted"
	evictsNew       rolloutEvent = "a new Pod is evicted"
	cordonsAll      rolloutEvent = "the nodes of all Pods are cordoned"
	leasePaused     rolloutEvent = "the lease is paused"
	coordinatorAway rolloutEvent = "the coordinator is away"
)

// step is an event, some time after the previous one.
type step struct {
	after time.Duration
	event rolloutEvent
	// release and flaw are what is deployed. A release that still has a Pod stays as it is.
	release revision
	flaw    flaw
	// lasts is the length of a pause or an absence.
	lasts time.Duration
}

func (s step) String() string {
	switch s.event {
	case deploys:
		return fmt.Sprintf("%s of %s (%s)", s.event, s.release.hash, s.flaw)
	case dependencyAway, leasePaused, coordinatorAway:
		return fmt.Sprintf("%s for %s", s.event, s.lasts.Round(time.Second))
	}
	return string(s.event)
}

// story is what happens to a Deployment once v1 is installed.
type story struct {
	replicas int
	minReady time.Duration
	// programs are those of allReleases. Each is flawless until a step says otherwise.
	programs [releaseCount]program
	// uncoordinated says that the cluster never has a coordinator.
	uncoordinated bool
	statefulSet   bool
	steps         []step
	// endsEarly says that a stopped rollout is watched only through its first pauses, which is cheaper.
	endsEarly bool
	// remedy is used if the story ends with a stuck leader. The default is byHandOff.
	remedy remedy
}

func (s story) String() string {
	text := fmt.Sprintf("%d replicas, minReadySeconds %s, uncoordinated %t, StatefulSet %t", s.replicas, s.minReady, s.uncoordinated, s.statefulSet)
	for _, step := range s.steps {
		text += fmt.Sprintf("; after %s, %s", step.after.Round(time.Second), step)
	}
	return text
}

func drawStory(seed uint64) story {
	f := &faults{rng: rand.New(rand.NewPCG(seed, 0x7214))}
	s := story{
		replicas: 1 + f.rng.IntN(5), minReady: pick(f, []time.Duration{0, 0, 20 * time.Second, 45 * time.Second}), uncoordinated: f.chance(0.1),
		endsEarly: f.chance(0.8), statefulSet: f.chance(0.25),
	}
	for i := range s.programs {
		s.programs[i] = program{start: time.Second + f.upTo(pick(f, []time.Duration{2 * time.Second, 20 * time.Second})), waits: f.chance(0.5)}
	}
	drawFlaw := func() flaw {
		return pick(f, []flaw{flawless, flawless, flawless, flawless, exitsAtStart, neverReady, neverReady, exitsLater, killedLater})
	}
	// The first release is proven by then, or it is not.
	s.steps = []step{{after: pick(f, []time.Duration{time.Second, 130 * time.Second}), event: deploys, release: v2, flaw: drawFlaw()}}
	for range f.rng.IntN(6) {
		next := step{
			after: f.upTo(pick(f, []time.Duration{10 * time.Second, 30 * time.Second, 30*time.Second + 2*s.minReady})),
			event: pick(f, []rolloutEvent{
				deploys, deploys, deploys, undoes, undoes, programCrashes, containerKilled, dependencyAway, dependencyAway, dependencyAway,
				scalesUp, scalesDown, evictsOld, evictsNew, cordonsAll, leasePaused, coordinatorAway, podBreaks, oldOnesBreak, isMended,
			}),
			release: pick(f, allReleases[:]), flaw: drawFlaw(), lasts: time.Second + f.upTo(pick(f, []time.Duration{29 * time.Second, 70 * time.Second})),
		}
		s.steps = append(s.steps, next)
	}
	s.remedy = pick(f, allRemedies)
	if s.statefulSet && f.chance(0.3) {
		// The first rollout then deletes Pods that were killed, and their replacements get their names.
		s.steps[0].after = f.upTo(time.Minute)
		s.steps = slices.Insert(s.steps, 0, step{after: 130 * time.Second, event: outgrowsMemory})
	}
	return s
}

// begin returns the service just after the story's last step.
func (s story) begin(seed uint64, trace bool) *service {
	app := newService(s, seed, trace)
	j := app.judge
	j.watchUntil(5*time.Minute, app.isSettled)
	for _, step := range s.steps {
		j.watch(step.after)
		app.logf("STEP: %s", step)
		j.noteStep()
		app.take(step)
	}
	return app
}

// run returns the service as the story leaves it.
func (s story) run(seed uint64, trace bool) *service {
	app := s.begin(seed, trace)
	app.judge.conclude(s.endsEarly)
	app.judge.checkRemedy(cmp.Or(s.remedy, byHandOff))
	return app
}

func (s story) play(seed uint64, trace bool) Result {
	app := s.run(seed, trace)
	r := Result{Transcript: app.Transcript(), limit: app.judge.met}
	if err := app.Violation(); err != nil {
		r.Violation = fmt.Errorf("%w; %s", err, s)
	}
	return r
}

func (s *service) take(step step) {
	switch k := s.serving(); {
	case step.event == deploys:
		if !s.hasReplicaOf(step.release) {
			s.setFlaw(step.release, step.flaw)
		}
		s.rollTo(step.release)
	case step.event == undoes:
		s.rollTo(s.previous)
	case step.event == programCrashes && k != nil:
		k.crash()
	case step.event == containerKilled && k != nil:
		k.runOutOfMemory()
	case step.event == dependencyAway:
		s.awayUntil = max(s.awayUntil, s.now+step.lasts)
		if k != nil {
			k.crash()
		}
	case step.event == isMended && s.programs[s.app.revision].flaw == exitsAtStart:
		s.setFlaw(s.app.revision, step.flaw)
	case step.event == podBreaks && k != nil && s.brokenPod == nil:
		s.brokenPod = k.Candidate
		k.crash()
	case step.event == oldOnesBreak && k != nil && !s.isOld(k.Candidate):
		s.breakReleasesBefore(k.revision, step.flaw)
	case step.event == outgrowsMemory && k != nil:
		s.setFlaw(k.revision, killedAtStart)
		k.runOutOfMemory()
	case step.event == scalesUp:
		// A Deployment scales its ReplicaSets in proportion.
		s.app.replicas++
		if old := s.firstPod(s.isOld); old != nil && s.app.ordinals == nil {
			s.app.create(old.revision)
		}
	case step.event == scalesDown:
		s.app.replicas = max(1, s.app.replicas-1)
	case step.event == evictsOld:
		s.evict(s.firstPod(s.isOld))
	case step.event == evictsNew:
		s.evict(s.firstPod(func(c *Candidate) bool { return !s.isOld(c) }))
	case step.event == cordonsAll:
		var nodes []string
		for _, c := range s.app.pods {
			nodes = append(nodes, c.host())
		}
		s.cordon(nodes...)
	case step.event == leasePaused:
		s.pauseFor(step.lasts)
	case step.event == coordinatorAway && len(s.coordinators) > 0:
		s.coordinators[0].kill(step.lasts)
	}
}

func (s *service) setFlaw(r revision, f flaw) {
	p := s.programs[r]
	p.flaw = f
	s.programs[r] = p
}

func (s *service) rollTo(r revision) {
	if r != s.app.revision {
		s.previous, s.app.revision = s.app.revision, r
		s.judge.noteRollout(r)
	}
	// A StatefulSet never replaces a broken Pod, so Kubernetes' manual has the operator delete it.
	for _, c := range slices.Clone(s.app.pods) {
		if s.app.ordinals != nil && s.isOld(c) && !s.couldServe(c) {
			s.app.delete(c)
		}
	}
}

// breakReleasesBefore is what a migration of the schema does to the releases that have served.
func (s *service) breakReleasesBefore(serving revision, f flaw) {
	for _, r := range allReleases {
		p, facts := s.programs[r], s.judge.releases[r]
		if p.flaw != flawless || !facts.isTrusted || facts.newestPodAt >= s.judge.releases[serving].arrivedAt {
			continue
		}
		if p.flaw = neverReady; f == flawless {
			p.flaw = exitsAtStart
		}
		s.programs[r] = p
	}
}

func (s *service) couldServe(c *Candidate) bool {
	return s.programs[c.revision].flaw == flawless && c != s.brokenPod
}

func (s *service) isOld(c *Candidate) bool { return c.revision != s.app.revision }

func (s *service) firstPod(matches func(*Candidate) bool) *Candidate {
	if i := slices.IndexFunc(s.app.pods, matches); i >= 0 {
		return s.app.pods[i]
	}
	return nil
}

// evict replaces a Pod, which may be nil.
func (s *service) evict(c *Candidate) {
	if c == nil {
		return
	}
	s.app.delete(c)
	if s.app.ordinals == nil {
		s.app.create(c.revision)
	}
}

func (s *service) pauseFor(d time.Duration) {
	s.annotate(protocol.Notes{v1alpha1.PausedAnnotation: v1alpha1.PausedTrue})
	s.after(d, func() { s.annotate(protocol.Notes{v1alpha1.PausedAnnotation: ""}) })
}
