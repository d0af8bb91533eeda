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
	"time"

	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
)

// TestRunbook: with the commands of docs/tasks/upgrade-runbook.md, no component leads when it is restarted for its upgrade, and no
// leader is newer than any kube-apiserver. No kubelet reports exits here, so test/kind's TestUpgrade judges the time without a leader.
func TestRunbook(t *testing.T) {
	t.Parallel()
	heavy(t)
	cluster := identifiedCluster(t, upgrade.Nodes)
	// Without a load balancer, the last node's leaders have to outlast the restart of its kube-apiserver.
	_, deadline := cluster.Endurance()
	script, err := upgrade.New(t.Context(), cluster, upgrade.Options{Runbook: true, RenewDeadline: deadline})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("timeline:\n%s", script.Recorder.Timeline())
		}
	})
	r := newReader(t, cluster.Nodes[0], "docs/tasks/upgrade-runbook.md")
	r.waits = deadline
	// This coordinator has no Pod that doctor could find.
	r.types("## Before you begin", "--problems-only", "--problems-only --in-tree=replace --coordinator-user="+framework.CoordinatorUser)
	r.types("in which order of the nodes leadership changes least", "cp-1", "n1", "cp-2", "n2", "cp-3", "n3")
	if err := script.Upgrade(t.Context(), func(ctx context.Context, i int, apiServer, components func(context.Context) error) error {
		name := cluster.Nodes[i].Name
		// A leader that is told to yield stops after its renew deadline.
		patient := "--yes --timeout " + (deadline + time.Minute).String()
		if i < upgrade.Nodes-1 {
			script.Draining(i)
			r.types("Move leadership off the node", "cp-1", name, "--yes", patient)
		}
		if err := apiServer(ctx); err != nil {
			return err
		}
		if i == upgrade.Nodes-1 {
			script.Draining(i)
			r.types("Then step 1 is:", "cp-3", name, "--yes", patient)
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

// TestRunbookFlags: the gates and the runbook's optional setting are the flags of config/samples/kubeadm.
func TestRunbookFlags(t *testing.T) {
	t.Parallel()
	var configuration guide.Flags
	for _, block := range []struct{ path, sentence string }{
		{"docs/tasks/feature-gates.md", "## Turn on the gates"},
		{"docs/tasks/upgrade-runbook.md", "A shorter retry period is optional"},
	} {
		page, err := guide.Read(block.path)
		if err != nil {
			t.Fatal(err)
		}
		flags, err := page.FlagsAfter(block.sentence)
		if err != nil {
			t.Fatal(err)
		}
		configuration = configuration.With(flags)
	}
	root, err := framework.RepositoryRoot()
	if err != nil {
		t.Fatal(err)
	}
	for name, component := range map[framework.ProcessKind]guide.ComponentFlags{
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
