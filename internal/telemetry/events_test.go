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

package telemetry

import (
	"strings"
	"testing"
	"testing/synctest"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/client-go/tools/events"

	"github.com/lease-coordinator/coordinator/internal/election"
)

func TestEventsOfDecisionsAreAnnotated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		recorder := &events.FakeRecorder{Events: make(chan string), Verbose: true}
		for want, d := range map[string]election.Decision{
			"map[lease-coordinator.dev/decision-candidate:b lease-coordinator.dev/decision-holder:a lease-coordinator.dev/decision-reason:NotTakenUp]": {
				Action: election.Appoint, Reason: election.ReasonNotTakenUp, Holder: "a", Candidate: "b",
			},
			"map[lease-coordinator.dev/decision-candidate:b lease-coordinator.dev/decision-reason:NoLease]": {Action: election.Appoint, Reason: election.ReasonNoLease, Candidate: "b"},
		} {
			Events{Recorder: Unhurried(recorder)}.written(&coordinationv1.Lease{}, d)
			if got := <-recorder.Events; !strings.HasSuffix(got, want) {
				t.Errorf("got %s, want the annotations %s", got, want)
			}
		}
	})
}
