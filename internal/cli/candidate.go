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
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// candidateCalled returns the only candidate that has the name, or is on the node of that name.
func candidateCalled(name string, among []election.Standing) (*election.Standing, error) {
	among = slices.DeleteFunc(slices.Clone(among), func(c election.Standing) bool { return c.Superseded })
	var found []election.Standing
	for _, is := range []func(election.Standing) bool{
		func(c election.Standing) bool { return c.Name == name },
		// A process that has restarted leaves its former registration behind.
		func(c election.Standing) bool { return c.IsOn(name) && c.State != election.StateSuspect },
		func(c election.Standing) bool { return c.IsOn(name) },
		// Its name may begin with that of its Pod.
		func(c election.Standing) bool { return strategy.HostOf(c.Name) == name },
	} {
		if found = slices.DeleteFunc(slices.Clone(among), func(c election.Standing) bool { return !is(c) }); len(found) > 0 {
			break
		}
	}
	// A Pod may compete for several leases.
	found = slices.CompactFunc(found, func(a, b election.Standing) bool { return a.Pod != nil && a.UID == b.UID })
	switch len(found) {
	case 0:
		return nil, fmt.Errorf("there is no candidate %q; the candidates are: %s", name, cmdbase.Names(among))
	case 1:
		return &found[0], nil
	}
	return nil, fmt.Errorf("%q matches several candidates; name one of %s, or pass --namespace", name, cmdbase.Names(found))
}

// findCandidate returns the candidate of the leases that has the name, or is on the node of that name.
func findCandidate(ctx context.Context, on *cmdbase.Objects, name string, leases ...types.NamespacedName) (*election.Standing, error) {
	find := func(name string) (*election.Standing, error) {
		var all []election.Standing
		for _, key := range leases {
			all = append(all, on.Of(key).Ranking...)
		}
		return candidateCalled(name, all)
	}
	if c, err := find(name); err == nil || len(leases) == 0 {
		return c, err
	}
	// Without Nodes, the name is simply not found.
	_ = locate(ctx, on, leases[0].Namespace, name)
	return find(cmp.Or(on.View().Nodes.Find(name), name))
}

// candidateOf reads the objects, and returns the candidate that the first argument names, whatever its lease.
func candidateOf(ctx context.Context, o *cmdbase.Operation, args []string) (*cmdbase.Objects, *election.Standing, error) {
	on, t, err := readTarget(ctx, o, args[0])
	if err != nil {
		return nil, nil, err
	}
	c, err := findCandidate(ctx, on, t.name, on.Coordinated(cmp.Or(t.namespace, on.Namespace))...)
	return on, c, err
}

// bar returns the edit that keeps a candidate from leading until then, or for good if that is zero.
func bar(c *election.Standing, why string, until time.Time) snapshot.Edit {
	return snapshot.Edit{Candidate: c.Candidate.Candidate, Annotations: map[string]*string{
		v1alpha1.IneligibleAnnotation: &why, v1alpha1.IneligibleUntilAnnotation: cmdbase.OrNone(protocol.Timestamp(until)),
	}}
}

// lift returns the edit that ends a bar.
func lift(c *election.Standing) snapshot.Edit {
	return snapshot.Edit{Candidate: c.Candidate.Candidate, Annotations: map[string]*string{
		v1alpha1.IneligibleAnnotation: nil, v1alpha1.IneligibleUntilAnnotation: nil,
	}}
}

// untilThen says, for people, until when something holds.
func untilThen(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return " until " + protocol.Timestamp(t)
}

// after returns the time that long after the objects were read; zero if there is no end.
func after(on *cmdbase.Objects, d time.Duration) time.Time {
	if d <= 0 {
		return time.Time{}
	}
	return on.Now.Add(d)
}

// endOf returns when a change ends that lasts as long as --for says; zero if it has no end.
func endOf(o *cmdbase.Operation, on *cmdbase.Objects, lasts time.Duration) time.Time {
	if lasts < 0 {
		cmdbase.Warn(o.Streams, "--for=%s is negative, which means for ever", lasts)
	}
	return after(on, lasts)
}

