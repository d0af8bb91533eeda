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
	"fmt"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

func TestFallback(t *testing.T) {
	for _, test := range []struct {
		name   string
		change func(*fakeapi.Server)
		after  time.Duration
		want   time.Duration
	}{
		{"no coordinator", func(*fakeapi.Server) {}, DefaultFallbackAfter, 30 * time.Second},
		{"no LeaseCandidates", func(a *fakeapi.Server) { a.Served = nil }, 20 * time.Second, 20 * time.Second},
		{"no right to LeaseCandidates", func(a *fakeapi.Server) {
			a.Fault = func(r request) fault {
				if r.Resource == candidateResource {
					return fault{Status: 403}
				}
				return fault{}
			}
		}, 20 * time.Second, 20 * time.Second},
		{"never", func(*fakeapi.Server) {}, -1, 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				test.change(api)
				began := time.Now()
				a := join(t, api, "a", func(_ *player, c *Config) { c.FallbackAfter = test.after })
				pass(5 * time.Minute)
				if test.want == 0 {
					if api.Get("leases", "l") != nil {
						t.Error("the lease was taken")
					}
				} else {
					// A Lease that is not there may have been deleted under a leader, whose claim is waited for.
					within(t, "the fallback", a.only("starts").Sub(began)-test.want, 15*time.Second+10*time.Millisecond)
				}
				if err := a.end(); err != nil {
					t.Error(err)
				}
				if test.want != 0 && api.Holder() != "" {
					t.Errorf("the lease is held by %q", api.Holder())
				}
			})
		})
	}
}

// A leader that dies while no coordinator is there is replaced by its claim's end and FallbackAfter; the coordinator, back,
// finds a holder and lets it be.
func TestFallbackAfterCrash(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		b := join(t, api, "b")
		pass(100 * time.Millisecond)
		api.Appoint("dead")
		began := time.Now()
		pass(time.Minute)
		within(t, "the fallback", b.only("starts").Sub(began)-35*time.Second, 10*time.Millisecond)
		if err := b.end(); err != nil {
			t.Error(err)
		}
	})
}

// A leader that has seen nothing of its successor does not touch the lease.
func TestRenewalIsCompareAndSwap(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a")
		nextRenewal(t, api)
		api.BreakWatches()
		api.Appoint("b")
		before := spec(api.Get("leases", "l"))
		pass(3 * time.Second)
		a.only("stops")
		if after := spec(api.Get("leases", "l")); fmt.Sprint(after) != fmt.Sprint(before) {
			t.Errorf("the successor's lease was %v and is %v", before, after)
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

// What this library does not know survives its writes.
func TestUnknownFieldsSurvive(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		api.Edit("leases", "l", func(l object) {
			spec(l)["future"] = "field"
			meta(l)["labels"] = object{"theirs": "kept"}
			child(meta(l), "annotations")["theirs"] = "kept"
		})
		a := leading(t, api, "a")
		pass(10 * time.Second)
		if err := a.end(); err != nil {
			t.Error(err)
		}
		l := api.Get("leases", "l")
		if spec(l)["future"] != "field" || child(meta(l), "labels")["theirs"] != "kept" || child(meta(l), "annotations")["theirs"] != "kept" ||
			spec(l)["strategy"] != "OldestEmulationVersion" {
			t.Errorf("lease %v", l)
		}
	})
}

func TestLeaseDeletedUnderLeader(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a")
		term, _ := a.Term()
		pass(10 * time.Second)
		api.Edit("leases", "l", func(l object) { child(meta(l), "annotations")["theirs"] = "kept" })
		pass(10 * time.Millisecond)
		api.Delete("leases", "l")
		pass(5 * time.Second)
		if now, ok := a.Term(); !ok || now != term || len(a.times("starts")) != 1 {
			t.Errorf("term %+v, was %+v", now, term)
		}
		l := api.Get("leases", "l")
		if l == nil || spec(l)["holderIdentity"] != "a" || child(meta(l), "annotations")[v1alpha1.FencingTokenAnnotation] != term.Token.String() ||
			child(meta(l), "annotations")["theirs"] != "kept" || spec(l)["strategy"] != "OldestEmulationVersion" {
			t.Errorf("lease %v", l)
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

func TestSomebodyElseHoldsIt(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a")
		api.Appoint("b")
		at := time.Now()
		pass(10 * time.Millisecond)
		within(t, "stopping", a.only("stops").Sub(at), 2*time.Millisecond)
		if a.Leader() != "b" {
			t.Errorf("leader %q", a.Leader())
		}
		api.Edit("leases", "l", func(l object) { spec(l)["holderIdentity"] = v1alpha1.RevokedHolder })
		pass(10 * time.Millisecond)
		if a.Leader() != "" {
			t.Errorf("leader %q of a revoked lease", a.Leader())
		}
		if got := len(a.times("sees a")) + len(a.times("sees b")) + len(a.times("sees ")); got != 3 {
			t.Errorf("OnNewLeader was called %d times, want 3", got)
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

// Losing leadership again and again is no reason to give up.
func TestForcedLosses(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a")
		for n := 2; n <= 5; n++ {
			api.Appoint("somebody")
			pass(time.Second)
			api.Appoint("a")
			pass(time.Second)
			if !a.IsLeader() || len(a.times("starts")) != n {
				t.Fatalf("it does not lead after loss %d", n-1)
			}
		}
		alternate(t, a)
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}
