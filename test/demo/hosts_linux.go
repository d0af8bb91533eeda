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

package main

import (
	"context"
	"os"
	"os/exec"
	"syscall"
)

// runAsOwnRoot runs this command again in a user namespace of its own, where it may give each node a host name, as rootless
// containers do. A component's holder identity begins with that name, which is how the coordinator finds its Pod. ran is false if
// there is no need, or the system has no such namespaces.
func runAsOwnRoot(ctx context.Context) (exitCode int, ran bool) {
	self, err := os.Executable()
	if err != nil || os.Geteuid() == 0 {
		return 0, false
	}
	cmd := exec.CommandContext(ctx, self, os.Args[1:]...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}},
	}
	if cmd.Start() != nil {
		return 0, false
	}
	// It has reported its own error.
	_ = cmd.Wait()
	return cmd.ProcessState.ExitCode(), true
}
