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
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// The last release's chart leaves a strategy ignored where the gate is on. An upgrade with the same values applies it, and a rollback
// gives the lease back to the in-tree coordinator.
func TestChartAppliesTheStrategyToGatedLeases(t *testing.T) {
	t.Parallel()
	heavy(t)
	a := newArenaOn(t, framework.New(t, framework.Options{CoordinatedLeaderElection: true}))
	a.lease = "kube-system/kube-scheduler"
	a.record(metav1.NamespaceSystem)
	h := newHelm(t, a.cluster)
	releasedTree, err := framework.ReleasedTree(a.ctx)
	a.must(err)
	releasedCoordinator, err := framework.BuildReleased(a.ctx, "cmd/coordinator")
	a.must(err)
	var running *framework.Coordinator
	// As a Deployment does, roll stops the old Pod once the new one is ready.
	roll := func(binary string) {
		var deployed corev1.ConfigMap
		a.must(a.cluster.Client().Get(a.ctx, client.ObjectKey{Namespace: framework.CoordinatorNamespace, Name: "lease-coordinator"}, &deployed))
		file := filepath.Join(t.TempDir(), "config.yaml")
		a.must(os.WriteFile(file, []byte(deployed.Data["config.yaml"]), 0o600))
		next, err := a.node.StartCoordinator(a.ctx, framework.CoordinatorOptions{Binary: binary, Args: []string{"--config=" + file}})
		a.must(err)
		if running != nil {
			a.must(running.Stop(a.ctx))
		}
		running = next
	}
	scheduler := func(host, emulation string) *framework.Process {
		c, err := a.node.StartScheduler(a.ctx, framework.ComponentOptions{Host: host, EmulationVersion: emulation})
		a.must(err)
		return c.Process
	}
	const values = `--set-json=config={"strategy": "example.com/Second", "customStrategies": [{"name": "example.com/Second", "prefer": ["candidate.node == 'cp-2' ? 0 : 1"]}]}`
	expectTerms := func(want int) {
		t.Helper()
		// A needless hand-off would begin within an election and a retry period.
		a.observe(10 * time.Second)
		if terms := a.rec.Timeline().Leaders(a.lease); len(terms) != want {
			t.Errorf("the terms are %v, want %d", terms, want)
		}
	}

	h.do("install", filepath.Join(releasedTree, committedChart), "--create-namespace", values)
	roll(releasedCoordinator)
	oldest := scheduler("cp-1", a.node.Binaries().Previous())
	a.waitProcess(oldest, time.Time{}, patience)
	preferred := scheduler("cp-2", "")
	expectTerms(1)
	code, out := a.leasectlAsAdmin("status")
	if _, list := a.leasectlAsAdmin("list", "-o=json"); code == 0 || !strings.Contains(out, "OldestEmulationVersion") || !strings.Contains(list, `"strategy": "OldestEmulationVersion"`) {
		t.Errorf("while the strategy is ignored, status exits with %d:\n%s\n%s", code, out, list)
	}

	if notes := h.do("upgrade", committedChart, "--reset-then-reuse-values"); !strings.Contains(notes, "--in-tree=replace, because a strategy is set") {
		t.Errorf("the notes are\n%s", notes)
	}
	roll("")
	a.waitProcess(preferred, time.Time{}, 2*patience)
	expectTerms(2)

	rolledBack := time.Now()
	h.do("rollback")
	roll(releasedCoordinator)
	a.waitProcess(oldest, rolledBack, 2*patience)
	expectTerms(3)
	a.safe()
}
