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
	"path/filepath"
	"strings"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// adoptedFencing is the section of docs/tasks/fencing.md that TestFencingAdopted follows.
const adoptedFencing = "### An unmodified controller"

// Two kube-schedulers elect by plain election. The test writes for them, with the tokens of their Pods.
func TestFencingAdopted(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, withPods(t))
	admin, ctx := a.cluster.Client(), a.ctx
	a.ns, a.lease = "shop", "shop/orders"
	a.must(admin.Create(ctx, &corev1.Namespace{Name: a.ns}))
	a.must(admin.Create(ctx, &corev1.ServiceAccount{Namespace: a.ns, Name: "orders"}))
	may(t, ctx, a.cluster, a.ns, "system:serviceaccount:shop:orders", rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"configmaps"}, Verbs: []string{"*"}})

	r, doctor := newReader(t, a.node, fencingPage), newExaminee(a, framework.AdminUser)
	bin := t.TempDir()
	a.must(os.Symlink(doctor.binary, filepath.Join(bin, "coordinator")))
	for i, variable := range r.env {
		if path, ok := strings.CutPrefix(variable, "PATH="); ok {
			r.env[i] = "PATH=" + bin + string(filepath.ListSeparator) + path
		}
	}

	start := func(name string, hostNetwork bool) (*framework.Component, client.Client) {
		pod := framework.NewPod(a.ns, name, "1.0.0")
		pod.Spec.ServiceAccountName, pod.Spec.HostNetwork = "orders", hostNetwork
		a.must(a.cluster.ReportStarted(ctx, pod))
		host := name
		if hostNetwork {
			host = pod.Spec.NodeName
		}
		elector, err := a.node.StartScheduler(ctx, framework.ComponentOptions{
			Plain: true, LeaseNamespace: a.ns, LeaseName: "orders", Host: host, NoRestart: true,
			LeaseDuration: 10 * time.Second, RenewDeadline: 8 * time.Second, RetryPeriod: time.Second,
		})
		a.must(err)
		return elector, clientOf(t, withToken(t, a.node, a.ns, "orders", authenticationv1.TokenRequestSpec{
			BoundObjectRef: &authenticationv1.BoundObjectReference{APIVersion: "v1", Kind: "Pod", Name: name, UID: pod.UID},
		}))
	}
	lease := &coordinationv1.Lease{}
	leads := func(host string) bool {
		err := admin.Get(ctx, client.ObjectKey{Namespace: a.ns, Name: "orders"}, lease)
		return err == nil && strings.HasPrefix(protocol.HolderOf(lease), host+"_") && !protocol.Read(lease).Appointment()
	}
	write := func(c client.Client) error { return c.Create(ctx, configMap(a.ns, "probe", ""), client.DryRunAll) }

	// The first is known by its Pod's name, and the second by its node's.
	elector, first := start("orders-1", false)
	a.eventually("orders-1 to lead", func() bool { return leads("orders-1") })
	successor, second := start("orders-2", true)
	a.must(admin.Patch(ctx, lease, annotate(t, v1alpha1.AdoptAnnotation, framework.PodSelector)))
	a.eventually("the lease to be adopted", func() bool { return leads("orders-1") && protocol.Steered(lease) })

	r.types(adoptedFencing)
	a.eventually("the standby to be refused", func() bool { return a.fencedBy(write(second), "fencing-pods") })
	a.allowed("the leader", write(first))
	a.refused("a token without a Pod", write(clientOf(t, withToken(t, a.node, a.ns, "orders", authenticationv1.TokenRequestSpec{}))), "fencing-pods")

	a.must(elector.Freeze(ctx))
	a.eventually("orders-2 to lead and write", func() bool { return leads("node-orders-2") && write(second) == nil })
	a.must(elector.Thaw())
	a.refused("the woken former leader", write(first), "fencing-pods")
	doctor.examine("--watch=0").has("fencing", "", checks.OK)

	r.runs("kubectl lease-coordinator unadopt shop/orders --yes")
	a.eventually("the lease to be left alone", func() bool { return leads("node-orders-2") && !protocol.Steered(lease) })
	a.allowed("the leader, after unadopt", write(second))
	a.refused("the former leader, after unadopt", write(first), "fencing-pods")

	// A holder that names no Pod is locked out, and so is any plain elector by a policy that needs a token.
	a.must(successor.Kill(ctx))
	a.must(admin.Patch(ctx, lease, merge(t, map[string]any{"spec": map[string]any{"holderIdentity": "opaque", "leaseDurationSeconds": 600}})))
	a.eventually("the last leader to be refused", func() bool { return a.fencedBy(write(second), "fencing-pods") })
	r.runs("coordinator fencing-policy --lease=shop/orders --service-account=shop/orders --resources=secrets --namespaces=shop --by=token | kubectl apply -f -")
	found := doctor.examine("--watch=0")
	found.has("fencing", "fencing-locks-out-leader", checks.Error, "Lease shop/orders", "fencing-pods.shop.orders.", "names neither")
	found.has("fencing", "fencing-locks-out-leader", checks.Error, "fencing-tokens.shop.orders.", "no fencing token")
}
