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

package simulation

import (
	"testing"
	"time"
)

// Each story has two leaders just outside the fault model, and one leader just inside it.
func TestLimitsOfTheModel(t *testing.T) {
	oneRenewalFails := func(retry string) string {
		return "candidate n1 plain timing=26s/20621ms/" + retry + "; await n1; candidate n2 plain timing=26s/20621ms/500ms; run 1m; " +
			"await renewal; run 1s; refuse lease; run " + retry + "; admit lease; run 1m"
	}
	wrongPodExits := func(afterCutOff string) string {
		return "candidate n1 plain stateful identity={pod}_{uuid}; await n1; candidate n2 plain stateful timing=15s/10s/500ms; run 1m; " +
			"await renewal; run 1s; partition n1; run " + afterCutOff + "; pod n1 exited; run 30s"
	}
	for _, test := range []struct {
		name, outside, inside string
		// atMost is how long client-go works on after it has lost the Lease.
		atMost time.Duration
	}{
		{"a retry period above half the lease duration", oneRenewalFails("16371ms"), oneRenewalFails("12800ms"), 11 * time.Second},
		{"a wrong Pod exits just as the leader is cut off", wrongPodExits("0s"), wrongPodExits("3s"), 12 * time.Second},
	} {
		t.Run(test.name, func(t *testing.T) {
			const setUp = "watch-pods; settings adopted; "
			if w, err := playScript(setUp + test.inside); err != nil || w.Cost().Overlap > 0 {
				t.Errorf("inside the model: %v, %s\n%s", err, w.Cost(), w.Transcript())
			}
			w, err := playScript("outside-model; " + setUp + test.outside)
			if overlap := w.Cost().Overlap; err != nil || overlap == 0 || overlap > test.atMost || w.Leader() == "" {
				t.Errorf("outside the model: %v, %s; want an overlap of at most %s, and then a leader\n%s", err, w.Cost(), test.atMost, w.Transcript())
			}
		})
	}
}
