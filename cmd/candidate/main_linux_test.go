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
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

// asCandidate is set in the environment of this program when it is to be the real one.
const asCandidate = "TEST_AS_CANDIDATE"

func TestMain(m *testing.M) {
	if os.Getenv(asCandidate) != "" {
		main()
	}
	os.Exit(m.Run())
}

// process is a candidate that runs. Its output ends when it has, and everything that it started.
type process struct {
	*exec.Cmd
	t      *testing.T
	output *bufio.Reader
	errors *strings.Builder
}

func execute(t *testing.T, args ...string) *process {
	t.Helper()
	return begin(t, exec.Command("/proc/self/exe", args...))
}

func begin(t *testing.T, command *exec.Cmd) *process {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	if err := r.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	p := &process{Cmd: command, t: t, output: bufio.NewReader(r), errors: &strings.Builder{}}
	// The race detector would let each process wait a second before it exits.
	p.Env = append(os.Environ(), asCandidate+"=1", "KUBERNETES_SERVICE_HOST=", "GORACE=atexit_sleep_ms=0")
	p.Stdout, p.Stderr = w, p.errors
	if err := p.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = p.Process.Kill()
		_ = p.Wait()
		r.Close()
		if t.Failed() {
			t.Logf("stderr:\n%s", p.errors)
		}
	})
	return p
}

// line returns the next line of output.
func (p *process) line() string {
	p.t.Helper()
	line, err := p.output.ReadString('\n')
	if err != nil {
		p.t.Fatalf("%v after %q", err, line)
	}
	return strings.TrimSpace(line)
}

func (p *process) signal(s syscall.Signal) {
	p.t.Helper()
	if err := p.Process.Signal(s); err != nil {
		p.t.Fatal(err)
	}
}

// code returns the exit code, once no process is left.
func (p *process) code() int {
	p.t.Helper()
	if _, err := io.Copy(io.Discard, p.output); err != nil {
		p.t.Fatalf("it does not end: %v", err)
	}
	if err := p.Wait(); err != nil && !errors.As(err, new(*exec.ExitError)) {
		p.t.Fatal(err)
	}
	return p.ProcessState.ExitCode()
}

// lead returns the arguments for a candidate of the lease.
func lead(kubeconfig string, more ...string) []string {
	return append([]string{"exec", "--kubeconfig=" + kubeconfig, "--election=ns/l", "--id=me",
		"--lease-duration=6s", "--renew-deadline=2s", "--retry-period=500ms"}, more...)
}

func TestExitCodes(t *testing.T) {
	for name, test := range map[string]struct {
		args   []string
		taken  bool
		code   int
		stderr string
	}{
		"success":            {args: []string{"--", "true"}},
		"failure":            {args: []string{"--", "sh", "-c", "exit 7"}, code: 7},
		"a signal":           {args: []string{"--", "sh", "-c", "kill -KILL $$"}, code: 137},
		"waited too long":    {args: []string{"--wait-timeout=100ms", "--", "true"}, taken: true, code: 124, stderr: "error: did not become the leader within --wait-timeout=100ms\n"},
		"no such flag":       {args: []string{"--nonsense", "--", "true"}, code: 125, stderr: "error: unknown flag: --nonsense\nSee candidate exec --help.\n"},
		"no command":         {code: 125, stderr: "error: no command given; usage: exec --election=NAME -- COMMAND [ARGUMENT...]\nSee candidate exec --help.\n"},
		"bad value":          {args: []string{"--on-loss=panic", "--", "true"}, code: 125, stderr: `--on-loss="panic": must be standby or exit`},
		"cannot be run":      {args: []string{"--", "/"}, code: 126, stderr: "is a directory"},
		"not for a kernel":   {args: []string{"--", bad(t, "\x7fELF")}, code: 126, stderr: "exec format error"},
		"not found":          {args: []string{"--", "no-such-program"}, code: 127, stderr: `"no-such-program": executable file not found in $PATH`},
		"its interpreter is": {args: []string{"--", bad(t, "#!/nonexistent\n")}, code: 127, stderr: "no such file"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			api, kubeconfig := serve(t)
			if test.taken {
				api.Appoint("other")
			}
			p := execute(t, lead(kubeconfig, test.args...)...)
			if code := p.code(); code != test.code || !strings.Contains(p.errors.String(), test.stderr) {
				t.Errorf("exit code %d, want %d, and an error with %q", code, test.code, test.stderr)
			}
			if holder := api.Holder(); !test.taken && holder != "" {
				t.Errorf("%q still holds the lease", holder)
			}
		})
	}
}

