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

// Package pluginmain is the process of the kubectl plugin, which is built under two names.
package pluginmain

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/lease-coordinator/coordinator/internal/cli"
	"github.com/lease-coordinator/coordinator/internal/cli/cliruntime"
)

// Run runs the command that the process's arguments name, and returns the exit code.
func Run() int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	cli.OnInterrupt(ctx, os.Exit)
	cli.DiscardLibraryLog()
	streams := cli.Streams{In: os.Stdin, Out: os.Stdout, ErrOut: os.Stderr}
	name, args := cli.Called(os.Args)
	return cli.Execute(ctx, cli.NewPlugin(streams, name, cliruntime.New), streams, args)
}
