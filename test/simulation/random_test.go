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
	"flag"
	"fmt"
	"maps"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/internal/election"
)

var (
	seed        = flag.Uint64("seed", 0, "play the random or dense run of this seed alone, and print its transcript")
	first       = flag.Uint64("first", 1, "the seed of the first run")
	shrink      = flag.Bool("shrink", true, "print the first run that fails with no more faults than it takes, which may take minutes")
	adoptedOnly = flag.Bool("adopted", false, "skip the random runs that have no adopted lease")
	runs        = flag.Uint64("runs", 0, "how many runs to play; by default 500 random runs, and 1,000 dense runs")
)

// TestRandomRuns plays random runs inside the fault model, each of twenty virtual minutes. Every seed has to pass. The seeds are fixed, so
// that a change is judged by the same runs as the change before; -runs adds more.
func TestRandomRuns(t *testing.T) {
	if *seed != 0 {
		playAlone(t, play)
		return
	}
	n := runCount(enough)
	total := playAll(selected(), *first, n)
	if len(total.failed) > 0 && *shrink {
		r := Shrink(total.failed[0])
		t.Logf("seed %d with no more faults than it takes: %v\n%s\nTo keep it, write this to a file in internal/election/testdata, and run its TestScenarios with -rewrite:\n\ndo\n%s\n----",
			total.failed[0], r.Violation, r.Transcript, r.Scenario)
	}
	reportFailures(t, play, total.failed)
	if total.Collections == 0 && !*adoptedOnly {
		t.Error("no registration was ever deleted")
	}
	t.Logf("%.0f virtual hours, %d appointments, %d writes to leases, %d pings, %d registrations deleted; %d healthy leaders stopped; without a leader for at most %.0f%% of the bound",
		(time.Duration(n) * RunLength).Hours(), total.Appointments, total.LeaseWrites, total.Pings, total.Collections, total.Interruptions, 100*total.Leaderless)
	t.Logf("%d of %d adopted leases were only observed in the end", total.ObservedOnly, total.Adopted)
	t.Logf("faults: %s", counted(total.Faults))
	t.Logf("reasons: %s", counted(total.Reasons))
	if n < enough || *adoptedOnly {
		return
	}
	// Only dense runs have workers.
	expectFaults(t, total, workerOutlives)
	for _, reason := range election.Reasons() {
		// Only dense runs have announced stops.
		if total.Reasons[reason] == 0 && reason != election.ReasonAnnouncedStop && !slices.Contains(elsewhere, reason) {
			t.Errorf("no coordinator ever decided for reason %s", reason)
		}
	}
}

// runCount returns how many runs the flags ask for.
func runCount(byDefault uint64) uint64 {
	n := cmp.Or(*runs, byDefault)
	if testing.Short() {
		return min(n, 50)
	}
	return n
}

// playAlone plays the run that -seed asks for, and prints its transcript.
func playAlone(t *testing.T, play player) {
	t.Helper()
	r := play(*seed, true, nil)
	fmt.Fprint(os.Stdout, r.Transcript)
	if r.Violation != nil {
		t.Errorf("seed %d: %v", *seed, r.Violation)
	}
}

// reportFailures fails the test for each of the seeds, with the command that plays it again.
func reportFailures(t *testing.T, play player, failed []uint64) {
	t.Helper()
	for _, s := range failed {
		t.Errorf("go test ./test/simulation -run %s -seed %d: %v", t.Name(), s, play(s, false, nil).Violation)
	}
}

func outside(o *Options)       { o.Outside = true }
func plainElection(o *Options) { o.PlainElection = true }

// The baseline is the cost of outsideRuns runs outside the fault model. Any change of behaviour makes other runs of the same seeds, which
// moves the sums by up to the tolerance.
const (
	outsideRuns = 300
	tolerance   = 1.15
)

var baseline = Cost{Overlap: 705 * time.Second, Leaderless: 38931 * time.Second}

