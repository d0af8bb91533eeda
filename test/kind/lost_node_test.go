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

package kind

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/cluster"
)

const workersPolicy = `
apiVersion: lease-coordinator.dev/v1alpha1
kind: LeasePolicy
metadata: {name: %[1]s, namespace: default}
spec:
  leases: [%[1]s]
  pods: {selector: {matchLabels: {app.kubernetes.io/name: %[1]s}}}
`

// The node of ten leaders loses its power. Nothing proves that they are dead, so adopted and plain leases alike have to expire.
func TestLostNode(t *testing.T) {
	const (
		lanes = 5
		// mostLeaderless allows for the lease duration, the coordinator's wait after it, a standby's poll and an election in etcd.
		mostLeaderless = 30 * time.Second
	)
	c, err := cluster.Up(t.Context(), cluster.Options{Name: "lost-node", Nodes: 3, Version: unattendedTo})
	must(t, err)
	d := &deployment{Cluster: c, client: c.Clientset()}
	t.Cleanup(func() { d.end(t) })
	defer d.report(t)
	var adoptedLeases, plainLeases, alternating []string
	for i := range lanes {
		adoptedLeases, plainLeases = append(adoptedLeases, fmt.Sprint("adopted-", i)), append(plainLeases, fmt.Sprint("plain-", i))
		// Leaders that start together renew together, so the kinds start in turn.
		alternating = append(alternating, adoptedLeases[i], plainLeases[i])
	}
	victim := d.Nodes[2]
	d.startLeadersOn(t, victim, alternating)
	for _, lease := range adoptedLeases {
		must(t, d.Apply(t.Context(), fmt.Appendf(nil, workersPolicy, lease)))
	}
	d.kubectl(t, "wait", "leasepolicy", "--all", "--for=jsonpath={.status.conditions[0].reason}=Coordinated", "--timeout="+patience.String())
	must(t, framework.Pause(t.Context(), calmTime))

	before, err := d.client.CoordinationV1().Leases(metav1.NamespaceDefault).List(t.Context(), metav1.ListOptions{})
	must(t, err)
	began := framework.Monotonic()
	_, err = d.Docker(t.Context(), nil, "kill", victim)
	must(t, err)
	lostAt := time.Now()
	must(t, framework.Pause(t.Context(), mostLeaderless))
	writes := d.leaseWritesSince(t, before.ResourceVersion)
	for _, lease := range before.Items {
		checkLeftToExpire(t, lease, writes[lease.Name], lostAt)
	}
	d.checkNoAcquisitionRefused(t)
	// The journals of the former leaders are on that node.
	_, err = d.Docker(t.Context(), nil, "start", victim)
	must(t, err)

	for system, leases := range map[string][]string{"adopted": adoptedLeases, "plain": plainLeases} {
		var gaps []time.Duration
		for _, lease := range leases {
			gaps = append(gaps, d.gapAfter(t, lease, began))
		}
		d.measure("lost node, "+system, medianAndRange(gaps))
		if slices.Min(gaps) < renewDeadline || slices.Max(gaps) > mostLeaderless {
			t.Errorf("%s: leaderless for %v, want %s to %s", system, gaps, renewDeadline, mostLeaderless)
		}
	}
}

// checkLeftToExpire asserts that the standby acquires the Lease after its expiry, and that every write until then renews or clears it.
// Any other write could restart the standby's count, and its random polls would hide that delay in the measured times.
func checkLeftToExpire(t *testing.T, last coordinationv1.Lease, writes []coordinationv1.Lease, lostAt time.Time) {
	t.Helper()
	leader, renewedAt := protocol.HolderOf(&last), last.Spec.RenewTime.Time
	leaseDuration := time.Duration(*last.Spec.LeaseDurationSeconds) * time.Second
	for _, next := range writes {
		holder := protocol.HolderOf(&next)
		if isStandby := holder != leader && strings.HasPrefix(holder, last.Name+"-"); isStandby {
			// The nodes of kind share one clock.
			if waited := next.Spec.RenewTime.Sub(renewedAt); waited < leaseDuration {
				t.Errorf("%s was acquired %s after its last renewal, want at least %s", last.Name, waited, leaseDuration)
			}
			return
		}
		isRenewal := holder == leader && last.Spec.RenewTime.Before(next.Spec.RenewTime) && next.Spec.RenewTime.Time.Before(lostAt)
		if isRenewal {
			renewedAt = next.Spec.RenewTime.Time
		} else if holder != "" {
			t.Errorf("%s was written while its standby waited: from %v to %v", last.Name, &last, &next)
		}
		last = next
	}
	t.Errorf("%s: the standby has not acquired the Lease", last.Name)
}

