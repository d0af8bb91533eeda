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
	"net/http"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

// Discovery takes several requests, and a busy API server may never answer two in a row.
func TestRegistersThoughEveryOtherRequestFails(t *testing.T) {
	for name, failure := range map[string]fault{
		"throttled":   {Status: http.StatusTooManyRequests},
		"unavailable": {Status: http.StatusServiceUnavailable},
		"refused":     {Refused: true},
	} {
		for served, resource := range map[string]string{native: candidateResource, ours: ourResource} {
			t.Run(name+" "+served, func(t *testing.T) {
				inBubble(t, func(t *testing.T, api *fakeapi.Server) {
					api.ServeOnly(served)
					sent := map[string]int{}
					api.SetFault(func(r request) fault {
						sent[r.String()]++
						if sent[r.String()]%2 == 1 {
							return failure
						}
						return fault{}
					})
					a := join(t, api, "a")
					pass(10 * time.Second)
					if api.Get(resource, "a") == nil {
						t.Errorf("not registered after %v", count(api.Asked(time.Time{})))
					}
					api.SetFault(nil)
					if err := a.end(); err != nil {
						t.Error(err)
					}
				})
			})
		}
	}
}

// An API server that goes away during discovery is asked in no hurry, and may come back with other kinds.
func TestDiscoveryStartsOverAfterAnOutage(t *testing.T) {
	const outage = time.Minute
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		api.ServeOnly(ours)
		discoveries := 0
		api.SetFault(func(r request) fault {
			if r.Resource == "" {
				discoveries++
			}
			return fault{Refused: discoveries > 2}
		})
		a := join(t, api, "a")
		pass(outage)
		api.SetFault(nil)
		if limit := int(outage/a.config.RetryPeriod) + 5; discoveries > limit {
			t.Errorf("%d discovery requests in %s, want at most %d", discoveries, outage, limit)
		}

		api.ServeOnly(ours, native)
		pass(2 * a.config.RetryPeriod)
		if got := count(api.Asked(time.Time{})); got["POST "+candidateResource] != 1 || got["POST "+ourResource] != 0 {
			t.Errorf("want one registration, with the native kind; requests: %v", got)
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}
