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
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Phases of a random run.
const (
	// faultsEnd is when everything that is broken is repaired.
	faultsEnd = 11 * time.Minute
	// recovery is how long a run outside the fault model goes on after that.
	recovery = 2 * time.Minute
	// quietFrom is when every back-off is over. Nothing is left to write then, unless a candidate was held off for
	// longer.
	quietFrom = 18 * time.Minute
	// RunLength is how long a random run takes in virtual time.
	RunLength = 20 * time.Minute
)

// faults is a random run: a random cluster, and what happens to it.
type faults struct {
	w    *World
	seed uint64
	// rng is not the source of delays, and begins anew for each strike. So leaving out one strike changes the others little.
	rng *rand.Rand
	// silence is the random source for long silences; nil if there are none.
	silence *rand.Rand
	// exposed says that Leases may be deleted and, outside the fault model, edited. That is not the case with plain electors, which take
	// a missing or empty Lease whoever is working, or with claims that are longer than a coordinator that has just started assumes.
	exposed bool
	// onlyPlanned says that nothing happens but hand-offs, which have to be safe whenever two retry periods and a request fit into the lease duration.
	onlyPlanned bool
	// library is the share of candidates that use the library.
	library float64
	// strikes is what may happen in this run.
	strikes []strike
	// struck counts the strikes, and skip has the numbers of those that are left out.
	struck int
	skip   map[int]bool
	// strokes counts those that were not, by kind.
	strokes map[string]int
	// flips says that the feature gate is switched during the run.
	flips bool
	added int
	// startsWithin is the longest time until a new Pod starts.
	startsWithin time.Duration
	// workload is that of a dense run; "" in any other.
	workload workload
	// adopted says that the candidates are the Pods of an adopted lease.
	adopted bool
	// pods has the form that they all share.
	pods CandidateSpec
	// variety is what else sets the candidates of this run apart.
	variety variety
	// timing is that of most candidates, and mixed says that some have another.
	timing timing
	mixed  bool
	// heldOff is when a coordinator last held off a better candidate. There is more to write when that is over.
	heldOff time.Duration
}

// Result is the result of a random run.
type Result struct {
	Violation error
	// Leaderless is the largest share of its bound that a time without a leader has used.
	Leaderless float64
	// Interruptions are the terms of healthy leaders that coordinators have ended.
	Interruptions                    int
	Appointments, LeaseWrites, Pings int
	Cost                             Cost
	// Collections are deletions of registrations by coordinators.
	Collections int
	// Adopted counts the runs of an adopted lease, and ObservedOnly those in which a coordinator has given up steering it.
	Adopted, ObservedOnly int
	// Faults are those that have had an effect, and Reasons those of the coordinators' decisions.
	Faults     map[FaultKind]int
	Reasons    map[election.Reason]int
	Transcript string
	// Scenario plays the run in a scenario file. Only Shrink sets it.
	Scenario string
	// struck is how often something was to be broken, and strokes are the strikes that were not left out, by name.
	struck   int
	strokes  map[string]int
	workload workload
	// limit names the printed limit of trials that a rollout has met; "" for none.
	limit string
}

// Mutate changes the options of a random run: to leave the fault model, or to show that its invariants can fail.
type Mutate func(*Options)

// RandomRun plays the run of the seed.
func RandomRun(seed uint64, trace bool, mutate ...Mutate) Result {
	return play(seed, trace, nil, mutate...)
}

// Shrink plays the run of a seed that violates something with only those faults that it takes, and returns that with its transcript
// and scenario.
func Shrink(seed uint64, mutate ...Mutate) Result {
	skip := player(play).needless(seed, mutate...)
	r := play(seed, true, skip, mutate...)
	r.Scenario = fmt.Sprintf("random seed=%d", seed)
	for _, n := range slices.Sorted(maps.Keys(skip)) {
		r.Scenario += fmt.Sprintf(" without=%d", n)
	}
	return r
}

// player plays the run of the seed without the strikes of some numbers.
type player func(seed uint64, trace bool, skip map[int]bool, mutate ...Mutate) Result

// needless returns the numbers of the strikes without which the run of the seed still violates something.
func (play player) needless(seed uint64, mutate ...Mutate) map[int]bool {
	skip := map[int]bool{}
	// Many at once first: what comes after a fault is another run without it, and may need others.
	for size := play(seed, false, nil, mutate...).struck / 2; size > 0; {
		fewer := false
		struck := play(seed, false, skip, mutate...).struck
		for i := 1; i <= struck; i++ {
			less := maps.Clone(skip)
			for n := i; n < i+size && n <= struck; n++ {
				less[n] = true
			}
			if len(less) > len(skip) && play(seed, false, less, mutate...).Violation != nil {
				skip, fewer = less, true
			}
		}
		if !fewer {
			size = size * 3 / 4
		}
	}
	return skip
}

