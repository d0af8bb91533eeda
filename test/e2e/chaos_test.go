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

package e2e

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

var (
	chaosTime   = flag.Duration("chaos", 90*time.Second, "for how long TestChaos breaks things")
	chaosSeed   = flag.Uint64("chaos-seed", 1, "what TestChaos breaks, and when")
	chaosLeases = flag.Int("chaos-leases", 9, "how many leases TestChaos has, with three candidates each")
)

// TestChaos breaks candidates, coordinators, connections, kube-apiservers and etcd at random, and then looks at what the candidates have
// written down themselves: no two of the library have ever worked at once, and their tokens have grown. In the end, every lease is led.
// The log says what was broken; the same seed breaks the same again.
func TestChaos(t *testing.T) {
	t.Parallel()
	heavy(t)
	gateOn := *chaosSeed%2 == 0
	cluster := framework.New(t, framework.Options{Nodes: 3, CoordinatedLeaderElection: gateOn, NoAudit: true})
	c := &chaos{arena: newArenaOn(t, cluster), rng: rand.New(rand.NewPCG(*chaosSeed, 0xc4a05)), began: framework.Monotonic(), busy: map[any]bool{}}
	c.start(gateOn)
	c.Logf("seed %d, feature gate on: %t", *chaosSeed, gateOn)
	for end := time.Now().Add(*chaosTime); time.Now().Before(end); {
		c.observe(300*time.Millisecond + c.upTo(2*time.Second))
		c.strike()
	}
	c.repairs.Wait()
	mended := framework.Monotonic()
	c.Logf("%6.1fs  everything is mended", (mended - c.began).Seconds())
	for _, l := range c.leases {
		c.waitLed(l)
	}
	c.judge(mended)
}

// chaos is a cluster on which things break.
type chaos struct {
	*arena
	rng          *rand.Rand
	began        time.Duration
	leases       []*contested
	coordinators []*framework.Coordinator
	// ways are how candidates and coordinators reach kube-apiservers. While storm is set, some of them are refused most requests.
	ways  []*framework.Proxy
	storm atomic.Bool

	repairs sync.WaitGroup
	mu      sync.Mutex
	// busy has what is broken at present.
	busy map[any]bool
	// trouble is when somebody was suspended, or could not be reached.
	trouble []trouble
}

// contested is a lease and its candidates.
type contested struct {
	name       string
	library    bool
	candidates []*framework.Candidate
}

// trouble is a time, by the machine's monotonic clock, in which a process was suspended, or all that take a way were cut off.
type trouble struct {
	of         any
	start, end time.Duration
}

func (c *chaos) upTo(d time.Duration) time.Duration { return time.Duration(c.rng.Int64N(int64(d))) }

func (c *chaos) start(gateOn bool) {
	flavour := framework.GateOff
	if gateOn {
		flavour = framework.GateOn
	}
	for i, node := range slices.Concat(c.cluster.Nodes, c.cluster.Nodes) {
		var sabotage framework.Sabotage
		if i >= len(c.cluster.Nodes) {
			var n atomic.Uint64
			sabotage = func(framework.Call) framework.Fault {
				if c.storm.Load() && n.Add(1)%5 != 0 {
					return framework.Fault{Code: http.StatusTooManyRequests}
				}
				return framework.Fault{}
			}
		}
		way, err := framework.StartProxy(node, sabotage)
		c.must(err)
		c.Cleanup(way.Close)
		c.ways = append(c.ways, way)
	}
	c.must(c.cluster.ApplyKustomization(c.ctx, "config/rbac"))
	for i := range 2 {
		k, err := c.ways[i].Node().StartCoordinator(c.ctx, framework.CoordinatorOptions{Args: coordinatorArgs(flavour), Restart: true})
		c.must(err)
		c.coordinators = append(c.coordinators, k)
	}
	waitActive(c, c.ctx, c.coordinators...)
	// With the race detector, a hundred processes would be too many for two cores.
	worker := ""
	if *chaosLeases > 10 {
		var err error
		worker, err = framework.BuildWorkerWithoutRace(c.ctx)
		c.must(err)
	}
	for i := range *chaosLeases {
		l := &contested{name: fmt.Sprintf("l%d", i), library: i%3 != 2}
		if l.library {
			c.must(c.cluster.AllowWorkers(c.ctx, c.ns, l.name))
		}
		for j := range 3 {
			node, name, emulation := c.ways[(i+2*j)%len(c.ways)].Node(), fmt.Sprintf("%s-%d", l.name, j), fmt.Sprintf("1.%d.0", 36+j%2)
			var candidate *framework.Candidate
			var err error
			if l.library {
				candidate, err = node.StartWorker(c.ctx, framework.WorkerOptions{Namespace: c.ns, Lease: l.name, Name: name, EmulationVersion: emulation, Binary: worker})
			} else {
				candidate, err = node.StartCandidate(c.ctx, framework.CandidateOptions{
					Namespace: c.ns, Lease: l.name, Name: name, EmulationVersion: emulation, ReleaseOnCancel: j == 0,
				})
			}
			c.must(err)
			candidate.SetRestart(true)
			c.endWithTest(candidate)
			l.candidates = append(l.candidates, candidate)
		}
		c.leases = append(c.leases, l)
		// One by one, since programs take more while they start than later.
		c.waitLed(l)
	}
}

