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
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// After each fault, an active coordinator, a standby and one without a lock all see a change of every kind that they watch.
func TestWatchesRecover(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{NoAudit: true})
	a, server := newArenaOn(t, cluster), cluster.Nodes[0].APIServer
	a.must(errors.Join(cluster.ApplyKustomization(a.ctx, "config/crd"), cluster.InstallPods(a.ctx)))
	proxy, err := framework.StartProxy(a.node, nil)
	a.must(err)
	t.Cleanup(proxy.Close)
	coordinators := startCoordinators(t, a.ctx, proxy.Node(), 2, "--watch-pods")
	coordinators = append(coordinators, startCoordinators(t, a.ctx, proxy.Node(), 1, "--watch-pods", "--leader-elect=false", "--dry-run")...)
	a.createAll(a.policy("adopted", "leases: [adopted], pods: {selector: {matchLabels: {component: l}}}"))
	a.heldLease("adopted", "start"+aUUID)
	restart := func() { a.must(errors.Join(server.Kill(a.ctx), server.StartAgain(a.ctx))) }
	for _, fault := range []struct {
		name string
		play func()
	}{
		{"start", func() {}},
		{"restart", restart},
		{"forbidden", func() {
			a.must(cluster.Client().DeleteAllOf(a.ctx, &rbacv1.ClusterRoleBinding{}))
			restart()
			waitLogged(a.ctx, t, coordinators[0], "Not allowed to watch", "Pods")
			a.must(errors.Join(cluster.ApplyKustomization(a.ctx, "config/rbac"), cluster.InstallPods(a.ctx)))
		}},
		{"gone", func() {
			proxy.Cut()
			a.changeEveryKind("unseen")
			restart()
			proxy.Restore()
		}},
		{"unreachable", func() { a.watchesShareOneProbe(proxy, len(coordinators)) }},
		{"silent", proxy.Lose},
		{"restored", func() {
			a.must(cluster.BackUp(a.ctx))
			var others []client.Object
			for i := range 1000 {
				others = append(others, &corev1.ConfigMap{Namespace: a.ns, Name: fmt.Sprint("other-", i)})
			}
			a.createAll(others...)
			a.changeEveryKind("lost")
			a.awaitEveryKind("lost", coordinators)
			a.must(cluster.Restore(a.ctx))
		}},
	} {
		fault.play()
		a.changeEveryKind(fault.name)
		a.awaitEveryKind(fault.name, coordinators)
	}
}

// A proxy loses its side of every open watch, and keeps the connections open. No request fails, so there is no stall to notice. An active
// coordinator, a standby, and one of a single namespace that writes nothing all see every kind again.
func TestDeadWatchesAreRestarted(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{NoAudit: true})
	a := newArenaOn(t, cluster)
	a.must(errors.Join(cluster.ApplyKustomization(a.ctx, "config/crd"), cluster.InstallPods(a.ctx)))
	// A watch passes the gate that was current when it began.
	var gate atomic.Pointer[sync.RWMutex]
	gate.Store(new(sync.RWMutex))
	proxy, err := framework.StartProxy(a.node, func(c framework.Call) framework.Fault {
		if c.Verb != "watch" {
			return framework.Fault{}
		}
		return framework.Fault{Gate: gate.Load().RLocker()}
	})
	a.must(err)
	t.Cleanup(proxy.Close)
	coordinators := startCoordinators(t, a.ctx, proxy.Node(), 2, "--watch-pods")
	coordinators = append(coordinators,
		startCoordinators(t, a.ctx, proxy.Node(), 1, "--watch-pods", "--leader-elect=false", "--dry-run", "--namespaces="+a.ns)...)
	a.createAll(a.policy("adopted", "leases: [adopted], pods: {selector: {matchLabels: {component: l}}}"))
	a.heldLease("adopted", "start"+aUUID)
	a.changeEveryKind("before")
	a.awaitEveryKind("before", coordinators)
	// Its renewals are the only evidence that the third coordinator has.
	a.candidate("n36", "1.36")
	a.waitLeader("n36", patience)
	for _, c := range coordinators {
		a.eventually(c.Name()+" to see the leader", func() bool { return a.explainedBy(c, "l").Holder == "n36" })
	}

	lost := gate.Swap(new(sync.RWMutex))
	lost.Lock()
	defer lost.Unlock()
	a.changeEveryKind("after")
	a.awaitEveryKind("after", coordinators)
	for _, c := range coordinators {
		if lines := c.LogLines("A watch had stopped delivering events"); len(lines) == 0 {
			t.Errorf("%s has not logged that a watch was dead", c.Name())
		}
	}
}

