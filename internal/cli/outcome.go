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
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/inspect/plan"
)

// outcome is what drain and handoff print with --output. Programs read it, so a removal needs an upgrade step.
type outcome struct {
	// Written is set once the cluster has been changed.
	Written bool   `json:"written"`
	Moves   []move `json:"moves"`
	// Error says why the exit code is not 0.
	Error string `json:"error,omitempty"`
}

// move is a change of leader that an operation is expected to cause.
type move struct {
	// Lease is "namespace/name".
	Lease string `json:"lease"`
	From  string `json:"from"`
	// Predicted is the expected leader, and LeaderlessSeconds the expected gap. Both are absent if they cannot be predicted.
	Predicted         string   `json:"predicted,omitempty"`
	LeaderlessSeconds *float64 `json:"predictedLeaderlessSeconds,omitempty"`
	// Leader is who was seen to take over; absent in a dry run, and if the command did not wait for that.
	Leader string `json:"leader,omitempty"`
}

// addOutcomeFlag adds --output to a command that fills result in. Call it once the command has its RunE.
func addOutcomeFlag(command *cobra.Command, o *cmdbase.Operation, result *outcome) {
	format := addFormatFlag(command.Flags(), "With json and yaml, all other text goes to standard error.", "json", "yaml")
	run := command.RunE
	command.RunE = func(cmd *cobra.Command, args []string) error {
		if format.Format == console.Text {
			return run(cmd, args)
		}
		out := o.Streams.Out
		o.Streams.Out, result.Moves = o.Streams.ErrOut, []move{}
		err := run(cmd, args)
		if _, hasExitCode := errors.AsType[console.Ended](err); hasExitCode {
			result.Error = err.Error()
		} else if err != nil {
			// The arguments are invalid.
			return err
		}
		return cmp.Or(err, cmdbase.Printed(encode(out, format.Format, result)))
	}
}

// expect records the predicted changes of leader.
func (o *outcome) expect(changes []*plan.Change) {
	for _, c := range changes {
		m := move{Lease: c.Lease, From: c.From, Predicted: c.To}
		if c.To != "" {
			m.LeaderlessSeconds = &c.LeaderlessSeconds
		}
		o.Moves = append(o.Moves, m)
	}
}

// sawLeader records who has taken a lease over.
func (o *outcome) sawLeader(lease, leader string) {
	if i := slices.IndexFunc(o.Moves, func(m move) bool { return m.Lease == lease }); i >= 0 {
		o.Moves[i].Leader = leader
	}
}