// TestOutsideTheModel adds pauses, slow responses, clocks that jump, edits, restores and client-go's flaws. It compares what they cost with
// the same faults under plain election, and with the baseline.
func TestOutsideTheModel(t *testing.T) {
	if testing.Short() {
		t.Skip("the sums need all runs")
	}
	ours, plain := playAll(play, *first, outsideRuns, outside), playAll(play, *first, outsideRuns, outside, plainElection)
	t.Logf("coordinated: %s; plain election: %s; baseline: %s", ours.Cost, plain.Cost, baseline)
	for _, s := range ours.failed {
		t.Errorf("seed %d: %v", s, RandomRun(s, false, outside).Violation)
	}
	if ours.Cost.Overlap > plain.Cost.Overlap {
		t.Error("two leaders for longer than with plain election")
	}
	if ours.Cost.Overlap.Seconds() > tolerance*baseline.Overlap.Seconds() || ours.Cost.Leaderless.Seconds() > tolerance*baseline.Leaderless.Seconds() {
		t.Error("worse than the baseline")
	}
}

// enough is in how many runs every reason is reached, except for those that take a fault outside the model, or something that an
// operator has configured. These are in the scenario files of internal/election.
const enough = 500

var elsewhere = []election.Reason{
	election.ReasonContested, election.ReasonUnsteerable, election.ReasonUnadopted, election.ReasonAwaitingConfiguration, election.ReasonOverwritten,
	election.ReasonExcluded, election.ReasonForeignStrategy, election.ReasonInTree, election.ReasonPaused, election.ReasonStrategyConflict,
}

// counted lists what was counted, the most frequent first.
func counted[K ~string](counts map[K]int) string {
	var list []string
	for _, key := range slices.SortedFunc(maps.Keys(counts), func(a, b K) int { return cmp.Or(counts[b]-counts[a], strings.Compare(string(a), string(b))) }) {
		list = append(list, fmt.Sprintf("%s %d", key, counts[key]))
	}
	return strings.Join(list, ", ")
}

type totals struct {
	// limits has a line for each rollout that has met a printed limit.
	limits []string
	Result
	// failed are the seeds with a violation, in order.
	failed []uint64
	// provenDead counts the dense runs in which a coordinator has acted on a proof of death.
	provenDead map[workload]int
}

// gcPercent is high, since the heap of a run is tiny, and would be collected all the time.
const gcPercent = 8000

// playAll plays the runs of n seeds, as many at once as there are processors.
func playAll(play player, first, n uint64, mutate ...Mutate) totals {
	defer debug.SetGCPercent(debug.SetGCPercent(gcPercent))
	total := totals{Faults: map[FaultKind]int{}, Reasons: map[election.Reason]int{}, provenDead: map[workload]int{}}
	var mu sync.Mutex
	var next atomic.Uint64
	var group sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		group.Go(func() {
			for {
				s := next.Add(1) - 1
				if s >= n {
					return
				}
				r := play(first+s, false, nil, mutate...)
				mu.Lock()
				total.add(first+s, r)
				mu.Unlock()
			}
		})
	}
	group.Wait()
	slices.Sort(total.failed)
	return total
}

// selected returns the player of those random runs that -adopted does not skip.
func selected() player {
	return func(seed uint64, trace bool, skip map[int]bool, mutate ...Mutate) Result {
		if f, _ := prepare(seed, false, nil); *adoptedOnly && !f.adopted {
			return Result{}
		}
		return play(seed, trace, skip, mutate...)
	}
}

func (t *totals) add(seed uint64, r Result) {
	if r.Violation != nil {
		t.failed = append(t.failed, seed)
	}
	if r.limit != "" {
		t.limits = append(t.limits, fmt.Sprintf("seed %d: %s", seed, r.limit))
	}
	if r.Reasons[election.ReasonHolderExited] > 0 {
		t.provenDead[r.workload]++
	}
	t.Appointments += r.Appointments
	t.LeaseWrites += r.LeaseWrites
	t.Interruptions += r.Interruptions
	t.Pings += r.Pings
	t.Adopted += r.Adopted
	t.ObservedOnly += r.ObservedOnly
	t.Cost.Overlap += r.Cost.Overlap
	t.Cost.Leaderless += r.Cost.Leaderless
	t.Collections += r.Collections
	t.Leaderless = max(t.Leaderless, r.Leaderless)
	for kind, count := range r.Faults {
		t.Faults[kind] += count
	}
	for reason, count := range r.Reasons {
		t.Reasons[reason] += count
	}
}
