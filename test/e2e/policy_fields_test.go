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
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

const (
	policyPage = "docs/reference/leasepolicy.md"
	bothFields = "followAnnouncedStops: true, fastFailover: false"
)

// adoptedWith creates a Lease that a Pod holds, a standby, and a policy with these fields. All have the name, which is also the Pods' app.
func (a *arena) adoptedWith(name, fields string) (*coordinationv1.Lease, *corev1.Pod) {
	a.Helper()
	leader := a.startsReplica(name+"-0", name)
	a.startsReplica(name+"-1", name)
	lease := a.heldLease(name, leader.Name+aUUID)
	a.createAll(a.policy(name, "leases: ["+name+"], strategy: Sticky, pods: {selector: {matchLabels: {app: "+name+"}}}, "+fields))
	a.renew(lease)
	return lease, leader
}

func (a *arena) storedPolicy(name string) (policy v1alpha1.LeasePolicy) {
	a.Helper()
	a.must(a.ownKinds().Get(a.ctx, client.ObjectKey{Namespace: a.ns, Name: name}, &policy))
	return policy
}

func (a *arena) reread(lease *coordinationv1.Lease) *coordinationv1.Lease {
	a.Helper()
	current := &coordinationv1.Lease{}
	a.must(a.cluster.Client().Get(a.ctx, client.ObjectKeyFromObject(lease), current))
	return current
}

func (a *arena) keepsBothFields(name, after string) {
	a.Helper()
	if spec := a.storedPolicy(name).Spec; spec.FollowAnnouncedStops == nil || !*spec.FollowAnnouncedStops || spec.FastFailover == nil || *spec.FastFailover {
		a.Errorf("after %s, policy %s has %+v", after, name, spec)
	}
}

// A tenant's policy sets both fields. Every source says what they do, and the coordinator acts accordingly.
func TestPolicyFields(t *testing.T) {
	prerequisite.Program(t, "jq")
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true}))
	a.must(errors.Join(a.cluster.ApplyKustomization(a.ctx, "config/crd"), a.cluster.InstallPods(a.ctx)))
	coordinator := startCoordinators(t, a.ctx, a.node, 1, "--watch-pods")[0]
	const tenant, sticky, turnedOff = "tenant", "lease-coordinator.dev/Sticky", "the LeasePolicy turns fast failover off"
	a.grant(tenant, coordinationv1.GroupName, "leases", "list")
	a.grant(tenant, v1alpha1.Group, "leasepolicies", "list")
	a.grant(tenant, corev1.GroupName, "pods", "list")
	lease, leader := a.adoptedWith("l", bothFields)

	a.waitPolicy("l", v1alpha1.PolicyCoordinated, "the coordinator runs without --drain-on-apiserver-shutdown, and the coordinator sees no guard Pod")
	_, said := a.node.Leasectl(a.ctx, "doctor", "--watch=0", "--namespace="+a.ns, "-o=json")
	if !strings.Contains(said, "lease-policy-stops-not-followed") || strings.Contains(said, "adopted-no-fast-failover") {
		t.Errorf("doctor says %s", said)
	}
	guard := framework.NewPod(metav1.NamespaceSystem, "guard", "1.0.0")
	guard.Labels = map[string]string{v1alpha1.GuardLabel: "true"}
	guard.Spec.NodeName = leader.Spec.NodeName
	a.must(a.cluster.ReportStarted(a.ctx, guard))
	a.waitPolicy("l", v1alpha1.PolicyCoordinated, "its leader could not step down within a guard Pod's grace period")

	off := answer{leader: leader.Name, strategy: sticky}
	a.must(errors.Join(a.statusDiffers("l", off), a.metricsDiffer(coordinator, "l", off), a.pluginDiffers("l", off, false), a.pluginDiffers("l", off, true, "--as="+tenant)))
	a.prints(0, turnedOff, "explain", a.ns+"/l")
	user := newReader(t, a.node, policyPage)
	user.sees(turnedOff, user.runs("kubectl -n "+a.ns+" get leases,pods,leasepolicies -o json | jq 'del(.items[].status.leases)' | kubectl lease-coordinator explain l -n "+a.ns+" -f -"))
	adopt := []string{"adopt", a.ns + "/l", "--selector=app=l", "--container=" + leader.Spec.Containers[0].Name, "--yes"}
	a.prints(0, "an announced stop of its node", adopt...)
	a.keepsBothFields("l", "adopt")
	a.patch(a.policy("l", ""), `{"spec": {"pods": {"selector": {"matchLabels": {"app": "no label"}}}}}`)
	a.renew(lease)
	a.prints(0, "by LeasePolicy l", adopt...)
	a.keepsBothFields("l", "the repair of its selector")

	a.renew(lease)
	a.must(a.cluster.ReportExited(a.ctx, leader))
	if a.observe(3 * time.Second); protocol.HolderOf(a.reread(lease)) != leader.Name+aUUID {
		t.Fatal("the holder was cleared although fast failover is off")
	}
	a.patch(a.policy("l", ""), `{"spec": {"fastFailover": null}}`)
	a.eventually("the dead holder to be cleared", func() bool { return protocol.HolderOf(a.reread(lease)) == "" })
}
