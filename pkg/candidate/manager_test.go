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
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

// managers are those that one process has run, one after the other.
type managers struct {
	t    *testing.T
	api  *fakeapi.Server
	mu   sync.Mutex
	made int
	said []string
	// fail, if set, ends a manager by itself; wrap changes what Start returns.
	fail chan error
	wrap func(error) error
	// drain is how long controllers take to stop.
	drain time.Duration
}

func (m *managers) say(format string, args ...any) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.said = append(m.said, fmt.Sprintf(format, args...))
}

func (m *managers) words() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return strings.Join(slices.Clone(m.said), ", ")
}

// make makes a real manager with one controller.
func (m *managers) make(ctx context.Context) (Manager, error) {
	m.mu.Lock()
	m.made++
	n := m.made
	m.mu.Unlock()
	mgr, err := manager.New(&rest.Config{Host: "http://fake", Transport: m.api}, manager.Options{
		BaseContext:             func() context.Context { return context.WithoutCancel(ctx) },
		GracefulShutdownTimeout: new(time.Duration(-1)),
		Metrics:                 server.Options{BindAddress: "0"},
		Logger:                  testLogger(m.t),
	})
	if err != nil {
		return nil, err
	}
	return wrapped{mgr, m.wrap}, mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
		term, ok := TermFromContext(ctx)
		m.say("%d starts in term %t", n, ok && term.Valid())
		defer m.say("%d stops", n)
		select {
		case <-ctx.Done():
			<-time.After(m.drain)
			return nil
		case err := <-m.fail:
			return err
		}
	}))
}

type wrapped struct {
	Manager
	wrap func(error) error
}

func (w wrapped) Start(ctx context.Context) error {
	err := w.Manager.Start(ctx)
	if w.wrap != nil {
		err = w.wrap(err)
	}
	return err
}

// runManagers is RunManager with the candidate's clock in virtual time.
func runManagers(t *testing.T, m *managers, change ...func(*Config)) (end context.CancelFunc, result <-chan error) {
	t.Helper()
	c := config(m.api, "a")
	c.Logger = testLogger(t)
	for _, f := range change {
		f(&c)
	}
	r := managerRunner{newManager: m.make}
	candidate, err := r.candidate(c)
	if err != nil {
		t.Fatal(err)
	}
	begun := time.Now()
	candidate.clock = func() time.Duration { return time.Hour + time.Since(begun) }
	// A manager logs its last line after Start has returned.
	t.Cleanup(synctest.Wait)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- r.run(ctx, candidate) }()
	pass(100 * time.Millisecond)
	return cancel, done
}

func TestManagerForEachTerm(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		m := &managers{t: t, api: api, drain: time.Second}
		end, result := runManagers(t, m)
		api.Appoint("a")
		pass(time.Second)
		// A planned end.
		api.Prefer("b")
		pass(900 * time.Millisecond)
		if api.Holder() != "a" {
			t.Errorf("the lease is held by %q while the manager stops", api.Holder())
		}
		pass(200 * time.Millisecond)
		if api.Holder() != "b" {
			t.Errorf("the lease is held by %q when the manager has stopped", api.Holder())
		}
		// A loss.
		api.Appoint("a")
		pass(time.Second)
		api.Appoint("b")
		pass(2 * time.Second)
		api.Appoint("a")
		pass(time.Second)
		if len(result) != 0 || api.Get(candidateResource, "a") == nil {
			t.Error("the process is no candidate any more")
		}
		end()
		if err := <-result; err != nil {
			t.Error(err)
		}
		if got, want := m.words(), "1 starts in term true, 1 stops, 2 starts in term true, 2 stops, 3 starts in term true, 3 stops"; got != want {
			t.Errorf("managers: %s\nwant: %s", got, want)
		}
		if api.Holder() != "" || api.Get(candidateResource, "a") != nil {
			t.Errorf("held by %q after the end", api.Holder())
		}
	})
}

// The surrounding manager never wins its own election.
func TestManagerRunnerOnAStandbyOfAnotherElection(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		c := config(api, "a")
		c.Logger = testLogger(t)
		runner, err := NewManagerRunner(c, (&managers{t: t, api: api}).make)
		if err != nil {
			t.Fatal(err)
		}
		outer, err := manager.New(&rest.Config{Host: "http://fake", Transport: api}, manager.Options{
			LeaderElection: true, LeaderElectionResourceLockInterface: unreadableLock{}, Metrics: server.Options{BindAddress: "0"}, Logger: logr.Discard(),
		})
		if err != nil {
			t.Fatal(err)
		}
		if err := outer.Add(runner); err != nil {
			t.Fatal(err)
		}
		ctx, end := context.WithCancel(t.Context())
		result := make(chan error, 1)
		go func() { result <- outer.Start(ctx) }()
		pass(5 * time.Second)
		if err := runner.CanLead(); err != nil {
			t.Errorf("the standby is not ready: %v", err)
		}
		end()
		if err := <-result; err != nil {
			t.Error(err)
		}
	})
}

