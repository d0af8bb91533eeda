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
	"slices"
	"strings"
	"testing"

	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// uninstall refuses to strand a gated replica, and to delete the CRD of a policy that a deploy tool applies.
func TestUninstallRefuses(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{NoAudit: true}))
	a.must(a.cluster.ApplyKustomization(a.ctx, "config/crd"))
	ends := func(flag string, want int, says string, policies ...string) {
		t.Helper()
		if code, said := a.node.Leasectl(a.ctx, "uninstall", flag); code != want || !strings.Contains(singleSpaced(said), says) {
			t.Fatalf("uninstall %s exits with %d, want %d and %q:\n%s", flag, code, want, says, said)
		}
		for _, name := range []string{"applied", "mine"} {
			err := a.cluster.Client().Get(a.ctx, client.ObjectKey{Namespace: a.ns, Name: name}, a.policy(name, ""))
			if (err == nil) != slices.Contains(policies, name) {
				t.Fatalf("after uninstall %s, policy %s: %v", flag, name, err)
			}
		}
	}
	applied := a.policy("applied", "leases: [a]")
	applied.SetAnnotations(map[string]string{"meta.helm.sh/release-name": "orders"})
	gated := &coordinationv1beta1.LeaseCandidate{Namespace: a.ns, Name: "gated", Spec: coordinationv1beta1.LeaseCandidateSpec{
		LeaseName: "l", BinaryVersion: "1.34.0", EmulationVersion: "1.34.0", Strategy: v1alpha1.Group + "/NewestBinaryVersion", RenewTime: new(metav1.NowMicro()),
	}}
	a.createAll(applied, a.policy("mine", "leases: [b]"), gated)

	ends("--yes", 3, "would be left without a coordinator", "applied", "mine")
	a.must(a.cluster.Client().Delete(a.ctx, gated))
	lockless := framework.NewPod(a.ns, "coordinator", "1.0.0")
	lockless.Labels = map[string]string{snapshot.NameLabel: snapshot.CoordinatorName}
	a.must(a.cluster.ReportStarted(a.ctx, lockless))
	ends("--dry-run", 3, "still runs", "applied", "mine")
	a.must(a.cluster.Client().Delete(a.ctx, lockless))
	ends("--dry-run", 3, "delete LeasePolicy "+a.ns+"/mine", "applied", "mine")
	ends("--yes", 3, "Helm release orders", "applied")
	a.must(a.cluster.Client().Delete(a.ctx, applied))
	ends("--yes", 0, "delete CustomResourceDefinition leasepolicies."+v1alpha1.Group)
}
