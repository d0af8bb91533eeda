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
	"fmt"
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
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// Helm installs the chart, upgrades it, takes that back, and removes all but the definitions, which the next release adopts.
func TestChart(t *testing.T) {
	t.Parallel()
	chartInstalls(t, framework.New(t, framework.Options{NoAudit: true}))
}

const (
	committedChart = "charts/lease-coordinator"
	helmNamespace  = "--namespace=" + framework.CoordinatorNamespace
)

// helm runs Helm in the repository, as an administrator of a cluster.
type helm struct {
	t                                 *testing.T
	cluster                           *framework.Cluster
	program, kubeconfig, root, folder string
}

func newHelm(t *testing.T, cluster *framework.Cluster) *helm {
	t.Helper()
	kubeconfig, err := cluster.Nodes[0].Kubeconfig(framework.AdminUser)
	if err != nil {
		t.Fatal(err)
	}
	root, err := framework.RepositoryRoot()
	if err != nil {
		t.Fatal(err)
	}
	h := &helm{t: t, cluster: cluster, kubeconfig: kubeconfig, root: root, folder: t.TempDir()}
	return h.using(helm4)
}

// The names of Helm's major versions in hack/tool.sh.
const helm3, helm4 = "helm3", "helm"

// using returns the same with another version of Helm.
func (h *helm) using(tool string) *helm {
	h.t.Helper()
	other := *h
	other.program = strings.TrimSpace(h.run(filepath.Join(h.root, "hack", "tool.sh"), tool))
	return &other
}

// run runs any program, and returns its standard output.
func (h *helm) run(program string, args ...string) string {
	h.t.Helper()
	out, err := h.try(program, args...)
	if err != nil {
		h.t.Fatal(err)
	}
	return out
}

// try is run for what may fail.
func (h *helm) try(program string, args ...string) (string, error) {
	cmd := exec.CommandContext(h.t.Context(), program, args...)
	var stderr strings.Builder
	cmd.Dir, cmd.Stderr = h.root, &stderr
	cmd.Env = append(os.Environ(), "KUBECONFIG="+h.kubeconfig, "HELM_CACHE_HOME="+h.folder, "HELM_CONFIG_HOME="+h.folder, "HELM_DATA_HOME="+h.folder)
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s%s", cmd, err, out, &stderr)
	}
	return string(out), nil
}

// do runs a command of Helm's on the release lease-coordinator.
func (h *helm) do(command string, args ...string) string {
	h.t.Helper()
	return h.run(h.program, append([]string{command, "lease-coordinator", helmNamespace}, args...)...)
}

func chartInstalls(t *testing.T, cluster *framework.Cluster) {
	h := newHelm(t, cluster)
	// Each version of the chart has an image of its own.
	charts := map[string]string{}
	for _, version := range []string{"v0.1.0", "v0.2.0"} {
		charts[version] = filepath.Join(h.folder, version+".tgz")
		h.run("go", "run", "./hack/chart", "-version="+version, "-image=example.com/lease-coordinator:"+version, charts[version])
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

	h.do("install", charts["v0.1.0"], "--create-namespace")
	expect("v0.1.0", 2)
	h.do("upgrade", charts["v0.2.0"], "--set=replicaCount=3")
	expect("v0.2.0", 3)
	h.do("rollback")
	expect("v0.1.0", 2)
	h.do("uninstall")
	if _, err := deployments.Get(t.Context(), "lease-coordinator", metav1.GetOptions{}); !apierrors.IsNotFound(err) {
		t.Errorf("the Deployment is still there: %v", err)
	}
	definition := &unstructured.Unstructured{}
	definition.SetAPIVersion("apiextensions.k8s.io/v1")
	definition.SetKind("CustomResourceDefinition")
	err := cluster.Client().Get(t.Context(), types.NamespacedName{Name: "leasecandidates." + v1alpha1.Group}, definition)
	if err != nil || definition.GetDeletionTimestamp() != nil {
		t.Errorf("our LeaseCandidates are gone: %v", err)
	}
	h.do("install", charts["v0.2.0"])
	expect("v0.2.0", 2)
}
