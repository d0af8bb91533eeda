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

package checks

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/internal/config"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
)

// askForNearDatabase has the candidates of apps/job, which run on the nodes n1 and n2, ask for a sample strategy. n2 is in the zone that it prefers.
func askForNearDatabase(t *testing.T, coordinator snapshot.Coordinator) func(*Facts) {
	t.Helper()
	cluster, err := snapshot.Read(strings.NewReader(`{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n2", "labels": {"topology.kubernetes.io/zone": "eu-central-1a"}}}`))
	if err != nil {
		t.Fatal(err)
	}
	cluster.Coordinator = coordinator
	nearDatabase := ofStrategy("example.com/NearDatabase")
	candidates := replaceCandidates(newCandidate("apps", "n1", "job", nearDatabase), newCandidate("apps", "n2", "job", nearDatabase))
	return all(candidates, func(f *Facts) { f.View = viewOf(cluster) })
}

func problemsOf(f *Facts, check string) (problems []string) {
	for _, finding := range Examine(f) {
		if finding.Check == check && finding.Severity != OK {
			problems = append(problems, string(finding.Severity)+" "+finding.Outcome)
		}
	}
	return problems
}

// watchesWithSamples is askForNearDatabase under a coordinator that watches Pods and has the sample strategies.
func watchesWithSamples(t *testing.T, ignoresCordons bool) func(*Facts) {
	t.Helper()
	flags := config.NewFlags()
	flags.ConfigFile = "../../../../config/samples/strategies.yaml"
	configuration, err := flags.Load()
	if err != nil {
		t.Fatal(err)
	}
	settings, err := configuration.ElectionSettings(nil)
	if err != nil {
		t.Fatal(err)
	}
	settings.DrainCordoned = !ignoresCordons
	return all(askForNearDatabase(t, snapshot.Coordinator{Recorded: true, WatchesPods: true}), func(f *Facts) { f.Settings = settings })
}

func TestUnreadStrategyIsNeitherForeignNorHealthy(t *testing.T) {
	f := healthy()
	askForNearDatabase(t, snapshot.Coordinator{Assumed: "its Lease could not be read"})(f)
	if got, want := problemsOf(f, "strategies"), []string{"unchecked "}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	replaceLease("n1", 10*time.Minute)(f)
	if got, want := problemsOf(f, "leaders"), []string{"error " + leaseVacant.ID}; !slices.Equal(got, want) {
		t.Errorf("without a leader: got %q, want %q", got, want)
	}
}
