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
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
)

// identifiedCluster starts nodes that emulate the previous release, and whose kube-apiservers have identity Leases.
func identifiedCluster(t *testing.T, nodes int) *framework.Cluster {
	t.Helper()
	framework.NeedsRelease(t, 37, "two releases whose identity Leases have addresses")
	if !framework.CanNameHosts() {
		t.Skipf("only root can give each node a host name of its own; this is user %d", os.Getuid())
	}
	opts, err := upgrade.ClusterOptions(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	opts.Nodes, opts.APIServerIdentity = nodes, true
	return framework.New(t, opts)
}

// The last node of the old version is drained without --allow-skew only once every kube-apiserver has answered with the new one.
func TestDrainAsksAPIServers(t *testing.T) {
	t.Parallel()
	ctx, cluster := t.Context(), identifiedCluster(t, 2)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	upgraded, last := cluster.Nodes[0], cluster.Nodes[1]
	older, newer := last.Binaries().Previous(), last.Binaries().Version()
	must(upgraded.APIServer.Restart(ctx, ""))
	must(cluster.ApplyKustomization(ctx, "config/rbac"))
	recorder, err := cluster.Record(ctx, framework.RecorderOptions{Namespaces: []string{metav1.NamespaceSystem}})
	must(err)
	coordinator, err := upgraded.StartCoordinator(ctx, framework.CoordinatorOptions{Args: []string{"--in-tree=replace"}})
	must(err)
	_, err = framework.WaitActive(ctx, coordinator)
	must(err)

	// All talk to the upgraded kube-apiserver, as they may behind a load balancer.
	start := func(lease, name, node, version string) *framework.Candidate {
		t.Helper()
		w, err := upgraded.StartWorker(ctx, framework.WorkerOptions{
			Namespace: metav1.NamespaceSystem, Lease: lease, Name: name,
			BinaryVersion: version + ".0", EmulationVersion: version + ".0", Env: []string{"NODE_NAME=" + node},
		})
		must(err)
		must(recorder.WaitFor(ctx, name+" to register", func(t framework.Timeline) bool { return t.Registered(w.Info()) != "" }))
		return w
	}
	leads := func(lease, name string) {
		t.Helper()
		must(recorder.WaitFor(ctx, name+" to lead", func(t framework.Timeline) bool {
			leader, ok := t.Leader(metav1.NamespaceSystem + "/" + lease)
			return ok && leader.Identity == name
		}))
	}
	for lease, node := range map[string]string{"kube-scheduler": last.Name, "kube-controller-manager": last.Name, "other": "worker"} {
		must(cluster.AllowWorkers(ctx, metav1.NamespaceSystem, lease))
		start(lease, "old-"+lease, node, older)
		leads(lease, "old-"+lease)
		start(lease, "new-"+lease, upgraded.Name, newer)
	}
	// Its LeaseCandidate stays behind, so the last node does not look like the last one for this lease.
	must(start("kube-controller-manager", "crashed", upgraded.Name, older).Kill(ctx))
	drain := func(want int, says string, args ...string) {
		t.Helper()
		code, said := upgraded.Leasectl(ctx, append([]string{"drain", "--yes"}, args...)...)
		t.Logf("drain %s:\n%s", args, said)
		if code != want || !strings.Contains(strings.Join(strings.Fields(said), " "), says) {
			t.Errorf("exit code %d, want %d and %q", code, want, says)
		}
	}

	isOlder := "kube-apiserver " + last.Name + " is at version " + older
	drain(3, isOlder, last.Name)
	drain(3, "Waiting: "+isOlder, last.Name, "--wait-for-apiservers=3s")
	drain(0, "--allow-skew lets version "+newer+".0 lead although "+isOlder, last.Name, "--allow-skew", "--dry-run")
	must(last.APIServer.Stop(ctx))
	// Depending on its release, it has left its Lease behind or deleted it.
	drain(3, "it is unknown whether a kube-apiserver is older", last.Name)

	restarted := make(chan error, 1)
	go func() { restarted <- last.APIServer.Restart(ctx, "") }()
	drain(0, "no kube-apiserver is older than "+newer+" (2 of 2 answered)", last.Name, "--wait-for-apiservers=2m")
	must(<-restarted)
	if t.Failed() {
		return
	}
	for _, lease := range []string{"kube-scheduler", "kube-controller-manager"} {
		leads(lease, "new-"+lease)
		if violations := recorder.Timeline().SkewViolations("kube-system/" + lease); len(violations) > 0 {
			t.Errorf("the leader of %s was newer than a kube-apiserver: %v", lease, violations)
		}
	}
	// The versions of another lease have nothing to do with those of the kube-apiservers.
	drain(3, "cannot hand off kube-system/other", "worker")
}
