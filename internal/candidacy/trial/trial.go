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

// Package trial decides whether a release of a wrapped command works. Only the leader runs the command, so a standby's readiness must come
// from its release. Decide is pure, and internal/agent/release carries out what it returns. docs/reference/trials.md has the promises.
package trial

import (
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// ProvingTime is how long a command must keep running after it has passed its check, until no failure counts against its release.
const ProvingTime = 2 * time.Minute

// Observation is what a replica knows after it has read the Lease.
type Observation struct {
	// Release is the name of its release, and Identity that of its candidate. Pod is as in RecordedRun.
	Release, Identity, Pod string
	// Limit is how long the command may take to pass its check.
	Limit    time.Duration
	Now      time.Time
	Releases Releases
	// Leader is "" while no claim is valid.
	Leader string
	// Request is the Lease's hand-off request, and HandingOff says that a leader has been told to yield.
	Request    protocol.Request
	HandingOff bool
	// FailedHandOffs are those in the record of the Lease.
	FailedHandOffs []protocol.FailedHandOff
	// Coordinated says that a coordinator chose the last leader, and may choose the next. Paused says that an operator forbids that.
	Coordinated, Paused bool
	// CanLead is false while the replica lacks something that it needs to lead, and once it shuts down.
	CanLead bool
	Run     Run
	// Sent is what became of the request of the previous decision.
	Sent Delivery
}

// Decision is what a replica does until the next one.
type Decision struct {
	// Stand says whether the candidate takes part in the election.
	Stand bool
	// Wait says why the replica is not ready. It is "" if the replica's release works.
	Wait string
	// Releases replaces the Lease's record, unless it is nil. Request has changes to its hand-off request. Both must be written together,
	// and only if neither the record nor the request has changed since the observation.
	Releases Releases
	Request  protocol.Notes
	// Settled says that no further decision is needed until the command starts, or the leader changes.
	Settled bool
}

// Memory is what a process remembers between decisions. The zero value is that of a new process.
type Memory struct {
	started bool
	// believed is the last state of the release that this process had reason to believe.
	believed State
	// failedAt identifies the release's last failure, and pauseBegan is when that was by this node's clock.
	failedAt, pauseBegan time.Time
	// isNewPod is true if the Pod was created after the release's last failure.
	isNewPod bool
	// overdueAt is when this process first saw the leader's run overdue. longestStart is the longest such run that has ended since one passed.
	overdueAt    time.Time
	longestStart time.Duration
	// lastUnrivalledAt is when the record last showed no rival, so every rival's confirmation is later.
	lastUnrivalledAt time.Time
	// killed is the failure of the Pod's previous container, until it is recorded. reportedAt identifies this Pod's last recorded failure.
	killed     Failure
	reportedAt time.Time
	request    request
	// asked is this process's request, for as long as the Lease has it.
	asked protocol.Request
}

// Interrupted returns the memory after the Lease could not be read. An outage is no evidence that the coordinator is absent.
func (m Memory) Interrupted() Memory {
	m.request.unansweredSince = time.Time{}
	return m
}

func (m Memory) after(stored Release, o Observation) Memory {
	switch {
	case !m.started:
		m = Memory{started: true, failedAt: stored.Failure.At, killed: killedRun(stored, o), isNewPod: !slices.Contains(stored.Pods, o.Pod)}
		// The failure may have been stamped by a clock that is ahead.
		m.pauseBegan = o.Now.Add(min(stored.Failure.At.Sub(o.Now), 0))
	case !stored.Failure.At.Equal(m.failedAt):
		m.failedAt, m.pauseBegan, m.isNewPod = stored.Failure.At, o.Now, false
	}
	switch _, run := o.Releases.On(o.Leader); {
	case run.passes():
		m.overdueAt, m.longestStart = time.Time{}, 0
	case run.Overdue && m.overdueAt.IsZero():
		m.overdueAt = o.Now
	case !run.Overdue && !m.overdueAt.IsZero():
		m.overdueAt, m.longestStart = time.Time{}, max(m.longestStart, o.Limit+o.Now.Sub(m.overdueAt))
	}
	if isRecorded := killedRun(stored, o).At.IsZero(); isRecorded {
		m.killed = Failure{}
	}
	if o.Request.To != m.asked.To || o.Request.From != m.asked.From {
		m.asked = protocol.Request{}
	}
	return m
}

// evaluation is one decision in progress.
type evaluation struct {
	Observation
	Memory
	// stored is the replica's release as the Lease has it, and release is what it should be.
	stored, release Release
	// leadersRelease and leadersRun are zero if the record does not say what the leader runs.
	leadersRelease Release
	leadersRun     RecordedRun
	// hasResetRivals says that this decision has changed other releases in Releases.
	hasResetRivals bool
}

// Decide returns what the replica does now, and what it remembers for the next decision.
func Decide(m Memory, o Observation) (Memory, Decision) {
	o.Releases = o.Releases.withVanished(o.isReplacedByThisReplica)
	stored := o.Releases.Get(o.Release)
	stored.Worked, stored.Trusted = stored.Worked || stored.State.Works(), stored.Trusted || stored.State == Passed || stored.State == Proven
	e := evaluation{Observation: o, Memory: m.after(stored, o), stored: stored, release: stored}
	e.leadersRelease, e.leadersRun = o.Releases.On(o.Leader)
	e.checkEvidence()
	// A replica becomes ready only once the Lease records why, but unready at once.
	wasWorking := e.release.State.Works()

	e.recordFailure()
	e.recordRun()
	e.recordVanishedLeader()
	e.hasResetRivals = e.resetRivalConfirmations()
	e.request = e.request.after(e.purpose(), e.release, o)
	e.recordOutcome()

	d := Decision{Stand: e.isCandidate(), Releases: e.updatedRecord(), Request: e.requestChanges()}
	if works := wasWorking && e.release.State.Works(); !works && !e.Releases.IsRetired(e.release, e.Leader) {
		d.Wait = e.whyNotReady()
	}
	// While the leader serves this release, no new Pod needs an answer from its standbys.
	d.Settled = e.release.State == Proven && e.release.RunsOn(e.Leader) && e.leadersRun.passes() && d.Releases == nil && d.Request == nil
	return e.Memory, d
}

// checkEvidence lets a release work only for as long as it has a replica. The record outlives the Pods, and a release that comes back may
// have lost its schema or its password. So a new Pod doubts the record, and any replica that has seen the release work answers.
func (e *evaluation) checkEvidence() {
	r := &e.release
	// The record counts only if a replica that lived at the same time as this Pod is behind it.
	doubtWasAnswered := e.believed == Doubted
	trustsRecord := e.believed.Works() || doubtWasAnswered || slices.Contains(r.Pods, e.Pod) || r.RunsOn(e.Leader)
	// The new Pod may have filled a vacancy, and so begun a trial, before any replica has read its doubt.
	isTriedNeedlessly := r.State == OnTrial && r.Failures == 0 && (e.believed == Passed || e.believed == Proven)
	isAskedToConfirm := r.State == "" || (r.State == Doubted || isTriedNeedlessly) && e.CanLead
	switch {
	case r.State.Works() && !trustsRecord:
		r.State, r.Pods = Doubted, withLast(r.Pods, e.Pod)
	case e.believed.Works() && isAskedToConfirm:
		r.State = e.believed
	default:
		e.believed = r.State
	}
	if e.isNewPod && r.Worked && !r.State.Works() {
		// Beside a release that works, or behind one that has, this is a rollout or a rollback. Earlier passes say nothing about it.
		latest := e.Releases[len(e.Releases)-1]
		isRolledOut := e.leadersRelease.State.Works() || latest.Name != r.Name && (latest.Worked || latest.State.Works())
		r.Trusted, r.Worked = false, !isRolledOut
	}
}

// recordOutcome lets the release work if its command does, or if it has never failed and no coordinator lets it try.
func (e *evaluation) recordOutcome() {
	r := &e.release
	// After a failure, minReadySeconds counts anew only if every standby has read the record, and the kubelet has seen it unready.
	const noticeTime = 4 * PollPeriod
	passes := e.Run.passes() && (r.State.Works() || e.Now.Sub(e.pauseBegan) >= noticeTime)
	mayYetBeRelieved := e.request.purpose == toStepDown && !e.wasRefused() && !e.noCoordinatorActs()
	switch {
	case e.request.purpose == forTrial && e.noCoordinatorActs() && r.Failures == 0:
		r.State, r.Pods = Untried, withLast(r.Pods, e.Pod)
	case !passes, mayYetBeRelieved:
		return
	case e.Run.proves(e.Now), r.State == Proven:
		// Its failures are forgotten, and so are all runs but this one.
		*r = Release{Name: r.Name, State: Proven, Worked: true, Trusted: true, Pods: r.Pods, Runs: r.Runs[len(r.Runs)-1:]}
	default:
		r.State = Passed
	}
	e.request.purpose = none
}

// updatedRecord returns the record to write, or nil if the Lease has it already.
func (e *evaluation) updatedRecord() Releases {
	old, r := e.stored, e.release
	unchanged := old.State == r.State && old.Worked == r.Worked && old.Trusted == r.Trusted && old.Failures == r.Failures && slices.Equal(old.Runs, r.Runs)
	// A lost record is restored in its place among the releases: it is no new rollout.
	restores := old.State == "" && e.believed.Works()
	beginsTrial := r.State == OnTrial || r.State == Untried && !e.believed.Works()
	switch {
	case e.hasResetRivals, e.mustConfirmRelease():
		return e.Releases.With(r)
	case unchanged:
		return nil
	case old.State == "" && !restores, beginsTrial && e.isNewPod && !r.Worked:
		return e.Releases.WithLatest(r)
	}
	return e.Releases.With(r)
}

func (e *evaluation) whyNotReady() string {
	name := "release " + e.Release
	switch {
	case e.release.State == Failed:
		return e.Releases.DescribeFailure(e.release, e.Leader) + e.trouble()
	case e.request.purpose == forTrial:
		return name + " waits for the lease, to be tried" + e.trouble()
	case e.leads(), e.release.RunsOn(e.Leader):
		return name + " is on trial"
	case e.leadersRelease.State == OnTrial:
		return name + " waits for the end of the trial of release " + e.leadersRelease.Name
	}
	return name + " has not been tried yet"
}
