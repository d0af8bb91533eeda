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
	"context"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lease-coordinator/coordinator/internal/cli/cliruntime"
)

// run runs a program with the commands of this package.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	streams := Streams{In: strings.NewReader(""), Out: stdout, ErrOut: stderr}
	command := &cobra.Command{Use: "coordinator"}
	command.AddCommand(Commands(streams)...)
	return Execute(ctx, command, streams, args)
}

// runPlugin runs a command line of the plugin with nothing to read.
func runPlugin(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	streams := Streams{In: strings.NewReader(""), Out: stdout, ErrOut: stderr}
	return Execute(ctx, NewPlugin(streams, kubectlName, cliruntime.New), streams, args)
}
