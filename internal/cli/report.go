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

package cli

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/controller/history"
	"github.com/lease-coordinator/coordinator/internal/inspect/report"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// NewReport returns the command report.
func NewReport(streams Streams, cluster Cluster) *cobra.Command {
	r := cmdbase.NewReading(streams, cluster)
	var out output
	var since period
	command := &cobra.Command{
		Use:   "report [LEASE]",
		Short: "Add up the time without a leader, and compare it with plain election",
		Long: `Count each lease's changes of leader by cause, and add up how long it had no leader. PLAIN estimates that time under plain
(uncoordinated) leader election. Only a failover after a reported exit counts as a gain, and a hand-off counts as a cost.
UNKNOWN counts the changes that no coordinator saw; the times leave them out.

A history keeps 50 terms, so COVERED SINCE may be later than --since asks for. Without LEASE, all leases of the namespace
are shown.`,
		Example: `  coordinator report -A --since 7d
  coordinator report -A -o json | jq .total`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := r.LeaseIn(cmd.Context(), args)
			if err := cmp.Or(err, out.parse(cluster)); err != nil {
				return err
			}
			read, err := r.ReadWithoutPlacement(cmd.Context(), name)
			if err != nil {
				return err
			}
			keys, err := readHistories(cmd.Context(), r, read, name)
			result := reportOn(read, keys, since)
			if apierrors.IsForbidden(err) {
				keys, err = r.Leases(read, name)
				result = report.Unread(keys, "you may not read LeaseHistories", read.Now)
			}
			if err != nil {
				return err
			}
			return printItems(streams.Out, &out, []*report.Report{result}, true, func() error {
				switch {
				case !out.text():
					return encode(streams.Out, out.format, result)
				case len(keys) == 0:
					none(streams.ErrOut, read, "there is nothing to report")
					return nil
				}
				return printReport(streams.Out, &out, result, read.Namespace == "")
			})
		},
	}
	command.ValidArgsFunction = r.CompleteLease
	fs := command.Flags()
	fs.Var(&since, "since", "Count only what happened within this time, such as the last 24h or 7d. Default: all that the histories cover.")
	out.addFormat(fs)
	r.AddAllNamespaces(fs)
	r.AddFlags(command)
	return command
}

// reportOn reports on leases whose histories have been read into the objects.
func reportOn(on *cmdbase.Objects, keys []types.NamespacedName, since period) *report.Report {
	if on.API == nil && len(on.Terms) == 0 {
		return report.Unread(keys, "the dump has no LeaseHistory", on.Now)
	}
	histories := make([]report.History, len(keys))
	for i, key := range keys {
		x, lease := on.Of(key), on.View().Ledger.Known(key).Lease
		h := report.History{Key: key, Terms: history.UpToDate(on.Terms[key], lease, x)}
		switch {
		case x.Leader() != "":
		case len(x.Ranking) == 0 && on.View().PodsUnknown(key) == "" && !on.MissesKinds():
			// The work is done, or the workload is scaled to zero.
		case len(h.Terms) > 0 && !h.Terms[0].Ended.IsZero():
			// The Lease shows only when it was last cleared or named.
			h.VacantSince = h.Terms[0].Ended.Time
		default:
			h.VacantSince = x.VacantSince()
		}
		if protocol.HolderLeads(lease) {
			h.LeaseDuration = protocol.Read(lease).Duration
		}
		histories[i] = h
	}
	return report.Of(histories, since.start(on.Now), on.Now)
}

func printReport(w io.Writer, out *output, r *report.Report, withNamespaces bool) error {
	if err := out.table(w, r.Rows(withNamespaces)); err != nil {
		return err
	}
	_, err := fmt.Fprintf(w, "\n%s\n", console.CleanLines(strings.Join(r.Sentences(), "\n")))
	return err
}
