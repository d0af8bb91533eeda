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
	// Doubted means that a new Pod asks whether a replica that has seen the release work is left. If none answers, it is tried again.
	Doubted State = "Doubted"
	// Untried means that the release is assumed to work, because no coordinator handed it the lease.
	Untried State = "Untried"
	// Passed means that the command has passed its check. A failure still counts against the release.
	Passed State = "Passed"
	// Proven means that the command has kept running for ProvingTime after it passed.
	Proven State = "Proven"
)

// Works reports whether the standbys of a release in this state are ready.
func (s State) Works() bool { return s == Untried || s == Passed || s == Proven }

// Release is what the Lease records of one release of a wrapped command.
type Release struct {
	Name  string `json:"release"`
	State State  `json:"state"`
	// Worked says that the release has worked since it was last rolled out, which keeps its pauses within maxPause. Trusted says that it has
	// passed, and since then has neither had a new Pod nor crashed twice in a row. While State works, it implies Worked, whose
	// stored value then only confirms that a replica is live: see rivals.go.
	Worked  bool `json:"worked,omitempty"`
	Trusted bool `json:"trusted,omitempty"`
	// Pods lists the Pods that have run the command, or set State. A Pod that finds itself here is not new, even after a restart.
	Pods []string `json:"failedPods,omitempty"`
	// Runs lists the runs of the command that are not known to have ended.
	Runs []RecordedRun `json:"runs,omitempty"`
	// Failures counts the failures since the release was last proven, and Failure is the last one.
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
	// Until the command has passed its check, Starting is set within the limit, and Overdue after it.
	Starting bool `json:"starting,omitempty"`
	Overdue  bool `json:"overdue,omitempty"`
}

func (r RecordedRun) passes() bool { return r.Holder != "" && !r.Starting && !r.Overdue }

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
	return max(pauseFactor*seconds(r.Failure.Seconds), minPause) << min(max(r.Failures-1, 0), legacyDoublings)
}

// pauseAfter returns the pause that follows the release's next failure.
func (r Release) pauseAfter(f Failure) time.Duration {
	doubled := minPause
	if r.Failures > 0 {
		doubled = max(2*r.Pause(), minPause)
	}
	switch {
	case f.Cause == CommandNotReady && r.State == OnTrial && !r.Worked:
		// Each such trial is a long outage, so they must become rare.
		return max(doubled, pauseFactor*seconds(f.Seconds))
	case f.AfterPassing && r.Failures == 0:
		// A good release may crash once.
		return 0
	case f.AfterPassing && r.Failure.AfterPassing:
		return min(max(doubled, pauseFactor*seconds(f.Seconds)), maxPause)
	case r.State == Failed:
		// It has only filled a vacancy, which took no service away.
		return max(r.Pause(), minPause)
	}
	return min(doubled, maxPause)
}

// isReplaced reports whether the leader runs a later release that works, and whose command is not overdue.
func (all Releases) isReplaced(name, leader string) bool {
	leading, run := all.On(leader)
	return leading.State.Works() && !run.Overdue && all.index(leading.Name) > all.index(name)
}

// IsRetired reports whether the release's Pods are ready even after a failure, because a later one has taken over. A StatefulSet replaces
// no Pod while one is unready.
func (all Releases) IsRetired(r Release, leader string) bool {
	return r.Trusted && all.isReplaced(r.Name, leader)
}

// pauseOf returns the pause of a failed release under that leader. One that is replaced is probably not wanted any more, so it waits until
// most rollouts have deleted its Pods. It does try then, because the rollout may have been undone.
func (all Releases) pauseOf(r Release, leader string) time.Duration {
	if all.isReplaced(r.Name, leader) {
		return max(r.Pause(), maxPause)
	}
	return r.Pause()
}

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

// Releases lists the releases of a wrapped command, in the order in which they were last rolled out. It also lists releases
// whose Pods are gone, so only the leader's can replace another.
type Releases []Release

// maxReleases is how many releases are kept. If one that still has Pods is dropped, its next leader restores it.
const maxReleases = 24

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

// With returns a copy in which the release is updated. A release that is not listed becomes the first.
func (all Releases) With(r Release) Releases {
	i := all.index(r.Name)
	return slices.Concat(all[:max(i, 0)], Releases{r}, all[i+1:])
}

// WithLatest returns a copy in which the release is the last, without the earliest ones beyond maxReleases.
func (all Releases) WithLatest(r Release) Releases {
	others := slices.DeleteFunc(slices.Clone(all), func(other Release) bool { return other.Name == r.Name })
	return append(others[max(0, len(others)+1-maxReleases):], r)
}

// DescribeFailure names a failed release, how it failed, and when it is tried again.
func (all Releases) DescribeFailure(r Release, leader string) string {
	const maxName = 63 // of a label value, which --release must be
	next := "its Pods try again at " + protocol.Timestamp(r.Failure.At.Add(all.pauseOf(r, leader))) + ", and a new Pod at once"
	if r.RunsOn(leader) {
		next = "it keeps running on " + leader + " until it passes, another release takes over, or you delete that Pod"
	}
	return fmt.Sprintf("release %s has failed: %s; %s", protocol.Shorten(r.Name, maxName), r.Failure, next)
}

// releaseRecord is the content of the annotation. Passed and Trials are only read: a stored record may have them instead of Releases.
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

// These give a legacyTrial the pause that its writer meant: five minutes at first, doubling so many times.
const legacyFailedRun, legacyDoublings = 30, 8

// ReleasesOf reads a Lease's annotations. A malformed record counts as empty, which costs each release one more trial.
func ReleasesOf(notes map[string]string) Releases {
	var record releaseRecord
	if json.Unmarshal([]byte(notes[v1alpha1.ReleasesAnnotation]), &record) != nil {
		return nil
	}
	if len(record.Releases) > 0 {
		return record.Releases.withVanished(record.Releases.isSuperseded)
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
	// Marshal fails only for a time whose year is outside 0 to 9999, which Unmarshal does not return.
	encoded, _ := json.Marshal(releaseRecord{Releases: all})
	return protocol.Notes{v1alpha1.ReleasesAnnotation: string(encoded)}
}

// MayStillWait reports whether the release has failed, and may still have Pods. If it had any later, they would have tried it again.
func (r Release) MayStillWait(now time.Time, leader string) bool {
	return r.State == Failed && (r.RunsOn(leader) || now.Before(r.Failure.At.Add(r.Pause()+maxPause)))
}