// bad returns the path of an executable file that is none.
func bad(t *testing.T, content string) string {
	t.Helper()
	path := t.TempDir() + "/bad"
	if err := os.WriteFile(path, []byte(content), 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestSignals(t *testing.T) {
	const loop = "echo; while :; do sleep 1000 & wait; done"
	for name, test := range map[string]struct {
		script string
		signal syscall.Signal
		code   int
	}{
		"the command dies":        {loop, syscall.SIGTERM, 143},
		"the command ends":        {"trap 'exit 3' TERM; " + loop, syscall.SIGTERM, 3},
		"the command is killed":   {"trap '' TERM; " + loop, syscall.SIGTERM, 137},
		"the command interrupted": {"trap 'exit 4' INT; " + loop, syscall.SIGINT, 4},
		"the command hangs up":    {"trap 'exit 5' HUP; " + loop, syscall.SIGHUP, 5},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if signal.Ignored(test.signal) {
				t.Skip("ignored from the start, as under nohup, and so by the command")
			}
			api, kubeconfig := serve(t)
			p := execute(t, lead(kubeconfig, "--", "sh", "-c", test.script)...)
			p.line()
			p.signal(test.signal)
			if code := p.code(); code != test.code {
				t.Errorf("exit code %d, want %d", code, test.code)
			}
			if holder := api.Holder(); holder != "" {
				t.Errorf("%q still holds the lease", holder)
			}
		})
	}
}

func TestSignalWhileWaiting(t *testing.T) {
	api, kubeconfig := serve(t)
	api.Appoint("other")
	p := execute(t, lead(kubeconfig, "--", "echo", "leads")...)
	await(t, "a watch", func() bool { return api.OpenWatches() > 0 })
	p.signal(syscall.SIGTERM)
	if code := p.code(); code != 143 {
		t.Errorf("exit code %d, want 143", code)
	}
}

func TestEnvironment(t *testing.T) {
	_, kubeconfig := serve(t)
	t.Setenv("LEASE_NAME", "another")
	p := execute(t, lead(kubeconfig, "--", "sh", "-c", `echo "$LEASE_NAMESPACE $LEASE_NAME $LEASE_IDENTITY $((LEASE_FENCING_TOKEN > 0)) ${LEASE_MANDATE%$LEASE_FENCING_TOKEN} $(env | grep -c ^LEASE_NAME=)"`)...)
	if line := p.line(); line != "ns l me 1 ns/l; 1" {
		t.Errorf("%q", line)
	}
	if code := p.code(); code != 0 {
		t.Errorf("exit code %d", code)
	}
}

const token = "trap 'sleep .1; exit 0' TERM; echo $LEASE_FENCING_TOKEN; while :; do sleep 1000 & wait; done"

func TestOnLoss(t *testing.T) {
	t.Run("exits", func(t *testing.T) {
		t.Parallel()
		api, kubeconfig := serve(t)
		p := execute(t, lead(kubeconfig, "--on-loss=exit", "--", "sh", "-c", token)...)
		p.line()
		api.Prefer("other")
		if code := p.code(); code != 75 {
			t.Errorf("exit code %d, want 75", code)
		}
		if holder := api.Holder(); holder != "other" {
			t.Errorf("%q holds the lease", holder)
		}
	})
	t.Run("stands by", func(t *testing.T) {
		t.Parallel()
		api, kubeconfig := serve(t)
		p := execute(t, lead(kubeconfig, "--", "sh", "-c", token)...)
		first := p.line()
		api.Prefer("other")
		await(t, "the hand-off", func() bool { return api.Holder() == "other" })
		api.Appoint("me")
		if second := p.line(); len(second) < len(first) || len(second) == len(first) && second <= first {
			t.Errorf("token %s after %s", second, first)
		}
		p.signal(syscall.SIGTERM)
		if code := p.code(); code != 0 {
			t.Errorf("exit code %d, want that of the command, 0", code)
		}
	})
}

