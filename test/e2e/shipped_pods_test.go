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
	"cmp"
	"context"
	"path/filepath"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// shippedPods returns the Pods of the Deployments in the chart and in all kustomizations, by where they come from.
func shippedPods(t *testing.T, h *helm) map[string]corev1.PodSpec {
	t.Helper()
	pods := map[string]corev1.PodSpec{}
	add := func(source string, object *unstructured.Unstructured) {
		if object.GetKind() != "Deployment" {
			return
		}
		var d appsv1.Deployment
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &d); err != nil {
			t.Fatal(err)
		}
		pods[source+" "+d.Name] = d.Spec.Template.Spec
	}
	for _, object := range h.objects(h.do("template", committedChart)) {
		add(committedChart, object)
	}
	for _, install := range installs {
		objects, err := framework.BuildKustomization(install.folder, install.components...)
		if err != nil {
			t.Fatal(err)
		}
		for _, object := range objects {
			add(strings.Join(append([]string{install.folder}, install.components...), "+"), object)
		}
	}
	return pods
}

// restrictedV2 imitates what OpenShift's security context constraint of that name asks beyond the restricted Pod Security
// Standard: a user or an fsGroup must be from the range of the namespace. Unlike OpenShift, it fills in none.
const restrictedV2 = `
apiVersion: v1
kind: Namespace
metadata:
  name: project
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: restricted-v2}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  validations:
  - message: outside the range of the namespace
    expression: >-
      ([object.spec.?securityContext.?runAsUser, object.spec.?securityContext.?fsGroup] +
      (object.spec.containers + object.spec.?initContainers.orValue([])).map(c, c.?securityContext.?runAsUser))
      .all(id, !id.hasValue() || id.value() >= 1000570000 && id.value() < 1000580000)
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: restricted-v2}
spec: {policyName: restricted-v2, validationActions: [Deny]}
`

// An imitation of OpenShift's admission takes every Pod that we ship, under a quota on requests, and no probe takes a slow node for a dead process.
func TestShippedPods(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{NoAudit: true}))
	h := newHelm(t, a.cluster)
	admission, err := framework.ReadObjects(strings.NewReader(restrictedV2))
	a.must(err)
	a.must(a.cluster.Apply(a.ctx, admission...))
	admit := func(ctx context.Context, spec corev1.PodSpec) error {
		return a.cluster.Client().Create(ctx, &corev1.Pod{Namespace: "project", Name: "p", Spec: spec}, client.DryRunAll)
	}
	pods := shippedPods(t, h)
	fixed := pods[committedChart+" lease-coordinator"]
	fixed = *fixed.DeepCopy()
	fixed.SecurityContext.RunAsUser = new(int64(framework.ImageUser))
	a.eventually("a Pod with a fixed user is refused", func() bool {
		err := admit(a.ctx, fixed)
		return err != nil && strings.Contains(err.Error(), "outside the range")
	})
	awaitQuota := func(refused corev1.PodSpec) {
		a.eventually("the quota refuses a Pod", func() bool {
			err := admit(a.ctx, refused)
			return err != nil && strings.Contains(err.Error(), "failed quota")
		})
	}
	createQuota(a, "requests", corev1.ResourceRequestsCPU, corev1.ResourceRequestsMemory)
	fixed.SecurityContext.RunAsUser = nil
	fixed.Containers[0].Resources = corev1.ResourceRequirements{}
	awaitQuota(fixed)
	for source, pod := range pods {
		if folder, _, _ := strings.Cut(source, " "); folder == "config/samples/exec" || folder == "config/samples/sidecar" {
			// Their stand-ins for the user's image would run as root elsewhere. The manual says to remove these.
			pod.SecurityContext.RunAsUser, pod.SecurityContext.RunAsGroup = nil, nil
		}
		if err := admit(a.ctx, pod); err != nil {
			t.Errorf("%s: %v", source, err)
		}
		probesArePatient(t, source, pod)
	}
	createQuota(a, "limits", corev1.ResourceLimitsCPU, corev1.ResourceLimitsMemory)
	wrapped := pods["config/samples/exec example-exec"]
	awaitQuota(wrapped)
	// The manual says to add these, and nothing else.
	wrapped.Containers[0].Resources.Limits = wrapped.Containers[0].Resources.Requests
	if err := admit(a.ctx, wrapped); err != nil {
		t.Errorf("the sample of exec, with limits for the program: %v", err)
	}
	const static = "config/static-pod/lease-coordinator.yaml"
	probesArePatient(t, static, runOf(t, "", readObjects(t, filepath.Join(h.root, static))).pod)
}

// createQuota makes every container in the namespace "project" state these resources.
func createQuota(a *arena, name string, resources ...corev1.ResourceName) {
	quota := &corev1.ResourceQuota{Namespace: "project", Name: name}
	hard, used := corev1.ResourceList{}, corev1.ResourceList{}
	for _, r := range resources {
		hard[r] = resource.MustParse("8Gi")
		used[r] = resource.Quantity{}
	}
	quota.Spec.Hard = hard
	a.must(a.cluster.Client().Create(a.ctx, quota))
	// Admission goes by the status, and no controller runs that would write it.
	quota.Status = corev1.ResourceQuotaStatus{Hard: hard, Used: used}
	a.must(a.cluster.Client().Status().Update(a.ctx, quota))
}

func probesArePatient(t *testing.T, source string, pod corev1.PodSpec) {
	t.Helper()
	seconds := func(n int32) time.Duration { return time.Duration(n) * time.Second }
	for _, c := range append(pod.InitContainers, pod.Containers...) {
		for kind, probe := range map[string]*corev1.Probe{"startup": c.StartupProbe, "liveness": c.LivenessProbe, "readiness": c.ReadinessProbe} {
			if probe != nil && seconds(probe.TimeoutSeconds) < 5*time.Second {
				t.Errorf("%s: the %s probe of %s waits only %d s", source, kind, c.Name, cmp.Or(probe.TimeoutSeconds, 1))
			}
		}
		if c.Name != "coordinator" {
			continue
		}
		if p := c.LivenessProbe; p == nil || seconds(p.TimeoutSeconds*p.FailureThreshold) < time.Minute {
			t.Errorf("%s: a coordinator that stalls for less than a minute is killed: %v", source, p)
		}
		if p := c.StartupProbe; p == nil || seconds(p.PeriodSeconds*p.FailureThreshold) < 5*time.Minute {
			t.Errorf("%s: a coordinator has less than five minutes to start: %v", source, p)
		}
	}
}
