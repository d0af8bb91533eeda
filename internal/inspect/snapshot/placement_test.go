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
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/config"
	"github.com/lease-coordinator/coordinator/internal/election"
)

// twoZones is a dump in which the registered candidate far leads, and near runs in the zone of the sample strategy NearDatabase.
func twoZones(podLabel, farNodeSpec string) string {
	dump := `{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {namespace: shop, name: web}, spec: {holderIdentity: far,
  strategy: example.com/NearDatabase, leaseDurationSeconds: 15, acquireTime: "2030-01-01T09:00:00Z", renewTime: "2030-01-01T10:00:00Z"}}`
	for _, replica := range [][3]string{{"far", "eu-central-1b", farNodeSpec}, {"near", "eu-central-1a", ""}} {
		dump += fmt.Sprintf(`
---
{apiVersion: lease-coordinator.dev/v1alpha1, kind: LeaseCandidate, metadata: {namespace: shop, name: %[1]s, creationTimestamp: "2030-01-01T08:00:00Z"},
  spec: {leaseName: web, binaryVersion: 1.0.0, emulationVersion: 1.0.0, strategy: example.com/NearDatabase, renewTime: "2030-01-01T10:00:00Z"}}
---
{apiVersion: v1, kind: Pod, metadata: {namespace: shop, name: %[1]s, labels: {%[4]s}}, spec: {nodeName: node-%[1]s}}
---
{apiVersion: v1, kind: Node, metadata: {name: node-%[1]s, labels: {topology.kubernetes.io/zone: %[2]s}}, spec: {%[3]s}}`,
			replica[0], replica[1], replica[2], podLabel)
	}
	return "---\n" + dump
}

func TestCandidatesArePlacedByWhatTheCoordinatorWatches(t *testing.T) {
	const labelled = `lease-coordinator.dev/candidate: "true"`
	key := types.NamespacedName{Namespace: "shop", Name: "web"}
	for name, test := range map[string]struct {
		podLabel, farNodeSpec     string
		watchPods, ignoresCordons bool
		// unseen is why the coordinator does not know the zones, and so keeps the leader; "" if it moves the leader.
		unseen string
	}{
		"labelled Pods":                    {podLabel: labelled, watchPods: true},
		"Pods without the label":           {watchPods: true, unseen: "its Pod has no label lease-coordinator.dev/candidate"},
		"a cordon under an unlabelled Pod": {farNodeSpec: "unschedulable: true", watchPods: true, unseen: "its Pod has no label lease-coordinator.dev/candidate"},
		"cordons are ignored":              {podLabel: labelled, watchPods: true, ignoresCordons: true, unseen: "the coordinator ignores cordons, and so does not watch Nodes"},
		"Pods are not watched":             {podLabel: labelled, unseen: "the coordinator does not watch Pods and Nodes"},
	} {
		t.Run(name, func(t *testing.T) {
			flags := config.NewFlags()
			flags.ConfigFile = "../../../config/samples/strategies.yaml"
			configuration, err := flags.Load()
			if err != nil {
				t.Fatal(err)
			}
			settings, err := configuration.ElectionSettings(nil)
			if err != nil {
				t.Fatal(err)
			}
			settings.DrainCordoned = !test.ignoresCordons
			c, err := Read(strings.NewReader(twoZones(test.podLabel, test.farNodeSpec)))
			if err != nil {
				t.Fatal(err)
			}
			c.Coordinator = Coordinator{Recorded: true, WatchesPods: test.watchPods}
			view := c.At(c.Newest(), settings)
			x := view.Explain(key)
			if stays := x.Decision.Reason == election.ReasonOptimal; stays != (test.unseen != "") {
				t.Errorf("decided: %s", x.Decision.Sentence())
			}
			if got := x.Leading().Node; got != "node-far" {
				t.Errorf("the leader is shown on node %q", got)
			}
			want := ""
			if test.unseen != "" {
				want = "strategy example.com/NearDatabase cannot see that near runs on node node-near in zone eu-central-1a, since " + test.unseen
			}
			if got := view.MissingTopologyWarning(key); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}