// prepare draws the kind of cluster that the run of the seed has.
func prepare(seed uint64, trace bool, skip map[int]bool) (*faults, Options) {
	rng := rand.New(rand.NewPCG(seed, 0x1ea5e))
	f := &faults{seed: seed, rng: rng, skip: skip, strokes: map[string]int{}, startsWithin: 20 * time.Second}
	o := Options{
		Random: rand.New(rand.NewPCG(seed, 0xde1a7)), Oddities: seed, FieldsKept: f.chance(0.5), Locking: true, Trace: trace, Details: trace,
	}
	o.TakeTurns, o.SteadyClocks = f.chance(0.85), f.chance(0.5)
	switch kind := rng.Float64(); {
	case kind < 0.2:
		f.adopted, o.WatchPods = true, true
		o.Settings.Adopted = adoption("")
	case kind < 0.3:
		o.WatchPods = true
	case kind < 0.4:
		o.NoCoordinator = true
	case kind < 0.5:
		o.Leases = []string{leaseName, leaseName + "-2"}
	}
	if f.chance(0.2) {
		o.Settings.MinTerm = f.upTo(time.Minute)
	}
	if f.chance(0.2) {
		o.Settings.TakeUpTimeout = 5*time.Second + f.upTo(10*time.Second)
	}
	// From a source of its own, so that the rest of the run is as it would be without.
	if silence := rand.New(rand.NewPCG(seed, 0x771)); silence.Float64() < 0.5 {
		f.silence = silence
		o.Settings.CandidateTTL = 30*time.Second + time.Duration(silence.Int64N(int64(2*time.Minute)))
	}
	return f, o
}

// play plays the run of the seed without the strikes of some numbers.
func play(seed uint64, trace bool, skip map[int]bool, mutate ...Mutate) Result {
	f, o := prepare(seed, trace, skip)
	for _, m := range mutate {
		m(&o)
	}
	o.Bounded, o.NoCoordinator = !o.Outside, o.NoCoordinator || o.PlainElection
	f.w = New(o)
	f.draw()
	f.drawStrategy()
	if f.adopted {
		f.drawPods()
		f.drawCordonPolicy()
	}
	f.drawVariety()
	f.populate()
	f.silences()
	// From a source of its own, too.
	if asking := rand.New(rand.NewPCG(seed, 0xa5c)); asking.Float64() < 0.5 && !f.w.calm.blameless {
		f.requests(asking)
	}
	f.play()
	return f.result()
}

func (f *faults) result() Result {
	w := f.w
	if overlap := w.Cost().Overlap; overlap > 0 && !w.Outside {
		// Two processes of one identity are no rivals to the invariants.
		w.violated("two processes have led for %s", overlap)
	}
	r := Result{
		Violation: w.Violation(), Leaderless: w.Leaderless, Interruptions: w.Interruptions,
		Appointments: w.Appointments, LeaseWrites: w.LeaseWrites, Pings: w.Pings, Cost: w.Cost(), Collections: w.Collections,
		Faults: w.Faults, Reasons: w.Reasons, Transcript: w.Transcript(), struck: f.struck, strokes: f.strokes, workload: f.workload,
	}
	if f.adopted {
		r.Adopted = 1
	}
	if w.leaderships[0].history.ObserveOnly != "" {
		r.ObservedOnly = 1
	}
	return r
}

func (f *faults) chance(p float64) bool { return f.rng.Float64() < p }

func (f *faults) upTo(d time.Duration) time.Duration {
	return time.Duration(f.rng.Int64N(int64(d) + 1))
}

func pick[T any](f *faults, from []T) T { return from[f.rng.IntN(len(from))] }

// clockError is none most of the time, else up to an hour either way.
func (f *faults) clockError() time.Duration {
	switch {
	case f.w.SteadyClocks, f.chance(0.5):
		return 0
	case f.chance(0.5):
		return f.upTo(2*time.Minute) - time.Minute
	}
	return f.upTo(2*time.Hour) - time.Hour
}

