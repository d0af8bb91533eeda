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
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli"
	"github.com/lease-coordinator/coordinator/internal/cli/cliruntime"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// requestCounter counts the requests that pass a proxy.
type requestCounter struct {
	*framework.Proxy
	mu    sync.Mutex
	calls map[framework.Call]int
}

func (a *arena) countRequests() *requestCounter {
	a.Helper()
	c := &requestCounter{calls: map[framework.Call]int{}}
	var err error
	c.Proxy, err = framework.StartProxy(a.node, func(call framework.Call) framework.Fault {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.calls[call]++
		return framework.Fault{}
	})
	a.must(err)
	a.Cleanup(c.Close)
	return c
}

// take returns the counts since its last call.
func (c *requestCounter) take() map[framework.Call]int {
	c.mu.Lock()
	defer c.mu.Unlock()
	defer clear(c.calls)
	return maps.Clone(c.calls)
}

// adoptedApp adopts the lease of an application with two Pods, by a policy with more fields.
func (a *arena) adoptedApp(name, more string) {
	a.Helper()
	a.deployed(name)
	a.heldLease(name, name+"-r1-a"+aUUID)
	a.createAll(a.policy(name, fmt.Sprintf("leases: [%s], pods: {selector: {matchLabels: {app: %[1]s}}}, %s", name, more)))
}

// What the coordinator and the plugin ask for does not grow with the leases of a namespace, and the plugin says what it cannot know.
func TestManyAdoptedLeases(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true})
	newHelm(t, cluster).do("install", committedChart, "--create-namespace", "--set=pods.enabled=true")
	a := newArenaOn(t, cluster)
	other := a.elsewhere()
	for i := range 5 {
		a.adoptedApp(fmt.Sprint("app", i), "strategy: NewestBinaryVersion")
	}
	other.adoptedApp("spread", "strategy: Spread")
	a.createAll(&corev1.Node{Name: "node-app0-r1-a"})
	a.prints(0, "no coordinator is active", "list", "-n", a.ns)

	ofCoordinator, ofPlugin := a.countRequests(), a.countRequests()
	c, err := ofCoordinator.Node().StartCoordinator(a.ctx, framework.CoordinatorOptions{Args: []string{"--watch-pods"}})
	a.must(err)
	for i := range 5 {
		a.waitPolicy(fmt.Sprint("app", i), v1alpha1.PolicyCoordinated, "")
	}
	other.waitPolicy("spread", v1alpha1.PolicyCoordinated, "")
	// One is of labelled Pods, one of guards, and one of each namespace. That of the first begins anew if it starts before all Leases are known.
	if watches := ofCoordinator.take()[framework.Call{Verb: "watch", Resource: "pods"}]; watches > 6 {
		t.Errorf("the coordinator has started %d watches of Pods", watches)
	}

	for _, test := range []struct {
		command        string
		pods, policies int
	}{
		{"explain " + a.ns + "/app0", 1, 1},
		{"pause --dry-run " + a.ns + "/app0", 1, 1},
		{"list -n " + a.ns, 1, 1},
		{"list -A", 2, 1},
		// Its strategy depends on the other leases.
		{"explain " + other.ns + "/spread", 1 + 2, 2},
	} {
		code, said := ofPlugin.Node().Leasectl(a.ctx, append(strings.Fields(test.command), "--request-timeout=1m")...)
		calls := ofPlugin.take()
		pods, policies := calls[framework.Call{Verb: "list", Resource: "pods"}], calls[framework.Call{Verb: "list", Resource: "leasepolicies"}]
		if code != 0 || pods != test.pods || policies != test.policies || strings.Contains(said, "no coordinator") {
			t.Errorf("%s: exit code %d after %v, want %d lists of Pods and %d of policies:\n%s", test.command, code, calls, test.pods, test.policies, said)
		}
	}
	a.prints(1, other.ns+"/spread", "explain", a.ns+"/spread")

	a.dumpsAreComplete()
	owner := framework.PlainUser(0)
	a.tenant(owner, "admin", "edit", "view")
	a.eventually("a tenant's doctor to set apart what it may not check", func() bool {
		_, report, _ := a.runsAs(owner, "doctor", "--watch=0", "--problems-only=false")
		found, unchecked, _ := strings.Cut(report, "\nNot checked")
		return strings.Contains(found, "lease-policies") && !strings.Contains(found, "forbidden") && strings.Contains(unchecked, "forbidden")
	})

	a.must(c.Stop(a.ctx))
	a.eventually("explain to miss the coordinator", func() bool {
		_, said := a.node.Leasectl(a.ctx, "explain", a.ns+"/app0")
		return strings.Contains(said, "Next: nothing, since no coordinator is active") && !strings.Contains(said, "on proof of death")
	})
	if _, stdout, stderr := a.runsAs(owner, "explain", "app0"); strings.Contains(stdout+stderr, "no coordinator") {
		t.Errorf("a tenant cannot know that no coordinator is active, but is told:\n%s%s", stdout, stderr)
	}
}

// dumpsAreComplete runs the printed command where only this project's LeaseCandidates are served.
func (a *arena) dumpsAreComplete() {
	kubectl, err := framework.BuildKubectl(a.ctx)
	a.must(err)
	kubeconfig, err := a.node.Kubeconfig(framework.AdminUser)
	a.must(err)
	explain := func(command string) string {
		shell := exec.CommandContext(a.ctx, "sh", "-c", command)
		shell.Env = []string{"PATH=" + filepath.Dir(kubectl), "KUBECONFIG=" + kubeconfig, "HOME=" + a.TempDir()}
		dump, err := shell.Output()
		a.must(err)
		var said strings.Builder
		streams := cli.Streams{In: bytes.NewReader(dump), Out: &said, ErrOut: &said}
		cli.Execute(a.ctx, cli.NewPlugin(streams, "leasectl", cliruntime.New), streams, []string{"explain", "app0", "-f", "-"})
		return strings.Join(strings.Fields(said.String()), " ")
	}
	if said := explain(snapshot.DumpCommand); !strings.Contains(said, "set by LeasePolicy app0") || strings.Contains(said, "warning") {
		a.Errorf("of a complete dump, explain says: %s", said)
	}
	if said := explain("kubectl get leases,pods,nodes -A -o yaml"); !strings.Contains(said, "the dump has no LeasePolicy") {
		a.Errorf("of a dump without policies, explain says: %s", said)
	}
}