// strike breaks something, and has it mended after a while.
func (c *chaos) strike() {
	strikes := []struct {
		odds int
		do   func()
	}{
		{5, func() { c.end(c.candidate().Process, (*framework.Process).Crash, "is killed") }},
		{4, func() { c.end(c.candidate().Process, (*framework.Process).Terminate, "is told to end") }},
		{5, func() { c.freeze(c.candidate().Process, 20*time.Second) }},
		{2, func() { c.end(c.coordinator().Process, (*framework.Process).Crash, "is killed") }},
		{2, func() { c.freeze(c.coordinator().Process, 20*time.Second) }},
		{2, func() { c.way((*framework.Proxy).Hold, "is silent") }},
		{2, func() { c.way((*framework.Proxy).Cut, "refuses") }},
		{2, func() { c.way((*framework.Proxy).Lose, "loses its connections") }},
		{1, func() {
			c.during(&c.storm, "most requests are refused as too many", c.upTo(10*time.Second), func() { c.storm.Store(true) }, func() { c.storm.Store(false) })
		}},
		{1, func() { c.freeze(c.cluster.Etcd.Process, 6*time.Second) }},
		{1, func() {
			i := c.rng.IntN(len(c.cluster.Nodes))
			server := c.cluster.Nodes[i].APIServer
			c.during(server, server.Name()+" is restarted", 0, func() {}, func() {
				if err := server.Restart(c.ctx, ""); err != nil {
					c.Errorf("restarting %s: %v", server.Name(), err)
				}
			})
		}},
	}
	all := 0
	for _, s := range strikes {
		all += s.odds
	}
	drawn := c.rng.IntN(all)
	for _, s := range strikes {
		if drawn -= s.odds; drawn < 0 {
			s.do()
			return
		}
	}
}

func (c *chaos) candidate() *framework.Candidate {
	l := c.leases[c.rng.IntN(len(c.leases))]
	// Leaders are hit more often than others.
	if c.rng.IntN(2) == 0 {
		for _, candidate := range l.candidates {
			if works(candidate, time.Second) {
				return candidate
			}
		}
	}
	return l.candidates[c.rng.IntN(len(l.candidates))]
}

func (c *chaos) coordinator() *framework.Coordinator {
	return c.coordinators[c.rng.IntN(len(c.coordinators))]
}

func (c *chaos) end(p *framework.Process, how func(*framework.Process, context.Context) error, says string) {
	// It may have ended by itself, and is started again in any case.
	c.during(p, p.Name()+" "+says, 0, func() {}, func() { _ = how(p, c.ctx) })
}

func (c *chaos) freeze(p *framework.Process, most time.Duration) {
	c.during(p, p.Name()+" is suspended", c.upTo(most), func() { _ = p.Freeze(c.ctx) }, func() { _ = p.Thaw() })
}

