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
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/test/framework"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
	"github.com/lease-coordinator/coordinator/test/upgrade"
)

// TestRunbook: with the commands of docs/tasks/upgrade-runbook.md, no component leads when it is restarted for its upgrade.
func TestRunbook(t *testing.T) {
	t.Parallel()
	heavy(t)
	cluster := clusterToUpgrade(t, nil)
	// With the components' own renew deadline: nobody leads whose kube-apiserver restarts.
	script, err := upgrade.New(t.Context(), cluster, upgrade.Options{Runbook: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("timeline:\n%s", script.Recorder.Timeline())
		}
	})
	timeline := script.Recorder.Timeline()
	if leader, _ := timeline.Leader(script.Components[0].Lease); !strings.HasPrefix(leader.Identity, leader.Process.Node+"_") {
		t.Skipf("only root can give each node a name of its own: %s is on %s", leader.Identity, leader.Process.Node)
	}

	r := newReader(t, cluster.Nodes[0], "docs/tasks/upgrade-runbook.md")
	// This coordinator has no Pod that doctor could find.
	r.types("## Before you begin", "--problems-only", "--problems-only --in-tree=replace --coordinator-user="+framework.CoordinatorUser)
	r.types("in which order of the nodes leadership changes least", "cp-1", "n1", "cp-2", "n2", "cp-3", "n3")
	upgraded := 0
	if err := script.Upgrade(t.Context(), func(ctx context.Context, i int, apiServer, components func(context.Context) error) error {
		upgraded++
		name := cluster.Nodes[i].Name
		switch upgraded {
		case 1:
			script.Draining(i)
			r.types("Move leadership off the node", "cp-1", name)
		case upgrade.Nodes:
			script.Draining(i)
			r.types("Then step 1 is:", "cp-3", name)
		default:
			// As the demo does it.
			return script.Drained(ctx, i, apiServer, components)
		}
		if err := apiServer(ctx); err != nil {
			return err
		}
		if err := components(ctx); err != nil {
			return err
		}
		r.types("Let the node lead again", "cp-1", name)
		return nil
	}); err != nil {
		t.Fatal(err)
	}

	for _, verdict := range script.Judge() {
		// Components talk to the kube-apiserver of their own node, as those of kubeadm do.
		verdict.Violations = slices.DeleteFunc(verdict.Violations, func(v framework.SkewViolation) bool { return v.APIServer.Node != v.Leader.Process.Node })
		if err := verdict.Err(); err != nil {
			t.Error(err)
		}
		for _, c := range verdict.Changes {
			t.Logf("%s: %s -> %s, %.1fs leaderless: %s", verdict.Component, c.From, c.To, c.Leaderless.Seconds(), c.Because)
			if !strings.HasPrefix(c.Because, "operator drained") {
				t.Errorf("%s led until %s", c.From, c.Because)
			}
		}
	}
}

// TestRunbookFlags: the ClusterConfiguration of docs/tasks/upgrade-runbook.md has the flags of config/samples/kubeadm.
func TestRunbookFlags(t *testing.T) {
	t.Parallel()
	page, err := guide.Read("docs/tasks/upgrade-runbook.md")
	if err != nil {
		t.Fatal(err)
	}
	type component struct {
		ExtraArgs []struct{ Name, Value string }
	}
	var configuration struct {
		APIServer, ControllerManager, Scheduler component
	}
	for _, sentence := range []string{"Begin with kube-apiserver:", "Do the same for the other components last"} {
		block, err := page.Block(sentence, "yaml")
		if err != nil {
			t.Fatal(err)
		}
		if err := yaml.Unmarshal([]byte(block), &configuration); err != nil {
			t.Fatal(err)
		}
	}
	root, err := framework.RepositoryRoot()
	if err != nil {
		t.Fatal(err)
	}
	for name, component := range map[framework.ProcessKind]component{
		framework.APIServerKind: configuration.APIServer, framework.ControllerManagerKind: configuration.ControllerManager, framework.SchedulerKind: configuration.Scheduler,
	} {
		content, err := os.ReadFile(filepath.Join(root, "config", "samples", "kubeadm", string(name)+"0+json.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		var patches []struct{ Value string }
		if err := yaml.Unmarshal(content, &patches); err != nil {
			t.Fatal(err)
		}
		var want, got []string
		for _, p := range patches {
			want = append(want, p.Value)
		}
		for _, arg := range component.ExtraArgs {
			got = append(got, "--"+arg.Name+"="+arg.Value)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s has %q, and %q by the patch", name, got, want)
		}
	}
}
