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

package main

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/hack/internal/manifests"
)

const (
	root      = "../.."
	committed = root + "/charts/lease-coordinator"
	image     = "registry.example.com:5000/lease-coordinator:v1.2.3"
	// namespace is not the one of config/.
	namespace = "elsewhere"
)

func writeChart(t *testing.T) string {
	t.Helper()
	files, err := makeChart(filepath.Join(root, "config"), edition{version: "v1.2.3", image: image})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "chart.tgz")
	if err := write(file, files); err != nil {
		t.Fatal(err)
	}
	return file
}

// buildHelm returns the path of the program.
var buildHelm = sync.OnceValues(func() (string, error) {
	out, err := exec.Command(filepath.Join(root, "hack/tool.sh"), "helm").Output()
	return strings.TrimSpace(string(out)), err
})

// helmTemplate returns what Helm would install.
func helmTemplate(t *testing.T, chart string, flags ...string) ([]byte, error) {
	t.Helper()
	helm, err := buildHelm()
	if err != nil {
		t.Fatal("building helm: ", err)
	}
	cmd := exec.CommandContext(t.Context(), helm, append([]string{"template", "coordinator", chart, "--skip-tests", "--namespace=" + namespace}, flags...)...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, &stderr)
	}
	return out, nil
}

// kustomization is a folder of config/, with the components that an overlay adds.
type kustomization struct {
	folder     string
	components []string
}

var base = kustomization{folder: "default"}

// Values choose what else a kustomization would.
func TestTemplatesAreWhatKustomizeBuilds(t *testing.T) {
	for name, test := range map[string]struct {
		value string
		same  []kustomization
		// but changes an object of the kustomizations, or leaves it out.
		but func(object runtime.Object) (keep bool)
	}{
		"by default":        {same: []kustomization{base}},
		"a ServiceMonitor":  {value: "prometheus.monitor=ServiceMonitor", same: []kustomization{{"default", []string{"prometheus"}}}},
		"a PodMonitor":      {value: "prometheus.monitor=PodMonitor", same: []kustomization{{"default", []string{"prometheus/pod-monitor"}}}},
		"Pods":              {value: "pods.enabled=true", same: []kustomization{{"default", []string{"pods"}}}},
		"a guard":           {value: "pods.enabled=true,guard.enabled=true", same: []kustomization{{"default", []string{"pods", "guard"}}}},
		"standing adoption": {value: "adopt.enabled=true", same: []kustomization{{"default", []string{"pods", "adopt"}}}},
		"a dashboard":       {value: "dashboard.enabled=true", same: []kustomization{{"default", []string{"prometheus/dashboard"}}}},
		"a NetworkPolicy":   {value: "networkPolicy.enabled=true", same: []kustomization{{"default", []string{"network-policy"}}}},
		"flow control":      {value: "flowControl.enabled=true", same: []kustomization{{"default", []string{"flow-control"}}}},
		"admission policy":  {value: "admissionPolicy.enabled=true", same: []kustomization{base, {folder: "policy/leases"}}},
		"in-tree replaced": {
			value: "extraArgs={--in-tree=replace}", same: []kustomization{base},
			but: func(object runtime.Object) bool {
				if deployment, ok := object.(*appsv1.Deployment); ok {
					container := &deployment.Spec.Template.Spec.Containers[0]
					container.Args = append(container.Args, "--in-tree=replace")
				}
				return true
			},
		},
		"no definitions": {
			value: "crds.enabled=false", same: []kustomization{base},
			but: func(object runtime.Object) bool { return kindOf(object) != "CustomResourceDefinition" },
		},
		"no priority": {
			value: "priorityClassName=", same: []kustomization{base},
			but: func(object runtime.Object) bool {
				if deployment, ok := object.(*appsv1.Deployment); ok {
					deployment.Spec.Template.Spec.PriorityClassName = ""
				}
				return kindOf(object) != "ResourceQuota"
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := helmTemplate(t, committed, "--set="+test.value, "--set=image.tag=v1.2.3,image.repository="+strings.TrimSuffix(image, ":v1.2.3"))
			if err != nil {
				t.Fatal(err)
			}
			want := build(t, test.same, test.but)
			// An overlay may add --in-tree=replace, so a kustomization always has the permissions for it.
			if !strings.Contains(test.value, "replace") {
				maps.DeleteFunc(want, func(id, _ string) bool { return slices.Contains(inTreeLockObjects, id) })
			}
			// The chart's admission policies have names of their own, so that a user's copy can stand beside them.
			compare(t, read(t, bytes.ReplaceAll(got, []byte("lease-coordinator-helm-"), []byte("lease-coordinator-")), nil), want)
		})
	}
}

