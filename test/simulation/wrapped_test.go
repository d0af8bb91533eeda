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
	"maps"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/candidacy"
	release "github.com/lease-coordinator/coordinator/internal/candidacy/trial"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// The manifest of docs/tasks/any-program.md has these.
const startupLimit, probePeriod = 30 * time.Second, 2 * time.Second

// flaw is what is wrong with a release's program.
type flaw string

const (
	flawless      flaw = "good"
	exitsAtStart  flaw = "exits"
	neverReady    flaw = "hangs"
	exitsLater    flaw = "dies"
	killedLater   flaw = "runs out of memory"
	killedAtStart flaw = "runs out of memory at its start"
)

// lifetime is how long after it has become ready a program fails later.
const lifetime = 12 * time.Second

// program is that of one release.
type program struct {
	flaw  flaw
	start time.Duration
	// waits says that it waits for its dependency at its start, instead of exiting.
	waits bool
}

// service is a Deployment or a StatefulSet of a wrapped program, in a cluster of its own.
type service struct {
	*World
	app      *deployment
	minReady time.Duration
	// previous is the revision that an undo goes back to.
	previous revision
	programs map[revision]program
	// awayUntil is when the dependency of all releases is back.
	awayUntil time.Duration
	// brokenPod is one in which every program hangs, or nil.
	brokenPod  *Candidate
	containers map[*Candidate]*container
	judge      *judge
	// releases is record, parsed, and changeIsKnown is about the term with that token. Parsing at each poll would take most of the time.
	record, token string
	releases      release.Releases
	changeIsKnown bool
}

func newService(st story, seed uint64, trace bool) *service {
	s := &service{
		World:    New(Options{Phases: seed, WatchPods: true, TakeTurns: true, Trace: trace}),
		minReady: st.minReady, previous: v1, programs: map[revision]program{}, containers: map[*Candidate]*container{},
	}
	s.judge = newJudge(s)
	for i, p := range st.programs {
		p.flaw = flawless
		s.programs[allReleases[i]] = p
	}
	if !st.uncoordinated {
		s.AddCoordinator("coordinator", 0)
	}
	template := CandidateSpec{
		Library: true, Wrapper: true, Prompt: true, Identity: PodAndRandom, Restart: SameName, RestartAfter: time.Second,
		observe: s.observe, lingers: 300 * time.Millisecond, windsDown: 100 * time.Millisecond,
	}
	if st.statefulSet {
		// The manual's manifest sets POD_NAME, so a Pod's replacement has its identity.
		template.Identity = PodName
		s.app = s.addStatefulSet(template, st.replicas, v1)
	} else {
		s.app = s.addDeployment(template, st.replicas, v1)
	}
	s.app.available = func(c *Candidate) bool {
		k := s.containers[c]
		return c.running && k.readySince > 0 && s.now >= k.readySince+s.minReady
	}
	return s
}

// serving returns the container whose program passes its check, or nil.
func (s *service) serving() *container {
	return s.containers[s.firstPod(func(c *Candidate) bool { return c.running && s.containers[c].passes() })]
}

// rolledOut is what kubectl rollout status waits for.
func (s *service) rolledOut() bool {
	return len(s.app.pods) == s.app.replicas && s.firstPod(func(c *Candidate) bool { return s.isOld(c) || !s.app.isAvailable(c) }) == nil
}

func (s *service) isSettled() bool { return s.rolledOut() && s.serving() != nil }

func (s *service) isPaused() bool {
	lease := s.server.leases[leaseName]
	return lease != nil && lease.Annotations[v1alpha1.PausedAnnotation] == v1alpha1.PausedTrue
}

func (s *service) annotate(changes protocol.Notes) {
	if err := s.annotateLease(leaseName, changes); err != nil {
		s.violated("annotating the Lease: %v", err)
	}
}

