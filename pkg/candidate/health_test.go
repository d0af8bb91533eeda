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
	"slices"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

func TestHealth(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		api.Coordinate(t.Context())
		a := join(t, api, "a", func(p *player, c *Config) {
			c.Healthy = func(context.Context) error { return p.health() }
			c.HealthPeriod = time.Second
		})
		pass(10 * time.Millisecond)
		b := join(t, api, "b")
		pass(10*time.Second - 10*time.Millisecond)
		a.sick(errors.New("sick"))
		pass(2500 * time.Millisecond)
		if !a.IsLeader() {
			t.Error("two failures ended the term")
		}
		a.sick(nil)
		pass(2 * time.Second)
		sick := time.Now()
		a.sick(errors.New("sick"))
		pass(4 * time.Second)
		within(t, "the resignation", a.only("told to stop").Sub(sick), 3*time.Second)
		if !b.IsLeader() || stateOf(api, "a") != "Unhealthy" {
			t.Errorf("leader %q, candidate %v", b.Leader(), api.Get(candidateResource, "a"))
		}
		a.sick(nil)
		pass(1100 * time.Millisecond)
		if c := api.Get(candidateResource, "a"); c == nil {
			t.Error("the candidate has not come back")
		}
		pass(time.Second)
		if !a.IsLeader() {
			t.Error("the best candidate does not lead")
		}
		alternate(t, a, b)
		for _, p := range []*player{b, a} {
			if err := p.end(); err != nil {
				t.Error(err)
			}
		}
	})
}

func (p *player) health() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.healthErr
}

func (p *player) sick(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.healthErr = err
}

// A process that is still starting must not be elected, and gets the same chance as others once it is ready.
func TestFirstSuccess(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		begun := time.Now()
		a := join(t, api, "a", func(p *player, c *Config) {
			p.healthErr = errors.New("starting")
			c.Healthy = func(context.Context) error { return p.health() }
			c.HealthPeriod = time.Second
			c.FallbackAfter = 10 * time.Second
		})
		pass(time.Minute)
		writes := slices.DeleteFunc(api.Asked(begun), func(r fakeapi.Request) bool { return r.Verb == "GET" || r.Verb == "LIST" || r.Verb == "WATCH" })
		if len(writes) != 1 || stateOf(api, "a") != "Unhealthy" {
			t.Errorf("before the first success, it writes %v, and its LeaseCandidate is %v", writes, api.Get(candidateResource, "a"))
		}
		a.sick(nil)
		pass(1100 * time.Millisecond)
		if stateOf(api, "a") != "stands" {
			t.Error("it is no candidate after the first success")
		}
		pass(8 * time.Second)
		if api.Get("leases", "l") != nil {
			t.Error("it has left a coordinator no time to choose")
		}
		pass(30 * time.Second)
		if !a.IsLeader() {
			t.Error("it does not lead")
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

func TestHealthThatHangs(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		calls := 0
		release := make(chan struct{})
		a := leading(t, api, "a", func(_ *player, c *Config) {
			c.Healthy = func(context.Context) error {
				if calls++; calls > 1 {
					<-release
				}
				return nil
			}
			c.HealthPeriod = time.Second
		})
		pass(10 * time.Second)
		if a.IsLeader() || calls != 2 {
			t.Errorf("it leads: %t, after %d calls", a.IsLeader(), calls)
		}
		told := time.Now()
		if err := a.end(); err != nil {
			t.Error(err)
		}
		within(t, "the exit", time.Since(told), 2*time.Second)
		close(release)
	})
}

func TestHealthThatIsLate(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		calls := 0
		a := leading(t, api, "a", func(_ *player, c *Config) {
			c.Healthy = func(ctx context.Context) error {
				if calls++; calls > 1 {
					<-ctx.Done()
				}
				return nil
			}
			c.HealthPeriod = time.Second
		})
		pass(10 * time.Second)
		if a.IsLeader() {
			t.Error("it leads, although no success came in time")
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

// A single call that takes long is no reason to move leadership, if the next one succeeds at once.
func TestHealthThatHesitates(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		calls := 0
		release := make(chan struct{})
		a := leading(t, api, "a", func(_ *player, c *Config) {
			c.Healthy = func(context.Context) error {
				if calls++; calls == 2 {
					<-release
				}
				return nil
			}
			c.HealthPeriod = time.Second
		})
		// Two periods have passed without an answer.
		pass(3200 * time.Millisecond)
		close(release)
		pass(5 * time.Second)
		if !a.IsLeader() || len(a.times("told to stop")) > 0 {
			t.Error("one slow call ended the term")
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}
