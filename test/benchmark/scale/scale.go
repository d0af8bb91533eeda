// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//	http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.

// Package scale measures coordinators with more leases than a real API server keeps up with on one machine: how much they take, how soon
// they decide, and how long it takes until all leases are led again when many lose their leaders at once. The in-tree coordinator goes
// through the same. The API server is synthetic, so that it is not what is measured.
package scale

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"time"

	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/synthetic"
)

// Scale returns the measurement as a command.
func Scale(flags *flag.FlagSet) func(context.Context) error {
	m := &measurement{}
	flags.IntVar(&m.most, "leases", 10_000, "how many leases there are at most")
	flags.DurationVar(&m.steady, "steady", 2*scrapeInterval, "for how long each coordinator is measured")
	flags.StringVar(&m.only, "only", "", "measure only one `part`: load, adopted, candidates, failover, exits, shards or levers")
	flags.DurationVar(&m.onlyLatency, "write-latency", 0, "of failover and exits, measure only the rows in which a write takes this long, such as 5ms")
	flags.BoolVar(&m.alone, "alone", false, "leave out the in-tree coordinator")
	flags.IntVar(&m.least, "from", 100, "how many leases there are at least")
	flags.IntVar(&m.slower, "slower", 1, "renew adopted leases so many `times` less often, for a machine that cannot keep up")
	flags.StringVar(&m.ours, "coordinator", "", "measure this `program` instead of the one that is built here")
	return m.run
}

type measurement struct {
	least  int
	most   int
	steady time.Duration
	only   string
	alone  bool
	slower int
	// onlyLatency is 0 to measure all rows.
	onlyLatency time.Duration

	ours, inTree string
}

// candidatesEach is how many candidates each lease has.
const candidatesEach = 3

func (m *measurement) run(ctx context.Context) (err error) {
	if m.ours == "" {
		if m.ours, err = framework.BuildShippedCoordinator(ctx, framework.ShippedVersion); err != nil {
			return err
		}
	}
	// The in-tree coordinator adopts nothing.
	if m.only != "adopted" && m.only != "exits" {
		if m.inTree, err = framework.BuildInTree(ctx); err != nil {
			return err
		}
	}
	for _, part := range []struct {
		name string
		do   func(context.Context) error
	}{
		{"load", m.load}, {"adopted", m.adopted}, {"candidates", m.candidates}, {"failover", m.failover}, {"exits", m.exits},
		{"shards", m.shards}, {"levers", m.levers},
	} {
		if m.only != "" && m.only != part.name {
			continue
		}
		if err := part.do(ctx); err != nil {
			return fmt.Errorf("%s: %w", part.name, err)
		}
	}
	return nil
}

// skipsLatency reports whether -write-latency leaves out the rows in which a write takes that long.
func (m *measurement) skipsLatency(latency time.Duration) bool {
	return m.onlyLatency != 0 && latency != m.onlyLatency
}

// errNoRowWithLatency reports a -write-latency that leaves nothing to measure.
var errNoRowWithLatency = errors.New("no row has the latency of -write-latency; try 5ms or 50ms")

type coordinator struct{ name, binary string }

// coordinators are those that are compared.
func (m *measurement) coordinators() []coordinator {
	if m.alone {
		return []coordinator{{"ours", m.ours}}
	}
	return []coordinator{{"ours", m.ours}, {"in-tree", m.inTree}}
}

// site is a synthetic API server with its population, and coordinators.
type site struct {
	server     *synthetic.Server
	population *synthetic.Population
	cluster    *framework.Cluster
	// coordinators are those that were started. The first is the active one.
	coordinators []*framework.Coordinator
	end          context.CancelFunc
}

func newSite(ctx context.Context, size synthetic.Size, latency time.Duration) (*site, error) {
	s := &site{server: synthetic.NewServer()}
	s.server.Latency = func(string) time.Duration { return latency }
	s.server.PodLatency = latency
	ctx, s.end = context.WithCancel(ctx)
	var err error
	if s.population, err = synthetic.Populate(ctx, s.server, size, latency); err == nil {
		s.cluster, err = framework.Serve(s.server)
	}
	if err != nil {
		s.end()
	}
	return s, err
}

func (s *site) stop(ctx context.Context) error {
	defer s.end()
	return framework.StopAll(ctx, s.cluster)
}

func (s *site) start(ctx context.Context, binary string, args ...string) (*framework.Coordinator, error) {
	ctx, cancel := context.WithTimeout(ctx, framework.StartTimeout)
	defer cancel()
	// Tests log more than is usual.
	c, err := s.cluster.Nodes[0].StartCoordinator(ctx, framework.CoordinatorOptions{Binary: binary, Args: append([]string{"-v=0"}, args...)})
	if err == nil {
		s.coordinators = append(s.coordinators, c)
	}
	return c, err
}

