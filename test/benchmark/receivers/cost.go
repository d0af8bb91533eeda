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

package receivers

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/latewrites"
	"github.com/lease-coordinator/coordinator/test/internal/latewrites/write"
	"github.com/lease-coordinator/coordinator/test/support/postgresql"
)

// costWrites is how many writes are measured of each kind, to each receiver.
const costWrites = 1000

// costTarget is how much longer a request to the service may take with a fencing token.
const costTarget = 20 * time.Microsecond

// PrintCost measures writes to each receiver with and without a fencing token, in turn, and prints their medians.
func PrintCost(ctx context.Context, w io.Writer, node *framework.Node) error {
	database, err := postgresql.Start(latewrites.DatabaseSetting)
	if err != nil {
		return err
	}
	defer database.Stop()
	namespace, err := node.Cluster().CreateNamespace(ctx, "measure")
	if err != nil {
		return err
	}
	receivers, err := latewrites.Open(ctx, node, namespace, database)
	if err != nil {
		return err
	}
	defer receivers.Close()
	var writers [2]func(context.Context, string) error
	for kind := range writers {
		if writers[kind], err = receivers.Writer(ctx, kind == 1); err != nil {
			return err
		}
	}
	tw := figures.NewTable(w)
	fmt.Fprintln(tw, "write to the\twithout a token\twith one\tdifference\ttarget")
	for _, receiver := range latewrites.All {
		var took [2][]time.Duration
		for i := range costWrites + 1 {
			for kind, write := range writers {
				began := time.Now()
				if err := write(ctx, receiver); err != nil {
					return fmt.Errorf("writing to the %s: %w", receiver, err)
				}
				// The first opens a connection.
				if i > 0 {
					took[kind] = append(took[kind], time.Since(began))
				}
			}
		}
		var median [2]time.Duration
		for kind := range took {
			slices.Sort(took[kind])
			median[kind] = figures.Quantile(took[kind], 0.5).Round(time.Microsecond)
		}
		cost, verdict := median[1]-median[0], ""
		if receiver == write.Service {
			verdict = figures.Verdict(costTarget.String(), cost <= costTarget)
		}
		fmt.Fprintf(tw, "%s\t%s\t%s\t%s\t%s\n", receiver, median[0], median[1], cost, verdict)
	}
	return tw.Flush()
}
