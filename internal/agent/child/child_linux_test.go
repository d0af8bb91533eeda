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

package child

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// leader is the argument with which this program runs the command that follows, as exec would, until it is killed.
const leader = "lead"

func TestMain(m *testing.M) {
	switch {
	case len(os.Args) == 2 && os.Args[1] == Keeper:
		if err := Keep(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	case len(os.Args) == 4 && os.Args[1] == leader:
		limit, err := time.ParseDuration(os.Args[2])
		if err != nil {
			panic(err)
		}
		c, err := New(nil, os.Stdout, os.Stderr)
		if err != nil {
			panic(err)
		}
		// Whoever reads that waits for the others to end, and may stop this process once they have begun.
		os.Stdout.Close()
		if err := c.Start(shell(os.Args[3]), limit); err != nil {
			panic(err)
		}
		<-c.Ended()
	default:
		// The race detector would let each process wait a second before it exits.
		os.Setenv("GORACE", "atexit_sleep_ms=0")
		os.Exit(m.Run())
	}
}

func shell(script string) Command {
	return Command{Path: "/bin/sh", Args: []string{"sh", "-c", script}, Env: os.Environ()}
}

// output is what processes print. That it ends proves that all of them have.
type output struct {
	*bufio.Reader
	pipe *os.File
}

// newOutput returns an output and what processes are to print to, which has to be closed here once they have it.
func newOutput(t *testing.T) (output, *os.File) {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close() })
	if err := r.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	return output{bufio.NewReader(r), r}, w
}

func (o output) line(t *testing.T) string {
	t.Helper()
	line, err := o.ReadString('\n')
	if err != nil {
		t.Fatalf("%v after %q", err, line)
	}
	return strings.TrimSpace(line)
}

// ends fails unless all processes end within d.
func (o output) ends(t *testing.T, d time.Duration) {
	t.Helper()
	if err := o.pipe.SetReadDeadline(time.Now().Add(d)); err != nil {
		t.Fatal(err)
	}
	if _, err := io.Copy(io.Discard, o); err != nil {
		t.Errorf("processes are left: %v", err)
	}
}

func start(t *testing.T, command Command, limit time.Duration) (*Child, output) {
	t.Helper()
	out, w := newOutput(t)
	defer w.Close()
	c, err := New(nil, w, os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	// The machine may be busy with other tests.
	c.patience = 20 * time.Second
	if err := c.Start(command, limit); err != nil {
		t.Fatal(err)
	}
	return c, out
}

func ended(t *testing.T, c *Child) End {
	t.Helper()
	select {
	case <-c.Ended():
	case <-time.After(time.Minute):
		t.Fatal("it does not end")
	}
	end, err := c.End()
	if err != nil {
		t.Error(err)
	}
	return end
}

const (
	killed = syscall.WaitStatus(syscall.SIGKILL)
	termed = syscall.WaitStatus(syscall.SIGTERM)
)

// exit is the status of a process that called exit.
func exit(code int) syscall.WaitStatus { return syscall.WaitStatus(code << 8) }

func nothingLeft(t *testing.T, out output) {
	t.Helper()
	out.ends(t, 10*time.Second)
	reapedAll(t)
}

// reapedAll fails unless this process has no children soon, dead ones included.
func reapedAll(t *testing.T) {
	t.Helper()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(10 * time.Second); ; <-tick.C {
		left := children()
		if len(left) == 0 {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("processes %d are left", left)
		}
	}
}

func TestEndsByItself(t *testing.T) {
	for name, test := range map[string]struct {
		script string
		status syscall.WaitStatus
	}{
		"with an exit code":  {"exit 7", exit(7)},
		"by a signal":        {"kill -USR1 $$", syscall.WaitStatus(syscall.SIGUSR1)},
		"while others go on": {"sleep 1000 & (setsid sh -c 'trap \"\" TERM; sleep 1000' &); exit 7", exit(7)},
	} {
		t.Run(name, func(t *testing.T) {
			c, out := start(t, shell(test.script), time.Minute)
			if end := ended(t, c); end.Status != test.status || end.Told {
				t.Errorf("it ended with %+v, want status %#x", end, test.status)
			}
			nothingLeft(t, out)
		})
	}
}

// Each command prints a line when it is as its name says. It is then told to end, and everything is killed a second later.
func TestEndsWhenTold(t *testing.T) {
	comet := t.TempDir() + "/comet"
	if err := os.WriteFile(comet, []byte("setsid sh $0 &"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		script string
		status syscall.WaitStatus
	}{
		"cleans up":                          {"sleep 1000 & trap 'exit 3' TERM; echo; wait", exit(3)},
		"does not care":                      {"echo; sleep 1000; exit 1", termed},
		"ignores it":                         {"trap '' TERM; echo; while :; do sleep 1000; done", killed},
		"is stopped":                         {"echo; kill -STOP $$; sleep 1000", termed},
		"ignores it, and others stopped":     {"trap '' TERM; setsid sh -c 'echo; kill -STOP $$' & while :; do sleep 1000; done", killed},
		"others are in another session":      {"setsid sh -c 'trap \"\" TERM; echo; sleep 1000' & wait", termed},
		"others have lost their parents":     {"(setsid sh -c '(setsid sh -c \"(sleep 1000 & sleep 1000) & echo\" &)' &); sleep 1000; exit 1", termed},
		"ignores it, and forks all the time": {"trap '' TERM; echo; while :; do sleep .01 & done", killed},
		"another one escapes all the time":   {"sh " + comet + "; echo; sleep 1000; exit 1", termed},
	} {
		t.Run(name, func(t *testing.T) {
			c, out := start(t, shell(test.script), time.Minute)
			out.line(t)
			c.Signal(syscall.SIGTERM)
			c.Limit(time.Second)
			if end := ended(t, c); end.Status != test.status || !end.Told {
				t.Errorf("it ended with %+v, want status %#x", end, test.status)
			}
			nothingLeft(t, out)
		})
	}
}

// relatives starts a command with a process in another session that ignores SIGTERM, and returns once both are there.
const relatives = "setsid sh -c 'trap \"\" TERM; echo; while :; do sleep 1000; done' & echo; while :; do sleep 1000; done"

func TestKeeperIsKilled(t *testing.T) {
	other := exec.Command("sh", "-c", "read line; exit 5")
	in, err := other.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := other.Start(); err != nil {
		t.Fatal(err)
	}
	c, out := start(t, shell(relatives), time.Minute)
	out.line(t)
	out.line(t)
	if err := c.keeper.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	<-c.Ended()
	out.ends(t, 10*time.Second)
	if _, err := c.End(); !errors.Is(err, ErrKeeperLost) {
		t.Errorf("error %v", err)
	}
	// What is not the command's is left alone.
	for _, list := range []func() []int{children, childrenByParent} {
		if left := list(); !slices.Equal(left, []int{other.Process.Pid}) {
			t.Errorf("processes %d are left, want %d", left, other.Process.Pid)
		}
	}
	in.Close()
	if _ = other.Wait(); other.ProcessState.ExitCode() != 5 {
		t.Errorf("the other process: %s", other.ProcessState)
	}
}

func TestKeeperIsStopped(t *testing.T) {
	c, out := start(t, shell(relatives), time.Minute)
	out.line(t)
	out.line(t)
	if err := c.keeper.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	c.patience = 100 * time.Millisecond
	c.Limit(0)
	<-c.Ended()
	nothingLeft(t, out)
}

func TestLeaderVanishes(t *testing.T) {
	for name, test := range map[string]struct {
		signal syscall.Signal
		limit  time.Duration
	}{
		"it is killed":  {syscall.SIGKILL, time.Hour},
		"it is stopped": {syscall.SIGSTOP, 3 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			out, w := newOutput(t)
			lead := exec.Command("/proc/self/exe", leader, test.limit.String(), relatives)
			lead.Stdout, lead.Stderr = w, os.Stderr
			if err := lead.Start(); err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() {
				_ = lead.Process.Kill()
				_ = lead.Wait()
				reapedAll(t)
			})
			w.Close()
			out.line(t)
			out.line(t)
			if err := lead.Process.Signal(test.signal); err != nil {
				t.Fatal(err)
			}
			out.ends(t, 10*time.Second)
		})
	}
}

