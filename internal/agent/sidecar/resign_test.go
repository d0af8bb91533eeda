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

package sidecar

import (
	"errors"
	"io"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/lease-coordinator/coordinator/internal/agent/options"
)

// serveElection serves a candidate on a real socket.
func serveElection(t testing.TB) (e *election, socket string) {
	t.Helper()
	socket = filepath.Join(t.TempDir(), "s")
	listeners, err := listen("", socket, logr.Discard())
	if err != nil {
		t.Fatal(err)
	}
	e = newElection()
	s := newSidecar(settings{log: logr.Discard(), StopTimes: options.StopTimes{Drain: time.Second, Margin: time.Second}})
	s.candidate, e.lead, e.changed = e, s.lead, s.refresh
	result := make(chan error, 1)
	go func() { result <- s.run(t.Context(), listeners...) }()
	t.Cleanup(func() {
		if err := <-result; err != nil {
			t.Error(err)
		}
	})
	return e, socket
}

func TestResignCommand(t *testing.T) {
	e, socket := serveElection(t)
	run := func(args ...string) error {
		command := NewResignCommand()
		command.SetArgs(args)
		command.SetOut(io.Discard)
		command.SetErr(io.Discard)
		return command.ExecuteContext(t.Context())
	}
	if err := run("--socket", socket); err != nil || e.Leader() != "" || e.Standing() {
		t.Errorf("after resigning: %v, %q holds the lease", err, e.Leader())
	}
	// Nobody else may be made to hold it, so the command waits in vain.
	e.see(self)
	var coded interface{ ExitCode() int }
	if err := run("--socket", socket, "--wait-timeout", "50ms"); !errors.As(err, &coded) || coded.ExitCode() != 124 {
		t.Errorf("the lease stays, and the command says %v", err)
	}
	if err := run("--socket", socket+"x"); err == nil || errors.As(err, &coded) && coded.ExitCode() == 124 {
		t.Errorf("there is no sidecar, and the command says %v", err)
	}
	if err := run("--socket", socket, "--for", "-1s"); err == nil || !strings.Contains(err.Error(), "must be a duration") {
		t.Errorf("the sidecar refuses, and the command says %v", err)
	}
}
