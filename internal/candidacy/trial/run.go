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

// Run is the last run of the command in this process. A time is zero until that has happened.
type Run struct {
	Began, Passed, Ended time.Time
	// Failure is how the command has ended by its own fault, or "" if it was stopped while it was healthy.
	Failure  FailureCause
	ExitCode int
}

func (r Run) running() bool { return !r.Began.IsZero() && r.Ended.IsZero() }
func (r Run) passes() bool  { return r.running() && !r.Passed.IsZero() }

func (r Run) proves(now time.Time) bool {
	return !r.Passed.IsZero() && cmp.Or(r.Ended, now).Sub(r.Passed) >= ProvingTime
}

func (r Run) missedLimit(limit time.Duration, now time.Time) bool {
	return !r.Began.IsZero() && r.Passed.IsZero() && cmp.Or(r.Ended, now).Sub(r.Began) >= limit
}

// failure returns what the run holds against its release, or the zero value. A run that has missed its limit fails only once, however it ends.
func (r Run) failure(limit time.Duration, now time.Time) Failure {
	switch {
	case r.missedLimit(limit, now):
		return Failure{Cause: CommandNotReady, At: stamp(r.Began.Add(limit)), Seconds: inSeconds(limit)}
	case r.Failure == "", r.proves(now):
		return Failure{}
	}
	length := inSeconds(r.Ended.Sub(r.Began))
	return Failure{Cause: r.Failure, ExitCode: r.ExitCode, At: stamp(r.Ended), Seconds: length, AfterPassing: !r.Passed.IsZero()}
}

// stamp and inSeconds return a time and a length as the record stores them.
func stamp(t time.Time) time.Time   { return t.UTC().Truncate(time.Millisecond) }
func inSeconds(d time.Duration) int { return int(d.Round(time.Second) / time.Second) }

// killedRun returns the failure of an earlier container of this Pod that ended while it ran the command, or the zero value. An evicted Pod
// and a lost node do not come back to report anything.
func killedRun(stored Release, o Observation) Failure {
	for _, run := range stored.Runs {
		if run.Pod == o.Pod {
			// The kubelet's back-off may have delayed this container, but no longer run would have been left in the record.
			length := inSeconds(min(o.Now.Sub(run.Since), o.Limit+ProvingTime))
			return Failure{Cause: ContainerKilled, At: stamp(o.Now), Seconds: length, AfterPassing: !run.Starting && !run.Overdue}
		}
	}
	return Failure{}
}

// recordFailure counts this Pod's latest failure against the release, once.
func (e *evaluation) recordFailure() {
	switch failure := cmp.Or(e.killed, e.Run.failure(e.Limit, e.Now)); {
	case failure.At.IsZero(), failure.At.Equal(e.reportedAt):
	case e.release.State == Proven, failure.At.Equal(e.stored.Failure.At):
		e.reportedAt, e.killed = failure.At, Failure{}
	default:
		e.beginPause(failure)
		e.release.Failures++
		e.release.Pods = withLast(e.release.Pods, e.Pod)
	}
}

// recordVanishedLeader fails a release that has failed before, if its leader has ended without a report. A killed container reports
// when it restarts, but by now the kubelet's back-off may delay that for longer than minReadySeconds.
func (e *evaluation) recordVanishedLeader() {
	r := &e.release
	hasVanished := func(run RecordedRun) bool { return run.Holder != "" && run.Holder != e.Leader && run.Pod != e.Pod }
	switch i := slices.IndexFunc(r.Runs, hasVanished); {
	case i < 0, e.Leader == "", r.Failures == 0:
	case r.State == Passed:
		r.Runs = slices.Delete(r.Runs, i, i+1)
		e.beginPause(Failure{Cause: LeaderVanished, At: stamp(e.Now), Seconds: r.Failure.Seconds, AfterPassing: true})
	default:
		// The run has not counted yet, so it stays for its own Pod to find.
		r.Runs[i].Holder = ""
	}
}

func (e *evaluation) beginPause(failure Failure) {
	failure.PauseSeconds = new(inSeconds(e.release.pauseAfter(failure)))
	crashedTwice := failure.AfterPassing && e.release.Failure.AfterPassing
	e.release.State, e.release.Failure, e.release.Trusted = Failed, failure, e.release.Trusted && !crashedTwice
	e.pauseBegan, e.isNewPod = e.Now, false
}

func (e *evaluation) isOverdue() bool { return e.Run.running() && e.Run.missedLimit(e.Limit, e.Now) }

// recordRun lists this Pod's run for as long as it lasts. A run that is starting outside a pause is a trial.
func (e *evaluation) recordRun() {
	r := &e.release
	r.Runs = slices.DeleteFunc(slices.Clone(r.Runs), func(run RecordedRun) bool { return run.Pod == e.Pod })
	if !e.Run.running() {
		return
	}
	starting := !e.Run.passes() && !e.isOverdue()
	r.Runs = withLast(r.Runs, RecordedRun{Holder: e.Identity, Pod: e.Pod, Since: stamp(e.Run.Began), Starting: starting, Overdue: e.isOverdue()})
	r.Pods = withLast(r.Pods, e.Pod)
	if starting && !r.State.Works() && !e.isPausing() {
		r.State = OnTrial
	}
}

// withLast returns a copy of the list that ends with the item, without the oldest items if it has grown too long.
func withLast[T comparable](list []T, item T) []T {
	const maxPods = 8
	list = append(slices.DeleteFunc(slices.Clone(list), func(other T) bool { return other == item }), item)
	return list[max(0, len(list)-maxPods):]
}
