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
	"time"
)

// Phases of a dense run.
const (
	// denseWarmUp is enough for a first election, and for a few renewals with the default timings.
	denseWarmUp = 30 * time.Second
	// denseFaults is how long the faults go on.
	denseFaults = time.Minute
	// longestDenseFault outlasts a lease with the default timings.
	longestDenseFault = 20 * time.Second
)

// workload is how the candidates of a dense run elect.
type workload string

const (
	adoptedPods workload = "adopted"
	gatedPods   workload = "static Pods with gates"
	libraryPods workload = "library"
)

// Each entry is as likely as the others.
var (
	// denseStrikes happen in every dense run. They are those that decide whether a report of an exit is about the holder.
	denseStrikes = []strike{
		killCandidate, killCandidate, killAndRestartAtOnce, shutDownCandidate, cutOff, cutOff, cutOneWay, restartSidecar, restartSidecar,
		delayKubelet, delayPodWatch, delayPodWatch, losePodWatch, delayWatch, loseWatch, replacePod, movePod, movePod,
	}
	// occasionalStrikes each happen in some dense runs only, since most of them leave the lease without a leader for long.
	occasionalStrikes = [][]strike{
		{killCoordinator, shutDownCoordinator}, {cutOffCoordinator}, {outage}, {loseNodeOfStatefulSet}, {rebootNode}, {forceDeletePod},
		{stopKubelet}, {misreportExit}, {drainNode, prioritize}, {cordonNode}, {delayNodeWatch, loseNodeWatch}, {requestHandOff},
		{revokeAfterLostResponse, revokeAfterLostResponse},
	}
)

// playDense is the player of dense runs: a minute in which one lease has a fault every few seconds, all inside the fault model. The gaps
// in a rule are a second or two wide, and the faults of a RandomRun are seldom that close together.
func playDense(seed uint64, trace bool, skip map[int]bool, mutate ...Mutate) Result {
	f := &faults{seed: seed, rng: rand.New(rand.NewPCG(seed, 0xde25e)), skip: skip, strokes: map[string]int{}, startsWithin: 3 * time.Second}
	f.workload = pick(f, []workload{adoptedPods, adoptedPods, adoptedPods, adoptedPods, gatedPods, libraryPods})
	f.adopted = f.workload == adoptedPods
	f.exposed = !f.adopted && f.chance(0.3)
	o := Options{
		Random: rand.New(rand.NewPCG(seed, 0xde1a7)), Oddities: seed, WatchPods: true, TakeTurns: true,
		Registered: !f.adopted, Locking: f.chance(0.3), FieldsKept: f.workload == gatedPods || f.chance(0.5), Trace: trace, Details: trace,
	}
	named := f.chance(0.4)
	f.drawDensePods(named)
	// The bounds are those of a lease that is steered, which takes an identity that names a Pod or node.
	o.Bounded = f.pods.Identity != Opaque
	switch {
	case f.adopted && named && f.pods.Sidecars > 0 && f.chance(0.5):
		// The coordinator then goes by the wrong container's health and version, so only safety is asserted.
		o.Settings.Adopted, o.Bounded = adoption(sidecarName), false
	case f.adopted && named:
		o.Settings.Adopted = adoption(containerName)
	case f.adopted, f.workload == gatedPods:
		// The coordinator knows the Pods of a control plane by itself.
		o.Settings.Adopted = adoption("")
	}
	for _, m := range mutate {
		m(&o)
	}
	f.w = New(o)
	f.w.punctual = f.chance(0.8)
	if f.adopted {
		f.drawCordonPolicy()
	}
	f.w.detailf("%s: identity %s, random names %t, %d sidecars, proxies %t, worker %t, adopted as %v",
		f.workload, f.pods.Identity, f.pods.RandomName, f.pods.Sidecars, f.pods.SidecarsAreProxies, f.pods.Worker, o.Settings.Adopted)
	if f.timing = defaultTiming; f.chance(0.3) {
		f.timing = f.anyTiming()
	}
	f.drawDenseStrikes()
	f.w.AddCoordinator("coordinator-1", f.denseClock())
	if o.Locking {
		f.w.AddCoordinator("coordinator-2", f.denseClock())
	}
	for range 1 + f.rng.IntN(3) {
		f.start(f.spec())
	}
	f.strikeDensely()
	return f.result()
}

