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

//go:build linux

package health

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/internal/agent/child"
)

func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == child.Keeper {
		if err := child.Keep(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

func TestCommand(t *testing.T) {
	for command, want := range map[string]string{
		"true":                        "",
		"yes | head -c 1000000":       "",
		"exit 3":                      `"exit 3" ends with exit code 3`,
		"echo no database >&2; false": `exit code 1: "no database"`,
		"kill -9 $$":                  "was ended by signal 9 (killed)",
		"no-such-program":             "exit code 127",
		"yes | grep no":               "has not ended within",
	} {
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		err := Command(command)(ctx)
		cancel()
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", command, err, want)
		}
	}
}

// What a check has started in another session does not outlive it.
func TestNothingIsLeftOfACommand(t *testing.T) {
	fifo := filepath.Join(t.TempDir(), "fifo")
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	result := make(chan error, 1)
	go func() {
		result <- Command("setsid sh -c 'trap \"\" TERM; exec 3>" + fifo + "; sleep 1000' & wait")(ctx)
	}()
	// Opening waits for the grandchild, and reading for its end.
	pipe, err := os.Open(fifo)
	if err != nil {
		t.Fatal(err)
	}
	defer pipe.Close()
	cancel()
	if n, err := pipe.Read(make([]byte, 1)); n > 0 || err == nil {
		t.Errorf("read %d bytes, %v", n, err)
	}
	if err := <-result; err == nil {
		t.Error("a check that was killed has succeeded")
	}
}

func TestOutputIsBounded(t *testing.T) {
	var b beginning
	if _, err := io.CopyN(&b, strings.NewReader(strings.Repeat("x", 1<<20)), 1<<20); err != nil || b.kept.Len() != longest {
		t.Errorf("%d bytes are kept: %v", b.kept.Len(), err)
	}
}

func TestMissingShell(t *testing.T) {
	defer func(path string) { shell = path }(shell)
	shell = filepath.Join(t.TempDir(), "sh")
	if _, err := (&Flags{Command: "true"}).Check(); err == nil || !strings.Contains(err.Error(), "needs a shell") {
		t.Error(err)
	}
}
