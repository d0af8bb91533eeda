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
	"fmt"
	"testing"
	"time"
)

// A standby that restarts leaves a registration behind, which is pinged twice and then deleted. At whichever moment of that the leader
// fails, its successor is as quick as in a twin where the registration was removed at once.
func TestFormerRegistrationDelaysNoFailover(t *testing.T) {
	t.Parallel()
	const restart = "candidate n1 releases; candidate n2; run 10s; kill n2; candidate n2_2 host=n2; "
	const tolerance = 100 * time.Millisecond
	for _, failure := range []string{"kill n1", "freeze n1", "partition n1", "stop n1"} {
		t.Run(failure, func(t *testing.T) {
			successorLeadsAt := func(meanwhile string) time.Duration {
				w, err := playScript(restart + meanwhile + "; " + failure + "; await n2_2")
				if err != nil {
					t.Fatal(err)
				}
				return w.now
			}
			// In the first five seconds, nobody knows yet that the former process is gone.
			for second := 6; second <= 100; second++ {
				wait := fmt.Sprintf("run %ds", second)
				if delay := successorLeadsAt(wait) - successorLeadsAt("remove n2; "+wait); delay > tolerance {
					t.Errorf("%d s after the restart, the failover takes %s longer than in the twin", second, delay)
				}
			}
		})
	}
}
