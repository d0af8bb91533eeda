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
	// firstPause follows a failed trial. It lets a rollout try twice within a Deployment's default progress deadline. Each trial
	// interrupts a working leader, so the pause doubles, up to maxDoublings times.
	firstPause   = 5 * time.Minute
	maxDoublings = 8
	// maxTrials bounds the releases whose trials a record has.
	maxTrials = 8
)

// record is what the Lease says about releases.
type record struct {
	// Passed is the release that has last worked on a leader.
	Passed string `json:"passed,omitempty"`
	// Trials has the releases that were tried and have not passed since, newest last.
	Trials []trial `json:"trials,omitempty"`
}

// trial is written before the command starts, so that it also counts if the whole container is killed.
type trial struct {
	Release  string    `json:"release"`
	Attempts int       `json:"attempts"`
	At       time.Time `json:"at"`
}

// recordOf reads a Lease's annotations. A record that does not parse counts as none, which costs one more trial.
func recordOf(annotations map[string]string) record {
	var r record
	if json.Unmarshal([]byte(annotations[v1alpha1.ReleasesAnnotation]), &r) != nil {
		return record{}
	}
	return r
}

func (r record) notes() protocol.Notes {
	// The only error is a year that no clock shows.
	text, _ := json.Marshal(r)
	return protocol.Notes{v1alpha1.ReleasesAnnotation: string(text)}
}

// trialOf returns the last trial of a release; the zero value if there is none.
func (r record) trialOf(release string) trial {
	if i := slices.IndexFunc(r.Trials, func(t trial) bool { return t.Release == release }); i >= 0 {
		return r.Trials[i]
	}
	return trial{}
}

func (r record) trialsExcept(release string) []trial {
	return slices.DeleteFunc(slices.Clone(r.Trials), func(t trial) bool { return t.Release == release })
}

// begun returns the record once a trial of the release has begun.
func (r record) begun(release string, now time.Time) record {
	next := trial{Release: release, Attempts: r.trialOf(release).Attempts + 1, At: now.UTC().Truncate(time.Second)}
	trials := append(r.trialsExcept(release), next)
	return record{Passed: r.Passed, Trials: trials[max(0, len(trials)-maxTrials):]}
}

// passed returns the record once the release has worked.
func (r record) passed(release string) record {
	return record{Passed: release, Trials: r.trialsExcept(release)}
}

// nextTrial returns when the release may be tried again, if a trial takes as long as limit; zero if it was never tried.
func (r record) nextTrial(release string, limit time.Duration) time.Time {
	last := r.trialOf(release)
	if last.Attempts < 1 {
		return time.Time{}
	}
	return last.At.Add(limit).Add(firstPause << min(last.Attempts-1, maxDoublings))
}
