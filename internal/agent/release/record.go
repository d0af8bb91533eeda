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
	"encoding/json"
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

const (
	// initialBackoff is the wait after the first failed trial. It lets a rollout try twice within a Deployment's default progress deadline.
	// Each trial interrupts a working leader, so the wait doubles, up to maxDoublings times.
	initialBackoff = 5 * time.Minute
	maxDoublings   = 8
	// maxTrials is the maximum number of releases in record.Trials.
	maxTrials = 8
)

// record is the content of the Lease's releases annotation.
type record struct {
	// Passed is the release that most recently worked on a leader.
	Passed string `json:"passed,omitempty"`
	// Trials lists the releases that were tried and have not passed since, newest last.
	Trials []trial `json:"trials,omitempty"`
}

// trial counts the attempts to run one release. It is written before the command starts, so an attempt counts even if the container is
// killed.
type trial struct {
	Release  string    `json:"release"`
	Attempts int       `json:"attempts"`
	At       time.Time `json:"at"`
}

// parseRecord returns the record in a Lease's annotations. A malformed record counts as empty, which costs one more trial.
func parseRecord(annotations map[string]string) record {
	var r record
	if json.Unmarshal([]byte(annotations[v1alpha1.ReleasesAnnotation]), &r) != nil {
		return record{}
	}
	return r
}

func (r record) annotations() protocol.Notes {
	// Marshal fails only for a time whose year is outside 0 to 9999.
	encoded, _ := json.Marshal(r)
	return protocol.Notes{v1alpha1.ReleasesAnnotation: string(encoded)}
}

// lastTrial returns the last trial of a release, or the zero value if there is none.
func (r record) lastTrial(release string) trial {
	if i := slices.IndexFunc(r.Trials, func(t trial) bool { return t.Release == release }); i >= 0 {
		return r.Trials[i]
	}
	return trial{}
}

func (r record) trialsExcept(release string) []trial {
	return slices.DeleteFunc(slices.Clone(r.Trials), func(t trial) bool { return t.Release == release })
}

// withTrialStarted returns a copy of the record that counts a new trial of the release.
func (r record) withTrialStarted(release string, now time.Time) record {
	next := trial{Release: release, Attempts: r.lastTrial(release).Attempts + 1, At: now.UTC().Truncate(time.Second)}
	trials := append(r.trialsExcept(release), next)
	return record{Passed: r.Passed, Trials: trials[max(0, len(trials)-maxTrials):]}
}

// withTrialPassed returns a copy of the record in which the release has passed.
func (r record) withTrialPassed(release string) record {
	return record{Passed: release, Trials: r.trialsExcept(release)}
}

// nextTrialTime returns when the release may be tried again, assuming that its last trial lasted for limit. It returns the zero time if the
// release was never tried.
func (r record) nextTrialTime(release string, limit time.Duration) time.Time {
	last := r.lastTrial(release)
	if last.Attempts < 1 {
		return time.Time{}
	}
	return last.At.Add(limit).Add(initialBackoff << min(last.Attempts-1, maxDoublings))
}
