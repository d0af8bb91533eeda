// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//	http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.

package cli

import (
	"context"
	"fmt"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/version"
)

// NewVersion returns the command version.
func NewVersion(streams Streams, of Cluster) *cobra.Command {
	var client bool
	command := &cobra.Command{
		Use:   "version",
		Short: "Print the versions of this program and of the API server",
		Long: `Print the versions of this program and of the API server.

Exit codes: 0, or 1 if the API server does not answer.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if _, err := fmt.Fprintf(streams.Out, "Client Version: %s (%s, %s/%s)\n", version.String(), runtime.Version(), runtime.GOOS, runtime.GOARCH); err != nil || client {
				return cmdbase.Printed(err)
			}
			api, _, err := cmdbase.Connect(of, cmd)
			if err != nil {
				return cmdbase.Failed(err)
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), cmdbase.AnswerTimeout)
			defer cancel()
			server, err := api.Discovery().ServerVersion(ctx)
			if err != nil {
				return cmdbase.Failed(fmt.Errorf("asking %s for its version: %w", api.Config.Host, err))
			}
			_, err = fmt.Fprintf(streams.Out, "Server Version: %s\n", server)
			return cmdbase.Printed(err)
		},
	}
	command.Flags().BoolVar(&client, "client", false, "Print the version of this program only.")
	cmdbase.AddConnection(command.Flags(), of)
	return command
}
