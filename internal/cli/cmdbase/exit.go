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

// Package cmdbase has what the commands of package cli and of the packages below it share: how they reach a cluster, read its objects,
// ask before they write, print, and end. It has no command of its own.
package cmdbase

import (
	"errors"
	"fmt"

	"github.com/lease-coordinator/coordinator/internal/console"
)

// Exit codes that all commands share, and those of operations.
const (
	ExitFailed = 1
	ExitUsage  = 2

	ExitRefused  = 3
	ExitUnderWay = 4
	ExitAnother  = 5
)

// Failed marks an error that is not caused by invalid flags or arguments.
func Failed(err error) error { return console.Ended{Code: ExitFailed, Err: err} }

// Refused marks an error by which an operation says that it will not do what was asked.
func Refused(format string, args ...any) error {
	return console.Ended{Code: ExitRefused, Err: fmt.Errorf(format, args...)}
}

// IsRefusal reports whether an error is from Refused.
func IsRefusal(err error) bool {
	var ended console.Ended
	return errors.As(err, &ended) && ended.Code == ExitRefused
}

// Printed marks an error of printing.
func Printed(err error) error {
	if err != nil {
		return Failed(fmt.Errorf("printing: %w", err))
	}
	return nil
}
