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
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// doctor and list are right about the installation of docs/tasks/feature-gates.md while no static Pod runs, and while the gates are
// being turned off. doctor also warns of new nodes that lack the coordinator, or its flags.
func TestDoctorWithFeatureGates(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{CoordinatedLeaderElection: true})
	a := newArenaOn(t, cluster)
	a.must(cluster.ApplyKustomization(a.ctx, "config/crd"))
	a.must(cluster.ApplyKustomization(a.ctx, "config/static-pod/rbac"))
	p := newExaminee(a, framework.AdminUser)
	d := p.eventually("in-tree", "in-tree-not-replaced")
	d.has("rights", "", checks.OK, "lease-coordinator has all")

	startCoordinators(t, a.ctx, a.node, 1, "--in-tree=replace")
	a.candidate("n37", "1.37")
	a.waitLeader("n37", patience)

	// The first kube-apiserver that starts without the API deletes this object, which all of them share.
	const version = "coordination.k8s.io/v1beta1"
	service := &unstructured.Unstructured{}
	service.SetAPIVersion("apiregistration.k8s.io/v1")
	service.SetKind("APIService")
	service.SetName("v1beta1.coordination.k8s.io")
	a.must(cluster.Client().Delete(a.ctx, service))
	ctx, cancel := context.WithTimeout(a.ctx, patience)
	defer cancel()
	a.must(framework.WaitFor(ctx, version+" is not listed", func(ctx context.Context) (bool, error) {
		var group metav1.APIGroup
		err := cluster.Clientset().CoordinationV1().RESTClient().Get().AbsPath("/apis/coordination.k8s.io").Do(ctx).Into(&group)
		return !slices.ContainsFunc(group.Versions, func(v metav1.GroupVersionForDiscovery) bool { return v.GroupVersion == version }), err
	}))
	d = p.examine()
	d.has("candidate-api", "candidate-api-mixed", checks.Note, version)
	d.has("elections", "", checks.OK, "1 lease with 1 candidate")
	if d.code != 0 {
		t.Errorf("doctor ends with %d: %+v", d.code, d.Problems().Findings)
	}
	if _, said := a.node.Leasectl(a.ctx, "list", "-n", a.ns, "-o=wide"); !strings.Contains(said, "n37") || strings.Contains(said, "adopt") || strings.Contains(said, "plain") {
		t.Errorf("list says:\n%s", said)
	}

	mirror := func(name, node string, args ...string) {
		a.must(cluster.Client().Create(a.ctx, &corev1.Pod{
			Namespace: metav1.NamespaceSystem, Name: name + "-" + node,
			Labels:      map[string]string{"component": name, "app.kubernetes.io/name": name},
			Annotations: map[string]string{corev1.MirrorPodAnnotationKey: "hash"},
			Spec:        corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Name: "main", Image: name, Args: args}}},
		}))
	}
	for _, node := range []string{"cp-1", "cp-2", "cp-3"} {
		mirror("kube-apiserver", node)
	}
	mirror("lease-coordinator", "cp-1", "--in-tree=replace", "--lease-strategy", "kube-scheduler=OldestMinorVersion")
	mirror("lease-coordinator", "cp-2", "--in-tree=replace")
	d = p.examine()
	d.has("static-pods", "static-pod-missing", checks.Warning, "Node cp-3")
	d.has("static-pods", "static-pod-flags-differ", checks.Warning, "OldestMinorVersion is set on cp-1, but not on cp-2")
}
