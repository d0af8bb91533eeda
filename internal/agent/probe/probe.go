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

// Package probe answers the kubelet's probes for a command that runs only on the leader: a standby is healthy, and the leader is
// as healthy as its command. It does not act on the answers; the kubelet does.
package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"

	"github.com/lease-coordinator/coordinator/internal/agent/release"
)

// patience is how long a client may take to send a request.
const patience = 10 * time.Second

// Candidate is the part of a candidate.Candidate that probes ask.
type Candidate interface {
	Check(*http.Request) error
	CanLead() error
}

// Release is the part of a release.Release that probes ask.
type Release interface {
	Ready() error
}

// Probes answers /healthz and /readyz.
type Probes struct {
	address string
	// liveness and readiness may each be nil.
	liveness, readiness *check
	startupLimit        time.Duration
	release             string
	log                 logr.Logger
	// latest is nil before the command's first start.
	latest atomic.Pointer[command]
	// term is set while the candidate's work runs.
	term atomic.Pointer[context.Context]
}

// command is one run of the command.
type command struct {
	// running ends when the command is told to stop, or exits. starting ends when its liveness begins to count.
	running, starting context.Context
}

// During wraps all of the candidate's work, so that the end of a term fails no probe. Without the API server, tidying up can
// outlast the claim, which Candidate.Check takes for a fault. If the command itself outlasts the claim, exec exits.
func (p *Probes) During(work func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		p.term.Store(&ctx)
		defer p.term.Store(nil)
		return work(ctx)
	}
}

// Started makes probes depend on a command that has just started, until ctx is done or exited is called.
func (p *Probes) Started(ctx context.Context) (exited func()) {
	running, exited := context.WithCancel(ctx)
	starting, started := context.WithTimeout(running, p.startupLimit)
	p.latest.Store(&command{running, starting})
	// Probes do not wait for this: a check of a command that is starting may hang for longer than the kubelet waits.
	go func() {
		defer started()
		if p.liveness != nil {
			p.liveness.await(starting)
		}
	}()
	return exited
}

// How long a command must have run before it can pass a trial, with a check and without one. A command that exits at its start
// must not pass, even if its check does.
const checkedAfter, uncheckedAfter = time.Second, 5 * time.Second

// Trial returns how to find out whether the release works: by the readiness check, or else by the liveness check.
func (p *Probes) Trial() release.Trial {
	return release.Trial{Release: p.release, Limit: p.startupLimit, Await: func(ctx context.Context) {
		by := cmp.Or(p.readiness, p.liveness)
		if by == nil {
			sleep(ctx, uncheckedAfter)
			return
		}
		sleep(ctx, checkedAfter)
		by.await(ctx)
	}}
}

// errCheck leaves the reason to the log: it may quote a password, and anyone who can reach the Pod can send a probe.
var errCheck = errors.New("this replica leads, and its command fails the check; the log says why")

// errCannotLead does so too: the reason may quote the health check.
var errCannotLead = errors.New("this replica cannot lead; the log says why")

// live returns an error if a restart would help.
func (p *Probes) live(r *http.Request, c Candidate) error {
	if term := p.term.Load(); term != nil && (*term).Err() != nil {
		return nil
	}
	if err := c.Check(r); err != nil {
		return err
	}
	if now := p.latest.Load(); now != nil && now.starting.Err() != nil {
		return now.check(r, p.liveness)
	}
	return nil
}

// ready lets a rolling update go on once a standby has shown that it can lead, and its release that it works.
func (p *Probes) ready(r *http.Request, c Candidate, of Release) error {
	if err := of.Ready(); err != nil {
		return err
	}
	if c.CanLead() != nil {
		return errCannotLead
	}
	if now := p.latest.Load(); now != nil {
		return now.check(r, p.readiness)
	}
	return nil
}

func (c *command) check(r *http.Request, by *check) error {
	if by == nil || c.running.Err() != nil || by.passes(r.Context(), c.running) {
		return nil
	}
	return errCheck
}

func (p *Probes) handler(c Candidate, of Release) http.Handler {
	answer := func(ask func(*http.Request) error) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			if err := ask(r); err != nil {
				http.Error(w, err.Error(), http.StatusServiceUnavailable)
				return
			}
			_, _ = io.WriteString(w, "ok\n")
		}
	}
	mux := http.NewServeMux()
	mux.Handle("GET /healthz", answer(func(r *http.Request) error { return p.live(r, c) }))
	mux.Handle("GET /readyz", answer(func(r *http.Request) error { return p.ready(r, c, of) }))
	return mux
}

// Serve answers probes until stop is called, if there is an address for them.
func (p *Probes) Serve(ctx context.Context, c Candidate, of Release) (stop func(), err error) {
	if p.address == "" {
		return func() {}, nil
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", p.address)
	if err != nil {
		return nil, fmt.Errorf("listening on --http=%s: %w", p.address, err)
	}
	server := &http.Server{
		Handler: p.handler(c, of), ReadHeaderTimeout: patience, IdleTimeout: patience, MaxHeaderBytes: 8 << 10,
		ErrorLog: slog.NewLogLogger(logr.ToSlogHandler(p.log.V(1)), slog.LevelInfo),
	}
	go func() {
		// Probes fail from then on, so the kubelet restarts the container.
		if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			p.log.Error(err, "Answering probes")
		}
	}()
	return func() { _ = server.Close() }, nil
}