// container is one run of a Pod's container.
type container struct {
	*Candidate
	s   *service
	run release.Run
	// readySince is what the kubelet's probes have found; 0 while the Pod is not ready.
	readySince time.Duration
	// killedAt is when it was killed while its program ran, or 0. killedHow says whether that had passed.
	killedAt  time.Duration
	killedHow mishap

	// The rest is the state of internal/agent/release.
	memory        release.Memory
	decision      release.Decision
	sent          release.Delivery
	leader, token string
	next          *timer
}

func (s *service) observe(c *Candidate, h happening) {
	k := s.containers[c]
	switch h {
	case containerStarts:
		previous := k
		k = &container{Candidate: c, s: s, decision: release.Decision{Wait: "it has not read the Lease"}}
		s.containers[c] = k
		c.after(between(s.phase(c.name), 0, probePeriod), k.probe)
		k.stand(false)
		k.decideIn(0)
		switch {
		case previous == nil:
			s.judge.notePod(k)
		case previous.killedAt > 0:
			s.judge.noteKnownFailure(k, previous.killedHow, previous.killedAt)
		}
	case workStarts:
		k.startProgram()
	case workIsCancelled:
		if k.runs() {
			s.judge.noteStop(k)
		}
		k.endProgram("")
	case candidacyEnds:
		// The wrapper's last decision withdraws an open request.
		if !k.decision.Settled {
			k.decideIn(0)
		}
	}
}

func (k *container) runs() bool   { return !k.run.Began.IsZero() && k.run.Ended.IsZero() }
func (k *container) passes() bool { return k.runs() && !k.run.Passed.IsZero() }

// isReady reports whether the wrapper holds that its release works.
func (k *container) isReady() bool { return k.decision.Wait == "" }

func (k *container) probe() {
	if !k.isReady() || k.runs() && !k.passes() {
		k.readySince = 0
	} else if k.readySince == 0 {
		k.readySince = k.w.now
	}
	k.after(probePeriod, k.probe)
}

// inThisRun does something later, unless the program has ended by then.
func (k *container) inThisRun(d time.Duration, do func()) {
	began := k.run.Began
	k.after(d, func() {
		if k.runs() && k.run.Began.Equal(began) {
			do()
		}
	})
}

func (k *container) startProgram() {
	k.run = release.Run{Began: k.clock()}
	k.s.judge.noteStart(k)
	k.decideIn(0)
	k.inThisRun(startupLimit, k.checkLimit)
	p := k.s.programs[k.revision]
	switch away := k.s.awayUntil - k.w.now; {
	case p.flaw == neverReady, k.Candidate == k.s.brokenPod:
	case p.flaw == killedAtStart:
		k.inThisRun(p.start/2, k.runOutOfMemory)
	case p.flaw == exitsAtStart, away > 0 && !p.waits:
		k.inThisRun(p.start/4, k.crash)
	default:
		k.inThisRun(max(p.start, away), func() { k.pass(p) })
	}
}

// checkLimit tells the judge if the program has missed its limit. The wrapper finds that out at its next poll.
func (k *container) checkLimit() {
	if k.passes() {
		return
	}
	missedAt := k.w.now
	k.s.judge.noteFailure(k, missedLimit)
	k.inThisRun(release.PollPeriod+100*time.Millisecond, func() {
		if !k.passes() {
			k.s.judge.noteKnownFailure(k, missedLimit, missedAt)
		}
	})
}

func (k *container) pass(p program) {
	if k.w.now < k.s.awayUntil {
		k.crash()
		return
	}
	k.w.logf("%s serves", k.Name)
	k.run.Passed = k.clock()
	k.s.judge.notePass(k)
	k.decideIn(0)
	if fail := map[flaw]func(){exitsLater: k.crash, killedLater: k.runOutOfMemory}[p.flaw]; fail != nil {
		k.inThisRun(lifetime, fail)
	}
}