// draw chooses the kinds of faults in this run, so that each is played with and without the others.
func (f *faults) draw() {
	f.exposed = f.chance(0.6) && !f.adopted
	f.w.punctual = f.chance(0.7)
	f.onlyPlanned = f.chance(0.08) && !f.w.Outside && !f.w.NoCoordinator
	if f.timing, f.mixed = defaultTiming, f.chance(0.15); f.chance(0.4) || f.onlyPlanned {
		f.timing = f.anyTiming()
	}
	f.library = pick(f, []float64{0, 0, 0.5, 0.5, 1})
	switch {
	case f.onlyPlanned:
		f.strikes, f.w.punctual, f.silence, f.mixed, f.library = planned, true, nil, false, 0
		return
	case f.chance(0.08) && !f.w.Outside:
		f.strikes, f.w.calm.blameless, f.w.punctual = []strike{outage, rest, rest}, true, true
		return
	}
	f.strikes = slices.Clone(everyday)
	some := func(p float64, strikes ...strike) bool {
		drawn := f.chance(p)
		if drawn {
			f.strikes = append(f.strikes, strikes...)
		}
		return drawn
	}
	if f.exposed {
		some(0.7, deleteLease, deleteUnseen, deleteUnseen)
	}
	if f.w.Outside {
		f.strikes = append(f.strikes, exotic...)
		some(0.25, hamper, hamper, hamper)
	}
	if f.w.Outside && f.exposed {
		some(0.5, editLease, editLease, editLease, editLease, editLease)
		some(0.1, restoreServer)
	}
	f.flips = some(0.2, flipGate, flipGate)
	some(0.4, outage, outage)
	some(0.3, loseNode)
	some(0.4, drainNode, drainNode, drainNode)
	some(0.2, annotateLease)
	if f.w.WatchPods {
		f.strikes = append(f.strikes, cordonNode, stopKubelet, misreportExit, rebootNode, delayPodWatch, delayNodeWatch, losePodWatch, loseNodeWatch)
	}
}

// anyTiming returns durations that client-go's NewLeaderElector accepts: lease > renewDeadline > 1.2 x retry. Only those are
// left out with which no request of the model could succeed. The fault model also asks that an elector stops within its lease duration.
func (f *faults) anyTiming() (t timing) {
	longest := time.Minute
	if f.exposed {
		longest = defaultWait
	}
	// Half of the time at the limit.
	within := func(low, high time.Duration) time.Duration {
		if f.chance(0.5) {
			low = max(low, high-high/10)
		}
		return (low + f.upTo(high-low)).Truncate(time.Millisecond)
	}
	t.lease = 4*time.Second + f.upTo(longest-4*time.Second)
	if f.chance(0.8) || !f.w.Outside {
		t.lease = t.lease.Truncate(time.Second)
	}
	if stopsInTime := !f.w.Outside && !f.onlyPlanned; stopsInTime {
		t.lease = max(t.lease, 6*time.Second)
		worksOn := t.lease - 2*time.Second
		t.retry = within(500*time.Millisecond, worksOn*2/5)
		t.renewDeadline = within(worksOn*3/5, worksOn-t.retry)
		return t
	}
	t.renewDeadline = within(2*time.Second, t.lease-time.Millisecond)
	longestRetry := time.Duration(float64(t.renewDeadline)/jitterFactor) - time.Millisecond
	if !f.w.Outside {
		// A renewal may meet a conflict. The next one has to arrive in time.
		longestRetry = min(longestRetry, (t.lease-roundTrips)/2)
	}
	t.retry = within(500*time.Millisecond, longestRetry)
	return t
}

func (f *faults) spec() CandidateSpec {
	f.added++
	if f.workload != "" {
		return f.denseSpec()
	}
	spec := CandidateSpec{
		Name:      fmt.Sprintf("n%d", f.added),
		For:       f.w.Leases[f.added%len(f.w.Leases)],
		Library:   f.chance(f.library) || f.w.NoCoordinator,
		Binary:    pick(f, []string{"1.37.0", "1.37.0", "1.38.0"}),
		Emulation: pick(f, []string{"1.35.0", "1.36.0", "1.37.0"}),
		Releases:  f.chance(0.3),
		// By itself, client-go works on while it releases, which is outside the fault model.
		StopsFirst:   !f.w.Outside,
		StopsInTime:  !f.w.Outside,
		Restart:      pick(f, []Restart{Never, SameName, NewName, NewName}),
		RestartAfter: 100*time.Millisecond + f.upTo(20*time.Second),
		ClockAhead:   f.clockError(),
	}
	if f.chance(0.1) {
		spec.Annotations = map[string]string{v1alpha1.PriorityAnnotation: "10"}
	}
	if f.w.calm.blameless {
		spec.RestartAfter, spec.Restart, spec.Prompt = time.Second, pick(f, []Restart{SameName, NewName}), true
	}
	spec.InPod = f.w.WatchPods
	spec.Disobedient = !f.exposed && !f.onlyPlanned && !spec.Library && f.chance(0.1)
	if f.onlyPlanned {
		spec.Restart = pick(f, []Restart{SameName, NewName})
	}
	if f.adopted {
		spec.Plain, spec.Library, spec.Disobedient, spec.Binary = true, false, false, spec.Emulation
		spec.Identity, spec.Static, spec.Sidecars, spec.StaysUp = f.pods.Identity, f.pods.Static, f.pods.Sidecars, f.pods.StaysUp
		spec.Host = fmt.Sprintf("node-%d.example.com", f.added)
		spec.ExactStamps = spec.Identity.outlivesNode() && !f.w.Outside
	}
	t := f.timing
	if f.mixed && f.chance(0.5) {
		t = f.anyTiming()
	}
	if spec.Library {
		// It accepts only whole seconds.
		t.lease = (t.lease + time.Second - 1).Truncate(time.Second)
	}
	spec.Lease, spec.RenewDeadline, spec.Retry = t.lease, t.renewDeadline, t.retry
	if f.w.PlainElection {
		spec.Plain, spec.Library, spec.Disobedient = true, false, false
	}
	return f.variety.apply(spec, f.added)
}

