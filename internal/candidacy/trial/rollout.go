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

package trial

import (
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Rollout says whether a replica may restart its container. A restart makes its Pod unready, and a DaemonSet replaces an unready Pod
// with whatever release is being rolled out.
type Rollout uint8

const (
	// InDoubt means that a release is on trial, or has failed and may still have Pods. It also means that a replica keeps
	// taking the lease and failing, so that each restart would add to the kubelet's back-off while nobody else serves.
	InDoubt Rollout = iota
	// Quiet means that the record shows no such release, and is not expected to say what the leader runs. A trial that has only just begun
	// looks the same, since a release is recorded after it has taken the lease.
	Quiet
	// Settled means that there is no such release, and that the leader serves this replica's release or a proven one.
	Settled
)

// RolloutOf reads the fields Release, Identity, Limit, Now, Releases, Leader, Request, FailedHandOffs and Paused of the observation.
// Release is "" for a replica without trials.
func RolloutOf(o Observation) Rollout {
	leading, run := o.Releases.On(o.Leader)
	switch {
	case Made(o.Request), slices.ContainsFunc(o.Releases, o.isInDoubt), slices.ContainsFunc(o.FailedHandOffs, o.mayRecur):
		return InDoubt
	case o.Leader == o.Identity, o.Release == "" && leading.Name == "":
		return Quiet
	case run.passes() && (leading.Name == o.Release || leading.State == Proven):
		return Settled
	}
	return InDoubt
}

// mayRecur reports whether the replica that failed after a hand-off leads again, or may soon be given the lease back from this one.
func (o Observation) mayRecur(f protocol.FailedHandOff) bool {
	// That is more than the longest probation, and the kubelet's longest back-off.
	const recent = 10 * time.Minute
	return f.Candidate != o.Identity && (o.Leader == f.Candidate || o.Leader == o.Identity) && o.Now.Sub(f.At) < recent
}

// isInDoubt reports whether the release may yet turn out to be broken, or has. The record outlives the Pods, so each doubt has an end.
func (o Observation) isInDoubt(r Release) bool {
	// Allow for the kubelet's back-off, and for the other node's clock.
	now := o.Now.Add(-maxPause)
	mayBeUnproven := func(run RecordedRun) bool { return now.Before(run.Since.Add(o.Limit + ProvingTime)) }
	switch {
	case r.Name == o.Release:
		return !r.State.Works()
	case r.State == Proven:
		return false
	case r.State == Failed:
		// A paused lease allows no further trial, which would show that the release still has Pods.
		return o.Paused || r.MayStillWait(now, o.Leader)
	}
	return r.RunsOn(o.Leader) || slices.ContainsFunc(r.Runs, mayBeUnproven)
}
