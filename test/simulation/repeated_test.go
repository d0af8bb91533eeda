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
	"slices"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade/tools"
)

var (
	cleanExit      = &ordinaryEvent{"clean exit", func(m *machine) { m.replicas[m.name].shutDown() }}
	componentCrash = &ordinaryEvent{"crash", func(m *machine) { m.replicas[m.name].kill() }}
)

const repetitions = 3

// repeatedRow is an event that strikes each of three leaders in turn, beside a standby whose Pod runs, but whose elector hangs.
type repeatedRow struct {
	event    *ordinaryEvent
	hungNode string
}

// play returns the mean price of each repetition, the shortest vacancy first.
func (r repeatedRow) play(t *testing.T, s setup) (means [repetitions]price) {
	t.Helper()
	const seeds = 10
	s.releases = r.event == cleanExit
	for n := uint64(1); n <= seeds; n++ {
		d := s.startDay(n, n == *seed)
		d.replicas[r.hungNode].pause()
		var vacancies []time.Duration
		for range repetitions {
			leader := slices.Index(tools.Nodes, d.leadingNode())
			if leader < 0 {
				t.Fatalf("%+v, -seed %d: no leader: %v", s, n, d.Violation())
			}
			r.event.befall(d.machines[leader])
			vacancies = append(vacancies, d.measure(90*time.Second+s.timing.lease))
		}
		if d.Trace {
			t.Logf("%+v: no leader for %s\n%s", s, vacancies, d.Transcript())
		}
		if d.Violation() != nil {
			t.Fatalf("%+v, -seed %d: %v", s, n, d.Violation())
		}
		slices.Sort(vacancies)
		for i, vacancy := range vacancies {
			means[i].leaderless += vacancy.Seconds() / seeds
			means[i].exits += float64(d.exits()) / repetitions / seeds
		}
	}
	return means
}

func meanPrice(prices []price) (mean price) {
	for _, p := range prices {
		mean.leaderless += p.leaderless / float64(len(prices))
		mean.exits += p.exits / float64(len(prices))
	}
	return mean
}

func (r repeatedRow) compare(t *testing.T, timing timing) {
	const longest = repetitions - 1
	plainPrices := r.play(t, setup{timing: timing})
	for _, gates := range []bool{false, true} {
		s := setup{timing: timing, strategy: v1alpha1.OldestMinorVersion, gates: gates}
		judge := func(vacancies string, got, plain price, delay time.Duration) {
			checkResult(t, got.result(), s.installation(), vacancies)
			t.Logf("%s, %s: %s; plain election: %s", s.installation(), vacancies, got, plain)
			most, _ := ordinaryRow{r.event}.allowance(s, true)
			if most.leaderless += delay.Seconds(); got.exceeds(plain, most) {
				t.Errorf("%s, %s: worse by more than %s", s.installation(), vacancies, most)
			}
		}
		prices := r.play(t, s)
		judge("longest vacancy", prices[longest], plainPrices[longest], protocol.DefaultWindow)
		// Plain election delays no vacancy, so all three are its measure.
		others, plain := meanPrice(prices[:longest]), meanPrice(plainPrices[:])
		judge("other vacancies", others, plain, 0)
		if r.event == serverRestart && s.movesInTime() && others.leaderless > plain.leaderless/4 {
			t.Errorf("%s: the announcement gains too little", s.installation())
		}
	}
}

// A standby that does not compete may delay one vacancy, by one window. The other vacancies are judged as in TestOrdinaryEvents.
// -v prints the table, and -seed the transcripts of one moment.
func TestRepeatedEvents(t *testing.T) {
	for name, timing := range manualTimings {
		for _, event := range []*ordinaryEvent{cleanExit, componentCrash, newManifest, serverRestart, powerLoss} {
			for _, node := range tools.Nodes[1:] {
				t.Run(fmt.Sprintf("%s/%s/%s hangs", name, event.name, node), func(t *testing.T) {
					t.Parallel()
					repeatedRow{event, node}.compare(t, timing)
				})
			}
		}
	}
}
