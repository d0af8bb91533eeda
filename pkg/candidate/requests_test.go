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
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

// Between two leaders' work there are two writes of the Lease, one after the other, and no read. That holds for a hand-off, and for an
// exit. Every request takes the same time here, so a third one on the path would show in the gap.
func TestChangeOfLeaderTakesTwoWrites(t *testing.T) {
	const latency = 10 * time.Millisecond
	for name, end := range map[string]func(*fakeapi.Server, *player){
		"hand-off": func(api *fakeapi.Server, _ *player) { api.Prefer("b") },
		"exit": func(api *fakeapi.Server, leader *player) {
			// A coordinator names the successor once the leader has resigned.
			time.AfterFunc(3*latency, func() { api.Prefer("b") })
			if err := leader.end(); err != nil {
				leader.t.Error(err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				a := leading(t, api, "a")
				b := join(t, api, "b")
				pass(time.Minute + time.Second)
				api.SetFault(func(request) fault { return fault{Stalls: latency} })
				end(api, a)
				pass(time.Second)

				stopped, started := a.only("stops"), b.only("starts")
				between := slices.DeleteFunc(api.Asked(stopped), func(r request) bool {
					// A leader that exits also deletes its LeaseCandidate, for which its successor does not wait.
					return !r.At.Before(started) || r.Verb == http.MethodDelete
				})
				if got, want := fakeapi.Count(between), map[string]int{"PATCH leases": 2}; !maps.Equal(got, want) {
					t.Errorf("requests between the leaders: %v, want %v", got, want)
				}
				if gap := started.Sub(stopped); gap >= 3*latency {
					t.Errorf("nobody led for %s, which is as long as three requests of %s", gap, latency)
				}
				a.cancel()
				if err := b.end(); err != nil {
					t.Error(err)
				}
				pass(time.Minute)
			})
		})
	}
}
