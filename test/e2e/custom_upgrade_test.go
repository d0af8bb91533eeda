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
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

const oldestInCEL = `apiVersion: config.lease-coordinator.dev/v1alpha1
kind: CoordinatorConfiguration
customStrategies:
- {name: example.com/Oldest, prefer: ["semver(candidate.emulationVersion)", "semver(candidate.binaryVersion)"]}
`

// Adopted static Pods go through a skewed upgrade under a built-in strategy and under its equal in CEL. Their user sees the same.
func TestUpgradeUnderACustomStrategy(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{NoLeaseCandidateAPI: true})
	file := filepath.Join(t.TempDir(), "config.yaml")
	err := errors.Join(os.WriteFile(file, []byte(oldestInCEL), 0o600), cluster.ApplyKustomization(t.Context(), "config/crd"), cluster.InstallPods(t.Context()))
	if err != nil {
		t.Fatal(err)
	}
	c := startCoordinators(t, t.Context(), cluster.Nodes[0], 1, "--watch-pods", "--config="+file)[0]
	var builtIn, custom []string
	var both together
	both.run(t, "built in", func(t *testing.T) { builtIn = newArenaOn(t, cluster).upgradeUnder(c, "OldestEmulationVersion") })
	both.run(t, "custom", func(t *testing.T) { custom = newArenaOn(t, cluster).upgradeUnder(c, "example.com/Oldest") })
	if both.Wait(); !slices.Equal(builtIn, custom) || !slices.Contains(custom, "leader-too-new") {
		t.Errorf("built in: %q\ncustom:   %q", builtIn, custom)
	}
}

// upgradeUnder checks the metrics of each step. It returns doctor's warnings while the leader is too new, and then the leaders.
func (a *arena) upgradeUnder(c *framework.Coordinator, strategy string) (seen []string) {
	start := func(node, version string) (*framework.Candidate, *corev1.Pod) {
		pod := framework.NewStaticPod(a.ns, "l", node, version)
		a.must(a.cluster.ReportStarted(a.ctx, pod))
		return a.candidate(node+aUUID, "1.34", func(o *framework.CandidateOptions) {
			cellDurations(o)
			o.Plain, o.ReleaseOnCancel = true, true
		}), pod
	}
	gauge := func(name string, want float64, labels ...string) {
		a.waitScrape(c, fmt.Sprint(name, labels, " is ", want), func(s scrape) bool { return s.sum(name, append(a.labels(), labels...)...) == want })
	}
	upgraded, _ := start("cp-1", "1.34.3")
	a.waitLeader(upgraded.Identity, patience)
	old, oldPod := start("cp-2", "1.33.4")
	policy := a.policy("l", "leases: [l], preemption: Never, pods: {selector: {matchLabels: {component: l}}}, strategy: "+strategy)
	a.createAll(policy)
	gauge("lease_version_skew", 1)
	gauge("lease_mixed_versions", 1)
	a.prints(0, "Led 1.34.3 1.33.4", "list", a.lease, "--include-plain=false")
	for _, f := range newExaminee(a, framework.AdminUser).examine().Findings {
		if strings.HasSuffix(f.Object, a.lease) && f.Severity == checks.Warning {
			seen = append(seen, f.Outcome)
		}
	}

	a.patch(policy, `{"spec": {"preemption": null}}`)
	a.waitLeader(old.Identity, patience)
	gauge("lease_leader_version_info", 1, `version="1.33.4"`)
	gauge("lease_version_skew", 0)
	a.annotateLease(map[string]any{v1alpha1.HandoffToAnnotation: "l-cp-1"})
	a.eventually("the refusal of a newer leader", func() bool { return a.get().Annotations[v1alpha1.HandoffToAnnotation] == "" })
	a.prints(0, "Led 1.33.4", "list", a.lease)

	a.must(old.Terminate(a.ctx))
	a.must(a.cluster.Client().Delete(a.ctx, oldPod, client.GracePeriodSeconds(0)))
	a.waitLeader(upgraded.Identity, patience)
	gauge("lease_mixed_versions", 0)
	a.waitScrape(c, "both changes are counted", func(s scrape) bool {
		return maps.Equal(s.by("leader_changes_total", "reason", a.labels()...), map[string]float64{"TermEnded": 1, "Released": 1})
	})
	gauge("skew_preventions_total", 1)
	return append(seen, a.leaders()...)
}
