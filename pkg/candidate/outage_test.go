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
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

func TestOutages(t *testing.T) {
	hang := func(request) fault { return fault{Hangs: true} }
	refuse := func(request) fault { return fault{Refused: true} }
	stall := func(d time.Duration) func(request) fault {
		stalled := false
		return func(r request) fault {
			if r.Verb == "PATCH" && !stalled {
				stalled = true
				return fault{Stalls: d}
			}
			return fault{}
		}
	}
	for _, test := range []struct {
		name  string
		fault func(request) fault
		// lasts is how long, from a renewal on.
		lasts time.Duration
		kept  bool
	}{
		{"one call stalls for 6 s", stall(6 * time.Second), 20 * time.Second, true},
		{"nothing gets through for 6 s", hang, 6 * time.Second, true},
		{"the server is away for 8 s", refuse, 8 * time.Second, true},
		{"the server is away for 12 s", refuse, 12 * time.Second, false},
		{"nothing gets through for 12 s", hang, 12 * time.Second, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				a := leading(t, api, "a", func(p *player, _ *Config) { p.drain = time.Second })
				renewed := nextRenewal(t, api)
				api.SetFault(test.fault)
				pass(test.lasts - time.Since(renewed))
				api.SetFault(nil)
				pass(20 * time.Second)
				if test.kept {
					if len(a.times("told to stop")) != 0 || !a.IsLeader() {
						t.Error("leadership was lost")
					}
				} else {
					if lost := a.only("told to stop").Sub(renewed); lost < 10*time.Second-5*time.Millisecond || lost > 10*time.Second {
						t.Errorf("leadership was lost after %s", lost)
					}
					// The lease still names it: nobody else took over, so it leads on, in the same process.
					if len(a.times("starts")) != 2 || !a.IsLeader() {
						t.Errorf("it does not lead again: %v", a.times("starts"))
					}
				}
				if len(a.times("deadline")) != 0 {
					t.Error("OnDeadline was called")
				}
				if err := a.end(); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

// nextRenewal lets time pass up to a renewal and returns when that was sent.
func nextRenewal(t *testing.T, api *fakeapi.Server) time.Time {
	t.Helper()
	before := len(renewals(api))
	for range 5000 {
		pass(time.Millisecond)
		if r := renewals(api); len(r) > before {
			pass(2 * time.Millisecond)
			return r[len(r)-1].At
		}
	}
	t.Fatal("no renewal")
	return time.Time{}
}

func renewals(api *fakeapi.Server) []request {
	var some []request
	for _, r := range api.Asked(time.Time{}) {
		if r.String() == "PATCH leases" {
			some = append(some, r)
		}
	}
	return some
}

func TestTooManyRequests(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a")
		n := 0
		api.SetFault(func(request) fault {
			if n++; n%10 < 3 {
				return fault{Status: 429, RetryAfter: "1"}
			}
			return fault{}
		})
		pass(5 * time.Minute)
		if len(a.times("starts")) != 1 || !a.IsLeader() {
			t.Error("leadership was lost")
		}
		api.SetFault(nil)
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

// What is refused is not repeated in a hurry, and works without a restart once it is granted.
func TestMissingRights(t *testing.T) {
	for _, test := range []struct {
		verb, resource string
		limit          int
	}{
		{"LIST", "leases", 90}, {"WATCH", "leases", 90}, {"POST", "leases", 90}, {"PATCH", "leases", 90},
		{"LIST", candidateResource, 30}, {"WATCH", candidateResource, 60}, {"POST", candidateResource, 12}, {"PATCH", candidateResource, 12},
	} {
		t.Run(test.verb+" "+test.resource, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				api.SetFault(func(r request) fault {
					if r.Verb == test.verb && r.Resource == test.resource {
						return fault{Status: 403}
					}
					return fault{}
				})
				a := join(t, api, "a", func(_ *player, c *Config) { c.FallbackAfter = time.Second })
				began := time.Now()
				pass(3 * time.Minute)
				if n := count(api.Asked(began))[test.verb+" "+test.resource]; n > test.limit {
					t.Errorf("%d requests that are refused in 3 minutes", n)
				}
				api.SetFault(nil)
				pass(time.Minute)
				if !a.IsLeader() || api.Get(candidateResource, "a") == nil || api.OpenWatches() != 2 {
					t.Errorf("leads %t, candidate %v, %d watches", a.IsLeader(), api.Get(candidateResource, "a"), api.OpenWatches())
				}
				if err := a.end(); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

// The connection of a watch is dead, and neither end has noticed.
func TestDeadWatches(t *testing.T) {
	t.Run("of a standby that is appointed", func(t *testing.T) {
		inBubble(t, func(t *testing.T, api *fakeapi.Server) {
			b := join(t, api, "b")
			pass(time.Second)
			api.Appoint("dead")
			pass(time.Second)
			api.BreakWatches()
			api.Appoint("b")
			appointed := time.Now()
			pass(4 * time.Second)
			within(t, "the take-up", b.only("starts").Sub(appointed), 5*time.Second*2/3)
			// Both watches are whole again.
			pass(10 * time.Second)
			since := time.Now()
			api.Ping("b")
			api.Prefer("c")
			pass(10 * time.Millisecond)
			if got := count(api.Asked(since)); got["PATCH leasecandidates"] != 1 || got["LIST leases"] != 0 || len(b.times("told to stop")) != 1 {
				t.Errorf("requests: %v", got)
			}
			if err := b.end(); err != nil {
				t.Error(err)
			}
		})
	})
	t.Run("of a standby whose leader is gone", func(t *testing.T) {
		inBubble(t, func(t *testing.T, api *fakeapi.Server) {
			b := join(t, api, "b")
			pass(time.Second)
			api.Appoint("dead")
			pass(time.Second)
			api.BreakWatches()
			// By the end of the claim it must be there to be elected.
			pass(4 * time.Second)
			since := time.Now()
			api.Ping("b")
			pass(10 * time.Millisecond)
			if got := count(api.Asked(since)); got["PATCH leasecandidates"] != 1 {
				t.Errorf("requests: %v", got)
			}
			appointed := time.Now()
			api.Appoint("b")
			pass(time.Second)
			within(t, "the take-up", b.only("starts").Sub(appointed), 10*time.Millisecond)
			if err := b.end(); err != nil {
				t.Error(err)
			}
		})
	})
	t.Run("of a leader whose term is ended", func(t *testing.T) {
		inBubble(t, func(t *testing.T, api *fakeapi.Server) {
			a := leading(t, api, "a")
			api.BreakWatches()
			api.Prefer("b")
			told := time.Now()
			pass(5 * time.Second)
			within(t, "telling the holder", a.only("told to stop").Sub(told), 2*time.Second+10*time.Millisecond)
			if err := a.end(); err != nil {
				t.Error(err)
			}
		})
	})
	t.Run("of a leader in peace", func(t *testing.T) {
		inBubble(t, func(t *testing.T, api *fakeapi.Server) {
			a := leading(t, api, "a")
			pass(time.Second)
			api.BreakWatches()
			pass(6 * time.Second)
			since := time.Now()
			api.Ping("a")
			pass(10 * time.Millisecond)
			if got := count(api.Asked(since)); got["PATCH leasecandidates"] != 1 {
				t.Errorf("requests: %v", got)
			}
			pass(time.Minute)
			if n := count(api.Asked(since))["WATCH leases"]; n != 0 {
				t.Errorf("%d watches were begun anew without need", n)
			}
			if err := a.end(); err != nil {
				t.Error(err)
			}
		})
	})
}

func TestServerRestarts(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a")
		for range 3 {
			api.EndWatches()
			pass(10 * time.Second)
		}
		if n := api.OpenWatches(); n != 2 {
			t.Errorf("%d watches", n)
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

// A request that was carried out although its answer was lost.
func TestLostAnswers(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a")
		n := 0
		api.SetFault(func(r request) fault {
			n++
			return fault{Lost: r.Verb == "PATCH" && n%3 == 0}
		})
		pass(time.Minute)
		api.SetFault(nil)
		if len(a.times("starts")) != 1 || !a.IsLeader() {
			t.Error("leadership was lost")
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

// A renewal that was carried out although the server says otherwise, and asks for another attempt, is not taken for that of
// somebody else.
func TestCarriedOutAllTheSame(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a")
		n := 0
		api.SetFault(func(r request) fault {
			if r.String() == "PATCH leases" {
				if n++; n%3 == 1 {
					return fault{Status: 500, RetryAfter: "1", Done: true}
				}
			}
			return fault{}
		})
		pass(time.Minute)
		api.SetFault(nil)
		if len(a.times("starts")) != 1 || !a.IsLeader() {
			t.Error("leadership was lost")
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

// A watch of which not even the head of the answer arrives.
func TestWatchThatHangs(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		hung := 0
		api.SetFault(func(r request) fault {
			if r.Verb == "WATCH" && hung < 2 {
				hung++
				return fault{Hangs: true}
			}
			return fault{}
		})
		a := join(t, api, "a")
		pass(time.Second)
		api.Appoint("a")
		appointed := time.Now()
		pass(10 * time.Second)
		// A quarter of the renew deadline, and a pause.
		within(t, "the take-up", a.only("starts").Sub(appointed), 2500*time.Millisecond)
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}