func (c *chaos) way(how func(*framework.Proxy), says string) {
	i := c.rng.IntN(len(c.ways))
	c.during(c.ways[i], fmt.Sprintf("way %d to %s %s", i, c.ways[i].Node().Name, says), c.upTo(15*time.Second), func() { how(c.ways[i]) }, c.ways[i].Restore)
}

// during breaks something that is whole, and mends it after that time.
func (c *chaos) during(what any, says string, d time.Duration, breaks, mends func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.busy[what] {
		return
	}
	c.busy[what] = true
	start := framework.Monotonic()
	if d > 0 {
		says += " for " + d.Round(100*time.Millisecond).String()
	}
	c.Logf("%6.1fs  %s", (start - c.began).Seconds(), says)
	c.repairs.Go(func() {
		breaks()
		_ = framework.Pause(c.ctx, d)
		mends()
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.busy, what)
		c.trouble = append(c.trouble, trouble{what, start, framework.Monotonic()})
	})
}

// works reports whether the candidate has worked within that time.
func works(candidate *framework.Candidate, within time.Duration) bool {
	spans, err := framework.Work(candidate)
	return err == nil && len(spans) > 0 && framework.Monotonic()-spans[len(spans)-1].End < within
}

func (c *chaos) waitLed(l *contested) {
	c.Helper()
	ctx, cancel := context.WithTimeout(c.ctx, patience)
	defer cancel()
	c.must(framework.WaitFor(ctx, "somebody to lead "+l.name, func(context.Context) (bool, error) {
		return slices.ContainsFunc(l.candidates, func(c *framework.Candidate) bool { return works(c, time.Second) }), nil
	}))
}

// judge looks at what the candidates have written down.
func (c *chaos) judge(mended time.Duration) {
	var gaps []time.Duration
	terms, explained := 0, 0
	for _, l := range c.leases {
		spans, err := framework.Work(l.candidates...)
		c.must(err)
		for _, both := range framework.WorkOverlaps(spans) {
			if !l.library && c.troubled(both) {
				// client-go's elector goes on for a while after it was suspended, or learns late of what it has written.
				explained++
				continue
			}
			c.Errorf("%.1fs: %s worked at once for %s", (both.Start - c.began).Seconds(), both.Identity, both.Duration())
		}
		for _, gap := range framework.WorkGaps(spans, spans[0].Start, mended) {
			gaps = append(gaps, gap.Duration())
		}
		terms += c.grows(l)
	}
	slices.Sort(gaps)
	quantile := func(q float64) time.Duration { return gaps[int(q*float64(len(gaps)-1))].Round(time.Millisecond) }
	c.Logf("%d terms; nobody led %d times, for %s as a median, %s in nine of ten cases, %s at most; client-go's leaders overlapped %d times",
		terms, len(gaps), quantile(0.5), quantile(0.9), quantile(1), explained)
}

// troubled reports whether anything was wrong that can keep client-go's elector from noticing in time that it has lost its lease.
func (c *chaos) troubled(both framework.WorkSpan) bool {
	return slices.ContainsFunc(c.trouble, func(t trouble) bool {
		return t.start < both.End && t.end > both.Start-leaseDuration-renewDeadline
	})
}

// grows asserts that each leader's fencing token is greater than that of the one before, and returns how many terms there were. A candidate
// that goes on with its own term, be it as a new process, has the token of that.
func (c *chaos) grows(l *contested) int {
	var said []framework.CandidateLine
	for _, candidate := range l.candidates {
		said = append(said, candidate.Said("token")...)
	}
	slices.SortFunc(said, func(a, b framework.CandidateLine) int { return int(a.Monotonic - b.Monotonic) })
	last, holder := uint64(0), ""
	for _, s := range said {
		token, err := strconv.ParseUint(strings.TrimSpace(s.Detail), 10, 64)
		c.must(err)
		if token < last || token == last && s.Identity != holder {
			c.Errorf("%.1fs: %s has token %d after %d of %s", (time.Duration(s.Monotonic) - c.began).Seconds(), s.Identity, token, last, holder)
		}
		last, holder = token, s.Identity
	}
	return len(said)
}
