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
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// stubbornFamily does not end when it is told to: not the command, and not what it has started, which has a session of its own
// and no parent any more.
const stubbornFamily = `
echo "command $$"
(setsid "$JOURNAL" --stubborn &)
exec "$JOURNAL" --stubborn`

// execs starts three replicas of a stubborn family, with the rights of the sample, and what has to be true when they have ended.
func (a *arena) execs(node *framework.Node, args ...string) []*framework.Candidate {
	a.Helper()
	a.lease = a.ns + "/example-exec"
	a.must(a.cluster.AllowWorkersAs(a.ctx, "config/samples/exec", a.ns))
	var replicas []*framework.Candidate
	for _, name := range []string{"ann", "ben", "cat"} {
		w, err := node.StartExec(a.ctx, framework.ProgramOptions{
			Namespace: a.ns, Lease: "example-exec", Name: name, Args: args, Restart: true,
		}, "sh", "-c", stubbornFamily)
		a.must(err)
		a.endWithTest(w)
		replicas = append(replicas, w)
	}
	return replicas
}

// finish ends the replicas, and asserts that nothing is left of them and that no two have worked at once.
func (a *arena) finish(replicas []*framework.Candidate) {
	a.Helper()
	for _, w := range replicas {
		if !w.Running() {
			continue
		}
		a.must(framework.WaitFor(a.ctx, "no zombies below "+w.Name(), func(context.Context) (bool, error) {
			dead, err := w.Zombies()
			return len(dead) == 0, err
		}))
		w.SetRestart(false)
		a.must(w.Stop(a.ctx))
		a.vanishes(w)
	}
	a.alternated(replicas...)
}

// vanishes asserts that nothing of a replica is left soon.
func (a *arena) vanishes(w *framework.Candidate) {
	a.Helper()
	ctx, cancel := context.WithTimeout(a.ctx, slack)
	defer cancel()
	var left []int
	if err := framework.WaitFor(ctx, "the end of "+w.Name(), func(context.Context) (bool, error) {
		var err error
		left, err = w.Family()
		return len(left) == 0, err
	}); err != nil {
		a.Errorf("%s has left processes %v behind: %v", w.Name(), left, err)
		for _, pid := range left {
			_ = syscall.Kill(pid, syscall.SIGKILL)
		}
	}
}

// waitEnded waits until a run of the replica has ended in that way.
func (a *arena) waitEnded(w *framework.Candidate, how string) {
	a.Helper()
	ctx, cancel := context.WithTimeout(a.ctx, patience)
	defer cancel()
	a.must(framework.WaitFor(ctx, w.Name()+" to end with "+how, func(context.Context) (bool, error) {
		return strings.Contains(w.LogTail(1<<20), " ended: "+how), nil
	}))
}

// command is the process that the replica runs.
func (a *arena) command(w *framework.Candidate) int {
	a.Helper()
	lines := w.LogLines("command ")
	pid, err := strconv.Atoi(strings.TrimPrefix(lines[len(lines)-1], "command "))
	a.must(err)
	return pid
}

func execLife(a *arena) {
	replicas := a.execs(a.node, shortDurations...)
	step := func(what string, within time.Duration, do func(leader *framework.Candidate)) {
		leader := a.waitWork(patience, replicas...)
		began, token := framework.Monotonic(), a.token()
		a.rec.Mark("%s", what)
		do(leader)
		a.nextTerm(token, within, replicas...)
		a.Logf("%s: nobody worked for %s", what, a.idle(began, replicas...))
	}
	handOn := func(leader *framework.Candidate) { a.handTo(others(replicas, leader)[0]) }
	step("planned hand-off", patience, handOn)
	step("command killed", patience, func(leader *framework.Candidate) {
		a.must(syscall.Kill(a.command(leader), syscall.SIGKILL))
		a.waitEnded(leader, "exit status 137")
	})
	step("command stopped", patience, func(leader *framework.Candidate) {
		a.must(syscall.Kill(a.command(leader), syscall.SIGSTOP))
		handOn(leader)
	})
	step("wrapper killed", shortFailover, func(leader *framework.Candidate) {
		leader.SetRestart(false)
		a.must(leader.Crash(a.ctx))
		a.vanishes(leader)
	})
	var stopped *framework.Candidate
	step("wrapper stopped", shortFailover, func(leader *framework.Candidate) {
		a.must(leader.Freeze(a.ctx))
		stopped = leader
	})
	a.must(stopped.Thaw())
	a.observe(time.Second)
	a.finish(replicas)
}

func execOutages(a *arena) {
	proxy, err := framework.StartProxy(a.node, nil)
	a.must(err)
	a.Cleanup(proxy.Close)
	replicas := a.execs(proxy.Node())
	a.outages(proxy, replicas)
	a.finish(replicas)
}

