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
	"io"
	"net/http"
	"os"
	"sync/atomic"
	"time"
	"uuid"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"

	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// handOffWait is how long a candidate that resigns keeps the lease after its work has stopped, for a coordinator to name
// the successor. A coordinator that is running needs milliseconds.
const handOffWait = 500 * time.Millisecond

// successorWait is how long its work goes on for that.
const successorWait = 100 * time.Millisecond

// registrationPeriod is the longest time between two renewals of the LeaseCandidate. Coordinators ping candidates that they
// have not heard from for 15 minutes, so that in a steady state there are no pings.
const registrationPeriod = 10 * time.Minute

// rediscoverAfter is the longest that a candidate waits, plus up to half as much again at random, before it asks again whether the
// API server serves LeaseCandidates. Once it does, all candidates are registered within half a minute.
const rediscoverAfter = 20 * time.Second

// Candidate takes part in the elections for one lease. Create it with New, and call Run once. All methods may be called
// from any goroutine at any time, also before and after Run. None of them except Run makes requests or blocks.
type Candidate struct {
	config Config
	api    *api
	// entry is what the LeaseCandidate is to say, and pod where this process runs.
	entry  entry
	pod    protocol.Pod
	clock  func() time.Duration
	exit   func(code int)
	stderr io.Writer

	successorWait time.Duration

	// identity is that of the configuration, until another process turns out to use it.
	identity atomic.Pointer[string]

	started atomic.Bool
	ended   atomic.Bool
	// withdrawn is set between Withdraw and Return. stood tells the loop that it has changed.
	withdrawn atomic.Bool
	stood     chan struct{}
	// leading is the current term until the work is told to stop, and nil otherwise.
	leading atomic.Pointer[Term]
	// claim is that of the work that runs or is stopping, and nil if there is none.
	claim    atomic.Pointer[claim]
	sighting atomic.Pointer[sighting]
	// obstacle is what keeps the candidate from leading, or a nil error. It is set once the event loop has run.
	obstacle atomic.Pointer[error]
	// beat is when the event loop last ran.
	beat atomic.Int64
}

// New validates a configuration and returns a candidate for it. The error lists every fault, with the offending values. New
// makes no request and starts no goroutine.
func New(config Config) (*Candidate, error) {
	config, err := config.complete()
	if err != nil {
		return nil, err
	}
	api, err := connect(config.RestConfig, config.Namespace, config.RenewDeadline/4)
	if err != nil {
		return nil, err
	}
	c := &Candidate{
		config: config,
		api:    api,
		entry: entry{
			lease: config.LeaseName, labels: withNode(config.Labels, os.Getenv),
			binary: config.BinaryVersion, emulation: config.EmulationVersion, strategy: string(config.Strategy),
			instance: uuid.New().String(),
		},
		stood:  make(chan struct{}, 1),
		pod:    podOf(os.Getenv),
		clock:  sinceBoot,
		exit:   os.Exit,
		stderr: os.Stderr,

		successorWait: successorWait,
	}
	c.identity.Store(&config.Identity)
	c.entry.name = c.Identity
	c.entry.owner.Store(podOwner(os.Getenv, config.Namespace))
	return c, nil
}