// Whichever process is killed, nothing is left of the command.
func TestKilled(t *testing.T) {
	for name, test := range map[string]struct {
		victim func(p *process, keeper, command int) int
		code   int
		// record is what the Lease remembers of the command, which has not succeeded.
		record string
	}{
		"the candidate": {func(p *process, _, _ int) int { return p.Process.Pid }, -1, `"attempts":1,`},
		"its keeper":    {func(_ *process, keeper, _ int) int { return keeper }, 125, `"exitCode":125`},
		"the command":   {func(_ *process, _, command int) int { return command }, 137, `"exitCode":137`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			api, kubeconfig := serve(t)
			const others = "setsid sh -c 'trap \"\" TERM; echo; sleep 1000' & "
			p := execute(t, lead(kubeconfig, "--once=migration", "--", "sh", "-c", others+"echo $PPID $$; sleep 1000")...)
			var keeper, command int
			// The lines come in any order.
			if _, err := fmt.Sscan(p.line()+p.line(), &keeper, &command); err != nil {
				t.Fatal(err)
			}
			if err := syscall.Kill(test.victim(p, keeper, command), syscall.SIGKILL); err != nil {
				t.Fatal(err)
			}
			if code := p.code(); code != test.code {
				t.Errorf("exit code %d, want %d", code, test.code)
			}
			if record, _ := fakeapi.Child(fakeapi.Meta(api.Get("leases", "l")), "annotations")[v1alpha1.OnceAnnotation].(string); !strings.Contains(record, test.record) || strings.Contains(record, `"exitCode":0`) {
				t.Errorf("the Lease remembers %s, want %s", record, test.record)
			}
		})
	}
}

// As the first process of a container, the candidate also becomes the parent of what others start there, as kubectl exec does.
func TestFirstProcess(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("only root can make a PID namespace")
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	_, kubeconfig := serve(t)
	const script = "trap '' TERM; (setsid sleep 1000 &); cat /proc/1/cmdline | tr '\\0' ' '; echo; while :; do sleep 1000; done"
	container := exec.Command("sh", append([]string{"-c", `mount --make-rprivate / && mount -t proc proc /proc && exec "$0" "$@"`, self},
		lead(kubeconfig, "--", "sh", "-c", script)...)...)
	container.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID | syscall.CLONE_NEWNS}
	p := begin(t, container)
	if line := p.line(); !strings.Contains(line, " exec ") {
		t.Errorf("the first process is %q", line)
	}
	keeper := p.children()

	enter := exec.Command("nsenter", "--target="+strconv.Itoa(p.Process.Pid), "--pid", "--mount", "setsid", "--wait", "sh", "-c", "sleep 1000 >/dev/null 2>&1 &")
	if out, err := enter.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	orphans := slices.DeleteFunc(p.children(), func(pid int) bool { return slices.Contains(keeper, pid) })
	if len(keeper) != 1 || len(orphans) != 1 {
		t.Fatalf("keeper %d, orphans %d", keeper, orphans)
	}
	if err := syscall.Kill(orphans[0], syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(10 * time.Second); !slices.Equal(p.children(), keeper); <-tick.C {
		if time.Now().After(deadline) {
			t.Fatalf("%d is a zombie", orphans[0])
		}
	}
	p.signal(syscall.SIGTERM)
	if code := p.code(); code != 137 {
		t.Errorf("exit code %d, want 137", code)
	}
}

// children returns the processes whose parent this is, zombies included.
func (p *process) children() (pids []int) {
	p.t.Helper()
	lists, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", p.Process.Pid))
	if err != nil {
		p.t.Fatal(err)
	}
	for _, name := range lists {
		list, _ := os.ReadFile(name)
		for field := range strings.FieldsSeq(string(list)) {
			pid, err := strconv.Atoi(field)
			if err != nil {
				p.t.Fatal(err)
			}
			pids = append(pids, pid)
		}
	}
	return pids
}

// While the candidate is stopped, the command ends before another one can lead. Then the candidate goes on.
func TestStopped(t *testing.T) {
	api, kubeconfig := serve(t)
	p := execute(t, lead(kubeconfig, "--", "sh", "-c", "trap '' TERM; echo $$; while :; do sleep 1000 & wait; done")...)
	command := p.line()
	p.signal(syscall.SIGSTOP)
	stopped := time.Now()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for {
		if _, err := os.Stat("/proc/" + command); err != nil {
			break
		}
		if time.Since(stopped) > 6*time.Second {
			t.Fatal("the command outlives the claim")
		}
		<-tick.C
	}
	api.Appoint("other")
	p.signal(syscall.SIGCONT)
	api.Appoint("me")
	p.line()
	p.signal(syscall.SIGTERM)
	if code := p.code(); code != 137 {
		t.Errorf("exit code %d, want 137", code)
	}
}

