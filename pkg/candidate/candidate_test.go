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
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/util/flowcontrol"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

func TestFirstElection(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		api.Coordinate(t.Context())
		began := time.Now()
		a := join(t, api, "a")
		pass(time.Second)
		// Discovery of the group and of two versions, list, create, appointment, take-up.
		within(t, "the first election", a.only("starts").Sub(began), 8*time.Millisecond)
		term, ok := a.Term()
		if !ok || !term.Valid() || term.Token.IsZero() || term.Transitions != 1 || term != a.terms()[0] {
			t.Errorf("term %+v, %t; Lead's was %+v", term, ok, a.terms())
		}
		if a.Leader() != "a" || !a.IsLeader() {
			t.Errorf("leader %q", a.Leader())
		}
		lease := api.Get("leases", "l")
		if got := spec(lease)["leaseDurationSeconds"]; got != float64(15) {
			t.Errorf("leaseDurationSeconds %v", got)
		}
		candidate := api.Get(candidateResource, "a")
		if notes := child(meta(candidate), "annotations"); notes[v1alpha1.SignalAnnotation] != v1alpha1.SignalByAnnotations {
			t.Errorf("annotations %v", notes)
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
		if term.Valid() || a.IsLeader() {
			t.Error("the term is valid after its end")
		}
	})
}

func TestPlannedHandOff(t *testing.T) {
	for _, drops := range []bool{false, true} {
		t.Run(map[bool]string{false: "by fields", true: "by annotations"}[drops], func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				api.Drops = drops
				a := leading(t, api, "a", func(p *player, _ *Config) { p.drain = 3 * time.Second })
				b := join(t, api, "b")
				pass(10 * time.Second)
				told := time.Now()
				api.Prefer("b")
				pass(2 * time.Second)
				within(t, "the nomination", b.only("nominated").Sub(told), time.Millisecond)
				if api.Holder() != "a" {
					t.Errorf("the lease was given away before the work had stopped")
				}
				if held, _ := a.claimLeft(); held < 12*time.Second {
					t.Errorf("the claim is not renewed while the work stops: %s left", held)
				}
				pass(5 * time.Second)
				within(t, "telling the holder", a.only("told to stop").Sub(told), 5*time.Millisecond)
				// One write by each.
				within(t, "the hand-off", b.only("starts").Sub(a.only("stops")), 2*time.Millisecond)
				alternate(t, a, b)
				if b.terms()[0].Transitions != 2 {
					t.Errorf("term %+v", b.terms()[0])
				}
				notes := child(meta(api.Get("leases", "l")), "annotations")
				if _, ok := notes[v1alpha1.PreferredHolderAnnotation]; ok || spec(api.Get("leases", "l"))["preferredHolder"] != nil {
					t.Errorf("the preferred holder is still there: %v", api.Get("leases", "l"))
				}
				// And back.
				b.drain = 0
				api.Prefer("a")
				pass(time.Second)
				if !a.IsLeader() || b.IsLeader() || b.Leader() != "a" {
					t.Errorf("a %t, b %t", a.IsLeader(), b.IsLeader())
				}
				for _, p := range []*player{a, b} {
					if err := p.end(); err != nil {
						t.Error(err)
					}
				}
				alternate(t, a, b)
			})
		})
	}
}

func TestGracefulExitOfLeader(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		api.Coordinate(t.Context())
		a := join(t, api, "a", func(p *player, _ *Config) { p.drain = 3 * time.Second })
		pass(time.Second)
		b := join(t, api, "b")
		pass(10 * time.Second)
		told := time.Now()
		a.cancel()
		pass(time.Second)
		if b.times("nominated") == nil || api.Holder() != "a" || a.IsLeader() {
			t.Errorf("no successor was chosen while the work stops: holder %q", api.Holder())
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
		within(t, "the exit", time.Since(told), 3*time.Second+10*time.Millisecond)
		pass(time.Second)
		within(t, "the hand-off", b.only("starts").Sub(a.only("stops")), 2*time.Millisecond)
		if api.Get(candidateResource, "a") != nil {
			t.Error("the candidate's object is still there")
		}
		alternate(t, a, b)
		if err := b.end(); err != nil {
			t.Error(err)
		}
	})
}

