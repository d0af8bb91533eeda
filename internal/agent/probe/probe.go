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

// Package probe answers the kubelet's probes for a command that runs only on the leader: a standby is healthy, and the leader is as healthy
// as its command. The package only reports health. Restarting the container is left to the kubelet.
package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"

	"github.com/lease-coordinator/coordinator/internal/agent/httpserver"
	"github.com/lease-coordinator/coordinator/internal/agent/release"
)

// Candidate has the methods of candidate.Candidate that the probes call.
type Candidate interface {
	Check(*http.Request) error
	CanLead() error
}

// Release has the method of release.Release that the readiness probe calls.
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
	// latestRun is nil until the command starts for the first time.
	latestRun atomic.Pointer[commandRun]
	// termCtx is the context of the current term while the candidate's work runs, and nil otherwise.
	termCtx atomic.Pointer[context.Context]
}

// commandRun is one run of the wrapped command.
type commandRun struct {
	// runningCtx ends when the command is asked to stop, or exits. startupCtx ends when the liveness check first passes, or at the startup
	// limit. Only then can the check fail a liveness probe.
	runningCtx, startupCtx context.Context
}

// During wraps the candidate's work, so that the liveness probe does not fail while a term ends. During an API server outage, the cleanup
// can outlast the claim, which Candidate.Check reports as a failure. If the command itself outlasts the claim, exec exits.
func (p *Probes) During(work func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		p.termCtx.Store(&ctx)
		defer p.termCtx.Store(nil)
		return work(ctx)
	}
}

// Started records that the command has started. Probes run the command's checks until ctx is done or markExited is called.
func (p *Probes) Started(ctx context.Context) (markExited func()) {
	runningCtx, markExited := context.WithCancel(ctx)
	startupCtx, endStartup := context.WithTimeout(runningCtx, p.startupLimit)
	p.latestRun.Store(&commandRun{runningCtx, startupCtx})
	if p.liveness != nil {
		// An earlier run's failure says nothing about this one.
		p.liveness.failing.Store(false)
	}
	// Check in the background, because the check of a starting command may hang for longer than the kubelet's probe timeout.
	go func() {
		defer endStartup()
		if p.liveness != nil {
			p.liveness.waitUntilPassing(startupCtx)
		}
	}()
	return markExited
}

// minRunWithCheck and minRunWithoutCheck are how long a command must run before it can pass a trial. A command that exits right after it
// starts must not pass, even if its check succeeds.
const minRunWithCheck, minRunWithoutCheck = time.Second, 5 * time.Second

// Trial returns the test of whether a new release works. The test uses the readiness check, or else the liveness check.
func (p *Probes) Trial() release.Trial {
	return release.Trial{Release: p.release, Limit: p.startupLimit, Unhealthy: p.FailsLiveness, Await: func(ctx context.Context) {
		commandCheck := cmp.Or(p.readiness, p.liveness)
		if commandCheck == nil {
			sleep(ctx, minRunWithoutCheck)
			return
		}
		sleep(ctx, minRunWithCheck)
		commandCheck.waitUntilPassing(ctx)
	}}
}

// FailsLiveness reports whether the command has failed its last liveness probe.
func (p *Probes) FailsLiveness() bool { return p.liveness != nil && p.liveness.failing.Load() }

// errCheckFailed omits the cause, which is only logged: it may contain a password, and any client that reaches the Pod can send a probe.
var errCheckFailed = errors.New("this replica leads, and its command fails the check; the log says why")

// errCannotLead omits the cause, because the cause may quote the output of the health check.
var errCannotLead = errors.New("this replica cannot lead; the log says why")

// checkLiveness returns an error if restarting the container would help.
func (p *Probes) checkLiveness(r *http.Request, c Candidate) error {
	if termCtx := p.termCtx.Load(); termCtx != nil && (*termCtx).Err() != nil {
		return nil
	}
	if err := c.Check(r); err != nil {
		return err
	}
	if run := p.latestRun.Load(); run != nil && run.startupCtx.Err() != nil {
		return run.runCheck(r, p.liveness)
	}
	return nil
}

// checkReadiness returns an error unless the release is known to work, the candidate can lead, and a running command passes its check.
func (p *Probes) checkReadiness(r *http.Request, c Candidate, rel Release) error {
	if err := rel.Ready(); err != nil {
		return err
	}
	if c.CanLead() != nil {
		return errCannotLead
	}
	if run := p.latestRun.Load(); run != nil {
		return run.runCheck(r, p.readiness)
	}
	return nil
}

func (c *commandRun) runCheck(r *http.Request, commandCheck *check) error {
	if commandCheck == nil || c.runningCtx.Err() != nil || commandCheck.passes(r.Context(), c.runningCtx) {
		return nil
	}
	return errCheckFailed
}

func (p *Probes) handler(c Candidate, rel Release) http.Handler {
	probeHandler := func(probe func(*http.Request) error) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			err := probe(r)
			// A check may take as long as the probe's timeout.
			_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(httpserver.Patience))
			if err != nil {
				http.Error(w, err.Error(), http.StatusServiceUnavailable)
				return
			}
			_, _ = io.WriteString(w, "ok\n")
		}
	}
	mux := http.NewServeMux()
	mux.Handle("GET /healthz", probeHandler(func(r *http.Request) error { return p.checkLiveness(r, c) }))
	mux.Handle("GET /readyz", probeHandler(func(r *http.Request) error { return p.checkReadiness(r, c, rel) }))
	return mux
}

// Serve answers probes until stop is called. Without --http, it does nothing.
func (p *Probes) Serve(ctx context.Context, c Candidate, rel Release) (stop func(), err error) {
	if p.address == "" {
		return func() {}, nil
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", p.address)
	if err != nil {
		return nil, fmt.Errorf("listening on --http=%s: %w", p.address, err)
	}
	server := httpserver.New(p.handler(c, rel), p.log)
	go func() {
		// If the server stops, probes fail, and the kubelet restarts the container.
		if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			p.log.Error(err, "Answering probes")
		}
	}()
	return func() { _ = server.Close() }, nil
}