func TestNoNameOfConfigPolicy(t *testing.T) {
	chart := rendered(t, committed, "--set=admissionPolicy.enabled=true")
	for id := range build(t, []kustomization{{folder: "policy"}}, nil) {
		if chart[id] != "" {
			t.Errorf("both have %s", id)
		}
	}
}

// The manual's objects for Flux and Argo CD name the chart, and have values that turn standing adoption on.
func TestManyClusters(t *testing.T) {
	page, err := os.ReadFile(root + "/docs/tasks/deploy.md")
	if err != nil {
		t.Fatal(err)
	}
	for kind, fields := range map[string]struct{ chart, values []string }{
		"HelmRelease": {[]string{"spec", "chart", "spec", "chart"}, []string{"spec", "values"}},
		"Application": {[]string{"spec", "source", "path"}, []string{"spec", "source", "helm", "valuesObject"}},
	} {
		var object unstructured.Unstructured
		if err := yaml.Unmarshal(regexp.MustCompile("apiVersion: .*\nkind: "+kind+"\n[^`]*").Find(page), &object); err != nil {
			t.Fatal(err)
		}
		chart, _, errChart := unstructured.NestedString(object.Object, fields.chart...)
		values, _, errValues := unstructured.NestedMap(object.Object, fields.values...)
		text, err := yaml.Marshal(values)
		file := filepath.Join(t.TempDir(), "values.yaml")
		if err := errors.Join(errChart, errValues, err, os.WriteFile(file, text, 0o600)); err != nil {
			t.Fatal(err)
		}
		adopter := rendered(t, filepath.Join(root, chart), "--values="+file)["Deployment "+namespace+"/lease-coordinator-adopter"]
		if !strings.Contains(adopter, "registry.example.com/lease-coordinator:dev") {
			t.Errorf("%s: the adopter is %q", kind, adopter)
		}
	}
}

var inTreeLockObjects = []string{"Role kube-system/lease-coordinator-in-tree-lock", "RoleBinding kube-system/lease-coordinator-in-tree-lock"}

