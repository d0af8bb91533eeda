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
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// writeTenantChart writes a chart whose only object is the LeasePolicy "orders", for the Lease "l".
func writeTenantChart(folder string) error {
	return errors.Join(
		os.MkdirAll(filepath.Join(folder, "templates"), 0o700),
		os.WriteFile(filepath.Join(folder, "Chart.yaml"), []byte("apiVersion: v2\nname: orders\nversion: 1.0.0\n"), 0o600),
		os.WriteFile(filepath.Join(folder, "values.yaml"), []byte("app: web\nminTerm: 1s\n"), 0o600),
		os.WriteFile(filepath.Join(folder, "templates", "policy.yaml"), []byte(`
apiVersion: lease-coordinator.dev/v1alpha1
kind: LeasePolicy
metadata: {name: orders}
spec:
  leases: [l]
  minTerm: {{ .Values.minTerm }}
  pods:
    selector:
      matchLabels:
        app: {{ .Values.app }}
`), 0o600))
}

// tenantRelease is a release of writeTenantChart's chart, by the owner of a namespace.
type tenantRelease struct {
	*arena
	helm    *helm
	api     client.Client
	chart   string
	deploys int
}

func newTenantRelease(a *arena, admin *helm, user string) *tenantRelease {
	own := *admin
	own.folder = a.TempDir()
	r := &tenantRelease{arena: a, helm: &own, api: a.tenant(user, "admin", "edit", "view"), chart: a.TempDir()}
	var err error
	own.kubeconfig, err = a.node.Kubeconfig(user)
	a.must(errors.Join(err, writeTenantChart(r.chart)))
	a.eventually("the tenant's permissions", func() bool {
		return errors.Join(r.api.List(a.ctx, &corev1.SecretList{}, client.InNamespace(a.ns)), r.api.Create(a.ctx, a.policy("p", "leases: [l]"), client.DryRunAll)) == nil
	})
	return r
}

// deploy changes the policy's spec each time, so that Helm 4 has to wait for a new status.
func (r *tenantRelease) deploy(flags ...string) error {
	r.deploys++
	_, err := r.helm.try(r.helm.program, append([]string{
		"upgrade", "--install", "orders", r.chart, "--namespace=" + r.ns, "--wait", "--timeout=" + patience.String(), fmt.Sprintf("--set=minTerm=%ds", r.deploys),
	}, flags...)...)
	return err
}

// A tenant's chart has a policy. The coordinator has the roles of its own chart.
func TestPolicyInChart(t *testing.T) {
	t.Parallel()
	for _, tool := range []string{helm3, helm4} {
		t.Run(tool, func(t *testing.T) {
			a := newArenaOn(t, framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true}))
			admin := newHelm(t, a.cluster).using(tool)
			admin.do("install", committedChart, "--create-namespace", "--set=pods.enabled=true")
			coordinator, err := a.node.StartCoordinator(a.ctx, framework.CoordinatorOptions{Args: []string{"--watch-pods"}})
			a.must(err)
			waitActive(t, a.ctx, coordinator)
			r := newTenantRelease(a, admin, framework.PlainUser(0))
			r.deploysInEveryState(tool == helm4)

			a.must(coordinator.Stop(a.ctx))
			r.outlivesTheCoordinator(admin, newReader(t, a.node, "docs/tasks/deploy.md"))
		})
	}
}

func (r *tenantRelease) deploysInEveryState(helmWaits bool) {
	deploysAs := func(reason string, hasLeader bool) {
		r.Helper()
		r.must(r.deploy())
		r.eventually("the condition HasLeader", func() bool {
			return meta.IsStatusConditionTrue(r.waitReadiness("orders", true, reason, "").Conditions, v1alpha1.LeasePolicyHasLeader) == hasLeader
		})
	}
	deploysAs(v1alpha1.PolicyLeaseNotFound, false)
	r.deployed("web")
	l := r.heldLease("l", "web-r1-a"+aUUID)
	r.renew(l)
	deploysAs(v1alpha1.PolicyCoordinated, true)

	if err := r.deploy("--set=app=wbe", "--timeout=5s"); helmWaits != (err != nil) || helmWaits && !strings.Contains(err.Error(), "LeasePolicy") {
		r.Errorf("an upgrade to a wrong selector: %v", err)
	}
	r.waitPolicy("orders", v1alpha1.PolicyNoMatchingPods, "app=wbe")
	deploysAs(v1alpha1.PolicyCoordinated, true)

	r.annotateLease(map[string]any{v1alpha1.PausedAnnotation: v1alpha1.PausedTrue})
	deploysAs(v1alpha1.PolicyOnlyObserved, true)
	r.annotateLease(map[string]any{v1alpha1.PausedAnnotation: nil})

	// Scaled to zero. The leader has not released the Lease, and its claim runs on.
	r.must(r.cluster.Client().DeleteAllOf(r.ctx, &corev1.Pod{}, client.InNamespace(r.ns)))
	r.must(r.deploy())
	r.waitReadiness("orders", true, v1alpha1.PolicyNoMatchingPods, "")
	r.patch(l, `{"spec": {"holderIdentity": "", "leaseDurationSeconds": 1}}`)
	deploysAs(v1alpha1.PolicyNoMatchingPods, false)
}

