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
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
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

// Tools replays the steps of real upgrade tools on real API servers: one for the in-tree coordinator, and one for all other ways of electing.
func Tools(flags *flag.FlagSet) func(context.Context) error {
	leases := flags.Int("runs", 5, "how many leases of each way of electing undergo each upgrade, side by side")
	only := flags.String("only", "", "play only the upgrades whose name matches this `regexp`, such as 'patch|minor, Talos'")
	return func(ctx context.Context) error {
		chosen, err := regexp.Compile(*only)
		if err != nil {
			return fmt.Errorf("-only: %w", err)
		}
		upgrades := slices.DeleteFunc(allToolUpgrades(), func(u toolUpgrade) bool { return !chosen.MatchString(u.String()) })
		switch {
		case *leases < 1:
			return fmt.Errorf("-runs is %d, and must be at least 1", *leases)
		case len(upgrades) == 0:
			return fmt.Errorf("-only: no upgrade has a name that matches %q", *only)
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
	// inTree is set if Kubernetes' own coordinator chooses the leaders. It needs an API server on which ours does not replace it.
	inTree bool
}

// hasPolicy reports whether our coordinator chooses the leaders, and so needs a LeasePolicy that names the Pods.
func (e election) hasPolicy() bool { return !e.inTree && (e.gates || e.strategy != "") }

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
	{name: inTree, gates: true, inTree: true},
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

// isPlayedWith reports whether a way of electing undergoes the upgrade. Not all do, to spare the machine.
func (u toolUpgrade) isPlayedWith(e election) bool {
	switch {
	case e.inTree:
		return u.change == tools.Minor
	case e.strategy == v1alpha1.NewestBinaryVersion:
		return u.change == tools.Minor && !u.tool.DrainsQuickly
	default:
		return true
	}
}

// components returns that many leases for each way of electing that undergoes the upgrade, by the API server that they need.
func (u toolUpgrade) components(leases int) (onOurServer, onInTreeServer []*component) {
	for _, e := range elections {
		if !u.isPlayedWith(e) {
			continue
		}
		for range leases {
			if e.inTree {
				onInTreeServer = append(onInTreeServer, &component{election: e})
			} else {
				onOurServer = append(onOurServer, &component{election: e})
			}
		}
	}
	return onOurServer, onInTreeServer
}

// toolClusters are the API servers of a run.
type toolClusters struct {
	ours *framework.Cluster
	// inTree is nil if the in-tree coordinator undergoes none of the upgrades.
	inTree *framework.Cluster
}

// start starts the API servers and their coordinators. The caller must stop the clusters, also after an error.
func (c *toolClusters) start(ctx context.Context, inTreeLeases int) error {
	options := framework.Options{CoordinatedLeaderElection: true, NoAudit: true}
	ourBinary, err := framework.BuildShippedCoordinator(ctx, framework.ShippedVersion)
	if err != nil {
		return err
	}
	if inTreeLeases > 0 {
		inTreeBinary, err := framework.BuildInTree(ctx)
		if err != nil {
			return err
		}
		if c.inTree, err = framework.Start(ctx, options); err != nil {
			return err
		}
		if err := startInTree(ctx, c.inTree, inTreeBinary, inTreeLeases); err != nil {
			return err
		}
	}
	if c.ours, err = framework.Start(ctx, options); err != nil {
		return err
	}
	return startAsStaticPod(ctx, c.ours, ourBinary)
}

// settleTime is from the last set-up to the first step. The coordinator learns the holders' pace meanwhile, and new Pods cease to be new.
const settleTime = 35 * time.Second

func measureTools(ctx context.Context, upgrades []toolUpgrade, leases int) (err error) {
	began := time.Now()
	commit := measuredCommit(ctx)
	inTreeLeases := 0
	for _, u := range upgrades {
		_, onInTreeServer := u.components(leases)
		inTreeLeases += len(onInTreeServer)
	}
	var clusters toolClusters
	defer func() { err = errors.Join(err, framework.StopAll(ctx, clusters.ours, clusters.inTree)) }()
	say("building, and starting the control planes")
	if err := clusters.start(ctx, inTreeLeases); err != nil {
		return err
	}
	lock, err := clusters.ours.Record(ctx, framework.RecorderOptions{Namespaces: []string{v1alpha1.InTreeLockNamespace}})
	if err != nil {
		return err
	}
	active := time.Now()
	results, err := clusters.play(ctx, upgrades, leases)
	if err := cmp.Or(err, lock.Timeline().LockStayedOurs(active)); err != nil {
		return err
	}
	say("commit %s, took %s", commit, time.Since(began).Round(time.Second))
	if err := printTools(upgrades, results, leases); err != nil || clusters.inTree == nil {
		return err
	}
	return checkInTreeLock(ctx, clusters.inTree)
}

// toolResults has what each upgrade has cost each lease, in the order of the upgrades.
type toolResults []map[election][]tools.Result

// play plays all upgrades at once.
func (c *toolClusters) play(ctx context.Context, upgrades []toolUpgrade, leases int) (toolResults, error) {
	// The electors run in this process, and each would report every outage.
	klog.SetLogger(logr.Discard())
	measuring, fail := context.WithCancelCause(ctx)
	defer fail(nil)

	var all sync.WaitGroup
	planesOfUpgrade := make([][]*controlPlane, len(upgrades))
	for i, u := range upgrades {
		addPlane := func(cluster *framework.Cluster, components []*component) {
			p := &controlPlane{
				cluster: cluster, ctx: measuring, fail: fail, name: fmt.Sprint("c", i), tool: u.tool,
				components: components, machines: map[string]*machine{},
			}
			planesOfUpgrade[i] = append(planesOfUpgrade[i], p)
			all.Go(func() { p.setUp(u.change.From) })
		}
		onOurServer, onInTreeServer := u.components(leases)
		addPlane(c.ours, onOurServer)
		if len(onInTreeServer) > 0 {
			addPlane(c.inTree, onInTreeServer)
		}
	}
	all.Wait()

	// All begin together: the coordinator waits while nodes keep being cordoned, and does not know that these are many clusters.
	say("upgrading")
	begin := framework.Monotonic()
	var resultsMu sync.Mutex
	results := make(toolResults, len(upgrades))
	for i, u := range upgrades {
		results[i] = map[election][]tools.Result{}
		for _, p := range planesOfUpgrade[i] {
			all.Go(func() {
				defer p.tearDown()
				p.due = begin
				p.Wait(settleTime)
				course := p.tool.Upgrade(p, u.change)
				for _, component := range p.components {
					result := course.Judge(component.termsUntilNow())
					resultsMu.Lock()
					results[i][component.election] = append(results[i][component.election], result)
					resultsMu.Unlock()
				}
			})
		}
	}
	all.Wait()
	return results, context.Cause(measuring)
}

func printTools(upgrades []toolUpgrade, results toolResults, leases int) error {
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
