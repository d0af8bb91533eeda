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

package exec

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/lease-coordinator/coordinator/internal/agent/child"
	"github.com/lease-coordinator/coordinator/internal/agent/options"
	"github.com/lease-coordinator/coordinator/internal/console"
)

// Exit codes besides those of the command. 124 to 127 mean the same with env(1) and timeout(1), and 75 is EX_TEMPFAIL: try again.
const (
	exitLost      = 75
	exitTimeout   = 124
	exitFailed    = 125
	exitCannotRun = 126
	exitNotFound  = 127
	// exitSignal is added to the number of a signal.
	exitSignal = 128
)

// exitCode returns the exit code for a command that has ended.
func exitCode(status syscall.WaitStatus) int {
	if status.Signaled() {
		return exitSignal + int(status.Signal())
	}
	return status.ExitStatus()
}

// cannotRun returns the end for a command that cannot be run.
func cannotRun(err error) console.Ended {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, exec.ErrNotFound) {
		return console.Ended{Code: exitNotFound, Err: err}
	}
	return console.Ended{Code: exitCannotRun, Err: err}
}

// find returns the path of a command, which is looked for as a shell does.
func find(name string) (string, error) {
	path, err := exec.LookPath(name)
	if errors.Is(err, exec.ErrDot) {
		return path, nil
	}
	if errors.Is(err, exec.ErrNotFound) && !strings.Contains(name, "/") {
		for _, folder := range filepath.SplitList(os.Getenv("PATH")) {
			if info, statErr := os.Stat(filepath.Join(folder, name)); statErr == nil && !info.IsDir() {
				return "", &exec.Error{Name: name, Err: fs.ErrPermission}
			}
		}
	}
	return path, err
}

// stopTimes say when the command is killed.
type stopTimes struct{ options.StopTimes }

// reserve returns how long before its time is up the command is killed, so that nothing is left of it by then, even if the
// machine is busy.
func (t stopTimes) reserve() time.Duration { return min(t.Assured()/4, time.Second) }

// lifetime returns how much longer the command may live unless the claim is renewed. told is how long ago it was told to end,
// and negative if it was not.
func (t stopTimes) lifetime(claim, told time.Duration) time.Duration {
	if told >= 0 {
		claim = min(claim, t.Drain-told)
	}
	return claim - t.reserve()
}

// onLoss is what exec does when a term has ended.
type onLoss int

const (
	standBy onLoss = iota
	alwaysExit
	// restartIfStale exits once another replica has led, so that no term begins on files which that replica's work has made stale.
	restartIfStale
)

// chooseOnLoss reads --on-loss. The kubelet restarts only a container whose main process exits. With --once, the Lease says what has run,
// and an exit would fail a Job.
func chooseOnLoss(flag string, getenv func(string) string, isMainProcess, runsOnce bool) (onLoss, error) {
	isInPod := getenv("KUBERNETES_SERVICE_HOST") != "" || getenv("POD_UID") != ""
	switch {
	case flag == "exit":
		return alwaysExit, nil
	case flag != "" && flag != "standby":
		return 0, fmt.Errorf("--on-loss=%q: must be standby or exit", flag)
	case flag == "" && isInPod && isMainProcess && !runsOnce:
		return restartIfStale, nil
	}
	return standBy, nil
}

// isMainProcess reports whether a container runtime has started the process. With shareProcessNamespace, that is not process 1, but its
// parent is outside the namespace too. Under hostPID, nothing tells it from the child of a script.
func isMainProcess(pid, parent int) bool { return pid == 1 || parent == 0 }

// parseSignal reads a signal as a Dockerfile's STOPSIGNAL has it: SIGQUIT, QUIT, 3 or SIGRTMIN+3.
func parseSignal(text string) (syscall.Signal, error) {
	const rtMin, rtMax = 34, 64
	name := strings.TrimPrefix(strings.ToUpper(text), "SIG")
	s := signalNumber("SIG" + name)
	digits, realTime := strings.CutPrefix(name, "RTMIN+")
	if n, err := strconv.ParseUint(digits, 10, 8); err == nil {
		if s = syscall.Signal(n); realTime {
			s += rtMin
		}
	}
	// The last two come all the time: from children, and from Go's runtime.
	reserved := slices.ContainsFunc([]string{"SIGKILL", "SIGSTOP", "SIGCHLD", "SIGURG"}, func(r string) bool { return s == signalNumber(r) })
	if s == 0 || s > rtMax || reserved && s != syscall.SIGTERM {
		return 0, fmt.Errorf("--stop-signal=%q: must be a signal that can ask a program to stop, such as SIGQUIT or 3", text)
	}
	return s, nil
}

// whyKilled says why processes were killed, and what prevents that; "" if none were. drained says that the drain limit had passed.
func whyKilled(end child.End, drained bool) string {
	switch {
	case end.TimedOut && drained:
		return "it did not stop in time; raise --drain-limit, or check --stop-signal"
	case end.TimedOut:
		return "the lease was lost or about to expire; raise --lease-duration to give it longer"
	case end.Leftovers && end.Told:
		return "it stopped before its child processes; --kill-mode=command-first or --kill-mode=control-group waits for them"
	case end.Leftovers:
		return "it exited and left processes running; keep the program in the foreground"
	}
	return ""
}