func TestStopping(t *testing.T) {
	const app = `trap "sleep $1; echo saved; exit" $0; echo up; while :; do sleep 0.1; done`
	for name, test := range map[string]struct {
		args        []string
		signal      syscall.Signal
		output, log string
	}{
		"under a start script":       {[]string{"sh", "-c", `sh -c "$0" TERM 0.5; true`, app}, syscall.SIGTERM, "saved", ""},
		"in another session":         {[]string{"sh", "-c", `setsid sh -c "$0" TERM 0.5; true`, app}, syscall.SIGTERM, "saved", ""},
		"another stop signal":        {[]string{"--stop-signal=USR1", "sh", "-c", app, "USR1", "0"}, syscall.SIGUSR1, "saved", ""},
		"SIGTERM is translated":      {[]string{"--stop-signal=USR1", "sh", "-c", app, "USR1", "0"}, syscall.SIGTERM, "saved", ""},
		"SIGINT under a shell":       {[]string{"--stop-signal=INT", "sh", "-c", `sh -c "$0" INT 0.5; true`, app}, syscall.SIGTERM, "saved", ""},
		"SIGQUIT under bash":         {[]string{"--stop-signal=QUIT", "bash", "-c", `sh -c "$0" QUIT 0.5; true`, app}, syscall.SIGTERM, "saved", ""},
		"longer than the lease":      {[]string{"--drain-limit=30s", "sh", "-c", app, "TERM", "7"}, syscall.SIGTERM, "saved", ""},
		"too slow":                   {[]string{"--drain-limit=2s", "sh", "-c", app, "TERM", "60"}, syscall.SIGTERM, "", "raise --drain-limit"},
		"a daemon waits for its job": {[]string{"sh", "-c", `trap : TERM; sh -c "echo up; sleep 6; echo done"`}, syscall.SIGTERM, "done", ""},
		"control-group tells a job":  {[]string{"--kill-mode=control-group", "sh", "-c", `trap : TERM; sh -c "$0" TERM 0`, app}, syscall.SIGTERM, "saved", ""},
		"mixed spares a job":         {[]string{"--kill-mode=mixed", "sh", "-c", `trap : TERM; sh -c "echo up; sleep 1; echo done"`}, syscall.SIGTERM, "done", ""},
		"mixed kills the rest":       {[]string{"--kill-mode=mixed", "sh", "-c", `sleep 60 & echo up; wait`}, syscall.SIGTERM, "", "--kill-mode=control-group"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, kubeconfig := serve(t)
			p := execute(t, lead(kubeconfig, test.args...)...)
			p.line()
			p.signal(test.signal)
			if test.output != "" && p.line() != test.output {
				t.Errorf("it did not say %q", test.output)
			}
			if p.code(); !strings.Contains(p.errors.String(), test.log) || strings.Contains(p.errors.String(), "Killed processes") != (test.log != "") {
				t.Errorf("want %q in the log", test.log)
			}
		})
	}
}

func TestLeaseCandidateAfterAnExit(t *testing.T) {
	for name, test := range map[string]struct {
		args []string
		// left is the reason on the LeaseCandidate, or "" if that is deleted.
		left string
	}{
		"finished work":  {[]string{"--", "true"}, ""},
		"a failure":      {[]string{"--", "false"}, "Failed"},
		"a failed start": {[]string{"--", bad(t, "\x7fELF")}, "Failed"},
		"a failed round": {[]string{"--once=v2", "--once-attempts=1", "--", "false"}, "Failed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			api, kubeconfig := serve(t)
			api.ServeOnly("coordination.k8s.io/v1beta1")
			api.Appoint("other")
			p := execute(t, lead(kubeconfig, test.args...)...)
			await(t, "the registration", func() bool { return api.Get("leasecandidates", "me") != nil })
			api.Appoint("me")
			p.code()
			object := api.Get("leasecandidates", "me")
			if (object == nil) != (test.left == "") || object != nil && (fakeapi.Child(fakeapi.Meta(object), "annotations")[v1alpha1.ResignationAnnotation] != test.left ||
				fakeapi.Child(fakeapi.Meta(object), "labels")[v1alpha1.WrapperLabel] != "exec") {
				t.Errorf("it has left %v", object)
			}
		})
	}
}
