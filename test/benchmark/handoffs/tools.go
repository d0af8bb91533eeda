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
	"flag"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade/tools"
)

// Tools replays the steps of real upgrade tools on real API servers, with each tool's defaults and with the manual's set-up.
func Tools(flags *flag.FlagSet) func(context.Context) error {
	leases := flags.Int("runs", 5, "how many leases of each way of electing undergo each upgrade, side by side; the manual's set-ups cover only two")
	only := flags.String("only", "^(minor|patch)", "play only the upgrades whose name matches this `regexp`, such as 'rollback|minor, Talos'")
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
	// setUp is set if the cluster has what the manual prints for its tool. Plain election gets the flags, and no guard.
	setUp bool
}

// isOurs reports whether our coordinator chooses the leaders.
func (e election) isOurs() bool { return !e.inTree && (e.gates || e.strategy != "") }

var elections = []election{
	{name: inTree, gates: true, inTree: true},
	{name: "plain"},
	{name: "adopted", strategy: v1alpha1.OldestMinorVersion},
	{name: "with gates", gates: true},
	{name: "adopted, NewestBinaryVersion", strategy: v1alpha1.NewestBinaryVersion},
	{name: "set up, plain", setUp: true},
	{name: "set up, adopted", setUp: true, strategy: v1alpha1.OldestMinorVersion},
	{name: "set up, with gates", setUp: true, gates: true},
}

// toolUpgrade is one upgrade by one tool.
type toolUpgrade struct {
	tool   tools.Tool
	change tools.Change
	// firstCase is set for one of the drains of each tool.
	firstCase bool
}

func (u toolUpgrade) String() string { return u.change.Name + ", " + u.tool.String() }

func allToolUpgrades() (upgrades []toolUpgrade) {
	for _, change := range tools.Changes {
		for i, tool := range tools.All {
			upgrades = append(upgrades, toolUpgrade{tool, change, i == 0 || tools.All[i-1].Name != tool.Name})
		}
	}
	return upgrades
}

// isPlayedWith reports whether a way of electing undergoes the upgrade. Not all do, to spare the machine.
func (u toolUpgrade) isPlayedWith(e election) bool {
	switch {
	case e.setUp && u.tool.Manual.ShutdownDelay > 0 && runtime.GOOS != "linux":
		// See announcerIP.
		return false
	case e.setUp:
		// A Pod that ends before the guard changes nothing.
		return u.change == tools.Minor && u.tool.Manual != tools.SetUp{} && u.tool.SlowestPod == 0
	case e.gates, e.strategy == v1alpha1.NewestBinaryVersion:
		return u.change == tools.Minor && u.firstCase
	default:
		return true
	}
}

// toolResults has what each upgrade has cost each lease, by the name of the upgrade.
type toolResults map[string]map[election][]tools.Result

func printTools(upgrades []toolUpgrade, results toolResults) error {
	fmt.Println("The median and range of the leases, and the longest overlap. Leaderless is the time without a leader that can reach a kube-apiserver.")
	fmt.Println("Too new is such a leader of a newer minor release than a kube-apiserver in service.")
	t := figures.NewTable(os.Stdout)
	fmt.Fprintln(t, "\ttoo new\tleaderless\tchanges of leader\ttwo leaders\tleases")
	for _, u := range upgrades {
		for _, e := range elections {
			cell, played := results[u.String()][e]
			if !played {
				continue
			}
			median := tools.Median(cell)
			least, most := tools.Range(cell)
			fmt.Fprintf(t, "%s: %s\t%.0f s (%.0f to %.0f)\t%.1f s (%.1f to %.1f)\t%d (%d to %d)\t%.1f s\t%d\n", u, e.name,
				median.TooNew.Seconds(), least.TooNew.Seconds(), most.TooNew.Seconds(),
				median.Leaderless.Seconds(), least.Leaderless.Seconds(), most.Leaderless.Seconds(),
				median.Changes, least.Changes, most.Changes, median.Overlap.Seconds(), len(cell))
		}
	}
	return t.Flush()
}
