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
	// quietFrom is when every back-off is over. Nothing is left to write then, unless a candidate was held off for
	// longer.
	quietFrom = 18 * time.Minute
	// RunLength is how long a random run takes in virtual time.
	RunLength = 20 * time.Minute
)

// turnsFrom divides the seeds, so that overlaps can be compared on those below it: who fails over sooner meets more suspended leaders.
const turnsFrom = 10_000_000

// faults is a random run: a random cluster, and what happens to it.
type faults struct {
	w   *World
	rng *rand.Rand
	// silence is the random source for long silences; nil if there are none.
	silence *rand.Rand
	// exposed says that Leases may be deleted and edited by hand. That is not the case with plain electors, which take
	// a missing or empty Lease whoever is working, or with claims that are longer than a coordinator that has just
	// started assumes.
	exposed bool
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
	// maxLeaderless is the longest time without a leader since the faults ended.
	maxLeaderless time.Duration
	bound         time.Duration
	// heldOff is when a coordinator last held off a better candidate. There is more to write when that is over.
	heldOff time.Duration
}

// Result is the result of a random run.
type Result struct {
	Violation error
	// Leaderless is the longest time that nobody led after the faults had ended.
	Leaderless                       time.Duration
	Appointments, LeaseWrites, Pings int
	Overlaps                         map[Overlap]int
	// Collections are deletions of registrations by coordinators.
	Collections int
	// Faults are what was broken, by kind, and Reasons those of the coordinators' decisions.
	Faults     map[string]int
	Reasons    map[election.Reason]int
	Transcript string
	// Scenario plays the run in a scenario file. Only Shrink sets it.
	Scenario string
	// struck is how often something was to be broken.
	struck int
}

// Mutate changes the options of a random run, to show that its invariants can fail.
type Mutate func(*Options)

// RandomRun plays the run of the seed.
func RandomRun(seed uint64, trace bool, mutate ...Mutate) Result {
	return play(seed, trace, nil, mutate...)
}

// Shrink plays the run of a seed that violates something with only those faults that it takes, and returns that with its transcript
// and scenario.
func Shrink(seed uint64, mutate ...Mutate) Result {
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
	r := play(seed, true, skip, mutate...)
	r.Scenario = fmt.Sprintf("random seed=%d", seed)
	for _, n := range slices.Sorted(maps.Keys(skip)) {
		r.Scenario += fmt.Sprintf(" without=%d", n)
	}
	return r
}

