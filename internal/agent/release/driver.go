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
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/candidacy/trial"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// driver reads the Lease and carries out decisions. Only one goroutine uses it at a time.
type driver struct {
	*Release
	candidate Candidate
	memory    trial.Memory
	sent      trial.Delivery
	// settled, leader and its term's token are those of the last decision, and lastError is the last one that was logged.
	settled                  bool
	leader, token, lastError string
}

func (f *driver) follow(ctx context.Context) {
	for due, steppedAt := true, time.Now(); ctx.Err() == nil; {
		pause := trial.PollPeriod
		if due {
			if steppedAt = time.Now(); f.step(ctx) {
				pause = retryPause
			}
		}
		select {
		case <-ctx.Done():
		case <-f.changed:
			due, f.settled = true, false
		case <-time.After(pause):
			h, upkeepIsDue := f.candidate.Holder(), f.leader == f.candidate.Identity() && time.Since(steppedAt) >= upkeepPeriod
			due = !f.settled || h.Identity != f.leader || h.Token.String() != f.token || upkeepIsDue
		}
	}
}

// finish records the end of the last run, and withdraws an open request.
func (f *driver) finish(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, lastWriteTimeout)
	defer cancel()
	for wrote := !f.settled; wrote && ctx.Err() == nil; {
		wrote = f.step(ctx)
	}
}

// step reads the Lease, and carries out one decision. It reports whether it wrote the Lease, or must try that again soon.
func (f *driver) step(parent context.Context) (wrote bool) {
	ctx, cancel := context.WithTimeout(parent, requestTimeout)
	defer cancel()
	lease, err := f.lease.Read(ctx)
	if err != nil {
		f.memory = f.memory.Interrupted()
		// The candidate logs an outage.
		f.log.V(1).Info("Could not read the record of releases", "error", err.Error())
		return false
	}
	var d trial.Decision
	holder := f.candidate.Holder()
	f.leader, f.token = holder.Identity, holder.Token.String()
	if hasNotSeenTheLease := holder.Stale && holder.Seen.IsZero(); hasNotSeenTheLease && protocol.HolderLeads(lease) {
		f.leader = protocol.HolderOf(lease)
	}
	f.memory, d = trial.Decide(f.memory, f.observe(lease))
	f.sent, f.settled = trial.NotSent, d.Settled
	f.show(d.Wait)
	if d.Stand {
		f.candidate.Return()
	} else {
		f.candidate.Withdraw()
	}
	if lease.ResourceVersion == "" || d.Releases == nil && d.Request == nil {
		return false
	}
	if protocol.Read(lease).Appointment() {
		// An appointee distrusts a Lease that is written before it has taken it up.
		return true
	}
	err = f.write(ctx, lease, d)
	if err != nil && !apierrors.IsConflict(err) && parent.Err() == nil && err.Error() != f.lastError {
		f.lastError = err.Error()
		f.log.Error(err, "Could not record the release, or ask for a hand-off", "release", f.trial.Release)
	}
	return err == nil || apierrors.IsConflict(err)
}

func (f *driver) observe(lease *coordinationv1.Lease) trial.Observation {
	state := protocol.Read(lease)
	_, changeIsKnown := protocol.LastChange(lease)
	f.mu.Lock()
	defer f.mu.Unlock()
	return trial.Observation{
		Release: f.trial.Release, Identity: f.candidate.Identity(), Pod: f.pod, Limit: f.trial.Limit,
		Now: time.Now(), Releases: trial.ReleasesOf(lease.Annotations), Leader: f.leader,
		Request: protocol.RequestOf(lease.Annotations), HandingOff: state.Preferred != "" && state.Preferred != state.Holder,
		Coordinated: changeIsKnown && !state.SelfClaimed && !state.Paused, Paused: state.Paused,
		CanLead: f.candidate.CanLead() == nil, Run: f.run, Sent: f.sent,
	}
}

// show sets the replica's readiness, and logs a change.
func (f *driver) show(wait string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case wait == f.wait:
	case wait == "":
		f.log.Info("The replicas of this release are ready", "release", f.trial.Release)
	default:
		f.log.Info("This replica is not ready", "reason", wait)
	}
	f.wait = wait
}

func (f *driver) write(ctx context.Context, lease *coordinationv1.Lease, d trial.Decision) error {
	unchanged := []string{v1alpha1.ReleasesAnnotation}
	changes := protocol.Notes{}
	if d.Releases != nil {
		changes = d.Releases.Notes()
	}
	if d.Request != nil {
		unchanged = append(unchanged, v1alpha1.HandoffToAnnotation)
		maps.Copy(changes, d.Request)
	}
	err := f.lease.AnnotateIf(ctx, lease, unchanged, changes)
	switch {
	case err == nil && d.Wait != "" && d.Releases.Get(f.trial.Release).State == trial.Untried:
		f.log.Info("Going on without a trial, because no coordinator hands over the lease", "release", f.trial.Release)
	case err == nil && changes[v1alpha1.PreferredHolderAnnotation] != "":
		f.log.Info("Telling the leader to yield to this replica, because no coordinator does", "release", f.trial.Release)
	case changes[v1alpha1.HandoffToAnnotation] == "":
	case err == nil:
		f.sent = trial.Written
		f.log.Info("Asking for a hand-off", "reason", changes[v1alpha1.HandoffReasonAnnotation])
	case apierrors.IsForbidden(err), apierrors.IsInvalid(err), apierrors.IsBadRequest(err):
		f.sent = trial.Denied
	}
	return err
}
