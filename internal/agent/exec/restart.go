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

package exec

import (
	"context"

	"github.com/lease-coordinator/coordinator/internal/candidacy/trial"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

// followOtherLeaders restarts a former leader's container while another replica leads, when the kubelet's back-off delays no work.
func (r *runner) followOtherLeaders(ctx context.Context) {
	for ; ctx.Err() == nil; pause(ctx, trial.PollPeriod) {
		if r.seesAnotherLeader() {
			r.readRollout(ctx)
		}
	}
}

// seesAnotherLeader reports whether another replica leads, and this one wants a restart for that reason.
func (r *runner) seesAnotherLeader() bool {
	// With the lock, so that no term of this replica begins between the observation and the event.
	r.mu.Lock()
	defer r.mu.Unlock()
	leader := r.candidate.Holder().Identity
	return leader != "" && leader != r.candidate.Identity() && r.handleLocked(anotherLeads{}).wantsRestart()
}

// readRollout reports whether the Lease could be read. The candidate logs an outage.
func (r *runner) readRollout(ctx context.Context) bool {
	rollout, err := r.release.Rollout(ctx, r.candidate.Identity())
	if err == nil {
		r.handle(rolloutRead{rollout})
	}
	return err == nil
}

// unlessStale wraps all of a term's work, so that a replica which restarts instead records no run, and gets no traffic.
func (r *runner) unlessStale(work func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		term, _ := candidate.TermFromContext(ctx)
		for ctx.Err() == nil && r.handle(termBegan{term.Transitions}).wantsRestart() && !r.readRollout(ctx) {
			pause(ctx, r.period)
		}
		r.mu.Lock()
		exits := r.state.exits()
		r.mu.Unlock()
		if exits || ctx.Err() != nil {
			<-ctx.Done()
			return nil
		}
		return work(ctx)
	}
}
