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

// Package diagnosis measures the plugin's commands that read a whole cluster, beside those of an earlier release: how long they take while
// the API server is slow, their time and memory in large, healthy clusters, and how their CPU time grows. It does not measure the coordinator.
package diagnosis

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// Diagnosis returns the measurement as a command.
func Diagnosis(flags *flag.FlagSet) func(context.Context) error {
	m := &measurement{}
	flags.StringVar(&m.beside, "beside", "", "the `commit` to compare with; default: the last release")
	flags.StringVar(&m.only, "only", "", "measure only one table: slow, large or growth")
	flags.DurationVar(&m.delay, "delay", time.Second, "how long each request to the slow API server takes")
	flags.IntVar(&m.namespaces, "namespaces", 300, "adopted namespaces in the large clusters")
	flags.IntVar(&m.unrelated, "pods", 10_000, "Pods that have nothing to do with any lease, in the last cluster")
	flags.IntVar(&m.leases, "leases", 5000, "Leases in the larger clusters of the table on growth; the smaller ones have a tenth")
	flags.IntVar(&m.runs, "n", 5, "runs of each command in each large cluster")
	return m.run
}

type measurement struct {
	beside, only                        string
	delay                               time.Duration
	namespaces, unrelated, leases, runs int

	// plugins are the earlier release's and today's.
	plugins [2]string
	site    *site
}

var pluginNames = [2]string{"earlier", "today"}

// commandLines change nothing, so that each run meets the same cluster. With --watch=0, doctor's time does not depend on when the
// coordinator happens to renew its lock.
var commandLines = []string{
	"doctor -o=json --watch=0", "list -A -o=json", "explain -A -o=json", "explain " + namespaceOf(0) + "/" + app, "drain " + nodes[0] + " --dry-run=server",
}

func (m *measurement) run(ctx context.Context) (err error) {
	if !slices.Contains([]string{"", "slow", "large", "growth"}, m.only) || m.runs < 1 || m.namespaces < 1 || m.leases < 100 {
		return fmt.Errorf("-only=%q must be slow, large or growth, -n=%d and -namespaces=%d must be positive, and -leases=%d at least 100", m.only, m.runs, m.namespaces, m.leases)
	}
	if m.plugins[1], err = framework.BuildLeasectl(ctx); err != nil {
		return err
	}
	if m.only != "growth" {
		err = m.compare(ctx)
	}
	if err == nil && (m.only == "" || m.only == "growth") {
		err = m.growth(ctx)
	}
	return err
}

// compare measures both plugins in the same clusters.
func (m *measurement) compare(ctx context.Context) (err error) {
	if m.plugins[0], err = framework.BuildReleasedAt(ctx, m.beside, "cmd/leasectl"); err != nil {
		return err
	}
	cluster, err := framework.Start(ctx, framework.Options{NoAudit: true})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, framework.StopAll(ctx, cluster)) }()
	if m.site, err = newSite(ctx, cluster); err != nil {
		return err
	}
	if m.only != "large" {
		if err := m.slow(ctx); err != nil {
			return err
		}
	}
	if m.only != "slow" {
		return m.large(ctx)
	}
	return nil
}

// slow runs all commands of a cluster at once, since they mostly wait.
func (m *measurement) slow(ctx context.Context) error {
	fmt.Printf("Each request takes %s:\n", m.delay)
	table := figures.NewTable(os.Stdout)
	fmt.Fprintln(table, "adopted namespaces\tcommand\tplugin\ttime\trequests\tresult")
	for _, namespaces := range []int{10, 40} {
		if err := m.site.adopt(ctx, namespaces); err != nil {
			return err
		}
		if err := m.site.renew(ctx); err != nil {
			return err
		}
		var rows []func() (string, error)
		// Here doctor runs as a user would run it.
		for _, commandLine := range append([]string{"status", "report -A", "doctor -o=json"}, commandLines[1:]...) {
			for i, plugin := range m.plugins {
				rows = append(rows, func() (string, error) {
					u, requests, err := m.runDelayed(ctx, plugin, commandLine)
					return fmt.Sprintf("%d\t%s\t%s\t%.1f s\t%d\t%s", namespaces, commandLine, pluginNames[i], u.took.Seconds(), requests, u.result), err
				})
			}
		}
		errs := make([]error, len(rows))
		lines := make([]string, len(rows))
		var running sync.WaitGroup
		for i, row := range rows {
			running.Go(func() { lines[i], errs[i] = row() })
		}
		running.Wait()
		if err := errors.Join(errs...); err != nil {
			return err
		}
		fmt.Fprintln(table, strings.Join(lines, "\n"))
	}
	return table.Flush()
}

