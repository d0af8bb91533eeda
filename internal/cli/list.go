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
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
	"github.com/lease-coordinator/coordinator/internal/inspect/status"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// listed is a lease in a list. Programs read it, so a removal needs an upgrade step.
type listed struct {
	Namespace string           `json:"namespace"`
	Name      string           `json:"name"`
	State     leadership.State `json:"state"`
	// Strategy is the one that applies; "" for plain election, or if that is unknown.
	Strategy string `json:"strategy"`
	// Leader is who leads, and Node where; "" for nobody, or if that is unknown.
	Leader string `json:"leader"`
	Node   string `json:"node"`
	listedVersions
	// Since is when the leader was named, and Renewed when it last renewed.
	Since   *metav1.MicroTime `json:"since"`
	Renewed *metav1.MicroTime `json:"renewed"`
	// VacantSince is when the last leader stopped; absent while there is a leader, or if the Lease does not say.
	VacantSince *metav1.MicroTime `json:"vacantSince,omitempty"`
	// Preferred is for whom the leader is to make way; "" for nobody.
	Preferred string `json:"preferred"`
	// Candidates counts all of them, and Others those that could take over from the leader.
	Candidates int `json:"candidates"`
	Others     int `json:"others"`
	// OthersUnknown is set if the standbys cannot be known, so that Candidates and Others mean nothing.
	OthersUnknown bool `json:"othersUnknown,omitempty"`
	// Sentence says what the coordinator does next, and why.
	Sentence string `json:"sentence"`
	// NoCoordinator is set if no coordinator is active, so that nothing is done next.
	NoCoordinator bool `json:"noCoordinator,omitempty"`
	// Drains are those that have not expired.
	Drains []protocol.Drain `json:"drains,omitempty"`
	// Warnings say that the leader is newer than a live candidate or drained, that the strategy fails or is ignored, or that an adopted lease is not steered.
	Warnings []string `json:"warnings,omitempty"`
	// Plain is set for a lease that is left to plain election.
	Plain *explain.Plain `json:"plain,omitempty"`
	// pod is the leader's, if the lease is adopted.
	pod string
}

func newListed(x *election.Explanation, verdict leadership.Verdict) listed {
	l := listed{Namespace: x.Key.Namespace, Name: x.Key.Name, State: status.StateOf(x, verdict), Leader: x.Leader(), Candidates: len(x.Ranking), Sentence: x.Decision.Sentence(), Drains: x.Drains}
	l.Strategy = string(x.StrategyInForce())
	if x.Decision.IgnoresStrategy() {
		l.Warnings = append(l.Warnings, x.Decision.Detail)
	}
	if skew := x.Skew(); skew != "" {
		l.Warnings = append(l.Warnings, "version skew: "+skew)
	}
	if leader := x.Leading(); leader != nil && leader.Drained() {
		l.Warnings = append(l.Warnings, "leader "+leader.Name+" "+leader.WhyDrained())
	}
	if failure := x.Decision.StrategyFailure; failure != "" {
		l.Warnings = append(l.Warnings, failure)
	}
	l.listedVersions = versionsOf(x)
	if x.ObservedOnly != "" {
		l.Warnings = append(l.Warnings, "only observed: "+x.ObservedOnly)
	}
	if x.Lease != nil {
		l.Since, l.Renewed, l.Preferred = x.Lease.Spec.AcquireTime, x.Lease.Spec.RenewTime, ptr.Deref(x.Lease.Spec.PreferredHolder, "")
	}
	if since := x.VacantSince(); !since.IsZero() {
		l.VacantSince = new(metav1.NewMicroTime(since))
	}
	// Plain electors leave no trace until they lead.
	l.Others, l.OthersUnknown = x.Standbys(), cmdbase.IsPlain(x) || x.Adoption != nil && x.Leader() != "" && x.Leading() == nil
	l.Node = strategy.HostOf(l.Leader)
	if leader := x.Leading(); leader != nil {
		l.Node = leader.Node
		if leader.Pod != nil {
			l.pod = leader.Name
		}
	}
	return l
}

// canLead reports whether a candidate could be appointed, as far as is known.
func canLead(c election.Standing) bool {
	return c.Inadmissible == "" && !c.Drained() && c.State != election.StateSuspect
}

// host returns where a process is, if its name says it, for people who know the hosts and not the processes.
func host(name string) string { return console.Clean(cmp.Or(strategy.HostOf(name), name, "nobody")) }

// NewList returns the command list.
func NewList(streams Streams, cluster Cluster) *cobra.Command {
	r := cmdbase.NewReading(streams, cluster)
	var out output
	var watch bool
	command := &cobra.Command{
		Use:     "list [LEASE]",
		Aliases: []string{"ls"},
		Short:   "List leases and their leaders",
		Long: `Show who leads each lease, for how long, and how many other candidates could take over. STATE is one of:

  Led      the lease has a leader
  Moving   the leader is changing, and the next one is not overdue
  Vacant   it should have a leader, and has none; FOR says for how long
  Idle     the lease has no leader, and no workload wants one
  Unknown  the lease has no leader, and its workload could not be read
  Paused   coordination of the lease is paused

OTHERS counts the candidates that could take over, so none that is drained or seems to have exited. It is '?' if the
number is unknown, as with plain leader election. LEADER shows the leader's host or Pod; -o wide shows its full identity.`,
		Example: `  coordinator list -A
  coordinator list -A -o json | jq -r '.[] | select(.state != "Led") | .sentence'`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := r.LeaseIn(cmd.Context(), args)
			if err := cmp.Or(err, out.parse(cluster)); err != nil {
				return err
			}
			shown := map[types.NamespacedName]string{}
			list := func() error { return printLeaseList(cmd.Context(), r, &out, name, shown, watch) }
			if watch {
				return onChanges(cmd.Context(), r, name, list)
			}
			return list()
		},
	}
	command.ValidArgsFunction = r.CompleteLease
	fs := command.Flags()
	out.addFlags(fs, "name")
	fs.BoolVarP(&watch, "watch", "w", false, "After listing, print a lease again whenever its leader or state changes.")
	r.AddIncludePlain(fs)
	r.AddAllNamespaces(fs)
	r.AddFlags(command)
	return command
}

