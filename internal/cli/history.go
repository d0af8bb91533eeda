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
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/controller/history"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
)

// NewHistory returns the command history.
func NewHistory(streams Streams, cluster Cluster) *cobra.Command {
	r := newReading(streams, cluster)
	var output string
	var since time.Duration
	command := &cobra.Command{
		Use:   "history LEASE",
		Short: "Show who has led a lease, and why that changed",
		Long: `history lists the terms of a lease, the newest first: who led, since when and for how long, how long nobody had led before, and why
the leader changed. A time with ~ is an estimate. It reads the LeaseHistory that a coordinator has written, and the Lease.`,
		Example: `  coordinator history -n kube-system kube-scheduler --since 24h`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			format, err := console.ParseFormat(output)
			if err != nil {
				return fmt.Errorf("--output: %w", err)
			}
			read, x, err := r.leaseOf(cmd.Context(), args)
			if err != nil {
				return err
			}
			terms, err := r.terms(cmd.Context(), read, x)
			if err != nil {
				return err
			}
			if since > 0 {
				from := metav1.NewMicroTime(read.now.Add(-since))
				// Each term has ended by the time that the next one began.
				if first := slices.IndexFunc(terms, func(t v1alpha1.LeaseTerm) bool { return t.Acquired.Before(&from) }); first >= 0 {
					terms = terms[:first+1]
				}
			}
			limit, text := format.Columns()
			switch {
			case !text:
				document, err := console.Encode(format, terms)
				if err == nil {
					_, err = streams.Out.Write(document)
				}
				return printed(err)
			case len(terms) == 0:
				fmt.Fprintf(streams.ErrOut, "Nobody is known to have led %s.\n", x.Key)
				return nil
			}
			return printed(printTerms(streams, terms, read.now, limit))
		},
	}
	command.ValidArgsFunction = r.completeLease
	fs := command.Flags()
	fs.DurationVar(&since, "since", 0, "Only terms that have lasted until less than this long ago.")
	fs.StringVarP(&output, "output", "o", string(console.Text), "Output format: 'text', 'wide', 'json' or 'yaml'.")
	r.addFlags(command)
	return command
}

// terms returns the terms of a lease, newest first. The present one is in the Lease, even if nobody keeps a history.
func (r *reading) terms(ctx context.Context, on *objects, x *election.Explanation) ([]v1alpha1.LeaseTerm, error) {
	known := on.Terms[x.Key]
	if on.config != nil {
		api, err := history.NewClient(on.config)
		if err != nil {
			return nil, failed(err)
		}
		ctx, cancel := context.WithTimeout(ctx, answerTimeout)
		defer cancel()
		known, err = history.Read(ctx, api, x.Key)
		switch {
		case leaseapi.NotServed(err):
			fmt.Fprintln(r.streams.ErrOut, "warning: this cluster keeps no history; 'kubectl apply -k config/crd' lets the coordinator write one")
		case err != nil:
			return nil, failed(err)
		}
	}
	if present, ok := history.Present(x.Lease); ok && x.Leader() != "" {
		known, _ = history.Add(known, present, nil)
	}
	return known, nil
}

func printTerms(streams Streams, terms []v1alpha1.LeaseTerm, now time.Time, limit int) error {
	wide := limit > console.Width
	names := make([]string, len(terms))
	for i, t := range terms {
		names[i] = t.Holder
	}
	shown := explain.Hosts(limit, names...)
	rows := [][]string{{"LEADER", "SINCE", "FOR", "LEADERLESS", "WHY"}}
	if wide {
		rows = [][]string{{"LEADER", "NODE", "POD", "VERSION", "TOKEN", "SINCE", "FOR", "LEADERLESS", "REASON", "WHY"}}
	}
	for i, t := range terms {
		since, lasted, leaderless := "?", "?", "?"
		if !t.Acquired.IsZero() {
			since = t.Acquired.UTC().Format(time.RFC3339)
			end := t.Ended
			if i == 0 && end.IsZero() {
				end = &metav1.MicroTime{Time: now}
			}
			if !end.IsZero() {
				lasted = duration.HumanDuration(max(end.Sub(t.Acquired.Time), 0))
			}
		}
		if t.Leaderless != nil && !t.Unobserved {
			leaderless = t.Leaderless.Round(100 * time.Millisecond).String()
			if t.LeaderlessEstimated {
				leaderless = "~" + leaderless
			}
		}
		row := []string{shown(t.Holder), since, lasted, leaderless, shown(history.Sentence(t))}
		if wide {
			row = []string{t.Holder, cmp.Or(t.Node, "-"), cmp.Or(t.Pod, "-"), cmp.Or(t.Version, "-"), cmp.Or(t.Token, "-"), since, lasted, leaderless, cmp.Or(t.Reason, "-"), history.Sentence(t)}
		}
		rows = append(rows, row)
	}
	return printTable(streams.Out, limit, rows)
}