func (f *faults) populate() {
	for i := range 1 + f.rng.IntN(3) {
		f.w.AddCoordinator(fmt.Sprintf("coordinator-%d", i+1), f.clockError()).parallel = pick(f, []int{0, 0, 1, 4})
	}
	plain := 0
	if !f.exposed && !f.w.calm.blameless && !f.onlyPlanned {
		plain = f.rng.IntN(3)
	}
	for range plain {
		spec := f.spec()
		spec.Plain, spec.Library, spec.Disobedient = true, false, false
		// Among plain electors, these are Pods that match the selector and never compete.
		spec.Idle = f.adopted
		f.start(spec)
	}
	for range len(f.w.Leases) * (2 + f.rng.IntN(4)) {
		f.start(f.spec())
	}
}

// silences makes candidates silent for longer than their TTL. They may return at the very moment at which they are
// given up.
func (f *faults) silences() {
	if f.silence == nil || f.w.calm.blameless {
		return
	}
	w := f.w
	for range 1 + f.silence.IntN(3) {
		begin := time.Minute + time.Duration(f.silence.Int64N(int64(5*time.Minute)))
		length := w.Settings.CandidateTTL + time.Minute + time.Duration(f.silence.Int64N(int64(2*time.Minute)))
		cut := f.silence.Float64() < 0.5 || !w.Outside
		w.after(begin, func() {
			c := w.candidates[f.silence.IntN(len(w.candidates))]
			w.detailf("%s is silent for %s (cut off: %t)", c.name, length, cut)
			if cut {
				c.partition()
				w.after(length, c.heal)
			} else {
				c.pause()
				w.after(length, c.thaw)
			}
		})
	}
	w.deleting = func(name string) {
		if c := w.candidate(name); c != nil && w.Outside && f.silence.Float64() < 0.5 {
			c.thaw()
			c.heal()
			// So that its answer may be there before the deletion.
			w.slow = true
			w.after(10*time.Second, func() { w.slow = false })
		}
	}
}

// start starts a candidate soon.
func (f *faults) start(spec CandidateSpec) {
	f.w.after(f.upTo(f.startsWithin), func() { f.w.AddCandidate(spec) })
}

func (f *faults) play() {
	w := f.w
	for n := uint64(0); w.now < faultsEnd && w.violation == nil; n++ {
		f.rng = rand.New(rand.NewPCG(f.seed, n))
		// Some gaps are long enough for a bound to pass.
		w.Run(min(f.upTo(pick(f, []time.Duration{20 * time.Second, 20 * time.Second, 20 * time.Second, 75 * time.Second})), faultsEnd-w.now))
		f.strike()
	}
	if w.violation != nil {
		return
	}
	if f.mend(); w.Outside {
		w.Run(recovery)
		return
	}
	f.checkConvergence()
}

// mend repairs everything, and makes sure that there are a candidate and a coordinator.
func (f *faults) mend() {
	w := f.w
	w.detailf("everything is mended")
	w.slow, w.punctual, w.deleting = false, true, nil
	w.cordon()
	for _, lease := range w.Leases {
		drains, _ := protocol.Drains(w.server.leases[lease])
		for _, d := range drains {
			f.note(lease, protocol.DrainAnnotation(d.Node), "")
		}
	}
	clear(w.server.admissions)
	for _, c := range w.candidates {
		c.thaw()
		c.heal()
		// The server may have gone back to an earlier annotation.
		f.annotate(c.name, v1alpha1.PriorityAnnotation, c.Annotations[v1alpha1.PriorityAnnotation])
		f.annotate(c.name, v1alpha1.IneligibleAnnotation, "")
	}
	for _, c := range w.coordinators {
		c.thaw()
		c.heal()
		if !c.running {
			c.start()
		}
		c.findWatches()
	}
	alive := map[*leadership]bool{}
	for _, c := range w.candidates {
		if !c.running && c.Restart != Never {
			c.restart()
		}
		if c.running && !c.Idle && c.Plain == (f.adopted || w.PlainElection) && !c.kubelet.deleted() {
			alive[c.leads] = true
		}
	}
	for _, l := range w.leaderships {
		if !alive[l] {
			spec := f.spec()
			spec.For = l.lease
			w.AddCandidate(spec)
		}
	}
}