func TestOtherNamespacesOnlyIfNeeded(t *testing.T) {
	for values, needed := range map[string]bool{
		"pods.enabled=true,admissionPolicy.enabled=true,prometheus.monitor=PodMonitor": false,

		"extraArgs={--in-tree=yield,--kubeconfig=/a,--shard=$(SHARD)}": false,

		"extraVolumeMounts[0].name=a,extraVolumeMounts[0].mountPath=/etc/a":                             false,
		"extraVolumeMounts[0].name=a,extraVolumeMounts[0].mountPath=/etc/lease-coordinator/config.yaml": true,

		"config.inTree=null":                    false,
		"config.inTree=replace":                 true,
		"config.namespaces={" + namespace + "}": true,
		"extraArgs={--in-tree=replace}":         true,
		"extraArgs={-v=2,--in-tree,replace}":    true,
		"extraArgs={--in-tree=$(MODE)}":         true,
		"extraArgs={--in-tree,$(MODE)}":         true,
		"extraArgs={--config=/etc/mine.yaml}":   true,
		"extraArgs={--config,/etc/mine.yaml}":   true,
	} {
		var got, want []string
		if needed {
			want = inTreeLockObjects
		}
		for _, id := range slices.Sorted(maps.Keys(rendered(t, committed, "--set="+values))) {
			if !strings.Contains(id, " /") && !strings.Contains(id, " "+namespace+"/") {
				got = append(got, id)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: other namespaces have %q, want %q", values, got, want)
		}
	}
}

// With namespaces, the coordinator has the rights of config/namespaced, and no others.
func TestNamespacesHaveRoles(t *testing.T) {
	isRole := func(object runtime.Object) bool { return strings.HasPrefix(kindOf(object), "Role") }
	chart := writeChart(t)
	got, err := helmTemplate(t, chart, "--set=config.namespaces={"+namespace+"}")
	if err != nil {
		t.Fatal(err)
	}
	compare(t, read(t, got, isRole), build(t, []kustomization{{folder: "namespaced"}}, isRole))
	for id := range read(t, got, nil) {
		if id == "ClusterRole /lease-coordinator" || id == "ClusterRoleBinding /lease-coordinator" {
			t.Errorf("there is a %s", id)
		}
	}
}

func TestTwoReleasesShareNoObject(t *testing.T) {
	first := rendered(t, committed, "--set=fullnameOverride=a,config.shard=1/2")
	for id := range rendered(t, committed, "--set=fullnameOverride=b,config.shard=2/2,crds.enabled=false") {
		if first[id] != "" {
			t.Errorf("both have %s", id)
		}
	}
}

// The kinds outlast the release, and with them the tenants' roles and the admission check of those.
func TestWhatUninstallKeeps(t *testing.T) {
	stream, err := helmTemplate(t, committed, "--set=pods.enabled=true,admissionPolicy.enabled=true,nameOverride=mine")
	if err != nil {
		t.Fatal(err)
	}
	var kept []string
	for document := range strings.SplitSeq(string(stream), "\n---\n") {
		if strings.Contains(document, resourcePolicy+": keep") {
			kept = slices.AppendSeq(kept, maps.Keys(read(t, []byte(document), nil)))
		}
	}
	slices.Sort(kept)
	want := []string{
		"ClusterRole /mine-tenant-edit", "ClusterRole /mine-tenant-view",
		"CustomResourceDefinition /leasecandidates.lease-coordinator.dev", "CustomResourceDefinition /leasehistories.lease-coordinator.dev",
		"CustomResourceDefinition /leasepolicies.lease-coordinator.dev",
		"ValidatingAdmissionPolicy /mine-tenant-policies", "ValidatingAdmissionPolicyBinding /mine-tenant-policies",
	}
	if !slices.Equal(kept, want) {
		t.Errorf("got  %q\nwant %q", kept, want)
	}
}

func TestNoQuotaInKubeSystem(t *testing.T) {
	got, err := helmTemplate(t, writeChart(t), "--namespace=kube-system")
	if err != nil {
		t.Fatal(err)
	}
	for id := range read(t, got, nil) {
		if strings.HasPrefix(id, "ResourceQuota ") {
			t.Errorf("there is a %s", id)
		}
	}
}

func TestSchemaRefuses(t *testing.T) {
	chart := writeChart(t)
	for value, want := range map[string]string{
		"replicaCount=two":                      "at '/replicaCount': got string, want null or integer",
		"replicas=3":                            "additional properties 'replicas' not allowed",
		"prometheus.monitor=yes":                "at '/prometheus/monitor': value must be one of '', 'ServiceMonitor', 'PodMonitor'",
		"image=coordinator:v1":                  "at '/image': got string, want null or object",
		"config=inTree":                         "at '/config': got string, want null or object",
		"config.intree=replace":                 "at '/config': additional properties 'intree' not allowed",
		"config.inTree=both":                    "at '/config/inTree'",
		"config.election.minTerm=soon":          "at '/config/election/minTerm'",
		"config.adoptedLeases[0].lease=a/b":     "needs pods.enabled",
		"config.health.bindAddress=localhost:1": "so that the kubelet can probe it",
		"config.dryRun=perhaps":                 "at '/config/dryRun': got string, want null or boolean",

		"prometheus.monitor=PodMonitor,config.metrics.bindAddress=127.0.0.1:8443": "so that prometheus.monitor can reach it",

		"guard.enabled=true": "guard.enabled needs pods.enabled",
		"guard.enabled=true,pods.enabled=true,config.ignoreCordons=true":                                 "cannot be combined with config.ignoreCordons",
		"guard.enabled=true,pods.enabled=true,guard.tolerations[0].operator=Exists":                      "must not tolerate a cordon",
		"guard.enabled=true,pods.enabled=true,guard.tolerations[0].key=node.kubernetes.io/unschedulable": "must not tolerate a cordon",
	} {
		if _, err := helmTemplate(t, chart, "--set="+value); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", value, err, want)
		}
	}
}

