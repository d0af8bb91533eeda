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

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// protectKubeSystem imitates AKS Automatic and GKE Autopilot, which refuse their customers' writes to kube-system.
const protectKubeSystem = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: protect}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}
    resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE, UPDATE, DELETE], resources: ["*"], scope: Namespaced}]
  matchConditions:
  - name: customers
    expression: request.userInfo.username in ["` + framework.AdminUser + `", "` + framework.CoordinatorUser + `"]
  validations: [{expression: "false", reason: Forbidden, message: ` + managedNamespace + `}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: protect}
spec: {policyName: protect, validationActions: [Deny]}
`

const managedNamespace = "this namespace is managed"

// The chart installs and works where kube-system is protected. Only values that need a Role there are refused, and get it elsewhere.
func TestChartWithProtectedKubeSystem(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true}))
	h := newHelm(t, a.cluster)
	protection := h.objects(protectKubeSystem)
	for _, object := range protection {
		a.must(a.cluster.Apply(a.ctx, object))
	}
	probe := func() error {
		object := &corev1.ConfigMap{Namespace: metav1.NamespaceSystem, Name: "probe"}
		return a.cluster.Client().Create(a.ctx, object, client.DryRunAll)
	}
	a.waitForbidden(managedNamespace, probe)
	missedByDoctor := func(flags ...string) []checks.Finding {
		return slices.DeleteFunc(newExaminee(a, framework.AdminUser).examine(flags...).Findings, func(f checks.Finding) bool {
			return f.Outcome != "rights-missing"
		})
	}
	coordinates := func(flag string) {
		t.Helper()
		// This waits for readiness, which needs every permission.
		coordinator, err := a.node.StartCoordinator(a.ctx, framework.CoordinatorOptions{Args: []string{"--watch-pods", flag}})
		a.must(err)
		waitActive(t, a.ctx, coordinator)
		if lines := coordinator.LogLines("forbidden", metav1.NamespaceSystem); len(lines) > 0 {
			t.Errorf("with %s, the coordinator logs %q", flag, lines)
		}
		if missed := missedByDoctor(); len(missed) > 0 {
			t.Errorf("with %s, doctor finds %+v", flag, missed)
		}
		a.must(coordinator.Stop(a.ctx))
	}

	h.do("install", committedChart, "--create-namespace", "--set=pods.enabled=true,admissionPolicy.enabled=true")
	coordinates("--in-tree=yield")
	if len(missedByDoctor("--in-tree=replace")) == 0 {
		t.Error("doctor misses no permission for --in-tree=replace")
	}

	replace := []string{"upgrade", "lease-coordinator", committedChart, helmNamespace, "--reuse-values", "--set=extraArgs={--in-tree=replace}"}
	if _, err := h.try(h.program, replace...); err == nil || !strings.Contains(err.Error(), managedNamespace) {
		t.Fatalf("an upgrade that needs a Role in kube-system: %v", err)
	}
	for _, object := range protection {
		a.must(a.cluster.Client().Delete(a.ctx, object))
	}
	a.eventually("the end of the protection", func() bool { return probe() == nil })
	h.run(h.program, replace...)
	coordinates("--in-tree=replace")
}
