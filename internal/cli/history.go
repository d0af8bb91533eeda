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
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/controller/history"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/inspect/timeline"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// NewHistory returns the command history.
func NewHistory(streams Streams, cluster Cluster) *cobra.Command {
	r := cmdbase.NewReading(streams, cluster)
	var out output
	var since period
	command := &cobra.Command{
		Use:   "history [LEASE]",
		Short: "Show the past leaders of a lease, and why each took over",
		Long: `List the current and past leaders of a lease, newest first. Each row shows when and why that leader took over, how long
it led, and how long nobody led before. If the lease has no leader now, the first row
says so. A '~' marks an estimate, and a '<' an upper bound. A '?' marks a value that no coordinator saw.
On a terminal, long names are shortened; -o wide shows them whole. A second table says why leaders lost the lease, and when they missed renewals.

Without LEASE, all leases of the namespace are shown. -o html writes a timeline as one self-contained file.`,
		Example: `  coordinator history -n kube-system kube-scheduler --since 24h
  coordinator history -A -o html >timeline.html`,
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
			keys, err := readHistories(cmd.Context(), r, read, name)
			if err != nil {
				return err
			}
			terms := termsOf(read, keys, since)
			return printItems(streams.Out, &out, terms, false, func() error {
				switch {
				case out.name == "html":
					return timeline.Write(streams.Out, terms, read.Report(cmd.Context(), keys, since.start(read.Now)).Sentences(), read.Now)
				case !out.text():
					return encode(streams.Out, out.format, terms)
				case len(terms) == 0:
					fmt.Fprintf(streams.ErrOut, "No history found for %s.\n", cmp.Or(name, "any lease"+cmdbase.Where(read.Namespace)))
					return nil
				}
				return printTerms(streams, terms, read.Now, &out, name == "")
			})
		},
	}
	command.ValidArgsFunction = r.CompleteLease
	fs := command.Flags()
	fs.Var(&since, "since", "Show only the current leader, and the leaders that stopped leading within this time, such as the last 24h or 7d.")
	out.addFlags(fs, "html")
	r.AddAllNamespaces(fs)
	r.AddFlags(command)
	return command
}

// termsOf returns the terms of each lease, newest first. The present one is in the Lease, even if nobody keeps a history.
func termsOf(on *cmdbase.Objects, keys []types.NamespacedName, since period) (terms []timeline.Term) {
	from := metav1.NewMicroTime(since.start(on.Now))
	for _, key := range keys {
		x, lease := on.Of(key), on.View().Ledger.Known(key).Lease
		for i, t := range history.UpToDate(on.Terms[key], lease, x) {
			shown := timeline.Term{Lease: key.String(), LeaseTerm: t, Why: history.Sentence(t)}
			if i == 0 {
				shown.Current = t.Ended.IsZero() && (x.Leader() != "" || lease == nil)
			}
			if i == 0 && x.Leader() == "" && !t.Ended.IsZero() {
				shown.Outage = whyVacant(x)
			}
			terms = append(terms, shown)
			// Each term has ended by the time that the next one began.
			if since > 0 && t.Acquired.Before(&from) {
				break
			}
		}
	}
	return terms
}

// whyVacant says why a lease has no leader.
func whyVacant(x *election.Explanation) string {
	if x.Lease == nil {
		return "the last term has ended"
	}
	return x.Decision.Why()
}

// readHistories reads the LeaseHistories of a cluster into the objects, and returns the leases to show.
func readHistories(ctx context.Context, r *cmdbase.Reading, on *cmdbase.Objects, name string) (keys []types.NamespacedName, err error) {
	if name != "" {
		if keys, err = r.Leases(on, name); err != nil {
			return nil, err
		}
	}
	if on.API != nil {
		switch err := on.FetchTerms(ctx, keys); {
		case leaseapi.NotServed(err):
			fmt.Fprintln(r.Streams.ErrOut, "warning: the LeaseHistory CRD is not installed, so only the last term is known; install it with 'kubectl apply -k config/crd'")
		case err != nil:
			return nil, cmdbase.Failed(err)
		}
	}
	if name != "" {
		return keys, nil
	}
	keys = on.Coordinated(on.Namespace)
	for key := range on.Terms {
		if on.Namespace == "" || key.Namespace == on.Namespace {
			keys = append(keys, key)
		}
	}
	slices.SortFunc(keys, ledger.CompareKeys)
	return r.Selected(on, slices.Compact(keys))
}