// drawDensePods chooses the form that all Pods share. named says that the coordinator is told a container's name.
func (f *faults) drawDensePods(named bool) {
	p := CandidateSpec{InPod: true, Restart: SameName, Releases: f.chance(0.4), StopsFirst: true, StopsInTime: true, StaysUp: f.chance(0.1)}
	switch f.workload {
	case adoptedPods:
		p.Plain = true
		p.Identity = pick(f, []Identity{
			PodAndRandom, PodAndRandom, PodAndRandom, PodName, PodName, PodName, PodAndSuffix,
			NodeAndRandom, NodeAndRandom, NodeDashRandom, NodeName, DashedNode, Opaque,
		})
		p.Static = p.Identity == NodeAndRandom && f.chance(0.5)
	case gatedPods:
		p.Identity = NodeAndRandom
		p.Static = true
	case libraryPods:
		p.Library = true
		p.Identity = pick(f, []Identity{PodAndRandom, PodName})
		p.UnnamedContainer = !named
	}
	if !p.Static && f.chance(0.5) {
		p.Sidecars = pick(f, []int{1, 1, 2})
		p.SidecarsStopAfter = pick(f, []time.Duration{0, f.upTo(10 * time.Second)})
		p.SidecarsAreProxies = f.chance(0.3)
		// An elector that releases has to wait for its worker.
		p.Worker = f.adopted && !p.SidecarsAreProxies && !p.Releases && f.chance(0.7)
	}
	p.RandomName = !p.Static && f.chance(0.5)
	p.ExactStamps = p.Identity.outlivesNode()
	f.pods = p
}

func (f *faults) drawDenseStrikes() {
	f.strikes = slices.Clone(denseStrikes)
	for _, strikes := range occasionalStrikes {
		if f.chance(0.3) {
			f.strikes = append(f.strikes, strikes...)
		}
	}
	if f.pods.Static && f.chance(0.5) {
		f.w.followAnnouncedStops()
		f.strikes = append(f.strikes, announceStop, announceStop, announceStop)
	}
	if f.exposed {
		f.strikes = append(f.strikes, deleteLease, deleteUnseen)
	}
}

// denseSpec returns the next Pod of a dense run, on a node of its own.
func (f *faults) denseSpec() CandidateSpec {
	spec := f.pods
	spec.Name = fmt.Sprintf("n%d", f.added)
	spec.Host = fmt.Sprintf("node-%d.example.com", f.added)
	spec.Emulation = pick(f, []string{"1.37.0", "1.37.0", "1.37.0", "1.36.0"})
	spec.Binary = spec.Emulation
	spec.Lease, spec.RenewDeadline, spec.Retry = f.timing.lease, f.timing.renewDeadline, f.timing.retry
	spec.RestartAfter = 200*time.Millisecond + f.upTo(2*time.Second)
	spec.ClockAhead = f.denseClock()
	return spec
}

// denseClock is mostly off by so little that the stamps of two nodes can be mistaken for each other.
func (f *faults) denseClock() time.Duration {
	limit := pick(f, []time.Duration{2 * time.Second, 20 * time.Second, 20 * time.Second, time.Hour})
	return f.upTo(2*limit) - limit
}

// strikeDensely plays the faults, and then waits for a leader. The bounds say how long that may take.
func (f *faults) strikeDensely() {
	w := f.w
	w.Run(denseWarmUp)
	for n := uint64(0); w.now < denseWarmUp+denseFaults && w.violation == nil; n++ {
		f.rng = rand.New(rand.NewPCG(f.seed, n))
		w.Run(f.upTo(pick(f, []time.Duration{time.Second, 3 * time.Second, 10 * time.Second})))
		longest := pick(f, []time.Duration{longestDenseFault / 4, longestDenseFault / 2, longestDenseFault})
		f.inflict(pick(f, f.strikes), f.denseVictim(), pick(f, w.coordinators), between(f.rng, time.Second, longest))
	}
	w.Run(longestDenseFault)
	f.mend()
	for end := w.now + RunLength; w.Leader() == "" && w.violation == nil; w.Run(time.Second) {
		if w.now > end {
			w.violated("nobody leads %s after the faults have ended", RunLength)
		}
	}
}

// denseVictim prefers the Pod that has the name of the last leader.
func (f *faults) denseVictim() *Candidate {
	c := f.w.leaderships[0].last
	if c == nil || f.chance(0.3) {
		c = pick(f, f.w.candidates)
	}
	return f.w.named(c.Name)
}
