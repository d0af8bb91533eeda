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

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/inspect/report"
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
leader election. Only a failover after a reported exit counts as a gain, and a hand-off counts as a cost,
unless kube-apiserver then stopped as announced. The times leave out idle time, and the changes that no coordinator saw,
which UNKNOWN counts. In a dry run, ADOPTED estimates the time with adoption in force.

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
			if len(r.Files) > 0 && len(read.Leases("")) == 0 && len(read.Terms) == 0 && len(read.Candidates()) == 0 {
				return cmdbase.Failed(fmt.Errorf("the dump has no Lease or LeaseHistory: it holds %s", read.Contents()))
			}
			keys, err := readHistories(cmd.Context(), r, read, name)
			result := read.Report(cmd.Context(), keys, since.start(read.Now))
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

func printReport(w io.Writer, out *output, r *report.Report, withNamespaces bool) error {
	if err := out.table(w, r.Rows(withNamespaces)); err != nil {
		return err
	}
	_, err := fmt.Fprintf(w, "\n%s\n", console.CleanLines(strings.Join(r.Sentences(), "\n")))
	return err
}
