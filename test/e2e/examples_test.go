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
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

// The examples in other languages do what their documentation says, as they are.
func TestExamples(t *testing.T) {
	t.Parallel()
	a := newArena(t, framework.GateOff)
	t.Run("shell", func(t *testing.T) { shellExample(a.with(t)) })
	a.lease = a.ns + "/example-sidecar"
	a.must(a.cluster.AllowWorkersAs(a.ctx, "config/samples/sidecar", a.ns))
	start := func(a *arena, args ...string) (sidecars []*framework.Sidecar) {
		for _, name := range []string{"ann", "ben"} {
			s, err := a.node.StartSidecar(a.ctx, framework.ProgramOptions{Namespace: a.ns, Lease: "example-sidecar", Name: name, Args: append(args, shortDurations...)})
			a.must(err)
			a.endWithTest(s.Candidate)
			sidecars = append(sidecars, s)
		}
		return sidecars
	}
	t.Run("python", func(t *testing.T) { pythonExample(a.with(t), start(a.with(t), "--lead-on-request")) })
	t.Run("node", func(t *testing.T) { nodeExample(a.with(t), start(a.with(t))) })
}

// with returns the arena for a subtest.
func (a *arena) with(t *testing.T) *arena {
	by := *a
	by.TB = t
	return &by
}

func shellExample(a *arena) {
	a.lease = a.ns + "/example-exec"
	a.must(a.cluster.AllowWorkersAs(a.ctx, "config/samples/exec", a.ns))
	var replicas []*framework.Candidate
	for _, name := range []string{"ann", "ben"} {
		w, err := a.node.StartExec(a.ctx, framework.ProgramOptions{
			Namespace: a.ns, Lease: "example-exec", Name: name, Args: shortDurations,
		}, "sh", example(a, "shell/work.sh"))
		a.must(err)
		a.endWithTest(w)
		replicas = append(replicas, w)
		a.waitCandidate(name)
	}
	atWork := func(w *framework.Candidate) {
		a.Helper()
		a.eventually(w.Identity+" is at work", func() bool { return len(w.LogLines(w.Identity+" is at work")) > 0 })
	}
	atWork(replicas[0])
	if !strings.Contains(replicas[0].LogTail(1<<20), fmt.Sprintf("ann begins, with fencing token %d\n", a.token())) {
		a.Errorf("the script does not know its token, %d:\n%s", a.token(), replicas[0].LogTail(20))
	}
	a.must(replicas[0].Terminate(a.ctx))
	atWork(replicas[1])
}

// pythonExample is a web service that only the leader serves.
func pythonExample(a *arena, sidecars []*framework.Sidecar) {
	var urls []string
	for _, s := range sidecars {
		port, err := framework.FreePort()
		a.must(err)
		a.beside(s, []string{fmt.Sprintf("PORT=%d", port)}, "python3", example(a, "python/lead.py"), s.Address)
		urls = append(urls, fmt.Sprintf("http://127.0.0.1:%d", port))
	}
	serving := func() (who string) {
		for i, url := range urls {
			if response, err := http.Get(url); err == nil {
				_ = response.Body.Close()
				who += sidecars[i].Identity
			}
		}
		return who
	}
	var first string
	a.eventually("one serves", func() bool { first = serving(); return first != "" })
	next := map[string]string{"ann": "ben", "ben": "ann"}[first]
	a.prefer(next, "1", "the other serves, alone", func() bool {
		now := serving()
		if now != "" && now != first && now != next {
			a.Errorf("%s serve at once", now)
		}
		return now == next
	})
}

// nodeExample prints who leads.
func nodeExample(a *arena, sidecars []*framework.Sidecar) {
	node := a.beside(sidecars[0], nil, "node", example(a, "node/follow.mjs"), "http://"+sidecars[0].Address)
	for i, leader := range []string{"ben", "ann", "ben"} {
		says := map[string]string{"ann": "this Pod leads", "ben": "ben leads"}[leader]
		a.prefer(leader, strconv.Itoa(i+2), "it says: "+says, func() bool { return strings.HasSuffix(node.LogTail(1), says) })
	}
}

// beside runs a program in another language until the test ends.
func (a *arena) beside(s *framework.Sidecar, env []string, command ...string) *framework.Candidate {
	a.Helper()
	prerequisite.Program(a, command[0])
	w, err := a.node.StartBeside(s, env, command...)
	a.must(err)
	a.endWithTest(w)
	return w
}

func example(a *arena, name string) string {
	a.Helper()
	root, err := framework.RepositoryRoot()
	a.must(err)
	return filepath.Join(root, "examples", name)
}

func (a *arena) eventually(what string, is func() bool) {
	a.Helper()
	ctx, cancel := context.WithTimeout(a.ctx, patience)
	defer cancel()
	a.must(framework.WaitFor(ctx, what, func(context.Context) (bool, error) { return is(), nil }))
}
