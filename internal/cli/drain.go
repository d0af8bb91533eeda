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
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// drained is the default reason of a drain. Older plugins drain by marking candidates ineligible, for a reason that begins so.
const drained = "drained"

// NewDrain returns the command drain.
func NewDrain(streams Streams, cluster Cluster) *cobra.Command {
	o := newOperation(streams, cluster)
	var reason string
	var lasts, patience time.Duration
	command := &cobra.Command{
		Use:   "drain {NODE | CANDIDATE}",
		Short: "Move leadership off a node, before it is restarted or upgraded",
		Long: `drain hands off each coordinated lease that is led from a node, in all namespaces unless --namespace is given. Until 'undrain',
candidates on the node lead only if no other can, also after they restart. It changes nothing if a lease that is led from the node
has no other candidate. It warns of leaders on the node that use plain leader election, which it cannot move.

On the last node of the old version, it asks every kube-apiserver for its version. A newer kube-controller-manager or kube-scheduler
leads only if all answer and none is older, or with --allow-skew.` + operationCodes,
		Example: `  coordinator drain cp-1 --reason 'upgrade to 1.38'`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			n, err := o.nodeToDrain(cmd.Context(), args[0], patience)
			if err != nil {
				return err
			}
			by, err := o.requester(cmd.Context(), n.on)
			if err != nil {
				return err
			}
			for _, l := range n.plainLeases(cmd.Context()) {
				warn(streams, "cannot move %s/%s: its leader on %s uses plain leader election; see 'adopt'", l.Namespace, l.Name, n.name)
			}
			c, err := o.drain(n, by, protocol.Drain{
				Node: n.name, Reason: reason,
				Since: n.on.now.UTC().Truncate(time.Second), Until: n.on.after(lasts).UTC().Truncate(time.Second),
			})
			if err != nil {
				return err
			}
			return o.carryOut(cmd.Context(), n.on, c)
		},
	}
	command.ValidArgsFunction = o.completeNode(func(c election.Standing) bool { return c.Inadmissible == "" && !c.Drained })
	command.Flags().StringVar(&reason, "reason", "", "Why, for those who read about it later.")
	command.Flags().DurationVar(&lasts, "for", time.Hour, "When the drain expires, unless 'undrain' ends it first; 0 is never.")
	command.Flags().DurationVar(&patience, "wait-for-apiservers", 0, "How long to wait for older kube-apiservers to be upgraded, before refusing.")
	o.addFlags(command)
	return command
}

// drain returns the change that drains the node. It is written to every coordinated Lease, since candidates may start there later.
func (o *operation) drain(n *node, by string, wanted protocol.Drain) (change, error) {
	c := change{says: fmt.Sprintf("Keep leadership off %s%s", n.name, untilThen(wanted.Until))}
	var alone []string
	for _, x := range n.leases {
		d, again := wanted, false
		d.AllowSkew = o.mayBeNewer(x.Key)
		if i := slices.IndexFunc(x.Drains, func(d protocol.Drain) bool { return d.Node == n.name }); i >= 0 {
			d.Since, d.AllowSkew, again = x.Drains[i].Since, d.AllowSkew || x.Drains[i].AllowSkew, true
		}
		edit := snapshot.Edit{Lease: x.Key, Annotations: map[string]*string{}, Optional: !slices.ContainsFunc(x.Ranking, n.has)}
		others := slices.ContainsFunc(x.Ranking, func(c election.Standing) bool { return canLead(c) && !n.has(c) })
		switch {
		case x.Lease == nil:
			if !edit.Optional {
				warn(o.streams, "%s has no Lease yet, so the drain does not apply to it", x.Key)
			}
			continue
		case !n.leads(x):
		case x.Decision.Reason == election.ReasonHolderNotCoordinated:
			return change{}, refused("%s leads %s and is no candidate, so it cannot be told to yield", x.Leader(), x.Key)
		case !others && again:
			warn(o.streams, "%s still leads %s, since no other candidate can", x.Leader(), x.Key)
		case !others:
			alone = append(alone, x.Key.String())
		default:
			// The request puts who asked into the history.
			edit = o.request(n.on, x, v1alpha1.HandoffToAnyone, by, cmp.Or(d.Reason, drained), holdOf(d))
			c.must = append(c.must, x.Key)
		}
		text, err := d.Text()
		if err != nil {
			return change{}, fmt.Errorf("--for: %w", err)
		}
		edit.Annotations[protocol.DrainAnnotation(n.name)] = &text
		c.edits = append(c.edits, edit)
	}
	if len(alone) > 0 {
		return change{}, refused("nobody else could lead %s", strings.Join(alone, ", "))
	}
	return c, nil
}

// holdOf returns until when the next leader is held in office. A drain needs no hold, unless it names a process that gets another
// name when it restarts.
func holdOf(d protocol.Drain) time.Time {
	if strategy.HostOf(d.Node) == "" {
		return d.Since
	}
	return d.Since.Add(requestLasts)
}

// NewUndrain returns the command undrain.
func NewUndrain(streams Streams, cluster Cluster) *cobra.Command {
	o := newOperation(streams, cluster)
	command := &cobra.Command{
		Use:   "undrain {NODE | CANDIDATE}",
		Short: "Let a drained node lead again",
		Long:  "undrain removes all that 'drain' has written. The strategy then decides again who leads." + operationCodes,
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			n, err := o.nodeCalled(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			c := change{says: fmt.Sprintf("Let %s lead again", n.name), edits: n.undrain(), lifts: true}
			if len(c.edits) == 0 {
				o.say("%s is not drained.", n.name)
				return nil
			}
			return o.carryOut(cmd.Context(), n.on, c)
		},
	}
	command.ValidArgsFunction = o.completeNode(func(c election.Standing) bool { return c.Drained || strings.HasPrefix(c.Ineligible, drained) })
	o.addFlags(command)
	return command
}

// undrain returns the edits that remove the node's drain, also from Leases that have no candidates any more.
func (n *node) undrain() (edits []snapshot.Edit) {
	// A drain's own request is known by the end of its hold.
	holds := map[string]bool{}
	for _, x := range n.leases {
		for _, c := range x.Ranking {
			if n.has(c) && strings.HasPrefix(c.Ineligible, drained) {
				edits, holds[protocol.Timestamp(c.IneligibleUntil)] = append(edits, lift(&c)), true
			}
		}
	}
	annotation := protocol.DrainAnnotation(n.name)
	for _, l := range n.on.Leases(n.namespace) {
		remove := map[string]*string{}
		if _, set := l.Annotations[annotation]; set {
			remove[annotation] = nil
		}
		drains, _ := protocol.Drains(l)
		hold := l.Annotations[v1alpha1.HandoffHoldUntilAnnotation]
		if hold != "" && (holds[hold] || slices.ContainsFunc(drains, func(d protocol.Drain) bool { return d.Node == n.name && protocol.Timestamp(holdOf(d)) == hold })) {
			for name := range (protocol.Request{}).Withdrawn() {
				remove[name] = nil
			}
		}
		if len(remove) > 0 {
			edits = append(edits, snapshot.Edit{Lease: types.NamespacedName{Namespace: l.Namespace, Name: l.Name}, Annotations: remove})
		}
	}
	return edits
}
