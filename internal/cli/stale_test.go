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

package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// upgradedCluster has a policy for app=old, whose standby runs on n2, and a Lease that new-5d7f-a holds.
type upgradedCluster struct {
	// hasHolderPod puts the holder's Pod on n1.
	hasHolderPod bool
	// ready is the status of the policy's condition Ready.
	ready string
	// manager is the field manager that has applied the policy.
	manager string
}

func (c upgradedCluster) save(t *testing.T) string {
	t.Helper()
	pod := func(app, node string) string {
		return fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {namespace: shop, name: %s-5d7f-a, labels: {app: %[1]s, pod-template-hash: 5d7f},
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: %[1]s-5d7f, uid: u, controller: true}]},
  spec: {nodeName: %s, containers: [{name: web, image: "web:1.0.0"}]},
  status: {containerStatuses: [{name: web, state: {running: {startedAt: "2026-03-02T08:00:00Z"}}}]}}`, app, node)
	}
	objects := []string{
		pod("old", "n2"), `{apiVersion: v1, kind: Node, metadata: {name: n1}}`, `{apiVersion: v1, kind: Node, metadata: {name: n2}}`,
		`{apiVersion: coordination.k8s.io/v1, kind: Lease,
  metadata: {namespace: shop, name: web, labels: {lease-coordinator.dev/steered: "true"}, annotations: {lease-coordinator.dev/selector: app=old}},
  spec: {holderIdentity: new-5d7f-a_x, leaseDurationSeconds: 15, acquireTime: "2026-03-02T09:59:50Z", renewTime: "2026-03-02T10:00:00Z"}}`,
		fmt.Sprintf(`{apiVersion: lease-coordinator.dev/v1alpha1, kind: LeasePolicy, metadata: {namespace: shop, name: web, generation: 1, managedFields: [{manager: %q}]},
  spec: {leases: [web], pods: {selector: {matchLabels: {app: old}}}},
  status: {observedGeneration: 1, conditions: [{type: Ready, status: %q}], leases: [{name: web, leader: new-5d7f-a_x, reason: HolderNotMatched}]}}`, c.manager, c.ready),
	}
	if c.hasHolderPod {
		objects = append(objects, pod("new", "n1"))
	}
	file := filepath.Join(t.TempDir(), "dump.yaml")
	if err := os.WriteFile(file, []byte("---\n"+strings.Join(objects, "\n---\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestStaleAdoptionIsAsGoodAsPlainElection(t *testing.T) {
	const mend, fails, stays = "adopt -n shop deployment/new`", "exit code", "cannot move shop/web"
	withPod := upgradedCluster{hasHolderPod: true, ready: "Unknown"}
	for name, test := range map[string]struct {
		cluster     upgradedCluster
		args        string
		says, omits []string
	}{
		"a drain of the leader's node":         {withPod, "drain n1", []string{"the leader of shop/web would stay", mend, "exit code 3"}, nil},
		"a drain of a selected Pod's node":     {withPod, "drain n2", []string{"No leader changes", mend}, []string{fails, stays}},
		"only the status shows it":             {upgradedCluster{ready: "False"}, "drain n2", []string{"--selector SELECTOR"}, []string{fails}},
		"the leader's Pod was just deleted":    {upgradedCluster{ready: "True"}, "drain n2", []string{"cannot tell whether", "exit code 3"}, []string{"To mend"}},
		"Argo CD tracks the policy by a label": {upgradedCluster{true, "Unknown", "argocd-controller"}, "list", []string{"its Argo CD application"}, []string{fails, "To mend"}},
		"list":                                 {withPod, "list", []string{mend}, []string{fails}},
		"explain":                              {withPod, "explain web", []string{mend}, []string{fails}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			said := strings.Join(strings.Fields(string(told(t, append(strings.Fields(test.args), "-f", test.cluster.save(t))))), " ")
			for _, text := range slices.Concat(test.says, test.omits) {
				if want := slices.Contains(test.says, text); strings.Contains(said, text) != want {
					t.Errorf("%q should be in the output: %t\n%s", text, want, said)
				}
			}
		})
	}
}
