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
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/config"
)

// NewCheckConfig returns the command check-config.
func NewCheckConfig(streams Streams) *cobra.Command {
	return &cobra.Command{
		Use:                   "check-config FILE",
		DisableFlagsInUseLine: true,
		Short:                 "Check a configuration file",
		Long: `Read a configuration file as the coordinator does with --config, and print every error in it.
For each custom strategy of a valid file, say whether it keeps the version rule.

Exit codes: 0 if the file is valid, 2 if it is not.`,
		Example: `  coordinator check-config coordinator.yaml`,
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			flags := config.NewFlags()
			flags.ConfigFile = args[0]
			configuration, err := flags.Load()
			if err != nil {
				return err
			}
			for _, warning := range configuration.Warnings() {
				cmdbase.Warn(streams, "%s", warning)
			}
			var report strings.Builder
			report.WriteString(args[0] + " is valid\n")
			for _, s := range configuration.CustomStrategies() {
				report.WriteString(fmt.Sprintf("strategy %s %s\n", s.Name(), s.Traits().VersionRule()))
			}
			_, err = fmt.Fprint(streams.Out, report.String())
			return cmdbase.Printed(err)
		},
	}
}
