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
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/inspect/status"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/shell"
)

// requestLasts is how long a request stays open at least, if it cannot be fulfilled at once.
const requestLasts = 5 * time.Minute

// handoffRequest returns the edit that asks for a hand-off (rule 26), and leaves nothing of an earlier request.
func handoffRequest(o *cmdbase.Operation, on *cmdbase.Objects, x *election.Explanation, to, by, reason string, holdUntil time.Time) snapshot.Edit {
	allow := ""
	if o.MayBeNewer(x.Key) {
		allow = v1alpha1.HandoffAllowSkewTrue
	}
	return snapshot.Edit{Lease: x.Key, Annotations: map[string]*string{
		v1alpha1.HandoffToAnnotation: &to, v1alpha1.HandoffFromAnnotation: cmdbase.OrNone(x.Leader()), v1alpha1.HandoffUntilAnnotation: cmdbase.OrNone(protocol.Timestamp(after(on, max(timeoutFor(o, x), requestLasts)))),
		v1alpha1.HandoffHoldUntilAnnotation: cmdbase.OrNone(protocol.Timestamp(holdUntil)), v1alpha1.HandoffByAnnotation: cmdbase.OrNone(by),
		v1alpha1.HandoffReasonAnnotation: cmdbase.OrNone(reason), v1alpha1.HandoffAllowSkewAnnotation: cmdbase.OrNone(allow),
	}}
}

func withdrawalOf(request snapshot.Edit) string {
	arguments := []string{"-n", request.Lease.Namespace, "annotate", "lease", request.Lease.Name}
	for _, name := range slices.Sorted(maps.Keys(request.Annotations)) {
		if request.Annotations[name] != nil {
			arguments = append(arguments, name+"-")
		}
	}
	return shell.Command("kubectl", arguments...)
}

// NewHandoff returns the command handoff.
func NewHandoff(streams Streams, cluster Cluster) *cobra.Command {
	o := cmdbase.NewOperation(streams, cluster)
	var to, reason string
	var hold time.Duration
	var result outcome
	command := &cobra.Command{
		Use:   "handoff LEASE [--to CANDIDATE | --away]",
		Short: "Transfer leadership to another candidate",
		Long: `Transfer leadership of a lease to another candidate. The new leader keeps the lease for five minutes, even if other
candidates rank above it. Use --hold to change that time. Afterwards, the lease's strategy decides again who leads.` + cmdbase.OperationCodes,
		Example: `  coordinator handoff kube-scheduler -n kube-system --to n2 --hold 2h
  coordinator handoff kube-scheduler -n kube-system --away --reason 'new kernel'`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			on, x, err := leaseAfterPings(cmd.Context(), o, args)
			if err != nil {
				return err
			}
			if err := requireCoordinator(on, x.Key); err != nil {
				return err
			}
			c := change{must: []types.NamespacedName{x.Key}, outcome: &result}
			if to != "" {
				name, _ := cmdbase.CutType(to, slices.Concat(nodeTypes, candidateTypes))
				target, err := findCandidate(cmd.Context(), on, name, x.Key)
				if err != nil {
					return fmt.Errorf("--to: %w", err)
				}
				c.to = target.Name
			}
			until := after(on, hold)
			if v := leadership.Of(x, nil); c.to != "" && v.Leader == c.to && status.StateOf(x, v) == leadership.Led {
				if c.must = nil; hold <= 0 {
					o.Say("%s already leads %s.", c.to, x.Key)
					return nil
				}
			}
			by, err := requester(cmd.Context(), o, on)
			if err != nil {
				return err
			}
			c.says = fmt.Sprintf("Handing off %s to %s", x.Key, cmp.Or(c.to, "the next-best candidate"))
			if hold > 0 {
				c.says += ", which keeps it" + untilThen(until)
			}
			c.edits = []snapshot.Edit{handoffRequest(o, on, x, cmp.Or(c.to, v1alpha1.HandoffToAnyone), by, reason, until)}
			c.withdrawal = withdrawalOf(c.edits[0])
			return carryOut(cmd.Context(), o, on, c)
		},
	}
	command.ValidArgsFunction = o.CompleteLease
	fs := command.Flags()
	fs.StringVar(&to, "to", "", "The new leader: the name of a candidate, of its Pod or of its node.")
	fs.Bool("away", true, "Transfer leadership to the best-ranked of the other candidates. Default: true, unless you pass --to.")
	fs.DurationVar(&hold, "hold", 0, "How long the new leader keeps the lease. Default: 5m.")
	fs.StringVar(&reason, "reason", "", "Reason to record in the lease's history.")
	command.MarkFlagsMutuallyExclusive("to", "away")
	addOutcomeFlag(command, o, &result)
	o.AddFlags(command)
	_ = command.RegisterFlagCompletionFunc("to", func(cmd *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		return o.Offer(cmd, func(on *cmdbase.Objects) (names []string) {
			if name, err := cmdbase.LeaseIn(args); err == nil && name != "" {
				if key, err := on.Find(on.Namespace, name); err == nil {
					names = offeredCandidates(on, key, func(x *election.Explanation, c election.Standing) bool { return canLead(c) && c.Name != x.Leader() })
				}
			}
			return names
		})
	})
	return command
}