// Run takes part in elections, and leads when it is this candidate's turn, until ctx is done or Lead returns of its own
// accord. It may be called only once.
//
// When ctx is done, the candidate resigns. It marks its LeaseCandidate, so that a coordinator chooses a successor, and
// cancels Lead's context when that has happened, after 100 ms at most. Once Lead has returned, it hands over or releases the lease and removes its LeaseCandidate. If
// the API server does not answer, it gives up after RenewDeadline; whatever could not be withdrawn by then is logged, and
// expires.
//
// A candidate that fails or restarts leaves its LeaseCandidate behind instead, with the reason. An operator's bar or priority then holds
// for the next process of the same Identity. That is so if Lead returns an error of its own accord, and if the cause of ctx wraps
// ErrLostLease or ErrEndOfTerm.
//
// Run returns nil after ctx is done, and Lead's error if Lead returned of its own accord. If the lease is still held, the
// error also wraps ErrNotReleased: the next leader has to wait until the claim has run out.
//
// Run does not return because the API server is unavailable, refuses requests, or serves no LeaseCandidates. It keeps
// trying.
//
// When Run returns, Lead, the callbacks and all goroutines, watches and connections of the candidate have ended, except for
// a call of Healthy that ignores its context.
func (c *Candidate) Run(ctx context.Context) error {
	if !c.started.CompareAndSwap(false, true) {
		return errors.New("running candidate " + c.Identity() + ": Run may be called only once")
	}
	defer c.ended.Store(true)
	log := c.config.Logger
	if log.GetSink() == nil {
		log = klog.FromContext(ctx)
	}
	log = log.WithValues("lease", c.config.Namespace+"/"+c.config.LeaseName, "candidate", c.Identity())
	l := newLoop(c, logr.NewContext(ctx, log), log)
	defer c.api.close()
	return l.run(ctx)
}

// Identity returns the holder identity, which is also the name of the LeaseCandidate. It is the configured one, unless Run
// finds another live process that uses it. The candidate then appends a random suffix, and logs the new identity.
func (c *Candidate) Identity() string { return *c.identity.Load() }

// IsLeader reports whether this candidate leads at this moment, and has not been told to stop. It checks the clock: it
// returns false from the moment that the claim runs out, even if the process was suspended and nothing else has noticed
// yet. The answer holds for this moment only; see Term.Token.
func (c *Candidate) IsLeader() bool {
	_, ok := c.Term()
	return ok
}

// Term returns the current term if IsLeader, and false otherwise.
func (c *Candidate) Term() (Term, bool) {
	if t := c.leading.Load(); t != nil && t.Valid() {
		return *t, true
	}
	return Term{}, false
}

// Leader returns the identity of the holder of the lease as it was last seen, or "" if there was none. It may be out of
// date while the API server is unavailable. It is this candidate's own identity only if this very process holds the lease,
// and "" if another process holds it, or did, under the same identity. See also Holder.
func (c *Candidate) Leader() string {
	return value(c.sighting.Load()).named
}

// Check returns an error if this process should be restarted: the candidate's event loop is stuck or has ended, or Lead is
// still running although the claim has run out. It is no error to be a standby, not to have been started yet, or that the
// API server is unavailable. Check fits controller-runtime's healthz.Checker, for use as a liveness probe, and ignores the
// request. For a readiness probe, see CanLead.
func (c *Candidate) Check(*http.Request) error {
	if !c.started.Load() {
		return nil
	}
	if c.ended.Load() {
		return fmt.Errorf("candidate %s of lease %s/%s has ended", c.Identity(), c.config.Namespace, c.config.LeaseName)
	}
	if held := c.claim.Load(); held != nil && !held.holds() {
		return fmt.Errorf("candidate %s leads %s/%s although its claim expired %s ago",
			c.Identity(), c.config.Namespace, c.config.LeaseName, -held.left())
	}
	if idle := c.clock() - time.Duration(c.beat.Load()); idle > c.config.RenewDeadline {
		return fmt.Errorf("candidate %s of lease %s/%s has been stuck for %s", c.Identity(), c.config.Namespace, c.config.LeaseName, idle)
	}
	return nil
}

func (c *Candidate) machineConfig() candidacy.Config {
	return candidacy.Config{
		Identity:           c.Identity(),
		Spare:              withSuffix(c.Identity()),
		Pod:                c.pod,
		LeaseDuration:      c.config.LeaseDuration,
		RenewDeadline:      c.config.RenewDeadline,
		RetryPeriod:        c.config.RetryPeriod,
		DrainLimit:         c.config.DrainLimit,
		HandOffWait:        min(handOffWait, c.config.RenewDeadline/4),
		FallbackAfter:      c.config.FallbackAfter,
		TakeTurns:          c.config.FallbackAfter == 0,
		SkipInitialWait:    c.config.SkipInitialWait,
		SuccessorWait:      c.successorWait,
		RegistrationPeriod: registrationPeriod,
	}
}
