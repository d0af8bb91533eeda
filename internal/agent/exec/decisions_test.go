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
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/internal/agent/options"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

func TestLifetime(t *testing.T) {
	const s = time.Second
	for name, test := range map[string]struct {
		claim, drain, told, want time.Duration
	}{
		"leads": {15 * s, 5 * s, -1, 14 * s},
		"leads, and the claim is about to expire": {s, 5 * s, -1, 0},
		"told just now":    {15 * s, 5 * s, 0, 4 * s},
		"told a while ago": {13 * s, 5 * s, 3 * s, s},
		"told, and the claim expires before that":     {3 * s, 5 * s, s, 2 * s},
		"told so long ago that time is up":            {13 * s, 5 * s, 4 * s, 0},
		"a short drain keeps most of it":              {15 * s, 400 * time.Millisecond, 0, 300 * time.Millisecond},
		"a long drain reserves no more than a second": {60 * s, 20 * s, 0, 19 * s},
	} {
		if got := (stopTimes{options.StopTimes{Drain: test.drain, Margin: 5 * s}}).lifetime(test.claim, test.told); got != test.want {
			t.Errorf("%s: %s, want %s", name, got, test.want)
		}
	}
}

func TestExitCode(t *testing.T) {
	for status, want := range map[syscall.WaitStatus]int{
		0: 0, 7 << 8: 7, 255 << 8: 255, syscall.WaitStatus(syscall.SIGTERM): 143,
		// With a core dump.
		syscall.WaitStatus(syscall.SIGQUIT) | 0x80: 131,
	} {
		if got := exitCode(status); got != want {
			t.Errorf("status %#x: %d, want %d", status, got, want)
		}
	}
}

func TestFind(t *testing.T) {
	folder := t.TempDir()
	t.Setenv("PATH", folder)
	for name, mode := range map[string]fs.FileMode{"good": 0o755, "data": 0o644} {
		if err := os.WriteFile(filepath.Join(folder, name), nil, mode); err != nil {
			t.Fatal(err)
		}
	}
	for name, want := range map[string]int{
		"good": 0, filepath.Join(folder, "good"): 0,
		"data": exitCannotRun, filepath.Join(folder, "data"): exitCannotRun, folder: exitCannotRun,
		"none": exitNotFound, filepath.Join(folder, "none"): exitNotFound, "": exitNotFound,
	} {
		path, err := find(name)
		if err == nil && (want != 0 || path != filepath.Join(folder, "good")) || err != nil && cannotRun(err).Code != want {
			t.Errorf("%q: %q, %v, want exit code %d", name, path, err, want)
		}
	}
}

func TestParseSignal(t *testing.T) {
	for text, want := range map[string]syscall.Signal{"SIGQUIT": 3, "quit": 3, "3": 3, "SIGRTMIN+3": 37, "": 0, "0": 0, "65": 0, "9": 0, "CHLD": 0, "SIGNOPE": 0} {
		if got, err := parseSignal(text); got != want || (err != nil) != (want == 0) {
			t.Errorf("%q: %d, %v", text, got, err)
		}
	}
}

func TestShortTimingsKeepMostOfTheirMargin(t *testing.T) {
	times := stopTimes{options.StopTimesOf(candidate.Config{LeaseDuration: 2 * time.Second, RenewDeadline: time.Second})}
	if got := times.lifetime(time.Second, 0); times.Drain != 25*time.Second || got != 750*time.Millisecond {
		t.Errorf("%+v leaves a leader that is cut off %s", times, got)
	}
}

func TestOnLoss(t *testing.T) {
	const inPod = "KUBERNETES_SERVICE_HOST"
	for name, test := range map[string]struct {
		flag, variable string
		pid            int
		runsOnce       bool
		want           onLoss
	}{
		"outside a Pod":                    {"", "", 1, false, standBy},
		"a container's main process":       {"", inPod, 1, false, restartIfStale},
		"in a Pod without an API address":  {"", "POD_UID", 1, false, restartIfStale},
		"in the background of a script":    {"", inPod, 7, false, standBy},
		"--once":                           {"", inPod, 1, true, standBy},
		"--on-loss=standby":                {"standby", inPod, 1, false, standBy},
		"--on-loss=exit, wherever it runs": {"exit", "", 7, true, alwaysExit},
	} {
		got, err := chooseOnLoss(test.flag, func(name string) string { return map[string]string{test.variable: "set"}[name] }, isMainProcess(test.pid, 7), test.runsOnce)
		if err != nil || got != test.want {
			t.Errorf("%s: got %d, %v", name, got, err)
		}
	}
}

func TestMainProcessInASharedNamespace(t *testing.T) {
	if !isMainProcess(7, 0) || isMainProcess(8, 7) || isMainProcess(8, 1) {
		t.Error("only a process whose parent is outside the namespace was started by the runtime")
	}
}
