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
	"reflect"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/diff"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// releasedCharts has one commit for each shape of the values that Helm may have stored: see hack/chart/reuse.go.
var releasedCharts = []struct {
	commit string
	// setsUser says that the chart's default values have a user and a group.
	setsUser bool
}{
	{commit: "9c37711"},
	{commit: "2828494b913cf832b00a37a6ab546062a5d9b812", setsUser: true},
	{commit: "9d57fe7d079204fc1bb7bee848f1c6bd77848770"},
	{commit: "b9ac63f5dc81f985162db6857444a9b9a8211740"},
}

// helm upgrade --reuse-values from each released chart installs the same as the current chart does with these values.
func TestChartUpgrades(t *testing.T) {
	t.Parallel()
	heavy(t)
	for _, chart := range releasedCharts {
		t.Run(chart.commit[:7], func(t *testing.T) {
			h := newHelm(t, framework.New(t, framework.Options{NoAudit: true}))
			released := filepath.Join(h.folder, "released.tgz")
			h.run("sh", "-ec", `sources=$(hack/released.sh "$0"); go run -C "$sources" ./hack/chart -version=v0.0.1 -image=lease-coordinator:v0.0.1 "$1"`,
				chart.commit, released)
			values := "--set=replicaCount=3,admissionPolicy.enabled=true,config.inTree=replace,tolerations=null,resources.limits.memory=null"
			kept := ""
			if chart.setsUser {
				// The user has removed one default. --reuse-values keeps the other, although the current chart has dropped it.
				values += ",podSecurityContext.runAsUser=null"
				kept = "podSecurityContext.runAsGroup=65532"
			}
			h.do("install", released, "--create-namespace", values)

			for _, more := range []string{"", "pods.enabled=true,podDisruptionBudget.enabled=false,serviceAccount.annotations.a=b"} {
				h.do("upgrade", committedChart, "--reuse-values", "--set="+more)
				want := h.objects(h.do("template", committedChart, "--skip-tests", values, "--set="+kept, "--set="+more))
				got := h.objects(h.run(h.program, "get", "manifest", "lease-coordinator", helmNamespace))
				if !reflect.DeepEqual(got, want) {
					t.Errorf("after an upgrade with %q (-want +got):\n%s", more, diff.Diff(want, got))
				}
			}
			h.do("upgrade", committedChart, "--reset-then-reuse-values")
			if manifest := h.run(h.program, "get", "manifest", "lease-coordinator", helmNamespace); strings.Contains(manifest, "65532") {
				t.Error("--reset-then-reuse-values keeps the former user or group, which OpenShift refuses")
			}
			var quota corev1.ResourceQuota
			if err := h.cluster.Client().Get(t.Context(), criticalQuota, &quota); err != nil || len(quota.Spec.Hard) > 0 {
				t.Errorf("the quota still limits %v: %v", quota.Spec.Hard, err)
			}
		})
	}
}

var criticalQuota = client.ObjectKey{Namespace: framework.CoordinatorNamespace, Name: "lease-coordinator-critical-pods"}