func TestChartNeedsAVersionAndATag(t *testing.T) {
	for _, test := range []struct{ version, image string }{
		{"latest", image},
		{"v1.2.3", "lease-coordinator"},
		{"v1.2.3", "registry.example.com:5000/lease-coordinator"},
		{"v1.2.3", "lease-coordinator@sha256:abc"},
	} {
		if _, err := makeChart(filepath.Join(root, "config"), edition{version: test.version, image: test.image}); err == nil {
			t.Errorf("version %s with image %s is accepted", test.version, test.image)
		}
	}
}

// build returns the objects of kustomizations as a release in namespace has them.
func build(t *testing.T, of []kustomization, keep func(runtime.Object) bool) map[string]string {
	t.Helper()
	objects := map[string]string{}
	for _, k := range of {
		stream, err := manifests.Render(filepath.Join(root, "config"), k.folder, manifests.Options{Image: image, Components: k.components})
		if err != nil {
			t.Fatal(err)
		}
		text := strings.NewReplacer("lease-coordinator-system", namespace, "managed-by: kustomize", "managed-by: Helm").Replace(string(stream))
		maps.Copy(objects, read(t, []byte(text), keep))
	}
	// It is there before the release.
	delete(objects, "Namespace /"+namespace)
	return objects
}

// read returns the YAML of objects, which is the same for those that mean the same.
func read(t *testing.T, stream []byte, keep func(runtime.Object) bool) map[string]string {
	t.Helper()
	// Only the chart has this.
	text := strings.ReplaceAll(string(stream), "    helm.sh/resource-policy: keep\n", "")
	decoded, err := manifests.Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	objects := map[string]string{}
	for _, object := range decoded {
		if keep != nil && !keep(object) {
			continue
		}
		if d, ok := object.(*appsv1.Deployment); ok {
			delete(d.Spec.Template.Annotations, "checksum/config")
		}
		if c, ok := object.(*corev1.ConfigMap); ok {
			// Without comments, and in one order.
			file := map[string]any{}
			if err := yaml.UnmarshalStrict([]byte(c.Data["config.yaml"]), &file); err != nil {
				t.Fatal(err)
			}
			if file["inTree"] == nil {
				// The chart writes out the coordinator's default.
				file["inTree"] = "yield"
			}
			c.Data["config.yaml"] = fmt.Sprint(file)
		}
		content, err := yaml.Marshal(object)
		if err != nil {
			t.Fatal(err)
		}
		accessor, err := meta.Accessor(object)
		if err != nil {
			t.Fatal(err)
		}
		objects[kindOf(object)+" "+accessor.GetNamespace()+"/"+accessor.GetName()] = string(content)
	}
	return objects
}

func kindOf(object runtime.Object) string { return object.GetObjectKind().GroupVersionKind().Kind }

func compare(t *testing.T, got, want map[string]string) {
	t.Helper()
	if len(want) == 0 {
		t.Fatal("there is nothing to compare with")
	}
	ids := slices.Sorted(maps.Keys(got))
	for id := range want {
		if _, found := got[id]; !found {
			ids = append(ids, id)
		}
	}
	for _, id := range ids {
		if got[id] != want[id] {
			t.Errorf("%s is\n%s\nand should be\n%s", id, got[id], want[id])
		}
	}
}

