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

// Package cli has the commands that examine elections, and those by which operators step in, for any program that offers them:
// coordinator itself, a kubectl plugin, or somebody else's program. Each command is a function of its streams and of a way to
// reach a cluster.
//
// Guarantees:
//   - A command writes to its streams and nowhere else, and never ends the process: Execute returns the exit code.
//   - It changes nothing in a cluster, except for an operation, which sets annotations after having said what will happen.
//   - Results go to Out, warnings and errors to ErrOut. Only the log that -v turns on is the process's, as in kubectl.
//
// The results themselves come from the packages that the commands call. A new command is a new file here or, like adopt, a
// package below. Package cmdbase has what they share.
package cli

import (
	"context"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lease-coordinator/coordinator/internal/cli/adopt"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/console"
)

// Commands returns the commands that change nothing, for the cluster of a kubeconfig.
func Commands(streams Streams) []*cobra.Command {
	commands := []*cobra.Command{
		NewStatus(streams, Kubeconfig()), NewExplain(streams, Kubeconfig()), NewPlan(streams, Kubeconfig()), NewDoctor(streams, Kubeconfig()), NewFencingPolicy(streams),
		NewCheckConfig(streams), NewVersion(streams, Kubeconfig()), newCompletion(streams), console.NewOptions(),
	}
	for _, command := range commands {
		nameArguments(command)
	}
	return commands
}

// NewAdopter returns the command that runs standing adoption.
func NewAdopter(streams Streams) *cobra.Command {
	return adopt.NewStandingCommand(streams, Kubeconfig())
}

// Streams are what a command reads and writes.
type Streams = console.Streams

// Cluster finds a cluster by flags.
type Cluster = cmdbase.Cluster

// Execute runs a command, or the subcommand that args name, and returns the exit code: that of the error, if it has an
// ExitCode, and otherwise 2.
func Execute(ctx context.Context, command *cobra.Command, streams Streams, args []string) int {
	return console.Execute(ctx, command, streams, args, cmdbase.ExitUsage)
}

// DiscardLibraryLog is for a process that runs one of these commands. controller-runtime prints a stack trace if it is used after 30 s
// without a logger.
func DiscardLibraryLog() { ctrllog.SetLogger(logr.Discard()) }

// OnInterrupt calls exit with 130, as a shell reports Ctrl-C, shortly after ctx is done. Not all that a command does can be cancelled,
// such as reading standard input.
func OnInterrupt(ctx context.Context, exit func(code int)) {
	const grace = 300 * time.Millisecond
	context.AfterFunc(ctx, func() { time.AfterFunc(grace, func() { exit(130) }) })
}