// NewBar returns the command bar.
func NewBar(streams Streams, cluster Cluster) *cobra.Command {
	o := cmdbase.NewOperation(streams, cluster)
	var reason string
	var lasts time.Duration
	command := &cobra.Command{
		Use:   "bar CANDIDATE",
		Short: "Keep a candidate from leading",
		Long: `Keep a candidate from leading, even if it is the only candidate. If it leads now, another candidate takes over.

CANDIDATE is the name of a candidate or of its Pod. If a node has only one candidate, you can also give the node's name.
If the process restarts under a new candidate name, it is no longer barred. To cover such restarts, use 'drain' instead.` + cmdbase.OperationCodes,
		Example: `  coordinator bar n2 -n team --for 2h --reason 'its disk is slow'`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			on, c, err := candidateAfterPings(cmd.Context(), o, args)
			if err != nil {
				return err
			}
			by, err := requester(cmd.Context(), o, on)
			if err != nil {
				return err
			}
			until := endOf(o, on, lasts)
			return carryOut(cmd.Context(), o, on, change{
				says:  fmt.Sprintf("Keep %s from leading %s%s", c.Name, c.LeaseName, untilThen(until)),
				edits: []snapshot.Edit{bar(c, cmp.Or(reason, "barred by "+cmp.Or(by, "an operator")), until)},
			})
		},
	}
	command.ValidArgsFunction = completeCandidate(o, func(c election.Standing) bool { return c.Inadmissible == "" })
	command.Flags().StringVar(&reason, "reason", "", "Reason to record for barring the candidate.")
	command.Flags().DurationVar(&lasts, "for", 0, "How long to keep the candidate from leading. Default: until you run 'unbar'.")
	o.AddFlags(command)
	return command
}

// NewUnbar returns the command unbar.
func NewUnbar(streams Streams, cluster Cluster) *cobra.Command {
	o := cmdbase.NewOperation(streams, cluster)
	command := &cobra.Command{
		Use:   "unbar CANDIDATE",
		Short: "Let a candidate lead again",
		Long:  `Let a candidate lead again after 'bar'. The lease's strategy then decides who leads.` + cmdbase.OperationCodes,
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			on, c, err := candidateAfterPings(cmd.Context(), o, args)
			if err != nil {
				return err
			}
			return carryOut(cmd.Context(), o, on, change{
				says: fmt.Sprintf("Let %s lead %s again", c.Name, c.LeaseName), edits: []snapshot.Edit{lift(c)}, lifts: true,
			})
		},
	}
	command.ValidArgsFunction = completeCandidate(o, func(c election.Standing) bool { return c.Ineligible != "" })
	o.AddFlags(command)
	sayNoWait(command)
	command.Flag("timeout").Usage = "The longest time to wait for a standby to answer a ping."
	return command
}

// NewPriority returns the command priority.
func NewPriority(streams Streams, cluster Cluster) *cobra.Command {
	o := cmdbase.NewOperation(streams, cluster)
	var lasts time.Duration
	var remove bool
	command := &cobra.Command{
		Use:   "priority CANDIDATE {N | --clear}",
		Short: "Set the priority of a candidate",
		Long: `Give a candidate a priority. The candidate with the highest priority leads, and the lease's strategy decides only between
candidates of equal priority. Candidates without a priority rank last.` + cmdbase.OperationCodes,
		Example: `  coordinator priority n2 100 -n kube-system --for 2h
  coordinator priority n2 --clear -n kube-system`,
		Args: cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if remove == (len(args) == 2) {
				return errors.New("pass either a priority N or --clear")
			}
			var priority int64
			if !remove {
				var err error
				if priority, err = strconv.ParseInt(args[1], 10, 32); err != nil || priority < 1 {
					return fmt.Errorf("priority %q is not a whole number from 1 to 2147483647", args[1])
				}
			}
			on, c, err := candidateAfterPings(cmd.Context(), o, args)
			if err != nil {
				return err
			}
			annotations := map[string]*string{v1alpha1.PriorityAnnotation: nil, v1alpha1.PriorityUntilAnnotation: nil}
			says := fmt.Sprintf("Remove the priority of %s for %s", c.Name, c.LeaseName)
			if !remove {
				until := endOf(o, on, lasts)
				annotations[v1alpha1.PriorityAnnotation], annotations[v1alpha1.PriorityUntilAnnotation] = &args[1], cmdbase.OrNone(protocol.Timestamp(until))
				says = fmt.Sprintf("Give %s priority %s for %s%s", c.Name, args[1], c.LeaseName, untilThen(until))
			}
			return carryOut(cmd.Context(), o, on, change{
				says: says, edits: []snapshot.Edit{{Candidate: c.Candidate.Candidate, Annotations: annotations}},
				implied: holdEndedBy(on, c, priority),
			})
		},
	}
	command.ValidArgsFunction = completeCandidate(o, func(c election.Standing) bool { return c.Inadmissible == "" })
	command.Flags().DurationVar(&lasts, "for", 0, "How long the priority lasts. Default: until you remove it with --clear.")
	command.Flags().BoolVar(&remove, "clear", false, "Remove the priority.")
	o.AddFlags(command)
	return command
}

// holdEndedBy returns the edit that ends the hold of a hand-off, if the new priority puts the candidate above the leader (rule 26).
func holdEndedBy(on *cmdbase.Objects, c *election.Standing, priority int64) []snapshot.Edit {
	key := types.NamespacedName{Namespace: c.Namespace, Name: c.LeaseName}
	if leader := on.Of(key).Leading(); leader == nil || leader.Name == c.Name || priority <= int64(leader.Priority) {
		return nil
	}
	return []snapshot.Edit{{Lease: key, Annotations: map[string]*string{v1alpha1.HandoffHoldUntilAnnotation: nil}}}
}