func TestValuesTakeEffect(t *testing.T) {
	const deployment = "Deployment " + namespace + "/lease-coordinator"
	for _, test := range []struct{ flag, object, want string }{
		{"--set-string=podLabels.a=1", deployment, `a: "1"`},
		{"--set=podAnnotations.a=b", deployment, "a: b"},
		{"--set=commonLabels.a=b", "ClusterRole /lease-coordinator", "a: b"},
		{"--set=extraArgs={-v=2}", deployment, "- -v=2"},
		{"--set=extraEnv[0].name=GOGC", deployment, "name: GOGC"},
		{"--set=extraVolumes[0].name=more", deployment, "name: more"},
		{"--set=image.pullPolicy=Never", deployment, "imagePullPolicy: Never"},
		{"--set=config.health.bindAddress=:9000", deployment, "containerPort: 9000"},
		{"--set=nameOverride=no", "Deployment elsewhere/no", `serviceAccountName: "no"`},
		{"--set=serviceAccount.name=mine", "ClusterRoleBinding /lease-coordinator", "name: mine"},
		{"--namespace=123", "Deployment 123/lease-coordinator", `namespace: "123"`},
		{"--set-string=config.namespaces={true}", "Role true/lease-coordinator", "leases"},
		{"--set=config.shard=1/2,config.leaderElection.resourceNamespace=a", "Role a/lease-coordinator-lock", "- lease-coordinator-1-of-2"},
		{"--set=config.metrics.secure=false,prometheus.monitor=PodMonitor", "PodMonitor elsewhere/lease-coordinator", "scheme: http\n"},
		{"--set=replicaCount=1", "PodDisruptionBudget elsewhere/lease-coordinator", ""},
	} {
		if got := rendered(t, committed, test.flag)[test.object]; !strings.Contains(got, test.want) || test.want == "" && got != "" {
			t.Errorf("%s: %s is\n%s\nwant %q", test.flag, test.object, got, test.want)
		}
	}
}

func rendered(t *testing.T, chart string, flags ...string) map[string]string {
	t.Helper()
	stream, err := helmTemplate(t, chart, flags...)
	if err != nil {
		t.Fatal(flags, err)
	}
	// read leaves the checksum out under its own name.
	return read(t, bytes.ReplaceAll(stream, []byte("checksum/config"), []byte("checksum")), nil)
}

func TestPodsAreReplacedOnlyIfNeeded(t *testing.T) {
	const deployment = "Deployment " + namespace + "/lease-coordinator"
	before := rendered(t, committed)[deployment]
	for value, replaced := range map[string]bool{"config.namespaces={a}": true, "config.inTree=replace": true, "config.dryRun=true": false} {
		if got := rendered(t, committed, "--set="+value)[deployment] != before; got != replaced {
			t.Errorf("%s replaces the Pods: %t", value, got)
		}
	}
}

func TestAsSubchart(t *testing.T) {
	parent := t.TempDir()
	const metadata = `{apiVersion: v2, name: parent, version: 1.0.0, dependencies: [{name: lease-coordinator, version: "*", alias: lc, condition: lc.enabled}]}`
	if err := errors.Join(os.CopyFS(parent+"/charts/lease-coordinator", os.DirFS(committed)), os.WriteFile(parent+"/Chart.yaml", []byte(metadata), 0o600)); err != nil {
		t.Fatal(err)
	}
	compare(t, rendered(t, parent, "--set=lc.enabled=true,global.team=a"), rendered(t, committed))
	// The README says that these have no effect.
	compare(t, rendered(t, parent, "--set=global.imageRegistry=mirror.example.com,global.imagePullSecrets={mirror}"), rendered(t, committed))
}

// The manual sends to the PodMonitor those whose scraper refuses fields such as bearerTokenFile and caFile.
func TestPodMonitorNamesNoFile(t *testing.T) {
	for kind, namesFile := range map[string]bool{"ServiceMonitor": true, "PodMonitor": false} {
		monitor := rendered(t, committed, "--set=prometheus.monitor="+kind)[kind+" "+namespace+"/lease-coordinator"]
		if monitor == "" || strings.Contains(monitor, "File") != namesFile {
			t.Errorf("the %s should name a file: %t\n%s", kind, namesFile, monitor)
		}
	}
}

