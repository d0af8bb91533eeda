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
	"runtime/debug"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// ordinaryEvent happens to one node of a control plane.
type ordinaryEvent struct {
	name   string
	befall func(*machine)
}

// The durations of the two long restarts are those of kubeadm on kind. The others are assumed.
var (
	reboot        = &ordinaryEvent{"reboot", func(m *machine) { m.switchOff(shutdownDelay, time.Minute) }}
	powerLoss     = &ordinaryEvent{"power loss", func(m *machine) { m.switchOff(0, time.Minute) }}
	serverRestart = &ordinaryEvent{"kube-apiserver restart", func(m *machine) { m.stopServer(shutdownDelay, 43*time.Second) }}
	quickRestart  = &ordinaryEvent{"quick kube-apiserver restart", func(m *machine) { m.stopServer(shutdownDelay, 5*time.Second) }}
	serverCrash   = &ordinaryEvent{"kube-apiserver crash", func(m *machine) { m.stopServer(0, 5*time.Second) }}
	etcdRestart   = &ordinaryEvent{"etcd restart", func(m *machine) { m.stopEtcd(70 * time.Second) }}
	etcdCrash     = &ordinaryEvent{"etcd crash", func(m *machine) { m.stopEtcd(3 * time.Second) }}
	newManifest   = &ordinaryEvent{"new manifest", func(m *machine) { m.writeManifest(m.name, dayVersion) }}
	cordon        = &ordinaryEvent{"cordon", func(m *machine) { m.cordon(append(slices.Clone(m.cordoned), m.name)...) }}

	ordinaryEvents = []*ordinaryEvent{reboot, powerLoss, serverRestart, quickRestart, serverCrash, etcdRestart, etcdCrash, newManifest, cordon}
)

// manualTimings are the components' defaults, those of docs/tasks/upgrade-tools.md, and those of docs/tasks/leader-election-lost.md.
var manualTimings = map[string]timing{
	"default": defaultTiming,
	"short":   {15 * time.Second, 10 * time.Second, 500 * time.Millisecond},
	"long":    {time.Minute, 50 * time.Second, 2 * time.Second},
}

// price is the mean of the seconds without a leader, and of the leaders that exit or die.
type price struct{ leaderless, exits float64 }

func (p price) String() string { return fmt.Sprintf("%.1f s and %.2f exits", p.leaderless, p.exits) }

func (p price) result() rowResult { return rowResult{leaderless: p.leaderless, exits: p.exits} }

// exceeds reports whether p is higher than plain election's price by more than the allowance.
func (p price) exceeds(plain, allowance price) bool {
	const rounding = 1e-6
	return p.leaderless > plain.leaderless+allowance.leaderless || p.exits > plain.exits+allowance.exits+rounding
}

// ordinaryRow is one event on the leader's node, or two that are 1 to 30 s apart.
type ordinaryRow []*ordinaryEvent

func (r ordinaryRow) String() string {
	if len(r) == 1 {
		return r[0].name
	}
	return r[0].name + ", then " + r[1].name
}

// placement has the node that each event of a row befalls. Node 0 leads at first.
type placement []int

// placements returns the row's placements, in groups. Once the leader is struck, the same node has another role under each election,
// because another standby succeeds it, or at another time. So the placements of a group are matched by their price, and not by their nodes.
func (r ordinaryRow) placements() [][]placement {
	if len(r) == 1 {
		return [][]placement{{{0}}}
	}
	return [][]placement{{{0, 0}, {0, 1}, {0, 2}}, {{1, 0}}, {{2, 0}}}
}

// play returns a price for each placement of the group, the lowest first. Each seed is another moment between two renewals, and another
// distance between two events.
func (r ordinaryRow) play(t *testing.T, s setup, group []placement, seeds uint64) []price {
	t.Helper()
	means := make([]price, len(group))
	for n := range seeds {
		apart := time.Second + 29*time.Second*time.Duration(n)/time.Duration(seeds-1)
		var leaderless, exits []float64
		for _, nodes := range group {
			one := r.playOnce(t, s, nodes, n+1, apart)
			leaderless = append(leaderless, one.leaderless)
			exits = append(exits, one.exits)
		}
		slices.Sort(leaderless)
		slices.Sort(exits)
		for i := range means {
			means[i].leaderless += leaderless[i] / float64(seeds)
			means[i].exits += exits[i] / float64(seeds)
		}
	}
	return means
}

func (r ordinaryRow) playOnce(t *testing.T, s setup, nodes placement, n uint64, apart time.Duration) price {
	t.Helper()
	d := s.startDay(n, n == *seed)
	leaderless := d.measure(dayStep)
	for i, event := range r {
		if m := d.machines[nodes[i]]; !m.isOff() {
			d.logf("%s: %s", m.name, event.name)
			event.befall(m)
		}
		leaderless += d.measure(apart)
	}
	leaderless += d.measure(time.Minute + s.timing.lease - apart)
	if d.Trace {
		t.Logf("%+v, nodes %v: no leader for %s\n%s", s, nodes, leaderless, d.Transcript())
	}
	if d.Violation() != nil {
		t.Fatalf("%+v, nodes %v, -seed %d: %v", s, nodes, n, d.Violation())
	}
	return price{leaderless.Seconds(), float64(d.exits())}
}

func (d *day) exits() int { return len(d.leaderships[0].tenures) - len(d.leaderships[0].working) }

