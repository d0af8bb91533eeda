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

	"github.com/spf13/cobra"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
)

// NewExplain returns the command explain.
func NewExplain(streams Streams, cluster Cluster) *cobra.Command {
	r := cmdbase.NewReading(streams, cluster)
	var out output
	command := &cobra.Command{
		Use:   "explain [LEASE]",
		Short: "Explain why a lease has its present leader",
		Long: `Rank the candidates of a lease as the coordinator does. Print why the leader was chosen, why the others were not, and
what the coordinator will do next. explain changes nothing, and trusts the objects' timestamps.

LEASE is NAME or NAMESPACE/NAME. If you omit LEASE, all leases of the namespace are explained.

The dump of the example has every Pod's arguments and variables, so keep it private. For a bug report, use the commands
in docs/tasks/troubleshooting.md instead.

Exit codes: 0 done, 1 failed, 2 invalid arguments.`,
		Example: snapshot.DumpExample + `
  coordinator explain -f dump.yaml
  coordinator explain -n kube-system kube-controller-manager`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := r.LeaseIn(cmd.Context(), args)
			if err := cmp.Or(err, out.parse(cluster)); err != nil {
				return err
			}
			read, err := r.Read(cmd.Context(), name)
			if err != nil {
				return err
			}
			keys, err := leasesToShow(cmd.Context(), r, read, name, out.text())
			if err != nil {
				return err
			}
			if len(keys) == 0 {
				none(streams.ErrOut, read, "there is no election to explain")
				return nil
			}
			view, unattended := read.View(), read.NoCoordinator()
			advise := newAdoptionAdvisor(r, read)
			explanations := make([]*explain.Explanation, 0, len(keys))
			for _, key := range keys {
				x := explain.Of(view, key)
				if x.Plain = plainOf(read, read.Of(key)); x.Plain != nil {
					advise(cmd.Context(), key, x.Plain)
				}
				if adoption := view.StaleAdoption(read.Of(key)); adoption != nil && out.text() {
					cmdbase.Warn(streams, "%s", staleWarning(r, adoption))
				}
				if unattended && view.NeedsCoordinator(key) {
					x.WithoutCoordinator()
				}
				explanations = append(explanations, x)
			}
			return printItems(streams.Out, &out, explanations, name != "", func() error { return explain.Print(streams.Out, out.format, explanations...) })
		},
	}
	command.ValidArgsFunction = r.CompleteLease
	fs := command.Flags()
	out.addFlags(fs)
	r.AddIncludePlain(fs)
	r.AddAllNamespaces(fs)
	r.AddFlags(command)
	return command
}

// noCoordinator is the warning of commands that describe what a coordinator would do.
const noCoordinator = "no coordinator is active, since none holds a leader election Lease of its own. " +
	"Until one is, no leader is chosen or moved, and there is no fast failover"

// none says that there is nothing for a command to tell.
func none(w io.Writer, of *cmdbase.Objects, so string) {
	fmt.Fprintln(w, "No coordinated lease found"+cmdbase.Where(of.Namespace)+": "+so+".")
}
