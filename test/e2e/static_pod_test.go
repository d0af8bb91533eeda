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
	"path/filepath"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/controller/listwatch"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// A node gets the static Pod's manifest before the cluster has the permissions for Pods and nodes. The coordinator fills a vacancy at
// once, keeps the version rule a little later, and heeds cordons when the permissions arrive.
func TestStaticPodBeforeItsPermissions(t *testing.T) {
	t.Parallel()
	const permissions = "config/static-pod/rbac"
	a := newArenaOn(t, framework.New(t, framework.Options{NoAudit: true}))
	a.lease = "kube-system/kube-scheduler"
	a.record(metav1.NamespaceSystem)
	a.must(a.cluster.ApplyKustomization(a.ctx, permissions))
	a.must(a.cluster.Client().Delete(a.ctx, &rbacv1.ClusterRoleBinding{Name: "lease-coordinator-static-pod-pods"}))
	root, err := framework.RepositoryRoot()
	a.must(err)
	manifest := runOf(t, framework.StaticPodUser, readObjects(t, filepath.Join(root, "config/static-pod/lease-coordinator.yaml")))
	a.candidate("cp-1", "1.37", a.patient)
	c, err := a.node.StartCoordinator(a.ctx, framework.CoordinatorOptions{
		User: framework.StaticPodUser, Args: append(withoutPlaces(manifest.args(t)), patientLock(a.cluster)...),
	})
	a.must(err)
	waitLogged(a.ctx, t, c, "Not allowed to watch", "Pods")
	a.waitLeader("cp-1", listwatch.RefusalGracePeriod-5*time.Second)

	a.candidate("cp-2", "1.36", a.patient)
	a.waitLeader("cp-2", listwatch.RefusalGracePeriod+a.patientClaim()+patience)

	a.candidate("cp-3", "1.36", a.patient)
	a.createAll(&corev1.Node{Name: "cp-2", Spec: corev1.NodeSpec{Unschedulable: true}})
	a.must(a.cluster.ApplyKustomization(a.ctx, permissions))
	a.waitLeader("cp-3", a.patientClaim()+patience)
	a.safe()
}