func TestExitWithoutSuccessor(t *testing.T) {
	for _, test := range []struct {
		name  string
		leads bool
		limit time.Duration
	}{{"a standby", false, 10 * time.Millisecond}, {"a leader", true, time.Second}} {
		t.Run(test.name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				a := join(t, api, "a")
				pass(time.Second)
				if test.leads {
					api.Appoint("a")
					pass(time.Second)
				}
				told := time.Now()
				if err := a.end(); err != nil {
					t.Error(err)
				}
				within(t, "the exit", time.Since(told), test.limit)
				if api.Get(candidateResource, "a") != nil {
					t.Error("the candidate's object is still there")
				}
				if test.leads && api.Holder() != "" {
					t.Errorf("the lease is held by %q", api.Holder())
				}
				synctest.Wait()
				if n := api.OpenWatches(); n != 0 {
					t.Errorf("%d watches are open", n)
				}
			})
		})
	}
}

func TestExitBeforeAnythingWasReached(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		api.SetFault(func(request) fault { return fault{Hangs: true} })
		a := join(t, api, "a")
		pass(time.Minute)
		told := time.Now()
		if err := a.end(); err != nil {
			t.Error(err)
		}
		within(t, "the exit", time.Since(told), time.Millisecond)
	})
}

func TestExitWhileTheServerIsAway(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a")
		api.SetFault(func(request) fault { return fault{Refused: true} })
		told := time.Now()
		if err := a.end(); !errors.Is(err, ErrNotReleased) || !strings.Contains(err.Error(), "connection refused") {
			t.Errorf("Run returned %v", err)
		}
		within(t, "the exit", time.Since(told), 10*time.Second+100*time.Millisecond)
		if api.Holder() != "a" {
			t.Errorf("holder %q", api.Holder())
		}
	})
}

func TestSteadyState(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a")
		b := join(t, api, "b")
		pass(time.Second)
		since := time.Now()
		pass(3 * time.Minute)
		got := count(api.Asked(since))
		if len(got) != 1 || got["PATCH leases"] != 90 {
			t.Errorf("requests of a leader and a standby in 3 minutes: %v, want 90 renewals", got)
		}
		since = time.Now()
		pass(time.Hour)
		got = count(api.Asked(since))
		if n := got["PATCH leases"]; n < 1795 || n > 1800 {
			t.Errorf("%d renewals in an hour", n)
		}
		if n := got["PATCH leasecandidates"]; n != 12 {
			t.Errorf("%d writes to two candidates in an hour, want 12", n)
		}
		// Watches end after five to ten minutes.
		for _, kind := range []string{"leases", candidateResource} {
			if n := got["WATCH "+kind]; n < 2*5 || n > 2*13 || n != got["LIST "+kind] {
				t.Errorf("%d watches and %d lists of %s in an hour", n, got["LIST "+kind], kind)
			}
		}
		if len(a.times("starts")) != 1 || len(a.times("stops")) != 0 || b.times("starts") != nil {
			t.Error("leadership has moved")
		}
		for _, p := range []*player{a, b} {
			if err := p.end(); err != nil {
				t.Error(err)
			}
		}
	})
}

func TestWorkThatEndsByItself(t *testing.T) {
	for _, want := range []error{errors.New("no disk"), nil} {
		inBubble(t, func(t *testing.T, api *fakeapi.Server) {
			a := leading(t, api, "a")
			a.quit <- want
			if err := a.ended(); !errors.Is(err, want) || (err == nil) != (want == nil) {
				t.Errorf("Run returned %v, want %v", err, want)
			}
			if api.Holder() != "" || stateOf(api, "a") != map[bool]string{true: "deleted", false: "Failed"}[want == nil] {
				t.Errorf("holder %q, candidate %v", api.Holder(), api.Get(candidateResource, "a"))
			}
			if a.Check(nil) == nil {
				t.Error("Check says that all is well although the candidacy has ended")
			}
		})
	}
}

