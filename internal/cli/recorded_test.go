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
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// savedCluster has a lease that Pod web-1 of version 2.0.0 leads, beside web-2 of version 1.0.0.
type savedCluster struct {
	// lock is the configuration that the coordinator has recorded; "" leaves its lock out.
	lock string
	// strategy and annotations are the Lease's, and status is that of the lease in its LeasePolicy, if there is one.
	strategy, annotations, status string
	// standby are the annotations of web-2.
	standby string
}

func (c savedCluster) save(t *testing.T) string {
	t.Helper()
	pod := func(name, version, annotations string) string {
		return fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {namespace: shop, name: %s, ownerReferences: [{kind: ReplicaSet, name: web-a, controller: true}], labels: {app: web}, annotations: {%s}},
  spec: {nodeName: node-%[1]s, containers: [{name: web, image: "web:%[3]s"}]},
  status: {containerStatuses: [{name: web, state: {running: {startedAt: "2026-03-02T08:00:00Z"}}}]}}`, name, annotations, version)
	}
	const times = `leaseDurationSeconds: 15, acquireTime: "2026-03-02T09:59:50Z", renewTime: "2026-03-02T10:00:00Z"`
	objects := []string{pod("web-1", "2.0.0", ""), pod("web-2", "1.0.0", c.standby), `{apiVersion: v1, kind: Node, metadata: {name: node-web-1}}`,
		fmt.Sprintf(`{apiVersion: coordination.k8s.io/v1, kind: Lease, spec: {holderIdentity: web-1_x, strategy: %s, %s},
  metadata: {namespace: shop, name: web, labels: {lease-coordinator.dev/steered: "true"}, annotations: {lease-coordinator.dev/adopt: app=web,
  lease-coordinator.dev/selector: app=web, lease-coordinator.dev/last-change: '{"why":"Acquired","when":"2026-03-02T09:59:50Z","term":1}', %s}}}`,
			cmp.Or(c.strategy, string(v1alpha1.NewestBinaryVersion)), times, c.annotations)}
	if c.lock != "" {
		objects = append(objects, fmt.Sprintf(`{apiVersion: coordination.k8s.io/v1, kind: Lease, spec: {holderIdentity: %q, %s},
  metadata: {namespace: system, name: lock, annotations: {%s: '{"holder":%[1]q,"configuration":%[4]s,"leaseStrategyFlags":["web=NewestBinaryVersion"]}'}}}`,
			v1alpha1.CoordinatorIdentityPrefix+"a", times, v1alpha1.SettingsAnnotation, c.lock))
	}
	if c.status != "" {
		objects = append(objects, `{apiVersion: lease-coordinator.dev/v1alpha1, kind: LeasePolicy, metadata: {namespace: shop, name: web, generation: 2},
  spec: {leases: [web], strategy: OldestEmulationVersion, pods: {selector: {matchLabels: {app: web}}}}, status: {`+c.status+`}}`)
	}
	file := filepath.Join(t.TempDir(), "dump.yaml")
	if err := os.WriteFile(file, []byte("---\n"+strings.Join(objects, "\n---\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestCommandsPreferWhatTheCoordinatorRecorded(t *testing.T) {
	const (
		watching = `{"watchPods":true}`
		crashed  = `lease-coordinator.dev/record: '{"losses":[{"candidate":"web-2","at":"2026-03-02T09:59:50Z","count":1}]}'`
		doubting = `leases: [{name: web, leader: web-1, pod: web-1, strategy: lease-coordinator.dev/NewestBinaryVersion, fastFailoverReason: LeaseEdited}]`
	)
	current, outdated := savedCluster{status: "observedGeneration: 2, " + doubting}, savedCluster{status: "observedGeneration: 1, " + doubting}
	observed := savedCluster{status: `observedGeneration: 2, leases: [{name: web, reason: OnlyObserved, message: "It is only observed: its holder keeps renewing."}]`}
	for name, test := range map[string]struct {
		cluster     savedCluster
		args        string
		says, omits []string
	}{
		"the lock":           {savedCluster{lock: watching}, "explain web", []string{"NewestBinaryVersion (set by --lease-strategy)", "web-1 stays"}, []string{"assuming"}},
		"the Lease":          {savedCluster{}, "explain web", []string{"NewestBinaryVersion (as recorded", "web-1 stays", "the dump has no Lease of an active"}, nil},
		"the user's flag":    {savedCluster{}, "explain web --lease-strategy=web=Sticky", []string{"Sticky (set by --lease-strategy)"}, nil},
		"a custom strategy":  {savedCluster{strategy: "example.com/Own"}, "explain web", []string{"unknown: the coordinator uses strategy example.com/Own"}, []string{"another coordinator"}},
		"the status":         {current, "explain web", []string{"NewestBinaryVersion (as recorded", "no proof of death: another client has just changed"}, nil},
		"an outdated status": {outdated, "explain web", []string{"OldestEmulationVersion (set by LeasePolicy web)", "on proof of death", "although the coordinator used"}, nil},

		"explain without Pods": {savedCluster{lock: "{}"}, "explain web", []string{"the coordinator does not watch Pods"}, []string{"on proof of death"}},
		"list without Pods":    {savedCluster{lock: "{}"}, "list", []string{"only observed: the coordinator does not watch Pods"}, nil},
		"handoff without Pods": {savedCluster{lock: "{}"}, "handoff web", []string{"does not watch Pods", "exit code 3"}, nil},
		"plan without Pods":    {savedCluster{lock: "{}"}, "plan web-1-", []string{"shop/web is left out", "exit code 1"}, nil},
		"explain in a dry run": {savedCluster{lock: `{"watchPods":true,"dryRun":true}`}, "explain web", []string{"runs with --dry-run"}, []string{"on proof of death"}},
		"handoff in a dry run": {savedCluster{lock: `{"watchPods":true,"dryRun":true}`}, "handoff web", []string{"runs with --dry-run", "exit code 3"}, nil},

		"explain in doubt": {observed, "explain web", []string{"its holder keeps renewing"}, []string{"on proof of death"}},
		"handoff in doubt": {observed, "handoff web", []string{"only observed: its holder keeps renewing", "exit code 3"}, nil},

		"explain on probation": {savedCluster{annotations: crashed}, "explain web", []string{"on probation after it lost the lease, until 2026-03-02T10:00:20Z"}, nil},
		"handoff on probation": {savedCluster{annotations: crashed}, "handoff web", []string{"web-2 is on probation", "'handoff --to=web-2'", "exit code 3"}, nil},
		"the way round it":     {savedCluster{annotations: crashed}, "handoff web --to=web-2", []string{"web-1 -> web-2"}, []string{"exit code"}},
		"handoff to a bar":     {savedCluster{standby: "lease-coordinator.dev/ineligible: slow"}, "handoff web", []string{"slow", "'unbar web-2'", "exit code 3"}, nil},
		"drain to a bar":       {savedCluster{standby: "lease-coordinator.dev/ineligible: slow"}, "drain node-web-1", []string{"slow", "'unbar web-2'", "exit code 3"}, nil},

		"drain to an older version":   {savedCluster{}, "drain node-web-1", []string{"goes back from version 2.0.0 to 1.0.0"}, nil},
		"drain that ignores versions": {savedCluster{strategy: string(v1alpha1.Sticky)}, "drain node-web-1", []string{"web-1 -> web-2"}, []string{"goes back"}},

		"a fast hand-off": {savedCluster{}, "handoff web", []string{"leaderless for about 3s"}, nil},
		"a slow hand-off": {current, "handoff web", []string{"leaderless for about 8s"}, nil},
		"a fast failover": {savedCluster{}, "plan web-1-", []string{"after 1s", "has exited"}, nil},
		"a slow failover": {current, "plan web-1-", []string{"after 17s", "has expired"}, nil},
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
