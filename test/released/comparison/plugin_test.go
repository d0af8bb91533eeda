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

package comparison

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"testing"

	"github.com/lease-coordinator/coordinator/internal/cli"
	"github.com/lease-coordinator/coordinator/internal/cli/cliruntime"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// plugin runs a command of some release's kubectl plugin. An exit code is no error.
type plugin func(ctx context.Context, input []byte, args ...string) (result, error)

type result struct {
	out, warnings []byte
	code          int
	// requests has their number for each resource, if a proxy has counted them.
	requests map[string]int
}

// workingTree is today's plugin. It runs in this process, since starting one costs more than most commands.
func workingTree(ctx context.Context, input []byte, args ...string) (result, error) {
	var out, warnings bytes.Buffer
	streams := cli.Streams{In: bytes.NewReader(input), Out: &out, ErrOut: &warnings}
	code := cli.Execute(ctx, cli.NewPlugin(streams, "leasectl", cliruntime.New), streams, args)
	return result{out: out.Bytes(), warnings: warnings.Bytes(), code: code}, nil
}

// pluginAt builds the plugin of a commit; "" is the last release.
func pluginAt(t *testing.T, commit string) plugin {
	program, err := framework.BuildReleasedAt(t.Context(), commit, "cmd/leasectl")
	must(t, err)
	return func(ctx context.Context, input []byte, args ...string) (result, error) {
		var warnings bytes.Buffer
		command := exec.CommandContext(ctx, program, args...)
		command.Stdin = bytes.NewReader(input)
		command.Stderr = &warnings
		// A thousand of these run, each for a moment.
		command.Env = append(os.Environ(), "GOGC=off", "GOMEMLIMIT=256MiB", "GOMAXPROCS=1")
		out, err := command.Output()
		if exit := new(exec.ExitError); errors.As(err, &exit) && exit.Exited() {
			err = nil
		}
		return result{out: out, warnings: warnings.Bytes(), code: command.ProcessState.ExitCode()}, err
	}
}
