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

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
)

// reader does what a page of the documentation says, as somebody who copies it and has all rights.
type reader struct {
	testing.TB
	page guide.Page
	// folder is where the reader is. It has the repository's config/ and examples/.
	folder string
	// env has further variables, as NAME=VALUE.
	env []string
	// done has what the reader has done, in subtests as well.
	done map[guide.Script]bool
	// waits is how long a command is meant to wait, on top of the usual patience.
	waits time.Duration
}

func newReader(t testing.TB, node *framework.Node, path string) *reader {
	t.Helper()
	page, err := guide.Read(path)
	if err != nil {
		t.Fatal(err)
	}
	root, err := framework.RepositoryRoot()
	if err != nil {
		t.Fatal(err)
	}
	kubeconfig, err := node.Kubeconfig(framework.AdminUser)
	if err != nil {
		t.Fatal(err)
	}
	r := &reader{TB: t, page: page, folder: t.TempDir(), done: map[guide.Script]bool{}}
	bin := t.TempDir()
	links := map[string]string{filepath.Join(r.folder, "config"): filepath.Join(root, "config"), filepath.Join(r.folder, "examples"): filepath.Join(root, "examples")}
	for name, build := range map[string]func(context.Context) (string, error){
		"kubectl": framework.BuildKubectl, "kubectl-lease_coordinator": framework.BuildLeasectl, "candidate": framework.BuildProgram,
	} {
		if links[filepath.Join(bin, name)], err = build(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	for link, target := range links {
		if err := os.Symlink(target, link); err != nil {
			t.Fatal(err)
		}
	}
	r.env = []string{"KUBECONFIG=" + kubeconfig, "PATH=" + bin + string(filepath.ListSeparator) + os.Getenv("PATH")}
	return r
}

// with returns the reader for a subtest.
func (r *reader) with(t *testing.T) *reader {
	by := *r
	by.TB, by.env = t, slices.Clone(r.env)
	return &by
}

// on returns the reader on another page.
func (r *reader) on(path string) *reader {
	r.Helper()
	page, err := guide.Read(path)
	if err != nil {
		r.Fatal(err)
	}
	there := *r
	there.page, there.env = page, slices.Clone(r.env)
	return &there
}

// has puts a file where the reader is, and returns its path.
func (r *reader) has(name, content string) string {
	r.Helper()
	path := filepath.Join(r.folder, name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		r.Fatal(err)
	}
	return path
}

// types does what the page says after a sentence, with the reader's names instead of those on the page, and returns what is printed.
func (r *reader) types(sentence string, names ...string) string {
	r.Helper()
	said, err := r.tries(sentence, names...)
	if err != nil {
		r.Fatal(err)
	}
	return said
}

// tries is types for what may fail.
func (r *reader) tries(sentence string, names ...string) (string, error) {
	r.Helper()
	return r.shell(r.copies(sentence, names...))
}

// starts is types for a command that keeps running, as in another terminal. It is interrupted by stop, or when the test ends. The file
// log, in the reader's folder, gets what it prints.
func (r *reader) starts(log, sentence string, names ...string) (stop func()) {
	r.Helper()
	output, err := os.Create(filepath.Join(r.folder, log))
	if err != nil {
		r.Fatal(err)
	}
	ctx, stop := context.WithCancel(r.Context())
	// The trap makes the shell wait for its command.
	shell := r.command(ctx, "trap : TERM\n"+r.copies(sentence, names...))
	shell.Stdout, shell.Stderr = output, output
	if err := shell.Start(); err != nil {
		r.Fatal(err)
	}
	r.Cleanup(func() {
		r.Logf("%s ended: %v", log, errors.Join(shell.Wait(), output.Close()))
	})
	return stop
}

// awaits waits until the log of a command that starts has started contains a text, and returns the log.
func (r *reader) awaits(log, text string) string {
	r.Helper()
	return r.runs(fmt.Sprintf("until grep --quiet --fixed-strings %q %s; do sleep 0.1; done; cat %[2]s", text, log))
}

// copies returns the commands after a sentence, with the reader's names instead of those on the page.
func (r *reader) copies(sentence string, names ...string) string {
	r.Helper()
	commands, err := r.page.After(sentence)
	r.done[commands] = true
	for i := 0; err == nil && i < len(names); i += 2 {
		commands, err = commands.With(names[i], names[i+1])
	}
	if err != nil {
		r.Fatal(err)
	}
	return commands.Text
}

// runs does what is not on the page, and returns what is printed.
func (r *reader) runs(script string) string {
	r.Helper()
	said, err := r.shell(script)
	if err != nil {
		r.Fatal(err)
	}
	return said
}

func (r *reader) shell(script string) (string, error) {
	r.Helper()
	ctx, cancel := context.WithTimeout(r.Context(), patience+r.waits)
	defer cancel()
	said, err := r.command(ctx, script).CombinedOutput()
	r.Logf("%s\n%s", strings.TrimSpace(script), said)
	return string(said), err
}

func (r *reader) command(ctx context.Context, script string) *exec.Cmd {
	shell := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", script)
	shell.Dir = r.folder
	shell.Env = append(os.Environ(), r.env...)
	// With whatever the shell has started.
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	shell.Cancel = func() error { return syscall.Kill(-shell.Process.Pid, syscall.SIGTERM) }
	shell.WaitDelay = moments
	return shell
}

// sees asserts that something was printed.
func (r *reader) sees(what, printed string) {
	r.Helper()
	if !strings.Contains(printed, what) {
		r.Errorf("nothing says %q:\n%s", what, printed)
	}
}

// gets asserts that what the page shows as the output of the commands after a sentence was printed.
func (r *reader) gets(sentence, printed string) {
	r.Helper()
	shown, err := r.page.Output(sentence)
	if err != nil {
		r.Fatal(err)
	}
	if missing := guide.Missing(shown, printed); len(missing) > 0 {
		r.Errorf("after %q, the page shows lines that were not printed: %q\n%s", sentence, missing, printed)
	}
}

// follows types the commands after a sentence, and compares what they print with the page.
func (r *reader) follows(sentence string, names ...string) {
	r.Helper()
	r.gets(sentence, r.types(sentence, names...))
}

// left returns what the reader has not done of the page.
func (r *reader) left() []guide.Script {
	return slices.DeleteFunc(r.page.Scripts(), func(s guide.Script) bool { return r.done[s] })
}
