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

// During wraps the candidate's work, which runs the command. It records whether the release works. If the release has never
// passed and does not work in time, the candidate withdraws.
func (r *Release) During(work func(context.Context) error) func(context.Context) error {
	if r.trial.Release == "" {
		return work
	}
	return func(term context.Context) error {
		if r.beginTrial() {
			defer r.endTrial()
			r.log.Info("Trying the release", "startupLimit", r.trial.Limit.String())
			// The command starts even if this fails: somebody has to lead.
			ctx, cancel := context.WithTimeout(term, answerTimeout)
			r.change(ctx, func(known record) record { return known.begun(r.trial.Release, time.Now()) })
			cancel()
		}
		running, exited := context.WithCancel(term)
		var judge sync.WaitGroup
		defer judge.Wait()
		defer exited()
		judge.Go(func() { r.judge(running) })
		return work(term)
	}
}

// beginTrial reports whether the term that begins is a trial.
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

// judge waits until the command works, and records that. running ends with the command.
func (r *Release) judge(running context.Context) {
	starting, cancel := context.WithTimeout(running, r.trial.Limit)
	defer cancel()
	r.trial.Await(starting)
	if running.Err() != nil {
		return
	}
	works := starting.Err() == nil
	r.conclude(works)
	if works {
		r.change(running, func(known record) record { return known.passed(r.trial.Release) })
	}
}

func (r *Release) conclude(works bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.stage != onTrial:
	case works:
		r.log.Info("The release has passed its trial")
		r.stage = passed
		r.candidate.Return()
	default:
		r.log.Info("Stepping down, because the command of this release has not passed its check within --startup-limit", "startupLimit", r.trial.Limit.String())
		r.candidate.Withdraw()
	}
}

// change changes the record, and tries until ctx is done. Only the leader writes the record, so it needs no compare-and-swap, which
// would lose against every renewal while the API server is slow.
func (r *Release) change(ctx context.Context, next func(record) record) {
	var last error
	err := wait.PollUntilContextCancel(ctx, retryPause, true, func(ctx context.Context) (bool, error) {
		last = r.tryChange(ctx, next)
		return last == nil, nil
	})
	if err != nil {
		r.log.Error(last, "Recording the release on the Lease")
	}
}

func (r *Release) tryChange(ctx context.Context, next func(record) record) error {
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	lease, err := r.lease.Read(ctx)
	if err != nil {
		return err
	}
	known := recordOf(lease.Annotations)
	notes := next(known).notes()
	if maps.Equal(notes, known.notes()) {
		return nil
	}
	return r.lease.Annotate(ctx, leaseclient.AnyVersion, notes)
}
