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

package health

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/lease-coordinator/coordinator/internal/agent/child"
)

var shell = "/bin/sh"

// FindShell returns an error if there is no shell to run a Command.
func FindShell() error {
	_, err := exec.LookPath(shell)
	return err
}

// Command returns a check that succeeds if a shell command does. When its time is up, it is killed with everything that it has
// started.
func Command(line string) Check {
	return func(ctx context.Context) error {
		var output beginning
		c, err := child.New(nil, &output, &output)
		if err != nil {
			return err
		}
		defer c.Close()
		limit := time.Minute
		if deadline, ok := ctx.Deadline(); ok {
			limit = time.Until(deadline)
		}
		if err := c.Start(child.Command{Path: shell, Args: []string{"sh", "-c", line}, Env: os.Environ()}, limit); err != nil {
			return err
		}
		select {
		case <-c.Ended():
		case <-ctx.Done():
			c.Close()
		}
		end, err := c.End()
		switch {
		case err != nil:
			return err
		case end.Told:
			return fmt.Errorf("%q has not ended within %s%s", line, limit.Round(time.Millisecond), said(&output.kept))
		case end.Status.Signaled():
			return fmt.Errorf("%q was ended by signal %d (%s)%s", line, end.Status.Signal(), end.Status.Signal(), said(&output.kept))
		case end.Status.ExitStatus() != 0:
			return fmt.Errorf("%q ends with exit code %d%s", line, end.Status.ExitStatus(), said(&output.kept))
		}
		return nil
	}
}

// beginning keeps only what is worth reading, however much a command writes. Embedded, the buffer would bring its ReadFrom,
// which io.Copy prefers to Write.
type beginning struct{ kept bytes.Buffer }

func (b *beginning) Write(output []byte) (int, error) {
	b.kept.Write(output[:min(len(output), longest-b.kept.Len())])
	return len(output), nil
}
