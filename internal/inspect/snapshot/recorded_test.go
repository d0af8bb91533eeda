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

package snapshot

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/config"
)

// customAdoption is a dump of an adopted lease whose LeasePolicy has a custom strategy. Its status reports fast failover.
func customAdoption(withPod bool) string {
	dump := `---
{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {namespace: shop, name: web, labels: {lease-coordinator.dev/steered: "true"},
  annotations: {lease-coordinator.dev/selector: app=web}},
  spec: {holderIdentity: web-1_x, leaseDurationSeconds: 15, acquireTime: "2030-01-01T09:00:00Z", renewTime: "2030-01-01T10:00:00Z"}}
---
{apiVersion: lease-coordinator.dev/v1alpha1, kind: LeasePolicy, metadata: {namespace: shop, name: web, generation: 1},
  spec: {leases: [web], strategy: example.com/Own, pods: {selector: {matchLabels: {app: web}}}},
  status: {observedGeneration: 1, leases: [{name: web, leader: web-1, pod: web-1, strategy: example.com/Own, fastFailover: true}]}}`
	if withPod {
		dump += `
---
{apiVersion: v1, kind: Pod, metadata: {namespace: shop, name: web-1, uid: a, labels: {app: web}}, spec: {containers: [{name: web, image: "web:1.0.0"}]},
  status: {containerStatuses: [{name: web, containerID: "c://1", state: {running: {startedAt: "2030-01-01T08:00:00Z"}}}]}}`
	}
	return dump
}

func TestWhatWasNotReadIsUnknown(t *testing.T) {
	key := types.NamespacedName{Namespace: "shop", Name: "web"}
	tenant, registered := Coordinator{Assumed: "its Lease could not be read"}, twoZones("", "")
	type knowledge struct{ strategyUnknown, needsCoordinator, fastFailover bool }
	for name, test := range map[string]struct {
		dump        string
		coordinator Coordinator
		want        knowledge
	}{
		"a tenant's policy has a custom strategy":         {customAdoption(true), tenant, knowledge{true, true, true}},
		"a tenant's candidates ask for one":               {registered, tenant, knowledge{true, true, false}},
		"they ask for one while no coordinator is active": {registered, Coordinator{Absent: true}, knowledge{true, true, false}},
		"the coordinator is known to lack it":             {registered, Coordinator{Recorded: true}, knowledge{}},
		"Pods were not read, and nothing coordinates":     {customAdoption(false), Coordinator{Absent: true}, knowledge{needsCoordinator: true}},
	} {
		t.Run(name, func(t *testing.T) {
			configuration, err := config.NewFlags().Load()
			if err != nil {
				t.Fatal(err)
			}
			settings, err := configuration.ElectionSettings(nil)
			if err != nil {
				t.Fatal(err)
			}
			c, err := Read(strings.NewReader(test.dump))
			if err != nil {
				t.Fatal(err)
			}
			c.Coordinator = test.coordinator
			view := c.At(c.Newest(), settings)
			x := view.Explain(key)
			if got := (knowledge{view.StrategyUnknown(key) != "", view.NeedsCoordinator(key), x.Failover.HasFastFailover()}); got != test.want {
				t.Errorf("got %+v, want %+v; %s; %s", got, test.want, x.Decision.Sentence(), x.Failover.Sentence())
			}
		})
	}
}
