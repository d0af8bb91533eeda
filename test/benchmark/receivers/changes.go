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

// Package receivers measures what fencing is good for, and what it costs: what a table, a service and a ConfigMap accept from former
// leaders with and without it, and how long writes take.
package receivers

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/latewrites"
	"github.com/lease-coordinator/coordinator/test/support/postgresql"
)

// Fencing returns the measurement over many changes of leader as a command.
func Fencing(flags *flag.FlagSet) func(context.Context) error {
	m := &measurement{}
	flags.IntVar(&m.changes, "n", 1000, "changes of leader in all, with fencing tokens")
	flags.IntVar(&m.leases, "leases", 10, "leases at once")
	flags.IntVar(&m.unfenced, "unfenced", 40, "further changes of leader, without fencing tokens")
	return m.run
}

type measurement struct {
	changes, leases, unfenced int
	receivers                 *latewrites.Receivers
	binary                    string
}

func (m *measurement) run(ctx context.Context) (err error) {
	coordinator, err := framework.BuildShippedCoordinator(ctx, framework.ShippedVersion)
	if err != nil {
		return err
	}
	if m.binary, err = framework.BuildWorkerWithoutRace(ctx); err != nil {
		return err
	}
	database, err := postgresql.Start(latewrites.DatabaseSetting)
	if err != nil {
		return err
	}
	defer database.Stop()
	cluster, err := framework.Start(ctx, framework.Options{NoAudit: true})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, framework.StopAll(ctx, cluster)) }()
	if err := cluster.Nodes[0].Coordinate(ctx, framework.CoordinatorOptions{Binary: coordinator}); err != nil {
		return err
	}
	namespace, err := cluster.CreateNamespace(ctx, "measure")
	if err != nil {
		return err
	}
	if m.receivers, err = latewrites.Open(ctx, cluster.Nodes[0], namespace, database); err != nil {
		return err
	}
	defer m.receivers.Close()
	began := time.Now()
	fenced, unfenced, err := m.change(ctx)
	if err != nil {
		return err
	}
	fmt.Printf("Leaders were suspended %d times with fencing tokens and %d times without, in %s.\n\n", m.changes, m.unfenced, time.Since(began).Round(time.Second))
	return verdict(fenced, unfenced)
}

// change changes the leaders of all leases at once, of which the last is led without fencing tokens.
func (m *measurement) change(ctx context.Context) (fenced, unfenced latewrites.Report, err error) {
	reports := make([]latewrites.Report, m.leases+1)
	group, ctx := errgroup.WithContext(ctx)
	for i := range reports {
		group.Go(func() (err error) {
			lease, n, flags := fmt.Sprintf("fenced-%d", i), m.changes/m.leases, []string{"--fenced"}
			if i == m.leases {
				lease, n, flags = "unfenced", m.unfenced, nil
			}
			leaders, err := m.receivers.Lead(ctx, m.binary, lease, []string{lease + "-ann", lease + "-ben"}, flags...)
			defer func() { err = errors.Join(err, leaders.End(context.WithoutCancel(ctx))) }()
			if err != nil {
				return err
			}
			reports[i], err = leaders.Change(ctx, n)
			return err
		})
	}
	err = group.Wait()
	fenced = latewrites.Report{}
	for _, r := range reports[:m.leases] {
		fenced.Add(r)
	}
	return fenced, reports[m.leases], err
}

// longestWait is how long a new leader may have to wait until receivers accept what it writes: half a second if the former one was
// suspended in a transaction, and what a loaded machine adds.
const longestWait = 2 * time.Second

// verdict prints what has happened, and returns an error if it is not as it should be.
func verdict(fenced, unfenced latewrites.Report) error {
	tw := figures.NewTable(os.Stdout)
	fmt.Fprintln(tw, "\twrites\tlate\tformer leaders refused\ta leader waited at most\twithout tokens: writes\tlate")
	var faults []error
	for _, receiver := range latewrites.All {
		with, without := fenced[receiver], unfenced[receiver]
		fmt.Fprintf(tw, "%s\t%d\t%d\t%d\t%s\t%d\t%d\n", receiver,
			with.Accepted, with.Late, with.Refused, with.Wait.Round(time.Millisecond), without.Accepted, without.Late)
		if with.Late > 0 {
			faults = append(faults, fmt.Errorf("the %s has accepted what former leaders wrote", receiver))
		}
		if with.Wait > longestWait {
			faults = append(faults, fmt.Errorf("the %s has kept a leader waiting for %s", receiver, with.Wait))
		}
		if without.Late == 0 {
			faults = append(faults, fmt.Errorf("the %s was sent nothing late without tokens, so this shows nothing", receiver))
		}
	}
	return errors.Join(errors.Join(faults...), tw.Flush())
}