func (m *measurement) runDelayed(ctx context.Context, plugin, commandLine string) (u usage, requests int64, err error) {
	var count atomic.Int64
	proxy, err := framework.StartProxy(m.site.node, func(framework.Call) framework.Fault {
		count.Add(1)
		return framework.Fault{Stall: m.delay}
	})
	if err != nil {
		return u, 0, err
	}
	defer proxy.Close()
	u, err = measure(ctx, plugin, commandLine+" --kubeconfig="+m.site.kubeconfig+" --server="+proxy.Node().APIServer.URL())
	return u, count.Load(), err
}

func (m *measurement) large(ctx context.Context) error {
	fmt.Printf("\nA healthy cluster with %d adopted namespaces; medians of %d runs:\n", m.namespaces, m.runs)
	table := figures.NewTable(os.Stdout)
	fmt.Fprintln(table, "other Pods\tcommand\tearlier time\ttoday's time\tratio of time\tearlier RSS\ttoday's RSS\tratio of RSS\tearlier result\ttoday's result")
	if err := m.site.adopt(ctx, m.namespaces); err != nil {
		return err
	}
	for _, unrelated := range slices.Compact([]int{0, m.unrelated}) {
		if err := m.site.addUnrelatedPods(ctx, unrelated); err != nil {
			return errors.Join(err, table.Flush())
		}
		for _, commandLine := range commandLines {
			medians, err := m.alternate(ctx, commandLine)
			if err != nil {
				return errors.Join(err, table.Flush())
			}
			earlier, today := medians[0], medians[1]
			fmt.Fprintf(table, "%d\t%s\t%.2f s\t%.2f s\t%.2f\t%.0f MiB\t%.0f MiB\t%.2f\t%s\t%s\n", unrelated, commandLine,
				earlier.took.Seconds(), today.took.Seconds(), today.took.Seconds()/earlier.took.Seconds(),
				earlier.rssMiB, today.rssMiB, today.rssMiB/earlier.rssMiB, earlier.result, today.result)
		}
	}
	return table.Flush()
}

// alternate runs a command with each plugin in turn, and returns each plugin's median time and memory, with its last result.
func (m *measurement) alternate(ctx context.Context, commandLine string) (medians [2]usage, err error) {
	var times [2][]time.Duration
	var sizes [2][]float64
	for range m.runs {
		if err := m.site.renew(ctx); err != nil {
			return medians, err
		}
		for i, plugin := range m.plugins {
			if medians[i], err = measure(ctx, plugin, commandLine+" --kubeconfig="+m.site.kubeconfig); err != nil {
				return medians, err
			}
			times[i] = append(times[i], medians[i].took)
			sizes[i] = append(sizes[i], medians[i].rssMiB)
		}
	}
	for i := range medians {
		slices.Sort(times[i])
		slices.Sort(sizes[i])
		medians[i].took, medians[i].rssMiB = times[i][m.runs/2], sizes[i][m.runs/2]
	}
	return medians, nil
}

// usage is what one run of a command took. result has its exit code, and shows whether it has read everything.
type usage struct {
	took, cpu time.Duration
	rssMiB    float64
	result    string
}

// measure runs a plugin. An exit code other than 0 is a result, not an error.
func measure(ctx context.Context, plugin, commandLine string) (u usage, err error) {
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, plugin, strings.Fields(commandLine)...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	began := time.Now()
	if err := cmd.Start(); err != nil {
		return u, fmt.Errorf("running %s: %w", commandLine, err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	// The peak that the kernel reports at the exit is at least this process's own, so sample the child's.
	ticker := time.NewTicker(5 * time.Millisecond)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			u.rssMiB = max(u.rssMiB, highestRSSMiB(cmd.Process.Pid))
		case err := <-ended:
			u.took, u.cpu = time.Since(began), cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime()
			if !cmd.ProcessState.Exited() {
				return u, fmt.Errorf("running %s: %w", commandLine, err)
			}
			u.result = fmt.Sprint("exit code ", cmd.ProcessState.ExitCode())
			var report struct{ Summary map[string]int }
			if json.Unmarshal(stdout.Bytes(), &report) == nil && report.Summary != nil {
				u.result += fmt.Sprintf(", %d unchecked", report.Summary["unchecked"])
			}
			if lines := strings.Count(stderr.String(), "\n"); lines > 0 {
				u.result += fmt.Sprintf(", %d lines on stderr", lines)
			}
			return u, nil
		}
	}
}

// highestRSSMiB returns the highest resident memory of a process so far, or 0 if it has exited.
func highestRSSMiB(pid int) float64 {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, value, _ := strings.Cut(string(status), "VmHWM:")
	var kiB float64
	_, _ = fmt.Sscan(value, &kiB)
	return kiB / 1024
}
