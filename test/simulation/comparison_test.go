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
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

const defaultTrials = 3

var trials = flag.Int("trials", defaultTrials, "how often to play each cell of TestNeverWorseThanPlainElection")

// cell is one form with some replicas on one occasion, and what that has cost in each trial.
type cell struct {
	form
	occasion
	replicas       int
	plain, adopted []outcome
}

func (c *cell) trial(i int) trial {
	return trial{seed: uint64(i + 1), template: c.spec, replicas: c.replicas, strategy: cmp.Or(c.strategy, v1alpha1.Rollout), event: c.play}
}

// noise is what some requests more or less add to a time.
const noise = 50 * time.Millisecond

// failsOpenWithin is the stated cost of a reservation: its window, and the next poll of a Pod that was refused.
func (c *cell) failsOpenWithin() time.Duration {
	t := c.spec.timing()
	return min(t.poll()+500*time.Millisecond, t.lease) + t.poll()
}

// isReserved reports whether a vacancy may be kept from a Pod. Java and Rust are never refused.
func (c *cell) isReserved() bool { return c.reserves && c.spec.Client != Java && c.spec.Client != Rust }

// losses returns how adoption was worse than plain election, and the trial that shows it best.
func (c *cell) losses() (lost []string, worst int) {
	var extra []time.Duration
	var moreExits int
	// A rollout without reservations may change the leader as often as in plain election.
	promisesOneChange := c.oneChange && !c.unprovable && (!c.reserves || c.isReserved())
	for i, adopted := range c.adopted {
		plain := c.plain[i]
		extra, moreExits = append(extra, adopted.leaderless-plain.leaderless), moreExits+adopted.exits-plain.exits
		switch {
		case cmp.Or(plain.violation, adopted.violation) != nil:
			return []string{cmp.Or(plain.violation, adopted.violation).Error()}, i
		case adopted.overlaps > plain.overlaps:
			return []string{"two leaders"}, i
		case promisesOneChange && adopted.exits > 1:
			return []string{fmt.Sprintf("%d changes of leader", adopted.exits)}, i
		}
	}
	var allowed time.Duration
	if c.isReserved() && c.replicas > 1 {
		allowed = c.failsOpenWithin()
	}
	if most := slices.Max(extra); most > allowed+noise {
		lost = append(lost, fmt.Sprintf("%s longer without a leader, of which %s are allowed", most.Round(time.Millisecond), allowed))
	}
	if moreExits > 0 {
		lost = append(lost, fmt.Sprintf("%d more exits of leaders", moreExits))
	}
	return append(lost, c.missedTargets()...), slices.Index(extra, slices.Max(extra))
}

// missedTargets checks the medians that docs/tasks/adopt.md promises.
func (c *cell) missedTargets() (missed []string) {
	// In a Pod of several containers, the exit of one proves nothing.
	if !c.recovers || c.unprovable || c.spec.Sidecars > 0 && !c.replaces {
		return nil
	}
	t := c.spec.timing()
	// Any process of a node can have its name, so such a holder must also miss a renewal, unless it is a component of the control plane.
	var silence time.Duration
	if c.spec.Identity.onHostNetwork() && !c.spec.Static {
		silence = t.retry
	}
	if took := median(c.adopted, leaderless); c.replicas > 1 && !c.replaces && t == defaultTiming && took > 4*time.Second+silence {
		missed = append(missed, fmt.Sprintf("%s without a leader, more than %s", took, 4*time.Second+silence))
	}
	late := median(c.adopted, func(o outcome) time.Duration { return o.ledAt - max(o.startedAt+3*time.Second, o.vacantAt+t.poll()) })
	if c.replicas == 1 && late > silence {
		missed = append(missed, fmt.Sprintf("leads %s later than 3 s after its start, and one poll after its predecessor's exit", late))
	}
	return missed
}

func meanResult(outcomes []outcome) (mean rowResult) {
	for _, o := range outcomes {
		mean.leaderless += o.leaderless.Seconds() / float64(len(outcomes))
		mean.exits += float64(o.exits) / float64(len(outcomes))
	}
	return mean
}

func summary(outcomes []outcome) string {
	exits, overlaps := 0, 0
	for _, o := range outcomes {
		exits, overlaps = exits+o.exits, overlaps+o.overlaps
	}
	return fmt.Sprintf("%.1f s without a leader, %.1f exits, %d overlaps", median(outcomes, leaderless).Seconds(), float64(exits)/float64(len(outcomes)), overlaps)
}

// Each ordinary event befalls each form of controller twice, with and without adoption. -v prints the table.
func TestNeverWorseThanPlainElection(t *testing.T) {
	collects := debug.SetGCPercent(gcPercent)
	t.Cleanup(func() { debug.SetGCPercent(collects) })
	for _, f := range forms {
		for _, replicas := range []int{1, 3} {
			for _, o := range occasions {
				if f.spec.Static && o.replaces {
					continue
				}
				t.Run(fmt.Sprintf("%s/%d/%s", f.name, replicas, o.name), func(t *testing.T) {
					t.Parallel()
					c := &cell{form: f, occasion: o, replicas: replicas}
					for i := range *trials {
						c.plain, c.adopted = append(c.plain, c.trial(i).play(false)), append(c.adopted, c.trial(i).play(true))
					}
					t.Logf("plain: %s; adopted: %s", summary(c.plain), summary(c.adopted))
					if *trials == defaultTrials {
						checkResult(t, meanResult(c.adopted))
					}
					if lost, i := c.losses(); len(lost) > 0 {
						worst := c.trial(i)
						worst.trace = true
						t.Errorf("lost: %s\nwith plain election:\n%s\nadopted:\n%s", strings.Join(lost, "; "), worst.play(false).transcript, worst.play(true).transcript)
					}
				})
			}
		}
	}
}