func (k *container) howItExits() mishap {
	if k.passes() {
		return exitAfterPassing
	}
	return exitBeforePassing
}

func (k *container) crash() {
	k.w.logf("the program of %s exits", k.Name)
	k.s.judge.noteFailure(k, k.howItExits())
	k.s.judge.noteKnownFailure(k, k.howItExits(), k.w.now)
	k.endProgram(release.CommandExited)
	k.shutDown()
}

func (k *container) runOutOfMemory() {
	k.killedAt = k.w.now
	k.killedHow = k.howItExits()
	k.s.judge.noteFailure(k, k.killedHow)
	k.kill()
}

func (k *container) endProgram(cause release.FailureCause) {
	if k.runs() {
		k.run.Ended, k.run.Failure = k.clock(), cause
		k.decideIn(0)
	}
}

// decideIn is the loop of the wrapper's driver.
func (k *container) decideIn(d time.Duration) {
	k.next.stop()
	k.next = k.after(d+k.w.requestDelay(), func() {
		switch wrote := k.decide(); {
		case wrote:
			k.decideIn(100 * time.Millisecond)
		case k.decision.Settled:
			k.awaitNewLeader()
		default:
			k.decideIn(release.PollPeriod)
		}
	})
}

func (k *container) awaitNewLeader() {
	if k.holder() != k.leader || protocol.Read(k.library.lease).Token != k.token {
		k.decideIn(0)
		return
	}
	k.next = k.after(release.PollPeriod, k.awaitNewLeader)
}

func (k *container) stand(stands bool) {
	if l := k.library; stands != l.machine.Stands() {
		l.feed(func(at candidacy.Instant) []candidacy.Effect { return l.machine.Stand(stands, at) })
	}
}

// holder is candidate.Candidate.Holder.
func (k *container) holder() string {
	if l := k.library; protocol.HolderLeads(l.lease) && (l.working || l.now().Mono < l.machine.ClaimEnd()) {
		return protocol.HolderOf(l.lease)
	}
	return ""
}

func (k *container) decide() (wrote bool) {
	s, lease := k.s, k.w.server.leases[leaseName]
	var notes map[string]string
	if lease != nil {
		notes = lease.Annotations
	}
	if record := notes[v1alpha1.ReleasesAnnotation]; record != s.record {
		s.record, s.releases = record, release.ReleasesOf(notes)
	}
	state, waited := protocol.Read(lease), k.decision.Wait
	if state.Token != s.token {
		s.token = state.Token
		_, s.changeIsKnown = protocol.LastChange(lease)
	}
	k.leader, k.token = k.holder(), protocol.Read(k.library.lease).Token
	if k.library.lease == nil && protocol.HolderLeads(lease) {
		k.leader = state.Holder
	}
	k.memory, k.decision = release.Decide(k.memory, release.Observation{
		Release: k.revision.hash, Identity: k.name, Pod: k.podUID(), Limit: startupLimit,
		Now: k.clock(), Releases: s.releases, Leader: k.leader, Request: protocol.RequestOf(notes),
		HandingOff:  state.Preferred != "" && state.Preferred != state.Holder,
		Coordinated: s.changeIsKnown && !state.SelfClaimed && !state.Paused, Paused: state.Paused,
		CanLead: !k.library.leaving, Run: k.run, Sent: k.sent,
	})
	d := k.decision
	if k.sent = release.NotSent; d.Wait != waited {
		s.logf("%s waits for: %q", k.Name, d.Wait)
	}
	k.stand(d.Stand)
	switch {
	case lease == nil, d.Releases == nil && d.Request == nil:
		return false
	case state.Appointment():
		return true
	}
	changes := protocol.Notes{}
	if d.Releases != nil {
		changes = d.Releases.Notes()
	}
	if maps.Copy(changes, d.Request); changes[v1alpha1.HandoffToAnnotation] != "" {
		k.sent = release.Written
	}
	s.annotate(changes)
	return true
}