func printTerms(streams Streams, terms []timeline.Term, now time.Time, out *output, several bool) error {
	wide := out.format == console.Wide
	names := make([]string, len(terms))
	for i, t := range terms {
		names[i] = t.Holder
	}
	shown := console.Clean
	if !wide {
		shown = withoutUUIDs(names)
	}
	rows := [][]string{{"LEADER", "SINCE", "FOR", "LEADERLESS", "WHY"}}
	if wide {
		rows = [][]string{{"LEADER", "NODE", "POD", "VERSION", "TOKEN", "SINCE", "FOR", "LEADERLESS", "REASON", "WHY"}}
	}
	if several {
		rows[0] = slices.Insert(rows[0], 0, "LEASE")
	}
	add := func(lease string, row ...string) {
		if several {
			row = slices.Insert(row, 0, lease)
		}
		rows = append(rows, row)
	}
	for _, t := range terms {
		if t.Outage != "" {
			since, lasted := t.Ended.UTC().Format(time.RFC3339), duration.HumanDuration(max(now.Sub(t.Ended.Time), 0))
			if wide {
				add(t.Lease, "none", "-", "-", "-", "-", since, lasted, "-", "-", t.Outage)
			} else {
				add(t.Lease, "none", since, lasted, "-", shown(t.Outage))
			}
		}
		since, lasted, leaderless := "?", "?", leaderlessText(t.LeaseTerm)
		if !t.Acquired.IsZero() {
			since = t.Acquired.UTC().Format(time.RFC3339)
			end := t.Ended
			if t.Current && end.IsZero() {
				end = &metav1.MicroTime{Time: now}
			}
			if !end.IsZero() {
				lasted = duration.HumanDuration(max(end.Sub(t.Acquired.Time), 0))
			}
		}
		row := []string{shown(t.Holder), since, lasted, leaderless, shown(t.Why)}
		if wide {
			row = []string{t.Holder, cmp.Or(t.Node, "-"), cmp.Or(t.Pod, "-"), cmp.Or(t.Version, "-"), cmp.Or(t.Token, "-"), since, lasted, leaderless, cmp.Or(t.Reason, "-"), t.Why}
		}
		add(t.Lease, row...)
	}
	if err := out.fitted(streams.Out, rows); err != nil {
		return err
	}
	return printLosses(streams, terms, shown, out, several)
}

// leaderlessText says for how long the lease had no leader before the term although a replica wanted it, and how exactly that is known.
func leaderlessText(t v1alpha1.LeaseTerm) string {
	const precision = 100 * time.Millisecond
	if t.Leaderless == nil || t.Unobserved {
		return "?"
	}
	length := (t.Leaderless.Duration - ptr.Deref(t.Idle, metav1.Duration{}).Duration).Round(precision)
	switch {
	case t.LeaderlessAtMost != nil && t.Idle == nil:
		return "<" + (t.LeaderlessAtMost.Truncate(precision) + precision).String()
	case t.LeaderlessEstimated:
		return "~" + length.String()
	}
	return length.String()
}

// printLosses says why terms have ended or have had gaps. The reason for which the next term began already tells of a release and a hand-off.
func printLosses(streams Streams, terms []timeline.Term, shown func(string) string, out *output, several bool) error {
	rows := [][]string{{"LEASE", "LEADER", "AT", "CAUSE", "DETAIL"}}
	for _, t := range terms {
		if !slices.Contains([]string{"", v1alpha1.EndReleased, v1alpha1.EndByCoordinator, v1alpha1.EndAheadOfServerStop}, t.EndReason) {
			at := "?"
			if !t.Ended.IsZero() {
				at = protocol.Timestamp(t.Ended.Time)
			}
			rows = append(rows, []string{t.Lease, shown(t.Holder), at, t.EndReason, shown(t.EndMessage)})
		}
		for _, g := range slices.Backward(term.Survived(t.LeaseTerm)) {
			rows = append(rows, []string{t.Lease, shown(t.Holder), protocol.Timestamp(g.Since.Time), g.Reason, shown(history.GapSentence(g))})
		}
	}
	if len(rows) == 1 {
		return nil
	}
	for i := 0; !several && i < len(rows); i++ {
		rows[i] = rows[i][1:]
	}
	fmt.Fprintln(streams.Out)
	return out.fitted(streams.Out, rows)
}
