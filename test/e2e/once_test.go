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
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

// migration says when it begins and ends, and ends when it may.
const migration = `
echo "begins with $LEASE_IDENTITY" >> "$MIGRATIONS"
until [ -e "$MIGRATIONS.go" ]; do sleep 0.1; done
echo "ends with $LEASE_IDENTITY" >> "$MIGRATIONS"`

// A migration succeeds once among three replicas, although the first that runs it is killed.
func TestOnce(t *testing.T) {
	prerequisite.Linux(t, "candidate exec")
	t.Parallel()
	a := newArena(t, framework.GateOff)
	a.lease = a.ns + "/example-exec"
	a.must(a.cluster.AllowWorkersAs(a.ctx, "config/samples/exec", a.ns))
	migrations := filepath.Join(t.TempDir(), "migrations")
	start := func(name string) *framework.Candidate {
		w, err := a.node.StartExec(a.ctx, framework.ProgramOptions{
			Namespace: a.ns, Lease: "example-exec", Name: name,
			Args: append([]string{"--once=v2"}, shortDurations...), Env: []string{"MIGRATIONS=" + migrations},
		}, "sh", "-c", migration)
		a.must(err)
		a.endWithTest(w)
		return w
	}
	// said returns the lines of the migration's runs, once there are that many.
	said := func(count int) []string {
		ctx, cancel := context.WithTimeout(a.ctx, patience)
		defer cancel()
		var lines []string
		a.must(framework.WaitFor(ctx, fmt.Sprintf("%d lines of migrations", count), func(context.Context) (bool, error) {
			content, err := os.ReadFile(migrations)
			if os.IsNotExist(err) {
				return false, nil
			}
			// The last line may not be whole.
			lines = strings.Split(string(content), "\n")
			lines = lines[:len(lines)-1]
			return len(lines) >= count, err
		}))
		return lines
	}
	// succeeds waits until a replica exits with 0.
	succeeds := func(w *framework.Candidate) {
		ctx, cancel := context.WithTimeout(a.ctx, patience)
		defer cancel()
		select {
		case <-w.Exited():
		case <-ctx.Done():
			a.Fatalf("%s does not exit", w.Name())
		}
		if err := w.ExitError(); err != nil {
			a.Errorf("%s: %v", w.Name(), err)
		}
	}

	replicas := []*framework.Candidate{start("ann"), start("ben"), start("cat")}
	first := said(1)[0]
	var waiting []*framework.Candidate
	for _, w := range replicas {
		if first == "begins with "+w.Identity {
			a.must(w.Crash(a.ctx))
		} else {
			waiting = append(waiting, w)
		}
	}
	second := said(2)[1]
	a.must(os.WriteFile(migrations+".go", nil, 0o600))
	for _, w := range waiting {
		succeeds(w)
	}
	late := start("dot")
	succeeds(late)

	want := []string{first, second, strings.Replace(second, "begins", "ends", 1)}
	if got := said(3); len(waiting) != 2 || first == second || strings.Join(got, "; ") != strings.Join(want, "; ") {
		a.Errorf("%d replicas waited, and the migration said %q", len(waiting), got)
	}
	if writes := a.rec.Timeline().WritesToCandidate(a.ns, late.Identity); len(writes) > 0 {
		a.Errorf("%s stood for election, although nothing was left to run", late.Identity)
	}
}
