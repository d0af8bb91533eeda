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
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
)

// result is what a run has measured.
type result struct {
	figures []figures.Figure
	// overlaps leaves out those after a deletion of the Lease, where luck decides between plain electors.
	overlaps, overlapsAfterDeletion map[string]figures.Overlaps
	// floor is how long two writes and a watch event between them took, just before each of the library's hand-offs. ratios has, for each
	// scenario, how many times that each hand-off took.
	floor  []time.Duration
	ratios map[string][]float64
	// commit is what was measured, and command repeats the run.
	commit, command string
}

// measuredCommit names the commit that is checked out, and says so if files other than documentation differ from it. Outside a Git
// repository it is "unknown".
func measuredCommit(ctx context.Context) string {
	head, err := exec.CommandContext(ctx, "git", "rev-parse", "--short=8", "HEAD").Output()
	if err != nil {
		return "unknown"
	}
	commit := strings.TrimSpace(string(head))
	if exec.CommandContext(ctx, "git", "diff", "--quiet", "HEAD", "--", ":/", ":/!docs", ":/!*.md").Run() != nil {
		return commit + " with uncommitted changes"
	}
	return commit
}

func (r result) figure(scenario, system string) (figures.Figure, bool) {
	return figures.Best(r.figures, scenario, system)
}

// least is the floor as a figure.
func (r result) least() figures.Figure {
	return figures.Of("two writes and a watch event", "", r.floor)
}

func (r result) noise() string {
	f := r.least()
	return fmt.Sprintf("%s (p90 %s)", figures.Text(f.Median), figures.Text(f.P90))
}

// toFloor says how the library's hand-offs compare to what no hand-off can be faster than.
func (r result) toFloor() []string {
	var lines []string
	for _, scenario := range []string{planned, released} {
		ratios := slices.Sorted(slices.Values(r.ratios[scenario]))
		if len(ratios) > 0 {
			lines = append(lines, fmt.Sprintf("%s: %.1f times as long as its sample", scenario, ratios[len(ratios)/2]))
		}
	}
	return lines
}

func (r *result) countOverlaps(taken *figures.Record) {
	r.overlaps = taken.Overlaps(func(scenario string) bool { return scenario != deleted })
	r.overlapsAfterDeletion = taken.Overlaps(func(scenario string) bool { return scenario == deleted })
}

func describeOverlaps(o figures.Overlaps) string {
	switch longest := figures.Text(figures.Milliseconds(o.Longest)); o.N {
	case 0:
		return "never"
	case 1:
		return "once, for " + longest
	default:
		return fmt.Sprintf("%d times, up to %s", o.N, longest)
	}
}

func (r result) overlapped(system string) string {
	o := r.overlaps[system]
	if o.N == 0 {
		return describeOverlaps(o)
	}
	return fmt.Sprintf("%s (%s)", describeOverlaps(o), strings.Join(o.In, "; "))
}

func (r result) overlappedAfterDeletion(system string) string {
	switch o := r.overlapsAfterDeletion[system]; {
	case system != adopted && system != plain:
		return describeOverlaps(o)
	case o.N == 0:
		return "a race: none in this run"
	default:
		return "a race: " + describeOverlaps(o)
	}
}

func (r result) print(w io.Writer) {
	figures.Print(w, r.figures, peers, func(f figures.Figure) float64 {
		if f.System == library && (f.Scenario == planned || f.Scenario == released) && len(r.floor) > 0 {
			return most * r.least().Median
		}
		return target[[2]string{f.System, f.Scenario}]
	})
	fmt.Fprintln(w)
	for _, system := range slices.Concat(ours, peers) {
		fmt.Fprintf(w, "two leaders at once with %s: %s\n", system, r.overlapped(system))
		// A quick run deletes no Lease, so it must not print "never" here.
		if r.overlapsAfterDeletion[system].N > 0 {
			fmt.Fprintf(w, "  after a deletion of the Lease: %s\n", r.overlappedAfterDeletion(system))
		}
	}
	if len(r.floor) == 0 {
		return
	}
	fmt.Fprintf(w, "two writes and a watch event, which no hand-off can be faster than: %s\n", r.noise())
	for _, line := range r.toFloor() {
		fmt.Fprintln(w, "  "+line)
	}
}

// write writes the page and its picture.
func (r result) write(name string) error {
	for suffix, text := range map[string]string{".md": r.page(filepath.Base(name)), ".svg": r.picture()} {
		if err := os.WriteFile(name+suffix, []byte(text), 0o644); err != nil {
			return fmt.Errorf("writing the benchmarks: %w", err)
		}
	}
	return nil
}

var headings = map[string]string{
	library: "[library](../tasks/library.md)", gateOn: "client-go, gate on", gateOff: "client-go, gate off", libraryInPods: libraryInPods,
	gateOnInPods: "client-go, gate on, with Pods", alone: alone, adopted: "[adopted](../tasks/adopt.md)", inTree: "in-tree coordinator", plain: "plain client-go",
}

