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
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Manager is the part of a controller-runtime manager that RunManager needs.
type Manager interface {
	// Start works until ctx is done, and returns when everything has stopped.
	Start(ctx context.Context) error
}

// RunManager takes part in elections, and runs a manager while this candidate leads: a new one for each term, since a
// manager cannot be started twice. Loss of leadership ends only that manager; the process remains a candidate, under the
// same identity. RunManager returns once ctx is done and everything has been withdrawn, as Candidate.Run does, or with an
// error if a manager cannot be created or ends on its own. Lead must not be set in the configuration.
//
// newManager creates a manager without leader election of its own. Its context carries the Term; pass it on, so that
// controllers find the Term in theirs:
//
//	ctrl.Options{
//		LeaderElection: false,
//		BaseContext:    func() context.Context { return context.WithoutCancel(ctx) },
//		// DrainLimit decides how long stopping may take.
//		GracefulShutdownTimeout: new(time.Duration(-1)),
//		// The managers of all terms have controllers of the same names.
//		Controller: config.Controller{SkipNameValidation: new(true)},
//		// Served by all replicas, from outside; see below.
//		Metrics:                server.Options{BindAddress: "0"},
//		HealthProbeBindAddress: "0",
//	}
//
// Whatever every replica serves must not be in that manager, since a standby has none. Put webhooks, probes and the metrics
// endpoint into a manager that is always there, and add RunManager to it as a runnable. If a term's manager listens all the
// same, it binds its ports in each term. It binds those for health and profiling already when it is created: if newManager
// then returns an error, or the term is over by then, nothing closes them, and the next manager finds them in use.
//
// A manager that gives up waiting for its runnables returns an error that wraps context.DeadlineExceeded. They may still be
// at work, so the lease is not handed over: the process ends at DrainLimit, or when the claim has run out.
func RunManager(ctx context.Context, config Config, newManager func(ctx context.Context) (Manager, error)) error {
	r, err := NewManagerRunner(config, newManager)
	if err != nil {
		return err
	}
	return r.Start(ctx)
}

// ManagerRunner is RunManager for a program that answers a readiness probe. Create it with NewManagerRunner.
type ManagerRunner struct {
	work      managerRunner
	candidate *Candidate
}

// NewManagerRunner validates a configuration, and returns a runner for it. The arguments are those of RunManager.
func NewManagerRunner(config Config, newManager func(ctx context.Context) (Manager, error)) (*ManagerRunner, error) {
	r := &ManagerRunner{work: managerRunner{newManager: newManager}}
	var err error
	if r.candidate, err = r.work.candidate(config); err != nil {
		return nil, err
	}
	return r, nil
}

// Start does what RunManager does. It may be called only once, and implements manager.Runnable of controller-runtime.
func (r *ManagerRunner) Start(ctx context.Context) error { return r.work.run(ctx, r.candidate) }

// NeedLeaderElection implements manager.LeaderElectionRunnable of controller-runtime. It returns false: every replica is a candidate, also
// if the surrounding manager has an election of its own.
func (r *ManagerRunner) NeedLeaderElection() bool { return false }

// CanLead is Candidate.CanLead.
func (r *ManagerRunner) CanLead() error { return r.candidate.CanLead() }

// managerRunner is the work of a candidate that runs managers.
type managerRunner struct {
	newManager func(ctx context.Context) (Manager, error)
	// end ends the candidacy, and failed says why.
	end    context.CancelCauseFunc
	failed error
}

func (r *managerRunner) candidate(config Config) (*Candidate, error) {
	var faults []error
	if config.Lead != nil {
		faults = append(faults, errors.New("running managers: Lead must not be set: the manager is what leads"))
	}
	if r.newManager == nil {
		faults = append(faults, errors.New("running managers: a function that makes them is required"))
	}
	config.Lead = r.lead
	candidate, err := New(config)
	if err := errors.Join(append(faults, err)...); err != nil {
		return nil, err
	}
	return candidate, nil
}

func (r *managerRunner) run(ctx context.Context, candidate *Candidate) error {
	ctx, r.end = context.WithCancelCause(ctx)
	defer r.end(nil)
	return errors.Join(candidate.Run(ctx), r.failed)
}

func (r *managerRunner) lead(ctx context.Context) error {
	term, _ := TermFromContext(ctx)
	manager, err := r.newManager(ctx)
	switch {
	case err != nil:
		return fmt.Errorf("making the manager for term %s: %w", term.Token, err)
	case ctx.Err() != nil:
		return nil
	}
	if err = manager.Start(ctx); err == nil {
		return nil
	}
	err = fmt.Errorf("running the manager of term %s: %w", term.Token, err)
	if errors.Is(err, context.DeadlineExceeded) {
		r.failed = err
		r.end(protocol.Failed)
		outlast(term)
	}
	return err
}

// outlast waits until the claim of a term has run out, unless the process ends before. The claim is renewed until
// DrainLimit at most.
func outlast(term Term) {
	for left := term.claim.left(); left > 0; left = term.claim.left() {
		timer := time.NewTimer(left)
		<-timer.C
	}
}
