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
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

const (
	tick  = 100 * time.Millisecond
	limit = 30 * time.Second
	// leaseDuration is how long a leader that has vanished keeps its claim.
	leaseDuration = 15 * time.Second
	never         = 1000 * time.Hour
)

var epoch = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// program is how the command of a release behaves after each start.
type program struct {
	passesAfter, endsAfter time.Duration
	// killed says that the wrapper ends with it, as when a container runs out of memory.
	killed bool
	// mendedAt is from when it behaves as good does.
	mendedAt time.Duration
}

var (
	good    = program{passesAfter: 2 * time.Second, endsAfter: never, mendedAt: never}
	slow    = program{passesAfter: 40 * time.Second, endsAfter: never, mendedAt: never}
	hangs   = program{passesAfter: never, endsAfter: never, mendedAt: never}
	crashes = program{passesAfter: never, endsAfter: 200 * time.Millisecond, mendedAt: never}
	dies    = program{passesAfter: time.Second, endsAfter: 15 * time.Second, mendedAt: never}
	ooms    = program{passesAfter: time.Second, endsAfter: 15 * time.Second, killed: true, mendedAt: never}
)

// coordinator is how requests for a hand-off fare.
type coordinator uint8

const (
	present coordinator = iota
	missing
	// denying means that the API server refuses every request.
	denying
	// refusing means that the coordinator removes every request.
	refusing
)

// pod is a replica, with its kubelet.
type pod struct {
	name, release string
	// offset is how far its node's clock is ahead.
	offset time.Duration
	// startsAt is when its next container starts, unless process is set.
	startsAt time.Duration
	restarts int
	*process
}

// process is one container of a Pod.
type process struct {
	memory   Memory
	run      Run
	program  program
	beganAt  time.Duration
	decision Decision
	sent     Delivery
	pollsAt  time.Duration
}

func (p *pod) isReady() bool     { return p.process != nil && p.memory.started && p.decision.Wait == "" }
func (p *pod) isCandidate() bool { return p.process != nil && p.decision.Stand }

// term is a time in which one Pod led.
type term struct {
	pod          *pod
	began, ended time.Duration
	// askedBy is the release whose request began it, and relieved says that a request for relief did.
	askedBy  string
	relieved bool
}

// world is a Lease, its coordinator, and Pods. Elections are taken for granted.
type world struct {
	random      *rand.Rand
	now         time.Duration
	coordinator coordinator
	programs    map[string]program
	pods        []*pod
	created     int

	notes protocol.Notes
	// releases is what notes has, parsed.
	releases Releases
	// leader is nil in a vacancy. holder is whom the Lease names until claimEnds, and may have vanished.
	leader    *pod
	holder    string
	claimEnds time.Duration

	terms []term
	// passed lists the releases whose command has passed a check, and failures counts how often it has really failed.
	passed   map[string]bool
	failures map[string]int
	log      strings.Builder
	// afterTick checks what must always hold.
	afterTick func()
}

func newWorld(seed uint64, c coordinator) *world {
	return &world{
		random: rand.New(rand.NewPCG(seed, 0)), coordinator: c, programs: map[string]program{}, notes: protocol.Notes{},
		passed: map[string]bool{}, failures: map[string]int{}, afterTick: func() {},
	}
}

func (w *world) logf(format string, args ...any) {
	fmt.Fprintf(&w.log, "%8.1f %s\n", w.now.Seconds(), fmt.Sprintf(format, args...))
}

func (w *world) upTo(d time.Duration) time.Duration {
	return time.Duration(w.random.Int64N(int64(d/tick))) * tick
}

// deploy creates Pods of a new release.
func (w *world) deploy(release string, p program, pods int) {
	w.programs[release] = p
	for range pods {
		w.create(release)
	}
}

func (w *world) create(release string) *pod {
	w.created++
	p := &pod{name: fmt.Sprint(release, "-", w.created), release: release, startsAt: w.now + w.upTo(2*time.Second)}
	w.pods = append(w.pods, p)
	w.logf("%s is created", p.name)
	return p
}

// evict stops a Pod in an orderly way.
func (w *world) evict(p *pod) {
	w.logf("%s is evicted", p.name)
	w.endTerm(p)
	w.exit(p)
	w.remove(p)
}

// lose removes a Pod that gets no time to do anything.
func (w *world) lose(p *pod) {
	w.logf("the node of %s is lost", p.name)
	if p == w.leader {
		w.endTerm(p)
		w.holder = p.name
		w.claimEnds = w.now + leaseDuration
	}
	w.remove(p)
}

func (w *world) remove(p *pod) {
	w.pods = slices.DeleteFunc(w.pods, func(other *pod) bool { return other == p })
}

func (w *world) podsOf(release string) []*pod {
	return slices.DeleteFunc(slices.Clone(w.pods), func(p *pod) bool { return p.release != release })
}

func (w *world) allReady(release string) bool {
	return !slices.ContainsFunc(w.podsOf(release), func(p *pod) bool { return !p.isReady() })
}

func (w *world) run(d time.Duration) {
	w.runUntil(d, func() bool { return false })
}

