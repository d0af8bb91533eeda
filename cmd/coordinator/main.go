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

// Command coordinator elects leaders by strategy: it watches Leases and LeaseCandidates, and appoints, prefers and
// replaces holders.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/lease-coordinator/coordinator/internal/cli"
	"github.com/lease-coordinator/coordinator/internal/coordinator"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	// The coordinator itself has its lock to release, and a log of its own.
	if command, _, _ := newCommand(cli.Streams{}).Find(os.Args[1:]); command.HasParent() {
		cli.OnInterrupt(ctx, os.Exit)
		cli.DiscardLibraryLog()
	}
	os.Exit(run(ctx, os.Args[1:], cli.Streams{In: os.Stdin, Out: os.Stdout, ErrOut: os.Stderr}))
}

func run(ctx context.Context, args []string, streams cli.Streams) int {
	return cli.Execute(ctx, newCommand(streams), streams, args)
}

func newCommand(streams cli.Streams) *cobra.Command {
	command := coordinator.NewCommand(streams.ErrOut)
	command.AddCommand(cli.Commands(streams)...)
	command.AddCommand(cli.NewAdopter(streams))
	return command
}