// watchesShareOneProbe adopts a lease in each of many namespaces, and counts the connections that the coordinators open during an outage.
func (a *arena) watchesShareOneProbe(proxy *framework.Proxy, coordinators int) {
	a.Helper()
	const namespaces = 30
	const seconds = 5
	// A coordinator probes twice a second. The rest is for its lock, its watchdog and its checks of the API server.
	const maxConnectionsPerSecond = 10
	var tenants []*arena
	for range namespaces {
		tenant := a.elsewhere()
		tenant.adoptedApp("app", "strategy: NewestBinaryVersion")
		tenants = append(tenants, tenant)
	}
	for _, tenant := range tenants {
		tenant.waitPolicy("app", v1alpha1.PolicyCoordinated, "")
	}
	proxy.Cut()
	defer proxy.Restore()
	// Each watch may connect once before the first failure is known.
	a.observe(2 * time.Second)
	openedBefore := proxy.Opened()
	a.observe(seconds * time.Second)
	opened := proxy.Opened() - openedBefore
	a.Logf("%d coordinators with %d adopted namespaces opened %d connections in %d s", coordinators, namespaces, opened, seconds)
	if limit := coordinators * seconds * maxConnectionsPerSecond; opened > limit {
		a.Errorf("%d connections during the outage, want at most %d", opened, limit)
	}
}

// changeEveryKind creates a Lease with a LeasePolicy, two LeaseCandidates, a cordoned Node for the first, and a Pod for the holder.
// The Pod is also one of the lease "adopted".
func (a *arena) changeEveryKind(name string) {
	a.Helper()
	pod := framework.NewPod(a.ns, name, "1.0.0")
	pod.Labels[v1alpha1.CandidateLabel] = "true"
	a.must(a.cluster.ReportStarted(a.ctx, pod))
	a.patch(a.heldLease(name, "holder"), fmt.Sprintf(`{"metadata": {"annotations": {%q: "holder %s %s"}}}`, v1alpha1.HolderPodAnnotation, name, pod.UID))
	a.createAll(a.unmanned(name+"-a", name, v1alpha1.OldestEmulationVersion, nil))
	a.createAll(a.unmanned(name+"-b", name, v1alpha1.OldestEmulationVersion, nil), a.policy(name, "leases: ["+name+"]"),
		&corev1.Node{Name: name + "-a", Spec: corev1.NodeSpec{Unschedulable: true}})
}

// explainedBy returns a coordinator's explanation of a lease, which is empty until the coordinator knows the lease.
func (a *arena) explainedBy(c *framework.Coordinator, lease string) (x explain.Explanation) {
	_, body := fetch(a.ctx, a, strings.TrimSuffix(c.MetricsURL(false), "/metrics")+explain.HandlerPath+"/"+a.ns+"/"+lease+"?o=json", "")
	_ = json.Unmarshal([]byte(body), &x)
	return x
}

func (a *arena) awaitEveryKind(name string, coordinators []*framework.Coordinator) {
	a.Helper()
	for _, c := range coordinators {
		sees := func(kind, lease string, shows func(explain.Explanation) bool) {
			a.eventually(fmt.Sprintf("%s to see the %s of %q", c.Name(), kind, name), func() bool { return shows(a.explainedBy(c, lease)) })
		}
		sees("LeaseCandidates", name, func(x explain.Explanation) bool { return len(x.Ranking) == 2 })
		sees("Lease", name, func(x explain.Explanation) bool { return x.Holder == "holder" })
		sees("LeasePolicy", name, func(x explain.Explanation) bool { return x.Policy == name })
		sees("Node", name, func(x explain.Explanation) bool { return x.Ranking[0].Name == name+"-b" })
		sees("labelled Pod", name, func(x explain.Explanation) bool {
			return x.ProofOfDeath != nil && !slices.Contains([]protocol.NoProof{podinfo.PodNotNamed, podinfo.PodNotLabelled, explain.PodsNotRead}, x.ProofOfDeath.Reason)
		})
		sees("selected Pod", "adopted", func(x explain.Explanation) bool {
			return slices.ContainsFunc(x.Ranking, func(c explain.Standing) bool { return c.Name == name })
		})
	}
}

// An older CRD drops fields of today's status.
func TestIdleStatusUnderAnOlderCRD(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{NoAudit: true}))
	text, err := exec.CommandContext(a.ctx, "git", "show", "7bc5adb:config/crd/bases/lease-coordinator.dev_leasepolicies.yaml").Output()
	a.must(err)
	crd, err := framework.ReadObjects(bytes.NewReader(text))
	a.must(errors.Join(err, a.cluster.Apply(a.ctx, crd...)))
	a.eventually("the policy to be created", func() bool { return a.cluster.Client().Create(a.ctx, a.policy("p", "leases: [l]")) == nil })
	startCoordinators(t, a.ctx, a.node, 1)
	a.candidate("n36", "1.36")
	a.waitLeader("n36", patience)
	a.waitPolicy("p", v1alpha1.PolicyCoordinated, "")
	a.observe(2 * poll)
	before := a.statusWrites()
	for i := range 4 {
		// Each has the status computed again.
		a.annotateLease(map[string]any{"example.com/round": fmt.Sprint(i)})
		a.observe(time.Second)
	}
	if writes := a.statusWrites() - before; writes > 0 {
		t.Errorf("%d writes of a status that has not changed", writes)
	}
}
