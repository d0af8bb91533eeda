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

package explain

import (
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/internal/candidacy/trial"
)

func TestReleasesThatWaitAreShown(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	x := &Explanation{Releases: waitingReleases(trial.Releases{
		{Name: "works", State: trial.Proven},
		{Name: "forgotten", State: trial.Failed, Failure: trial.Failure{At: now.Add(-time.Hour)}},
		{Name: "broken", State: trial.Failed, Failure: trial.Failure{Cause: trial.CommandNotReady, At: now, Seconds: 30}},
		{Name: "next", State: trial.OnTrial, Runs: []trial.RecordedRun{{Holder: "a"}}},
	}, "a", now)}
	text := string(x.text(1000))
	for _, want := range []string{"release broken has failed: its command did not pass", "try again at 2030-01-01T00:05:00Z", "release next is on trial"} {
		if len(x.Releases) != 2 || !strings.Contains(text, want) {
			t.Errorf("want %q, and two releases, in:\n%s", want, text)
		}
	}
}

func TestRetiredReleaseDoesNotWait(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	waiting := waitingReleases(trial.Releases{
		{Name: "old", State: trial.Failed, Worked: true, Trusted: true, Failure: trial.Failure{At: now}},
		{Name: "new", State: trial.Passed, Runs: []trial.RecordedRun{{Holder: "a"}}},
	}, "a", now)
	if len(waiting) > 0 {
		t.Errorf("got %+v", waiting)
	}
}
