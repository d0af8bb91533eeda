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
// from its release. Decide is pure, and internal/agent/release carries out what it returns. The model is the same Deployment without
// the wrapper. docs/reference/trials.md has the outcomes and the rules.
package trial

import (
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// ProvingTime is how long a command must keep running after it has passed its check, until no failure counts against its release.
const ProvingTime = 2 * time.Minute

// noticeTime is enough for every replica to read the record, and for the kubelet to probe it.
const noticeTime = 4 * PollPeriod

// Replica is the wrapper that decides.
type Replica struct {
	// Release is the name of its release, and Identity that of its candidate. Pod is as in RecordedRun.
	Release, Identity, Pod string
	// Limit is how long the command may take to pass its check.
	Limit time.Duration
}

// Observation is what a replica knows after it has read the Lease.
type Observation struct {
	Replica
	Now      time.Time
	Releases Releases
	// Leader is "" while no claim is valid.
	Leader string
	// Request is the Lease's hand-off request, and HandingOff says that a leader has been told to yield.
	Request    protocol.Request
	HandingOff bool
	// Coordinated says that a coordinator chose the last leader, and may choose the next.
	Coordinated bool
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
	// SkipsTrial says that Releases lets the release work without a trial.
	SkipsTrial bool
	// Settled says that no further decision is needed until the command starts, or the leader changes.
	Settled bool
}

// Memory is what a process remembers between decisions. The zero value is that of a new process.
type Memory struct {
	started bool
	// known is the last state in which this process has believed the release to be. It stands in if the record is lost, or doubted.
	known State
	// failedAt identifies the release's last failure, and failureSeen is when that was by this node's clock.
	failedAt, failureSeen time.Time
	// newcomer is true if the Pod has started since the release's last failure.
	newcomer bool
	// killed is the failure of the Pod's previous container, if there was one. reportedAt identifies the last failure that was recorded.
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

// Decide returns what the replica does now, and what it remembers for the next decision.
func Decide(m Memory, o Observation) (Memory, Decision) {
	stored := o.Releases.Get(o.Release)
	e := evaluation{Observation: o, Memory: m.after(stored, o), stored: stored, release: stored}
	e.leading, e.leadersRun = o.Releases.On(o.Leader)
	e.reviewState()
	worked := e.release.State.Works()

	e.recordFailure()
	e.recordRun()
	e.recordRelapse()
	e.request = e.request.after(e.purpose(), e.release, o)
	e.concludeTrial()

	d := Decision{Stand: e.stands(), Releases: e.updatedRecord(), Request: e.requestChanges()}
	if !worked || !e.release.State.Works() {
		d.Wait = e.whyNotReady()
	}
	d.SkipsTrial = !worked && e.release.State == Untried
	isCalm := !e.isDisplaced() && (!e.leadersRun.Starting || !e.isReplaced()) && o.Now.After(e.request.dueAt.Add(noticeTime))
	d.Settled = e.release.State == Proven && isCalm && d.Releases == nil && d.Request == nil
	return e.Memory, d
}

// evaluation is one decision in progress.
type evaluation struct {
	Observation
	Memory
	// stored is the replica's release as the Lease has it, and release is what it should be.
	stored, release Release
	// leading is the release that the leader runs, if that is recorded.
	leading    Release
	leadersRun RecordedRun
	cameBack   bool
}

func (m Memory) after(stored Release, o Observation) Memory {
	switch {
	case !m.started:
		m = Memory{started: true, failedAt: stored.Failure.At, killed: killedRun(stored, o), newcomer: !slices.Contains(stored.Pods, o.Pod)}
		// The failure may have been stamped by a clock that is ahead.
		m.failureSeen = o.Now.Add(min(stored.Failure.At.Sub(o.Now), 0))
	case !stored.Failure.At.Equal(m.failedAt):
		m.failedAt, m.failureSeen, m.newcomer = stored.Failure.At, o.Now, false
	}
	if o.Request.To != m.asked.To || o.Request.From != m.asked.From {
		m.asked = protocol.Request{}
	}
	return m
}

// reviewState keeps a release working for as long as it has a replica. One that comes back may have lost its schema or its password.
func (e *evaluation) reviewState() {
	r := &e.release
	yieldedForGood := r.Worked && !e.newcomer && e.isReplaced() && e.leading.State.Works() && !e.leadersRun.Starting
	switch neverSawItWork := (e.known == "" || e.known == OnTrial) && !slices.Contains(r.Pods, e.Pod); {
	case r.State.Works() && r.State != Untried && neverSawItWork && e.isDisplaced():
		r.State, r.Pods = Doubted, withLast(r.Pods, e.Pod)
	case e.known.Works() && (r.State == "" || r.State == Doubted && e.CanLead):
		r.State = e.known
	case (r.State == Failed || r.State == OnTrial) && yieldedForGood:
		r.State = Passed
	default:
		e.known = r.State
	}
}

func (e *evaluation) isReplaced() bool { return e.Releases.Successor(e.Release) != "" }
func (e *evaluation) leads() bool      { return e.Leader == e.Identity || e.Run.running() }

// isDisplaced reports whether another release leads. Earlier wrappers do not record the runs of a proven one.
func (e *evaluation) isDisplaced() bool {
	return e.leading.Name != e.Release && (e.leading.Name != "" || e.wasReplaced())
}

func (e *evaluation) wasReplaced() bool {
	return slices.ContainsFunc(e.Releases.after(e.Release), func(r Release) bool { return r.State.Works() || r.Worked })
}

// noteComeback makes the release the latest if a new Pod tries it after a later one has worked, as in a rollback.
func (e *evaluation) noteComeback() {
	e.cameBack = (e.release.State == Doubted || e.newcomer) && e.wasReplaced()
	e.release.Worked = e.release.Worked && !e.cameBack
}

// pauses reports whether the release has failed, and this replica may not try it again yet.
func (e *evaluation) pauses() bool {
	return e.release.State == Failed && !e.newcomer && e.Now.Sub(e.failureSeen) < e.release.Pause()
}

// mayTry reports whether this standby may interrupt the leader, to try its release.
func (e *evaluation) mayTry() bool {
	superseded := !e.newcomer && e.release.State != Doubted && e.isReplaced()
	// Between two failed trials, the other release must come to serve, unless the fault may be a brief one.
	looksBroken := e.release.State == Failed && (!e.release.Worked || e.release.Pause() > minPause)
	// A pass right after a failure is recorded only after noticeTime.
	leaderJustPassed := e.leading.State == Failed && !e.leadersRun.Starting && e.Now.Sub(e.leadersRun.Since).Abs() < noticeTime+PollPeriod
	leaderGoesFirst := e.leading.State == OnTrial || leaderJustPassed || e.leadersRun.Starting && looksBroken
	return !e.pauses() && !superseded && !e.release.RunsOn(e.Leader) && !leaderGoesFirst
}

// stands reports whether the candidate takes part in the election. Any release is better than no leader.
func (e *evaluation) stands() bool {
	return e.release.State.Works() || e.leads() || e.Leader == "" || e.mayTry()
}

// purpose returns why this replica wants a change of leader. The standbys of a failed release have withdrawn, so a coordinator grants
// relief only if another release can lead.
func (e *evaluation) purpose() purpose {
	switch {
	case e.release.State == Failed && e.Run.running() && (!e.Run.passes() || e.release.Failure.AfterPassing && e.pauses()):
		return forRelief
	case !e.release.State.Works() && !e.leads() && e.Leader != "" && e.CanLead && e.mayTry():
		return forTrial
	}
	return none
}

// concludeTrial lets the release work if its command does, or if no coordinator lets it try.
func (e *evaluation) concludeTrial() {
	// minReadySeconds counts anew only if the kubelet has seen the standbys unready.
	passes := e.Run.passes() && (e.release.State.Works() || e.Now.Sub(e.failureSeen) >= noticeTime)
	switch {
	case e.request.purpose == forTrial && e.request.answer == absent:
		e.noteComeback()
		e.release.State = Untried
	case !passes, e.request.purpose == forRelief && e.request.answer == pending:
		return
	case e.Run.proves(e.Now), e.release.State == Proven:
		e.release = Release{Name: e.Release, State: Proven, Pods: e.release.Pods, Runs: e.release.Runs[len(e.release.Runs)-1:]}
	default:
		e.release.State = Passed
	}
	e.request.purpose = none
}

// updatedRecord returns the record to write, or nil if the Lease has it already.
func (e *evaluation) updatedRecord() Releases {
	unchanged := slices.Equal(e.stored.Runs, e.release.Runs) && e.stored.State == e.release.State && e.stored.Failures == e.release.Failures
	// Only a leader restores a lost record, or standbys would contend with the wrappers of earlier releases that rewrite it.
	switch onlyLost := e.stored.State == "" && e.release.State == e.known; {
	case unchanged, onlyLost && !e.Run.running():
		return nil
	case e.stored.State == "" && !e.known.Works(), e.cameBack:
		return e.Releases.WithLatest(e.release)
	}
	return e.Releases.With(e.release)
}

func (e *evaluation) whyNotReady() string {
	name := "release " + e.Release
	switch {
	case e.release.State == Failed && (e.request.purpose != forTrial || e.request.trouble() == ""):
		return e.Releases.DescribeFailure(e.release, e.Leader)
	case e.request.purpose == forTrial:
		return name + " waits for the lease, to be tried" + e.request.trouble()
	case e.leads(), e.release.RunsOn(e.Leader):
		return name + " is on trial"
	case e.leading.State == OnTrial:
		return name + " waits for the end of the trial of release " + e.leading.Name
	}
	return name + " has not been tried yet"
}
