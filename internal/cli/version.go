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
	"io"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/config"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/version"
)

// versions is what version prints. Programs read it, so a removal needs an upgrade step.
type versions struct {
	Client string `json:"clientVersion"`
	// The others are absent with --client, or if the API server does not answer.
	Server string `json:"serverVersion,omitempty"`
	// Coordinator is "none" if none is active, and "unknown" if it has not recorded its version or that cannot be read. If the active
	// coordinators differ, it has their versions with commas.
	Coordinator string `json:"coordinatorVersion,omitempty"`
}

// NewVersion returns the command version.
func NewVersion(streams Streams, of Cluster) *cobra.Command {
	command := &cobra.Command{
		Use:   "version",
		Short: "Print the versions of this program, the API server and the coordinator",
		Long: `Print the versions of this program, of the API server and of the active coordinator.

Exit codes: 0, or 1 if the API server does not answer.`,
		Args: cobra.NoArgs,
	}
	client := command.Flags().Bool("client", false, "Print the version of this program only.")
	format := addFormatFlag(command.Flags(), "", "json", "yaml")
	command.RunE = func(cmd *cobra.Command, _ []string) (err error) {
		v := versions{Client: version.String()}
		if !*client {
			if err = v.ask(cmd, of); err != nil {
				err = cmdbase.Failed(err)
			}
		}
		return cmp.Or(err, cmdbase.Printed(v.print(streams.Out, format.Format)))
	}
	cmdbase.AddConnection(command.Flags(), of)
	cmdbase.CompleteFlags(command, of)
	return command
}

func (v *versions) ask(cmd *cobra.Command, of Cluster) error {
	api, _, err := cmdbase.Connect(of, cmd)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), cmdbase.AnswerTimeout)
	defer cancel()
	server, err := api.Discovery().ServerVersion(ctx)
	if err != nil {
		return fmt.Errorf("asking %s for its version: %w", api.Config.Host, err)
	}
	v.Server = fmt.Sprint(server)
	cluster, now := snapshot.FetchOnlyLocks(ctx, api, config.NewFlags().LockKey())
	var active []string
	for _, lock := range cluster.Locks(now) {
		active = append(active, cmp.Or(config.HolderOf(lock).Version, "unknown"))
	}
	slices.Sort(active)
	if v.Coordinator = cmp.Or(strings.Join(slices.Compact(active), ","), "unknown"); cluster.NoCoordinator() {
		v.Coordinator = "none"
	}
	return nil
}

func (v *versions) print(w io.Writer, format console.Format) error {
	if format != console.Text {
		return encode(w, format, v)
	}
	text := fmt.Sprintf("Client Version: %s (%s, %s/%s)\n", v.Client, runtime.Version(), runtime.GOOS, runtime.GOARCH)
	if v.Server != "" {
		text += fmt.Sprintf("Server Version: %s\nCoordinator Version: %s\n", console.Clean(v.Server), console.Clean(v.Coordinator))
	}
	_, err := io.WriteString(w, text)
	return err
}
