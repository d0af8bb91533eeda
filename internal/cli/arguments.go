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
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
)

// requiredArgumentPattern captures the first argument in a usage line, which has the form NAME, [NAME] or {A | B}.
var requiredArgumentPattern = regexp.MustCompile(`^\S+ \[?([A-Z]+|\{[^}]+\})`)

// nameArguments makes a command's argument errors name the missing or unexpected argument. It also lets the command accept a lease as the
// two arguments TYPE NAME, as kubectl does.
func nameArguments(command *cobra.Command) {
	validate := command.Args
	if validate == nil {
		return
	}
	// TYPE NAME is unambiguous only if the command does not accept two arguments of its own.
	normalizeArgs := func(args []string) []string { return args }
	if run := command.RunE; strings.Contains(command.Use, "LEASE") && validate(command, []string{"TYPE", "NAME"}) != nil {
		normalizeArgs = cmdbase.JoinType
		command.RunE = func(cmd *cobra.Command, args []string) error { return run(cmd, normalizeArgs(args)) }
	}
	command.Args = func(cmd *cobra.Command, args []string) error {
		args = normalizeArgs(args)
		err := validate(cmd, args)
		if err == nil {
			return nil
		}
		if match := requiredArgumentPattern.FindStringSubmatch(cmd.Use); len(args) == 0 && match != nil {
			return fmt.Errorf("missing argument: %s", strings.ReplaceAll(strings.Trim(match[1], "{}"), " | ", " or "))
		}
		for n, arg := range slices.Backward(args) {
			if validate(cmd, args[:n]) == nil {
				return fmt.Errorf("unexpected argument %q; usage: %s", arg, cmd.UseLine())
			}
		}
		return err
	}
}