// outages has the API silent for 8 s, which nobody notices, and for a minute, in which the work has to stop.
func (a *arena) outages(proxy *framework.Proxy, workers []*framework.Candidate) {
	a.Helper()
	leader := a.waitWork(patience, workers...)
	token := a.token()
	// With 8 s of 10 there is time for one retry period, so begin with a claim that is fresh.
	a.renewed(leader.Identity, time.Now())
	proxy.Hold()
	a.observe(8 * time.Second)
	proxy.Restore()
	a.renewed(leader.Identity, time.Now())
	if a.waitWork(slack, leader); a.token() != token {
		a.Errorf("the fencing token was %d before 8 s without the API, and is %d", token, a.token())
	}

	proxy.Hold()
	began := framework.Monotonic()
	a.observe(time.Minute)
	last, err := leader.LastWork()
	a.must(err)
	a.Logf("work went on for %s without the API", (last - began).Round(time.Millisecond))
	if last-began > leaseDuration {
		a.Errorf("%s worked for %s without the API", leader.Name(), last-began)
	}
	proxy.Restore()
	next := a.waitWork(patience, workers...)
	a.Logf("%s works %s after the API is back", next.Name(), (framework.Monotonic() - began - time.Minute).Round(time.Millisecond))
}

// The test serves the checks of the wrapped programs, and sends the kubelet's probes.
func TestExecAnswersProbes(t *testing.T) {
	t.Parallel()
	a := newArena(t, framework.GateOff)
	a.lease = a.ns + "/example-exec"
	a.must(a.cluster.AllowWorkersAs(a.ctx, "config/samples/exec", a.ns))
	proxy, err := framework.StartProxy(a.node, nil)
	a.must(err)
	a.Cleanup(proxy.Close)
	var hangs atomic.Bool
	program := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if hangs.Load() {
			<-r.Context().Done()
			panic(http.ErrAbortHandler)
		}
	}))
	a.Cleanup(program.Close)
	readyFile := filepath.Join(t.TempDir(), "ready")
	addresses := map[*framework.Candidate]string{}
	start := func(name, address string) *framework.Candidate {
		w, err := proxy.Node().StartExec(a.ctx, framework.ProgramOptions{
			Namespace: a.ns, Lease: "example-exec", Name: name, Args: append([]string{
				"--http=" + address, "--release=none", "--liveness-check=" + program.URL, "--readiness-check=exec:test -e " + readyFile,
			}, shortDurations...),
		}, "sh", "-c", `exec "$JOURNAL"`)
		a.must(err)
		a.endWithTest(w)
		addresses[w] = address
		return w
	}
	passes := func(w *framework.Candidate, path string) bool {
		request, err := http.NewRequestWithContext(a.ctx, http.MethodGet, "http://"+addresses[w]+path, nil)
		a.must(err)
		response, err := (&http.Client{Timeout: 2 * time.Second}).Do(request)
		if err != nil {
			return false
		}
		_ = response.Body.Close()
		return response.StatusCode == http.StatusOK
	}
	becomes := func(w *framework.Candidate, live, ready bool) {
		a.Helper()
		ctx, cancel := context.WithTimeout(a.ctx, patience)
		defer cancel()
		a.must(framework.WaitFor(ctx, fmt.Sprintf("%s to be live: %t, ready: %t", w.Name(), live, ready), func(context.Context) (bool, error) {
			return passes(w, "/healthz") == live && passes(w, "/readyz") == ready, nil
		}))
	}
	var replicas []*framework.Candidate
	for _, name := range []string{"ann", "ben"} {
		port, err := framework.FreePort()
		a.must(err)
		replicas = append(replicas, start(name, fmt.Sprint("127.0.0.1:", port)))
	}
	leader := a.waitWork(patience, replicas...)
	standby := others(replicas, leader)[0]
	becomes(standby, true, true)
	becomes(leader, true, false)
	a.must(os.WriteFile(readyFile, nil, 0o600))
	becomes(leader, true, true)
	hangs.Store(true)
	becomes(leader, false, true)
	becomes(standby, true, true)

	a.waitEnded(start("cat", addresses[leader]), "exit status 125")

	// Without the API server, the term ends, and both are healthy standbys for longer than any claim lasts.
	proxy.Hold()
	becomes(leader, true, true)
	for end := time.Now().Add(shortLease); time.Now().Before(end); a.observe(100 * time.Millisecond) {
		for _, w := range replicas {
			if !passes(w, "/healthz") || !passes(w, "/readyz") {
				a.Fatalf("%s fails a probe without the API server", w.Name())
			}
		}
	}
	proxy.Restore()
	a.finish(replicas)
}