// waitLed waits until that many leases have a leader.
func (s *site) waitLed(ctx context.Context, n int) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	return framework.WaitFor(ctx, "leases to be led", func(context.Context) (bool, error) { return s.population.Led() >= n, nil })
}

// table prints rows as they come.
type table struct{ *figures.Table }

func newTable(title, columns string) table {
	fmt.Printf("\n%s\n", title)
	t := table{figures.NewTable(os.Stdout)}
	t.row("%s", columns)
	return t
}

func (t table) row(format string, args ...any) { fmt.Fprintf(t, format+"\n", args...) }

func quantile(sorted []time.Duration, q float64) string {
	if len(sorted) == 0 {
		return "none"
	}
	return round(figures.Quantile(sorted, q))
}

func round(d time.Duration) string {
	if d >= 10*time.Second {
		return d.Round(100 * time.Millisecond).String()
	}
	return d.Round(max(time.Millisecond/10, d/100).Round(100 * time.Microsecond)).String()
}

// usage is what a process has taken while it did something.
type usage struct {
	cpu  time.Duration
	took time.Duration
	rss  int64
}

func (u usage) cores() float64 { return u.cpu.Seconds() / u.took.Seconds() }

func measure(p *framework.Process, do func() error) (u usage, err error) {
	before, err := p.CPUTime()
	if err != nil {
		return u, err
	}
	began := time.Now()
	if err := do(); err != nil {
		return u, err
	}
	after, err := p.CPUTime()
	if err != nil {
		return u, err
	}
	u.cpu, u.took = after-before, time.Since(began)
	u.rss, err = p.RSS()
	return u, err
}

// settle is how long after its first decision nothing is left of a coordinator's start.
const settle = 10 * time.Second

// load measures coordinators while all leases are renewed, and some of them released.
func (m *measurement) load(ctx context.Context) error {
	t := newTable(fmt.Sprintf("Leases with %d candidates each, renewed every %s; 1%% of them are released meanwhile; metrics are scraped every %s",
		candidatesEach, synthetic.Renewal, scrapeInterval),
		"leases\tcoordinator\tcores\tCPU per renewal\thighest RSS\tstart to first decision\tdecision p50\tp99")
	var few, many usage
	for n := m.least; n <= m.most; n *= 10 {
		for _, c := range m.coordinators() {
			u, first, decisions, err := m.underLoad(ctx, c.binary, n)
			if err != nil {
				return errors.Join(err, t.Flush())
			}
			perRenewal := u.cpu / time.Duration(float64(n)*float64(u.took)/float64(synthetic.Renewal))
			t.row("%d\t%s\t%.3f\t%s\t%.0f MiB\t%s\t%s\t%s", n, c.name, u.cores(), perRenewal.Round(time.Microsecond), float64(u.rss)/(1<<20),
				round(first), quantile(decisions, 0.5), quantile(decisions, 0.99))
			if c.name == "ours" {
				few, many = many, u
			}
		}
	}
	if err := t.Flush(); err != nil || few.cpu == 0 {
		return err
	}
	fmt.Printf("Ten times as many leases take %.1f times the CPU: an exponent of %.2f\n", many.cores()/few.cores(), math.Log10(many.cores()/few.cores()))
	return nil
}

func (m *measurement) underLoad(ctx context.Context, binary string, n int) (u usage, first time.Duration, decisions []time.Duration, err error) {
	s, err := newSite(ctx, synthetic.Size{Namespaces: 100, Leases: n, Candidates: candidatesEach, Misled: 1}, 0)
	if err != nil {
		return u, 0, nil, err
	}
	defer func() { err = errors.Join(err, s.stop(ctx)) }()
	began := time.Now()
	c, err := s.start(ctx, binary)
	if err != nil {
		return u, 0, nil, err
	}
	if err := framework.WaitFor(ctx, "a better candidate to be preferred", func(context.Context) (bool, error) { return s.population.Ended() > 0, nil }); err != nil {
		return u, 0, nil, err
	}
	first = time.Since(began)
	if err := s.waitLed(ctx, n); err != nil {
		return u, 0, nil, err
	}
	// A first scrape, so that the memory is that of a coordinator that has been scraped before.
	if err := errors.Join(scrape(ctx, c), framework.Pause(ctx, settle)); err != nil {
		return u, 0, nil, err
	}
	_ = s.population.Decisions()
	u, err = measureScraped(ctx, c, func() error {
		released := max(10, n/100)
		for i := range released {
			if err := framework.Pause(ctx, m.steady/time.Duration(released)); err != nil {
				return err
			}
			s.population.Release(i)
		}
		return nil
	})
	if err != nil {
		return u, 0, nil, err
	}
	// Those that were released last.
	err = s.waitLed(ctx, n)
	return u, first, s.population.Decisions(), err
}
