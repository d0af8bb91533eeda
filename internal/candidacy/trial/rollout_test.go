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

package trial

import (
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

func TestRolloutOf(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	on := func(holder string, age time.Duration) []RecordedRun {
		return []RecordedRun{{Holder: holder, Since: now.Add(-age)}}
	}
	failed := func(age time.Duration) Release {
		return Release{Name: "v2", State: Failed, Failures: 1, Failure: Failure{At: now.Add(-age), PauseSeconds: new(10)}}
	}
	idle, serving := Release{Name: "v1", State: Proven}, Release{Name: "v1", State: Passed, Runs: on("b", time.Second)}
	for name, test := range map[string]struct {
		o    Observation
		want Rollout
	}{
		"another replica serves this release":      {Observation{Release: "v1", Leader: "b", Releases: Releases{serving}}, Settled},
		"the leader failed after a hand-off":       {Observation{Leader: "b", FailedHandOffs: []protocol.FailedHandOff{{Candidate: "b", At: now.Add(-time.Minute)}}}, InDoubt},
		"this replica has stepped in for it":       {Observation{Leader: "a", FailedHandOffs: []protocol.FailedHandOff{{Candidate: "b", At: now}}}, InDoubt},
		"a third replica leads":                    {Observation{Leader: "c", FailedHandOffs: []protocol.FailedHandOff{{Candidate: "b", At: now}}}, Quiet},
		"that failure was long ago":                {Observation{Leader: "b", FailedHandOffs: []protocol.FailedHandOff{{Candidate: "b", At: now.Add(-time.Hour)}}}, Quiet},
		"it has not recorded its run yet":          {Observation{Release: "v1", Leader: "b", Releases: Releases{idle}}, InDoubt},
		"its program is starting":                  {Observation{Release: "v1", Leader: "b", Releases: Releases{{Name: "v1", State: Proven, Runs: []RecordedRun{{Holder: "b", Starting: true}}}}}, InDoubt},
		"a release asks for a trial":               {Observation{Release: "v1", Leader: "b", Releases: Releases{serving}, Request: protocol.Request{To: "c", Reason: trialReason + "v2"}}, InDoubt},
		"a release is on trial":                    {Observation{Release: "v1", Leader: "c", Releases: Releases{idle, {Name: "v2", State: OnTrial, Runs: on("c", time.Hour)}}}, InDoubt},
		"it has passed, and may still fail":        {Observation{Release: "v1", Leader: "c", Releases: Releases{idle, {Name: "v2", State: Passed, Runs: on("c", time.Minute)}}}, InDoubt},
		"it is proven":                             {Observation{Release: "v1", Leader: "c", Releases: Releases{idle, {Name: "v2", State: Proven, Runs: on("c", time.Hour)}}}, Settled},
		"it was killed in its trial":               {Observation{Release: "v1", Leader: "a", Releases: Releases{idle, {Name: "v2", State: OnTrial, Runs: on("c", time.Minute)}}}, InDoubt},
		"and has not come back":                    {Observation{Release: "v1", Leader: "a", Releases: Releases{idle, {Name: "v2", State: OnTrial, Runs: on("c", time.Hour)}}}, Quiet},
		"it has failed":                            {Observation{Release: "v1", Leader: "b", Releases: Releases{serving, failed(10 * time.Minute)}}, InDoubt},
		"and was undone":                           {Observation{Release: "v1", Leader: "b", Releases: Releases{serving, failed(11 * time.Minute)}}, Settled},
		"a pause hides whether it was":             {Observation{Release: "v1", Leader: "b", Releases: Releases{serving, failed(time.Hour)}, Paused: true}, InDoubt},
		"this replica's own release has failed":    {Observation{Release: "v2", Leader: "b", Releases: Releases{serving, failed(time.Hour)}}, InDoubt},
		"no replica has trials":                    {Observation{Leader: "b"}, Quiet},
		"the first release with trials has failed": {Observation{Leader: "b", Releases: Releases{failed(time.Minute)}}, InDoubt},
	} {
		test.o.Identity, test.o.Now, test.o.Limit = "a", now, time.Minute
		if got := RolloutOf(test.o); got != test.want {
			t.Errorf("%s: got %d, want %d", name, got, test.want)
		}
	}
}