// printLeaseList prints the leases that differ from what was shown.
func printLeaseList(ctx context.Context, r *cmdbase.Reading, out *output, name string, shown map[types.NamespacedName]string, watching bool) error {
	read, err := r.Read(ctx, name)
	if err != nil {
		return err
	}
	keys, err := leasesToShow(ctx, r, read, name, out.text())
	if err != nil {
		return err
	}
	list, again, unattended := []listed{}, len(shown) > 0, read.NoCoordinator()
	// A tenant can never read the coordinator's settings, and is told so only if a Lease shows that they matter.
	ledOtherwise := func(key types.NamespacedName) bool {
		x := read.Of(key)
		return x.StrategyUnread || x.Source == strategy.SourceRecorded || x.Lease != nil && x.Lease.Spec.Strategy != nil && x.Strategy != "" && *x.Lease.Spec.Strategy != x.Strategy
	}
	if !again && (len(read.Locks(read.Now)) > 0 || slices.ContainsFunc(keys, ledOtherwise)) {
		r.WarnIfAssumed(read)
	}
	for _, x := range read.Explain(ctx, keys) {
		key, l := x.Key, newListed(x, read.Verdict(x))
		if why := read.View().StrategyUnknown(key); why != "" {
			l.Sentence = "unknown: " + why
		}
		if why := read.View().PodsUnknown(key); why != "" {
			l.OthersUnknown, l.Sentence, l.Warnings = true, "unknown: "+why, nil
		}
		if adoption := read.View().StaleAdoption(x); adoption != nil {
			l.Warnings = append(l.Warnings, staleWarning(r, adoption))
		}
		if unattended && read.View().NeedsCoordinator(key) {
			l.NoCoordinator, l.Sentence = true, "nothing, since no coordinator is active"
		}
		if l.Plain = plainOf(read, x); l.Plain != nil {
			l.Node = l.Plain.Node
		}
		if state := string(l.State) + " " + l.Leader; shown[key] != state {
			list, shown[key] = append(list, l), state
		}
	}
	if out.noHeaders = out.noHeaders || again; again && len(list) == 0 {
		return nil
	}
	adviseOn(ctx, r, read, list, out)
	return printItems(r.Streams.Out, out, list, name != "", func() error {
		switch {
		case out.name != "name" && !out.text():
			return encode(r.Streams.Out, out.format, list)
		case len(list) == 0:
			none(r.Streams.ErrOut, read, "there is nothing to list")
		case out.text():
			layout := listLayout{
				allNamespaces: read.Namespace == "", wide: out.format == console.Wide, watching: watching,
				showsPlainLeases: r.ShowsPlain(true) || !watching && slices.ContainsFunc(list, listed.isPlain),
			}
			return printList(r.Streams, list, layout, read.Now, out)
		}
		for _, l := range list {
			fmt.Fprintf(r.Streams.Out, "lease.coordination.k8s.io/%s\n", console.Clean(l.Name))
		}
		return nil
	})
}

func (l listed) isPlain() bool { return l.Plain != nil }

func (l listed) adoptable() bool { return l.Plain != nil && l.Plain.Adopt != "" }

// adviseOn says how to adopt the plain elections, as far as the output shows it: a narrow table has one example, below its headers.
func adviseOn(ctx context.Context, r *cmdbase.Reading, read *cmdbase.Objects, list []listed, out *output) {
	narrow := out.format == console.Text && out.sortBy == ""
	if out.name == "name" || narrow && out.noHeaders {
		return
	}
	advise := newAdoptionAdvisor(r, read)
	// Those whose Pod is known come first, since the others take a search of all namespaces.
	for _, podKnown := range []bool{true, false} {
		for i, l := range list {
			if l.Plain == nil || (l.Plain.Pod != "") != podKnown {
				continue
			}
			advise(ctx, types.NamespacedName{Namespace: l.Namespace, Name: l.Name}, l.Plain)
			if list[i].Sentence = cmp.Or(l.Plain.WhyNotAdopt, "to coordinate it: "+l.Plain.Adopt); narrow && l.adoptable() {
				return
			}
		}
	}
}

func printList(streams Streams, list []listed, layout listLayout, now time.Time, out *output) error {
	printTable := out.table
	if layout.watching {
		printTable = out.continuedTable
	}
	err := printTable(streams.Out, layout.rows(list, now))
	if i := slices.IndexFunc(list, listed.adoptable); i >= 0 && !out.noHeaders {
		fmt.Fprintln(streams.ErrOut, "To coordinate a plain election: "+console.Clean(list[i].Plain.Adopt))
	}
	if slices.ContainsFunc(list, func(l listed) bool { return l.NoCoordinator }) {
		cmdbase.Warn(streams, "%s", noCoordinator)
	}
	for _, l := range list {
		for _, text := range l.Warnings {
			cmdbase.Warn(streams, "%s/%s: %s", l.Namespace, l.Name, text)
		}
	}
	return err
}