// checkNoAcquisitionRefused asserts that admission has cost no standby a poll.
func (d *deployment) checkNoAcquisitionRefused(t *testing.T) {
	t.Helper()
	leaseUpdates := regexp.MustCompile(`apiserver_request_total\{code="(\d+)".*dry_run="".*resource="leases".*verb="PUT".*`)
	series := leaseUpdates.FindAllStringSubmatch(d.getFromFirstNode(t, "/metrics"), -1)
	if len(series) == 0 {
		t.Fatal("kube-apiserver counts no updates of Leases")
	}
	for _, match := range series {
		if code := match[1]; code == "403" || code == "422" {
			t.Errorf("updates of Leases were refused: %s", match[0])
		}
	}
}

// getFromFirstNode asks the electors' kube-apiserver. The load balancer could choose the lost node.
func (d *deployment) getFromFirstNode(t *testing.T, path string) string {
	t.Helper()
	return d.kubectl(t, "--server=https://"+d.Nodes[0]+":6443", "get", "--raw", path)
}

// leaseWritesSince replays the writes to each Lease of the default namespace.
func (d *deployment) leaseWritesSince(t *testing.T, resourceVersion string) map[string][]coordinationv1.Lease {
	t.Helper()
	events := d.getFromFirstNode(t, "/apis/coordination.k8s.io/v1/namespaces/default/leases?watch=true&timeoutSeconds=3&resourceVersion="+resourceVersion)
	writes := map[string][]coordinationv1.Lease{}
	for line := range strings.Lines(events) {
		var change struct {
			Type   watch.EventType      `json:"type"`
			Object coordinationv1.Lease `json:"object"`
		}
		must(t, json.Unmarshal([]byte(line), &change))
		if change.Type != watch.Modified {
			t.Fatalf("got %s, want a modified Lease", line)
		}
		writes[change.Object.Name] = append(writes[change.Object.Name], change.Object)
	}
	return writes
}

// startLeadersOn installs the coordinator on the other nodes, and starts a plain elector for each lease, with its leader on the node and
// its standby elsewhere. All use the first node's kube-apiserver, so that losing the node is like losing a worker.
func (d *deployment) startLeadersOn(t *testing.T, node string, leases []string) {
	t.Helper()
	address := d.kubectl(t, "get", "node", d.Nodes[0], `-o=jsonpath={.status.addresses[?(@.type=="InternalIP")].address}`)
	others := slices.DeleteFunc(slices.Clone(d.Nodes), func(other string) bool { return other == node })

	coordinator, err := cluster.CoordinatorImage(t.Context(), t.TempDir(), "v0.0.0-kind")
	must(t, err)
	must(t, d.Load(t.Context(), coordinator.Archive))
	d.kubectl(t, "cordon", node)
	installWithPods(t, d.Cluster, coordinator)
	d.kubectl(t, "-n", coordinatorSpace, "set", "env", "deployment/"+coordinatorName, "KUBERNETES_SERVICE_HOST="+address, "KUBERNETES_SERVICE_PORT=6443")
	d.rolledOut(t, coordinatorSpace, coordinatorName)
	d.kubectl(t, "uncordon", node)

	elector, err := cluster.ProgramImage(t.Context(), t.TempDir(), "candidate")
	must(t, err)
	must(t, d.Load(t.Context(), elector.Archive))
	must(t, d.Apply(t.Context(), []byte(workersAccess)))
	manifest := strings.Replace(workers, "env:\n", `env:
        - {name: KUBERNETES_SERVICE_HOST, value: "`+address+`"}
        - {name: KUBERNETES_SERVICE_PORT, value: "6443"}
`, 1)
	d.kubectl(t, append([]string{"cordon"}, others...)...)
	for _, lease := range leases {
		must(t, d.Apply(t.Context(), fmt.Appendf(nil, manifest, lease, elector.Name, `"--coordinated=false"`)))
	}
	for _, lease := range leases {
		d.kubectl(t, "wait", "lease/"+lease, "--for=create", "--timeout="+patience.String())
	}
	d.kubectl(t, append([]string{"uncordon"}, others...)...)
	for _, lease := range leases {
		if leader := d.leader(t, lease); leader.Spec.NodeName != node {
			t.Fatalf("%s: the leader runs on %s, want %s", lease, leader.Spec.NodeName, node)
		}
	}
}
