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
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/klog/v2"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
	"github.com/lease-coordinator/coordinator/test/framework"
	"github.com/lease-coordinator/coordinator/test/upgrade/tools"
)

// Tools replays the steps of real upgrade tools on a real API server.
func Tools(flags *flag.FlagSet) func(context.Context) error {
	leases := flags.Int("runs", 5, "how many leases of each way of electing undergo each upgrade, side by side")
	only := flags.String("only", "", "play only the upgrades whose name contains this, such as 'minor, Cluster API'")
	return func(ctx context.Context) error {
		upgrades := slices.DeleteFunc(allToolUpgrades(), func(u toolUpgrade) bool { return !strings.Contains(u.String(), *only) })
		switch {
		case *leases < 1:
			return fmt.Errorf("-runs is %d, and must be at least 1", *leases)
		case len(upgrades) == 0:
			return fmt.Errorf("-only: no upgrade has %q in its name", *only)
		}
		return measureTools(ctx, upgrades, *leases)
	}
}

// election is how the component of a replay elects: as docs/tasks/upgrade-tools.md adopts it, or as docs/tasks/feature-gates.md sets it up.
type election struct {
	name string
	// strategy is that of the LeasePolicy that adopts it, if one does.
	strategy coordinationv1.CoordinatedLeaseStrategy
	gates    bool
}

// gatesPrefix begins the namespaces of the components with gates.
const gatesPrefix = "gates"

// startAsStaticPod starts a coordinator with the flags of config/static-pod, and the strategy for an unattended upgrade with gates.
func startAsStaticPod(ctx context.Context, cluster *framework.Cluster, binary string) error {
	args, err := framework.StaticPodArgs()
	if err != nil {
		return err
	}
	if err := errors.Join(cluster.ApplyKustomization(ctx, "config/crd"), cluster.InstallPods(ctx)); err != nil {
		return err
	}
	args = append(args, "--lease-strategy="+gatesPrefix+"-*/l=OldestMinorVersion")
	return cluster.Nodes[0].Coordinate(ctx, framework.CoordinatorOptions{Binary: binary, Args: args, Restart: true})
}

var elections = []election{
	{name: "plain"},
	{name: "adopted", strategy: v1alpha1.OldestMinorVersion},
	{name: "with gates", gates: true},
	{name: "adopted, NewestBinaryVersion", strategy: v1alpha1.NewestBinaryVersion},
}

// toolUpgrade is one upgrade by one tool.
type toolUpgrade struct {
	tool   tools.Tool
	change tools.Change
}

func (u toolUpgrade) String() string {
	if !u.tool.Cordons {
		return u.change.Name + ", " + u.tool.Name
	}
	return fmt.Sprintf("%s, %s, drain of %.0f s", u.change.Name, u.tool.Name, u.tool.Drain().Seconds())
}

func allToolUpgrades() (upgrades []toolUpgrade) {
	for _, change := range tools.Changes {
		for _, tool := range tools.All {
			upgrades = append(upgrades, toolUpgrade{tool, change})
			if tool.Cordons && change == tools.Minor {
				tool.DrainsQuickly = true
				upgrades = append(upgrades, toolUpgrade{tool, change})
			}
		}
	}
	return upgrades
}

// components returns that many leases for each way of electing.
func (u toolUpgrade) components(leases int) (components []*component) {
	for _, e := range elections {
		if e.strategy == v1alpha1.NewestBinaryVersion && (u.change != tools.Minor || u.tool.DrainsQuickly) {
			continue
		}
		for range leases {
			components = append(components, &component{election: e})
		}
	}
	return components
}

// settleTime is from the last set-up to the first step. The coordinator learns the holders' pace meanwhile, and new Pods cease to be new.
const settleTime = 35 * time.Second

func measureTools(ctx context.Context, upgrades []toolUpgrade, leases int) (err error) {
	coordinator, err := framework.BuildShippedCoordinator(ctx, framework.ShippedVersion)
	if err != nil {
		return err
	}
	cluster, err := framework.Start(ctx, framework.Options{CoordinatedLeaderElection: true, NoAudit: true})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, framework.StopAll(ctx, cluster)) }()
	if err := startAsStaticPod(ctx, cluster, coordinator); err != nil {
		return err
	}
	// The electors run in this process, and each would report every outage.
	klog.SetLogger(logr.Discard())
	measuring, fail := context.WithCancelCause(ctx)
	defer fail(nil)

	var all sync.WaitGroup
	planes := make([]*controlPlane, len(upgrades))
	for i, u := range upgrades {
		planes[i] = &controlPlane{
			cluster: cluster, ctx: measuring, fail: fail, name: fmt.Sprint("c", i), tool: u.tool,
			components: u.components(leases), machines: map[string]*machine{},
		}
		all.Go(func() { planes[i].setUp(u.change.From) })
	}
	all.Wait()

	// All begin together: the coordinator waits while nodes keep being cordoned, and does not know that these are many clusters.
	say("upgrading")
	begin, results := framework.Monotonic(), make([]map[election][]tools.Result, len(upgrades))
	for i, p := range planes {
		all.Go(func() {
			defer p.tearDown()
			p.due = begin
			p.Wait(settleTime)
			course := p.tool.Upgrade(p, upgrades[i].change)
			results[i] = map[election][]tools.Result{}
			for _, c := range p.components {
				results[i][c.election] = append(results[i][c.election], course.Judge(c.termsUntilNow()))
			}
		})
	}
	all.Wait()
	if err := context.Cause(measuring); err != nil {
		return err
	}
	return printTools(upgrades, results, leases)
}

func printTools(upgrades []toolUpgrade, results []map[election][]tools.Result, leases int) error {
	fmt.Printf("The median and range of %d leases, and the longest overlap. Leaderless is the time without a leader that can reach a kube-apiserver.\n", leases)
	fmt.Println("Too new is such a leader of a newer minor release than a kube-apiserver in service.")
	t := figures.NewTable(os.Stdout)
	fmt.Fprintln(t, "\ttoo new\tleaderless\tchanges of leader\ttwo leaders")
	for i, u := range upgrades {
		for _, e := range elections {
			cell, played := results[i][e]
			if !played {
				continue
			}
			median := tools.Median(cell)
			least, most := tools.Range(cell)
			fmt.Fprintf(t, "%s: %s\t%.0f s (%.0f to %.0f)\t%.1f s (%.1f to %.1f)\t%d (%d to %d)\t%.1f s\n", u, e.name,
				median.TooNew.Seconds(), least.TooNew.Seconds(), most.TooNew.Seconds(),
				median.Leaderless.Seconds(), least.Leaderless.Seconds(), most.Leaderless.Seconds(),
				median.Changes, least.Changes, most.Changes, median.Overlap.Seconds())
		}
	}
	return t.Flush()
}