// Where a cluster reserves the critical priority class, the chart's quota admits the coordinator's Pods, and limits nobody's.
func TestChartQuota(t *testing.T) {
	t.Parallel()
	admission := filepath.Join(t.TempDir(), "admission.yaml")
	if err := os.WriteFile(admission, []byte(`
apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
- name: ResourceQuota
  configuration:
    apiVersion: apiserver.config.k8s.io/v1
    kind: ResourceQuotaConfiguration
    limitedResources:
    - resource: pods
      matchScopes: [{scopeName: PriorityClass, operator: In, values: [system-cluster-critical]}]
`), 0o600); err != nil {
		t.Fatal(err)
	}
	cluster := framework.New(t, framework.Options{NoAudit: true, APIServerArgs: []string{"--admission-control-config-file=" + admission}})
	create := func(ctx context.Context, namespace string) error {
		return cluster.Client().Create(ctx, &corev1.Pod{
			Namespace: namespace, GenerateName: "add-on-",
			Spec: corev1.PodSpec{PriorityClassName: "system-cluster-critical", Containers: []corev1.Container{{Name: "work", Image: "work"}}},
		})
	}
	newHelm(t, cluster).do("install", committedChart, "--create-namespace")

	// As kube-controller-manager reports a namespace that has many critical Pods.
	var quota corev1.ResourceQuota
	if err := cluster.Client().Get(t.Context(), criticalQuota, &quota); err != nil {
		t.Fatal(err)
	}
	quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: corev1.ResourceList{corev1.ResourcePods: resource.MustParse("1M")}}
	if err := cluster.Client().Status().Update(t.Context(), &quota); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	// The admission plugin reads quotas from a cache.
	if err := framework.WaitFor(ctx, "a critical Pod is admitted", func(ctx context.Context) (bool, error) {
		return create(ctx, criticalQuota.Namespace) == nil, nil
	}); err != nil {
		t.Fatal(err)
	}
	for range 20 {
		if err := create(ctx, criticalQuota.Namespace); err != nil {
			t.Fatal(err)
		}
	}
	if err := create(ctx, metav1.NamespaceDefault); err == nil || !strings.Contains(err.Error(), "insufficient quota") {
		t.Errorf("a critical Pod in a namespace without a quota: %v", err)
	}
}

// The API server stores what the manifests say. If it fills a default into an atomic field, the field differs from the manifest
// for ever, and GitOps tools report drift. A second field manager then gets a conflict for the very same manifest.
func TestNoDrift(t *testing.T) {
	t.Parallel()
	h := newHelm(t, framework.New(t, framework.Options{NoAudit: true}))
	drift := func(object *unstructured.Unstructured) error {
		manifest, err := object.MarshalJSON()
		if err != nil {
			t.Fatal(err)
		}
		if err := h.cluster.Apply(t.Context(), object); err != nil {
			t.Fatal(err)
		}
		return h.cluster.Client().Patch(t.Context(), object, client.RawPatch(types.ApplyPatchType, manifest), client.FieldOwner("gitops"), client.DryRunAll)
	}
	read := func(text string) []*unstructured.Unstructured {
		objects, err := framework.ReadObjects(strings.NewReader(text))
		if err != nil {
			t.Fatal(err)
		}
		return objects
	}
	objects := read(h.do("template", committedChart, "--set=pods.enabled=true,admissionPolicy.enabled=true"))
	for _, install := range [][]string{{"config/default", "config/network-policy", "config/flow-control"}, {"config/namespaced"}, {"config/policy/requests"}} {
		if install[0] == "config/policy/requests" && h.cluster.Nodes[0].Binaries().Minor() < 36 {
			continue
		}
		more, err := framework.BuildKustomization(install[0], install[1:]...)
		if err != nil {
			t.Fatal(err)
		}
		// A binding's role cannot be changed, and config/namespaced has others under the same names.
		objects = append(objects, slices.DeleteFunc(more, func(o *unstructured.Unstructured) bool {
			return strings.HasSuffix(o.GetKind(), "RoleBinding") && slices.ContainsFunc(objects, func(p *unstructured.Unstructured) bool { return idOf(o) == idOf(p) })
		})...)
	}
	for _, object := range objects {
		if err := drift(object); err != nil {
			t.Errorf("%s: write out the defaults: %v", idOf(object), err)
		}
	}
	const withoutDefault = `
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: drifts}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: nothing}
subjects: [{kind: User, name: without-api-group}]
`
	if err := drift(read(withoutDefault)[0]); err == nil || !strings.Contains(err.Error(), ".subjects") {
		t.Errorf("drift is not noticed: %v", err)
	}
}

func idOf(o *unstructured.Unstructured) string {
	return fmt.Sprintf("%s %s/%s", o.GetKind(), o.GetNamespace(), o.GetName())
}

// objects returns the objects of a manifest by their kinds and names.
func (h *helm) objects(manifest string) map[string]*unstructured.Unstructured {
	h.t.Helper()
	list, err := framework.ReadObjects(strings.NewReader(manifest))
	if err != nil || len(list) == 0 {
		h.t.Fatalf("%d objects: %v", len(list), err)
	}
	objects := map[string]*unstructured.Unstructured{}
	for _, object := range list {
		objects[idOf(object)] = object
	}
	return objects
}
