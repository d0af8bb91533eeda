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
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// State is what is known of whether a release of a wrapped command works.
type State string

const (
	// OnTrial means that the release may ask for the lease, or has it, and has not passed its check yet.
	OnTrial State = "OnTrial"
	// Failed means that the command has failed, and has not been tried again.
	Failed State = "Failed"
	// Doubted means that the release has worked, and a new Pod asks whether it still has a replica. If none answers, it is tried again.
	Doubted State = "Doubted"
	// Untried means that the release is assumed to work, because no coordinator handed it the lease.
	Untried State = "Untried"
	// Passed means that the command has passed its check. A failure still counts against the release.
	Passed State = "Passed"
	// Proven means that the command has kept running after it passed.
	Proven State = "Proven"
)

// Works reports whether the standbys of a release in this state are ready.
func (s State) Works() bool { return s == Untried || s == Passed || s == Proven }

// Release is what the Lease records of one release of a wrapped command.
type Release struct {
	Name  string `json:"release"`
	State State  `json:"state"`
	// Worked says that it has worked, and has not crashed twice in a row. Once a later release serves, it needs no new trial.
	Worked bool `json:"worked,omitempty"`
	// Pods lists the latest that have run or doubted it, so that their restarted containers are not taken for new Pods.
	Pods []string `json:"failedPods,omitempty"`
	// Runs lists the runs of the command that are not known to have ended.
	Runs []RecordedRun `json:"runs,omitempty"`
	// Failures counts the failures, and Failure is the last one.
	Failures int     `json:"failures,omitempty"`
	Failure  Failure `json:"failure,omitzero"`
}

// RecordedRun is one run of the command. If the wrapper is killed with it, the restarted container finds it and reports the failure.
type RecordedRun struct {
	// Holder is the identity of the leader, or "" once it is known to have vanished. Pod is the same for each container of its Pod, until
	// the node reboots.
	Holder string    `json:"holder,omitempty"`
	Pod    string    `json:"pod"`
	Since  time.Time `json:"since"`
	// Starting is set until the command has passed its check, or missed its limit.
	Starting bool `json:"starting,omitempty"`
}

// FailureCause is how a command has failed.
type FailureCause string

// The causes of a failure. A wrapper of an earlier release records none.
const (
	CommandExited    FailureCause = "Exited"
	CommandNotReady  FailureCause = "NotReady"
	CommandUnhealthy FailureCause = "Unhealthy"
	ContainerKilled  FailureCause = "Killed"
	LeaderVanished   FailureCause = "Vanished"
)

// Failure is a failure of the command itself.
type Failure struct {
	Cause FailureCause `json:"cause,omitempty"`
	// ExitCode is set for CommandExited.
	ExitCode int `json:"exitCode,omitempty"`
	// At is when the command failed, by the clock of its node, and Seconds is how long it had run by then.
	At      time.Time `json:"at"`
	Seconds int       `json:"seconds"`
	// AfterPassing says that it had passed its check. PauseSeconds is nil if an earlier wrapper has written the record.
	AfterPassing bool `json:"afterPassing,omitempty"`
	PauseSeconds *int `json:"pauseSeconds,omitempty"`
}

// Pauses double from minPause to maxPause, as the kubelet's back-off does. A run that has cost service pauses for pauseFactor times as long.
const minPause, maxPause, pauseFactor = 10 * time.Second, 5 * time.Minute, 10

// seconds bounds a length that an edit or a clock has made absurd.
func seconds(n int) time.Duration { return time.Duration(min(max(n, 0), 24*60*60)) * time.Second }

// Pause returns how long after its last failure the release may ask for the lease again.
func (r Release) Pause() time.Duration {
	if r.Failure.PauseSeconds != nil {
		return seconds(*r.Failure.PauseSeconds)
	}
	const earlierDoublings = 8
	return max(pauseFactor*seconds(r.Failure.Seconds), minPause) << min(max(r.Failures-1, 0), earlierDoublings)
}

// pauseAfter returns the pause that follows the release's next failure.
func (r Release) pauseAfter(f Failure) time.Duration {
	pause := 2 * r.Pause()
	switch {
	case f.Cause == CommandNotReady && r.State == OnTrial && !r.Worked:
		// Each such trial is an outage, so they must become rare.
		return max(pause, pauseFactor*seconds(f.Seconds))
	case f.AfterPassing && r.Failure.AfterPassing:
		pause = max(pause, pauseFactor*seconds(f.Seconds))
	case f.AfterPassing:
		// A good release may crash once.
		return 0
	case r.Failures == 0:
		pause = minPause
	case r.State == Failed:
		// It has only filled a vacancy.
		pause = r.Pause()
	}
	return min(max(pause, minPause), maxPause)
}

// RetryAt returns when the pause ends.
func (r Release) RetryAt() time.Time { return r.Failure.At.Add(r.Pause()) }

// RunsOn reports whether that holder is recorded as running the release's command.
func (r Release) RunsOn(holder string) bool {
	return holder != "" && slices.ContainsFunc(r.Runs, func(run RecordedRun) bool { return run.Holder == holder })
}

// IsTriedOn reports whether the release's trial is in progress on that holder.
func (r Release) IsTriedOn(holder string) bool { return r.State == OnTrial && r.RunsOn(holder) }

