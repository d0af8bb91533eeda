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
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// What unadopt leaves is healthy, outlasts a policy of the Lease's name, and gives way to the user's next policy.
func TestUnadoptUnderStandingAdoption(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, clusterForPolicies(t))
	startCoordinators(t, a.ctx, a.node, 1, "--watch-pods")
	a.deployed("web")
	const pods = "pods: {selector: {matchLabels: {app: web}}}"
	for _, name := range []string{"first", "second"} {
		a.renew(a.heldLease(name, "web-r1-a"+aUUID))
	}
	shared := a.policy("first", "leases: [first, second], "+pods)
	shared.SetLabels(map[string]string{v1alpha1.StandingAdoptionLabel: "true"})
	a.createAll(shared)
	a.waitPolicy("first", v1alpha1.PolicyCoordinated, "")

	for _, lease := range []string{"first", "second"} {
		a.prints(0, "", "unadopt", a.ns+"/"+lease, "--yes")
	}
	for _, name := range []string{"first.unadopted", "second"} {
		a.waitReadiness(name, true, v1alpha1.PolicyNoCandidates, "keeps standing adoption off")
	}
	a.prints(0, "Healthy", "status")

	a.createAll(a.policy("mine", "leases: [second], "+pods))
	a.waitPolicy("mine", v1alpha1.PolicyCoordinated, "")
	a.prints(0, "is adopted", "adopt", a.ns+"/first", "--yes")
	a.prints(0, "Healthy", "status", "--wait=30s")
}

// A namespace that refuses its policy is skipped, but a permission that the adopter lacks is a failure.
func TestStandingAdoptionBesideARefusal(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, clusterForPolicies(t))
	startCoordinators(t, a.ctx, a.node, 1, "--watch-pods")
	a.deployed("web")
	a.renew(a.heldLease("l", "web-r1-a"+aUUID))
	none := corev1.ResourceList{"count/leasepolicies." + v1alpha1.Group: resource.MustParse("0")}
	quota := &corev1.ResourceQuota{Namespace: a.ns, Name: "none", Spec: corev1.ResourceQuotaSpec{Hard: none}}
	a.createAll(quota)
	quota.Status = corev1.ResourceQuotaStatus{Hard: none, Used: none}
	a.must(a.cluster.Client().Status().Update(a.ctx, quota))

	adopter, err := a.node.StartAdopter(a.ctx)
	a.must(err)
	a.eventually("the refusal", func() bool { return len(adopter.LogLines("Lease skipped", "exceeded quota")) > 0 })
	if failures := adopter.LogLines("has failed", "quota"); len(failures) > 0 {
		t.Errorf("the refusal counts as a failure: %s", failures)
	}

	a.patch(&rbacv1.ClusterRole{Name: "lease-coordinator-adopter"}, `{"rules": [{"apiGroups": ["*"], "resources": ["*"], "verbs": ["get", "list"]}]}`)
	a.must(adopter.Terminate(a.ctx))
	a.must(adopter.Start())
	a.eventually("the failure", func() bool { return len(adopter.LogLines("has failed", "cannot create")) > 0 })
}