// Restoring the defaults for --reuse-values must not bring back what the user has removed.
func TestNullRemovesADefault(t *testing.T) {
	const deployment = "Deployment " + namespace + "/lease-coordinator"
	before := rendered(t, committed)[deployment]
	for value, field := range map[string]string{
		"affinity": "affinity:", "podSecurityContext.runAsNonRoot": "runAsNonRoot:", "resources": "memory:", "securityContext": "capabilities:",
		"tolerations": "tolerations:", "topologySpreadConstraints": "topologySpreadConstraints:",
	} {
		if after := rendered(t, committed, "--set="+value+"=null")[deployment]; !strings.Contains(before, field) || strings.Contains(after, field) {
			t.Errorf("%s=null does not remove %s from\n%s", value, field, after)
		}
	}
}

func TestVersionInGitFollowsTheContents(t *testing.T) {
	tree := t.TempDir()
	if err := errors.Join(os.CopyFS(tree+"/config", os.DirFS(root+"/config")), os.Mkdir(tree+"/hack", 0o700),
		os.WriteFile(tree+"/hack/boilerplate.go.txt", []byte("// A licence."), 0o600)); err != nil {
		t.Fatal(err)
	}
	version := func(hashed bool) string {
		files, err := makeChart(tree+"/config", edition{version: "v1.2.3", image: image, hashed: hashed})
		if err != nil {
			t.Fatal(err)
		}
		var metadata struct{ Version string }
		if err := yaml.Unmarshal([]byte(files["Chart.yaml"]), &metadata); err != nil {
			t.Fatal(err)
		}
		return metadata.Version
	}
	if got := version(false); got != "1.2.3" {
		t.Errorf("a release has version %s", got)
	}
	first := version(true)
	if again := version(true); again != first || !strings.HasPrefix(first, "1.2.3+") {
		t.Errorf("the same chart has the versions %s and %s", first, again)
	}
	const account = "{apiVersion: v1, kind: ServiceAccount, metadata: {name: lease-coordinator, namespace: lease-coordinator-system}, automountServiceAccountToken: true}"
	if err := os.WriteFile(tree+"/config/rbac/service_account.yaml", []byte(account), 0o600); err != nil {
		t.Fatal(err)
	}
	if version(true) == first {
		t.Errorf("a changed chart still has version %s", first)
	}
}

func TestReadmeListsValues(t *testing.T) {
	got, err := readme("# How many.\n# At least one.\ncount: 2\ngroup:\n  # A switch.\n  enabled: false\n# Passed on.\nlabels:\n  a: b\n", "oci://example.com/charts")
	const rows = "|---|\n| `count` | `2` | How many. At least one. |\n| `group.enabled` | `false` | A switch. |\n| `labels` | `{\"a\":\"b\"}` | Passed on. |\n"
	if err != nil || !strings.HasSuffix(got, rows) || !strings.Contains(got, " oci://example.com/charts/lease-coordinator ") {
		t.Errorf("%v\n%s", err, got)
	}
	if _, err := readme("group:\n  enabled: false\n", ""); err == nil || !strings.Contains(err.Error(), "group.enabled needs a comment") {
		t.Errorf("a value without a comment: %v", err)
	}
}

func TestNotes(t *testing.T) {
	helm, err := buildHelm()
	if err != nil {
		t.Fatal("building helm: ", err)
	}
	for value, advisesPods := range map[string]bool{"pods.enabled=false": true, "pods.enabled=true": false} {
		out, err := exec.CommandContext(t.Context(), helm, "install", "coordinator", committed, "--dry-run=client", "--namespace="+namespace,
			"--set=nameOverride=mine,"+value).CombinedOutput()
		_, notes, _ := strings.Cut(string(out), "\nNOTES:\n")
		if err != nil || !strings.HasPrefix(notes, "lease-coordinator latest is installed") ||
			!strings.Contains(notes, "--namespace elsewhere rollout status deployment/mine\n") || strings.Contains(notes, "pods.enabled=true") != advisesPods {
			t.Errorf("%s: %v\n%s", value, err, notes)
		}
	}
}