// play plays the run of the seed without the strikes of some numbers. What comes after them may be another run altogether.
func play(seed uint64, trace bool, skip map[int]bool, mutate ...Mutate) Result {
	rng := rand.New(rand.NewPCG(seed, 0x1ea5e))
	f := &faults{rng: rng, skip: skip, strokes: map[string]int{}}
	o := Options{
		Random: rng, Oddities: seed, FieldsKept: f.chance(0.5), Locking: true, Trace: trace, Details: trace,
	}
	// From this seed on, half of the runs have the default fallback, and a quarter of those no coordinator.
	o.TakeTurns, o.NoCoordinator = seed >= turnsFrom && seed%2 == 0, seed >= turnsFrom && seed%8 == 0
	if f.chance(0.15) {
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
	for _, m := range mutate {
		m(&o)
	}
	f.w = New(o)
	f.draw()
	f.populate()
	f.silences()
	// From a source of its own, too.
	if asking := rand.New(rand.NewPCG(seed, 0xa5c)); asking.Float64() < 0.5 {
		f.requests(asking)
	}
	f.play()
	w := f.w
	return Result{
		Violation: w.Violation(), Leaderless: f.maxLeaderless,
		Appointments: w.Appointments, LeaseWrites: w.LeaseWrites, Pings: w.Pings, Overlaps: w.Overlaps, Collections: w.Collections,
		Faults: f.strokes, Reasons: w.Reasons, Transcript: w.Transcript(), struck: f.struck,
	}
}

func (f *faults) chance(p float64) bool { return f.rng.Float64() < p }

func (f *faults) upTo(d time.Duration) time.Duration {
	return time.Duration(f.rng.Int64N(int64(d) + 1))
}

func pick[T any](f *faults, from []T) T { return from[f.rng.IntN(len(from))] }

// clockError is none half of the time, else up to an hour either way.
func (f *faults) clockError() time.Duration {
	switch {
	case f.chance(0.5):
		return 0
	case f.chance(0.5):
		return f.upTo(2*time.Minute) - time.Minute
	}
	return f.upTo(2*time.Hour) - time.Hour
}

// draw chooses the kinds of faults in this run, so that each is played with and without the others.
func (f *faults) draw() {
	f.exposed = f.chance(0.6)
	f.library = pick(f, []float64{0, 0, 0.5, 0.5, 1})
	f.strikes = slices.Clone(everywhere)
	some := func(p float64, strikes ...strike) bool {
		drawn := f.chance(p)
		if drawn {
			f.strikes = append(f.strikes, strikes...)
		}
		return drawn
	}
	if f.exposed {
		some(0.7, deleteLease, deleteUnseen, deleteUnseen)
		some(0.5, editLease, editLease, editLease, editLease, editLease)
		some(0.1, restoreServer)
	}
	f.flips = some(0.2, flipGate, flipGate)
	some(0.25, hamper, hamper, hamper)
}

func (f *faults) spec() CandidateSpec {
	f.added++
	spec := CandidateSpec{
		Name:         fmt.Sprintf("n%d", f.added),
		For:          f.w.Leases[f.added%len(f.w.Leases)],
		Library:      f.chance(f.library) || f.w.NoCoordinator,
		Binary:       pick(f, []string{"1.37.0", "1.37.0", "1.38.0"}),
		Emulation:    pick(f, []string{"1.35.0", "1.36.0", "1.37.0"}),
		Releases:     f.chance(0.3),
		Restart:      pick(f, []Restart{Never, SameName, NewName, NewName}),
		RestartAfter: 100*time.Millisecond + f.upTo(20*time.Second),
		ClockAhead:   f.clockError(),
	}
	if f.chance(0.1) {
		spec.Annotations = map[string]string{v1alpha1.PriorityAnnotation: "10"}
	}
	switch {
	case f.exposed:
	case f.chance(0.1):
		spec.Disobedient = !spec.Library
	case f.chance(0.2):
		spec.Lease, spec.RenewDeadline, spec.Retry = 45*time.Second, 30*time.Second, 8*time.Second
	}
	return spec
}

func (f *faults) populate() {
	for i := range 1 + f.rng.IntN(3) {
		f.w.AddCoordinator(fmt.Sprintf("coordinator-%d", i+1), f.clockError()).parallel = pick(f, []int{0, 0, 1, 4})
	}
	plain := 0
	if !f.exposed {
		plain = f.rng.IntN(3)
	}
	for range plain {
		spec := f.spec()
		spec.Plain, spec.Library, spec.Disobedient = true, false, false
		f.start(spec)
	}
	for range len(f.w.Leases) * (2 + f.rng.IntN(4)) {
		f.start(f.spec())
	}
}

// silences makes candidates silent for longer than their TTL. They may return at the very moment at which they are
// given up.
func (f *faults) silences() {
	if f.silence == nil {
		return
	}
	w := f.w
	for range 1 + f.silence.IntN(3) {
		begin := time.Minute + time.Duration(f.silence.Int64N(int64(5*time.Minute)))
		length := w.Settings.CandidateTTL + time.Minute + time.Duration(f.silence.Int64N(int64(2*time.Minute)))
		cut := f.silence.Float64() < 0.5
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
		if c := w.candidate(name); c != nil && f.silence.Float64() < 0.5 {
			c.thaw()
			c.heal()
			// So that its answer may be there before the deletion.
			w.slow = true
			w.after(10*time.Second, func() { w.slow = false })
		}
	}
}

// start starts a candidate within the first minute, or soon.
func (f *faults) start(spec CandidateSpec) {
	f.w.after(f.upTo(20*time.Second), func() { f.w.AddCandidate(spec) })
}

func (f *faults) play() {
	w := f.w
	for w.now < faultsEnd && w.violation == nil {
		w.Run(f.upTo(30 * time.Second))
		f.strike()
	}
	if w.violation != nil {
		return
	}
	f.mend()
	f.bound = f.leaderlessBound()
	// able is since when each lease has had somebody who could lead it.
	able := make([]time.Duration, len(w.leaderships))
	for i := range able {
		able[i] = w.now
	}
	writes := 0
	for w.now < RunLength && w.violation == nil {
		w.Run(500 * time.Millisecond)
		for _, c := range w.coordinators {
			if !c.running {
				c.start()
			}
			if slices.ContainsFunc(c.leases, func(c *coordination) bool { return c.heldOff }) {
				f.heldOff = w.now
			}
		}
		for i, l := range w.leaderships {
			if !f.somebodyAble(l) {
				able[i] = w.now
			}
			if len(l.working) == 0 {
				f.maxLeaderless = max(f.maxLeaderless, w.now-max(l.leaderlessSince, able[i]))
			}
			if f.maxLeaderless > f.bound {
				w.violated("I7: nobody has led %s for %s", l.lease, f.maxLeaderless)
			}
		}
		switch {
		case w.slow && w.now >= quietFrom:
			w.violated("the model slows the network down after its faults have ended")
		case w.now < max(quietFrom, f.heldOff+f.bound):
			writes = w.LeaseWrites - w.concluded
		case w.LeaseWrites-w.concluded > writes && !f.disobeyed():
			w.violated("I8: the coordinator still writes: %s", w.decision.Sentence())
		}
	}
	for _, l := range w.leaderships {
		f.settled(l)
	}
}

// somebodyAble reports whether there is a candidate to appoint: client-go's candidates register again only minutes
// after their object was deleted.
func (f *faults) somebodyAble(l *leadership) bool {
	for _, c := range f.w.candidates {
		if c.leads == l && c.running && !c.Plain && f.w.server.candidates[c.name] != nil {
			return true
		}
	}
	return false
}

// leaderlessBound is I7's: the coordinators' lock changes hands, the claim of a leader that was not seen to die runs
// out, an election takes its time, and the winner polls.
func (f *faults) leaderlessBound() time.Duration {
	lease, retry := protocol.DefaultClaim, defaultTiming.retry
	for _, c := range f.w.candidates {
		lease, retry = max(lease, c.timing().lease), max(retry, c.timing().retry)
	}
	poll := func(retry time.Duration) time.Duration { return time.Duration((1 + jitterFactor) * float64(retry)) }
	return defaultTiming.lease + poll(defaultTiming.retry) + lease + 2*election.DefaultElectionDuration + poll(retry) + 10*time.Second
}

// mend repairs everything, and makes sure that there are a candidate and a coordinator.
func (f *faults) mend() {
	w := f.w
	w.detailf("everything is mended")
	w.slow, w.deleting = false, nil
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
		if c.running && !c.Plain {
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

// disobeyed reports whether a leader does not yield when told to. It is then told again every few minutes.
func (f *faults) disobeyed() bool {
	return slices.ContainsFunc(f.w.leaderships, func(l *leadership) bool {
		c := f.w.candidate(l.leader())
		return c != nil && c.Disobedient
	})
}

// settled asserts that the best live candidate leads at the end, unless a plain elector holds the lease, which nobody
// can take from it.
func (f *faults) settled(of *leadership) {
	w := f.w
	if w.violation != nil || w.NoCoordinator {
		return
	}
	leader := w.candidate(of.leader())
	if leader == nil {
		return // Whether somebody should is what I7 says.
	}
	if l := w.server.leases[of.lease]; l == nil || l.Annotations[v1alpha1.PreemptionAnnotation] != "" {
		return // The lease was deleted while it forbade preemption, and put back as it was.
	}
	if leader.Plain || leader.Disobedient && (w.FieldsKept || f.flips) || w.server.candidates[leader.name] == nil {
		return
	}
	if to := w.server.leases[of.lease].Annotations[v1alpha1.HandoffToAnnotation]; to != "" {
		w.violated("an operator's request for %s is still there in the end", to)
	}
	if w.now < f.heldOff+f.bound {
		return
	}
	for _, c := range w.candidates {
		if c.leads == of && c.running && !c.Plain && f.merit(c, leader) < 0 && w.server.candidates[c.name] != nil {
			w.violated("%s leads in the end, but %s is better", leader.name, c.name)
		}
	}
}

// merit is a second, plain implementation of OldestEmulationVersion and priority.
func (f *faults) merit(a, b *Candidate) int {
	key := func(c *Candidate) string {
		rank := "1"
		if c.Annotations[v1alpha1.PriorityAnnotation] != "" {
			rank = "0"
		}
		return rank + " " + c.Emulation + " " + c.Binary
	}
	switch ka, kb := key(a), key(b); {
	case ka < kb:
		return -1
	case ka > kb:
		return 1
	}
	return 0
}
