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
	"cmp"
	"slices"
	"time"
)

// maxPods bounds a release's lists of runs and of Pods.
const maxPods = 8

// Run is the last run of the command in this process. A time is zero until that has happened.
type Run struct {
	Began, Passed, Ended time.Time
	// Failure is how the command has ended by its own fault, or "" if it was stopped while it was healthy.
	Failure  FailureCause
	ExitCode int
}

func (r Run) running() bool { return !r.Began.IsZero() && r.Ended.IsZero() }
func (r Run) passes() bool  { return r.running() && !r.Passed.IsZero() }

// until returns the last moment at which the command is known to have run.
func (r Run) until(now time.Time) time.Time { return cmp.Or(r.Ended, now) }

func (r Run) proves(now time.Time) bool {
	return !r.Passed.IsZero() && r.until(now).Sub(r.Passed) >= ProvingTime
}

// failure returns what the run holds against its release, or the zero value. A run that has missed its limit fails only once, however it ends.
func (r Run) failure(limit time.Duration, now time.Time) Failure {
	switch {
	case r.Began.IsZero(), r.proves(now):
	case r.Passed.IsZero() && r.until(now).Sub(r.Began) >= limit:
		return failureAt(CommandNotReady, r.Began.Add(limit), limit, false)
	case r.Failure != "":
		failure := failureAt(r.Failure, r.Ended, r.Ended.Sub(r.Began), !r.Passed.IsZero())
		failure.ExitCode = r.ExitCode
		return failure
	}
	return Failure{}
}

func failureAt(cause FailureCause, at time.Time, length time.Duration, afterPassing bool) Failure {
	return Failure{Cause: cause, At: stamp(at), Seconds: int(length.Round(time.Second) / time.Second), AfterPassing: afterPassing}
}

// stamp returns the time as the record stores it.
func stamp(t time.Time) time.Time { return t.UTC().Truncate(time.Millisecond) }

// killedRun returns the failure of an earlier container of this Pod that ended while it ran the command, or the zero value. An evicted Pod
// and a lost node do not come back to report anything.
func killedRun(stored Release, o Observation) Failure {
	for _, run := range stored.Runs {
		if run.Pod == o.Pod {
			// The kubelet's back-off may have delayed this container, but no longer run would have been left in the record.
			return failureAt(ContainerKilled, o.Now, min(o.Now.Sub(run.Since), o.Limit+ProvingTime), !run.Starting)
		}
	}
	return Failure{}
}

// recordFailure counts this Pod's latest failure against the release, once.
func (e *evaluation) recordFailure() {
	failure := e.killed
	if !e.Run.Began.IsZero() {
		failure = e.Run.failure(e.Limit, e.Now)
	}
	// A proven release that no longer starts must give way to the one that replaces it.
	counts := e.release.State != Proven || !failure.AfterPassing && e.isReplaced()
	switch {
	case failure.At.IsZero(), failure.At.Equal(e.reportedAt):
	case !counts, failure.At.Equal(e.stored.Failure.At):
		e.reportedAt = failure.At
	default:
		e.beginPause(failure)
		e.release.Failures++
		e.release.Pods = withLast(e.release.Pods, e.Pod)
	}
}

// recordRelapse resumes the pause of a release that has failed before, if its leader has vanished. That is not counted as a failure, but
// the kubelet's back-off would delay the report of a killed container for longer than minReadySeconds.
func (e *evaluation) recordRelapse() {
	if e.release.State == Passed && e.release.Failures > 0 && slices.ContainsFunc(e.release.Runs, e.hasVanished) {
		e.dismissVanished()
		e.beginPause(Failure{Cause: LeaderVanished, At: stamp(e.Now), Seconds: e.release.Failure.Seconds, AfterPassing: true})
	}
}

func (e *evaluation) hasVanished(run RecordedRun) bool {
	return run.Holder != "" && e.Leader != "" && run.Holder != e.Leader && run.Pod != e.Pod
}

// dismissVanished keeps the runs of vanished leaders only for their own Pods to find.
func (e *evaluation) dismissVanished() {
	e.release.Runs = slices.Clone(e.release.Runs)
	for i, run := range e.release.Runs {
		if e.hasVanished(run) {
			e.release.Runs[i].Holder = ""
		}
	}
}

func (e *evaluation) beginPause(failure Failure) {
	failure.PauseSeconds = new(int(e.release.pauseAfter(failure) / time.Second))
	e.release.Worked = (e.release.Worked || e.release.State.Works()) && !(failure.AfterPassing && e.release.Failure.AfterPassing)
	e.release.State, e.release.Failure = Failed, failure
	e.failureSeen, e.newcomer = e.Now, false
}

// recordRun lists this Pod's run for as long as it lasts. A run that is starting outside a pause is a trial.
func (e *evaluation) recordRun() {
	starting := e.Run.running() && e.Run.Passed.IsZero() && e.Now.Sub(e.Run.Began) < e.Limit
	own := RecordedRun{Holder: e.Identity, Pod: e.Pod, Since: stamp(e.Run.Began), Starting: starting}
	e.release.Runs = slices.DeleteFunc(slices.Clone(e.release.Runs), func(run RecordedRun) bool { return run.Pod == e.Pod })
	if e.Run.running() {
		e.release.Runs, e.release.Pods = withLast(e.release.Runs, own), withLast(e.release.Pods, e.Pod)
	}
	if starting && !e.release.State.Works() && !e.pauses() {
		e.noteComeback()
		e.release.State = OnTrial
		e.dismissVanished()
	}
}

// withLast returns a copy of the list that ends with the item, and has at most maxPods.
func withLast[T comparable](list []T, item T) []T {
	list = append(slices.DeleteFunc(slices.Clone(list), func(other T) bool { return other == item }), item)
	return list[max(0, len(list)-maxPods):]
}