// runUntil reports whether the condition has come true within that time.
func (w *world) runUntil(d time.Duration, done func() bool) bool {
	for end := w.now + d; w.now < end && !done(); w.now += tick {
		for _, p := range w.pods {
			w.step(p)
		}
		w.coordinate()
		w.afterTick()
	}
	return done()
}

func (w *world) clock(p *pod) time.Time { return epoch.Add(w.now + p.offset) }

func (w *world) step(p *pod) {
	if p.process == nil {
		if w.now < p.startsAt {
			return
		}
		p.process = &process{}
	}
	if p == w.leader {
		switch ran := w.now - p.beganAt; {
		case ran >= p.program.endsAfter:
			w.fail(p)
			return
		case ran >= p.program.passesAfter && p.run.Passed.IsZero():
			p.run.Passed = w.clock(p)
			p.pollsAt = w.now
			w.passed[p.release] = true
		case ran == limit && p.run.Passed.IsZero():
			w.failures[p.release]++
		}
	}
	if w.now >= p.pollsAt {
		w.decide(p, true)
	}
}

// fail ends the leader's command, and so its container. The kubelet restarts it at once, and then with a back-off.
func (w *world) fail(p *pod) {
	w.logf("the command of %s ends", p.name)
	w.failures[p.release]++
	w.endTerm(p)
	if !p.program.killed {
		p.run.Failure = CommandExited
		w.exit(p)
	}
	p.process = nil
	p.startsAt = w.now + time.Second + min(5*time.Second<<min(p.restarts, 6), 5*time.Minute)*time.Duration(min(p.restarts, 1))
	p.restarts++
}

// exit makes the last decisions of a process.
func (w *world) exit(p *pod) {
	for wrote := p.process != nil; wrote; {
		wrote = w.decide(p, false)
	}
}

func (w *world) decide(p *pod, canLead bool) (wrote bool) {
	before := p.decision.Wait
	p.memory, p.decision = Decide(p.memory, Observation{
		Release: p.release, Identity: p.name, Pod: p.name, Limit: limit,
		Now: w.clock(p), Releases: w.releases, Leader: w.holder, Request: protocol.RequestOf(w.notes),
		Coordinated: w.coordinator != missing, CanLead: canLead, Run: p.run, Sent: p.sent,
	})
	d := p.decision
	if d.Wait != before {
		w.logf("%s: %s", p.name, d.Wait)
	}
	p.sent = NotSent
	p.pollsAt = w.now + PollPeriod
	if d.Settled {
		p.pollsAt = w.now + time.Minute
	}
	if d.Request[v1alpha1.HandoffToAnnotation] != "" {
		w.logf("%s asks: %s", p.name, d.Request[v1alpha1.HandoffReasonAnnotation])
		if p.sent = Written; w.coordinator == denying {
			p.sent = Denied
			return false
		}
	}
	if d.Releases != nil {
		maps.Copy(w.notes, d.Releases.Notes())
		w.releases = ReleasesOf(w.notes)
	}
	maps.Copy(w.notes, d.Request)
	if wrote = d.Releases != nil || d.Request != nil; wrote {
		p.pollsAt = w.now + tick
	}
	return wrote
}

// coordinate answers a request, and fills a vacancy with any candidate, since a strategy may prefer any.
func (w *world) coordinate() {
	if w.leader == nil && w.now >= w.claimEnds {
		w.holder = ""
	}
	if w.holder != "" && w.notes[v1alpha1.HandoffToAnnotation] == "" {
		return
	}
	request := protocol.RequestOf(w.notes)
	candidates := slices.DeleteFunc(slices.Clone(w.pods), func(p *pod) bool { return !p.isCandidate() || p == w.leader })
	switch {
	case w.holder == "" && len(candidates) > 0:
		w.appoint(candidates[w.random.IntN(len(candidates))], term{})
	case request.To == "", w.leader == nil, w.coordinator == missing:
	default:
		maps.Copy(w.notes, request.Withdrawn())
		candidates = slices.DeleteFunc(candidates, func(p *pod) bool { return !request.FulfilledBy(p.name) })
		if len(candidates) == 0 || request.From != w.holder || w.coordinator == refusing {
			return
		}
		next := candidates[w.random.IntN(len(candidates))]
		why := term{askedBy: next.release}
		if request.To == v1alpha1.HandoffToAnyone {
			why = term{askedBy: w.leader.release, relieved: true}
		}
		w.endTerm(w.leader)
		w.appoint(next, why)
	}
}

func (w *world) appoint(p *pod, t term) {
	w.logf("%s leads", p.name)
	t.pod = p
	t.began = w.now
	w.terms = append(w.terms, t)
	w.leader = p
	w.holder = p.name
	p.program = w.programs[p.release]
	if w.now >= p.program.mendedAt {
		p.program = good
	}
	p.run = Run{Began: w.clock(p)}
	p.beganAt = w.now
	w.decide(p, true)
	for _, other := range w.pods {
		if other.process != nil {
			// A new term wakes a settled replica.
			other.pollsAt = min(other.pollsAt, w.now+PollPeriod)
		}
	}
}

func (w *world) endTerm(p *pod) {
	if p != w.leader {
		return
	}
	w.terms[len(w.terms)-1].ended = w.now
	w.leader = nil
	w.holder = ""
	p.run.Ended = w.clock(p)
	p.pollsAt = w.now
}
