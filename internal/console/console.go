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

// Package console runs commands: arguments and streams in, an exit code out. What the commands do is not its concern.
package console

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"

	"github.com/spf13/cobra"
)

// Streams are what a command reads and writes. The IOStreams of k8s.io/cli-runtime can be converted to it.
type Streams struct {
	In     io.Reader
	Out    io.Writer
	ErrOut io.Writer
}

// Ended is an error with an exit code. Any other error of a command means that flags or arguments are invalid, unless it
// has an ExitCode as well.
type Ended struct {
	Code int
	// Err is nil if there is nothing to say.
	Err error
}

func (e Ended) Error() string {
	if e.Err == nil {
		return fmt.Sprintf("exit code %d", e.Code)
	}
	return e.Err.Error()
}

// ExitCode returns the exit code.
func (e Ended) ExitCode() int { return e.Code }

// Unwrap returns what failed.
func (e Ended) Unwrap() error { return e.Err }

// Execute runs a command, or the subcommand that args name, and returns the exit code: that of the error, if it has an
// ExitCode, and otherwise usage.
func Execute(ctx context.Context, command *cobra.Command, streams Streams, args []string, usage int) int {
	command.SilenceErrors, command.SilenceUsage = true, true
	// Programs that complete names have a command of their own for that.
	command.CompletionOptions.DisableDefaultCmd = true
	fitHelp(command)
	groupFlags(command)
	command.SetArgs(args)
	command.SetIn(streams.In)
	command.SetOut(streams.Out)
	command.SetErr(streams.ErrOut)
	executed, err := command.ExecuteContextC(ctx)
	if err == nil {
		return 0
	}
	var coded interface {
		error
		ExitCode() int
	}
	known := errors.As(err, &coded)
	if e, silent := err.(Ended); !silent || e.Err != nil {
		fmt.Fprintf(streams.ErrOut, "error: %s\n", visible(err.Error()))
	}
	if known {
		return coded.ExitCode()
	}
	fmt.Fprintf(streams.ErrOut, "See %s --help.\n", executed.CommandPath())
	return usage
}

// visible replaces control characters: an error may quote text from objects.
func visible(text string) string {
	return strings.Map(func(r rune) rune {
		if r != '\n' && r != '\t' && !unicode.IsGraphic(r) {
			return unicode.ReplacementChar
		}
		return r
	}, text)
}
