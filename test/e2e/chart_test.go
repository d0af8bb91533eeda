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
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/framework"
)

// Helm installs the chart, upgrades it, takes that back, and removes all but the definitions, which the next release adopts.
func TestChart(t *testing.T) {
	t.Parallel()
	chartInstalls(t, framework.New(t, framework.Options{NoAudit: true}))
}

func chartInstalls(t *testing.T, cluster *framework.Cluster) {
	kubeconfig, err := cluster.Nodes[0].Kubeconfig(framework.AdminUser)
	if err != nil {
		t.Fatal(err)
	}
	root, err := framework.RepositoryRoot()
	if err != nil {
		t.Fatal(err)
	}
	folder := t.TempDir()
	run := func(program string, args ...string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Dir = root
		cmd.Env = append(os.Environ(), "KUBECONFIG="+kubeconfig, "HELM_CACHE_HOME="+folder, "HELM_CONFIG_HOME="+folder, "HELM_DATA_HOME="+folder)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", cmd, err, out)
		}
	}
	path, err := exec.CommandContext(t.Context(), filepath.Join(root, "hack", "tool.sh"), "helm").Output()
	if err != nil {
		t.Fatal("installing helm: ", err)
	}
	helm := func(command string, args ...string) {
		t.Helper()
		run(strings.TrimSpace(string(path)), append([]string{command, "lease-coordinator", "--namespace=" + framework.CoordinatorNamespace}, args...)...)
	}
	// Each version of the chart has an image of its own.
	charts := map[string]string{}
	for _, version := range []string{"v0.1.0", "v0.2.0"} {
		charts[version] = filepath.Join(folder, version+".tgz")
		run("go", "run", "./hack/chart", "-version="+version, "-image=example.com/lease-coordinator:"+version, charts[version])
	}
	deployments := cluster.Clientset().AppsV1().Deployments(framework.CoordinatorNamespace)
	expect := func(version string, replicas int32) {
		t.Helper()
		deployment, err := deployments.Get(t.Context(), "lease-coordinator", metav1.GetOptions{})
		if err != nil {
			t.Fatal(err)
		}
		image, want := deployment.Spec.Template.Spec.Containers[0].Image, "example.com/lease-coordinator:"+version
		if image != want || *deployment.Spec.Replicas != replicas {
			t.Errorf("there are %d replicas of %s, not %d of %s", *deployment.Spec.Replicas, image, replicas, want)
		}
	}

	helm("install", charts["v0.1.0"], "--create-namespace")
	expect("v0.1.0", 2)
	helm("upgrade", charts["v0.2.0"], "--set=replicaCount=3")
	expect("v0.2.0", 3)
	helm("rollback")
	expect("v0.1.0", 2)
	helm("uninstall")
	if _, err := deployments.Get(t.Context(), "lease-coordinator", metav1.GetOptions{}); !apierrors.IsNotFound(err) {
		t.Errorf("the Deployment is still there: %v", err)
	}
	definition := &unstructured.Unstructured{}
	definition.SetAPIVersion("apiextensions.k8s.io/v1")
	definition.SetKind("CustomResourceDefinition")
	err = cluster.Client().Get(t.Context(), types.NamespacedName{Name: "leasecandidates." + v1alpha1.Group}, definition)
	if err != nil || definition.GetDeletionTimestamp() != nil {
		t.Errorf("our LeaseCandidates are gone: %v", err)
	}
	helm("install", charts["v0.2.0"])
	expect("v0.2.0", 2)
}