// unreadableLock can never be acquired.
type unreadableLock struct{ resourcelock.Interface }

func (unreadableLock) Get(context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	return nil, nil, errors.New("no answer")
}

func (unreadableLock) Identity() string { return "a" }

func (unreadableLock) Describe() string { return "ns/outer" }

func TestManagerThatEndsByItself(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		m := &managers{t: t, api: api, fail: make(chan error, 1)}
		_, result := runManagers(t, m)
		api.Appoint("a")
		pass(time.Second)
		broken := errors.New("the controller is broken")
		m.fail <- broken
		if err := <-result; !errors.Is(err, broken) {
			t.Errorf("RunManager returned %v", err)
		}
		if api.Holder() != "" || stateOf(api, "a") != "Failed" {
			t.Errorf("held by %q after the end", api.Holder())
		}
	})
}

func TestManagerThatCannotBeMade(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		c := config(api, "a")
		taken := errors.New("the port is in use")
		done := make(chan error, 1)
		go func() {
			done <- RunManager(t.Context(), c, func(context.Context) (Manager, error) { return nil, taken })
		}()
		pass(100 * time.Millisecond)
		api.Appoint("a")
		if err := <-done; !errors.Is(err, taken) {
			t.Errorf("RunManager returned %v", err)
		}
		if api.Holder() == "a" {
			t.Error("the lease was not released")
		}
	})
}

// A manager that has given up waiting has not stopped, whenever it says so.
func TestManagerThatGivesUpWaiting(t *testing.T) {
	for name, end := range map[string]func(*fakeapi.Server, *managers){
		"when another is preferred": func(a *fakeapi.Server, _ *managers) { a.Prefer("b") },
		"by itself":                 func(_ *fakeapi.Server, m *managers) { m.fail <- errors.New("broken") },
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				m := &managers{t: t, api: api, fail: make(chan error, 1)}
				m.wrap = func(err error) error {
					return errors.Join(err, fmt.Errorf("failed waiting for all runnables to end: %w", context.DeadlineExceeded))
				}
				deadline := make(chan time.Time, 1)
				_, result := runManagers(t, m, func(c *Config) { c.OnDeadline = func(string) { deadline <- time.Now() } })
				api.Appoint("a")
				pass(time.Second)
				told := time.Now()
				end(api, m)
				if d := (<-deadline).Sub(told); d < DefaultDrainLimit || d > DefaultDrainLimit+100*time.Millisecond {
					t.Errorf("the process is ended after %s", d)
				}
				if api.Holder() != "a" {
					t.Errorf("the lease was given to %q", api.Holder())
				}
				// Where the handler does not end it, the claim runs out.
				if err := <-result; !errors.Is(err, context.DeadlineExceeded) {
					t.Errorf("RunManager returned %v", err)
				}
				if d := time.Since(told); d < 15*time.Second {
					t.Errorf("the candidacy has ended after %s", d)
				}
			})
		})
	}
}

func TestManagersConfiguration(t *testing.T) {
	c := config(fakeapi.New(), "a")
	c.Lead, c.LeaseName = func(context.Context) error { return nil }, "Upper"
	err := RunManager(t.Context(), c, nil)
	for _, want := range []string{"Lead must not be set", "a function that makes them is required", "Upper"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("RunManager returned %v, want %q", err, want)
		}
	}
}

// The guard may look at any moment, also while the claim of work that has returned is being ended.
func TestWorkThatHasReturnedDoesNotEndTheProcess(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		c := config(api, "a")
		c.OnDeadline = func(why string) { t.Errorf("the process is ended: %s", why) }
		done, looked := make(chan error, 1), make(chan struct{})
		go func() {
			done <- RunManager(t.Context(), c, func(ctx context.Context) (Manager, error) {
				term, _ := TermFromContext(ctx)
				cut := term.claim.cut
				var delayed atomic.Bool
				term.claim.cut = func() {
					if !delayed.Swap(true) {
						<-looked
					}
					cut()
				}
				return nil, errors.New("the port is in use")
			})
		}()
		pass(100 * time.Millisecond)
		api.Appoint("a")
		pass(2 * guardPeriod)
		close(looked)
		<-done //nolint:errcheck // Only the end of the run matters.
	})
}
