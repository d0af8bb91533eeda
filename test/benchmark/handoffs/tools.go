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

package handoffs

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
	"github.com/lease-coordinator/coordinator/test/framework"
	"github.com/lease-coordinator/coordinator/test/upgrade/tools"
)

// Tools replays the steps of real upgrade tools on real processes.
func Tools(flags *flag.FlagSet) func(context.Context) error {
	runs := flags.Int("runs", 1, "how often each upgrade is played, side by side; each run needs about a core")
	return func(ctx context.Context) error { return measureTools(ctx, *runs) }
}

// election is how the component of a replay elects. The zero strategy is plain election.
type election struct {
	name     string
	strategy coordinationv1.CoordinatedLeaseStrategy
	gates    bool
}

var elections = []election{
	{name: "plain"},
	{name: "adopted", strategy: v1alpha1.OldestMinorVersion},
	{name: "with gates", strategy: v1alpha1.OldestMinorVersion, gates: true},
	{name: "adopted, NewestBinaryVersion", strategy: v1alpha1.NewestBinaryVersion},
}

// replay is one cell of the table.
type replay struct {
	tool     tools.Tool
	change   tools.Change
	election election
	results  []tools.Result
}

func allReplays(runs int) (replays []*replay) {
	for _, change := range tools.Changes {
		for _, tool := range tools.All {
			for _, e := range elections {
				if e.strategy != v1alpha1.NewestBinaryVersion || change == tools.Minor {
					replays = append(replays, &replay{tool, change, e, make([]tools.Result, runs)})
				}
			}
		}
	}
	return replays
}

func measureTools(ctx context.Context, runs int) (err error) {
	binaries, err := build(ctx)
	if err != nil {
		return err
	}
	s := &site{quiet: &sync.Mutex{}}
	if s.cluster, err = framework.Start(ctx, framework.Options{CoordinatedLeaderElection: true, NoAudit: true}); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, framework.StopAll(ctx, s.cluster)) }()
	if err := s.startCoordinator(ctx, binaries.coordinator, true); err != nil {
		return err
	}

	// All begin together: the coordinator waits while nodes keep being cordoned, and does not know that these are many clusters.
	const setUpTime, betweenRuns = 75 * time.Second, 7 * time.Second
	begin, replays := framework.Monotonic()+setUpTime, allReplays(runs)
	say("upgrading")
	running, measuring := errgroup.WithContext(ctx)
	for run := range runs {
		for i, r := range replays {
			running.Go(func() error {
				c := &component{site: s, replay: r, ctx: measuring, name: fmt.Sprintf("c%d-%d", i, run), replicas: map[string]*replica{}}
				c.setUp(begin + time.Duration(run)*betweenRuns)
				r.results[run] = r.tool.Play(c, r.change)
				c.tearDown()
				return c.err
			})
		}
	}
	if err := running.Wait(); err != nil {
		return err
	}
	fmt.Printf("Medians of %d runs, and the longest overlap. Too new is a leader of a newer minor release than a kube-apiserver in service.\n", runs)
	t := figures.NewTable(os.Stdout)
	fmt.Fprintln(t, "\ttoo new\tleaderless\tchanges of leader\ttwo leaders")
	for _, r := range replays {
		m := tools.Median(r.results)
		fmt.Fprintf(t, "%s, %s: %s\t%.0f s\t%.1f s\t%d\t%.1f s\n",
			r.change.Name, r.tool.Name, r.election.name, m.TooNew.Seconds(), m.Leaderless.Seconds(), m.Changes, m.Overlap.Seconds())
	}
	return t.Flush()
}
