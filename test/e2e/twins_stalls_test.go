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
	"slices"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// TestTwinsThroughStalls stops the API server four times, for longer than a leader works without a renewal. A lone wrapped replica
// must serve again as soon as its twin with --on-loss=standby does, and a DaemonSet whose rollout has stopped must keep its good Pods.
func TestTwinsThroughStalls(t *testing.T) {
	t.Parallel()
	site := newIncidentSite(t)
	node := site.cluster.Nodes[0]
	startCoordinators(t, t.Context(), node, 1, append(patientLock(site.cluster), "--watch-pods")...)[0].SetRestart(true)

	lone, twin, daemonSet := site.newIncident(t), site.newIncident(t), site.newIncident(t)
	lone.replicas, twin.replicas = 1, 1
	twin.program().Command = slices.Insert(twin.program().Command, 2, "--on-loss=standby")
	lone.begin()
	twin.begin()
	daemonSet.stopRolloutOfDaemonSet()
	lone.takeOutcome(rolloutComplete, 0)
	twin.takeOutcome(rolloutComplete, 0)

	const stalls = 4
	for range stalls {
		lone.must(node.APIServer.Freeze(t.Context()))
		lone.must(framework.Pause(t.Context(), 15*time.Second))
		lone.must(node.APIServer.Thaw())
		thawed := time.Now()
		for _, i := range []*incident{lone, twin, daemonSet} {
			i.waitFor("the first release to serve again", func(now twinSample) bool { return now.at.After(thawed) && servedBy(firstRelease)(now) })
		}
		lone.must(framework.Pause(t.Context(), 5*time.Second))
	}

	ours, theirs := lone.takeOutcome(rolloutComplete, 0), twin.takeOutcome(rolloutComplete, 0)
	t.Logf("no program ran for %s, and for %s in the twin", time.Duration(ours.idle)*samplePeriod, time.Duration(theirs.idle)*samplePeriod)
	if theirs.idle == 0 || ours.restarts > 0 || ours.idle > theirs.idle+stalls*int(slack/samplePeriod) {
		t.Errorf("the lone replica: %+v; its twin: %+v", ours, theirs)
	}
	if outcome := daemonSet.takeOutcome(rolloutStopped, 0); outcome.goodPods != daemonSetNodes-1 || outcome.restarts > 0 || outcome.overlaps > 0 {
		t.Errorf("the DaemonSet: %+v", outcome)
	}
}
