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

// Package cmdbase holds the code that the commands of package cli and its subpackages share: connecting to a cluster, reading its objects,
// asking for confirmation, printing, and exit codes. It defines no commands.
package cmdbase

import (
	"errors"
	"fmt"

	"github.com/lease-coordinator/coordinator/internal/console"
)

// Exit codes. All commands use ExitFailed and ExitUsage. Only commands that change a cluster use the others: ExitRefused if the change is
// refused, ExitUnderWay if the wait for it timed out, and ExitAnother if an unexpected candidate became the leader.
const (
	ExitFailed = 1
	ExitUsage  = 2

	ExitRefused  = 3
	ExitUnderWay = 4
	ExitAnother  = 5
)

// Failed wraps err with the exit code ExitFailed. Use it for errors that are not caused by invalid flags or arguments.
func Failed(err error) error { return console.Ended{Code: ExitFailed, Err: err} }

// Refused returns a refusal: an error with the exit code ExitRefused, which explains why a command will not make the requested change.
func Refused(format string, args ...any) error {
	for i, arg := range args {
		// A line break in an object's text must not begin a line of its own.
		if text, isText := arg.(string); isText {
			args[i] = console.Clean(text)
		}
	}
	return console.Ended{Code: ExitRefused, Err: fmt.Errorf(format, args...)}
}

// IsRefusal reports whether err was created by Refused.
func IsRefusal(err error) bool { return hasCode(err, ExitRefused) }

// IsFailure reports whether err was created by Failed.
func IsFailure(err error) bool { return hasCode(err, ExitFailed) }

func hasCode(err error, code int) bool {
	ended, ok := errors.AsType[console.Ended](err)
	return ok && ended.Code == code
}

// Printed wraps an error from writing the output with the exit code ExitFailed. It returns nil if err is nil.
func Printed(err error) error {
	if err != nil {
		return Failed(fmt.Errorf("printing: %w", err))
	}
	return nil
}
