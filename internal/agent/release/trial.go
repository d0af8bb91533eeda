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

package release

import (
	"context"
	"maps"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/lease-coordinator/coordinator/internal/agent/leaseclient"
)

// During wraps the candidate's work, which runs the command, and records on the Lease whether the release works. If the release has never
// passed and does not work in time, the candidate withdraws.
func (r *Release) During(work func(context.Context) error) func(context.Context) error {
	if r.trial.Release == "" {
		return work
	}
	return func(termCtx context.Context) error {
		if r.beginTrial() {
			defer r.endTrial()
			r.log.Info("Trying the release", "startupLimit", r.trial.Limit.String())
			// The command starts even if the record cannot be written, because the lease needs a working leader.
			ctx, cancel := context.WithTimeout(termCtx, requestTimeout)
			r.updateRecord(ctx, func(current record) record { return current.withTrialStarted(r.trial.Release, time.Now()) })
			cancel()
		}
		runningCtx, markExited := context.WithCancel(termCtx)
		var evaluation sync.WaitGroup
		defer evaluation.Wait()
		defer markExited()
		evaluation.Go(func() { r.evaluateTrial(runningCtx) })
		return work(termCtx)
	}
}

// beginTrial enters the stage onTrial unless the release has passed, and reports whether the new term is a trial.
func (r *Release) beginTrial() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stage != passed {
		r.stage = onTrial
	}
	return r.stage == onTrial
}

func (r *Release) endTrial() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stage == onTrial {
		r.stage = waiting
	}
}

// evaluateTrial waits until the command works or the trial times out, and records the result. runningCtx ends with the command.
func (r *Release) evaluateTrial(runningCtx context.Context) {
	startupCtx, cancel := context.WithTimeout(runningCtx, r.trial.Limit)
	defer cancel()
	r.trial.Await(startupCtx)
	if runningCtx.Err() != nil {
		return
	}
	commandWorks := startupCtx.Err() == nil
	r.concludeTrial(commandWorks)
	if commandWorks {
		r.updateRecord(runningCtx, func(current record) record { return current.withTrialPassed(r.trial.Release) })
	}
}

func (r *Release) concludeTrial(commandWorks bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.stage != onTrial:
	case commandWorks:
		r.log.Info("The release has passed its trial")
		r.stage = passed
		r.candidate.Return()
	default:
		r.log.Info("Stepping down, because the command of this release has not passed its check within --startup-limit", "startupLimit", r.trial.Limit.String())
		r.candidate.Withdraw()
	}
}

// updateRecord applies update to the record on the Lease, and retries until ctx is done. Only the leader writes the record, so no
// compare-and-swap is needed. On a slow API server, a compare-and-swap would conflict with every renewal.
func (r *Release) updateRecord(ctx context.Context, update func(record) record) {
	var lastErr error
	err := wait.PollUntilContextCancel(ctx, retryInterval, true, func(ctx context.Context) (bool, error) {
		lastErr = r.tryUpdateRecord(ctx, update)
		return lastErr == nil, nil
	})
	if err != nil {
		r.log.Error(lastErr, "Recording the release on the Lease")
	}
}

func (r *Release) tryUpdateRecord(ctx context.Context, update func(record) record) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	lease, err := r.lease.Read(ctx)
	if err != nil {
		return err
	}
	current := parseRecord(lease.Annotations)
	changes := update(current).annotations()
	if maps.Equal(changes, current.annotations()) {
		return nil
	}
	return r.lease.Annotate(ctx, leaseclient.AnyVersion, changes)
}
