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
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/lease-coordinator/coordinator/internal/inspect/doctor"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

// TestHealthyClusterStaysHealthy sets up one cluster with the last release, with each way of using it and each kind of elector. It
// upgrades the coordinator, the plugin and the library, and rolls them back. No step may add a problem to doctor's report, turn a policy
// red, or make a Pod restart or stay unready. With this tree's coordinator and plugin, nothing may be wrong at all.
func TestHealthyClusterStaysHealthy(t *testing.T) {
	t.Parallel()
	if why := framework.NoPodSandboxes(t.Context()); why != nil {
		prerequisite.Missing(t, fmt.Errorf("only root can give each Pod a network of its own: %w", why))
	}
	c := newHealthyCluster(t)
	c.runCoordinators(c.released)
	c.plugin = c.released
	c.installWorkloads()
	c.recordBaseline()
	for _, target := range []*ourRelease{c.current, c.released} {
		c.runCoordinators(target)
		c.check("the coordinator of " + target.name)
		c.plugin = target
		c.check("the plugin of " + target.name)
		c.rollOutLibrary(target)
		c.check("the library of " + target.name)
	}
}

// ourRelease is a version of this project.
type ourRelease struct {
	name, tree            string
	coordinator, leasectl string
	// pathPrefix begins the paths under which Pods find its programs.
	pathPrefix string
}

// healthyCluster is a cluster on which everything works, with the releases that are in use on it.
type healthyCluster struct {
	*testing.T
	site                *twinSite
	kubeconfig          string
	rows                []twinRow
	programs            twinPrograms
	released, current   *ourRelease
	coordinator, plugin *ourRelease
	processes           []*framework.Coordinator
	workloads           []*healthyWorkload
	// knownProblems are those that the last release reports of this cluster.
	knownProblems map[string]string
}

func newHealthyCluster(t *testing.T) *healthyCluster {
	ctx := t.Context()
	c := &healthyCluster{T: t}
	of := func(result string, err error) string {
		t.Helper()
		c.must(err)
		return result
	}
	c.current = &ourRelease{name: "this tree", tree: of(framework.RepositoryRoot()), leasectl: of(framework.BuildLeasectl(ctx))}
	c.released = &ourRelease{
		name: "the last release", tree: of(framework.ReleasedTree(ctx)), pathPrefix: "/released",
		coordinator: of(framework.BuildReleased(ctx, "cmd/coordinator")), leasectl: of(framework.BuildReleased(ctx, "cmd/leasectl")),
	}
	c.rows, c.programs = twinRows(t)
	c.programs.images.Files[c.released.pathPrefix+wrapperPath] = of(framework.BuildReleased(ctx, "cmd/candidate"))
	c.programs.images.Files[c.released.pathPrefix+operatorPath] = c.programs.operator.buildIn(c.released.tree, "released")
	c.site = newTwinSite(t, c.programs)
	c.kubeconfig = of(c.site.cluster.Nodes[0].Kubeconfig(framework.AdminUser))
	return c
}

func (c *healthyCluster) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

// runCoordinators applies the release's manifests, and replaces two coordinators as a rolling update does.
func (c *healthyCluster) runCoordinators(release *ourRelease) {
	ctx := c.Context()
	for _, manifests := range []string{"config/crd", "config/rbac", "config/policy"} {
		c.must(c.site.cluster.ApplyKustomization(ctx, filepath.Join(release.tree, manifests)))
	}
	former := c.processes
	c.processes = nil
	for i := range 2 {
		next, err := c.site.cluster.Nodes[0].StartCoordinator(ctx, framework.CoordinatorOptions{Binary: release.coordinator, Args: []string{"--watch-pods"}})
		c.must(err)
		c.processes = append(c.processes, next)
		if i < len(former) {
			c.must(former[i].Stop(ctx))
		}
	}
	waitActive(c.T, ctx, c.processes...)
	c.coordinator = release
}

// eachWorkload calls do for all workloads at once.
func (c *healthyCluster) eachWorkload(do func(context.Context, *healthyWorkload) error) {
	c.Helper()
	all, ctx := errgroup.WithContext(c.Context())
	for _, w := range c.workloads {
		all.Go(func() error { return do(ctx, w) })
	}
	c.must(all.Wait())
}

func (c *healthyCluster) rollOutLibrary(release *ourRelease) {
	c.eachWorkload(func(ctx context.Context, w *healthyWorkload) error {
		if w.with == nil {
			return nil
		}
		w.installation = w.with(release)
		_, err := w.rollOut(ctx, firstRelease)
		return err
	})
}

// verdictTime is long enough for a new coordinator to see a few renewals of each lease, and to write what it makes of them.
const verdictTime = 10 * time.Second

func (c *healthyCluster) recordBaseline() {
	c.must(framework.Pause(c.Context(), verdictTime))
	_, c.knownProblems = c.askDoctor()
	c.Logf("the last release reports: %v", c.knownProblems)
	for _, w := range c.workloads {
		states := w.takeOutcome("", 0).policy
		if len(states) > 0 {
			w.knownPolicyState = states[len(states)-1]
		}
	}
}

func (c *healthyCluster) check(step string) {
	c.must(framework.Pause(c.Context(), verdictTime))
	allowed := c.knownProblems
	if c.coordinator == c.current && c.plugin == c.current {
		allowed = nil
	}
	code, problems := c.askDoctor()
	for problem, found := range problems {
		if _, isKnown := allowed[problem]; !isKnown {
			c.Errorf("with %s, doctor reports %s: %s", step, problem, found)
		}
	}
	if (code == 0) != (len(problems) == 0) {
		c.Errorf("with %s, doctor exits with %d for %q", step, code, slices.Sorted(maps.Keys(problems)))
	}
	for _, w := range c.workloads {
		outcome := w.takeOutcome("", 0)
		for i, state := range outcome.policy {
			mustBeReady := c.coordinator == c.current && i == len(outcome.policy)-1
			if state != policyIsReady && (mustBeReady || state != w.knownPolicyState) {
				c.Errorf("with %s, the policy of %s was %q", step, w.name, outcome.policy)
			}
		}
		now := w.latestSample()
		if outcome.restarts > 0 || w.rolloutIn(now) != rolloutComplete || now.working == nil {
			c.Errorf("with %s, %s has had %d restarts, and %s", step, w.name, outcome.restarts, now)
		}
	}
}

// askDoctor returns the exit code of the plugin's doctor, and what it has found for each problem.
func (c *healthyCluster) askDoctor() (code int, problems map[string]string) {
	var stdout, stderr bytes.Buffer
	cmd := c.command(c.plugin.leasectl, "doctor", "--coordinator-user="+framework.CoordinatorUser, "--request-timeout="+patience.String(), "-o=json")
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	runErr := cmd.Run()
	var report doctor.Report
	if err := json.Unmarshal(stdout.Bytes(), &report); err != nil {
		c.Fatalf("reading doctor's report: %v; it ended with %v: %s", err, runErr, &stderr)
	}
	problems = map[string]string{}
	for _, f := range report.Problems().Findings {
		problems[f.Check+" "+f.Outcome+" "+f.Object] = f.Found
	}
	return cmd.ProcessState.ExitCode(), problems
}

// command returns a command that runs as the cluster's administrator.
func (c *healthyCluster) command(program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(c.Context(), program, args...)
	cmd.Env = []string{"KUBECONFIG=" + c.kubeconfig}
	return cmd
}