// page is the table in Markdown.
func (r result) page(name string) string {
	var b strings.Builder
	fmt.Fprintf(&b, `<!-- Written by make bench OUT=docs/reference/benchmarks. -->

# Benchmarks

How long does it take to change the leader? `+"`make bench`"+` puts this project, the coordinator inside kube-apiserver and plain leader
election through the same scenarios, with the same pauses, in one run. It uses real control planes on one machine with %d cores.
Leases last 15 s, which is client-go's usual setting. The table has medians; [%s.json](%s.json) has the sample sizes and the spread.

All figures on this page are of commit %s, from one run of `+"`%s`"+`.

![The time without a leader after a crash, an exit, a hand-off and a node-by-node restart](%s.svg)

| |`, runtime.NumCPU(), name, name, r.commit, r.command, name)
	systems := slices.Concat(ours, peers)
	for _, system := range systems {
		b.WriteString(" " + headings[system] + " |")
	}
	b.WriteString("\n|---" + strings.Repeat("|---", len(systems)) + "|\n")
	for _, scenario := range measures {
		var row strings.Builder
		row.WriteString("| " + scenario + " |")
		measured := false
		for _, system := range systems {
			f, ok := r.figure(scenario, system)
			if ok {
				row.WriteString(" " + figures.Text(f.Median))
				measured = true
			}
			row.WriteString(" |")
		}
		if measured {
			b.WriteString(row.String() + "\n")
		}
	}
	var row strings.Builder
	row.WriteString("| two leaders at once |")
	afterDeletion := "| two leaders after the Lease is deleted |"
	for _, system := range systems {
		row.WriteString(" " + r.overlapped(system) + " |")
		afterDeletion += " " + r.overlappedAfterDeletion(system) + " |"
	}
	b.WriteString(row.String() + "\n" + afterDeletion + "\n")
	fmt.Fprintf(&b, `
The first five columns and the column "adopted" use this project's coordinator. In the columns "with Pods" and "adopted", it is installed
with config/pods, the Pods are a Deployment's, and an imitated kubelet reports each exit within a second. "Gate on" and "gate off" refer to kube-apiserver's
feature gate CoordinatedLeaderElection. The "in-tree coordinator" is the one inside kube-apiserver. A cell is empty if the scenario does
not apply.

A plain or adopted standby takes a free Lease at its next poll, and polls are 2 to 4.4 s apart. Where it is in that wait is chance, so
%s gives both %d samples of "exit" and "crash". In other rows, a difference of up to 4 s between them can be luck.

## What the rows measure

Each test program records when it works as the leader. Unless this table says otherwise, a figure is the time from the end of one
leader's work to the start of the next leader's work.

| row | what happens |
|---|---|
| first election | The first candidate starts, and the time is measured from its start. In the column "adopted", the lease is adopted only after this first election. Without a coordinator, the library first waits for one lease duration, in case a running leader's Lease was deleted |
| better candidate | A candidate with an older version starts, and replaces the leader. "Until it leads" is measured from the start of that candidate |
| exit | The leader gets SIGTERM and releases its lease. This row and the node-by-node restarts use a lease on which no leader has died |
| exit, after one without release | The same, more than 15 s after the leader before has exited without a release, and has not been restarted. Unless that exit was reported, the process may only be paused, so the coordinator [doubts every release](../contributing/rules.md#rule-18) until its LeaseCandidate is gone |
| exit, soon after a crash | The same, only 6 to 10 s after the leader took over from a crashed one. Unless the crash was reported, the former leader may have written that release if it uses client-go. So the leader first gets two renewal intervals to renew |
| crash | The leader gets SIGKILL. Unless the exit is reported, every system waits for the lease to expire. See [the figures with real kubelets](performance.md#failover) |
| node-by-node restart | The replicas are replaced one by one, oldest first, as when nodes are restarted in turn. A Deployment does not keep that order. The figure is the total time without a leader. With client-go candidates, leadership moves several times, because KEP-4355 gives the lease to the oldest replica, which is the next to be replaced |
| two leaders at once | How often two programs worked at the same time. The count covers all scenarios above |
| two leaders after the Lease is deleted | The same count for one more scenario. Plain electors, adopted or not, run the same race to create the Lease, and [two lead](../concepts/protocol.md#overlaps) if a standby wins. So a difference between adopted and plain election is luck |

## The lower bound

A change of leader needs at least two writes and a watch event, which take %s. This project's Go library makes exactly
these requests, because its leader already knows its successor when it stops. A unit test counts them. Each hand-off is paired with a sample of
the bound that is taken just before it, and these are the median ratios:

`, "`make bench`", polledSamples, r.noise())
	for _, line := range r.toFloor() {
		b.WriteString("- " + line + "\n")
	}
	return b.String()
}