func TestRunTwice(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := join(t, api, "a")
		pass(time.Second)
		if err := a.Run(t.Context()); err == nil {
			t.Error("a second Run was accepted")
		}
		if err := a.Check(nil); err != nil {
			t.Error(err)
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

func TestCheck(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		c := config(api, "idle")
		c.Lead = func(context.Context) error { return nil }
		idle, err := New(c)
		if err != nil {
			t.Fatal(err)
		}
		if err := idle.Check(nil); err != nil {
			t.Errorf("before Run: %v", err)
		}
		a := leading(t, api, "a")
		b := join(t, api, "b")
		for range 60 {
			pass(time.Second)
			if err := errors.Join(a.Check(nil), b.Check(nil)); err != nil {
				t.Fatal(err)
			}
		}
		api.SetFault(func(request) fault { return fault{Hangs: true} })
		for range 60 {
			pass(time.Second)
			if err := errors.Join(a.Check(nil), b.Check(nil)); err != nil {
				t.Fatalf("the server is away, and that is no fault: %v", err)
			}
		}
		api.SetFault(nil)
		// A loop that does not turn.
		b.beat.Store(int64(b.clock() - 11*time.Second))
		if b.Check(nil) == nil {
			t.Error("a loop that is stuck is not noticed")
		}
		for _, p := range []*player{b, a} {
			if err := p.end(); err != nil {
				t.Error(err)
			}
		}
	})
}

// What the caller allows itself for its work must not delay a renewal.
func TestOwnConnection(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a", func(_ *player, c *Config) {
			c.RestConfig.QPS, c.RestConfig.Burst, c.RestConfig.RateLimiter = 0.001, 1, blockingLimiter{}
			c.RestConfig.UserAgent, c.RestConfig.Timeout = "caller", time.Millisecond
		})
		for _, r := range api.Asked(time.Time{}) {
			if r.Agent != "lease-coordinator-candidate" {
				t.Errorf("user agent %q", r.Agent)
			}
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

// blockingLimiter never lets anything through.
type blockingLimiter struct{ flowcontrol.RateLimiter }

func (blockingLimiter) Wait(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }

func (blockingLimiter) Accept() { select {} }

// The candidate is told to end in the moment in which it has taken up the lease: Lead is not called any more.
func TestEndWhileTakingUp(t *testing.T) {
	for range 20 {
		inBubble(t, func(t *testing.T, api *fakeapi.Server) {
			a := join(t, api, "a")
			pass(time.Second)
			api.SetFault(func(r request) fault {
				if r.String() == "PATCH leases" {
					return fault{Stalls: 100 * time.Millisecond}
				}
				return fault{}
			})
			api.Appoint("a")
			pass(50 * time.Millisecond)
			// The event loop is late, and finds both at once.
			gate := make(chan struct{})
			a.gate.Store(&gate)
			api.Ping("a")
			pass(100 * time.Millisecond)
			a.cancel()
			synctest.Wait()
			a.gate.Store(nil)
			close(gate)
			if err := a.ended(); err != nil {
				t.Error(err)
			}
			if a.times("starts") != nil {
				t.Error("Lead was called after the end")
			}
		})
	}
}

// The in-tree coordinator prefers the older object, so a replica that has failed comes back as the youngest, unless that loses a mark.
func TestRestartAfterAFailure(t *testing.T) {
	for _, isMarked := range []bool{false, true} {
		inBubble(t, func(t *testing.T, api *fakeapi.Server) {
			a := leading(t, api, "a")
			a.quit <- errors.New("no disk")
			_ = a.ended()
			if isMarked {
				api.Edit(candidateResource, "a", func(o fakeapi.Object) { child(meta(o), "annotations")[v1alpha1.PriorityAnnotation] = "10" })
			}
			before := meta(api.Get(candidateResource, "a"))["uid"]
			a = join(t, api, "a")
			pass(time.Second)
			if after := meta(api.Get(candidateResource, "a")); stateOf(api, "a") != "stands" || (after["uid"] == before) != isMarked {
				t.Errorf("marked: %t; the object %v has become %v", isMarked, before, after)
			}
			if err := a.end(); err != nil {
				t.Error(err)
			}
		})
	}
}
