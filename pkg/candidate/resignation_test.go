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

package candidate

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

func TestResignationFor(t *testing.T) {
	for cause, want := range map[error]protocol.Resignation{
		context.Canceled:                         "",
		errors.New("terminated signal received"): "",
		fmt.Errorf("%w: outage", ErrLostLease):   protocol.RenewalFailed,
		fmt.Errorf("%w: to b", ErrEndOfTerm):     protocol.Restarting,
		protocol.Unhealthy:                       protocol.Unhealthy,
	} {
		if got := resignationFor(cause); got != want {
			t.Errorf("%v: got %q, want %q", cause, string(got), string(want))
		}
	}
}

// The next process takes the object over without asking its predecessor, and an operator's marks hold for it.
func TestMarksOutlastARestart(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a")
		marks := fakeapi.Object{v1alpha1.IneligibleAnnotation: "its disk is bad", v1alpha1.PriorityAnnotation: "10"}
		api.Patch(candidateResource, "a", fakeapi.Object{"metadata": fakeapi.Object{"annotations": marks}})
		pass(time.Second)
		a.quit <- errors.New("no disk")
		if err := a.ended(); err == nil || stateOf(api, "a") != "Failed" {
			t.Fatalf("Run returned %v, and left %v", err, api.Get(candidateResource, "a"))
		}

		a = join(t, api, "a")
		pass(10 * time.Millisecond)
		notes := child(meta(api.Get(candidateResource, "a")), "annotations")
		if stateOf(api, "a") != "stands" || notes[v1alpha1.ResignationAnnotation] != nil {
			t.Errorf("the restarted process has not taken over %v", api.Get(candidateResource, "a"))
		}
		if pass(time.Hour); a.IsLeader() || notes[v1alpha1.PriorityAnnotation] != "10" {
			t.Errorf("the barred replica leads: %t, and has the annotations %v", a.IsLeader(), notes)
		}
		if err := a.end(); err != nil || stateOf(api, "a") != "deleted" {
			t.Errorf("after a stop: %v, %s", err, stateOf(api, "a"))
		}
	})
}

func TestUnhealthyCandidateOutlastsTheTTL(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a", func(p *player, c *Config) { c.Healthy = func(context.Context) error { return p.health() } })
		a.sick(errors.New("sick"))
		pass(time.Minute)
		api.Ping("a")
		if pass(time.Second); stateOf(api, "a") != "Unhealthy" {
			t.Errorf("after a ping: %s", stateOf(api, "a"))
		}
		api.Delete(candidateResource, "a")
		if pass(time.Second); stateOf(api, "a") != "Unhealthy" {
			t.Errorf("after its collection: %s", stateOf(api, "a"))
		}
		if err := a.end(); err != nil || stateOf(api, "a") != "deleted" {
			t.Errorf("after a stop: %v, %s", err, stateOf(api, "a"))
		}
	})
}

// Two processes of one name must not write the object against each other.
func TestWithdrawnCandidateLeavesItsTwinAlone(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		first := leading(t, api, "a")
		first.Withdraw()
		pass(time.Second)
		second := join(t, api, "a")
		if pass(time.Second); stateOf(api, "a") != "stands" {
			t.Errorf("the second process's LeaseCandidate: %s", stateOf(api, "a"))
		}
		if err := errors.Join(first.end(), second.end()); err != nil {
			t.Error(err)
		}
	})
}