// outlivesTheCoordinator uninstalls as the page says.
func (r *tenantRelease) outlivesTheCoordinator(admin *helm, user *reader) {
	admin.do("uninstall")
	for _, role := range []string{"lease-coordinator-tenant-view", "lease-coordinator-tenant-edit"} {
		r.must(r.cluster.Client().Get(r.ctx, client.ObjectKey{Name: role}, &rbacv1.ClusterRole{}))
	}
	user.types("Remove the statuses")
	r.must(r.deploy())
	r.waitForbidden("may not list Pods", func() error {
		return r.api.Create(r.ctx, r.policy("p", "leases: [l], pods: {namespace: default, selector: {matchLabels: {a: b}}}"), client.DryRunAll)
	})
	r.must(r.api.Delete(r.ctx, r.policy("orders", "")))
	r.must(r.deploy())

	const unadopt = "kubectl lease-coordinator unadopt --all -A"
	user.sees("This deletes LeasePolicy "+r.ns+"/orders.", user.runs(unadopt+" --yes"))
	if l := r.get(); protocol.Steered(l) || len(l.Annotations) > 0 {
		r.Errorf("unadopt has left %v %v", l.Labels, l.Annotations)
	}
	user.sees("No lease is adopted.", user.runs(unadopt))

	admin.do("install", committedChart)
	admin.do("uninstall")
	admin.run(admin.program, "install", "renamed", committedChart, helmNamespace, "--take-ownership")
	admin.run(admin.program, "uninstall", "renamed", helmNamespace)
	r.cleansUpAfterProcesses()
	if left := user.runs("kubectl get clusterroles,validatingadmissionpolicies,validatingadmissionpolicybindings -o name | grep lease-coordinator || true"); left != "" {
		r.Errorf("left are:\n%s", left)
	}
}

// A chart installs the coordinator and a policy in one release, as the page says.
func TestSubchartWithPolicy(t *testing.T) {
	t.Parallel()
	for _, tool := range []string{helm3, helm4} {
		t.Run(tool, func(t *testing.T) {
			cluster := framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true})
			h, user := newHelm(t, cluster).using(tool), newReader(t, cluster.Nodes[0], "docs/reference/installation.md")
			user.env = append(user.env, "HELM_CACHE_HOME="+h.folder, "HELM_CONFIG_HOME="+h.folder)
			// Helm would package the reader's links to the repository.
			user.folder = t.TempDir()
			if err := writeTenantChart(user.folder); err != nil {
				t.Fatal(err)
			}
			// No Pod gets ready here.
			local := []string{"helm ", h.program + " ", " --wait", ""}
			user.types("Run this in your chart's folder", append(local, "oci://ghcr.io/lease-coordinator/coordinator/charts", "file://"+filepath.Join(h.root, committedChart))...)
			user.types("Helm never upgrades the folder", local...)
			user.runs("kubectl -n shop get leasepolicy/orders deployment/lease-coordinator")
		})
	}
}

// No election notices that the claim on a paused lease expires, and all statuses are computed only once a minute.
func TestPolicyShowsThatAPausedLeaseExpired(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, clusterForPolicies(t))
	startCoordinators(t, a.ctx, a.node, 1, "--watch-pods")
	a.must(a.cluster.ReportStarted(a.ctx, framework.NewPod(a.ns, "old", "1.0.0")))
	l := a.heldLease("l", "old"+aUUID)
	a.createAll(a.policy("p", "leases: [l], pods: {selector: {matchLabels: {component: l}}}"))
	a.waitPolicy("p", v1alpha1.PolicyCoordinated, "")

	paused, created := l.DeepCopy(), time.Now()
	paused.ObjectMeta = metav1.ObjectMeta{Namespace: a.ns, Name: "paused", Annotations: map[string]string{v1alpha1.PausedAnnotation: v1alpha1.PausedTrue}}
	paused.Spec.LeaseDurationSeconds = new(int32(5))
	a.createAll(a.policy("paused", "leases: [paused], pods: {selector: {matchLabels: {component: l}}}"), paused)
	a.eventually("the expiry", func() bool {
		return a.waitReadiness("paused", true, v1alpha1.PolicyOnlyObserved, "paused").Leaders == ""
	})
	if took := time.Since(created); took > 40*time.Second {
		a.Errorf("the status showed the leader for %s", took)
	}
}
