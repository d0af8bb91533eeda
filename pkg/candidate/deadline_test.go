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
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

// A process that was suspended says no before anything in it has noticed.
func TestSuspended(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a")
		term, _ := a.Term()
		a.jump(15*time.Second - time.Second)
		if !a.IsLeader() || !term.Valid() {
			t.Error("it does not lead although its claim holds")
		}
		a.jump(time.Minute)
		if _, ok := a.Term(); ok || a.IsLeader() || term.Valid() {
			t.Error("it leads although its claim has expired")
		}
		if a.Check(nil) == nil {
			t.Error("Check says that all is well")
		}
		// The loop turns within a retry period.
		pass(2 * time.Second)
		a.only("told to stop")
		a.only("deadline")
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

func TestWorkThatDoesNotStop(t *testing.T) {
	for _, test := range []struct {
		name string
		// limit is from when the work was told to stop.
		drain, limit time.Duration
		away         bool
	}{
		{"told by the coordinator", 0, 25 * time.Second, false},
		{"with a shorter limit", time.Second, time.Second, false},
		{"cut off", 0, 5 * time.Second, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				a := leading(t, api, "a", func(p *player, c *Config) {
					p.stubborn = true
					c.DrainLimit = test.drain
				})
				b := join(t, api, "b")
				renewed := nextRenewal(t, api)
				if test.away {
					api.SetFault(func(request) fault { return fault{Refused: true} })
				} else {
					api.Prefer("b")
				}
				pass(test.limit + 25*time.Second)
				within(t, "the limit", a.only("deadline").Sub(a.only("told to stop"))-test.limit, time.Millisecond)
				if test.away {
					within(t, "the claim", a.only("deadline").Sub(renewed), 15*time.Second)
				}
				if api.Holder() != "a" {
					t.Errorf("the lease was given to %q while the work goes on", api.Holder())
				}
				writes := len(renewals(api))
				if a.IsLeader() {
					t.Error("it leads")
				}
				if a.Check(nil) == nil {
					t.Error("Check says that all is well")
				}
				if !test.away && writes != len(renewals(api)) {
					t.Error("the lease is renewed for work that does not stop")
				}
				// The handler has returned: the candidacy goes on when the work stops at last.
				api.SetFault(nil)
				a.quit <- errors.New("at last")
				pass(time.Second)
				if err := a.Check(nil); err != nil {
					t.Error(err)
				}
				for _, p := range []*player{b, a} {
					p.cancel()
					pass(time.Second)
					select {
					case p.quit <- nil:
					default:
					}
					if err := p.ended(); err != nil {
						t.Error(err)
					}
				}
			})
		})
	}
}

// stuckLog is a log that takes a line only when it is let go on.
type stuckLog struct {
	logr.LogSink
	line string
	on   chan struct{}
}

func (s stuckLog) Info(level int, message string, values ...any) {
	if message == s.line {
		<-s.on
	}
	s.LogSink.Info(level, message, values...)
}

func (s stuckLog) WithValues(...any) logr.LogSink { return s }

// Whatever the event loop is stuck in, the work does not outlive its claim.
func TestStuckLoop(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		on := make(chan struct{})
		a := leading(t, api, "a", func(_ *player, c *Config) {
			c.Logger = logr.New(stuckLog{c.Logger.GetSink(), "Leadership ending", on})
		})
		renewed := nextRenewal(t, api)
		api.Appoint("b")
		pass(14 * time.Second)
		if a.Check(nil) == nil {
			t.Error("a loop that is stuck is not noticed")
		}
		pass(2 * time.Second)
		within(t, "the deadline", a.only("deadline").Sub(renewed), 15*time.Second)
		if a.IsLeader() {
			t.Error("it leads although its claim has expired")
		}
		close(on)
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

// A log that is stuck does not keep the process from ending.
func TestStuckLogAtDeadline(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		on := make(chan struct{})
		a := leading(t, api, "a", func(p *player, c *Config) {
			p.stubborn, c.OnDeadline = true, nil
			c.Logger = logr.New(stuckError{c.Logger.GetSink(), on})
		})
		api.Prefer("b")
		pass(30 * time.Second)
		a.only("exit")
		close(on)
		a.quit <- nil
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

type stuckError struct {
	logr.LogSink
	on chan struct{}
}

func (s stuckError) Error(err error, message string, values ...any) {
	<-s.on
	s.LogSink.Error(err, message, values...)
}

func (s stuckError) WithValues(...any) logr.LogSink { return s }

func TestDefaultOnDeadlineExits(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a", func(p *player, c *Config) { p.stubborn, c.OnDeadline = true, nil })
		api.Prefer("b")
		pass(DefaultDrainLimit + 5*time.Second)
		a.only("exit")
		a.quit <- nil
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

// The handler of OnDeadline has returned and the work goes on: the candidate is not to be chosen again before it has stopped, and
// not soon after that.
func TestAfterTheDeadline(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		api.Coordinate(t.Context())
		a := join(t, api, "a", func(p *player, _ *Config) { p.stubborn = true })
		pass(time.Second)
		b := join(t, api, "b")
		pass(time.Second)
		api.Prefer("b")
		pass(time.Minute)
		a.only("deadline")
		if notes := child(meta(api.Get(candidateResource, "a")), "annotations"); notes[v1alpha1.IneligibleAnnotation] != protocol.Resigning {
			t.Errorf("the coordinator may choose it: %v", notes)
		}
		stopped := time.Now()
		a.quit <- nil
		a.stubborn = false
		pass(14 * time.Second)
		if a.IsLeader() || stateOf(api, "a") != "Failed" {
			t.Error("it takes part right after its work has stopped at last")
		}
		pass(time.Minute)
		if again := a.times("starts"); len(again) != 2 || again[1].Sub(stopped) < DefaultLeaseDuration {
			t.Errorf("it started at %v, and stopped at %v", again, stopped)
		}
		for _, p := range []*player{b, a} {
			if err := p.end(); err != nil {
				t.Error(err)
			}
		}
	})
}

// What ends a process is written to stderr, whatever the log.
func TestEndOfTheProcessIsSaid(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a", func(p *player, c *Config) { p.stubborn, c.OnDeadline, c.Logger = true, nil, logr.Discard() })
		api.Prefer("b")
		pass(DefaultDrainLimit + 5*time.Second)
		a.only("exit")
		if got := a.stderr.String(); !strings.Contains(got, "Candidate a of lease ns/l is ending its process") {
			t.Errorf("stderr has %q", got)
		}
		a.quit <- nil
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}