func TestSignals(t *testing.T) {
	for name, test := range map[string]struct {
		script string
		signal syscall.Signal
		status syscall.WaitStatus
	}{
		"one for the command":          {"trap 'exit 4' USR2; echo; sleep 1000 & wait; exit 1", syscall.SIGUSR2, exit(4)},
		"one that terminals send":      {"trap 'exit 4' INT; (echo; exec sleep 1000); exit 1", syscall.SIGINT, exit(4)},
		"one that the command ignores": {"trap '' USR1; echo; read line; exit 6", syscall.SIGUSR1, exit(6)},
	} {
		t.Run(name, func(t *testing.T) {
			c, out := start(t, shell(test.script), time.Minute)
			out.line(t)
			c.Signal(test.signal)
			if end := ended(t, c); end.Status != test.status || end.Told {
				t.Errorf("it ended with %+v, want status %#x", end, test.status)
			}
		})
	}
}

// The command can talk with whoever sits at a terminal, though it is in another session.
func TestTerminal(t *testing.T) {
	person, err := os.OpenFile("/dev/ptmx", os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer person.Close()
	if err := unix.IoctlSetPointerInt(int(person.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	number, err := unix.IoctlGetInt(int(person.Fd()), unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	terminal, err := os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()
	c, err := New(terminal, terminal, terminal)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := c.Start(shell(`test -t 0 && test -t 1 && read line && test "$line" = hello`), time.Minute); err != nil {
		t.Fatal(err)
	}
	if _, err := person.WriteString("hello\n"); err != nil {
		t.Fatal(err)
	}
	if end := ended(t, c); end != (End{}) {
		t.Errorf("it ended with %+v", end)
	}
}

func TestCannotBegin(t *testing.T) {
	file := t.TempDir() + "/script"
	if err := os.WriteFile(file, []byte("#!/nonexistent\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]syscall.Errno{
		"/nonexistent": syscall.ENOENT, file: syscall.ENOENT, "/": syscall.EACCES,
	} {
		c, err := New(nil, os.Stdout, os.Stderr)
		if err != nil {
			t.Fatal(err)
		}
		if err := c.Start(Command{Path: path, Args: []string{path}}, time.Minute); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", path, err, want)
		}
		reapedAll(t)
	}
}
