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

package probe

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/pflag"
)

// behaviour is what a command does when it is checked.
type behaviour int32

const (
	passes behaviour = iota
	fails
	hangs
)

// timeout is the probes' timeoutSeconds.
const timeout = 3 * time.Second

// replica is a candidate and its command, as probes see them.
type replica struct {
	*Probes
	t                   *testing.T
	stuck               error
	cannotLead, untried error
	does                atomic.Int32
	checks              atomic.Int32
}

func (r *replica) Check(*http.Request) error { return r.stuck }
func (r *replica) CanLead() error            { return r.cannotLead }
func (r *replica) Ready() error              { return r.untried }

func (r *replica) check(ctx context.Context) error {
	r.checks.Add(1)
	switch behaviour(r.does.Load()) {
	case fails:
		return errors.New("the password is secret")
	case hangs:
		<-ctx.Done()
		return ctx.Err()
	default:
		return nil
	}
}

func (r *replica) command(does behaviour) { r.does.Store(int32(does)) }

func (r *replica) after(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// probe reports whether a kubelet would count a success.
func (r *replica) probe(path string) bool {
	ctx, cancel := context.WithTimeout(r.t.Context(), timeout)
	defer cancel()
	response := httptest.NewRecorder()
	r.handler(r, r).ServeHTTP(response, httptest.NewRequestWithContext(ctx, http.MethodGet, path, nil))
	if strings.Contains(response.Body.String(), "secret") {
		r.t.Errorf("%s tells the check's output: %s", path, response.Body)
	}
	return response.Code == http.StatusOK && ctx.Err() == nil
}

type state struct{ live, ready bool }

var healthy, onlyLive, dead = state{true, true}, state{live: true}, state{}

func (r *replica) is(want state) {
	r.t.Helper()
	if got := (state{r.probe("/healthz"), r.probe("/readyz")}); got != want {
		r.t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestProbes(t *testing.T) {
	for name, play := range map[string]func(*testing.T, *replica){
		"a standby is healthy without a check": func(t *testing.T, r *replica) {
			r.is(healthy)
			if r.checks.Load() != 0 {
				t.Error("a check has run")
			}
		},
		"a standby is not ready if it cannot lead": func(_ *testing.T, r *replica) {
			r.cannotLead = errors.New("the password is secret")
			r.is(onlyLive)
		},
		"a standby is not ready before its release has passed": func(_ *testing.T, r *replica) {
			r.untried = errors.New("untried")
			r.is(onlyLive)
		},
		"a trial waits for the readiness check, or else the liveness check, or else five seconds": func(t *testing.T, r *replica) {
			lasts := func(want time.Duration) {
				t.Helper()
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				start := time.Now()
				r.Trial().Await(ctx)
				if got := time.Since(start); got != want {
					t.Errorf("the trial took %s, want %s", got, want)
				}
			}
			r.liveness = newCheck(func(context.Context) error { return nil }, logr.Discard())
			lasts(time.Minute)
			r.readiness = nil
			lasts(time.Second)
			r.liveness = nil
			lasts(5 * time.Second)
		},
		"a stuck candidate is not live": func(_ *testing.T, r *replica) {
			r.stuck = errors.New("stuck")
			r.is(state{ready: true})
		},
		"tidying up after a term may outlast the claim": func(t *testing.T, r *replica) {
			r.stuck = errors.New("the claim has expired")
			term, end := context.WithCancel(t.Context())
			_ = r.During(func(context.Context) error {
				r.is(state{ready: true})
				end()
				r.is(healthy)
				return nil
			})(term)
			r.is(state{ready: true})
		},
		"a leader without checks is healthy": func(t *testing.T, r *replica) {
			r.liveness, r.readiness = nil, nil
			r.Started(t.Context())
			r.after(time.Hour)
			r.is(healthy)
		},
		"the startup limit counts from the start of the command": func(t *testing.T, r *replica) {
			r.after(time.Hour)
			r.Started(t.Context())
			r.after(defaultStartupLimit - time.Millisecond)
			r.is(onlyLive)
			r.after(time.Millisecond)
			r.is(dead)
		},
		"a check that hangs during startup does not delay liveness": func(t *testing.T, r *replica) {
			r.command(hangs)
			r.Started(t.Context())
			r.is(onlyLive)
			r.after(defaultStartupLimit)
			r.is(dead)
		},
		"the first success ends the startup, and a command can recover": func(t *testing.T, r *replica) {
			r.Started(t.Context())
			r.after(time.Second)
			r.command(passes)
			r.after(time.Second)
			r.is(healthy)
			for _, does := range []behaviour{fails, hangs} {
				r.command(does)
				r.is(dead)
				r.command(passes)
				r.is(healthy)
			}
		},
		"each start has its own startup": func(t *testing.T, r *replica) {
			exited := r.Started(t.Context())
			r.after(time.Hour)
			r.is(dead)
			exited()
			r.is(healthy)
			r.Started(t.Context())
			r.is(onlyLive)
		},
		"the end of a term overrides a check in flight": func(t *testing.T, r *replica) {
			term, end := context.WithTimeout(t.Context(), time.Hour+timeout/2)
			defer end()
			r.command(hangs)
			r.Started(term)
			r.after(time.Hour)
			r.is(healthy)
		},
		"one check runs at a time": func(t *testing.T, r *replica) {
			r.command(hangs)
			r.liveness = nil
			r.Started(t.Context())
			for range 10 {
				go r.probe("/readyz")
			}
			r.after(timeout / 2)
			if n := r.checks.Load(); n != 1 {
				t.Errorf("%d checks run", n)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := &replica{t: t}
				r.command(fails)
				r.Probes = &Probes{
					liveness: newCheck(r.check, logr.Discard()), readiness: newCheck(r.check, logr.Discard()), startupLimit: defaultStartupLimit,
				}
				play(t, r)
			})
		})
	}
}

func parse(t *testing.T, args ...string) (*Probes, error) {
	t.Helper()
	var f Flags
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	f.AddFlags(set)
	if err := set.Parse(args); err != nil {
		t.Fatal(err)
	}
	return f.Probes(logr.Discard(), false)
}

func TestFlags(t *testing.T) {
	for args, want := range map[string]string{
		"":             "",
		"--http=:4040": "pass --release=$(RELEASE) to try each release before its standbys are ready, or --release=none",
		"--http=:4040 --release=none --readiness-check=tcp://localhost:40 --startup-limit=5m": "needs --liveness-check",
		"--release=none": "",
		"--http=:4040 --release=none --liveness-check=https://localhost/ --readiness-check=tcp://localhost:40 --startup-limit=0": "",
		"--http=4040":                                         "--http=4040: must be an address",
		"--liveness-check=http://localhost/":                  "--liveness-check=http://localhost/: needs --http",
		"--http=:4040 --readiness-check=localhost:80":         "--readiness-check=localhost:80: must be a URL",
		"--http=:4040 --liveness-check=exec:":                 "needs a command",
		"--http=:8080 --liveness-check=http://localhost:8080": "has the same port as --http=:8080",
		"--http=:80 --liveness-check=http://localhost":        "has the same port as --http=:80",
		"--http=:4040 --startup-limit=5m":                     "--startup-limit=5m0s: needs --liveness-check",
		"--http=:4040 --release=7d4b9 --readiness-check=tcp://localhost:40 --startup-limit=5m": "",
		"--http=:4040 --release=":           "--release: must not be empty",
		"--http=:4040 --release=$(RELEASE)": "--release=$(RELEASE): a valid label",
		"--release=7d4b9":                   "--release=7d4b9: needs --http",
		"--http=:4040 --release=7d4b9 --liveness-check=tcp://localhost:40 --startup-limit=0": "needs a --startup-limit of more than 1s",
		"--startup-limit=-1s": "must not be negative",
	} {
		if _, err := parse(t, strings.Fields(args)...); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", args, err, want)
		}
	}
}

func TestOnceNeedsNoRelease(t *testing.T) {
	for release, isRefused := range map[string]bool{"": false, "--release=none": false, "--release=7d4b9": true} {
		var f Flags
		set := pflag.NewFlagSet("", pflag.ContinueOnError)
		f.AddFlags(set)
		if err := set.Parse(strings.Fields("--http=:4040 " + release)); err != nil {
			t.Fatal(err)
		}
		if p, err := f.Probes(logr.Discard(), true); (err != nil) != isRefused || !isRefused && p.Trial().Release != "" {
			t.Errorf("%q: %v", release, err)
		}
	}
}

func TestAddressInUse(t *testing.T) {
	taken, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = taken.Close() }()
	flag := "--http=" + taken.Addr().String()
	p, err := parse(t, flag, "--release=none")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.Serve(t.Context(), &replica{}, &replica{}); err == nil || !strings.Contains(err.Error(), flag) {
		t.Errorf("got %v, want an error about %s", err, flag)
	}
}
