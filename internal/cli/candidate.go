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
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// orNone returns the value of an annotation; nil, which removes it, if that is "".
func orNone(value string) *string {
	if value == "" {
		return nil
	}
	return &value
}

// candidateCalled returns the only candidate that has the name, or is on the node of that name.
func candidateCalled(name string, among []election.Standing) (*election.Standing, error) {
	among = slices.DeleteFunc(slices.Clone(among), func(c election.Standing) bool { return c.Superseded })
	var found []election.Standing
	for _, is := range []func(election.Standing) bool{
		func(c election.Standing) bool { return c.Name == name },
		// A process that has restarted leaves its former registration behind.
		func(c election.Standing) bool { return c.Node == name && c.State != election.StateSuspect },
		func(c election.Standing) bool { return c.Node == name },
	} {
		if found = slices.DeleteFunc(slices.Clone(among), func(c election.Standing) bool { return !is(c) }); len(found) > 0 {
			break
		}
	}
	// A Pod may compete for several leases.
	found = slices.CompactFunc(found, func(a, b election.Standing) bool { return a.Pod != nil && a.UID == b.UID })
	switch len(found) {
	case 0:
		return nil, fmt.Errorf("there is no candidate %q: there are %s", name, names(among))
	case 1:
		return &found[0], nil
	}
	return nil, fmt.Errorf("there are several candidates %q: say which of %s, or in which --namespace", name, names(found))
}

// names lists candidates for people.
func names(of []election.Standing) string {
	var all []string
	for _, c := range of {
		all = append(all, c.Name)
	}
	slices.Sort(all)
	return cmp.Or(strings.Join(slices.Compact(all), ", "), "none")
}

// candidateOf reads the objects, and returns the candidate that the first argument names, whatever its lease.
func (o *operation) candidateOf(ctx context.Context, args []string) (*objects, *election.Standing, error) {
	on, err := o.read(ctx, args[0])
	if err != nil {
		return nil, nil, err
	}
	var all []election.Standing
	namespace, name := qualified(on.namespace, args[0])
	for _, key := range on.Coordinated(namespace) {
		all = append(all, on.of(key).Ranking...)
	}
	c, err := candidateCalled(name, all)
	return on, c, err
}

// bar returns the edit that keeps a candidate from leading until then, or for good if that is zero.
func bar(c *election.Standing, why string, until time.Time) snapshot.Edit {
	return snapshot.Edit{Candidate: c.Candidate.Candidate, Annotations: map[string]*string{
		v1alpha1.IneligibleAnnotation: &why, v1alpha1.IneligibleUntilAnnotation: orNone(protocol.Timestamp(until)),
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
func (o *objects) after(d time.Duration) time.Time {
	if d <= 0 {
		return time.Time{}
	}
	return o.now.Add(d)
}

// NewBar returns the command bar.
func NewBar(streams Streams, cluster Cluster) *cobra.Command {
	o := newOperation(streams, cluster)
	var reason string
	var lasts time.Duration
	command := &cobra.Command{
		Use:   "bar CANDIDATE",
		Short: "Keep a candidate from leading",
		Long: `bar keeps a candidate from leading, even if it is the only one. If it leads, somebody else takes over. CANDIDATE is a name, or a
node that has one candidate. A process that restarts under a new name is another candidate.` + operationCodes,
		Example: `  coordinator bar n2 -n team --for 2h --reason 'its disk is slow'`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			on, c, err := o.candidateOf(cmd.Context(), args)
			if err != nil {
				return err
			}
			by, err := o.requester(cmd.Context(), on)
			if err != nil {
				return err
			}
			until := on.after(lasts)
			return o.carryOut(cmd.Context(), on, change{
				says:  fmt.Sprintf("Keep %s from leading %s%s", c.Name, c.LeaseName, untilThen(until)),
				edits: []snapshot.Edit{bar(c, cmp.Or(reason, "barred by "+cmp.Or(by, "an operator")), until)},
			})
		},
	}
	command.ValidArgsFunction = o.completeCandidate(func(c election.Standing) bool { return c.Inadmissible == "" })
	command.Flags().StringVar(&reason, "reason", "", "Why, for those who read about it later.")
	command.Flags().DurationVar(&lasts, "for", 0, "How long. Default: until 'unbar'.")
	o.addFlags(command)
	return command
}

// NewUnbar returns the command unbar.
func NewUnbar(streams Streams, cluster Cluster) *cobra.Command {
	o := newOperation(streams, cluster)
	command := &cobra.Command{
		Use:   "unbar CANDIDATE",
		Short: "Let a candidate lead again",
		Long:  "unbar ends what 'bar' began." + operationCodes,
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			on, c, err := o.candidateOf(cmd.Context(), args)
			if err != nil {
				return err
			}
			return o.carryOut(cmd.Context(), on, change{
				says: fmt.Sprintf("Let %s lead %s again", c.Name, c.LeaseName), edits: []snapshot.Edit{lift(c)}, lifts: true,
			})
		},
	}
	command.ValidArgsFunction = o.completeCandidate(func(c election.Standing) bool { return c.Ineligible != "" })
	o.addFlags(command)
	return command
}

// NewPriority returns the command priority.
func NewPriority(streams Streams, cluster Cluster) *cobra.Command {
	o := newOperation(streams, cluster)
	var lasts time.Duration
	var remove bool
	command := &cobra.Command{
		Use:   "priority CANDIDATE {N | --clear}",
		Short: "Set the priority of a candidate",
		Long: `priority gives a candidate a priority. The highest one leads, whatever the strategy, which decides among equals. Candidates without
a priority rank below any.` + operationCodes,
		Example: `  coordinator priority n2 100 -n kube-system --for 2h
  coordinator priority n2 --clear -n kube-system`,
		Args: cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if remove == (len(args) == 2) {
				return errors.New("give either a priority or --clear")
			}
			if !remove {
				if n, err := strconv.ParseInt(args[1], 10, 32); err != nil || n < 1 {
					return fmt.Errorf("priority %q is not a whole number from 1 to 2147483647", args[1])
				}
			}
			on, c, err := o.candidateOf(cmd.Context(), args)
			if err != nil {
				return err
			}
			annotations := map[string]*string{v1alpha1.PriorityAnnotation: nil, v1alpha1.PriorityUntilAnnotation: nil}
			says := fmt.Sprintf("Remove the priority of %s for %s", c.Name, c.LeaseName)
			if !remove {
				until := on.after(lasts)
				annotations[v1alpha1.PriorityAnnotation], annotations[v1alpha1.PriorityUntilAnnotation] = &args[1], orNone(protocol.Timestamp(until))
				says = fmt.Sprintf("Give %s priority %s for %s%s", c.Name, args[1], c.LeaseName, untilThen(until))
			}
			return o.carryOut(cmd.Context(), on, change{says: says, edits: []snapshot.Edit{{Candidate: c.Candidate.Candidate, Annotations: annotations}}})
		},
	}
	command.ValidArgsFunction = o.completeCandidate(func(c election.Standing) bool { return c.Inadmissible == "" })
	command.Flags().DurationVar(&lasts, "for", 0, "How long. Default: until --clear.")
	command.Flags().BoolVar(&remove, "clear", false, "Remove the priority.")
	o.addFlags(command)
	return command
}