func (f Failure) String() string {
	switch length := seconds(f.Seconds); f.Cause {
	case CommandExited:
		return fmt.Sprintf("its command exited with code %d after %s", f.ExitCode, length)
	case CommandNotReady:
		return fmt.Sprintf("its command did not pass its check within --startup-limit=%s", length)
	case CommandUnhealthy:
		return fmt.Sprintf("its command was stopped after %s, while it failed its liveness check", length)
	case ContainerKilled:
		return fmt.Sprintf("its container was killed and restarted within %s", length)
	case LeaderVanished:
		return "after an earlier failure, its leader has ended without a report"
	}
	return "its trial has not passed"
}

// Releases lists the releases of a wrapped command, in the order in which new Pods last brought them to a trial.
type Releases []Release

// maxReleases is how many releases are kept that work, and how many others. A Deployment keeps ten earlier revisions by default.
const maxReleases = 12

// Get returns the release of that name. Its state is "" if it is not listed.
func (all Releases) Get(name string) Release {
	if i := all.index(name); i >= 0 {
		return all[i]
	}
	return Release{Name: name}
}

func (all Releases) index(name string) int {
	return slices.IndexFunc(all, func(r Release) bool { return r.Name == name })
}

// On returns the release that runs on that holder, and its run; zero values if none is recorded.
func (all Releases) On(holder string) (Release, RecordedRun) {
	for _, r := range all {
		if i := slices.IndexFunc(r.Runs, func(run RecordedRun) bool { return run.Holder == holder }); i >= 0 && holder != "" {
			return r, r.Runs[i]
		}
	}
	return Release{}, RecordedRun{}
}

// Successor returns a later release that works, or "" if there is none.
func (all Releases) Successor(name string) string {
	for _, later := range slices.Backward(all.after(name)) {
		if later.State.Works() {
			return later.Name
		}
	}
	return ""
}

func (all Releases) after(name string) Releases { return all[cmp.Or(all.index(name)+1, len(all)):] }

// With returns a copy in which the release is updated. A release that is not listed becomes the first.
func (all Releases) With(r Release) Releases {
	i := all.index(r.Name)
	return slices.Concat(all[:max(i, 0)], Releases{r}, all[i+1:]).trimmed(r.Name)
}

// WithLatest returns a copy in which the release is the last.
func (all Releases) WithLatest(r Release) Releases {
	others := slices.DeleteFunc(slices.Clone(all), func(other Release) bool { return other.Name == r.Name })
	return append(others, r).trimmed(r.Name)
}

// trimmed drops the earliest releases beyond maxReleases, except the one named keep.
func (all Releases) trimmed(keep string) Releases {
	var kept Releases
	count := map[bool]int{}
	for _, r := range slices.Backward(all) {
		count[r.State.Works()]++
		if count[r.State.Works()] <= maxReleases || r.Name == keep {
			kept = append(kept, r)
		}
	}
	slices.Reverse(kept)
	return kept
}

// DescribeFailure names a failed release, how it failed, and when it is tried again.
func (all Releases) DescribeFailure(r Release, leader string) string {
	const maxName = 63 // of a label value, which --release must be
	next := "its Pods try again at " + protocol.Timestamp(r.RetryAt()) + ", and a new Pod at once"
	switch successor := all.Successor(r.Name); {
	case r.RunsOn(leader):
		next = "it keeps running on " + leader + " until it passes, or another release can lead"
	case successor != "" && !r.Worked:
		next = "only a new Pod tries again, because the later release " + protocol.Shorten(successor, maxName) + " works"
	}
	return fmt.Sprintf("release %s has failed: %s; %s", protocol.Shorten(r.Name, maxName), r.Failure, next)
}

// releaseRecord is the content of the annotation. Wrappers of 5763afcb know only Passed and Trials, and drop Releases when they write.
type releaseRecord struct {
	Passed   string        `json:"passed,omitempty"`
	Trials   []legacyTrial `json:"trials,omitempty"`
	Releases Releases      `json:"releases,omitempty"`
}

type legacyTrial struct {
	Release  string    `json:"release"`
	Attempts int       `json:"attempts"`
	At       time.Time `json:"at"`
}

// legacyFailedRun gives a legacyTrial the pause that its writer meant, five minutes at first.
const legacyFailedRun = 30

// ReleasesOf reads a Lease's annotations. A malformed record counts as empty, which costs each release one more trial.
func ReleasesOf(notes map[string]string) Releases {
	var record releaseRecord
	if json.Unmarshal([]byte(notes[v1alpha1.ReleasesAnnotation]), &record) != nil {
		return nil
	}
	if len(record.Releases) > 0 {
		return record.Releases
	}
	var all Releases
	if record.Passed != "" {
		all = append(all, Release{Name: record.Passed, State: Proven})
	}
	for _, t := range record.Trials {
		all = append(all, Release{Name: t.Release, State: Failed, Failures: t.Attempts, Failure: Failure{At: t.At, Seconds: legacyFailedRun}})
	}
	return all
}

// Notes returns the annotation that stores the releases.
func (all Releases) Notes() protocol.Notes {
	record := releaseRecord{Releases: all}
	for _, r := range all {
		switch r.State {
		case Passed, Proven:
			record.Passed = r.Name
		case Failed:
			record.Trials = append(record.Trials, legacyTrial{r.Name, r.Failures, r.Failure.At})
		}
	}
	// Marshal fails only for a time whose year is outside 0 to 9999, which Unmarshal does not return.
	encoded, _ := json.Marshal(record)
	return protocol.Notes{v1alpha1.ReleasesAnnotation: string(encoded)}
}

// MayStillWait reports whether the release has failed, and the record does not rule out that it still has Pods: these would have tried it
// again.
func (r Release) MayStillWait(now time.Time, leader string) bool {
	return r.State == Failed && (r.RunsOn(leader) || now.Before(r.RetryAt().Add(maxPause)))
}