// eventInRow is one event of a row.
type eventInRow struct {
	setup
	// previous and next are the row's other event; nil if there is none.
	previous, event, next *ordinaryEvent
	// beginsAtLeader is set if the row's first event befalls the leader's node.
	beginsAtLeader bool
}

// movesInTime reports whether a leader can step down within the shutdown delay.
func (s setup) movesInTime() bool { return s.timing.worksOn() < shutdownDelay }

// acceptedLosses are the prices that an event may have beyond plain election's. Each has a line under "Where nothing is gained" in
// docs/reference/performance.md.
var acceptedLosses = []struct {
	name    string
	price   price
	applies func(eventInRow) bool
}{
	{"a cordon moves a leader that could have stayed", price{leaderless: 2, exits: 1}, func(o eventInRow) bool {
		return o.event == cordon
	}},
	{"a leader leaves that would have outlasted the restart", price{exits: 1}, func(o eventInRow) bool {
		return o.event == quickRestart && o.movesInTime()
	}},
	{"the successor leads sooner, so the next event can strike it", price{exits: 0.5}, func(o eventInRow) bool {
		return o.event == serverRestart && o.movesInTime() && o.next != nil && o.beginsAtLeader
	}},
	{"a standby stays drained after its server is back, so one fewer polls", price{leaderless: 0.5}, func(o eventInRow) bool {
		return o.event == quickRestart && o.previous != nil && o.beginsAtLeader && !o.gates && o.timing.lease >= time.Minute
	}},
	{"the preferred standby gets its turn while a request of it still hangs", price{leaderless: 0.5}, func(o eventInRow) bool {
		return o.previous == etcdRestart && !o.beginsAtLeader && !o.gates && o.timing.lease >= time.Minute
	}},
	{"the preferred standby goes down just before its turn", price{leaderless: 0.5}, func(o eventInRow) bool {
		vacancyIsNear := o.beginsAtLeader && (o.previous == cordon || o.previous == newManifest)
		return vacancyIsNear && (o.event == etcdRestart || o.event == powerLoss) && !o.gates && o.timing.lease < time.Minute
	}},
	// It costs a lease duration, in one seed of six.
	{"after a lost quorum, a restarted coordinator waits out the claim anew", price{leaderless: 10}, func(o eventInRow) bool {
		losesNode := func(e *ordinaryEvent) bool { return e == reboot || e == powerLoss }
		losesQuorum := losesNode(o.previous) && (losesNode(o.event) || o.event == etcdRestart)
		return losesQuorum && o.beginsAtLeader && o.gates && o.timing.lease >= time.Minute
	}},
}

// allowance returns by how much the row may cost more than under plain election. Each event may cost the wait after an expiry, and with
// gates the appointee's poll.
func (r ordinaryRow) allowance(s setup, beginsAtLeader bool) (most price, accepted []string) {
	padded := slices.Concat(ordinaryRow{nil}, r, ordinaryRow{nil})
	for i, event := range r {
		if most.leaderless++; s.gates {
			most.leaderless += 2
		}
		for _, loss := range acceptedLosses {
			if loss.applies(eventInRow{s, padded[i], event, padded[i+2], beginsAtLeader}) {
				most.leaderless += loss.price.leaderless
				most.exits += loss.price.exits
				accepted = append(accepted, loss.name)
			}
		}
	}
	return most, accepted
}

func (r ordinaryRow) compare(t *testing.T, timing timing, group []placement) {
	seeds := uint64(40)
	if len(r) > 1 {
		seeds = 6
	}
	plainPrices := r.play(t, setup{timing: timing}, group, seeds)
	for _, gates := range []bool{false, true} {
		s := setup{timing: timing, strategy: v1alpha1.OldestMinorVersion, gates: gates}
		most, accepted := r.allowance(s, group[0][0] == 0)
		for i, got := range r.play(t, s, group, seeds) {
			plain := plainPrices[i]
			cell := fmt.Sprintf("gates %t, placement %d of %v: %s; plain election: %s", gates, i+1, group, got, plain)
			t.Logf("%s; accepted: %q", cell, accepted)
			checkResult(t, got.result(), s.installation(), fmt.Sprintf("from node %d", group[0][0]), strconv.Itoa(i+1))
			if got.exceeds(plain, most) {
				t.Errorf("%s: worse by more than %s", cell, most)
			}
			if len(r) == 1 && r[0] == serverRestart && s.movesInTime() && got.leaderless > plain.leaderless/4 {
				t.Errorf("%s: the announcement gains too little", cell)
			}
		}
	}
}

// No ordinary event on a control plane, nor any two, costs more with the coordinator than under plain election, in any placement.
// -v prints the table, and -seed the transcripts of one moment.
func TestOrdinaryEvents(t *testing.T) {
	usual := debug.SetGCPercent(gcPercent / 8)
	t.Cleanup(func() { debug.SetGCPercent(usual) })
	var rows []ordinaryRow
	for _, event := range ordinaryEvents {
		rows = append(rows, ordinaryRow{event})
		for _, next := range ordinaryEvents {
			if !testing.Short() {
				rows = append(rows, ordinaryRow{event, next})
			}
		}
	}
	for name, timing := range manualTimings {
		for _, row := range rows {
			t.Run(fmt.Sprintf("%s/%s", name, row), func(t *testing.T) {
				t.Parallel()
				for _, group := range row.placements() {
					row.compare(t, timing, group)
				}
			})
		}
	}
}
